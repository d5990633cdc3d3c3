//! Holds the lists of results against plain enumerations, and against many runs of the ordinary engine.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde_json::{Value as Json, json};

use crate::explore::{Bounds, FaultBounds, Limit, OutcomeSearch};
use crate::primitives::ids::KeyId;
use crate::run;
use crate::scenario::Scenario;
use crate::trace::Kind;

/// The results of the reads and the final values, as texts.
type Lists = [BTreeSet<Vec<String>>; 2];

/// A letter for each step of each client: `r` reads x, and a digit writes itself to x, which is 0 at first.
type Programs = &'static [&'static str];

fn document(protocol: Json, policy: &str, programs: Programs) -> Json {
    let step = |letter: char| match letter.to_digit(10) {
        Some(value) => json!({ "write": { "x": value } }),
        None => json!({ "read": ["x"] }),
    };
    let client = |(name, program): (&str, &&str)| json!({ "name": name, "does": Vec::from_iter(program.chars().map(step)) });
    let clients = ["Ann", "Bob", "Cyd"].into_iter().zip(programs).map(client);
    let mut document = json!({
        "version": 1, "title": "Results", "protocol": protocol, "reads": { "policy": policy },
        "start": { "x": 0 }, "clients": Vec::from_iter(clients),
    });
    if protocol["kind"] == "multi_leader" {
        let regions = ["East", "West"];
        document["regions"] = regions.map(|name| json!({ "name": name })).into();
        for client in 0..programs.len() {
            document["clients"][client]["region"] = regions[client % 2].into();
        }
    }
    document
}

fn scenario(protocol: Json, policy: &str, programs: Programs) -> Scenario {
    Scenario::from_document(document(protocol, policy, programs)).unwrap()
}

/// Searches to the end. The ordinary engine must confirm each run.
fn listed(scenario: &Scenario, bounds: Bounds) -> (OutcomeSearch, Lists) {
    let mut outcomes = OutcomeSearch::new(scenario, bounds).unwrap();
    while !outcomes.advance(1_000).is_over {}
    let (mut lists, names) = (Lists::default(), &scenario.names);
    for it in outcomes.reads() {
        assert!(
            it.run.is_confirmed,
            "{:?} {}",
            it.result, it.run.scenario.document
        );
        assert!(lists[0].insert(it.result.iter().map(|it| it.text(names)).collect()));
    }
    for it in outcomes.finals() {
        assert!(
            it.run.is_confirmed,
            "{:?} {}",
            it.result, it.run.scenario.document
        );
        assert!(lists[1].insert(it.result.iter().map(|it| it.text(names)).collect()));
    }
    (outcomes, lists)
}

fn complete(scenario: &Scenario) -> Lists {
    let (outcomes, lists) = listed(scenario, Bounds::default());
    assert!(outcomes.is_complete(), "{}", outcomes.sentence());
    lists
}

/// A system, written from its description in a textbook and without any code of the search or the protocols.
#[derive(Clone, Copy)]
struct Textbook {
    copies: usize,
    /// The copy that takes a client's write at once. Without one, the write only travels.
    home: fn(usize) -> Option<usize>,
    /// How many copies must have a write before its client goes on.
    w: usize,
    /// How many copies a read asks, one after the other.
    r: usize,
    /// Whether a read asks its client's home, and not any copy.
    reads_at_home: bool,
    /// Whether a copy keeps what arrives last, and not the write that began last.
    by_arrival: bool,
}

#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
struct World {
    /// The values of the writes, in the order in which they began. The first one is the first value.
    values: Vec<u32>,
    /// By copy: the write that it holds.
    holds: Vec<usize>,
    /// A write, its writer's home and the copy that it travels to.
    travels: BTreeSet<(usize, Option<usize>, usize)>,
    clients: Vec<Client>,
}

#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Client {
    step: usize,
    writes: Option<usize>,
    /// The copies that have answered its read, and the newest write among their answers.
    asked: BTreeSet<usize>,
    newest: usize,
    got: Vec<u32>,
}

