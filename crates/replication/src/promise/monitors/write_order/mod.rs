//! Checks that each write comes after all writes that must come first: on each replica that holds it, and in
//! the store's own order.
//!
//! Each session keeps a list of the writes that must come before its later ones. The promise decides which
//! writes these are. The monitor judges a replica when a write reaches its disk, and when the disk loses
//! another write. It does this at the end of a moment, because one change can bring several writes to a disk
//! at once.
//!
//! A session's list only grows, and a disk usually only gains writes. So one number for each session and
//! replica is enough: how many writes from the beginning of the list are all there. The number grows as
//! writes arrive, and shrinks only when a disk loses something.
//!
//! A write's place in the store's own order is checked once, when its version first appears: on a disk, in
//! the reply to its writer, or in a read. If the order puts the write before one that must come first, that
//! is one violation. The replicas that the write reaches add no others.

use smallvec::SmallVec;

use crate::primitives::ids::{ClientId, KeyId, KeySet, NodeId, Version, WriteId};
use crate::primitives::in_place::clone_in_place;
use crate::promise::monitors::write_order::disks::Disks;
use crate::promise::read_value;
use crate::promise::sessions::{Again, Open, Sessions};
use crate::scenario::Scenario;
use crate::trace::{Action, Kind, Outcome, Record, Seq};

mod disks;
mod explain;
#[cfg(test)]
mod tests;

/// The writes of all sessions, and what all replicas hold of them.
#[derive(Debug)]
pub(crate) struct WriteOrder {
    nodes: usize,
    disks: Disks,
    operations: Sessions,
    /// By write, from #1.
    writes: Vec<Write>,
    sessions: Vec<Session>,
    /// By session and node: the length of the prefix of `Session::earlier` that the replica holds. A check starts there,
    /// so that a run takes linear time.
    held_prefix: Vec<u32>,
    /// Checks that wait for the end of this moment: a batch may store a write just before its dependency.
    pending: Vec<PendingCheck>,
    /// The number of tests. A pair of a write and a replica is a test if the write's session needed something
    /// on that replica.
    pub checked: u32,
}

clone_in_place!(WriteOrder: nodes, disks, operations, writes, sessions, held_prefix, pending, checked);

/// A write.
#[derive(Clone, Copy, Debug, Default)]
struct Write {
    /// Set when the write is invoked.
    invocation: Option<Invocation>,
    /// Whether a session knows that the write took effect.
    known: bool,
    /// Whether its version has appeared.
    is_order_checked: bool,
    /// The replicas whose disks hold it, as bits.
    held_by: u16,
    /// The replicas where it has counted as a test, as bits.
    checked_at: u16,
    /// The replicas that held it without an earlier write, as bits.
    broken_at: u16,
}

#[derive(Clone, Copy, Debug)]
struct Invocation {
    client: ClientId,
    key: KeyId,
    invoked: Seq,
    /// How many writes from the beginning of `Session::earlier` must come before this one.
    dependencies: u32,
    /// The keys of those writes.
    dependency_keys: KeySet,
    /// The index of the last of them that has the same key as this write.
    of_key: Option<u32>,
}

#[derive(Debug)]
struct Session {
    /// The writes that must come before its later ones, in the order in which it learnt of them. Each has the
    /// index of the previous one with the same key.
    earlier: Vec<(Earlier, Option<u32>)>,
    keys: KeySet,
    /// By key.
    of_key: Vec<OfKey>,
    /// Its own writes, in the order of invocation.
    writes: Vec<WriteId>,
}

clone_in_place!(Session: earlier, keys, of_key, writes);

/// What a session knows of a key.
#[derive(Clone, Debug, Default)]
struct OfKey {
    /// The index in `Session::earlier` of the last write to this key.
    last: Option<u32>,
    /// The known versions that no other known version supersedes.
    newest: SmallVec<Version, 1>,
}

/// A write that must come before a session's later ones.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Earlier {
    /// The write.
    pub write: WriteId,
    /// Its key.
    pub key: KeyId,
    /// Its version, as the session heard or saw it.
    pub version: Version,
    /// The record from which the session knows it.
    pub by: Seq,
    /// Its invocation, if it is the session's own write.
    pub invoked: Option<Seq>,
    /// Set if the session had sent the same write before.
    pub again: Option<Again>,
}

