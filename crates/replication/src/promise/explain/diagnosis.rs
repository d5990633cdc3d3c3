//! The root causes of a violation. Its explanation names them, and a fix has to keep them away.

use serde::{Deserialize, Serialize};
use text::language::sentences;

use super::answer::Lacking;
use super::cause::{Missing, Since};
use super::evidence::in_order;
use super::guard::FailedGuard;
use super::words;
use crate::primitives::ids::{KeyId, NodeId, Version, covers};
use crate::promise::read_value::Shown;
use crate::promise::{Case, Promise, Violation};
use crate::scenario::{ReadPolicy, Scenario};
use crate::trace::{Action, Kind, Record, Seq};

/// Gives a violation its causes. If a guard should have prevented it, the explanation also says why that failed.
pub(crate) fn diagnose(violation: &mut Violation, case: &Case<'_>) {
    // These monitors list the operations, and don't say why a read was stale.
    if matches!(
        violation.promise,
        Promise::Sequential | Promise::NoStaleRefill
    ) {
        name_failover(violation, case);
    }
    let evidence = Vec::from_iter(
        violation
            .evidence
            .iter()
            .filter_map(|seq| case.record(*seq)),
    );
    violation.causes = Causes::of(case, &evidence);
    for guard in FailedGuard::all(case, violation, &evidence) {
        violation.causes = violation.causes.and(guard.cause());
        violation.sentence = sentences(&[&violation.sentence, &guard.sentence(case)]);
        violation.evidence = in_order(violation.evidence.iter().copied().chain(guard.evidence()));
    }
}

/// If a read of the evidence misses one of its writes because of a failover, adds that to the explanation.
fn name_failover(violation: &mut Violation, case: &Case<'_>) -> Option<()> {
    let records = violation
        .evidence
        .iter()
        .filter_map(|seq| case.record(*seq));
    let missed = |saw: &Record, invoked: Seq| {
        let (Kind::Saw { key, held, .. }, (write, written, _)) = (saw.kind, case.write(invoked)?)
        else {
            return None;
        };
        let Kind::Acknowledged { version, .. } = case.record(case.index.acknowledged(write)?)?.kind
        else {
            return None;
        };
        let missing = Missing {
            write,
            key,
            version,
        };
        let is_missed = key == written && invoked < saw.seq && !covers(held.version, Some(version));
        let lacking = is_missed.then(|| Lacking::of(case, Shown::of(&[*saw]), missing))?;
        lacking.follows_failover().then_some((lacking, missing))
    };
    let (lacking, missing) = (records.clone().rev())
        .find_map(|saw| records.clone().find_map(|invoked| missed(saw, invoked.seq)))?;
    let clause = lacking.describe_causes(case, missing, Since::Answered)?;
    violation.sentence = sentences(&[&violation.sentence, &words::full_stop(&clause)]);
    violation.evidence = in_order(violation.evidence.iter().copied().chain(lacking.evidence()));
    Some(())
}

/// A set of causes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Causes(u16);

impl Causes {
    pub const NONE: Causes = Causes(0);
    /// A healthy replica did not have the write yet.
    pub const LAG: Causes = Causes(1);
    /// A replica had stopped applying.
    pub const STALLED: Causes = Causes(1 << 1);
    /// A replica was down, paused or cut off, or had lost its disk.
    pub const DISCONNECTED: Causes = Causes(1 << 2);
    /// A new leader lacks the write, or an old leader went on.
    pub const FAILOVER: Causes = Causes(1 << 3);
    pub const UNCLEAN_ELECTION: Causes = Causes(1 << 4);
    /// Replicas got different results from one statement, or can't read each other's log.
    pub const LOG_FORMAT: Causes = Causes(1 << 5);
    pub const CLOCK: Causes = Causes(1 << 6);
    pub const TOMBSTONE: Causes = Causes(1 << 7);
    /// The harm is not a wrong read, so no replica was merely behind.
    pub const DATA: Causes = Causes(1 << 8);
    /// The leader was the last member of the in-sync set.
    pub const SHRUNKEN_SET: Causes = Causes(1 << 9);

