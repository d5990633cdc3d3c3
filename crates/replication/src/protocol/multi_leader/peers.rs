//! Which updates a replica sends to which peers, and how many each peer has.
//!
//! An *update* is a replicated write. Its *origin* is the leader that accepted it, and its *stream* is the numbered sequence of
//! that leader's updates since its last start. `Counts` say how many updates of each stream a replica has.

use std::sync::Arc;

use crate::primitives::ids::{NodeId, Place, RegionId};
use crate::protocol::multi_leader::wire::{Batch, Counts, Incarnation, Update};
use crate::scenario::{Structure, Topology};

/// How many updates are sent at once.
const BATCH_MAX: usize = 64;
/// How many updates may be unacknowledged, so that a slow peer does not fill the network.
const WINDOW: u32 = 256;

/// Another replica, as this one knows it.
///
/// A peer's acknowledgements are valid only within one incarnation, from its start to its crash: after a restart it may
/// have less, since its disk may have been lost or restored. So a replica that sees a new incarnation resynchronises. It sends
/// a request with a fresh nonce, and ignores acknowledgements until one echoes that nonce. Otherwise a delayed
/// acknowledgement from before the crash could hide updates that the peer has lost, and they would never be sent again.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Peer {
    /// The peer's id.
    pub id: NodeId,
    link: Link,
    /// The peer's last known incarnation. `None` if this replica itself has just started.
    incarnation: Option<i64>,
    /// The nonce of the pending resync request.
    nonce: Option<i64>,
    /// The updates that the peer is known to have.
    acked: Counts,
    /// The index in this replica's log up to which the peer has everything that it should get.
    base: u32,
    /// The index in this replica's log from which updates are still to be sent.
    next: u32,
    /// How many updates are on their way.
    pub in_flight: u32,
    /// The number of retransmissions.
    pub attempt: u32,
}

/// Which updates a peer is sent, of those that it lacks.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Link {
    /// Everything.
    All,
    /// Updates that originated at the sender, and the peer's own ones, if it has lost them.
    Own,
    /// Only the peer's own updates, if it has lost them.
    LostOnly,
}

/// A replica's peers, in order.
pub(crate) fn peers_of(id: NodeId, structure: &Structure) -> Vec<Peer> {
    let peer = |other| {
        Some(Peer {
            id: other,
            link: link(id, other, structure)?,
            incarnation: Some(Incarnation::FIRST),
            nonce: None,
            acked: Counts::default(),
            base: 0,
            next: 0,
            in_flight: 0,
            attempt: 0,
        })
    };
    structure.replicas().filter_map(peer).collect()
}

/// What `from` sends to `to` in this topology. `None` if they are not peers.
fn link(from: NodeId, to: NodeId, structure: &Structure) -> Option<Link> {
    let [from_region, to_region] = [from, to].map(|node| structure.region_of(Place::Node(node)));
    let [sender_leads, receiver_leads] = [(from, from_region), (to, to_region)]
        .map(|(node, region)| structure.leader_of(region) == node);
    if from_region == to_region {
        // Within a region, only the leader and a follower are peers.
        return (sender_leads != receiver_leads).then_some(Link::All);
    }
    if !(sender_leads && receiver_leads) {
        return None;
    }
    let next_in_ring = |region: RegionId| RegionId((region.0 + 1) % structure.regions);
    match structure.topology {
        Topology::AllToAll => Some(Link::Own),
        Topology::Ring if next_in_ring(from_region) == to_region => Some(Link::All),
        Topology::Ring => (next_in_ring(to_region) == from_region).then_some(Link::LostOnly),
        // The first region is the hub.
        Topology::Star => (from_region.0 == 0 || to_region.0 == 0).then_some(Link::All),
    }
}

impl Peer {
    /// The state after this replica has restarted: it knows nothing about the other one.
    pub fn after_own_restart(self) -> Self {
        Peer {
            incarnation: None,
            ..self
        }
    }

    /// The nonce of the pending resync request. No updates are sent until it is answered.
    pub(crate) fn pending_nonce(&self) -> Option<i64> {
        self.nonce
    }

