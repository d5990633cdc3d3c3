//! The symmetry group: the permutations of processes under which the model behaves the same.
//!
//! Suppose that the followers B and C are interchangeable. Then these two states form one *orbit*, because the
//! permutation that exchanges B and C turns each into the other:
//!
//! ```text
//! A has x=1   B has x=1   C has x=0   in flight: A -> C
//! A has x=1   B has x=0   C has x=1   in flight: A -> B
//! ```
//!
//! The search stores and expands only one state of each orbit, its *representative*.
//!
//! **Symmetry is discovered, not declared.** Too much can depend on a replica's number: who leads first, who wins a
//! tie, whom a coordinator asks. A wrong declaration would silently hide counterexamples. So the search optimistically
//! assumes that all processes of one role are interchangeable. Whenever it computes a local transition, it also
//! computes the permuted ones and compares the results. A mismatch yields an [asymmetric pair](Symmetry::asymmetry),
//! and the search restarts with a smaller group.
//!
//! **No protocol has to know how to rename its state.** The same comparison fills the tables that permute interned ids:
//! if `s` leads to `t`, and the image of `s` leads to `u`, then `u` is the image of `t`. A second, different image of
//! `t` is a mismatch.
//!
//! **Why it is sound.** If a search ends without a mismatch, every permutation maps the initial state to itself,
//! commutes with every transition that was taken, and preserves the verdict on every history. By induction, all states
//! of an orbit are reachable at the same depth and have the same verdict. One thing is assumed and not checked: that a
//! protocol's hints about obsolete messages (`Replica::ignores`, `Replica::asks_in_vain`) treat permuted states alike.
//!
//! **Orbits are counted in full.** The size of an orbit is the number of permutations divided by the number of those
//! that leave its representative unchanged (the orbit-stabiliser theorem). The search adds up these sizes, so it reports
//! as many states as a search without reduction would.

/// Two processes, by their indexes in the state vector. The lower index comes first.
pub type ProcessPair = (u8, u8);

/// The index of the permutation that changes nothing.
pub const IDENTITY: usize = 0;

/// The largest size of the group: 5!, enough for five interchangeable replicas.
///
/// With `n` permutations, a new local transition costs `n` executions and about `n²` comparisons. Also, the index of a
/// permutation and the size of an orbit are stored in a byte, and 6! would not fit.
const PERMUTATIONS_MAX: usize = 120;

/// Marks an image that has not been recorded yet.
const UNKNOWN: u32 = u32::MAX;

/// A group of permutations, and how each of them maps interned ids. A permutation is named by its index.
#[derive(Debug)]
pub struct Symmetry {
    /// `permutations[permutation][process]` is the process that `process` is mapped to.
    permutations: Vec<Vec<u8>>,
    /// The inverse of each permutation, in the same layout.
    inverses: Vec<Vec<u8>>,
    /// `compositions[second][first]` is the permutation that applies `first` and then `second`.
    compositions: Vec<Vec<u8>>,
    /// One table for each [`IdKind`], with a row for each id and a column for each permutation.
    id_images: [Vec<u32>; 5],
    asymmetry: Option<ProcessPair>,
}

/// The interner that an id belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IdKind {
    NodeState,
    ClientState,
    Message,
    Observations,
    History,
}

impl Symmetry {
    /// The group that permutes processes with the same role, except for the `asymmetric` pairs.
    pub fn new(roles: &[u8], asymmetric: &[ProcessPair]) -> Self {
        let permutations = generate_group(roles, asymmetric);
        Symmetry {
            inverses: permutations.iter().map(|images| invert(images)).collect(),
            compositions: composition_table(&permutations),
            permutations,
            id_images: Default::default(),
            asymmetry: None,
        }
    }

    /// How many permutations are in use, including the identity.
    pub fn permutation_count(&self) -> usize {
        match self.asymmetry {
            None => self.permutations.len(),
            // The tables are no longer reliable, and the search is about to restart.
            Some(_) => 1,
        }
    }

    /// The first two processes that turned out not to be interchangeable.
    pub fn asymmetry(&self) -> Option<ProcessPair> {
        self.asymmetry
    }

    /// The process that a permutation maps `process` to.
    pub fn image(&self, permutation: usize, process: usize) -> usize {
        self.permutations[permutation][process].into()
    }

