//! The stories that this browser has played to their end. There is no account: only the browser keeps the list.

use text::language::title;
use text::tr;
use yew::prelude::*;

use crate::app::catalogue::{self, Story};
use crate::app::context::{AppContext, AppProps};
use crate::app::stories;
use crate::platform;
use controls::store::Stopped;

/// Whether a story was played to its end. `web/js/gallery/kept.js` reads this, too.
fn is_seen(story: &Story) -> bool {
    let seen = platform::kept(platform::SEEN).unwrap_or_default();
    seen.split(' ').any(|file| file == story.file)
}

/// Whether the address of the open run names this story.
fn is_open(story: &Story) -> bool {
    stories::shown().name() == story.file
}

/// At the end of a story, this notes that the visitor has seen it, and offers the next one of its kind in the list.
#[component]
pub fn Onward(props: &AppProps) -> Html {
    let store = props.app.store();
    let stories = catalogue::use_stories();
    // After a change, the title has the name of the change at its end.
    let written = store.scenario.title.split(" · ").next();
    let has_title = |story: &Story| Some(story.title.as_str()) == written;
    // A known figure may have the title of a story.
    let named = stories
        .iter()
        .position(|story| has_title(story) && is_open(story));
    let place = named.or_else(|| {
        stories
            .iter()
            .position(|story| has_title(story) && story.folder.is_empty())
    });
    let here = place.map(|place| stories[place].clone());
    let app = props.app.clone();
    use_effect_with((here, store.playback.stopped()), move |(here, stopped)| {
        if let Some(story) = here
            .as_ref()
            .filter(|story| *stopped == Some(Stopped::End) && !is_seen(story))
        {
            let seen = platform::kept(platform::SEEN).unwrap_or_default();
            if !platform::keep(platform::SEEN, format!("{seen} {}", story.file).trim()) {
                stories::report_unsaved(&app);
            }
        }
    });
    let next = place.and_then(|place| {
        let mut later = stories[place + 1..].iter();
        later.find(|story| !story.is_twin && story.folder == stories[place].folder)
    });
    match next {
        Some(next) => html! {
            <a class="onward" href={format!("#{}", next.file)}>{ tr!("Next story: {title}", title = title(&next.title)) }</a>
        },
        None => Html::default(),
    }
}

/// For returning visitors: the first story that they have not seen.
#[component]
pub fn Unseen() -> Html {
    let listed = catalogue::use_stories();
    let mut all = listed.iter().filter(|story| story.folder.is_empty());
    let is_new_here = all.clone().all(|story| !is_seen(story));
    let next = all.find(|story| !story.is_twin && !is_seen(story) && !is_open(story));
    match next.filter(|_| !is_new_here) {
        Some(next) => html! {
            <a class="quiet" href={format!("#{}", next.file)}>{ tr!("Welcome back. Your next story: {title}", title = title(&next.title)) }</a>
        },
        None => Html::default(),
    }
}

/// Whether a story is at its end, and is not one of two that are compared.
pub fn is_at_end(app: &AppContext) -> bool {
    app.store().beside.is_none() && app.run().over().is_some()
}
