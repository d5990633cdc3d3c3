//! What a waiting or a failed request lacks, as in "needs 5, has 4".

use std::ops::Range;

use replication::primitives::ids::{ClientId, KeyId, NodeId, Place};
use replication::protocol::write_wait::write_quorum;
use replication::scenario::{Ack, ReadPolicy};
use replication::trace::Outcome;
use run_index::Request;
use run_index::timelines::{Event, Status, Write};
use text::tr;

use super::Context;
use super::cast::{ALICE, QUESTION};

/// When a request ended, and how. `None` while it waits.
type End = Option<(u64, Outcome)>;

/// What a request waits for.
enum Lack {
    Copies {
        need: usize,
        have: usize,
    },
    Leader,
    /// Another copy leads by now, but the request has not found it.
    OldLeader,
    /// A copy that has what the reader's session token names.
    NewerCopy,
}

/// The words for a write that waits or has failed, the longest form first.
pub(super) fn of_write(context: &Context<'_>, write: &Write, end: End) -> Vec<String> {
    let (moment, scenario) = (context.moment, context.moment.run.scenario());
    let at_us = end.map_or(moment.now_us, |(at_us, _)| at_us);
    let start_us = write.request(moment).start_us;
    let in_reach = copies_in_reach(context, write.op.client, write.key, start_us);
    let is_refused = matches!(end, Some((_, Outcome::Refused)));
    let least = match scenario.settings.ack {
        Ack::InSync { min, .. } if !moment.is_leaderless() => min,
        _ => write_quorum(scenario),
    };
    let lack = match write.progress.at(at_us) {
        _ if is_refused || scenario.is_chain() => copies(least.into(), in_reach)
            .or((!moment.is_leaderless() && is_refused).then_some(Lack::Leader)),
        Some(progress) if (progress.leader).is_none_or(|leader| is_up(context, leader, at_us)) => {
            copies(progress.need.into(), progress.confirmed.len())
        }
        _ => Some(missing_leader(context, start_us..at_us)),
    };
    let is_repaired = copies_in_reach(context, write.op.client, write.key, at_us) > in_reach;
    words(lack, end, is_repaired)
}

/// The same for a read.
pub(super) fn of_read(context: &Context<'_>, read: &Request, end: End) -> Vec<String> {
    let (moment, settings) = (context.moment, &context.moment.run.scenario().settings);
    let at_us = end.map_or(moment.now_us, |(at_us, _)| at_us);
    let served = (read.lookups.iter()).filter(|served| served.at_us <= at_us);
    let served = served.filter(|served| served.key == QUESTION);
    let answered = served.fold(0, |bits, served| bits | served.node.bit());
    let have = match end {
        Some((_, Outcome::Refused)) => {
            copies_in_reach(context, read.op.client, QUESTION, read.start_us)
        }
        _ => answered.count_ones() as usize,
    };
    let lack = match settings.reads {
        _ if moment.is_leaderless() => copies(settings.r.into(), have),
        ReadPolicy::Leader | ReadPolicy::LeaderAfterWrite { .. } => {
            Some(missing_leader(context, read.start_us..at_us))
        }
        ReadPolicy::SessionToken { .. } => Some(Lack::NewerCopy),
        _ => copies(1, have),
    };
    let in_reach = |at_us| copies_in_reach(context, read.op.client, QUESTION, at_us);
    words(lack, end, in_reach(at_us) > in_reach(read.start_us))
}

fn missing_leader(context: &Context<'_>, wait_us: Range<u64>) -> Lack {
    let mut replicas = context.moment.structure.replicas();
    if replicas.any(|node| was_promoted(context, node, &wait_us)) {
        Lack::OldLeader
    } else {
        Lack::Leader
    }
}

fn was_promoted(context: &Context<'_>, node: NodeId, span_us: &Range<u64>) -> bool {
    let mut events = context.timelines.copies.of(node).events.iter();
    events.any(|(at_us, event)| matches!(event, Event::Promoted(_)) && span_us.contains(at_us))
}

fn copies(need: usize, have: usize) -> Option<Lack> {
    (have < need).then_some(Lack::Copies { need, have })
}

/// `is_repaired` says that copies have come back since the request was sent.
fn words(lack: Option<Lack>, end: End, is_repaired: bool) -> Vec<String> {
    let lack = lack.map(|lack| match lack {
        Lack::Copies { need, have } if is_repaired => {
            tr!(context: "copies", "needs {need}, has {have} (sent before the repair)")
        }
        Lack::OldLeader => tr!(context: "a request", "went to the old leader").to_owned(),
        Lack::Copies { need, have } => tr!(context: "copies", "needs {need}, has {have}"),
        Lack::Leader => tr!(context: "a request", "needs a leader").to_owned(),
        Lack::NewerCopy => tr!(context: "a read", "needs a newer copy").to_owned(),
    });
    let result = match end {
        None => return vec![lack.unwrap_or_else(|| tr!(context: "a write", "waiting").to_owned())],
        Some((_, Outcome::Unknown)) => tr!("no answer"),
        Some(_) => tr!(context: "a request", "refused"),
    };
    let whole = (lack.as_ref()).map(|value| tr!("{name}: {value}", name = result));
    Vec::from_iter([whole, lack, Some(result.to_owned())].into_iter().flatten())
}

fn is_up(context: &Context<'_>, node: NodeId, at_us: u64) -> bool {
    *context.timelines.copies.of(node).status.at(at_us) == Status::Up
}

/// How many of a key's copies run on a person's side of the network at a moment.
fn copies_in_reach(context: &Context<'_>, client: ClientId, key: KeyId, at_us: u64) -> usize {
    let cuts = context.timelines.cuts.at(at_us);
    let side = cuts.minority_of(Place::Client(client));
    let copies = context.moment.structure.copies_of(key);
    copies
        .filter(|node| is_up(context, *node, at_us) && cuts.minority_of(Place::Node(*node)) == side)
        .count()
}

/// Whether a write had to wait for an election before any leader took it.
pub(super) fn has_waited_for_leader(context: &Context<'_>, write: &Write) -> bool {
    let request = write.request(context.moment);
    let Some(end_us) = request.end.map(|end| end.at_us) else {
        return false;
    };
    let leader = write
        .progress
        .at(end_us)
        .as_ref()
        .and_then(|progress| progress.leader);
    leader.is_some_and(|leader| was_promoted(context, leader, &(request.start_us..end_us)))
}

/// Whether Alice's writes have gone on since a moment: one is "done", and none has failed.
pub(super) fn have_writes_gone_on(context: &Context<'_>, since_us: u64) -> bool {
    let requests = context.moment.index.requests.all().iter();
    let writes = requests.filter(|request| request.is_write() && request.op.client == ALICE);
    let ends = writes.filter_map(|write| write.outcome_by(context.moment.now_us));
    let mut ends = ends.filter(|(at_us, _)| *at_us > since_us);
    ends.clone().next().is_some()
        && ends.all(|(_, outcome)| matches!(outcome, Outcome::Written { .. }))
}
