//! Classifies a violation by its root causes, such as lag, a failover or a wrong clock. A fix has to prevent these.
//!
//! A violation's *evidence* is the trace records that its explanation names. A `Saw` record has a value that a read returned, and a
//! *tombstone* marks a deletion. The *in-sync set* is the replicas that have kept up with the leader.

use serde::{Deserialize, Serialize};

use crate::primitives::ids::{KeyId, NodeId, Version};
use crate::promise::Context;
use crate::trace::{Action, Kind, Record, Seq};

/// A set of root causes, as bits.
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
    /// A replica outside the in-sync set became the leader.
    pub const UNCLEAN_ELECTION: Causes = Causes(1 << 4);
    /// Replicas got different results from one statement, or can't read each other's log.
    pub const LOG_FORMAT: Causes = Causes(1 << 5);
    /// A replica's clock was wrong.
    pub const CLOCK: Causes = Causes(1 << 6);
    /// A replica had dropped a tombstone.
    pub const TOMBSTONE: Causes = Causes(1 << 7);
    /// The evidence has no read: the stored data is wrong, and no replica was merely behind.
    pub const DATA: Causes = Causes(1 << 8);
    /// The leader was the last member of the in-sync set.
    pub const SHRUNKEN_SET: Causes = Causes(1 << 9);

    /// Classifies a violation by its evidence, which has exactly the records that its explanation names.
    pub(super) fn from_evidence(ctx: &Context<'_>, evidence: &[&Record]) -> Causes {
        let evidence = || evidence.iter().copied();
        let count = |is_match: fn(&Kind) -> bool| {
            evidence().filter(|record| is_match(&record.kind)).count()
        };
        let last_read = evidence().rev().find_map(|record| match record.kind {
            Kind::Saw { from, key, .. } => Some((record, from, key)),
            _ => None,
        });
        // The evidence for a cut includes the promotion of the leader from which a replica was cut off. So only further promotions
        // show a failover.
        let cuts = count(|kind| matches!(kind, Kind::Cut { .. }));
        let is_failover = count(|kind| matches!(kind, Kind::Promoted { .. })) > cuts
            || count(|kind| matches!(kind, Kind::Discarded { .. })) > 0;
        let causes = if is_failover {
            Causes::FAILOVER
        } else {
            Causes::NONE
        };
        let mut why_behind = Causes::LAG;
        for record in evidence() {
            match record.kind {
                Kind::Skewed { .. } => return Causes::CLOCK,
                Kind::TombstoneGone { .. } => return Causes::TOMBSTONE,
                // A replica computed a statement's result itself.
                Kind::Evaluated { .. } => return Causes::LOG_FORMAT,
                Kind::Saw { .. } if last_read.is_some_and(|(last, ..)| diverge(record, last)) => {
                    return Causes::LOG_FORMAT;
                }
                // The scenario did not order this stop, so the replica met an entry that it can't apply.
                Kind::Stopped { node, .. }
                    if !ctx.scenario.has_stopped_applying(node, record.at) =>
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
                    why_behind = Causes::DISCONNECTED;
                }
                _ => {}
            }
        }
        let Some((read, from, key)) = last_read else {
            return causes.union(Causes::DATA);
        };
        // If the last write is so recent that the read policy can't have noticed a faulty replica yet, the read counts as plain lag.
        let last_write = evidence().rfind(|record| {
            matches!(
                record.kind,
                Kind::Invoked {
                    action: Action::Write { .. },
                    ..
                }
            )
        });
        if is_failover || is_replaced_leader(ctx, from, key, read.seq) {
            causes.union(Causes::FAILOVER)
        } else if last_write
            .is_some_and(|write| read.at.since_us(write.at) < ctx.index.tolerated_lag_us)
        {
            Causes::LAG
        } else if ctx.scenario.has_stopped_applying(from, read.at) {
            Causes::STALLED
        } else {
            why_behind
        }
    }

    pub fn union(self, other: Causes) -> Causes {
        Causes(self.0 | other.0)
    }

    pub fn intersects(self, other: Causes) -> bool {
        self.0 & other.0 != 0
    }

    /// Whether the harm occurs even if the write has reached enough replicas. Failing a request does not help then.
    pub fn defeat_quorums(self) -> bool {
        self.intersects(
            Causes::CLOCK
                .union(Causes::TOMBSTONE)
                .union(Causes::LOG_FORMAT),
        )
    }

    /// Whether the harm is a wrong read.
    pub fn harm_reads(self) -> bool {
        !self.intersects(Causes::DATA)
    }

    /// Whether a violation with these causes repeats the one that a fix was meant for (`incident`). If that was lag, a fault that
    /// makes the lag longer counts too.
    pub fn reproduce(self, incident: Causes) -> bool {
        let longer_lag = Causes::STALLED.union(Causes::DISCONNECTED);
        self.intersects(incident) || incident.intersects(Causes::LAG) && self.intersects(longer_lag)
    }
}

/// Whether two reads saw different values of one log entry.
fn diverge(first: &Record, second: &Record) -> bool {
    matches!((first.kind, second.kind), (Kind::Saw { held: first, .. }, Kind::Saw { held: second, .. })
        if matches!(first.version, Some(Version::Log(_))) && first.write == second.write && first.value != second.value)
}

/// Whether a replica still acts as the leader just before a record, although it has a successor. The evidence alone may not show
/// that, and only say that a message from the successor was lost or late.
fn is_replaced_leader(ctx: &Context<'_>, replica: NodeId, key: KeyId, before: Seq) -> bool {
    let partition = ctx.scenario.partition_of(key);
    let promotion = ctx.active_promotion(replica, partition, before);
    let successor = promotion.and_then(|promotion| ctx.index.successor(partition, promotion.epoch));
    successor.is_some_and(|successor| successor.seq < before)
}
