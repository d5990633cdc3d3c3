//! Outages of hand-written histories, and a comparison with what busy writers experienced.

use std::sync::Arc;

use serde_json::{Value as Json, json};

use super::*;
use crate::measure::{Metrics, measure_run};
use crate::primitives::ids::{Places, Position};
use crate::run::{self, Run};
use crate::trace::{Action, Outcome, Seq};

/// A system with busy clients. If it has many leaders, they are in two regions.
fn scenario(protocol: Json, script: Json) -> Scenario {
    let regions = if protocol["kind"] == "multi_leader" {
        json!([{ "name": "eu" }, { "name": "us" }])
    } else {
        Json::Null
    };
    let mut document = json!({
        "version": 1,
        "title": "A busy system",
        "protocol": protocol,
        "network": { "client_timeout_ms": 200 },
        "clients": [
            { "name": "Alice", "random": { "keys": ["x", "y"], "writes_per_s": 40 } },
            { "name": "Bob", "random": { "keys": ["x", "y"], "writes_per_s": 40 } },
            { "name": "Carol", "random": { "keys": ["x", "y"], "writes_per_s": 40 } },
        ],
        "script": script,
        "limits": { "time_ms": 8000 },
    });
    if !regions.is_null() {
        document["regions"] = regions;
    }
    Scenario::from_document(document).expect("valid")
}

fn one_leader(ack: Json) -> Json {
    json!({ "kind": "single_leader", "nodes": 3, "ack": ack })
}

const LEADER: NodeId = NodeId(0);
const FIRST: NodeId = NodeId(1);
const SECOND: NodeId = NodeId(2);

fn promoted(node: NodeId, epoch: u32) -> Kind {
    Kind::Promoted {
        node,
        partition: PartitionId(0),
        epoch,
        last: Position::default(),
    }
}

fn crashed(node: NodeId) -> Kind {
    let disk_lost = false;
    Kind::Crashed { node, disk_lost }
}

/// The outages of a history, with their beginnings and ends in milliseconds. The history begins with a
/// leader.
fn outages(protocol: Json, history: &[(u64, Kind)]) -> Vec<(u64, Option<u64>)> {
    let scenario = scenario(protocol, json!([]));
    let mut kinds = Vec::new();
    if scenario.structure.kind == ProtocolKind::SingleLeader {
        kinds.push((0, promoted(LEADER, 1)));
    }
    kinds.extend(history.iter().copied());
    outages_of(&scenario, &kinds)
}

#[test]
fn nobody_leads_from_the_crash_to_the_promotion() {
    let history = [(100, crashed(LEADER)), (439, promoted(FIRST, 2))];
    let ack = json!({ "mode": "async" });
    assert_eq!(outages(one_leader(ack), &history), [(100, Some(439))]);
}

#[test]
fn a_crash_of_a_follower_is_an_outage_only_if_the_rule_needs_it() {
    let history = [
        (100, crashed(FIRST)),
        (200, crashed(SECOND)),
        (300, Kind::Restarted { node: FIRST }),
        (400, Kind::Restarted { node: SECOND }),
    ];
    for (ack, expected) in [
        (json!({ "mode": "async" }), vec![]),
        (json!({ "mode": "quorum" }), vec![(200, Some(300))]),
        (json!({ "mode": "sync" }), vec![(100, Some(400))]),
        // Clients wait only 200 ms.
        (
            json!({ "mode": "semi_sync", "k": 1, "timeout_ms": 100 }),
            vec![],
        ),
        (
            json!({ "mode": "semi_sync", "k": 1, "timeout_ms": 1000 }),
            vec![(200, Some(300))],
        ),
        (
            json!({ "mode": "standbys", "any": 1, "of": ["F1"] }),
            vec![(100, Some(300))],
        ),
    ] {
        assert_eq!(
            outages(one_leader(ack.clone()), &history),
            expected,
            "{ack}"
        );
    }
}

#[test]
fn a_semi_sync_leader_that_has_fallen_back_needs_nobody() {
    let partition = PartitionId(0);
    let node = LEADER;
    let history = [
        (100, crashed(FIRST)),
        (200, crashed(SECOND)),
        (1300, Kind::FellBack { node, partition }),
    ];
    let ack = json!({ "mode": "semi_sync", "k": 1, "timeout_ms": 1000 });
    assert_eq!(outages(one_leader(ack), &history), [(200, Some(1300))]);
}

