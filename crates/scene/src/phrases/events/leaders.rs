//! Who leads, who stops leading, and for whom a leader waits.

use replication::primitives::ids::{NodeId, PartitionId, Place};
use replication::scenario::{Ack, Backlog};
use replication::trace::{Kind, MessageKind, Record};

use super::logs::{entry, of};
use crate::quantity::{duration, listed};
use crate::query::moment::Moment;

pub(super) fn words(moment: &Moment<'_>, record: &Record) -> Option<String> {
    if let Some(sentence) = of_chain(moment, record) {
        return Some(sentence);
    }
    let name = |node| moment.names.node(node);
    let of = |partition| of(moment, partition);
    let cause = record.cause.and_then(|cause| moment.record(cause));
    let crashed = cause.and_then(|cause| match cause.kind {
        Kind::Crashed { node, .. } => Some(name(node)),
        _ => None,
    });
    let sentence = match record.kind {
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
        Kind::Suspected { node, .. } if crashed.is_some() && moment.options().notice_crashes => {
            let who = if moment.structure.is_manager(node) {
                "The "
            } else {
                ""
            };
            format!(
                "{who}{} has noticed that {} crashed, and starts a failover.",
                name(node),
                crashed?
            )
        }
        Kind::Suspected { node, .. } if is_told_of_restart(moment, cause) => format!(
            "The {} hears that the leader has restarted, and asks the replicas which writes they have.",
            name(node)
        ),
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
            let why = match has_stepped_down(moment, record) {
                true => "has not heard from a majority for too long",
                false => "hands over",
            };
            format!(
                "{} {why}, and no longer leads{}.",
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
        Kind::Discarded {
            node,
            partition,
            write,
            ..
        } => {
            let is_promoted = |later: &Record| matches!(later.kind, Kind::Promoted { node: it, partition: of, .. } if (it, of) == (node, partition));
            let mut at_once = moment.run.records()[record.seq.index()..]
                .iter()
                .take_while(|later| later.cause == record.cause);
            let why = match at_once.any(is_promoted) {
                true => "it has not applied it, and leads from now on",
                false => "its new leader does not have it",
            };
            format!("{} discards {}: {why}.", name(node), entry(moment, write))
        }
        Kind::Serving {
            node, partition, ..
        } if moment.run.settings().fencing.is_none()
            && moment.options().backlog == Backlog::AppliedFirst =>
        {
            format!(
                "{}{} has applied all that it had, and answers clients.",
                name(node),
                of(partition)
            )
        }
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
        Kind::FellBack { node, partition } if moment.options().ack_each_write => format!(
            "{}{} stops waiting for its followers for one write, and says “done” alone.",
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
                false if crashed == Some(standby) => {
                    format!("{node}{of} considers {standby} down: its connection has closed.")
                }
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
                .filter(|of| members & of.bit() != 0)
                .map(name)
                .collect();
            let then = match moment.run.settings().ack {
                Ack::InSync { min, .. } if members.count_ones() < u32::from(min) => {
                    format!("That is too few: {leader} takes no writes.")
                }
                _ if names.len() == 1 || moment.options().ack_leader_alone => {
                    format!("{leader} says “done” alone.")
                }
                _ => "“Done” waits for each of them.".to_owned(),
            };
            format!("The in-sync set{of} is now {}. {then}", listed(&names))
        }
        _ => return None,
    };
    Some(sentence)
}

/// The same events in a chain.
fn of_chain(moment: &Moment<'_>, record: &Record) -> Option<String> {
    let members = moment.chain(record.seq.index() + 1)?;
    let name = |node| moment.names.node(node);
    Some(match record.kind {
        Kind::Promoted { node, .. } => format!("{} becomes the head of the chain.", name(node)),
        Kind::SteppedDown { node, .. } => format!("{} is no longer the head.", name(node)),
        Kind::Discarded { node, write, .. } => format!(
            "{} discards {}: the chain does not have it.",
            name(node),
            entry(moment, write)
        ),
        Kind::InSync { .. } => {
            let names: Vec<&str> = members.into_iter().map(name).collect();
            format!("From head to tail, the chain is now {}.", listed(&names))
        }
        _ => return None,
    })
}

/// Whether this record is the arrival of a restarted replica's word to a manager.
fn is_told_of_restart(moment: &Moment<'_>, arrival: Option<&Record>) -> bool {
    let arrival = arrival.filter(|record| record.kind == Kind::Delivered);
    let sent = arrival.and_then(|record| moment.message(record.cause?));
    sent.is_some_and(|(_, message)| message.kind == MessageKind::Inspected)
}

/// Whether a leader has stopped leading in its own epoch because it missed a majority. If it hands over, it says so
/// to somebody just before.
pub(crate) fn has_stepped_down(moment: &Moment<'_>, record: &Record) -> bool {
    let Kind::SteppedDown {
        node,
        partition,
        epoch,
    } = record.kind
    else {
        return false;
    };
    let before = moment.run.records()[..record.seq.index()].last();
    let hands_over = before.is_some_and(|before| {
        matches!(
            before.kind,
            Kind::Sent {
                message: MessageKind::Appoint,
                ..
            }
        )
    });
    moment.options().steps_down && !hands_over && led(moment, node, partition, epoch)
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
