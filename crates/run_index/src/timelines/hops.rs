//! Hops: the messages that carry a write, confirm it, or tell its client "done". Redundant retransmissions are left out.
//!
//! A message is *futile* if it can't be expected to arrive: the link will lose it, or its receiver is down when it is sent.

use replication::primitives::ids::Place;
use replication::trace::{Kind, Record, Seq};

use super::replicas::ReplicaHistories;
use crate::messages::message::Message;
use crate::moment::Moment;

/// How many earlier hops are searched for the original of a retransmission.
const SCANNED_HOPS_MAX: usize = 256;

/// A message that belongs to a write. A proxy at either end is replaced by the client that it works for.
pub struct Hop {
    /// The record that sent the message.
    pub seq: Seq,
    /// The sender.
    pub from: Place,
    /// The receiver.
    pub to: Place,
    /// What the message does for its write.
    pub kind: HopKind,
    /// The index of the write in [`Writes::all`](super::Writes::all). `None` for a snapshot.
    pub write: Option<usize>,
    /// When the message was sent.
    pub sent_us: u64,
    /// When the message arrives or is lost, unless somebody delays it.
    pub scheduled_us: u64,
    /// Whether the link is cut or loses the message, which then disappears half-way.
    pub will_be_lost: bool,
    /// Whether this is a retransmission to a replica that is down. It matters only if the replica restarts in time.
    pub is_repeat: bool,
    /// For a confirmation: when its write was acknowledged without it, if that happened while it was in flight.
    pub unneeded_us: Option<u64>,
    /// Whether the message has neither arrived nor been lost, after the records so far.
    pub(super) is_in_flight: bool,
    /// Whether the link was going to lose the message, or its receiver was down when it was sent.
    is_futile: bool,
}

/// What a message does for its write.
#[derive(Clone, Copy, PartialEq)]
pub enum HopKind {
    /// Carries the write.
    Write,
    /// Confirms the write to a node that waits for that.
    Confirmation,
    /// Tells the client "done".
    Done,
}

impl Hop {
    /// The hop for the message that `record` sends. `None` if the message repeats one of the `earlier` hops to no effect,
    /// involves a failover manager, or goes between a client and its proxy.
    pub(super) fn new(
        moment: &Moment<'_>,
        record: &Record,
        kind: HopKind,
        write: Option<usize>,
        earlier: &[Hop],
        replicas: &ReplicaHistories,
    ) -> Option<Hop> {
        let (message, Kind::Sent { arrives, .. }) = (Message::sent_in(record)?, record.kind) else {
            return None;
        };
        let endpoint = |place: Place| match place {
            Place::Node(node) if Some(node) == moment.structure.proxy() => {
                Some(Place::Client(message.carries.op?.client))
            }
            // The replicas have the lowest IDs. Any other node is a failover manager.
            Place::Node(node) if node.0 >= moment.structure.nodes => None,
            _ => Some(place),
        };
        let (from, to) = (endpoint(message.from)?, endpoint(message.to)?);
        let is_futile = message.lost || matches!(to, Place::Node(node) if replicas.is_down(node));
        // Whether the new message would only repeat this earlier hop: both are futile, or neither is and the earlier is
        // still in flight.
        let is_original = |hop: &Hop| {
            (hop.from, hop.to, hop.kind, hop.write) == (from, to, kind, write)
                && hop.is_futile == is_futile
                && (is_futile || hop.is_in_flight)
        };
        // A write that is sent again over a working link never counts as a repeat, because it may be the one that arrives.
        let is_repeat = (is_futile || kind == HopKind::Confirmation)
            && earlier.iter().rev().take(SCANNED_HOPS_MAX).any(is_original);
        // A repeat is left out, unless it is futile only because its receiver is down: that receiver may restart in time.
        let may_arrive_after_restart = is_futile && !message.lost;
        if from == to || (is_repeat && !may_arrive_after_restart) {
            return None;
        }
        let sent_us = record.at.0;
        Some(Hop {
            seq: record.seq,
            from,
            to,
            kind,
            write,
            sent_us,
            scheduled_us: arrives.map_or(sent_us + message.flight_us / 2, |at| at.0),
            will_be_lost: message.lost,
            is_repeat,
            unneeded_us: None,
            is_in_flight: true,
            is_futile,
        })
    }
}
