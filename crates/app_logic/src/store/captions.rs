//! Selects the custom captions for the open run.
//!
//! A teacher can write captions into the URL of an embedded run. Each caption is for one scenario and one seed, and is shown only
//! if the open run has these. The playground plays either one *payment* or *live traffic*, an endless sequence of scenarios called
//! *rounds*. Each round has a new seed, so it is normalized before the comparison: to seed 0, and without faults.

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
            // The captions were written for the faults in the URL, which the first entry of the undo tree still has. If the faults
            // in force differ from those, the captions could be false, and none is shown.
            let as_opened = self.branches.first().playground.as_ref();
            let has_same_faults =
                as_opened.is_none_or(|as_opened| as_opened.has_same_lasting_faults(playground));
            return has_same_faults.then(|| (Arc::new(normalized), 0));
        }
        Some((Arc::clone(&self.scenario), self.seed))
    }
}
