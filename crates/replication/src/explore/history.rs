//! The history: what has happened so far, as far as the promise depends on it. It is a component of each state, like a
//! history variable in TLA+, so that checking a promise is checking an invariant.
//!
//! A history has no times, and keeps an order only if the promise needs it, so that many paths lead to the same state. The
//! ordinary monitor checks each distinct history once, on trace records that are reconstructed from it.
//! A *promise* is a consistency guarantee, and a *monitor* checks one. The *target* is what the search looks for. A `Kind` is the
//! content of one trace record.

use smallvec::SmallVec;

use super::draws;
use super::results::{Got, ReadResult, sorted};
use super::target::SearchTarget;
use crate::primitives::ids::{
    ClientId, Held, KeyId, NodeId, OpId, PartitionId, Position, Version, WriteId,
};
use crate::primitives::ordered::SortedMap;
use crate::primitives::time::SimTime;
use crate::promise::counted::{Count, Promises};
use crate::promise::counters::Counters;
use crate::promise::declaration::SystemClass;
use crate::promise::{Promise, is_in_group};
use crate::run::Run;
use crate::scenario::{
    ClientOperation, ClientWorkload, Conflicts, ProtocolKind, ReadPolicy, Scenario, Structure,
    Versions,
};
use crate::trace::{Action, Kind, Outcome, Record, Seq};

/// The largest number of operations in a search. A set of operations is a `u32` with one bit for each.
pub const OPERATIONS_MAX: usize = 32;

/// The searchable promises that a single key can break. `HistoryChecker::supported_promises` lists them first.
pub static SINGLE_KEY_PROMISES: [Promise; 5] = [
    Promise::ReadYourWrites,
    Promise::MonotonicReads,
    Promise::Linearizable,
    Promise::NoAckedWriteLost,
    Promise::OneLeaderAtATime,
];

/// The events that a promise can depend on. The [`Projection`] decides which of them are recorded.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct History {
    /// What clients did and saw.
    operations: SortedMap<OpId, Operation>,
    /// For each partition, the acknowledgements that show whether an old leader acted after its successor.
    acknowledgements: SortedMap<(PartitionId, AckEpoch), Kind>,
    /// The log entries on the disks, keyed by partition, replica and index.
    logs: SortedMap<(PartitionId, NodeId, u32), Kind>,
    /// The leaders that may acknowledge writes, as a bit set.
    serving_leaders: u16,
    /// For each partition, the promotion of the leader with the highest epoch.
    promotions: SortedMap<PartitionId, Kind>,
}

/// A history keeps two acknowledgements of writes for a partition. They differ in their epoch, the number of the leader's term.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum AckEpoch {
    /// One in the highest epoch so far.
    Highest,
    /// One in a lower epoch that came after one in a higher epoch: a replaced leader was still acting.
    Stale,
}

#[derive(Clone, Debug, PartialEq)]
struct Operation {
    action: Action,
    /// The operations that ended before it began, as a bit set.
    predecessors: u32,
    saw: SmallVec<(KeyId, Held), 1>,
    outcome: Option<Outcome>,
}

/// Extends and checks the histories for one target.
#[derive(Clone, Debug)]
pub struct HistoryChecker {
    pub target: SearchTarget,
    projection: Projection,
    pub scenario: Scenario,
    /// For each client, how many operations the clients before it have.
    operations_before: Vec<u32>,
}

/// The part of a trace that a history keeps. The less it keeps, the fewer states there are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Projection {
    /// Which write each read saw, and which operations ended before others began.
    RealTime,
    /// Like `RealTime`, and also the versions.
    VersionedRealTime,
    /// The values that each read saw.
    Values,
    /// What each client saw, by version.
    Sessions,
    /// Which leaders acknowledged writes.
    Leaders,
    /// Which leaders may acknowledge writes.
    Leases,
    /// Which writes were acknowledged to clients, and which replicas became leader with which logs.
    Logs,
}

