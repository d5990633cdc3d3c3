//! Chooses one write for each read to have read from, if several operations write the same value. That gives shorter proofs.
//!
//! Without real time, each write of a value may be the one that a read saw. So a proof needs them all, and that may
//! be hundreds. But the times show the likeliest one: the last that began before the operation had ended. [`ReadsFrom`] assumes
//! that each operation saw that one, and gives each write a unique, synthetic value. If no order explains a history, none
//! explains it with this choice. So a proof is as short as if all values differed.
//!
//! A failed `cas` saw any other value. It becomes a read of the last write of another value.
//! A *proof* is a set of lines of the history's file whose operations no order explains.
//! A `cas` is a compare-and-swap: `Action::Swap` if it succeeded, and `Action::NoSwap` if it failed.

use crate::proof::minimize::ShortProof;
use crate::{Action, KeyId, Operation, ValueId};

/// Operations that are rewritten so that all written values differ.
pub(crate) struct ReadsFrom {
    /// The operations. Each sees the value of the write that was chosen for it.
    pub(crate) operations: Vec<Operation>,
    /// The first synthetic value id. The write at index `i` writes this id plus `i`.
    first_synthetic: usize,
    /// For each operation, the value that it originally wrote. The entry of one that wrote nothing is a placeholder.
    values: Vec<ValueId>,
    /// Each failed `cas`, sorted: its line, its key, and the value that it expected.
    failed: Vec<(u32, KeyId, ValueId)>,
}

impl ReadsFrom {
    /// Chooses a write for each read. `operations` must be sorted like [`History::operations`](crate::History::operations).
    pub(crate) fn new(operations: &[Operation], initial: &[ValueId]) -> Self {
        let mentioned = operations.iter().flat_map(|op| [op.expected(), op.wrote()]);
        let mentioned = mentioned.flatten().chain(initial.iter().copied());
        let first_synthetic = mentioned.map(|value| value.0 + 1).max().unwrap_or(0);
        let synthetic = |index: usize| ValueId(first_synthetic + index as u32);
        let written = || {
            let written = operations.iter().enumerate();
            written.filter_map(|(index, op)| Some((op.key, op.wrote()?, index)))
        };
        // Two indices of the writes: by key and time as `(key, index, value)`, and by key and value as `(key, value, index)`.
        let mut writes_in_order: Vec<_> = written()
            .map(|(key, value, index)| (key, index, value))
            .collect();
        writes_in_order.sort_unstable();
        let mut writers: Vec<_> = written().collect();
        writers.sort_unstable();
        // The rewritten value for an operation that saw `value`: that of the last write which began before the operation ended,
        // or else the initial value, or else that of the last write at all.
        let chosen_value = |index: usize, value: ValueId| {
            let op = &operations[index];
            let key = op.key;
            let from = writers.partition_point(|&(k, v, _)| (k, v) < (key, value));
            let of_value = writers[from..].iter();
            let of_value = of_value.take_while(|&&(k, v, _)| (k, v) == (key, value));
            let others = of_value.map(|(.., writer)| *writer);
            let others = others.filter(|writer| *writer != index);
            let ends = op.ends.unwrap_or(u32::MAX);
            let early = others
                .clone()
                .take_while(|writer| operations[*writer].begins <= ends);
            match early.last() {
                Some(writer) => synthetic(writer),
                None if initial[key.0 as usize] == value => value,
                None => others.last().map_or(value, synthetic),
            }
        };
        // The rewritten action for a failed `cas` that did not find `expected`.
        let failed_cas = |index: usize, expected: ValueId| {
            let op = &operations[index];
            let ends = op.ends.unwrap_or(u32::MAX);
            let from = writes_in_order.partition_point(|(key, ..)| *key < op.key);
            let to = writes_in_order.partition_point(|(key, writer, _)| {
                (*key, operations[*writer].begins) <= (op.key, ends)
            });
            let mut early = writes_in_order[from..to].iter().rev();
            match early.find(|(.., value)| *value != expected) {
                Some((_, writer, _)) => Action::Read(synthetic(*writer)),
                None if initial[op.key.0 as usize] != expected => {
                    Action::Read(initial[op.key.0 as usize])
                }
                None => Action::NoSwap(expected),
            }
        };
        let failed = operations.iter().filter_map(|op| match op.action {
            Action::NoSwap(expected) => Some((op.line, op.key, expected)),
            _ => None,
        });
        let mut failed: Vec<_> = failed.collect();
        failed.sort_unstable();
        let chosen = operations.iter().enumerate().map(|(index, op)| Operation {
            action: match op.action {
                Action::Write(_) => Action::Write(synthetic(index)),
                Action::Read(value) => Action::Read(chosen_value(index, value)),
                Action::Swap(from, _) => Action::Swap(chosen_value(index, from), synthetic(index)),
                Action::NoSwap(value) => failed_cas(index, value),
            },
            ..*op
        });
        let values = operations.iter().map(|op| op.wrote().unwrap_or(ValueId(0)));
        ReadsFrom {
            operations: chosen.collect(),
            first_synthetic: first_synthetic as usize,
            values: values.collect(),
            failed,
        }
    }

    /// Maps a synthetic value back to the history's value.
    pub(crate) fn original_value(&self, value: ValueId) -> ValueId {
        let index = (value.0 as usize).checked_sub(self.first_synthetic);
        index.map_or(value, |index| self.values[index])
    }

    /// Maps rewritten operations back to the history's values and actions.
    pub(crate) fn restore(&self, subset: &[Operation]) -> Vec<Operation> {
        let restore = |op: &Operation| Operation {
            action: match op.action {
                Action::Write(value) => Action::Write(self.original_value(value)),
                Action::Read(value) => match self.failed_expectation(op) {
                    Some(expected) => Action::NoSwap(expected),
                    None => Action::Read(self.original_value(value)),
                },
                Action::Swap(from, to) => {
                    Action::Swap(self.original_value(from), self.original_value(to))
                }
                Action::NoSwap(value) => Action::NoSwap(value),
            },
            ..*op
        };
        subset.iter().map(restore).collect()
    }

    /// The rewritten operations without the failed swaps.
    pub(crate) fn without_failed(&self) -> Vec<Operation> {
        let operations = self.operations.iter();
        let certain = operations.filter(|op| self.failed_expectation(op).is_none());
        certain.copied().collect()
    }

    /// The value that an operation did not find, if it is a failed swap.
    fn failed_expectation(&self, op: &Operation) -> Option<ValueId> {
        let found = self
            .failed
            .binary_search_by(|&(line, key, _)| (line, key).cmp(&(op.line, op.key)))
            .ok()?;
        let (_, _, expected) = self.failed[found];
        Some(expected)
    }

    /// Maps a proof back to the history's values.
    pub(crate) fn restore_proof(&self, proof: ShortProof) -> ShortProof {
        let initial = proof.initial.iter();
        ShortProof {
            initial: initial
                .map(|(key, value)| (*key, self.original_value(*value)))
                .collect(),
            found: self.restore(&proof.found),
            ..proof
        }
    }
}
