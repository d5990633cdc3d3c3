//! Checks session guarantees across keys, and by the times of the writes if one primary took them all.
//!
//! A guarantee requires *pairs* of versions of a key in which the first is not newer than the second. Monotonic writes and
//! writes follow reads also require pairs across sessions. If a session has seen a write, it must see what the writer had
//! written, or read, of other keys before.
//!
//! Most pairs are settled by what is known about the versions' positions in their key's order ([`Versions`]). The others become
//! edges of a graph. If that has a cycle, no order keeps the guarantee.
//! A *version* is a value that a write installed, or an initial value. Versions and operations are identified by indices. If
//! several writes have the value that a read saw, its source is a *choice*: it is left open, or guessed. `Steps` is the remaining
//! budget of work.

use std::ops::Range;

use crate::check::sessions::cycles::Graph;
use crate::check::sessions::spans::{Choice, Versions};
use crate::check::sessions::{Guarantee, shrink_proof};
use crate::proof::evidence;
use crate::{History, KeyId, Operation, SessionId, Steps};

#[cfg(test)]
mod tests;

/// What an edge costs, in steps. This limits their memory.
const EDGE_STEPS: u64 = 100;

/// The status of the pairs of one kind, if none of them is in the wrong order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Pairs {
    /// There are none.
    #[default]
    Untested,
    Kept,
    /// The answer depends on an order that nobody knows.
    Open,
}

/// The result if no violation is proven: the status of the pairs within a session, and of those across sessions and keys.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Statuses {
    pub(super) within: Pairs,
    pub(super) across: Pairs,
}

/// Judges a guarantee. The error has the lines that prove that it is broken.
pub(super) fn judge(
    history: &History,
    guarantee: Guarantee,
    has_one_primary: bool,
    steps: &mut Steps,
) -> Result<Statuses, Vec<u32>> {
    if let Some(statuses) = refute(history, guarantee, has_one_primary, steps)? {
        return Ok(statuses);
    }
    // No violation is proven, but some sources were left open. Guessing them may settle more pairs.
    let guessed = Versions::new(
        history,
        &history.operations,
        has_one_primary,
        Choice::Likeliest,
    );
    let judged = Judge::new(&guessed, guarantee).judge(steps);
    Ok(judged.unwrap_or_else(|violation| violation.as_guess))
}

/// Like [`judge`], but does not guess which versions were seen: a guess can't prove a fault. `None` if a guess may settle more
/// pairs.
pub(super) fn refute(
    history: &History,
    guarantee: Guarantee,
    has_one_primary: bool,
    steps: &mut Steps,
) -> Result<Option<Statuses>, Vec<u32>> {
    let operations = &history.operations;
    let versions = Versions::new(history, operations, has_one_primary, Choice::LeaveOpen);
    match Judge::new(&versions, guarantee).judge(steps) {
        Ok(statuses) => Ok((!versions.has_choices).then_some(statuses)),
        Err(violation) => {
            let minimal = shrink_proof(operations, violation.indices, &mut |subset| {
                let versions = Versions::new(history, subset, has_one_primary, Choice::LeaveOpen);
                let mut steps = Steps::new(evidence::STEPS);
                Judge::new(&versions, guarantee).judge(&mut steps).is_err()
            });
            Err(evidence::lines(&minimal))
        }
    }
}

/// Whether a session read one key after it had seen a write to another, and the guarantee says something about that.
pub(super) fn is_tested_across(history: &History, guarantee: Guarantee, steps: &mut Steps) -> bool {
    let has_one_primary = false;
    let versions = Versions::new(
        history,
        &history.operations,
        has_one_primary,
        Choice::Likeliest,
    );
    let mut judge = Judge::new(&versions, guarantee);
    // The callback fails at the first pair, so an error means that there is one.
    let stop = &mut |_: &mut Judge, _, _: &mut Steps| Err(Vec::new());
    judge.across(steps, stop).is_err()
}

/// No order keeps the guarantee.
struct Violation {
    /// The indices of the operations that prove the violation.
    indices: Vec<usize>,
    /// The result to report instead if the sources of reads were guessed, because a guess proves no violation.
    as_guess: Statuses,
}

