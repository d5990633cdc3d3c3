//! The status text of a request in live traffic that waits or has failed. It says what is missing, as in "needs 5, has 4".
//!
//! *Live traffic* is a space-time diagram that scrolls left as time passes, with a row for each client and replica.
//! Alice is its main client, and `QUESTION` is the key that she writes. `Outcome::Unknown` means that a request has timed out.

use std::ops::Range;

use replication::primitives::ids::{ClientId, KeyId, NodeId, Place};
use replication::protocol::write_wait::write_quorum;
use replication::scenario::{Ack, ReadPolicy};
use replication::trace::Outcome;
use run_index::Request;
use run_index::timelines::{ReplicaEvent, ReplicaStatus, WriteHistory};
use text::tr;

use super::context::Context;
use super::scope::{ALICE, QUESTION};

/// Why a request can't complete.
enum Blocker {
    TooFewReplicas {
        need: usize,
        have: usize,
    },
    NoLeader,
    /// Another replica has become leader, but the request has not found it.
    SentToOldLeader,
    /// The read needs a replica that has caught up with its session token.
    ReplicaTooOld,
}

/// Returns the status of a write that waits or has failed, as alternative texts, the longest first.
pub(super) fn write_status(context: &Context<'_>, write: &WriteHistory) -> Vec<String> {
    let (moment, scenario) = (context.moment, context.moment.run.scenario());
    let request = write.request(moment);
    let (end_us, outcome) = request.outcome_by(moment.now_us).unzip();
    let (start_us, until_us) = (request.start_us, end_us.unwrap_or(moment.now_us));
    let reachable = |at_us| reachable_replicas(context, write.op.client, write.key, at_us);
    let is_refused = outcome == Some(Outcome::Refused);
    // A refused write and a write to a chain are judged by the replicas that were reachable when it began. Any other write is
    // judged by its confirmations, unless its leader is missing or down.
    let blocker = if is_refused || scenario.is_chain() {
        let need = match scenario.settings.ack {
            Ack::InSync { min, .. } if !moment.is_leaderless() => min,
            _ => write_quorum(scenario),
        };
        let lacks_leader = is_refused && !moment.is_leaderless();
        too_few_replicas(need.into(), reachable(start_us))
            .or(lacks_leader.then_some(Blocker::NoLeader))
    } else if let Some(progress) = write.confirmations.at(until_us)
        && (progress.leader).is_none_or(|leader| is_up(context, leader, until_us))
    {
        too_few_replicas(progress.need.into(), progress.confirmed.len())
    } else {
        Some(leader_blocker(context, start_us..until_us))
    };
    let is_repaired = reachable(until_us) > reachable(start_us);
    status_texts(blocker, outcome, is_repaired)
}

/// Returns the status of a read that waits or has failed, as alternative texts, the longest first.
pub(super) fn read_status(context: &Context<'_>, read: &Request) -> Vec<String> {
    let (moment, settings) = (context.moment, &context.moment.run.scenario().settings);
    let (end_us, outcome) = read.outcome_by(moment.now_us).unzip();
    let (start_us, until_us) = (read.start_us, end_us.unwrap_or(moment.now_us));
    let reachable = |at_us| reachable_replicas(context, read.op.client, QUESTION, at_us);
    let have = if outcome == Some(Outcome::Refused) {
        reachable(start_us)
    } else {
        let lookups = (read.lookups.iter())
            .filter(|lookup| lookup.at_us <= until_us && lookup.key == QUESTION);
        // Counts the distinct replicas that have looked the key up.
        let replica_bits = lookups.fold(0, |bits, lookup| bits | lookup.node.bit());
        replica_bits.count_ones() as usize
    };
    let blocker = match settings.reads {
        _ if moment.is_leaderless() => too_few_replicas(settings.r.into(), have),
        ReadPolicy::Leader | ReadPolicy::LeaderAfterWrite { .. } => {
            Some(leader_blocker(context, start_us..until_us))
        }
        ReadPolicy::SessionToken { .. } => Some(Blocker::ReplicaTooOld),
        _ => too_few_replicas(1, have),
    };
    let is_repaired = reachable(until_us) > reachable(start_us);
    status_texts(blocker, outcome, is_repaired)
}

