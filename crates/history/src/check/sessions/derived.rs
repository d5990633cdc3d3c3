//! Session guarantees if the order of the versions has to be derived.
//!
//! The pairs of versions whose order is certain are edges, and so is what the guarantee asks for. An order with all
//! of them exists unless they form a circle.

use crate::check::lists::Lists;
use crate::check::sessions::circles::Graph;
use crate::check::sessions::{Guarantee, Judged, Known, Mention, sessions, swapped};
use crate::{Operation, Steps, ValueId};

/// How many pairs of versions are compared at most for one pair of operations.
const COMPARED_MAX: usize = 64;

/// If the verdict is already open, only this many of the versions that a session had read are compared with what it
/// writes.
const LATEST: usize = 16;

/// A version that a session knew, with the likeliest candidate for it.
type Asked = (Mention, Option<Version>);

/// A version: the initial one, or the one that a write installed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Version {
    Initial,
    Of(usize),
}

impl Version {
    /// Its node in the graph.
    fn node(self) -> usize {
        match self {
            Version::Initial => 0,
            Version::Of(place) => place + 1,
        }
    }
}

/// Judges the operations on a key.
pub(super) fn judge(
    operations: &[Operation],
    initial: ValueId,
    guarantee: Guarantee,
    steps: &mut Steps,
) -> Judged {
    let versions = Versions::of(operations, initial);
    let sessions = sessions(operations, |place| {
        versions.is_installed(place) != Some(false)
    });
    let mut graph = versions.graph();
    // There may be no order at all, for example if two swaps found what the other one wrote.
    let is_possible = !graph.has_circle();
    let mut verdict = Judged::Untested;
    for session in &sessions {
        let mut known = Known::default();
        // `past` is the graph's node for everything that the session knew. `last` is what it knew last, and `recent`
        // is all of it.
        let mut past: Option<usize> = None;
        let mut last: Option<Asked> = None;
        let mut recent: Vec<Asked> = Vec::new();
        for mention in session {
            for before in known.before(mention).to_vec() {
                let asked = (before, versions.likeliest(&before));
                last = Some(asked);
                if guarantee == Guarantee::WritesFollowReads {
                    recent.push(asked);
                }
                if let Some(version) = versions.only(&before) {
                    let all = graph.node();
                    graph.edge(version.node(), all, Some(before.place));
                    if guarantee != Guarantee::ReadYourWrites {
                        past.into_iter()
                            .for_each(|past| graph.edge(past, all, None));
                    }
                    past = Some(all);
                } else if guarantee == Guarantee::ReadYourWrites {
                    past = None;
                }
            }
            if mention.wrote == guarantee.asks_writes() {
                let asked = match guarantee {
                    // Once the verdict is open, only the latest ones can still change it.
                    Guarantee::WritesFollowReads if verdict == Judged::Unknown => {
                        &recent[recent.len().saturating_sub(LATEST)..]
                    }
                    Guarantee::WritesFollowReads => recent.as_slice(),
                    _ => last.as_slice(),
                };
                let is_sure = !mention.wrote || versions.is_installed(mention.place) == Some(true);
                let then = versions.likeliest(mention);
                for (before, likeliest) in asked {
                    let is_open = !is_possible || !is_sure || versions.is_open(*likeliest, then);
                    if is_open || !steps.take(1) {
                        verdict = Judged::Unknown;
                        continue;
                    }
                    match versions.compare(before, mention) {
                        Compared::Before if verdict == Judged::Untested => verdict = Judged::Yes,
                        Compared::Before => {}
                        Compared::After(mut lines) => {
                            lines.extend([before.place, mention.place]);
                            return Judged::No(lines);
                        }
                        Compared::Open => verdict = Judged::Unknown,
                    }
                }
                if let (Some(past), Some(version), true) = (past, versions.only(mention), is_sure) {
                    graph.edge(past, version.node(), Some(mention.place));
                }
            }
            if mention.wrote == guarantee.is_of_own() {
                known.open.push(*mention);
            }
        }
    }
    let shown = |way: &[(usize, Option<usize>)]| {
        let writes = way
            .iter()
            .filter(|(node, _)| (1..=operations.len()).contains(node));
        let writes = writes.flat_map(|(node, _)| versions.shown(node - 1));
        writes.chain(way.iter().filter_map(|(_, by)| *by)).collect()
    };
    match verdict {
        Judged::Unknown if is_possible => graph.circle(steps, &shown).map_or(verdict, Judged::No),
        verdict => verdict,
    }
}

/// How two mentioned versions are ordered.
enum Compared {
    /// In every order, the first is not later.
    Before,
    /// In every order, the first is later. These operations show it.
    After(Vec<usize>),
    /// It depends on the order.
    Open,
}

/// The versions of a key.
struct Versions<'a> {
    operations: &'a [Operation],
    initial: ValueId,
    /// By operation, another one that certainly saw what it wrote.
    seen_by: Vec<Option<usize>>,
    /// By operation, whether somebody may have seen what it wrote.
    may_be_seen: Vec<bool>,
    /// By version, with the initial one at 0: its number, and the end of the numbers that certainly come after it.
    after: Vec<(usize, usize)>,
    /// Each written value, with an operation that may have written it.
    writers: Vec<(ValueId, usize)>,
    /// By operation, its possible writers: the first place in `writers`, and how many there are. They wrote what it
    /// saw, and began before it ended.
    seen: Vec<(u32, u32)>,
}