#[test]
fn a_leader_that_is_paused_without_a_lease_or_out_of_reach_takes_no_writes() {
    let (node, partition) = (LEADER, PartitionId(0));
    let only = |nodes, clients| Places { nodes, clients };
    let cut = |from, to| Kind::Cut {
        from,
        to,
        both_ways: true,
    };
    let history = [
        (100, Kind::Paused { node }),
        (200, Kind::Resumed { node }),
        (300, Kind::LeaseLost { node, partition }),
        (400, Kind::LeaseRegained { node, partition }),
        // First only Alice is cut off, then all clients.
        (500, cut(only(0, 0b001), only(0b001, 0))),
        (600, cut(only(0, 0b110), only(0b001, 0))),
        (
            700,
            Kind::Healed {
                from: only(0, 0b010),
                to: only(0b001, 0),
            },
        ),
        // The leader is cut off from both followers. A majority needs one of them.
        (800, cut(only(0b001, 0), only(0b110, 0))),
    ];
    let expected = [
        (100, Some(200)),
        (300, Some(400)),
        (600, Some(700)),
        (800, None),
    ];
    let ack = json!({ "mode": "quorum" });
    assert_eq!(outages(one_leader(ack), &history), expected);
}

#[test]
fn a_new_leader_serves_once_the_leases_before_it_are_over() {
    let (node, partition, epoch) = (FIRST, PartitionId(0), 2);
    let history = [
        (100, crashed(LEADER)),
        (400, promoted(FIRST, 2)),
        (
            900,
            Kind::Serving {
                node,
                partition,
                epoch,
            },
        ),
    ];
    let mut protocol = one_leader(json!({ "mode": "async" }));
    protocol["fencing"] = json!({ "lease_ms": 200 });
    assert_eq!(outages(protocol, &history), [(100, Some(900))]);
}

#[test]
fn a_new_leader_has_no_standby_until_one_answers() {
    let (node, partition, of, connected) = (FIRST, PartitionId(0), SECOND, true);
    let history = [
        (100, crashed(LEADER)),
        (400, promoted(FIRST, 2)),
        (
            420,
            Kind::Standby {
                node,
                partition,
                of,
                connected,
            },
        ),
    ];
    let ack = json!({ "mode": "standbys", "first": 1 });
    assert_eq!(outages(one_leader(ack), &history), [(100, Some(420))]);
}

#[test]
fn a_restart_in_the_same_instant_is_no_outage() {
    let history = [
        (100, crashed(LEADER)),
        (100, promoted(FIRST, 2)),
        (200, crashed(FIRST)),
        (300, promoted(SECOND, 3)),
        (300, crashed(SECOND)),
    ];
    let ack = json!({ "mode": "async" });
    assert_eq!(outages(one_leader(ack), &history), [(200, None)]);
}

#[test]
fn with_many_leaders_one_is_enough() {
    let protocol = json!({ "kind": "multi_leader" });
    let leaders: Vec<NodeId> = {
        let structure = scenario(protocol.clone(), json!([])).structure;
        let regions = (0..structure.regions).map(crate::primitives::ids::RegionId);
        regions.map(|region| structure.leader_of(region)).collect()
    };
    let history = [
        (100, crashed(leaders[0])),
        (200, crashed(leaders[1])),
        (300, Kind::Restarted { node: leaders[0] }),
    ];
    assert_eq!(outages(protocol, &history), [(200, Some(300))]);
}

#[test]
fn without_a_leader_w_copies_of_each_key_are_needed() {
    let history = [
        (100, crashed(NodeId(0))),
        (200, crashed(NodeId(1))),
        (300, Kind::Restarted { node: NodeId(0) }),
    ];
    let of = |w: u8| json!({ "kind": "leaderless", "nodes": 3, "copies": 3, "w": w, "r": 1 });
    assert_eq!(outages(of(1), &history), []);
    assert_eq!(outages(of(2), &history), [(200, Some(300))]);
    assert_eq!(outages(of(3), &history), [(100, None)]);
}

#[test]
fn clients_that_coordinate_need_w_copies_on_their_own_side_of_a_cut() {
    let (from, to) = (
        Places {
            nodes: 0b001,
            clients: 0b001,
        },
        Places {
            nodes: 0b110,
            clients: 0b110,
        },
    );
    let history = [
        (
            200,
            Kind::Cut {
                from,
                to,
                both_ways: true,
            },
        ),
        (500, Kind::Healed { from, to }),
    ];
    let of = |w: u8| json!({ "kind": "leaderless", "coordinator": "client", "w": w, "r": 1 });
    assert_eq!(outages(of(2), &history), []);
    assert_eq!(outages(of(3), &history), [(200, Some(500))]);
}

