//! Gives dense numbers to the names, values and times of a history.

/// Names, numbered in the order in which they first appeared. The list is sorted, to find them quickly.
#[derive(Default)]
pub(super) struct Names {
    names: Vec<(String, u32)>,
}

impl Names {
    /// The number of a name. A new name gets the next number.
    pub(super) fn id(&mut self, name: String) -> u32 {
        match self.names.binary_search_by(|(other, _)| other.cmp(&name)) {
            Ok(found) => self.names[found].1,
            Err(missing) => {
                let index = u32::try_from(self.names.len()).unwrap_or(u32::MAX);
                self.names.insert(missing, (name, index));
                index
            }
        }
    }

    pub(super) fn len(&self) -> usize {
        self.names.len()
    }

    pub(super) fn into_names(mut self) -> Vec<String> {
        self.names.sort_unstable_by_key(|(_, index)| *index);
        self.names.into_iter().map(|(name, _)| name).collect()
    }
}

/// Returns each item's rank among the distinct items, and for each rank the index of an item that has it. For `[30, 10, 30]`
/// that is `([1, 0, 1], [1, 0])`.
pub(super) fn ranks<T: Ord>(items: &[T]) -> (Vec<u32>, Vec<u32>) {
    let indices = 0..u32::try_from(items.len()).unwrap_or(u32::MAX);
    let mut sorted: Vec<u32> = indices.collect();
    // The items are often a file's times, which are nearly in order. That makes the stable sort fast.
    sorted.sort_by(|a, b| items[*a as usize].cmp(&items[*b as usize]));
    let mut numbers = vec![0; items.len()];
    let mut distinct: Vec<u32> = Vec::new();
    for index in sorted {
        let item = &items[index as usize];
        if distinct
            .last()
            .is_none_or(|last| items[*last as usize] != *item)
        {
            distinct.push(index);
        }
        numbers[index as usize] = distinct.len() as u32 - 1;
    }
    (numbers, distinct)
}
