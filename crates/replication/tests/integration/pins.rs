//! What pins a figure: names, first values, `ask`, `via`, `say`, and clients that coordinate.

use std::sync::Arc;

use replication::explore::{Answer, Bounds, Search};
use replication::primitives::ids::{OpId, Place};
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::run::{self, Run};
use replication::scenario::{Delivery, Scenario, StepTrigger};
use replication::trace::{Kind, MessageKind, Outcome};
use serde_json::{Value as Json, json};

const CITIES: [&str; 3] = ["Oslo", "Lima", "Pune"];

/// Alice takes these steps among the three cities.
fn cities(kind: &str, does: Json) -> Scenario {
    Scenario::from_document(json!({
        "version": 1, "title": "Cities",
        "protocol": { "kind": kind, "names": CITIES },
        "clients": [{ "name": "Alice", "does": does }],
    }))
    .expect("valid")
}

/// Alice's write reaches Oslo and Lima, and Bob asks Pune.
fn read_that_misses() -> Scenario {
    Scenario::from_document(json!({
        "version": 1, "title": "A read that misses",
        "protocol": { "kind": "leaderless", "names": CITIES, "w": 2, "r": 1, "coordinator": "client" },
        "start": { "x": 0 },
        "clients": [
            { "name": "Alice", "does": [{ "write": { "x": 1 }, "say": "Two copies have it." }] },
            { "name": "Bob", "does": [{ "wait_ms": 500, "read": ["x"], "ask": ["Pune"] }] },
        ],
        "deliveries": [{ "message": "store", "from": "Alice", "to": "Pune", "at_ms": 900 }],
    }))
    .expect("valid")
}

fn finished(scenario: &Scenario, seed: u64) -> Box<dyn Run> {
    let mut run = run::open(Arc::new(scenario.clone()), seed);
    run.seek(SimTime(u64::MAX));
    run
}

/// What each read returned, and from where, as "0 at Pune".
fn seen(scenario: &Scenario, seed: u64) -> Vec<String> {
    let (run, names) = (finished(scenario, seed), &scenario.names);
    let seen = run.records().iter().filter_map(|record| match record.kind {
        Kind::Saw { from, held, .. } => Some(format!(
            "{} at {}",
            names.value(held.value),
            names.node(from)
        )),
        _ => None,
    });
    seen.collect()
}

fn refusal(scenario: &Scenario, pointer: &str, value: Json) -> String {
    scenario
        .with(pointer, value)
        .expect_err("refused")
        .to_string()
}

#[test]
fn a_policy_that_is_chosen_later_overrules_ask() {
    let read = json!([{ "wait_ms": 100, "read": ["x"], "ask": ["Pune"] }]);
    let mut document = cities("single_leader", read).document;
    document["reads"] = json!({ "policy": "any" });
    let pinned = Scenario::from_document(document).unwrap();
    let with = |policy: &str| pinned.with("/reads/policy", policy.into()).unwrap();
    let later =
        pinned.with_intervention(SimTime(1), json!({ "set": { "/reads/policy": "leader" } }));
    assert_eq!(seen(&with("any"), 1), ["nothing at Pune"]);
    assert_eq!(seen(&with("leader"), 1), ["nothing at Oslo"]);
    assert_eq!(seen(&later.unwrap(), 1), ["nothing at Oslo"]);
    let own = pinned.with("/clients/0/does/0/read_policy", "leader".into());
    assert_eq!(seen(&own.unwrap(), 1), ["nothing at Oslo"]);
}

#[test]
fn a_pinned_figure_is_the_same_under_a_hundred_seeds_and_a_higher_r_cures_it() {
    let figure = read_that_misses();
    let cured = figure.with("/protocol/r", json!(2)).unwrap();
    for seed in 0..100 {
        assert_eq!(seen(&figure, seed), ["0 at Pune"]);
        assert_eq!(seen(&cured, seed), ["1 at Oslo"]);
    }
}

#[test]
fn clients_that_coordinate_talk_only_to_copies_and_deliveries_name_each_message() {
    let figure = read_that_misses();
    let run = finished(&figure, 1);
    let sent: Vec<Delivery> = Delivery::of_each_sent(run.records())
        .map(|(_, it)| it)
        .collect();
    assert_eq!(sent.len(), 8);
    let is_copy = |place| matches!(place, Place::Node(node) if node.0 < 3);
    let is_client = |place| matches!(place, Place::Client(_));
    for Delivery { from, to, .. } in &sent {
        assert!(is_client(*from) && is_copy(*to) || is_copy(*from) && is_client(*to));
    }
    assert!(sent.contains(&figure.deliveries[0]));
    let crash = json!([{ "at_ms": 1, "crash": "proxy" }]);
    assert!(refusal(&figure, "/script", crash).ends_with("not allowed: Oslo, Lima, Pune"));
}

