//! Widens the set of promises (consistency guarantees) whose violations an edited story reports.
//!
//! A *story* is a hand-written scenario with narration.

use std::sync::Arc;

use replication::promise::Promise;
use replication::scenario::Scenario;

/// Adds the standard promises to those that an edited story reports (its `about` list), because an edit may violate any.
/// Linearizability is not added: a system that never aimed for it violates it with or without the edit.
///
/// Embedded figures don't call this, because the text around a figure explains only the story's own promises.
pub fn widen_promises_if_edited(mut scenario: Arc<Scenario>) -> Arc<Scenario> {
    // An edit removes a story's narration, but keeps its `about` list.
    let is_edited_story = !scenario.about.is_empty() && !scenario.is_narrated();
    if is_edited_story {
        let others = Promise::STANDARD
            .into_iter()
            .filter(|promise| *promise != Promise::Linearizable);
        Arc::make_mut(&mut scenario).about.extend(others);
    }
    scenario
}
