//! The network and the clients that designs are compared under.
//!
//! A change applies only to the current column. But if a visitor corrects an assumption, such as where the lag is, the
//! other columns need it too.

use std::sync::Arc;

use replication::scenario::{ProtocolKind, Scenario};
use serde_json::Value as Json;

use super::{Lab, Line, is_same};
use crate::editing::reshape::LAG;

impl Lab {
    /// Whether [`Lab::share_conditions`] would change a column.
    pub fn has_other_conditions(&self) -> bool {
        self.lines.iter().any(|line| self.adapted(line).is_some())
    }

    /// Gives all columns the network, the random clients and the length of the current one. All runs start again.
    pub fn share_conditions(&mut self) {
        for place in 0..self.lines.len() {
            if let Some(settings) = self.adapted(&self.lines[place]) {
                self.lines[place].settings = Arc::new(settings);
            }
        }
        self.start_again();
    }

    /// The settings of a line under the current conditions. `None` if they don't fit, or if some line has them already.
    fn adapted(&self, line: &Line) -> Option<Scenario> {
        let (old, current) = (&line.settings, &self.lines.last()?.settings);
        if old.names.clients != current.names.clients {
            return None;
        }
        let document = under(old, current);
        let new = (document != old.document)
            .then(|| Scenario::from_document(document))?
            .ok()?;
        let is_known = self.lines.iter().any(|line| is_same(&line.settings, &new));
        (!is_known).then_some(new)
    }
}

/// The document of a design, with the conditions of another one.
fn under(design: &Scenario, other: &Scenario) -> Json {
    let has_lag = |scenario: &Scenario| scenario.structure.kind != ProtocolKind::Leaderless;
    // Without a leader, the fields of the lag mean something else.
    let is_shared = |name: &str| {
        has_lag(design) == has_lag(other) || !LAG.contains(&format!("/network/{name}").as_str())
    };
    let mut document = design.document.clone();
    if let Some(network) = document.get_mut("network").and_then(Json::as_object_mut) {
        network.retain(|name, _| !is_shared(name));
    }
    let network = other.document["network"].as_object().into_iter().flatten();
    for (name, value) in network.filter(|(name, _)| is_shared(name)) {
        document["network"][name] = value.clone();
    }
    for client in 0..design.clients.len() {
        let place = format!("/clients/{client}/random");
        if let (Some(own), Some(others)) =
            (document.pointer_mut(&place), other.document.pointer(&place))
        {
            own.clone_from(others);
        }
    }
    if design.limits.time != other.limits.time {
        document["limits"]["time_ms"] = (other.limits.time.0 / 1000).into();
    }
    document
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::tests::shipped;

    fn lab(changes: &[&[(&str, Json)]]) -> Lab {
        let story = shipped::one("everyone-reads-and-writes");
        let mut lab = Lab::default();
        for (place, changes) in changes.iter().enumerate() {
            let settings = story
                .with_all(changes.iter().cloned())
                .expect("they may be set");
            lab.keeps = true;
            lab.follow(&Arc::new(settings), &place.to_string());
        }
        lab
    }

    #[test]
    fn each_design_stays_what_it_is_under_the_conditions_of_the_last() {
        let mut lab = lab(&[
            &[("/network/loss_percent", json!(1))],
            &[("/protocol", json!({ "kind": "leaderless" }))],
            &[
                ("/reads/policy", json!("leader")),
                ("/network/replication_lag_ms", json!(40)),
                ("/network/client_timeout_ms", json!(9000)),
                ("/clients/1/random/keys", json!(["a", "b"])),
            ],
        ]);
        assert!(lab.has_other_conditions());
        lab.share_conditions();
        assert!(!lab.has_other_conditions());
        let all = |place: &str| -> Json {
            let documents = lab.lines().iter().map(|line| &line.scenario.document);
            documents
                .map(|document| document.pointer(place).cloned())
                .collect()
        };
        assert_eq!(all("/reads/policy"), json!(["any", "any", "leader"]));
        assert_eq!(all("/network/replication_lag_ms"), json!([40, 100, 40]));
        assert_eq!(all("/network/client_timeout_ms"), json!([9000, 9000, 9000]));
        assert_eq!(all("/network/loss_percent"), json!([null, null, null]));
        assert_eq!(all("/clients/1/random/keys/1"), json!(["b", "b", "b"]));
    }

    #[test]
    fn columns_that_differ_only_in_their_conditions_are_meant_to() {
        let lab = lab(&[&[], &[("/network/replication_lag_ms", json!(40))]]);
        assert!(!lab.has_other_conditions());
    }
}
