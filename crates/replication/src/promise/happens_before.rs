//! Records what happened before what: by session order, reads-from and hand-overs, never by real time.
//!
//! A session knows of a write when the write was acknowledged to it, or when it saw the write. Then it also
//! knows everything that the writer knew when it made the write. Everything that a session knows when it
//! makes a write happened before that write.
//!
//! If the outcome of a session's write is unknown, the write is not *before* the session's next operations
//! until the session has seen it. It may take effect later, or never. Even a linearizable system may then
//! show the next write alone.
//!
//! A session that takes over from another one knows everything that the other knew when it handed over.
//!
//! What a session learns in an operation counts from its next operation on.
//!
//! With version vectors, a session may know several sibling writes of a key. For a merged value, only the
//! write that names it counts as seen.
//!
//! A log, a clock or a revision count may order a write before one that happened before it. Then the
//! session's known write is the one that the store orders last, with a note that another write came after it.

use std::mem;
use std::num::NonZeroU32;

use crate::primitives::ids::{KeyId, OpId, Version, WriteId, covers};
use crate::primitives::in_place::clone_in_place;
use crate::primitives::ordered::Ordered;
use crate::promise::Case;
use crate::promise::explain::cause::Missing;
use crate::promise::handovers::Handovers;
use crate::promise::read_value;
use crate::promise::sessions::{Again, Open};
use crate::scenario::Scenario;
use crate::trace::{Action, Kind, Outcome, Record, Seq};

/// What each session knows of, and what happened before each write.
#[derive(Debug)]
pub(crate) struct Past {
    keys: usize,
    /// By client and key: the newest write that the session knows of, with its siblings.
    known: Vec<Option<Known>>,
    /// By client and key: the last write that the session learnt of.
    learnt: Vec<Option<WriteId>>,
    /// By client: what the session learns during its current operation.
    news: Vec<Vec<News>>,
    /// By write, from #1, and key: what the session knew when it made the write.
    before: Vec<Option<Known>>,
    /// Siblings of known writes. Entries never change, so they can be shared.
    beside: Vec<Known>,
    /// Writes that came after a known one, but are ordered before it. Entries never change.
    after: Vec<After>,
    /// By write, from #1.
    writes: Vec<Write>,
    handovers: Handovers,
    /// For each operation that has handed over: its end, and by key what its session knew then.
    handed: Ordered<OpId, (Seq, Vec<Option<Known>>)>,
}

clone_in_place!(Past: keys, known, learnt, news, before, beside, after, writes, handovers, handed);

/// A write that a session knows of.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Known {
    /// The write.
    pub write: WriteId,
    /// The record from which the session knows it: the end of its own write, a read that showed this write
    /// or a later one, or the beginning of an operation that had waited for a hand-over.
    pub by: Seq,
    /// A sibling: its number in `Past::beside`, from 1.
    beside: Option<NonZeroU32>,
    /// A write that came after this one, but is ordered before it: its number in `Past::after`, from 1.
    after: Option<NonZeroU32>,
}

/// A write that came after another one, although the protocol orders it before that one.
#[derive(Clone, Copy, Debug)]
struct After {
    write: WriteId,
    /// The record from which the session knows it.
    by: Seq,
}

/// A write that a session has just learnt of.
#[derive(Clone, Copy, Debug)]
struct News {
    key: KeyId,
    write: WriteId,
    by: Seq,
}

/// A write.
#[derive(Clone, Copy, Debug, Default)]
struct Write {
    invoked: Option<Seq>,
    /// `None` until a client learns it.
    version: Option<Version>,
    /// If a repeated request was acknowledged for this write: the end and the invocation of the repeated
    /// request.
    again: Option<(Seq, Seq, Again)>,
}

/// A step by which a session learns of a write.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Step {
    /// The record in which it learns of the write.
    pub by: Seq,
    /// The write that it sees or that is acknowledged.
    pub write: WriteId,
    /// The invocation of that write, if it is part of the explanation. For a repeated request, the invocation
    /// of the repetition.
    pub invoked: Option<Seq>,
    /// Set if the request was a repetition.
    pub again: Option<Again>,
    /// If it learns of the write by a hand-over: the end of the operation after which that left.
    pub handed: Option<Seq>,
}