#[derive(Clone, Copy, Debug)]
enum PendingCheck {
    /// The store's order puts a write before an earlier one, which is at index `earlier` of its session's
    /// list.
    Misplaced {
        write: WriteId,
        earlier: u32,
        at: Seq,
    },
    /// A write has reached a disk.
    Persisted {
        write: WriteId,
        node: NodeId,
        at: Seq,
    },
    /// A disk no longer has the last entry of a key.
    Discarded { node: NodeId, key: KeyId, at: Seq },
    /// An older version replaced a newer one.
    RolledBack { node: NodeId, key: KeyId, at: Seq },
}

/// A disk lost something of a key. From index `first` of a session's list on, writes may be missing there.
#[derive(Clone, Copy, Debug)]
struct Loss {
    client: ClientId,
    node: NodeId,
    key: KeyId,
    first: u32,
    at: Seq,
}

/// A write that does not come after one that must come first.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Finding {
    pub later: WriteId,
    /// The record that completes the violation.
    pub at: Seq,
    pub wrong: Wrong,
}

/// What is wrong with a write.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Wrong {
    /// A replica holds the write, but misses an earlier one.
    Without {
        node: NodeId,
        /// The key of the lost write, if the replica has just lost one.
        lost: Option<KeyId>,
    },
    /// The store's own order puts the write before one that its session knew of, which is at index `earlier`
    /// of the session's list.
    Misplaced { earlier: u32 },
}

impl WriteOrder {
    /// A monitor that has seen nothing yet.
    pub fn new(scenario: &Scenario) -> Self {
        let structure = &scenario.structure;
        let (clients, nodes) = (scenario.clients.len(), usize::from(structure.nodes));
        let session = Session {
            earlier: Vec::new(),
            keys: KeySet::default(),
            of_key: vec![OfKey::default(); usize::from(structure.keys)],
            writes: Vec::new(),
        };
        WriteOrder {
            nodes,
            disks: Disks::new(structure),
            operations: Sessions::new(clients),
            writes: Vec::new(),
            sessions: vec![session; clients],
            held_prefix: vec![0; clients * nodes],
            pending: Vec::new(),
            checked: 0,
        }
    }