#[test]
fn a_cut_between_a_client_and_a_copy_hits_no_other_client() {
    let script = json!([{ "at_ms": 0, "cut": "Alice", "from": "Pune" }]);
    let changes = [
        ("/script", script),
        ("/deliveries", json!([])),
        ("/clients/0/does/0/wait_ms", json!(1)),
        ("/clients/1/does/0/wait_ms", json!(8000)),
        ("/clients/1/does/0/ask", json!(CITIES)),
    ];
    let figure = read_that_misses().with_all(changes).unwrap();
    let run = finished(&figure, 1);
    let lost = Delivery::of_each_sent(run.records()).filter(|(_, it)| it.arrives.is_none());
    assert_eq!(
        lost.map(|(_, it)| it.message).collect::<Vec<_>>(),
        [MessageKind::Store]
    );
    assert!(seen(&figure, 1)[0].starts_with("1 at"));
}

#[test]
fn every_kind_shows_first_values_and_builds_on_them() {
    let read = json!({ "wait_ms": 2000, "read": ["x", "cart"], "ask": ["Pune"] });
    let does = json!([
        read, { "add": { "x": 2 } }, { "insert": { "cart": "eggs" } }, { "remove": { "cart": "ham" } }, read,
    ]);
    let mut figures = vec![
        cities("single_leader", does.clone()),
        cities("leaderless", does.clone()),
    ];
    for conflicts in [
        "last_write_wins",
        "highest_version",
        "merge",
        "siblings",
        "refuse",
    ] {
        let many = cities("multi_leader", does.clone());
        figures.push(many.with("/protocol/conflicts", json!(conflicts)).unwrap());
    }
    for figure in figures {
        let figure = figure
            .with("/start", json!({ "x": 5, "cart": ["ham", "milk"] }))
            .unwrap();
        let protocol = &figure.document["protocol"];
        let expected = ["5", "{ham, milk}", "7", "{eggs, milk}"].map(|it| format!("{it} at Pune"));
        assert_eq!(seen(&figure, 1), expected, "{protocol}");
        let shown = |run: &dyn Run| figure.names.value(run.nodes()[2].held[0].value);
        assert_eq!(
            shown(&*run::open(Arc::new(figure.clone()), 1)),
            "5",
            "{protocol}"
        );
        assert_eq!(shown(&*finished(&figure, 1)), "7", "{protocol}");
    }
}

#[test]
fn a_first_value_that_was_erased_stays_away() {
    let read = json!({ "wait_ms": 2000, "read": ["x"], "ask": ["Oslo"] });
    for kind in ["single_leader", "multi_leader", "leaderless"] {
        let figure = cities(
            kind,
            json!([{ "write": { "x": null } }, read, { "add": { "x": 2 } }, read]),
        );
        let figure = figure.with("/start", json!({ "x": 5 })).unwrap();
        assert_eq!(seen(&figure, 1), ["nothing at Oslo", "2 at Oslo"], "{kind}");
    }
}

#[test]
fn via_chooses_who_takes_a_write_and_a_follower_refuses() {
    let does = json!([{ "write": { "x": 1 }, "via": "Lima" }]);
    let many = cities("multi_leader", does.clone());
    let changes = [
        ("/protocol/coordinator", json!("node")),
        ("/clients/0/does", does.clone()),
    ];
    let none = cities("leaderless", json!([])).with_all(changes).unwrap();
    for (figure, seed) in [many, none]
        .iter()
        .flat_map(|it| (0..10).map(move |seed| (it, seed)))
    {
        let by_lima = |kind| matches!(kind, Kind::Acknowledged { node, .. } if node.0 == 1);
        assert!(
            finished(figure, seed)
                .records()
                .iter()
                .any(|it| by_lima(it.kind))
        );
    }
    let run = finished(&cities("single_leader", does), 1);
    let is_refused = |kind| {
        matches!(
            kind,
            Kind::Ended {
                outcome: Outcome::Refused,
                ..
            }
        )
    };
    assert!(run.records().iter().any(|it| is_refused(it.kind)));
}

