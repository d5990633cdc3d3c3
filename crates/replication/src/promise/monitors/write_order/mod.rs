//! Checks that each write comes after its dependencies: on each replica that holds it, and in the store's version order.
//!
//! This is the shared part of the monitors of monotonic writes and writes follow reads. They decide which writes become
//! dependencies of a session's later writes. A replica is checked when a write reaches its disk, and when the disk loses
//! another write. The checks run at the end of a moment, because one change can bring several writes to a disk at once.
//!
//! A session's dependency list only grows, and a disk usually only gains writes. So one number for each session and replica is
//! enough: the length of the prefix of the list that the disk holds. It shrinks only when the disk loses something.
//!
//! The version order is checked once for each write, when its version first appears: on a disk, in the reply to its writer, or
//! in a read. If a dependency supersedes the write, that is one violation. The replicas that the write reaches add no others.
//!
//! A *session* is a client. A *moment* is all trace records with one time, and a `Seq` is a record's number.

use smallvec::SmallVec;

use crate::primitives::ids::{ClientId, KeyId, KeySet, NodeId, Version, WriteId};
use crate::primitives::in_place::clone_in_place;
use crate::promise::monitors::write_order::disks::Disks;
use crate::promise::read_value;
use crate::promise::sessions::{OpenOp, Retry, Sessions};
use crate::scenario::Scenario;
use crate::trace::{Action, Kind, Outcome, Record, Seq};

mod disks;
mod explain;
#[cfg(test)]
mod tests;

/// The writes and dependencies of all sessions, and what each replica holds of them.
#[derive(Debug)]
pub(crate) struct WriteOrder {
    nodes: usize,
    disks: Disks,
    open_ops: Sessions,
    /// By write id, from 1.
    writes: Vec<Write>,
    /// By client.
    sessions: Vec<Session>,
    /// By session and node: the length of the prefix of `Session::dependencies` that the replica holds. A check starts there,
    /// so that a run takes linear time.
    held_prefix: Vec<u32>,
    /// Checks that wait for the end of this moment: a batch may store a write just before its dependency.
    pending: Vec<PendingCheck>,
    /// How often the promise could have broken: once for each write and replica, if the write has a dependency on a key that the
    /// replica stores.
    pub times_tested: u32,
}

// Implements `Clone` so that `clone_from` reuses the allocations.
clone_in_place!(WriteOrder: nodes, disks, open_ops, writes, sessions, held_prefix, pending, times_tested);

#[derive(Clone, Copy, Debug, Default)]
struct Write {
    /// Set when the write is invoked.
    invocation: Option<Invocation>,
    /// Whether a session knows that the write took effect.
    is_known: bool,
    is_order_checked: bool,
    /// The replicas whose disks hold the write, as bits.
    held_by: u16,
    /// The replicas on which the write has counted as a test, as bits.
    tested_on: u16,
    /// The replicas that held the write without one of its dependencies, as bits.
    broken_on: u16,
}

#[derive(Clone, Copy, Debug)]
struct Invocation {
    client: ClientId,
    key: KeyId,
    invoked: Seq,
    /// The write depends on this many entries at the start of `Session::dependencies`.
    dependency_count: u32,
    /// The keys of those entries.
    dependency_keys: KeySet,
    /// The index of the last of those entries that has the same key as this write.
    last_same_key: Option<u32>,
}

#[derive(Debug)]
struct Session {
    /// In the order in which the session learnt of them.
    dependencies: Vec<Entry>,
    dependency_keys: KeySet,
    by_key: Vec<KeyDependencies>,
    /// The session's own writes, in the order of invocation.
    writes: Vec<WriteId>,
}

clone_in_place!(Session: dependencies, dependency_keys, by_key, writes);

/// An entry of `Session::dependencies`. The entries of each key form a linked list.
#[derive(Clone, Copy, Debug)]
struct Entry {
    dependency: Dependency,
    previous_same_key: Option<u32>,
}

