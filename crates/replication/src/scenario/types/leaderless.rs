//! Settings of leaderless (Dynamo-style) systems, and the quorum that a request waits for.
//!
//! A "copy" is a replica that holds the key. A write waits for W of them, and a read for R.

use smallvec::SmallVec;

use super::{Settings, Structure};
use crate::primitives::ids::{KeyId, NodeId, Place, RegionId};

/// Leaderless: who coordinates a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Coordinator {
    /// A proxy that stores nothing, so every request and response goes over the network.
    Proxy,
    /// One of the replicas, which reaches its own copy without the network.
    Node,
}

/// Leaderless: how versions are told apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Versions {
    /// The coordinator's clock: last write wins.
    Timestamps,
    /// Dotted version vectors: writes that did not know of each other stay, as siblings.
    Dotted,
}

/// Leaderless: which copies a read asks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadsSentTo {
    /// All copies; the first R responses count (Dynamo).
    All,
    /// R of them (Cassandra).
    R,
}

/// Leaderless: whose answers a request waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QuorumScope {
    /// As many copies as W or R says, wherever they are.
    All,
    /// More than half of the copies in the coordinator's region (Cassandra's `LOCAL_QUORUM`).
    OwnRegion,
    /// More than half of the copies in each region (Cassandra's `EACH_QUORUM`).
    EachRegion,
}

/// Leaderless: the responses that a request needs. Sets of nodes are bit sets: see [`NodeId::bit`].
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Quorum {
    /// Each group's members, and how many of them must respond.
    groups: SmallVec<(u16, u8), 1>,
}

impl Quorum {
    /// A quorum of any `size` nodes.
    pub fn any(size: u8) -> Self {
        let groups = SmallVec::from([(u16::MAX, size)]);
        Quorum { groups }
    }

    /// The quorum that `coordinator` needs for a request on `key`. `size` (W or R) is used only with [`QuorumScope::All`].
    pub fn new(
        scope: QuorumScope,
        size: u8,
        key: KeyId,
        coordinator: NodeId,
        structure: &Structure,
    ) -> Self {
        let own_region = structure.region_of(Place::Node(coordinator)).0;
        let regions = match scope {
            QuorumScope::All => return Quorum::any(size),
            QuorumScope::OwnRegion => own_region..own_region + 1,
            QuorumScope::EachRegion => 0..structure.regions,
        };
        let majority = |region| {
            let is_in_region =
                |node: &NodeId| structure.region_of(Place::Node(*node)) == RegionId(region);
            let copies = structure.copies_of(key).filter(is_in_region);
            let copies = copies.fold(0_u16, |bits, node| bits | node.bit());
            (copies, copies.count_ones() as u8 / 2 + 1)
        };
        // Regions without a copy are skipped. But with `OwnRegion` the empty group stays, so the quorum is never met.
        let groups = regions.map(majority);
        let groups = groups.filter(|(copies, _)| *copies != 0 || scope == QuorumScope::OwnRegion);
        Quorum {
            groups: groups.collect(),
        }
    }

    /// Returns how many responses are needed in total.
    pub fn need(&self) -> u8 {
        self.groups.iter().map(|(_, need)| need).sum()
    }

    /// Returns how many of the needed responses have arrived, if these nodes have answered.
    pub fn have(&self, answered: u16) -> u8 {
        let counted =
            |(group, need): &(u16, u8)| ((group & answered).count_ones() as u8).min(*need);
        self.groups.iter().map(counted).sum()
    }

    /// Whether a response from `node`, given as its bit, would bring the quorum closer.
    pub(crate) fn counts(&self, node: u16, answered: u16) -> bool {
        let mut groups = self.groups.iter();
        groups.any(|(group, need)| {
            group & node != 0 && (group & answered).count_ones() < u32::from(*need)
        })
    }

    /// Whether these answers are enough.
    pub(crate) fn is_met(&self, answered: u16) -> bool {
        let mut groups = self.groups.iter();
        groups.all(|(group, need)| (group & answered).count_ones() >= u32::from(*need))
    }
}

impl Settings {
    /// Leaderless: whether read and write quorums intersect, so that each read asks a copy that has the last acknowledged write.
    pub fn quorums_overlap(&self, structure: &Structure) -> bool {
        // The smallest quorum over all keys and coordinators.
        let min_size = |scope, size| {
            let keys = (0..structure.keys.max(1)).map(KeyId);
            let requests = keys.flat_map(|key| structure.replicas().map(move |node| (key, node)));
            let sizes =
                requests.map(|(key, node)| Quorum::new(scope, size, key, node, structure).need());
            sizes.min().unwrap_or(size)
        };
        let (write, read) = (self.write_quorum, self.read_quorum);
        // A majority in each region overlaps a majority in any one region.
        let share_a_region = (write == QuorumScope::EachRegion && read != QuorumScope::All)
            || (read == QuorumScope::EachRegion && write != QuorumScope::All);
        share_a_region || min_size(write, self.w) + min_size(read, self.r) > structure.copies
    }
}

/// Leaderless: read repair, which sends the newest value that a read has found to the copies that lack it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Repair {
    /// There is no repair.
    Off,
    /// The read answers first, and repairs afterwards.
    Background,
    /// The copies that responded get the value before the read answers (Cassandra).
    Contacted,
    /// W copies have the value before the read answers.
    WriteBack,
}
