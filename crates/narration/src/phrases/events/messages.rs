//! Sentences for the trace records about a message (it arrives, is lost or is delayed), and the name of each kind of message.
//!
//! A *record* is one event in the trace of a simulated run. `tr!` translates and formats a text.
//! Its `context` is a note for translators.
//! In a sentence, "#3" is the number of a write. `carries` is what a message is about: a write, or a log position (`upto`).

use replication::primitives::ids::WriteId;
use replication::trace::{Kind, MessageKind, Record};
use run_index::{Message, Moment};
use text::tr;

use super::logs::describe_log_prefix;
use crate::quantity::timestamp;
use crate::wording::Wording;

/// Describes what happened to a message. The record's `cause` is the sending of that message.
pub(super) fn describe(moment: &Moment<'_>, record: &Record) -> Option<String> {
    let (_, message) = moment.message(record.cause?)?;
    let [from, to] = [message.from, message.to].map(|place| moment.place_name(place));
    let outcome = match record.kind {
        Kind::Delivered if moment.refuses_vote(record) => {
            return Some(tr!("{to} gives {from} no vote: its own log is newer."));
        }
        Kind::Delivered => return describe_delivery(moment, &message),
        Kind::Lost { cut: true } => {
            tr!(context: "what happens to a message, after its name", "was lost: the link is cut")
                .to_owned()
        }
        Kind::Lost { cut: false } => {
            tr!(context: "what happens to a message, after its name", "was lost").to_owned()
        }
        Kind::Dropped => {
            tr!(context: "what happens to a message, after its name", "was dropped").to_owned()
        }
        Kind::Delayed { .. } if message.lost => {
            tr!(context: "what happens to a message, after its name", "was held up").to_owned()
        }
        Kind::Delayed { ends } => {
            tr!(context: "what happens to a message, after its name", "was held up: it is due at {time}", time = timestamp(ends.0))
        }
        Kind::Undelivered => {
            tr!(context: "what happens to a message, after its name", "did not arrive: {to} was down")
        }
        _ => return None,
    };
    let message = describe_message(moment, &message);
    Some(tr!("{message} from {from} to {to} {fate}.", fate = outcome))
}

/// Describes the arrival of a reply, such as an acknowledgement or a vote. Other arrivals have no sentence.
fn describe_delivery(moment: &Moment<'_>, message: &Message) -> Option<String> {
    let [from, to] = [message.from, message.to].map(|place| moment.place_name(place));
    match message.kind {
        MessageKind::Ack => {
            let writes =
                describe_log_prefix(moment, message.carries.partition?, message.carries.upto?);
            Some(tr!("{to} hears that {from} has {writes}."))
        }
        MessageKind::Stored => {
            let write = message.carries.write?;
            Some(tr!(
                "{to} hears that {from} has #{number}.",
                number = write.0
            ))
        }
        MessageKind::Vote => Some(tr!("{to} gets {from}’s vote.")),
        // The sender keeps the write as a hint for a replica that is down.
        MessageKind::Hinted => {
            let write = message.carries.write?;
            Some(tr!(
                "{to} hears that {from} keeps #{number} for another.",
                number = write.0
            ))
        }
        MessageKind::Inspected => Some(tr!("{to} hears which writes {from} has.")),
        // The session token of a read names the writes that its client has seen.
        MessageKind::TooStale => Some(tr!(
            "{to} hears that {from} does not have what the token names."
        )),
        _ => None,
    }
}

/// Names a message as the subject of a sentence: "The message with #3".
pub fn describe_message(moment: &Moment<'_>, message: &Message) -> String {
    match message.kind {
        _ if message.carries_no_op() && moment.is_multi_leader() => {
            tr!("The message with an empty entry").to_owned()
        }
        _ if message.carries_no_op() => {
            tr!("The message with a new leader’s first entry").to_owned()
        }
        MessageKind::Ask if moment.is_leaderless() => {
            tr!("The question “Are you there?”").to_owned()
        }
        MessageKind::Told if moment.is_leaderless() => tr!("The “I am here”").to_owned(),
        kind => message_kind_name(kind, moment.carried_write(message)),
    }
}

