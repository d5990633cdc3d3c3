//! A list that grows and shrinks only at its end. Its copies share their common beginning.
//!
//! A run keeps many copies of its world. Logs take most of their memory, and the beginning of a log seldom
//! changes.

use std::ops::{Index, Range};
use std::sync::Arc;

/// The number of items in a piece. To change one shared item, its whole piece is copied.
const PIECE: usize = 64;

/// A list in pieces. All pieces but the last are full.
#[derive(Clone, Debug, PartialEq)]
pub struct Shared<T> {
    pieces: Vec<Arc<Vec<T>>>,
    length: usize,
}

impl<T> Default for Shared<T> {
    fn default() -> Self {
        Shared {
            pieces: Vec::new(),
            length: 0,
        }
    }
}

impl<T: Copy> Shared<T> {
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
        range.map(|place| &self[place])
    }

    /// How many bytes it holds. Pieces that copies share are divided among them.
    pub fn bytes(&self) -> usize {
        let pieces = self.pieces.iter();
        let held = pieces.map(|piece| size_of_val(piece.as_slice()) / Arc::strong_count(piece));
        held.sum()
    }

    /// An item, to change it.
    pub fn get_mut(&mut self, place: usize) -> Option<&mut T> {
        let piece = self.pieces.get_mut(place / PIECE)?;
        Arc::make_mut(piece).get_mut(place % PIECE)
    }

    /// Adds these items at the end.
    pub fn extend(&mut self, items: &[T]) {
        for item in items {
            if self.length.is_multiple_of(PIECE) {
                self.pieces.push(Arc::new(Vec::with_capacity(PIECE)));
            }
            if let Some(last) = self.pieces.last_mut() {
                Arc::make_mut(last).push(*item);
            }
            self.length += 1;
        }
    }

    /// Keeps only the first `keep` items.
    pub fn truncate(&mut self, keep: usize) {
        if keep >= self.length {
            return;
        }
        self.length = keep;
        self.pieces.truncate(keep.div_ceil(PIECE));
        if let Some(last) = self
            .pieces
            .last_mut()
            .filter(|_| !keep.is_multiple_of(PIECE))
        {
            Arc::make_mut(last).truncate(keep % PIECE);
        }
    }
}

impl<T> Index<usize> for Shared<T> {
    type Output = T;

    fn index(&self, place: usize) -> &T {
        &self.pieces[place / PIECE][place % PIECE]
    }
}

#[cfg(test)]
mod tests {
    use test_support::try_all;

    use super::*;

    #[test]
    fn it_is_a_list_and_a_copy_keeps_what_it_had() {
        try_all(2_000, |_, random| {
            let (mut list, mut plain) = (Shared::default(), Vec::new());
            let mut copies = Vec::new();
            for step in 0..random.between(1, 40) {
                match random.below(5) {
                    0 => copies.push((list.clone(), plain.clone())),
                    1 => {
                        let keep = random.below(plain.len() as u32 + 9) as usize;
                        list.truncate(keep);
                        plain.truncate(keep);
                    }
                    2 if !plain.is_empty() => {
                        let place = random.below(plain.len() as u32) as usize;
                        *list.get_mut(place).unwrap() = step;
                        plain[place] = step;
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
        let mut list = Shared::default();
        list.extend(&[0_u64; 10 * PIECE]);
        let alone = list.bytes();
        let mut copy = list.clone();
        copy.extend(&[1]);
        assert!(list.bytes() + copy.bytes() < alone + alone / 5);
        assert_eq!((list.len(), copy.len()), (10 * PIECE, 10 * PIECE + 1));
    }
}