/// A version that a session knew. The entry also sums up all that the session knew of that key by then.
#[derive(Clone, Copy)]
struct Known {
    session: SessionId,
    key: KeyId,
    /// When the session learnt about the version, and by which operation.
    since: (u32, usize),
    /// `None` if the source of the value is left open.
    version: Option<usize>,
    /// Whether the source of each version up to this one is identified.
    is_complete: bool,
    /// Each version has an earliest and a latest possible position in its key's order. Of the versions up to this one, this
    /// is the one with the highest earliest position, and the operation that showed it to the session.
    newest: Option<(usize, usize)>,
    /// Of the versions up to this one, the two with the highest latest positions.
    latest: [Option<usize>; 2],
    /// The entry's node in the graph, once an edge needs it.
    node: Option<usize>,
}

/// A requirement: nothing in the entry `known` may be newer than `version`.
#[derive(Clone, Copy)]
struct Pair {
    /// An index in [`Judge::known`].
    known: usize,
    version: Option<usize>,
    /// The operations that require this pair. Across keys: a write, an operation that saw it, and the later read. Within a
    /// session: one operation, three times.
    required_by: [usize; 3],
}

/// A callback that checks a pair. The error has operations that show that the guarantee is broken.
type CheckPair<'a, 'b> = dyn FnMut(&mut Judge<'b>, Pair, &mut Steps) -> Result<(), Vec<usize>> + 'a;

struct Judge<'a> {
    versions: &'a Versions<'a>,
    guarantee: Guarantee,
    /// Sorted by session, key and time.
    known: Vec<Known>,
    /// For each session and key, its range in `known`.
    ranges: Vec<((SessionId, KeyId), Range<usize>)>,
    /// A copy of each entry's `since`. A binary search in this list reads far less memory than one in `known`.
    since: Vec<(u32, u32)>,
    graph: Graph,
    /// The operations that require an edge. The edge has their index in this list.
    reasons: Vec<[usize; 3]>,
    statuses: Statuses,
}

impl<'a> Judge<'a> {
    fn new(versions: &'a Versions<'a>, guarantee: Guarantee) -> Self {
        let known = collect_known(versions, guarantee.starts_from_write());
        let group = |entry: &Known| (entry.session, entry.key);
        let mut end = 0;
        let ranges = known.chunk_by(|a, b| group(a) == group(b)).map(|same| {
            end += same.len();
            (group(&same[0]), end - same.len()..end)
        });
        Judge {
            versions,
            guarantee,
            ranges: ranges.collect(),
            since: Vec::from_iter(
                known
                    .iter()
                    .map(|entry| (entry.since.0, entry.since.1 as u32)),
            ),
            known,
            graph: Graph::new(versions.spans.len()),
            reasons: Vec::new(),
            statuses: Statuses::default(),
        }
    }

    fn judge(mut self, steps: &mut Steps) -> Result<Statuses, Violation> {
        let within = self.within(steps);
        if within.is_err() {
            self.statuses.within = Pairs::Open;
        }
        // The pairs across keys are looked at in any case, to find out whether there are any.
        let across = if self.guarantee.ends_with_write() {
            self.across(steps, &mut |judge, pair, steps| {
                let pairs = judge.check_pair(pair, steps);
                let found = *pairs.as_ref().unwrap_or(&Pairs::Open);
                judge.statuses.across = judge.statuses.across.max(found);
                pairs.map(drop)
            })
        } else {
            Ok(())
        };
        let cycle = within.and(across).and_then(|()| self.cycle(steps));
        cycle.map(|()| self.statuses).map_err(|indices| Violation {
            indices,
            as_guess: self.statuses,
        })
    }

