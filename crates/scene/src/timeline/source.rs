//! The input of a [`Strip`](super::Strip), the timeline's bars of operations.

use replication::primitives::time::SimTime;
use replication::promise::Violation;
use replication::run::Run;
use run_index::film_start;

use super::pacing::Pacing;
use crate::index::SceneIndex;

/// What a strip is made from.
pub struct StripSource<'a> {
    /// One run, or two that share a cursor (the playback position), each with its index.
    pub runs: &'a [(&'a dyn Run, &'a SceneIndex)],
    /// The mapping from their simulated time to playback time.
    pub pacing: &'a Pacing,
    /// The last position of the cursor.
    pub end: SimTime,
    /// Decides whether the strip shows a violation of a consistency guarantee, by marking the read that caused it as wrong.
    pub is_shown: &'a dyn Fn(&dyn Run, &Violation) -> bool,
}

impl StripSource<'_> {
    /// The first position of the cursor on the strip: 0, or the first write after the setup if the scenario hides its setup.
    pub(super) fn start(&self) -> SimTime {
        let (run, _) = self.runs[0];
        film_start(run)
    }
}
