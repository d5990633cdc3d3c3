//! Checks a session guarantee on one key whose order of versions is not given, and has to be derived.
//!
//! The pairs of versions whose order is certain are edges, and so is what the guarantee asks for. An order with all
//! of them exists unless they form a cycle.
//!
//! A [`Mention`] is a value that a session read or wrote. If values repeat, several versions are *candidates* for one mention.
//! A *version* is a value that a write installed, or the initial value.
//! A guarantee compares an *earlier* version that a session knew with a *later* one that it then read or wrote.
//! An order or a verdict is *open* if the history allows both answers. `Steps` is the remaining budget of work.

use crate::check::lists::Lists;
use crate::check::sessions::cycles::Graph;
use crate::check::sessions::{Guarantee, KeyVerdict, Known, Mention, sessions, swapped};
use crate::{Operation, Steps, ValueId};

/// How many pairs of versions are compared at most for one pair of operations.
const COMPARED_MAX: usize = 64;

/// If the verdict is already open, only this many of the versions that a session had read are compared with what it
/// writes.
const RECENT_MAX: usize = 16;

/// A version that a session knew, with the likeliest candidate for it.
type KnownVersion = (Mention, Option<Version>);

/// A version: the initial one, or the one that a write installed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Version {
    Initial,
    Of(usize),
}

impl Version {
    /// The version's node in the graph.
    fn node(self) -> usize {
        match self {
            Version::Initial => 0,
            Version::Of(index) => index + 1,
        }
    }
}

/// Judges the operations on a key.
pub(super) fn judge(
    operations: &[Operation],
    initial: ValueId,
    guarantee: Guarantee,
    steps: &mut Steps,
) -> KeyVerdict {
    let versions = Versions::new(operations, initial);
    let sessions = sessions(operations, |index| {
        versions.is_installed(index) != Some(false)
    });
    let mut graph = versions.graph();
    // There may be no order at all, for example if two swaps found what the other one wrote.
    let has_an_order = !graph.has_cycle();
    let mut verdict = KeyVerdict::Untested;
    for session in &sessions {
        let mut known = Known::default();
        // The graph's node that stands for all versions that the session knew.
        let mut past: Option<usize> = None;
        // The version that the session learnt last.
        let mut last: Option<KnownVersion> = None;
        // All versions that the session knew. Only for writes follow reads.
        let mut recent: Vec<KnownVersion> = Vec::new();
        for mention in session {
            // First takes in the earlier versions whose operations have returned since the previous mention.
            for before in known.before(mention).to_vec() {
                let earlier = (before, versions.likeliest(&before));
                last = Some(earlier);
                if guarantee == Guarantee::WritesFollowReads {
                    recent.push(earlier);
                }
                if let Some(version) = versions.unique_version(&before) {
                    let known_node = graph.node();
                    graph.edge(version.node(), known_node, Some(before.operation));
                    // Read your writes is only about the last write. For the others, the new node includes the previous past.
                    if guarantee != Guarantee::ReadYourWrites
                        && let Some(past) = past
                    {
                        graph.edge(past, known_node, None);
                    }
                    past = Some(known_node);
                } else if guarantee == Guarantee::ReadYourWrites {
                    past = None;
                }
            }
            // Then compares them with this mention, if it is of the kind (read or write) that the guarantee has as the later one.
            let is_later_kind = mention.wrote == guarantee.ends_with_write();
            if is_later_kind {
                let earlier = match guarantee {
                    // Once the verdict is open, only the latest ones can still change it.
                    Guarantee::WritesFollowReads if verdict == KeyVerdict::Unknown => {
                        &recent[recent.len().saturating_sub(RECENT_MAX)..]
                    }
                    Guarantee::WritesFollowReads => recent.as_slice(),
                    _ => last.as_slice(),
                };
                let took_effect =
                    !mention.wrote || versions.is_installed(mention.operation) == Some(true);
                let current = versions.likeliest(mention);
                for (before, likeliest) in earlier {
                    let is_open =
                        !has_an_order || !took_effect || versions.is_open(*likeliest, current);
                    if is_open || !steps.spend(1) {
                        verdict = KeyVerdict::Unknown;
                        continue;
                    }
                    match versions.compare(before, mention) {
                        Compared::Before if verdict == KeyVerdict::Untested => {
                            verdict = KeyVerdict::Yes
                        }
                        Compared::Before => {}
                        Compared::After(mut proof) => {
                            proof.extend([before.operation, mention.operation]);
                            return KeyVerdict::No(proof);
                        }
                        Compared::Open => verdict = KeyVerdict::Unknown,
                    }
                }
                if took_effect
                    && let Some(past) = past
                    && let Some(version) = versions.unique_version(mention)
                {
                    graph.edge(past, version.node(), Some(mention.operation));
                }
            }
            // A mention of the earlier kind becomes known once its operation has returned.
            let is_earlier_kind = mention.wrote == guarantee.starts_from_write();
            if is_earlier_kind {
                known.open.push(*mention);
            }
        }
    }
    // The operations that prove a cycle: the writes of its versions (node n is the write n - 1), and the reasons of its edges.
    let operations_of = |path: &[(usize, Option<usize>)]| {
        let writes = path
            .iter()
            .filter(|(node, _)| (1..=operations.len()).contains(node));
        let writes = writes.flat_map(|(node, _)| versions.evidence(node - 1));
        writes
            .chain(path.iter().filter_map(|(_, reason)| *reason))
            .collect()
    };
    // No single pair was in the wrong order, but the open pairs together may form a cycle.
    match verdict {
        KeyVerdict::Unknown if has_an_order => graph
            .cycle(steps, &operations_of)
            .map_or(verdict, KeyVerdict::No),
        verdict => verdict,
    }
}

