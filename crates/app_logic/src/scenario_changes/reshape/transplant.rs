//! Combines two scenarios: the *system* (replication settings) of one, and the *environment* of the other, which is its network,
//! regions, clients and script.
//! The scenario that gives the system is the *design*, and the one that gives the environment is the *host*.

use replication::scenario::{Intervention, ProtocolKind, Scenario};
use serde_json::{Value as Json, json};
use text::{msg, tr};

use super::{
    for_each_request, limit_quorums, object_mut, retain_routes, spread_over_regions,
    with_protocol_or_chain, with_script_of,
};

/// The top-level fields of a scenario that describe its system. All others describe its environment.
pub(crate) const SYSTEM_FIELDS: [&str; 4] = ["protocol", "reads", "writes", "backups"];

/// Names for regions that are no distance apart. Multi-leader needs a region for each leader, even if all are in one place.
const SITES: [&str; 6] = [
    msg!(context: "story", "Site 1"),
    msg!(context: "story", "Site 2"),
    msg!(context: "story", "Site 3"),
    msg!(context: "story", "Site 4"),
    msg!(context: "story", "Site 5"),
    msg!(context: "story", "Site 6"),
];

/// Whether a scenario has regions that are some distance apart.
pub(crate) fn has_distances(scenario: &Scenario) -> bool {
    let distances_us = &scenario.settings.network.distances_us;
    distances_us.iter().any(|distance_us| *distance_us > 0)
}

/// The system of `design` in the environment of `host`.
///
/// # Errors
/// If the clients or the script of `host` need something that the system lacks.
pub(crate) fn transplanted(design: &Scenario, host: &Scenario) -> Result<Scenario, String> {
    let (kind, structure) = (design.structure.kind, &design.structure);
    let mut document = if (kind, design.is_chain()) == (host.structure.kind, host.is_chain()) {
        host.document.clone()
    } else {
        with_protocol_or_chain(host, kind, design.is_chain())
    };
    let fields = object_mut(&mut document);
    for field in SYSTEM_FIELDS {
        match design.document.get(field) {
            Some(value) => drop(fields.insert(field.to_owned(), value.clone())),
            None => drop(fields.remove(field)),
        }
    }
    // The script is added again below, once the replicas have their new names.
    if !host.script.is_empty() {
        fields.insert("script".to_owned(), json!([]));
    }
    place_in_regions(&mut document, design, host);
    // Requests may name only replicas that the design has.
    retain_routes(&mut document, &design.names.nodes);
    if kind == ProtocolKind::Leaderless {
        for_each_request(&mut document, |request| {
            limit_quorums(request, structure.copies.into());
        });
    }
    let unscripted = Scenario::from_document(document).map_err(|error| error.to_string())?;
    let moved = with_script_of(host, unscripted);
    if event_count(&moved) < event_count(host) {
        return Err(tr!("This design does not fit the events of this story.").to_owned());
    }
    Ok(moved)
}

/// Spreads the replicas over the regions of `host`, if those are some distance apart. Otherwise all replicas stand in one place,
/// though they may still be grouped into regions with no distance between them.
fn place_in_regions(document: &mut Json, design: &Scenario, host: &Scenario) {
    let (region_count, nodes) = (design.structure.regions, design.structure.nodes);
    let regions = if has_distances(host) {
        host.names.regions.clone()
    } else if region_count > 1 && !has_distances(design) {
        design.names.regions.clone()
    } else if design.structure.kind == ProtocolKind::MultiLeader {
        Vec::from_iter(
            SITES[..region_count.into()]
                .iter()
                .map(|name| (*name).to_owned()),
        )
    } else {
        Vec::new()
    };
    spread_over_regions(
        document,
        &regions,
        u64::from(nodes).max(regions.len() as u64),
    );
    // How many replicas each region has is a choice of the design, or else of the host.
    let has_layout = |scenario: &&Scenario| {
        regions.len() > 1 && scenario.names.regions == regions && scenario.structure.nodes == nodes
    };
    if let Some(owner) = [design, host].into_iter().find(has_layout) {
        document["regions"] = owner.document["regions"].clone();
    }
    if has_distances(host) {
        return;
    }
    if let Some(network) = document.get_mut("network").and_then(Json::as_object_mut) {
        network.remove("distances");
        network.remove("distance_ms");
    }
    if !regions.is_empty() {
        document["network"]["distance_ms"] = 0.into();
    }
}

/// The number of faults and requests in a script. Changes of settings don't count, because some systems have no lag to change.
fn event_count(scenario: &Scenario) -> usize {
    let entries = scenario.script.iter();
    entries
        .filter(|entry| !matches!(entry.intervention, Intervention::Set(_)))
        .count()
}
