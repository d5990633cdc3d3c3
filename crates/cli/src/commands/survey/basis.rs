//! What a reader must know about a scenario to understand the figures of its survey.

use std::collections::BTreeMap;

use replication::fixes::RealSystem;
use replication::promise::Promise;
use replication::scenario::Scenario;
use replication::warning::beyond_the_model;
use scene::survey::reads_go_to;
use serde::{Deserialize, Serialize};

/// A part from an earlier release has none of this.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Basis {
    /// Where reads go, in words.
    pub reads_go_to: String,
    /// Whether its times rest on a preset that has not met its server.
    pub unchecked_times: bool,
    /// If its preset does not count as measured: why, and what the preset leaves out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub caveat: Option<String>,
    /// The promises that the real system can break in a way that the model leaves out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub beyond_the_model: Vec<Promise>,
    /// Only in parts of 1.4.0 and 1.5.0: the earlier editions of the preset, by the hash of the scenario that each gives.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    older_editions: BTreeMap<String, String>,
}

impl Basis {
    pub fn of(scenario: &Scenario) -> Self {
        let clients = scenario.document["clients"]
            .as_array()
            .into_iter()
            .flatten();
        let steps = clients
            .clone()
            .filter_map(|client| client["does"].as_array())
            .flatten();
        let script = scenario.document["script"].as_array().into_iter().flatten();
        let has_own_route = clients.chain(steps).chain(script).any(|entry| {
            ["/ask", "/read_policy", "/set/~1reads~1policy"]
                .iter()
                .any(|field| entry.pointer(field).is_some())
                || entry.get("read").and(entry.get("via")).is_some()
        });
        let unless = if has_own_route {
            ", unless a client or the script chooses otherwise"
        } else {
            ""
        };
        let caveat = RealSystem::caveat(scenario);
        Basis {
            reads_go_to: reads_go_to(scenario) + unless,
            unchecked_times: caveat.is_some(),
            caveat,
            beyond_the_model: beyond_the_model(scenario),
            older_editions: BTreeMap::new(),
        }
    }
}
