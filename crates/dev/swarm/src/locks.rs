//! Gives a run the time that its queue of locked writes needs.
//!
//! With row locks, the writes to one key take a round trip each, one after another. So a leader may still be writing long
//! after its clients have stopped. Only progress earns more time: a queue that is stuck still fails the swarm.

use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::scenario::Scenario;
use replication::trace::Kind;

/// A queue is still moving if it has appended a write this recently. No round trip is as long once the faults are over.
const MOVING_US: u64 = 2_000_000;
/// How much longer such a run becomes, each time.
const MORE_MS: u64 = 5_000;
/// No run becomes longer than this.
const END_MS_MAX: u64 = 120_000;

/// Runs a scenario to its end, and makes it longer for as long as locked writes are still being appended.
pub fn run_until_drained(scenario: &Arc<Scenario>, seed: u64) -> Box<dyn Run> {
    let mut run = run::open(Arc::clone(scenario), seed);
    run.seek(SimTime(u64::MAX));
    let longer_ms = scenario.limits.time.0 / 1000 + MORE_MS;
    if longer_ms > END_MS_MAX || !is_draining(run.as_ref()) {
        return run;
    }
    let longer = scenario.with("/limits/time_ms", longer_ms.into());
    run_until_drained(&Arc::new(longer.expect("the time is allowed")), seed)
}

fn is_draining(run: &dyn Run) -> bool {
    let end = run.scenario().limits.time;
    let latest_first = run.records().iter().rev();
    let mut recent = latest_first.take_while(|record| end.since_us(record.at) < MOVING_US);
    run.scenario().settings_at(end).options.row_locks
        && recent.any(|record| matches!(record.kind, Kind::Appended { write: Some(_), .. }))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value as Json, json};

    use super::*;

    /// When the run of a scenario with a long queue ends, after a change.
    fn end_ms(pointer: &str, value: Json) -> u64 {
        let bytes = include_bytes!("../regressions/locked-writes-after-a-failover.json");
        let scenario = Scenario::from_bytes(bytes).unwrap();
        let scenario = Arc::new(scenario.with(pointer, value).unwrap());
        run_until_drained(&scenario, scenario.seed).now().0 / 1000
    }

    #[test]
    fn only_a_queue_that_moves_gets_more_time() {
        assert_eq!(end_ms("/protocol/row_locks", json!(true)), 14_000);
        assert_eq!(end_ms("/protocol/row_locks", json!(false)), 9_000);
        // The leader waits for this follower, so its queue is stuck.
        let stuck = json!([{ "at_ms": 1000, "crash": "F2" }]);
        assert_eq!(end_ms("/script", stuck), 9_000);
    }
}
