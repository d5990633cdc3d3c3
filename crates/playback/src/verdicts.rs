//! Groups a run's promises (consistency guarantees) by their verdict at the cursor (the playback position).

use narration::PromiseRow;
use replication::promise::State;
use replication::run::Run;
use scene::SceneIndex;

/// A run's promises, each in exactly one group.
#[derive(Clone, Debug, Default)]
pub struct Verdicts {
    /// Promises with at least one violation.
    pub violated: Vec<PromiseRow>,
    /// Promises that were tested and not violated, including those at risk.
    pub kept: Vec<PromiseRow>,
    /// Promises that this run has not violated, but that the real system which it models can violate.
    pub unsure: Vec<PromiseRow>,
    /// Promises that nothing in the run has tested yet.
    pub untested: Vec<PromiseRow>,
}

impl Verdicts {
    /// Groups the promises of `run` by their verdict at its cursor.
    pub fn at_cursor(run: &dyn Run, index: &SceneIndex) -> Verdicts {
        let mut verdicts = Verdicts::default();
        for row in narration::promise_rows(run, index) {
            match row.state {
                State::Broken => verdicts.violated.push(row),
                _ if row.is_unsure => verdicts.unsure.push(row),
                State::Kept | State::AtRisk => verdicts.kept.push(row),
                State::Unknown => verdicts.untested.push(row),
            }
        }
        verdicts
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replication::primitives::time::SimTime;
    use replication::run;

    use super::*;
    use crate::cached_run::CachedRun;

    #[test]
    fn unsure_promise_is_not_reported_as_kept() {
        let text = "leader a followers b, c  preset consul@9\nApp writes x = 1\ncut a from b, c\nwait\nApp reads x from b";
        let scenario = app_logic::writing::read(text).unwrap();
        let seed = scenario.seed;
        let mut cached = CachedRun::new(run::open(Arc::new(scenario), seed));
        cached.seek(SimTime(u64::MAX));
        let run = cached.run.as_ref();
        let verdicts = Verdicts::at_cursor(run, &cached.index);
        let unsure = Vec::from_iter(verdicts.unsure.iter().map(|row| (row.title, row.mark)));
        assert_eq!(unsure, [("Linearizable", "?")]);
        let summary_sentence = narration::summarize_promises(run);
        assert!(summary_sentence.starts_with("Unsure"));
        // A figure must not report the promise as kept to the page around it either.
        let (url, has_ended) = ("", true);
        let events = app_logic::links::host::HostState::default().new_events(run, url, has_ended);
        let ended = serde_json::json!(events.last().unwrap().message());
        assert_eq!(ended["verdicts"]["linearizable"], "unknown");
        assert_eq!(ended["unsure"][0], "linearizable");
    }
}
