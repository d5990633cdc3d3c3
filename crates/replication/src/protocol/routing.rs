//! Client-side routing: which replica gets an operation.
//!
//! A replica is *silent* if it has failed to answer this client. Sets of replicas are bitmasks, by node id.
//! Under the *lag budget* policy, a read belongs to a *read path*: a named class of reads, with the lag that it tolerates.

use crate::primitives::ids::{ClientId, KeyId, NodeId, OpId, PartitionId, Place, RegionId};
use crate::primitives::rng::{ClientChoice, Draw, DrawAddress, Rng};
use crate::protocol::Lag;
use crate::protocol::defect::{self, Defect};
use crate::scenario::{
    Act, ClientOperation, Coordinator, ProtocolKind, ReadPolicy, Settings, Structure, WritePolicy,
};

/// The part of a client's state that routing depends on.
#[derive(Clone, Copy, Debug)]
pub struct RoutingState<'a> {
    /// The client.
    pub client: ClientId,
    /// The last known leader of the partition.
    pub leader: NodeId,
    /// The replica for sticky reads.
    pub sticky: NodeId,
    /// Replicas that did not answer, as a bitmask.
    pub silent: u16,
    /// The time since the client's last write, in microseconds.
    pub since_write_us: Option<u64>,
    /// Lag budget: the lag in this partition that each replica last reported.
    pub lags: &'a [Option<Lag>],
    /// Lag budget: replicas that lag too far behind to be read at all, as a bitmask.
    pub evicted: u16,
}

/// Returns `(replica, by_leader)`: where to send the part of an operation that concerns one partition, and whether only a
/// leader may answer it. `act` is what the client asks for, `reads` its read policy, and `key` the first key of that part.
pub(crate) fn target(
    op: OpId,
    (act, reads): (Act, ReadPolicy),
    (partition, key): (PartitionId, KeyId),
    state: RoutingState<'_>,
    structure: &Structure,
    settings: &Settings,
    rng: &mut Rng,
) -> (NodeId, bool) {
    if let Some(proxy) = structure.proxy() {
        return (proxy, false);
    }
    let silent = avoided(state.silent, structure);
    let state = RoutingState { silent, ..state };
    let is_write = matches!(act.operation, ClientOperation::Write(..));
    match structure.kind {
        ProtocolKind::SingleLeader if is_write => return (state.leader, true),
        ProtocolKind::MultiLeader if is_write || reads == ReadPolicy::Leader => {
            let region = structure.region_of(Place::Client(state.client));
            let leader = regional_leader(key, region, silent, structure, settings);
            return (leader, false);
        }
        _ => {}
    }
    debug_assert!(
        structure.kind != ProtocolKind::Leaderless || structure.coordinator == Coordinator::Node,
        "without a proxy, a node coordinates"
    );
    // The same `address` always gives the same random draw. It does not depend on which replicas are silent, so one crash does
    // not reroute all other reads.
    let address = DrawAddress::choice(ClientChoice::Target, op, partition);
    let mut random = || random_replica(rng.draw(address), structure);
    let is_single_leader = structure.kind == ProtocolKind::SingleLeader;
    let to_leader = (state.leader, true);
    match reads {
        ReadPolicy::Leader if is_single_leader => to_leader,
        ReadPolicy::LeaderAfterWrite { window_us }
            if is_single_leader && state.since_write_us.is_some_and(|us| us < window_us) =>
        {
            to_leader
        }
        ReadPolicy::LagBudget { .. } if is_single_leader => {
            let path = &settings.paths[usize::from(act.path)];
            let is_within_budget = |node: NodeId| {
                let is_usable = (state.silent | state.evicted) & node.bit() == 0;
                let is_leader_only = path.max_us == Some(0);
                let reported = state.lags[usize::from(node.0)];
                is_usable
                    && !is_leader_only
                    && reported.is_some_and(|lag| {
                        path.max_us.is_none_or(|max| lag.us <= max)
                            && path.max_entries.is_none_or(|max| lag.entries <= max)
                    })
            };
            // A `Defect` is a bug that only tests inject.
            let ignores_budget = defect::is_active(structure, Defect::BudgetIgnored);
            let found = ring_from(random(), structure)
                .find(|node| is_within_budget(*node) || ignores_budget);
            found.map_or(to_leader, |node| (node, false))
        }
        ReadPolicy::Sticky if defect::is_active(structure, Defect::StickyWanders) => {
            (random(), false)
        }
        ReadPolicy::Sticky => (state.sticky, false),
        ReadPolicy::Nearest => (
            nearest(rng.draw(address), state, structure, settings),
            false,
        ),
        _ => (next_answering(random(), state.silent, structure), false),
    }
}

