//! How long a run must be to show a failover. Real systems wait for longer than most scenarios last.

use super::{Intervention, Promotion, Scenario, Scripted, fields, limits};
use crate::primitives::time::SimTime;

/// How long a run goes on after the last timeout, in microseconds: for the failover itself, and for what it breaks.
const AFTERWARDS_US: u64 = 5_000_000;

impl Scenario {
    /// How long the others wait after this entry of the script before they give up on a node, in microseconds. An
    /// election may begin later. `None` if the entry is no fault, or if there is no log to take over.
    pub fn patience_us(&self, entry: &Scripted) -> Option<u64> {
        use Intervention::{Crash, Cut, Pause};
        if !matches!(entry.does, Crash { .. } | Pause(_) | Cut { .. })
            || !self.structure.has_one_log()
        {
            return None;
        }
        let in_force = self.in_force(entry.at);
        let timeout_us = fields::FAILURE_TIMEOUT_MS.get(&in_force);
        Some(match entry.does {
            Crash { .. } if fields::NOTICE_CRASHES.get(&in_force) => {
                timeout_us.min(fields::CRASH_TIMEOUT_MS.get(&in_force))
            }
            _ => timeout_us,
        })
    }

    /// As [`patience_us`](Scenario::patience_us), with the longest wait before an election if the timeouts are a real
    /// system's. Short ones leave time enough without it.
    #[doc(hidden)]
    pub fn longest_patience_us(&self, entry: &Scripted) -> Option<u64> {
        let patience_us = self.patience_us(entry)?;
        let elects = self.structure.promotion == Promotion::Majority;
        let options = &self.settings_at(entry.at).options;
        Some(if elects && options.long_timeouts {
            options.longest_election_wait_us(patience_us)
        } else {
            patience_us
        })
    }

    /// Whether a leader that fails at this time is replaced without an order.
    #[doc(hidden)]
    pub fn fails_over(&self, at: SimTime) -> bool {
        self.structure.promotion == Promotion::Majority
            || self.settings_at(at).options.failover_tool
    }

    /// When the timeout after a fault has run out at the latest, in microseconds. `None` without `long_timeouts`.
    pub(crate) fn noticed_us(&self, entry: &Scripted) -> Option<u64> {
        let patience_us = self.longest_patience_us(entry)?;
        let later_us = match entry.does {
            Intervention::Crash { within_us, .. } => within_us,
            _ => 0,
        };
        let is_long = self.settings_at(entry.at).options.long_timeouts;
        is_long.then_some(entry.at.0 + later_us + patience_us)
    }

    /// Whether the first leader crashes with its disk intact, and restarts when another one may have replaced it.
    pub(crate) fn restarts_replaced_leader(&self) -> bool {
        let mut replaced_us = None;
        self.script.iter().any(|entry| {
            match entry.does {
                Intervention::Crash {
                    node,
                    lose_disk: false,
                    ..
                } if node.is_first_leader() => {
                    // The silence counts from the last heartbeat.
                    let early = |us: u64| us - self.settings.heartbeat_us.min(us / 2);
                    let patience_us = self
                        .patience_us(entry)
                        .filter(|_| self.fails_over(entry.at));
                    replaced_us = patience_us
                        .map(|us| entry.at.0 + early(us))
                        .or(Some(u64::MAX));
                }
                Intervention::Promote { .. } => replaced_us = replaced_us.map(|_| 0),
                Intervention::Restart(node) if node.is_first_leader() => {
                    return replaced_us.take().is_some_and(|us| us < entry.at.0);
                }
                _ => {}
            }
            false
        })
    }

    /// The same scenario, made longer if it would end while a real system's timeout runs after its last faults.
    #[doc(hidden)]
    pub fn with_time_for_failover(self) -> Self {
        let script = self.script.iter().rev().take(LAST_ENTRIES);
        let noticed_us = script.filter_map(|entry| self.noticed_us(entry)).max();
        let end_ms = noticed_us.map_or(0, |us| (us + AFTERWARDS_US).div_ceil(1_000_000) * 1000);
        let end_ms = end_ms.min(*limits::RUN_MS.end());
        if end_ms * 1000 <= self.limits.time.0 {
            return self;
        }
        self.with("/limits/time_ms", end_ms.into()).unwrap_or(self)
    }
}

/// How many entries at the end of a script are looked at. Each costs as much as reading the script.
pub(crate) const LAST_ENTRIES: usize = 16;

#[cfg(test)]
mod tests {
    use serde_json::{Value as Json, json};

    use crate::scenario::Scenario;

    fn read(preset: &str, fault: &str, more: &Json) -> Scenario {
        let mut document = json!({
            "version": 1, "title": "T", "preset": preset, "script": [{ "at_ms": 2000, fault: "L" }],
            "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 } }] }],
        });
        document
            .as_object_mut()
            .unwrap()
            .extend(more.as_object().unwrap().clone());
        Scenario::from_document(document).unwrap()
    }

    #[test]
    fn a_file_with_a_preset_and_no_end_runs_until_the_failover() {
        let end_s = |preset, fault| read(preset, fault, &json!({})).limits.time.0 / 1_000_000;
        assert_eq!(end_s("redis-sentinel", "crash"), 37);
        assert_eq!(end_s("mongodb", "crash"), 22);
        assert_eq!(end_s("postgresql", "crash"), 12);
        assert_eq!(end_s("postgresql", "pause"), 67);
        assert_eq!(end_s("etcd", "crash"), 10);
    }

    #[test]
    fn a_file_that_ends_before_the_failover_is_told_so() {
        let short = read(
            "redis-sentinel",
            "crash",
            &json!({ "limits": { "time_ms": 9000 } }),
        );
        assert_eq!(short.limits.time.0, 9_000_000);
        let warns_of_the_crash = |scenario: &Scenario| {
            let warnings = crate::warning::of_scenario(scenario, 0..1, 0);
            warnings
                .iter()
                .any(|warning| warning.message.contains("/script/0"))
        };
        assert!(warns_of_the_crash(&short));
        assert!(!warns_of_the_crash(&short.with_time_for_failover()));
    }

    #[test]
    fn a_short_timeout_on_top_of_a_preset_brings_heartbeats_that_fit() {
        let own = json!({ "protocol": { "failure_timeout_ms": 400 } });
        assert_eq!(read("mysql", "crash", &own).settings.heartbeat_us, 100_000);
        let set =
            read("mysql", "crash", &json!({})).with("/protocol/failure_timeout_ms", 800.into());
        assert_eq!(set.unwrap().settings.heartbeat_us, 200_000);
    }

    #[test]
    fn patroni_still_takes_reads_by_lease() {
        let scenario = read(
            "patroni",
            "crash",
            &json!({ "reads": { "leader": "lease" } }),
        );
        assert!(scenario.settings.fencing.is_some());
    }
}