/// Two replicas here and one there, with a client in each region. A write waits for a majority of its own region.
fn two_regions(reads: &str) -> Scenario {
    let client = |name: &str, region: &str| json!({ "name": name, "region": region, "random": { "keys": ["x"], "writes_per_s": 20 } });
    let scenario = Scenario::from_document(json!({
        "version": 1, "title": "Two regions",
        "protocol": { "kind": "leaderless", "coordinator": "node", "write_quorum": "own_region", "w": 2, "r": 2 },
        "regions": [{ "name": "here", "nodes": 2 }, { "name": "there", "nodes": 1 }],
        "network": { "distance_ms": 40, "client_timeout_ms": 200 },
        "reads": { "policy": reads },
        "clients": [client("Ann", "here"), client("Bob", "there")],
        "limits": { "time_ms": 8000 }
    }));
    scenario.unwrap_or_else(|error| panic!("{error}"))
}

fn outages_of(scenario: &Scenario, history: &[(u64, Kind)]) -> Vec<(u64, Option<u64>)> {
    let mut outages = Outages::default();
    for (number, (at_ms, kind)) in history.iter().copied().enumerate() {
        let record = Record {
            seq: Seq(number as u32),
            at: SimTime(at_ms * 1000),
            cause: None,
            kind,
        };
        outages.observe(&[record], Some(scenario));
    }
    let ms = |at: SimTime| at.0 / 1000;
    let all = outages.all().iter();
    all.map(|outage| (ms(outage.since), outage.until.map(ms)))
        .collect()
}

#[test]
fn a_region_without_its_quorum_can_not_write() {
    let near = two_regions("nearest");
    let history = [
        (100, crashed(NodeId(0))),
        (300, Kind::Restarted { node: NodeId(0) }),
        // If nobody answers in a region, its client asks the other one.
        (400, crashed(NodeId(2))),
    ];
    assert_eq!(outages_of(&near, &history), [(100, Some(300))]);
    // This client asks the other region at any time.
    assert_eq!(outages_of(&two_regions("any"), &history), []);
}

#[test]
fn a_region_that_does_not_reach_the_leader_can_not_write() {
    let protocol = json!({ "kind": "single_leader" });
    let scenario = two_regions("nearest").with("/protocol", protocol).unwrap();
    let only = |nodes, clients| Places { nodes, clients };
    let ocean = (only(0b011, 0b01), only(0b100, 0b10));
    let (from, to) = ocean;
    let history = [
        (0, promoted(LEADER, 1)),
        (
            200,
            Kind::Cut {
                from,
                to,
                both_ways: true,
            },
        ),
        (500, Kind::Healed { from, to }),
    ];
    assert_eq!(outages_of(&scenario, &history), [(200, Some(500))]);
}

#[test]
fn clients_are_refused_while_their_region_has_no_quorum() {
    let crash = json!([{ "at_ms": 4000, "crash": "A" }]);
    let scenario = two_regions("nearest").with("/script", crash).unwrap();
    let mut run = run::open(Arc::new(scenario), 7);
    run.seek(SimTime(u64::MAX));
    let measured = measure_run(run.as_ref());
    assert_eq!(measured.rto_ms, 4000);
    assert!(measured.operations.refused > 20);
    // The other region goes on.
    let last = writes(run.as_ref()).into_iter().rfind(|(.., done)| *done);
    assert!(last.is_some_and(|(since, ..)| since.0 > 7_000_000));
}

/// Runs a system with busy clients to its end.
fn busy(protocol: &Json, script: Json) -> Box<dyn Run> {
    let mut run = run::open(Arc::new(scenario(protocol.clone(), script)), 7);
    run.seek(SimTime(u64::MAX));
    run
}

fn protocols() -> Vec<Json> {
    vec![
        one_leader(json!({ "mode": "async" })),
        one_leader(json!({ "mode": "quorum" })),
        one_leader(json!({ "mode": "sync" })),
        one_leader(json!({ "mode": "semi_sync", "k": 1, "timeout_ms": 100 })),
        json!({ "kind": "single_leader", "nodes": 3, "promotion": "reachable" }),
        json!({ "kind": "single_leader", "nodes": 3, "fencing": { "lease_ms": 200 }, "ack": { "mode": "quorum" } }),
        json!({ "kind": "multi_leader" }),
        json!({ "kind": "leaderless", "nodes": 3, "copies": 3, "w": 2, "r": 2 }),
    ]
}

#[test]
fn nothing_fails_and_there_is_no_outage() {
    for protocol in protocols() {
        let measured = measure_run(busy(&protocol, json!([])).as_ref());
        assert!(measured.operations.ok > 100, "{protocol}");
        assert!(measured.writers_waited_ms > 0, "{protocol}");
        let Metrics {
            rto_ms,
            without_service_ms,
            outage_began_ms,
            ..
        } = measured;
        assert_eq!(
            (rto_ms, without_service_ms, outage_began_ms),
            (0, 0, None),
            "{protocol}"
        );
    }
}

