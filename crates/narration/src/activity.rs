//! One-sentence descriptions of client operations: "Alice reads from F1.", "The leader waits for 2 copies."
//!
//! They describe the state at the cursor (the run's current playback time). The sentences call a replica a "copy".
//! A `Moment` is the run at the cursor. "Operation" and "request" both mean a client's read or write.

use replication::primitives::ids::{ClientId, KeyId, KeySet, NodeId, OpId, Places, Value, WriteId};
use replication::run::Run;
use replication::trace::{Action, Kind, MessageKind, Outcome};
use run_index::{AckQuorum, Message, Moment, RequestProgress};
use text::{tr, trn};

use crate::index::NarrationIndex;
use crate::quantity::listed;
use crate::role_names::stage_names;
use crate::wording::Wording;

/// The maximum number of replicas that a sentence lists by name.
const NAMED_REPLICAS_MAX: usize = 2;

/// Returns the newest pending operation or, if none is pending, the newest finished one.
pub fn current_operation(run: &dyn Run, index: &NarrationIndex) -> Option<OpId> {
    let moment = Moment::new(run, index);
    let newest = latest_requests(&moment)
        .max_by_key(|request| (request.outcome.is_none(), request.invoked))?;
    Some(newest.op)
}

/// Describes the progress of `op`. Returns `None` unless it is its client's latest operation, or ends exactly at the cursor.
pub fn describe_operation(run: &dyn Run, index: &NarrationIndex, op: OpId) -> Option<String> {
    // Replicas are named by their current roles, as in the picture.
    let names = stage_names(run, index);
    let moment = Moment::new(run, index).with_names(&names);
    let request = moment.index.requests.get(op)?;
    // The client's next operation may begin in the moment in which this one ends.
    let has_just_ended = request.end.is_some_and(|end| end.at_us == moment.now_us);
    if !has_just_ended && moment.last_op(op.client)?.invoked != request.invoked {
        return None;
    }
    let preferred_key = None;
    let progress = RequestProgress::new(&moment, request.invoked, preferred_key)?;
    Some(describe_request(&moment, &progress))
}

/// Describes the only pending operation. If none is pending, describes an answered read, provided that nothing has changed since.
/// Returns `None` if several are pending, or if the pending one is a write that is already acknowledged.
pub(crate) fn describe_single_operation(moment: &Moment<'_>) -> Option<String> {
    let mut pending = latest_requests(moment).filter(|request| request.outcome.is_none());
    let is_just_answered = |request: &RequestProgress| {
        request.outcome == Some(Outcome::Answered)
            && (request.records(moment).last()).is_some_and(|end| !moment.has_changed_since(end.at))
    };
    let request = match pending.next() {
        Some(first) => pending.next().is_none().then_some(first),
        None => latest_requests(moment).find(is_just_answered),
    }?;
    (!is_acked(moment, &request)).then(|| describe_request(moment, &request))
}

/// Says which replicas a pending write still waits for. Also returns the state of its acknowledgements.
pub(crate) fn describe_ack_wait(moment: &Moment<'_>) -> Option<(String, AckQuorum)> {
    let (who, acks) = if moment.is_leaderless() {
        let oldest_write = latest_requests(moment)
            .filter(|request| request.outcome.is_none() && request.write().is_some())
            .min_by_key(|request| request.invoked)?;
        let client = moment.names.client(oldest_write.op.client);
        (
            client,
            AckQuorum::without_leader(moment, Some(&oldest_write)),
        )
    } else {
        let mut leaders = moment
            .replicas()
            .filter(|node| node.up && !node.paused && moment.is_leader(node.id));
        let acks = leaders.find_map(|node| {
            let acks = AckQuorum::at_leader(moment, node)?;
            let write = acks.write?;
            let is_pending = node.waiting.iter().any(|entry| entry.write == Some(write));
            is_pending.then_some(acks)
        })?;
        (tr!("The leader"), acks)
    };
    // `count` more acknowledgements are needed, from any of the candidates.
    let (count, mut candidates) = acks.awaited();
    let is_up = |node: &NodeId| moment.nodes()[usize::from(node.0)].up;
    // Name only replicas that are up, if those are enough.
    if candidates.iter().filter(|node| is_up(node)).count() >= count {
        candidates.retain(is_up);
    }
    let names = node_names(moment, &candidates);
    let sentence = match (count, &names[..]) {
        (0, _) => return None,
        (..=NAMED_REPLICAS_MAX, _) if count == names.len() => {
            tr!("{who} waits for {copies}.", copies = listed(&names))
        }
        (1, [one, other]) => tr!("{who} waits for {one} or {other}."),
        _ if count == acks.need => trn!(
            count,
            "{who} waits for {count} copy.",
            "{who} waits for {count} copies."
        ),
        _ => trn!(
            count,
            "{who} waits for {count} more copy.",
            "{who} waits for {count} more copies."
        ),
    };
    Some((sentence, acks))
}

