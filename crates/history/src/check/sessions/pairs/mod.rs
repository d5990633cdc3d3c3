//! Session guarantees on all keys together, and by the times of one primary.
//!
//! A guarantee asks for pairs of versions of a key: the first must not be newer than the second. Monotonic writes and
//! writes follow reads also ask for pairs across sessions. If a session has seen a write, it must see what the writer had
//! written, or read, of other keys before.
//!
//! Most pairs are settled by what is known about their places ([`Versions`]). The others become edges of a graph. If that has a
//! circle, no order keeps the guarantee.

use std::ops::Range;

use crate::check::sessions::circles::Graph;
use crate::check::sessions::spans::{Choice, Versions};
use crate::check::sessions::{Guarantee, fewest};
use crate::proof::evidence;
use crate::{History, KeyId, Operation, SessionId, Steps};

#[cfg(test)]
mod tests;

/// What an edge costs, in steps. This limits their memory.
const EDGE_STEPS: u64 = 100;

/// What the pairs of one kind say, if none of them is in the wrong order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Pairs {
    /// There are none.
    #[default]
    Untested,
    Kept,
    /// It depends on an order that nobody knows.
    Open,
}

/// The pairs within a session, and those across sessions and keys.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Unbroken {
    pub(super) within: Pairs,
    pub(super) across: Pairs,
}

/// Judges a guarantee. The error has the lines that prove that it is broken.
pub(super) fn judge(
    history: &History,
    guarantee: Guarantee,
    has_one_primary: bool,
    steps: &mut Steps,
) -> Result<Unbroken, Vec<u32>> {
    if let Some(unbroken) = refute(history, guarantee, has_one_primary, steps)? {
        return Ok(unbroken);
    }
    let guessed = Versions::of(
        history,
        &history.operations,
        has_one_primary,
        Choice::Likeliest,
    );
    let judged = Judge::of(&guessed, guarantee).judge(steps);
    Ok(judged.unwrap_or_else(|broken| broken.as_guess))
}

/// The same, but it does not guess which versions were seen: a guess can't prove a fault. `None` if a guess may settle more pairs.
pub(super) fn refute(
    history: &History,
    guarantee: Guarantee,
    has_one_primary: bool,
    steps: &mut Steps,
) -> Result<Option<Unbroken>, Vec<u32>> {
    let operations = &history.operations;
    let versions = Versions::of(history, operations, has_one_primary, Choice::LeaveOpen);
    match Judge::of(&versions, guarantee).judge(steps) {
        Ok(unbroken) => Ok((!versions.has_choices).then_some(unbroken)),
        Err(broken) => {
            let few = fewest(operations, broken.places, &mut |some| {
                let versions = Versions::of(history, some, has_one_primary, Choice::LeaveOpen);
                let mut steps = Steps::new(evidence::STEPS);
                Judge::of(&versions, guarantee).judge(&mut steps).is_err()
            });
            Err(evidence::lines(&few))
        }
    }
}

/// Whether a session read one key after it had seen a write to another, and the guarantee says something about that.
pub(super) fn is_tested_across(history: &History, guarantee: Guarantee, steps: &mut Steps) -> bool {
    let versions = Versions::of(history, &history.operations, false, Choice::Likeliest);
    let mut judge = Judge::of(&versions, guarantee);
    let stop = &mut |_: &mut Judge, _, _: &mut Steps| Err(Vec::new());
    judge.across(steps, stop).is_err()
}

/// No order keeps the guarantee.
struct Broken {
    /// The operations that show it.
    places: Vec<usize>,
    /// What is known if it was only guessed which versions they saw.
    as_guess: Unbroken,
}

/// A version that a session knew. It stands for all that the session knew of that key by then.
#[derive(Clone, Copy)]
struct Known {
    session: SessionId,
    key: KeyId,
    /// When it learnt about the version, and by which operation.
    since: (u32, usize),
    version: Option<usize>,
    /// Whether all versions up to this one are known.
    is_whole: bool,
    /// Of these: the one whose earliest place is the latest, and the operation that showed it to the session.
    newest: Option<(usize, usize)>,
    /// Of these: the two different ones whose latest places are the latest.
    latest: [Option<usize>; 2],
    /// Its node in the graph, once an edge needs it.
    node: Option<usize>,
}

/// What a session knew must not be newer than a version.
#[derive(Clone, Copy)]
struct Pair {
    /// A place in [`Judge::known`].
    known: usize,
    version: Option<usize>,
    /// The operations that ask for it.
    by: [usize; 3],
}

