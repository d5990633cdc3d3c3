//! Sentences for the trace records of faults and recoveries: crashes, pauses, clock skew, cut and slow links, backups.
//!
//! A *record* is one event in the trace of a simulated run. `tr!` translates and formats a text.

use replication::trace::Kind;
use run_index::Moment;
use text::tr;

use crate::phrases::full_stop;
use crate::phrases::places::{describe_cut, describe_side, describe_skew};
use crate::quantity::{duration, timestamp};

pub(super) fn describe(moment: &Moment<'_>, kind: &Kind) -> Option<String> {
    let name = |node| moment.names.node(node);
    // The two sides of a cut are sets of nodes and clients. The name of one can depend on the other, as "everybody else" does.
    let name_sides = |from, to| {
        (
            describe_side(moment, from, to),
            describe_side(moment, to, from),
        )
    };
    let sentence = match *kind {
        Kind::Crashed {
            node,
            disk_lost: true,
        } => tr!("{who} crashes, and its disk is lost too.", who = name(node)),
        Kind::Crashed { node, .. } => tr!("{who} crashes; its memory is gone.", who = name(node)),
        Kind::Restarted { node } => tr!("{who} starts again from its disk.", who = name(node)),
        Kind::Paused { node } => tr!("{who} is paused: new messages wait.", who = name(node)),
        Kind::Resumed { node } => {
            tr!(
                "{who} goes on, and does not notice the pause.",
                who = name(node)
            )
        }
        Kind::Skewed { node, by_us: 0 } => tr!("{who}’s clock is right again.", who = name(node)),
        Kind::Skewed { node, by_us } => {
            tr!(
                "{who}’s clock is {ahead_or_behind} from now on.",
                who = name(node),
                ahead_or_behind = describe_skew(by_us)
            )
        }
        Kind::Cut {
            from,
            to,
            both_ways: true,
        } => full_stop(&describe_cut(moment, from, to)),
        Kind::Cut { from, to, .. } => {
            let (from, to) = name_sides(from, to);
            tr!("All messages from {from} to {to} are lost from now on.")
        }
        // Healing everything is recorded with the same set of places on both sides.
        Kind::Healed { from, to } if from == to => tr!("All links work again.").to_owned(),
        Kind::Healed { from, to } => {
            let (from, to) = name_sides(from, to);
            tr!("The links between {from} and {to} work again.")
        }
        Kind::Slowed { from, to, by_us } => {
            let (from, to) = name_sides(from, to);
            match by_us {
                0 => tr!("Messages between {from} and {to} are as fast as usual again."),
                by_us => {
                    let longer = duration(by_us);
                    tr!("Messages between {from} and {to} take {longer} longer.")
                }
            }
        }
        Kind::BackedUp { number, worked } => {
            if worked {
                tr!("Backup {number} is made.")
            } else {
                tr!("Backup {number} fails, and nobody is told.")
            }
        }
        Kind::Restored { node, as_of } => tr!(
            "{who}’s disk is replaced by a copy as of {time}.",
            who = name(node),
            time = timestamp(as_of.0)
        ),
        Kind::Ordered { node, forced } => {
            if forced {
                tr!("Somebody orders {who} to lead at once.", who = name(node))
            } else {
                tr!(
                    "Somebody orders a change of leader: {who} is to lead once it has everything.",
                    who = name(node)
                )
            }
        }
        Kind::NothingToRestore { node } => {
            tr!(
                "There is no backup to restore {who} from.",
                who = name(node)
            )
        }
        _ => return None,
    };
    Some(sentence)
}
