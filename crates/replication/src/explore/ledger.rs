//! Records what has happened so far, as far as a promise can depend on it. The ledger is part of each state
//! of the search.
//!
//! It has no times, and keeps an order only if the promise needs it. So two ways to the same state count
//! once. The ordinary monitor judges each different ledger once, from records that say the same as the
//! ledger.

use smallvec::SmallVec;

use super::draws;
use super::results::{Got, ReadResult, sorted};
use super::target::{Aim, SearchTarget};
use crate::primitives::ids::{
    ClientId, Held, KeyId, NodeId, OpId, PartitionId, Position, Version, WriteId,
};
use crate::primitives::ordered::Ordered;
use crate::primitives::time::SimTime;
use crate::promise::counted::{Count, Promises};
use crate::promise::counters::Counters;
use crate::promise::declaration::SystemClass;
use crate::promise::{Promise, PromiseId, belongs};
use crate::run::Run;
use crate::scenario::{
    ClientOperation, Conflicts, Does, ProtocolKind, ReadPolicy, Scenario, Structure, Versions,
};
use crate::trace::{Action, Kind, Outcome, Record, Seq};

/// The largest number of operations in a search: one bit for each.
pub const OPERATIONS: usize = 32;

/// The promises that one key can break and that have a search. Each needs at least the class of the one before it.
pub static OF_ONE_KEY: [Promise; 5] = [
    Promise::ReadYourWrites,
    Promise::MonotonicReads,
    Promise::Linearizable,
    Promise::NoAckedWriteLost,
    Promise::OneLeaderAtATime,
];

/// What a promise can depend on.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Ledger {
    /// What clients did and saw.
    done: Ordered<OpId, Done>,
    /// By partition: the acknowledgement in the highest epoch (`false`), and a later one in a lower epoch
    /// (`true`).
    spoke: Ordered<(PartitionId, bool), Kind>,
    /// By partition, replica and index: what the disks hold.
    logs: Ordered<(PartitionId, NodeId, u32), Kind>,
    /// The leaders that may acknowledge writes, as bits.
    serve: u16,
    /// By partition: the promotion of the leader with the highest epoch.
    leads: Ordered<PartitionId, Kind>,
}

/// An operation.
#[derive(Clone, Debug, PartialEq)]
struct Done {
    action: Action,
    /// The operations that ended before it began, as bits.
    after: u32,
    saw: SmallVec<[(KeyId, Held); 1]>,
    outcome: Option<Outcome>,
}

/// Keeps and judges the ledgers for one question.
#[derive(Clone, Debug)]
pub struct LedgerChecker {
    pub target: SearchTarget,
    keeps: Keeps,
    pub scenario: Scenario,
    /// By client: how many operations the clients before it have.
    before: Vec<u32>,
}

/// What a promise depends on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Keeps {
    /// Which write each read saw, and which operations ended before others began.
    RealTime,
    /// The same with versions.
    Histories,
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

