//! Tracks the happens-before relation between writes: by session order, reads-from and hand-overs, never by real time.
//!
//! A session knows of a write when the write was acknowledged to it, or when it saw the write. Then it also
//! knows everything that the writer knew when it made the write. Everything that a session knows when it
//! makes a write happened before that write.
//!
//! If the outcome of a session's write is unknown, the write is not *before* the session's next operations
//! until the session has seen it. It may take effect later, or never. Even a linearizable system may then
//! show the next write alone.
//!
//! In a *hand-over*, a session waits for another one's operation. It then knows everything that the other knew at that time.
//!
//! What a session learns in an operation counts from its next operation on.
//!
//! With version vectors, a session may know several *siblings*: concurrent writes of a key. If it sees a value that was merged from
//! several writes, only the write whose id that value carries counts as seen.
//!
//! The store's own order can contradict happens-before: A happened before B, but a wrong clock makes A count as newer. Then the
//! session's known write is A, and B is noted as its *successor*. A `Seq` is the number of a trace record.

use std::mem;
use std::num::NonZeroU32;

use crate::primitives::ids::{KeyId, OpId, Version, WriteId, covers};
use crate::primitives::in_place::clone_in_place;
use crate::primitives::ordered::SortedMap;
use crate::promise::Context;
use crate::promise::explain::missing::MissingWrite;
use crate::promise::handovers::Handovers;
use crate::promise::read_value;
use crate::promise::sessions::{OpenOp, Retry};
use crate::scenario::Scenario;
use crate::trace::{Action, Kind, Outcome, Record, Seq};

/// The causal past of each session and of each write, much like vector clocks with an entry for each key.
#[derive(Debug)]
pub(crate) struct CausalPast {
    keys: usize,
    /// By client and key: the newest write that the session knows of, with its siblings.
    known: Vec<Option<KnownWrite>>,
    /// By client and key: the last write that the session learnt of.
    last_learnt: Vec<Option<WriteId>>,
    /// By client: what the session learns during its current operation, which is not in `known` yet.
    pending: Vec<Vec<Pending>>,
    /// By write id and key: what the session knew when it made the write. Write ids begin at 1.
    dependencies: Vec<Option<KnownWrite>>,
    /// An arena for the linked lists of siblings. Entries never change, so lists can share them.
    siblings: Vec<KnownWrite>,
    /// An arena for the successors of known writes. Entries never change.
    successors: Vec<Successor>,
    /// By write, from #1.
    writes: Vec<Write>,
    handovers: Handovers,
    /// For each operation that has handed over: its end, and by key what its session knew then.
    handed_over: SortedMap<OpId, (Seq, Vec<Option<KnownWrite>>)>,
}

// Implements `Clone` so that `clone_from` reuses the allocations.
clone_in_place!(CausalPast: keys, known, last_learnt, pending, dependencies, siblings, successors, writes, handovers, handed_over);

/// A write that a session knows of.
#[derive(Clone, Copy, Debug)]
pub(crate) struct KnownWrite {
    pub write: WriteId,
    /// The record from which the session knows it: the end of its own write, a read that showed this write
    /// or a later one, or the beginning of an operation that had waited for a hand-over.
    pub learnt_at: Seq,
    /// The next sibling: its number in `CausalPast::siblings`, from 1.
    sibling: Option<NonZeroU32>,
    /// The successor: its number in `CausalPast::successors`, from 1.
    successor: Option<NonZeroU32>,
}

/// A write that happened after another one, although the protocol orders it before that one.
#[derive(Clone, Copy, Debug)]
struct Successor {
    write: WriteId,
    learnt_at: Seq,
}

/// A write that a session has learnt of in its current operation.
#[derive(Clone, Copy, Debug)]
struct Pending {
    key: KeyId,
    write: WriteId,
    learnt_at: Seq,
}

#[derive(Clone, Copy, Debug, Default)]
struct Write {
    invoked: Option<Seq>,
    /// `None` until a client learns it.
    version: Option<Version>,
    /// The first retry of this write that was acknowledged.
    acked_retry: Option<AckedRetry>,
}

#[derive(Clone, Copy, Debug)]
struct AckedRetry {
    invoked: Seq,
    ended: Seq,
    retry: Retry,
}

/// A link in a causal chain: a session learns of a write.
#[derive(Clone, Copy, Debug)]
pub(crate) struct CausalStep {
    pub learnt_at: Seq,
    /// The write that the session sees, or that is acknowledged to it.
    pub write: WriteId,
    /// The invocation of the write or of its retry, if that is part of the explanation.
    pub invoked: Option<Seq>,
    /// Set if the request was a retry.
    pub retry: Option<Retry>,
    /// If the session learns by a hand-over: the end of the operation that handed over.
    pub handed_over: Option<Seq>,
}

