//! How to tell a round of the playground from a story, and which promises a round is about.

use replication::promise::PromiseId;
use replication::scenario::{PlaygroundScene, Scenario};

/// The promises that have a picture of their own on a person's screen, the most telling first.
pub const PICTURED: [PromiseId; 3] = [
    PromiseId::ReadYourWrites,
    PromiseId::MonotonicReads,
    PromiseId::ConsistentPrefix,
];
/// The stretch after a fault or a failover that the playground plays slowly, in microseconds.
pub const BEAT_US: u64 = 100_000;

/// Whether a scenario is a round of the playground.
pub fn is_round(scenario: &Scenario) -> bool {
    PlaygroundScene::of(scenario).is_some()
}

/// Whether it is a round of live traffic.
pub fn is_live(scenario: &Scenario) -> bool {
    PlaygroundScene::of(scenario) == Some(PlaygroundScene::Live)
}

/// A round is about its three promises, about a lost write, and about a conflict.
pub(super) fn is_about(promise: PromiseId) -> bool {
    matches!(
        promise,
        PromiseId::NoAckedWriteLost | PromiseId::NoSilentOverwrite
    ) || PICTURED.contains(&promise)
}
