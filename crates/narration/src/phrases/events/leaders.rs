//! Sentences for the trace records about leadership: suspicion, promotion, stepping down, leases, and the followers
//! that a leader waits for.
//! A *record* is one event in the trace of a simulated run. `tr!` translates and formats a text.
//! An *epoch* is the term of one leader, and “done” is the acknowledgement of a write.

use replication::primitives::ids::{NodeId, PartitionId, Place, WriteId};
use replication::scenario::{Ack, Backlog};
use replication::trace::{Kind, MessageKind, Record};
use run_index::Moment;
use text::tr;

use super::logs::{entry_name, partition_suffix};
use crate::phrases::with_leading_space;
use crate::quantity::{duration, listed};

pub(super) fn describe(moment: &Moment<'_>, record: &Record) -> Option<String> {
    if let Some(sentence) =
        describe_in_chain(moment, record).or_else(|| describe_in_multi_leader(moment, record))
    {
        return Some(sentence);
    }
    let (Kind::Suspected {
        node, partition, ..
    }
    | Kind::Promoted {
        node, partition, ..
    }
    | Kind::SteppedDown {
        node, partition, ..
    }
    | Kind::Discarded {
        node, partition, ..
    }
    | Kind::Serving {
        node, partition, ..
    }
    | Kind::LeaseLost { node, partition }
    | Kind::LeaseRegained { node, partition }
    | Kind::FellBack { node, partition }
    | Kind::BackInSync { node, partition }
    | Kind::Standby {
        node, partition, ..
    }
    | Kind::InSync {
        node, partition, ..
    }) = record.kind
    else {
        return None;
    };
    // `of_partition` is " of partition 2", or empty if there is only one partition.
    let (who, of_partition) = (moment.names.node(node), partition_suffix(moment, partition));
    // Why a new leader does not serve at once: without fencing, it may first apply its log. With fencing, it waits for old leases.
    let waits_for_backlog = moment.run.settings().fencing.is_none()
        && moment.options().backlog == Backlog::AppliedFirst;
    Some(match record.kind {
        Kind::Suspected { .. }
            if let Some(sentence) = describe_failover_start(moment, record, node) =>
        {
            sentence
        }
        Kind::Suspected { epoch, .. } => tr!(
            "{who} has not heard from its leader{of_partition} for too long, and asks for epoch {epoch}."
        ),
        Kind::Promoted { epoch, .. } => {
            tr!("{who} becomes leader{of_partition}, in epoch {epoch}.")
        }
        Kind::SteppedDown { epoch, .. } if !led_in_epoch(moment, node, partition, epoch) => {
            tr!("{who} hears of epoch {epoch} and no longer leads{of_partition}.")
        }
        // The leader has not lost its majority or its lock: it has appointed its successor.
        Kind::SteppedDown { .. } if !has_stepped_down(moment, record) => {
            tr!("{who} hands over, and no longer leads{of_partition}.")
        }
        Kind::SteppedDown { .. } if moment.has_leader_lock() => {
            tr!("{who} could not renew its lock, and no longer leads{of_partition}.")
        }
        Kind::SteppedDown { .. } => tr!(
            "{who} has not heard from a majority for too long, and no longer leads{of_partition}."
        ),
        Kind::Discarded { write, .. } => describe_discard(moment, record, node, partition, write),
        Kind::Serving { .. } if waits_for_backlog => {
            tr!("{who}{of_partition} has applied all that it had, and answers clients.")
        }
        Kind::Serving { epoch, .. } => tr!(
            "{who}{of_partition} has waited until all older leases are over, and answers clients in epoch {epoch}."
        ),
        Kind::LeaseLost { .. } if has_short_leases(moment) => tr!(
            "{who}{of_partition} stops saying “done”, because its lease is over before the next heartbeat. Leases must be longer than the time between two heartbeats."
        ),
        Kind::LeaseLost { .. } => tr!(
            "{who}{of_partition} has not heard from a majority for too long. Its lease is over, and it stops saying “done”."
        ),
        Kind::LeaseRegained { .. } => {
            tr!("{who}{of_partition} hears from a majority again, and answers clients.")
        }
        Kind::FellBack { .. } if moment.options().ack_each_write => tr!(
            "{who}{of_partition} stops waiting for its followers for one write, and says “done” alone."
        ),
        Kind::FellBack { .. } => tr!(
            "{who}{of_partition} stops waiting for its followers: from now on, it says “done” alone."
        ),
        Kind::BackInSync { .. } => tr!("{who}{of_partition} waits for its followers again."),
        Kind::Standby {
            of: standby,
            connected,
            ..
        } => {
            let (node, standby) = (who, moment.names.node(standby));
            if connected {
                tr!("{node}{of_partition} considers {standby} connected.")
            } else if causing_crash(moment, record) == Some(standby) {
                tr!("{node}{of_partition} considers {standby} down: its connection has closed.")
            } else {
                tr!(
                    "{node}{of_partition} considers {standby} down: it has not answered for too long."
                )
            }
        }
        Kind::InSync { members, .. } => describe_in_sync_set(moment, who, &of_partition, members),
        _ => return None,
    })
}