impl HistoryChecker {
    /// The promises that a search can answer questions about. Those of one key come first.
    pub fn supported_promises(structure: &Structure) -> Vec<Promise> {
        let class = match structure.kind {
            ProtocolKind::SingleLeader => SystemClass::SingleLeader,
            ProtocolKind::Leaderless if structure.versions == Versions::Timestamps => {
                SystemClass::Registers
            }
            ProtocolKind::MultiLeader
                if !matches!(structure.conflicts, Conflicts::Merge | Conflicts::Siblings) =>
            {
                SystemClass::OneValue
            }
            _ => SystemClass::Any,
        };
        // Each class is a subset of the lower ones, so it supports all promises that need a lower class.
        let is_supported =
            |promise: &Promise| promise.search().is_some_and(|needs| needs.system <= class);
        let mut all: Vec<Promise> = Promise::all().filter(is_supported).collect();
        // `false` sorts first.
        all.sort_by_key(|promise| !SINGLE_KEY_PROMISES.contains(promise));
        all
    }

    pub fn new(target: SearchTarget, scenario: &Scenario) -> Self {
        let mut count = 0;
        let operations_before = scenario.clients.iter().map(|client| {
            let operations_before = count;
            if let ClientWorkload::Steps(steps) = &client.workload {
                count += steps.len() as u32;
            }
            operations_before
        });
        HistoryChecker {
            target,
            projection: match target {
                SearchTarget::Broken(Promise::ReadYourWrites | Promise::MonotonicReads) => {
                    Projection::Sessions
                }
                SearchTarget::Broken(Promise::OneLeaderAtATime) => Projection::Leaders,
                SearchTarget::Broken(Promise::NoAckedWriteLost) => Projection::Logs,
                // These monitors need no times, but they must hear of a write before somebody sees it.
                SearchTarget::Broken(Promise::ConsistentPrefix) => Projection::VersionedRealTime,
                SearchTarget::Broken(_) => Projection::RealTime,
                SearchTarget::TwoLeaders => Projection::Leases,
                SearchTarget::Results => Projection::Values,
            },
            operations_before: operations_before.collect(),
            scenario: scenario.clone(),
        }
    }

    pub fn lists_results(&self) -> bool {
        self.projection == Projection::Values
    }

    /// Whether the target depends on whether the requests of one read arrive at different times. A read has
    /// several requests if its keys are in several partitions, or if a replica sends it on to the leader.
    pub fn depends_on_request_delays(&self) -> bool {
        let scenario = &self.scenario;
        let spans_partitions =
            || (scenario.step_ops()).any(|op| draws::partitions(scenario, op).len() > 1);
        match self.target {
            SearchTarget::Results => {
                spans_partitions()
                    || matches!(scenario.settings.reads, ReadPolicy::SessionToken { .. })
            }
            SearchTarget::Broken(Promise::ConsistentPrefix | Promise::Sequential) => {
                spans_partitions()
            }
            _ => false,
        }
    }

    /// What each read has returned. One that has not begun counts as skipped.
    pub fn reads(&self, history: &History) -> Vec<ReadResult> {
        let mut results = Vec::new();
        for op in self.scenario.step_ops() {
            let step = &self.scenario.steps_of(op.client)[op.number as usize];
            let ClientOperation::Read(keys) = step.act.operation else {
                continue;
            };
            for key in keys.iter() {
                let operation = history.operations.get(op);
                let got = operation.map_or(Got::Skipped, |operation| operation.got(key));
                results.push(ReadResult { op, key, got });
            }
        }
        results
    }

    /// What each read has returned in a run of the ordinary engine, up to its cursor.
    pub fn reads_in(&self, run: &dyn Run) -> Vec<ReadResult> {
        let records = &run.records()[..run.happened()];
        let kinds = records.iter().map(|record| record.kind);
        let kinds: Vec<Kind> = kinds.filter(|kind| self.is_relevant(kind)).collect();
        self.reads(&self.extend(&History::default(), &kinds))
    }

    /// Whether the history needs this record.
    pub fn is_relevant(&self, kind: &Kind) -> bool {
        match kind {
            Kind::Invoked { .. } | Kind::Ended { .. } => {
                !matches!(self.projection, Projection::Leaders | Projection::Leases)
            }
            Kind::Saw { .. } => !matches!(
                self.projection,
                Projection::Leaders | Projection::Leases | Projection::Logs
            ),
            Kind::Acknowledged { .. } => self.projection == Projection::Leaders,
            Kind::Promoted { .. } => {
                matches!(self.projection, Projection::Logs | Projection::Leases)
            }
            Kind::Persisted { .. } | Kind::Discarded { .. } => self.projection == Projection::Logs,
            Kind::Serving { .. }
            | Kind::LeaseRegained { .. }
            | Kind::LeaseLost { .. }
            | Kind::SteppedDown { .. }
            | Kind::Crashed { .. } => self.projection == Projection::Leases,
            _ => false,
        }
    }

