//! From when on a changed setting applies: from the cursor (the playback position), or from the start of a new run.

use crate::store::PageState;

/// A run with more records takes too long to simulate again for each move of a slider.
const LIVE_PREVIEW_RECORDS_MAX: usize = 20_000;

/// From when on a changed setting applies.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Scope {
    /// From the cursor on, as an entry of the script. A setting that can't change within a run starts a new run.
    FromCursor,
    /// From the start of a new run.
    WholeRun,
}

impl Scope {
    /// The scope that the user expects. At a violation they want to prevent it, and a change from the cursor on is too late.
    pub fn for_state(state: &PageState) -> Scope {
        let stop_reason = state.playback.stop_reason();
        // An exam hides violations.
        let is_at_violation = !state.is_exam && state.selected_violation(stop_reason).is_some();
        if state.is_playground() || state.is_adjusting() || is_at_violation {
            Scope::WholeRun
        } else {
            Scope::FromCursor
        }
    }

    /// Whether the picture can follow a slider while it moves. Otherwise the slider applies its value on release.
    pub fn allows_live_preview(self, state: &PageState) -> bool {
        let is_short = state
            .run
            .with_run(|run, _| run.records().len() <= LIVE_PREVIEW_RECORDS_MAX);
        self == Scope::WholeRun && is_short && state.run.is_fully_simulated() && !state.shows_survey
    }
}
