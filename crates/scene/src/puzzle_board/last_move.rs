//! The sentences under a puzzle's board: what the last move did, its most important effect, and which messages it made obsolete.
//!
//! In a puzzle, messages wait until the player *delivers* or *cuts* (loses) them. A `Seq` is the index of a trace record, and a
//! message is identified by the record that sent it. A *piece* is a card that the player taps to make a move. In the texts, a
//! "copy" is a replica.

use narration::Wording;
use narration::quantity::listed;
use replication::explore::game::Move;
use replication::primitives::ids::{ClientId, KeyId, NodeId, OpId, Place, Value};
use replication::trace::{Action, DetailKind, Kind, MessageKind, Outcome, Record, Seq};
use run_index::{Message, Moment};
use text::language::sentences;
use text::{tr, trn};

use super::client_wires::last_receivers;
use super::labels::{Rejection, label, no_op_text, rejection, saved_text};
use super::{Context, Piece};
use crate::stage::messages::ChipShape;

/// Returns the sentences about the last move, or an empty string before the first move. `old_pieces` are those before the move.
pub fn describe(context: &Context<'_>, old_pieces: &[Piece]) -> String {
    let move_count = context.played;
    let last_index = move_count.checked_sub(1);
    let played = last_index.and_then(|index| context.game.played().nth(index));
    let effect = played.and_then(|played| describe_move(context, played));
    let obsolete = played.and_then(|played| describe_obsolete(context, played, old_pieces));
    sentences(&[effect, obsolete].map(Option::unwrap_or_default))
}

/// Describes the messages that have left the board, although they were neither delivered nor cut.
fn describe_obsolete(context: &Context<'_>, played: Move, old_pieces: &[Piece]) -> Option<String> {
    // `Undelivered` means that the message has arrived at a replica that is down.
    let has_arrived = |seq| {
        let mut effects = context
            .new_records()
            .iter()
            .filter(|record| record.cause == Some(seq));
        effects.any(|record| matches!(record.kind, Kind::Delivered | Kind::Undelivered))
    };
    let obsolete = old_pieces.iter().filter_map(|piece| match piece.action {
        Move::Deliver(seq) if played != piece.action && played != Move::Cut(seq) => {
            (!context.position.waiting.contains(&seq) && !has_arrived(seq)).then_some(seq)
        }
        _ => None,
    });
    match Vec::from_iter(obsolete)[..] {
        _ if context.position.is_won => None,
        [] => None,
        [only] => {
            let (message, to) = text_and_receiver(context, only)?;
            Some(tr!("“{message}” to {to} no longer matters, so it is gone."))
        }
        ref all => Some(trn!(
            all.len(),
            "{count} message no longer matters, so it is gone.",
            "{count} messages no longer matter, so they are gone.",
            count = all.len()
        )),
    }
}

fn describe_move(context: &Context<'_>, played: Move) -> Option<String> {
    let name = |node: NodeId| context.moment.place_name(Place::Node(node));
    Some(match played {
        Move::Step { client, .. } => describe_request(context, client)?,
        Move::Deliver(seq) => describe_delivery(context, seq)?,
        Move::Cut(seq) => {
            let (message, to) = text_and_receiver(context, seq)?;
            tr!("“{message}” is lost on its way to {to}.")
        }
        Move::Crash(node) => tr!("{copy} crashes, and answers nobody.", copy = name(node)),
        Move::Restart(node) => tr!(
            "{copy} runs again, with what is on its disk.",
            copy = name(node)
        ),
        Move::Stand(node) => tr!(
            "{copy} wants to lead, and asks for votes.",
            copy = name(node)
        ),
        Move::Apply(node, _) => match changed_values(context, Place::Node(node)) {
            Some(value) => tr!(
                "{copy} applies its log, and now shows {value}.",
                copy = name(node)
            ),
            None => tr!("{copy} applies its log.", copy = name(node)),
        },
        _ => return None,
    })
}

