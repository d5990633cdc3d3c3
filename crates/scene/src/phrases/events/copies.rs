//! What a replica does with a version of a key, and with a write that it keeps for another replica.

use replication::trace::{Kept, Kind};

use crate::query::moment::Moment;

pub(super) fn words(moment: &Moment<'_>, kind: &Kind) -> Option<String> {
    let name = |node| moment.names.node(node);
    let sentence = match *kind {
        Kind::Stored {
            node,
            write,
            newest,
            ..
        } => match newest {
            true => format!("{} stored #{}.", name(node), write.0),
            false => format!(
                "{} got #{}, but keeps its own value, which is newer.",
                name(node),
                write.0
            ),
        },
        Kind::Served {
            node, key, held, ..
        } => format!(
            "{} looked up {}: {}.",
            name(node),
            moment.names.key(key),
            moment.held(held)
        ),
        Kind::Acknowledged { op, write, .. } if moment.run.scenario().clients_coordinate() => {
            format!(
                "{} knows that enough copies have #{}.",
                moment.names.client(op.client),
                write.0
            )
        }
        Kind::Acknowledged { node, write, .. } => {
            format!("{} says “done” for #{}.", name(node), write.0)
        }
        Kind::Doubted { node, of, gone } => match gone {
            true => format!("{} considers {} down.", name(node), name(of)),
            false => format!("{} hears that {} is back.", name(node), name(of)),
        },
        Kind::HintKept {
            node, home, write, ..
        } => format!(
            "{} keeps #{} for {}, which seems to be down.",
            name(node),
            write.0,
            name(home)
        ),
        Kind::HintGone {
            node,
            home,
            write,
            expired,
            ..
        } => {
            let (node, home, write) = (name(node), name(home), write.0);
            match expired {
                true => format!("{node} drops the hint for {home} (#{write}): it is too old."),
                false => format!("{node} has handed #{write} over to {home}."),
            }
        }
        Kind::TombstoneGone {
            node, key, write, ..
        } => format!(
            "{} drops the tombstone of {} (#{}), which is too old. It no longer knows about the deletion.",
            name(node),
            moment.names.key(key),
            write.0
        ),
        Kind::Conflict {
            node,
            key,
            there,
            came,
            kept,
        } => {
            let (there, came) = (there.0, came.0);
            let fate = match kept {
                Kept::There => format!("#{there} stays, #{came} is dropped."),
                Kept::Came => format!("#{came} wins, #{there} is dropped."),
                Kept::Both => "both stay, side by side.".to_owned(),
                Kept::Merged => "they are merged.".to_owned(),
                Kept::Refused => format!("#{there} came first, and #{came} is refused."),
            };
            format!(
                "At {}, #{there} and #{came} of {} are in conflict, as neither had seen the other: {fate}",
                name(node),
                moment.names.key(key)
            )
        }
        _ => return None,
    };
    Some(sentence)
}
