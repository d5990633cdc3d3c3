//! The configurations of the [frontier sweep](super): states that a register may be in, and how to prune a set of them.
//!
//! Each pending operation occupies a numbered *slot*. One configuration *dominates* another if it can do all that the other can.
//! An operation is *pending* between its invocation and its return. One of *unknown outcome* never returns, and equal ones form a
//! *class*. A set of slots is a bitset of 64-bit words. A *swap* is a compare-and-swap.

use crate::Steps;
use crate::check::linearizable::frontier::Effect;
use crate::check::linearizable::frontier::trail::Trail;

/// A state that the register may be in.
#[derive(Clone)]
pub(super) struct Configuration {
    pub(super) value: u32,
    /// When the last write was linearized. Writes that were invoked before that may count as overwritten.
    pub(super) last_write_at: u32,
    /// The pending operations that are already linearized: a bit for each slot.
    pub(super) done: Vec<u64>,
    /// Pairs of a class of operations of unknown outcome and how many of them were used, sorted by class.
    pub(super) used: Vec<(u32, u32)>,
    /// The writes and swaps that led here, from which the linearization is rebuilt.
    pub(super) trail: Trail,
}

/// The slots of each kind of pending operation, as bits.
#[derive(Clone, Default)]
pub(super) struct Kinds {
    writes: Vec<u64>,
    reads: Vec<u64>,
    swaps: Vec<u64>,
}

impl Kinds {
    /// The first slot without an operation.
    pub(super) fn first_free(&self) -> usize {
        let taken = |word: usize| self.writes[word] | self.reads[word] | self.swaps[word];
        match (0..self.writes.len()).find(|word| taken(*word) != u64::MAX) {
            Some(word) => word * 64 + taken(word).trailing_ones() as usize,
            None => self.writes.len() * 64,
        }
    }

    pub(super) fn put(&mut self, slot: usize, effect: Effect) {
        if slot / 64 == self.writes.len() {
            for kind in [&mut self.writes, &mut self.reads, &mut self.swaps] {
                kind.push(0);
            }
        }
        let kind = match effect {
            Effect::Write(_) => &mut self.writes,
            Effect::Read(_) | Effect::NoSwap(_) => &mut self.reads,
            Effect::Swap(..) => &mut self.swaps,
        };
        kind[slot / 64] |= 1 << (slot % 64);
    }

    pub(super) fn clear(&mut self, slot: usize) {
        for kind in [&mut self.writes, &mut self.reads, &mut self.swaps] {
            kind[slot / 64] &= !(1 << (slot % 64));
        }
    }
}

impl Configuration {
    /// Whether the operation in this slot is linearized.
    pub(super) fn has(&self, slot: usize) -> bool {
        self.done[slot / 64] >> (slot % 64) & 1 == 1
    }

    pub(super) fn put(&mut self, slot: usize) {
        self.done[slot / 64] |= 1 << (slot % 64);
    }

    pub(super) fn clear(&mut self, slot: usize) {
        self.done[slot / 64] &= !(1 << (slot % 64));
    }

    /// How many operations of a class were used.
    pub(super) fn used(&self, class: usize) -> u32 {
        let index = self
            .used
            .partition_point(|(other, _)| (*other as usize) < class);
        let found = self
            .used
            .get(index)
            .filter(|(other, _)| *other as usize == class);
        found.map_or(0, |(_, used)| *used)
    }

    pub(super) fn use_one(&mut self, class: usize) {
        let index = self
            .used
            .partition_point(|(other, _)| (*other as usize) < class);
        match self.used.get_mut(index) {
            Some((other, used)) if *other as usize == class => *used += 1,
            _ => self.used.insert(index, (class as u32, 1)),
        }
    }

    /// Whether everything that is possible from the other configuration is also possible from this one.
    pub(super) fn dominates(&self, other: &Configuration, kinds: &Kinds) -> bool {
        self.value == other.value
            && self.last_write_at >= other.last_write_at
            && (0..self.done.len()).all(|word| {
                // Fewer linearized writes and more linearized reads leave more options. The swaps must match.
                let (ours, theirs) = (self.done[word], other.done[word]);
                let writes_only_we_did = ours & !theirs & kinds.writes[word];
                let reads_only_they_did = theirs & !ours & kinds.reads[word];
                let different_swaps = (ours ^ theirs) & kinds.swaps[word];
                writes_only_we_did == 0 && reads_only_they_did == 0 && different_swaps == 0
            })
            && (self.used.iter()).all(|(class, used)| *used <= other.used(*class as usize))
    }