/// Many leaders: the leader that gets a key's writes from clients in `client_region`, skipping those in `silent`.
pub(crate) fn regional_leader(
    key: KeyId,
    client_region: RegionId,
    silent: u16,
    structure: &Structure,
    settings: &Settings,
) -> NodeId {
    let preferred = match &settings.writes {
        WritePolicy::Local => client_region,
        WritePolicy::Home { homes } => *homes.get(usize::from(key.0)).unwrap_or(&client_region),
    };
    let regions = (0..structure.regions).map(|i| RegionId((preferred.0 + i) % structure.regions));
    let mut leaders = regions.map(|region| structure.leader_of(region));
    let answering = leaders.find(|leader| silent & leader.bit() == 0);
    answering.unwrap_or(structure.leader_of(preferred))
}

/// The replicas that a client avoids: the silent ones. With many leaders, also the followers of a silent leader, because they get
/// no more writes. So its clients read in another region, as they write there.
pub fn avoided(silent: u16, structure: &Structure) -> u16 {
    // If many leaders share one log, a follower does not depend on its own region's leader.
    if structure.kind != ProtocolKind::MultiLeader || structure.has_one_log() {
        return silent;
    }
    let leader = |node| structure.leader_of(structure.region_of(Place::Node(node)));
    let orphaned = structure
        .replicas()
        .filter(|node| silent & leader(*node).bit() != 0);
    let avoided = orphaned.fold(silent, |bits, node| bits | node.bit());
    let leaves_a_replica = |bits: u16| structure.replicas().any(|node| bits & node.bit() == 0);
    // Old data is better than no answer.
    if leaves_a_replica(avoided) {
        avoided
    } else {
        silent
    }
}

/// The nearest replica that is not known to be silent. Among equals, each is equally likely.
fn nearest(
    draw: Draw,
    state: RoutingState<'_>,
    structure: &Structure,
    settings: &Settings,
) -> NodeId {
    let client_region = structure.region_of(Place::Client(state.client));
    let distance =
        |node: &NodeId| distance(*node, client_region, state.silent, structure, settings);
    let min_distance = structure.replicas().map(|node| distance(&node)).min();
    let nearby = || {
        structure
            .replicas()
            .filter(|node| Some(distance(node)) == min_distance)
    };
    // Prefers the replica that a random read would go to, so that runs with other settings remain comparable.
    let random = random_replica(draw, structure);
    let random_nearby = || nearby().nth((draw.uniform() * nearby().count() as f64) as usize);
    nearby()
        .find(|node| *node == random)
        .or_else(random_nearby)
        .unwrap_or(random)
}

fn random_replica(draw: Draw, structure: &Structure) -> NodeId {
    NodeId(draw.pick(usize::from(structure.nodes)) as u8)
}

/// How far a replica is from a region. Silent replicas are farther than all others.
fn distance(
    node: NodeId,
    client_region: RegionId,
    silent: u16,
    structure: &Structure,
    settings: &Settings,
) -> (bool, u64) {
    let node_region = structure.region_of(Place::Node(node));
    let distance_us = settings
        .network
        .distance_us(client_region, node_region, structure.regions);
    (silent & node.bit() != 0, distance_us)
}

/// No leader: the nodes that may coordinate a request from `client_region`, if those in `silent` don't answer.
pub fn coordinators(
    client_region: RegionId,
    silent: u16,
    structure: &Structure,
    settings: &Settings,
) -> Vec<NodeId> {
    if let Some(proxy) = structure.proxy() {
        return vec![proxy];
    }
    let distance = |node: &NodeId| distance(*node, client_region, silent, structure, settings);
    let min_distance = structure.replicas().map(|node| distance(&node)).min();
    let is_eligible = |node: &NodeId| match settings.reads {
        // Clients of Cassandra only leave their region if nobody answers there.
        ReadPolicy::Nearest => Some(distance(node)) == min_distance,
        _ => true,
    };
    structure.replicas().filter(is_eligible).collect()
}

/// The first replica in ring order from `from` that is not known to be silent; `from` itself if all are.
pub(crate) fn next_answering(from: NodeId, silent: u16, structure: &Structure) -> NodeId {
    ring_from(from, structure)
        .find(|node| silent & node.bit() == 0)
        .unwrap_or(from)
}

/// All replicas in ring order, starting at `from`.
fn ring_from(from: NodeId, structure: &Structure) -> impl Iterator<Item = NodeId> {
    let nodes = structure.nodes;
    debug_assert!(from.0 < nodes, "only replicas are on the circle");
    (0..nodes).map(move |i| NodeId((from.0 + i) % nodes))
}
