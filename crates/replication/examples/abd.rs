//! ABD: a linearizable register without a leader (Attiya, Bar-Noy and Dolev, 1995), in its form for many writers.
//!
//! Each operation has two phases. First it asks a majority for their newest value. Then it stores a value at a majority:
//! a write stores its own with a higher number, and a read writes back what it found.
//!
//! Why must a read write? Run `cargo run -p replication --example abd`, and compare. `docs/own-protocol.md` says more.

use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;

use replication::custom::{
    ClientRequest, Host, NodeId, Protocol, RandomFaults, Tagged, check_with_faults,
};
use replication::promise::Promise;
use replication::scenario::Scenario;

/// One node, with the requests that it coordinates in each phase.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Abd<const WRITE_BACK: bool> {
    // These remember who has answered, and not how many, because a message may arrive twice.
    querying: BTreeMap<ClientRequest, BTreeMap<NodeId, Tagged>>,
    storing: BTreeMap<ClientRequest, BTreeSet<NodeId>>,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum AbdMessage {
    Query(ClientRequest),
    Found(ClientRequest, Tagged),
    Store(ClientRequest, Tagged),
    Stored(ClientRequest, Tagged),
}
use AbdMessage::{Found, Query, Store, Stored};

impl<const WRITE_BACK: bool> Protocol for Abd<WRITE_BACK> {
    type Message = AbdMessage;

    fn on_request(&mut self, request: ClientRequest, host: &mut Host<Self>) {
        self.querying.insert(request, BTreeMap::new());
        host.broadcast(Query(request));
    }

    fn on_message(&mut self, from: NodeId, message: AbdMessage, host: &mut Host<Self>) {
        match message {
            Query(request) => host.send(from, Found(request, host.get(request.key()))),
            Found(request, value) => {
                let Some(found) = self.querying.get_mut(&request) else {
                    return; // A majority was faster.
                };
                found.insert(from, value);
                if found.len() == host.majority() {
                    let newest = found.values().copied().fold(value, Tagged::max);
                    self.querying.remove(&request);
                    self.second_phase(request, newest, host);
                }
            }
            Store(request, value) => {
                if value > host.get(value.key()) {
                    host.store(value);
                }
                host.send(from, Stored(request, value));
            }
            Stored(request, value) => {
                let Some(stored) = self.storing.get_mut(&request) else {
                    return;
                };
                stored.insert(from);
                if stored.len() == host.majority() {
                    self.storing.remove(&request);
                    host.reply(request, value);
                }
            }
        }
    }
}

impl<const WRITE_BACK: bool> Abd<WRITE_BACK> {
    fn second_phase(&mut self, request: ClientRequest, newest: Tagged, host: &mut Host<Self>) {
        let value = if request.is_write() {
            request.tagged(newest.number() + 1)
        } else if WRITE_BACK {
            newest
        } else {
            // The bug: perhaps only one node has this value yet. The next read may ask the others.
            return host.reply(request, newest);
        };
        self.storing.insert(request, BTreeSet::new());
        host.broadcast(Store(request, value));
    }
}

/// Three nodes on a bad network. Each seed adds its own crashes, pauses and partitions.
pub(crate) const SCENARIO: &str = r#"{
    "version": 1, "title": "ABD",
    "protocol": { "kind": "leaderless", "coordinator": "node", "nodes": 3 },
    "network": { "replication_lag_ms": 10, "jitter": 20, "loss_percent": 3, "client_ms": 1, "client_timeout_ms": 300 },
    "clients": [
        { "name": "Alice", "random": { "keys": ["x"], "writes_per_s": 10 } },
        { "name": "Bob", "random": { "keys": ["x"], "writes_per_s": 2, "reads_per_s": 30 } },
        { "name": "Carol", "random": { "keys": ["x"], "reads_per_s": 30 } }
    ],
    "limits": { "time_ms": 3000 }
}"#;

fn main() -> Result<(), Box<dyn Error>> {
    let scenario = Scenario::from_bytes(SCENARIO.as_bytes())?;
    let faults = RandomFaults::default();

    let report = check_with_faults::<Abd<true>>(&scenario, faults, 1..=200)?;
    println!("With the write-back: {report}");

    let report = check_with_faults::<Abd<false>>(&scenario, faults, 1..=200)?;
    println!("Without the write-back: {report}");

    if let Some(run) = report.first_failure(Promise::Linearizable) {
        std::fs::write("abd.jsonl", &run.history)?;
        std::fs::write("abd.log", &run.transcript)?;
        println!("Saved the messages of seed {} as abd.log.", run.seed);
        println!("For the operations that prove it, run: replicascope history abd.jsonl");
    }
    Ok(())
}
