use std::sync::Arc;

use super::*;

fn story(text: &[u8]) -> Arc<Scenario> {
    Arc::new(Scenario::from_bytes(text).unwrap())
}

fn transfer() -> Arc<Scenario> {
    story(include_bytes!("../../../../scenarios/double-transfer.json"))
}

/// The scenario with one entry in its script, which must be empty before.
fn acted(scenario: &Scenario, at_us: u64, does: &str) -> Arc<Scenario> {
    let text = scenario.to_text();
    let script = text.find("\"script\": []").expect("an empty script");
    let entry = format!("\"script\": [{{ \"at_us\": {at_us}, \"by_hand\": true, {does} }}]");
    let text = text[..script].to_owned() + &entry + &text[script + "\"script\": []".len()..];
    Arc::new(Scenario::from_bytes(text.as_bytes()).unwrap())
}

#[test]
fn a_branch_is_named_by_what_made_it() {
    let before = transfer();
    let seed = before.seed;
    let named = |after: &Scenario| describe_change(&before, after, (seed, seed));
    assert_eq!(
        named(&acted(&before, 1_200_000, "\"crash\": \"L\"")),
        "crash L at 1.200 s"
    );
    assert_eq!(
        named(&acted(
            &before,
            500_000,
            "\"set\": { \"/protocol/ack\": { \"mode\": \"sync\" } }"
        )),
        "“done” waits for every follower at 500 ms"
    );
    assert_eq!(
        named(&acted(
            &before,
            700_000,
            "\"client\": \"Alice\", \"read\": [\"balance\"]"
        )),
        "Alice reads balance at 700 ms"
    );
    assert_eq!(
        named(&acted(
            &before,
            1_100_000,
            r#""drop": { "message": "append", "from": "L", "to": "F2" }"#
        )),
        "drop the message from L to F2 at 1.100 s"
    );
    assert_eq!(
        named(&acted(
            &before,
            1_100_000,
            r#""delay": { "message": "ack", "from": "F2", "to": "L" }, "by_ms": 40"#
        )),
        "hold up the acknowledgement from F2 to L by 40 ms at 1.100 s"
    );
    assert_eq!(describe_change(&before, &before, (seed, 8)), "seed 8");
    let crashed = acted(&before, 1_200_000, "\"crash\": \"L\"");
    assert_eq!(describe_change(&crashed, &crashed, (1, 2)), "seed 2");
}
