//! Operations in terms of cells. A cell is a key with a value, and has a number.

use crate::{Action, Operation, ValueId};

/// The cells that an operation saw, wrote, and must not have seen.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Cells {
    pub(super) saw: Option<usize>,
    pub(super) wrote: Option<usize>,
    pub(super) shuns: Option<usize>,
}

impl Cells {
    /// The cells of each operation, the one that each key holds at first, and how many there are.
    pub(super) fn of(
        operations: &[Operation],
        initial: &[ValueId],
    ) -> (Vec<Self>, Vec<usize>, usize) {
        let values = |operation: &Operation| match operation.action {
            Action::Write(value) => [None, Some(value), None],
            Action::Read(value) => [Some(value), None, None],
            Action::Swap(from, to) => [Some(from), Some(to), None],
            Action::NoSwap(value) => [None, None, Some(value)],
        };
        let first = || (0..).zip(initial.iter().copied());
        let mut all: Vec<(u32, ValueId)> = first().collect();
        for one in operations {
            all.extend(values(one).iter().flatten().map(|it| (one.key.0, *it)));
        }
        all.sort_unstable();
        all.dedup();
        let cell = |of: (u32, ValueId)| all.partition_point(|other| *other < of);
        let cells = operations.iter().map(|one| {
            let [saw, wrote, shuns] = values(one).map(|value| Some(cell((one.key.0, value?))));
            Cells { saw, wrote, shuns }
        });
        (cells.collect(), first().map(cell).collect(), all.len())
    }

    /// Whether the cell that its key holds explains what the operation saw.
    pub(super) fn fits(self, held: usize) -> bool {
        self.saw.is_none_or(|saw| saw == held) && self.shuns != Some(held)
    }

    /// Whether it fits, and only looks.
    pub(super) fn changes_nothing(self, held: usize) -> bool {
        self.fits(held) && (self.wrote.is_none() || self.wrote == self.saw)
    }
}