    /// Looks at what happened next. Returns the client's operation that has just ended, if one has.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub fn observe(&mut self, what: &[Record]) -> Option<Open> {
        let seq = what[0].seq;
        match what[0].kind {
            Kind::Invoked { op, action } => {
                self.operations.begin(op, action, seq);
                if let Action::Write { write, key, .. } = action {
                    self.begin(op.client, write, key, seq);
                }
            }
            Kind::Recognised { op, earlier, .. } => self.operations.recognise(op, earlier, seq),
            Kind::Saw { .. } => self.on_read(what),
            Kind::Ended { op, outcome } => {
                let open = self.operations.end(op)?;
                // A repeated request keeps the place of the first one.
                if open.again.is_none()
                    && let (Action::Write { write, .. }, Outcome::Written { version }) =
                        (open.action, outcome)
                {
                    self.on_acknowledged(write, version, seq);
                }
                return Some(open);
            }
            Kind::Appended { .. } => {}
            _ => self.observe_disk(what),
        }
        None
    }

    /// A session makes a write. Everything that the session knows now must come before it.
    fn begin(&mut self, client: ClientId, write: WriteId, key: KeyId, invoked: Seq) {
        let session = &mut self.sessions[usize::from(client.0)];
        let invocation = Invocation {
            client,
            key,
            invoked,
            dependencies: session.earlier.len() as u32,
            dependency_keys: session.keys,
            of_key: session.of_key[usize::from(key.0)].last,
        };
        let count = write.0 as usize;
        if self.writes.len() < count {
            self.writes.resize(count, Write::default());
        }
        let write_of = &mut self.writes[count - 1];
        if write_of.invocation.is_none() {
            write_of.invocation = Some(invocation);
            session.writes.push(write);
        }
    }

    /// This write must come before the session's later ones.
    pub fn learn(&mut self, client: ClientId, earlier: Earlier) {
        let Earlier {
            write,
            key,
            version,
            ..
        } = earlier;
        if let Some(write) = self.writes.get_mut(write_index(write)) {
            write.known = true;
        }
        let session = &mut self.sessions[usize::from(client.0)];
        let of_key = &mut session.of_key[usize::from(key.0)];
        // If the session already knows a write that supersedes this one, that is enough. But of merged
        // writes, each one is needed.
        let is_one_of_many = self.disks.merge() && !version.is_merged();
        if !is_one_of_many || !matches!(version, Version::Dotted { .. }) {
            let mut newest = of_key.newest.iter();
            if newest.any(|newest| read_value::includes(newest, &version)) {
                return;
            }
            of_key
                .newest
                .retain(|other| !read_value::includes(&version, other));
            of_key.newest.push(version);
        }
        let before = of_key.last.replace(session.earlier.len() as u32);
        session.keys.insert(key);
        session.earlier.push((earlier, before));
    }

    /// The invocation of this write, if it is the session's own and nobody knows yet that it took effect.
    pub fn own_in_doubt(&self, client: ClientId, write: WriteId) -> Option<Seq> {
        let write = self
            .writes
            .get(write_index(write))
            .filter(|write| !write.known);
        let invocation = write?
            .invocation
            .filter(|invocation| invocation.client == client)?;
        Some(invocation.invoked)
    }

    /// A write is acknowledged with this version.
    fn on_acknowledged(&mut self, write: WriteId, version: Version, at: Seq) {
        self.checked += u32::from(self.check_version_order(write, version, at));
    }

    /// A client sees what a read returned for one key.
    fn on_read(&mut self, saws: &[Record]) {
        let mut tested = false;
        for saw in saws {
            if let Some(held) = read_value::held_in(saw)
                && let (Some(write), Some(version)) = (held.write, held.version)
            {
                tested |= self.check_version_order(write, version, saw.seq);
            }
        }
        self.checked += u32::from(tested);
    }

    /// Checks a write's place in the store's own order when its version appears for the first time. Returns
    /// whether the write is in the wrong place.
    fn check_version_order(&mut self, write: WriteId, version: Version, at: Seq) -> bool {
        let Some(of) = self.writes.get_mut(write_index(write)) else {
            return false;
        };
        let Some(invocation) = of.invocation.filter(|_| !of.is_order_checked) else {
            return false;
        };
        of.is_order_checked = true;
        // Merged writes have no order: each one adds its part.
        if self.disks.merge() && matches!(version, Version::Dotted { .. }) {
            return false;
        }
        let earlier = &self.sessions[usize::from(invocation.client.0)].earlier;
        let mut next = invocation.of_key;
        while let Some(index) = next {
            let (one, before) = &earlier[index as usize];
            if one.version.supersedes(&version) {
                let earlier = index;
                self.pending
                    .push(PendingCheck::Misplaced { write, earlier, at });
                return true;
            }
            // If all versions have one order, the last write that the session knows is the newest, so one
            // check is enough.
            next = before.filter(|_| matches!(version, Version::Dotted { .. }));
        }
        false
    }

    /// A record about a disk.
    #[inline(never)]
    fn observe_disk(&mut self, what: &[Record]) {
        let Record { seq, kind, .. } = what[0];
        match kind {
            Kind::Persisted { .. } | Kind::Stored { .. } => {
                let misplaced = self.check_stored_version(&what[0]);
                let persisted = self.apply_to_disk(&what[0]);
                let tested = persisted.is_some_and(|(write, node)| self.mark_checked(write, node));
                self.checked += u32::from(tested || misplaced);
                if let Some((write, node)) = persisted {
                    let at = seq;
                    self.pending
                        .push(PendingCheck::Persisted { write, node, at });
                }
            }
            Kind::TombstoneGone { key, version, .. } => self.disks.forget(key, version),
            Kind::Discarded {
                node,
                position,
                write: Some(write),
                ..
            } => {
                if let Some(Invocation { key, .. }) = self.invocation(write) {
                    self.writes[write_index(write)].held_by &= !node.bit();
                    if self.disks.discard(node, key, position) {
                        let at = seq;
                        self.queue_rollback(PendingCheck::Discarded { node, key, at });
                    }
                }
            }
            Kind::Crashed {
                node,
                disk_lost: true,
            } => self.wipe(node, &what[0]),
            Kind::Restored { node, .. } => {
                self.wipe(node, &what[0]);
                let mut tested = false;
                for record in &what[1..] {
                    tested |= self.check_stored_version(record);
                    if let Some((write, node)) = self.apply_to_disk(record) {
                        tested |= self.mark_checked(write, node);
                        let at = record.seq;
                        self.pending
                            .push(PendingCheck::Persisted { write, node, at });
                    }
                }
                self.checked += u32::from(tested);
            }
            _ => {}
        }
    }

    /// Call this when all records of one moment have been observed.
    pub fn settle(&mut self, found: &mut Vec<Finding>) {
        if !self.pending.is_empty() {
            self.run_pending_checks(found);
        }
    }

    #[inline(never)]
    fn run_pending_checks(&mut self, found: &mut Vec<Finding>) {
        let pending = std::mem::take(&mut self.pending);
        // The order matters here. First come the writes in a wrong place of the store's order: each is one
        // violation, on whatever replicas it is. Then come the losses of disks, because everything else is
        // judged by what the disks still have. Last come the writes that have just arrived.
        let mut losses: SmallVec<Loss, 2> = SmallVec::new();
        for one in &pending {
            match *one {
                PendingCheck::Discarded { node, key, at } => {
                    self.rewind_prefixes(node, key, at, true, &mut losses);
                }
                PendingCheck::RolledBack { node, key, at } => {
                    self.rewind_prefixes(node, key, at, false, &mut losses);
                }
                PendingCheck::Misplaced { write, earlier, at } => {
                    self.writes[write_index(write)].broken_at = u16::MAX;
                    let wrong = Wrong::Misplaced { earlier };
                    found.push(Finding {
                        later: write,
                        at,
                        wrong,
                    });
                }
                PendingCheck::Persisted { .. } => {}
            }
        }
        for one in &pending {
            if let PendingCheck::Persisted { write, node, at } = *one {
                self.check_dependencies(write, node, at, None, found);
            }
        }
        for loss in losses {
            self.recheck_dependents(loss, found);
        }
        // Keeps the list's memory for the next moment.
        self.pending = pending;
        self.pending.clear();
    }

    /// A disk loses something. If it loses several writes to a key at one moment, only the last loss is kept.
    fn queue_rollback(&mut self, now: PendingCheck) {
        let of = |one: &PendingCheck| match *one {
            PendingCheck::Discarded { node, key, .. }
            | PendingCheck::RolledBack { node, key, .. } => Some((node, key)),
            PendingCheck::Persisted { .. } | PendingCheck::Misplaced { .. } => None,
        };
        let mut others = self.pending.iter_mut();
        match others.find(|other| of(other) == of(&now)) {
            Some(other) => *other = now,
            None => self.pending.push(now),
        }
    }

    /// Checks a write whose version may first appear on a disk. The disk may also drop the write, because it
    /// has a newer one.
    fn check_stored_version(&mut self, record: &Record) -> bool {
        match record.kind {
            Kind::Persisted {
                position,
                write: Some(write),
                ..
            } => self.check_version_order(write, Version::Log(position), record.seq),
            Kind::Stored { version, write, .. } => {
                self.check_version_order(write, version, record.seq)
            }
            _ => false,
        }
    }

    /// Updates the disks. If a write reached a replica's disk, returns the write and the replica.
    fn apply_to_disk(&mut self, record: &Record) -> Option<(WriteId, NodeId)> {
        let (node, write) = match record.kind {
            Kind::Persisted {
                node,
                position,
                write: Some(write),
                ..
            } => {
                let Invocation { key, .. } = self.invocation(write)?;
                self.disks.append(node, key, position);
                (node, write)
            }
            Kind::Stored {
                node,
                key,
                write,
                newest: true,
                ..
            } if self.disks.is_replica(node) => {
                let writes = &mut self.writes;
                let mut gone = |write: WriteId| {
                    if let Some(write) = writes.get_mut(write_index(write)) {
                        write.held_by &= !node.bit();
                    }
                };
                if self.disks.store(record, &mut gone) {
                    let at = record.seq;
                    self.queue_rollback(PendingCheck::RolledBack { node, key, at });
                }
                (node, write)
            }
            _ => return None,
        };
        self.invocation(write)?;
        self.writes[write_index(write)].held_by |= node.bit();
        Some((write, node))
    }

    /// Marks a write as checked on a replica. Returns whether that is new, since a write may be stored there twice.
    fn mark_checked(&mut self, write: WriteId, node: NodeId) -> bool {
        let write = &mut self.writes[write_index(write)];
        let dependencies = write
            .invocation
            .map_or(KeySet::default(), |invocation| invocation.dependency_keys);
        let first = write.checked_at & node.bit() == 0 && self.disks.store_some(node, dependencies);
        write.checked_at |= node.bit() * u16::from(first);
        first
    }

    /// Checks whether a replica holds a write but misses one that must come first. Each case is found only
    /// once. If the replica has just lost a write, `key` is the key of that write, and only missing writes to
    /// this key count.
    fn check_dependencies(
        &mut self,
        later: WriteId,
        node: NodeId,
        at: Seq,
        key: Option<KeyId>,
        found: &mut Vec<Finding>,
    ) {
        let write = self.writes[write_index(later)];
        let Some(invocation) = write.invocation else {
            return;
        };
        if write.held_by & node.bit() == 0 || write.broken_at & node.bit() != 0 {
            return;
        }
        let pair = self.prefix_index(invocation.client, node);
        let earlier = &self.sessions[usize::from(invocation.client.0)].earlier
            [..invocation.dependencies as usize];
        let is_held =
            |(one, _): &&(Earlier, Option<u32>)| !self.disks.lack(node, one.key, &one.version);
        let Some(open) = earlier.get(self.held_prefix[pair] as usize..) else {
            return;
        };
        let more = open.iter().take_while(is_held).count();
        self.held_prefix[pair] += more as u32;
        let finding = Finding {
            later,
            at,
            wrong: Wrong::Without { node, lost: key },
        };
        if more < open.len() && (key.is_none() || self.earlier(&finding).is_some()) {
            self.writes[write_index(later)].broken_at |= node.bit();
            found.push(finding);
        }
    }

    /// A disk has lost something. Finds for each session the first index from which writes may be missing
    /// now.
    fn rewind_prefixes(
        &mut self,
        node: NodeId,
        key: KeyId,
        at: Seq,
        is_log: bool,
        losses: &mut SmallVec<Loss, 2>,
    ) {
        for (client, session) in self.sessions.iter().enumerate() {
            let pair = client * self.nodes + usize::from(node.0);
            let mut first = (!is_log).then_some(0);
            if is_log {
                let mut next = session.of_key[usize::from(key.0)].last;
                // Entries of one key are in the order of the log.
                while let Some(index) = next {
                    let (one, before) = &session.earlier[index as usize];
                    if !self.disks.lack(node, key, &one.version) {
                        break;
                    }
                    first = Some(index);
                    next = *before;
                }
            }
            if let Some(first) = first.filter(|first| *first < self.held_prefix[pair]) {
                self.held_prefix[pair] = first;
                let client = ClientId(client as u8);
                losses.push(Loss {
                    client,
                    node,
                    key,
                    first,
                    at,
                });
            }
        }
    }

    /// Judges again all writes of a session that may need the lost one.
    fn recheck_dependents(&mut self, loss: Loss, found: &mut Vec<Finding>) {
        let Loss {
            client,
            node,
            key,
            first,
            at,
        } = loss;
        let client = usize::from(client.0);
        let depends_on_it = |writes: &[Write], write: WriteId| {
            let invocation = writes[write_index(write)].invocation;
            invocation.is_some_and(|invocation| invocation.dependencies > first)
        };
        let start = self.sessions[client]
            .writes
            .partition_point(|write| !depends_on_it(&self.writes, *write));
        for number in start..self.sessions[client].writes.len() {
            let later = self.sessions[client].writes[number];
            self.check_dependencies(later, node, at, Some(key), found);
        }
    }

    fn wipe(&mut self, node: NodeId, record: &Record) {
        if !self.disks.is_replica(node) {
            return;
        }
        self.disks.wipe(node, record);
        self.writes
            .iter_mut()
            .for_each(|write| write.held_by &= !node.bit());
        for client in 0..self.sessions.len() {
            self.held_prefix[client * self.nodes + usize::from(node.0)] = 0;
        }
    }

    /// The session and the invocation of the later write.
    pub fn later(&self, finding: &Finding) -> Option<(ClientId, Seq)> {
        let invocation = self.invocation(finding.later)?;
        Some((invocation.client, invocation.invoked))
    }

    /// The write that should come before the later one. If the replica misses several, this is the last one
    /// that the session learnt of.
    pub fn earlier(&self, finding: &Finding) -> Option<Earlier> {
        let invocation = self.invocation(finding.later)?;
        let session = &self.sessions[usize::from(invocation.client.0)];
        let (node, lost) = match finding.wrong {
            Wrong::Without { node, lost } => (node, lost),
            Wrong::Misplaced { earlier } => {
                return session.earlier.get(earlier as usize).map(|(one, _)| *one);
            }
        };
        let lacks = |one: &Earlier| {
            lost.is_none_or(|key| key == one.key) && self.disks.lack(node, one.key, &one.version)
        };
        let dependencies = session.earlier[..invocation.dependencies as usize].iter();
        dependencies.rev().map(|(one, _)| *one).find(lacks)
    }

    fn invocation(&self, write: WriteId) -> Option<Invocation> {
        self.writes.get(write_index(write))?.invocation
    }

    fn prefix_index(&self, client: ClientId, node: NodeId) -> usize {
        usize::from(client.0) * self.nodes + usize::from(node.0)
    }
}

fn write_index(write: WriteId) -> usize {
    (write.0 as usize).wrapping_sub(1)
}
