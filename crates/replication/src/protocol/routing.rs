//! Decides which replica gets a client's operation.

use crate::primitives::ids::{ClientId, KeyId, NodeId, OpId, PartitionId, Place, RegionId};
use crate::primitives::rng::{ClientChoice, Draw, DrawAddress, Rng};
use crate::protocol::Lag;
use crate::protocol::defect::{self, Defect};
use crate::scenario::{
    Act, ClientOperation, Coordinator, ProtocolKind, ReadPolicy, Settings, Structure, WritePolicy,
};

/// What a client knows that matters for routing.
#[derive(Clone, Copy, Debug)]
pub struct Knows<'a> {
    /// The client.
    pub client: ClientId,
    /// The leader of the partition, as far as it has heard.
    pub leader: NodeId,
    /// The replica that it sticks to.
    pub sticky: NodeId,
    /// Replicas that did not answer, as bits.
    pub silent: u16,
    /// How long ago it last wrote, in microseconds.
    pub since_write_us: Option<u64>,
    /// Lag budget: the lag in this partition that each replica last reported.
    pub lags: &'a [Option<Lag>],
    /// Lag budget: replicas that lag too far behind to be read at all, as bits.
    pub evicted: u16,
}

/// The replica that gets the part of an operation for one partition, and whether only a leader may answer it. `key`
/// is the first key of that part.
pub fn target(
    op: OpId,
    act: Act,
    part: (PartitionId, KeyId),
    knows: Knows<'_>,
    structure: &Structure,
    settings: &Settings,
    rng: &mut Rng,
) -> (NodeId, bool) {
    let routed = (act, settings.reads);
    target_under(op, routed, part, knows, structure, settings, rng)
}

/// As [`target`], for a read that may have a policy of its own.
pub(crate) fn target_under(
    op: OpId,
    (act, reads): (Act, ReadPolicy),
    (partition, key): (PartitionId, KeyId),
    knows: Knows<'_>,
    structure: &Structure,
    settings: &Settings,
    rng: &mut Rng,
) -> (NodeId, bool) {
    if let Some(proxy) = structure.proxy() {
        return (proxy, false);
    }
    let silent = avoided(knows.silent, structure);
    let knows = Knows { silent, ..knows };
    let writes = matches!(act.deed, ClientOperation::Write(..));
    match structure.kind {
        ProtocolKind::SingleLeader if writes => return (knows.leader, true),
        ProtocolKind::MultiLeader if writes || reads == ReadPolicy::Leader => {
            let own = structure.region_of(Place::Client(knows.client));
            return (
                regional_leader(key, own, knows.silent, structure, settings),
                false,
            );
        }
        _ => {}
    }
    debug_assert!(
        structure.kind != ProtocolKind::Leaderless || structure.coordinator == Coordinator::Node,
        "without a proxy, a node coordinates"
    );
    // The draw does not depend on which replicas are silent. So one crash does not reroute all other reads.
    let address = DrawAddress::choice(ClientChoice::Target, op, partition);
    let mut any = || drawn(rng.draw(address), structure);
    let one_leader = structure.kind == ProtocolKind::SingleLeader;
    let to_leader = (knows.leader, true);
    match reads {
        ReadPolicy::Leader if one_leader => to_leader,
        ReadPolicy::LeaderAfterWrite { window_us }
            if one_leader && knows.since_write_us.is_some_and(|us| us < window_us) =>
        {
            to_leader
        }
        ReadPolicy::LagBudget { .. } if one_leader => {
            let path = &settings.paths[usize::from(act.path)];
            let within = |node: NodeId| {
                let bit = node.bit();
                let reported = knows.lags[usize::from(node.0)];
                (knows.silent | knows.evicted) & bit == 0
                    && path.max_us != Some(0)
                    && reported.is_some_and(|lag| {
                        path.max_us.is_none_or(|max| lag.us <= max)
                            && path.max_entries.is_none_or(|max| lag.entries <= max)
                    })
            };
            let drawn = any();
            let ignores = defect::is(structure, Defect::BudgetIgnored);
            let found = around(drawn, structure).find(|node| within(*node) || ignores);
            found.map_or(to_leader, |node| (node, false))
        }
        ReadPolicy::Sticky if defect::is(structure, Defect::StickyWanders) => (any(), false),
        ReadPolicy::Sticky => (knows.sticky, false),
        ReadPolicy::Nearest => (
            nearest(rng.draw(address), knows, structure, settings),
            false,
        ),
        _ => (next_answering(any(), knows.silent, structure), false),
    }
}

