//! Changes a scenario's structure: its protocol, or its number of copies, nodes or regions.
//!
//! The functions work on the scenario's JSON document. Whatever no longer fits is reduced or left out, so the result is valid.
//! *Nodes* are the servers, and *copies* is how many of them store each key. A request's *route* is the replicas that it names in
//! `ask` and `via`.

mod delays;
mod replicas;
mod script;
mod transplant;

use replication::scenario::{ProtocolKind, Scenario, limits};
use serde_json::{Map, Value as Json, json};
use text::msg;

pub(crate) use delays::{LAG_POINTERS, changed_delays_notice, with_delays_of};
pub(crate) use replicas::with_replicas_of;
pub(crate) use script::with_script_of;
pub(crate) use transplant::{SYSTEM_FIELDS, has_distances, transplanted};

/// A change of a scenario's structure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reshape {
    /// Another protocol, with the same number of replicas.
    Kind(ProtocolKind),
    /// A single leader, with or without chain replication.
    Chain(bool),
    /// The new number of copies.
    Copies(u64),
    /// Leaderless: this many nodes in addition to those that hold a key.
    Spare(u64),
    /// Leaderless: a sloppy quorum, and spare nodes that can stand in for others.
    StandIns,
    /// The new number of regions, and the total number of nodes to spread over them.
    Regions(u64, u64),
}

impl Reshape {
    /// The scenario's document after this change.
    pub fn apply_to(self, scenario: &Scenario) -> Json {
        match self {
            Reshape::Kind(kind) if kind == scenario.structure.kind => scenario.document.clone(),
            Reshape::Kind(kind) => with_protocol(scenario, kind),
            Reshape::Chain(is_chain) => {
                with_protocol_or_chain(scenario, ProtocolKind::SingleLeader, is_chain)
            }
            Reshape::Copies(copies) => with_copies(scenario, copies),
            Reshape::Spare(spare) => with_spare_nodes(scenario, spare),
            Reshape::StandIns => {
                let spare = 2;
                let mut document = with_spare_nodes(scenario, spare);
                document["protocol"]["quorum"] = "sloppy".into();
                document
            }
            Reshape::Regions(count, nodes) => {
                let mut document = with_regions(scenario, count, nodes);
                // The empty list removes the routes of all requests.
                retain_routes(&mut document, &[]);
                document
            }
        }
    }
}

/// Names for new regions.
pub(crate) const REGIONS: [&str; 6] = [
    msg!(context: "story", "us-east"),
    msg!(context: "story", "eu-west"),
    msg!(context: "story", "ap-northeast"),
    msg!(context: "story", "us-west"),
    msg!(context: "story", "london"),
    msg!(context: "story", "frankfurt"),
];

/// The document with another protocol, and the same number of replicas.
pub(crate) fn with_protocol(scenario: &Scenario, kind: ProtocolKind) -> Json {
    let is_chain = false;
    with_protocol_or_chain(scenario, kind, is_chain)
}

