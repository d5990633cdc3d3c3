//! Lints: the warnings that can be found in a scenario without running it. Each lint returns its first finding.
//!
//! A client either follows a list of *steps*, or acts at random. The *script* lists timed interventions, such as crashes, and can
//! also make a client do an operation. An *act* is such an operation, from a step or from the script.

use std::fmt;

use super::{Warning, WarningKind};
use crate::primitives::ids::{Change, KeyId, KeySet, NodeId, Place, Value};
use crate::scenario::failover_time::LAST_ENTRIES;
use crate::scenario::read::network::KNOWN;
use crate::scenario::{
    Act, ClientOperation, ClientWorkload, Intervention, Scenario, ScriptEntry, Step, Target,
};

/// The first finding of each lint. The caller adds the warnings about names, such as `unwritten_key`.
pub(super) fn all(scenario: &Scenario) -> Vec<Warning> {
    let lints = [
        too_late,
        mixed_types,
        never_seen,
        nothing_to_end,
        idle_client,
        unknown_distance,
    ];
    lints.iter().filter_map(|lint| lint(scenario)).collect()
}

/// Where the scenario states a step or a script entry. It is displayed as a JSON pointer.
#[derive(Clone, Copy)]
pub(super) enum Origin {
    Step {
        client: usize,
        step: usize,
    },
    /// The index in the document's `script`, which a `ScriptEntry` has as its `entry`.
    Script(usize),
}

impl fmt::Display for Origin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Origin::Step { client, step } => write!(f, "/clients/{client}/does/{step}"),
            Origin::Script(entry) => write!(f, "/script/{entry}"),
        }
    }
}

fn steps(scenario: &Scenario) -> impl Iterator<Item = (Origin, &Step)> {
    let plans = scenario.clients.iter().enumerate();
    plans.flat_map(|(client, plan)| {
        let steps = match &plan.workload {
            ClientWorkload::Steps(steps) => &steps[..],
            ClientWorkload::Random { .. } => &[],
        };
        let steps = steps.iter().enumerate();
        let origin = move |step| Origin::Step { client, step };
        steps.map(move |(index, step)| (origin(index), step))
    })
}

/// All operations of clients that the scenario states, in their steps or in the script.
pub(super) fn acts(scenario: &Scenario) -> impl Iterator<Item = (Origin, &Act)> {
    let script = scenario.script.iter();
    let scripted = script.filter_map(|entry| match &entry.intervention {
        Intervention::Do { act, .. } => Some((Origin::Script(entry.entry.into()), act)),
        _ => None,
    });
    let steps = steps(scenario).map(|(origin, step)| (origin, &step.act));
    steps.chain(scripted)
}

fn changes_to(scenario: &Scenario, key: KeyId) -> Vec<(Origin, Change)> {
    let changes = acts(scenario).filter_map(|(origin, act)| match act.operation {
        ClientOperation::Write(written, change) if written == key => Some((origin, change)),
        _ => None,
    });
    changes.collect()
}

/// The type of a key's value after a change, as words for a message. `None` if the key is deleted.
fn type_after(change: Change) -> Option<&'static str> {
    match change {
        Change::Set(Value::Absent) => None,
        Change::Set(Value::Text(_)) => Some("a text"),
        Change::Set(Value::Number(_)) | Change::Add(_) | Change::Call(_) => Some("a number"),
        Change::Set(Value::Set(_)) | Change::Insert(_) | Change::Remove(_) => Some("a set"),
    }
}

pub(crate) fn too_late(scenario: &Scenario) -> Option<Warning> {
    never_happens(scenario).or_else(|| unnoticed_failure(scenario))
}

