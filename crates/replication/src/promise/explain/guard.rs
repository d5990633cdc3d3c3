//! Why a guard did not prevent a violation: why "done", an answer or an election was allowed.

use text::tr;

use super::diagnosis::Causes;
use super::words;
use crate::primitives::ids::NodeId;
use crate::promise::{Case, Promise, Violation};
use crate::scenario::{Ack, ProtocolKind, QuorumScope};
use crate::trace::{Action, Kind, Outcome, Record, Seq};

/// A guard that has failed, with the record that shows it.
#[derive(Clone, Copy)]
pub(super) enum FailedGuard {
    /// The leader waits for the in-sync set, but was its only member.
    ShrunkenSet {
        leader: NodeId,
        set: Seq,
    },
    /// A semi-synchronous leader had stopped waiting.
    FellBack {
        leader: NodeId,
        since: Seq,
    },
    UncleanElection {
        leader: NodeId,
        set: Seq,
    },
    NoOverlap {
        w: u8,
        r: u8,
    },
}

impl FailedGuard {
    pub fn all(case: &Case<'_>, violation: &Violation, evidence: &[&Record]) -> Vec<FailedGuard> {
        type Guard = fn(&Case<'_>, &[&Record]) -> Option<FailedGuard>;
        let guards: &[Guard] = match violation.promise {
            Promise::NoAckedWriteLost => &[lone_acknowledgement, unclean_election],
            _ if violation.causes.defeat_quorums() => &[],
            _ => &[no_overlap],
        };
        Vec::from_iter(guards.iter().filter_map(|failed| failed(case, evidence)))
    }

    /// The cause that it adds to the one that the other evidence shows.
    pub fn cause(self) -> Causes {
        match self {
            FailedGuard::ShrunkenSet { .. } => Causes::SHRUNKEN_SET,
            FailedGuard::UncleanElection { .. } => Causes::UNCLEAN_ELECTION,
            _ => Causes::NONE,
        }
    }

    pub fn evidence(self) -> Vec<Seq> {
        match self {
            FailedGuard::ShrunkenSet { set: seq, .. }
            | FailedGuard::UncleanElection { set: seq, .. }
            | FailedGuard::FellBack { since: seq, .. } => vec![seq],
            FailedGuard::NoOverlap { .. } => Vec::new(),
        }
    }

    pub fn sentence(self, case: &Case<'_>) -> String {
        let (name, moment) = (
            |node| case.names().node(node),
            |seq| words::moment(case.at(seq)),
        );
        match self {
            FailedGuard::ShrunkenSet { leader, set } => tr!(
                "The in-sync set had shrunk to {leader} at {when}, so “done” needed no other copy.",
                leader = name(leader),
                when = moment(set)
            ),
            FailedGuard::FellBack { leader, since } => tr!(
                "{leader} had stopped waiting for followers at {when}, after its timeout.",
                leader = name(leader),
                when = moment(since)
            ),
            FailedGuard::UncleanElection { leader, .. } => tr!(
                "{leader} was outside the in-sync set, so this was an unclean election.",
                leader = name(leader)
            ),
            FailedGuard::NoOverlap { w, r } => tr!(
                "W + R = {w} + {r} is not more than N = {n}, so a read can miss a write.",
                n = case.scenario.structure.copies
            ),
        }
    }
}

fn lone_acknowledgement(case: &Case<'_>, evidence: &[&Record]) -> Option<FailedGuard> {
    evidence.iter().find_map(|done| {
        let Kind::Acknowledged {
            node: leader,
            partition,
            ..
        } = done.kind
        else {
            return None;
        };
        let last = case.record(case.index.awaited_set(partition, done.seq)?)?;
        let waits = || {
            case.scenario.structure.nodes > 1 && !case.scenario.settings.options.ack_leader_alone
        };
        match (last.kind, case.scenario.settings_at(done.at).ack) {
            (Kind::InSync { members, .. }, Ack::InSync { .. })
                if members == leader.bit() && waits() =>
            {
                Some(FailedGuard::ShrunkenSet {
                    leader,
                    set: last.seq,
                })
            }
            (Kind::FellBack { node, .. }, Ack::SemiSync { .. }) if node == leader => {
                Some(FailedGuard::FellBack {
                    leader,
                    since: last.seq,
                })
            }
            _ => None,
        }
    })
}

fn unclean_election(case: &Case<'_>, evidence: &[&Record]) -> Option<FailedGuard> {
    evidence.iter().rev().find_map(|promoted| {
        let Kind::Promoted { node: leader, partition, .. } = promoted.kind else { return None };
        let set = case.index.awaited_set(partition, promoted.seq)?;
        let is_outside = matches!(case.record(set)?.kind, Kind::InSync { members, .. } if members & leader.bit() == 0);
        let is_allowed = matches!(case.scenario.settings_at(promoted.at).ack, Ack::InSync { unclean: true, .. });
        (is_outside && is_allowed).then_some(FailedGuard::UncleanElection { leader, set })
    })
}

/// Applies if the evidence ends with a read that misses a write, which was acknowledged before the read began.
fn no_overlap(case: &Case<'_>, evidence: &[&Record]) -> Option<FailedGuard> {
    let scenario = case.scenario;
    if scenario.structure.kind != ProtocolKind::Leaderless {
        return None;
    }
    let (read, key, held) = evidence.iter().rev().find_map(|record| match record.kind {
        Kind::Saw { op, key, held, .. } => Some((op, key, held)),
        _ => None,
    })?;
    let invocation = |of| {
        evidence
            .iter()
            .find(|it| matches!(it.kind, Kind::Invoked { op, .. } if op == of))
    };
    let asked = invocation(read)?;
    evidence.iter().filter(|it| it.seq < asked.seq).find_map(|ended| {
        let Kind::Ended { op: write, outcome: Outcome::Written { version } } = ended.kind else { return None };
        let written = invocation(write)?;
        let is_missed = matches!(written.kind, Kind::Invoked { action: Action::Write { key: of, .. }, .. } if of == key)
            && !held.version.is_some_and(|it| it.covers(&version));
        let [then, now] = [written, asked].map(|it| scenario.settings_at(it.at));
        let (w, r) = (scenario.own_quorum(write).unwrap_or(then.w), scenario.own_quorum(read).unwrap_or(now.r));
        let counts_copies = [then.write_quorum, now.read_quorum] == [QuorumScope::All; 2];
        (is_missed && counts_copies && w + r <= scenario.structure.copies).then_some(FailedGuard::NoOverlap { w, r })
    })
}
