//! Checks linearizability online, one answer at a time. The parent module describes the method.
//!
//! A *cluster* is a write and the reads that saw it. Times are record numbers ([`Seq`]). A write is *settled* once it has been
//! acknowledged or seen.
//! In the trace, `Invoked` and `Ended` enclose an operation, and `Saw` has a value (`held`) that a read returned.

use crate::primitives::ids::{Held, KeyId, OpId, Value, WriteId};
use crate::primitives::in_place::clone_in_place;
use crate::promise::sessions::{Retry, Sessions};
use crate::scenario::Scenario;
use crate::trace::{Action, Kind, Outcome, Record, Seq};

/// The state of the check: a register for each key, and a cluster for each write.
#[derive(Debug)]
pub(in crate::promise) struct Linearizable {
    sessions: Sessions,
    /// By key.
    registers: Vec<Register>,
    /// By write id, from 1.
    clusters: Vec<Cluster>,
    pub(super) times_tested: u32,
}

clone_in_place!(Linearizable: sessions, registers, clusters, times_tested);

/// The state of one key.
#[derive(Clone, Debug, Default)]
struct Register {
    /// Set when the key turns out to be no register: it returned concurrent values, a merged value, or a value that nobody wrote.
    is_given_up: bool,
    /// Among the reads that found nothing, the one that began last.
    last_empty_read: Option<Read>,
    /// The settled writes, in the order in which they settled.
    settled: Vec<WriteId>,
}

/// A write, and the reads that saw it.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Cluster {
    pub invoked: Option<Seq>,
    /// The end of the write, if it was acknowledged.
    pub acked: Option<Seq>,
    /// If the acknowledgement was that of a retry: the retry's invocation, and the record in which a leader recognised it.
    pub retry: Option<(Seq, Seq)>,
    pub refused: Option<Seq>,
    /// Among the reads, the one that ended first.
    pub first_read: Option<Read>,
    /// Among the reads, the one that began last.
    pub last_read: Option<Read>,
    /// The value that the reads saw.
    value: Value,
}

/// A read that returned something.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Read {
    pub begins: Seq,
    pub ends: Seq,
}

/// An answer that no order explains.
#[derive(Clone, Copy, Debug)]
pub(in crate::promise) struct Finding {
    /// The record that completes the violation.
    pub at: Seq,
    pub(super) read: Read,
    /// The write that the read saw; `None` if the key was empty.
    pub write: Option<WriteId>,
    pub(super) contradiction: Contradiction,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Contradiction {
    /// The read is stale: this write came after the one that the read saw, and before the read.
    Stale(WriteId),
    /// The write that the read saw was refused.
    Refused(Seq),
    /// Another read saw a different value of the same write.
    OtherValue(Read),
}

impl Linearizable {
    pub fn new(scenario: &Scenario) -> Self {
        Linearizable::with_size(scenario.clients.len(), usize::from(scenario.structure.keys))
    }

    /// A monitor for this many clients and keys.
    pub(super) fn with_size(clients: usize, keys: usize) -> Self {
        Linearizable {
            sessions: Sessions::new(clients),
            registers: vec![Register::default(); keys],
            clusters: Vec::new(),
            times_tested: 0,
        }
    }

    pub(super) fn cluster(&self, write: WriteId) -> &Cluster {
        &self.clusters[write_index(write)]
    }

    /// Whether the key may still be a register.
    pub(super) fn is_register(&self, key: KeyId) -> bool {
        !self.registers[usize::from(key.0)].is_given_up
    }

    /// Processes the next group of records.
    pub(super) fn check(&mut self, records: &[Record]) -> Option<Finding> {
        let record = &records[0];
        match record.kind {
            Kind::Invoked { op, action } => {
                self.sessions.begin(op, action, record.seq);
                if let Action::Write { write, .. } = action {
                    let count = write_index(write) + 1;
                    if self.clusters.len() < count {
                        self.clusters.resize(count, Cluster::default());
                    }
                    self.clusters[write_index(write)].invoked = Some(record.seq);
                }
                None
            }
            // A leader has recognised this write as a retry of `earlier`.
            Kind::Recognised { op, earlier, .. } => {
                self.sessions.recognise(op, earlier, record.seq);
                None
            }
            Kind::Ended { op, outcome } => self.on_ended(op, outcome, record.seq),
            Kind::Saw { op, key, held, .. } => {
                let read = Read {
                    begins: self.sessions.open(op)?.invoked,
                    ends: record.seq,
                };
                let was_invoked = |write| {
                    self.clusters
                        .get(write_index(write))
                        .is_some_and(|cluster| cluster.invoked.is_some())
                };
                let has_siblings = records.len() > 1;
                let is_unknown_write = !held.write.is_none_or(was_invoked);
                let register = &mut self.registers[usize::from(key.0)];
                register.is_given_up |= has_siblings || held.is_merged() || is_unknown_write;
                if register.is_given_up {
                    return None;
                }
                self.check_read(key, read, held)
            }
            _ => None,
        }
    }

