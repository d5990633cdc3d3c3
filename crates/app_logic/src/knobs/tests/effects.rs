//! What each knob writes into the scenario, and that the run is then another one.

use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::run;
use replication::scenario::{ProtocolKind, Scenario};
use serde_json::{Value as Json, json};

use super::knobs_of;
use crate::knobs::{Knob, KnobChange};
use crate::store::PageState;
use crate::tests::visitor::changed;
use crate::worker_api::RunSpec;

const SEED: u64 = 5;

/// One thing that a visitor does with a knob, and what comes of it.
struct Turn {
    /// The name of the knob in the page.
    id: &'static str,
    to: To,
    /// The place in the scenario that changes.
    pointer: &'static str,
    /// What is there then.
    value: Json,
    /// Whether the run stays the same, because the change has no effect there.
    is_in_vain: bool,
}

/// Where a knob is put.
enum To {
    /// An option of a choice, or an entry of a list.
    Value(&'static str),
    /// The number of a slider's place.
    Place(u32),
    /// A box is ticked, or cleared.
    Other,
}

fn choose(id: &'static str, value: &'static str) -> Turn {
    Turn::new(id, To::Value(value))
}

fn slide(id: &'static str, place: u32) -> Turn {
    Turn::new(id, To::Place(place))
}

fn tick(id: &'static str) -> Turn {
    Turn::new(id, To::Other)
}

impl Turn {
    fn new(id: &'static str, to: To) -> Self {
        Turn {
            id,
            to,
            pointer: "",
            value: Json::Null,
            is_in_vain: false,
        }
    }

    /// What the scenario has at this place afterwards.
    fn writes(self, pointer: &'static str, value: impl Into<Json>) -> Self {
        let value = value.into();
        Turn {
            pointer,
            value,
            ..self
        }
    }

    /// The run stays the same.
    fn in_vain(self) -> Self {
        Turn {
            is_in_vain: true,
            ..self
        }
    }

    /// The change that a knob offers for this; `None` if it is another knob.
    fn change(&self, knob: &Knob) -> Option<KnobChange> {
        match (knob, &self.to) {
            (Knob::Choice(choice), To::Value(value)) if choice.id == self.id => {
                let mut options = choice.options.iter();
                let place = options.position(|(option, ..)| option == value)?;
                Some(choice.changes[place].clone())
            }
            (Knob::List(list), To::Value(value)) if list.id == self.id => {
                let mut entries = list.entries.iter();
                entries.find(|entry| entry.value == *value)?.change.clone()
            }
            (Knob::Slider(slider), To::Place(place)) if slider.id == self.id => {
                let place = place.checked_sub(slider.first)?;
                Some(slider.stops.get(place as usize)?.change.clone())
            }
            (Knob::Switch(switch), To::Other) if switch.id == self.id => {
                Some(switch.change.clone())
            }
            _ => None,
        }
    }