/// Names a kind of message, with the number of the write that it carries.
pub(crate) fn message_kind_name(kind: MessageKind, write: Option<WriteId>) -> String {
    let number = write.map(|write| format!("#{}", write.0));
    let with_number = |request: &str| match &number {
        Some(number) => {
            tr!(context: "a request, and the number of its write", "{request} {number}")
        }
        None => request.to_owned(),
    };
    match kind {
        MessageKind::Write => with_number(tr!("The request to write")),
        MessageKind::Read => tr!("The request to read").to_owned(),
        MessageKind::Done => match &number {
            Some(number) => tr!("The “done” for {number}"),
            None => tr!(context: "a message, as a noun", "The “done”").to_owned(),
        },
        MessageKind::Answer | MessageKind::Fetched => {
            tr!(context: "a message, as a noun", "The answer").to_owned()
        }
        MessageKind::NotLeader => tr!(context: "a message, as a noun", "The refusal").to_owned(),
        MessageKind::Ask => tr!("The question “Who leads?”").to_owned(),
        MessageKind::Told => tr!("The answer to “Who leads?”").to_owned(),
        MessageKind::Append if write.is_none() => tr!("The check of the logs").to_owned(),
        MessageKind::Append | MessageKind::Store | MessageKind::Replicate => match &number {
            Some(number) => tr!("The message with {number}"),
            None => tr!("The message").to_owned(),
        },

        MessageKind::Heartbeat => tr!("A heartbeat").to_owned(),
        MessageKind::VoteRequest => tr!("The request for a vote").to_owned(),
        MessageKind::Vote => tr!(context: "a message, as a noun", "The vote").to_owned(),
        MessageKind::Appoint => tr!(context: "a message, as a noun", "The appointment").to_owned(),
        MessageKind::Fetch => tr!("The request to look up").to_owned(),
        MessageKind::TooStale | MessageKind::PositionLost | MessageKind::Refused => {
            tr!(context: "a message, as a noun", "The refusal").to_owned()
        }
        MessageKind::Alive | MessageKind::Pong => tr!("A sign of life").to_owned(),
        MessageKind::Ping => tr!("The question “Are you there?”").to_owned(),
        MessageKind::Snapshot => tr!("The snapshot").to_owned(),
        MessageKind::Inspect => tr!("The question “Which writes do you have?”").to_owned(),
        MessageKind::Inspected => tr!("The answer to “Which writes do you have?”").to_owned(),
        MessageKind::Hint => match &number {
            Some(number) => tr!("The hint with {number}"),
            None => tr!(context: "a message, as a noun", "The hint").to_owned(),
        },
        MessageKind::Handoff => match &number {
            Some(number) => tr!("The hand-off of {number}"),
            None => tr!(context: "a message, as a noun", "The hand-off").to_owned(),
        },
        MessageKind::Repair => match &number {
            Some(number) => tr!("The repair with {number}"),
            None => tr!(context: "a message, as a noun", "The repair").to_owned(),
        },
        MessageKind::Compare => tr!(context: "a message, as a noun", "The comparison").to_owned(),
        MessageKind::Differ => tr!("The answer to the comparison").to_owned(),
        MessageKind::Certify if write.is_none() => {
            tr!("The request for a place in the order").to_owned()
        }
        MessageKind::Certify => with_number(tr!("The request to certify")),
        MessageKind::Certified => tr!("The reply with a place in the order").to_owned(),
        MessageKind::Ack
        | MessageKind::Stored
        | MessageKind::Hinted
        | MessageKind::HandedOff
        | MessageKind::Repaired
        | MessageKind::Replicated => match &number {
            Some(number) => tr!("The acknowledgement for {number}"),
            None => tr!("The acknowledgement").to_owned(),
        },
    }
}