    /// Handles the end of an operation. Returns a finding if a write is refused after a read saw it.
    fn on_ended(&mut self, op: OpId, outcome: Outcome, ended: Seq) -> Option<Finding> {
        let open = self.sessions.end(op)?;
        let Action::Write { write, key, .. } = open.action else {
            return None;
        };
        if let Some(retry) = open.retry {
            if let Outcome::Written { .. } = outcome {
                self.on_retry_acknowledged(key, retry, open.invoked, ended);
            }
            return None;
        }
        let cluster = &mut self.clusters[write_index(write)];
        match (outcome, cluster.first_read) {
            (Outcome::Written { .. }, first_read) => {
                if first_read.is_none() {
                    self.registers[usize::from(key.0)].settled.push(write);
                }
                cluster.acked = Some(ended);
            }
            (Outcome::Refused, Some(read)) => {
                return Some(Finding {
                    at: ended,
                    read,
                    write: Some(write),
                    contradiction: Contradiction::Refused(ended),
                });
            }
            (Outcome::Refused, None) => cluster.refused = Some(ended),
            _ => {}
        }
        None
    }

    /// A retry writes nothing. Its acknowledgement counts for the original write.
    fn on_retry_acknowledged(&mut self, key: KeyId, retry: Retry, invoked: Seq, ended: Seq) {
        if let Some(cluster) = self.clusters.get_mut(write_index(retry.original))
            && cluster.acked.is_none()
        {
            if cluster.first_read.is_none() {
                let register = &mut self.registers[usize::from(key.0)];
                register.settled.push(retry.original);
            }
            cluster.acked = Some(ended);
            cluster.retry = Some((invoked, retry.recognised));
        }
    }

    /// Checks a read's value. If it contradicts nothing, adds the read to the cluster of the write that it saw.
    fn check_read(&mut self, key: KeyId, read: Read, held: Held) -> Option<Finding> {
        let write = held.write;
        let contradiction = self.find_contradiction(key, read, held);
        let register = &mut self.registers[usize::from(key.0)];
        let is_tested = register.settled.first().is_some_and(|first| {
            self.clusters[write_index(*first)].first_end() < Some(read.begins)
        });
        self.times_tested += u32::from(is_tested || contradiction.is_some());
        if let Some(contradiction) = contradiction {
            return Some(Finding {
                at: read.ends,
                read,
                write,
                contradiction,
            });
        }
        let last = match write {
            None => &mut register.last_empty_read,
            Some(write) => {
                let cluster = &mut self.clusters[write_index(write)];
                if cluster.first_end().is_none() {
                    register.settled.push(write);
                }
                cluster.first_read.get_or_insert(read);
                cluster.value = held.value;
                &mut cluster.last_read
            }
        };
        if last.is_none_or(|last| last.begins < read.begins) {
            *last = Some(read);
        }
        None
    }

    /// Why a read can't have seen this value, given all correct answers before it.
    fn find_contradiction(&self, key: KeyId, read: Read, held: Held) -> Option<Contradiction> {
        let register = &self.registers[usize::from(key.0)];
        let write = held.write;
        let (first_end, last_begin) = match write {
            None => (None, register.last_empty_read.map(|empty| empty.begins)),
            Some(write) => {
                let cluster = self.cluster(write);
                if let Some(refused) = cluster.refused {
                    return Some(Contradiction::Refused(refused));
                }
                if let Some(first) = cluster.first_read
                    && cluster.value != held.value
                {
                    return Some(Contradiction::OtherValue(first));
                }
                // The write is open and nobody has seen it yet, so it may be taking effect right now.
                let first_end = cluster.first_end()?;
                (Some(first_end), cluster.last_begin())
            }
        };
        // Writes that were settled before this cluster's last beginning need no new check. Of the writes
        // settled since, nearly all began after this cluster's first end, so the search stops early.
        let settled = register.settled.iter().rev().copied();
        settled
            .map(|other| (other, self.cluster(other)))
            .skip_while(|(_, other)| other.first_end() >= Some(read.begins))
            .take_while(|(_, other)| other.first_end() >= last_begin)
            .find(|(other, cluster)| Some(*other) != write && cluster.last_begin() > first_end)
            .map(|(other, _)| Contradiction::Stale(other))
    }
}

impl Cluster {
    /// The earliest end among the cluster's operations.
    pub fn first_end(&self) -> Option<Seq> {
        match (self.acked, self.first_read.map(|first| first.ends)) {
            (Some(acked), Some(seen)) => Some(acked.min(seen)),
            (acked, seen) => acked.or(seen),
        }
    }

    /// The latest beginning among the cluster's operations.
    fn last_begin(&self) -> Option<Seq> {
        self.invoked.max(self.last_read.map(|last| last.begins))
    }
}

/// A write's index in a table, from 0.
fn write_index(write: WriteId) -> usize {
    // Writes are numbered from 1.
    write.0 as usize - 1
}