/// A write that began and ended within an outage must not be acknowledged. Soon after an outage, all writes
/// must succeed again.
#[test]
fn busy_writers_meet_the_outages_that_the_records_tell_of() {
    let scripts = [
        json!([{ "at_ms": 2000, "crash": 0 }, { "at_ms": 5000, "restart": 0 }]),
        json!([{ "at_ms": 2000, "crash": 0 }, { "at_ms": 2000, "crash": 1 }, { "at_ms": 4000, "restart": 0 }, { "at_ms": 4000, "restart": 1 }]),
        json!([{ "at_ms": 2000, "pause": 0 }, { "at_ms": 3000, "resume": 0 }]),
    ];
    let mut in_outages = 0;
    for (protocol, script) in protocols()
        .iter()
        .flat_map(|protocol| scripts.iter().map(move |script| (protocol, script)))
    {
        let script = named(protocol, script);
        let run = busy(protocol, script.clone());
        let mut outages = Outages::default();
        outages.observe(run.records(), Some(run.scenario()));
        for (since, until, done) in writes(run.as_ref()) {
            let what = format!("{protocol}, {script}: written at {since:?}");
            let inside = |outage: &Outage| {
                outage.since < since && outage.until.is_none_or(|end| until < end)
            };
            // A client notices only after a timeout, and may then wait for half of another one.
            let near = |outage: &Outage| {
                let over = outage.until.map(|end| end.after_us(600_000));
                outage.since <= until && over.is_none_or(|over| since <= over)
            };
            if outages.all().iter().any(inside) {
                assert!(!done, "{what}, in an outage");
                in_outages += 1;
            }
            // Leaves out the times when replicas have just restarted, and when clients don't know the leader.
            let is_disturbed = (2_000_000 - 200_000..2_800_000).contains(&since.0)
                || (4_000_000 - 200_000..5_800_000).contains(&since.0)
                || (2_800_000..3_800_000).contains(&since.0) && script[0].get("pause").is_some();
            if !is_disturbed && !outages.all().iter().any(near) {
                assert!(done, "{what}, and no outage: {:?}", outages.all());
            }
        }
    }
    assert!(in_outages > 100);
}

/// The script with the names of the protocol's replicas.
fn named(protocol: &Json, script: &Json) -> Json {
    let names = scenario(protocol.clone(), json!([])).names.nodes;
    let mut script = script.clone();
    for entry in script.as_array_mut().expect("a list") {
        for verb in ["crash", "restart", "pause", "resume"] {
            if let Some(node) = entry.get(verb).and_then(Json::as_u64) {
                entry[verb] = json!(names[node as usize]);
            }
        }
    }
    script
}

/// Finished writes: when they were invoked, when they ended, and whether the client heard "done".
fn writes(run: &dyn Run) -> Vec<(SimTime, SimTime, bool)> {
    let mut open = Vec::new();
    let mut writes = Vec::new();
    for record in run.records() {
        match record.kind {
            Kind::Invoked {
                op,
                action: Action::Write { .. },
            } => open.push((op, record.at)),
            Kind::Ended { op, outcome } => {
                if let Some(place) = open.iter().position(|(other, _)| *other == op) {
                    let (_, since) = open.swap_remove(place);
                    let done = matches!(outcome, Outcome::Written { .. });
                    writes.push((since, record.at, done));
                }
            }
            _ => {}
        }
    }
    writes
}

#[test]
fn the_shipped_leader_crash_lasts_until_somebody_leads() {
    let bytes = include_bytes!("../../../../../scenarios/leader-crash-async.json");
    let scenario = Arc::new(Scenario::from_bytes(bytes).expect("valid"));
    let mut run = run::open(Arc::clone(&scenario), scenario.seed);
    run.seek(SimTime(u64::MAX));
    let when = |is: fn(&Kind) -> bool| {
        let mut records = run
            .records()
            .iter()
            .filter(|record| record.at > SimTime::ZERO);
        records
            .find(|record| is(&record.kind))
            .expect("it happens")
            .at
    };
    let crashed = when(|kind| matches!(kind, Kind::Crashed { .. }));
    let promoted = when(|kind| matches!(kind, Kind::Promoted { .. }));
    let measured = measure_run(run.as_ref());
    assert_eq!(measured.rto_ms, promoted.since_us(crashed).div_ceil(1000));
    assert!(measured.rto_ms >= 300);
    assert_eq!(measured.outage_began_ms, Some(crashed.0 / 1000));
    // Without the scenario, the records still show who leads.
    let alone = crate::measure::measure(run.records(), run.violations(), run.now());
    assert_eq!(alone, measured);
}
