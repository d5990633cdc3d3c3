//! How long failure detection takes after a scripted fault, and so how long a run must be to show a failover.
//!
//! A *preset* has the settings of a real system. Its timeouts may be longer than most scenarios last, which the option
//! `long_timeouts` marks. The *script* is the scenario's list of timed faults and other interventions.

use super::{Intervention, Promotion, Scenario, ScriptEntry, fields, limits};
use crate::primitives::time::SimTime;

/// How long a run goes on after the last timeout, in microseconds: for the failover itself, and for what it breaks.
const AFTER_DETECTION_US: u64 = 5_000_000;

/// How many entries at the end of a script are examined for faults. For each one, the settings in force are computed from
/// the whole script.
pub(crate) const LAST_ENTRIES: usize = 16;

impl Scenario {
    /// Returns how long the other nodes take to consider a node down after this script entry. An election may begin later.
    /// `None` if the entry is not a fault, or if the system has no single log, and so no failover.
    pub fn detection_us(&self, entry: &ScriptEntry) -> Option<u64> {
        use Intervention::{Crash, Cut, Pause};
        if !matches!(entry.intervention, Crash { .. } | Pause(_) | Cut { .. })
            || !self.structure.has_one_log()
        {
            return None;
        }
        let settings = self.in_force(entry.at);
        let timeout_us = fields::FAILURE_TIMEOUT_MS.get(&settings);
        Some(match entry.intervention {
            Crash { .. } if fields::NOTICE_CRASHES.get(&settings) => {
                timeout_us.min(fields::CRASH_TIMEOUT_MS.get(&settings))
            }
            _ => timeout_us,
        })
    }

    /// Like [`Scenario::detection_us`], but with `long_timeouts` it includes the longest wait before an election. With short
    /// timeouts, a run is long enough without that allowance.
    #[doc(hidden)]
    pub fn longest_detection_us(&self, entry: &ScriptEntry) -> Option<u64> {
        let timeout_us = self.detection_us(entry)?;
        let has_elections = self.structure.promotion == Promotion::Majority;
        let options = &self.settings_at(entry.at).options;
        Some(if has_elections && options.long_timeouts {
            options.longest_election_wait_us(timeout_us)
        } else {
            timeout_us
        })
    }

    /// Whether a leader that fails at this time is replaced automatically.
    #[doc(hidden)]
    pub fn fails_over(&self, at: SimTime) -> bool {
        self.structure.promotion == Promotion::Majority
            || self.settings_at(at).options.failover_tool
    }

    /// Returns the latest time at which the timeout after a fault runs out. `None` without `long_timeouts`.
    pub(crate) fn detected_at_us(&self, entry: &ScriptEntry) -> Option<u64> {
        let timeout_us = self.longest_detection_us(entry)?;
        // A crash may be scripted to come at a random moment within a window.
        let random_delay_us = match entry.intervention {
            Intervention::Crash { within_us, .. } => within_us,
            _ => 0,
        };
        let has_long_timeouts = self.settings_at(entry.at).options.long_timeouts;
        has_long_timeouts.then_some(entry.at.0 + random_delay_us + timeout_us)
    }

    /// Whether the first leader crashes with its disk intact, and restarts when another one may have replaced it.
    pub(crate) fn restarts_replaced_leader(&self) -> bool {
        // While the first leader is down: the time from which it may have been replaced.
        let mut replaced_us = None;
        for entry in &self.script {
            match entry.intervention {
                Intervention::Crash {
                    node,
                    lose_disk: false,
                    ..
                } if node.is_first_leader() => {
                    replaced_us = Some(match self.detection_us(entry) {
                        // The timeout counts from the last heartbeat, which came before the crash.
                        Some(timeout_us) if self.fails_over(entry.at) => {
                            let since_heartbeat_us = self.settings.heartbeat_us.min(timeout_us / 2);
                            entry.at.0 + (timeout_us - since_heartbeat_us)
                        }
                        // Never, unless the script promotes another replica.
                        _ => u64::MAX,
                    });
                }
                // A promotion while the leader is down has replaced it for sure.
                Intervention::Promote { .. } if replaced_us.is_some() => replaced_us = Some(0),
                Intervention::Restart(node) if node.is_first_leader() => {
                    let is_replaced = replaced_us.take().is_some_and(|us| us < entry.at.0);
                    if is_replaced {
                        return true;
                    }
                }
                _ => {}
            }
        }
        false
    }

    /// Extends the time limit if the run would end while a real system's timeout is running after the last faults.
    #[doc(hidden)]
    pub fn with_time_for_failover(self) -> Self {
        let last_entries = self.script.iter().rev().take(LAST_ENTRIES);
        let deadline_us = last_entries
            .filter_map(|entry| self.detected_at_us(entry))
            .max();
        // Rounded up to whole seconds.
        let end_ms =
            deadline_us.map_or(0, |us| (us + AFTER_DETECTION_US).div_ceil(1_000_000) * 1000);
        let end_ms = end_ms.min(*limits::RUN_MS.end());
        if end_ms * 1000 <= self.limits.time.0 {
            return self;
        }
        self.with("/limits/time_ms", end_ms.into()).unwrap_or(self)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value as Json, json};

    use crate::scenario::Scenario;

    /// A scenario in which `fault` hits the leader after 2 s, with the top-level fields of `more` added.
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
            let warnings = crate::warning::for_scenario(scenario, 0..1, 0);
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
