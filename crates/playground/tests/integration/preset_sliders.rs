//! Tests each preset at each position of N, W and R against what its system documents. `docs/real-systems.md` has the sources.

use playback::episode::ALICE;
use playground::live::{LiveRates, Tolerance};
use replication::scenario::presets::presets;
use replication::trace::{Action, Outcome};
use test_support::sweep;

use super::live::{live, rates};
use super::*;

/// What writes do once a follower has crashed. Without a leader, that is a machine with a copy of the key.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Writes {
    GoOn,
    /// The first one waits for about this many seconds, and later ones go on without that follower.
    StallOnce(u64),
    /// Each one waits for this many seconds, and is then acknowledged without that follower.
    EachWaits(u64),
    Block,
}

/// What the system of a preset documents. `None` if it has no such setting, or the setting belongs to another preset.
fn documented(id: &str, n: u32, w: u32) -> Option<Writes> {
    use Writes::*;
    let majority = n / 2 + 1;
    let unless_all = |otherwise| if w < n { GoOn } else { otherwise };
    let is_level = w <= 3 || w == majority || w == n;
    let (is_offered, writes) = match id {
        // Nobody waits for a follower.
        "postgresql" | "patroni" | "mysql" | "redis-sentinel" | "kafka-acks-1" | "couchdb" => {
            (w == 1, GoOn)
        }
        "mongodb-w1" => (w == 1 && n <= 7, GoOn),
        // With too few standbys, commits wait. With `FIRST`, the next one on the list takes over at once.
        "postgresql-on" | "postgresql-any-1" | "postgresql-remote-apply" => {
            (w > 1, unless_all(Block))
        }
        // After `rpl_semi_sync_source_timeout`, the source goes on asynchronously.
        "mysql-after-sync" | "mysql-after-commit" => (w > 1, unless_all(StallOnce(10))),
        // `WAIT` returns after its timeout, and the write stands.
        "redis-wait" => (w > 1, unless_all(EachWaits(1))),
        // A write needs a majority.
        "mongodb" | "mongodb-majority" | "mongodb-linearizable" => {
            (w == majority && n <= 7, unless_all(Block))
        }
        "etcd" | "consul" => (w == majority, unless_all(Block)),
        "dynamodb" | "dynamodb-strong" => ((n, w) == (3, 2), GoOn),
        // So does one of a group. Real members delayed each by 2 s for a silent one, until it was expelled.
        "mysql-group-replication" | "mysql-group-replication-eventual" | "mysql-multi-primary" => (
            w == majority && n <= 9,
            if n > 2 { EachWaits(2) } else { Block },
        ),
        // A write waits until `evs.suspect_timeout` expels the member. One of two nodes has no majority.
        "galera" | "galera-sync-wait" => (w == n, if n > 2 { StallOnce(5) } else { Block }),
        // After `SESSION_TIMEOUT`, the primary goes on. One of two nodes has a quorum with the witness.
        "sql-server-synchronous" => (w == n && n <= 5, StallOnce(10)),
        // After `broker.session.timeout.ms`, the broker leaves the in-sync set, and `min.insync.replicas` is 1.
        "kafka" => (w == n, StallOnce(9)),
        // A hint does not count for the consistency level.
        "cassandra" | "cassandra-quorum" | "cassandra-all" | "scylladb" => {
            (is_level, unless_all(Block))
        }
        "cassandra-local-quorum" => (w == majority, unless_all(Block)),
        // A fallback node counts. With twelve copies, the playground has no room for one.
        "dynamo" | "riak" => (n < 12, GoOn),
        _ => panic!("{id}: say what its documentation says"),
    };
    is_offered.then_some(writes)
}

/// The preset after the sliders have moved to N, and then step by step to W. The lag is short, so only timeouts make long waits.
fn slid(id: &str, n: u32, w: u32) -> Playground {
    let mut playground = live(&format!("preset={id}&n={n}&lag=20"));
    let own = Setup::from_scenario(&playground.round_without_faults().scenario).w;
    for position in (own + 1..=w).chain((w..own).rev()) {
        playground = playground.with_slider(Parameter::Write, position);
    }
    playground
}

fn is_on(playground: &Playground) -> bool {
    let status = &playground.round_without_faults().extra_statuses[0];
    matches!(status, ExtraStatus::Whole | ExtraStatus::Adapted)
}

/// Crashes a follower, and lets Alice write twice. She waits for longer than any system's timeout.
fn observed(playground: &Playground) -> Writes {
    let round = playground.round_without_faults().scenario;
    let write = |wait_ms: u64| json!({ "wait_ms": wait_ms, "write": { "question": wait_ms } });
    // A silence counts from the last heartbeat, so the crash comes just after one.
    let crash = json!({ "at_ms": 1_100, "crash": round.names.nodes[1], "tells_clients": true });
    let probe = round.with_all([
        ("/clients/0/does", json!([write(1_101), write(100)])),
        ("/clients/1/does", json!([{ "read": ["question"] }])),
        ("/clients/2/does", json!([{ "read": ["question"] }])),
        ("/network/client_timeout_ms", json!(70_000)),
        ("/limits/time_ms", json!(75_000)),
        ("/script", json!([crash])),
    ]);
    let (mut began, mut waits_s) = (SimTime(0), Vec::new());
    for record in whole(&probe.unwrap()).records() {
        match record.kind {
            Kind::Invoked {
                action: Action::Write { .. },
                ..
            } => began = record.at,
            Kind::Ended {
                op,
                outcome: Outcome::Written { .. },
            } if op.client == ALICE => {
                waits_s.push((record.at.0 - began.0 + 500_000) / 1_000_000);
            }
            _ => {}
        }
    }
    match waits_s[..] {
        [] => Writes::Block,
        [0, 0] => Writes::GoOn,
        [first, 0] => Writes::StallOnce(first),
        [first, second] if first == second => Writes::EachWaits(first),
        _ => panic!("no system documents waits of {waits_s:?} s"),
    }
}

