//! Selects the custom captions for the open run.
//!
//! A teacher can write captions into the URL of a figure. Each names the scenario and the seed of the run that it is for. Live
//! traffic gets a new seed in every round, so it is normalized before the comparison: to seed 0, and without faults.

use std::sync::Arc;

use playground::{Activity, Playground};
use replication::scenario::Scenario;

use super::PageState;

/// The round of live traffic with these settings, under seed 0 and without faults. `None` for a payment.
pub(crate) fn normalized_traffic(playground: &Playground) -> Option<Scenario> {
    (playground.activity() == Activity::Live)
        .then(|| playground.with_seed(0).round_without_faults().scenario)
}

impl PageState {
    /// The scenario and seed that a caption must have to be shown in the open run. `None` if no caption can be shown.
    pub(crate) fn captioned_run(&self) -> Option<(Arc<Scenario>, u64)> {
        if self.captions.is_empty() {
            return None;
        }
        if let Some(playground) = &self.run.playground
            && let Some(normalized) = normalized_traffic(playground)
        {
            // Captions may describe the faults that the URL (the first branch) sets. If the unrepaired faults differ from
            // those now, the captions could be false.
            let as_opened = self.branches.first().playground.as_ref();
            let has_same_faults =
                as_opened.is_none_or(|as_opened| as_opened.has_same_lasting_faults(playground));
            return has_same_faults.then(|| (Arc::new(normalized), 0));
        }
        Some((Arc::clone(&self.scenario), self.seed))
    }
}
