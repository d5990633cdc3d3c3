//! Names that are numbered in the order of their first mention.

/// The names, and an index that finds one among thousands. A scenario may mention so many texts that comparing each
/// with all others would take seconds.
#[derive(Default)]
pub(crate) struct Numbered {
    names: Vec<String>,
    /// The numbers, in the order of their names.
    sorted: Vec<u16>,
}

impl Numbered {
    /// The number of a name. A new name gets the next number. Returns `None` if there are `most` names already.
    pub fn number(&mut self, name: &str, most: usize) -> Option<u16> {
        let named = |number: &u16| self.names[usize::from(*number)].as_str().cmp(name);
        let place = match self.sorted.binary_search_by(named) {
            Ok(place) => return Some(self.sorted[place]),
            Err(place) => place,
        };
        let number = u16::try_from(self.names.len()).ok();
        let number = number.filter(|number| usize::from(*number) < most)?;
        self.sorted.insert(place, number);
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
        let mut numbered = Numbered::default();
        let mentioned = ["m", "z", "a", "m", "b", "a", "z"];
        let numbers = mentioned.map(|name| numbered.number(name, 4));
        assert_eq!(numbers, [0, 1, 2, 0, 3, 2, 1].map(Some));
        assert_eq!(numbered.number("c", 4), None);
        assert_eq!(numbered.number("b", 4), Some(3));
        assert_eq!(numbered.into_names(), ["m", "z", "a", "b"]);
    }
}
