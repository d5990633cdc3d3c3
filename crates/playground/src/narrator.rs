//! Sentences that several of the playground's captions share.
//!
//! A *round* is one scenario that the playground generates. On the screen, “done” means acknowledged, and a *copy* is a replica.
//! `w` is the number of replicas that have a write when it is acknowledged.

use narration::{activity, fault_captions};
use replication::primitives::ids::OpId;
use replication::run::Run;
use replication::scenario::{Ack, Scenario};
use scene::SceneIndex;
use text::language::sentences;
use text::{tr, trn};

use crate::{Mode, Setup};

/// Returns the note that a scenario delays a message on purpose, or an empty text if it does not.
pub fn arrangement_note(round: &Scenario) -> &'static str {
    // `deliveries` fixes the fate of single messages. One that does not arrive is lost, and not delayed.
    if round
        .deliveries
        .iter()
        .any(|delivery| delivery.arrives.is_some())
    {
        tr!("This case is arranged: the write is held up on purpose.")
    } else {
        ""
    }
}

/// Returns a sentence about when a write is acknowledged (“done”) in this run.
pub fn describe_ack_rule(run: &dyn Run) -> String {
    let Setup { mode, w, .. } = Setup::from_scenario(run.scenario());
    match mode {
        Mode::MultiLeader if w == 1 => {
            tr!("A leader says “done” without waiting for the other.").to_owned()
        }
        Mode::Async => tr!("The leader says “done” at once.").to_owned(),
        Mode::SemiSync if w == 2 => tr!("“Done” waits for one follower.").to_owned(),
        Mode::Sync
            if matches!(
                run.scenario().settings.ack,
                Ack::Quorum | Ack::InSync { .. }
            ) =>
        {
            tr!("“Done” waits for every follower that still answers.").to_owned()
        }
        Mode::Sync => tr!("“Done” waits for every follower.").to_owned(),
        Mode::Majority => tr!("“Done” waits for a majority.").to_owned(),
        _ => trn!(
            w,
            "“Done” waits for {w} copy.",
            "“Done” waits for {w} copies."
        ),
    }
}

/// Describes a run at its playback position. The module `payment` adds further methods.
pub(crate) struct Narrator<'a> {
    pub run: &'a dyn Run,
    pub index: &'a SceneIndex,
}

impl Narrator<'_> {
    /// The active faults and the acknowledgement rule. The rule is left out if nobody leads, or semi-sync has fallen back to async.
    pub fn faults_and_rule(&self) -> String {
        let nodes = self.run.nodes();
        let has_fallen_back =
            (nodes.iter()).any(|node| node.up && node.logs.iter().any(|log| log.fallen_back));
        let rule = if has_fallen_back || fault_captions::lacks_leader(self.run, self.index) {
            String::new()
        } else {
            describe_ack_rule(self.run)
        };
        sentences(&[fault_captions::describe_faults(self.run, self.index), rule])
    }

    /// A sentence about what an operation does, or what it has returned.
    pub fn operation_sentence(&self, op: Option<OpId>) -> String {
        op.and_then(|op| activity::describe_operation(self.run, self.index, op))
            .unwrap_or_default()
    }

    pub fn client_name(&self, op: OpId) -> &str {
        self.run.scenario().names.client(op.client)
    }
}