    /// The history after some more records.
    pub fn extend(&self, history: &History, observations: &[Kind]) -> History {
        let mut history = history.clone();
        for kind in observations {
            match *kind {
                Kind::Invoked {
                    action: Action::Read { .. },
                    ..
                } if self.projection == Projection::Logs => {}
                Kind::Invoked {
                    action: Action::Write { .. },
                    ..
                } if self.projection == Projection::Values => {}
                Kind::Invoked { op, action } => {
                    let predecessors = match self.projection {
                        Projection::RealTime | Projection::VersionedRealTime => {
                            history.ended_operations(self)
                        }
                        _ => 0,
                    };
                    let operation = Operation {
                        action,
                        predecessors,
                        saw: SmallVec::new(),
                        outcome: None,
                    };
                    history.operations.insert(op, operation);
                }
                Kind::Saw { op, key, held, .. } => {
                    if let Some(operation) = history.operations.get_mut(op) {
                        operation.saw.push((key, self.project_held(held)));
                    }
                }
                Kind::Ended { op, outcome } => {
                    let outcome = match (outcome, self.projection) {
                        (Outcome::Written { .. }, Projection::RealTime) => Outcome::Written {
                            version: Version::Log(Position::default()),
                        },
                        _ => outcome,
                    };
                    if let Some(operation) = history.operations.get_mut(op) {
                        operation.outcome = Some(outcome);
                    }
                }
                Kind::Acknowledged {
                    partition, epoch, ..
                } => history.record_acknowledgement(partition, epoch),
                Kind::Persisted {
                    node,
                    partition,
                    position,
                    ..
                } => history
                    .logs
                    .insert((partition, node, position.index), *kind),
                Kind::Discarded {
                    node,
                    partition,
                    position,
                    ..
                } => {
                    history.logs.remove((partition, node, position.index));
                }
                // With leases, a new leader waits until its predecessor's lease has run out. The first leader
                // has no predecessor.
                Kind::Promoted { node, epoch, .. }
                    if self.projection == Projection::Leases
                        && (epoch == 1 || self.scenario.settings.fencing.is_none()) =>
                {
                    history.serving_leaders |= node.bit();
                }
                Kind::Promoted { .. } if self.projection == Projection::Leases => {}
                Kind::Serving { node, .. } | Kind::LeaseRegained { node, .. } => {
                    history.serving_leaders |= node.bit();
                }
                Kind::LeaseLost { node, .. }
                | Kind::SteppedDown { node, .. }
                | Kind::Crashed { node, .. } => history.serving_leaders &= !node.bit(),
                Kind::Promoted {
                    partition, epoch, ..
                } => {
                    let latest = history.promotions.get(partition);
                    if latest.is_none_or(|other| epoch_of(other) < epoch) {
                        history.promotions.insert(partition, *kind);
                    }
                }
                _ => {}
            }
        }
        history
    }

    /// Drops the details of a value that the promise does not depend on. For a register, it is enough to know which
    /// write was seen.
    fn project_held(&self, held: Held) -> Held {
        match (self.projection, held.version) {
            (Projection::RealTime, Some(Version::Stamp { .. } | Version::Log(_))) => Held {
                version: None,
                ..held
            },
            (Projection::Values, _) => Held {
                value: held.value,
                ..Held::default()
            },
            _ => held,
        }
    }

    /// The index of an operation among all operations.
    fn operation_index(&self, op: OpId) -> u32 {
        self.operations_before[usize::from(op.client.0)] + op.number
    }

    /// How often the promise was tested and broken.
    pub fn check(&self, history: &History) -> Count {
        let Some(promise) = self.target.promise() else {
            let leaders = history.serving_leaders.count_ones();
            return Count {
                tested: leaders,
                broken: leaders.saturating_sub(1),
            };
        };
        let promises = Promises::from_iter([promise]);
        let mut counters = Counters::new(&self.scenario, promises);
        let records = self.records(history);
        let mut rest = &records[..];
        while let [first, others @ ..] = rest {
            let related = others.iter().take_while(|other| is_in_group(first, other));
            let (group, later) = rest.split_at(1 + related.count());
            counters.observe(group);
            counters.settle();
            rest = later;
        }
        counters.count(promise)
    }

