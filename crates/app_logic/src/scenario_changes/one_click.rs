//! Turns a press of a button on the stage (write, read, crash, cut and so on) into a script entry, without asking the user anything.
//!
//! The *stage* is the animated picture of the replicas. A scenario's *script* lists its timed faults and requests, as JSON such
//! as `{"crash": "F1"}`.

use replication::primitives::ids::{ClientId, KeyId, Value};
use replication::run::Run;
use replication::scenario::{ClientOperation, ClientWorkload, Scenario, ShownAs};
use replication::trace::{Action, Kind};
use run_index::{DisplayOptions, ValueFormat};
use scene::stage::ButtonAction;
use serde_json::{Value as Json, json};
use text::language::in_english;
use text::msg;

use crate::scenario_changes::requests;

/// The texts that a click writes. When all are used, they get a number.
const SAMPLE_TEXTS: [&str; 8] = [
    msg!(context: "story", "Hello"),
    msg!(context: "story", "Yes"),
    msg!(context: "story", "No"),
    msg!(context: "story", "Maybe"),
    msg!(context: "story", "Soon"),
    msg!(context: "story", "Later"),
    msg!(context: "story", "Thanks"),
    msg!(context: "story", "Bye"),
];

/// How many trace records are searched for written values that may still be in flight.
const RECORDS_BACK_MAX: usize = 2000;

/// The script entry for a button, at the run's cursor.
pub fn entry(run: &dyn Run, press: ButtonAction) -> Json {
    // The entry becomes part of the scenario, so it is not translated.
    in_english(|| untranslated_entry(run, press))
}

fn untranslated_entry(run: &dyn Run, press: ButtonAction) -> Json {
    let names = &run.scenario().names;
    let (verb, node, other) = match press {
        ButtonAction::Write(client) => return write_entry(run, client),
        ButtonAction::Read(client) => {
            let for_write = false;
            let keys = usual_keys(run.scenario(), client, for_write).into_iter();
            let keys: Vec<String> = keys.map(|key| names.key(key).to_owned()).collect();
            let (default_quorum, default_path) = ("", "");
            return requests::read(names.client(client), &keys, default_quorum, default_path);
        }
        ButtonAction::Crash(node) => ("crash", node, None),
        ButtonAction::Restart(node) => ("restart", node, None),
        ButtonAction::Cut(node, other) => ("cut", node, other),
        ButtonAction::Heal(node, other) => ("heal", node, other),
    };
    let mut entry = json!({ verb: names.node(node) });
    if let Some(other) = other {
        entry["from"] = names.node(other).into();
    }
    entry
}

/// The keys of a client's first write or first read. If it has none of that kind, the keys of its other operations.
fn usual_keys(scenario: &Scenario, client: ClientId, for_write: bool) -> Vec<KeyId> {
    let mut keys = match &scenario.clients[usize::from(client.0)].workload {
        ClientWorkload::Random { keys, .. } => keys.to_vec(),
        ClientWorkload::Steps(steps) => {
            let mut operations = steps.iter().map(|step| step.act.operation);
            let same_kind = operations.clone().find(|operation| match operation {
                ClientOperation::Write(..) => for_write,
                ClientOperation::Read(_) => !for_write,
            });
            match same_kind.or(operations.next()) {
                Some(ClientOperation::Write(key, _)) => vec![key],
                Some(ClientOperation::Read(keys)) => keys.iter().collect(),
                None => Vec::new(),
            }
        }
    };
    if keys.is_empty() {
        keys.push(KeyId(0));
    }
    keys
}