/// Does something with a pair. The error has operations that show that the guarantee is broken.
type Ask<'a, 'b> = dyn FnMut(&mut Judge<'b>, Pair, &mut Steps) -> Result<(), Vec<usize>> + 'a;

struct Judge<'a> {
    versions: &'a Versions<'a>,
    guarantee: Guarantee,
    /// Sorted by session, key and time.
    known: Vec<Known>,
    /// Where in that list each session and key are.
    ranges: Vec<((SessionId, KeyId), Range<usize>)>,
    /// The times in that list. A search among them reads far less memory.
    since: Vec<(u32, u32)>,
    graph: Graph,
    /// The operations that require an edge. The edge has their place in this list.
    reasons: Vec<[usize; 3]>,
    unbroken: Unbroken,
}

impl<'a> Judge<'a> {
    fn of(versions: &'a Versions<'a>, guarantee: Guarantee) -> Self {
        let known = known(versions, guarantee.is_of_own());
        let of = |it: &Known| (it.session, it.key);
        let mut end = 0;
        let ranges = known.chunk_by(|one, next| of(one) == of(next)).map(|same| {
            end += same.len();
            (of(&same[0]), end - same.len()..end)
        });
        Judge {
            versions,
            guarantee,
            ranges: ranges.collect(),
            since: Vec::from_iter(known.iter().map(|it| (it.since.0, it.since.1 as u32))),
            known,
            graph: Graph::new(versions.spans.len()),
            reasons: Vec::new(),
            unbroken: Unbroken::default(),
        }
    }

    fn judge(mut self, steps: &mut Steps) -> Result<Unbroken, Broken> {
        let within = self.within(steps);
        if within.is_err() {
            self.unbroken.within = Pairs::Open;
        }
        // The pairs across keys are looked at in any case, to find out whether there are any.
        let across = if self.guarantee.asks_writes() {
            self.across(steps, &mut |judge, pair, steps| {
                let pairs = judge.ask(pair, steps);
                let found = *pairs.as_ref().unwrap_or(&Pairs::Open);
                judge.unbroken.across = judge.unbroken.across.max(found);
                pairs.map(drop)
            })
        } else {
            Ok(())
        };
        let circle = within.and(across).and_then(|()| self.circle(steps));
        circle.map(|()| self.unbroken).map_err(|places| Broken {
            places,
            as_guess: self.unbroken,
        })
    }

    /// Asks for the pairs of each session with itself.
    fn within(&mut self, steps: &mut Steps) -> Result<(), Vec<usize>> {
        let versions = self.versions;
        for (place, one) in versions.operations.iter().enumerate() {
            let version = match self.guarantee.asks_writes() {
                true if one.wrote().is_some() => Some(place),
                false if one.saw().is_some() => versions.seen[place],
                _ => continue,
            };
            let Some(known) = self.known_before(place, one.key) else {
                continue;
            };
            let by = [place; 3];
            let pairs = match self.guarantee.asks_writes() {
                // A primary installs a write after everything that the session knew.
                true if versions.is_timed[one.key.0 as usize] => Pairs::Kept,
                // It may not have happened.
                true if one.ends.is_none() => Pairs::Open,
                _ => self.ask(Pair { known, version, by }, steps)?,
            };
            self.unbroken.within = self.unbroken.within.max(pairs);
        }
        Ok(())
    }

    /// Asks, for each read, about the last write to another key that its session has seen from each writer.
    fn across(&mut self, steps: &mut Steps, ask: &mut Ask<'_, 'a>) -> Result<(), Vec<usize>> {
        let versions = self.versions;
        let operations = versions.operations;
        let reads = (0..operations.len()).filter(|place| operations[*place].saw().is_some());
        let mut reads: Vec<usize> = reads.collect();
        let session = |place: &usize| operations[*place].session;
        reads.sort_by_cached_key(session);
        for reads in reads.chunk_by(|one, next| session(one) == session(next)) {
            let mut ended = reads.to_vec();
            ended.sort_by_key(|place| operations[*place].ends);
            let mut ended = ended.into_iter().peekable();
            let mut writers = Writers::default();
            let is_one_step =
                |a: &usize, b: &usize| operations[*a].is_one_step_with(&operations[*b]);
            for step in reads.chunk_by(is_one_step) {
                let now = (Some(operations[step[0]].begins), step[0]);
                let is_over = |place: &usize| (operations[*place].ends, *place) < now;
                while let Some(read) = ended.next_if(is_over) {
                    writers.learn(versions, read);
                }
                step.iter().for_each(|read| writers.learn(versions, *read));
                for read in step {
                    if !steps.take(1 + 8 * writers.0.len() as u64) {
                        self.unbroken.across = Pairs::Open;
                        return Ok(());
                    }
                    let (key, version) = (operations[*read].key, versions.seen[*read]);
                    for (write, seen_by) in writers.beside(operations, key) {
                        if let Some(known) = self.known_before(write, key) {
                            let by = [write, seen_by, *read];
                            ask(self, Pair { known, version, by }, steps)?;
                        }
                    }
                }
            }
        }
        Ok(())
    }