/// A session's dependencies on one key.
#[derive(Clone, Debug, Default)]
struct KeyDependencies {
    /// The index of the last one in `Session::dependencies`.
    last: Option<u32>,
    /// The versions among them that no other one supersedes.
    newest: SmallVec<Version, 1>,
}

/// A write that must come before a session's later writes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Dependency {
    pub write: WriteId,
    pub key: KeyId,
    pub version: Version,
    /// The acknowledgement or the read from which the session knows the write.
    pub learnt_at: Seq,
    /// The invocation, if this is the session's own write.
    pub invoked: Option<Seq>,
    /// Set if the acknowledged request was a retry.
    pub retry: Option<Retry>,
}

/// A check that the record `at` has made necessary.
#[derive(Clone, Copy, Debug)]
enum PendingCheck {
    /// The dependency at this index of the session's list supersedes the write.
    Misordered { write: WriteId, index: u32, at: Seq },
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

/// A disk lost a write to a key. From index `first` of a session's list on, dependencies may be missing there.
#[derive(Clone, Copy, Debug)]
struct Loss {
    client: ClientId,
    node: NodeId,
    key: KeyId,
    first: u32,
    at: Seq,
}

/// A write that does not come after one of its dependencies.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Finding {
    pub write: WriteId,
    /// The record that completes the violation.
    pub at: Seq,
    pub anomaly: Anomaly,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Anomaly {
    /// A replica holds the write, but misses a dependency.
    MissingDependency {
        node: NodeId,
        /// The key of the lost write, if the replica has just lost one.
        lost_key: Option<KeyId>,
    },
    /// The dependency at this index of the session's list supersedes the write.
    Misordered { index: u32 },
}

impl WriteOrder {
    pub fn new(scenario: &Scenario) -> Self {
        let structure = &scenario.structure;
        let (clients, nodes) = (scenario.clients.len(), usize::from(structure.nodes));
        let session = Session {
            dependencies: Vec::new(),
            dependency_keys: KeySet::default(),
            by_key: vec![KeyDependencies::default(); usize::from(structure.keys)],
            writes: Vec::new(),
        };
        WriteOrder {
            nodes,
            disks: Disks::new(structure),
            open_ops: Sessions::new(clients),
            writes: Vec::new(),
            sessions: vec![session; clients],
            held_prefix: vec![0; clients * nodes],
            pending: Vec::new(),
            times_tested: 0,
        }
    }

    /// Processes the next group of records. Returns the client's operation that has just ended, if one has.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub fn observe(&mut self, records: &[Record]) -> Option<OpenOp> {
        let seq = records[0].seq;
        match records[0].kind {
            Kind::Invoked { op, action } => {
                self.open_ops.begin(op, action, seq);
                if let Action::Write { write, key, .. } = action {
                    self.add_write(op.client, write, key, seq);
                }
            }
            Kind::Recognised { op, earlier, .. } => self.open_ops.recognise(op, earlier, seq),
            Kind::Saw { .. } => self.on_read(records),
            Kind::Ended { op, outcome } => {
                let open = self.open_ops.end(op)?;
                // A retry keeps the version of the original write.
                if open.retry.is_none()
                    && let (Action::Write { write, .. }, Outcome::Written { version }) =
                        (open.action, outcome)
                {
                    self.times_tested += u32::from(self.check_version_order(write, version, seq));
                }
                return Some(open);
            }
            Kind::Appended { .. } => {}
            _ => self.observe_disk(records),
        }
        None
    }

    /// Adds a session's new write, which depends on the session's whole list so far.
    fn add_write(&mut self, client: ClientId, write: WriteId, key: KeyId, invoked: Seq) {
        let session = &mut self.sessions[usize::from(client.0)];
        let invocation = Invocation {
            client,
            key,
            invoked,
            dependency_count: session.dependencies.len() as u32,
            dependency_keys: session.dependency_keys,
            last_same_key: session.by_key[usize::from(key.0)].last,
        };
        let count = write.0 as usize;
        if self.writes.len() < count {
            self.writes.resize(count, Write::default());
        }
        let state = &mut self.writes[count - 1];
        if state.invocation.is_none() {
            state.invocation = Some(invocation);
            session.writes.push(write);
        }
    }

