//! Restores the replicas of an earlier scenario, for a user who returns to its protocol after trying another one.

use replication::scenario::Scenario;
use serde_json::json;

use super::with_protocol;

/// Returns `scenario` without its script, and with the protocol and the replicas of `earlier`: as many in each region, with the
/// same settings. `None` if the two have different regions.
pub(crate) fn with_replicas_of(earlier: &Scenario, scenario: &Scenario) -> Option<Scenario> {
    if earlier.names.regions != scenario.names.regions {
        return None;
    }
    let unscripted = scenario.with("/script", json!([])).ok()?;
    let mut document = with_protocol(&unscripted, earlier.structure.kind);
    for field in ["protocol", "regions"] {
        if let Some(value) = earlier.document.get(field) {
            document[field] = value.clone();
        }
    }
    Scenario::from_document(document).ok()
}
