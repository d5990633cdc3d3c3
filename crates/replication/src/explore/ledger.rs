//! Records what has happened so far, as far as a promise can depend on it. The ledger is part of each state
//! of the search.
//!
//! It has no times, and keeps an order only if the promise needs it. So two ways to the same state count
//! once. The ordinary monitor judges each different ledger once, from records that say the same as the
//! ledger.

use std::sync::OnceLock;

use smallvec::SmallVec;

use super::Sought;
use crate::primitives::ids::{
    ClientId, Held, KeyId, NodeId, OpId, PartitionId, Position, Version, WriteId,
};
use crate::primitives::ordered::Ordered;
use crate::primitives::time::SimTime;
use crate::promise::counted::{Count, Promises};
use crate::promise::counters::Counters;
use crate::promise::declaration::SystemClass;
use crate::promise::{Promise, PromiseId, belongs};
use crate::scenario::{Does, ProtocolKind, Scenario, Structure, Versions};
use crate::trace::{Action, Kind, Outcome, Record, Seq};

/// The largest number of operations in a search: one bit for each.
pub const OPERATIONS: usize = 32;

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
#[derive(Debug)]
pub struct LedgerChecker {
    pub sought: Sought,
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
    /// The promises that a search can answer questions about.
    pub fn allowed(structure: &Structure) -> &'static [Promise] {
        static ALLOWED: [OnceLock<Vec<Promise>>; 3] = [const { OnceLock::new() }; 3];
        let system = match structure.kind {
            ProtocolKind::SingleLeader => SystemClass::SingleLeader,
            ProtocolKind::Leaderless if structure.versions == Versions::Timestamps => {
                SystemClass::Registers
            }
            _ => SystemClass::Any,
        };
        let fits = |promise: &Promise| {
            let search = PromiseId::from(*promise).search();
            search.is_some_and(|needs| needs.system <= system)
        };
        ALLOWED[system as usize].get_or_init(|| Promise::ALL.into_iter().filter(fits).collect())
    }

    /// A checker for one question.
    pub fn new(sought: Sought, scenario: &Scenario) -> Self {
        let mut count = 0;
        let before = scenario.clients.iter().map(|client| {
            let before = count;
            if let Does::Steps(steps) = &client.does {
                count += steps.len() as u32;
            }
            before
        });
        LedgerChecker {
            sought,
            keeps: match sought {
                Sought::Broken(Promise::ReadYourWrites | Promise::MonotonicReads) => {
                    Keeps::Sessions
                }
                Sought::Broken(Promise::OneLeaderAtATime) => Keeps::Leaders,
                Sought::Broken(Promise::NoAckedWriteLost) => Keeps::Logs,
                Sought::Broken(_) => Keeps::RealTime,
                Sought::TwoLeaders => Keeps::Leases,
            },
            before: before.collect(),
            scenario: scenario.clone(),
        }
    }

    /// Whether the ledger needs this record.
    pub fn concerns(&self, kind: &Kind) -> bool {
        match kind {
            Kind::Invoked { .. } | Kind::Ended { .. } => {
                !matches!(self.keeps, Keeps::Leaders | Keeps::Leases)
            }
            Kind::Saw { .. } => matches!(self.keeps, Keeps::RealTime | Keeps::Sessions),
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
                Kind::Invoked { op, action } => {
                    let after = match self.keeps {
                        Keeps::RealTime => ledger.over(self),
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
                    ledger.serve |= 1 << node.0;
                }
                Kind::Promoted { .. } if self.keeps == Keeps::Leases => {}
                Kind::Serving { node, .. } | Kind::LeaseRegained { node, .. } => {
                    ledger.serve |= 1 << node.0;
                }
                Kind::LeaseLost { node, .. }
                | Kind::SteppedDown { node, .. }
                | Kind::Crashed { node, .. } => ledger.serve &= !(1 << node.0),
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
            _ => held,
        }
    }

    /// The index of an operation among all operations.
    fn place(&self, op: OpId) -> u32 {
        self.before[usize::from(op.client.0)] + op.number
    }

    /// How often the promise was tested and broken.
    pub fn judge(&self, ledger: &Ledger) -> Count {
        let Sought::Broken(promise) = self.sought else {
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
