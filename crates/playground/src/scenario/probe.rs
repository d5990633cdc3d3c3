//! A short scenario that tests whether the system still answers while some replicas are down.
//!
//! It is derived from a scenario of the playground's live traffic, in which Alice writes questions, Bob answers, and Carol reads.

use replication::primitives::ids::NodeId;
use replication::scenario::{Scenario, limits};
use serde_json::{Value as Json, json};

use super::{Round, recovery_ms};
use crate::Situation;

/// When the replicas crash.
const CRASH_MS: u64 = 1_000;
/// How often each client tries. The first attempt may meet a failover, and the second the new leader's own timeout.
pub(crate) const ATTEMPTS: u32 = 3;

/// Returns a scenario in which the replicas in `down` crash. Then Alice and Bob write, and Carol reads, with time for the system
/// to recover between their attempts.
pub(crate) fn with_copies_down(fault_free: &Scenario, down: &[NodeId]) -> Scenario {
    let pause_ms = recovery_ms(fault_free, Situation::LeaderCrashes);
    // The steps of one client, each like `{"wait_ms": 1001, "write": {"question": 1}}`.
    let attempts = |verb: &str, object: Json| {
        let wait_ms = |attempt| if attempt == 0 { CRASH_MS + 1 } else { pause_ms };
        Json::from_iter(
            (0..ATTEMPTS).map(|attempt| json!({ "wait_ms": wait_ms(attempt), verb: object })),
        )
    };
    let mut document = fault_free.document.clone();
    let steps = [
        attempts("write", json!({ "question": 1 })),
        attempts("write", json!({ "answer": 1 })),
        attempts("read", json!(["question", "answer"])),
    ];
    let clients = document["clients"].as_array_mut().into_iter().flatten();
    for (client, steps) in clients.zip(steps) {
        client["does"] = steps;
    }
    let timeout_ms = fault_free.settings.client_timeout_us / 1000;
    let time_ms = CRASH_MS + u64::from(ATTEMPTS) * (pause_ms + timeout_ms);
    document["limits"]["time_ms"] = json!(time_ms.min(*limits::RUN_MS.end()));
    let names = &fault_free.names.nodes;
    let crash = |node: &NodeId| json!({ "at_ms": CRASH_MS, "crash": names[usize::from(node.0)] });
    let mut round = Round {
        scenario: fault_free.clone(),
        extra_statuses: Vec::new(),
        left_out: Vec::new(),
    };
    round.set_script(&document, down.iter().map(crash).collect());
    round.scenario
}
