//! Tests that no ✓ of live traffic contradicts what a preset's system documents, or what real servers have done.

use playback::episode::ALICE;
use playground::live::LiveRates;
use replication::guarantees::{is_guaranteed, is_never_stale};
use replication::scenario::presets::presets;
use test_support::sweep;

use super::live::{live, rates};
use super::*;

/// The presets whose reads show each acknowledged write while nothing fails: they ask the leader, or an overlapping strict quorum.
const FRESH: [&str; 12] = [
    "mongodb",
    "mongodb-majority",
    "mongodb-linearizable",
    "mongodb-w1",
    "redis-sentinel",
    "redis-wait",
    "dynamodb-strong",
    "etcd",
    "consul",
    "cassandra-quorum",
    "cassandra-local-quorum",
    "cassandra-all",
];
/// Those that are hardly ever stale, and for which the core proves nothing.
const UNPROVEN: [&str; 4] = ["kafka", "dynamo", "riak", "galera-sync-wait"];
/// Those with several logs, or with none.
const UNORDERED: [&str; 5] = ["kafka", "dynamo", "cassandra", "scylladb", "riak"];

#[test]
fn a_preset_is_fresh_only_if_its_system_waits_until_a_write_is_visible() {
    for (preset, n) in presets()
        .iter()
        .flat_map(|preset| [2, 3, 5].map(|n| (preset, n)))
    {
        let own = live(&format!("preset={}&n={n}", preset.id));
        let mut all = vec![own.clone()];
        if own.setup.mode == Mode::SemiSync {
            all.push(own.with_slider(Parameter::Write, n));
        }
        for playground in all {
            let (round, Setup { w, r, .. }) = (playground.scenario(), playground.setup);
            let is_fresh =
                FRESH.contains(&&*preset.id) || preset.id == "postgresql-remote-apply" && w == n;
            let claims = is_never_stale(&round, ALICE)
                || is_guaranteed(&round, Promise::ReadYourWrites, ALICE);
            assert!(is_fresh || !claims, "{}, N {n}, W {w}, R {r}", preset.id);
        }
    }
}

#[test]
fn the_other_presets_show_stale_reads_and_one_log_keeps_its_order() {
    for preset in sweep(presets()) {
        let (id, rates) = (&*preset.id, rates(&format!("preset={}", preset.id)));
        if !UNPROVEN.contains(&id) {
            let is_fresh = FRESH.contains(&id);
            assert_eq!(
                (rates.is_never_stale, rates.stale.part == 0),
                (is_fresh, is_fresh),
                "{id}"
            );
        }
        if id == "couchdb" || UNORDERED.iter().any(|family| id.starts_with(family)) {
            assert!(!rates.guaranteed[2], "{id}");
        } else {
            assert_eq!(rates.lanes[2].part, 0, "{id}");
        }
    }
}

/// PostgreSQL 15 with two standbys met this traffic, with 320 ms of delay on the wire or before applying. In 10,397 reads, none
/// saw an answer before its question. With `on` and both standbys, 92 of 218 reads missed their own write if applying was
/// delayed. With `remote_apply`, none of 166 did.
#[test]
fn postgresql_agrees_with_real_servers() {
    for (parameters, misses_own_writes) in [
        ("preset=postgresql", true),
        ("preset=postgresql-any-1&w=3", true),
        ("preset=postgresql-on&n=2", true),
        ("preset=postgresql-remote-apply&w=3", false),
    ] {
        let rates = LiveRates::measure(&live(parameters), 10);
        assert_eq!(
            (rates.lanes[0].part > 0, rates.lanes[2].part),
            (misses_own_writes, 0),
            "{parameters}"
        );
    }
}

/// `crates/dev/conformance/results.tsv` has stale reads at the followers of each of these real servers.
#[test]
fn no_read_at_a_follower_is_called_fresh_where_a_real_one_was_stale() {
    let measured = "postgresql patroni mysql mysql-group-replication redis-sentinel redis-wait mongodb-w1 mongodb-majority";
    for (id, lag) in measured.split(' ').flat_map(|id| [(id, 5), (id, 320)]) {
        let round = live(&format!("preset={id}&lag={lag}&with=(/reads/policy:any)")).scenario();
        assert!(!is_never_stale(&round, ALICE), "{id}");
        assert!(
            !is_guaranteed(&round, Promise::ReadYourWrites, ALICE),
            "{id}"
        );
    }
}