impl CausalStep {
    /// A step with neither a retry nor a hand-over.
    pub fn sees(learnt_at: Seq, write: WriteId, invoked: Option<Seq>) -> Self {
        CausalStep {
            learnt_at,
            write,
            invoked,
            retry: None,
            handed_over: None,
        }
    }

    /// The records of this step.
    pub fn evidence(&self) -> impl Iterator<Item = Seq> + use<> {
        let retry = self.retry.map(|retry| retry.recognised);
        [Some(self.learnt_at), self.invoked, retry, self.handed_over]
            .into_iter()
            .flatten()
    }
}

impl CausalPast {
    pub fn new(scenario: &Scenario) -> Self {
        let (clients, keys) = (scenario.clients.len(), usize::from(scenario.structure.keys));
        CausalPast {
            keys,
            known: vec![None; clients * keys],
            last_learnt: vec![None; clients * keys],
            pending: vec![Vec::new(); clients],
            dependencies: Vec::new(),
            siblings: Vec::new(),
            successors: Vec::new(),
            writes: Vec::new(),
            handovers: Handovers::new(scenario),
            handed_over: SortedMap::default(),
        }
    }

    pub fn keys(&self) -> usize {
        self.keys
    }

    /// Begins an operation. From here on, the session knows what it learnt in earlier ones, and what was handed over.
    pub fn begin(&mut self, op: OpId, invoked: Seq) {
        let client = usize::from(op.client.0);
        self.apply_pending(client);
        if self.handed_to(op).is_none() {
            return;
        }
        for key in 0..self.keys {
            let known = self.handed_to(op).and_then(|(_, known)| known[key]);
            self.inherit(client, key, known, invoked);
        }
    }

    /// Saves what the session knows if the operation hands over. Call [`CausalPast::on_acknowledged`] first.
    pub fn end(&mut self, op: OpId, outcome: Outcome, ended: Seq) {
        if self.handovers.is_triggered_by(op, outcome) {
            let client = usize::from(op.client.0);
            self.apply_pending(client);
            let known = self.known[client * self.keys..][..self.keys].to_vec();
            self.handed_over.insert(op, (ended, known));
        }
    }

    fn handed_to(&self, op: OpId) -> Option<&(Seq, Vec<Option<KnownWrite>>)> {
        self.handed_over.get(self.handovers.sender_of(op)?)
    }

    /// If a session learnt of a write by a hand-over: that step, and how the other session knew of the write.
    fn handover_step(
        &self,
        learnt_at: Seq,
        missing: MissingWrite,
        ctx: &Context<'_>,
    ) -> Option<(CausalStep, KnownWrite)> {
        let Kind::Invoked { op, .. } = ctx.kind(learnt_at)? else {
            return None;
        };
        let (ended, known) = self.handed_to(op)?;
        let step = CausalStep {
            handed_over: Some(*ended),
            ..CausalStep::sees(learnt_at, missing.write, None)
        };
        Some((
            step,
            self.find_sibling(known[usize::from(missing.key.0)], missing.write)?,
        ))
    }

    /// Merges what another session knew of a key into what this session knows.
    fn inherit(&mut self, client: usize, key: usize, mut next: Option<KnownWrite>, learnt_at: Seq) {
        while let Some(known) = next {
            self.merge_write(client, key, known.write, learnt_at);
            if let Some(Successor { write, .. }) = self.successor_of(known) {
                self.set_successor(client, key, known.write, Successor { write, learnt_at });
            }
            next = self.next_sibling(known);
        }
    }

    fn apply_pending(&mut self, client: usize) {
        if self.pending[client].is_empty() {
            return;
        }
        let mut pending = mem::take(&mut self.pending[client]);
        for Pending {
            key,
            write,
            learnt_at,
        } in pending.drain(..)
        {
            for other_key in 0..self.keys {
                let dependency = self.dependencies[write_index(write) * self.keys + other_key];
                self.inherit(client, other_key, dependency, learnt_at);
            }
            self.merge_write(client, usize::from(key.0), write, learnt_at);
        }
        self.pending[client] = pending;
    }

    /// Adds a write, after [`CausalPast::begin`]. Everything that its session knows now happened before the write.
    pub fn add_write(&mut self, client: usize, write: WriteId, invoked: Seq) {
        self.write_mut(write).invoked = Some(invoked);
        let (known_start, dependencies_start) =
            (client * self.keys, write_index(write) * self.keys);
        self.dependencies[dependencies_start..dependencies_start + self.keys]
            .copy_from_slice(&self.known[known_start..known_start + self.keys]);
    }

