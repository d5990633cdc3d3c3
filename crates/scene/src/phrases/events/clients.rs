//! What clients do, see and are told.

use replication::primitives::ids::{Change, Value};
use replication::promise::explain::words::call;
use replication::trace::{Action, Kind, Outcome};

use crate::quantity::duration;
use crate::query::moment::Moment;

pub(super) fn words(moment: &Moment<'_>, kind: &Kind) -> Option<String> {
    let names = moment.names;
    let sentence = match *kind {
        Kind::Invoked { op, action } => {
            let name = names.client(op.client);
            match action {
                Action::Write { write, key, change } => {
                    let does = change_words(moment, names.key(key), change);
                    format!("{name} {does} (#{}).", write.0)
                }
                Action::Read { keys } => format!("{name} reads {}.", moment.key_names(keys)),
            }
        }
        Kind::Saw {
            op,
            key,
            from,
            held,
        } => format!(
            "{} sees {}: {}, from {}.",
            names.client(op.client),
            names.key(key),
            moment.held(held),
            names.node(from)
        ),
        Kind::Ended { op, outcome } => {
            let name = names.client(op.client);
            let write = moment.write_of(op);
            let what = write.map_or("read".to_owned(), |write| format!("write #{}", write.0));
            match outcome {
                Outcome::Written { .. } => {
                    let number = write.map_or(String::new(), |write| format!(" for #{}", write.0));
                    format!("{name} hears “done”{number}.")
                }
                Outcome::Answered => return None,
                Outcome::Refused => format!("{name}’s {what} was refused: nothing was done."),
                Outcome::PositionLost => format!(
                    "{name} is told that the position is lost: no replica still has what {name} saw."
                ),
                Outcome::Unknown if write.is_some() => format!(
                    "{name}’s {what} got no answer in time. It may have happened, or may still happen."
                ),
                Outcome::Unknown => format!("{name}’s {what} got no answer in time."),
            }
        }
        Kind::Evicted {
            client,
            node,
            lag_us,
        } => format!(
            "{} no longer reads from {}, which is {} behind.",
            names.client(client),
            names.node(node),
            duration(lag_us)
        ),
        Kind::LetBack { client, node } => format!(
            "{} reads from {} again: it has caught up.",
            names.client(client),
            names.node(node)
        ),
        _ => return None,
    };
    Some(sentence)
}

/// "sets balance to 40", "takes 60 from balance".
fn change_words(moment: &Moment<'_>, key: &str, change: Change) -> String {
    match change {
        Change::Set(Value::Absent) => format!("clears {key}"),
        Change::Set(value) => format!("sets {key} to {}", moment.value(value)),
        Change::Add(by) if by < 0 => format!("takes {} from {key}", by.unsigned_abs()),
        Change::Add(by) => format!("adds {by} to {key}"),
        Change::Insert(item) => format!("puts {} into {key}", moment.item(item)),
        Change::Remove(item) => format!("takes {} out of {key}", moment.item(item)),
        Change::Call(function) => format!("sets {key} to {}", call(function)),
    }
}