impl Step {
    /// A session sees a write.
    pub fn sees(by: Seq, write: WriteId, invoked: Option<Seq>) -> Self {
        Step {
            by,
            write,
            invoked,
            again: None,
            handed: None,
        }
    }

    /// The records of this step.
    pub fn evidence(&self) -> impl Iterator<Item = Seq> + use<> {
        let again = self.again.map(|again| again.seq);
        [Some(self.by), self.invoked, again, self.handed]
            .into_iter()
            .flatten()
    }
}

impl Past {
    /// A past in which nothing has happened yet.
    pub fn new(scenario: &Scenario) -> Self {
        let (clients, keys) = (scenario.clients.len(), usize::from(scenario.structure.keys));
        Past {
            keys,
            known: vec![None; clients * keys],
            learnt: vec![None; clients * keys],
            news: vec![Vec::new(); clients],
            before: Vec::new(),
            beside: Vec::new(),
            after: Vec::new(),
            writes: Vec::new(),
            handovers: Handovers::of(scenario),
            handed: Ordered::default(),
        }
    }

    /// The number of keys.
    pub fn keys(&self) -> usize {
        self.keys
    }

    /// A session begins an operation. It now knows what it learnt in earlier ones, and what was handed over.
    pub fn begin(&mut self, op: OpId, invoked: Seq) {
        let client = usize::from(op.client.0);
        self.take_news(client);
        for key in 0..self.handed_to(op).map_or(0, |_| self.keys) {
            let known = self.handed_to(op).and_then(|(_, known)| known[key]);
            self.inherit(client, key, known, invoked);
        }
    }

    /// An operation ends, and [`Past::told_done`] has been called. Its session may hand over now.
    pub fn end(&mut self, op: OpId, outcome: Outcome, ended: Seq) {
        if self.handovers.leaves(op, outcome) {
            let client = usize::from(op.client.0);
            self.take_news(client);
            let known = self.known[client * self.keys..][..self.keys].to_vec();
            self.handed.insert(op, (ended, known));
        }
    }

    fn handed_to(&self, op: OpId) -> Option<&(Seq, Vec<Option<Known>>)> {
        self.handed.get(self.handovers.giver_of(op)?)
    }

    /// If a session learnt of a write by a hand-over: that step, and how the other session knew of the write.
    fn handover(&self, by: Seq, of: Missing, case: &Case<'_>) -> Option<(Step, Known)> {
        let Kind::Invoked { op, .. } = case.record(by)?.kind else {
            return None;
        };
        let (ended, known) = self.handed_to(op)?;
        let step = Step {
            handed: Some(*ended),
            ..Step::sees(by, of.write, None)
        };
        Some((step, self.among(known[usize::from(of.key.0)], of.write)?))
    }

    /// A session comes to know what another one knew of a key.
    fn inherit(&mut self, client: usize, key: usize, mut next: Option<Known>, by: Seq) {
        while let Some(known) = next {
            self.raise(client, key, known.write, by);
            if let Some(After { write, .. }) = self.after(known) {
                self.put_after(client, key, known.write, After { write, by });
            }
            next = self.beside(known);
        }
    }

    fn take_news(&mut self, client: usize) {
        if self.news[client].is_empty() {
            return;
        }
        let mut news = mem::take(&mut self.news[client]);
        for News { key, write, by } in news.drain(..) {
            for other in 0..self.keys {
                let before = self.before[place(write) * self.keys + other];
                self.inherit(client, other, before, by);
            }
            self.raise(client, usize::from(key.0), write, by);
        }
        self.news[client] = news;
    }

    /// A session that has begun an operation makes a write. Everything that it knows now happened before the
    /// write.
    pub fn made(&mut self, client: usize, write: WriteId, invoked: Seq) {
        self.write(write).invoked = Some(invoked);
        let (known, before) = (client * self.keys, place(write) * self.keys);
        self.before[before..before + self.keys]
            .copy_from_slice(&self.known[known..known + self.keys]);
    }

