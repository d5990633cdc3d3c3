//! Reads regions, names the nodes, and resolves names to places (network endpoints: nodes and clients) and to targets of
//! interventions.
//!
//! `refuse` makes the error for a wrong value. Its text gives the reason, and after a semicolon what is allowed instead.

use serde_json::Value as Json;

use super::reader::{Input, Object};
use crate::primitives::ids::{ClientId, NodeId, Place, RegionId};
use crate::scenario::error::{ReadResult, ScenarioError};
use crate::scenario::fields::{self, objects};
use crate::scenario::limits;
use crate::scenario::{Names, ProtocolKind, Structure, Target, Targets};

/// The names of the regions, and the region of each replica. Both are empty if a scenario has no regions.
#[derive(Default)]
pub(crate) struct Regions {
    pub names: Vec<String>,
    pub by_replica: Vec<RegionId>,
}

/// Reads the regions.
pub(crate) fn regions(root: &Object<'_>) -> ReadResult<Regions> {
    let mut regions = Regions::default();
    let Some(input) = root.optional("regions") else {
        return Ok(regions);
    };
    for (number, input) in input.list(limits::REGIONS, "regions")?.iter().enumerate() {
        let region = input.object(objects::REGION)?;
        let name = region.field("name").name()?;
        if regions.names.iter().any(|other| other == name) {
            let allowed = "another region has this name; a name of its own";
            return Err(region.field("name").refuse(allowed));
        }
        regions.names.push(name.to_owned());
        let default_nodes = 1;
        let nodes = region.uint_or("nodes", default_nodes, limits::NODES)?;
        regions
            .by_replica
            .extend((0..nodes).map(|_| RegionId(number as u8)));
    }
    let (nodes, most) = (regions.by_replica.len() as u64, *limits::NODES.end());
    if nodes > most {
        let message = format!("{nodes} nodes are not allowed: at most {most} in all regions");
        return Err(ScenarioError::new(input.pointer, message));
    }
    Ok(regions)
}

/// Reads the name of a region.
pub(crate) fn region(input: &Input<'_>, regions: &[String]) -> ReadResult<RegionId> {
    match input.position_in(regions) {
        Some(index) => Ok(RegionId(index as u8)),
        None if regions.is_empty() => {
            Err(input.refuse("it needs regions, and the scenario has none"))
        }
        None => Err(input.refuse(regions.join(", "))),
    }
}

/// The names of all nodes. With one leader, the first leader is "L", and the others are "F1" and "F2". Without a
/// leader, they are "A", "B" and "C". With many leaders, a leader has the name of its region, and its followers are
/// called "us-east 1" and so on. The document may have other names for the replicas.
pub(crate) fn node_names(
    document: &Json,
    structure: &Structure,
    regions: &[String],
) -> Vec<String> {
    let name = |NodeId(node): NodeId| match structure.kind {
        ProtocolKind::SingleLeader if node == 0 => "L".to_owned(),
        ProtocolKind::SingleLeader => format!("F{node}"),
        ProtocolKind::Leaderless => char::from(b'A' + node).to_string(),
        ProtocolKind::MultiLeader => {
            let region = structure.region_of(Place::Node(NodeId(node)));
            let name = &regions[usize::from(region.0)];
            match node - structure.leader_of(region).0 {
                0 => name.clone(),
                follower => format!("{name} {follower}"),
            }
        }
    };
    // If clients coordinate their own requests, the proxy is only internal, and gets no name here.
    let has_proxy = structure.proxy().is_some() && !fields::clients_coordinate(document);
    let proxy = has_proxy.then(|| "proxy".to_owned());
    let managers = (1..=structure.managers).map(|number| match number {
        1 => "manager".to_owned(),
        number => format!("manager {number}"),
    });
    let replicas = structure.replicas().map(name);
    let mut names: Vec<String> = replicas.chain(proxy).chain(managers).collect();
    apply_custom_names(document, &mut names[..usize::from(structure.nodes)]);
    names
}

/// Replaces the default `names` of the replicas by those of `/protocol/names`. A replica beyond that list keeps its default name if
/// that is free, and otherwise gets the next free one.
pub(crate) fn apply_custom_names(document: &Json, names: &mut [String]) {
    let custom = fields::NAMES.raw_value(document).and_then(Json::as_array);
    let Some(custom) = custom else { return };
    let mut taken: Vec<String> = (custom.iter())
        .filter_map(|name| Some(name.as_str()?.to_owned()))
        .collect();
    for (node, usual) in names.iter().enumerate().skip(taken.len()) {
        // The default name of the node `further` places on, or for many leaders the default name with that suffix.
        let candidate = |further: usize| match (fields::KIND.get(document), further) {
            (_, 0) => usual.clone(),
            (ProtocolKind::SingleLeader, _) => format!("F{}", node + further),
            (ProtocolKind::Leaderless, _) => char::from(b'A' + (node + further) as u8).to_string(),
            (ProtocolKind::MultiLeader, _) => format!("{usual}.{further}"),
        };
        let free = (0..=taken.len())
            .map(candidate)
            .find(|name| !taken.contains(name));
        taken.extend(free);
    }
    for (name, new_name) in names.iter_mut().zip(taken) {
        *name = new_name;
    }
}