#[test]
fn a_followers_crash_does_what_the_system_documents_or_the_preset_is_off() {
    let presets = presets();
    let positions = || (2..=12).flat_map(|n| (1..=n).map(move |w| (n, w)));
    let all = presets
        .iter()
        .flat_map(|preset| positions().map(move |(n, w)| (&*preset.id, n, w)));
    let always = [
        ("postgresql-on", 2, 2),
        ("postgresql-any-1", 3, 3),
        ("mysql-after-sync", 3, 3),
    ];
    for (id, n, w) in sweep(all).chain(always) {
        let playground = slid(id, n, w);
        let shown = Setup::from_scenario(&playground.round_without_faults().scenario);
        let writes =
            (is_on(&playground) && (shown.n, shown.w) == (n, w)).then(|| observed(&playground));
        match (writes, documented(id, n, w)) {
            // A leader checks its timeouts with each heartbeat.
            (Some(Writes::StallOnce(seconds)), Some(Writes::StallOnce(timeout))) => {
                assert!(
                    seconds.abs_diff(timeout) <= 1,
                    "{id}, N {n}, W {w}: {seconds} s"
                );
            }
            (writes, expected) => assert_eq!(writes, expected, "{id}, N {n}, W {w}"),
        }
    }
}

#[test]
fn postgresql_waits_for_all_its_standbys_in_a_split() {
    for parameters in [
        "preset=postgresql-any-1&w=3",
        "preset=postgresql-on&mode=semi-sync&w=3",
    ] {
        let split = rates(&format!("{parameters}&fault=network-splits"));
        assert_eq!(
            (split.runs_with_loss, split.write_wait_us()),
            (0, None),
            "{parameters}"
        );
        assert_eq!(
            Tolerance::measure(&live(parameters)).best_case,
            0,
            "{parameters}"
        );
    }
    let two = live("preset=postgresql-on&w=3").with_slider(Parameter::Copies, 2);
    assert_eq!(two, live("preset=postgresql-on&n=2"));
}

#[test]
fn a_preset_is_off_where_its_system_has_no_such_r() {
    for (parameters, expected) in [
        ("preset=etcd&r=2", false),
        ("preset=cassandra-local-quorum&r=1", false),
        ("preset=cassandra&n=5&r=4", false),
        ("preset=cassandra&n=7&r=4", true),
        ("preset=riak&n=5&r=4", true),
    ] {
        assert_eq!(is_on(&live(parameters)), expected, "{parameters}");
    }
}

#[test]
fn choosing_a_preset_puts_it_in_force_at_any_n() {
    let presets = presets();
    for (preset, n) in presets
        .iter()
        .flat_map(|preset| [(preset, 2), (preset, 12)])
    {
        let chosen = live(&format!("n={n}")).with_preset(preset).unwrap();
        assert!(is_on(&chosen), "{}, N {n}", preset.id);
    }
}

#[test]
fn group_replication_shows_the_majority_that_it_promises() {
    let traffic = live("preset=mysql-group-replication");
    let expected = Setup::DEFAULT.in_mode(Mode::Majority);
    assert_eq!(
        [traffic.setup, Setup::from_scenario(&traffic.scenario())],
        [expected; 2]
    );
}

#[test]
fn a_label_names_what_the_model_adds_to_the_system() {
    for preset in presets() {
        let id = &*preset.id;
        let remark = &live(&format!("preset={id}")).labels(|_, _| String::new())[0].remark;
        let has_no_failover =
            id.starts_with("postgresql") || id.starts_with("mysql-after") || id == "mysql";
        assert_eq!(remark.contains("failover tool"), has_no_failover, "{id}");
    }
}

/// On MongoDB 8.3.7, with 320 ms of lag on the wire, a linearizable read took 334 ms, and a write 336 ms.
#[test]
fn a_linearizable_read_takes_as_long_as_a_write_in_mongodb_but_not_in_etcd() {
    let read_share = |preset: &str| {
        let rates = rates(&format!(
            "preset={preset}&with=(/network/lag_split:(on_wire:1))"
        ));
        rates.read_wait_us().unwrap() as f64 / rates.write_wait_us().unwrap() as f64
    };
    assert!((0.9..1.1).contains(&read_share("mongodb-linearizable")));
    assert!(read_share("etcd") < 0.3);
}

#[test]
fn a_split_leaves_alice_a_minority_of_the_machines_and_of_the_copies() {
    for (preset, can_write) in [
        ("dynamo", true),
        ("riak", true),
        ("cassandra", true),
        ("cassandra-quorum", false),
    ] {
        let traffic = live(&format!("preset={preset}&fault=network-splits"));
        let payment = traffic.payment_in(Situation::NetworkSplits);
        for playground in [&traffic, &payment] {
            assert_eq!(
                playground.scenario().document["script"][0]["cut"],
                json!(["A", "D", "Alice"])
            );
        }
        let waits = LiveRates::measure(&traffic, 1).write_wait_us();
        let has_paid = payment.result().unwrap().ending == Ending::Paid;
        assert_eq!([waits.is_some(), has_paid], [can_write; 2], "{preset}");
    }
}
