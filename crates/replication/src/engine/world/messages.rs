//! The properties of each kind of message: whether it is ordered, which delay it has, and how requests and replies are described.

use crate::primitives::delay::Delay;
use crate::primitives::ids::{OpId, PartitionId, WriteId};
use crate::primitives::rng::Topic;
use crate::protocol::{Reply, Request};
use crate::scenario::NetworkSettings;
use crate::trace::{Action, Carries, MessageKind};

/// Whether messages of this kind arrive in order and only once: the streams of logs and updates.
pub(crate) fn is_ordered(kind: MessageKind) -> bool {
    use MessageKind as M;
    matches!(kind, M::Append | M::Snapshot | M::Replicate)
}

/// Whether the message has the delay of a leg of a leaderless request. The four legs are the write (W), its acknowledgement (A),
/// the read (R) and its response (S). `NetworkSettings` has their delays as `w`, `a`, `r` and `s`.
pub(super) fn is_quorum_leg(kind: MessageKind) -> bool {
    use MessageKind as M;
    matches!(
        kind,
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
pub(super) fn is_reliable(network: &NetworkSettings) -> bool {
    network.loss_ppm == 0 && network.duplicate_ppm == 0 && network.reorder_ppm == 0
}

/// The distribution of the delay of this kind of message.
pub(super) fn delay(network: &NetworkSettings, kind: MessageKind) -> &Delay {
    use MessageKind as M;
    match kind {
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

/// Returns the request's kind, its `Topic` (which identifies it for the random draws of its delay and loss), and `Carries` (the
/// summary of its content in the trace).
pub(crate) fn describe_request(request: &Request) -> (MessageKind, Topic, Carries) {
    match *request {
        Request::Do {
            op,
            action,
            partition,
            terms: ref options,
            ..
        } => {
            let (kind, write) = match action {
                Action::Write { write, .. } => (MessageKind::Write, Some(write)),
                Action::Read { .. } => (MessageKind::Read, None),
            };
            let (kind, mut topic, carries) = describe_operation(kind, op, partition, write);
            topic.attempt = options.attempt.into();
            (kind, topic, carries)
        }
        Request::Ask { number, .. } => describe_probe(MessageKind::Ask, number),
    }
}

/// As [`describe_request`], for a reply.
pub(crate) fn describe_reply(reply: &Reply) -> (MessageKind, Topic, Carries) {
    use MessageKind as M;
    // A reply that names no partition is described as one of partition 0.
    let (kind, op, partition, write) = match *reply {
        Reply::Done { op, .. } => (M::Done, op, PartitionId(0), None),
        Reply::Answer {
            op,
            partition,
            ref items,
            ..
        } => {
            let write = items.first().and_then(|(_, _, held)| held.write);
            (M::Answer, op, partition, write)
        }
        Reply::NotLeader { op, partition, .. } => (M::NotLeader, op, partition, None),
        Reply::TooStale { op, partition } => (M::TooStale, op, partition, None),
        Reply::PositionLost { op, partition } => (M::PositionLost, op, partition, None),
        Reply::Refused { op } => (M::Refused, op, PartitionId(0), None),
        Reply::Told { number, .. } => return describe_probe(M::Told, number),
    };
    describe_operation(kind, op, partition, write)
}

#[inline]
fn describe_operation(
    kind: MessageKind,
    op: OpId,
    partition: PartitionId,
    write: Option<WriteId>,
) -> (MessageKind, Topic, Carries) {
    let topic = Topic {
        partition,
        ..Topic::for_op(op)
    };
    let carries = Carries {
        op: Some(op),
        partition: Some(partition),
        write,
        ..Carries::default()
    };
    (kind, topic, carries)
}

/// Describes a client's question who leads, or its answer. `number` counts the client's questions.
fn describe_probe(kind: MessageKind, number: u32) -> (MessageKind, Topic, Carries) {
    (
        kind,
        Topic::counted(number, PartitionId(0)),
        Carries::default(),
    )
}