    /// Records of a run that would have this history.
    fn records(&self, history: &History) -> Vec<Record> {
        let mut records = Vec::new();
        let mut emit = |kind| {
            let seq = Seq(records.len() as u32);
            records.push(Record {
                seq,
                at: SimTime(u64::from(seq.0)),
                cause: None,
                kind,
            });
        };
        // A leader appends only entries of its own epoch, so it does not matter that its log has grown since.
        let entries = history.logs.iter().map(|(_, kind)| kind);
        let promotions = history.promotions.iter().map(|(_, kind)| kind);
        let acknowledgements = history.acknowledgements.iter().map(|(_, kind)| kind);
        for kind in entries.chain(promotions).chain(acknowledgements) {
            emit(*kind);
        }
        // The later an operation began, the more predecessors it has. So sorting by their number restores the order of
        // invocation.
        let mut order: Vec<(u32, OpId)> = history
            .operations
            .iter()
            .map(|(op, operation)| (operation.predecessors.count_ones(), op))
            .collect();
        order.sort_unstable();
        let mut ended = 0_u32;
        let end = |op: OpId, operation: &Operation, emit: &mut dyn FnMut(Kind)| {
            for (key, held) in &operation.saw {
                let (key, held, from) = (*key, *held, NodeId(0));
                emit(Kind::Saw {
                    op,
                    key,
                    from,
                    held,
                });
            }
            if let Some(outcome) = operation.outcome {
                emit(Kind::Ended { op, outcome });
            }
        };
        for (_, op) in order {
            let Some(invoked) = history.operations.get(op) else {
                continue;
            };
            for (other, operation) in history.operations.iter() {
                let bit = 1 << self.operation_index(other);
                // A client ends one operation before it begins the next.
                let is_before = invoked.predecessors & bit != 0
                    || (other.client == op.client && other.number < op.number);
                if is_before && ended & bit == 0 {
                    ended |= bit;
                    end(other, operation, &mut emit);
                }
            }
            let action = invoked.action;
            emit(Kind::Invoked { op, action });
        }
        for (op, operation) in history.operations.iter() {
            if ended & (1 << self.operation_index(op)) == 0 {
                end(op, operation, &mut emit);
            }
        }
        records
    }
}

impl Operation {
    /// What a read returned for one of its keys.
    fn got(&self, key: KeyId) -> Got {
        let saw = self.saw.iter().filter(|(other, _)| *other == key);
        match self.outcome {
            Some(Outcome::Answered) => Got::Values(sorted(saw.map(|(_, held)| held.value))),
            Some(Outcome::Refused | Outcome::PositionLost) => Got::Refused,
            _ => Got::NoAnswer,
        }
    }
}

impl History {
    /// The operations that have ended, as a bit set.
    fn ended_operations(&self, checker: &HistoryChecker) -> u32 {
        let ended = self
            .operations
            .iter()
            .filter(|(_, operation)| operation.outcome.is_some());
        ended.fold(0, |bits, (op, _)| bits | 1 << checker.operation_index(op))
    }

    fn record_acknowledgement(&mut self, partition: PartitionId, epoch: u32) {
        let highest = self
            .acknowledgements
            .get((partition, AckEpoch::Highest))
            .map_or(0, epoch_of);
        if epoch == highest {
            return;
        }
        // The monitor needs only the epoch, so the leader and the write are the same each time.
        let op = OpId {
            client: ClientId(0),
            number: 0,
        };
        let acknowledgement = Kind::Acknowledged {
            node: NodeId(0),
            op,
            write: WriteId(1),
            partition,
            version: Version::Log(Position::default()),
            epoch,
        };
        let slot = if epoch < highest {
            AckEpoch::Stale
        } else {
            AckEpoch::Highest
        };
        self.acknowledgements
            .insert((partition, slot), acknowledgement);
    }
}

/// The epoch in an acknowledgement or a promotion.
fn epoch_of(kind: &Kind) -> u32 {
    match kind {
        Kind::Acknowledged { epoch, .. } | Kind::Promoted { epoch, .. } => *epoch,
        _ => 0,
    }
}
