//! `replicascope lag`.

use expect_test::expect;
use serde_json::{Value as Json, json};

use crate::common::replicascope;

/// The first row is from a real standby that was 100 ms away, and showed each write 400 ms later.
const ROWS: &[u8] = b"n1 | 00:00:00.203181 | 00:00:00.203315 | 00:00:00.496215
idle\x1b[2J | | |
late | 00:00:00.2 | 00:00:00.2 | 01:00:00
";

#[test]
fn each_standby_gets_its_lag_in_three_places() {
    expect![[r#"
        n1 shows a write 395 ms later
          not sent yet     0 ms
          on the wire      102 ms
          not applied yet  293 ms
          "network": {"replication_lag_ms":394.625,"lag_split":{"unsent":0.0,"on_wire":101.59,"unapplied":292.9},"peer_ms":101.59}
          This assumes a round trip of 203 ms. If yours is shorter, more is unsent, and a crash loses that.
        idle\u{1b}[2J has an empty lag. PostgreSQL shows a lag only while there are writes, and only to members of pg_monitor.
        late shows a write 3599.9 s later
          not sent yet     0 ms
          on the wire      100 ms
          not applied yet  3599.8 s
          A scenario can have a lag of at most 60 s.
          This assumes a round trip of 200 ms. If yours is shorter, more is unsent, and a crash loses that.
        To measure jitter too, give at least 10 different rows for each standby, as from psql's \watch.
    "#]].assert_eq(&replicascope(&["lag", "-"], ROWS).stdout);
    expect![[r#"
        {"version":1,"standbys":[{"name":"n1","lag":{"whole_us":396215,"unsent_us":3181,"on_wire_us":100000,"unapplied_us":292900,"round_trip_us":200000},"network":{"replication_lag_ms":396.215,"lag_split":{"unsent":3.181,"on_wire":100.0,"unapplied":292.9},"peer_ms":100.0}},{"name":"idle\u001b[2J","lag":null,"network":null},{"name":"late","lag":{"whole_us":3599900000,"unsent_us":0,"on_wire_us":100000,"unapplied_us":3599800000,"round_trip_us":200000},"network":null}]}
    "#]].assert_eq(&replicascope(&["lag", "-", "--rtt", "200", "--json"], ROWS).stdout);
}

#[test]
fn a_scenario_with_that_network_shows_a_write_when_the_real_standby_did() {
    let given = replicascope(&["lag", "-", "--json"], ROWS);
    let lags: Json = serde_json::from_str(&given.stdout).unwrap();
    let mut network = lags["standbys"][0]["network"].clone();
    (network["jitter"], network["client_ms"]) = (1.into(), 0.into());
    let is_stale_after = |wait_ms: u32| {
        let reads = vec![json!({ "read": ["x"] }); 20];
        let does = [
            vec![
                json!({ "write": { "x": 1 } }),
                json!({ "wait_ms": wait_ms, "read": ["x"] }),
            ],
            reads,
        ]
        .concat();
        let scenario = json!({
            "version": 1, "title": "T", "preset": "postgresql", "network": network, "reads": { "policy": "any" },
            "clients": [{ "name": "A", "does": does }], "expect": { "broken": ["read_your_writes"] }
        });
        replicascope(&["check", "-"], scenario.to_string().as_bytes()).exit
    };
    assert_eq!([370, 430].map(is_stale_after), [Some(0), Some(1)]);
}

#[test]
fn many_rows_get_one_answer_with_a_jitter_and_json_keeps_each_row() {
    let row = |ms| format!("n1|00:00:00.002|00:00:00.002|00:00:00.{ms:03}\n");
    let rows = String::from_iter((17..26).chain([901]).map(row));
    expect![[r#"
        n1 shows a write 20 ms later
          median of 10 samples, from 16 ms to 900 ms
          not sent yet     0 ms
          on the wire      1 ms
          not applied yet  19 ms
          "network": {"replication_lag_ms":20.0,"lag_split":{"unsent":0.0,"on_wire":1.0,"unapplied":19.0},"peer_ms":1.0,"jitter":1.39}
          This jitter does not cover the longest lag. To model it, add /network/lag_spikes.
    "#]].assert_eq(&replicascope(&["lag", "-", "--rtt", "2"], rows.as_bytes()).stdout);
    let given = replicascope(&["lag", "-", "--json"], rows.as_bytes());
    let all: Json = serde_json::from_str(&given.stdout).unwrap();
    assert_eq!(all["standbys"].as_array().unwrap().len(), 10);
    assert_eq!(all["summary"][0]["network"]["jitter"], 1.39);
    assert_eq!(all["summary"][0]["spread"]["samples"], 10);
}

#[test]
fn bad_input_gets_one_sentence() {
    let refusal = |arguments: &[&str], input: &[u8]| {
        let given = replicascope(arguments, input);
        assert_eq!((given.exit, &*given.stdout), (Some(2), ""));
        given.stderr
    };
    expect![[r#"
        replicascope: standard input: line 1: it does not have write_lag, flush_lag and replay_lag. Paste the answer to: SELECT application_name, client_addr, write_lag, flush_lag, replay_lag FROM pg_stat_replication
    "#]].assert_eq(&refusal(&["lag", "-"], b"hello"));
    expect![[r#"
        replicascope: --rtt: "-1" is not allowed: 0 to 60000 ms, decimals
    "#]]
    .assert_eq(&refusal(&["lag", "-", "--rtt", "-1"], ROWS));
}