    /// Notes that a session learns of a write, and of everything that happened before it.
    pub fn learn(
        &mut self,
        client: usize,
        key: KeyId,
        write: WriteId,
        version: Version,
        learnt_at: Seq,
    ) {
        let last = &mut self.last_learnt[client * self.keys + usize::from(key.0)];
        if *last == Some(write) {
            return; // The session already learnt what happened before this write.
        }
        *last = Some(write);
        let known = &mut self.write_mut(write).version;
        *known = Some(read_value::write_version(version, *known));
        self.pending[client].push(Pending {
            key,
            write,
            learnt_at,
        });
    }

    /// Notes that a session's write is acknowledged.
    pub fn on_acknowledged(
        &mut self,
        client: usize,
        open: OpenOp,
        version: Version,
        learnt_at: Seq,
    ) {
        let Action::Write { write, key, .. } = open.action else {
            return;
        };
        let mut acked = write;
        if let Some(retry) = open.retry {
            acked = retry.original;
            self.write_mut(acked).acked_retry.get_or_insert(AckedRetry {
                invoked: open.invoked,
                ended: learnt_at,
                retry,
            });
        }
        self.learn(client, key, acked, version, learnt_at);
    }

    /// Merges a write into what the session knows of a key. Only the newest write and its siblings stay.
    fn merge_write(&mut self, client: usize, key: usize, write: WriteId, learnt_at: Seq) {
        let index = client * self.keys + key;
        let (mut next, mut sibling) = (self.known[index], None);
        while let Some(known) = next {
            // Most often the session already knows this write.
            if known.write == write {
                return;
            }
            let version = self.version(write);
            if covers(self.version(known.write), version) {
                // Version vectors contain what came before what, and for a merged value they do not name
                // every write.
                if !matches!(version, Some(Version::Dotted { .. }))
                    && let Some(dependency) = self.dependency(write, KeyId(key as u8))
                    && dependency.write == known.write
                {
                    self.set_successor(client, key, known.write, Successor { write, learnt_at });
                }
                return;
            }
            next = self.next_sibling(known);
            if !covers(version, self.version(known.write)) {
                self.siblings.push(KnownWrite { sibling, ..known });
                sibling = NonZeroU32::new(self.siblings.len() as u32);
            }
        }
        self.known[index] = Some(KnownWrite {
            write,
            learnt_at,
            sibling,
            successor: None,
        });
    }

    /// Sets the successor of `newest`, if that is still the newest write that the session knows. The first successor stays.
    fn set_successor(&mut self, client: usize, key: usize, newest: WriteId, successor: Successor) {
        if let Some(known) = &mut self.known[client * self.keys + key]
            && known.write == newest
            && known.successor.is_none()
        {
            self.successors.push(successor);
            known.successor = NonZeroU32::new(self.successors.len() as u32);
        }
    }

    fn successor_of(&self, known: KnownWrite) -> Option<Successor> {
        Some(self.successors[known.successor?.get() as usize - 1])
    }

    /// The newest writes to a key that a session knew of when it began its current operation.
    pub fn known(&self, client: usize, key: KeyId) -> Option<KnownWrite> {
        self.known[client * self.keys + usize::from(key.0)]
    }

    /// The newest writes to a key that happened before a write.
    pub fn dependency(&self, write: WriteId, key: KeyId) -> Option<KnownWrite> {
        *self
            .dependencies
            .get(write_index(write) * self.keys + usize::from(key.0))?
    }

    /// Whether a write to the same key happened after this one, but is ordered before it.
    pub fn has_successor(&self, known: KnownWrite) -> bool {
        known.successor.is_some()
    }

    pub fn next_sibling(&self, known: KnownWrite) -> Option<KnownWrite> {
        Some(self.siblings[known.sibling?.get() as usize - 1])
    }

    /// The first write among `known` and its siblings whose version is not covered.
    pub fn first_uncovered(
        &self,
        known: Option<KnownWrite>,
        key: KeyId,
        mut is_covered: impl FnMut(Version) -> bool,
    ) -> Option<(KnownWrite, MissingWrite)> {
        let mut next = known;
        while let Some(known) = next {
            if let Some(version) = self.version(known.write)
                && !is_covered(version)
            {
                let write = known.write;
                return Some((
                    known,
                    MissingWrite {
                        write,
                        key,
                        version,
                    },
                ));
            }
            next = self.next_sibling(known);
        }
        None
    }

    /// Finds `write` among a known write and its siblings.
    fn find_sibling(&self, mut next: Option<KnownWrite>, write: WriteId) -> Option<KnownWrite> {
        while let Some(known) = next
            && known.write != write
        {
            next = self.next_sibling(known);
        }
        next
    }

