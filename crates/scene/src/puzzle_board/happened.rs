//! What the last move did, the most important thing that came of it, and which messages it has made pointless.

use narration::Wording;
use narration::quantity::listed;
use replication::explore::game::Move;
use replication::primitives::ids::{ClientId, KeyId, NodeId, OpId, Place, Value};
use replication::trace::{Action, DetailKind, Kind, MessageKind, Outcome, Seq};
use run_index::{Message, Moment};
use text::{tr, trn};

use super::labels::{Objection, i_lead, label, objection, saved};
use super::{Piece, Table, people};
use crate::stage::messages::{ChipShape, Flight};

/// The sentences. `old` are the pieces before the move. Empty before the first move.
pub fn sentences(table: &Table<'_>, old: &[Piece]) -> String {
    text::language::sentences(
        &[of_move(table), of_dropped(table, old)].map(Option::unwrap_or_default),
    )
}

/// The messages that have left the board, although they have neither arrived nor been cut.
fn of_dropped(table: &Table<'_>, old: &[Piece]) -> Option<String> {
    let position = table.game.position_after(table.played);
    let played = table.game.played().nth(table.played.checked_sub(1)?)?;
    let has_arrived = |seq| {
        let mut its = table.news().iter().filter(|it| it.cause == Some(seq));
        its.any(|it| matches!(it.kind, Kind::Delivered | Kind::Undelivered))
    };
    let dropped = old.iter().filter_map(|piece| match piece.does {
        Move::Deliver(seq) if played != piece.does && played != Move::Cut(seq) => {
            (!position.waiting.contains(&seq) && !has_arrived(seq)).then_some(seq)
        }
        _ => None,
    });
    match Vec::from_iter(dropped)[..] {
        _ if position.is_won => None,
        [] => None,
        [only] => {
            let flight = table.flight(only)?;
            let (message, to) = (
                label(table, &flight).words,
                table.moment.place_name(flight.to),
            );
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

fn of_move(table: &Table<'_>) -> Option<String> {
    let name = |node: NodeId| table.moment.place_name(Place::Node(node));
    let played = table.game.played().nth(table.played.checked_sub(1)?)?;
    Some(match played {
        Move::Step { client, .. } => of_step(table, client)?,
        Move::Deliver(seq) => of_arrival(table, seq)?,
        Move::Cut(seq) => {
            let flight = table.flight(seq)?;
            let (message, to) = (
                label(table, &flight).words,
                table.moment.place_name(flight.to),
            );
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
        Move::Apply(node, _) => match now_shown(table, Place::Node(node)) {
            Some(value) => tr!(
                "{copy} applies its log, and now shows {value}.",
                copy = name(node)
            ),
            None => tr!("{copy} applies its log.", copy = name(node)),
        },
        _ => return None,
    })
}

fn of_step(table: &Table<'_>, client: ClientId) -> Option<String> {
    let moment = &table.moment;
    let (who, last) = (moment.names.client(client), moment.last_op(client)?);
    let asked = people::last_asked(moment, &table.stage.layout, client);
    let copies = table.names(asked.iter().copied());
    let value = match last.action {
        Action::Write { write, .. } => Some(moment.request_label(write)),
        Action::Read { .. } => None,
    };
    let has = |is: fn(&Kind) -> bool| table.news().iter().any(|it| is(&it.kind));
    // A new leader sends its log only to followers that have answered its first entry.
    let is_held_back = has(|it| matches!(it, Kind::Appended { .. }))
        && !sent(table).any(|(_, it)| it.kind.brings_data());
    let awaited = is_held_back.then(|| last_append(table, &asked)).flatten();
    let meets_no_leader = sent(table).any(|(_, it)| it.kind == MessageKind::NotLeader);
    Some(match (value, ended(table)) {
        _ if asked.is_empty() => tr!("{who} finds no copy to ask."),
        (Some(value), Some((_, Outcome::Written { .. }))) => {
            tr!(
                "{who} writes {value} to {copies}, and hears “{saved}” at once.",
                saved = saved()
            )
        }
        (None, Some((op, Outcome::Answered))) => {
            tr!(
                "{who} reads from {copies}, and sees {value}.",
                value = seen(moment, op)
            )
        }
        (_, Some(_)) if meets_no_leader => {
            tr!("{who} asks {copies}, which is not the leader and refuses.")
        }
        (_, Some(_)) => tr!("{who} asks {copies}, and is refused."),
        _ if meets_no_leader => {
            tr!("{who} asks {copies}, but is refused by a copy that is not the leader.")
        }
        _ if asked.len() == 1 && has(|it| *it == Kind::Undelivered) => {
            tr!("{who} asks {copies}, which is down, and gets no answer.")
        }
        (Some(value), None) => match awaited {
            Some(message) => tr!(
                "{who} writes {value} to {copies}, which holds it until a follower’s answer to “{message}” arrives."
            ),
            None => tr!(
                "{who} sends {value} to {copies}, and waits for “{saved}”.",
                saved = saved()
            ),
        },
        (None, None) => tr!("{who} sends a read to {copies}, and waits."),
    })
}

fn of_arrival(table: &Table<'_>, seq: Seq) -> Option<String> {
    let moment = &table.moment;
    let flight = table.flight(seq)?;
    let message = label(table, &flight).words;
    let (from, to) = (moment.place_name(flight.from), moment.place_name(flight.to));
    let has = |is: fn(&Kind) -> bool| table.news().iter().any(|it| is(&it.kind));
    if has(|it| *it == Kind::Undelivered) {
        return Some(tr!("{to} is down, so “{message}” is lost."));
    }
    if let Some((op, outcome)) = ended(table) {
        let who = moment.names.client(op.client);
        return Some(match outcome {
            Outcome::Written { .. } if flight.shape == ChipShape::Done => {
                tr!("{who} hears “{saved}” from {from}.", saved = saved())
            }
            Outcome::Written { .. } => {
                tr!("{to} gets “{message}” from {from}, and now {who}’s write is saved.")
            }
            Outcome::Answered if has_picked_newest(table, op) => {
                let seen = seen(moment, op);
                tr!(
                    "{to} gets “{message}” from {from}. The answers differ, and the newest wins: {who} sees {seen}."
                )
            }
            Outcome::Answered if flight.to == Place::Client(op.client) => {
                let seen = seen(moment, op);
                tr!("{to} gets “{message}” from {from}, has enough answers, and sees {seen}.")
            }
            Outcome::Answered => {
                let seen = seen(moment, op);
                tr!("{to} gets “{message}” from {from}, and now {who} sees {seen}.")
            }
            _ => tr!("{to} gets “{message}” from {from}, and {who} is refused."),
        });
    }
    let is_news = |cause: Option<Seq>| table.news().iter().any(|it| Some(it.seq) == cause);
    let mut details = moment.run.details().iter().filter(|it| is_news(it.cause));
    let refuses_vote = details.any(|it| matches!(it.kind, DetailKind::VoteRefused { .. }));
    let objects = table.news().iter().find_map(|it| objection(table, it));
    let answer = first_waiting(table).map(|it| label(table, &it).words);
    let is_won = table.game.position_after(table.played).is_won;
    let announces = sent(table).any(|(_, it)| it.carries_no_op()) && !is_won;
    let is_gap = objection(table, moment.record(seq)?) == Some(Objection::Gap);
    Some(match (objects, now_shown(table, flight.to), answer) {
        _ if refuses_vote => tr!("{to} gives {from} no vote, because {from} has an older log."),
        _ if announces && has(|it| matches!(it, Kind::Promoted { .. })) => tr!(
            "{to} becomes the leader. Before it sends writes to a follower, “{i_lead}” and the answer to it must arrive.",
            i_lead = i_lead()
        ),
        _ if has(|it| matches!(it, Kind::Promoted { .. })) => {
            tr!("{to} gets “{message}” from {from}, and becomes the leader.")
        }
        _ if has(|it| matches!(it, Kind::SteppedDown { .. })) => {
            tr!("{to} gets “{message}” from {from}, and stops leading.")
        }
        (Some(Objection::Gap), ..) => {
            tr!("{to} refuses “{message}”, because an earlier entry is missing from its log.")
        }
        (Some(Objection::Replaced), ..) => {
            tr!("{to} refuses “{message}” from {from}, because it knows of a later election.")
        }
        (_, Some(value), _) => tr!("{to} gets “{message}” from {from}, and now shows {value}."),
        (_, _, Some(answer)) => tr!("{to} gets “{message}” from {from}, and sends “{answer}”."),
        _ if is_gap && sent(table).next().is_none() => tr!(
            "{to} gets “{message}” from {from}. It would send again after a timeout, but a puzzle has no timeouts."
        ),
        _ if is_waiting(moment, flight.to) => {
            tr!("{to} gets “{message}” from {from}, and waits for more.")
        }
        _ => tr!("{to} gets “{message}” from {from}."),
    })
}

/// The words of the last piece of log that one of these leaders has sent.
fn last_append(table: &Table<'_>, leaders: &[Place]) -> Option<String> {
    let is_one = |it: Message| it.kind == MessageKind::Append && leaders.contains(&it.from);
    let mut records = table.moment.run.records()[..table.moment.happened].iter();
    let last = records.rfind(|it| Message::of(it).is_some_and(is_one))?;
    Some(label(table, &table.flight(last.seq)?).words)
}

/// Whether a read without a leader has got different answers, and has returned one of them.
fn has_picked_newest(table: &Table<'_>, read: OpId) -> bool {
    let moment = &table.moment;
    let records = &moment.run.records()[..moment.happened];
    let arrived = records.iter().filter(|it| it.kind == Kind::Delivered);
    let answers = arrived.filter_map(|it| Message::of(moment.record(it.cause?)?));
    let answers =
        answers.filter(|it| it.kind == MessageKind::Fetched && it.carries.op == Some(read));
    let writes = Vec::from_iter(answers.map(|it| it.carries.write));
    let returned =
        (records.iter()).filter(|it| matches!(it.kind, Kind::Saw { op, .. } if op == read));
    returned.count() == 1 && writes.iter().any(|it| *it != writes[0])
}

/// The messages that the last move has sent.
fn sent<'a>(table: &'a Table<'_>) -> impl Iterator<Item = (Seq, Message)> + 'a {
    (table.news().iter()).filter_map(|it| Some((it.seq, Message::of(it)?)))
}

/// The first of them that waits on the board.
fn first_waiting(table: &Table<'_>) -> Option<Flight> {
    let waiting = &table.game.position_after(table.played).waiting;
    table.flight(sent(table).find(|(seq, _)| waiting.contains(seq))?.0)
}

/// The operation that the last move has ended.
fn ended(table: &Table<'_>) -> Option<(OpId, Outcome)> {
    table.news().iter().find_map(|record| match record.kind {
        Kind::Ended { op, outcome } => Some((op, outcome)),
        _ => None,
    })
}

/// Whether a person waits for an answer, or a replica for the answers of others.
fn is_waiting(moment: &Moment<'_>, place: Place) -> bool {
    match place {
        Place::Client(client) => moment.clients()[usize::from(client.0)].busy.is_some(),
        Place::Node(node) => !moment.nodes()[usize::from(node.0)].waiting.is_empty(),
    }
}

/// The values that a read has returned. Each has its key, if there are several.
fn seen(moment: &Moment<'_>, read: OpId) -> String {
    let records = moment.run.records()[..moment.happened].iter();
    let values = records.filter_map(|record| match record.kind {
        Kind::Saw { op, key, held, .. } if op == read => Some(named(moment, key, held.value)),
        _ => None,
    });
    listed(&Vec::from_iter(values))
}

/// The values that the last move has changed at a replica.
fn now_shown(table: &Table<'_>, place: Place) -> Option<String> {
    let Place::Node(NodeId(node)) = place else {
        return None;
    };
    let before = table.game.position_after(table.played - 1).run.nodes();
    let [old, new] = [&before[..], table.moment.nodes()].map(|it| &it[usize::from(node)].held);
    let both = (0..).map(KeyId).zip(old.iter().zip(new));
    let changed = both.filter(|(_, (old, new))| old.value != new.value);
    let values =
        Vec::from_iter(changed.map(|(key, (_, new))| named(&table.moment, key, new.value)));
    (!values.is_empty()).then(|| listed(&values))
}

/// A value in a sentence: "$40", or "“answer: Yes”" if there are several keys.
fn named(moment: &Moment<'_>, key: KeyId, value: Value) -> String {
    let (name, shown) = (moment.names.key(key), moment.value_label(key, value));
    match moment.structure.keys {
        0 | 1 => shown,
        _ if value == Value::Absent => tr!(context: "a key has no value", "“no {name}”"),
        _ => tr!("“{name}: {shown}”"),
    }
}