/// How two mentioned versions are ordered.
enum Compared {
    /// In every order, the first is not later.
    Before,
    /// In every order, the first is later. These operations show it.
    After(Vec<usize>),
    /// The answer depends on the order.
    Open,
}

/// The versions of a key.
struct Versions<'a> {
    operations: &'a [Operation],
    initial: ValueId,
    /// For each operation, another one that certainly saw what it wrote.
    seen_by: Vec<Option<usize>>,
    /// For each operation, whether somebody may have seen what it wrote.
    may_be_seen: Vec<bool>,
    /// For each version, with the initial one at 0: its preorder number in the tree of [`Self::number_tree`], and the end of
    /// its subtree, whose versions certainly come after it.
    subtrees: Vec<(usize, usize)>,
    /// Each written value, with an operation that may have written it.
    writers: Vec<(ValueId, usize)>,
    /// For each operation, its possible writers: the first index in `writers`, and how many there are. These wrote what it saw,
    /// and began before it ended.
    seen: Vec<(u32, u32)>,
}

impl<'a> Versions<'a> {
    fn new(operations: &'a [Operation], initial: ValueId) -> Self {
        let mut by_value: Vec<(ValueId, usize)> = operations
            .iter()
            .enumerate()
            .filter_map(|(index, operation)| Some((operation.wrote()?, index)))
            .collect();
        by_value.sort_unstable();
        let seen = operations.iter().map(|operation| {
            let Some(value) = operation.saw() else {
                return (0, 0);
            };
            let ends = operation.ends.unwrap_or(u32::MAX);
            let from = by_value.partition_point(|writer| writer.0 < value);
            let count = by_value[from..].partition_point(|(other, writer)| {
                *other == value && operations[*writer].begins <= ends
            });
            (from as u32, count as u32)
        });
        let seen = seen.collect();
        let mut versions = Versions {
            operations,
            initial,
            seen_by: vec![None; operations.len()],
            may_be_seen: vec![false; operations.len()],
            subtrees: Vec::new(),
            writers: by_value,
            seen,
        };
        // By the index of a value's first writer: how many of its writers may have been seen.
        let mut seen_counts = vec![0; versions.writers.len()];
        for (reader, operation) in operations.iter().enumerate() {
            let Some(value) = operation.saw() else {
                continue;
            };
            match versions.source(reader, value) {
                Some(Version::Of(writer)) => {
                    versions.seen_by[writer].get_or_insert(reader);
                }
                Some(Version::Initial) => {}
                None => {
                    let (first, count) = versions.seen[reader];
                    if count > 0 {
                        seen_counts[first as usize] =
                            seen_counts[first as usize].max(count as usize);
                    }
                }
            }
        }
        for (first, count) in seen_counts.into_iter().enumerate() {
            for (_, writer) in &versions.writers[first..first + count] {
                versions.may_be_seen[*writer] = true;
            }
        }
        versions.subtrees = versions.number_tree();
        versions
    }

    /// The versions as a tree: the parent of a swap is the version that it found, and the parent of every other
    /// write is the initial value. Swaps that form a cycle are left out. Returns the number of each node, and
    /// one more than the last number below it.
    fn number_tree(&self) -> Vec<(usize, usize)> {
        let nodes = self.operations.len() + 1;
        let mut children: Vec<(usize, u32)> = Vec::new();
        for (index, operation) in self.operations.iter().enumerate() {
            if operation.wrote().is_none() {
                continue;
            }
            let from = swapped(operation).and_then(|from| self.source(index, from));
            let parent = match from {
                Some(Version::Of(from)) => from + 1,
                _ => 0,
            };
            children.push((parent, index as u32 + 1));
        }
        let children = Lists::new(nodes, children.iter().copied());
        let mut numbers = vec![(usize::MAX, 0); nodes];
        let (mut next, mut path) = (0, vec![(0, 0)]);
        while let Some((node, child)) = path.pop() {
            if child == 0 {
                numbers[node].0 = next;
                next += 1;
            }
            match children.get(node).get(child) {
                Some(below) => path.extend([(node, child + 1), (*below as usize, 0)]),
                None => numbers[node].1 = next,
            }
        }
        numbers
    }

