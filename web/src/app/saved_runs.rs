//! Saves the undo tree of the open story in the browser, and restores it on the next visit.
//!
//! The trees of all stories are encoded as one string, which [`app_logic::storage::runs`] reads and updates. That needs much
//! code, so the initial chunk calls this module through [`ToolFunctions`](crate::app::chunks::ToolFunctions).
//! A *story* is a hand-written scenario. Its undo tree has a *branch* for each run that the user has tried, and one for the original.

use std::rc::Rc;

use app_logic::storage::{revisions, runs};
use app_logic::store::{Branches, Intent};

use crate::app::context::AppContext;
use crate::app::routing;
use crate::app::saved_work::{saved_runs, update_saved_runs};

/// Saves the runs that the user has tried in the open story.
pub fn save_runs(app: &AppContext) {
    let replace_open_story = |saved: &str| runs::with_runs(saved, &app.store());
    let is_saved = update_saved_runs(replace_open_story);
    if !is_saved {
        routing::report_unsaved_progress(app);
    }
}

/// Restores the saved runs of the open story, unless the user has already made new ones.
pub fn restore_runs(app: &AppContext) {
    if app.store().branches.count() != 1 {
        return;
    }
    if let Some((branches, story_text)) = load(app).or_else(|| migrate_and_load(app)) {
        app.dispatch(Intent::RestoreBranches(branches, story_text));
    }
}

/// The open story's saved branches and source text, if it has any.
fn load(app: &AppContext) -> Option<(Branches, Rc<str>)> {
    runs::restore(&saved_runs(), &app.store())
}

/// Loads runs that were saved for an earlier revision of the story, and saves them for this one.
fn migrate_and_load(app: &AppContext) -> Option<(Branches, Rc<str>)> {
    let migrate = |saved: &str| revisions::migrate(saved, &app.store());
    let has_earlier_revision = migrate(&saved_runs()).is_some();
    if !has_earlier_revision {
        return None;
    }
    update_saved_runs(|saved| migrate(saved).unwrap_or_else(|| saved.to_owned()));
    load(app)
}
