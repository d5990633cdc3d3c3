//! Message relaying, as in Galera: after a short silence on one link, a third member forwards its messages.
//!
//! Members send each other keepalives, so each knows which of its links work. A member answers a client only after it has heard
//! from all the others, so a broken link stalls both of its ends until the detour is in use.

use super::MemberCtx;
use crate::primitives::ids::{NodeId, PartitionId};
use crate::primitives::rng::Topic;
use crate::primitives::time::LocalTime;
use crate::protocol::Effect;
use crate::protocol::multi_leader::wire::Incarnation;
use crate::protocol::multi_leader::{Body, Envelope, Timer};

/// A flag in the `attempt` of a keepalive's `Topic` (its identity on a link), so that no answer to a heartbeat has the same one.
const KEEPALIVE: u32 = 1 << 21;

/// What a member knows of its links.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Links {
    id: NodeId,
    /// Indexed by node id.
    peers: Vec<Peer>,
    /// How many rounds of keepalives were sent, to number them.
    keepalives: u32,
}

#[derive(Clone, Copy, Debug, PartialEq)]
struct Peer {
    /// When a message last came over the link itself.
    heard_directly: LocalTime,
    /// When a message last came over any route.
    heard: LocalTime,
}

impl Links {
    /// The links of a member that starts now. `None` if members don't relay.
    pub(super) fn start(id: NodeId, ctx: MemberCtx<'_, '_>) -> Option<Box<Self>> {
        if ctx.settings.options.relay_after_us == 0 {
            return None;
        }
        ctx.set_timer(Timer::Keepalive, ctx.settings.heartbeat_us);
        let peer = Peer {
            heard_directly: ctx.now,
            heard: ctx.now,
        };
        let peers = vec![peer; usize::from(ctx.structure.nodes)];
        Some(Box::new(Links {
            id,
            peers,
            keepalives: 0,
        }))
    }

    pub(super) fn send_keepalives(&mut self, ctx: MemberCtx<'_, '_>) {
        self.keepalives += 1;
        let topic = Topic {
            attempt: KEEPALIVE,
            ..Topic::counted(self.keepalives, PartitionId(0))
        };
        for other in ctx.structure.replicas().filter(|other| *other != self.id) {
            let (incarnation, body) = (Incarnation::FIRST, Body::Keepalive);
            ctx.send(
                other,
                Envelope {
                    incarnation,
                    topic,
                    body,
                },
            );
        }
        ctx.set_timer(Timer::Keepalive, ctx.settings.heartbeat_us);
    }

    /// Records a message of `author` that came over the link from `neighbour`. Returns whether it is the first one to take a
    /// detour.
    pub(super) fn on_message(&mut self, neighbour: NodeId, author: NodeId, now: LocalTime) -> bool {
        self.peers[usize::from(neighbour.0)] = Peer {
            heard_directly: now,
            heard: now,
        };
        let peer = &mut self.peers[usize::from(author.0)];
        let was_direct = peer.heard == peer.heard_directly;
        peer.heard = now;
        let is_detour = peer.heard != peer.heard_directly;
        was_direct && is_detour
    }

    /// Whether every member has been heard from since `since`, except those that are silent for long enough to be expelled.
    pub(super) fn has_heard_all(&self, since: LocalTime, ctx: MemberCtx<'_, '_>) -> bool {
        let expulsion_cutoff = LocalTime(ctx.now.0 - ctx.settings.failure_timeout_us as i64);
        self.others()
            .all(|(_, peer)| peer.heard >= since || peer.heard <= expulsion_cutoff)
    }

    /// Sends a second copy of each message for a silent link through the member that was heard last. Call this once after every
    /// event.
    pub(super) fn add_detours(&self, ctx: MemberCtx<'_, '_>) {
        let silent_since = LocalTime(ctx.now.0 - ctx.settings.options.relay_after_us as i64);
        let is_silent =
            |node: NodeId| self.peers[usize::from(node.0)].heard_directly <= silent_since;
        let heard_last = self.others().max_by_key(|(_, peer)| peer.heard_directly);
        let Some((via, _)) = heard_last.filter(|(via, _)| !is_silent(*via)) else {
            return;
        };
        // `effects` holds what this event has queued so far. `send` appends to it, so it is walked by index.
        for index in 0..ctx.effects.len() {
            if let Effect::Send(to, message) = &ctx.effects[index]
                && *to != self.id
                && is_silent(*to)
                && !matches!(message.body, Body::Relayed { .. })
            {
                let (incarnation, topic) = (message.incarnation, message.topic);
                let body = Body::Relayed {
                    from: self.id,
                    to: *to,
                    message: Box::new(message.clone()),
                };
                ctx.send(
                    via,
                    Envelope {
                        incarnation,
                        topic,
                        body,
                    },
                );
            }
        }
    }

    fn others(&self) -> impl Iterator<Item = (NodeId, &Peer)> {
        let peers = (0..).map(NodeId).zip(&self.peers);
        peers.filter(|(node, _)| *node != self.id)
    }
}
