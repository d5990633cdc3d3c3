//! Which preset (the settings of a real system) a scenario comes from, and whether its timing was checked against a real server.
//!
//! A `System` is one *edition* of a preset: the settings that a release gave it, as `changes` (JSON pointers and values).
//! `in_force(SimTime(u64::MAX))` is the scenario's settings at the end of its script.

use serde_json::Value as Json;
use text::msg;

use super::measured::measured_server;
use super::presets::is_default;
use super::read::systems::System;
use super::{Scenario, fields};
use crate::primitives::time::SimTime;

impl Scenario {
    /// Returns the name of the preset that is in force at the end of the script, without its edition (the `@2` of `patroni@2`).
    pub fn preset_name(&self) -> Option<&'static str> {
        Some(
            &System::from_document(&self.in_force(SimTime(u64::MAX)))?
                .newest()
                .id,
        )
    }

    /// Whether a failover tool replaces the leader, although the preset's system has none.
    #[doc(hidden)]
    pub fn adds_failover_tool(&self) -> bool {
        let end = SimTime(u64::MAX);
        let preset_value = System::from_document(&self.in_force(end))
            .and_then(|system| system.newest().value(fields::FAILOVER_TOOL.pointer));
        preset_value == Some(&Json::Bool(false)) && self.fails_over(end)
    }
}

/// Whether a scenario's times and outages rest on a preset that was never compared with a real server. That includes an older
/// edition of a preset that has been corrected since, and a preset whose timeouts were changed.
pub fn has_unchecked_times(scenario: &Scenario) -> bool {
    why_unchecked(scenario).is_some()
}

/// Returns the reason for [`has_unchecked_times`], as a message template with the placeholder `{preset}`.
pub(crate) fn why_unchecked(scenario: &Scenario) -> Option<&'static str> {
    let document = scenario.in_force(SimTime(u64::MAX));
    let edition = System::from_document(&document)?;
    let newest = edition.newest();
    // Whether the newest edition has another value for a setting than the scenario's edition.
    let is_corrected = |(pointer, newest_value): &(String, Json)| {
        let is_ignored =
            [fields::SYSTEM.pointer, fields::FAILOVER_TOOL.pointer].contains(&pointer.as_str());
        !is_ignored
            && match edition.value(pointer) {
                Some(value) => value != newest_value,
                None => !is_default(pointer, newest_value),
            }
    };
    let is_retimed =
        |(pointer, value): &(String, Json)| has_other_timeout(&document, pointer, value);
    if newest.changes.iter().any(is_corrected) {
        Some(msg!(
            "This is an older edition of the preset {preset}, which has been corrected since."
        ))
    } else if measured_server(&newest.id).is_none() {
        Some(msg!(
            "The preset {preset} was not checked against a real server."
        ))
    } else if newest.changes.iter().any(is_retimed) {
        Some(msg!(
            "With these timeouts, the preset {preset} was not checked against a real server."
        ))
    } else {
        None
    }
}

/// Whether the document has another timeout at `pointer` than the preset's `value`. That value may be the timeout itself, or an
/// object with a `timeout_ms`. `false` if it is neither.
fn has_other_timeout(document: &Json, pointer: &str, value: &Json) -> bool {
    // A file with its own `failure_timeout_ms` also gets a crash timeout, even if it has no use for one.
    let is_unused = pointer == fields::CRASH_TIMEOUT_MS.pointer
        && document["protocol"]["notice_crashes"] != true;
    let is_timeout = pointer.ends_with("_ms") && pointer != fields::FLUSH_MS.pointer && !is_unused;
    let timeout_ms = |value: &Json| {
        if is_timeout {
            value.as_f64()
        } else {
            value["timeout_ms"].as_f64()
        }
    };
    let timeouts = document
        .pointer(pointer)
        .and_then(timeout_ms)
        .zip(timeout_ms(value));
    timeouts.is_some_and(|(actual, preset)| actual != preset)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::fixes::RealSystem;
    use crate::scenario::presets::presets;

    fn with_preset(preset: &str) -> Scenario {
        let clients = json!([{ "name": "Ann", "does": [{ "read": ["x"] }] }]);
        Scenario::from_document(
            json!({ "version": 1, "title": "T", "preset": preset, "clients": clients }),
        )
        .unwrap()
    }

    #[test]
    fn times_are_unchecked_unless_these_settings_have_met_their_server() {
        for preset in presets() {
            assert_eq!(
                has_unchecked_times(&with_preset(&preset.id)),
                preset.measured_against().is_none(),
                "{}",
                preset.id
            );
        }
        assert_eq!(
            ["patroni@4", "postgresql@4"].map(|id| has_unchecked_times(&with_preset(id))),
            [true, false]
        );
    }

    #[test]
    fn a_scenario_keeps_the_name_of_its_preset_whatever_is_changed() {
        let like_scylladb = with_preset("cassandra").with_all([
            ("/protocol/crash_keeps_cache", json!(false)),
            ("/protocol/tombstone_expires_ms", Json::Null),
        ]);
        let saved = like_scylladb.unwrap().to_text();
        let opened = Scenario::from_bytes(saved.as_bytes()).unwrap();
        assert_eq!(opened.preset_name(), Some("cassandra"));
        assert_eq!(with_preset("kafka@9").preset_name(), Some("kafka"));
        let unnamed = with_preset("etcd")
            .with("/protocol/system", Json::Null)
            .unwrap();
        assert_eq!(unnamed.preset_name(), None);
    }

    #[test]
    fn a_preset_with_other_timeouts_no_longer_counts_as_measured() {
        for (id, pointer, value, is_unchecked) in [
            ("patroni", "/protocol/failure_timeout_ms", 120_000, true),
            ("patroni", "/protocol/failure_timeout_ms", 30_000, false),
            ("patroni", "/network/replication_lag_ms", 7, false),
            ("etcd", "/protocol/heartbeat_ms", 50, true),
            ("mysql-after-sync", "/protocol/ack/timeout_ms", 500, true),
        ] {
            let caveat = RealSystem::caveat(&with_preset(id).with(pointer, json!(value)).unwrap());
            assert_eq!(
                caveat.map(|said| said.starts_with("With these timeouts")),
                is_unchecked.then_some(true),
                "{id}: {pointer}"
            );
        }
    }
}