    /// The sort key: first the value, then how much is likely to be possible from here, the most first.
    pub(super) fn sort_key(&self, kinds: &Kinds) -> (u32, (u32, i64, u32, u32)) {
        let count_done = |mask: &[u64]| -> u32 {
            let words = self.done.iter().zip(mask);
            words.map(|(done, kind)| (done & kind).count_ones()).sum()
        };
        let unknown = self.used.iter().map(|(_, used)| used).sum();
        let writes_minus_swaps =
            i64::from(count_done(&kinds.writes)) - i64::from(count_done(&kinds.swaps));
        // Smaller keys sort first. Subtracting from `u32::MAX` prefers more reads, and a later last write.
        let most_reads_first = u32::MAX - count_done(&kinds.reads);
        (
            self.value,
            (
                unknown,
                writes_minus_swaps,
                most_reads_first,
                u32::MAX - self.last_write_at,
            ),
        )
    }
}

/// Keeps `count` configurations. `kept` is sorted by value, and the likeliest of each value first. Keeps the first
/// of each value, then the second of each, and so on, because it is not known which value will be needed.
pub(super) fn keep_likeliest(kept: &mut Vec<Configuration>, kinds: &Kinds, count: usize) {
    let mut ranked = Vec::new();
    let mut rank = 0;
    let mut last = None;
    for configuration in kept.drain(..) {
        let (value, likely) = configuration.sort_key(kinds);
        rank = if last == Some(value) { rank + 1 } else { 0 };
        last = Some(value);
        ranked.push((rank, likely, configuration));
    }
    ranked.sort_by_key(|(rank, likely, _)| (*rank, *likely));
    ranked.truncate(count);
    kept.extend(ranked.into_iter().map(|(.., configuration)| configuration));
}

/// Merges configurations with the same value and the same swaps into one that can do what any of them can.
pub(super) fn merge(kept: &mut Vec<Configuration>, kinds: &Kinds) {
    let mut merged: Vec<Configuration> = Vec::new();
    for candidate in kept.drain(..) {
        let is_alike = |other: &&mut Configuration| {
            let words = 0..candidate.done.len();
            other.value == candidate.value
                && words
                    .into_iter()
                    .all(|word| (candidate.done[word] ^ other.done[word]) & kinds.swaps[word] == 0)
        };
        let Some(into) = merged.iter_mut().find(is_alike) else {
            merged.push(candidate);
            continue;
        };
        into.last_write_at = into.last_write_at.max(candidate.last_write_at);
        for word in 0..candidate.done.len() {
            let (both, either) = (
                into.done[word] & candidate.done[word],
                into.done[word] | candidate.done[word],
            );
            into.done[word] = both & kinds.writes[word] | either & !kinds.writes[word];
        }
        into.used = (into.used.iter())
            .map(|(class, used)| (*class, candidate.used(*class as usize).min(*used)))
            .filter(|(_, used)| *used > 0)
            .collect();
    }
    *kept = merged;
}

/// The configurations that the search has reached on the way to one operation's return, by value.
#[derive(Default)]
pub(super) struct Visited {
    by_value: Vec<(u32, Vec<Configuration>)>,
}

impl Visited {
    /// Whether no configuration so far dominates `candidate`. If so, `candidate` is added.
    pub(super) fn is_new(
        &mut self,
        candidate: &Configuration,
        kinds: &Kinds,
        steps: &mut Steps,
    ) -> bool {
        let index = self
            .by_value
            .partition_point(|(value, _)| *value < candidate.value);
        if self
            .by_value
            .get(index)
            .is_none_or(|(value, _)| *value != candidate.value)
        {
            self.by_value.insert(index, (candidate.value, Vec::new()));
        }
        let alike = &mut self.by_value[index].1;
        steps.spend(alike.len() as u64);
        if alike.iter().any(|other| other.dominates(candidate, kinds)) {
            return false;
        }
        alike.push(candidate.clone());
        true
    }
}
