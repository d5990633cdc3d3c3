//! The part of a scenario that can't change within a run.
//!
//! Nodes are numbered from 0: first the replicas, then either a proxy, which coordinates leaderless requests, or the failover
//! managers. A prefix such as "One leader:" says which protocols use a field.

use super::{Conflicts, Coordinator, Promotion, Topology, Versions};
use crate::primitives::ids::{KeyId, NodeId, PartitionId, Place, RegionId};

/// What can't change during a run. A change to any of this starts a new run from 0.
#[derive(Clone, Debug, PartialEq)]
pub struct Structure {
    /// Which protocol.
    pub kind: ProtocolKind,
    /// How many replicas, the leaders included.
    pub nodes: u8,
    /// How many partitions there are. Always 1 unless the system has one leader.
    pub partitions: u8,
    /// The partition of each key.
    pub partition_by_key: Vec<PartitionId>,
    /// The region of each node: first the replicas, then the proxy or the managers.
    pub region_by_node: Vec<RegionId>,
    /// The region of each client.
    pub region_by_client: Vec<RegionId>,
    /// How many regions there are, at least 1.
    pub regions: u8,
    /// One leader: who promotes a follower.
    pub promotion: Promotion,
    /// How many failover managers there are; 0 unless managers promote.
    pub managers: u8,
    /// Leaderless: how many replicas hold a key. Otherwise as `nodes`.
    pub copies: u8,
    /// Leaderless: who coordinates.
    pub coordinator: Coordinator,
    /// Leaderless: how versions are told apart.
    pub versions: Versions,
    /// Many leaders: who sends to whom.
    pub topology: Topology,
    /// Many leaders: how conflicts between writes are resolved.
    pub conflicts: Conflicts,
    /// How many keys there are.
    pub keys: u8,
    /// A bug that a test injects into the protocol, to see that the consistency checks catch it.
    #[cfg(test)]
    pub(crate) defect: Option<crate::protocol::defect::Defect>,
}

impl Structure {
    /// Which partition a key belongs to.
    pub fn partition_of(&self, key: KeyId) -> PartitionId {
        self.partition_by_key[usize::from(key.0)]
    }

    /// The proxy's number, if there is one.
    pub fn proxy(&self) -> Option<NodeId> {
        let has_proxy =
            self.kind == ProtocolKind::Leaderless && self.coordinator == Coordinator::Proxy;
        has_proxy.then_some(NodeId(self.nodes))
    }

    /// The number of the failover manager, or of the first one, if there is any.
    pub(crate) fn manager(&self) -> Option<NodeId> {
        self.managers().next()
    }

    /// All failover managers.
    pub fn managers(&self) -> impl Iterator<Item = NodeId> + use<> {
        (self.nodes..self.nodes + self.managers).map(NodeId)
    }

    /// Whether a node is a failover manager.
    pub fn is_manager(&self, node: NodeId) -> bool {
        self.managers > 0 && node.0 >= self.nodes
    }

    /// Whether all replicas hold the same ordered log. They do with a single leader, and if many leaders refuse conflicting writes,
    /// because those agree on one order of all writes.
    pub fn has_one_log(&self) -> bool {
        self.kind == ProtocolKind::SingleLeader || self.conflicts == Conflicts::Refuse
    }

    /// The nodes that are not replicas: the proxy, or the managers.
    pub fn helper_nodes(&self) -> impl Iterator<Item = NodeId> + use<> {
        self.managers().chain(self.proxy())
    }

    /// All replicas, without a proxy or manager.
    pub fn replicas(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.nodes).map(NodeId)
    }

    /// More than half of all replicas.
    pub fn majority(&self) -> usize {
        usize::from(self.nodes) / 2 + 1
    }

    /// Leaderless: the replicas that hold a key. These are `copies` successive nodes on a ring, starting at the key's number.
    pub fn copies_of(&self, key: KeyId) -> impl Iterator<Item = NodeId> + use<> {
        let (first, nodes) = (key.0 % self.nodes, self.nodes);
        // The same as `node % nodes`, without a division for each copy.
        let on_ring = move |node| NodeId(if node < nodes { node } else { node - nodes });
        (first..first + self.copies).map(on_ring)
    }

    /// The region of a node or a client.
    pub fn region_of(&self, place: Place) -> RegionId {
        match place {
            Place::Node(node) => self.region_by_node[usize::from(node.0)],
            Place::Client(client) => self.region_by_client[usize::from(client.0)],
        }
    }

    /// Many leaders: the leader of a region, its first node.
    pub fn leader_of(&self, region: RegionId) -> NodeId {
        let first = self.region_by_node.iter().position(|&r| r == region);
        NodeId(first.unwrap_or(0) as u8)
    }
}

/// Which state machine the replicas are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProtocolKind {
    /// `"single_leader"`.
    SingleLeader,
    /// `"multi_leader"`.
    MultiLeader,
    /// `"leaderless"`.
    Leaderless,
}