    /// Does it at the start of the run, as the page does.
    fn after(&self, store: &PageState) -> PageState {
        let knobs = knobs_of(&store.scenario);
        let change = knobs.iter().find_map(|knob| self.change(knob));
        let change = change.unwrap_or_else(|| panic!("{} can't be put there", self.id));
        changed(store, SimTime::ZERO, &change).unwrap_or_else(|why| panic!("{}: {why:?}", self.id))
    }
}

/// The page with a scenario of somebody's own.
fn open(document: &Json) -> PageState {
    let scenario = Scenario::from_document(document.clone()).expect("valid");
    PageState::open(Arc::new(scenario), SEED, document.to_string().into())
}

/// The scenario's text, and the fingerprint of its run.
fn text_and_run(store: &PageState) -> (String, String) {
    let text = store.scenario_text();
    let (document, seed) = (text.clone(), SEED);
    let fingerprint = RunSpec { document, seed }.fingerprint();
    (text, fingerprint.expect("its text is a scenario"))
}

/// Does one thing after another, and looks each time at the scenario's text and at its run.
#[track_caller]
fn check(document: &Json, turns: &[Turn]) {
    let mut store = open(document);
    let (_, mut before) = text_and_run(&store);
    for turn in turns {
        store = turn.after(&store);
        let (text, after) = text_and_run(&store);
        let written: Json = serde_json::from_str(&text).expect("JSON");
        let (id, pointer) = (turn.id, turn.pointer);
        assert_eq!(
            written.pointer(pointer),
            Some(&turn.value),
            "{id}: {pointer}"
        );
        assert_eq!(
            after == before,
            turn.is_in_vain,
            "{id}: the run at {}",
            turn.value
        );
        before = after;
    }
}

/// A scenario with some of its parts replaced.
fn with<const N: usize>(document: &Json, parts: [(&str, Json); N]) -> Json {
    let mut document = document.clone();
    for (name, part) in parts {
        document[name] = part;
    }
    document
}

/// A client that reads and writes all the time.
fn busy(name: &str, keys: &[&str]) -> Json {
    json!({ "name": name, "random": { "writes_per_s": 6, "reads_per_s": 8, "keys": keys } })
}

fn busy_in(region: &str, name: &str, keys: &[&str]) -> Json {
    with(&busy(name, keys), [("region", json!(region))])
}

fn scenario(protocol: Json) -> Json {
    json!({
        "version": 1,
        "title": "Knobs",
        "seed": SEED,
        "protocol": protocol,
        "network": { "replication_lag_ms": 120, "jitter": 4 },
        "reads": { "policy": "any" },
        "clients": [
            busy("Ann", &["a", "b"]),
            busy("Bob", &["b", "a"]),
            { "name": "Cyd", "does": [
                { "write": { "a": 1 } },
                { "wait_ms": 300, "add": { "a": 2 } },
                { "wait_ms": 500, "read": ["a", "b"] },
            ] },
        ],
        "limits": { "time_ms": 4000 },
    })
}

fn regions() -> Json {
    json!([{ "name": "us-east", "nodes": 2 }, { "name": "eu-west", "nodes": 1 }])
}

/// One leader, which crashes and comes back.
fn one_leader() -> Json {
    let protocol = json!({ "kind": "single_leader", "nodes": 3, "partitions": 2 });
    let script =
        json!([{ "at_ms": 1500, "crash": "leader" }, { "at_ms": 2500, "restart": "leader" }]);
    with(&scenario(protocol), [("script", script)])
}

/// The same, and a client writes what the database has to work out.
fn one_leader_and_calls() -> Json {
    let mut document = one_leader();
    let calls = json!({ "name": "Dan", "does": [
        { "wait_ms": 200, "write": { "c": { "call": "NOW()" } } },
        { "wait_ms": 200, "write": { "c": { "call": "UUID()" } } },
    ] });
    document["clients"]
        .as_array_mut()
        .expect("a list")
        .push(calls);
    document
}

fn many_leaders() -> Json {
    let clients = json!([busy("Ann", &["a"]), busy_in("eu-west", "Bob", &["a"])]);
    with(
        &scenario(json!({ "kind": "multi_leader" })),
        [
            ("regions", regions()),
            ("clients", clients),
            ("reads", json!({})),
        ],
    )
}

/// No leader, and one of the copies crashes and comes back.
fn no_leader() -> Json {
    let protocol = json!({ "kind": "leaderless", "nodes": 5, "copies": 3, "w": 2, "r": 2 });
    let script = json!([{ "at_ms": 1000, "crash": "B" }, { "at_ms": 2500, "restart": "B" }]);
    with(&scenario(protocol), [("script", script)])
}

#[test]
fn the_knobs_of_when_a_write_is_done() {
    let mut document = one_leader();
    document["network"]["peer_ms"] = json!(30);
    check(
        &document,
        &[
            choose("done", "semi_sync").writes("/protocol/ack/mode", "semi_sync"),
            slide("semi-sync-timeout", 0).writes("/protocol/ack/timeout_ms", 20),
            choose("done", "standbys").writes("/protocol/ack/mode", "standbys"),
            slide("standbys-n", 2).writes("/protocol/ack/first", 2),
            choose("standbys", "any")
                .writes("/protocol/ack/any", 2)
                .in_vain(),
            choose("done", "in_sync").writes("/protocol/ack/mode", "in_sync"),
            slide("in-sync-min", 3).writes("/protocol/ack/min", 3),
            slide("in-sync-timeout", 0)
                .writes("/protocol/ack/timeout_ms", 20)
                .in_vain(),
            choose("unclean", "anybody")
                .writes("/protocol/ack/unclean", true)
                .in_vain(),
            choose("ack-when", "applied").writes("/protocol/ack/when", "applied"),
            choose("done", "quorum").writes("/protocol/ack/mode", "quorum"),
        ],
    );
}

#[test]
fn the_knobs_of_reads() {
    check(
        &one_leader(),
        &[
            choose("reads", "sticky").writes("/reads/policy", "sticky"),
            choose("reads", "leader_after_write").writes("/reads/policy", "leader_after_write"),
            slide("window", 0).writes("/reads/window_ms", 50),
            choose("reads", "session_token").writes("/reads/policy", "session_token"),
            slide("wait", 0).writes("/reads/wait_ms", 0),
            // It matters only after a failover that loses what a session has seen.
            choose("token", "position")
                .writes("/reads/token", "position")
                .in_vain(),
            choose("reads", "lag_budget").writes("/reads/policy", "lag_budget"),
            slide("max_ms-0", 2).writes("/reads/paths/0/max_ms", 100),
            slide("max_entries-0", 0).writes("/reads/paths/0/max_entries", 0),
            slide("evict", 0).writes("/reads/evict_ms", 50),
            slide("report", 5).writes("/reads/report_ms", 1000),
            choose("leader-reads", "confirmed").writes("/reads/leader", "confirmed"),
            choose("leader-reads", "lease").writes("/protocol/fencing/lease_ms", 300),
        ],
    );
}

#[test]
fn the_knobs_of_failover() {
    check(
        &one_leader(),
        &[
            tick("fencing").writes("/protocol/fencing/lease_ms", 300),
            slide("lease", 0).writes("/protocol/fencing/lease_ms", 50),
            slide("clock-error", 7).writes("/protocol/fencing/clock_error_ms", 1000),
            slide("failure-timeout", 6).writes("/protocol/failure_timeout_ms", 1000),
            slide("heartbeat", 1).writes("/protocol/heartbeat_ms", 50),
            choose("promotion", "reachable").writes("/protocol/promotion", "reachable"),
        ],
    );
}

#[test]
fn the_knobs_of_the_log_and_its_stream() {
    let mut document = one_leader_and_calls();
    document["protocol"]["ack"] = json!({ "mode": "sync" });
    check(
        &document,
        &[
            choose("stream", "statement").writes("/protocol/stream", "statement"),
            choose("stream", "write_ahead_log").writes("/protocol/stream", "write_ahead_log"),
            tick("upgraded-2").writes("/protocol/upgraded", json!(["F2"])),
            choose("visible", "on_append").writes("/protocol/visible", "on_append"),
            slide("disk", 5).writes("/protocol/disk_ms", 20),
            slide("flush", 4)
                .writes("/protocol/flush_ms", 1000)
                .in_vain(),
            slide("apply", 6).writes("/protocol/apply_ms", 50),
            slide("log-keeps", 1).writes("/protocol/log_keeps", 1),
            slide("snapshot", 7).writes("/protocol/snapshot_ms", 5000),
        ],
    );
}

#[test]
fn the_knobs_of_the_network_and_backups() {
    check(
        &one_leader(),
        &[
            slide("run-length", 3).writes("/limits/time_ms", 5000),
            slide("lag-spikes", 3).writes("/network/lag_spikes/to_ms", 500),
            slide("lag-spikes-every", 0).writes("/network/lag_spikes/every_ms", 1000),
            tick("lag-spikes-together").writes("/network/lag_spikes/together", true),
            slide("lag-spikes", 0).writes("/network/lag_spikes", Json::Null),
            choose("lag-split", "unsent").writes("/network/lag_split", json!({ "unsent": 1 })),
            choose("lag-split", "unsent unapplied")
                .writes("/network/lag_split", json!({ "unsent": 1, "unapplied": 1 })),
            slide("loss", 7).writes("/network/loss_percent", 10),
            slide("duplicates", 7).writes("/network/duplicate_percent", 10),
            slide("reordered", 7).writes("/network/reorder_percent", 10),
            slide("held-back", 9).writes("/network/reorder_ms", 2000),
            slide("client-delay", 7).writes("/network/client_ms", 50),
            slide("peer-delay", 5).writes("/network/peer_ms", 20),
            slide("backup-every", 2).writes("/backups/every_ms", 500),
            tick("backup-failing").writes("/backups/failing", true),
            slide("backup-keep", 1).writes("/backups/keep", 2).in_vain(),
            tick("backup-point")
                .writes("/backups/point_in_time", true)
                .in_vain(),
        ],
    );
}

#[test]
fn the_knobs_of_copies_and_places() {
    let third = json!({ "name": "ap-northeast", "nodes": 1 });
    let distance = json!({ "between": ["us-east", "eu-west"], "ms": 50 });
    check(
        &one_leader(),
        &[
            slide("copies", 5).writes("/protocol/nodes", 5),
            slide("partitions", 1).writes("/protocol/partitions", 1),
            slide("partitions", 2).writes("/protocol/partitions", 2),
            tick("together").writes("/protocol/together", json!([["a", "b"]])),
            slide("regions", 3).writes("/regions/2", third),
            choose("region-0", "eu-west").writes("/clients/0/region", "eu-west"),
            slide("distance-0", 8).writes("/network/distances/0", distance),
        ],
    );
}

#[test]
fn the_knobs_of_the_manager() {
    let clients = json!([
        busy("Ann", &["a", "b"]),
        busy("Bob", &["b", "a"]),
        busy_in("eu-west", "Eve", &["a"]),
    ]);
    check(
        &with(
            &one_leader(),
            [("regions", regions()), ("clients", clients)],
        ),
        &[
            choose("promotion", "reachable").writes("/protocol/promotion", "reachable"),
            slide("managers", 3).writes("/protocol/managers", 3),
            choose("manager-region", "eu-west").writes("/protocol/manager_region", "eu-west"),
            choose("replaced-leader", "goes_on").writes("/protocol/replaced_leader", "goes_on"),
        ],
    );
}

#[test]
fn the_knobs_of_many_leaders_that_refuse_a_conflicting_write() {
    check(
        &many_leaders(),
        &[
            choose("conflicts", "refuse").writes("/protocol/conflicts", "refuse"),
            choose("leader-reads", "confirmed").writes("/reads/leader", "confirmed"),
        ],
    );
}

#[test]
fn the_knobs_of_many_leaders() {
    let fourth = json!({ "name": "us-west", "nodes": 2 });
    let first = json!({ "name": "us-east", "nodes": 1 });
    check(
        &many_leaders(),
        &[
            choose("conflicts", "highest_version").writes("/protocol/conflicts", "highest_version"),
            choose("conflicts", "edit_wins").writes("/protocol/conflicts", "edit_wins"),
            choose("conflicts", "last_to_arrive").writes("/protocol/conflicts", "last_to_arrive"),
            choose("conflicts", "siblings").writes("/protocol/conflicts", "siblings"),
            choose("conflicts", "merge").writes("/protocol/conflicts", "merge"),
            choose("writes", "home").writes("/writes/policy", "home"),
            slide("regions", 4).writes("/regions/3", fourth),
            choose("topology", "ring").writes("/protocol/topology", "ring"),
            choose("topology", "star").writes("/protocol/topology", "star"),
            slide("each-region", 1).writes("/regions/0", first),
            slide("distance", 11).writes("/network/distance_ms", 150),
            choose("reads", "nearest").writes("/reads/policy", "nearest"),
        ],
    );
}

#[test]
fn the_knobs_of_no_leader() {
    check(
        &no_leader(),
        &[
            slide("write-quorum", 3).writes("/protocol/w", 3),
            slide("read-quorum", 1).writes("/protocol/r", 1),
            choose("repair", "background").writes("/protocol/repair", "background"),
            choose("repair", "write_back").writes("/protocol/repair", "write_back"),
            choose("repair", "contacted").writes("/protocol/repair", "contacted"),
            choose("reads-sent-to", "r").writes("/protocol/reads_sent_to", "r"),
            slide("one-more", 1).writes("/protocol/speculative_retry_ms", 5),
            choose("quorum", "sloppy").writes("/protocol/quorum", "sloppy"),
            slide("hint-expires", 0).writes("/protocol/hint_expires_ms", 200),
            slide("doubt-after", 0).writes("/protocol/doubt_after_ms", 20),
            slide("anti-entropy", 2).writes("/protocol/anti_entropy_ms", 200),
            slide("tombstone-expires", 1)
                .writes("/protocol/tombstone_expires_ms", 500)
                .in_vain(),
            choose("versions", "dotted").writes("/protocol/versions", "dotted"),
            choose("coordinator", "node").writes("/protocol/coordinator", "node"),
            choose("reads", "sticky").writes("/reads/policy", "sticky"),
            choose("legs", "ymmr").writes("/protocol/legs", "ymmr"),
            choose("legs", "wan").writes("/protocol/legs", "wan"),
            slide("spare", 0).writes("/protocol/nodes", 3),
            slide("copies", 2).writes("/protocol/copies", 2),
        ],
    );
}

#[test]
fn the_knobs_of_quorums_in_regions() {
    let regions = json!([{ "name": "east", "nodes": 3 }, { "name": "west", "nodes": 2 }]);
    let mut document = with(&no_leader(), [("regions", regions)]);
    document["network"]["distance_ms"] = json!(40);
    check(
        &document,
        &[
            choose("write-among", "each_region").writes("/protocol/write_quorum", "each_region"),
            choose("read-among", "own_region").writes("/protocol/read_quorum", "own_region"),
        ],
    );
}

#[test]
fn from_each_kind_to_each_other() {
    // Each has everything that only its own kind allows.
    let mut one = one_leader_and_calls();
    one["protocol"]["fencing"] = json!(true);
    let one = with(
        &one,
        [
            (
                "reads",
                json!({ "policy": "session_token", "leader": "lease" }),
            ),
            ("backups", json!({ "point_in_time": true })),
            ("limits", json!({ "time_ms": 4000, "operations": 200_000 })),
        ],
    );
    let distance = json!({ "between": ["us-east", "eu-west"], "ms": 9 });
    let many = with(
        &many_leaders(),
        [
            (
                "writes",
                json!({ "policy": "home", "homes": { "a": "eu-west" } }),
            ),
            ("network", json!({ "distances": [distance] })),
        ],
    );
    let requests = json!([{ "write": { "a": 1 }, "w": 3 }, { "read": ["a"], "r": 3 }]);
    let clients = json!([{ "name": "Ann", "does": requests }]);
    let none = with(&no_leader(), [("clients", clients)]);
    let kinds = [
        ("single_leader", ProtocolKind::SingleLeader, one),
        ("multi_leader", ProtocolKind::MultiLeader, many),
        ("leaderless", ProtocolKind::Leaderless, none),
    ];
    for (from, _, document) in &kinds {
        for (to, kind, _) in kinds.iter().filter(|(to, ..)| to != from) {
            let store = choose("entrance", to).after(&open(document));
            let written: Json = serde_json::from_str(&store.scenario_text()).expect("JSON");
            assert_eq!(written["protocol"]["kind"], *to, "from {from}");
            let structure = &store.scenario.structure;
            assert_eq!(structure.kind, *kind);
            let has_regions = structure.regions > 1;
            assert!(has_regions || *kind != ProtocolKind::MultiLeader, "{from}");
            let mut run = run::open(store.scenario.clone(), store.seed);
            run.seek(SimTime(u64::MAX));
            assert!(run.now() > SimTime::ZERO, "{from} to {to}");
        }
    }
}

#[test]
fn a_knob_without_a_meaning_is_not_there() {
    let ids = |document: &Json| -> Vec<String> {
        let knobs = knobs_of(&open(document).scenario);
        knobs
            .iter()
            .filter_map(Knob::id)
            .map(str::to_owned)
            .collect()
    };
    let has = |ids: &[String], id: &str| ids.iter().any(|other| other == id);
    let [one, many, none] = [one_leader(), many_leaders(), no_leader()].map(|one| ids(&one));
    for id in ["done", "fencing", "stream", "leader-reads"] {
        assert!(has(&one, id) && !has(&none, id), "{id}");
    }
    assert!(has(&many, "conflicts") && !has(&none, "conflicts"));
    for id in ["promotion", "stream"] {
        assert!(has(&one, id) && !has(&many, id), "{id}");
    }
    for id in ["repair", "write-quorum"] {
        assert!(has(&none, id) && !has(&many, id) && !has(&one, id), "{id}");
    }
}

#[test]
fn a_knob_is_there_only_while_its_setting_counts() {
    let has = |scenario: &Scenario, id: &str| {
        let knobs = knobs_of(&Arc::new(scenario.clone()));
        knobs.iter().any(|knob| knob.id() == Some(id))
    };
    let [one, many, none] = [one_leader(), many_leaders(), no_leader()]
        .map(|document| Scenario::from_document(document).unwrap());
    for (scenario, id, pointer, [without, with]) in [
        (
            &one,
            "held-back",
            "/network/reorder_percent",
            [json!(0), json!(5)],
        ),
        (
            &one,
            "crash-keeps-cache",
            "/protocol/flush_ms",
            [Json::Null, json!(100)],
        ),
        (
            &one,
            "raft-election",
            "/protocol/promotion",
            [json!("reachable"), json!("majority")],
        ),
        (
            &one,
            "each-write",
            "/protocol/ack/mode",
            [json!("sync"), json!("semi-sync")],
        ),
        (
            &many,
            "heartbeat",
            "/protocol/conflicts",
            [json!("merge"), json!("refuse")],
        ),
        (
            &none,
            "blind-writes",
            "/protocol/versions",
            [json!("timestamps"), json!("version_vectors")],
        ),
    ] {
        assert!(!has(&scenario.with(pointer, without).unwrap(), id), "{id}");
        assert!(has(&scenario.with(pointer, with).unwrap(), id), "{id}");
    }
}