/// Warns about a script entry or a step that is due only after the time limit.
fn never_happens(scenario: &Scenario) -> Option<Warning> {
    let end_us = scenario.limits.time.0;
    let script = scenario.script.iter();
    let script = script.map(|entry| (Origin::Script(entry.entry.into()), entry.at.0));
    // A step is due no sooner than the sum of the waits of its client so far. `op.number` is its index among the client's steps.
    let mut waited_us = 0;
    let steps = scenario.step_ops().zip(steps(scenario));
    let steps = steps.map(|(op, (origin, step))| {
        if op.number == 0 {
            waited_us = 0;
        }
        // A handover is a message from another client, for which this step waits. Its travel time overlaps with earlier steps.
        waited_us = match scenario.handover(op) {
            Some(_) => waited_us.max(step.wait_us),
            None => waited_us + step.wait_us,
        };
        (origin, waited_us)
    });
    let (origin, at_us) = script.chain(steps).find(|(_, at_us)| *at_us > end_us)?;
    let (at_ms, end_ms) = (at_us.div_ceil(1000), end_us / 1000);
    let message = format!(
        "{origin} never happens: it waits until {at_ms} ms, but the run ends at {end_ms} ms. Raise “time_ms” in “limits”."
    );
    Some(Warning::new(
        WarningKind::TooLate,
        origin.to_string(),
        message,
    ))
}

/// Warns if the first leader fails for good, and the run ends before anybody notices.
fn unnoticed_failure(scenario: &Scenario) -> Option<Warning> {
    use Intervention::{Crash, Cut, Heal, Pause, Promote, Restart, Restore, Resume};
    let first_leader = NodeId(0);
    let is_no_repair = |entry: &&ScriptEntry| {
        !matches!(
            entry.intervention,
            Restart(_) | Resume(_) | Heal { .. } | Promote { .. } | Restore { .. }
        )
    };
    let hits_leader = |entry: &&ScriptEntry| match entry.intervention {
        Crash { node, .. } | Pause(node) => {
            [Target::Leader, Target::Node(first_leader)].contains(&node)
        }
        Cut { from, .. } => from.leader || from.places.contains(Place::Node(first_leader)),
        _ => false,
    };
    // The last entries of the script, latest first, back to the last repair. The earliest fault among them counts.
    let final_entries = scenario
        .script
        .iter()
        .rev()
        .take(LAST_ENTRIES)
        .take_while(is_no_repair);
    let entry = final_entries.filter(hits_leader).last()?;
    let (origin, end_us) = (Origin::Script(entry.entry.into()), scenario.limits.time.0);
    let (noticed_us, detection_us) = (
        scenario.detected_at_us(entry)?,
        scenario.detection_us(entry)?,
    );
    (entry.at.0 <= end_us && end_us < noticed_us).then(|| {
        let (patience_ms, end_ms) = (detection_us / 1000, end_us / 1000);
        let message = format!(
            "After {origin}, a failover begins only {patience_ms} ms later, but the run ends at {end_ms} ms. Raise “time_ms” in “limits”."
        );
        Warning::new(WarningKind::TooLate, origin.to_string(), message)
    })
}

/// Warns about an `add`, `insert` or `remove` on a key that may hold another type of value.
fn mixed_types(scenario: &Scenario) -> Option<Warning> {
    let (key, origin, needed, other) = (0..scenario.structure.keys).map(KeyId).find_map(|key| {
        let changes = changes_to(scenario, key);
        // A relative change (`add`, `insert`, `remove`) needs an old value of the right type.
        let is_relative = |change: &Change| !matches!(change, Change::Set(_) | Change::Call(_));
        let (origin, relative_change) = changes.iter().find(|(_, change)| is_relative(change))?;
        let needed = type_after(*relative_change)?;
        let initial = Change::Set(scenario.first_value(key));
        let mut types = changes
            .iter()
            .map(|(_, change)| *change)
            .chain([initial])
            .filter_map(type_after);
        Some((key, *origin, needed, types.find(|other| *other != needed)?))
    })?;
    let (key, pointer) = (scenario.names.key(key), origin.to_string());
    let message = format!(
        "{key:?} holds {other}, but is also changed like {needed}. That throws its value away. Write numbers without quotes, and fill a set with “insert”."
    );
    Some(Warning::new(WarningKind::MixedTypes, pointer, message))
}

