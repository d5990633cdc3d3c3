//! What happens to replicas, links and disks, and how they recover.

use replication::trace::Kind;

use crate::phrases::places::{ahead, cut_off, places};
use crate::quantity::{duration, moment as moment_of};
use crate::query::moment::Moment;

pub(super) fn words(moment: &Moment<'_>, kind: &Kind) -> Option<String> {
    let name = |node| moment.names.node(node);
    let sides = |from, to| (places(moment, from, to), places(moment, to, from));
    let sentence = match *kind {
        Kind::Crashed {
            node,
            disk_lost: true,
        } => format!("{} crashes, and its disk is lost too.", name(node)),
        Kind::Crashed { node, .. } => format!("{} crashes; its memory is gone.", name(node)),
        Kind::Restarted { node } => format!("{} starts again from its disk.", name(node)),
        Kind::Paused { node } => format!("{} is paused: new messages wait.", name(node)),
        Kind::Resumed { node } => {
            format!("{} goes on, and does not notice the pause.", name(node))
        }
        Kind::Skewed { node, by_us: 0 } => format!("{}’s clock is right again.", name(node)),
        Kind::Skewed { node, by_us } => {
            format!("{}’s clock is {} from now on.", name(node), ahead(by_us))
        }
        Kind::Cut {
            from,
            to,
            both_ways: true,
        } => format!("{}.", cut_off(moment, from, to)),
        Kind::Cut { from, to, .. } => {
            let (from, to) = sides(from, to);
            format!("All messages from {from} to {to} are lost from now on.")
        }
        Kind::Healed { from, to } if from == to => "All links work again.".to_owned(),
        Kind::Healed { from, to } => {
            let (from, to) = sides(from, to);
            format!("The links between {from} and {to} work again.")
        }
        Kind::Slowed { from, to, by_us } => {
            let (from, to) = sides(from, to);
            match by_us {
                0 => format!("Messages between {from} and {to} are as fast as usual again."),
                by_us => {
                    let longer = duration(by_us);
                    format!("Messages between {from} and {to} take {longer} longer.")
                }
            }
        }
        Kind::BackedUp { number, worked } => match worked {
            true => format!("Backup {number} is made."),
            false => format!("Backup {number} fails, and nobody is told."),
        },
        Kind::Restored { node, as_of } => format!(
            "{}’s disk is replaced by a copy as of {}.",
            name(node),
            moment_of(as_of.0)
        ),
        Kind::Ordered { node, forced } => match forced {
            true => format!("Somebody orders {} to lead at once.", name(node)),
            false => format!(
                "Somebody orders a change of leader: {} is to lead once it has everything.",
                name(node)
            ),
        },
        Kind::NothingToRestore { node } => {
            format!("There is no backup to restore {} from.", name(node))
        }
        _ => return None,
    };
    Some(sentence)
}
