//! [`ChartData`]: the time series behind a run's charts. They are extended as the trace grows, so each record is read only once.
//!
//! The *trace* is the list of a run's event records, and a `Seq` is the index of one. A *frontier* is the set of a key's newest
//! versions.

use replication::facts::{Frontier, get_or_grow};
use replication::faults::Faults;
use replication::measure::outage::Outages;
use replication::measure::{Meter, MeterEvent};
use replication::primitives::ids::{KeyId, NodeId, Place, Version, WriteId};
use replication::run::Run;
use replication::scenario::Structure;
use replication::trace::{Action, Kind, Outcome, Record, Seq};
use run_index::Message;

use super::lag::{Lag, Steps};
use super::logs::LogLag;
use super::registers::RegisterLag;

/// The measurements of one run, for any cursor (playback position) in its simulated part.
///
/// The page keeps one for each run, and calls [`update`](ChartData::update) before it draws. If `update` gets another run than
/// before, it starts from scratch.
#[derive(Clone, Debug, Default)]
pub struct ChartData {
    pub(super) operations: Vec<EndedOp>,
    pub(super) reads: Vec<ValueRead>,
    /// The messages that each node has received.
    pub(super) received: Vec<Vec<Received>>,
    /// The lag of each replica.
    pub(super) lag: Vec<Steps<Lag>>,
    /// How many disks have the newest acknowledged write, over time.
    pub(super) copies: Steps<DiskCopies>,
    pub(super) outages: Outages,
    pub(super) crashes: Vec<Seq>,

    // The state of the scan through the trace.
    record_count: usize,
    last_record: Option<Record>,
    /// Turns records into ended operations and read values.
    meter: Meter,
    lag_tracker: Option<LagTracker>,
    fault_periods: Vec<FaultPeriod>,
    link_faults: Faults,
    /// The nodes that are down, and those that are paused, as bit sets.
    down: u16,
    paused: u16,
    newest_acked: Option<AckedWrite>,
    /// For each key, the acknowledged versions that no other one supersedes.
    frontiers: Vec<Frontier<Version>>,
    /// The key of each write, indexed by write ID.
    key_by_write: Vec<u8>,
}

/// An operation that has ended.
#[derive(Clone, Copy, Debug)]
pub(super) struct EndedOp {
    /// The record of its end.
    pub seq: Seq,
    pub at_us: u64,
    pub latency_us: u64,
    pub outcome: Outcome,
    /// `None` for a read.
    pub written_key: Option<KeyId>,
    /// Whether there was a fault at any moment while it ran.
    pub during_fault: bool,
}

impl EndedOp {
    pub fn is_write(&self) -> bool {
        self.written_key.is_some()
    }

    /// Whether the write was acknowledged, or the read was answered.
    pub fn succeeded(&self) -> bool {
        matches!(self.outcome, Outcome::Written { .. } | Outcome::Answered)
    }
}

/// A value that a read returned.
#[derive(Clone, Copy, Debug)]
pub(super) struct ValueRead {
    pub seq: Seq,
    pub at_us: u64,
    pub stale: bool,
}

/// A message that reached a node.
#[derive(Clone, Copy, Debug)]
pub(super) struct Received {
    pub seq: Seq,
    pub from_client: bool,
}

/// How many of a key's `replicas` have the newest acknowledged write on their disks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct DiskCopies {
    pub write: WriteId,
    pub holders: u8,
    pub replicas: u8,
}

/// A period in which a node is down or paused, or a link is cut or slow.
#[derive(Clone, Copy, Debug)]
struct FaultPeriod {
    from_us: u64,
    /// `None` if it has not ended.
    to_us: Option<u64>,
}

#[derive(Clone, Copy, Debug)]
struct AckedWrite {
    write: WriteId,
    key: KeyId,
    version: Version,
}

/// Follows what each replica has on its disk: a log that all replicas share, or else a *register* (a versioned value) for each key.
#[derive(Clone, Debug)]
enum LagTracker {
    Logs(LogLag),
    Registers(RegisterLag),
}

impl ChartData {
    /// Reads the records that are new since the last call.
    pub fn update(&mut self, run: &dyn Run) {
        let (records, scenario) = (run.records(), run.scenario());
        // In the same run, the record that was read last is still at its index.
        let is_other_run = (self.last_record)
            .is_some_and(|last| records.get(self.record_count - 1) != Some(&last));
        if is_other_run {
            *self = ChartData::default();
        }
        let structure = &scenario.structure;
        if self.lag_tracker.is_none() {
            self.lag_tracker = Some(if structure.has_one_log() {
                LagTracker::Logs(LogLag::new(structure, scenario.settings.visible))
            } else {
                LagTracker::Registers(RegisterLag::new(structure))
            });
            let replicas = usize::from(structure.nodes);
            self.lag = vec![Steps::default(); replicas];
            self.received = vec![Vec::new(); replicas + structure.helper_nodes().count()];
            self.frontiers = vec![Frontier::default(); usize::from(structure.keys)];
        }
        let new_records = &records[self.record_count..];
        for record in new_records {
            if record.kind == Kind::Delivered {
                self.track_delivery(record, records);
            } else {
                self.track_faults(record);
                let disks_changed = self.track_lag(record);
                self.track_copies(record, structure, disks_changed);
            }
        }
        self.outages.observe(new_records, Some(scenario));
        self.track_operations(new_records);
        self.record_count = records.len();
        self.last_record = records.last().copied();
    }

