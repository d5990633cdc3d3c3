//! The write rate that clients achieve, compared with the rate that the scenario plans.
//!
//! A client waits for each answer before it asks again. If answers take long, it writes less often than its scenario plans.
//! Then a crash loses fewer writes, too.

use serde::{Deserialize, Serialize};

use super::Survey;

/// If clients make less than this share of the planned writes, they are too slow.
const ACHIEVED_SHARE_MIN: f64 = 0.85;
/// With fewer planned writes than this in all runs, a shortfall may be chance.
const PLANNED_MIN: f64 = 500.0;

/// A write rate, as a number of acknowledged writes and the time in which they were made. Each run counts until its first fault.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Rate {
    /// How many writes there were.
    pub writes: u64,
    /// The time, in microseconds.
    pub us: u64,
}

impl Rate {
    /// Adds the writes and the time of other runs.
    pub(super) fn merge(&mut self, other: Rate) {
        self.writes = self.writes.saturating_add(other.writes);
        self.us = self.us.saturating_add(other.us);
    }
}

impl Survey {
    /// How many writes a second were acknowledged until something failed, if that is clearly less than planned.
    pub fn slowed_writes_per_s(&self) -> Option<f64> {
        let seconds = self.usual_rate.us as f64 / 1e6;
        // `premises` are facts about the scenario, here the write rate that it plans.
        let planned = self.premises.writes_per_1000_s? as f64 / 1e3 * seconds;
        let achieved = self.usual_rate.writes as f64;
        let per_s = achieved / seconds;
        // The result is rounded to a whole number, or to one decimal if it is below 10.
        let scale = if per_s < 10.0 { 10.0 } else { 1.0 };
        let is_slowed = planned >= PLANNED_MIN && achieved < ACHIEVED_SHARE_MIN * planned;
        is_slowed.then(|| (per_s * scale).round() / scale)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use serde_json::json;

    use crate::scenario::Scenario;
    use crate::survey::tests::warnings::kinds;
    use crate::survey::{Asked, Survey, Surveyor};
    use crate::warning::WarningKind;

    /// One client, whose writes take 20 ms, and a crash after 5 s.
    fn survey(writes_per_s: u32) -> Survey {
        let scenario = Scenario::from_document(json!({
            "version": 1, "title": "T",
            "protocol": { "kind": "single_leader", "ack": { "mode": "async" }, "disk_ms": 0 },
            "network": { "replication_lag_ms": 400, "client_ms": 10, "jitter": 1 },
            "clients": [{ "name": "Ann", "random": { "writes_per_s": writes_per_s, "keys": ["x"] } }],
            "script": [{ "at_ms": 5000, "crash": "leader" }], "limits": { "time_ms": 8000 }
        }));
        let mut surveyor = Surveyor::new(&Arc::new(scenario.unwrap()), Asked::all());
        surveyor.add(0..40);
        surveyor.take()
    }

    #[test]
    fn clients_that_cannot_keep_their_rate_are_named_with_the_rate_that_they_reach() {
        let busy = survey(100);
        let made = busy.slowed_writes_per_s().unwrap();
        assert!((45.0..=50.0).contains(&made), "{made}");
        assert_eq!(kinds(&busy), [WarningKind::SlowClients]);

        let calm = survey(4);
        assert_eq!(calm.slowed_writes_per_s(), None);
        assert_eq!(kinds(&calm), []);
    }
}
