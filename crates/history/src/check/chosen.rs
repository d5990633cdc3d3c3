//! Which write each operation saw, if several wrote the same value.
//!
//! Without real time, each of these writes may be the one that an operation saw. So a proof needs them all, and that may
//! be hundreds. But the times show the likeliest one: the last that began before the operation had ended. Here each
//! operation saw that one. If no order explains a history, none explains it with this choice. So a proof is as short as
//! if all values differed.
//!
//! A failed `cas` saw any other value. Here it saw that of the last write, too.

use crate::proof::minimize::{Shorter, found};
use crate::{Action, KeyId, Operation, ValueId};

/// Operations that each write a value of their own.
pub(crate) struct Chosen {
    /// The operations. Each sees the value of the write that was chosen for it.
    pub(crate) operations: Vec<Operation>,
    /// The first value that is not one of the history.
    first: usize,
    /// The values of the history, instead of those from the first one on.
    values: Vec<ValueId>,
    /// The failed swaps: their lines and keys, and the values that they did not find.
    failed: Vec<(u32, KeyId, ValueId)>,
}

impl Chosen {
    /// Chooses among these operations. They must be in the order of a history.
    pub(crate) fn of(operations: &[Operation], initial: &[ValueId]) -> Self {
        let mentioned = operations.iter().flat_map(|one| [found(one), one.wrote()]);
        let mentioned = mentioned.flatten().chain(initial.iter().copied());
        let first = mentioned.map(|value| value.0 + 1).max().unwrap_or(0);
        let own = |place: usize| ValueId(first + place as u32);
        let written = || {
            let written = operations.iter().enumerate();
            written.filter_map(|(place, one)| Some((one.key, one.wrote()?, place)))
        };
        let mut in_order: Vec<_> = written()
            .map(|(key, value, place)| (key, place, value))
            .collect();
        in_order.sort_unstable();
        let mut writers: Vec<_> = written().collect();
        writers.sort_unstable();
        let seen = |place: usize, value: ValueId| {
            let one = &operations[place];
            let key = one.key;
            let from = writers.partition_point(|(of, other, _)| (*of, *other) < (key, value));
            let of_value = writers[from..].iter();
            let of_value = of_value.take_while(|(of, other, _)| (*of, *other) == (key, value));
            let others = of_value.map(|(.., writer)| *writer);
            let others = others.filter(|writer| *writer != place);
            let ends = one.ends.unwrap_or(u32::MAX);
            let early = others
                .clone()
                .take_while(|writer| operations[*writer].begins <= ends);
            match early.last() {
                Some(writer) => own(writer),
                None if initial[key.0 as usize] == value => value,
                None => others.last().map_or(value, own),
            }
        };
        let other = |place: usize, not: ValueId| {
            let one = &operations[place];
            let ends = one.ends.unwrap_or(u32::MAX);
            let from = in_order.partition_point(|(key, ..)| *key < one.key);
            let upto = in_order
                .partition_point(|(key, at, _)| (*key, operations[*at].begins) <= (one.key, ends));
            let mut early = in_order[from..upto].iter().rev();
            match early.find(|(.., value)| *value != not) {
                Some((_, writer, _)) => Action::Read(own(*writer)),
                None if initial[one.key.0 as usize] != not => {
                    Action::Read(initial[one.key.0 as usize])
                }
                None => Action::NoSwap(not),
            }
        };
        let failed = operations.iter().filter_map(|one| match one.action {
            Action::NoSwap(not) => Some((one.line, one.key, not)),
            _ => None,
        });
        let mut failed: Vec<_> = failed.collect();
        failed.sort_unstable();
        let chosen = operations.iter().enumerate().map(|(place, one)| Operation {
            action: match one.action {
                Action::Write(_) => Action::Write(own(place)),
                Action::Read(value) => Action::Read(seen(place, value)),
                Action::Swap(from, _) => Action::Swap(seen(place, from), own(place)),
                Action::NoSwap(value) => other(place, value),
            },
            ..*one
        });
        let values = operations
            .iter()
            .map(|one| one.wrote().unwrap_or(ValueId(0)));
        Chosen {
            operations: chosen.collect(),
            first: first as usize,
            values: values.collect(),
            failed,
        }
    }

    /// The value of the history for a value of these operations.
    pub(crate) fn value(&self, value: ValueId) -> ValueId {
        let place = (value.0 as usize).checked_sub(self.first);
        place.map_or(value, |place| self.values[place])
    }

    /// These operations with the values of the history.
    pub(crate) fn back(&self, some: &[Operation]) -> Vec<Operation> {
        let back = |one: &Operation| Operation {
            action: match one.action {
                Action::Write(value) => Action::Write(self.value(value)),
                Action::Read(value) => match self.did_not_find(one) {
                    Some(not) => Action::NoSwap(not),
                    None => Action::Read(self.value(value)),
                },
                Action::Swap(from, to) => Action::Swap(self.value(from), self.value(to)),
                Action::NoSwap(value) => Action::NoSwap(value),
            },
            ..*one
        };
        some.iter().map(back).collect()
    }

    /// These operations without the failed swaps.
    pub(crate) fn without_failed(&self) -> Vec<Operation> {
        let operations = self.operations.iter();
        let sure = operations.filter(|one| self.did_not_find(one).is_none());
        sure.copied().collect()
    }

    /// The value that an operation did not find, if it is a failed swap.
    fn did_not_find(&self, one: &Operation) -> Option<ValueId> {
        let place = |of: &(u32, KeyId, ValueId)| (of.0, of.1).cmp(&(one.line, one.key));
        let found = self.failed.binary_search_by(place).ok()?;
        Some(self.failed[found].2)
    }

    /// The same proof with the values of the history.
    pub(crate) fn proof(&self, proof: Shorter) -> Shorter {
        let initial = proof.initial.iter();
        Shorter {
            initial: initial
                .map(|(key, value)| (*key, self.value(*value)))
                .collect(),
            found: self.back(&proof.found),
            ..proof
        }
    }
}