/// Describes a move in which a client starts its next request.
fn describe_request(context: &Context<'_>, client: ClientId) -> Option<String> {
    let moment = &context.moment;
    let who = moment.names.client(client);
    let written_value = match moment.last_op(client)?.action {
        Action::Write { write, .. } => Some(moment.request_label(write)),
        Action::Read { .. } => None,
    };
    let receivers = last_receivers(moment, &context.stage.layout, client);
    let copies = context.list_names(receivers.iter().copied());
    // A new leader sends its log only to followers that have answered its first entry, so the write may wait for that answer.
    let is_held_back = has_record(context, |kind| matches!(kind, Kind::Appended { .. }))
        && !sent_messages(context).any(|(_, sent)| sent.kind.brings_data());
    let unanswered_append = if is_held_back {
        last_append_text(context, &receivers)
    } else {
        None
    };
    let hit_non_leader =
        sent_messages(context).any(|(_, sent)| sent.kind == MessageKind::NotLeader);
    // The value is `None` for a read. The second part has the outcome, if the request has ended within this move.
    Some(match (written_value, ended_request(context)) {
        _ if receivers.is_empty() => tr!("{who} finds no copy to ask."),
        (Some(value), Some((_, Outcome::Written { .. }))) => {
            tr!(
                "{who} writes {value} to {copies}, and hears “{saved}” at once.",
                saved = saved_text()
            )
        }
        (None, Some((op, Outcome::Answered))) => {
            tr!(
                "{who} reads from {copies}, and sees {value}.",
                value = values_read(moment, op)
            )
        }
        (_, Some(_)) if hit_non_leader => {
            tr!("{who} asks {copies}, which is not the leader and refuses.")
        }
        (_, Some(_)) => tr!("{who} asks {copies}, and is refused."),
        _ if hit_non_leader => {
            tr!("{who} asks {copies}, but is refused by a copy that is not the leader.")
        }
        _ if receivers.len() == 1 && has_record(context, |kind| *kind == Kind::Undelivered) => {
            tr!("{who} asks {copies}, which is down, and gets no answer.")
        }
        (Some(value), None) => match unanswered_append {
            Some(message) => tr!(
                "{who} writes {value} to {copies}, which holds it until a follower’s answer to “{message}” arrives."
            ),
            None => tr!(
                "{who} sends {value} to {copies}, and waits for “{saved}”.",
                saved = saved_text()
            ),
        },
        (None, None) => tr!("{who} sends a read to {copies}, and waits."),
    })
}

/// Describes a move that delivers the message which record `seq` sent.
fn describe_delivery(context: &Context<'_>, seq: Seq) -> Option<String> {
    let moment = &context.moment;
    let flight = context.flight(seq)?;
    let message = label(context, &flight).text;
    let (from, to) = (moment.place_name(flight.from), moment.place_name(flight.to));
    if has_record(context, |kind| *kind == Kind::Undelivered) {
        return Some(tr!("{to} is down, so “{message}” is lost."));
    }
    if let Some((op, outcome)) = ended_request(context) {
        let who = moment.names.client(op.client);
        return Some(match outcome {
            Outcome::Written { .. } if flight.shape == ChipShape::Done => {
                tr!("{who} hears “{saved}” from {from}.", saved = saved_text())
            }
            Outcome::Written { .. } => {
                tr!("{to} gets “{message}” from {from}, and now {who}’s write is saved.")
            }
            Outcome::Answered if has_picked_newest(context, op) => {
                let seen = values_read(moment, op);
                tr!(
                    "{to} gets “{message}” from {from}. The answers differ, and the newest wins: {who} sees {seen}."
                )
            }
            Outcome::Answered if flight.to == Place::Client(op.client) => {
                let seen = values_read(moment, op);
                tr!("{to} gets “{message}” from {from}, has enough answers, and sees {seen}.")
            }
            Outcome::Answered => {
                let seen = values_read(moment, op);
                tr!("{to} gets “{message}” from {from}, and now {who} sees {seen}.")
            }
            _ => tr!("{to} gets “{message}” from {from}, and {who} is refused."),
        });
    }
    let is_new = |cause: Option<Seq>| {
        context
            .new_records()
            .iter()
            .any(|record| Some(record.seq) == cause)
    };
    let mut new_details = moment
        .run
        .details()
        .iter()
        .filter(|detail| is_new(detail.cause));
    let refuses_vote =
        new_details.any(|detail| matches!(detail.kind, DetailKind::VoteRefused { .. }));
    let is_promoted = has_record(context, |kind| matches!(kind, Kind::Promoted { .. }));
    let announces =
        sent_messages(context).any(|(_, sent)| sent.carries_no_op()) && !context.position.is_won;
    let sent_rejection = context
        .new_records()
        .iter()
        .find_map(|record| rejection(context, record));
    let reports_gap = rejection(context, moment.record(seq)?) == Some(Rejection::LogGap);
    let (changed, reply) = (
        changed_values(context, flight.to),
        first_reply_text(context),
    );
    Some(match (sent_rejection, changed, reply) {
        _ if refuses_vote => tr!("{to} gives {from} no vote, because {from} has an older log."),
        _ if is_promoted && announces => tr!(
            "{to} becomes the leader. Before it sends writes to a follower, “{i_lead}” and the answer to it must arrive.",
            i_lead = no_op_text()
        ),
        _ if is_promoted => {
            tr!("{to} gets “{message}” from {from}, and becomes the leader.")
        }
        _ if has_record(context, |kind| matches!(kind, Kind::SteppedDown { .. })) => {
            tr!("{to} gets “{message}” from {from}, and stops leading.")
        }
        (Some(Rejection::LogGap), ..) => {
            tr!("{to} refuses “{message}”, because an earlier entry is missing from its log.")
        }
        (Some(Rejection::StaleEpoch), ..) => {
            tr!("{to} refuses “{message}” from {from}, because it knows of a later election.")
        }
        (_, Some(value), _) => tr!("{to} gets “{message}” from {from}, and now shows {value}."),
        (_, _, Some(answer)) => tr!("{to} gets “{message}” from {from}, and sends “{answer}”."),
        _ if reports_gap && sent_messages(context).next().is_none() => tr!(
            "{to} gets “{message}” from {from}. It would send again after a timeout, but a puzzle has no timeouts."
        ),
        _ if is_waiting(moment, flight.to) => {
            tr!("{to} gets “{message}” from {from}, and waits for more.")
        }
        _ => tr!("{to} gets “{message}” from {from}."),
    })
}

