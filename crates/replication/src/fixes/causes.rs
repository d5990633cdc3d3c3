//! The causes of violations, as far as a fix has to tell them apart. A fix cures an incident if its causes stay away.

use serde::{Deserialize, Serialize};
use text::{msg, tr};

use super::computed::can_fail_over;
use super::workload::round_trip_us;
use crate::primitives::ids::{NodeId, Version};
use crate::promise::{AnyViolation, PromiseId};
use crate::run::Run;
use crate::scenario::{ReadPolicy, Scenario};
use crate::trace::{Action, Kind, Record};

/// A set of causes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Causes(u16);

impl Causes {
    pub const NONE: Causes = Causes(0);
    pub const ANY: Causes = Causes(u16::MAX);
    /// A healthy replica did not have the write yet.
    const LAG: Causes = Causes(1);
    /// A replica had stopped applying.
    const STALLED: Causes = Causes(1 << 1);
    /// A replica was down, paused or cut off, or had lost its disk.
    const DISCONNECTED: Causes = Causes(1 << 2);
    /// A new leader lacks the write, or an old leader went on.
    const FAILOVER: Causes = Causes(1 << 3);
    const UNCLEAN_ELECTION: Causes = Causes(1 << 4);
    /// Replicas got different results from one statement, or can't read each other's log.
    const LOG_FORMAT: Causes = Causes(1 << 5);
    const CLOCK: Causes = Causes(1 << 6);
    const TOMBSTONE: Causes = Causes(1 << 7);
    /// The harm is not a wrong read, so no replica was merely behind.
    const DATA: Causes = Causes(1 << 8);

    /// The causes of all violations of a promise in a run.
    pub fn in_run(run: &dyn Run, promise: PromiseId) -> Causes {
        let violations = run
            .all_violations()
            .iter()
            .filter(|it| it.promise == promise);
        violations.fold(Causes::NONE, |all, it| all.and(Causes::of(run, it)))
    }

    /// As [`Causes::in_run`], and also why the write was lost, if a read misses it after a failover.
    pub fn behind(run: &dyn Run, promise: PromiseId) -> Causes {
        let own = Causes::in_run(run, promise);
        match own.intersects(Causes::FAILOVER) {
            true => own.and(Causes::in_run(run, PromiseId::NoAckedWriteLost)),
            false => own,
        }
    }

