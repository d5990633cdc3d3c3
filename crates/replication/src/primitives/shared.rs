//! A copy-on-write vector that grows and shrinks only at its end. It is stored in chunks ("pieces") that its clones share.
//!
//! A run keeps many checkpoints of its state. Logs take most of their memory, and the beginning of a log seldom changes.

use std::ops::{Index, Range};
use std::sync::Arc;

/// The number of items in a piece. To change one shared item, its whole piece is copied.
const PIECE_LEN: usize = 64;

/// A vector in reference-counted pieces. All pieces but the last are full.
#[derive(Clone, Debug, PartialEq)]
pub struct SharedVec<T> {
    pieces: Vec<Arc<Vec<T>>>,
    length: usize,
}

impl<T> Default for SharedVec<T> {
    fn default() -> Self {
        SharedVec {
            pieces: Vec::new(),
            length: 0,
        }
    }
}

impl<T: Copy> SharedVec<T> {
    /// How many items there are.
    pub fn len(&self) -> usize {
        self.length
    }

    /// The last item.
    pub fn last(&self) -> Option<&T> {
        self.pieces.last()?.last()
    }

    /// All items.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &T> + ExactSizeIterator {
        self.range(0..self.length)
    }

    /// The items of this range.
    pub fn range(
        &self,
        range: Range<usize>,
    ) -> impl DoubleEndedIterator<Item = &T> + ExactSizeIterator {
        range.map(|index| &self[index])
    }

    /// Returns the memory use in bytes. The size of a shared piece is divided among its owners.
    pub fn bytes(&self) -> usize {
        let pieces = self.pieces.iter();
        let shares = pieces.map(|piece| size_of_val(piece.as_slice()) / Arc::strong_count(piece));
        shares.sum()
    }

    /// Returns an item for modification, after copying its piece if that is shared.
    pub fn get_mut(&mut self, index: usize) -> Option<&mut T> {
        let piece = self.pieces.get_mut(index / PIECE_LEN)?;
        Arc::make_mut(piece).get_mut(index % PIECE_LEN)
    }

    /// Adds these items at the end.
    pub fn extend(&mut self, items: &[T]) {
        for item in items {
            if self.length.is_multiple_of(PIECE_LEN) {
                self.pieces.push(Arc::new(Vec::with_capacity(PIECE_LEN)));
            }
            if let Some(last) = self.pieces.last_mut() {
                Arc::make_mut(last).push(*item);
            }
            self.length += 1;
        }
    }

    /// Keeps only the first `length` items.
    pub fn truncate(&mut self, length: usize) {
        if length >= self.length {
            return;
        }
        self.length = length;
        self.pieces.truncate(length.div_ceil(PIECE_LEN));
        if !length.is_multiple_of(PIECE_LEN)
            && let Some(last) = self.pieces.last_mut()
        {
            Arc::make_mut(last).truncate(length % PIECE_LEN);
        }
    }
}

impl<T> Index<usize> for SharedVec<T> {
    type Output = T;

    fn index(&self, index: usize) -> &T {
        &self.pieces[index / PIECE_LEN][index % PIECE_LEN]
    }
}

#[cfg(test)]
mod tests {
    use test_support::try_all;

    use super::*;

    #[test]
    fn it_is_a_list_and_a_copy_keeps_what_it_had() {
        try_all(2_000, |_, random| {
            let (mut list, mut plain) = (SharedVec::default(), Vec::new());
            let mut copies = Vec::new();
            for step in 0..random.between(1, 40) {
                match random.below(5) {
                    0 => copies.push((list.clone(), plain.clone())),
                    1 => {
                        let length = random.below(plain.len() as u32 + 9) as usize;
                        list.truncate(length);
                        plain.truncate(length);
                    }
                    2 if !plain.is_empty() => {
                        let index = random.below(plain.len() as u32) as usize;
                        *list.get_mut(index).unwrap() = step;
                        plain[index] = step;
                    }
                    _ => {
                        let items = vec![step; random.below(100) as usize];
                        list.extend(&items);
                        plain.extend(&items);
                    }
                }
                copies.push((list.clone(), plain.clone()));
                copies.drain(..copies.len().saturating_sub(5));
                for (list, plain) in &copies {
                    assert_eq!((list.len(), list.last()), (plain.len(), plain.last()));
                    assert!(list.iter().eq(plain));
                }
            }
        });
    }

    #[test]
    fn copies_share_what_they_have_in_common() {
        let mut list = SharedVec::default();
        list.extend(&[0_u64; 10 * PIECE_LEN]);
        let alone = list.bytes();
        let mut copy = list.clone();
        copy.extend(&[1]);
        assert!(list.bytes() + copy.bytes() < alone + alone / 5);
        assert_eq!(
            (list.len(), copy.len()),
            (10 * PIECE_LEN, 10 * PIECE_LEN + 1)
        );
    }
}
