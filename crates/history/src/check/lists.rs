//! Many short lists in one block of memory.

/// Lists, found by their number.
pub(crate) struct Lists<T> {
    /// Where each list begins, and where the last one ends.
    begins: Vec<u32>,
    items: Vec<T>,
}

impl<T: Copy + Default> Lists<T> {
    /// Makes `count` lists. Each item comes with the number of its list.
    pub(crate) fn of(count: usize, pairs: impl Iterator<Item = (usize, T)> + Clone) -> Self {
        let mut begins = vec![0_u32; count + 1];
        for (list, _) in pairs.clone() {
            begins[list] += 1;
        }
        let mut end = 0;
        for begin in &mut begins {
            end += *begin;
            *begin = end;
        }
        let mut items = vec![T::default(); end as usize];
        // This fills each list from its end, so each one is reversed afterwards.
        for (list, item) in pairs {
            begins[list] -= 1;
            items[begins[list] as usize] = item;
        }
        let lists = begins.windows(2);
        lists.for_each(|list| items[list[0] as usize..list[1] as usize].reverse());
        Self { begins, items }
    }

    /// The items of a list.
    pub(crate) fn get(&self, list: usize) -> &[T] {
        &self.items[self.begins[list] as usize..self.begins[list + 1] as usize]
    }
}