fn with_protocol_or_chain(scenario: &Scenario, kind: ProtocolKind, is_chain: bool) -> Json {
    let structure = &scenario.structure;
    let mut nodes = structure.nodes;
    let mut document = scenario.document.clone();
    // Multi-leader needs a region for each leader.
    if kind == ProtocolKind::MultiLeader && structure.regions < 2 {
        let regions = if nodes > 2 { 3 } else { 2 };
        nodes = nodes.max(regions);
        document = with_regions(scenario, regions.into(), nodes.into());
    }
    let majority = nodes / 2 + 1;
    let old_protocol = std::mem::take(&mut document["protocol"]);
    document["protocol"] = match kind {
        _ if is_chain => json!({ "kind": "single_leader", "nodes": nodes, "chain": true }),
        ProtocolKind::SingleLeader => {
            json!({ "kind": "single_leader", "nodes": nodes, "ack": { "mode": "async" } })
        }
        ProtocolKind::MultiLeader => json!({ "kind": "multi_leader" }),
        ProtocolKind::Leaderless => {
            json!({ "kind": "leaderless", "nodes": nodes, "copies": nodes, "w": majority, "r": majority, "coordinator": "proxy" })
        }
    };
    // The disk's timings carry over, and between two protocols with leaders so do those for applying and resending. When to flush
    // does not: that is each system's choice.
    let leader_settings: &[&str] = if [structure.kind, kind].contains(&ProtocolKind::Leaderless) {
        &[]
    } else {
        &["apply_ms", "resend_ms"]
    };
    for name in ["disk_ms", "disk_jitter"].iter().chain(leader_settings) {
        if let Some(value) = old_protocol.get(name) {
            document["protocol"][*name] = value.clone();
        }
    }
    // Custom names of replicas carry over, unless one is also a region's name, which only multi-leader allows.
    let is_replica_name = |name: &String| scenario.names.nodes.contains(name);
    if let Some(names) = old_protocol.get("names")
        && !scenario.names.regions.iter().any(is_replica_name)
    {
        document["protocol"]["names"] = names.clone();
    }
    // The empty list removes the routes of all requests.
    retain_routes(&mut document, &[]);
    delays::adapt_delays(&mut document, structure.kind, kind);
    let fields = object_mut(&mut document);
    if kind != ProtocolKind::MultiLeader {
        fields.remove("writes");
    }
    if let Some(reads) = fields.get_mut("reads").and_then(Json::as_object_mut) {
        // How a leader serves reads does not carry over, since other protocols have no leases.
        reads.remove("leader");
    }
    // Only leaderless requests have quorums. A limit of 0 removes them.
    let copies = if kind == ProtocolKind::Leaderless {
        nodes
    } else {
        0
    };
    for_each_request(&mut document, |request| {
        limit_quorums(request, copies.into());
    });
    if kind != ProtocolKind::SingleLeader || is_chain {
        remove_single_leader_features(&mut document);
    }
    document
}

/// Removes or replaces everything that only the single-leader protocol supports. A chain does not support it either.
fn remove_single_leader_features(document: &mut Json) {
    if let Some(policy) = document
        .get_mut("reads")
        .and_then(|reads| reads.get_mut("policy"))
    {
        replace_single_leader_policy(policy);
    }
    if let Some(Json::Object(backups)) = document.get_mut("backups") {
        backups.remove("point_in_time");
    }
    if let Some(Json::Object(limits)) = document.get_mut("limits") {
        limit_field(limits, "operations", limits::OPERATIONS_OF_VECTORS);
    }
    if let Some(Json::Array(clients)) = document.get_mut("clients") {
        clients
            .iter_mut()
            .map(object_mut)
            .for_each(remove_single_leader_fields);
    }
    for_each_request(document, |request| {
        remove_single_leader_fields(request);
        // Only a single leader evaluates functions. Elsewhere the name of the function is written as a text.
        if let Some(Json::Object(writes)) = request.get_mut("write") {
            for (_, value) in writes {
                if let Some(call) = value.get("call").cloned() {
                    *value = call;
                }
            }
        }
    });
}

fn replace_single_leader_policy(policy: &mut Json) {
    if matches!(
        policy.as_str(),
        Some("leader_after_write" | "session_token" | "lag_budget")
    ) {
        *policy = "leader".into();
    }
}

/// Removes from a client or a request what only the single-leader protocol supports.
fn remove_single_leader_fields(fields: &mut Map<String, Json>) {
    fields.remove("pool");
    if let Some(Json::Object(after)) = fields.get_mut("after") {
        after.remove("token");
    }
    if let Some(policy) = fields.get_mut("read_policy") {
        replace_single_leader_policy(policy);
    }
}

