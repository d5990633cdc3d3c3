//! Finds the safeguards that should have prevented a violation (waiting for followers, clean elections, overlapping quorums),
//! and says why each one failed.
//!
//! A violation's *evidence* is the trace records that prove it, and a `Seq` is a record's number. The *in-sync set* is the replicas
//! that have kept up with the leader. W, R and N are the write quorum, the read quorum and the number of replicas of a key.

use text::tr;

use super::root_causes::Causes;
use super::words;
use crate::primitives::ids::{NodeId, covers};
use crate::promise::{Context, Promise, Violation};
use crate::scenario::{Ack, ProtocolKind, QuorumScope};
use crate::trace::{Kind, Outcome, Record, Seq};

/// A guard that has failed, with the record that shows it.
#[derive(Clone, Copy)]
pub(super) enum FailedGuard {
    /// The leader waits for the in-sync set, but was its only member.
    ShrunkenSet { leader: NodeId, set_changed: Seq },
    /// A semi-synchronous leader had stopped waiting.
    FellBack { leader: NodeId, since: Seq },
    /// A replica outside the in-sync set was elected.
    UncleanElection { leader: NodeId, set_changed: Seq },
    /// The write quorum and the read quorum need not share a replica.
    NoOverlap { w: u8, r: u8 },
}

impl FailedGuard {
    /// The guards that failed in a violation, whose `evidence` is given as records.
    pub fn all(ctx: &Context<'_>, violation: &Violation, evidence: &[&Record]) -> Vec<FailedGuard> {
        type Check = fn(&Context<'_>, &[&Record]) -> Option<FailedGuard>;
        let checks: &[Check] = match violation.promise {
            Promise::NoAckedWriteLost => &[lone_acknowledgement, unclean_election],
            // With a cause such as a wrong clock, overlapping quorums would not have helped.
            _ if violation.causes.defeat_quorums() => &[],
            _ => &[no_overlap],
        };
        Vec::from_iter(checks.iter().filter_map(|check| check(ctx, evidence)))
    }

    /// The root cause that this guard adds to those of the other evidence.
    pub fn cause(self) -> Causes {
        match self {
            FailedGuard::ShrunkenSet { .. } => Causes::SHRUNKEN_SET,
            FailedGuard::UncleanElection { .. } => Causes::UNCLEAN_ELECTION,
            _ => Causes::NONE,
        }
    }

    pub fn evidence(self) -> Vec<Seq> {
        match self {
            FailedGuard::ShrunkenSet {
                set_changed: seq, ..
            }
            | FailedGuard::UncleanElection {
                set_changed: seq, ..
            }
            | FailedGuard::FellBack { since: seq, .. } => vec![seq],
            FailedGuard::NoOverlap { .. } => Vec::new(),
        }
    }

    pub fn sentence(self, ctx: &Context<'_>) -> String {
        let (name, time_of) = (
            |node| ctx.names().node(node),
            |seq| words::time(ctx.time_of(seq)),
        );
        match self {
            FailedGuard::ShrunkenSet {
                leader,
                set_changed,
            } => tr!(
                "The in-sync set had shrunk to {leader} at {when}, so “done” needed no other copy.",
                leader = name(leader),
                when = time_of(set_changed)
            ),
            FailedGuard::FellBack { leader, since } => tr!(
                "{leader} had stopped waiting for followers at {when}, after its timeout.",
                leader = name(leader),
                when = time_of(since)
            ),
            FailedGuard::UncleanElection { leader, .. } => tr!(
                "{leader} was outside the in-sync set, so this was an unclean election.",
                leader = name(leader)
            ),
            FailedGuard::NoOverlap { w, r } => tr!(
                "W + R = {w} + {r} is not more than N = {n}, so a read can miss a write.",
                n = ctx.scenario.structure.copies
            ),
        }
    }
}

/// Applies if a leader acknowledged a write without waiting for any follower.
fn lone_acknowledgement(ctx: &Context<'_>, evidence: &[&Record]) -> Option<FailedGuard> {
    evidence.iter().find_map(|ack| {
        let Kind::Acknowledged {
            node: leader,
            partition,
            ..
        } = ack.kind
        else {
            return None;
        };
        // The last record before the acknowledgement that changed which followers the leader waits for.
        let last_change = ctx.record(ctx.index.awaited_set(partition, ack.seq)?)?;
        let should_wait =
            || ctx.scenario.structure.nodes > 1 && !ctx.scenario.settings.options.ack_leader_alone;
        match (last_change.kind, ctx.scenario.settings_at(ack.at).ack) {
            (Kind::InSync { members, .. }, Ack::InSync { .. })
                if members == leader.bit() && should_wait() =>
            {
                Some(FailedGuard::ShrunkenSet {
                    leader,
                    set_changed: last_change.seq,
                })
            }
            (Kind::FellBack { node, .. }, Ack::SemiSync { .. }) if node == leader => {
                Some(FailedGuard::FellBack {
                    leader,
                    since: last_change.seq,
                })
            }
            _ => None,
        }
    })
}

fn unclean_election(ctx: &Context<'_>, evidence: &[&Record]) -> Option<FailedGuard> {
    evidence.iter().rev().find_map(|promoted| {
        let Kind::Promoted { node: leader, partition, .. } = promoted.kind else { return None };
        let set_changed = ctx.index.awaited_set(partition, promoted.seq)?;
        let is_outside = matches!(ctx.kind(set_changed)?, Kind::InSync { members, .. } if members & leader.bit() == 0);
        let is_allowed = matches!(ctx.scenario.settings_at(promoted.at).ack, Ack::InSync { unclean: true, .. });
        (is_outside && is_allowed).then_some(FailedGuard::UncleanElection { leader, set_changed })
    })
}

/// Applies if the evidence ends with a read that misses a write, which was acknowledged before the read began.
fn no_overlap(ctx: &Context<'_>, evidence: &[&Record]) -> Option<FailedGuard> {
    let scenario = ctx.scenario;
    if scenario.structure.kind != ProtocolKind::Leaderless {
        return None;
    }
    let (read, key, held) = evidence.iter().rev().find_map(|record| match record.kind {
        Kind::Saw { op, key, held, .. } => Some((op, key, held)),
        _ => None,
    })?;
    let invocation = |wanted| {
        evidence
            .iter()
            .find(|record| matches!(record.kind, Kind::Invoked { op, .. } if op == wanted))
    };
    let read_invoked = invocation(read)?;
    let mut earlier = evidence
        .iter()
        .filter(|record| record.seq < read_invoked.seq);
    earlier.find_map(|ended| {
        let Kind::Ended {
            op: write,
            outcome: Outcome::Written { version },
        } = ended.kind
        else {
            return None;
        };
        let write_invoked = invocation(write)?;
        let (_, written_key, _) = ctx.invoked_write(write_invoked.seq)?;
        let is_missed = written_key == key && !covers(held.version, Some(version));
        let at_write = scenario.settings_at(write_invoked.at);
        let at_read = scenario.settings_at(read_invoked.at);
        let w = scenario.own_quorum(write).unwrap_or(at_write.w);
        let r = scenario.own_quorum(read).unwrap_or(at_read.r);
        let count_all_copies =
            [at_write.write_quorum, at_read.read_quorum] == [QuorumScope::All; 2];
        let is_explained = is_missed && count_all_copies && w + r <= scenario.structure.copies;
        is_explained.then_some(FailedGuard::NoOverlap { w, r })
    })
}
