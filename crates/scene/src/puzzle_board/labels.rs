//! The short text on a message in a puzzle, such as "write $40" or "refused: I am behind".
//!
//! A `Flight` is a message as it is drawn. `message.carries` is its payload: a write, a number of log `entries`, the last log
//! position (`upto`), and the client's operation (`op`).

use narration::Wording;
use replication::primitives::ids::{KeyId, KeySet, Place, Value};
use replication::trace::{Action, Kind, MessageKind, Record};
use run_index::Message;
use text::tr;

use super::Context;
use crate::stage::messages::Flight;

/// The label of a message's card.
#[derive(Default)]
pub struct MessageLabel {
    pub text: String,
    /// The CSS class of a colour that the text calls for, or empty.
    pub class: &'static str,
}

/// Why a replica answers a leader's message without accepting it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Rejection {
    /// The replica knows of a later election.
    StaleEpoch,
    /// The entries don't continue the replica's log.
    LogGap,
    /// The replica has restarted, and asks for what it has missed.
    Behind,
}

/// Returns the label of a message.
pub fn label(context: &Context<'_>, flight: &Flight) -> MessageLabel {
    let Some((record, message)) = context.moment.message(flight.seq) else {
        return MessageLabel::default();
    };
    let (text, class) = match refusal_text(context, record, &message) {
        Some(text) => (text.to_owned(), "t-warn"),
        None => (
            message_text(context, flight, &message),
            colour_class(&message),
        ),
    };
    MessageLabel { text, class }
}

/// The text on a new leader's first log entry, which changes no data.
pub fn no_op_text() -> &'static str {
    tr!(context: "short words on a message", "I lead")
}

/// The text on the acknowledgement of a client's write.
pub fn saved_text() -> &'static str {
    tr!(context: "short words on a message", "saved")
}

/// A new leader's first entry stands out, and a heartbeat is muted.
fn colour_class(message: &Message) -> &'static str {
    match message.kind {
        _ if message.carries_no_op() => "t-leader",
        MessageKind::Heartbeat => "t-muted",
        _ => "",
    }
}