/// Returns the text of the message that record `seq` sent, and the name of its receiver.
fn text_and_receiver<'a>(context: &'a Context<'_>, seq: Seq) -> Option<(String, &'a str)> {
    let flight = context.flight(seq)?;
    let receiver = context.moment.place_name(flight.to);
    Some((label(context, &flight).text, receiver))
}

/// Whether the last move added a record whose kind passes a test.
fn has_record(context: &Context<'_>, test: fn(&Kind) -> bool) -> bool {
    context.new_records().iter().any(|new| test(&new.kind))
}

/// Returns the text of the last `Append` that one of these leaders has sent.
fn last_append_text(context: &Context<'_>, leaders: &[Place]) -> Option<String> {
    let is_append =
        |sent: Message| sent.kind == MessageKind::Append && leaders.contains(&sent.from);
    let mut records = context.moment.run.records()[..context.moment.happened].iter();
    let last = records.rfind(|record| Message::sent_in(record).is_some_and(is_append))?;
    Some(label(context, &context.flight(last.seq)?).text)
}

/// Whether a leaderless read has received different answers, and has returned one of them.
fn has_picked_newest(context: &Context<'_>, read: OpId) -> bool {
    let moment = &context.moment;
    let records = &moment.run.records()[..moment.happened];
    let deliveries = records
        .iter()
        .filter(|record| record.kind == Kind::Delivered);
    let answers = deliveries
        .filter_map(|delivery| Message::sent_in(moment.record(delivery.cause?)?))
        .filter(|sent| sent.kind == MessageKind::Fetched && sent.carries.op == Some(read));
    let writes = Vec::from_iter(answers.map(|answer| answer.carries.write));
    let is_result = |record: &&Record| matches!(record.kind, Kind::Saw { op, .. } if op == read);
    records.iter().filter(is_result).count() == 1 && writes.iter().any(|write| *write != writes[0])
}

/// The messages that the last move has sent.
fn sent_messages<'a>(context: &'a Context<'_>) -> impl Iterator<Item = (Seq, Message)> + 'a {
    let records = context.new_records().iter();
    records.filter_map(|record| Some((record.seq, Message::sent_in(record)?)))
}

/// Returns the text of the first message that the last move has sent, among those that wait on the board.
fn first_reply_text(context: &Context<'_>) -> Option<String> {
    let (seq, _) =
        sent_messages(context).find(|(seq, _)| context.position.waiting.contains(seq))?;
    Some(label(context, &context.flight(seq)?).text)
}

/// The request that the last move has ended.
fn ended_request(context: &Context<'_>) -> Option<(OpId, Outcome)> {
    let mut records = context.new_records().iter();
    records.find_map(|record| match record.kind {
        Kind::Ended { op, outcome } => Some((op, outcome)),
        _ => None,
    })
}

/// Whether a client waits for an answer, or a replica for the answers of others.
fn is_waiting(moment: &Moment<'_>, place: Place) -> bool {
    match place {
        Place::Client(client) => moment.clients()[usize::from(client.0)].pending_op.is_some(),
        Place::Node(node) => !moment.nodes()[usize::from(node.0)].waiting.is_empty(),
    }
}

/// Lists the values that a read has returned. Each has its key, if there are several.
fn values_read(moment: &Moment<'_>, read: OpId) -> String {
    let records = moment.run.records()[..moment.happened].iter();
    let values = records.filter_map(|record| match record.kind {
        Kind::Saw { op, key, held, .. } if op == read => Some(quote_value(moment, key, held.value)),
        _ => None,
    });
    listed(&Vec::from_iter(values))
}

/// Lists the values that the last move has changed at a replica.
fn changed_values(context: &Context<'_>, place: Place) -> Option<String> {
    let Place::Node(NodeId(node)) = place else {
        return None;
    };
    let before = context.game.position_after(context.played - 1).run.nodes();
    let [old, new] =
        [&before[..], context.moment.nodes()].map(|nodes| &nodes[usize::from(node)].held);
    let by_key = (0..).map(KeyId).zip(old.iter().zip(new));
    let changed = by_key.filter(|(_, (old, new))| old.value != new.value);
    let values =
        Vec::from_iter(changed.map(|(key, (_, new))| quote_value(&context.moment, key, new.value)));
    (!values.is_empty()).then(|| listed(&values))
}

/// Formats a value for a sentence: "$40", or "“answer: Yes”" if there are several keys.
fn quote_value(moment: &Moment<'_>, key: KeyId, value: Value) -> String {
    let (name, shown) = (moment.names.key(key), moment.value_label(key, value));
    match moment.structure.keys {
        0 | 1 => shown,
        _ if value == Value::Absent => tr!(context: "a key has no value", "“no {name}”"),
        _ => tr!("“{name}: {shown}”"),
    }
}
