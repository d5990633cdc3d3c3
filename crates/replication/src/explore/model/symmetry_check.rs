//! Checks the assumed [symmetry](crate::explore::symmetry) against each new transition, and thereby learns how the
//! permutations map interned ids.
//! A permutation exchanges processes (nodes or clients), and is named by its index. Index 0 is the identity, so the checks begin at
//! 1.
//! What a permutation turns something into is that thing's *image*, and the *orbit* is the list of its images under all permutations.
//! `refute` marks a permutation as no symmetry. `record_image` does so too, if it contradicts an image that is already known.

use smallvec::SmallVec;

use super::memo::LocalTransition;
use super::{EMPTY_HISTORY, Model, NO_OBSERVATIONS};
use crate::explore::process::Envelope;
use crate::explore::symmetry::{IdKind, ProcessPair};
use crate::primitives::ids::Place;
use crate::protocol::Replica;

/// The properties of a local state that decide which actions are enabled. A permutation must preserve them.
#[derive(PartialEq)]
enum Guards {
    Node {
        deadline_us: Option<u32>,
        is_up: bool,
        unapplied_partitions: u8,
    },
    Client {
        deadline_us: Option<u32>,
        choices: u8,
    },
}

impl<R: Replica> Model<R> {
    /// Two processes that turned out not to be interchangeable. If there are any, the search must restart.
    pub fn asymmetry(&self) -> Option<ProcessPair> {
        self.symmetry.asymmetry()
    }

    /// Records the base case: before the processes start, a permutation maps the local state of each process to that of
    /// its image. Values that mention no process are mapped to themselves.
    pub(super) fn record_initial_images(&mut self, state: &[u32]) {
        for permutation in 0..self.symmetry.permutation_count() {
            for process in 0..self.process_count() {
                let image = state[self.symmetry.image(permutation, process)];
                self.symmetry.record_image(
                    self.id_kind(process),
                    permutation,
                    state[process],
                    image,
                );
            }
            for (kind, id) in [
                (IdKind::ClientState, self.finished_client),
                (IdKind::Observations, NO_OBSERVATIONS),
                (IdKind::History, EMPTY_HISTORY),
            ] {
                self.symmetry.record_image(kind, permutation, id, id);
            }
        }
    }

    /// Checks that every permutation maps the initial state to itself. Otherwise, the states of an orbit might be
    /// unreachable, or lie at different depths.
    pub(super) fn check_initial_state(&mut self, state: &[u32]) {
        for permutation in 1..self.symmetry.permutation_count() {
            let is_fixed = |index| self.permuted_slot(state, permutation, index) == state[index];
            if !(0..state.len()).all(is_fixed) {
                self.symmetry.refute(permutation);
                return;
            }
        }
    }

    /// Checks that permuting and then taking a transition gives the same result as the other way round. This is checked for a
    /// transition of `process`, and for all its images.
    ///
    /// `orbit[p]` is the index of that transition under permutation `p`. So the image of `orbit[base]` under
    /// `permutation` must be the entry for the composition of the two.
    pub(super) fn check_transition_orbit(&mut self, process: usize, orbit: &[u32]) {
        for permutation in 1..self.symmetry.permutation_count() {
            for base in 0..orbit.len() {
                let original = self.transitions[orbit[base] as usize];
                let image =
                    self.transitions[orbit[self.symmetry.compose(base, permutation)] as usize];
                let original_process = self.symmetry.image(base, process);
                let image_process = self.symmetry.image(permutation, original_process);
                let local_kind = self.id_kind(original_process);
                for (kind, id, image_id) in [
                    (local_kind, original.next_state, image.next_state),
                    (
                        IdKind::Observations,
                        original.observations,
                        image.observations,
                    ),
                ] {
                    self.symmetry.record_image(kind, permutation, id, image_id);
                }
                let commutes = original.may_obsolete_messages == image.may_obsolete_messages
                    && original.stored_values == image.stored_values
                    && self.guards(original_process, original.next_state)
                        == self.guards(image_process, image.next_state)
                    && self.match_sent_messages(permutation, original, image);
                if !commutes {
                    self.symmetry.refute(permutation);
                }
                if self.asymmetry().is_some() {
                    return;
                }
            }
        }
    }

    /// Checks that every permutation preserves the verdict on a history. `orbit[p]` is its id under permutation `p`.
    pub(super) fn check_history_orbit(&mut self, orbit: &[u32]) {
        for permutation in 1..self.symmetry.permutation_count() {
            for base in 0..orbit.len() {
                let original = orbit[base];
                let image = orbit[self.symmetry.compose(base, permutation)];
                self.symmetry
                    .record_image(IdKind::History, permutation, original, image);
                // `OutcomeSearch` lists which client read which value, so it must tell permuted histories apart.
                let changes_result = self.checker.lists_results() && original != image;
                let is_broken = |history: u32| self.history_is_broken[history as usize];
                if changes_result || is_broken(original) != is_broken(image) {
                    self.symmetry.refute(permutation);
                }
                if self.asymmetry().is_some() {
                    return;
                }
            }
        }
    }

    fn guards(&self, process: usize, local_state: u32) -> Guards {
        if process < self.node_count {
            let node = self.node_states.get(local_state);
            Guards::Node {
                deadline_us: node.next_deadline(),
                is_up: node.replica.is_some(),
                unapplied_partitions: node.unapplied_partitions(),
            }
        } else {
            Guards::Client {
                deadline_us: self.client_states.get(local_state).next_deadline(),
                choices: self.enabled_choices(process, local_state),
            }
        }
    }

    /// Pairs each message of a transition with one of its image, and records the pairs. Returns whether all have a match.
    ///
    /// Messages between nodes go into the network, so only their order for each receiver matters. Messages from or to a
    /// client may be delivered at once, so all of those must be in the same order.
    fn match_sent_messages(
        &mut self,
        permutation: usize,
        original: LocalTransition,
        image: LocalTransition,
    ) -> bool {
        let is_between_nodes = |envelope: &Envelope<R::Message>| {
            matches!(
                (envelope.from, envelope.to),
                (Place::Node(_), Place::Node(_))
            )
        };
        let mut unmatched: SmallVec<u32, 8> = self.sent_pool[image.sent.range()].into();
        for &message in &self.sent_pool[original.sent.range()] {
            let envelope = self.envelope(message);
            let receiver = self.permute_process(envelope.to, permutation);
            let is_counterpart = |candidate: &u32| {
                let candidate = self.envelope(*candidate);
                if is_between_nodes(envelope) {
                    candidate.to == receiver
                } else {
                    !is_between_nodes(candidate)
                }
            };
            let Some(index) = unmatched.iter().position(is_counterpart) else {
                return false;
            };
            let matched = unmatched.remove(index);
            let counterpart = self.envelope(matched);
            if counterpart.to != receiver || counterpart.kind() != envelope.kind() {
                return false;
            }
            self.symmetry
                .record_image(IdKind::Message, permutation, message, matched);
        }
        unmatched.is_empty()
    }
}
