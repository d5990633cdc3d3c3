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
    expect![""].assert_eq(&replicascope(&["lag", "-"], ROWS).stdout);
    expect![""].assert_eq(&replicascope(&["lag", "-", "--rtt", "200", "--json"], ROWS).stdout);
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
fn bad_input_gets_one_sentence() {
    let refusal = |arguments: &[&str], input: &[u8]| {
        let given = replicascope(arguments, input);
        assert_eq!((given.exit, &*given.stdout), (Some(2), ""));
        given.stderr
    };
    expect![""].assert_eq(&refusal(&["lag", "-"], b"hello"));
    expect![""].assert_eq(&refusal(&["lag", "-", "--rtt", "-1"], ROWS));
}
