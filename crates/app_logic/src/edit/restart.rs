//! Helpers for the edits that run a changed story from its start.
//!
//! A *story* is a hand-written scenario.

use std::sync::Arc;

use playground::playback_start;
use replication::scenario::{Scenario, ScenarioError};
use serde_json::json;

use super::{CursorTarget, Edit, Start};
use crate::knobs::change_name;
use crate::store::{NewRun, NextRun, PageState};

/// Opens a new run, paused at its start. It is named after what has changed, and becomes a child of the open run in the history.
pub(super) fn restart(state: &PageState, scenario: Scenario, seed: u64) -> Edit {
    let name = change_name(&state.scenario, &scenario, (state.seed, seed));
    let start = Start::Paused(CursorTarget::At(playback_start(&scenario)));
    let run = NewRun::new(name, Arc::new(scenario), seed);
    let mut edit = Edit::new(NextRun::Child(run), start);
    edit.notice.says_restarted = true;
    edit
}

/// The scenario without its introduction, narration and expected verdicts, which all describe the unchanged run.
///
/// # Errors
/// Never in practice: these fields are optional.
pub fn without_narration(scenario: &Scenario) -> Result<Scenario, ScenarioError> {
    let mut stripped = scenario.with_all([
        ("/story", json!("")),
        ("/narration", json!([])),
        ("/expect", json!({})),
    ])?;
    stripped.remove_step_captions();
    // Remembers which consistency guarantees the removed texts were about.
    stripped.about = run_index::declared_promises(scenario);
    Ok(stripped)
}