/// With many leaders, the records of leadership are about the one node that orders all writes.
fn describe_in_multi_leader(moment: &Moment<'_>, record: &Record) -> Option<String> {
    if !moment.is_multi_leader() {
        return None;
    }
    let name = |node| moment.names.node(node);
    Some(match record.kind {
        Kind::Suspected { node, .. } => tr!(
            "{who} can’t reach the node that puts writes in order, and asks to take over.",
            who = name(node)
        ),
        Kind::Promoted { node, .. } => tr!(
            "{who} puts all writes in order from now on.",
            who = name(node)
        ),
        Kind::SteppedDown { node, .. } => tr!(
            "{who} no longer keeps the order of the writes.",
            who = name(node)
        ),
        _ => return None,
    })
}

/// In chain replication, the leader is the head, and the in-sync set is the chain.
fn describe_in_chain(moment: &Moment<'_>, record: &Record) -> Option<String> {
    // The members just after this record. `None` if the system is not a chain.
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
            entry = entry_name(moment, write)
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

/// Says why `node` suspects the leader. `None` for the plain case: a replica's timeout.
fn describe_failover_start(moment: &Moment<'_>, record: &Record, node: NodeId) -> Option<String> {
    let (name, is_manager) = (moment.names.node(node), moment.structure.is_manager(node));
    if moment.options().notice_crashes
        && let Some(other) = causing_crash(moment, record)
    {
        let who = if is_manager {
            tr!(context: "before a role such as manager or proxy", "The {role}", role = name)
        } else {
            name.to_owned()
        };
        return Some(tr!(
            "{who} has noticed that {other} crashed, and starts a failover."
        ));
    }
    let manager = name;
    if is_caused_by_restart_report(moment, record) {
        return Some(if moment.has_leader_lock() {
            tr!(
                "The {manager} hears that nobody holds the lock, and asks the replicas which writes they have."
            )
        } else {
            tr!(
                "The {manager} hears that the leader has restarted, and asks the replicas which writes they have."
            )
        });
    }
    is_manager.then(|| {
        let then = match moment.structure.managers {
            1 => tr!("asks the other replicas which writes they have"),
            _ => tr!("asks the other managers whether they can reach it"),
        };
        tr!(
            "The {manager} has not heard from the leader for too long, and {then}.{next_sentence}",
            next_sentence = long_wait_remark(moment, node)
        )
    })
}

fn describe_discard(
    moment: &Moment<'_>,
    record: &Record,
    replica: NodeId,
    log: PartitionId,
    write: Option<WriteId>,
) -> String {
    let is_promoted_too = moment.run.records()[record.seq.index()..]
        .iter()
        .take_while(|later| later.cause == record.cause)
        .any(|later| matches!(later.kind, Kind::Promoted { node, partition, .. } if (node, partition) == (replica, log)));
    let why = if is_promoted_too {
        tr!("it has not applied it, and leads from now on")
    } else {
        tr!("its new leader does not have it")
    };
    tr!(
        "{who} discards {entry}: {why}.",
        who = moment.names.node(replica),
        entry = entry_name(moment, write)
    )
}

/// Lists the in-sync set, and says what follows for writes. `members` has one bit for each node.
fn describe_in_sync_set(
    moment: &Moment<'_>,
    leader: &str,
    of_partition: &str,
    members: u16,
) -> String {
    let names: Vec<&str> = (moment.structure.replicas())
        .filter(|node| members & node.bit() != 0)
        .map(|node| moment.names.node(node))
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

/// The name of the node whose crash directly caused `record`, if any.
fn causing_crash<'a>(moment: &Moment<'a>, record: &Record) -> Option<&'a str> {
    match moment.record(record.cause?)?.kind {
        Kind::Crashed { node, .. } => Some(moment.names.node(node)),
        _ => None,
    }
}

