//! Many short lists in one block of memory, such as the adjacency lists of a graph.

/// Lists, found by their number.
pub(crate) struct Lists<T> {
    /// Where each list begins, and where the last one ends.
    offsets: Vec<u32>,
    items: Vec<T>,
}

impl<T: Copy + Default> Lists<T> {
    /// Makes `count` lists. Each item comes with the number of its list.
    pub(crate) fn new(count: usize, pairs: impl Iterator<Item = (usize, T)> + Clone) -> Self {
        // A counting sort: `offsets` first has the length of each list, then its end, and after the filling its beginning.
        let mut offsets = vec![0_u32; count + 1];
        for (list, _) in pairs.clone() {
            offsets[list] += 1;
        }
        let mut end = 0;
        for offset in &mut offsets {
            end += *offset;
            *offset = end;
        }
        let mut items = vec![T::default(); end as usize];
        // This fills each list from its end, so each one is reversed afterwards.
        for (list, item) in pairs {
            offsets[list] -= 1;
            items[offsets[list] as usize] = item;
        }
        for &[start, end] in offsets.array_windows() {
            items[start as usize..end as usize].reverse();
        }
        Self { offsets, items }
    }

    /// The items of a list.
    pub(crate) fn get(&self, list: usize) -> &[T] {
        &self.items[self.offsets[list] as usize..self.offsets[list + 1] as usize]
    }
}
