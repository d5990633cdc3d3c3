//! All promises in four groups. As on the lamps, the earlier rounds of the playground count too.

use replication::promise::State;
use replication::run::Run;
use replication::warning::is_unsure;
use scene::{PromiseRow, SceneIndex};
use text::tr;

use crate::playback::lamps::EarlierBreaks;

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
    /// The promises of a run that comes after the rounds in `earlier`.
    pub fn of(run: &dyn Run, index: &SceneIndex, earlier: &EarlierBreaks) -> Verdicts {
        let mut verdicts = Verdicts::default();
        for mut row in scene::promise_rows(run, index) {
            let lamp = earlier.lamp(run, row.promise);
            if lamp.count > row.violations {
                row.note = tr!(context: "a promise", "broken in an earlier round").to_owned();
                (row.state, row.mark, row.violations) = (State::Broken, "✗", lamp.count);
            } else if lamp.is_tested && row.state == State::Unknown {
                row.note = tr!(context: "a promise", "kept so far").to_owned();
                (row.state, row.mark) = (State::Kept, "✓");
                if is_unsure(run.scenario(), row.promise, row.state) {
                    row.mark_unsure();
                }
            }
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
    use crate::playback::cached_run::CachedRun;
    use crate::playground::opening;

    #[test]
    fn an_unsure_promise_is_not_among_the_kept_ones() {
        let text = "leader a followers b, c  preset consul\nApp writes x = 1\ncut a from b, c\nwait\nApp reads x from b";
        let (scenario, _) = crate::writing::read_with_figure(text).unwrap();
        let seed = scenario.seed;
        let mut cached = CachedRun::of(run::open(Arc::new(scenario), seed));
        cached.seek(SimTime(u64::MAX));
        let run = cached.run.as_ref();
        let all = Verdicts::of(run, &cached.index, &EarlierBreaks::default());
        let unsure = Vec::from_iter(all.unsure.iter().map(|row| (row.title, row.mark)));
        assert_eq!(unsure, [("Linearizable", "?")]);
        assert!(scene::verdict_words(run).starts_with("Unsure"));
        let news = crate::links::host::HostState::default().news(run, "", true);
        let ended = serde_json::json!(news.last().unwrap().message());
        assert_eq!(ended["verdicts"]["linearizable"], "unknown");
        assert_eq!(ended["unsure"][0], "linearizable");
    }

    #[test]
    fn a_new_round_begins_with_the_verdicts_of_the_last_one() {
        let round = Arc::new(opening());
        let mut cached = CachedRun::of(run::open(Arc::clone(&round), round.seed));
        let groups = |cached: &CachedRun, earlier: &EarlierBreaks| {
            let all = Verdicts::of(cached.run.as_ref(), &cached.index, earlier);
            let counts = |rows: Vec<PromiseRow>| {
                Vec::from_iter(rows.iter().map(|row| (row.promise, row.violations)))
            };
            [all.broken, all.kept, all.untested].map(counts)
        };
        cached.seek(SimTime(u64::MAX));
        let at_the_end = groups(&cached, &EarlierBreaks::default());
        assert!(at_the_end.iter().all(|group| !group.is_empty()));
        let earlier = EarlierBreaks::default().with(cached.run.as_ref());
        cached.seek(SimTime::ZERO);
        assert_eq!(groups(&cached, &earlier), at_the_end);
    }
}
