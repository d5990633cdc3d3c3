//! The request dialog's logic: lists the kinds of write that a key allows, and builds the script entry for a write or a read.
//!
//! A scenario's *script* lists its timed faults and requests as JSON. `msg!` marks an English text for translation, and `tr_in`
//! translates it.

use replication::primitives::ids::{Change, KeyId};
use replication::scenario::{
    ClientOperation, ClientWorkload, Conflicts, ProtocolKind, RandomChanges, Scenario,
};
use serde_json::{Value as Json, json};
use text::language::tr_in;
use text::msg;

/// A kind of write to a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WriteKind {
    /// A unique name: the field of the script entry that holds the value, such as `add`, or the function to call.
    pub name: &'static str,
    /// The text on the page.
    pub label: &'static str,
    input: WriteInput,
}

/// Where the value of a write comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum WriteInput {
    /// The user types a number or a text.
    Typed,
    /// The user names an item of a set.
    Item,
    /// The write has no value: it erases the key.
    Nothing,
    /// Each replica evaluates the function that the [`WriteKind`] is named after.
    Called,
}

const fn write_kind(name: &'static str, label: &'static str, input: WriteInput) -> WriteKind {
    WriteKind { name, label, input }
}

const SET: WriteKind = write_kind(
    "write",
    msg!(context: "what a write does to a key", "set it to"),
    WriteInput::Typed,
);
const ADD: WriteKind = write_kind(
    "add",
    msg!(context: "what a write does to a key", "add to it"),
    WriteInput::Typed,
);
const INSERT: WriteKind = write_kind(
    "insert",
    msg!(context: "what a write does to a key", "put in"),
    WriteInput::Item,
);
const REMOVE: WriteKind = write_kind(
    "remove",
    msg!(context: "what a write does to a key", "take out"),
    WriteInput::Item,
);
const ERASE: WriteKind = write_kind(
    "erase",
    msg!(context: "what a write does to a key", "erase it"),
    WriteInput::Nothing,
);
/// Functions that each replica evaluates itself, if statements are replicated.
const CALLS: [WriteKind; 4] = [
    write_kind(
        "NOW()",
        msg!(context: "what a write does to a key", "set it to NOW()"),
        WriteInput::Called,
    ),
    write_kind(
        "RAND()",
        msg!(context: "what a write does to a key", "set it to RAND()"),
        WriteInput::Called,
    ),
    write_kind(
        "UUID()",
        msg!(context: "what a write does to a key", "set it to UUID()"),
        WriteInput::Called,
    ),
    write_kind(
        "NEXT_ID()",
        msg!(context: "what a write does to a key", "set it to NEXT_ID()"),
        WriteInput::Called,
    ),
];

impl WriteKind {
    /// Whether the user has to say what to write.
    pub fn asks_for_value(self) -> bool {
        matches!(self.input, WriteInput::Typed | WriteInput::Item)
    }
}

/// The kinds of writes that a key allows, the usual one first. Functions such as `NOW()` need `replicates_statements`.
pub fn write_kinds(scenario: &Scenario, key: KeyId, replicates_statements: bool) -> Vec<WriteKind> {
    let structure = &scenario.structure;
    let merges_conflicts =
        structure.kind == ProtocolKind::MultiLeader && structure.conflicts == Conflicts::Merge;
    let (is_set, is_counter) = key_usage(scenario, key);
    // If leaders merge concurrent writes, a key takes only one family of writes: those of a set, a counter or a plain value.
    let mut kinds = if is_set {
        vec![INSERT, REMOVE]
    } else if !merges_conflicts {
        vec![SET, ADD, ERASE]
    } else if is_counter {
        vec![ADD]
    } else {
        vec![SET, ERASE]
    };
    if is_set && !merges_conflicts {
        kinds.push(ERASE);
    }
    if replicates_statements && !is_set {
        kinds.extend(CALLS);
    }
    for kind in &mut kinds {
        kind.label = tr_in("what a write does to a key", kind.label);
    }
    kinds
}

/// Whether the clients of a scenario use a key as a set, and whether as a counter.
fn key_usage(scenario: &Scenario, key: KeyId) -> (bool, bool) {
    let (mut is_set, mut is_counter) = (false, false);
    for plan in &scenario.clients {
        match &plan.workload {
            ClientWorkload::Steps(steps) => {
                for step in steps {
                    match step.act.operation {
                        ClientOperation::Write(written_key, Change::Add(_))
                            if written_key == key =>
                        {
                            is_counter = true
                        }
                        ClientOperation::Write(
                            written_key,
                            Change::Insert(_) | Change::Remove(_),
                        ) if written_key == key => {
                            is_set = true;
                        }
                        _ => {}
                    }
                }
            }
            ClientWorkload::Random { keys, changes } if keys.contains(&key) => match changes {
                RandomChanges::Write => {}
                RandomChanges::Add => is_counter = true,
                RandomChanges::Items => is_set = true,
            },
            ClientWorkload::Random { .. } => {}
        }
    }
    (is_set, is_counter)
}