    /// A session learns of a write, and of everything that happened before it.
    pub fn learn(&mut self, client: usize, key: KeyId, write: WriteId, version: Version, by: Seq) {
        let last = &mut self.learnt[client * self.keys + usize::from(key.0)];
        if *last == Some(write) {
            return; // The session already learnt what happened before this write.
        }
        *last = Some(write);
        let known = &mut self.write(write).version;
        *known = Some(read_value::of_write(version, *known));
        self.news[client].push(News { key, write, by });
    }

    /// A session's write is acknowledged.
    pub fn told_done(&mut self, client: usize, open: Open, version: Version, by: Seq) {
        let Action::Write { write, key, .. } = open.action else {
            return;
        };
        let mut done = write;
        if let Some(again) = open.again {
            done = again.earlier;
            self.write(done)
                .again
                .get_or_insert((by, open.invoked, again));
        }
        self.learn(client, key, done, version, by);
    }

    /// Of what the session knew and this write, keeps the newest, and its siblings.
    fn raise(&mut self, client: usize, key: usize, write: WriteId, by: Seq) {
        let at = client * self.keys + key;
        let (mut next, mut beside) = (self.known[at], None);
        while let Some(known) = next {
            // Most often the session already knows this write.
            if known.write == write {
                return;
            }
            let heard = self.version(write);
            if covers(self.version(known.write), heard) {
                // Version vectors contain what came before what, and for a merged value they do not name
                // every write.
                if !matches!(heard, Some(Version::Dotted { .. })) {
                    let key = KeyId(key as u8);
                    let had_seen = self.before(write, key).map(|before| before.write);
                    if had_seen == Some(known.write) {
                        self.put_after(
                            client,
                            usize::from(key.0),
                            known.write,
                            After { write, by },
                        );
                    }
                }
                return;
            }
            next = self.beside(known);
            if !covers(heard, self.version(known.write)) {
                self.beside.push(Known { beside, ..known });
                beside = NonZeroU32::new(self.beside.len() as u32);
            }
        }
        self.known[at] = Some(Known {
            write,
            by,
            beside,
            after: None,
        });
    }

    /// Notes that something came after a known write, if that is still the newest one that the session knows.
    /// The first such note stays.
    fn put_after(&mut self, client: usize, key: usize, newest: WriteId, after: After) {
        if let Some(known) = &mut self.known[client * self.keys + key]
            && known.write == newest
            && known.after.is_none()
        {
            self.after.push(after);
            known.after = NonZeroU32::new(self.after.len() as u32);
        }
    }

    fn after(&self, known: Known) -> Option<After> {
        Some(self.after[known.after?.get() as usize - 1])
    }

    /// The newest writes to a key that a session knew of when it began its current operation.
    pub fn known(&self, client: usize, key: KeyId) -> Option<Known> {
        self.known[client * self.keys + usize::from(key.0)]
    }

    /// The newest writes to a key that happened before a write.
    pub fn before(&self, write: WriteId, key: KeyId) -> Option<Known> {
        *self
            .before
            .get(place(write) * self.keys + usize::from(key.0))?
    }

    /// Whether a write to its key came after this one, but is ordered before it.
    pub fn is_overtaken(&self, known: Known) -> bool {
        known.after.is_some()
    }

    /// The next sibling of a known write.
    pub fn beside(&self, known: Known) -> Option<Known> {
        Some(self.beside[known.beside?.get() as usize - 1])
    }

    /// The first of these writes that is not covered.
    pub fn lacked(
        &self,
        known: Option<Known>,
        key: KeyId,
        mut is_covered: impl FnMut(Version) -> bool,
    ) -> Option<(Known, Missing)> {
        let mut next = known;
        while let Some(known) = next {
            if let Some(version) = self.version(known.write)
                && !is_covered(version)
            {
                let write = known.write;
                return Some((
                    known,
                    Missing {
                        write,
                        key,
                        version,
                    },
                ));
            }
            next = self.beside(known);
        }
        None
    }

    /// A write among a known one and its siblings.
    fn among(&self, mut next: Option<Known>, write: WriteId) -> Option<Known> {
        while let Some(known) = next
            && known.write != write
        {
            next = self.beside(known);
        }
        next
    }