    /// The evidence of a violation has exactly the records that its explanation names.
    fn of(run: &dyn Run, violation: &AnyViolation) -> Causes {
        let evidence = || {
            violation
                .evidence
                .iter()
                .map(|seq| &run.records()[seq.index()])
        };
        let count = |is_it: fn(&Kind) -> bool| evidence().filter(|it| is_it(&it.kind)).count();
        let read = evidence().rev().find_map(|record| match record.kind {
            Kind::Saw { from, .. } => Some((record, from)),
            _ => None,
        });
        // One promotion beside a cut only names the leader from which a replica was cut off.
        let cuts = count(|it| matches!(it, Kind::Cut { .. }));
        let is_failover = count(|it| matches!(it, Kind::Promoted { .. })) > cuts
            || count(|it| matches!(it, Kind::Discarded { .. })) > 0;
        let mut causes = if is_failover {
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
                Kind::Saw { .. } if read.is_some_and(|(last, _)| diverge(record, last)) => {
                    return Causes::LOG_FORMAT;
                }
                Kind::Stopped { node, .. }
                    if !run.scenario().has_stopped_applying(node, record.at) =>
                {
                    return Causes::LOG_FORMAT;
                }
                Kind::InSync { .. } => causes = causes.and(Causes::UNCLEAN_ELECTION),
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
        let Some((read, from)) = read else {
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
        if is_failover
            || is_replaced_leader(&run.records()[..read.seq.index()], from, run.scenario())
        {
            causes.and(Causes::FAILOVER)
        } else if write.is_some_and(|it| read.at.since_us(it.at) < tolerated_lag_us(run.scenario()))
        {
            Causes::LAG
        } else if run.scenario().has_stopped_applying(from, read.at) {
            Causes::STALLED
        } else {
            behind
        }
    }

    pub fn and(self, other: Causes) -> Causes {
        Causes(self.0 | other.0)
    }

    fn intersects(self, other: Causes) -> bool {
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

    /// The fixes that remove one of these causes, whatever the promise is, each with its reason.
    pub fn cures(self) -> impl Iterator<Item = (&'static str, &'static str)> {
        #[rustfmt::skip]
        const CURES: [(Causes, &str, &str); 6] = [
            (Causes::STALLED, "lag_budget", msg!("Nobody reads from copies that say they are far behind. But the newest writes may still be missing.")),
            (Causes::DISCONNECTED, "refuse_stale_reads", msg!("A follower that has lost its leader sends its readers away. But it needs some time to notice that.")),
            (Causes::UNCLEAN_ELECTION, "clean_election", msg!("Only a replica that has every acknowledged write can lead. Until one is back, nobody leads.")),
            (Causes::LOG_FORMAT, "logical_rows", msg!("Each copy gets the finished rows from the leader, and calculates nothing itself.")),
            (Causes::CLOCK, RIGHT_CLOCKS.0, RIGHT_CLOCKS.1),
            (Causes::TOMBSTONE, "tombstones_stay", msg!("The replicas remember that a value was deleted. So an old copy of it can’t come back.")),
        ];
        let cures = CURES
            .into_iter()
            .filter(move |cure| self.intersects(cure.0));
        cures.map(|(_, id, why)| (id, why))
    }

    /// What to say of a cure that leaves these causes, without a full stop. It names the worst.
    pub fn remark(self) -> Option<&'static str> {
        let behind = Causes::LAG.and(Causes::STALLED).and(Causes::DISCONNECTED);
        (self != Causes::NONE).then(|| {
            if self.intersects(Causes::FAILOVER) {
                tr!("It cures this incident, but a failover can still break the promise in another way")
            } else if self.intersects(behind) {
                tr!("It cures this incident, but a copy can still be late")
            } else {
                tr!("It cures this incident, but other requests can still break the promise")
            }
        })
    }
}

/// A wrong clock can break any promise, also if the explanation does not find it.
pub(super) const RIGHT_CLOCKS: (&str, &str) = (
    "right_clocks",
    msg!("With right clocks, a later write gets a later timestamp, and a lease ends in time."),
);

/// Whether two reads saw different values of one log entry.
fn diverge(one: &Record, other: &Record) -> bool {
    matches!((one.kind, other.kind), (Kind::Saw { held: one, .. }, Kind::Saw { held: other, .. })
        if matches!(one.version, Some(Version::Log(_))) && one.write == other.write && one.value != other.value)
}

/// Whether a replica still acts as the leader after these records, although it has a successor. The evidence may only
/// say that a message from that successor was lost or late.
fn is_replaced_leader(records: &[Record], replica: NodeId, scenario: &Scenario) -> bool {
    if !can_fail_over(scenario) {
        return false;
    }
    let (mut leads, mut highest) = (None, 0);
    for record in records {
        match record.kind {
            Kind::Promoted { node, epoch, .. } => {
                highest = highest.max(epoch);
                leads = (node == replica).then_some(epoch).or(leads);
            }
            Kind::SteppedDown { node, .. } | Kind::Crashed { node, .. } if node == replica => {
                leads = None
            }
            _ => {}
        }
    }
    leads.is_some_and(|epoch| epoch < highest)
}

/// If faulty replicas are taken out of the reads: how long that may take. Until then, such a replica only lags.
fn tolerated_lag_us(scenario: &Scenario) -> u64 {
    let settings = &scenario.settings;
    let silence_us = 2 * settings.heartbeat_us + 2 * round_trip_us(scenario);
    match settings.reads {
        ReadPolicy::LagBudget {
            report_us,
            evict_us,
            ..
        } => silence_us + report_us + evict_us,
        _ if scenario.first_options().refuses_stale_reads => silence_us,
        _ => 0,
    }
}
