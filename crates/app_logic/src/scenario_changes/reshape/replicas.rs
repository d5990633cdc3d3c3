//! The replicas that a visitor comes back to after trying another kind of replication.

use replication::scenario::Scenario;
use serde_json::json;

use super::of_kind;

/// The scenario with the kind of replication of an earlier one, and with its replicas: as many in each region, with the
/// same settings. It has no script. `None` if the regions are others now.
pub(crate) fn with_replicas_of(earlier: &Scenario, scenario: &Scenario) -> Option<Scenario> {
    if earlier.names.regions != scenario.names.regions {
        return None;
    }
    let bare = scenario.with("/script", json!([])).ok()?;
    let mut document = of_kind(&bare, earlier.structure.kind);
    for part in ["protocol", "regions"] {
        if let Some(value) = earlier.document.get(part) {
            document[part] = value.clone();
        }
    }
    Scenario::from_document(document).ok()
}
