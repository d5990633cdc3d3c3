//! The results of one run: what its reads return, and what the copies (replicas) of each key hold in the end.
//!
//! *Siblings* are concurrent values of one key, which a replica keeps side by side.

use text::tr;

use crate::primitives::ids::{KeyId, OpId, Value};
use crate::scenario::{Names, Structure};
use crate::view::NodeView;

/// What one read returns for one of its keys.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ReadResult {
    /// The client, and the number of its step.
    pub op: OpId,
    /// The key.
    pub key: KeyId,
    /// What the client gets.
    pub got: Got,
}

/// What a client gets for a read.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Got {
    /// A value, or several siblings, sorted.
    Values(Vec<Value>),
    /// The read is refused, or its session token names a lost write.
    Refused,
    /// The client gives up waiting.
    NoAnswer,
    /// The client skips this step.
    Skipped,
}

/// What the copies of one key hold when nothing more happens.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct FinalValue {
    /// The key.
    pub key: KeyId,
    /// The distinct contents of the copies, sorted. Each is one value, or several siblings. If all copies agree, there is one entry.
    pub copies: Vec<Vec<Value>>,
}

impl ReadResult {
    /// What the client gets, in a few words.
    pub fn text(&self, names: &Names) -> String {
        match &self.got {
            Got::Values(values) => siblings_text(values, names),
            Got::Refused => tr!("(refused)").to_owned(),
            Got::NoAnswer => tr!("(no answer)").to_owned(),
            Got::Skipped => tr!("(skipped)").to_owned(),
        }
    }
}

impl FinalValue {
    /// Whether the copies hold different values.
    pub fn differs(&self) -> bool {
        self.copies.len() > 1
    }

    /// What the copies hold, in a few words.
    pub fn text(&self, names: &Names) -> String {
        self.texts(names).join(" ≠ ")
    }

    /// The text of each entry of [`FinalValue::copies`].
    pub fn texts(&self, names: &Names) -> Vec<String> {
        let copies = self.copies.iter();
        copies.map(|copy| siblings_text(copy, names)).collect()
    }

    /// For each key, what it holds on those of `nodes` that store it.
    pub(super) fn of(nodes: &[NodeView], structure: &Structure) -> Vec<FinalValue> {
        let final_value = |key| {
            let is_copy = |node: &&NodeView| structure.copies_of(key).any(|copy| copy == node.id);
            let copies = nodes.iter().filter(is_copy);
            let mut copies: Vec<Vec<Value>> = copies.map(|node| values_at(node, key)).collect();
            copies.sort();
            copies.dedup();
            FinalValue { key, copies }
        };
        (0..structure.keys).map(KeyId).map(final_value).collect()
    }
}

fn values_at(node: &NodeView, key: KeyId) -> Vec<Value> {
    // A view has the first value of each key in `held`, and any further ones in `siblings`.
    let siblings = node.siblings.iter().filter(|(other, _)| *other == key);
    let first = node.held.get(usize::from(key.0));
    let held = first.into_iter().chain(siblings.map(|(_, held)| held));
    sorted(held.map(|held| held.value))
}

/// Sorts siblings, which have no order of their own, so that equal sets compare equal.
pub(super) fn sorted(values: impl Iterator<Item = Value>) -> Vec<Value> {
    let mut values: Vec<Value> = values.collect();
    values.sort();
    values
}

fn siblings_text(values: &[Value], names: &Names) -> String {
    let values = values.iter().map(|value| names.value(*value));
    values.collect::<Vec<_>>().join(" | ")
}
