//! Which promises a story is about after a change.

use std::sync::Arc;

use replication::promise::Promise;
use replication::scenario::Scenario;

/// On the whole page, a changed story is also about the other promises, because the change may break any of them. Only
/// linearizability stays out: a system that was never meant to keep it breaks it with and without the change.
///
/// A figure does without this. The text around it explains only its own promises.
pub fn with_other_promises(mut scenario: Arc<Scenario>) -> Arc<Scenario> {
    if !scenario.about.is_empty() && !scenario.is_narrated() {
        let others = Promise::ALL
            .into_iter()
            .filter(|promise| *promise != Promise::Linearizable);
        Arc::make_mut(&mut scenario).about.extend(others);
    }
    scenario
}
