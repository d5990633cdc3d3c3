//! A string interner: numbers names in the order of their first mention.

/// The names, and an index that finds one among thousands. A scenario may mention so many texts that comparing each
/// with all others would take seconds.
#[derive(Default)]
pub(crate) struct Interner {
    names: Vec<String>,
    /// Indexes into `names`, sorted by name for binary search.
    sorted: Vec<u16>,
}

impl Interner {
    /// Returns the number of a name. A new name gets the next number, or `None` if there are `max_names` already.
    pub fn intern(&mut self, name: &str, max_names: usize) -> Option<u16> {
        let compare = |number: &u16| self.names[usize::from(*number)].as_str().cmp(name);
        let index = match self.sorted.binary_search_by(compare) {
            Ok(index) => return Some(self.sorted[index]),
            Err(index) => index,
        };
        let number = u16::try_from(self.names.len()).ok();
        let number = number.filter(|number| usize::from(*number) < max_names)?;
        self.sorted.insert(index, number);
        self.names.push(name.to_owned());
        Some(number)
    }

    /// The names, by their numbers.
    pub fn into_names(self) -> Vec<String> {
        self.names
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_name_has_one_number_whatever_their_order() {
        let mut interner = Interner::default();
        let mentioned = ["m", "z", "a", "m", "b", "a", "z"];
        let numbers = mentioned.map(|name| interner.intern(name, 4));
        assert_eq!(numbers, [0, 1, 2, 0, 3, 2, 1].map(Some));
        assert_eq!(interner.intern("c", 4), None);
        assert_eq!(interner.intern("b", 4), Some(3));
        assert_eq!(interner.into_names(), ["m", "z", "a", "b"]);
    }
}
