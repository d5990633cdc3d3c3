//! Writes the app's state to the URL and the browser history.
//!
//! Writing a URL needs much code, so this module belongs to the lazily loaded chunks. The initial chunk calls it through
//! [`ToolFunctions`](crate::app::chunks::ToolFunctions).
//!
//! An [`Address`] is a parsed URL fragment. Among its fields:
//! - `second_run_changes` describes the second run of a side-by-side comparison;
//! - `compared_designs` (the parameter `often`) is the *survey*: the page "Compare", with statistics over many seeds;
//! - `play` says when playback starts: on a `Click`, or once an embedded figure is `Seen`.
//!
//! The *cursor* is the position of playback. The playground shows either one *payment*, or *live traffic*, a continuous workload.

use std::cell::RefCell;

use app_logic::links::address::{self, Address, PlayTrigger, StorySource, ViewMode};
use app_logic::links::following::{self, UrlFollower};
use app_logic::links::visit;
use app_logic::storage::drafts;
use app_logic::writing;
use text::address::Page;

use crate::app::context::AppContext;
use crate::app::routing;
use crate::platform;

thread_local! {
    /// The value to write for the URL parameter `often`.
    static SURVEY_PARAMETER: RefCell<String> = const { RefCell::new(String::new()) };
    /// The `often` value of the URL that was just opened, until the survey view takes it.
    static REQUESTED_SURVEY: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// Sets the value that URLs get for `often` while the survey view is shown.
pub fn set_survey_parameter(value: &str) {
    SURVEY_PARAMETER.set(value.to_owned());
}

/// Takes the `often` value of the URL that was just opened. An empty value means that there are no other designs to load.
pub fn take_requested_survey() -> Option<String> {
    REQUESTED_SURVEY.take()
}

/// Passes the `often` value of a URL on to the survey view.
pub fn request_survey(value: &str) {
    // If the app wrote this value last, the survey view still has the designs and their results.
    let is_loaded = SURVEY_PARAMETER.with_borrow(|last| last == value);
    let to_load = if is_loaded { "" } else { value };
    REQUESTED_SURVEY.set(Some(to_load.to_owned()));
}

/// Writes the open run and its cursor to the URL. Only another view, panel tab or playground setup adds a history entry.
pub fn write_url(app: &AppContext) {
    if !routing::is_url_in_sync() {
        return;
    }
    let store = app.store();
    let is_live = store.live_traffic().is_some();
    // The URL must keep the user's own moment. The cursor is elsewhere during an example or a replay (then `is_followed` is
    // false), and while a link's moment is still being simulated.
    if is_live && (!following::is_followed(&store) || app.player().is_searching()) {
        return;
    }
    let is_default_view = !store.is_lecture && store.comparison.is_none() && !store.shows_survey;
    let is_main_playground = store.is_playground() && is_default_view && !routing::is_embedded();
    // The URL of a running payment has no cursor, and plays from the start.
    let at_cursor = is_live || !(is_main_playground && store.can_pause());

    let (old, follower) = (last_address(), routing::url_follower());
    // If only time has passed in live traffic, the old address just needs the new time.
    let mut new = (follower.with_current_time(&store, &old))
        .unwrap_or_else(|| current_address(app, at_cursor));
    if is_main_playground || (is_live && !routing::is_embedded()) {
        new.play = following::play_trigger(&store);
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
        if view_differs(&old, &new) {
            update_entry_before_leaving(&old, &new);
            routing::push_history_entry();
        } else if old.panel != new.panel {
            update_entry_before_leaving(&old, &new);
            routing::push_panel_entry(old.panel);
        } else if is_main_playground
            && new.panel.is_none()
            && follower.adds_entry(&store, &old, &new)
        {
            // Back undoes a click in the playground. While the panel is open, Back closes the panel instead.
            routing::push_history_entry();
        }
    }
    platform::replace_fragment(&new.fragment());
    routing::mark_url_in_sync();
    routing::set_url_follower(UrlFollower::written(&store));
    if is_main_playground {
        new.panel = None;
        routing::save_playground_url(&new.fragment());
    }
}

/// The open run's URL as it was last read or written, parsed. Its errors were reported when it was opened.
fn last_address() -> Address {
    let (address, _errors) = visit::read_run_address(&routing::synced_url());
    address
}

/// Whether the view mode differs, or only one of the two shows a side-by-side comparison or a survey.
fn view_differs(old: &Address, new: &Address) -> bool {
    old.view != new.view
        || old.second_run_changes.is_some() != new.second_run_changes.is_some()
        || old.compared_designs.is_some() != new.compared_designs.is_some()
}

/// Before a change of view adds a history entry, brings the run in the current entry up to date. Back then restores only the
/// view, and undoes no edit. The entry of a comparison or a survey that is being left stays as it is, because `new` lacks
/// its parameters.
fn update_entry_before_leaving(old: &Address, new: &Address) {
    let closes_survey = old.compared_designs.is_some() && new.compared_designs.is_none();
    if old.second_run_changes.is_some() || closes_survey {
        return;
    }
    let mut entry = new.clone();
    entry.view = old.view;
    entry.panel = old.panel;
    entry.second_run_changes = None;
    if old.compared_designs.is_none() {
        entry.compared_designs = None;
    }
    platform::replace_fragment(&entry.fragment());
}

/// The address of the open run: at the cursor, or else from the start with the current settings in force throughout.
pub fn current_address(app: &AppContext, at_cursor: bool) -> Address {
    let store = app.store();
    let old = last_address();
    let source = story_source(old.story, &store.story_text);
    let run_address = app.with_run(|run, _| {
        if at_cursor {
            let records = &run.records()[..run.happened()];
            address::address_of_run(&store, source, run.now(), records)
        } else {
            address::address_of_whole_run(&store, source)
        }
    });
    Address {
        view: match old.view {
            ViewMode::Figure => ViewMode::Figure,
            _ if store.is_lecture => ViewMode::Lecture,
            _ => ViewMode::Page,
        },
        // An embedded figure keeps its author's autoplay setting. Other links open paused.
        play: if routing::is_embedded() {
            old.play
        } else {
            PlayTrigger::Click
        },
        picture: store.picture,
        theme: old.theme,
        language: old.language,
        compared_designs: store
            .shows_survey
            .then(|| SURVEY_PARAMETER.with_borrow(String::clone)),
        ..run_address
    }
}

/// The story that the open run's URL is based on, unless that has the whole scenario.
pub fn current_source(app: &AppContext) -> Option<StorySource> {
    story_source(last_address().story, &app.store().story_text)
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
