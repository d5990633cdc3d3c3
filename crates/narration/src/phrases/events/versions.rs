//! Sentences for the trace records about versions of a key: stored, read, acknowledged, or in conflict. Also for hints
//! (writes kept for a replica that is down) and tombstones. In a sentence, "#3" is the number of a write.
//! A *record* is one event in the trace of a simulated run. `tr!` translates and formats a text.

use replication::trace::{Kept, Kind};
use run_index::Moment;
use text::tr;

use crate::wording::Wording;

pub(super) fn describe(moment: &Moment<'_>, kind: &Kind) -> Option<String> {
    let name = |node| moment.names.node(node);
    let sentence = match *kind {
        Kind::Stored {
            node,
            write,
            newest,
            ..
        } => {
            let (who, number) = (name(node), write.0);
            if newest {
                tr!("{who} stored #{number}.")
            } else {
                tr!("{who} got #{number}, but keeps its own value, which is newer.")
            }
        }
        Kind::Served {
            node, key, held, ..
        } => tr!(
            "{who} looked up {key}: {value}.",
            who = name(node),
            key = moment.names.key(key),
            value = moment.value_with_write_number(held)
        ),
        Kind::Acknowledged { op, write, .. } if moment.run.scenario().clients_coordinate() => {
            tr!(
                "{who} knows that enough copies have #{number}.",
                who = moment.names.client(op.client),
                number = write.0
            )
        }
        Kind::Acknowledged { node, write, .. } => {
            tr!(
                "{who} says “done” for #{number}.",
                who = name(node),
                number = write.0
            )
        }
        Kind::Doubted {
            node,
            of: other,
            gone: is_down,
        } => {
            let (who, other) = (name(node), name(other));
            if is_down {
                tr!("{who} considers {other} down.")
            } else {
                tr!("{who} hears that {other} is back.")
            }
        }
        // `home` is the replica that the write is meant for.
        Kind::HintKept {
            node, home, write, ..
        } => tr!(
            "{who} keeps #{number} for {home}, which seems to be down.",
            who = name(node),
            number = write.0,
            home = name(home)
        ),
        Kind::HintGone {
            node,
            home,
            write,
            expired,
            ..
        } => {
            let (node, home, write) = (name(node), name(home), write.0);
            if expired {
                tr!("{node} drops the hint for {home} (#{write}): it is too old.")
            } else {
                tr!("{node} has handed #{write} over to {home}.")
            }
        }
        Kind::TombstoneGone {
            node, key, write, ..
        } => tr!(
            "{who} drops the tombstone of {key} (#{number}), which is too old. It no longer knows about the deletion.",
            who = name(node),
            key = moment.names.key(key),
            number = write.0
        ),
        Kind::Conflict {
            node,
            key,
            there,
            came,
            kept,
        } => {
            // `there` is the write that the replica had, and `came` the one that has arrived.
            let (there, came) = (there.0, came.0);
            let resolution = match kept {
                Kept::There => tr!("#{there} stays, #{came} is dropped."),
                Kept::Came => tr!("#{came} wins, #{there} is dropped."),
                Kept::Both => tr!("both stay, side by side.").to_owned(),
                Kept::Merged => tr!("they are merged.").to_owned(),
                Kept::Refused => tr!("#{there} came first, and #{came} is refused."),
            };
            tr!(
                "At {replica}, #{there} and #{came} of {key} are in conflict, as neither had seen the other: {fate}",
                fate = resolution,
                replica = name(node),
                key = moment.names.key(key)
            )
        }
        _ => return None,
    };
    Some(sentence)
}