impl Textbook {
    fn next(&self, world: &World, programs: Programs) -> Vec<World> {
        let mut all = Vec::new();
        for &(write, from, to) in &world.travels {
            // A leader sends its writes in their order.
            if from.is_none() || (0..write).all(|it| !world.travels.contains(&(it, from, to))) {
                let mut next = world.clone();
                next.travels.remove(&(write, from, to));
                if self.by_arrival || write > next.holds[to] {
                    next.holds[to] = write;
                }
                all.push(next);
            }
        }
        for (id, client) in world.clients.iter().enumerate() {
            let Some(letter) = programs[id].chars().nth(client.step) else {
                continue;
            };
            let home = (self.home)(id);
            let mut next = world.clone();
            match (letter.to_digit(10), client.writes) {
                (Some(value), None) => {
                    let write = next.values.len();
                    next.values.push(value);
                    next.clients[id].writes = Some(write);
                    home.inspect(|home| next.holds[*home] = write);
                    let others = (0..self.copies).filter(|copy| Some(*copy) != home);
                    next.travels.extend(others.map(|to| (write, home, to)));
                    all.push(next);
                }
                (_, Some(write)) => {
                    let lacking = world.travels.iter().filter(|it| it.0 == write).count();
                    (next.clients[id].step, next.clients[id].writes) = (client.step + 1, None);
                    all.extend((self.copies - lacking >= self.w).then_some(next));
                }
                (None, None) => {
                    let copies = (0..self.copies).filter(|copy| !client.asked.contains(copy));
                    for copy in copies.filter(|copy| !self.reads_at_home || Some(*copy) == home) {
                        let mut next = world.clone();
                        let client = &mut next.clients[id];
                        client.asked.insert(copy);
                        client.newest = client.newest.max(world.holds[copy]);
                        if client.asked.len() == self.r {
                            client.got.push(world.values[client.newest]);
                            (client.step, client.newest) = (client.step + 1, 0);
                            client.asked.clear();
                        }
                        all.push(next);
                    }
                }
            }
        }
        all
    }

    fn results(&self, programs: Programs) -> Lists {
        let mut open = vec![World {
            values: vec![0],
            holds: vec![0; self.copies],
            clients: vec![Client::default(); programs.len()],
            ..World::default()
        }];
        let (mut seen, mut lists) = (BTreeSet::new(), Lists::default());
        while let Some(world) = open.pop() {
            let next = self.next(&world, programs);
            if next.is_empty() {
                let got = world.clients.iter().flat_map(|client| &client.got);
                lists[0].insert(got.map(u32::to_string).collect());
                let held = world.holds.iter().map(|it| world.values[*it].to_string());
                lists[1].insert(vec![Vec::from_iter(BTreeSet::from_iter(held)).join(" ≠ ")]);
            }
            open.extend(next.into_iter().filter(|it| seen.insert(it.clone())));
        }
        lists
    }
}

#[test]
fn the_lists_are_those_of_a_plain_enumeration() {
    let one_leader = Textbook {
        copies: 3,
        home: |_| Some(0),
        w: 1,
        r: 1,
        reads_at_home: false,
        by_arrival: false,
    };
    let two_leaders = Textbook {
        copies: 2,
        home: |client| Some(client % 2),
        reads_at_home: true,
        ..one_leader
    };
    let no_leader = Textbook {
        home: |_| None,
        ..one_leader
    };
    let log = |mode| {
        // In a textbook, a copy that has a write shows it.
        let ack = json!({ "mode": mode, "when": "applied" });
        json!({ "kind": "single_leader", "ack": ack, "nodes": 3, "visible": "on_append" })
    };
    let leaders = |conflicts| json!({ "kind": "multi_leader", "conflicts": conflicts });
    let quorums = |n: u8, w: u8, r: u8| json!({ "kind": "leaderless", "nodes": n, "w": w, "r": r, "repair": "off", "coordinator": "proxy" });
    // Clients that differ only by their names or their values look interchangeable, and are not.
    let small: &[Programs] = &[&["1", "rr"], &["1", "r", "r"], &["1r", "2"]];
    let large: &[Programs] = &[small, &[&["12", "rrr"], &["1r", "2r"], &["1", "2", "rr"]]].concat();
    for (protocol, policy, textbook, cases) in [
        (log("async"), "any", one_leader, large),
        (
            log("async"),
            "leader",
            Textbook {
                reads_at_home: true,
                ..one_leader
            },
            large,
        ),
        (log("sync"), "any", Textbook { w: 3, ..one_leader }, large),
        (leaders("last_write_wins"), "leader", two_leaders, large),
        (
            leaders("last_write_wins"),
            "any",
            Textbook {
                reads_at_home: false,
                ..two_leaders
            },
            large,
        ),
        (
            leaders("last_to_arrive"),
            "leader",
            Textbook {
                by_arrival: true,
                ..two_leaders
            },
            large,
        ),
        (
            quorums(2, 1, 1),
            "any",
            Textbook {
                copies: 2,
                ..no_leader
            },
            large,
        ),
        (
            quorums(2, 2, 1),
            "any",
            Textbook {
                copies: 2,
                w: 2,
                ..no_leader
            },
            large,
        ),
        (
            quorums(3, 2, 2),
            "any",
            Textbook {
                w: 2,
                r: 2,
                ..no_leader
            },
            small,
        ),
    ] {
        for programs in cases {
            let scenario = scenario(protocol.clone(), policy, programs);
            assert_eq!(
                complete(&scenario),
                textbook.results(programs),
                "{}",
                scenario.document
            );
        }
    }
}