/// Warns about a step whose condition `saw` needs a value that no write can produce.
fn never_seen(scenario: &Scenario) -> Option<Warning> {
    let is_random = |key: &KeyId| {
        let mut plans = scenario.clients.iter();
        plans.any(|plan| matches!(&plan.workload, ClientWorkload::Random { keys, .. } if keys.contains(key)))
    };
    let has_formula = |key: &KeyId| {
        let mut all_steps = scenario.step_ops().zip(steps(scenario));
        all_steps.any(|(op, (_, step))| {
            matches!(step.act.operation, ClientOperation::Write(written, _) if written == *key)
                && scenario.formula(op).is_some()
        })
    };
    let keys = (0..scenario.structure.keys).map(KeyId);
    let keys = keys.filter(|key| !has_formula(key));
    let (origin, key, value, wanted) = keys.filter(|key| !is_random(key)).find_map(|key| {
        let changes = changes_to(scenario, key);
        steps(scenario).find_map(|(origin, step)| {
            let (_, value) = step.when.saw.iter().find(|(saw_key, _)| *saw_key == key)?;
            let wanted = type_after(Change::Set(*value))?;
            let can_produce = |(_, change): &(Origin, Change)| match change {
                Change::Set(written) => written == value,
                _ => type_after(*change) == Some(wanted),
            };
            (!changes.iter().any(can_produce)).then_some((origin, key, *value, wanted))
        })
    })?;
    let (key, value) = (scenario.names.key(key), scenario.names.value(value));
    let message = format!(
        "{origin} is always skipped: its “saw” needs {value} as {wanted} in {key:?}, and nobody writes that."
    );
    let pointer = origin.to_string();
    Some(Warning::new(WarningKind::NeverSeen, pointer, message))
}

fn nothing_to_end(scenario: &Scenario) -> Option<Warning> {
    let (mut has_crashed, mut has_paused) = (false, false);
    let entry = scenario.script.iter().find(|entry| {
        has_crashed |= matches!(entry.intervention, Intervention::Crash { .. });
        has_paused |= matches!(entry.intervention, Intervention::Pause(_));
        match entry.intervention {
            Intervention::Resume(_) => !has_paused,
            Intervention::Restart(_) => !has_crashed,
            _ => false,
        }
    })?;
    let pointer = format!("/script/{}", entry.entry);
    let message = format!(
        "{pointer} has nothing to end: “restart” ends a “crash”, and “resume” ends a “pause”."
    );
    Some(Warning::new(WarningKind::NothingToEnd, pointer, message))
}

fn idle_client(scenario: &Scenario) -> Option<Warning> {
    let script = scenario.script.iter();
    let changed_settings = script.filter_map(|entry| match &entry.intervention {
        Intervention::Set(settings) => Some(&**settings),
        _ => None,
    });
    let all_settings = changed_settings.chain([&scenario.settings]);
    let (client, _) = scenario.clients.iter().enumerate().find(|(client, plan)| {
        let mut rates = all_settings.clone().map(|settings| settings.rates[*client]);
        matches!(plan.workload, ClientWorkload::Random { .. })
            && rates.all(|rates| rates.writes_per_s + rates.reads_per_s == 0.0)
    })?;
    let pointer = format!("/clients/{client}/random");
    let message = format!("{pointer} does nothing: give it “writes_per_s” or “reads_per_s”.");
    Some(Warning::new(WarningKind::IdleClient, pointer, message))
}

fn unknown_distance(scenario: &Scenario) -> Option<Warning> {
    let network = &scenario.document["network"];
    let regions = &scenario.names.regions;
    let as_written = |known: &str| regions.iter().find(|name| name.eq_ignore_ascii_case(known));
    if !network["distance_ms"].is_null() || !network["distances"].is_null() {
        return None;
    }
    let (one, other, _) = KNOWN.iter().find(|(one, other, _)| {
        let both = as_written(one).zip(as_written(other));
        both.is_some_and(|(one_written, other_written)| {
            one_written != one || other_written != other
        })
    })?;
    let message = format!(
        "These regions get the usual distance. For the real one, write \"{one}\" and \"{other}\" in small letters, or set “distance_ms”."
    );
    Some(Warning::new(
        WarningKind::UnknownDistance,
        "/regions",
        message,
    ))
}