    /// How a session learnt of a write that it should have been shown, from the last step to the first. If it
    /// saw another session's write, and that session knew of the missing one, that session's steps follow,
    /// and so on.
    ///
    /// The explanation need not lead to the newest missing write. `is_lacked` tells whether other versions of
    /// the key are missing too, and the search stops at the first of those.
    pub fn way(
        &self,
        mut known: Known,
        missing: Missing,
        case: &Case<'_>,
        is_lacked: impl Fn(Version) -> bool,
    ) -> (Missing, Vec<Step>) {
        let mut chain = Vec::new();
        // Each step goes back in the trace, so this loop ends.
        loop {
            let by = known.by;
            if let Some((step, of_giver)) = self.handover(by, missing, case) {
                chain.push(step);
                known = of_giver;
                continue;
            }
            let Some(Record {
                kind: Kind::Saw { key, held, .. },
                ..
            }) = case.record(by)
            else {
                chain.push(self.own(known.write, known.by));
                return (missing, chain);
            };
            let (Some(write), Some(version)) = (held.write, held.version) else {
                return (missing, chain);
            };
            if *key == missing.key && is_lacked(version) {
                chain.push(Step::sees(by, write, None));
                let found = Missing {
                    write,
                    key: *key,
                    version,
                };
                return (found, chain);
            }
            chain.push(Step::sees(by, write, self.invoked(write)));
            match self.among(self.before(write, missing.key), missing.write) {
                Some(before) => known = before,
                None => return (missing, chain),
            }
        }
    }

    /// How a session learnt that something came after the newest write that it knows, from the last step to
    /// the first. The steps end with the writer of that later write, and how the writer knew of the newest
    /// one.
    pub fn way_after(
        &self,
        newest: Known,
        key: KeyId,
        case: &Case<'_>,
    ) -> Option<(Missing, Vec<Step>)> {
        let missing = |write| {
            let version = self.version(write)?;
            Some(Missing {
                write,
                key,
                version,
            })
        };
        let of_newest = |write| {
            let before = self.before(write, key);
            before.filter(|before| before.write == newest.write)
        };
        let mut chain = Vec::new();
        let mut after = self.after(newest)?;
        // Each step goes back in the trace, so this loop ends.
        let write = loop {
            if let Some((step, of_giver)) = self.handover(after.by, missing(newest.write)?, case) {
                chain.push(Step {
                    write: after.write,
                    ..step
                });
                after = self.after(of_giver)?;
                continue;
            }
            let seen = match case.record(after.by)?.kind {
                Kind::Saw { held, .. } => held.write?,
                _ => {
                    chain.push(self.own(after.write, after.by));
                    break after.write;
                }
            };
            chain.push(Step::sees(after.by, seen, self.invoked(seen)));
            match of_newest(seen).and_then(|before| self.after(before)) {
                Some(earlier) => after = earlier,
                None => break seen,
            }
        };
        let earlier = missing(newest.write)?;
        let (_, way) = self.way(of_newest(write)?, earlier, case, |version| {
            version == earlier.version
        });
        chain.extend(way);
        Some((missing(write)?, chain))
    }

    /// The step by which a session knows of its own write: the end of the write.
    fn own(&self, write: WriteId, by: Seq) -> Step {
        let again = self.writes.get(place(write)).and_then(|write| write.again);
        match again.filter(|(end, ..)| *end == by) {
            Some((_, invoked, again)) => Step {
                by,
                write,
                invoked: Some(invoked),
                again: Some(again),
                handed: None,
            },
            None => Step::sees(by, write, self.invoked(write)),
        }
    }

    /// The version of a write, if a client has learnt it.
    fn version(&self, write: WriteId) -> Option<Version> {
        self.writes.get(place(write))?.version
    }

    /// The invocation of a write.
    pub fn invoked(&self, write: WriteId) -> Option<Seq> {
        self.writes.get(place(write))?.invoked
    }

    /// The entry of a write. Makes room for it if needed.
    fn write(&mut self, write: WriteId) -> &mut Write {
        let count = place(write) + 1;
        if self.writes.len() < count {
            self.writes.resize(count, Write::default());
            self.before.resize(count * self.keys, None);
        }
        &mut self.writes[place(write)]
    }
}

/// A write's index in a table, from 0.
fn place(write: WriteId) -> usize {
    // Writes are numbered from 1.
    write.0 as usize - 1
}
