//! Tracks which stories (hand-written scenarios) the user has played to the end, and suggests the next one.
//!
//! There are no accounts: the names of the finished stories are in `localStorage`, separated by spaces.
//! `web/js/gallery/kept.js` reads them, too.
//! Ordinary stories have an empty `folder`. Puzzles and other kinds each have their own.

use app_logic::store::StopReason;
use text::language::tr_title;
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::routing;
use crate::app::story_list::{self, Story};
use crate::platform;

/// Links to the next story of the same kind, and marks the open story as finished when playback reaches its end.
#[component]
pub fn NextStoryLink(props: &AppProps) -> Html {
    let store = props.app.store();
    let list = story_list::use_stories();
    let index = index_of_open_story(&list, &store.scenario.title);
    let open_story = index.map(|index| list[index].clone());
    let app = props.app.clone();
    use_effect_with(
        (open_story, store.playback.stop_reason()),
        move |(open_story, stopped)| {
            if let Some(story) = open_story
                && *stopped == Some(StopReason::End)
            {
                mark_finished(&app, story);
            }
        },
    );
    let Some(next) = index.and_then(|index| next_in_folder(&list, index)) else {
        return Html::default();
    };
    html! {
        <a class="onward" href={format!("#{}", next.name)}>{ tr!("Next story: {title}", title = tr_title(&next.title)) }</a>
    }
}

/// Links to the first story that the user has not finished. Renders nothing until they have finished one.
#[component]
pub fn WelcomeBackLink() -> Html {
    let list = story_list::use_stories();
    let mut ordinary = list.iter().filter(|story| story.folder.is_empty());
    if !ordinary.clone().any(is_finished) {
        return Html::default();
    }
    match ordinary.find(|story| !story.is_duplicate && !is_finished(story) && !is_open(story)) {
        Some(next) => html! {
            <a class="quiet" href={format!("#{}", next.name)}>{ tr!("Welcome back. Your next story: {title}", title = tr_title(&next.title)) }</a>
        },
        None => Html::default(),
    }
}

/// Whether the cursor is at the end of the run, outside a side-by-side comparison.
pub fn is_at_end(app: &AppContext) -> bool {
    app.store().comparison.is_none() && app.run().end_reason().is_some()
}

/// Finds the open story by its title. Entries of different folders can share a title, so the name in the URL decides first.
fn index_of_open_story(list: &[Story], scenario_title: &str) -> Option<usize> {
    // An edit appends " · " and a description of the edit to the title.
    let original_title = scenario_title.split(" · ").next()?;
    let has_title = |story: &Story| story.title == original_title;
    list.iter()
        .position(|story| has_title(story) && is_open(story))
        .or_else(|| {
            list.iter()
                .position(|story| has_title(story) && story.folder.is_empty())
        })
}

fn next_in_folder(list: &[Story], index: usize) -> Option<&Story> {
    list[index + 1..]
        .iter()
        .find(|story| !story.is_duplicate && story.folder == list[index].folder)
}

/// Whether the URL of the open run names this story.
fn is_open(story: &Story) -> bool {
    routing::synced_url().name() == story.name
}

fn is_finished(story: &Story) -> bool {
    let finished = platform::load(platform::SEEN_STORIES_KEY).unwrap_or_default();
    finished.split(' ').any(|name| name == story.name)
}

fn mark_finished(app: &AppContext, story: &Story) {
    if is_finished(story) {
        return;
    }
    let finished = platform::load(platform::SEEN_STORIES_KEY).unwrap_or_default();
    let is_saved = platform::store(
        platform::SEEN_STORIES_KEY,
        format!("{finished} {}", story.name).trim(),
    );
    if !is_saved {
        routing::report_unsaved_progress(app);
    }
}
