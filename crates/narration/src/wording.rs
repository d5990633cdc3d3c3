//! Short labels for names, values and writes, such as "$40" or "milk, eggs". They fit on a replica, a message or a screen.
//!
//! A `Moment` is a simulated run at its *cursor*, the playback position. `held` is what a replica holds for a key: a value, its
//! version, and the write that made it. *Siblings* are concurrent values of one key that a replica keeps side by side.

use replication::primitives::ids::{
    Change, Function, Held, ItemId, KeyId, KeySet, NodeId, OpId, Place, Value, WriteId,
};
use replication::scenario::ShownAs;
use run_index::{Moment, ValueFormat};
use text::{tr, trn};

use crate::quantity::listed;

/// A set whose items take more characters than this is shown as a count.
const SET_CHARS_MAX: usize = 32;
/// In *live traffic*, a scenario with a steady stream of requests, clients post numbered questions to this key, and answers to
/// the other one.
const QUESTION_KEY: KeyId = KeyId(0);

/// Names, values and writes as text, for the run of a [`Moment`]. A `…_label` is for the picture, and `…_in_sentence` for prose.
pub trait Wording<'a> {
    /// The name of a node or a client.
    fn place_name(&self, place: Place) -> &'a str;

    /// The name of the node or client that coordinates `op`: see [`Scenario::place_of`](replication::scenario::Scenario::place_of).
    fn coordinator_name(&self, node: NodeId, op: OpId) -> &'a str;

    /// "photo and balance".
    fn key_names(&self, keys: KeySet) -> String;

    /// "#7".
    fn write_number(&self, write: WriteId) -> String;

    /// Like `write_number`, but "#6 (same as #4)" for a retry: the leader already had #4 with the same idempotency key, so no
    /// replica stores a #6.
    fn write_number_with_retry(&self, write: WriteId) -> String;

    /// "100 (#5)", or "nothing".
    fn value_with_write_number(&self, held: Held) -> String;

    /// An item's name.
    fn item_name(&self, item: ItemId) -> &'a str;

    /// A value as people see it: a number has a true minus sign, and a set is a list of its items.
    fn value_text(&self, value: Value) -> String;

    /// A value in a sentence. A text is in quotes.
    fn quoted_value(&self, value: Value) -> String;

    /// "Blue (#3) and Red (#4)".
    fn siblings_text(&self, held: &[Held], siblings: &[(KeyId, Held)], key: KeyId) -> String;

    /// The value of the write's key after that write.
    fn value_text_after(&self, write: WriteId) -> Option<String>;

    /// Prefixes `value` with the name of its key, if `keys` has more than one.
    fn with_key_if_several(&self, key: KeyId, value: &str, keys: KeySet) -> String;

    /// A value in the format of its key: "$40", "Q7", "3 items".
    fn value_label(&self, key: KeyId, value: Value) -> String;

    /// The name of a key, such as "room". `None` if the picture shows values without keys.
    fn key_label(&self, key: KeyId) -> Option<&str>;

    /// Prefixes `value` with the name of its key: always for a change such as "+ milk", and otherwise only if keys are shown.
    fn with_key_label(&self, key: KeyId, value: &str) -> Option<String>;

    /// "x = 1", or "cart + milk".
    fn assignment_text(&self, key: KeyId, value: &str) -> String;

    /// The long label of a value of live traffic: "Question 7", "Answer 7".
    fn post_title(&self, key: KeyId, value: Value) -> Option<String>;

    /// A value of a key in a sentence. Texts and sets are in quotes.
    fn value_in_sentence(&self, key: KeyId, value: Value) -> String;

    /// A write in a sentence, by its [result](Wording::result_label).
    fn write_in_sentence(&self, write: WriteId) -> String;

    /// A write in a sentence, by its [request](Wording::request_label), so it needs no result yet.
    fn request_in_sentence(&self, write: WriteId) -> String;

    /// Whether a value is a set that is too long to be listed.
    fn is_too_long_to_list(&self, value: Value) -> bool;

    /// What a write asks for: "$40", "− $60", "+ milk". A space follows the sign of a change, to tell it from a value.
    fn request_label(&self, write: WriteId) -> String;

    /// Like [`Wording::request_label`], for a write that may not have begun.
    fn change_label(&self, key: KeyId, change: Change) -> String;

    /// The value that a write has produced or, if each replica computes its own, what the write asked for.
    fn result_label(&self, write: WriteId) -> String;
}