    /// The version that an operation saw, if there is only one candidate.
    fn source(&self, reader: usize, value: ValueId) -> Option<Version> {
        let mut sources = self.sources(reader, value);
        let first = sources.next()?;
        sources.next().is_none().then_some(first)
    }

    /// The versions that an operation may have seen.
    fn sources(&self, reader: usize, value: ValueId) -> impl DoubleEndedIterator<Item = Version> {
        let first = (value == self.initial).then_some(Version::Initial);
        let (from, count) = self.seen[reader];
        let writers = self.writers[from as usize..(from + count) as usize]
            .iter()
            .map(|(_, writer)| *writer);
        let others = writers.filter(move |writer| *writer != reader);
        first.into_iter().chain(others.map(Version::Of))
    }

    fn candidates(&self, mention: &Mention) -> Vec<Version> {
        if mention.wrote {
            vec![Version::Of(mention.operation)]
        } else {
            (self.sources(mention.operation, mention.value))
                .take(COMPARED_MAX + 1)
                .collect()
        }
    }

    /// The latest version that may be mentioned.
    fn likeliest(&self, mention: &Mention) -> Option<Version> {
        if mention.wrote {
            Some(Version::Of(mention.operation))
        } else {
            self.sources(mention.operation, mention.value).next_back()
        }
    }

    /// Whether the order of two candidates is not certain. This is quick to check, and if so, the others don't
    /// matter.
    fn is_open(&self, before: Option<Version>, then: Option<Version>) -> bool {
        before.zip(then).is_none_or(|(op, other)| {
            op != other && !self.is_forced(op, other) && !self.is_forced(other, op)
        })
    }

    /// The version that is mentioned, if there is only one candidate.
    fn unique_version(&self, mention: &Mention) -> Option<Version> {
        if mention.wrote {
            Some(Version::Of(mention.operation))
        } else {
            self.source(mention.operation, mention.value)
        }
    }

    /// Whether the first version comes before the second in every order.
    fn is_forced(&self, earlier: Version, later: Version) -> bool {
        let number = |version: Version| match version {
            Version::Initial => self.subtrees[0],
            Version::Of(later_number) => self.subtrees[later_number + 1],
        };
        let ((from, end), (later_number, _)) = (number(earlier), number(later));
        earlier != later && from < later_number && later_number < end
    }

    /// Whether a write took effect; `None` if that is not known.
    fn is_installed(&self, index: usize) -> Option<bool> {
        match (self.operations[index].ends, self.seen_by[index]) {
            (None, None) => (!self.may_be_seen[index]).then_some(false),
            _ => Some(true),
        }
    }

    /// A write, and if its outcome is unknown, an operation that saw it.
    fn evidence(&self, index: usize) -> Vec<usize> {
        let has_returned = self.operations[index].ends.is_some();
        let reader = if has_returned {
            None
        } else {
            self.seen_by[index]
        };
        reader.into_iter().chain([index]).collect()
    }

    fn compare(&self, before: &Mention, then: &Mention) -> Compared {
        let (befores, thens) = (self.candidates(before), self.candidates(then));
        if befores.is_empty() || thens.is_empty() || befores.len() * thens.len() > COMPARED_MAX {
            return Compared::Open;
        }
        let all = |holds: &dyn Fn(Version, Version) -> bool| {
            befores.iter().all(|a| thens.iter().all(|b| holds(*a, *b)))
        };
        if all(&|a, b| a == b || self.is_forced(a, b)) {
            return Compared::Before;
        }
        if all(&|a, b| a != b && self.is_forced(b, a)) {
            let evidence_of = |version: &Version| match version {
                Version::Initial => Vec::new(),
                Version::Of(index) => self.evidence(*index),
            };
            return Compared::After(befores.iter().chain(&thens).flat_map(evidence_of).collect());
        }
        Compared::Open
    }

    /// A graph with all versions and the edges that are certain.
    fn graph(&self) -> Graph {
        let mut graph = Graph::new(self.operations.len() + 1);
        for (index, operation) in self.operations.iter().enumerate() {
            if operation.wrote().is_none() {
                continue;
            }
            let node = Version::Of(index).node();
            graph.edge(Version::Initial.node(), node, None);
            if let Some(from) = swapped(operation).and_then(|from| self.source(index, from)) {
                graph.edge(from.node(), node, Some(index));
            }
        }
        graph
    }
}