fn too_few_replicas(need: usize, have: usize) -> Option<Blocker> {
    (have < need).then_some(Blocker::TooFewReplicas { need, have })
}

/// Returns why no leader has served a request during its wait.
fn leader_blocker(context: &Context<'_>, wait_us: Range<u64>) -> Blocker {
    let mut replicas = context.moment.structure.replicas();
    if replicas.any(|node| was_promoted(context, node, &wait_us)) {
        Blocker::SentToOldLeader
    } else {
        Blocker::NoLeader
    }
}

/// `outcome` is `None` while the request waits. `is_repaired` says that replicas have come back since it was sent.
fn status_texts(
    blocker: Option<Blocker>,
    outcome: Option<Outcome>,
    is_repaired: bool,
) -> Vec<String> {
    let reason = blocker.map(|blocker| match blocker {
        Blocker::TooFewReplicas { need, have } if is_repaired => {
            tr!(context: "copies", "needs {need}, has {have} (sent before the repair)")
        }
        Blocker::SentToOldLeader => tr!(context: "a request", "went to the old leader").to_owned(),
        Blocker::TooFewReplicas { need, have } => {
            tr!(context: "copies", "needs {need}, has {have}")
        }
        Blocker::NoLeader => tr!(context: "a request", "needs a leader").to_owned(),
        Blocker::ReplicaTooOld => tr!(context: "a read", "needs a newer copy").to_owned(),
    });
    let failure = match outcome {
        None => {
            return vec![reason.unwrap_or_else(|| tr!(context: "a write", "waiting").to_owned())];
        }
        Some(Outcome::Unknown) => tr!("no answer"),
        Some(_) => tr!(context: "a request", "refused"),
    };
    let both = (reason.as_ref()).map(|value| tr!("{name}: {value}", name = failure));
    let texts = [both, reason, Some(failure.to_owned())];
    texts.into_iter().flatten().collect()
}

fn was_promoted(context: &Context<'_>, node: NodeId, span_us: &Range<u64>) -> bool {
    let mut events = context.timelines.replicas.history(node).events.iter();
    events
        .any(|(at_us, event)| matches!(event, ReplicaEvent::Promoted(_)) && span_us.contains(at_us))
}

fn is_up(context: &Context<'_>, node: NodeId, at_us: u64) -> bool {
    *context.timelines.replicas.history(node).status.at(at_us) == ReplicaStatus::Up
}

/// Returns how many of a key's replicas are up and on a client's side of any network partition.
fn reachable_replicas(context: &Context<'_>, client: ClientId, key: KeyId, at_us: u64) -> usize {
    let cuts = context.timelines.cuts.at(at_us);
    let side = cuts.minority_of(Place::Client(client));
    (context.moment.structure.copies_of(key))
        .filter(|node| is_up(context, *node, at_us) && cuts.minority_of(Place::Node(*node)) == side)
        .count()
}

/// Whether a write had to wait for an election before any leader took it.
pub(super) fn has_waited_for_leader(context: &Context<'_>, write: &WriteHistory) -> bool {
    let request = write.request(context.moment);
    let Some(end) = request.end else {
        return false;
    };
    let progress = write.confirmations.at(end.at_us).as_ref();
    let leader = progress.and_then(|progress| progress.leader);
    leader.is_some_and(|leader| was_promoted(context, leader, &(request.start_us..end.at_us)))
}

/// Whether at least one of Alice's writes has succeeded since a time, and none has failed.
pub(super) fn have_writes_continued(context: &Context<'_>, since_us: u64) -> bool {
    let requests = context.moment.index.requests.all().iter();
    let writes = requests.filter(|request| request.is_write() && request.op.client == ALICE);
    let ends = writes.filter_map(|write| write.outcome_by(context.moment.now_us));
    let mut ends = ends.filter(|(at_us, _)| *at_us > since_us);
    ends.clone().next().is_some()
        && ends.all(|(_, outcome)| matches!(outcome, Outcome::Written { .. }))
}