    /// Checks the pairs of each session with itself.
    fn within(&mut self, steps: &mut Steps) -> Result<(), Vec<usize>> {
        let versions = self.versions;
        for (index, op) in versions.operations.iter().enumerate() {
            let is_about_writes = self.guarantee.ends_with_write();
            let version = if is_about_writes && op.wrote().is_some() {
                Some(index)
            } else if !is_about_writes && op.saw().is_some() {
                versions.seen[index]
            } else {
                continue;
            };
            let Some(known) = self.known_before(index, op.key) else {
                continue;
            };
            let required_by = [index; 3];
            let pairs = if is_about_writes && versions.is_timed[op.key.0 as usize] {
                // A primary installs a write after everything that the session knew.
                Pairs::Kept
            } else if is_about_writes && op.ends.is_none() {
                // The write may not have happened.
                Pairs::Open
            } else {
                self.check_pair(
                    Pair {
                        known,
                        version,
                        required_by,
                    },
                    steps,
                )?
            };
            self.statuses.within = self.statuses.within.max(pairs);
        }
        Ok(())
    }

    /// Checks, for each read, the last write to another key that its session has seen from each writer.
    fn across(
        &mut self,
        steps: &mut Steps,
        check_pair: &mut CheckPair<'_, 'a>,
    ) -> Result<(), Vec<usize>> {
        let versions = self.versions;
        let operations = versions.operations;
        let reads = (0..operations.len()).filter(|index| operations[*index].saw().is_some());
        let mut reads: Vec<usize> = reads.collect();
        let session = |index: &usize| operations[*index].session;
        reads.sort_by_cached_key(session);
        for reads in reads.chunk_by(|a, b| session(a) == session(b)) {
            let mut ended = reads.to_vec();
            ended.sort_by_key(|index| operations[*index].ends);
            let mut ended = ended.into_iter().peekable();
            let mut writers = Writers::default();
            let is_one_step =
                |a: &usize, b: &usize| operations[*a].is_same_transaction(&operations[*b]);
            for step in reads.chunk_by(is_one_step) {
                let now = (Some(operations[step[0]].begins), step[0]);
                let is_over = |index: &usize| (operations[*index].ends, *index) < now;
                while let Some(read) = ended.next_if(is_over) {
                    writers.learn(versions, read);
                }
                step.iter().for_each(|read| writers.learn(versions, *read));
                for read in step {
                    if !steps.spend(1 + 8 * writers.0.len() as u64) {
                        self.statuses.across = Pairs::Open;
                        return Ok(());
                    }
                    let (key, version) = (operations[*read].key, versions.seen[*read]);
                    for (write, seen_by) in writers.on_other_keys(operations, key) {
                        if let Some(known) = self.known_before(write, key) {
                            let required_by = [write, seen_by, *read];
                            check_pair(
                                self,
                                Pair {
                                    known,
                                    version,
                                    required_by,
                                },
                                steps,
                            )?;
                        }
                    }
                }
            }
        }
        Ok(())
    }

    /// What the session of an operation knew of a key when it began that operation.
    fn known_before(&self, index: usize, key: KeyId) -> Option<usize> {
        let op = &self.versions.operations[index];
        let found = self
            .ranges
            .binary_search_by_key(&(op.session, key), |entry| entry.0);
        let range = &self.ranges[found.ok()?].1;
        let now = (op.begins, index as u32);
        let before = self.since[range.clone()].partition_point(|since| *since < now);
        Some(range.start + before.checked_sub(1)?)
    }

    fn check_pair(&mut self, pair: Pair, steps: &mut Steps) -> Result<Pairs, Vec<usize>> {
        let (known, spans) = (self.known[pair.known], &self.versions.spans);
        let Some(version) = pair.version else {
            return Ok(Pairs::Open);
        };
        if let Some((newest, required_by)) = known.newest
            && spans[version].latest < spans[newest].earliest
        {
            let evidence = self.evidence(version).chain(self.evidence(newest));
            return Err(evidence
                .chain(pair.required_by)
                .chain([required_by])
                .collect());
        }
        let mut others = known.latest.into_iter().flatten();
        let other = others.find(|other| *other != version);
        let is_sure = other.is_none_or(|other| spans[other].latest < spans[version].earliest);
        let has_edge = !is_sure && steps.spend(EDGE_STEPS);
        if has_edge {
            let node = self.node(pair.known);
            self.edge(node, version, pair.required_by);
        }
        // If the times allow an order that keeps the guarantee, nothing says that the primary had another one.
        let is_kept = is_sure || has_edge && self.versions.is_timed[known.key.0 as usize];
        Ok(if is_kept && known.is_complete {
            Pairs::Kept
        } else {
            Pairs::Open
        })
    }

