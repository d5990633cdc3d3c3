//! A client that is alone knows which value is right without any version. The monitors must agree with it.

use std::assert_matches;
use std::sync::Arc;

use replication::promise::{Promise, State};
use replication::scenario::Scenario;
use replication::trace::{Action, Kind, Outcome};
use serde_json::json;
use test_support::Random;

use super::whole;

/// Ann writes and reads through any of three nodes, one of which has a wrong clock.
fn alone(random: &mut Random) -> Arc<Scenario> {
    let steps = Vec::from_iter((0..6).map(|value| {
        let via = ["A", "B", "C"][random.below(3) as usize];
        if random.percent(40) {
            json!({ "write": { "x": value }, "via": via })
        } else {
            json!({ "read": ["x"], "via": via })
        }
    }));
    let document = json!({
            "version": 1, "title": "Alone", "clients": [{ "name": "Ann", "does": steps }],
            "protocol": { "kind": "leaderless", "coordinator": "node", "w": random.between(1, 3), "r": random.between(1, 3) },
            "script": [{ "at_ms": 0, "skew": "B", "by_ms": -5000 }],
    });
    Arc::new(Scenario::from_document(document).expect("valid"))
}

#[test]
fn a_client_that_is_alone_reads_its_last_write_and_reads_of_nothing_test_nothing() {
    let (mut broken, mut untested) = (0, 0);
    for number in 0..400 {
        let run = whole(&alone(&mut Random::of(number)), number);
        let (mut last, mut misses, mut has_seen, mut reads) = (None, false, false, 0);
        for record in run.records() {
            match record.kind {
                Kind::Invoked {
                    action: Action::Write { write, .. },
                    ..
                } => last = Some(write),
                Kind::Ended { outcome, .. } => {
                    assert_matches!(outcome, Outcome::Written { .. } | Outcome::Answered)
                }
                Kind::Saw { held, .. } => {
                    misses |= held.write != last;
                    reads += 1;
                    has_seen |= held.write.is_some();
                }
                _ => {}
            }
        }
        let reads_again = reads > 1 && has_seen;
        assert_eq!(
            run.verdict(Promise::ReadYourWrites).state == State::Broken,
            misses,
            "number {number}"
        );
        assert_eq!(
            run.verdict(Promise::MonotonicReads).checked > 0,
            reads_again,
            "number {number}"
        );
        broken += u32::from(misses);
        untested += u32::from(!reads_again);
    }
    assert!(broken > 30 && untested > 30, "{broken}, {untested}");
}