    /// Makes a write a dependency of the session's later writes.
    pub fn add_dependency(&mut self, client: ClientId, dependency: Dependency) {
        let (key, version) = (dependency.key, dependency.version);
        if let Some(write) = self.writes.get_mut(write_index(dependency.write)) {
            write.is_known = true;
        }
        let session = &mut self.sessions[usize::from(client.0)];
        let on_key = &mut session.by_key[usize::from(key.0)];
        // A dependency that supersedes this write makes it redundant. But of writes that get merged, each one is needed.
        let is_merge_part = self.disks.merges()
            && !version.is_merged()
            && matches!(version, Version::Dotted { .. });
        if !is_merge_part {
            let newest = &mut on_key.newest;
            if newest
                .iter()
                .any(|other| read_value::includes(other, &version))
            {
                return;
            }
            newest.retain(|other| !read_value::includes(&version, other));
            newest.push(version);
        }
        let previous_same_key = on_key.last.replace(session.dependencies.len() as u32);
        session.dependency_keys.insert(key);
        session.dependencies.push(Entry {
            dependency,
            previous_same_key,
        });
    }

    /// The invocation of a write, if it is the client's own and nobody knows yet that it took effect.
    pub fn own_write_in_doubt(&self, client: ClientId, write: WriteId) -> Option<Seq> {
        let state = self.writes.get(write_index(write))?;
        let invocation = state.invocation?;
        (!state.is_known && invocation.client == client).then_some(invocation.invoked)
    }

    /// Checks the version order of the writes that a read returned for one key.
    fn on_read(&mut self, saw_records: &[Record]) {
        let mut tested = false;
        for (write, version, seq) in read_value::writes(saw_records) {
            tested |= self.check_version_order(write, version, seq);
        }
        self.times_tested += u32::from(tested);
    }

    /// Checks a write's version against those of its dependencies, when it appears for the first time. Returns whether a
    /// dependency supersedes it.
    fn check_version_order(&mut self, write: WriteId, version: Version, at: Seq) -> bool {
        let Some(state) = self.writes.get_mut(write_index(write)) else {
            return false;
        };
        let (Some(invocation), false) = (state.invocation, state.is_order_checked) else {
            return false;
        };
        state.is_order_checked = true;
        let is_dotted = matches!(version, Version::Dotted { .. });
        // Merged writes have no order: each one adds its part.
        if self.disks.merges() && is_dotted {
            return false;
        }
        let dependencies = &self.sessions[usize::from(invocation.client.0)].dependencies;
        let mut next = invocation.last_same_key;
        while let Some(index) = next {
            let entry = &dependencies[index as usize];
            if entry.dependency.version.supersedes(&version) {
                self.pending
                    .push(PendingCheck::Misordered { write, index, at });
                return true;
            }
            // If versions are totally ordered, the last dependency on the key is the newest, so one check is enough.
            if !is_dotted {
                break;
            }
            next = entry.previous_same_key;
        }
        false
    }

