//! Numbers each pair of a key and a value (a *cell*), so that the searches can index arrays by it.

use crate::{Action, Operation, ValueId};

/// The cells that an operation saw, wrote, and must not have seen. Only a failed compare-and-swap (`NoSwap`) excludes a cell.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Cells {
    pub(super) saw: Option<usize>,
    pub(super) wrote: Option<usize>,
    pub(super) excludes: Option<usize>,
}

impl Cells {
    /// Returns the cells of each operation, each key's initial cell, and the number of distinct cells.
    pub(super) fn new(
        operations: &[Operation],
        initial: &[ValueId],
    ) -> (Vec<Self>, Vec<usize>, usize) {
        // As `[saw, wrote, excludes]`.
        let values = |operation: &Operation| match operation.action {
            Action::Write(value) => [None, Some(value), None],
            Action::Read(value) => [Some(value), None, None],
            Action::Swap(from, to) => [Some(from), Some(to), None],
            Action::NoSwap(value) => [None, None, Some(value)],
        };
        let initial_pairs = || (0..).zip(initial.iter().copied());
        // All pairs of a key and a value, sorted. The index of a pair is its cell.
        let mut all: Vec<(u32, ValueId)> = initial_pairs().collect();
        for op in operations {
            all.extend(values(op).iter().flatten().map(|value| (op.key.0, *value)));
        }
        all.sort_unstable();
        all.dedup();
        let cell = |pair: (u32, ValueId)| all.partition_point(|other| *other < pair);
        let cells = operations.iter().map(|op| {
            let [saw, wrote, excludes] = values(op).map(|value| Some(cell((op.key.0, value?))));
            Cells {
                saw,
                wrote,
                excludes,
            }
        });
        (
            cells.collect(),
            initial_pairs().map(cell).collect(),
            all.len(),
        )
    }

    /// Whether the operation can take effect while its key holds the cell `held`.
    pub(super) fn fits(self, held: usize) -> bool {
        self.saw.is_none_or(|saw| saw == held) && self.excludes != Some(held)
    }

    /// Whether the operation fits the held cell and leaves it unchanged.
    pub(super) fn changes_nothing(self, held: usize) -> bool {
        self.fits(held) && (self.wrote.is_none() || self.wrote == self.saw)
    }
}