/// Many leaders: the leader that gets a key's writes from clients of the region `own`, if those in `silent` don't answer.
pub(crate) fn regional_leader(
    key: KeyId,
    own: RegionId,
    silent: u16,
    structure: &Structure,
    settings: &Settings,
) -> NodeId {
    let first = match &settings.writes {
        WritePolicy::Local => own,
        WritePolicy::Home { homes } => homes.get(usize::from(key.0)).copied().unwrap_or(own),
    };
    let regions = (0..structure.regions).map(|i| RegionId((first.0 + i) % structure.regions));
    let mut leaders = regions.map(|region| structure.leader_of(region));
    let answering = leaders.find(|leader| silent & leader.bit() == 0);
    answering.unwrap_or(structure.leader_of(first))
}

/// The replicas that a client leaves alone, as bits: those that are silent. With many leaders, also the followers of a
/// silent leader, because they get no more writes. So its clients read in another region, as they write there.
pub fn avoided(silent: u16, structure: &Structure) -> u16 {
    if structure.kind != ProtocolKind::MultiLeader || structure.has_one_log() {
        return silent;
    }
    let leader = |node| structure.leader_of(structure.region_of(Place::Node(node)));
    let follows = structure
        .replicas()
        .filter(|node| silent & (1 << leader(*node).0) != 0);
    let avoided = follows.fold(silent, |bits, node| bits | node.bit());
    let answers = |bits: u16| structure.replicas().any(|node| bits & node.bit() == 0);
    // Old data is better than no answer.
    if answers(avoided) { avoided } else { silent }
}

/// The nearest replica that is not known to be silent. Among equals, each is equally likely.
fn nearest(draw: Draw, knows: Knows<'_>, structure: &Structure, settings: &Settings) -> NodeId {
    let own = structure.region_of(Place::Client(knows.client));
    let distance = |node: &NodeId| distance(*node, own, knows.silent, structure, settings);
    let least = structure.replicas().map(|node| distance(&node)).min();
    let near = || {
        structure
            .replicas()
            .filter(|node| Some(distance(node)) == least)
    };
    // If the replica that any read would go to is near, it stays. So runs with other settings remain comparable.
    let any = drawn(draw, structure);
    let other = || near().nth((draw.uniform() * near().count() as f64) as usize);
    near()
        .find(|node| *node == any)
        .or_else(other)
        .unwrap_or(any)
}

/// Any replica.
fn drawn(draw: Draw, structure: &Structure) -> NodeId {
    NodeId(draw.pick(usize::from(structure.nodes)) as u8)
}

/// How far a replica is from a region. Silent replicas are farther than all others.
fn distance(
    node: NodeId,
    own: RegionId,
    silent: u16,
    structure: &Structure,
    settings: &Settings,
) -> (bool, u64) {
    let there = structure.region_of(Place::Node(node));
    let distance_us = settings.network.distance_us(own, there, structure.regions);
    (silent & node.bit() != 0, distance_us)
}

/// No leader: the nodes that may coordinate a request from the region `own`, if those in `silent` don't answer.
pub fn coordinators(
    own: RegionId,
    silent: u16,
    structure: &Structure,
    settings: &Settings,
) -> Vec<NodeId> {
    if let Some(proxy) = structure.proxy() {
        return vec![proxy];
    }
    let distance = |node: &NodeId| distance(*node, own, silent, structure, settings);
    let least = structure.replicas().map(|node| distance(&node)).min();
    let is_asked = |node: &NodeId| match settings.reads {
        // Clients of Cassandra only leave their region if nobody answers there.
        ReadPolicy::Nearest => Some(distance(node)) == least,
        _ => true,
    };
    structure.replicas().filter(is_asked).collect()
}

/// The first replica from `from` on, around the circle, that is not known to be silent; `from` itself if all are.
pub(crate) fn next_answering(from: NodeId, silent: u16, structure: &Structure) -> NodeId {
    around(from, structure)
        .find(|node| silent & node.bit() == 0)
        .unwrap_or(from)
}

/// All replicas, from `from` on, around the circle.
fn around(from: NodeId, structure: &Structure) -> impl Iterator<Item = NodeId> {
    let nodes = structure.nodes;
    debug_assert!(from.0 < nodes, "only replicas are on the circle");
    (0..nodes).map(move |i| NodeId((from.0 + i) % nodes))
}
