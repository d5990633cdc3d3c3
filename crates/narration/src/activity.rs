//! What people and leaders are doing at the cursor, in one short sentence.

use replication::primitives::ids::{NodeId, OpId, Places, Value};
use replication::run::Run;
use replication::trace::{Action, Kind, MessageKind, Outcome};
use run_index::{Acks, Message, Moment, RequestProgress};
use text::{tr, trn};

use crate::index::NarrationIndex;
use crate::quantity::listed;
use crate::role_names::stage_names;
use crate::wording::Wording;

/// The most copies that a sentence names.
const NAMED_MAX: usize = 2;

/// The newest operation that is under way, or else the last one.
pub fn current_operation(run: &dyn Run, index: &NarrationIndex) -> Option<OpId> {
    let moment = Moment::new(run, index);
    let last =
        last_operations(&moment).max_by_key(|last| (last.outcome.is_none(), last.invoked))?;
    Some(last.op)
}

/// What has become of a person's last operation, or of one that has just ended.
pub fn operation_words(run: &dyn Run, index: &NarrationIndex, op: OpId) -> Option<String> {
    let names = stage_names(run, index);
    let moment = Moment::new(run, index).with_names(&names);
    let facts = moment.index.requests.get(op)?;
    // The client's next operation may begin in the moment in which this one ends.
    let has_just_ended = facts.end.is_some_and(|end| end.at_us == moment.now_us);
    let is_current = has_just_ended || moment.last_op(op.client)?.invoked == facts.invoked;
    let exchange = RequestProgress::of(&moment, facts.invoked, None).filter(|_| is_current)?;
    Some(operation(&moment, &exchange))
}

/// The same if exactly one operation is under way, or if nothing has changed since the answer to a read.
pub(super) fn single_operation(moment: &Moment<'_>) -> Option<String> {
    let mut open = last_operations(moment).filter(|last| last.outcome.is_none());
    let is_just_answered = |last: &RequestProgress| {
        let end = last
            .records(moment)
            .last()
            .filter(|_| last.outcome == Some(Outcome::Answered));
        end.is_some_and(|end| !moment.has_changed_since(end.at))
    };
    let only = match open.next() {
        Some(first) => open.next().is_none().then_some(first),
        None => last_operations(moment).find(is_just_answered),
    }?;
    (!is_done(moment, &only)).then(|| operation(moment, &only))
}

/// Whom a write waits for, and its acknowledgements.
pub(super) fn wait(moment: &Moment<'_>) -> Option<(String, Acks)> {
    let (who, acks) = if moment.is_leaderless() {
        let open =
            last_operations(moment).filter(|last| last.outcome.is_none() && last.write().is_some());
        let write = open.min_by_key(|write| write.invoked)?;
        (
            moment.names.client(write.op.client),
            Acks::without_leader(moment, Some(&write)),
        )
    } else {
        let mut leaders = moment
            .replicas()
            .filter(|node| node.up && !node.paused && moment.is_leader(node.id));
        let acks = leaders.find_map(|node| {
            let acks = Acks::at_leader(moment, node)?;
            let write = acks.write?;
            node.waiting
                .iter()
                .any(|waiting| waiting.write == Some(write))
                .then_some(acks)
        })?;
        (tr!("The leader"), acks)
    };
    let (count, mut copies) = acks.awaited();
    let is_up = |copy: &NodeId| moment.nodes()[usize::from(copy.0)].up;
    if copies.iter().filter(|copy| is_up(copy)).count() >= count {
        copies.retain(is_up);
    }
    let names = names_of(moment, &copies);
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

fn last_operations(moment: &Moment<'_>) -> impl Iterator<Item = RequestProgress> {
    let clients = moment.clients().iter();
    clients
        .filter_map(|client| RequestProgress::of(moment, moment.last_op(client.id)?.invoked, None))
}

/// Whether it is a write that was acknowledged, even if its client has not heard that yet.
fn is_done(moment: &Moment<'_>, last: &RequestProgress) -> bool {
    let mut records = last.records(moment).iter();
    records.any(|record| matches!(record.kind, Kind::Acknowledged { op, .. } if op == last.op))
}

fn operation(moment: &Moment<'_>, last: &RequestProgress) -> String {
    let who = moment.names.client(last.op.client);
    match (last.action, last.outcome) {
        (_, Some(Outcome::Unknown)) => tr!("{who} gets no answer."),
        (_, Some(Outcome::Refused | Outcome::PositionLost)) => tr!("{who}’s request is refused."),
        (Action::Write { write, key, .. }, _) => {
            if !is_done(moment, last) {
                return tr!(
                    "{who} writes {value}.",
                    value = moment.request_in_sentence(write)
                );
            }
            let value = moment.write_in_sentence(write);
            let mut lacking = moment.replicas_of(key);
            let acked = moment
                .newest_acked(key)
                .filter(|acked| acked.write == write);
            lacking.retain(|copy| {
                let copy = &moment.nodes()[usize::from(copy.0)];
                acked.is_some_and(|acked| !moment.covers(copy, key, Some(acked.version)))
                    && moment.unapplied_write(copy, key) < Some(write)
            });
            match lacking.len() {
                0 => tr!("{who}’s {value} is “done”."),
                1..=NAMED_MAX => tr!(
                    "{value} is “done”, but not yet at {copies}.",
                    copies = listed(&names_of(moment, &lacking))
                ),
                _ => tr!("{value} is “done”, but not yet at all copies."),
            }
        }
        (Action::Read { keys }, None) => {
            // A copy that has sent the reader on no longer counts.
            let requests = last.records(moment).iter().rev().filter_map(Message::of);
            let requests = requests
                .filter(|sent| sent.kind == MessageKind::Read && sent.carries.op == Some(last.op));
            let asked: Places = requests
                .take(keys.iter().count())
                .map(|sent| sent.to)
                .collect();
            if moment.is_leaderless() || asked.is_empty() {
                return tr!("{who} asks the copies.");
            }
            let asked: Vec<&str> = asked.iter().map(|copy| moment.place_name(copy)).collect();
            tr!("{who} reads from {copies}.", copies = listed(&asked))
        }
        (Action::Read { keys }, Some(_)) => {
            let client = &moment.clients()[usize::from(last.op.client.0)];
            let seen = keys.iter().flat_map(|key| {
                let all = Moment::values_with_siblings(&client.seen, &client.siblings, key);
                all.filter(|held| held.value != Value::Absent)
                    .map(move |held| moment.value_in_sentence(key, held.value))
            });
            let value = match &Vec::from_iter(seen)[..] {
                [] => return tr!("{who} sees nothing."),
                seen => listed(seen),
            };
            let stale = keys
                .iter()
                .filter(|key| moment.is_stale(*key, &client.seen, &client.siblings));
            let stale = Vec::from_iter(stale.map(|key| moment.names.key(key)));
            let is_outdated = |key| {
                let mut all = Moment::values_with_siblings(&client.seen, &client.siblings, key);
                all.all(|held| {
                    held.value == Value::Absent
                        || moment.missed_write_count(key, &[held], moment.happened) > 0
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

fn names_of<'a>(moment: &Moment<'a>, copies: &[NodeId]) -> Vec<&'a str> {
    copies.iter().map(|copy| moment.names.node(*copy)).collect()
}
