//! Reads where things are: regions, the names of places, and what an entry of the script hits.

use serde_json::Value as Json;

use super::pins;
use super::reader::{At, Object, Read, ScenarioError, listed};
use crate::primitives::ids::{ClientId, NodeId, Place, RegionId};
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
pub(crate) fn regions(root: &Object<'_>) -> Read<Regions> {
    let mut regions = Regions::default();
    let Some(at) = root.optional("regions") else {
        return Ok(regions);
    };
    for (number, at) in at.list(limits::REGIONS, "regions")?.iter().enumerate() {
        let region = at.object(objects::REGION)?;
        let name = region.at("name").name(limits::NAME_CHARS)?;
        if regions.names.iter().any(|other| other == name) {
            let allowed = "another region has this name; a name of its own";
            return Err(region.at("name").refuse(allowed));
        }
        regions.names.push(name.to_owned());
        let nodes = region.or("nodes", 1, |at| at.whole(limits::NODES))?;
        regions
            .by_replica
            .extend((0..nodes).map(|_| RegionId(number as u8)));
    }
    let (nodes, most) = (regions.by_replica.len() as u64, *limits::NODES.end());
    if nodes > most {
        let message = format!("{nodes} nodes are not allowed: at most {most} in all regions");
        return Err(ScenarioError::new(at.pointer, message));
    }
    Ok(regions)
}

/// Reads the name of a region.
pub(crate) fn region(at: &At<'_>, regions: &[String]) -> Read<RegionId> {
    let text = at.as_str();
    let region = regions.iter().position(|name| text == Some(name));
    region.map(|region| RegionId(region as u8)).ok_or_else(|| {
        let names: Vec<&str> = regions.iter().map(String::as_str).collect();
        match names[..] {
            [] => at.refuse("it needs regions, and the scenario has none"),
            _ => at.refuse(listed(&names)),
        }
    })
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
    // If clients coordinate, nothing can name the proxy.
    let proxy = structure
        .proxy()
        .filter(|_| !fields::clients_coordinate(document));
    let proxy = proxy.map(|_| "proxy".to_owned());
    let managers = (1..=structure.managers).map(|number| match number {
        1 => "manager".to_owned(),
        number => format!("manager {number}"),
    });
    let replicas = structure.replicas().map(name);
    let mut names: Vec<String> = replicas.chain(proxy).chain(managers).collect();
    pins::rename(document, &mut names[..usize::from(structure.nodes)]);
    names
}

/// Refuses names that could mean two places. Without regions, such a name is only refused if a script uses it: see
/// [`targets`].
pub(crate) fn check_names(root: &Object<'_>, structure: &Structure, names: &Names) -> Read<()> {
    let taken = |name: &str| match name {
        "leader" | "all" => Some("it has a meaning of its own in scripts; another name"),
        _ => None,
    };
    let at = |list: &str, i: usize| {
        let at = root.at(list).list(0..=limits::STEPS, list)?.swap_remove(i);
        Ok(at.any_object("an object")?.at("name"))
    };
    for (number, region) in names.regions.iter().enumerate() {
        // With many leaders, a region's leader has its name.
        let own = (structure.kind == ProtocolKind::MultiLeader)
            .then(|| structure.leader_of(RegionId(number as u8)));
        let node = (0..).map(NodeId).zip(&names.nodes);
        let mut others = node.filter(|(node, _)| Some(*node) != own);
        let of_node = others.any(|(_, name)| name == region);
        let why = of_node.then_some("a node has this name; another one");
        if let Some(why) = why.or(taken(region)) {
            return Err(at("regions", number)?.refuse(why));
        }
    }
    if names.regions.is_empty() {
        return Ok(());
    }
    for (number, client) in names.clients.iter().enumerate() {
        let why = if names.regions.contains(client) {
            Some("a region has this name; another one")
        } else if names.nodes.contains(client) {
            Some("a node has this name; another one")
        } else {
            taken(client)
        };
        if let Some(why) = why {
            return Err(at("clients", number)?.refuse(why));
        }
    }
    Ok(())
}

