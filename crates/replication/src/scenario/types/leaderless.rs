//! Settings of leaderless systems.

use smallvec::SmallVec;

use super::{Settings, Structure};
use crate::primitives::ids::{KeyId, NodeId, Place, RegionId};

/// Leaderless: who coordinates a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Coordinator {
    /// A proxy that holds nothing: all four legs go over the network.
    Proxy,
    /// One of the replicas: its own legs are local.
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

/// Leaderless: which answers are enough.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Quorum {
    /// Groups of nodes, as bits, and how many answers each group needs.
    groups: SmallVec<(u16, u8), 1>,
}

impl Quorum {
    /// Any nodes, as many as this.
    pub fn any(need: u8) -> Self {
        let groups = SmallVec::from([(u16::MAX, need)]);
        Quorum { groups }
    }

    /// The answers that a request for a key waits for. `need` only counts if they may come from any copies.
    pub fn new(
        scope: QuorumScope,
        need: u8,
        key: KeyId,
        at: NodeId,
        structure: &Structure,
    ) -> Self {
        let own = structure.region_of(Place::Node(at)).0;
        let regions = match scope {
            QuorumScope::All => return Quorum::any(need),
            QuorumScope::OwnRegion => own..own + 1,
            QuorumScope::EachRegion => 0..structure.regions,
        };
        let majority = |region| {
            let is_there =
                |node: &NodeId| structure.region_of(Place::Node(*node)) == RegionId(region);
            let copies = structure.copies_of(key).filter(is_there);
            let copies = copies.fold(0_u16, |all, node| all | node.bit());
            (copies, copies.count_ones() as u8 / 2 + 1)
        };
        // A region without a copy has nobody to ask. If it is the only one, nothing is ever enough.
        let groups = regions.map(majority);
        let groups = groups.filter(|(copies, _)| *copies != 0 || scope == QuorumScope::OwnRegion);
        Quorum {
            groups: groups.collect(),
        }
    }

    /// How many answers it takes.
    pub fn need(&self) -> u8 {
        self.groups.iter().map(|(_, need)| need).sum()
    }

    /// How many of the needed answers are there, if these nodes have answered.
    pub fn have(&self, answered: u16) -> u8 {
        let of = |(group, need): &(u16, u8)| ((group & answered).count_ones() as u8).min(*need);
        self.groups.iter().map(of).sum()
    }

    /// Whether the answer of a node counts, if these others have answered. Both are bits.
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
    /// Leaderless: whether each read asks a copy that has the last acknowledged write.
    pub fn overlap(&self, structure: &Structure) -> bool {
        let least = |scope, need| {
            let keys = (0..structure.keys.max(1)).map(KeyId);
            let at = |key| structure.replicas().map(move |node| (key, node));
            let needs = keys.flat_map(at);
            let needs =
                needs.map(|(key, node)| Quorum::new(scope, need, key, node, structure).need());
            needs.min().unwrap_or(need)
        };
        let (written, read) = (self.write_quorum, self.read_quorum);
        let each = written == QuorumScope::EachRegion && read != QuorumScope::All
            || read == QuorumScope::EachRegion && written != QuorumScope::All;
        each || least(written, self.w) + least(read, self.r) > structure.copies
    }
}

/// Leaderless: what a read does about copies that lack what it found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Repair {
    /// Nothing.
    Off,
    /// It answers, and then sends them what they lack.
    Background,
    /// The copies that it heard from have it before the read answers (Cassandra).
    Contacted,
    /// W copies have it before the read answers.
    WriteBack,
}
