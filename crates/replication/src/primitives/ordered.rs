//! A map stored as a sorted `Vec`, and a sort function whose code is shared by all item types.
//!
//! Nearly all maps here are small, or get their keys in order, and then a `Vec` is faster. It also keeps the binary small: the
//! standard map and sort are monomorphised for each type at kilobytes each, while these take only hundreds of bytes.

use std::cmp::Ordering;

/// A map in the order of its keys.
///
/// Adding a key is quick if it is the highest so far. Otherwise, all higher keys move.
#[derive(Clone, Debug, PartialEq)]
pub struct SortedMap<K, V>(Vec<(K, V)>);

impl<K: Copy + Ord, V> SortedMap<K, V> {
    /// The value of a key.
    pub fn get(&self, key: K) -> Option<&V> {
        self.search(key).ok().map(|index| &self.0[index].1)
    }

    /// Returns the value of a key for modification.
    pub fn get_mut(&mut self, key: K) -> Option<&mut V> {
        self.search(key).ok().map(|index| &mut self.0[index].1)
    }

    /// Whether there is such a key.
    pub fn contains(&self, key: K) -> bool {
        self.search(key).is_ok()
    }

    /// Sets a key's value, whether it has one or not.
    pub fn insert(&mut self, key: K, value: V) {
        match self.search(key) {
            Ok(index) => self.0[index].1 = value,
            Err(index) => self.0.insert(index, (key, value)),
        }
    }

    /// Returns the value of a key, after inserting `value` if the key is missing.
    pub fn or_insert(&mut self, key: K, value: V) -> &mut V {
        let index = self.search(key).unwrap_or_else(|index| {
            self.0.insert(index, (key, value));
            index
        });
        &mut self.0[index].1
    }

    /// Removes a key.
    pub fn remove(&mut self, key: K) -> Option<V> {
        let index = self.search(key).ok()?;
        Some(self.0.remove(index).1)
    }

    /// Removes all keys.
    pub(crate) fn clear(&mut self) {
        self.0.clear();
    }

    /// How many keys there are.
    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    /// Whether there are no keys.
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The values in the order of their keys, to change them.
    pub fn values_mut(&mut self) -> impl Iterator<Item = &mut V> {
        self.0.iter_mut().map(|(_, value)| value)
    }

    /// The keys and their values, in order.
    pub fn iter(&self) -> impl Iterator<Item = (K, &V)> {
        self.0.iter().map(|(key, value)| (*key, value))
    }

    /// The index of a key, or the one at which it would be inserted.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    fn search(&self, key: K) -> Result<usize, usize> {
        let binary_search = || self.0.binary_search_by(|(other, _)| other.cmp(&key));
        // The fast paths below are compiled once for each map type, which is too much code for the web build (feature `parts`).
        if cfg!(feature = "parts") {
            return binary_search();
        }
        // In a short list, testing for equality is quicker than ordering.
        if self.0.len() <= 4
            && let Some(index) = self.0.iter().position(|(other, _)| *other == key)
        {
            return Ok(index);
        }
        match self.0.last().map(|(last, _)| last.cmp(&key)) {
            Some(Ordering::Greater) => binary_search(),
            Some(Ordering::Equal) => Ok(self.0.len() - 1),
            _ => Err(self.0.len()),
        }
    }
}

impl<K, V> Default for SortedMap<K, V> {
    fn default() -> Self {
        SortedMap(Vec::new())
    }
}

/// Sorts by a key. Items with the same key keep their order. The key is always a pair of numbers, so that all callers share one
/// compiled sort.
pub fn sort_by_key<T>(items: &mut Vec<T>, key: impl Fn(&T) -> (u64, u64)) {
    let keys = items
        .iter()
        .enumerate()
        .map(|(index, item)| (key(item), index));
    let order = sorted(keys.collect());
    let mut unsorted: Vec<Option<T>> = items.drain(..).map(Some).collect();
    items.extend(
        order
            .into_iter()
            .filter_map(|(_, index)| unsorted[index].take()),
    );
}

/// Not generic, so that the sort is compiled only once.
fn sorted(mut order: Vec<((u64, u64), usize)>) -> Vec<((u64, u64), usize)> {
    order.sort_unstable();
    order
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    #[test]
    fn is_the_map_of_the_standard_library() {
        let (mut ordered, mut map) = (SortedMap::default(), BTreeMap::new());
        let mut number = 1_u32;
        for step in 0..5_000 {
            number = number.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            let key = (number >> 24) % 40;
            match (number >> 16) % 4 {
                0 => {
                    ordered.insert(key, step);
                    map.insert(key, step);
                }
                1 => assert_eq!(ordered.or_insert(key, step), map.entry(key).or_insert(step)),
                2 => assert_eq!(ordered.remove(key), map.remove(&key)),
                _ => assert_eq!(ordered.get_mut(key), map.get_mut(&key)),
            }
            assert_eq!(ordered.get(key), map.get(&key));
            assert_eq!(ordered.contains(key), map.contains_key(&key));
            assert_eq!(ordered.len(), map.len());
            assert!(
                ordered
                    .iter()
                    .eq(map.iter().map(|(key, value)| (*key, value)))
            );
        }
    }

    #[test]
    fn equal_keys_keep_their_order() {
        let mut items = vec![(2, 'a'), (1, 'b'), (2, 'c'), (0, 'd'), (1, 'e')];
        sort_by_key(&mut items, |(key, _)| (0, *key));
        assert_eq!(items, [(0, 'd'), (1, 'b'), (1, 'e'), (2, 'a'), (2, 'c')]);
    }
}