#[test]
fn names_work_in_settings_and_added_replicas_get_free_ones() {
    let one = cities("single_leader", json!([]));
    let ack = json!({ "mode": "standbys", "of": ["Pune"] });
    assert!(one.with("/protocol/ack", ack).is_ok());
    let names = |figure: &Scenario, names: Json, nodes: u8| {
        let changes = [
            ("/protocol/names", names),
            ("/protocol/nodes", json!(nodes)),
        ];
        figure.with_all(changes).unwrap().names.nodes[..usize::from(nodes)].join(" ")
    };
    assert_eq!(names(&one, json!(CITIES), 2), "Oslo Lima");
    assert_eq!(names(&one, json!(["P", "F2"]), 4), "P F2 F3 F4");
    assert_eq!(
        names(&cities("leaderless", json!([])), json!(["C", "D"]), 4),
        "C D E F"
    );
}

#[test]
fn lines_wait_for_their_step_or_their_time_and_the_run_lasts_until_then() {
    let script = json!([{ "at_ms": 9000, "say": "Later." }]);
    let figure = read_that_misses().with("/script", script).unwrap();
    let lines: Vec<_> = figure
        .step_captions()
        .iter()
        .map(|it| (it.trigger, it.say))
        .collect();
    let write = OpId {
        client: replication::primitives::ids::ClientId(0),
        number: 0,
    };
    let later = SimTime(9_000_000);
    assert_eq!(
        lines,
        [
            (StepTrigger::Ended(write), "Two copies have it."),
            (StepTrigger::At(later), "Later.")
        ]
    );
    assert!(finished(&figure, 1).now() >= later);
}

#[test]
fn a_search_follows_the_pins_and_the_engine_confirms_what_it_finds() {
    let answer = |figure: &Scenario| {
        let mut search = Search::new(figure, Promise::Linearizable, Bounds::default()).unwrap();
        while !search.advance(10_000).is_over {}
        search.answer()
    };
    let Answer::Broken(found) = answer(&read_that_misses()) else {
        panic!("the read can miss the write");
    };
    assert!(found.is_confirmed);
    assert_eq!(seen(&found.scenario, found.scenario.seed), ["0 at Pune"]);
    let two = read_that_misses().with("/clients/1/does/0/ask", json!(["Lima", "Pune"]));
    assert_eq!(answer(&two.unwrap()), Answer::Never);
}

#[test]
fn what_makes_no_sense_is_refused() {
    let figure = read_that_misses();
    let set = |set: Json| json!([{ "at_ms": 5, "set": set }]);
    for (pointer, value, says) in [
        (
            "/protocol/names/1",
            json!("Oslo"),
            "another replica has this name",
        ),
        ("/protocol/names/1", json!("Bob"), "a client has this name"),
        ("/protocol/names/1", json!("all"), "a meaning of its own"),
        (
            "/protocol/versions",
            json!("dotted"),
            "a node has to number the writes",
        ),
        ("/protocol/copies", json!(2), "the copies of x: Oslo, Lima"),
        ("/start/x", json!(0.5), "a whole number"),
        ("/clients/1/does/0/ask", json!(["Rome"]), "Oslo, Lima, Pune"),
        (
            "/clients/1/does/0/ask",
            json!(["Pune", "Pune"]),
            "each replica once",
        ),
        ("/clients/0/does/0/ask", json!(["Pune"]), "only reads ask"),
        (
            "/clients/0/does/0/via",
            json!("Pune"),
            "it names the coordinator",
        ),
        ("/clients/0/does/0/say", json!(""), "a text of 1 to 500"),
        (
            "/script",
            set(json!({ "/protocol/coordinator": "proxy" })),
            "within a run",
        ),
        (
            "/script",
            set(json!({ "/protocol/names/0": "Rome" })),
            "within a run",
        ),
    ] {
        let refusal = refusal(&figure, pointer, value);
        assert!(refusal.contains(says), "{refusal}");
    }
}

#[test]
fn a_history_has_the_first_values_and_tells_a_write_of_the_same_value_apart() {
    let lines = |figure: &Scenario| -> Vec<Json> {
        let history = replication::history::history(figure, finished(figure, 1).records());
        history
            .text
            .lines()
            .map(|line| line.parse().unwrap())
            .collect()
    };
    let plain = lines(&read_that_misses());
    assert_eq!(plain[0]["initial"], json!({ "x": 0 }));
    assert_eq!([&plain[1]["value"], &plain[2]["value"]], [1, 0]);
    let same = lines(&read_that_misses().with("/start/x", json!(1)).unwrap());
    assert_eq!(
        [&same[1]["value"], &same[2]["value"]],
        [&json!("1 (#1)"), &json!(1)]
    );
}