    /// The node that comes after all versions up to this index of `known`.
    fn node(&mut self, last: usize) -> usize {
        let Known { session, key, .. } = self.known[last];
        let is_same = |known: &Known| (known.session, known.key) == (session, key);
        let earlier = self.known[..=last].iter().rev();
        let new = earlier.take_while(|known| is_same(known) && known.node.is_none());
        let first = last + 1 - new.count();
        let before = first.checked_sub(1).map(|before| &self.known[before]);
        let mut past = before
            .filter(|entry| is_same(entry))
            .and_then(|entry| entry.node);
        for index in first..=last {
            let node = self.graph.node();
            let Known { version, since, .. } = self.known[index];
            if let Some(version) = version {
                self.edge(version, node, [since.1; 3]);
            }
            if let Some(past) = past.replace(node) {
                self.graph.edge(past, node, None);
            }
            self.known[index].node = past;
        }
        past.expect("the last place has a node now")
    }

    fn edge(&mut self, from: usize, to: usize, required_by: [usize; 3]) {
        self.graph.edge(from, to, Some(self.reasons.len()));
        self.reasons.push(required_by);
    }

    /// The operations that show a version and its position.
    fn evidence(&self, version: usize) -> impl Iterator<Item = usize> + use<> {
        let write = self.versions.write(version).map(|_| version);
        write
            .into_iter()
            .chain(self.versions.spans[version].shown_by)
    }

    /// Looks for a cycle of the pairs that are open and of what is certain.
    fn cycle(&mut self, steps: &mut Steps) -> Result<(), Vec<usize>> {
        if self.reasons.is_empty() {
            return Ok(());
        }
        // No more pairs are checked, and the graph needs the memory.
        (self.known, self.since) = Default::default();
        let required = self.graph.take_edges();
        self.add_spans();
        self.add_causes();
        let certain = self.graph.edge_count();
        self.graph.add_edges(required);
        if !self.graph.has_cycle() {
            return Ok(());
        }
        for pairs in [&mut self.statuses.within, &mut self.statuses.across] {
            if *pairs == Pairs::Kept {
                *pairs = Pairs::Open;
            }
        }
        // If no order is possible at all, that is not the fault of this guarantee.
        if self.graph.has_cycle_in_first(certain) {
            return Ok(());
        }
        let steps = &mut Steps::new(steps.remaining().max(evidence::STEPS));
        let cycle = self.graph.cycle(steps, &|path| {
            let reasons = path.iter().filter_map(|(_, required_by)| *required_by);
            let reasons = reasons.flat_map(|required_by| self.reasons[required_by]);
            let nodes = path.iter().map(|(node, _)| *node);
            let versions = nodes.filter(|node| *node < self.versions.spans.len());
            reasons
                .chain(versions.flat_map(|version| self.evidence(version)))
                .collect()
        });
        cycle.map_or(Ok(()), Err)
    }

    /// Puts each version before those whose earliest position is after its latest one. A chain of extra nodes keeps the edges
    /// few.
    fn add_spans(&mut self) {
        let Versions {
            operations, spans, ..
        } = self.versions;
        let writes = (0..operations.len()).filter(|index| operations[*index].wrote().is_some());
        let mut writes: Vec<usize> = writes.collect();
        writes.sort_by_cached_key(|write| (operations[*write].key, spans[*write].earliest));
        for writes in writes.chunk_by(|a, b| operations[*a].key == operations[*b].key) {
            let chain: Vec<usize> = writes.iter().map(|_| self.graph.node()).collect();
            let mut before = self.versions.initial(operations[writes[0]].key);
            for (write, node) in writes.iter().zip(&chain) {
                self.graph.edge(before, *node, None);
                self.graph.edge(*node, *write, None);
                before = *node;
                let later =
                    writes.partition_point(|other| spans[*other].earliest <= spans[*write].latest);
                if let Some(later) = chain.get(later) {
                    self.graph.edge(*write, *later, None);
                }
            }
        }
    }