impl LedgerChecker {
    /// The promises that a search can answer questions about. Those of one key come first.
    pub fn allowed(structure: &Structure) -> Vec<PromiseId> {
        let system = match structure.kind {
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
        let fits = |promise: &PromiseId| promise.search().is_some_and(|it| it.system <= system);
        let mut all: Vec<PromiseId> = PromiseId::all().filter(fits).collect();
        all.sort_by_key(|promise| !OF_ONE_KEY.iter().any(|other| promise == other));
        all
    }

    /// A checker for one question.
    pub fn new(target: SearchTarget, scenario: &Scenario) -> Self {
        let mut count = 0;
        let before = scenario.clients.iter().map(|client| {
            let before = count;
            if let Does::Steps(steps) = &client.does {
                count += steps.len() as u32;
            }
            before
        });
        LedgerChecker {
            target,
            keeps: match target.0 {
                Aim::Broken(PromiseId::ReadYourWrites | PromiseId::MonotonicReads) => {
                    Keeps::Sessions
                }
                Aim::Broken(PromiseId::OneLeaderAtATime) => Keeps::Leaders,
                Aim::Broken(PromiseId::NoAckedWriteLost) => Keeps::Logs,
                // These monitors need no times, but they must hear of a write before somebody sees it.
                Aim::Broken(PromiseId::ConsistentPrefix) => Keeps::Histories,
                Aim::Broken(_) => Keeps::RealTime,
                Aim::TwoLeaders => Keeps::Leases,
                Aim::Results => Keeps::Values,
            },
            before: before.collect(),
            scenario: scenario.clone(),
        }
    }

    /// Whether the search lists results.
    pub fn lists_results(&self) -> bool {
        self.keeps == Keeps::Values
    }

    /// Whether it matters that the requests of one read arrive at different times. A read has several if its keys are in
    /// several partitions, or if a replica sends it on to the leader.
    pub fn minds_requests_on_their_way(&self) -> bool {
        let scenario = &self.scenario;
        let has_parts =
            || (scenario.step_ops()).any(|op| draws::partitions(scenario, op).len() > 1);
        match self.target.0 {
            Aim::Results => {
                has_parts() || matches!(scenario.settings.reads, ReadPolicy::SessionToken { .. })
            }
            Aim::Broken(PromiseId::ConsistentPrefix | PromiseId::Sequential) => has_parts(),
            _ => false,
        }
    }

    /// What each read has returned. One that has not begun counts as skipped.
    pub fn reads(&self, ledger: &Ledger) -> Vec<ReadResult> {
        let mut results = Vec::new();
        for op in self.scenario.step_ops() {
            let step = &self.scenario.steps_of(op.client)[op.number as usize];
            let ClientOperation::Read(keys) = step.act.deed else {
                continue;
            };
            for key in keys.iter() {
                let got = ledger.done.get(op).map_or(Got::Skipped, |it| it.got(key));
                results.push(ReadResult { op, key, got });
            }
        }
        results
    }

    /// The same for a run of the ordinary engine, up to its cursor.
    pub fn reads_in(&self, run: &dyn Run) -> Vec<ReadResult> {
        let kinds = run.records()[..run.happened()].iter().map(|it| it.kind);
        let kinds: Vec<Kind> = kinds.filter(|kind| self.concerns(kind)).collect();
        self.reads(&self.add(&Ledger::default(), &kinds))
    }

    /// Whether the ledger needs this record.
    pub fn concerns(&self, kind: &Kind) -> bool {
        match kind {
            Kind::Invoked { .. } | Kind::Ended { .. } => {
                !matches!(self.keeps, Keeps::Leaders | Keeps::Leases)
            }
            Kind::Saw { .. } => !matches!(self.keeps, Keeps::Leaders | Keeps::Leases | Keeps::Logs),
            Kind::Acknowledged { .. } => self.keeps == Keeps::Leaders,
            Kind::Promoted { .. } => matches!(self.keeps, Keeps::Logs | Keeps::Leases),
            Kind::Persisted { .. } | Kind::Discarded { .. } => self.keeps == Keeps::Logs,
            Kind::Serving { .. }
            | Kind::LeaseRegained { .. }
            | Kind::LeaseLost { .. }
            | Kind::SteppedDown { .. }
            | Kind::Crashed { .. } => self.keeps == Keeps::Leases,
            _ => false,
        }
    }

    /// The ledger after some more records.
    pub fn add(&self, ledger: &Ledger, news: &[Kind]) -> Ledger {
        let mut ledger = ledger.clone();
        for kind in news {
            match *kind {
                Kind::Invoked {
                    action: Action::Read { .. },
                    ..
                } if self.keeps == Keeps::Logs => {}
                Kind::Invoked {
                    action: Action::Write { .. },
                    ..
                } if self.keeps == Keeps::Values => {}
                Kind::Invoked { op, action } => {
                    let after = match self.keeps {
                        Keeps::RealTime | Keeps::Histories => ledger.over(self),
                        _ => 0,
                    };
                    let done = Done {
                        action,
                        after,
                        saw: SmallVec::new(),
                        outcome: None,
                    };
                    ledger.done.insert(op, done);
                }
                Kind::Saw { op, key, held, .. } => {
                    if let Some(done) = ledger.done.get_mut(op) {
                        done.saw.push((key, self.plain(held)));
                    }
                }
                Kind::Ended { op, outcome } => {
                    let outcome = match (outcome, self.keeps) {
                        (Outcome::Written { .. }, Keeps::RealTime) => Outcome::Written {
                            version: Version::Log(Position::default()),
                        },
                        _ => outcome,
                    };
                    if let Some(done) = ledger.done.get_mut(op) {
                        done.outcome = Some(outcome);
                    }
                }
                Kind::Acknowledged {
                    partition, epoch, ..
                } => ledger.hear_leader(partition, epoch),
                Kind::Persisted {
                    node,
                    partition,
                    position,
                    ..
                } => ledger.logs.insert((partition, node, position.index), *kind),
                Kind::Discarded {
                    node,
                    partition,
                    position,
                    ..
                } => {
                    ledger.logs.remove((partition, node, position.index));
                }
                // With leases, a new leader waits until its predecessor's lease has run out. The first leader
                // has no predecessor.
                Kind::Promoted { node, epoch, .. }
                    if self.keeps == Keeps::Leases
                        && (epoch == 1 || self.scenario.settings.fencing.is_none()) =>
                {
                    ledger.serve |= node.bit();
                }
                Kind::Promoted { .. } if self.keeps == Keeps::Leases => {}
                Kind::Serving { node, .. } | Kind::LeaseRegained { node, .. } => {
                    ledger.serve |= node.bit();
                }
                Kind::LeaseLost { node, .. }
                | Kind::SteppedDown { node, .. }
                | Kind::Crashed { node, .. } => ledger.serve &= !node.bit(),
                Kind::Promoted {
                    partition, epoch, ..
                } => {
                    let leads = ledger.leads.get(partition);
                    if leads.is_none_or(|other| epoch_of(other) < epoch) {
                        ledger.leads.insert(partition, *kind);
                    }
                }
                _ => {}
            }
        }
        ledger
    }

    /// For a register, it is enough to know which write was seen.
    fn plain(&self, held: Held) -> Held {
        match (self.keeps, held.version) {
            (Keeps::RealTime, Some(Version::Stamp { .. } | Version::Log(_))) => Held {
                version: None,
                ..held
            },
            (Keeps::Values, _) => Held {
                value: held.value,
                ..Held::default()
            },
            _ => held,
        }
    }

    /// The index of an operation among all operations.
    fn place(&self, op: OpId) -> u32 {
        self.before[usize::from(op.client.0)] + op.number
    }

    /// How often the promise was tested and broken.
    pub fn judge(&self, ledger: &Ledger) -> Count {
        let Some(promise) = self.target.promise() else {
            let leaders = ledger.serve.count_ones();
            return Count {
                tested: leaders,
                broken: leaders.saturating_sub(1),
            };
        };
        let promises = Promises::from_iter([promise]);
        let mut counters = Counters::new(&self.scenario, promises);
        let records = self.records(ledger);
        let mut rest = &records[..];
        while let [first, others @ ..] = rest {
            let more = others.iter().take_while(|other| belongs(first, other));
            let (what, after) = rest.split_at(1 + more.count());
            counters.observe(what);
            counters.settle();
            rest = after;
        }
        counters.count(promise)
    }

    /// Records of a run that would have this ledger.
    fn records(&self, ledger: &Ledger) -> Vec<Record> {
        let mut records = Vec::new();
        let mut tell = |kind| {
            let seq = Seq(records.len() as u32);
            records.push(Record {
                seq,
                at: SimTime(u64::from(seq.0)),
                cause: None,
                kind,
            });
        };
        // A leader appends only entries of its own epoch, so it does not matter that its log has grown since.
        let acts = ledger.logs.iter().map(|(_, kind)| kind);
        let acts = acts.chain(ledger.leads.iter().map(|(_, kind)| kind));
        let acts = acts.chain(ledger.spoke.iter().map(|(_, kind)| kind));
        acts.for_each(|kind| tell(*kind));
        // The later an operation began, the more operations had ended before it. So it is enough to sort by
        // their number.
        let mut order: Vec<(u32, OpId)> = ledger
            .done
            .iter()
            .map(|(op, done)| (done.after.count_ones(), op))
            .collect();
        order.sort_unstable();
        let mut over = 0_u32;
        let end = |op: OpId, done: &Done, tell: &mut dyn FnMut(Kind)| {
            for (key, held) in &done.saw {
                let (key, held, from) = (*key, *held, NodeId(0));
                tell(Kind::Saw {
                    op,
                    key,
                    from,
                    held,
                });
            }
            if let Some(outcome) = done.outcome {
                tell(Kind::Ended { op, outcome });
            }
        };
        for (_, op) in order {
            let Some(begins) = ledger.done.get(op) else {
                continue;
            };
            for (other, done) in ledger.done.iter() {
                let bit = 1 << self.place(other);
                // A client ends one operation before it begins the next.
                let is_before = begins.after & bit != 0
                    || (other.client == op.client && other.number < op.number);
                if is_before && over & bit == 0 {
                    over |= bit;
                    end(other, done, &mut tell);
                }
            }
            let action = begins.action;
            tell(Kind::Invoked { op, action });
        }
        for (op, done) in ledger.done.iter() {
            if over & (1 << self.place(op)) == 0 {
                end(op, done, &mut tell);
            }
        }
        records
    }
}

impl Done {
    /// What a read has got for one of its keys.
    fn got(&self, key: KeyId) -> Got {
        let saw = self.saw.iter().filter(|(of, _)| *of == key);
        match self.outcome {
            Some(Outcome::Answered) => Got::Values(sorted(saw.map(|(_, held)| held.value))),
            Some(Outcome::Refused | Outcome::PositionLost) => Got::Refused,
            _ => Got::NoAnswer,
        }
    }
}

impl Ledger {
    /// The operations that have ended, as bits.
    fn over(&self, checker: &LedgerChecker) -> u32 {
        let over = self.done.iter().filter(|(_, done)| done.outcome.is_some());
        over.fold(0, |bits, (op, _)| bits | 1 << checker.place(op))
    }

    /// A leader acknowledges a write.
    fn hear_leader(&mut self, partition: PartitionId, epoch: u32) {
        let highest = self.spoke.get((partition, false)).map_or(0, epoch_of);
        if epoch == highest {
            return;
        }
        // The monitor needs only the epoch, so the leader and the write are the same each time.
        let op = OpId {
            client: ClientId(0),
            number: 0,
        };
        let said = Kind::Acknowledged {
            node: NodeId(0),
            op,
            write: WriteId(1),
            partition,
            version: Version::Log(Position::default()),
            epoch,
        };
        self.spoke.insert((partition, epoch < highest), said);
    }
}

/// The epoch in an acknowledgement or a promotion.
fn epoch_of(kind: &Kind) -> u32 {
    match kind {
        Kind::Acknowledged { epoch, .. } | Kind::Promoted { epoch, .. } => *epoch,
        _ => 0,
    }
}
