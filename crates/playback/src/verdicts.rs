//! All promises in four groups. As on the lamps, the earlier rounds of the playground count too.

use replication::promise::State;
use replication::run::Run;
use scene::{PromiseRow, SceneIndex};

/// All promises at the cursor, each in one group.
#[derive(Clone, Debug, Default)]
pub struct Verdicts {
    /// Those that are broken.
    pub broken: Vec<PromiseRow>,
    /// Those that are kept so far, even if they are at risk.
    pub kept: Vec<PromiseRow>,
    /// Those that are kept here, but that the real system can break.
    pub unsure: Vec<PromiseRow>,
    /// Those that nothing has tested.
    pub untested: Vec<PromiseRow>,
}

impl Verdicts {
    /// The promises of a run at its cursor.
    pub fn of(run: &dyn Run, index: &SceneIndex) -> Verdicts {
        let mut verdicts = Verdicts::default();
        for row in scene::promise_rows(run, index) {
            match row.state {
                State::Broken => verdicts.broken.push(row),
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
    fn an_unsure_promise_is_not_among_the_kept_ones() {
        let text = "leader a followers b, c  preset consul\nApp writes x = 1\ncut a from b, c\nwait\nApp reads x from b";
        let scenario = controls::writing::read(text).unwrap();
        let seed = scenario.seed;
        let mut cached = CachedRun::of(run::open(Arc::new(scenario), seed));
        cached.seek(SimTime(u64::MAX));
        let run = cached.run.as_ref();
        let all = Verdicts::of(run, &cached.index);
        let unsure = Vec::from_iter(all.unsure.iter().map(|row| (row.title, row.mark)));
        assert_eq!(unsure, [("Linearizable", "?")]);
        assert!(scene::verdict_words(run).starts_with("Unsure"));
        let news = controls::links::host::HostState::default().news(run, "", true);
        let ended = serde_json::json!(news.last().unwrap().message());
        assert_eq!(ended["verdicts"]["linearizable"], "unknown");
        assert_eq!(ended["unsure"][0], "linearizable");
    }
}