    /// Records that a resync request with this nonce was sent.
    pub(crate) fn begin_resync(&mut self, nonce: i64) {
        self.nonce = Some(nonce);
        self.in_flight = 0;
    }

    /// Records the incarnation of a message. Returns whether it has changed, which calls for a resync.
    pub(crate) fn observe_incarnation(&mut self, incarnation: i64) -> bool {
        // `None` means that this replica has just restarted. Then it has already sent a resync request.
        let before = self.incarnation.replace(incarnation);
        before.is_some_and(|before| before != incarnation)
    }

    /// Records updates that the peer has sent to this replica: they need not be sent back.
    pub(crate) fn record_sent(&mut self, updates: &[Arc<Update>]) {
        if self.nonce.is_none() {
            updates
                .iter()
                .for_each(|update| self.acked.raise(update.stream, update.number));
        }
    }

    /// Records an acknowledgement from the known incarnation.
    pub(crate) fn record_ack(&mut self, counts: &Counts) {
        if self.nonce.is_none() {
            self.acked.join(counts);
        }
    }

    /// Returns whether a reply has the pending nonce. If so, its counts replace the known ones, which may be too high.
    pub(crate) fn finish_resync(&mut self, nonce: i64, counts: &Counts) -> bool {
        let is_pending = self.nonce == Some(nonce);
        if is_pending {
            self.nonce = None;
            self.acked = counts.clone();
            (self.base, self.next, self.in_flight) = (0, 0, 0);
        }
        is_pending
    }

    /// How many of a leader's updates the peer has, by stream.
    pub(crate) fn counts_from(&self, origin: NodeId) -> impl Iterator<Item = (Incarnation, u32)> {
        self.acked.streams_of(origin)
    }

    /// Whether the peer should get an update, and lacks it.
    fn lacks(&self, update: &Update, sender: NodeId) -> bool {
        let origin = update.stream.origin;
        // Updates that the peer created in its current incarnation are on its disk.
        let is_peers_own = origin == self.id && self.incarnation == Some(update.stream.started_us);
        let is_for_peer = match self.link {
            Link::All => true,
            Link::Own => origin == sender || origin == self.id,
            Link::LostOnly => origin == self.id,
        };
        is_for_peer && !is_peers_own && !self.acked.has(update)
    }

    /// The next updates to send, if any may be sent.
    pub fn next_batch(&mut self, sender: NodeId, log: &[Arc<Update>]) -> Batch {
        let mut batch = Batch::new();
        let max_len = WINDOW.saturating_sub(self.in_flight).min(BATCH_MAX as u32) as usize;
        if self.nonce.is_some() {
            return batch;
        }
        while batch.len() < max_len
            && let Some(update) = log.get(self.next as usize)
        {
            if self.lacks(update, sender) {
                batch.push(Arc::clone(update));
            }
            self.next += 1;
        }
        self.in_flight += batch.len() as u32;
        batch
    }

    /// Recounts the updates on their way, after the peer has said what it has. Returns whether there are fewer now.
    pub fn recount_in_flight(&mut self, sender: NodeId, log: &[Arc<Update>]) -> bool {
        let before = self.in_flight;
        let sent = &log[self.base as usize..self.next as usize];
        let acked_prefix = sent
            .iter()
            .take_while(|update| !self.lacks(update, sender))
            .count();
        let unacked = sent
            .iter()
            .filter(|update| self.lacks(update, sender))
            .count();
        (self.base, self.in_flight) = (self.base + acked_prefix as u32, unacked as u32);
        self.in_flight < before
    }

    /// `length` is the length of this replica's log.
    pub(super) fn assert_invariants(&self, length: u32) {
        debug_assert!(
            self.base + self.in_flight <= self.next && self.next <= length,
            "what is on its way was sent from the log, and is not acknowledged yet"
        );
    }

    /// Rewinds, so that all updates in flight are sent again.
    pub(crate) fn rewind(&mut self) {
        (self.next, self.in_flight) = (self.base, 0);
    }
}