impl<'a> Versions<'a> {
    fn of(operations: &'a [Operation], initial: ValueId) -> Self {
        let mut by_value: Vec<(ValueId, usize)> = operations
            .iter()
            .enumerate()
            .filter_map(|(place, operation)| Some((operation.wrote()?, place)))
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
            after: Vec::new(),
            writers: by_value,
            seen,
        };
        // By the place of a value's first writer: how many of its writers may have been seen.
        let mut upto = vec![0; versions.writers.len()];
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
                        upto[first as usize] = upto[first as usize].max(count as usize);
                    }
                }
            }
        }
        for (first, count) in upto.into_iter().enumerate() {
            for (_, writer) in &versions.writers[first..first + count] {
                versions.may_be_seen[*writer] = true;
            }
        }
        versions.after = versions.numbered();
        versions
    }

    /// The versions as a tree: the parent of a swap is the version that it found, and the parent of every other
    /// write is the initial value. Swaps that form a circle are left out. Returns the number of each node, and
    /// one more than the last number below it.
    fn numbered(&self) -> Vec<(usize, usize)> {
        let nodes = self.operations.len() + 1;
        let mut under: Vec<(usize, u32)> = Vec::new();
        for (place, operation) in self.operations.iter().enumerate() {
            if operation.wrote().is_none() {
                continue;
            }
            let from = swapped(operation).and_then(|from| self.source(place, from));
            let parent = match from {
                Some(Version::Of(from)) => from + 1,
                _ => 0,
            };
            under.push((parent, place as u32 + 1));
        }
        let under = Lists::of(nodes, under.iter().copied());
        let mut numbers = vec![(usize::MAX, 0); nodes];
        let (mut next, mut path) = (0, vec![(0, 0)]);
        while let Some((node, child)) = path.pop() {
            if child == 0 {
                numbers[node].0 = next;
                next += 1;
            }
            match under.get(node).get(child) {
                Some(below) => path.extend([(node, child + 1), (*below as usize, 0)]),
                None => numbers[node].1 = next,
            }
        }
        numbers
    }

    /// The version that an operation saw, if there is only one candidate.
    fn source(&self, reader: usize, value: ValueId) -> Option<Version> {
        let mut sources = self.sources(reader, value);
        sources.next().filter(|_| sources.next().is_none())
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

    fn mentioned(&self, mention: &Mention) -> Vec<Version> {
        if mention.wrote {
            vec![Version::Of(mention.place)]
        } else {
            (self.sources(mention.place, mention.value))
                .take(COMPARED_MAX + 1)
                .collect()
        }
    }

    /// The latest version that may be mentioned.
    fn likeliest(&self, mention: &Mention) -> Option<Version> {
        if mention.wrote {
            Some(Version::Of(mention.place))
        } else {
            self.sources(mention.place, mention.value).next_back()
        }
    }

    /// Whether the order of two candidates is not certain. This is quick to check, and if so, the others don't
    /// matter.
    fn is_open(&self, before: Option<Version>, then: Option<Version>) -> bool {
        before.zip(then).is_none_or(|(one, other)| {
            one != other && !self.is_forced(one, other) && !self.is_forced(other, one)
        })
    }

    /// The version that is mentioned, if there is only one candidate.
    fn only(&self, mention: &Mention) -> Option<Version> {
        if mention.wrote {
            Some(Version::Of(mention.place))
        } else {
            self.source(mention.place, mention.value)
        }
    }

    /// Whether the first version comes before the second in every order.
    fn is_forced(&self, one: Version, other: Version) -> bool {
        let number = |version: Version| match version {
            Version::Initial => self.after[0],
            Version::Of(place) => self.after[place + 1],
        };
        let ((from, upto), (place, _)) = (number(one), number(other));
        one != other && from < place && place < upto
    }

    /// Whether a write took effect; `None` if that is not known.
    fn is_installed(&self, place: usize) -> Option<bool> {
        match (self.operations[place].ends, self.seen_by[place]) {
            (None, None) => (!self.may_be_seen[place]).then_some(false),
            _ => Some(true),
        }
    }

    /// A write, and if its outcome is unknown, an operation that saw it.
    fn shown(&self, place: usize) -> Vec<usize> {
        let is_told = self.operations[place].ends.is_some();
        let by = self.seen_by[place].filter(|_| !is_told);
        by.into_iter().chain([place]).collect()
    }

    fn compare(&self, before: &Mention, then: &Mention) -> Compared {
        let (befores, thens) = (self.mentioned(before), self.mentioned(then));
        if befores.is_empty() || thens.is_empty() || befores.len() * thens.len() > COMPARED_MAX {
            return Compared::Open;
        }
        let all = |holds: &dyn Fn(Version, Version) -> bool| {
            befores
                .iter()
                .all(|one| thens.iter().all(|other| holds(*one, *other)))
        };
        if all(&|one, other| one == other || self.is_forced(one, other)) {
            return Compared::Before;
        }
        if all(&|one, other| one != other && self.is_forced(other, one)) {
            let of = |version: &Version| match version {
                Version::Initial => Vec::new(),
                Version::Of(place) => self.shown(*place),
            };
            return Compared::After(befores.iter().chain(&thens).flat_map(of).collect());
        }
        Compared::Open
    }

    /// A graph with all versions and the edges that are certain.
    fn graph(&self) -> Graph {
        let mut graph = Graph::new(self.operations.len() + 1);
        for (place, operation) in self.operations.iter().enumerate() {
            if operation.wrote().is_none() {
                continue;
            }
            let node = Version::Of(place).node();
            graph.edge(Version::Initial.node(), node, None);
            if let Some(from) = swapped(operation).and_then(|from| self.source(place, from)) {
                graph.edge(from.node(), node, Some(place));
            }
        }
        graph
    }
}