    /// Returns how many records have been read.
    pub fn record_count(&self) -> usize {
        self.record_count
    }

    /// Returns the operations that ended within the first `happened` records.
    pub(super) fn operations_before(&self, happened: usize) -> &[EndedOp] {
        let count = (self.operations).partition_point(|op| op.seq.index() < happened);
        &self.operations[..count]
    }

    /// Returns the values that were read within the first `happened` records.
    pub(super) fn reads_before(&self, happened: usize) -> &[ValueRead] {
        let count = self.reads.partition_point(|op| op.seq.index() < happened);
        &self.reads[..count]
    }

    fn track_operations(&mut self, records: &[Record]) {
        self.meter
            .observe(records, |record, metered| match metered {
                MeterEvent::Saw { stale } => self.reads.push(ValueRead {
                    seq: record.seq,
                    at_us: record.at.0,
                    stale,
                }),
                MeterEvent::Ended {
                    action,
                    outcome,
                    since,
                } => {
                    let overlaps = |fault: &FaultPeriod| {
                        fault.from_us <= record.at.0
                            && fault.to_us.is_none_or(|to_us| to_us >= since.0)
                    };
                    self.operations.push(EndedOp {
                        seq: record.seq,
                        at_us: record.at.0,
                        latency_us: record.at.since_us(since),
                        outcome,
                        written_key: match action {
                            Action::Write { key, .. } => Some(key),
                            Action::Read { .. } => None,
                        },
                        during_fault: self.fault_periods.iter().rev().any(overlaps),
                    });
                }
            });
    }

    fn track_delivery(&mut self, delivery: &Record, trace: &[Record]) {
        let sending = delivery.cause.and_then(|seq| trace.get(seq.index()));
        if let Some(message) = sending.and_then(Message::sent_in)
            && let Place::Node(NodeId(node)) = message.to
            && let Some(received) = self.received.get_mut(usize::from(node))
        {
            received.push(Received {
                seq: delivery.seq,
                from_client: matches!(message.from, Place::Client(_)),
            });
        }
    }

    /// Returns whether the record may have changed what a replica has.
    fn track_lag(&mut self, record: &Record) -> bool {
        let Some(tracker) = &mut self.lag_tracker else {
            return false;
        };
        let has_changed = match tracker {
            LagTracker::Logs(logs) => logs.apply(record),
            LagTracker::Registers(registers) => registers.apply(record),
        };
        if has_changed {
            for (node, steps) in self.lag.iter_mut().enumerate() {
                let lag = match tracker {
                    LagTracker::Logs(logs) => logs.lag(node),
                    LagTracker::Registers(registers) => registers.lag(node),
                };
                steps.push(record.seq, record.at.0, lag);
            }
        }
        has_changed
    }

    /// Follows how many disks have the newest acknowledged write.
    fn track_copies(&mut self, record: &Record, structure: &Structure, disks_changed: bool) {
        match record.kind {
            Kind::Invoked {
                action: Action::Write { write, key, .. },
                ..
            } => *get_or_grow(&mut self.key_by_write, write.0 as usize) = key.0,
            Kind::Acknowledged { write, version, .. } => {
                let key = KeyId(self.key_by_write[write.0 as usize]);
                if self.frontiers[usize::from(key.0)].insert(version) {
                    self.newest_acked = Some(AckedWrite {
                        write,
                        key,
                        version,
                    });
                }
            }
            _ if !disks_changed => return,
            _ => {}
        }
        let Some(newest) = self.newest_acked else {
            return;
        };
        let holders = match (&self.lag_tracker, newest.version) {
            (Some(LagTracker::Registers(lag)), version) => lag.holders(newest.key, version),
            (Some(LagTracker::Logs(lag)), Version::Log(position)) => lag
                .logs
                .holders(structure.partition_of(newest.key), position),
            _ => 0,
        };
        let copies = DiskCopies {
            write: newest.write,
            holders: holders as u8,
            replicas: structure.copies,
        };
        self.copies.push(record.seq, record.at.0, copies);
    }

    fn track_faults(&mut self, record: &Record) {
        match record.kind {
            Kind::Crashed { node, .. } => {
                self.down |= node.bit();
                self.crashes.push(record.seq);
            }
            Kind::Restarted { node } => self.down &= !node.bit(),
            Kind::Paused { node } => self.paused |= node.bit(),
            Kind::Resumed { node } => self.paused &= !node.bit(),
            Kind::Cut { .. } | Kind::Healed { .. } => self.link_faults.follow_cuts(&record.kind),
            Kind::Slowed { from, to, by_us } => {
                self.link_faults.slow(from, to, by_us);
                self.link_faults.slow(to, from, by_us);
            }
            _ => return,
        }
        // A crash ends a pause.
        self.paused &= !self.down;
        let has_fault = self.down != 0 || self.paused != 0 || self.link_faults != Faults::default();
        let open_period = self
            .fault_periods
            .last_mut()
            .filter(|last| last.to_us.is_none());
        match open_period {
            Some(period) if !has_fault => period.to_us = Some(record.at.0),
            None if has_fault => self.fault_periods.push(FaultPeriod {
                from_us: record.at.0,
                to_us: None,
            }),
            _ => {}
        }
    }
}