/// Whether `record` was caused by the arrival of a restarted replica's report at a failover manager.
fn is_caused_by_restart_report(moment: &Moment<'_>, record: &Record) -> bool {
    let cause = record.cause.and_then(|seq| moment.record(seq));
    let arrival = cause.filter(|cause| cause.kind == Kind::Delivered);
    let sent = arrival.and_then(|arrival| moment.message(arrival.cause?));
    sent.is_some_and(|(_, message)| message.kind == MessageKind::Inspected)
}

/// Whether `record` is a leader stepping down in its own epoch because it lost the majority or its lock, rather than
/// because it hands over.
pub fn has_stepped_down(moment: &Moment<'_>, record: &Record) -> bool {
    let Kind::SteppedDown {
        node,
        partition,
        epoch,
    } = record.kind
    else {
        return false;
    };
    // A leader that hands over sends an appointment just before.
    let before = moment.run.records()[..record.seq.index()].last();
    let is_handover = before.is_some_and(|before| {
        matches!(
            before.kind,
            Kind::Sent {
                message: MessageKind::Appoint,
                ..
            }
        )
    });
    // If it shuts down first, it sends nothing yet. Then a recent order for a planned switchover shows the handover.
    let timeout_us = moment.run.settings().failure_timeout_us;
    let earlier = moment.run.records()[..record.seq.index()].iter().rev();
    let mut recent = earlier.take_while(|other| {
        record.at.since_us(other.at) <= timeout_us
            && !matches!(other.kind, Kind::Promoted { partition: promoted_in, .. } if promoted_in == partition)
    });
    let is_planned_shutdown = moment.options().switchover_us > 0
        && recent.any(|other| matches!(other.kind, Kind::Ordered { forced: false, .. }));
    (moment.options().steps_down || moment.has_leader_lock())
        && !is_handover
        && !is_planned_shutdown
        && led_in_epoch(moment, node, partition, epoch)
}

/// Whether leases run out although nothing is wrong.
fn has_short_leases(moment: &Moment<'_>) -> bool {
    let settings = moment.run.settings();
    let fencing = settings.fencing;
    fencing.is_some_and(|fencing| fencing.lease_us <= settings.heartbeat_us)
}

/// A sentence to append if a failover manager waits a second or more for the replicas' answers.
fn long_wait_remark(moment: &Moment<'_>, manager: NodeId) -> String {
    let settings = moment.run.settings();
    let network = &settings.network;
    let wait_us = network.slow_round_trip_us(Place::Node(manager), moment.structure);
    match wait_us.min(settings.failure_timeout_us) {
        0..1_000_000 => String::new(),
        us => with_leading_space(&tr!(
            "A slow answer can take {time}, so it waits that long.",
            time = duration(us)
        )),
    }
}

/// Whether `replica` was itself the leader of `log` in `own_epoch`. Then no other leader has replaced it.
fn led_in_epoch(moment: &Moment<'_>, replica: NodeId, log: PartitionId, own_epoch: u32) -> bool {
    let is_its_promotion = |kind: &Kind| matches!(*kind, Kind::Promoted { node, partition, epoch, .. } if (node, partition, epoch) == (replica, log, own_epoch));
    moment.last_state_change(is_its_promotion).is_some()
}
