//! Which updates a replica sends to which peers, and how many each peer has.

use std::sync::Arc;

use crate::primitives::ids::{NodeId, Place, RegionId};
use crate::protocol::multi_leader::wire::{Batch, Counts, Incarnation, Update};
use crate::scenario::{Structure, Topology};

/// How many updates are sent at once.
const BATCH: usize = 64;
/// How many updates may be on their way to one peer.
const WINDOW: u32 = 256;

/// Another replica, as this one knows it.
///
/// What a peer says it has only counts for the life in which it said so. In another life it may have less, since its
/// disk may have been lost or restored. So a replica that hears of a new life asks the peer, and believes the answer,
/// which can't be older than the question.
#[derive(Clone, Debug, PartialEq)]
pub struct Peer {
    /// The peer's id.
    pub id: NodeId,
    link: Link,
    /// Its life, as last heard of. `None` if this replica itself has just started.
    life: Option<i64>,
    /// The question that it has not answered yet.
    question: Option<i64>,
    /// What it has, as far as is known.
    has: Counts,
    /// The index in this replica's log up to which the peer has everything that it should get.
    base: u32,
    /// The index in this replica's log from which updates are still to be sent.
    next: u32,
    /// How many updates are on their way.
    pub in_flight: u32,
    /// How often it has been sent something again.
    pub attempt: u32,
}

/// Which updates a peer is sent, of those that it lacks.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Link {
    /// Everything.
    All,
    /// Those that the sender took itself, and those that the peer took and has lost.
    Own,
    /// Those that the peer took and has lost.
    Back,
}

/// A replica's peers, in order.
pub fn peers_of(id: NodeId, structure: &Structure) -> Vec<Peer> {
    let peer = |other| {
        Some(Peer {
            id: other,
            link: link(id, other, structure)?,
            life: Some(Incarnation::FIRST),
            question: None,
            has: Counts::default(),
            base: 0,
            next: 0,
            in_flight: 0,
            attempt: 0,
        })
    };
    structure.replicas().filter_map(peer).collect()
}

fn link(from: NodeId, to: NodeId, structure: &Structure) -> Option<Link> {
    let [here, there] = [from, to].map(|node| structure.region_of(Place::Node(node)));
    let [leads, led] =
        [(from, here), (to, there)].map(|(node, region)| structure.leader_of(region) == node);
    if here == there {
        return (leads != led).then_some(Link::All);
    }
    let after = |region: RegionId| RegionId((region.0 + 1) % structure.regions);
    let between_leaders = match structure.topology {
        Topology::AllToAll => Some(Link::Own),
        Topology::Ring if after(here) == there => Some(Link::All),
        Topology::Ring => (after(there) == here).then_some(Link::Back),
        Topology::Star => (here.0 == 0 || there.0 == 0).then_some(Link::All),
    };
    between_leaders.filter(|_| leads && led)
}

impl Peer {
    /// The state after this replica has restarted: it knows nothing about the other one.
    pub fn forgotten(self) -> Self {
        Peer { life: None, ..self }
    }

    /// The question that it has not answered yet.
    pub fn question(&self) -> Option<i64> {
        self.question
    }

    /// Notes that the peer was asked what it has.
    pub fn ask(&mut self, question: i64) {
        self.question = Some(question);
        self.in_flight = 0;
    }

    /// Notes that a message of this life has come. Returns whether the life is new. If so, the peer must be asked.
    pub fn is_new(&mut self, life: i64) -> bool {
        // If this replica has just started itself, it has already asked.
        let before = self.life.replace(life);
        before.is_some_and(|before| before != life)
    }

    /// Notes that the peer has sent these updates, so it has them.
    pub fn has_sent(&mut self, updates: &[Arc<Update>]) {
        if self.question.is_none() {
            updates
                .iter()
                .for_each(|update| self.has.raise(update.stream, update.number));
        }
    }

    /// Notes what the peer says it has, in a life that is already known.
    pub fn has_said(&mut self, counts: &Counts) {
        if self.question.is_none() {
            self.has.join(counts);
        }
    }

    /// Notes an answer. Returns whether it answers the open question. If so, it replaces everything that was known
    /// before.
    pub fn has_answered(&mut self, question: i64, counts: &Counts) -> bool {
        let open = self.question == Some(question);
        if open {
            self.question = None;
            self.has = counts.clone();
            (self.base, self.next, self.in_flight) = (0, 0, 0);
        }
        open
    }

    /// How many of a leader's own updates it has, by stream.
    pub fn has_of(&self, origin: NodeId) -> impl Iterator<Item = (Incarnation, u32)> {
        self.has.of(origin)
    }

    /// Whether the peer should get an update, and lacks it.
    fn lacks(&self, update: &Update, me: NodeId) -> bool {
        let Incarnation { origin, life } = update.stream;
        // Updates that the peer took in this life are on its disk.
        let took_it = origin == self.id && self.life == Some(life);
        let gets_it = match self.link {
            Link::All => true,
            Link::Own => origin == me || origin == self.id,
            Link::Back => origin == self.id,
        };
        gets_it && !took_it && !self.has.has(update)
    }

    /// The next updates to send, if any may be sent.
    pub fn batch(&mut self, me: NodeId, log: &[Arc<Update>]) -> Batch {
        let mut batch = Batch::new();
        let room = WINDOW.saturating_sub(self.in_flight).min(BATCH as u32) as usize;
        if self.question.is_some() {
            return batch;
        }
        while batch.len() < room
            && let Some(update) = log.get(self.next as usize)
        {
            if self.lacks(update, me) {
                batch.push(Arc::clone(update));
            }
            self.next += 1;
        }
        self.in_flight += batch.len() as u32;
        batch
    }

    /// Recounts the updates on their way, after the peer has said what it has. Returns whether there are fewer now.
    pub fn settle(&mut self, me: NodeId, log: &[Arc<Update>]) -> bool {
        let before = self.in_flight;
        let sent = &log[self.base as usize..self.next as usize];
        let settled = sent
            .iter()
            .take_while(|update| !self.lacks(update, me))
            .count();
        let open = sent.iter().filter(|update| self.lacks(update, me)).count();
        (self.base, self.in_flight) = (self.base + settled as u32, open as u32);
        self.in_flight < before
    }

    /// `length` is that of this replica's log.
    pub(super) fn assert_invariants(&self, length: u32) {
        debug_assert!(
            self.base + self.in_flight <= self.next && self.next <= length,
            "what is on its way was sent from the log, and is not acknowledged yet"
        );
    }

    /// Makes sure that everything on its way is sent again.
    pub fn start_over(&mut self) {
        (self.next, self.in_flight) = (self.base, 0);
    }
}
