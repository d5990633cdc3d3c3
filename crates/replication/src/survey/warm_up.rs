//! The warm-up period at the start of a run, whose reads a survey leaves out if clients use a lag budget.
//!
//! With a *lag budget*, clients avoid followers that are too far behind. A run can begin while a follower has a lag spike. In a
//! system that has run for long, clients would avoid that follower already. In a new run the follower has missed nothing yet, so
//! clients still read from it. A survey (statistics over many runs) would then count too many stale reads.

use serde::{Deserialize, Serialize};

use crate::scenario::{ClientWorkload, ReadPolicy, Scenario};

/// For how long after the first write clients may not have noticed a spike.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WarmUp {
    /// The length of the warm-up, in microseconds.
    pub us: u64,
    /// Whether a survey leaves out the reads of the warm-up. It can't if the run ends or the script begins too soon afterwards.
    pub is_left_out: bool,
}

impl WarmUp {
    /// `None` unless random clients avoid followers whose lag rises to `spike_us`.
    pub(super) fn of(scenario: &Scenario, spike_us: u64) -> Option<Self> {
        let settings = &scenario.settings;
        let ReadPolicy::LagBudget {
            report_us,
            evict_us,
            ..
        } = settings.reads
        else {
            return None;
        };
        // The tolerated lag: that of the default kind of read (the first `path`), but at most the hard bound `evict_us`.
        let path_budget_us = settings.paths.first()?.max_us;
        let budget_us = path_budget_us.unwrap_or(evict_us).min(evict_us);
        let mut plans = scenario.clients.iter();
        let are_random = plans.all(|plan| matches!(plan.workload, ClientWorkload::Random { .. }));
        // `long_timeouts` marks the settings of real systems. Their heartbeats are so rare that followers notice their lag by
        // the stream of writes alone.
        let heartbeats_us = if scenario.settings.options.long_timeouts {
            0
        } else {
            2 * settings.heartbeat_us
        };
        // The lag has to exceed the budget, the follower has to notice that, and clients have to get its next report.
        let us = budget_us + report_us + heartbeats_us;
        let first_entry = scenario.script.first();
        let undisturbed_until = first_entry.map_or(scenario.limits.time, |entry| entry.at);
        let spike_exceeds_budget = budget_us > 0 && spike_us > budget_us;
        (are_random && spike_exceeds_budget).then_some(WarmUp {
            us,
            // At least half of the time before the first scripted event must remain.
            is_left_out: 2 * us <= undisturbed_until.0,
        })
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use serde_json::json;

    use super::*;
    use crate::survey::tests::warnings::kinds;
    use crate::survey::{Asked, Survey, Surveyor};
    use crate::warning::WarningKind;

    /// Runs that last 10,000 s together.
    fn survey(time_s: u64) -> Survey {
        let random = json!({ "writes_per_s": 4, "reads_per_s": 4, "keys": ["x"] });
        let scenario = Scenario::from_document(json!({
            "version": 1, "title": "T", "protocol": { "kind": "single_leader", "ack": { "mode": "async" } },
            "network": { "replication_lag_ms": 2, "client_ms": 5, "lag_spikes": { "to_ms": 5000, "every_ms": 20000 } },
            "reads": { "policy": "lag_budget", "paths": [{ "name": "feed", "max_ms": 500 }] },
            "clients": [{ "name": "Ann", "random": random }], "limits": { "time_ms": time_s * 1000 }
        }));
        let mut surveyor = Surveyor::new(&Arc::new(scenario.unwrap()), Asked::staleness());
        surveyor.add(0..10_000 / time_s);
        surveyor.take()
    }

    #[test]
    fn short_runs_show_as_many_stale_reads_as_long_ones() {
        let [short, long] = [4, 200].map(|time_s| survey(time_s).stale.estimate().unwrap().value);
        assert!((short / long - 1.0).abs() < 0.3, "{short} and {long}");
    }

    #[test]
    fn runs_that_are_too_short_for_that_say_so() {
        assert!(kinds(&survey(1)).contains(&WarningKind::NoWarmUp));
    }
}