    /// The evidence of a violation has exactly the records that its explanation names.
    fn of(case: &Case<'_>, evidence: &[&Record]) -> Causes {
        let evidence = || evidence.iter().copied();
        let count = |is_it: fn(&Kind) -> bool| evidence().filter(|it| is_it(&it.kind)).count();
        let read = evidence().rev().find_map(|record| match record.kind {
            Kind::Saw { from, key, .. } => Some((record, from, key)),
            _ => None,
        });
        // One promotion beside a cut only names the leader from which a replica was cut off.
        let cuts = count(|it| matches!(it, Kind::Cut { .. }));
        let is_failover = count(|it| matches!(it, Kind::Promoted { .. })) > cuts
            || count(|it| matches!(it, Kind::Discarded { .. })) > 0;
        let causes = if is_failover {
            Causes::FAILOVER
        } else {
            Causes::NONE
        };
        let mut behind = Causes::LAG;
        for record in evidence() {
            match record.kind {
                Kind::Skewed { .. } => return Causes::CLOCK,
                Kind::TombstoneGone { .. } => return Causes::TOMBSTONE,
                Kind::Evaluated { .. } => return Causes::LOG_FORMAT,
                Kind::Saw { .. } if read.is_some_and(|(last, ..)| diverge(record, last)) => {
                    return Causes::LOG_FORMAT;
                }
                Kind::Stopped { node, .. }
                    if !case.scenario.has_stopped_applying(node, record.at) =>
                {
                    return Causes::LOG_FORMAT;
                }
                Kind::Crashed { .. }
                | Kind::Restored { .. }
                | Kind::Paused { .. }
                | Kind::Cut { .. }
                | Kind::Lost { cut: true }
                | Kind::Undelivered
                | Kind::HintKept { .. }
                | Kind::HintGone { .. } => {
                    behind = Causes::DISCONNECTED;
                }
                _ => {}
            }
        }
        let Some((read, from, key)) = read else {
            return causes.and(Causes::DATA);
        };
        let write = evidence().rfind(|it| {
            matches!(
                it.kind,
                Kind::Invoked {
                    action: Action::Write { .. },
                    ..
                }
            )
        });
        if is_failover || is_replaced_leader(case, from, key, read.seq) {
            causes.and(Causes::FAILOVER)
        } else if write.is_some_and(|it| read.at.since_us(it.at) < case.index.tolerated_lag_us) {
            Causes::LAG
        } else if case.scenario.has_stopped_applying(from, read.at) {
            Causes::STALLED
        } else {
            behind
        }
    }

    pub fn and(self, other: Causes) -> Causes {
        Causes(self.0 | other.0)
    }

    pub fn intersects(self, other: Causes) -> bool {
        self.0 & other.0 != 0
    }

    /// Whether the harm comes although the write has reached enough replicas. Then it does not help if a request fails.
    pub fn defeat_quorums(self) -> bool {
        self.intersects(Causes::CLOCK.and(Causes::TOMBSTONE).and(Causes::LOG_FORMAT))
    }

    /// Whether the harm is a wrong read.
    pub fn harm_reads(self) -> bool {
        !self.intersects(Causes::DATA)
    }

    /// Whether these causes repeat an incident. A cure for lag must also help if a fault makes the lag longer.
    pub fn repeat(self, incident: Causes) -> bool {
        let longer_lag = Causes::STALLED.and(Causes::DISCONNECTED);
        self.intersects(incident) || incident.intersects(Causes::LAG) && self.intersects(longer_lag)
    }
}

/// Whether two reads saw different values of one log entry.
fn diverge(one: &Record, other: &Record) -> bool {
    matches!((one.kind, other.kind), (Kind::Saw { held: one, .. }, Kind::Saw { held: other, .. })
        if matches!(one.version, Some(Version::Log(_))) && one.write == other.write && one.value != other.value)
}

/// Whether a replica still acts as the leader just before a record, although it has a successor. The evidence may only
/// say that a message from that successor was lost or late.
fn is_replaced_leader(case: &Case<'_>, replica: NodeId, key: KeyId, before: Seq) -> bool {
    let partition = case.scenario.partition_of(key);
    let own = case.leads_since(replica, partition, before);
    let successor = own.and_then(|own| case.index.successor(partition, own.epoch));
    successor.is_some_and(|it| it.seq < before)
}

/// If faulty replicas are taken out of the reads: how long that may take. Until then, such a replica only lags.
pub(super) fn tolerated_lag_us(scenario: &Scenario) -> u64 {
    let settings = &scenario.settings;
    let silence_us = 2 * settings.heartbeat_us + 2 * scenario.client_round_trip_us();
    match settings.reads {
        ReadPolicy::LagBudget {
            report_us,
            evict_us,
            ..
        } => silence_us + report_us + evict_us,
        _ if scenario.settings.options.refuses_stale_reads => silence_us,
        _ => 0,
    }
}
