//! `NarrationIndex`: a run's lookup tables (`RunIndex`), together with the lines of text that narrate the run.
//!
//! A *line* is a caption. A *story* is a hand-written scenario, whose lines may be attached to the steps of its clients or to its
//! *script* (its planned faults). If the user edits a story, lines are generated for it. *Records* are the events of the trace.

use std::ops::Deref;
use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::scenario::{Scenario, StepTrigger};
use run_index::RunIndex;

/// The `record_count` of a line that is shown at the end of the run.
pub(crate) const AT_END: usize = usize::MAX;

/// A line that was generated for an edited story.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct GeneratedLine {
    /// The number of records after which the line is shown, or [`AT_END`].
    pub record_count: usize,
    pub text: String,
}

/// A [`RunIndex`], to which it dereferences, and the narration of that run.
#[derive(Clone, Debug, Default)]
pub struct NarrationIndex {
    run_index: RunIndex,
    /// The captions that the author of an embedded figure has written for this run, each with its time.
    pub captions: Vec<(SimTime, String)>,
    /// The generated narration of a story that the user has edited.
    pub(crate) generated_lines: Vec<GeneratedLine>,
    /// How many records an edited story has in common with the run before the edit, as far as both were simulated.
    pub(crate) common_records: usize,
    /// The lines that are attached to clients' steps and to entries of the script.
    pub(crate) step_lines: Vec<(StepTrigger, String)>,
    /// The scenario that `step_lines` were read from.
    scenario: Option<Arc<Scenario>>,
}

impl NarrationIndex {
    /// Indexes the records that are new since the last call.
    pub fn update(&mut self, run: &dyn Run) {
        self.run_index.update(run);
        let scenario = run.scenario();
        if !(self.scenario.as_ref()).is_some_and(|known| Arc::ptr_eq(known, scenario)) {
            self.step_lines.clear();
            for line in scenario.step_captions() {
                self.step_lines.push((line.trigger, line.say.to_owned()));
            }
            self.scenario = Some(Arc::clone(scenario));
        }
    }

    /// Copies the captions and the generated narration from another index of the same run.
    pub fn copy_lines_from(&mut self, other: &NarrationIndex) {
        self.captions.clone_from(&other.captions);
        self.generated_lines.clone_from(&other.generated_lines);
        self.common_records = other.common_records;
    }
}

impl Deref for NarrationIndex {
    type Target = RunIndex;

    fn deref(&self) -> &RunIndex {
        &self.run_index
    }
}
