//! Who leads, who stops leading, and for whom a leader waits.

use replication::primitives::ids::{NodeId, PartitionId, Place};
use replication::scenario::{Ack, Backlog};
use replication::trace::{Kind, MessageKind, Record};
use run_index::Moment;
use text::tr;

use super::logs::{entry, of};
use crate::phrases::added;
use crate::quantity::{duration, listed};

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
        Kind::Suspected { node, .. } if moment.is_multi_leader() => tr!(
            "{who} can’t reach the node that puts writes in order, and asks to take over.",
            who = name(node)
        ),
        Kind::Promoted { node, .. } if moment.is_multi_leader() => {
            tr!(
                "{who} puts all writes in order from now on.",
                who = name(node)
            )
        }
        Kind::SteppedDown { node, .. } if moment.is_multi_leader() => {
            tr!(
                "{who} no longer keeps the order of the writes.",
                who = name(node)
            )
        }
        Kind::Suspected { node, .. } if crashed.is_some() && moment.options().notice_crashes => {
            let who = if moment.structure.is_manager(node) {
                tr!(context: "before a role such as manager or proxy", "The {role}", role = name(node))
            } else {
                name(node).to_owned()
            };
            tr!(
                "{who} has noticed that {other} crashed, and starts a failover.",
                other = crashed?
            )
        }
        Kind::Suspected { node, .. }
            if moment.has_leader_lock() && is_told_of_restart(moment, cause) =>
        {
            tr!(
                "The {manager} hears that nobody holds the lock, and asks the replicas which writes they have.",
                manager = name(node)
            )
        }
        Kind::Suspected { node, .. } if is_told_of_restart(moment, cause) => tr!(
            "The {manager} hears that the leader has restarted, and asks the replicas which writes they have.",
            manager = name(node)
        ),
        Kind::Suspected { node, .. } if moment.structure.is_manager(node) => {
            let then = match moment.structure.managers {
                1 => tr!("asks the other replicas which writes they have"),
                _ => tr!("asks the other managers whether they can reach it"),
            };
            tr!(
                "The {manager} has not heard from the leader for too long, and {then}.{next_sentence}",
                manager = name(node),
                next_sentence = long_wait(moment, node)
            )
        }
        Kind::Suspected {
            node,
            partition,
            epoch,
        } => tr!(
            "{who} has not heard from its leader{of_partition} for too long, and asks for epoch {epoch}.",
            who = name(node),
            of_partition = of(partition)
        ),
        Kind::Promoted {
            node,
            partition,
            epoch,
            ..
        } => tr!(
            "{who} becomes leader{of_partition}, in epoch {epoch}.",
            who = name(node),
            of_partition = of(partition)
        ),
        Kind::SteppedDown {
            node,
            partition,
            epoch,
        } if led(moment, node, partition, epoch) => {
            let (who, of_partition) = (name(node), of(partition));
            match has_stepped_down(moment, record) {
                true if moment.has_leader_lock() => {
                    tr!("{who} could not renew its lock, and no longer leads{of_partition}.")
                }
                true => tr!(
                    "{who} has not heard from a majority for too long, and no longer leads{of_partition}."
                ),
                false => tr!("{who} hands over, and no longer leads{of_partition}."),
            }
        }
        Kind::SteppedDown {
            node,
            partition,
            epoch,
        } => tr!(
            "{who} hears of epoch {epoch} and no longer leads{of_partition}.",
            who = name(node),
            of_partition = of(partition)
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
            let why = if at_once.any(is_promoted) {
                tr!("it has not applied it, and leads from now on")
            } else {
                tr!("its new leader does not have it")
            };
            tr!(
                "{who} discards {entry}: {why}.",
                who = name(node),
                entry = entry(moment, write)
            )
        }
        Kind::Serving {
            node, partition, ..
        } if moment.run.settings().fencing.is_none()
            && moment.options().backlog == Backlog::AppliedFirst =>
        {
            tr!(
                "{who}{of_partition} has applied all that it had, and answers clients.",
                who = name(node),
                of_partition = of(partition)
            )
        }
        Kind::Serving {
            node,
            partition,
            epoch,
        } => tr!(
            "{who}{of_partition} has waited until all older leases are over, and answers clients in epoch {epoch}.",
            who = name(node),
            of_partition = of(partition)
        ),
        Kind::LeaseLost { node, partition } if has_short_leases(moment) => tr!(
            "{who}{of_partition} stops saying “done”, because its lease is over before the next heartbeat. Leases must be longer than the time between two heartbeats.",
            who = name(node),
            of_partition = of(partition)
        ),
        Kind::LeaseLost { node, partition } => tr!(
            "{who}{of_partition} has not heard from a majority for too long. Its lease is over, and it stops saying “done”.",
            who = name(node),
            of_partition = of(partition)
        ),
        Kind::LeaseRegained { node, partition } => tr!(
            "{who}{of_partition} hears from a majority again, and answers clients.",
            who = name(node),
            of_partition = of(partition)
        ),
        Kind::FellBack { node, partition } if moment.options().ack_each_write => tr!(
            "{who}{of_partition} stops waiting for its followers for one write, and says “done” alone.",
            who = name(node),
            of_partition = of(partition)
        ),
        Kind::FellBack { node, partition } => tr!(
            "{who}{of_partition} stops waiting for its followers: from now on, it says “done” alone.",
            who = name(node),
            of_partition = of(partition)
        ),
        Kind::BackInSync { node, partition } => tr!(
            "{who}{of_partition} waits for its followers again.",
            who = name(node),
            of_partition = of(partition)
        ),
        Kind::Standby {
            node,
            partition,
            of: standby,
            connected,
        } => {
            let (node, of_partition, standby) = (name(node), of(partition), name(standby));
            match connected {
                true => tr!("{node}{of_partition} considers {standby} connected."),
                false if crashed == Some(standby) => {
                    tr!("{node}{of_partition} considers {standby} down: its connection has closed.")
                }
                false => tr!(
                    "{node}{of_partition} considers {standby} down: it has not answered for too long."
                ),
            }
        }
        Kind::InSync {
            node,
            partition,
            members,
        } => {
            let (leader, of_partition) = (name(node), of(partition));
            let names: Vec<&str> = moment
                .structure
                .replicas()
                .filter(|of| members & of.bit() != 0)
                .map(name)
                .collect();
            let then = match moment.run.settings().ack {
                Ack::InSync { .. } if moment.options().ack_leader_alone => {
                    tr!("{leader} says “done” alone.")
                }
                Ack::InSync { min, .. } if members.count_ones() < u32::from(min) => {
                    tr!("That is too few: {leader} takes no writes.")
                }
                Ack::InSync { .. } if names.len() == 1 => tr!("{leader} says “done” alone."),
                Ack::InSync { .. } => tr!("“Done” waits for each of them.").to_owned(),
                // No other ack rule looks at the set.
                _ => String::new(),
            };
            let sentence = tr!(
                "The in-sync set{of_partition} is now {who}. {then}",
                who = listed(&names)
            );
            sentence.trim_end().to_owned()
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
        Kind::Promoted { node, .. } => {
            tr!("{who} becomes the head of the chain.", who = name(node))
        }
        Kind::SteppedDown { node, .. } => tr!("{who} is no longer the head.", who = name(node)),
        Kind::Discarded { node, write, .. } => tr!(
            "{who} discards {entry}: the chain does not have it.",
            who = name(node),
            entry = entry(moment, write)
        ),
        Kind::InSync { .. } => {
            let names: Vec<&str> = members.into_iter().map(name).collect();
            tr!(
                "From head to tail, the chain is now {replicas}.",
                replicas = listed(&names)
            )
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
pub fn has_stepped_down(moment: &Moment<'_>, record: &Record) -> bool {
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
    // If it shuts down first, it says nothing yet. Then the order tells.
    let timeout_us = moment.run.settings().failure_timeout_us;
    let earlier = moment.run.records()[..record.seq.index()].iter().rev();
    let mut recent = earlier.take_while(|other| {
        record.at.since_us(other.at) <= timeout_us
            && !matches!(other.kind, Kind::Promoted { partition: of, .. } if of == partition)
    });
    let shuts_down = moment.options().switchover_us > 0
        && recent.any(|other| matches!(other.kind, Kind::Ordered { forced: false, .. }));
    (moment.options().steps_down || moment.has_leader_lock())
        && !hands_over
        && !shuts_down
        && led(moment, node, partition, epoch)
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
        us => added(&tr!(
            "A slow answer can take {time}, so it waits that long.",
            time = duration(us)
        )),
    }
}

/// Whether a replica led in that epoch itself: then it was not replaced.
fn led(moment: &Moment<'_>, by: NodeId, of: PartitionId, in_epoch: u32) -> bool {
    let is_it = |kind: &Kind| matches!(*kind, Kind::Promoted { node, partition, epoch, .. } if (node, partition, epoch) == (by, of, in_epoch));
    moment.last_state_change(is_it).is_some()
}
