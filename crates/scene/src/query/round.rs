//! How to tell a round of the playground from a story, and which promises a round is about.

use replication::promise::PromiseId;
use replication::scenario::{ProtocolKind, Scenario};
use text::msg;

/// The promises that have a picture of their own on a person's screen, the most telling first.
pub const PICTURED: [PromiseId; 3] = [
    PromiseId::ReadYourWrites,
    PromiseId::MonotonicReads,
    PromiseId::ConsistentPrefix,
];
/// The title and the chapter of every round.
const NAME: &str = msg!(context: "story title", "Playground");

/// Whether a scenario is a round of the playground. Under another title it is a story, which ends.
pub fn is_round(scenario: &Scenario) -> bool {
    scenario.chapter == NAME && scenario.title.starts_with(NAME)
}

/// A round is about its three promises, about a lost write, and about a conflict between leaders.
pub(super) fn is_about(round: &Scenario, promise: PromiseId) -> bool {
    match promise {
        PromiseId::NoAckedWriteLost => true,
        PromiseId::NoSilentOverwrite => round.structure.kind == ProtocolKind::MultiLeader,
        _ => PICTURED.contains(&promise),
    }
}
