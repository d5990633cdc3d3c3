//! The requests that a visitor can let a client send: write a key, or read some keys.

use replication::primitives::ids::{Change, KeyId};
use replication::scenario::{
    ClientOperation, Conflicts, Does, ProtocolKind, RandomChanges, Scenario,
};
use serde_json::{Value as Json, json};
use text::language::tr_in;
use text::msg;

/// A kind of write to a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WriteKind {
    /// A short, unique name.
    pub name: &'static str,
    /// Its text on the page.
    pub words: &'static str,
    value: Value,
}

/// Where the value of a write comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Value {
    /// The visitor types a number or a text.
    Typed,
    /// The visitor names an item of a set.
    Item,
    /// The write has no value: it erases the key.
    Nothing,
    /// Each replica evaluates the function that the way is named after.
    Called,
}

const fn way(name: &'static str, words: &'static str, value: Value) -> WriteKind {
    WriteKind { name, words, value }
}

const SET: WriteKind = way(
    "write",
    msg!(context: "what a write does to a key", "set it to"),
    Value::Typed,
);
const ADD: WriteKind = way(
    "add",
    msg!(context: "what a write does to a key", "add to it"),
    Value::Typed,
);
const INSERT: WriteKind = way(
    "insert",
    msg!(context: "what a write does to a key", "put in"),
    Value::Item,
);
const REMOVE: WriteKind = way(
    "remove",
    msg!(context: "what a write does to a key", "take out"),
    Value::Item,
);
const ERASE: WriteKind = way(
    "erase",
    msg!(context: "what a write does to a key", "erase it"),
    Value::Nothing,
);
/// Functions that each replica evaluates itself, if statements are replicated.
const CALLS: [WriteKind; 4] = [
    way(
        "NOW()",
        msg!(context: "what a write does to a key", "set it to NOW()"),
        Value::Called,
    ),
    way(
        "RAND()",
        msg!(context: "what a write does to a key", "set it to RAND()"),
        Value::Called,
    ),
    way(
        "UUID()",
        msg!(context: "what a write does to a key", "set it to UUID()"),
        Value::Called,
    ),
    way(
        "NEXT_ID()",
        msg!(context: "what a write does to a key", "set it to NEXT_ID()"),
        Value::Called,
    ),
];

impl WriteKind {
    /// Whether the visitor has to say what to write.
    pub fn asks_for_value(self) -> bool {
        matches!(self.value, Value::Typed | Value::Item)
    }
}

/// The kinds of writes that a key allows, the usual one first. `evaluated` says whether replicas evaluate statements.
pub fn ways(scenario: &Scenario, key: KeyId, evaluated: bool) -> Vec<WriteKind> {
    let structure = &scenario.structure;
    let merged =
        structure.kind == ProtocolKind::MultiLeader && structure.conflicts == Conflicts::Merge;
    let (is_set, is_counter) = uses(scenario, key);
    let mut ways = match (is_set, is_counter) {
        (true, _) => vec![INSERT, REMOVE],
        (false, true) if merged => vec![ADD],
        (false, false) if merged => vec![SET, ERASE],
        (false, _) => vec![SET, ADD, ERASE],
    };
    if is_set && !merged {
        ways.push(ERASE);
    }
    if evaluated && !is_set {
        ways.extend(CALLS);
    }
    for way in &mut ways {
        way.words = tr_in("what a write does to a key", way.words);
    }
    ways
}

/// Whether the clients of a scenario use a key as a set, and whether as a counter.
fn uses(scenario: &Scenario, key: KeyId) -> (bool, bool) {
    let (mut is_set, mut is_counter) = (false, false);
    for plan in &scenario.clients {
        match &plan.does {
            Does::Steps(steps) => {
                for step in steps {
                    match step.act.deed {
                        ClientOperation::Write(of, Change::Add(_)) if of == key => {
                            is_counter = true
                        }
                        ClientOperation::Write(of, Change::Insert(_) | Change::Remove(_))
                            if of == key =>
                        {
                            is_set = true;
                        }
                        _ => {}
                    }
                }
            }
            Does::Random { keys, changes } if keys.contains(&key) => match changes {
                RandomChanges::Write => {}
                RandomChanges::Add => is_counter = true,
                RandomChanges::Items => is_set = true,
            },
            Does::Random { .. } => {}
        }
    }
    (is_set, is_counter)
}

/// Whether a key takes items, and the value that the page proposes for a write.
pub fn proposal(scenario: &Scenario, ways: &[WriteKind]) -> (bool, String) {
    let of_items = ways.first().is_some_and(|way| way.value == Value::Item);
    let item = scenario.names.items.first().filter(|_| of_items);
    (of_items, item.map_or_else(|| "0".to_owned(), Clone::clone))
}

/// The script entry of a write. `typed` is the visitor's text. `w` is the number of copies that the visitor chose; if
/// it is not a number, the setting decides.
pub fn write(client: &str, key: &str, way: WriteKind, typed: &str, w: &str) -> Json {
    let (verb, value) = match way.value {
        Value::Typed => (way.name, number_or_text(typed)),
        Value::Item => (way.name, typed.into()),
        Value::Nothing => ("write", Json::Null),
        Value::Called => ("write", json!({ "call": way.name })),
    };
    let mut entry = json!({ "client": client });
    entry[verb] = json!({ key: value });
    count_in(&mut entry, "w", w);
    entry
}

/// The script entry of a read. `r` is the number of copies that the visitor chose. `path` is the read path; empty if
/// there is no choice.
pub fn read(client: &str, keys: &[String], r: &str, path: &str) -> Json {
    let mut entry = json!({ "client": client, "read": keys });
    count_in(&mut entry, "r", r);
    if !path.is_empty() {
        entry["path"] = path.into();
    }
    entry
}

fn count_in(entry: &mut Json, field: &str, chosen: &str) {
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
                let ways = ways(&scenario, KeyId(number as u8), evaluated);
                let (_, value) = proposal(&scenario, &ways);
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
            let ways = ways(&scenario, KeyId(0), evaluated);
            ways.iter().map(|way| way.name).collect()
        };
        assert!(names(true).contains(&"RAND()"));
        assert!(!names(false).contains(&"RAND()"));
    }
}
