//! Interning: each distinct value is stored once and named by a small id. Two ids are equal if and only if their values
//! are.
//!
//! A state is a vector of such ids, so it is small, and quick to hash and to compare. Ids also serve as the keys of
//! memoised transitions.

use std::fmt::{self, Debug, Write};
use std::hash::Hasher;

use siphasher::sip::SipHasher13;

/// Distinct values, with ids from 0 in the order of insertion.
#[derive(Debug)]
pub struct Interner<T> {
    values: Vec<T>,
    table: IdTable,
}

impl<T: Debug + PartialEq> Interner<T> {
    pub fn new() -> Self {
        Interner {
            values: Vec::new(),
            table: IdTable::default(),
        }
    }

    /// The id of a value, which is added if it is new.
    ///
    /// The value is hashed by its `Debug` text, so that protocols need not implement `Hash`. The hash only finds
    /// candidates: the values themselves are compared.
    pub fn intern(&mut self, value: T) -> u32 {
        let mut hash = TextHash(SipHasher13::new());
        // This writer never fails.
        let _ = write!(hash, "{value:?}");
        let hash = hash.0.finish();
        let values = &self.values;
        match self.table.find(hash, |id| values[id as usize] == value) {
            Some(id) => id,
            None => {
                let id = self.values.len() as u32;
                self.values.push(value);
                self.table.insert(hash, id);
                id
            }
        }
    }
}

impl<T> Interner<T> {
    /// The value with this id.
    pub fn get(&self, id: u32) -> &T {
        &self.values[id as usize]
    }

    pub fn len(&self) -> usize {
        self.values.len()
    }

    /// The memory use in bytes, without what the values own.
    pub fn bytes(&self) -> usize {
        self.values.capacity() * size_of::<T>() + self.table.bytes()
    }
}

/// Hashes formatted text without allocating it.
struct TextHash(SipHasher13);

impl Write for TextHash {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.0.write(text.as_bytes());
        Ok(())
    }
}

/// A set of state vectors of one length, with ids from 0 in the order of insertion.
#[derive(Debug)]
pub struct StateSet {
    state_len: usize,
    slots: Vec<u32>,
    table: IdTable,
}

impl StateSet {
    pub fn new(state_len: usize) -> Self {
        StateSet {
            state_len,
            slots: Vec::new(),
            table: IdTable::default(),
        }
    }

    /// Adds a state unless it is known. Returns its id, and whether it is new.
    pub fn insert(&mut self, state: &[u32]) -> (u32, bool) {
        debug_assert_eq!(state.len(), self.state_len);
        let hash = hash_of(state);
        if let Some(id) = self.table.find(hash, |id| self.get(id) == state) {
            return (id, false);
        }
        let id = self.len() as u32;
        self.slots.extend_from_slice(state);
        self.table.insert(hash, id);
        (id, true)
    }

    /// The state with this id.
    pub fn get(&self, id: u32) -> &[u32] {
        &self.slots[id as usize * self.state_len..][..self.state_len]
    }

    pub fn len(&self) -> usize {
        self.slots.len() / self.state_len
    }

    /// The memory use in bytes.
    pub fn bytes(&self) -> usize {
        self.slots.capacity() * size_of::<u32>() + self.table.bytes()
    }
}

/// The keys of a memo table. It maps each key to an index into a vector of results, which the caller keeps.
#[derive(Debug)]
pub struct MemoIndex<const N: usize> {
    keys: Vec<[u32; N]>,
    table: IdTable,
}

impl<const N: usize> MemoIndex<N> {
    pub fn new() -> Self {
        MemoIndex {
            keys: Vec::new(),
            table: IdTable::default(),
        }
    }

    /// The index of the result for this key.
    pub fn find(&self, key: &[u32; N]) -> Option<u32> {
        let matches = |index: u32| self.keys[index as usize] == *key;
        self.table.find(hash_of(key), matches)
    }

    /// Adds a key, and returns the next free index for its result.
    pub fn insert(&mut self, key: [u32; N]) -> u32 {
        let index = self.keys.len() as u32;
        self.table.insert(hash_of(&key), index);
        self.keys.push(key);
        index
    }

    /// The memory use in bytes.
    pub fn bytes(&self) -> usize {
        self.keys.capacity() * size_of::<[u32; N]>() + self.table.bytes()
    }
}

/// A fast hash (FxHash) that is the same on every machine.
pub fn hash_of(values: &[u32]) -> u64 {
    let mix = |hash: u64, word: &u32| {
        (hash.rotate_left(5) ^ u64::from(*word)).wrapping_mul(0x517c_c1b7_2722_0a95)
    };
    let hash = values.iter().fold(0, mix);
    // The low bits choose the slot, but the high bits are mixed better.
    hash ^ hash >> 32
}

/// A hash table of ids with linear probing. The values that the ids stand for are stored elsewhere.
#[derive(Debug, Default)]
struct IdTable {
    /// The upper half of a slot is the [`tag`] of the hash, and the lower half is the id plus one. A free slot is 0.
    slots: Vec<u64>,
    used: usize,
}

/// The [`tag`] is the upper half of a slot.
const TAG_SHIFT: u32 = 32;

impl IdTable {
    fn find(&self, hash: u64, matches: impl Fn(u32) -> bool) -> Option<u32> {
        if self.slots.is_empty() {
            return None;
        }
        let mask = self.slots.len() - 1;
        let mut index = hash as usize & mask;
        loop {
            let slot = self.slots[index];
            if slot == 0 {
                return None;
            }
            let id = slot as u32 - 1;
            if slot >> TAG_SHIFT == tag(hash) && matches(id) {
                return Some(id);
            }
            index = (index + 1) & mask;
        }
    }

    fn insert(&mut self, hash: u64, id: u32) {
        // The load factor stays at or below 3/4.
        if (self.used + 1) * 4 > self.slots.len() * 3 {
            self.grow();
        }
        self.put(tag(hash) << TAG_SHIFT | u64::from(id + 1), hash);
        self.used += 1;
    }

    fn put(&mut self, slot: u64, hash: u64) {
        let mask = self.slots.len() - 1;
        let mut index = hash as usize & mask;
        while self.slots[index] != 0 {
            index = (index + 1) & mask;
        }
        self.slots[index] = slot;
    }

    fn grow(&mut self) {
        let size = (self.slots.len() * 2).max(64);
        let old = std::mem::replace(&mut self.slots, vec![0; size]);
        for slot in old.into_iter().filter(|slot| *slot != 0) {
            self.put(slot, slot >> TAG_SHIFT);
        }
    }

    fn bytes(&self) -> usize {
        self.slots.capacity() * size_of::<u64>()
    }
}

/// The part of a hash that is stored. It also chooses the slot, so the table can grow without the rest.
fn tag(hash: u64) -> u64 {
    hash & 0xffff_ffff
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_values_have_one_id() {
        let mut interner = Interner::new();
        let mut states = StateSet::new(2);
        for round in 0..2 {
            for value in 0..5_000_u32 {
                assert_eq!(interner.intern(value.to_string()), value);
                assert_eq!(
                    states.insert(&[value / 70, value % 70]),
                    (value, round == 0)
                );
            }
        }
        assert_eq!((interner.len(), states.len()), (5_000, 5_000));
        assert_eq!(interner.get(77), "77");
        assert_eq!(states.get(77), [1, 7]);
    }
}