    /// The process that a permutation maps to `process`.
    pub fn preimage(&self, permutation: usize, process: usize) -> usize {
        self.inverses[permutation][process].into()
    }

    /// The id that a permutation maps `id` to. It must have been [recorded](Self::record_image).
    pub fn permute_id(&self, kind: IdKind, permutation: usize, id: u32) -> u32 {
        if permutation == IDENTITY {
            return id;
        }
        self.id_images[kind as usize][id as usize * self.permutations.len() + permutation]
    }

    /// The permutation that applies `first` and then `second`.
    pub fn compose(&self, first: usize, second: usize) -> usize {
        self.compositions[second][first].into()
    }

    /// Records that a permutation maps `id` to `image`. If another image is known already, that refutes the permutation.
    pub fn record_image(&mut self, kind: IdKind, permutation: usize, id: u32, image: u32) {
        let (table, columns) = (&mut self.id_images[kind as usize], self.permutations.len());
        let index = id as usize * columns + permutation;
        if table.len() <= index {
            table.resize((id as usize + 1) * columns, UNKNOWN);
        }
        let known = std::mem::replace(&mut table[index], image);
        if known != UNKNOWN && known != image {
            self.refute(permutation);
        }
    }

    /// Records that a permutation is not a symmetry, and blames the first process that it moves and that process's image.
    pub fn refute(&mut self, permutation: usize) {
        let first_moved = moved_processes(&self.permutations[permutation]).next();
        self.asymmetry = self.asymmetry.or(first_moved);
    }

    /// The memory use in bytes.
    pub fn bytes(&self) -> usize {
        let ids = self.id_images.iter().map(Vec::capacity).sum::<usize>();
        ids * size_of::<u32>()
    }
}

/// Divides the processes into classes of interchangeable ones, and returns all permutations within those classes.
///
/// A process that would make the group too large gets a class of its own. That costs reduction, but not soundness.
fn generate_group(roles: &[u8], asymmetric: &[ProcessPair]) -> Vec<Vec<u8>> {
    let mut classes: Vec<Vec<u8>> = Vec::new();
    let mut permutations = vec![(0..roles.len() as u8).collect::<Vec<u8>>()];
    for (process, role) in (0_u8..).zip(roles) {
        let is_interchangeable = |other: &u8| {
            roles[usize::from(*other)] == *role && !asymmetric.contains(&(*other, process))
        };
        let fits =
            |class: &usize| permutations.len() * (classes[*class].len() + 1) <= PERMUTATIONS_MAX;
        let class = (classes.iter()).position(|class| class.iter().all(is_interchangeable));
        match class.filter(fits) {
            Some(class) => {
                let subgroup = permutations.clone();
                for other in &classes[class] {
                    permutations.extend(subgroup.iter().cloned().map(|mut permutation| {
                        permutation.swap(usize::from(*other), usize::from(process));
                        permutation
                    }));
                }
                classes[class].push(process);
            }
            None => classes.push(vec![process]),
        }
    }
    // Transpositions are checked first, because a mismatch under one of them shows exactly which pair is to blame.
    permutations.sort_by_key(|permutation| moved_processes(permutation).count());
    permutations
}

/// Each process that a permutation moves, with its image.
fn moved_processes(permutation: &[u8]) -> impl Iterator<Item = (u8, u8)> {
    let pairs = (0_u8..).zip(permutation.iter().copied());
    pairs.filter(|(process, image)| process != image)
}

fn invert(permutation: &[u8]) -> Vec<u8> {
    let mut inverse = vec![0; permutation.len()];
    for (process, image) in (0_u8..).zip(permutation) {
        inverse[usize::from(*image)] = process;
    }
    inverse
}

fn composition_table(permutations: &[Vec<u8>]) -> Vec<Vec<u8>> {
    let compose = |first: &[u8], second: &[u8]| {
        let composed = Vec::from_iter(first.iter().map(|image| second[usize::from(*image)]));
        let index = permutations.iter().position(|other| *other == composed);
        index.expect("a group is closed under composition") as u8
    };
    let row = |second: &Vec<u8>| {
        permutations
            .iter()
            .map(|first| compose(first, second))
            .collect()
    };
    permutations.iter().map(row).collect()
}