/// Small scenarios with the features that a search treats in a way of its own.
fn various() -> Vec<Json> {
    let log = |mode| json!({ "kind": "single_leader", "nodes": 3, "ack": { "mode": mode } });
    let leaders = |conflicts| json!({ "kind": "multi_leader", "conflicts": conflicts });
    let with = |mut document: Json, pointer: &str, value: Json| {
        *document.pointer_mut(pointer).unwrap() = value;
        document
    };
    let two_logs = json!({ "kind": "single_leader", "nodes": 2, "partitions": 2 });
    let two_logs = with(
        document(two_logs, "any", &["12", "r"]),
        "/clients/0/does/1/write",
        json!({ "y": 2 }),
    );
    let depends = json!([
        { "read": ["x"] }, { "when": { "saw": { "x": 1 } }, "write": { "x": { "saw": "x", "times": 5 } } },
        { "read": ["x"] },
    ]);
    let hands_over =
        json!([{ "after": { "client": "Bob", "step": 1 }, "read": ["x"] }, { "read": ["x"] }]);
    let depends = with(
        document(log("async"), "leader", &["1", "", ""]),
        "/clients/1/does",
        depends,
    );
    let repairs = json!({ "kind": "leaderless", "nodes": 2, "w": 1, "r": 1, "repair": "background", "coordinator": "node" });
    let vectors = json!({ "kind": "leaderless", "nodes": 2, "w": 1, "r": 2, "versions": "dotted" });
    // Heartbeats tell the followers of a commit while the clients still read.
    let mut commits = log("quorum");
    commits["heartbeat_ms"] = 30.into();
    vec![
        document(log("async"), "sticky", &["1r", "rr"]),
        document(log("async"), "session_token", &["1r", "rr"]),
        with(two_logs, "/clients/1/does/0/read", json!(["x", "y"])),
        with(depends, "/clients/2/does", hands_over),
        document(leaders("siblings"), "nearest", &["1r", "2r"]),
        document(leaders("last_to_arrive"), "any", &["1r", "2"]),
        document(repairs, "any", &["1", "rr"]),
        document(vectors, "any", &["1r", "2"]),
        document(commits, "sticky", &["1r", "r"]),
    ]
}

/// The results of one run of the ordinary engine, as its records and views show them.
fn results_of(scenario: &Arc<Scenario>, seed: u64) -> [Vec<String>; 2] {
    let mut run = run::open(Arc::clone(scenario), seed);
    run.seek(scenario.limits.time);
    let names = &scenario.names;
    let text = |mut values: Vec<_>| {
        values.sort();
        Vec::from_iter(values.into_iter().map(|it| names.value(it))).join(" | ")
    };
    let mut saw = BTreeMap::new();
    for op in scenario.step_ops() {
        let step =
            &scenario.document["clients"][usize::from(op.client.0)]["does"][op.number as usize];
        let keys = 0..step["read"].as_array().map_or(0, Vec::len) as u8;
        saw.extend(keys.map(|key| ((op, KeyId(key)), Vec::new())));
    }
    for record in run.records() {
        if let Kind::Saw { op, key, held, .. } = record.kind {
            saw.get_mut(&(op, key)).unwrap().push(held.value);
        }
    }
    let reads = saw.into_values().map(|values| match values[..] {
        [] => "(skipped)".to_owned(),
        _ => text(values),
    });
    let nodes = run.nodes();
    let finals = (0..scenario.structure.keys).map(|key| {
        let copies = nodes.iter().filter_map(|node| {
            let siblings = node.siblings.iter().filter(|it| it.0 == KeyId(key));
            let first = node.held.get(usize::from(key))?.value;
            Some(text(siblings.map(|it| it.1.value).chain([first]).collect()))
        });
        Vec::from_iter(BTreeSet::from_iter(copies)).join(" ≠ ")
    });
    [reads.collect(), finals.collect()]
}

