//! The links that each kind of replication always has a wire for, even if no message is in flight.
//!
//! A *wire* is the line that the picture draws between two places (nodes or clients).

use replication::primitives::ids::{NodeId, Place, RegionId};
use replication::scenario::Topology;
use run_index::Moment;

use crate::stage::context::Context;

/// The links of the scenario's kind of replication, in no particular order or direction.
pub(super) fn links(context: &Context<'_>) -> Vec<(Place, Place)> {
    let moment = context.moment;
    if moment.run.scenario().is_chain() {
        chain_links(moment)
    } else if moment.is_multi_leader() {
        multi_leader_links(moment)
    } else if !moment.is_leaderless() {
        let leaders = moment.partitions().filter_map(|id| moment.leader(id));
        hub_links(moment, &Vec::from_iter(leaders.map(|(leader, _)| leader)))
    } else if context.layout.spec.extra_nodes > 0 {
        // In a leaderless system, the extra node is the proxy.
        hub_links(moment, moment.structure.proxy().as_slice())
    } else {
        direct_links(moment)
    }
}

/// From each member of a chain to the next, towards the tail. Empty if the replicas form no chain.
pub(super) fn chain_links(moment: &Moment<'_>) -> Vec<(Place, Place)> {
    let members = moment.chain(moment.happened).unwrap_or_default();
    let link = |&[from, to]: &[NodeId; 2]| (Place::Node(from), Place::Node(to));
    members.array_windows().map(link).collect()
}

/// Between the leaders as the topology says, and from each leader to the followers and clients of its region.
fn multi_leader_links(moment: &Moment<'_>) -> Vec<(Place, Place)> {
    let structure = moment.structure;
    let leaders = structure.replicas().filter(|node| moment.is_leader(*node));
    let leaders: Vec<Place> = leaders.map(Place::Node).collect();
    let mut links = Vec::new();
    for (i, &leader) in leaders.iter().enumerate() {
        let next = (i + 1) % leaders.len();
        // Each pair appears once. The first leader is the centre of a star.
        let peers = match structure.topology {
            Topology::AllToAll => &leaders[i + 1..],
            Topology::Ring => &leaders[next..=next],
            Topology::Star if i == 0 => &leaders[1..],
            Topology::Star => &[],
        };
        let is_local = |other: &Place| structure.region_of(*other) == structure.region_of(leader);
        let locals = replicas(moment).chain(clients(moment)).filter(is_local);
        let others = peers.iter().copied().chain(locals);
        links.extend(
            others
                .filter(|other| *other != leader)
                .map(|other| (leader, other)),
        );
    }
    links
}

/// From each hub, which is a leader or a proxy, to all other replicas, clients and failover managers.
fn hub_links(moment: &Moment<'_>, hubs: &[NodeId]) -> Vec<(Place, Place)> {
    let mut links = Vec::new();
    for hub in hubs.iter().copied().map(Place::Node) {
        let managers = moment.structure.managers().map(Place::Node);
        let others = replicas(moment).chain(clients(moment)).chain(managers);
        links.extend(
            others
                .filter(|other| *other != hub)
                .map(|other| (hub, other)),
        );
    }
    links
}

/// Without a leader or a drawn proxy, everybody may ask every replica. Only the first client of each region always has
/// these wires, or they would be a mesh.
fn direct_links(moment: &Moment<'_>) -> Vec<(Place, Place)> {
    let structure = moment.structure;
    let mut links = Vec::new();
    for client in clients(moment) {
        let is_local = |other: &Place| structure.region_of(*other) == structure.region_of(client);
        let is_first_in_region = clients(moment).find(is_local) == Some(client);
        if is_first_in_region {
            let local_replicas = replicas(moment).filter(is_local);
            links.extend(local_replicas.map(|replica| (replica, client)));
        }
    }
    // One wire stands for all links between two regions: from the last node of one to the first node of the next.
    for region in 1..structure.regions {
        // Nodes are numbered region by region, and `leader_of` is a region's first node, even if nobody leads.
        let first = structure.leader_of(RegionId(region));
        links.push((Place::Node(NodeId(first.0 - 1)), Place::Node(first)));
    }
    links
}

fn replicas(moment: &Moment<'_>) -> impl Iterator<Item = Place> {
    moment.structure.replicas().map(Place::Node)
}

fn clients(moment: &Moment<'_>) -> impl Iterator<Item = Place> {
    moment
        .clients()
        .iter()
        .map(|client| Place::Client(client.id))
}