/// The latest request of each client.
fn latest_requests(moment: &Moment<'_>) -> impl Iterator<Item = RequestProgress> {
    let clients = moment.clients().iter();
    clients
        .filter_map(|client| RequestProgress::new(moment, moment.last_op(client.id)?.invoked, None))
}

/// Whether the request is an acknowledged write, even if the acknowledgement has not reached its client yet.
fn is_acked(moment: &Moment<'_>, request: &RequestProgress) -> bool {
    let mut records = request.records(moment).iter();
    records.any(|record| matches!(record.kind, Kind::Acknowledged { op, .. } if op == request.op))
}

fn describe_request(moment: &Moment<'_>, request: &RequestProgress) -> String {
    let who = moment.names.client(request.op.client);
    match (request.action, request.outcome) {
        (_, Some(Outcome::Unknown)) => tr!("{who} gets no answer."),
        (_, Some(Outcome::Refused | Outcome::PositionLost)) => tr!("{who}’s request is refused."),
        (Action::Write { write, key, .. }, _) if is_acked(moment, request) => {
            describe_acked_write(moment, who, write, key)
        }
        (Action::Write { write, .. }, _) => tr!(
            "{who} writes {value}.",
            value = moment.request_in_sentence(write)
        ),
        (Action::Read { keys }, None) => {
            // Only the latest read messages count, because a replica may have redirected the client.
            let targets: Places = (request.records(moment).iter().rev())
                .filter_map(Message::sent_in)
                .filter(|sent| {
                    sent.kind == MessageKind::Read && sent.carries.op == Some(request.op)
                })
                .take(keys.iter().count())
                .map(|sent| sent.to)
                .collect();
            if moment.is_leaderless() || targets.is_empty() {
                return tr!("{who} asks the copies.");
            }
            let names: Vec<&str> = targets.iter().map(|node| moment.place_name(node)).collect();
            tr!("{who} reads from {copies}.", copies = listed(&names))
        }
        (Action::Read { keys }, Some(_)) => describe_read_result(moment, request.op.client, keys),
    }
}

fn describe_acked_write(moment: &Moment<'_>, who: &str, write: WriteId, key: KeyId) -> String {
    let value = moment.write_in_sentence(write);
    let acked = moment
        .newest_acked(key)
        .filter(|acked| acked.write == write);
    // The replicas that have neither this version or a newer one (`covers`), nor a write this new that waits to be applied.
    let mut lagging = moment.replicas_of(key);
    lagging.retain(|node| {
        let node = &moment.nodes()[usize::from(node.0)];
        acked.is_some_and(|acked| !moment.covers(node, key, Some(acked.version)))
            && moment.unapplied_write(node, key) < Some(write)
    });
    match lagging.len() {
        0 => tr!("{who}’s {value} is “done”."),
        1..=NAMED_REPLICAS_MAX => tr!(
            "{value} is “done”, but not yet at {copies}.",
            copies = listed(&node_names(moment, &lagging))
        ),
        _ => tr!("{value} is “done”, but not yet at all copies."),
    }
}

fn describe_read_result(moment: &Moment<'_>, reader: ClientId, keys: KeySet) -> String {
    let who = moment.names.client(reader);
    let client = &moment.clients()[usize::from(reader.0)];
    let values_seen = |key| {
        Moment::values_with_siblings(&client.seen, &client.siblings, key)
            .filter(|held| held.value != Value::Absent)
    };
    let labels = Vec::from_iter(keys.iter().flat_map(|key| {
        values_seen(key).map(move |held| moment.value_in_sentence(key, held.value))
    }));
    if labels.is_empty() {
        return tr!("{who} sees nothing.");
    }
    let value = listed(&labels);
    let stale_keys: Vec<&str> = (keys.iter())
        .filter(|key| moment.is_stale(*key, &client.seen, &client.siblings))
        .map(|key| moment.names.key(key))
        .collect();
    let is_outdated = |key| {
        values_seen(key).all(|held| moment.missed_write_count(key, &[held], moment.happened) > 0)
    };
    if stale_keys.is_empty() {
        tr!("{who} sees {value}.")
    } else if keys.iter().all(is_outdated) {
        tr!("{who} sees {value}, which is out of date.")
    } else {
        tr!(
            "{who} sees {value}, but misses a write to {keys}.",
            keys = listed(&stale_keys)
        )
    }
}

fn node_names<'a>(moment: &Moment<'a>, nodes: &[NodeId]) -> Vec<&'a str> {
    nodes.iter().map(|node| moment.names.node(*node)).collect()
}
