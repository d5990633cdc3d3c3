//! Small numbers instead of large values: two values are equal if and only if their numbers are.
//!
//! A state of the search is a row of such numbers. So states are small and quick to compare. And what one
//! replica does with one message is computed only once, even if it occurs in many states.

use std::fmt::{self, Debug, Write};
use std::hash::Hasher;

use siphasher::sip::SipHasher13;

/// Different values, numbered from 0 in the order in which they were added.
#[derive(Debug)]
pub struct Numbers<T> {
    values: Vec<T>,
    slots: Slots,
}

impl<T: Debug + PartialEq> Numbers<T> {
    /// An empty table.
    pub fn new() -> Self {
        Numbers {
            values: Vec::new(),
            slots: Slots::default(),
        }
    }

    /// The number of a value. Adds the value if it is new. The hash of its `Debug` text only finds
    /// candidates: the values themselves are compared.
    pub fn of(&mut self, value: T) -> u32 {
        let mut hash = TextHash(SipHasher13::new());
        // This writer never fails.
        let _ = write!(hash, "{value:?}");
        let hash = hash.0.finish();
        let values = &self.values;
        match self
            .slots
            .find(hash, |number| values[number as usize] == value)
        {
            Some(number) => number,
            None => {
                let number = self.values.len() as u32;
                self.values.push(value);
                self.slots.insert(hash, number);
                number
            }
        }
    }
}

impl<T> Numbers<T> {
    /// The value with this number.
    pub fn get(&self, number: u32) -> &T {
        &self.values[number as usize]
    }

    /// How many values there are.
    pub fn len(&self) -> usize {
        self.values.len()
    }

    /// Its memory use in bytes, without what the values own.
    pub fn bytes(&self) -> usize {
        self.values.capacity() * size_of::<T>() + self.slots.bytes()
    }
}

struct TextHash(SipHasher13);

impl Write for TextHash {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.0.write(text.as_bytes());
        Ok(())
    }
}

/// Rows of the same length, numbered from 0 in the order in which they were added.
#[derive(Debug)]
pub struct Rows {
    length: usize,
    words: Vec<u32>,
    slots: Slots,
}

impl Rows {
    /// An empty table for rows of `length` words.
    pub fn new(length: usize) -> Self {
        Rows {
            length,
            words: Vec::new(),
            slots: Slots::default(),
        }
    }

    /// The number of a row, and whether it is new. Adds the row if it is.
    pub fn of(&mut self, row: &[u32]) -> (u32, bool) {
        debug_assert_eq!(row.len(), self.length);
        let hash = hash_of(row);
        if let Some(number) = self.slots.find(hash, |number| self.get(number) == row) {
            return (number, false);
        }
        let number = self.len() as u32;
        self.words.extend_from_slice(row);
        self.slots.insert(hash, number);
        (number, true)
    }

    /// The row with this number.
    pub fn get(&self, number: u32) -> &[u32] {
        &self.words[number as usize * self.length..][..self.length]
    }

    /// The number of rows.
    pub fn len(&self) -> usize {
        self.words.len() / self.length
    }

    /// Its memory use in bytes.
    pub fn bytes(&self) -> usize {
        self.words.capacity() * size_of::<u32>() + self.slots.bytes()
    }
}

/// Finds results that were already computed, by their input.
#[derive(Debug)]
pub struct Memo<const N: usize> {
    keys: Vec<[u32; N]>,
    slots: Slots,
}

impl<const N: usize> Memo<N> {
    /// An empty table.
    pub fn new() -> Self {
        Memo {
            keys: Vec::new(),
            slots: Slots::default(),
        }
    }

    /// The index of the result for this input.
    pub fn find(&self, key: &[u32; N]) -> Option<u32> {
        let is_it = |place: u32| self.keys[place as usize] == *key;
        self.slots.find(hash_of(key), is_it)
    }

    /// The index for a new result with this input: the next free one.
    pub fn insert(&mut self, key: [u32; N]) -> u32 {
        let place = self.keys.len() as u32;
        self.slots.insert(hash_of(&key), place);
        self.keys.push(key);
        place
    }

    /// Its memory use in bytes.
    pub fn bytes(&self) -> usize {
        self.keys.capacity() * size_of::<[u32; N]>() + self.slots.bytes()
    }
}

/// The hash of some words, the same on every machine.
pub fn hash_of(words: &[u32]) -> u64 {
    let mix = |hash: u64, word: &u32| {
        (hash.rotate_left(5) ^ u64::from(*word)).wrapping_mul(0x517c_c1b7_2722_0a95)
    };
    let hash = words.iter().fold(0, mix);
    // The low bits choose the slot, but the high bits are mixed better.
    hash ^ hash >> 32
}

/// A hash table of numbers. The values that they stand for are stored elsewhere.
#[derive(Debug, Default)]
struct Slots {
    /// Each slot has the kept half of the hash, and the number plus one; 0 means that the slot is free.
    slots: Vec<u64>,
    used: usize,
}

/// The [`tag`] is the upper half of a slot.
const TAG_SHIFT: u32 = 32;

impl Slots {
    fn find(&self, hash: u64, is_it: impl Fn(u32) -> bool) -> Option<u32> {
        if self.slots.is_empty() {
            return None;
        }
        let mask = self.slots.len() - 1;
        let mut at = hash as usize & mask;
        loop {
            let slot = self.slots[at];
            if slot == 0 {
                return None;
            }
            let number = slot as u32 - 1;
            if slot >> TAG_SHIFT == tag(hash) && is_it(number) {
                return Some(number);
            }
            at = (at + 1) & mask;
        }
    }

    fn insert(&mut self, hash: u64, number: u32) {
        if (self.used + 1) * 4 > self.slots.len() * 3 {
            self.grow();
        }
        self.put(tag(hash) << TAG_SHIFT | u64::from(number + 1), hash);
        self.used += 1;
    }

    fn put(&mut self, slot: u64, hash: u64) {
        let mask = self.slots.len() - 1;
        let mut at = hash as usize & mask;
        while self.slots[at] != 0 {
            at = (at + 1) & mask;
        }
        self.slots[at] = slot;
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
    fn equal_values_have_one_number() {
        let mut numbers = Numbers::new();
        let mut rows = Rows::new(2);
        for round in 0..2 {
            for value in 0..5_000_u32 {
                assert_eq!(numbers.of(value.to_string()), value);
                assert_eq!(rows.of(&[value / 70, value % 70]), (value, round == 0));
            }
        }
        assert_eq!((numbers.len(), rows.len()), (5_000, 5_000));
        assert_eq!(numbers.get(77), "77");
        assert_eq!(rows.get(77), [1, 7]);
    }
}