/// Refuses names that could mean two places. Without regions, such a name is only refused if a script uses it: see
/// [`targets`].
pub(crate) fn check_names(
    root: &Object<'_>,
    structure: &Structure,
    names: &Names,
) -> ReadResult<()> {
    let reserved = |name: &str| match name {
        "leader" | "all" => Some("it has a meaning of its own in scripts; another name"),
        _ => None,
    };
    // The field `name` of entry `i` in a top-level list, to point an error at. The length limit is just large enough for any.
    let name_field = |list: &str, i: usize| {
        let entries = root.field(list).list(0..=limits::STEPS, list)?;
        Ok(entries[i].any_object("an object")?.field("name"))
    };
    for (number, region) in names.regions.iter().enumerate() {
        // With many leaders, a region's leader is named after the region, so that is no clash.
        let region_leader = (structure.kind == ProtocolKind::MultiLeader)
            .then(|| structure.leader_of(RegionId(number as u8)));
        let nodes = (0..).map(NodeId).zip(&names.nodes);
        let mut others = nodes.filter(|(node, _)| Some(*node) != region_leader);
        let is_node_name = others.any(|(_, name)| name == region);
        let problem = is_node_name.then_some("a node has this name; another one");
        if let Some(problem) = problem.or(reserved(region)) {
            return Err(name_field("regions", number)?.refuse(problem));
        }
    }
    if names.regions.is_empty() {
        return Ok(());
    }
    for (number, client) in names.clients.iter().enumerate() {
        let problem = if names.regions.contains(client) {
            Some("a region has this name; another one")
        } else if names.nodes.contains(client) {
            Some("a node has this name; another one")
        } else {
            reserved(client)
        };
        if let Some(problem) = problem {
            return Err(name_field("clients", number)?.refuse(problem));
        }
    }
    Ok(())
}

/// Reads which node an intervention hits: the name of a node, or "leader". With `replicas_only`, a proxy or manager is refused.
pub(crate) fn target(
    input: &Input<'_>,
    structure: &Structure,
    names: &Names,
    replicas_only: bool,
) -> ReadResult<Target> {
    let nodes = if replicas_only {
        &names.nodes[..usize::from(structure.nodes)]
    } else {
        &names.nodes[..]
    };
    let leader = (structure.kind == ProtocolKind::SingleLeader).then_some("leader");
    if leader.is_some() && input.as_str() == leader {
        return Ok(Target::Leader);
    }
    let node = input.position_in(nodes);
    node.map(|node| Target::Node(NodeId(node as u8)))
        .ok_or_else(|| {
            let nodes = nodes.iter().map(String::as_str);
            let allowed: Vec<&str> = leader.into_iter().chain(nodes).collect();
            input.refuse(allowed.join(", "))
        })
}

/// Reads the name of a client.
pub(super) fn client(input: &Input<'_>, names: &Names) -> ReadResult<ClientId> {
    match input.position_in(&names.clients) {
        Some(index) => Ok(ClientId(index as u8)),
        None => Err(input.refuse(names.clients.join(", "))),
    }
}

/// Reads one place: the name of a node or a client.
pub(crate) fn place(input: &Input<'_>, names: &Names) -> ReadResult<Place> {
    let node = input.position_in(&names.nodes);
    match (node, input.position_in(&names.clients)) {
        (Some(node), None) => Ok(Place::Node(NodeId(node as u8))),
        (None, Some(client)) => Ok(Place::Client(ClientId(client as u8))),
        (Some(_), Some(_)) => {
            Err(input.refuse("a client has this name too; another name for the client"))
        }
        (None, None) => {
            let all = names.nodes.iter().chain(&names.clients);
            let allowed: Vec<&str> = all.map(String::as_str).collect();
            Err(input.refuse(allowed.join(", ")))
        }
    }
}

/// Reads the places at the ends of links: the name of a node, a client or a region (all that is in it),
/// "leader", or a list of those.
pub(crate) fn targets(
    input: &Input<'_>,
    structure: &Structure,
    names: &Names,
) -> ReadResult<Targets> {
    let mut targets = Targets::default();
    match input.json() {
        Some(Json::Array(_)) => {
            for input in input.list(1..=limits::PLACES, "places")? {
                add_target(&input, structure, names, &mut targets)?;
            }
        }
        _ => add_target(input, structure, names, &mut targets)?,
    }
    Ok(targets)
}

/// Resolves one name, and adds what it stands for to `targets`.
fn add_target(
    input: &Input<'_>,
    structure: &Structure,
    names: &Names,
    targets: &mut Targets,
) -> ReadResult<()> {
    let region = input.position_in(&names.regions);
    // With many leaders, a leader has the name of its region, and the name means the region.
    let node = match region {
        Some(_) => None,
        None => input.position_in(&names.nodes),
    };
    let client = input.position_in(&names.clients);
    let has_one_leader = structure.kind == ProtocolKind::SingleLeader;
    let is_leader = has_one_leader && input.as_str() == Some("leader");
    if client.is_some() && (node.is_some() || is_leader) {
        return Err(input.refuse("a client has this name too; another name for the client"));
    }
    if is_leader {
        targets.leader = true;
    } else if let Some(region) = region {
        let region = RegionId(region as u8);
        let members = named_places(names).filter(|place| structure.region_of(*place) == region);
        members.for_each(|place| targets.places.insert(place));
    } else if let Some(node) = node {
        targets.places.insert(Place::Node(NodeId(node as u8)));
    } else if let Some(client) = client {
        targets.places.insert(Place::Client(ClientId(client as u8)));
    } else {
        let mut allowed: Vec<&str> = has_one_leader.then_some("leader").into_iter().collect();
        let places = names.nodes.iter().chain(&names.clients);
        for name in places.chain(&names.regions) {
            if !allowed.contains(&name.as_str()) {
                allowed.push(name);
            }
        }
        return Err(input.refuse(format_args!("{}, or a list of these", allowed.join(", "))));
    }
    Ok(())
}

fn named_places(names: &Names) -> impl Iterator<Item = Place> + use<> {
    let nodes = (0..names.nodes.len()).map(|node| Place::Node(NodeId(node as u8)));
    let clients = (0..names.clients.len()).map(|client| Place::Client(ClientId(client as u8)));
    nodes.chain(clients)
}