/// Warns about a key that clients read and nobody writes. Often that is one name in two spellings, so the warning also names the
/// keys that nobody reads.
pub(super) fn unwritten_key(scenario: &Scenario) -> Option<Warning> {
    // A random client reads and writes all keys in its list.
    let mut plans = scenario.clients.iter();
    if plans.any(|plan| matches!(plan.workload, ClientWorkload::Random { .. })) {
        return None;
    }
    let (mut read, mut written) = (KeySet::default(), KeySet::default());
    acts(scenario).for_each(|(_, act)| match act.operation {
        ClientOperation::Write(key, _) => written.insert(key),
        ClientOperation::Read(keys) => keys.iter().for_each(|key| read.insert(key)),
    });
    let first_values = scenario.settings.options.first_values.clone();
    let has_initial_value = |key: KeyId| {
        let first = first_values.get(usize::from(key.0));
        first.is_some_and(|value| *value != Value::Absent)
    };
    let missing = read
        .iter()
        .find(|key| !written.contains(*key) && !has_initial_value(*key))?;
    let (origin, _) = acts(scenario).find(
        |(_, act)| matches!(act.operation, ClientOperation::Read(keys) if keys.contains(missing)),
    )?;
    let name = |key| format!("{:?}", scenario.names.key(key));
    let unread = written.iter().filter(|key| !read.contains(*key));
    let unread: Vec<String> = unread.map(name).collect();
    let mut message = format!("Clients read {}, but nobody writes it.", name(missing));
    if !unread.is_empty() {
        message += &format!(" Nobody reads {}. Is it the same key?", unread.join(", "));
    }
    let pointer = origin.to_string();
    Some(Warning::new(WarningKind::UnwrittenKey, pointer, message))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::WarningKind::*;
    use super::*;
    use crate::warning::for_scenario;

    fn right() -> Scenario {
        let scenario = Scenario::from_document(json!({
            "version": 1, "title": "T", "protocol": { "kind": "single_leader" },
            "clients": [
                { "name": "Ann", "does": [
                    { "write": { "x": 100 } }, { "wait_ms": 3000, "read": ["x"] },
                    { "when": { "saw": { "x": 40 } }, "add": { "x": -60 } }
                ] },
                { "name": "Bob", "does": [{ "wait_ms": 3000, "read": ["x"] }] }
            ],
            "script": [{ "at_ms": 1, "crash": "F1" }, { "at_ms": 2, "restart": "F1" }],
            "limits": { "time_ms": 5000 }
        }));
        scenario.unwrap()
    }

    fn found(scenario: &Scenario) -> Vec<(WarningKind, String)> {
        let all = for_scenario(scenario, 0..1, u32::MAX).into_iter();
        all.map(|warning| (warning.kind, warning.pointer)).collect()
    }

    #[test]
    fn each_mistake_has_its_kind_and_its_place() {
        assert_eq!(found(&right()), []);
        let idle = json!({ "name": "Bob", "random": { "writes_per_s": 0, "keys": ["y"] } });
        let regions = json!([{ "name": "London" }, { "name": "Frankfurt" }]);
        let resume = json!({ "at_ms": 2, "resume": "F1" });
        let insert = json!({ "insert": { "x": "eggs" } });
        let (last, bob) = ("/clients/0/does/2", "/clients/1/does/0");
        for (place, value, kind, pointer) in [
            ("/script/1/at_ms", json!(6000), TooLate, "/script/1"),
            ("/clients/0/does/2/wait_ms", json!(3000), TooLate, last),
            ("/clients/0/does/0/write/x", json!("100"), MixedTypes, last),
            (last, insert, MixedTypes, last),
            ("/clients/0/does/2/when/saw/x", json!("1"), NeverSeen, last),
            ("/script/1", resume, NothingToEnd, "/script/1"),
            ("/regions", regions, UnknownDistance, "/regions"),
            ("/clients/1", idle, IdleClient, "/clients/1/random"),
            ("/clients/1/does/0/read/0", json!("y"), UnwrittenKey, bob),
        ] {
            let wrong = right().with(place, value).unwrap();
            assert_eq!(found(&wrong), [(kind, pointer.to_owned())], "{place}");
        }
    }

    #[test]
    fn the_most_important_warning_comes_first() {
        let wrong = right().with_all([
            ("/clients/0/does/0/write/x", json!("100")),
            ("/script/1", json!({ "at_ms": 2, "promote": "F1" })),
        ]);
        let kinds = found(&wrong.unwrap()).into_iter().map(|(kind, _)| kind);
        assert_eq!(Vec::from_iter(kinds), [NoEffect, MixedTypes]);
    }
}
