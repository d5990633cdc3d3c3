//! The lanes of a space-time diagram: their order and names, and the lane on which a place or a record is drawn.
//!
//! A [`Place`] is a client or a node. Each has a lane of its own, except that all failover managers share one.

use narration::Wording;
use replication::primitives::ids::{NodeId, Place, RegionId};
use replication::primitives::ordered::sort_by_key;
use replication::trace::{Kind, Record};
use run_index::Moment;
use text::tr;

/// The groups of lanes, from the top down.
enum Group {
    UpperClients,
    Proxy,
    Nodes,
    LowerClients,
}

/// Whether a place is one of several managers that share a lane. They don't if vector clocks are shown, in which each has a
/// counter.
pub(super) fn shares_lane(moment: &Moment<'_>, place: Place) -> bool {
    matches!(place, Place::Node(node) if moment.structure.is_manager(node))
        && moment.structure.managers > 1
        && !moment.run.scenario().shows_clocks()
}

/// Returns the place on whose lane a place is drawn.
pub(super) fn lane_of(moment: &Moment<'_>, place: Place) -> Place {
    if shares_lane(moment, place) {
        // The IDs of the managers follow those of the replicas, so this is the first manager.
        Place::Node(NodeId(moment.structure.nodes))
    } else {
        place
    }
}

pub(super) fn lane_name<'a>(moment: &Moment<'a>, place: Place) -> &'a str {
    if shares_lane(moment, place) {
        tr!(context: "a lane of a diagram", "managers")
    } else {
        moment.place_name(place)
    }
}

/// Returns all places from the top down. The nodes are in the middle, and the clients on both sides of them, so that few arrows
/// cross a client's lane. Clients that share a proxy or hand work to each other stay together.
pub(super) fn lane_order(moment: &Moment<'_>) -> Vec<Place> {
    let (scenario, proxy) = (moment.run.scenario(), moment.structure.proxy());
    let clients = (moment.clients().iter()).map(|client| Place::Client(client.id));
    let nodes = scenario.real_nodes().map(Place::Node);
    let mut places = Vec::from_iter(clients.clone().chain(nodes));
    let region = |place| region_of(moment, place).map_or(0, |region| u64::from(region.0));
    let first_region = clients.clone().map(region).min();
    let are_in_one_region = clients.map(region).max() == first_region;
    let has_proxy = proxy.is_some_and(|proxy| places.contains(&Place::Node(proxy)));
    // Named regions take precedence: there, clients that hand over work may be apart.
    let has_handovers =
        !scenario.handovers().is_empty() && named_region(moment, places[0]).is_none();
    let are_all_clients_above = scenario.shows_clocks() || has_proxy || has_handovers;
    let upper_count = (scenario.clients.len() / 2).max(1);
    sort_by_key(&mut places, |&place| {
        // Within a group, lanes are ordered by region, and then by ID, which fits in the lowest byte.
        let rank = |id: u8| region(place) << 8 | u64::from(id);
        let (group, rank) = match place {
            Place::Client(client) => {
                let is_upper = if are_in_one_region {
                    usize::from(client.0) < upper_count
                } else {
                    Some(region(place)) == first_region
                };
                if is_upper || are_all_clients_above {
                    (Group::UpperClients, rank(client.0))
                } else {
                    (Group::LowerClients, rank(client.0))
                }
            }
            Place::Node(node) if Some(node) == proxy => (Group::Proxy, 0),
            Place::Node(_) if shares_lane(moment, place) => (Group::Nodes, u64::MAX),
            Place::Node(node) => (Group::Nodes, rank(node.0)),
        };
        (group as u64, rank)
    });
    places
}

fn region_of(moment: &Moment<'_>, place: Place) -> Option<RegionId> {
    let (regions, id) = match place {
        Place::Client(client) => (&moment.structure.region_by_client[..], client.0),
        Place::Node(node) => (&moment.structure.region_by_node[..], node.0),
    };
    regions.get(usize::from(id)).copied()
}

/// Returns a place's region and its name. `None` if there is only one region, or if the regions only repeat the replicas.
pub(super) fn named_region<'a>(moment: &Moment<'a>, place: Place) -> Option<(RegionId, &'a str)> {
    let (regions, region) = (&moment.names.regions, region_of(moment, place)?);
    let has_region_per_replica =
        moment.is_multi_leader() && regions.len() >= moment.structure.nodes.into();
    let repeat_replicas =
        has_region_per_replica || regions.iter().all(|name| moment.names.nodes.contains(name));
    let name = regions.get(usize::from(region.0))?;
    (regions.len() > 1 && !repeat_replicas && !shares_lane(moment, place))
        .then(|| (region, text::language::tr_name(name)))
}

/// Returns where a record happened, or `None` if that is no single place.
pub(super) fn place_of(moment: &Moment<'_>, record: &Record) -> Option<Place> {
    match record.kind {
        Kind::Sent { from, .. } => Some(from),
        Kind::Delivered | Kind::Undelivered => {
            let (_, message) = moment.message(record.cause?)?;
            Some(message.to)
        }
        Kind::Lost { .. } | Kind::Dropped | Kind::Delayed { .. } => {
            let (_, message) = moment.message(record.cause?)?;
            Some(message.from)
        }
        Kind::Acknowledged { node, op, .. } => Some(moment.run.scenario().place_of(node, op)),
        Kind::Appended { node, .. }
        | Kind::Persisted { node, .. }
        | Kind::Applied { node, .. }
        | Kind::Committed { node, .. }
        | Kind::Discarded { node, .. }
        | Kind::Stored { node, .. }
        | Kind::Served { node, .. }
        | Kind::FellBack { node, .. }
        | Kind::InSync { node, .. }
        | Kind::Promoted { node, .. }
        | Kind::SteppedDown { node, .. }
        | Kind::Serving { node, .. }
        | Kind::LeaseLost { node, .. }
        | Kind::Installed { node, .. }
        | Kind::Stopped { node, .. }
        | Kind::Evaluated { node, .. }
        | Kind::HintKept { node, .. }
        | Kind::HintGone { node, .. }
        | Kind::Recognised { node, .. }
        | Kind::TombstoneGone { node, .. }
        | Kind::Conflict { node, .. }
        | Kind::Crashed { node, .. }
        | Kind::Paused { node }
        | Kind::Skewed { node, .. }
        | Kind::Restored { node, .. }
        | Kind::Ordered { node, .. }
        | Kind::Restarted { node } => Some(Place::Node(node)),
        ref other => other.client().map(Place::Client),
    }
}
