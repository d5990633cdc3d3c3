//! The seeds of a survey, as sorted ranges that do not overlap, so that no seed counts twice.

use std::ops::Range;

use serde::{Deserialize, Serialize};

/// The most ranges (*pieces*) that a saved set may have. Consecutive seeds need only one.
const PIECES: usize = 100_000;

/// A set of seeds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Vec<(u64, u64)>", into = "Vec<(u64, u64)>")]
pub struct SeedSet {
    /// The first seed of each range, and the one after its last, in order. No two ranges touch.
    pieces: Vec<(u64, u64)>,
}

impl SeedSet {
    /// How many seeds there are.
    pub fn len(&self) -> u64 {
        let counts = self.pieces.iter().map(|(from, to)| to - from);
        counts.fold(0, u64::saturating_add)
    }

    /// Whether the set is empty.
    pub fn is_empty(&self) -> bool {
        self.pieces.is_empty()
    }

    /// The ranges, in order.
    pub fn ranges(&self) -> impl Iterator<Item = Range<u64>> {
        self.pieces.iter().map(|(from, to)| *from..*to)
    }

    /// Whether this seed is in the set.
    pub fn contains(&self, seed: u64) -> bool {
        let after = self.pieces.partition_point(|(from, _)| *from <= seed);
        after > 0 && seed < self.pieces[after - 1].1
    }

    /// The smallest seed that is in both sets.
    pub(crate) fn common(&self, other: &SeedSet) -> Option<u64> {
        let (mut lefts, mut rights) = (self.ranges(), other.ranges());
        let (mut left, mut right) = (lefts.next()?, rights.next()?);
        loop {
            let from = left.start.max(right.start);
            if from < left.end.min(right.end) {
                return Some(from);
            }
            if left.end <= right.end {
                left = lefts.next()?;
            } else {
                right = rights.next()?;
            }
        }
    }

    /// Adds a seed, which must be new.
    pub(super) fn add(&mut self, seed: u64) {
        match self.pieces.last_mut() {
            Some((_, to)) if *to == seed => *to += 1,
            _ => self.merge(&SeedSet {
                pieces: vec![(seed, seed + 1)],
            }),
        }
    }

    /// Adds seeds, which must all be new.
    pub(super) fn merge(&mut self, other: &SeedSet) {
        let mut all = std::mem::take(&mut self.pieces);
        all.extend(&other.pieces);
        all.sort_unstable();
        for (from, to) in all {
            match self.pieces.last_mut() {
                Some((_, end)) if *end >= from => *end = to.max(*end),
                _ => self.pieces.push((from, to)),
            }
        }
    }
}

impl From<SeedSet> for Vec<(u64, u64)> {
    fn from(seeds: SeedSet) -> Self {
        seeds.pieces
    }
}

impl TryFrom<Vec<(u64, u64)>> for SeedSet {
    type Error = String;

    fn try_from(pieces: Vec<(u64, u64)>) -> Result<Self, String> {
        let is_valid = pieces.iter().all(|(from, to)| from < to)
            && pieces
                .array_windows()
                .all(|[(_, end), (next, _)]| end < next)
            && pieces.len() <= PIECES;
        is_valid
            .then_some(SeedSet { pieces })
            .ok_or_else(|| format!("seeds: at most {PIECES} ranges, in order and apart"))
    }
}