/// Whether a key takes items, and the value that the page proposes for a write.
pub fn default_input(scenario: &Scenario, kinds: &[WriteKind]) -> (bool, String) {
    let takes_items = kinds
        .first()
        .is_some_and(|kind| kind.input == WriteInput::Item);
    match scenario.names.items.first() {
        Some(item) if takes_items => (takes_items, item.clone()),
        _ => (takes_items, "0".to_owned()),
    }
}

/// The script entry of a write. `typed` is the user's text. `w` is the number of copies that the user chose; if
/// it is not a number, the setting decides.
pub fn write(client: &str, key: &str, kind: WriteKind, typed: &str, w: &str) -> Json {
    let (verb, value) = match kind.input {
        WriteInput::Typed => (kind.name, number_or_text(typed)),
        WriteInput::Item => (kind.name, typed.into()),
        WriteInput::Nothing => ("write", Json::Null),
        WriteInput::Called => ("write", json!({ "call": kind.name })),
    };
    let mut entry = json!({ "client": client });
    entry[verb] = json!({ key: value });
    set_quorum(&mut entry, "w", w);
    entry
}

/// The script entry of a read. `r` is the number of copies that the user chose. `path` is the read path; empty if
/// there is no choice.
pub fn read(client: &str, keys: &[String], r: &str, path: &str) -> Json {
    let mut entry = json!({ "client": client, "read": keys });
    set_quorum(&mut entry, "r", r);
    if !path.is_empty() {
        entry["path"] = path.into();
    }
    entry
}

fn set_quorum(entry: &mut Json, field: &str, chosen: &str) {
    if let Ok(count) = chosen.parse::<u64>() {
        entry[field] = count.into();
    }
}

/// The typed text as a whole number if it is one, or else as a text.
fn number_or_text(typed: &str) -> Json {
    let number = typed.trim().parse::<i64>();
    number.map_or_else(|_| Json::from(typed), Json::from)
}

#[cfg(test)]
mod tests {
    use replication::primitives::time::SimTime;
    use replication::scenario::Stream;
    use test_support::shipped;

    use super::*;

    #[test]
    fn every_scenario_accepts_every_request_that_is_offered_for_it() {
        let mut accepted = 0;
        for (file, scenario) in shipped::all() {
            let client = scenario
                .names
                .client(replication::primitives::ids::ClientId(0));
            let evaluated = scenario.settings.stream == Stream::Statement;
            for (number, key) in scenario.names.keys.iter().enumerate() {
                let ways = write_kinds(&scenario, KeyId(number as u8), evaluated);
                let (_, value) = default_input(&scenario, &ways);
                for way in ways {
                    let entry = write(client, key, way, &value, "");
                    let changed = scenario.with_intervention(SimTime(1), entry);
                    assert!(changed.is_ok(), "{file}: {way:?}: {:?}", changed.err());
                    accepted += 1;
                }
            }
            let entry = read(client, &scenario.names.keys, "", "");
            let changed = scenario.with_intervention(SimTime(1), entry);
            assert!(changed.is_ok(), "{file}: {:?}", changed.err());
        }
        assert!(accepted > 100, "only {accepted}");
    }

    #[test]
    fn a_whole_number_is_written_as_one_and_anything_else_as_a_text() {
        let written = |typed| write("Alice", "k", SET, typed, "")["write"]["k"].clone();
        assert_eq!(written(" 12 "), json!(12));
        assert_eq!(written("1.5"), json!("1.5"));
        assert_eq!(written(" a b"), json!(" a b"));
    }

    #[test]
    fn an_item_stays_a_text_even_if_it_looks_like_a_number() {
        let entry = write("Alice", "cart", INSERT, "12", "");
        assert_eq!(
            entry,
            json!({ "client": "Alice", "insert": { "cart": "12" } })
        );
    }

    #[test]
    fn quorums_and_paths_are_written_only_if_they_were_chosen() {
        let keys = ["k".to_owned()];
        assert_eq!(
            read("Bob", &keys, "", ""),
            json!({ "client": "Bob", "read": ["k"] })
        );
        assert_eq!(
            read("Bob", &keys, "2", "reports"),
            json!({ "client": "Bob", "read": ["k"], "r": 2, "path": "reports" })
        );
        assert_eq!(write("Bob", "k", ERASE, "0", "3")["w"], json!(3));
    }

    #[test]
    fn replicas_can_be_asked_to_evaluate_functions_only_in_a_stream_of_statements() {
        let scenario = shipped::one("statement-diverges");
        let names = |evaluated| -> Vec<&str> {
            let ways = write_kinds(&scenario, KeyId(0), evaluated);
            ways.iter().map(|way| way.name).collect()
        };
        assert!(names(true).contains(&"RAND()"));
        assert!(!names(false).contains(&"RAND()"));
    }
}
