//! Writes the app's state to the URL and the browser history, and saves and restores the runs that the user has tried.
//!
//! Writing a URL needs much code, so this module belongs to the lazily loaded chunks. The initial chunk calls it through
//! [`ToolFunctions`](crate::app::late::ToolFunctions). An [`Address`] is a parsed URL fragment.

use std::cell::RefCell;

use controls::links::address::{self, Address, Play, StorySource, ViewMode};
use controls::links::visit::run_of;
use controls::storage::{drafts, runs};
use controls::store::{Intent, RunPicture};
use controls::writing;
use text::address::Page;

use crate::app::context::AppContext;
use crate::app::drafts::{saved_runs, update_saved_runs};
use crate::app::stories;
use crate::platform;

thread_local! {
    /// The value to write for the URL parameter `often`, which encodes a survey (statistics of many runs of several designs).
    static SURVEY_PARAMETER: RefCell<String> = const { RefCell::new(String::new()) };
    /// The `often` value of the URL that was just opened, until the survey view takes it.
    static REQUESTED_SURVEY: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// Sets the value that URLs get for `often` while the survey view is shown.
pub fn set_survey_link(value: &str) {
    SURVEY_PARAMETER.set(value.to_owned());
}

/// Takes the `often` value of the URL that was just opened. An empty value means that there are no other designs to load.
pub fn take_survey_link() -> Option<String> {
    REQUESTED_SURVEY.take()
}

/// Passes the `often` value of a URL on to the survey view.
pub fn request_survey(value: &str) {
    // If the app wrote this value last, the survey view still has the designs and their results.
    let is_loaded = SURVEY_PARAMETER.with_borrow(|last| last == value);
    let to_load = if is_loaded { "" } else { value };
    REQUESTED_SURVEY.set(Some(to_load.to_owned()));
}

/// Saves the runs that the user has tried in the open story (a hand-written scenario).
pub fn save_runs(app: &AppContext) {
    let is_saved = update_saved_runs(|saved| runs::with_runs(saved, &app.store()));
    if !is_saved {
        stories::report_unsaved_progress(app);
    }
}

/// Restores the saved runs of the open story, unless the user has already made new ones.
pub fn restore_runs(app: &AppContext) {
    if app.store().branches.count() != 1 {
        return;
    }
    let load = || runs::recalled(&saved_runs(), &app.store());
    // The runs may have been saved for a version of the story that differs only in its wording.
    let migrate_and_load = || {
        runs::reworded(&saved_runs(), &app.store())?;
        update_saved_runs(|saved| {
            runs::reworded(saved, &app.store()).unwrap_or_else(|| saved.to_owned())
        });
        load()
    };
    if let Some((branches, story_text)) = load().or_else(migrate_and_load) {
        app.dispatch(Intent::Recall(branches, story_text));
    }
}

/// Writes the open run and its cursor to the URL. Only another view, panel tab or playground setup adds a history entry.
pub fn write_url(app: &AppContext) {
    if !stories::is_shown() {
        return;
    }
    let store = app.store();
    let is_default_view = !store.lecture && store.beside.is_none() && !store.shows_survey;
    let is_main_playground = store.is_playground() && is_default_view && !stories::is_small();
    // The URL of a running playground has no cursor, and plays from the start.
    let autoplays = is_main_playground && store.is_going();

    let (old, _errors) = run_of(&stories::shown());
    let mut new = address(app, !autoplays);
    if autoplays {
        new.play = Play::Seen;
    }
    new.panel = store.panel;
    // The puzzle page writes `moves` itself, so that value is carried over.
    new.moves = if store.scenario.is_puzzle() {
        old.moves.clone()
    } else {
        None
    };

    // An iframe shares the history of its host page, and must not add to it.
    if !platform::is_framed() {
        let is_edited_playground = is_main_playground && store.branches.count() > 1;
        if view_differs(&old, &new) {
            update_entry_before_leaving(&old, &new);
            stories::push_place();
        } else if old.panel != new.panel {
            update_entry_before_leaving(&old, &new);
            stories::push_panel_entry(old.panel);
        } else if is_edited_playground && new.panel.is_none() && playground_differs(&old, &new) {
            // Back undoes a click in the playground. While the panel is open, Back closes the panel instead.
            stories::push_place();
        }
    }
    platform::replace_fragment(&new.fragment());
    stories::note_address();
    if is_main_playground {
        new.panel = None;
        stories::save_playground_url(&new.fragment());
    }
}

/// Whether the view mode differs, or only one of the two shows a side-by-side comparison or a survey.
fn view_differs(old: &Address, new: &Address) -> bool {
    old.view != new.view
        || old.beside.is_some() != new.beside.is_some()
        || old.often.is_some() != new.often.is_some()
}

/// Whether the playground's parameters differ, or only one of the two shows the table “All modes”.
fn playground_differs(old: &Address, new: &Address) -> bool {
    let shows_all_modes = |address: &Address| address.picture == RunPicture::AllModes;
    old.playground != new.playground || shows_all_modes(old) != shows_all_modes(new)
}

/// Rewrites the current history entry as the new run in the old view, so that Back changes only the view.
/// The entry of a comparison, or of a survey that is being closed, stays as it is: `new` can't reproduce it.
fn update_entry_before_leaving(old: &Address, new: &Address) {
    let closes_survey = old.often.is_some() && new.often.is_none();
    if old.beside.is_some() || closes_survey {
        return;
    }
    let mut entry = new.clone();
    entry.view = old.view;
    entry.panel = old.panel;
    entry.beside = None;
    if old.often.is_none() {
        entry.often = None;
    }
    platform::replace_fragment(&entry.fragment());
}

/// The address of the open run: at the cursor, or else from the start with the current settings in force throughout.
pub fn address(app: &AppContext, at_cursor: bool) -> Address {
    let store = app.store();
    let (old, _errors) = run_of(&stories::shown());
    let source = story_source(old.story, &store.written);
    let run_address = app.with(|run, _| {
        if at_cursor {
            let records = &run.records()[..run.happened()];
            address::of_run(&store, source, run.now(), records)
        } else {
            address::of_whole_run(&store, source)
        }
    });
    Address {
        view: match old.view {
            ViewMode::Figure => ViewMode::Figure,
            _ if store.lecture => ViewMode::Lecture,
            _ => ViewMode::Page,
        },
        // An embedded figure keeps its author's autoplay setting. Other links open paused.
        play: if stories::is_small() {
            old.play
        } else {
            Play::Click
        },
        picture: store.picture,
        theme: old.theme,
        language: old.language,
        often: store
            .shows_survey
            .then(|| SURVEY_PARAMETER.with_borrow(String::clone)),
        ..run_address
    }
}

/// The story that a new URL is based on. `None` makes the URL contain the whole scenario instead.
/// The author's `story_text` is preferred if it has formatting or comments to preserve, and is not too long.
fn story_source(old: StorySource, story_text: &str) -> Option<StorySource> {
    let author_text = || Some(StorySource::Text(story_text.to_owned()));
    if platform::fragment().page() == Some(Page::Write) {
        return author_text();
    }
    match old {
        StorySource::Text(_)
            if writing::is_laid_out(story_text) && !drafts::is_long(story_text) =>
        {
            author_text()
        }
        StorySource::Text(_) => None,
        name_or_file => Some(name_or_file),
    }
}