/// The document with another number of copies.
fn with_copies(scenario: &Scenario, copies: u64) -> Json {
    let structure = &scenario.structure;
    let leaderless = structure.kind == ProtocolKind::Leaderless;
    // A new copy goes to a replica that holds none. With a sloppy quorum, the number of spare replicas stays the same.
    let spare = u64::from(structure.nodes - structure.copies);
    let added_copies = copies.saturating_sub(structure.copies.into());
    let new_spare = if scenario.settings.sloppy {
        spare
    } else {
        spare.saturating_sub(added_copies)
    };
    let nodes = (copies + new_spare).min(*limits::NODES.end());
    let mut document = match structure.regions {
        1 => scenario.document.clone(),
        regions => with_regions(scenario, u64::from(regions).min(nodes), nodes),
    };
    retain_routes(
        &mut document,
        replicas_with_all_keys(scenario, copies, nodes),
    );
    let protocol = object_mut(&mut document["protocol"]);
    protocol.insert("nodes".to_owned(), nodes.into());
    if leaderless {
        protocol.insert("copies".to_owned(), copies.into());
        limit_field(protocol, "w", copies);
        limit_field(protocol, "r", copies);
        if nodes == copies {
            protocol.remove("quorum");
        }
        for_each_request(&mut document, |request| limit_quorums(request, copies));
        return document;
    }
    let followers = copies.saturating_sub(1).max(1);
    let is_kept = |name: &Json| {
        let names = &scenario.names.nodes;
        let index = names.iter().position(|other| name == other);
        index.is_some_and(|index| (index as u64) < copies)
    };
    for list in ["upgraded", "not_applying"] {
        if let Some(Json::Array(replicas)) = protocol.get_mut(list) {
            replicas.retain(is_kept);
        }
    }
    if let Some(ack) = protocol.get_mut("ack").and_then(Json::as_object_mut) {
        let mut standbys = followers;
        if let Some(Json::Array(list)) = ack.get_mut("of") {
            list.retain(is_kept);
            standbys = list.len() as u64;
        }
        if standbys == 0 {
            ack.remove("of");
            standbys = followers;
        }
        limit_field(ack, "k", followers);
        limit_field(ack, "first", standbys);
        limit_field(ack, "any", standbys);
    }
    document
}

/// Leaderless: this many nodes in addition to those that hold a key.
fn with_spare_nodes(scenario: &Scenario, spare: u64) -> Json {
    let copies = u64::from(scenario.structure.copies);
    let nodes = (copies + spare).min(*limits::NODES.end());
    let mut document = match scenario.structure.regions {
        1 => scenario.document.clone(),
        regions => with_regions(scenario, u64::from(regions).min(nodes), nodes),
    };
    retain_routes(
        &mut document,
        replicas_with_all_keys(scenario, copies, nodes),
    );
    let protocol = object_mut(&mut document["protocol"]);
    protocol.insert("nodes".to_owned(), nodes.into());
    protocol.insert("copies".to_owned(), copies.into());
    if spare == 0 {
        protocol.remove("quorum");
    }
    document
}

/// The document with `count` regions, over which the nodes and the clients are spread. A single region gets no name.
pub(crate) fn with_regions(scenario: &Scenario, count: u64, nodes: u64) -> Json {
    let old = &scenario.names.regions;
    let unused_names = REGIONS
        .iter()
        .map(|name| (*name).to_owned())
        .filter(|name| !old.contains(name));
    let names: Vec<String> = old
        .iter()
        .cloned()
        .chain(unused_names)
        .take(count as usize)
        .collect();
    let mut document = scenario.document.clone();
    spread_over_regions(&mut document, &names, nodes);
    document
}

/// Spreads the nodes and the clients over these regions, and removes what refers to others.
fn spread_over_regions(document: &mut Json, names: &[String], nodes: u64) {
    let count = names.len();
    let is_region = |name: &Json| {
        name.as_str()
            .is_some_and(|name| names.iter().any(|other| other == name))
    };
    let fields = object_mut(document);
    if count < 2 {
        fields.remove("regions");
    } else {
        let region_json = |(index, name): (usize, &String)| {
            let extra = usize::from(index < nodes as usize % count);
            json!({ "name": name, "nodes": nodes as usize / count + extra })
        };
        let regions: Vec<Json> = names.iter().enumerate().map(region_json).collect();
        fields.insert("regions".to_owned(), regions.into());
    }
    for (index, client) in fields
        .get_mut("clients")
        .and_then(Json::as_array_mut)
        .into_iter()
        .flatten()
        .enumerate()
    {
        let client = object_mut(client);
        if count < 2 {
            client.remove("region");
        } else if !client.get("region").is_some_and(is_region) {
            client.insert("region".to_owned(), names[index % count].clone().into());
        }
    }
    let protocol = object_mut(fields.entry("protocol").or_insert_with(|| json!({})));
    match protocol.get("kind").and_then(Json::as_str) {
        Some("multi_leader") => protocol.remove("nodes"),
        _ => protocol.insert("nodes".to_owned(), nodes.into()),
    };
    if !protocol.get("manager_region").is_some_and(is_region) || count < 2 {
        protocol.remove("manager_region");
    }
    let distances = fields
        .get_mut("network")
        .and_then(|network| network.get_mut("distances"));
    if let Some(Json::Array(distances)) = distances {
        distances.retain(|pair| {
            let between = pair.get("between").and_then(Json::as_array);
            count > 1 && between.is_some_and(|between| between.iter().all(is_region))
        });
    }
    let homes = fields
        .get_mut("writes")
        .and_then(|writes| writes.get_mut("homes"));
    if let Some(Json::Object(homes)) = homes {
        homes.retain(|_, region| is_region(region));
    }
}

