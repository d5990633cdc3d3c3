//! The numbers for the charts. They are updated as the trace grows, so each record is read only once.

use replication::facts::{Frontier, grown};
use replication::faults::Faults;
use replication::measure::outage::Outages;
use replication::measure::{Meter, Metered};
use replication::primitives::ids::{KeyId, NodeId, Place, Version, WriteId};
use replication::run::Run;
use replication::trace::{Action, Kind, Outcome, Record, Seq};
use run_index::Message;

use super::lag::{Behind, Steps};
use super::logs::LogLag;
use super::registers::RegisterLag;

/// The numbers of one run, for any cursor in the known part of it.
///
/// The page keeps a tally for each run and calls [`update`](ChartData::update) before it draws. If a tally is shown
/// another run, it notices and starts again.
#[derive(Clone, Debug, Default)]
pub struct ChartData {
    known: usize,
    last: Option<Record>,
    meter: Meter,
    pub(super) ended: Vec<Ended>,
    pub(super) reads: Vec<Returned>,
    /// By node, the messages that reached it.
    pub(super) reached: Vec<Vec<Reached>>,
    /// By node, how far it is behind.
    pub(super) lag: Vec<Steps<Behind>>,
    pub(super) copies: Steps<Copies>,
    pub(super) spans: Vec<Span>,
    pub(super) outages: Outages,
    pub(super) crashes: Vec<Seq>,
    disks: Option<Disks>,
    faults: Faults,
    down: u16,
    paused: u16,
    newest: Option<Newest>,
    /// By key, the acknowledged versions that no other one supersedes.
    fronts: Vec<Frontier<Version>>,
    /// By write, its key.
    keys: Vec<u8>,
}

/// An operation that is over.
#[derive(Clone, Copy, Debug)]
pub(super) struct Ended {
    pub seq: Seq,
    pub at_us: u64,
    pub took_us: u64,
    pub write: bool,
    pub outcome: Outcome,
    pub key: Option<KeyId>,
    /// Whether there was a fault at any moment while it ran.
    pub during_fault: bool,
}

impl Ended {
    /// Whether the operation was done or answered.
    pub fn is_answered(&self) -> bool {
        matches!(self.outcome, Outcome::Written { .. } | Outcome::Answered)
    }
}

/// A key that a read returned.
#[derive(Clone, Copy, Debug)]
pub(super) struct Returned {
    pub seq: Seq,
    pub at_us: u64,
    pub stale: bool,
}

/// A message that reached a node.
#[derive(Clone, Copy, Debug)]
pub(super) struct Reached {
    pub seq: Seq,
    pub from_client: bool,
}

/// How many disks have the newest acknowledged write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Copies {
    pub write: WriteId,
    pub have: u8,
    pub of: u8,
}

/// A period with a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Span {
    pub seq: Seq,
    pub from_us: u64,
    /// `None` if the fault has not ended.
    pub to_us: Option<u64>,
}

#[derive(Clone, Copy, Debug)]
struct Newest {
    write: WriteId,
    key: KeyId,
    version: Version,
}

/// What each replica has on its disk.
#[derive(Clone, Debug)]
enum Disks {
    Logs(LogLag),
    Registers(RegisterLag),
}

impl ChartData {
    /// Takes in the records that are new since the last call.
    pub fn update(&mut self, run: &dyn Run) {
        let records = run.records();
        let same = self
            .last
            .is_none_or(|last| records.get(self.known - 1) == Some(&last));
        if !same {
            *self = ChartData::default();
        }
        let structure = &run.scenario().structure;
        if self.disks.is_none() {
            self.disks = Some(if structure.has_one_log() {
                Disks::Logs(LogLag::new(structure, run.scenario().settings.visible))
            } else {
                Disks::Registers(RegisterLag::new(structure))
            });
            let nodes = usize::from(structure.nodes);
            self.lag = vec![Steps::default(); nodes];
            self.reached = vec![Vec::new(); nodes + structure.extras().count()];
            self.fronts = vec![Frontier::default(); usize::from(structure.keys)];
        }
        let new = &records[self.known..];
        for record in new {
            self.take(record, records, run);
        }
        self.outages.take(new, Some(run.scenario()));
        self.meter_on(new);
        self.known = records.len();
        self.last = records.last().copied();
    }

    /// How many records it knows.
    pub fn known(&self) -> usize {
        self.known
    }

    /// The operations that had ended after this many records.
    pub(super) fn ended_before(&self, happened: usize) -> &[Ended] {
        let count = self.ended.partition_point(|op| op.seq.index() < happened);
        &self.ended[..count]
    }

    /// What reads had returned after this many records.
    pub(super) fn reads_before(&self, happened: usize) -> &[Returned] {
        let count = self.reads.partition_point(|op| op.seq.index() < happened);
        &self.reads[..count]
    }