    /// What the session of an operation knew of a key when it began that operation.
    fn known_before(&self, place: usize, key: KeyId) -> Option<usize> {
        let one = &self.versions.operations[place];
        let found = self
            .ranges
            .binary_search_by_key(&(one.session, key), |it| it.0);
        let range = &self.ranges[found.ok()?].1;
        let now = (one.begins, place as u32);
        let before = self.since[range.clone()].partition_point(|since| *since < now);
        Some(range.start + before.checked_sub(1)?)
    }

    fn ask(&mut self, pair: Pair, steps: &mut Steps) -> Result<Pairs, Vec<usize>> {
        let (known, spans) = (self.known[pair.known], &self.versions.spans);
        let Some(version) = pair.version else {
            return Ok(Pairs::Open);
        };
        if let Some((newest, by)) = known.newest
            && spans[version].latest < spans[newest].earliest
        {
            let shown = self.shown(version).chain(self.shown(newest));
            return Err(shown.chain(pair.by).chain([by]).collect());
        }
        let mut others = known.latest.into_iter().flatten();
        let other = others.find(|other| *other != version);
        let is_sure = other.is_none_or(|other| spans[other].latest < spans[version].earliest);
        let has_edge = !is_sure && steps.take(EDGE_STEPS);
        if has_edge {
            let node = self.node(pair.known);
            self.edge(node, version, pair.by);
        }
        // If the times allow an order that keeps the guarantee, nothing says that the primary had another one.
        let is_kept = is_sure || has_edge && self.versions.is_timed[known.key.0 as usize];
        Ok(if is_kept && known.is_whole {
            Pairs::Kept
        } else {
            Pairs::Open
        })
    }

    /// The node that comes after all versions up to this place of `known`.
    fn node(&mut self, last: usize) -> usize {
        let Known { session, key, .. } = self.known[last];
        let is_same = |known: &Known| (known.session, known.key) == (session, key);
        let earlier = self.known[..=last].iter().rev();
        let new = earlier.take_while(|known| is_same(known) && known.node.is_none());
        let first = last + 1 - new.count();
        let before = first.checked_sub(1).map(|before| &self.known[before]);
        let mut past = before.filter(|it| is_same(it)).and_then(|it| it.node);
        for place in first..=last {
            let node = self.graph.node();
            let Known { version, since, .. } = self.known[place];
            if let Some(version) = version {
                self.edge(version, node, [since.1; 3]);
            }
            if let Some(past) = past.replace(node) {
                self.graph.edge(past, node, None);
            }
            self.known[place].node = past;
        }
        past.expect("the last place has a node now")
    }

    fn edge(&mut self, from: usize, to: usize, by: [usize; 3]) {
        self.graph.edge(from, to, Some(self.reasons.len()));
        self.reasons.push(by);
    }

    /// The operations that show a version and its place.
    fn shown(&self, version: usize) -> impl Iterator<Item = usize> + use<> {
        let write = self.versions.write(version).map(|_| version);
        write
            .into_iter()
            .chain(self.versions.spans[version].shown_by)
    }

    /// Looks for a circle of the pairs that are open and of what is certain.
    fn circle(&mut self, steps: &mut Steps) -> Result<(), Vec<usize>> {
        if self.reasons.is_empty() {
            return Ok(());
        }
        // No more pairs are asked for, and the graph needs the memory.
        (self.known, self.since) = Default::default();
        let asked = self.graph.take_edges();
        self.add_spans();
        self.add_causes();
        let certain = self.graph.edge_count();
        self.graph.add_edges(asked);
        if !self.graph.has_circle() {
            return Ok(());
        }
        for pairs in [&mut self.unbroken.within, &mut self.unbroken.across] {
            if *pairs == Pairs::Kept {
                *pairs = Pairs::Open;
            }
        }
        // If no order is possible at all, that is not the fault of this guarantee.
        if self.graph.has_circle_in_first(certain) {
            return Ok(());
        }
        let steps = &mut Steps::new(steps.left().max(evidence::STEPS));
        let circle = self.graph.circle(steps, &|way| {
            let reasons = way.iter().filter_map(|(_, by)| *by);
            let reasons = reasons.flat_map(|by| self.reasons[by]);
            let nodes = way.iter().map(|(node, _)| *node);
            let versions = nodes.filter(|node| *node < self.versions.spans.len());
            reasons
                .chain(versions.flat_map(|it| self.shown(it)))
                .collect()
        });
        circle.map_or(Ok(()), Err)
    }

