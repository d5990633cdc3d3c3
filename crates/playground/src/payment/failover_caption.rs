//! The caption of a payment's playback during the steps of a failover: timeout, election, and redirection of the client.
//!
//! A *payment* is one write by Alice, played slowly. On the screen, a *copy* is a replica.

use narration::{Caption, activity, fault_captions};
use replication::scenario::Promotion;
use run_index::{FailoverOutcome, FailoverPhase, FailoverStep};
use text::tr;

use crate::narrator::Narrator;

impl Narrator<'_> {
    pub(super) fn failover_caption(&self, step: &FailoverStep) -> Caption {
        let structure = &self.run.scenario().structure;
        // With this rule, a failover manager picks the new leader. Otherwise the replicas vote.
        let has_manager = structure.promotion == Promotion::Reachable;
        let (count, needed) = (step.outcome.step_count(), structure.majority());
        let silence = if has_manager {
            tr!("The failover manager hears nothing from the leader.")
        } else {
            tr!("The leader is silent, so a failover begins.")
        };
        let (headline, text) = match (step.phase, step.outcome) {
            (FailoverPhase::Timeout, FailoverOutcome::NoLeader { .. }) => (
                tr!("The timeout runs out.").to_owned(),
                tr!("The leader is silent. Can another copy take over?").to_owned(),
            ),
            (_, FailoverOutcome::NoLeader { voters }) => (
                tr!("No failover: no copy can take over.").to_owned(),
                if voters < needed && !has_manager {
                    tr!("A new leader needs {needed} votes, but can get only {voters}.")
                } else {
                    self.faults_and_rule()
                },
            ),
            (FailoverPhase::Timeout, _) => (
                tr!("Step 1 of {count}: the timeout runs out."),
                silence.to_owned(),
            ),
            (FailoverPhase::Election, _) if has_manager => (
                tr!("Step 2 of {count}: the manager chooses."),
                tr!("The failover manager asks which copy has the most writes.").to_owned(),
            ),
            (FailoverPhase::Election, _) => (
                tr!("Step 2 of {count}: the copies vote."),
                tr!("The failover needs {needed} votes to elect a leader."),
            ),
            (FailoverPhase::Redirect, FailoverOutcome::WriterCutOff) => (
                tr!("Alice is not redirected.").to_owned(),
                tr!("There is a new leader, but the cut keeps her from it.").to_owned(),
            ),
            (FailoverPhase::Redirect, _) => (
                tr!("Step 3 of 3: Alice is redirected.").to_owned(),
                tr!("After the failover, she writes to the new leader.").to_owned(),
            ),
        };
        Caption { headline, text }
    }

    /// Describes the operation that is under way after a failover has ended. The caption from the payment's start is outdated by
    /// then.
    pub(super) fn after_failover(&self) -> Option<Caption> {
        let ended_us = FailoverStep::all(self.run).last()?.span_us.end;
        let clients = self.run.clients();
        let is_busy = clients.iter().any(|client| client.pending_op.is_some());
        (is_busy && ended_us <= self.run.now().0).then(|| Caption {
            headline: self.operation_sentence(activity::current_operation(self.run, self.index)),
            text: fault_captions::describe_faults(self.run, self.index),
        })
    }
}
