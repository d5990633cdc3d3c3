//! Runs for the tests of exports.

use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::scenario::Scenario;
use serde_json::{Value as Json, json};

/// A run of a scenario, to its end.
pub fn run(document: Json) -> Box<dyn Run> {
    let scenario = Arc::new(Scenario::from_document(document).expect("a scenario"));
    let mut run = run::open(Arc::clone(&scenario), scenario.seed);
    run.seek(SimTime(u64::MAX));
    run
}

/// A scenario with this protocol and these clients.
pub fn story(protocol: Json, clients: Json) -> Json {
    json!({
        "version": 1, "title": "A small story", "protocol": protocol, "clients": clients,
        "network": { "replication_lag_ms": 10, "client_ms": 5 },
        "limits": { "time_ms": 3000 },
    })
}