    /// Puts each version before those whose earliest place is after its latest one. A chain of extra nodes keeps the edges few.
    fn add_spans(&mut self) {
        let Versions {
            operations, spans, ..
        } = self.versions;
        let writes = (0..operations.len()).filter(|place| operations[*place].wrote().is_some());
        let mut writes: Vec<usize> = writes.collect();
        writes.sort_by_cached_key(|write| (operations[*write].key, spans[*write].earliest));
        for writes in writes.chunk_by(|one, next| operations[*one].key == operations[*next].key) {
            let chain: Vec<usize> = writes.iter().map(|_| self.graph.node()).collect();
            let mut before = self.versions.initial(operations[writes[0]].key);
            for (write, node) in writes.iter().zip(&chain) {
                self.graph.edge(before, *node, None);
                self.graph.edge(*node, *write, None);
                before = *node;
                let later =
                    writes.partition_point(|it| spans[*it].earliest <= spans[*write].latest);
                if let Some(later) = chain.get(later) {
                    self.graph.edge(*write, *later, None);
                }
            }
        }
    }

    /// Puts a swap after the version that it found. With one primary, it also puts a write after what its session knew, because
    /// a coarse clock may not show that.
    fn add_causes(&mut self) {
        let versions = self.versions;
        let operations = versions.operations;
        let mut places: Vec<usize> = (0..operations.len()).collect();
        let group = |place: &usize| (operations[*place].session, operations[*place].key);
        places.sort_by_cached_key(group);
        for places in places.chunk_by(|one, next| group(one) == group(next)) {
            let mut known: Vec<(usize, usize)> = Vec::new();
            for &place in places {
                let (one, seen) = (&operations[place], versions.seen[place]);
                if one.wrote().is_some() {
                    for (version, by) in known.drain(..) {
                        if operations[by].ends <= Some(one.begins) {
                            self.edge(version, place, [by; 3]);
                        }
                    }
                    if let Some(seen) = seen {
                        self.edge(seen, place, [place; 3]);
                    }
                }
                if versions.is_timed[one.key.0 as usize] && one.ends.is_some() {
                    let version = one.wrote().map(|_| place).or(seen);
                    known.extend(version.map(|version| (version, place)));
                }
            }
        }
    }
}

/// What the sessions wrote, or what they saw.
fn known(versions: &Versions, is_of_own: bool) -> Vec<Known> {
    let all = versions.operations.iter().enumerate();
    let all = all.filter_map(|(place, one)| {
        let version = if is_of_own {
            one.wrote().map(|_| Some(place))?
        } else {
            one.saw().map(|_| versions.seen[place])?
        };
        Some(Known {
            session: one.session,
            key: one.key,
            since: (one.ends?, place),
            version,
            is_whole: version.is_some(),
            newest: version.map(|version| (version, place)),
            latest: [version, None],
            node: None,
        })
    });
    let mut all: Vec<Known> = all.collect();
    all.sort_unstable_by_key(|known| (known.session, known.key, known.since));
    let spans = &versions.spans;
    for place in 1..all.len() {
        let (before, known) = (all[place - 1], &mut all[place]);
        if (before.session, before.key) != (known.session, known.key) {
            continue;
        }
        known.is_whole &= before.is_whole;
        let both = before.newest.into_iter().chain(known.newest);
        known.newest = both.max_by_key(|(version, _)| spans[*version].earliest);
        let new = known
            .version
            .filter(|_| !before.latest.contains(&known.version));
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

/// The places of a write and of a read that saw it.
type Sighting = (usize, usize);

impl Writers {
    fn learn(&mut self, versions: &Versions, read: usize) {
        let seen = versions.seen[read];
        let Some((write, one)) = seen.and_then(|seen| Some((seen, versions.write(seen)?))) else {
            return;
        };
        let place = self.0.binary_search_by_key(&one.session, |of| of.0);
        let place = place.unwrap_or_else(|missing| {
            self.0.insert(missing, (one.session, [None; 2]));
            missing
        });
        let [last, other] = &mut self.0[place].1;
        let is_newer = |than: &Option<Sighting>| than.is_none_or(|(than, _)| than < write);
        let has_other_key = last.is_some_and(|(last, _)| versions.operations[last].key != one.key);
        if is_newer(last) {
            *other = if has_other_key { *last } else { *other };
            *last = Some((write, read));
        } else if has_other_key && is_newer(other) {
            *other = Some((write, read));
        }
    }

    /// Of each writer, the last write to another key than this one.
    fn beside(&self, operations: &[Operation], key: KeyId) -> impl Iterator<Item = Sighting> {
        self.0.iter().filter_map(move |(_, both)| {
            let mut both = both.iter().flatten().copied();
            both.find(|(write, _)| operations[*write].key != key)
        })
    }
}
