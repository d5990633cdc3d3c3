//! Draws a scenario from one seed: every option, fault and workload.
//!
//! Faults come first. Then everything is repaired and nobody writes, so that replicas can converge.

use rand_chacha::ChaCha8Rng;
use rand_core::{Rng, SeedableRng};
use replication::scenario::ProtocolKind::{self, Leaderless, MultiLeader, SingleLeader};
use replication::scenario::fields::{self, DrawnValues, Field, FieldForm, SwarmDraw};
use replication::trace::MessageKind;
use serde_json::{Map, Value as Json, json};

/// From here on there are no faults.
const MENDED_MS: u64 = 3000;
/// From here on nobody reads or writes.
const QUIET_MS: u64 = 3600;
const END_MS: u64 = 9000;

/// The scenario of a seed, as its document.
pub fn document(seed: u64) -> Json {
    let mut dice = Dice::of(seed);
    let mut document = match dice.below(20) {
        0..=9 => single_leader(&mut dice, seed),
        10..=15 => leaderless(&mut dice, seed),
        _ => multi_leader(&mut dice, seed),
    };
    if dice.percent(10) {
        document["network"]["lag_spikes"] =
            json!({ "to_ms": dice.between(50, 500), "every_ms": dice.between(500, 3000) });
    }
    declared(&mut document, seed);
    applications(&mut document, seed);
    pins(&mut document, seed);
    crate::variants::vary(&mut document, seed);
    document
}

/// Sometimes adds first values, names, reads that name their copies, and clients that coordinate. They have their own dice.
fn pins(document: &mut Json, seed: u64) {
    let mut dice = Dice::of(seed ^ 0x7069_6e73);
    if !dice.percent(12) {
        return;
    }
    if dice.percent(60) {
        document["start"]["a"] = if document["clients"][0]["random"]["changes"] == "items" {
            json!(["milk", "jam"])
        } else {
            json!(-7)
        };
    }
    if document["protocol"]["kind"] != "leaderless" {
        return;
    }
    let protocol = document["protocol"].clone();
    let names = ["A", "B", "C", "Dakar", "Quito", "Oslo", "Lima"];
    let nodes = protocol["nodes"].as_u64().expect("a number") as usize;
    let has_nodes = protocol["coordinator"] == "node";
    let counts_any = fields::READ_QUORUM.chosen(document) == Some("r");
    if protocol["nodes"] == protocol["copies"] && counts_any {
        let read = |_| {
            let first = dice.below(nodes as u64) as usize;
            let ask = &names[first..(first + dice.between(1, 2) as usize).min(nodes)];
            let mut read = json!({ "wait_ms": dice.between(0, 500), "read": ["a"], "ask": ask });
            if has_nodes && dice.percent(50) {
                read["via"] = dice.pick(&names[..nodes]).into();
            }
            read
        };
        let does: Vec<Json> = (0..6).map(read).collect();
        let clients = document["clients"].as_array_mut().expect("a list");
        clients.push(json!({ "name": "Picker", "does": does }));
    }
    let mut script = document["script"].to_string();
    for (usual, name) in ["D", "E", "F", "G"].iter().zip(&names[3..]) {
        script = script.replace(&format!("\"{usual}\""), &format!("\"{name}\""));
    }
    document["script"] = script.parse().expect("only names have changed");
    document["protocol"]["names"] = json!(names);
    if !has_nodes && protocol["versions"] == "timestamps" {
        document["protocol"]["coordinator"] = "client".into();
    }
}