/// A write whose value is on no replica and in no message, so that it can be told apart from all others.
fn write_entry(run: &dyn Run, client: ClientId) -> Json {
    let scenario = run.scenario();
    let names = &scenario.names;
    let for_write = true;
    let key = usual_keys(scenario, client, for_write)[0];
    let key_index = usize::from(key.0);
    // The values that are in use: those that replicas store, also as siblings (concurrent versions), and those of recent writes.
    let mut known: Vec<Value> = Vec::new();
    for node in run.nodes() {
        known.extend(node.held.get(key_index).map(|held| held.value));
        known.extend(node.siblings.iter().map(|(_, held)| held.value));
    }
    let recent = run.records()[..run.happened()]
        .iter()
        .rev()
        .take(RECORDS_BACK_MAX);
    for record in recent {
        if let Kind::Invoked {
            action:
                Action::Write {
                    key: written_key,
                    change,
                    ..
                },
            ..
        } = record.kind
            && written_key == key
        {
            known.push(change.applied_to(Value::Absent));
        }
    }
    let replicates_statements = false;
    let usual_kind = requests::write_kinds(scenario, key, replicates_statements)[0];
    let shown_as = scenario
        .shown_as
        .get(key_index)
        .copied()
        .unwrap_or_default();
    let is_money = shown_as == ShownAs::Money;
    let is_text = match known.iter().find(|value| **value != Value::Absent) {
        Some(value) => matches!(value, Value::Text(_)),
        None => !is_money && shown_as != ShownAs::Counter && !names.texts.is_empty(),
    };
    let (verb, value): (&str, Json) = if usual_kind.name == "insert" {
        let nodes = run.nodes();
        let held = nodes.iter().filter_map(|node| node.held.get(key_index));
        let items = held.flat_map(|held| held.value.items().iter());
        let items: Vec<usize> = items.map(|item| usize::from(item.0)).collect();
        // The number of items is limited, so only the story's own are used. If the set has them all, one is removed.
        match (0..names.items.len()).find(|item| !items.contains(item)) {
            Some(item) => ("insert", names.items[item].as_str().into()),
            None if names.items.is_empty() => ("insert", SAMPLE_TEXTS[0].into()),
            None => ("remove", names.items[0].as_str().into()),
        }
    } else if DisplayOptions::for_scenario(scenario).values == ValueFormat::Posts {
        // The values are numbered posts. The next number is reserved for the client's next step, so this writes the newest one
        // again.
        let numbers = known.iter().filter_map(|value| {
            if let Value::Number(number) = value {
                Some(*number)
            } else {
                None
            }
        });
        ("write", numbers.max().unwrap_or(1).into())
    } else if usual_kind.name == "add" || (shown_as == ShownAs::Counter && !is_text) {
        ("add", if is_money { 5 } else { 1 }.into())
    } else {
        let known: Vec<String> = known.iter().map(|value| names.value(*value)).collect();
        let candidate = |index: usize| -> Json {
            if is_text {
                match index / SAMPLE_TEXTS.len() {
                    0 => SAMPLE_TEXTS[index].into(),
                    round => format!("{} {round}", SAMPLE_TEXTS[index % SAMPLE_TEXTS.len()]).into(),
                }
            } else if is_money {
                (25 + 10 * index).into()
            } else {
                (1 + index).into()
            }
        };
        let is_fresh = |value: &Json| {
            let text = value
                .as_str()
                .map_or_else(|| value.to_string(), str::to_owned);
            !known.contains(&text)
        };
        let fresh = (0..=known.len()).map(candidate).find(is_fresh);
        ("write", fresh.unwrap_or_default())
    };
    json!({ "client": names.client(client), verb: { names.key(key): value } })
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replication::primitives::ids::Place;
    use replication::primitives::time::SimTime;
    use replication::run;
    use scene::SceneIndex;
    use test_support::shipped;

    use super::*;

    const AT: SimTime = SimTime(400_000);

    fn presses(run: &dyn Run) -> Vec<ButtonAction> {
        let mut index = SceneIndex::new();
        index.update(run);
        let buttons = scene::stage(run, &index, 1440.0, 590.0, None).buttons();
        buttons.iter().map(|button| button.action).collect()
    }

    /// The run just after a press.
    fn pressed(run: &dyn Run, press: ButtonAction) -> Box<dyn Run> {
        let at = run.now().after_us(1);
        let changed = run.scenario().with_intervention(at, entry(run, press));
        let changed =
            changed.unwrap_or_else(|why| panic!("{}: {press:?}: {why:?}", run.scenario().title));
        let mut run = run.fork(Arc::new(changed));
        run.seek(at);
        run
    }

    #[test]
    fn every_button_of_every_story_is_accepted_and_a_cut_cuts_its_wire() {
        let mut cuts = 0;
        for (file, scenario) in shipped::all() {
            let mut run = run::open(scenario.clone(), scenario.seed);
            run.seek(AT);
            for press in presses(run.as_ref()) {
                let after = pressed(run.as_ref(), press);
                if let ButtonAction::Cut(node, other) = press {
                    let heal = ButtonAction::Heal(node, other);
                    assert!(presses(after.as_ref()).contains(&heal), "{file}: {press:?}");
                    let healed = pressed(after.as_ref(), heal).links();
                    let to = other.or(scenario.structure.proxy()).map(Place::Node);
                    let is_cut = |link: &run::LinkView| {
                        link.cut && link.from == Place::Node(node) && Some(link.to) == to
                    };
                    assert!(!healed.iter().any(is_cut), "{file}: {heal:?}");
                    cuts += 1;
                }
            }
        }
        assert!(cuts > 100, "only {cuts}");
    }

    #[test]
    fn each_click_writes_another_round_amount() {
        let scenario = shipped::one("double-transfer");
        let mut run = run::open(scenario.clone(), scenario.seed);
        run.seek(AT);
        let press = ButtonAction::Write(ClientId(0));
        assert_eq!(
            entry(run.as_ref(), press)["write"],
            json!({ "balance": 25 })
        );
        let run = pressed(run.as_ref(), press);
        assert_eq!(
            entry(run.as_ref(), press)["write"],
            json!({ "balance": 35 })
        );
    }

    #[test]
    fn a_person_reads_the_keys_that_they_usually_read() {
        let scenario = shipped::one("answer-before-question");
        let run = run::open(scenario.clone(), scenario.seed);
        let read = entry(run.as_ref(), ButtonAction::Read(ClientId(2)));
        assert_eq!(
            read,
            json!({ "client": "Carol", "read": ["question", "answer"] })
        );
    }
}
