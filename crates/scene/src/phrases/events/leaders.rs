//! Who leads, who stops leading, and for whom a leader waits.

use replication::primitives::ids::{NodeId, PartitionId, Place};
use replication::scenario::Ack;
use replication::trace::Kind;

use super::logs::of;
use crate::quantity::{duration, listed};
use crate::query::moment::Moment;

pub(super) fn words(moment: &Moment<'_>, kind: &Kind) -> Option<String> {
    let name = |node| moment.names.node(node);
    let of = |partition| of(moment, partition);
    let sentence = match *kind {
        Kind::Suspected { node, .. } if moment.has_many_leaders() => format!(
            "{} can’t reach the node that puts writes in order, and asks to take over.",
            name(node)
        ),
        Kind::Promoted { node, .. } if moment.has_many_leaders() => {
            format!("{} puts all writes in order from now on.", name(node))
        }
        Kind::SteppedDown { node, .. } if moment.has_many_leaders() => {
            format!("{} no longer keeps the order of the writes.", name(node))
        }
        Kind::Suspected { node, .. } if moment.structure.is_manager(node) => {
            let then = match moment.structure.managers {
                1 => "asks the other replicas which writes they have",
                _ => "asks the other managers whether they can reach it",
            };
            format!(
                "The {} has not heard from the leader for too long, and {then}.{}",
                name(node),
                long_wait(moment, node)
            )
        }
        Kind::Suspected {
            node,
            partition,
            epoch,
        } => format!(
            "{} has not heard from its leader{} for too long, and asks for epoch {epoch}.",
            name(node),
            of(partition)
        ),
        Kind::Promoted {
            node,
            partition,
            epoch,
            ..
        } => format!(
            "{} becomes leader{}, in epoch {epoch}.",
            name(node),
            of(partition)
        ),
        Kind::SteppedDown {
            node,
            partition,
            epoch,
        } if led(moment, node, partition, epoch) => {
            format!(
                "{} hands over, and no longer leads{}.",
                name(node),
                of(partition)
            )
        }
        Kind::SteppedDown {
            node,
            partition,
            epoch,
        } => format!(
            "{} hears of epoch {epoch} and no longer leads{}.",
            name(node),
            of(partition)
        ),
        Kind::Serving {
            node,
            partition,
            epoch,
        } => format!(
            "{}{} has waited until all older leases are over, and answers clients in epoch {epoch}.",
            name(node),
            of(partition)
        ),
        Kind::LeaseLost { node, partition } if has_short_leases(moment) => format!(
            "{}{} stops saying “done”, because its lease is over before the next heartbeat. Leases must be longer than the time between two heartbeats.",
            name(node),
            of(partition)
        ),
        Kind::LeaseLost { node, partition } => format!(
            "{}{} has not heard from a majority for too long. Its lease is over, and it stops saying “done”.",
            name(node),
            of(partition)
        ),
        Kind::LeaseRegained { node, partition } => format!(
            "{}{} hears from a majority again, and answers clients.",
            name(node),
            of(partition)
        ),
        Kind::FellBack { node, partition } => format!(
            "{}{} stops waiting for its followers: from now on, it says “done” alone.",
            name(node),
            of(partition)
        ),
        Kind::BackInSync { node, partition } => format!(
            "{}{} waits for its followers again.",
            name(node),
            of(partition)
        ),
        Kind::Standby {
            node,
            partition,
            of: standby,
            connected,
        } => {
            let (node, of, standby) = (name(node), of(partition), name(standby));
            match connected {
                true => format!("{node}{of} considers {standby} connected."),
                false => format!(
                    "{node}{of} considers {standby} down: it has not answered for too long."
                ),
            }
        }
        Kind::InSync {
            node,
            partition,
            members,
        } => {
            let (leader, of) = (name(node), of(partition));
            let names: Vec<&str> = moment
                .structure
                .replicas()
                .filter(|of| members & 1 << of.0 != 0)
                .map(name)
                .collect();
            let then = match moment.run.settings().ack {
                Ack::InSync { min, .. } if members.count_ones() < u32::from(min) => {
                    format!("That is too few: {leader} takes no writes.")
                }
                _ if names.len() == 1 => format!("{leader} says “done” alone."),
                _ => "“Done” waits for each of them.".to_owned(),
            };
            format!("The in-sync set{of} is now {}. {then}", listed(&names))
        }
        _ => return None,
    };
    Some(sentence)
}

/// Whether leases run out although nothing is wrong.
fn has_short_leases(moment: &Moment<'_>) -> bool {
    let settings = moment.run.settings();
    let fencing = settings.fencing;
    fencing.is_some_and(|fencing| fencing.lease_us <= settings.heartbeat_us)
}

/// What a failover manager says if it waits long for the replicas' answers.
fn long_wait(moment: &Moment<'_>, manager: NodeId) -> String {
    let settings = moment.run.settings();
    let network = &settings.network;
    let wait_us = network.slow_round_trip_us(Place::Node(manager), moment.structure);
    match wait_us.min(settings.failure_timeout_us) {
        0..1_000_000 => String::new(),
        us => format!(
            " A slow answer can take {}, so it waits that long.",
            duration(us)
        ),
    }
}

/// Whether a replica led in that epoch itself: then it was not replaced.
fn led(moment: &Moment<'_>, by: NodeId, of: PartitionId, in_epoch: u32) -> bool {
    let is_it = |kind: &Kind| matches!(*kind, Kind::Promoted { node, partition, epoch, .. } if (node, partition, epoch) == (by, of, in_epoch));
    moment.last_turn(is_it).is_some()
}