/// Sometimes adds hand-overs, a refill, own routing and a pool. They have their own dice.
fn applications(document: &mut Json, seed: u64) {
    let mut dice = Dice::of(!seed);
    if !dice.percent(15) {
        return;
    }
    let one = document["protocol"]["kind"] == "single_leader";
    let policies = [
        "leader",
        "any",
        "sticky",
        "nearest",
        "leader_after_write",
        "session_token",
        "lag_budget",
    ];
    let policies = &policies[..if one { policies.len() } else { 4 }];
    let (has_token, has_routing) = (one && dice.percent(60), dice.percent(40));
    let mut step = |after: Option<(&str, u32)>, mut step: Json| {
        step["wait_ms"] = dice.between(0, 250).into();
        if let Some((client, number)) = after {
            step["after"] = json!({ "client": client, "step": number, "token": has_token });
        }
        if has_routing && step.get("read").is_some() && dice.percent(50) {
            step["read_policy"] = dice.pick(policies).into();
        }
        step
    };
    let web = [
        step(None, json!({ "write": { "job": 1 } })),
        step(None, json!({ "write": { "job": 2 } })),
        step(Some(("Worker", 1)), json!({ "read": ["job", "cache"] })),
        step(None, json!({ "write": { "job": 3 } })),
    ];
    let worker = [
        step(Some(("Web", 0)), json!({ "read": ["job"] })),
        step(None, json!({ "write": { "cache": { "saw": "job" } } })),
        step(Some(("Web", 2)), json!({ "write": { "cache": 4 } })),
        step(Some(("Web", 3)), json!({ "read": ["job", "cache"] })),
    ];
    let clients = document["clients"].as_array_mut().expect("a list");
    if has_routing {
        clients[0]["read_policy"] = dice.pick(policies).into();
    }
    let has_pool = one && dice.percent(50);
    if has_pool {
        let lifetime_ms = dice.pick(&[None, None, Some(400)]);
        clients[0]["pool"] =
            json!({ "reconnect_on_refusal": dice.percent(30), "lifetime_ms": lifetime_ms });
    }
    clients.push(json!({ "name": "Web", "does": web }));
    clients.push(json!({ "name": "Worker", "does": worker }));
    // Faults make a busy pool connect again. This one is idle until they are over, so it stays on the first leader.
    if has_pool {
        let does = [MENDED_MS, 1000].map(|ms| json!({ "wait_ms": ms, "write": { "job": ms } }));
        clients.push(json!({ "name": "Idle", "pool": {}, "does": does }));
    }
}