fn no_run_has_another_result(seeds: u64) {
    for mut document in various() {
        // Very different delays, so that many messages overtake others.
        document["network"] =
            json!({ "replication_lag_ms": 15, "peer_ms": 8, "client_ms": 8, "jitter": 12 });
        if document["protocol"]["kind"] == "multi_leader" {
            document["network"]["distance_ms"] = 5.into();
        }
        // The lists are those without elections and timeouts, so no delay may cause one.
        if document["protocol"]["kind"] == "single_leader" {
            document["protocol"]["failure_timeout_ms"] = 10_000.into();
        }
        document["network"]["client_timeout_ms"] = 10_000.into();
        document["limits"] = json!({ "time_ms": 3_000 });
        let scenario = Arc::new(Scenario::from_document(document).unwrap());
        let (lists, mut seen) = (complete(&scenario), Lists::default());
        for seed in 0..seeds {
            for (list, result) in results_of(&scenario, seed).into_iter().enumerate() {
                assert!(
                    lists[list].contains(&result),
                    "seed {seed}: {result:?} {lists:?} {}",
                    scenario.document
                );
                seen[list].insert(result);
            }
        }
        let counts = |lists: &Lists| lists.each_ref().map(BTreeSet::len);
        println!("{:?} of {:?}", counts(&seen), counts(&lists));
        let differs = lists[1].iter().flatten().any(|value| value.contains('≠'));
        assert_eq!(
            differs,
            scenario.document["protocol"]["conflicts"] == "last_to_arrive"
        );
        assert!(seen[0].len() > 1, "{}", scenario.document);
    }
}

#[test]
fn a_few_thousand_runs_have_no_other_result() {
    no_run_has_another_result(300);
}

#[test]
#[ignore = "it takes minutes"]
fn weekly_a_hundred_thousand_seeds_have_no_other_result() {
    no_run_has_another_result(100_000);
}

#[test]
fn a_failover_can_lose_the_final_value_and_each_run_is_confirmed() {
    let log = json!({ "kind": "single_leader", "nodes": 3, "promotion": "majority" });
    let scenario = scenario(log, "leader", &["1r"]);
    let finals = |faults| {
        let (outcomes, [_, finals]) = listed(
            &scenario,
            Bounds {
                faults,
                ..Bounds::default()
            },
        );
        assert!(outcomes.is_complete());
        Vec::from_iter(finals.into_iter().flatten())
    };
    let none = FaultBounds::default();
    assert_eq!(finals(none), ["1"]);
    assert!(
        finals(FaultBounds {
            elections: 1,
            ..none
        })
        .contains(&"0".to_owned())
    );
    // No timer sends the entry again.
    assert_eq!(finals(FaultBounds { lost: 1, ..none }), ["0 ≠ 1", "1"]);
    finals(FaultBounds { crashes: 1, ..none });
}

#[test]
fn at_a_limit_it_says_what_it_knows() {
    let quorums = json!({ "kind": "leaderless", "nodes": 3, "w": 2, "r": 2, "repair": "off", "coordinator": "proxy" });
    let scenario = scenario(quorums, "any", &["12", "rr", "3r"]);
    let (outcomes, lists) = listed(
        &scenario,
        Bounds {
            bytes: 1,
            ..Bounds::default()
        },
    );
    assert_eq!(
        (outcomes.limit(), outcomes.is_complete()),
        (Some(Limit::Memory), false)
    );
    assert!(lists[0].len() > 3 && lists[1].len() == 2, "{lists:?}");
    let said = outcomes.sentence();
    assert!(
        said.starts_with("More results may be") && said.contains("memory"),
        "{said}"
    );
}

#[test]
fn a_search_that_is_stopped_at_once_is_not_complete() {
    let scenario = scenario(json!({ "kind": "single_leader" }), "any", &["1", "r"]);
    let mut outcomes = OutcomeSearch::new(&scenario, Bounds::default()).unwrap();
    outcomes.stop();
    assert!(outcomes.progress().is_over && !outcomes.is_complete());
    assert_eq!(outcomes.reads().len(), 2);
}

#[test]
fn the_draws_of_one_seed_make_no_complete_list() {
    let quorums = json!({ "kind": "leaderless", "nodes": 2, "w": 1, "r": 1, "reads_sent_to": "r" });
    let (outcomes, _) = listed(&scenario(quorums, "any", &["1", "r"]), Bounds::default());
    assert!(outcomes.limit().is_none() && !outcomes.is_complete());
    assert!(outcomes.sentence().contains("Another seed"));
}

#[test]
fn too_many_ways_to_choose_replicas_are_refused() {
    let scenario = scenario(
        json!({ "kind": "single_leader", "nodes": 3 }),
        "any",
        &["rrrrrrrrrrr"],
    );
    let refused = OutcomeSearch::new(&scenario, Bounds::default()).unwrap_err();
    assert!(refused.to_string().contains("177147 ways"), "{refused}");
}