impl<'a> Wording<'a> for Moment<'a> {
    fn place_name(&self, place: Place) -> &'a str {
        self.names.place(place)
    }

    fn coordinator_name(&self, node: NodeId, op: OpId) -> &'a str {
        self.place_name(self.run.scenario().place_of(node, op))
    }

    fn key_names(&self, keys: KeySet) -> String {
        let names: Vec<&str> = keys.iter().map(|key| self.names.key(key)).collect();
        listed(&names)
    }

    fn write_number(&self, write: WriteId) -> String {
        format!("#{}", write.0)
    }

    fn write_number_with_retry(&self, write: WriteId) -> String {
        match self.index.writes.original_of(write, self.happened) {
            Some(earlier) => tr!(
                "#{number} (same as #{earlier})",
                number = write.0,
                earlier = earlier.0
            ),
            None => self.write_number(write),
        }
    }

    fn value_with_write_number(&self, held: Held) -> String {
        match (held.value, held.write) {
            (Value::Absent, _) | (_, None) => self.value_text(held.value),
            (value, Some(write)) => tr!(
                "{value} ({write})",
                value = self.value_text(value),
                write = self.write_number(write)
            ),
        }
    }

    fn item_name(&self, item: ItemId) -> &'a str {
        self.names
            .items
            .get(usize::from(item.0))
            .map_or("", |item| text::language::tr_name(item))
    }

    fn value_text(&self, value: Value) -> String {
        match value {
            Value::Number(number) => number.to_string().replace('-', "−"),
            _ => self.names.value(value),
        }
    }

    fn quoted_value(&self, value: Value) -> String {
        match value {
            Value::Text(_) => tr!("“{value}”", value = self.value_text(value)),
            _ => self.value_text(value),
        }
    }

    fn siblings_text(&self, held: &[Held], siblings: &[(KeyId, Held)], key: KeyId) -> String {
        let all: Vec<String> = Moment::values_with_siblings(held, siblings, key)
            .map(|held| self.value_with_write_number(held))
            .collect();
        listed(&all)
    }

    fn value_text_after(&self, write: WriteId) -> Option<String> {
        Some(self.value_text(self.value_after(write)?))
    }

    fn with_key_if_several(&self, key: KeyId, value: &str, keys: KeySet) -> String {
        match keys.iter().count() {
            0 | 1 => value.to_owned(),
            _ => self.assignment_text(key, value),
        }
    }

    fn value_label(&self, key: KeyId, value: Value) -> String {
        let is_money =
            self.run.scenario().shown_as.get(usize::from(key.0)) == Some(&ShownAs::Money);
        match value {
            Value::Number(number)
                if self.display.values == ValueFormat::Posts && key == QUESTION_KEY =>
            {
                tr!(context: "short for a numbered question", "Q{number}")
            }
            Value::Number(number) if self.display.values == ValueFormat::Posts => {
                tr!(context: "short for a numbered answer", "A{number}")
            }
            Value::Number(number) if is_money => {
                let sign = if number < 0 { "−" } else { "" };
                format!("{sign}${}", number.unsigned_abs())
            }
            Value::Set(items) if self.is_too_long_to_list(value) => {
                let count = items.iter().count();
                trn!(count, "{count} item", "{count} items")
            }
            Value::Set(items) if items.iter().next().is_some() => {
                let items: Vec<&str> = items.iter().map(|item| self.item_name(item)).collect();
                items.join(", ")
            }
            Value::Absent | Value::Set(_) => tr!(context: "a value", "empty").to_owned(),
            _ => self.value_text(value),
        }
    }

    fn key_label(&self, key: KeyId) -> Option<&str> {
        (self.display.values == ValueFormat::WithKeys).then(|| self.names.key(key))
    }

    fn with_key_label(&self, key: KeyId, value: &str) -> Option<String> {
        if is_change(value) {
            Some(self.assignment_text(key, value))
        } else {
            self.key_label(key).map(|name| tr!("{name}: {value}"))
        }
    }

    fn assignment_text(&self, key: KeyId, value: &str) -> String {
        let key = self.names.key(key);
        if is_change(value) {
            tr!(context: "a key and its value", "{key} {value}")
        } else {
            tr!("{key} = {value}")
        }
    }

    fn post_title(&self, key: KeyId, value: Value) -> Option<String> {
        match value {
            Value::Number(number)
                if self.display.values == ValueFormat::Posts && key == QUESTION_KEY =>
            {
                Some(tr!("Question {number}"))
            }
            Value::Number(number) if self.display.values == ValueFormat::Posts => {
                Some(tr!("Answer {number}"))
            }
            _ => None,
        }
    }

    fn value_in_sentence(&self, key: KeyId, value: Value) -> String {
        match value {
            Value::Number(_) => self
                .post_title(key, value)
                .unwrap_or_else(|| self.value_label(key, value)),
            Value::Absent => tr!("nothing").to_owned(),
            _ => tr!("“{value}”", value = self.value_label(key, value)),
        }
    }

    fn write_in_sentence(&self, write: WriteId) -> String {
        cite_write(self, write, self.result_label(write))
    }

    fn request_in_sentence(&self, write: WriteId) -> String {
        cite_write(self, write, self.request_label(write))
    }

    fn is_too_long_to_list(&self, value: Value) -> bool {
        let items = value.items();
        // Each item is followed by a comma and a space.
        let chars: usize = items
            .iter()
            .map(|item| self.item_name(item).chars().count() + 2)
            .sum();
        items.iter().count() > 1 && chars > SET_CHARS_MAX
    }

    fn request_label(&self, write: WriteId) -> String {
        let entry = self.index.writes.get(write);
        entry.map_or_else(String::new, |entry| {
            self.change_label(entry.key, entry.change)
        })
    }

    fn change_label(&self, key: KeyId, change: Change) -> String {
        match change {
            Change::Set(Value::Absent) => tr!(context: "a write that deletes", "erase").to_owned(),
            Change::Set(value) => self.value_label(key, value),
            Change::Add(by @ ..0) => self
                .value_label(key, Value::Number(by))
                .replacen('−', "− ", 1),
            Change::Add(by) => format!("+ {}", self.value_label(key, Value::Number(by))),
            Change::Insert(item) => format!("+ {}", self.item_name(item)),
            Change::Remove(item) => format!("− {}", self.item_name(item)),
            Change::Call(Function::Now) => "NOW()".to_owned(),
            Change::Call(Function::Rand) => "RAND()".to_owned(),
            Change::Call(Function::Uuid) => "UUID()".to_owned(),
            Change::Call(Function::NextId) => "NEXT_ID()".to_owned(),
        }
    }

    fn result_label(&self, write: WriteId) -> String {
        let entry = self
            .index
            .writes
            .get(write)
            .filter(|entry| matches!(entry.change, Change::Add(_)) && !self.is_multi_leader());
        let result = entry.and_then(|entry| Some(self.value_label(entry.key, entry.value?)));
        result.unwrap_or_else(|| self.request_label(write))
    }
}

/// Fits a write's label into a sentence, with quotes or the key's name where it needs them.
fn cite_write(moment: &Moment<'_>, write: WriteId, value: String) -> String {
    let Some(entry) = moment.index.writes.get(write) else {
        return value;
    };
    match entry.change {
        Change::Set(value) if let Some(post) = moment.post_title(entry.key, value) => post,
        // A bare value would not say what it is.
        Change::Set(Value::Number(_) | Value::Text(_)) | Change::Add(_)
            if let Some(value) = moment.with_key_label(entry.key, &value) =>
        {
            tr!("“{value}”")
        }
        Change::Set(Value::Number(_)) | Change::Add(_) | Change::Call(_) => value,
        _ => tr!("“{value}”"),
    }
}

/// Whether a label is a relative change, as [`Wording::change_label`] formats it.
fn is_change(label: &str) -> bool {
    label.starts_with("+ ") || label.starts_with("− ")
}
