//! Sentences for the trace records of clients: an operation begins, returns a value or ends, or a lagging replica is evicted.
//!
//! A *record* is one event in the trace of a simulated run. `tr!` translates and formats a text.
//! Its `context` is a note for translators.
//! In a sentence, "#3" is the number of a write, and “done” is its acknowledgement.

use replication::primitives::ids::{Change, OpId, Value};
use replication::promise::explain::words::call;
use replication::trace::{Action, Kind, Outcome};
use run_index::Moment;
use text::tr;

use crate::phrases::{full_stop, with_leading_space};
use crate::quantity::duration;
use crate::wording::Wording;

/// Returns `None` for other kinds of record, and for the end of a successful read, which its `Saw` records describe.
pub(super) fn describe(moment: &Moment<'_>, kind: &Kind) -> Option<String> {
    let names = moment.names;
    let sentence = match *kind {
        Kind::Invoked { op, action } => {
            let name = names.client(op.client);
            match action {
                Action::Write { write, key, change } => {
                    let does = describe_change(moment, names.key(key), change);
                    tr!(context: "who does what, and the number of the write", "{name} {does} (#{number}).", number = write.0)
                }
                Action::Read { keys } => {
                    full_stop(&tr!("{name} reads {keys}", keys = moment.key_names(keys)))
                }
            }
        }
        Kind::Saw {
            op,
            key,
            from,
            held,
        } => tr!(
            "{who} sees {key}: {value}, from {replica}.",
            who = names.client(op.client),
            key = names.key(key),
            value = moment.value_with_write_number(held),
            replica = names.node(from)
        ),
        Kind::Ended { op, outcome } => {
            let name = names.client(op.client);
            let write = moment.write_of(op);
            let request = request_name(moment, op);
            match outcome {
                Outcome::Written { .. } => {
                    let for_write = write.map_or(String::new(), |write| {
                        let number = write.0;
                        with_leading_space(&tr!(context: "after “hears “done””", "for #{number}"))
                    });
                    tr!("{name} hears “done”{for_write}.")
                }
                // A successful read.
                Outcome::Answered => return None,
                Outcome::Refused => tr!("{name}’s {request} was refused: nothing was done."),
                Outcome::PositionLost => tr!(
                    "{name} is told that the position is lost: no replica still has what {name} saw."
                ),
                Outcome::Unknown if write.is_some() => tr!(
                    "{name}’s {request} got no answer in time. It may have happened, or may still happen."
                ),
                Outcome::Unknown => tr!("{name}’s {request} got no answer in time."),
            }
        }
        Kind::Evicted {
            client,
            node,
            lag_us,
        } => tr!(
            "{who} no longer reads from {replica}, which is {time} behind.",
            who = names.client(client),
            replica = names.node(node),
            time = duration(lag_us)
        ),
        Kind::LetBack { client, node } => tr!(
            "{who} reads from {replica} again: it has caught up.",
            who = names.client(client),
            replica = names.node(node)
        ),
        _ => return None,
    };
    Some(sentence)
}

/// "sets balance to 40", "takes 60 from balance".
fn describe_change(moment: &Moment<'_>, key: &str, change: Change) -> String {
    match change {
        Change::Set(Value::Absent) => tr!(context: "after a client’s name", "clears {key}"),
        Change::Set(value) => {
            tr!(context: "after a client’s name", "sets {key} to {value}", value = moment.value_text(value))
        }
        Change::Add(by) if by < 0 => {
            tr!(context: "after a client’s name; with a number", "takes {amount} from {key}", amount = by.unsigned_abs())
        }
        Change::Add(by) => {
            tr!(context: "after a client’s name; with a number", "adds {by} to {key}")
        }
        Change::Insert(item) => {
            tr!(context: "after a client’s name", "puts {item} into {key}", item = moment.item_name(item))
        }
        Change::Remove(item) => {
            tr!(context: "after a client’s name", "takes {item} out of {key}", item = moment.item_name(item))
        }
        Change::Call(function) => {
            tr!(context: "after a client’s name", "sets {key} to {value}", value = call(function))
        }
    }
}

/// An operation as a noun: "write #3", or "read".
pub(crate) fn request_name(moment: &Moment<'_>, op: OpId) -> String {
    match moment.write_of(op) {
        Some(write) => {
            tr!(context: "noun: a client’s request", "write #{number}", number = write.0)
        }
        None => tr!(context: "noun: a client’s request", "read").to_owned(),
    }
}
