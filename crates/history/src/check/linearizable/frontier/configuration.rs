//! The states that a register may be in at a moment, and which of them can do more.

use crate::Steps;
use crate::check::linearizable::frontier::Does;
use crate::check::linearizable::frontier::trail::Trail;

/// A state that the register may be in.
#[derive(Clone)]
pub(super) struct Configuration {
    pub(super) value: u32,
    /// When the last write was put in order. Writes that were invoked before that may count as overwritten.
    pub(super) covered: u32,
    /// The pending operations that are already in order: a bit for each slot.
    pub(super) done: Vec<u64>,
    /// How many operations of each class of unknown outcome were used.
    pub(super) used: Vec<(u32, u32)>,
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
        let words = 0..self.writes.len();
        let mut taken = words.map(|word| self.writes[word] | self.reads[word] | self.swaps[word]);
        let free = taken.position(|taken| taken != u64::MAX);
        free.map_or(self.writes.len() * 64, |word| {
            let taken = self.writes[word] | self.reads[word] | self.swaps[word];
            word * 64 + taken.trailing_ones() as usize
        })
    }

    pub(super) fn put(&mut self, slot: usize, does: Does) {
        if slot / 64 == self.writes.len() {
            for kind in [&mut self.writes, &mut self.reads, &mut self.swaps] {
                kind.push(0);
            }
        }
        let kind = match does {
            Does::Write(_) => &mut self.writes,
            Does::Read(_) | Does::NoSwap(_) => &mut self.reads,
            Does::Swap(..) => &mut self.swaps,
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
        let place = self
            .used
            .partition_point(|(other, _)| (*other as usize) < class);
        let found = self
            .used
            .get(place)
            .filter(|(other, _)| *other as usize == class);
        found.map_or(0, |(_, used)| *used)
    }

    pub(super) fn use_one(&mut self, class: usize) {
        let place = self
            .used
            .partition_point(|(other, _)| (*other as usize) < class);
        match self.used.get_mut(place) {
            Some((other, used)) if *other as usize == class => *used += 1,
            _ => self.used.insert(place, (class as u32, 1)),
        }
    }

    /// Whether everything that is possible from the other configuration is also possible from this one.
    pub(super) fn stands_for(&self, other: &Configuration, kinds: &Kinds) -> bool {
        self.value == other.value
            && self.covered >= other.covered
            && (0..self.done.len()).all(|word| {
                let (one, other) = (self.done[word], other.done[word]);
                one & !other & kinds.writes[word] == 0
                    && other & !one & kinds.reads[word] == 0
                    && (one ^ other) & kinds.swaps[word] == 0
            })
            && (self.used.iter()).all(|(class, used)| *used <= other.used(*class as usize))
    }

    /// The sort key: first the value, then how much is likely to be possible from here, the most first.
    pub(super) fn order(&self, kinds: &Kinds) -> (u32, (u32, i64, u32, u32)) {
        let bits = |of: &[u64]| -> u32 {
            let words = self.done.iter().zip(of);
            words.map(|(done, kind)| (done & kind).count_ones()).sum()
        };
        let unknown = self.used.iter().map(|(_, used)| used).sum();
        let freedom = i64::from(bits(&kinds.writes)) - i64::from(bits(&kinds.swaps));
        let reads = u32::MAX - bits(&kinds.reads);
        (
            self.value,
            (unknown, freedom, reads, u32::MAX - self.covered),
        )
    }
}

/// Keeps `count` configurations. They come sorted by value, and the likeliest of each value first. It keeps the first
/// of each value, then the second of each, and so on, because it is not known which value will be needed.
pub(super) fn keep_likeliest(kept: &mut Vec<Configuration>, kinds: &Kinds, count: usize) {
    let mut ranked = Vec::new();
    let mut rank = 0;
    let mut last = None;
    for configuration in kept.drain(..) {
        let (value, likely) = configuration.order(kinds);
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
    for one in kept.drain(..) {
        let is_alike = |other: &&mut Configuration| {
            let words = 0..one.done.len();
            other.value == one.value
                && words
                    .into_iter()
                    .all(|word| (one.done[word] ^ other.done[word]) & kinds.swaps[word] == 0)
        };
        let Some(into) = merged.iter_mut().find(is_alike) else {
            merged.push(one);
            continue;
        };
        into.covered = into.covered.max(one.covered);
        for word in 0..one.done.len() {
            let (both, either) = (
                into.done[word] & one.done[word],
                into.done[word] | one.done[word],
            );
            into.done[word] = both & kinds.writes[word] | either & !kinds.writes[word];
        }
        into.used = (into.used.iter())
            .map(|(class, used)| (*class, one.used(*class as usize).min(*used)))
            .filter(|(_, used)| *used > 0)
            .collect();
    }
    *kept = merged;
}

/// The configurations that the search has reached on the way to one operation's return, by value.
#[derive(Default)]
pub(super) struct Seen {
    by_value: Vec<(u32, Vec<Configuration>)>,
}

impl Seen {
    /// Whether none of them stands for this one. If so, this one is added.
    pub(super) fn is_new(&mut self, one: &Configuration, kinds: &Kinds, steps: &mut Steps) -> bool {
        let place = self
            .by_value
            .partition_point(|(value, _)| *value < one.value);
        if self
            .by_value
            .get(place)
            .is_none_or(|(value, _)| *value != one.value)
        {
            self.by_value.insert(place, (one.value, Vec::new()));
        }
        let alike = &mut self.by_value[place].1;
        steps.take(alike.len() as u64);
        if alike.iter().any(|other| other.stands_for(one, kinds)) {
            return false;
        }
        alike.push(one.clone());
        true
    }
}
