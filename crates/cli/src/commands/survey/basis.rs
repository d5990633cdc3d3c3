//! The assumptions behind a survey's figures, such as where reads go. They are saved with the survey, so `merge` can print them.
//!
//! A *survey* collects metrics (*figures*) over many seeds, and can be split into *parts* that `merge` adds up. A *preset* is the
//! settings of a real system, and a *promise* is a consistency guarantee.

use std::collections::BTreeMap;

use replication::fixes::RealSystem;
use replication::promise::Promise;
use replication::scenario::Scenario;
use replication::warning::beyond_the_model;
use scene::survey::describe_read_target;
use serde::{Deserialize, Serialize};

/// The assumptions of one survey. The default value stands in for them in a part from an early release, which saved none.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Basis {
    /// Where reads go, in words.
    pub reads_go_to: String,
    /// Whether the times rest on a preset that was not measured against a real server.
    pub unchecked_times: bool,
    /// A warning if the preset's times were not checked against a real server, and what the preset leaves out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub caveat: Option<String>,
    /// The promises that the real system can break in a way that the model leaves out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub beyond_the_model: Vec<Promise>,
    /// Read only so that parts from releases 1.4.0 and 1.5.0 are accepted: the earlier versions of the preset, by the hash of the
    /// scenario that each gives.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    older_editions: BTreeMap<String, String>,
}

impl Basis {
    pub fn of(scenario: &Scenario) -> Self {
        let list = |field: &str| scenario.document[field].as_array().into_iter().flatten();
        let steps = list("clients").filter_map(|client| client["does"].as_array());
        let mut entries = list("clients").chain(steps.flatten()).chain(list("script"));
        // Whether a client, one of its steps or a script entry overrides where reads go.
        let has_own_route = entries.any(|entry| {
            // The last pointer is a script entry's `set` of `/reads/policy`, in which `~1` stands for `/`.
            let routing_fields = ["/ask", "/read_policy", "/set/~1reads~1policy"];
            let is_read_via = entry.get("read").is_some() && entry.get("via").is_some();
            is_read_via || (routing_fields.iter()).any(|field| entry.pointer(field).is_some())
        });
        let exception = if has_own_route {
            ", unless a client or the script chooses otherwise"
        } else {
            ""
        };
        let caveat = RealSystem::caveat(scenario);
        Basis {
            reads_go_to: describe_read_target(scenario) + exception,
            unchecked_times: caveat.is_some(),
            caveat,
            beyond_the_model: beyond_the_model(scenario),
            older_editions: BTreeMap::new(),
        }
    }
}