    /// Puts a swap after the version that it found. With one primary, also puts a write after what its session knew, because
    /// a coarse clock may not show that.
    fn add_causes(&mut self) {
        let versions = self.versions;
        let operations = versions.operations;
        let mut indices: Vec<usize> = (0..operations.len()).collect();
        let group = |index: &usize| (operations[*index].session, operations[*index].key);
        indices.sort_by_cached_key(group);
        for indices in indices.chunk_by(|a, b| group(a) == group(b)) {
            let mut known: Vec<(usize, usize)> = Vec::new();
            for &index in indices {
                let (op, seen) = (&operations[index], versions.seen[index]);
                if op.wrote().is_some() {
                    for (version, required_by) in known.drain(..) {
                        if operations[required_by].ends <= Some(op.begins) {
                            self.edge(version, index, [required_by; 3]);
                        }
                    }
                    if let Some(seen) = seen {
                        self.edge(seen, index, [index; 3]);
                    }
                }
                if versions.is_timed[op.key.0 as usize] && op.ends.is_some() {
                    let version = op.wrote().map(|_| index).or(seen);
                    known.extend(version.map(|version| (version, index)));
                }
            }
        }
    }
}

/// What the sessions wrote, or what they saw.
fn collect_known(versions: &Versions, starts_from_write: bool) -> Vec<Known> {
    let all = versions.operations.iter().enumerate();
    let all = all.filter_map(|(index, op)| {
        let version = if starts_from_write {
            op.wrote().map(|_| Some(index))?
        } else {
            op.saw().map(|_| versions.seen[index])?
        };
        Some(Known {
            session: op.session,
            key: op.key,
            since: (op.ends?, index),
            version,
            is_complete: version.is_some(),
            newest: version.map(|version| (version, index)),
            latest: [version, None],
            node: None,
        })
    });
    let mut all: Vec<Known> = all.collect();
    all.sort_unstable_by_key(|known| (known.session, known.key, known.since));
    let spans = &versions.spans;
    for index in 1..all.len() {
        let (before, known) = (all[index - 1], &mut all[index]);
        if (before.session, before.key) != (known.session, known.key) {
            continue;
        }
        known.is_complete &= before.is_complete;
        let both = before.newest.into_iter().chain(known.newest);
        known.newest = both.max_by_key(|(version, _)| spans[*version].earliest);
        let new = if before.latest.contains(&known.version) {
            None
        } else {
            known.version
        };
        let mut latest = [before.latest[0], before.latest[1], new];
        latest.sort_unstable_by_key(|version| version.map(|version| spans[version].latest));
        known.latest = [latest[2], latest[1]];
    }
    all
}

/// For each session that wrote something which a reader has seen: the last such write, and the last one to another key. Each
/// comes with the read that saw it. Sorted by session.
#[derive(Default)]
struct Writers(Vec<(SessionId, [Option<Sighting>; 2])>);

/// The indices of a write and of a read that saw it.
type Sighting = (usize, usize);

impl Writers {
    fn learn(&mut self, versions: &Versions, read: usize) {
        let seen = versions.seen[read];
        let Some((write, op)) = seen.and_then(|seen| Some((seen, versions.write(seen)?))) else {
            return;
        };
        let index = self
            .0
            .binary_search_by_key(&op.session, |(session, _)| *session);
        let index = index.unwrap_or_else(|missing| {
            self.0.insert(missing, (op.session, [None; 2]));
            missing
        });
        let [last, other] = &mut self.0[index].1;
        let is_newer = |than: &Option<Sighting>| than.is_none_or(|(than, _)| than < write);
        let has_other_key = last.is_some_and(|(last, _)| versions.operations[last].key != op.key);
        if is_newer(last) {
            *other = if has_other_key { *last } else { *other };
            *last = Some((write, read));
        } else if has_other_key && is_newer(other) {
            *other = Some((write, read));
        }
    }

    /// Of each writer, the last write to another key than this one.
    fn on_other_keys(
        &self,
        operations: &[Operation],
        key: KeyId,
    ) -> impl Iterator<Item = Sighting> {
        self.0.iter().filter_map(move |(_, both)| {
            let mut both = both.iter().flatten().copied();
            both.find(|(write, _)| operations[*write].key != key)
        })
    }
}