/// The names of the existing replicas that hold every key, with this many copies and nodes.
fn replicas_with_all_keys(scenario: &Scenario, copies: u64, nodes: u64) -> &[String] {
    let structure = &scenario.structure;
    // Each further key begins one replica later.
    let first = if copies < nodes {
        usize::from(structure.keys).saturating_sub(1)
    } else {
        0
    };
    let end = usize::from(structure.nodes).min(copies as usize);
    scenario.names.nodes.get(first..end).unwrap_or_default()
}

/// Removes all replicas except these from each request's `ask` and `via`.
fn retain_routes(document: &mut Json, names: &[String]) {
    let is_kept = |name: &Json| names.iter().any(|kept| name == kept);
    for_each_request(document, |request| {
        if let Some(Json::Array(asked)) = request.get_mut("ask") {
            asked.retain(is_kept);
        }
        if request
            .get("ask")
            .and_then(Json::as_array)
            .is_some_and(Vec::is_empty)
        {
            request.remove("ask");
        }
        if !request.get("via").is_none_or(is_kept) {
            request.remove("via");
        }
    });
}

/// Limits the quorums of requests to the number of copies. With 0 copies, requests can't have quorums at all.
fn limit_quorums(request: &mut Map<String, Json>, copies: u64) {
    for name in ["w", "r"] {
        match copies {
            0 => drop(request.remove(name)),
            copies => limit_field(request, name, copies),
        }
    }
}

/// Calls `visit` for each step of each client, and for each entry of the script.
fn for_each_request(document: &mut Json, mut visit: impl FnMut(&mut Map<String, Json>)) {
    let mut visit_all = |list: Option<&mut Json>| {
        let entries = list.and_then(Json::as_array_mut).into_iter().flatten();
        entries.filter_map(Json::as_object_mut).for_each(&mut visit);
    };
    visit_all(document.get_mut("script"));
    for client in document
        .get_mut("clients")
        .and_then(Json::as_array_mut)
        .into_iter()
        .flatten()
    {
        visit_all(client.get_mut("does"));
    }
}

/// The fields of a value that is an object in every valid scenario.
fn object_mut(object: &mut Json) -> &mut Map<String, Json> {
    object
        .as_object_mut()
        .expect("a scenario that was read has an object here")
}

fn limit_field(fields: &mut Map<String, Json>, name: &str, max: u64) {
    if fields
        .get(name)
        .and_then(Json::as_u64)
        .is_some_and(|value| value > max)
    {
        fields.insert(name.to_owned(), max.into());
    }
}

#[cfg(test)]
mod tests {
    use test_support::shipped;

    use super::*;

    #[test]
    fn a_hand_over_and_its_routing_survive_another_kind() {
        let job = shipped::one("job-before-its-row").with_all([
            ("/clients/1/does/0/after/token", json!(true)),
            ("/clients/1/read_policy", json!("session_token")),
            ("/clients/0/pool", json!({})),
        ]);
        let other = with_protocol(&job.expect("valid"), ProtocolKind::MultiLeader);
        let other = Scenario::from_document(other).expect("valid");
        assert_eq!(other.handovers().len(), 1);
        assert_eq!(other.document["clients"][1]["read_policy"], "leader");
    }

