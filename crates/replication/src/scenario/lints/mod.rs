//! Parts of a valid scenario that probably don't do what their author means.

mod ignored;
pub(crate) mod thousands;
pub(crate) mod too_late;
pub(crate) mod unwritten;

use super::read::network::KNOWN;
use super::{ClientOperation, Does, Intervention, Scenario, Step};
use crate::primitives::ids::{Change, KeyId, Value};

impl Scenario {
    /// Sentences about what never happens, has no effect, or throws a value away.
    pub fn slips(&self) -> Vec<String> {
        let all = [
            self.too_late(),
            mixed(self),
            never_seen(self),
            nothing_to_end(self),
            idle(self),
            unknown_distance(self),
        ];
        all.into_iter().flatten().collect()
    }
}

fn steps(scenario: &Scenario) -> impl Iterator<Item = &Step> {
    scenario
        .clients
        .iter()
        .flat_map(|client| match &client.does {
            Does::Steps(steps) => &steps[..],
            Does::Random { .. } => &[],
        })
}

/// What steps and the script do to a key.
fn changes(scenario: &Scenario, key: KeyId) -> Vec<Change> {
    let scripted = scenario
        .script
        .iter()
        .filter_map(|entry| match &entry.does {
            Intervention::Do { act, .. } => Some(act),
            _ => None,
        });
    let acts = steps(scenario).map(|step| &step.act).chain(scripted);
    let changes = acts.filter_map(|act| match act.deed {
        ClientOperation::Write(written, change) if written == key => Some(change),
        _ => None,
    });
    changes.collect()
}

/// What a key holds after a change. `None` if it is deleted.
fn kind(change: Change) -> Option<&'static str> {
    match change {
        Change::Set(Value::Absent) => None,
        Change::Set(Value::Text(_)) => Some("a text"),
        Change::Set(Value::Number(_)) | Change::Add(_) | Change::Call(_) => Some("a number"),
        Change::Set(Value::Set(_)) | Change::Insert(_) | Change::Remove(_) => Some("a set"),
    }
}

/// A key that is changed like a number or a set, but may hold something else.
fn mixed(scenario: &Scenario) -> Option<String> {
    (0..scenario.structure.keys).map(KeyId).find_map(|key| {
        let changes = changes(scenario, key);
        let is_relative = |change: &&Change| !matches!(change, Change::Set(_) | Change::Call(_));
        let needed = kind(*changes.iter().find(is_relative)?)?;
        let other = changes.into_iter().filter_map(kind).find(|other| *other != needed)?;
        Some(format!(
            "{:?} holds {other}, but is also changed like {needed}. That throws its value away. Write numbers without quotes, and fill a set with “insert”.",
            scenario.names.key(key)
        ))
    })
}

/// A step that waits for a value that its key can't have.
fn never_seen(scenario: &Scenario) -> Option<String> {
    (0..scenario.structure.keys).map(KeyId).find_map(|key| {
        let mut plans = scenario.clients.iter();
        if plans.any(|plan| matches!(&plan.does, Does::Random { keys, .. } if keys.contains(&key))) {
            return None;
        }
        let changes = changes(scenario, key);
        let seen = steps(scenario).flat_map(|step| &step.when.saw);
        seen.filter(|(of, _)| *of == key).find_map(|(_, value)| {
            let wanted = kind(Change::Set(*value))?;
            let can_give = |change: &Change| match change {
                Change::Set(written) => written == value,
                _ => kind(*change) == Some(wanted),
            };
            (!changes.iter().any(can_give)).then(|| {
                format!(
                    "A step is always skipped: its “saw” needs {} as {wanted} in {:?}, and nobody writes that.",
                    scenario.names.value(*value),
                    scenario.names.key(key)
                )
            })
        })
    })
}

/// An entry of the script that ends a kind of fault that has not begun.
fn nothing_to_end(scenario: &Scenario) -> Option<String> {
    let (mut has_crashed, mut has_paused) = (false, false);
    let entry = scenario.script.iter().find(|entry| {
        has_crashed |= matches!(entry.does, Intervention::Crash { .. });
        has_paused |= matches!(entry.does, Intervention::Pause(_));
        match entry.does {
            Intervention::Resume(_) => !has_paused,
            Intervention::Restart(_) => !has_crashed,
            _ => false,
        }
    })?;
    Some(format!(
        "/script/{} has nothing to end: “restart” ends a “crash”, and “resume” ends a “pause”.",
        entry.entry
    ))
}

/// A random client that never has a rate.
fn idle(scenario: &Scenario) -> Option<String> {
    let later = scenario
        .script
        .iter()
        .filter_map(|entry| match &entry.does {
            Intervention::Set(settings) => Some(&**settings),
            _ => None,
        });
    let all = later.chain([&scenario.settings]);
    let (client, _) = scenario.clients.iter().enumerate().find(|(client, plan)| {
        let mut rates = all.clone().map(|settings| settings.rates[*client]);
        matches!(plan.does, Does::Random { .. })
            && rates.all(|rates| rates.writes_per_s + rates.reads_per_s == 0.0)
    })?;
    Some(format!(
        "/clients/{client}/random does nothing: give it “writes_per_s” or “reads_per_s”."
    ))
}

/// Two regions whose distance would be known if their names were in small letters.
fn unknown_distance(scenario: &Scenario) -> Option<String> {
    let network = &scenario.document["network"];
    let regions = &scenario.names.regions;
    let written = |known: &str| regions.iter().find(|name| name.eq_ignore_ascii_case(known));
    let is_open = network["distance_ms"].is_null() && network["distances"].is_null();
    KNOWN.iter().filter(|_| is_open).find_map(|(one, other, _)| {
        (written(one)? != one || written(other)? != other).then(|| {
            format!("These regions get the usual distance. For the real one, write \"{one}\" and \"{other}\" in small letters, or set “distance_ms”.")
        })
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn each_slip_is_named() {
        let right = Scenario::from_document(json!({
            "version": 1, "title": "T", "protocol": { "kind": "single_leader" },
            "clients": [
                { "name": "Ann", "does": [
                    { "write": { "x": 100 } }, { "read": ["x"] }, { "when": { "saw": { "x": 40 } }, "add": { "x": -60 } }
                ] },
                { "name": "Bob", "random": { "writes_per_s": 1, "keys": ["y"] } }
            ],
            "script": [{ "at_ms": 1, "crash": "F1" }, { "at_ms": 2, "restart": "F1" }]
        }));
        let right = right.unwrap();
        assert_eq!(right.slips(), [""; 0]);
        for (place, value, said) in [
            (
                "/clients/0/does/0/write/x",
                json!("100"),
                "holds a text, but is also changed like a number",
            ),
            (
                "/clients/0/does/2",
                json!({ "insert": { "x": "eggs" } }),
                "holds a number, but is also changed like a set",
            ),
            (
                "/clients/0/does/2/when/saw/x",
                json!("100"),
                "needs 100 as a text",
            ),
            (
                "/script/1",
                json!({ "at_ms": 2, "resume": "F1" }),
                "/script/1 has nothing to end",
            ),
            (
                "/regions",
                json!([{ "name": "London" }, { "name": "Frankfurt" }]),
                "in small letters",
            ),
            (
                "/clients/1/random/writes_per_s",
                json!(0),
                "/clients/1/random does nothing",
            ),
        ] {
            let slips = right.with(place, value).unwrap().slips();
            assert!(slips.len() == 1 && slips[0].contains(said), "{slips:?}");
        }
    }
}