/// Reads which node an intervention hits: the name of a node, or "leader". With `replica`, only replicas are allowed.
pub(crate) fn target(
    at: &At<'_>,
    structure: &Structure,
    names: &Names,
    replica: bool,
) -> Read<Target> {
    let nodes = if replica {
        &names.nodes[..usize::from(structure.nodes)]
    } else {
        &names.nodes[..]
    };
    let leader = (structure.kind == ProtocolKind::SingleLeader).then_some("leader");
    let text = at.as_str();
    if leader.is_some() && text == leader {
        return Ok(Target::Leader);
    }
    let node = nodes.iter().position(|name| text == Some(name));
    node.map(|node| Target::Node(NodeId(node as u8)))
        .ok_or_else(|| {
            let nodes = nodes.iter().map(String::as_str);
            let allowed: Vec<&str> = leader.into_iter().chain(nodes).collect();
            at.refuse(listed(&allowed))
        })
}

/// Reads one place: the name of a node or a client.
pub(crate) fn place(at: &At<'_>, names: &Names) -> Read<Place> {
    let text = at.as_str();
    let place = |names: &[String]| names.iter().position(|name| text == Some(name));
    match (place(&names.nodes), place(&names.clients)) {
        (Some(node), None) => Ok(Place::Node(NodeId(node as u8))),
        (None, Some(client)) => Ok(Place::Client(ClientId(client as u8))),
        (Some(_), Some(_)) => {
            Err(at.refuse("a client has this name too; another name for the client"))
        }
        (None, None) => {
            let all = names.nodes.iter().chain(&names.clients);
            let allowed: Vec<&str> = all.map(String::as_str).collect();
            Err(at.refuse(listed(&allowed)))
        }
    }
}

/// Reads the places at the ends of links: the name of a node, a client or a region (all that is in it),
/// "leader", or a list of those.
pub(crate) fn targets(at: &At<'_>, structure: &Structure, names: &Names) -> Read<Targets> {
    let mut targets = Targets::default();
    match at.json() {
        Some(Json::Array(_)) => {
            for at in at.list(1..=limits::PLACES, "places")? {
                add(&at, structure, names, &mut targets)?;
            }
        }
        _ => add(at, structure, names, &mut targets)?,
    }
    Ok(targets)
}

fn add(at: &At<'_>, structure: &Structure, names: &Names, targets: &mut Targets) -> Read<()> {
    let text = at.as_str();
    let place = |names: &[String]| names.iter().position(|name| text == Some(name));
    let region = place(&names.regions);
    // With many leaders, a leader has the name of its region, and the name means the region.
    let node = match region {
        Some(_) => None,
        None => place(&names.nodes),
    };
    let client = place(&names.clients);
    let leader = structure.kind == ProtocolKind::SingleLeader && text == Some("leader");
    match (region, node, client, leader) {
        (None, Some(_), Some(_), _) | (_, _, Some(_), true) => {
            return Err(at.refuse("a client has this name too; another name for the client"));
        }
        (_, _, _, true) => targets.leader = true,
        (Some(region), ..) => {
            let region = RegionId(region as u8);
            let all = all(names).filter(|place| structure.region_of(*place) == region);
            all.for_each(|place| targets.places.insert(place));
        }
        (_, Some(node), ..) => targets.places.insert(Place::Node(NodeId(node as u8))),
        (_, _, Some(client), _) => targets.places.insert(Place::Client(ClientId(client as u8))),
        (None, None, None, false) => {
            let leader = (structure.kind == ProtocolKind::SingleLeader).then_some("leader");
            let mut allowed: Vec<&str> = leader.into_iter().collect();
            for names in [&names.nodes, &names.clients, &names.regions] {
                for name in names {
                    if !allowed.contains(&name.as_str()) {
                        allowed.push(name);
                    }
                }
            }
            return Err(at.refuse(format_args!("{}, or a list of these", listed(&allowed))));
        }
    }
    Ok(())
}

/// All places that have a name.
fn all(names: &Names) -> impl Iterator<Item = Place> + use<> {
    let nodes = (0..names.nodes.len()).map(|node| Place::Node(NodeId(node as u8)));
    let clients = (0..names.clients.len()).map(|client| Place::Client(ClientId(client as u8)));
    nodes.chain(clients)
}