    /// How a session learnt of a write that it should have been shown, from the last step to the first. If it
    /// saw another session's write, and that session knew of the missing one, that session's steps follow,
    /// and so on.
    ///
    /// The explanation need not lead to the newest missing write. `is_missed` tells whether other versions of
    /// the key are missing too, and the search stops at the first of those.
    pub fn chain_to(
        &self,
        mut known: KnownWrite,
        missing: MissingWrite,
        ctx: &Context<'_>,
        is_missed: impl Fn(Version) -> bool,
    ) -> (MissingWrite, Vec<CausalStep>) {
        let mut chain = Vec::new();
        // Each step goes back in the trace, so this loop ends.
        loop {
            let learnt_at = known.learnt_at;
            if let Some((step, known_to_giver)) = self.handover_step(learnt_at, missing, ctx) {
                chain.push(step);
                known = known_to_giver;
                continue;
            }
            let Some(Record {
                kind: Kind::Saw { key, held, .. },
                ..
            }) = ctx.record(learnt_at)
            else {
                chain.push(self.own_write_step(known.write, known.learnt_at));
                return (missing, chain);
            };
            let (Some(write), Some(version)) = (held.write, held.version) else {
                return (missing, chain);
            };
            if *key == missing.key && is_missed(version) {
                chain.push(CausalStep::sees(learnt_at, write, None));
                let first_missed = MissingWrite {
                    write,
                    key: *key,
                    version,
                };
                return (first_missed, chain);
            }
            chain.push(CausalStep::sees(learnt_at, write, self.invoked(write)));
            match self.find_sibling(self.dependency(write, missing.key), missing.write) {
                Some(dependency) => known = dependency,
                None => return (missing, chain),
            }
        }
    }

    /// How a session learnt that something came after the newest write that it knows, from the last step to
    /// the first. The steps end with the writer of that later write, and how the writer knew of the newest
    /// one.
    pub fn chain_to_successor(
        &self,
        newest: KnownWrite,
        key: KeyId,
        ctx: &Context<'_>,
    ) -> Option<(MissingWrite, Vec<CausalStep>)> {
        let missing = |write| {
            let version = self.version(write)?;
            Some(MissingWrite {
                write,
                key,
                version,
            })
        };
        let dependency_on_newest = |write| {
            let dependency = self.dependency(write, key);
            dependency.filter(|dependency| dependency.write == newest.write)
        };
        let mut chain = Vec::new();
        let mut successor = self.successor_of(newest)?;
        // Each step goes back in the trace, so this loop ends.
        let write = loop {
            if let Some((step, known_to_giver)) =
                self.handover_step(successor.learnt_at, missing(newest.write)?, ctx)
            {
                chain.push(CausalStep {
                    write: successor.write,
                    ..step
                });
                successor = self.successor_of(known_to_giver)?;
                continue;
            }
            let seen = match ctx.kind(successor.learnt_at)? {
                Kind::Saw { held, .. } => held.write?,
                _ => {
                    chain.push(self.own_write_step(successor.write, successor.learnt_at));
                    break successor.write;
                }
            };
            chain.push(CausalStep::sees(
                successor.learnt_at,
                seen,
                self.invoked(seen),
            ));
            match dependency_on_newest(seen).and_then(|dependency| self.successor_of(dependency)) {
                Some(earlier) => successor = earlier,
                None => break seen,
            }
        };
        let earlier = missing(newest.write)?;
        let (_, steps) = self.chain_to(dependency_on_newest(write)?, earlier, ctx, |version| {
            version == earlier.version
        });
        chain.extend(steps);
        Some((missing(write)?, chain))
    }

    /// The step by which a session knows of its own write: the end of the write.
    fn own_write_step(&self, write: WriteId, learnt_at: Seq) -> CausalStep {
        let acked_retry = self
            .writes
            .get(write_index(write))
            .and_then(|write| write.acked_retry);
        match acked_retry.filter(|acked| acked.ended == learnt_at) {
            Some(acked) => CausalStep {
                retry: Some(acked.retry),
                ..CausalStep::sees(learnt_at, write, Some(acked.invoked))
            },
            None => CausalStep::sees(learnt_at, write, self.invoked(write)),
        }
    }

    /// The version of a write, if a client has learnt it.
    fn version(&self, write: WriteId) -> Option<Version> {
        self.writes.get(write_index(write))?.version
    }

    /// The invocation of a write.
    pub fn invoked(&self, write: WriteId) -> Option<Seq> {
        self.writes.get(write_index(write))?.invoked
    }

    /// The entry of a write. Grows the tables if needed.
    fn write_mut(&mut self, write: WriteId) -> &mut Write {
        let count = write_index(write) + 1;
        if self.writes.len() < count {
            self.writes.resize(count, Write::default());
            self.dependencies.resize(count * self.keys, None);
        }
        &mut self.writes[write_index(write)]
    }
}

/// A write's index in a table, from 0.
fn write_index(write: WriteId) -> usize {
    // Writes are numbered from 1.
    write.0 as usize - 1
}