/// Returns the text of a message that refuses something, or `None` for any other message.
fn refusal_text(context: &Context<'_>, record: &Record, message: &Message) -> Option<&'static str> {
    Some(match message.kind {
        MessageKind::NotLeader => tr!(context: "short words on a message", "refused: I don’t lead"),
        MessageKind::TooStale => tr!(context: "short words on a message", "refused: I am behind"),
        MessageKind::PositionLost => {
            tr!(context: "short words on a message", "refused: that write is lost")
        }
        MessageKind::Refused if context.moment.is_multi_leader() => {
            tr!(context: "short words on a message", "refused: a conflict")
        }
        MessageKind::Refused => tr!(context: "short words on a message", "refused: too few copies"),
        _ => match rejection(context, record)? {
            Rejection::StaleEpoch => {
                tr!(context: "short words on a message", "refused: there was an election")
            }
            Rejection::LogGap => {
                tr!(context: "short words on a message", "refused: a gap in my log")
            }
            Rejection::Behind => return None,
        },
    })
}

fn message_text(context: &Context<'_>, flight: &Flight, message: &Message) -> String {
    use MessageKind as M;
    let (moment, carries) = (&context.moment, &message.carries);
    let value = flight.write.map(|write| match message.kind {
        M::Write => moment.request_label(write),
        _ => moment.result_label(write),
    });
    let text = match (message.kind, value) {
        (M::Read | M::Fetch | M::Answer | M::Fetched, _) => {
            return read_text(context, flight, message);
        }
        (M::Append | M::Replicate, Some(value)) if carries.entries > 1 => {
            return tr!(context: "short words on a message", "log up to {value}");
        }
        (M::Write | M::Append | M::Replicate | M::Store | M::Handoff, Some(value)) => {
            return tr!(context: "short words on a message", "write {value}");
        }
        (M::Ack | M::Stored | M::Replicated | M::HandedOff | M::Repaired, Some(value)) => {
            return tr!(context: "short words on a message", "I have {value}");
        }
        (M::Hint, Some(value)) => {
            return tr!(context: "short words on a message", "keep {value} for another copy");
        }
        (M::Hinted, Some(value)) => {
            return tr!(context: "short words on a message", "I keep {value}");
        }
        (M::Repair | M::Differ, Some(value)) => {
            return tr!(context: "short words on a message", "repair: {value}");
        }
        (M::Certify, Some(value)) => {
            return tr!(context: "short words on a message", "may I write {value}?");
        }
        (M::Append, None) if carries.entries > 0 => no_op_text(),
        // An `Ack` without a position asks the leader to send entries.
        (M::Ack, None) if carries.upto.is_none() => {
            tr!(context: "short words on a message", "send me the rest")
        }
        (M::Ack, None) => tr!(context: "short words on a message", "I follow you"),
        (M::Write | M::Replicate | M::Store | M::Handoff | M::Hint, _) => {
            tr!(context: "short words on a message", "write")
        }
        (M::Stored | M::Replicated | M::HandedOff | M::Repaired | M::Hinted, _) => {
            tr!(context: "short words on a message", "I have it")
        }
        (M::Repair | M::Differ, _) => tr!(context: "short words on a message", "repair"),
        (M::Done, _) => saved_text(),
        // If clients poll the replicas for their lag, `Ask` and `Told` are about that, and not about who leads.
        (M::Ask, _) if !moment.polls_lag() => {
            tr!(context: "short words on a message", "who leads?")
        }
        (M::Told, _) if !moment.polls_lag() => {
            tr!(context: "short words on a message", "the leader that I know")
        }
        (M::Inspect | M::Certify, _) if carries.op.is_some() => {
            tr!(context: "short words on a message", "how far is the log?")
        }
        (M::Append | M::Ask | M::Inspect | M::Certify, _) => {
            tr!(context: "short words on a message", "how far are you?")
        }
        (M::Told | M::Inspected, _) => tr!(context: "short words on a message", "I am this far"),
        (M::Certified, _) => tr!(context: "short words on a message", "its place in the log"),
        (M::Heartbeat, _) => tr!(context: "short words on a message", "I am alive"),
        (M::Alive | M::Pong, _) => tr!(context: "short words on a message", "I hear you"),
        (M::Ping, _) => tr!(context: "short words on a message", "are you there?"),
        (M::VoteRequest, _) => tr!(context: "short words on a message", "vote for me"),
        (M::Vote, _) => tr!(context: "short words on a message", "my vote"),
        (M::Appoint, _) => tr!(context: "short words on a message", "you lead"),
        (M::Snapshot, _) => tr!(context: "short words on a message", "all my data"),
        (M::Compare, _) => tr!(context: "short words on a message", "what do you have?"),
        (M::NotLeader | M::TooStale | M::PositionLost | M::Refused, _) => {
            tr!(context: "short words on a message", "refused")
        }
    };
    text.to_owned()
}

/// Returns the text of a read or its answer. It names its keys if there are several, and says "late" if the read is already over.
fn read_text(context: &Context<'_>, flight: &Flight, message: &Message) -> String {
    let (moment, carries, value) = (&context.moment, &message.carries, &flight.text);
    let action = carries
        .op
        .and_then(|op| Some(moment.index.requests.get(op)?.action));
    let keys = match (carries.key, action) {
        (Some(key), _) => KeySet::from_iter([key]),
        (None, Some(Action::Read { keys })) => {
            let is_in_partition =
                |key: &_| Some(moment.structure.partition_of(*key)) == carries.partition;
            keys.iter().filter(is_in_partition).collect()
        }
        _ => KeySet::default(),
    };
    let names = moment.key_names(keys);
    let key_names = (moment.structure.keys > 1 && !names.is_empty()).then_some(names);
    let end = carries.op.and_then(|op| moment.request_end(op));
    let is_late = end.is_some_and(|end| {
        let before_end = &moment.run.records()[..end.seq.index()];
        let delivers =
            |record: &Record| record.kind == Kind::Delivered && record.cause == Some(flight.seq);
        !before_end.iter().any(delivers)
    });
    let is_answer = matches!(message.kind, MessageKind::Answer | MessageKind::Fetched);
    match (is_answer, is_late, key_names) {
        (false, false, None) => tr!(context: "short words on a message", "read").to_owned(),
        (false, true, None) => tr!(context: "short words on a message", "late read").to_owned(),
        (false, false, Some(keys)) => tr!(context: "short words on a message", "read {keys}"),
        (false, true, Some(keys)) => {
            tr!(context: "short words on a message", "late read of {keys}")
        }
        (true, false, None) => tr!(context: "short words on a message", "it is {value}"),
        (true, true, None) => tr!(context: "short words on a message", "late: it is {value}"),
        (true, false, Some(keys)) if *value == moment.value_label(KeyId(0), Value::Absent) => {
            tr!(context: "short words on a message", "no {keys}")
        }
        (true, false, Some(keys)) => tr!("{keys}: {value}"),
        (true, true, Some(keys)) => {
            tr!(context: "short words on a message", "late: {keys}: {value}")
        }
    }
}

/// Returns the rejection that a record sends, if any. All three are an `Ack` without a position, so the request tells them apart.
pub fn rejection(context: &Context<'_>, record: &Record) -> Option<Rejection> {
    let reply = Message::sent_in(record)?;
    if reply.kind != MessageKind::Ack || reply.carries.upto.is_some() {
        return None;
    }
    let causes = std::iter::successors(Some(record), |effect| context.moment.record(effect.cause?));
    let trigger = causes
        .skip(1)
        .find_map(|cause| Some((cause, Message::sent_in(cause)?)));
    let Some((request_record, request)) = trigger.filter(|(_, request)| request.from == reply.to)
    else {
        return Some(Rejection::Behind);
    };
    // A node's epoch at the end of the move that made a record.
    let epoch = |place: Place, record: &Record| {
        let mut runs = (0..=context.played).map(|played| &context.game.position_after(played).run);
        let run = runs.find(|run| run.happened() > record.seq.index())?;
        let mut nodes = run.nodes().into_iter();
        let mut logs = nodes
            .find(|node| Place::Node(node.id) == place)?
            .logs
            .into_iter();
        let log = logs.find(|log| Some(log.partition) == reply.carries.partition)?;
        Some(log.epoch)
    };
    Some(
        if epoch(request.from, request_record) < epoch(reply.from, record) {
            Rejection::StaleEpoch
        } else if request.kind == MessageKind::Append {
            Rejection::LogGap
        } else {
            Rejection::Behind
        },
    )
}
