//! What a message says, in a few plain words.

use narration::Wording;
use replication::primitives::ids::{KeyId, KeySet, Place, Value};
use replication::trace::{Action, Kind, MessageKind, Record};
use run_index::Message;
use text::tr;

use super::Table;
use crate::stage::messages::Flight;

/// The words on a message.
pub struct MessageLabel {
    pub words: String,
    /// The class of its colour, if its words call for one.
    pub tone: &'static str,
}

/// Why a replica answers the message of a leader without taking it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Objection {
    /// It knows of a later election.
    Replaced,
    /// The entries don't follow on from its log.
    Gap,
    /// It has restarted, and asks for what it has missed.
    Behind,
}

/// The label of a message.
pub fn label(table: &Table<'_>, flight: &Flight) -> MessageLabel {
    let sent = table.moment.message(flight.seq);
    let words = sent.map(|(record, message)| match refusal(table, record, &message) {
        Some(why) => (why.to_owned(), "t-warn"),
        None => (words(table, flight, &message), tone(&message)),
    });
    let (words, tone) = words.unwrap_or_default();
    MessageLabel { words, tone }
}

/// The words on a new leader's first entry.
pub fn i_lead() -> &'static str {
    tr!(context: "short words on a message", "I lead")
}

/// The words on the answer to a write that is done.
pub fn saved() -> &'static str {
    tr!(context: "short words on a message", "saved")
}

/// A new leader's first entry stands out, and a heartbeat stands back.
fn tone(message: &Message) -> &'static str {
    match message.kind {
        _ if message.carries_no_op() => "t-leader",
        MessageKind::Heartbeat => "t-muted",
        _ => "",
    }
}

fn refusal(table: &Table<'_>, record: &Record, message: &Message) -> Option<&'static str> {
    Some(match message.kind {
        MessageKind::NotLeader => tr!(context: "short words on a message", "refused: I don’t lead"),
        MessageKind::TooStale => tr!(context: "short words on a message", "refused: I am behind"),
        MessageKind::PositionLost => {
            tr!(context: "short words on a message", "refused: that write is lost")
        }
        MessageKind::Refused if table.moment.is_multi_leader() => {
            tr!(context: "short words on a message", "refused: a conflict")
        }
        MessageKind::Refused => tr!(context: "short words on a message", "refused: too few copies"),
        _ => match objection(table, record)? {
            Objection::Replaced => {
                tr!(context: "short words on a message", "refused: there was an election")
            }
            Objection::Gap => tr!(context: "short words on a message", "refused: a gap in my log"),
            Objection::Behind => return None,
        },
    })
}

fn words(table: &Table<'_>, flight: &Flight, message: &Message) -> String {
    use MessageKind as M;
    let (moment, carries) = (&table.moment, &message.carries);
    let value = flight.write.map(|write| match message.kind {
        M::Write => moment.request_label(write),
        _ => moment.result_label(write),
    });
    let words = match (message.kind, value) {
        (M::Read | M::Fetch | M::Answer | M::Fetched, _) => return of_read(table, flight, message),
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
        (M::Append, None) if carries.entries > 0 => i_lead(),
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
        (M::Done, _) => saved(),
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
    words.to_owned()
}

/// A read or its answer. It names its keys if there are several, and is "late" if its reader has gone on.
fn of_read(table: &Table<'_>, flight: &Flight, message: &Message) -> String {
    let (moment, carries, value) = (&table.moment, &message.carries, &flight.text);
    let action = carries
        .op
        .and_then(|op| Some(moment.index.requests.get(op)?.action));
    let keys = match (carries.key, action) {
        (Some(key), _) => KeySet::from_iter([key]),
        (None, Some(Action::Read { keys })) => {
            let is_here = |key: &_| Some(moment.structure.partition_of(*key)) == carries.partition;
            keys.iter().filter(is_here).collect()
        }
        _ => KeySet::default(),
    };
    let keys =
        Some(moment.key_names(keys)).filter(|it| moment.structure.keys > 1 && !it.is_empty());
    let end = carries.op.and_then(|op| moment.end_of(op));
    let is_late = end.is_some_and(|end| {
        let has_arrived = |it: &Record| it.kind == Kind::Delivered && it.cause == Some(flight.seq);
        !moment.run.records()[..end.seq.index()]
            .iter()
            .any(has_arrived)
    });
    let is_answer = matches!(message.kind, MessageKind::Answer | MessageKind::Fetched);
    match (is_answer, is_late, keys) {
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

/// The objection that a record sends, if it sends one. All three look the same, so what it answers has to tell.
pub fn objection(table: &Table<'_>, record: &Record) -> Option<Objection> {
    let is_one = |it: &Message| it.kind == MessageKind::Ack && it.carries.upto.is_none();
    let message = Message::of(record).filter(is_one)?;
    let causes = std::iter::successors(Some(record), |it| table.moment.record(it.cause?));
    let mut earlier = causes.skip(1).filter_map(|it| Some((it, Message::of(it)?)));
    let Some((asked_at, asked)) = earlier.next().filter(|(_, it)| it.from == message.to) else {
        return Some(Objection::Behind);
    };
    let epoch = |place: Place, at: &Record| {
        let runs = (0..=table.played).map(|after| &table.game.position_after(after).run);
        let run = runs.into_iter().find(|it| it.happened() > at.seq.index())?;
        let mut nodes = run.nodes().into_iter();
        let logs = nodes.find(|it| Place::Node(it.id) == place)?.logs;
        let mut logs = logs.iter();
        Some((logs.find(|it| Some(it.partition) == message.carries.partition))?.epoch)
    };
    Some(match asked.kind {
        _ if epoch(asked.from, asked_at) < epoch(message.from, record) => Objection::Replaced,
        MessageKind::Append => Objection::Gap,
        _ => Objection::Behind,
    })
}
