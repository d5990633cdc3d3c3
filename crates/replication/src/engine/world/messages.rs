//! The properties of each kind of message: whether it is ordered, its delay, and what it carries.

use crate::primitives::delay::Delay;
use crate::primitives::ids::{OpId, PartitionId, WriteId};
use crate::primitives::rng::Topic;
use crate::protocol::{Reply, Request};
use crate::scenario::NetworkSettings;
use crate::trace::{Action, Carries, MessageKind};

/// Whether messages of this kind arrive in order and only once: the streams of logs and updates.
pub(crate) fn is_ordered(message: MessageKind) -> bool {
    use MessageKind as M;
    matches!(message, M::Append | M::Snapshot | M::Replicate)
}

/// Whether it is one of the four legs of a leaderless request, or takes as long as one.
pub(super) fn is_leg(message: MessageKind) -> bool {
    use MessageKind as M;
    matches!(
        message,
        M::Store
            | M::Hint
            | M::Handoff
            | M::Repair
            | M::Compare
            | M::Differ
            | M::Stored
            | M::Hinted
            | M::HandedOff
            | M::Repaired
            | M::Fetch
            | M::Fetched
    )
}

/// Whether no message is lost, duplicated or reordered by chance.
pub(super) fn is_sure(network: &NetworkSettings) -> bool {
    network.loss_ppm == 0 && network.duplicate_ppm == 0 && network.reorder_ppm == 0
}

pub(super) fn delay(network: &NetworkSettings, message: MessageKind) -> &Delay {
    use MessageKind as M;
    match message {
        M::Write
        | M::Read
        | M::Done
        | M::Answer
        | M::NotLeader
        | M::TooStale
        | M::PositionLost
        | M::Refused
        | M::Ask
        | M::Told => &network.client,
        M::Append | M::Snapshot | M::Replicate => &network.lag.on_the_wire,
        M::Ack
        | M::Alive
        | M::Heartbeat
        | M::VoteRequest
        | M::Vote
        | M::Appoint
        | M::Inspect
        | M::Inspected
        | M::Ping
        | M::Pong
        | M::Certify
        | M::Certified
        | M::Replicated => &network.peer,
        M::Store | M::Hint | M::Handoff | M::Repair | M::Compare | M::Differ => &network.w,
        M::Stored | M::Hinted | M::HandedOff | M::Repaired => &network.a,
        M::Fetch => &network.r,
        M::Fetched => &network.s,
    }
}

pub(crate) fn describe_request(request: &Request) -> (MessageKind, Topic, Carries) {
    match *request {
        Request::Do {
            op,
            action,
            partition,
            ref terms,
            ..
        } => {
            let topic = Topic {
                partition,
                attempt: terms.attempt.into(),
                ..Topic::of(op)
            };
            let carries = Carries {
                op: Some(op),
                partition: Some(partition),
                ..Carries::default()
            };
            match action {
                Action::Write { write, .. } => (
                    MessageKind::Write,
                    topic,
                    Carries {
                        write: Some(write),
                        ..carries
                    },
                ),
                Action::Read { .. } => (MessageKind::Read, topic, carries),
            }
        }
        Request::Ask { number, .. } => (
            MessageKind::Ask,
            Topic::counted(number, PartitionId(0)),
            Carries::default(),
        ),
    }
}

pub(crate) fn describe_reply(reply: &Reply) -> (MessageKind, Topic, Carries) {
    let of = |op: OpId, partition: PartitionId| {
        let carries = Carries {
            op: Some(op),
            partition: Some(partition),
            ..Carries::default()
        };
        (
            Topic {
                partition,
                ..Topic::of(op)
            },
            carries,
        )
    };
    match reply {
        Reply::Done { op, .. } => {
            let (topic, carries) = of(*op, PartitionId(0));
            (MessageKind::Done, topic, carries)
        }
        Reply::Answer {
            op,
            partition,
            items,
            ..
        } => {
            let (topic, carries) = of(*op, *partition);
            let write: Option<WriteId> = items.first().and_then(|(_, _, held)| held.write);
            (MessageKind::Answer, topic, Carries { write, ..carries })
        }
        Reply::NotLeader { op, partition, .. } => {
            let (topic, carries) = of(*op, *partition);
            (MessageKind::NotLeader, topic, carries)
        }
        Reply::TooStale { op, partition } => {
            let (topic, carries) = of(*op, *partition);
            (MessageKind::TooStale, topic, carries)
        }
        Reply::PositionLost { op, partition } => {
            let (topic, carries) = of(*op, *partition);
            (MessageKind::PositionLost, topic, carries)
        }
        Reply::Refused { op } => {
            let (topic, carries) = of(*op, PartitionId(0));
            (MessageKind::Refused, topic, carries)
        }
        Reply::Told { number, .. } => (
            MessageKind::Told,
            Topic::counted(*number, PartitionId(0)),
            Carries::default(),
        ),
    }
}
