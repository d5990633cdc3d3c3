use replication::custom::{
    ClientRequest, Host, NodeId, Protocol, RandomFaults, Tagged, check_with_faults,
};
use replication::promise::Promise;
use replication::scenario::Scenario;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Gossip;

impl Protocol for Gossip {
    type Message = Tagged;

    fn on_request(&mut self, request: ClientRequest, host: &mut Host<Self>) {
        let mut value = host.get(request.key());
        if request.is_write() {
            value = request.tagged(value.number() + 1);
            host.store(value);
            host.broadcast(value);
        }
        host.reply(request, value);
    }

    fn on_message(&mut self, _from: NodeId, value: Tagged, host: &mut Host<Self>) {
        if value > host.get(value.key()) {
            host.store(value);
        }
    }
}

pub const SCENARIO: &str = r#"{
    "version": 1, "title": "My protocol",
    "protocol": { "kind": "leaderless", "coordinator": "node", "nodes": 3 },
    "network": { "replication_lag_ms": 20, "jitter": 10, "loss_percent": 1, "client_timeout_ms": 400 },
    "clients": [
        { "name": "Alice", "random": { "keys": ["x"], "writes_per_s": 10, "reads_per_s": 10 } },
        { "name": "Bob", "random": { "keys": ["x"], "writes_per_s": 5, "reads_per_s": 20 } }
    ],
    "limits": { "time_ms": 3000 }
}"#;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let scenario = Scenario::from_bytes(SCENARIO.as_bytes())?;
    let report = check_with_faults::<Gossip>(&scenario, RandomFaults::default(), 1..=100)?;
    println!("{report}");
    if let Some(run) = report.first_failure(Promise::Linearizable) {
        std::fs::write("failure.jsonl", &run.history)?;
        std::fs::write("failure.log", &run.transcript)?;
    }
    Ok(())
}