/// Draws the settings that declare how, unless the scenario has them already.
fn declared(document: &mut Json, seed: u64) {
    for (field, draw) in fields::draws() {
        // Each setting has its own dice, so a new option leaves the rest of a seed's scenario as it is.
        let mix = |mixed: u64, byte| (mixed ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
        let mut dice = Dice::of(field.pointer.bytes().fold(seed, mix));
        if is_open(field, document) && dice.percent(draw.percent.into()) {
            let names = field.pointer.split('/').skip(1);
            *names.fold(&mut *document, |object, name| &mut object[name]) =
                dice.pick(&values(field, draw));
        }
    }
}

fn is_open(field: &Field, document: &Json) -> bool {
    let is_chosen =
        |kind: &ProtocolKind| fields::KIND.name_of(*kind) == fields::KIND.chosen(document);
    let mut kinds = [SingleLeader, MultiLeader, Leaderless]
        .into_iter()
        .filter(is_chosen);
    kinds.any(|kind| field.is_for(kind)) && field.raw_value(document).is_none()
}

/// The values that a draw chooses from.
pub fn values(field: &Field, draw: &SwarmDraw) -> Vec<Json> {
    match (draw.values, field.form) {
        (DrawnValues::Among(numbers), _) => numbers.iter().copied().map(Json::from).collect(),
        (DrawnValues::Between(first, last), _) => (first..=last).map(Json::from).collect(),
        (_, FieldForm::Flag) => vec![false.into(), true.into()],
        // Clients can't coordinate with every other setting: see `pins`.
        _ if field.pointer == fields::COORDINATOR.pointer => vec!["proxy".into(), "node".into()],
        _ => field.choices().iter().copied().map(Json::from).collect(),
    }
}

struct Dice(ChaCha8Rng);

impl Dice {
    fn of(seed: u64) -> Self {
        Dice(ChaCha8Rng::seed_from_u64(seed))
    }

    fn below(&mut self, n: u64) -> u64 {
        (u64::from(self.0.next_u32()) * n) >> 32
    }

    fn between(&mut self, first: u64, last: u64) -> u64 {
        first + self.below(last - first + 1)
    }

    /// True in this percentage of cases.
    fn percent(&mut self, percent: u64) -> bool {
        self.below(100) < percent
    }

    fn pick<T: Clone>(&mut self, of: &[T]) -> T {
        of[self.below(of.len() as u64) as usize].clone()
    }
}

fn single_leader(dice: &mut Dice, seed: u64) -> Json {
    let nodes = dice.pick(&[1, 2, 3, 3, 3, 4, 5, 5, 7]);
    // In half of all scenarios, theory gives a guarantee, and the faults try to break it. Some others have a
    // theme: a situation that is rare by chance and known to break something.
    let theme = match dice.below(12) {
        0 => Theme::LostPosition,
        1 => Theme::Reachable,
        2 => Theme::Deposed,
        _ => Theme::None,
    };
    let nodes = if theme == Theme::None {
        nodes
    } else {
        dice.pick(&[3, 3, 5])
    };
    let names: Vec<String> = (0..nodes)
        .map(|i| {
            if i == 0 {
                "L".to_owned()
            } else {
                format!("F{i}")
            }
        })
        .collect();
    let safe = match theme {
        Theme::None => dice.percent(50),
        theme => theme == Theme::Deposed,
    };
    let modes = [
        "async",
        "semi_sync",
        "sync",
        "quorum",
        "standbys",
        "in_sync",
    ];
    let mode = match theme {
        _ if safe => "quorum",
        Theme::LostPosition => "async",
        Theme::Reachable => "quorum",
        _ => dice.pick(&modes),
    };
    let mode = if nodes == 1 && (mode == "semi_sync" || mode == "standbys") {
        "async"
    } else {
        mode
    };
    let mut ack = json!({ "mode": mode });
    if mode == "semi_sync" {
        ack["k"] = dice.between(1, nodes - 1).into();
        ack["timeout_ms"] = dice.between(50, 600).into();
    }
    if mode == "in_sync" {
        ack["min"] = dice.between(1, nodes.min(3)).into();
        ack["timeout_ms"] = dice.between(100, 600).into();
        ack["unclean"] = dice.percent(25).into();
    }
    if mode == "standbys" {
        ack[dice.pick(&["first", "any"])] = dice.between(1, nodes - 1).into();
    }
    let whens: &[&str] = if mode == "quorum" {
        &["persisted", "applied"]
    } else {
        &["received", "persisted", "applied"]
    };
    ack["when"] = dice.pick(whens).into();
    let reachable = theme == Theme::Reachable || !safe && theme == Theme::None && dice.percent(40);
    let fencing = theme == Theme::None && dice.percent(40);
    let stream = dice.pick(&["logical", "logical", "statement", "write_ahead_log"]);
    let mut protocol = json!({
        "kind": "single_leader", "nodes": nodes, "ack": ack, "stream": stream,
        "promotion": if reachable { "reachable" } else { "majority" },
    });
    if mode != "quorum" || !safe {
        protocol["visible"] = dice.pick(&["on_append", "on_ack", "on_commit"]).into();
    }
    if fencing {
        protocol["fencing"] = json!({ "lease_ms": dice.between(100, 250), "clock_error_ms": 20 });
    }
    if reachable && dice.percent(40) {
        protocol["managers"] = dice.pick(&[2, 3, 3]).into();
    }
    if reachable && dice.percent(30) {
        protocol["replaced_leader"] = "goes_on".into();
    }
    if stream == "write_ahead_log" && nodes > 1 && dice.percent(40) {
        protocol["upgraded"] = json!([names[1]]);
    }
    let policies = [
        "leader",
        "leader",
        "any",
        "sticky",
        "nearest",
        "leader_after_write",
        "session_token",
        "session_token",
        "lag_budget",
    ];
    let leader_reads: &[&str] = if fencing {
        &["local", "lease", "lease", "confirmed"]
    } else {
        &["local", "local", "confirmed"]
    };
    let (policy, leader) = match theme {
        Theme::LostPosition => ("session_token", "local"),
        Theme::Deposed => ("leader", "local"),
        _ => (dice.pick(&policies), dice.pick(leader_reads)),
    };
    let paths = json!([{ "name": "reads", "max_ms": dice.pick(&[0, 50, 300]) }]);
    let reads = json!({ "policy": policy, "leader": leader, "paths": paths });
    let mut clients = clients(
        dice,
        if stream == "statement" {
            &["write", "write", "add"]
        } else {
            &["write"]
        },
    );
    if stream == "statement" && dice.percent(70) {
        let call = dice.pick(&["NOW()", "RAND()", "UUID()", "NEXT_ID()"]);
        let steps = json!([ { "wait_ms": 300, "write": { "c": { "call": call } } }, { "wait_ms": 500, "read": ["c"] } ]);
        clients.push(json!({ "name": "Caller", "does": steps }));
    }
    let two_keys = clients[0]["random"]["keys"]
        .as_array()
        .is_some_and(|keys| keys.len() > 1);
    if two_keys && dice.percent(30) {
        protocol["together"] = json!([["a", "b"]]);
    }
    let mut document = common(dice, seed, protocol, reads, clients);
    regions_for_one_leader(dice, &mut document, nodes, reachable);
    let may_lose = !safe || dice.percent(15);
    if theme == Theme::LostPosition {
        document["network"]["replication_lag_ms"] = dice.pick(&[80, 250]).into();
    }
    faults(
        dice,
        &mut document,
        &names,
        true,
        may_lose && theme == Theme::None,
    );
    if theme != Theme::None {
        against_the_leader(dice, &mut document, &names, theme);
    }
    if dice.percent(15) {
        let order = json!({ "at_ms": dice.between(200, 2800), "promote": dice.pick(&names), "forced": dice.percent(50) });
        let script = document["script"].as_array_mut().expect("a list");
        script.push(order);
    }
    document
}

/// Situations that are rare by chance.
#[derive(Clone, Copy, PartialEq)]
enum Theme {
    None,
    /// An asynchronous leader crashes, and clients have session tokens.
    LostPosition,
    /// A leader is cut off, and a failover manager promotes a replica that it can reach.
    Reachable,
    /// A leader is cut off from its followers but not from its clients, and answers reads.
    Deposed,
}

fn against_the_leader(dice: &mut Dice, document: &mut Json, nodes: &[String], theme: Theme) {
    let (at, long) = (dice.between(300, 1200), dice.between(700, 1500));
    let (wrong, mended) = match theme {
        Theme::LostPosition => ("crash", json!({ "restart": "leader" })),
        _ => ("cut", json!({ "heal": "all" })),
    };
    let mut wrong = json!({ "at_ms": at, wrong: "leader" });
    if theme == Theme::Deposed {
        wrong["from"] = json!(nodes);
    }
    if theme == Theme::Reachable {
        // One follower stays with the leader, and gets writes that the others miss.
        wrong["cut"] = json!(["leader", nodes[1], "Ann"]);
    }
    let mut mended = mended;
    mended["at_ms"] = (at + long).into();
    document["script"]
        .as_array_mut()
        .expect("a list")
        .extend([wrong, mended]);
}

/// Puts some systems into two or three regions.
fn regions_for_one_leader(dice: &mut Dice, document: &mut Json, nodes: u64, reachable: bool) {
    if nodes < 3 || !dice.percent(30) {
        return;
    }
    let names = ["east", "west", "north"];
    let first = dice.between(1, nodes - 2);
    let sizes = [first, nodes - first - 1, 1];
    let regions: Vec<Json> = names
        .iter()
        .zip(sizes)
        .map(|(name, nodes)| json!({ "name": name, "nodes": nodes }))
        .collect();
    document["regions"] = regions.into();
    // The regions are so close that an election ends before the next one begins.
    document["network"]["distance_ms"] = dice.between(1, 15).into();
    if reachable {
        document["protocol"]["manager_region"] = dice.pick(&names).into();
    }
    for client in document["clients"].as_array_mut().expect("a list") {
        client["region"] = dice.pick(&names).into();
    }
}

fn leaderless(dice: &mut Dice, seed: u64) -> Json {
    let (contacted, substitutes) = match dice.below(10) {
        0 => (true, false),
        1 => (false, true),
        _ => (false, false),
    };
    let themed = contacted || substitutes;
    let copies = if themed {
        3
    } else {
        dice.pick(&[1, 2, 3, 3, 3, 3, 5])
    };
    let nodes = copies
        + if substitutes {
            2
        } else {
            dice.pick(&[0, 0, 1, 2])
        };
    let names: Vec<String> = (0..nodes)
        .map(|i| char::from(b'A' + i as u8).to_string())
        .collect();
    let (mut w, mut r) = (dice.between(1, copies), dice.between(1, copies));
    let safe = !themed && dice.percent(45);
    if safe || substitutes {
        (w, r) = (copies / 2 + 1, copies / 2 + 1);
    }
    if contacted {
        (w, r) = (copies, 1);
    }
    let repair = match () {
        () if safe || substitutes => "write_back",
        // Without repair, the same delays show what W + R > N does not promise.
        () if contacted && seed.is_multiple_of(3) => "off",
        () if contacted => "contacted",
        () => dice.pick(&["off", "background", "contacted", "write_back"]),
    };
    let sloppy = substitutes || !safe && !contacted && nodes > copies && dice.percent(70);
    let dotted = !themed && dice.percent(if safe { 10 } else { 30 });
    let mut protocol = json!({
        "kind": "leaderless", "nodes": nodes, "copies": copies, "w": w, "r": r,
        "repair": repair, "quorum": if sloppy { "sloppy" } else { "strict" },
        "versions": if dotted { "dotted" } else { "timestamps" },
    });
    if dice.percent(20) {
        protocol["legs"] = dice.pick(&["lnkd_ssd", "lnkd_disk", "ymmr", "wan"]).into();
    }
    let reads = json!({ "policy": dice.pick(&["any", "sticky", "nearest"]) });
    let changes: &[&str] = if dotted {
        &["write", "write", "items"]
    } else {
        &["write"]
    };
    let mut clients = clients(dice, changes);
    if dice.percent(30) {
        let steps = json!([ { "wait_ms": 200, "write": { "a": 7 }, "w": dice.between(w, copies) }, { "read": ["a"], "r": dice.between(r, copies) } ]);
        clients.push(json!({ "name": "Asker", "does": steps }));
    }
    let mut document = common(dice, seed, protocol, reads, clients);
    let may_lose = !themed && (!safe || dice.percent(15));
    if !themed && nodes >= 3 && dice.percent(30) {
        in_regions(dice, &mut document, nodes);
    }
    if contacted {
        document["network"]["replication_lag_ms"] = 80.into();
        document["network"]["jitter"] = 4.into();
    }
    faults(dice, &mut document, &names, false, may_lose);
    if dice.percent(20) {
        deletes(dice, &mut document);
    }
    document
}

/// A client deletes a value, and its tombstones expire.
fn deletes(dice: &mut Dice, document: &mut Json) {
    document["protocol"]["tombstone_expires_ms"] = dice.pick(&[100, 400, 2000]).into();
    let steps = json!([
        { "wait_ms": 100, "write": { "gone": 1 } }, { "wait_ms": dice.between(100, 1500), "write": { "gone": null } },
        { "wait_ms": 300, "read": ["gone"] }, { "wait_ms": 700, "read": ["gone"] }, { "wait_ms": 700, "read": ["gone"] }
    ]);
    let clients = document["clients"].as_array_mut().expect("a list");
    clients.push(json!({ "name": "Eraser", "does": steps }));
}

/// Copies in two regions, with requests that wait for one region or for each.
fn in_regions(dice: &mut Dice, document: &mut Json, nodes: u64) {
    let names = ["east", "west"];
    let first = dice.between(1, nodes - 1);
    document["regions"] =
        json!([{ "name": "east", "nodes": first }, { "name": "west", "nodes": nodes - first }]);
    document["network"]["distance_ms"] = dice.between(1, 60).into();
    let (write, read) = dice.pick(&[
        ("each_region", "own_region"),
        ("each_region", "own_region"),
        ("own_region", "each_region"),
        ("own_region", "own_region"),
        ("w", "each_region"),
    ]);
    document["protocol"]["write_quorum"] = write.into();
    document["protocol"]["read_quorum"] = read.into();
    for client in document["clients"].as_array_mut().expect("a list") {
        client["region"] = dice.pick(&names).into();
    }
}

fn multi_leader(dice: &mut Dice, seed: u64) -> Json {
    let count = dice.between(2, 4);
    let all = ["east", "west", "north", "south"];
    let regions = &all[..count as usize];
    let sizes: Vec<u64> = regions.iter().map(|_| dice.pick(&[1, 1, 2, 3])).collect();
    let mut names = Vec::new();
    for (region, size) in regions.iter().zip(&sizes) {
        names.push((*region).to_owned());
        names.extend((1..*size).map(|i| format!("{region} {i}")));
    }
    let conflicts = dice.pick(&[
        "last_write_wins",
        "highest_version",
        "merge",
        "siblings",
        "refuse",
        "refuse",
    ]);
    // The finer rules have dice of their own, so they leave the rest of a seed's scenario as it is.
    let is_finer = Dice::of(!seed).percent(40);
    let conflicts = match conflicts {
        "last_write_wins" if is_finer => "last_to_arrive",
        "highest_version" if is_finer => "edit_wins",
        other => other,
    };
    let protocol = json!({ "kind": "multi_leader", "conflicts": conflicts });
    let changes: &[&str] = match conflicts {
        "merge" => &["write", "add", "items"],
        "siblings" => &["write", "items"],
        _ => &["write", "add"],
    };
    // With merge, a key can be used in only one way.
    let changes = match conflicts {
        "merge" => vec![dice.pick(changes)],
        _ => changes.to_vec(),
    };
    let mut reads = json!({ "policy": dice.pick(&["leader", "any", "sticky", "nearest"]) });
    if conflicts == "refuse" && dice.percent(50) {
        reads["leader"] = "confirmed".into();
    }
    let clients = clients(dice, &changes);
    let mut document = common(dice, seed, protocol, reads, clients);
    let list: Vec<Json> = regions
        .iter()
        .zip(&sizes)
        .map(|(name, nodes)| json!({ "name": name, "nodes": nodes }))
        .collect();
    document["regions"] = list.into();
    document["network"]["distance_ms"] = dice.between(1, 60).into();
    for client in document["clients"].as_array_mut().expect("a list") {
        client["region"] = dice.pick(regions).into();
    }
    let may_lose = dice.percent(50);
    faults(dice, &mut document, &names, false, may_lose);
    if conflicts == "edit_wins" {
        erasers(dice, &mut document, regions);
    }
    document
}

/// Two clients edit and delete one value, each in a region of its own.
fn erasers(dice: &mut Dice, document: &mut Json, regions: &[&str]) {
    for region in &regions[..2] {
        let step = |number: u64| match dice.below(3) {
            0 => json!({ "wait_ms": dice.below(150), "read": ["gone"] }),
            1 => json!({ "wait_ms": dice.below(150), "write": { "gone": null } }),
            _ => json!({ "wait_ms": dice.below(150), "write": { "gone": number } }),
        };
        let does: Vec<Json> = (0..8).map(step).collect();
        let client = json!({ "name": format!("Eraser {region}"), "region": region, "does": does });
        document["clients"]
            .as_array_mut()
            .expect("a list")
            .push(client);
    }
}

fn clients(dice: &mut Dice, changes: &[&str]) -> Vec<Json> {
    let keys = dice.pick(&[vec!["a"], vec!["a", "b"], vec!["a", "b", "c"]]);
    let people = ["Ann", "Bob", "Cyd", "Dan"];
    let count = dice.between(1, 4) as usize;
    let client = |name: &&str| {
        let mut random = json!({
            "writes_per_s": dice.between(1, 12), "reads_per_s": dice.between(1, 15), "keys": keys, "changes": dice.pick(changes),
        });
        if random["changes"] == "items" {
            random["items"] = json!(["milk", "eggs", "tea"]);
        }
        json!({ "name": name, "random": random })
    };
    people[..count].iter().map(client).collect()
}

fn common(dice: &mut Dice, seed: u64, protocol: Json, reads: Json, clients: Vec<Json>) -> Json {
    let mut network = json!({});
    if dice.percent(50) {
        network["lag_split"] = dice.pick(&[
            json!({ "unsent": 1 }),
            json!({ "on_wire": 1 }),
            json!({ "unapplied": 1 }),
            json!({ "unsent": 2, "on_wire": 1, "unapplied": 1 }),
        ]);
    }
    let mut document = json!({
        "version": 1, "title": format!("swarm {seed}"), "seed": seed, "protocol": protocol, "network": network,
        "reads": reads, "clients": clients, "script": [], "limits": { "time_ms": END_MS },
    });
    if dice.percent(25) {
        document["backups"] =
            json!({ "every_ms": dice.between(200, 800), "keep": 4, "failing": dice.percent(20) });
    }
    document
}

/// Adds faults, and repairs them all before the end.
fn faults(
    dice: &mut Dice,
    document: &mut Json,
    nodes: &[String],
    leads: bool,
    may_lose_disks: bool,
) {
    let mut script = Vec::new();
    let count = dice.between(0, 7);
    let mut targets: Vec<Json> = nodes.iter().map(|name| json!(name)).collect();
    if leads {
        targets.extend(std::iter::repeat_n(json!("leader"), nodes.len()));
    }
    for _ in 0..count {
        let at = dice.between(100, 2600);
        let target = dice.pick(&targets);
        let until = at + dice.between(50, 900);
        let node = dice.pick(nodes);
        let mut entry = |at: u64, fields: Json| {
            let mut entry = Map::from_iter([("at_ms".to_owned(), at.into())]);
            entry.extend(fields.as_object().expect("an object").clone());
            script.push(Json::Object(entry));
        };
        match dice.below(10) {
            0..=2 => {
                let lose_disk = may_lose_disks && dice.percent(25);
                entry(at, json!({ "crash": target, "lose_disk": lose_disk }));
                entry(until, json!({ "restart": target }));
            }
            3 | 4 => {
                entry(at, json!({ "pause": target }));
                entry(until, json!({ "resume": target }));
            }
            5 | 6 => {
                let some = dice.between(1, nodes.len().max(2) as u64 / 2) as usize;
                let first = dice.below(nodes.len() as u64) as usize;
                let group: Vec<&String> = (0..some)
                    .map(|i| &nodes[(first + i) % nodes.len()])
                    .collect();
                let mut cut = json!({ "cut": group, "one_way": dice.percent(25) });
                // Clients can often still reach both sides.
                if nodes.len() > some && dice.percent(60) {
                    let rest: Vec<&String> =
                        nodes.iter().filter(|name| !group.contains(name)).collect();
                    cut["from"] = json!(rest);
                }
                entry(at, cut);
                entry(until, json!({ "heal": "all" }));
            }
            7 => {
                entry(at, json!({ "slow": node, "by_ms": dice.between(10, 300) }));
            }
            8 => {
                let by = dice.between(0, 800) as i64 - 400;
                if may_lose_disks {
                    entry(at, json!({ "skew": node, "by_ms": by }));
                }
            }
            _ => {
                if may_lose_disks && document.get("backups").is_some() {
                    entry(at, json!({ "restore": node }));
                }
            }
        }
    }
    script.extend(by_hand(dice, document, nodes));
    let mut mend = |fields: Json| {
        let mut entry = Map::from_iter([("at_ms".to_owned(), MENDED_MS.into())]);
        entry.extend(fields.as_object().expect("an object").clone());
        script.push(Json::Object(entry));
    };
    mend(json!({ "heal": "all" }));
    for node in nodes {
        mend(json!({ "restart": node }));
        mend(json!({ "resume": node }));
    }
    mend(
        json!({ "set": { "/network/loss_percent": 0, "/network/duplicate_percent": 0, "/network/reorder_percent": 0, "/network/jitter": 1 } }),
    );
    let mut rates = Map::new();
    for (i, client) in document["clients"]
        .as_array()
        .expect("a list")
        .iter()
        .enumerate()
    {
        if client.get("random").is_some() {
            rates.insert(format!("/clients/{i}/random/writes_per_s"), 0.into());
            rates.insert(format!("/clients/{i}/random/reads_per_s"), 0.into());
        }
    }
    if !rates.is_empty() {
        script.push(json!({ "at_ms": QUIET_MS, "set": rates }));
    }
    document["script"] = script.into();
}

/// Drops or delays single messages.
fn by_hand(dice: &mut Dice, document: &Json, nodes: &[String]) -> Vec<Json> {
    let clients = document["clients"].as_array().expect("a list");
    let clients = clients.iter().filter_map(|client| client["name"].as_str());
    let all: Vec<&str> = nodes.iter().map(String::as_str).chain(clients).collect();
    let count = dice.between(0, 12);
    let entry = |_| {
        let end = |dice: &mut Dice| {
            if dice.percent(50) {
                json!(all)
            } else {
                json!(dice.pick(&all))
            }
        };
        let mut which = json!({ "from": end(dice), "to": end(dice), "number": dice.between(1, 3) });
        if dice.percent(30) {
            let (message, _) = dice.pick(&MessageKind::NAMED);
            which["message"] = message.into();
        }
        let at = dice.between(100, 2600);
        if dice.percent(50) {
            json!({ "at_ms": at, "drop": which })
        } else {
            json!({ "at_ms": at, "delay": which, "by_ms": dice.between(1, 600) })
        }
    };
    (0..count).map(entry).collect()
}