    fn meter_on(&mut self, new: &[Record]) {
        let (ended, reads, spans) = (&mut self.ended, &mut self.reads, &self.spans);
        self.meter.take(new, |record, metered| match metered {
            Metered::Saw { stale } => reads.push(Returned {
                seq: record.seq,
                at_us: record.at.0,
                stale,
            }),
            Metered::Ended {
                action,
                outcome,
                since,
            } => {
                let overlaps = |span: &Span| {
                    span.from_us <= record.at.0 && span.to_us.is_none_or(|to_us| to_us >= since.0)
                };
                ended.push(Ended {
                    seq: record.seq,
                    at_us: record.at.0,
                    took_us: record.at.since_us(since),
                    write: matches!(action, Action::Write { .. }),
                    outcome,
                    key: match action {
                        Action::Write { key, .. } => Some(key),
                        Action::Read { .. } => None,
                    },
                    during_fault: spans.iter().rev().any(overlaps),
                });
            }
        });
    }

    fn take(&mut self, record: &Record, trace: &[Record], run: &dyn Run) {
        self.note_faults(record);
        if record.kind == Kind::Delivered {
            let sent = record.cause.and_then(|seq| trace.get(seq.index()));
            if let Some(sent) = sent.and_then(Message::of)
                && let Place::Node(NodeId(node)) = sent.to
                && let Some(reached) = self.reached.get_mut(usize::from(node))
            {
                reached.push(Reached {
                    seq: record.seq,
                    from_client: matches!(sent.from, Place::Client(_)),
                });
            }
            return;
        }
        let nodes = self.lag.len();
        let changed = match &mut self.disks {
            Some(Disks::Logs(logs)) => logs.take(record),
            Some(Disks::Registers(registers)) => registers.take(record),
            None => false,
        };
        if changed {
            for node in 0..nodes {
                let behind = match &mut self.disks {
                    Some(Disks::Logs(logs)) => logs.behind(node),
                    Some(Disks::Registers(registers)) => registers.behind(node),
                    None => Behind::default(),
                };
                self.lag[node].push(record.seq, record.at.0, behind);
            }
        }
        self.note_copies(record, run, changed);
    }

    /// Follows how many disks have the newest acknowledged write.
    fn note_copies(&mut self, record: &Record, run: &dyn Run, changed: bool) {
        match record.kind {
            Kind::Invoked {
                action: Action::Write { write, key, .. },
                ..
            } => *grown(&mut self.keys, write.0 as usize) = key.0,
            Kind::Acknowledged { write, version, .. } => {
                let key = KeyId(self.keys[write.0 as usize]);
                if self.fronts[usize::from(key.0)].insert(version) {
                    self.newest = Some(Newest {
                        write,
                        key,
                        version,
                    });
                }
            }
            _ if !changed => return,
            _ => {}
        }
        let Some(Newest {
            write,
            key,
            version,
        }) = self.newest
        else {
            return;
        };
        let structure = &run.scenario().structure;
        let have = match (&self.disks, version) {
            (Some(Disks::Registers(lag)), _) => lag.holders(key, version),
            (Some(Disks::Logs(lag)), Version::Log(position)) => {
                lag.logs.holders(structure.partition_of(key), position)
            }
            _ => 0,
        };
        let (have, of) = (have as u8, structure.copies);
        let copies = Copies { write, have, of };
        self.copies.push(record.seq, record.at.0, copies);
    }

    fn note_faults(&mut self, record: &Record) {
        match record.kind {
            Kind::Crashed { node, .. } => {
                self.down |= node.bit();
                self.crashes.push(record.seq);
            }
            Kind::Restarted { node } => self.down &= !node.bit(),
            Kind::Paused { node } => self.paused |= node.bit(),
            Kind::Resumed { node } => self.paused &= !node.bit(),
            Kind::Cut { .. } | Kind::Healed { .. } => self.faults.follow_cuts(&record.kind),
            Kind::Slowed { from, to, by_us } => {
                self.faults.slow(from, to, by_us);
                self.faults.slow(to, from, by_us);
            }
            _ => return,
        }
        // A crash ends a pause.
        self.paused &= !self.down;
        let broken = self.down != 0 || self.paused != 0 || self.faults != Faults::default();
        let open = self.spans.last().is_some_and(|span| span.to_us.is_none());
        let at_us = record.at.0;
        match (broken, open) {
            (true, false) => self.spans.push(Span {
                seq: record.seq,
                from_us: at_us,
                to_us: None,
            }),
            (false, true) => {
                if let Some(span) = self.spans.last_mut() {
                    span.to_us = Some(at_us);
                }
            }
            _ => {}
        }
    }
}
