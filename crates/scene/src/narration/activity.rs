//! What people and leaders are doing at the cursor, in one short sentence.

use replication::primitives::ids::{NodeId, OpId, Places, Value};
use replication::run::Run;
use replication::trace::{Action, Kind, MessageKind, Outcome};
use text::{tr, trn};

use crate::quantity::listed;
use crate::query::indexes::index::SceneIndex;
use crate::query::moment::Moment;
use crate::query::requests::exchange::Exchange;
use crate::query::requests::waits::Acks;
use crate::query::story::role_names::stage_names;
use crate::records::Message;

/// The most copies that a sentence names.
const NAMED_MAX: usize = 2;

/// The newest operation that is under way, or else the last one.
pub fn current_operation(run: &dyn Run, index: &SceneIndex) -> Option<OpId> {
    let now = Moment::of(run, index);
    let last = last_operations(&now).max_by_key(|last| (last.ended.is_none(), last.invoked))?;
    Some(last.op)
}

/// What has become of a person's last operation, or of one that has just ended.
pub fn operation_words(run: &dyn Run, index: &SceneIndex, op: OpId) -> Option<String> {
    let names = stage_names(run, index);
    let now = Moment::of(run, index).with_names(&names);
    let facts = now.index.op(op)?;
    // The client's next operation may begin in the moment in which this one ends.
    let has_just_ended = facts
        .ended
        .is_some_and(|(seq, _)| run.records()[seq.index()].at == run.now());
    let is_current = has_just_ended || now.last_op(op.client)?.invoked == facts.invoked;
    let exchange = Exchange::of(&now, facts.invoked, None).filter(|_| is_current)?;
    Some(operation(&now, &exchange))
}

/// The same if exactly one operation is under way, or if nothing has changed since the answer to a read.
pub(super) fn single_operation(now: &Moment<'_>) -> Option<String> {
    let mut open = last_operations(now).filter(|last| last.ended.is_none());
    let is_just_answered = |last: &Exchange| {
        let end = last
            .records(now)
            .last()
            .filter(|_| last.ended == Some(Outcome::Answered));
        end.is_some_and(|end| !now.has_changed_since(end.at))
    };
    let only = match open.next() {
        Some(first) => open.next().is_none().then_some(first),
        None => last_operations(now).find(is_just_answered),
    }?;
    (!is_done(now, &only)).then(|| operation(now, &only))
}

/// Whom a write waits for, and its acknowledgements.
pub(super) fn wait(now: &Moment<'_>) -> Option<(String, Acks)> {
    let (who, acks) = if now.is_leaderless() {
        let open =
            last_operations(now).filter(|last| last.ended.is_none() && last.write().is_some());
        let write = open.min_by_key(|write| write.invoked)?;
        (
            now.names.client(write.op.client),
            Acks::without_leader(now, Some(&write)),
        )
    } else {
        let mut leaders = now
            .replicas()
            .filter(|node| node.up && !node.paused && now.is_leader(node.id));
        let acks = leaders.find_map(|node| {
            let acks = Acks::at_leader(now, node)?;
            let write = acks.write?;
            node.waiting
                .iter()
                .any(|waiting| waiting.write == Some(write))
                .then_some(acks)
        })?;
        (tr!("The leader"), acks)
    };
    let (count, mut copies) = acks.awaited();
    let is_up = |copy: &NodeId| now.nodes()[usize::from(copy.0)].up;
    if copies.iter().filter(|copy| is_up(copy)).count() >= count {
        copies.retain(is_up);
    }
    let names = names_of(now, &copies);
    let sentence = match (count, &names[..]) {
        (0, _) => return None,
        (..=NAMED_MAX, _) if count == names.len() => {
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

fn last_operations(now: &Moment<'_>) -> impl Iterator<Item = Exchange> {
    let clients = now.clients().iter();
    clients.filter_map(|client| Exchange::of(now, now.last_op(client.id)?.invoked, None))
}

/// Whether it is a write that was acknowledged, even if its client has not heard that yet.
fn is_done(now: &Moment<'_>, last: &Exchange) -> bool {
    let mut records = last.records(now).iter();
    records.any(|record| matches!(record.kind, Kind::Acknowledged { op, .. } if op == last.op))
}

fn operation(now: &Moment<'_>, last: &Exchange) -> String {
    let who = now.names.client(last.op.client);
    match (last.action, last.ended) {
        (_, Some(Outcome::Unknown)) => tr!("{who} gets no answer."),
        (_, Some(Outcome::Refused | Outcome::PositionLost)) => tr!("{who}’s request is refused."),
        (Action::Write { write, key, .. }, _) => {
            if !is_done(now, last) {
                return tr!("{who} writes {value}.", value = now.cited_request(write));
            }
            let value = now.cited_write(write);
            let mut lacking = now.copies(key);
            let acked = now.truth(key).filter(|acked| acked.write == write);
            lacking.retain(|copy| {
                let copy = &now.nodes()[usize::from(copy.0)];
                acked.is_some_and(|acked| !now.covers(copy, key, Some(acked.version)))
                    && now.unshown(copy, key) < Some(write)
            });
            match lacking.len() {
                0 => tr!("{who}’s {value} is “done”."),
                1..=NAMED_MAX => tr!(
                    "{value} is “done”, but not yet at {copies}.",
                    copies = listed(&names_of(now, &lacking))
                ),
                _ => tr!("{value} is “done”, but not yet at all copies."),
            }
        }
        (Action::Read { keys }, None) => {
            // A copy that has sent the reader on no longer counts.
            let requests = last.records(now).iter().rev().filter_map(Message::of);
            let requests = requests
                .filter(|sent| sent.kind == MessageKind::Read && sent.carries.op == Some(last.op));
            let asked: Places = requests
                .take(keys.iter().count())
                .map(|sent| sent.to)
                .collect();
            if now.is_leaderless() || asked.is_empty() {
                return tr!("{who} asks the copies.");
            }
            let asked: Vec<&str> = asked.iter().map(|copy| now.place(copy)).collect();
            tr!("{who} reads from {copies}.", copies = listed(&asked))
        }
        (Action::Read { keys }, Some(_)) => {
            let client = &now.clients()[usize::from(last.op.client.0)];
            let seen = keys.iter().flat_map(|key| {
                let all = Moment::all_held(&client.seen, &client.siblings, key);
                all.filter(|held| held.value != Value::Absent)
                    .map(move |held| now.cited(key, held.value))
            });
            let value = match &Vec::from_iter(seen)[..] {
                [] => return tr!("{who} sees nothing."),
                seen => listed(seen),
            };
            let stale = keys
                .iter()
                .filter(|key| now.is_stale(*key, &client.seen, &client.siblings));
            let stale = Vec::from_iter(stale.map(|key| now.names.key(key)));
            let is_outdated = |key| {
                let mut all = Moment::all_held(&client.seen, &client.siblings, key);
                all.all(|held| {
                    held.value == Value::Absent || now.missed(key, &[held], now.happened) > 0
                })
            };
            match stale[..] {
                [] => tr!("{who} sees {value}."),
                _ if keys.iter().all(is_outdated) => {
                    tr!("{who} sees {value}, which is out of date.")
                }
                _ => tr!(
                    "{who} sees {value}, but misses a write to {keys}.",
                    keys = listed(&stale)
                ),
            }
        }
    }
}

fn names_of<'a>(now: &Moment<'a>, copies: &[NodeId]) -> Vec<&'a str> {
    copies.iter().map(|copy| now.names.node(*copy)).collect()
}
