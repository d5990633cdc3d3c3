//! The failure detector: which replicas a coordinator considers down.
//!
//! If a replica does not answer an operation, it is pinged. If there is no pong for `doubt_after_us`, the replica is considered
//! down, and is pinged until a message from it arrives. With a sloppy quorum, silence alone is enough, because another node can
//! stand in at once. A slow replica looks as if it were down, as in real systems.
//!
//! A client that coordinates keeps no such record. It tries every copy again with each operation.

use crate::primitives::ids::NodeId;
use crate::protocol::Ctx;
use crate::protocol::leaderless::wire::Body;
use crate::protocol::leaderless::{Envelope, Leaderless, Timer};
use crate::scenario::Settings;
use crate::trace::Kind;

/// What a node believes about the other replicas. The sets are bitmasks, by node id.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct FailureDetector {
    /// Pinged, and not heard from since.
    suspected: u16,
    /// Considered down.
    down: u16,
    /// How many pings were sent, to number them.
    pings: u32,
}

impl FailureDetector {
    /// Whether a replica is considered down.
    pub(super) fn is_down(&self, node: NodeId) -> bool {
        self.down & node.bit() != 0
    }

    /// The subset of `nodes` that is not considered down, as a bitmask.
    pub(super) fn without_down(&self, nodes: u16) -> u16 {
        nodes & !self.down
    }

    fn set_down(&mut self, node: NodeId) {
        self.suspected &= !node.bit();
        self.down |= node.bit();
    }
}

impl Leaderless {
    /// Whether this replica tracks the health of `node`. With `clients_coordinate`, the proxy plays the coordinating clients.
    pub(super) fn watches(&self, node: NodeId, ctx: &Ctx<'_, Self>) -> bool {
        node != self.id && !(self.is_proxy && ctx.settings.options.clients_coordinate)
    }

    /// Pings a replica that has left an operation unanswered.
    pub(super) fn suspect(&mut self, node: NodeId, ctx: &mut Ctx<'_, Self>) {
        if self.watches(node, ctx)
            && (self.detector.suspected | self.detector.down) & node.bit() == 0
        {
            self.detector.suspected |= node.bit();
            self.ping(node, ctx);
        }
    }

    /// Considers a replica down.
    pub(super) fn mark_down(&mut self, node: NodeId, ctx: &mut Ctx<'_, Self>) {
        if self.watches(node, ctx) && !self.detector.is_down(node) {
            self.detector.set_down(node);
            self.note_status(node, true, ctx);
            self.ping(node, ctx);
        }
    }

    /// Considers a replica up, because a message from it has arrived.
    pub(super) fn mark_up(&mut self, node: NodeId, ctx: &mut Ctx<'_, Self>) {
        self.detector.suspected &= !node.bit();
        if self.detector.is_down(node) {
            self.detector.down &= !node.bit();
            self.note_status(node, false, ctx);
        }
    }

    /// Called when a ping has timed out. Sends the next one if the replica is down, or if writes (hints) are kept for it here.
    pub(super) fn on_ping_timeout(&mut self, node: NodeId, ctx: &mut Ctx<'_, Self>) {
        self.expire_hints(node, ctx);
        if self.detector.suspected & node.bit() != 0 {
            self.detector.set_down(node);
            self.note_status(node, true, ctx);
        }
        if self.detector.is_down(node) || self.has_hints_for(node) {
            self.ping(node, ctx);
        }
    }

    pub(super) fn ping(&mut self, node: NodeId, ctx: &mut Ctx<'_, Self>) {
        ctx.send(node, Envelope(Body::Ping(self.detector.pings)));
        self.detector.pings += 1;
        ctx.set_timer(Timer::Ping(node), ping_after_us(ctx.settings));
    }

    /// Records in the trace that a replica is considered down, or up again.
    fn note_status(&self, replica: NodeId, is_down: bool, ctx: &mut Ctx<'_, Self>) {
        ctx.note(Kind::Doubted {
            node: self.id,
            of: replica,
            gone: is_down,
        });
    }
}

/// The shortest time between pings. They should not be most of the traffic, however short the setting is.
pub(super) const PING_MIN_US: u64 = 50_000;

/// How long after a ping the next one goes out.
pub(super) fn ping_after_us(settings: &Settings) -> u64 {
    settings.doubt_after_us.max(PING_MIN_US)
}