    #[test]
    fn a_pinned_figure_keeps_its_names_in_every_shape() {
        let figure = Scenario::from_document(json!({
            "version": 1, "title": "Cities",
            "protocol": { "kind": "leaderless", "names": ["Oslo", "Lima", "Pune"], "coordinator": "node" },
            "clients": [{ "name": "Bob", "does": [{ "read": ["x"], "ask": ["Lima", "Pune"], "via": "Pune" }] }],
        }));
        let figure = figure.expect("valid");
        let shaped =
            |shape: Reshape| Scenario::from_document(shape.apply_to(&figure)).expect("valid");
        for shape in KINDS
            .map(Reshape::Kind)
            .into_iter()
            .chain([Reshape::Spare(2), Reshape::Regions(2, 3)])
        {
            assert_eq!(shaped(shape).names.nodes[..3], ["Oslo", "Lima", "Pune"]);
        }
        assert_eq!(
            shaped(Reshape::Copies(4)).names.nodes,
            ["Oslo", "Lima", "Pune", "D"]
        );
        let read = json!({ "read": ["x"], "ask": ["Lima"] });
        assert_eq!(
            shaped(Reshape::Copies(2)).document["clients"][0]["does"][0],
            read
        );
    }

    const KINDS: [ProtocolKind; 3] = [
        ProtocolKind::SingleLeader,
        ProtocolKind::MultiLeader,
        ProtocolKind::Leaderless,
    ];

    /// Reads a new shape of a shipped scenario; `None` if it is refused for a good reason.
    #[track_caller]
    fn read(file: &str, document: Json) -> Option<Scenario> {
        match Scenario::from_document(document) {
            Ok(scenario) => Some(scenario),
            Err(refused) => {
                shipped::check_refusal(file, &refused);
                None
            }
        }
    }

    #[test]
    fn every_shipped_scenario_can_have_every_kind_over_as_many_replicas() {
        for (file, scenario) in shipped::all_bare() {
            for kind in KINDS {
                let Some(made) = read(&file, with_protocol(&scenario, kind)) else {
                    continue;
                };
                assert_eq!(made.structure.kind, kind, "{file}");
                assert!(made.structure.nodes >= scenario.structure.nodes, "{file}");
            }
        }
    }

    #[test]
    fn every_shipped_scenario_can_have_any_number_of_copies() {
        for (file, scenario) in shipped::all_bare() {
            if scenario.structure.kind == ProtocolKind::MultiLeader {
                continue;
            }
            for copies in 2..=12 {
                let made =
                    read(&file, with_copies(&scenario, copies)).expect("the kind is the same");
                assert_eq!(u64::from(made.structure.copies), copies, "{file}");
            }
        }
    }

    #[test]
    fn a_new_copy_goes_to_a_replica_that_holds_none() {
        let scenario = shipped::one("exercise-copies");
        let made =
            read("exercise-copies", with_copies(&scenario, 2)).expect("the kind is the same");
        assert_eq!((made.structure.nodes, made.structure.copies), (2, 2));
    }

    #[test]
    fn every_shipped_scenario_can_be_spread_over_any_number_of_regions() {
        for (file, scenario) in shipped::all_bare() {
            let least = match scenario.structure.kind {
                ProtocolKind::MultiLeader => 2,
                _ => 1,
            };
            for regions in least..=6 {
                let nodes = u64::from(scenario.structure.nodes).max(regions);
                let document = with_regions(&scenario, regions, nodes);
                let made = read(&file, document).expect("the kind is the same");
                assert_eq!(u64::from(made.structure.regions), regions, "{file}");
                assert_eq!(u64::from(made.structure.nodes), nodes, "{file}");
            }
        }
    }

    #[test]
    fn without_spare_nodes_nobody_can_stand_in() {
        let scenario = shipped::one("hinted-handoff");
        assert!(scenario.settings.sloppy);
        let made = Scenario::from_document(with_spare_nodes(&scenario, 0)).unwrap();
        assert_eq!(made.structure.nodes, made.structure.copies);
        assert!(!made.settings.sloppy);
    }

    #[test]
    fn a_request_asks_for_no_more_copies_than_are_left() {
        let scenario = shipped::one("w-and-r-by-request");
        let largest = |document: &mut Json| {
            let mut largest = None;
            for_each_request(document, |request| {
                let asked = ["w", "r"].map(|name| request.get(name).and_then(Json::as_u64));
                largest = largest.max(asked[0]).max(asked[1]);
            });
            largest
        };
        assert_eq!(largest(&mut scenario.document.clone()), Some(3));
        assert_eq!(largest(&mut with_copies(&scenario, 2)), Some(2));
        let one_leader = with_protocol(&scenario, ProtocolKind::SingleLeader);
        assert_eq!(largest(&mut one_leader.clone()), None);
    }
}
