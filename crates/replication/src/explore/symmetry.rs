//! Places that are interchangeable: replicas, managers or clients that could swap their names, and everything
//! would go on as before. States that differ only by such names are twins, and the search visits one of them.
//!
//! No rule says which places are interchangeable, because too much may depend on a replica's number: who leads
//! first, who wins a tie, whom a coordinator asks. Instead, the search begins as if all places of a kind were.
//! Whenever it computes what a part does, it also computes what the part's twins do, and compares. If they
//! differ, two places are [apart](Symmetry::apart), and the search begins again. So what it has visited in the end
//! proves that the names make no difference.

/// Two places that are not interchangeable, by their indexes in a state.
pub type DistinctPlaces = (u8, u8);

/// The largest number of [swaps](Symmetry::len). It fits in a byte.
const MOST: usize = 120;

/// The ways to swap names, and what each of them makes of the numbers in a state.
#[derive(Debug)]
pub struct Symmetry {
    /// By swap and place: the place whose name it gets. The first swap changes nothing.
    to: Vec<Vec<u8>>,
    /// By swap and place: the place that gets its name.
    from: Vec<Vec<u8>>,
    /// By two swaps: the swap that does the second one first, and then the first one.
    after: Vec<Vec<u8>>,
    tables: [Vec<u32>; 5],
    apart: Option<DistinctPlaces>,
}

/// What a number stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NumberKind {
    Machine,
    Session,
    Letter,
    News,
    Ledger,
}

/// A twin that is not known yet.
const NONE: u32 = u32::MAX;

impl Symmetry {
    /// The swaps of places that have the same kind and are not apart.
    pub fn new(kinds: &[u8], apart: &[DistinctPlaces]) -> Self {
        let mut groups: Vec<Vec<u8>> = Vec::new();
        let mut to = vec![(0..kinds.len() as u8).collect::<Vec<u8>>()];
        for (place, kind) in (0_u8..).zip(kinds) {
            let fits = |other: &u8| {
                kinds[usize::from(*other)] == *kind && !apart.contains(&(*other, place))
            };
            let group = groups.iter().position(|group| group.iter().all(fits));
            match group.filter(|group| to.len() * (groups[*group].len() + 1) <= MOST) {
                Some(group) => {
                    let before = to.clone();
                    for other in &groups[group] {
                        to.extend(before.iter().cloned().map(|mut swap| {
                            swap.swap(usize::from(*other), usize::from(place));
                            swap
                        }));
                    }
                    groups[group].push(place);
                }
                None => groups.push(vec![place]),
            }
        }
        // Swaps of two places come first, so that a difference is found for two of them.
        to.sort_by_key(|swap| {
            let moved = (0_u8..).zip(swap).filter(|(place, to)| place != *to);
            moved.count()
        });
        let from = to.iter().map(|swap| {
            let mut from = vec![0; swap.len()];
            (0_u8..)
                .zip(swap)
                .for_each(|(place, to)| from[usize::from(*to)] = place);
            from
        });
        let after = to.iter().map(|second| {
            let both = |first: &Vec<u8>| {
                let places = first.iter().map(|place| second[usize::from(*place)]);
                let both: Vec<u8> = places.collect();
                to.iter().position(|swap| *swap == both).unwrap_or(0) as u8
            };
            to.iter().map(both).collect()
        });
        Symmetry {
            from: from.collect(),
            after: after.collect(),
            to,
            tables: Default::default(),
            apart: None,
        }
    }

    /// How many swaps there are, with the one that changes nothing.
    pub fn len(&self) -> usize {
        match self.apart {
            None => self.to.len(),
            // The search begins again, so it is not worth more work.
            Some(_) => 1,
        }
    }

    /// Two places that turned out not to be interchangeable.
    pub fn apart(&self) -> Option<DistinctPlaces> {
        self.apart
    }

    /// The place whose name a place gets.
    pub fn to(&self, swap: usize, place: usize) -> usize {
        self.to[swap][place].into()
    }

    /// The place that gets the name of a place.
    pub fn from(&self, swap: usize, place: usize) -> usize {
        self.from[swap][place].into()
    }

    /// What a number becomes.
    pub fn get(&self, of: NumberKind, swap: usize, number: u32) -> u32 {
        match swap {
            0 => number,
            _ => self.tables[of as usize][number as usize * self.to.len() + swap],
        }
    }

    /// The swap that does `first`, and then `second`.
    pub fn both(&self, first: usize, second: usize) -> usize {
        self.after[second][first].into()
    }

    /// Notes what a number becomes. It must always become the same one.
    pub fn learn(&mut self, of: NumberKind, swap: usize, one: u32, other: u32) {
        let (table, swaps) = (&mut self.tables[of as usize], self.to.len());
        let at = one as usize * swaps + swap;
        if table.len() <= at {
            table.resize((one as usize + 1) * swaps, NONE);
        }
        let known = std::mem::replace(&mut table[at], other);
        if known != NONE && known != other {
            self.differ(swap);
        }
    }

    /// Notes that a swap makes a difference.
    pub fn differ(&mut self, swap: usize) {
        let mut moved = (0_u8..).zip(&self.to[swap]);
        let moved = moved.find(|(place, to)| place != *to);
        let moved = moved.map(|(place, to)| (place, *to));
        self.apart = self.apart.or(moved);
    }

    /// Its memory use in bytes.
    pub fn bytes(&self) -> usize {
        let words = self.tables.iter().map(Vec::capacity).sum::<usize>();
        words * size_of::<u32>()
    }
}