    /// Processes a group of records about a disk.
    #[inline(never)]
    fn observe_disk(&mut self, records: &[Record]) {
        let Record { seq, kind, .. } = records[0];
        match kind {
            Kind::Persisted { .. } | Kind::Stored { .. } => {
                let is_misordered = self.check_stored_version(&records[0]);
                let persisted = self.apply_to_disk(&records[0]);
                let tested = persisted.is_some_and(|(write, node)| self.mark_tested(write, node));
                self.times_tested += u32::from(tested || is_misordered);
                if let Some((write, node)) = persisted {
                    let at = seq;
                    self.pending
                        .push(PendingCheck::Persisted { write, node, at });
                }
            }
            Kind::TombstoneGone { key, version, .. } => self.disks.forget_deletion(key, version),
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
            } => self.wipe(node, &records[0]),
            Kind::Restored { node, .. } => {
                self.wipe(node, &records[0]);
                let mut tested = false;
                for record in &records[1..] {
                    tested |= self.check_stored_version(record);
                    if let Some((write, node)) = self.apply_to_disk(record) {
                        tested |= self.mark_tested(write, node);
                        let at = record.seq;
                        self.pending
                            .push(PendingCheck::Persisted { write, node, at });
                    }
                }
                self.times_tested += u32::from(tested);
            }
            _ => {}
        }
    }

    /// Call this when all records of one moment have been observed.
    pub fn settle(&mut self, findings: &mut Vec<Finding>) {
        if !self.pending.is_empty() {
            self.run_pending_checks(findings);
        }
    }

    #[inline(never)]
    fn run_pending_checks(&mut self, findings: &mut Vec<Finding>) {
        let pending = std::mem::take(&mut self.pending);
        // The order matters here. First come the misordered writes: each is one
        // violation, on whatever replicas it is. Then come the losses of disks, because everything else is
        // judged by what the disks still have. Last come the writes that have just arrived.
        let mut losses: SmallVec<Loss, 2> = SmallVec::new();
        for check in &pending {
            match *check {
                PendingCheck::Discarded { node, key, at } => {
                    self.rewind_prefixes(node, key, at, true, &mut losses);
                }
                PendingCheck::RolledBack { node, key, at } => {
                    self.rewind_prefixes(node, key, at, false, &mut losses);
                }
                PendingCheck::Misordered { write, index, at } => {
                    self.writes[write_index(write)].broken_on = u16::MAX;
                    let anomaly = Anomaly::Misordered { index };
                    findings.push(Finding { write, at, anomaly });
                }
                PendingCheck::Persisted { .. } => {}
            }
        }
        for check in &pending {
            if let PendingCheck::Persisted { write, node, at } = *check {
                self.check_dependencies(write, node, at, None, findings);
            }
        }
        for loss in losses {
            self.recheck_dependents(loss, findings);
        }
        // Keeps the list's memory for the next moment.
        self.pending = pending;
        self.pending.clear();
    }

    /// Queues the check for a disk that has lost something. Of several losses on one key at one moment, only the last is kept.
    fn queue_rollback(&mut self, rollback: PendingCheck) {
        let target = |check: &PendingCheck| match *check {
            PendingCheck::Discarded { node, key, .. }
            | PendingCheck::RolledBack { node, key, .. } => Some((node, key)),
            PendingCheck::Persisted { .. } | PendingCheck::Misordered { .. } => None,
        };
        let mut others = self.pending.iter_mut();
        match others.find(|other| target(other) == target(&rollback)) {
            Some(other) => *other = rollback,
            None => self.pending.push(rollback),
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
                let mut on_replaced = |write: WriteId| {
                    if let Some(write) = writes.get_mut(write_index(write)) {
                        write.held_by &= !node.bit();
                    }
                };
                if self.disks.store(record, &mut on_replaced) {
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

    /// Marks a write as tested on a replica. Returns whether that is new, since a write may be stored there twice.
    fn mark_tested(&mut self, write: WriteId, node: NodeId) -> bool {
        let write = &mut self.writes[write_index(write)];
        let dependency_keys = write
            .invocation
            .map_or(KeySet::default(), |invocation| invocation.dependency_keys);
        let is_new =
            write.tested_on & node.bit() == 0 && self.disks.stores_any(node, dependency_keys);
        write.tested_on |= node.bit() * u16::from(is_new);
        is_new
    }

    /// Checks whether a replica holds a write but misses one of its dependencies. Each case is found only once. If the replica
    /// has just lost a write to `lost_key`, only dependencies on that key count.
    fn check_dependencies(
        &mut self,
        write: WriteId,
        node: NodeId,
        at: Seq,
        lost_key: Option<KeyId>,
        findings: &mut Vec<Finding>,
    ) {
        let state = self.writes[write_index(write)];
        let Some(invocation) = state.invocation else {
            return;
        };
        if state.held_by & node.bit() == 0 || state.broken_on & node.bit() != 0 {
            return;
        }
        let prefix_index = self.prefix_index(invocation.client, node);
        let session = &self.sessions[usize::from(invocation.client.0)];
        let dependencies = &session.dependencies[..invocation.dependency_count as usize];
        let Some(unchecked) = dependencies.get(self.held_prefix[prefix_index] as usize..) else {
            return;
        };
        let is_held = |Entry { dependency, .. }: &&Entry| {
            !self.disks.misses(node, dependency.key, &dependency.version)
        };
        let held_count = unchecked.iter().take_while(is_held).count();
        self.held_prefix[prefix_index] += held_count as u32;
        let finding = Finding {
            write,
            at,
            anomaly: Anomaly::MissingDependency { node, lost_key },
        };
        if held_count < unchecked.len()
            && (lost_key.is_none() || self.violated_dependency(&finding).is_some())
        {
            self.writes[write_index(write)].broken_on |= node.bit();
            findings.push(finding);
        }
    }

    /// After a disk has lost a write, cuts each session's held prefix back to the first dependency that may be missing.
    fn rewind_prefixes(
        &mut self,
        node: NodeId,
        key: KeyId,
        at: Seq,
        is_log: bool,
        losses: &mut SmallVec<Loss, 2>,
    ) {
        for (client, session) in self.sessions.iter().enumerate() {
            let prefix_index = client * self.nodes + usize::from(node.0);
            // After a rollback of a register, any dependency may be missing.
            let mut first = (!is_log).then_some(0);
            if is_log {
                let mut next = session.by_key[usize::from(key.0)].last;
                // Entries of one key are in the order of the log.
                while let Some(index) = next {
                    let entry = &session.dependencies[index as usize];
                    if !self.disks.misses(node, key, &entry.dependency.version) {
                        break;
                    }
                    first = Some(index);
                    next = entry.previous_same_key;
                }
            }
            if let Some(first) = first.filter(|first| *first < self.held_prefix[prefix_index]) {
                self.held_prefix[prefix_index] = first;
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

    /// Checks again all writes of a session that may depend on the lost one.
    fn recheck_dependents(&mut self, loss: Loss, findings: &mut Vec<Finding>) {
        let Loss {
            client,
            node,
            key,
            first,
            at,
        } = loss;
        let client = usize::from(client.0);
        let may_be_affected = |writes: &[Write], write: WriteId| {
            let invocation = writes[write_index(write)].invocation;
            invocation.is_some_and(|invocation| invocation.dependency_count > first)
        };
        let start = self.sessions[client]
            .writes
            .partition_point(|write| !may_be_affected(&self.writes, *write));
        for index in start..self.sessions[client].writes.len() {
            let write = self.sessions[client].writes[index];
            self.check_dependencies(write, node, at, Some(key), findings);
        }
    }

    fn wipe(&mut self, node: NodeId, record: &Record) {
        if !self.disks.is_replica(node) {
            return;
        }
        self.disks.wipe(node, record);
        for write in &mut self.writes {
            write.held_by &= !node.bit();
        }
        for client in 0..self.sessions.len() {
            self.held_prefix[client * self.nodes + usize::from(node.0)] = 0;
        }
    }

    /// The client that made the write of a finding, and the invocation of that write.
    pub fn writer(&self, finding: &Finding) -> Option<(ClientId, Seq)> {
        let invocation = self.invocation(finding.write)?;
        Some((invocation.client, invocation.invoked))
    }

    /// The dependency that a finding violates. If the replica misses several, the last one that the session learnt of.
    pub fn violated_dependency(&self, finding: &Finding) -> Option<Dependency> {
        let invocation = self.invocation(finding.write)?;
        let entries = &self.sessions[usize::from(invocation.client.0)].dependencies;
        match finding.anomaly {
            Anomaly::Misordered { index } => Some(entries.get(index as usize)?.dependency),
            Anomaly::MissingDependency { node, lost_key } => {
                let is_missing = |dependency: &Dependency| {
                    lost_key.is_none_or(|key| key == dependency.key)
                        && self.disks.misses(node, dependency.key, &dependency.version)
                };
                let newest_first = entries[..invocation.dependency_count as usize].iter().rev();
                newest_first.map(|entry| entry.dependency).find(is_missing)
            }
        }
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
