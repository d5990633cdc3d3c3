//! Applies [permutations](crate::explore::symmetry) to states and actions, and finds the canonical form of a state.
//!
//! A permutation exchanges interchangeable processes (nodes or clients), and is named by its index. What it turns something into is
//! that thing's *image*. The *orbit* of a state is the set of all its images. A state is a vector of ids, with one *slot* for each
//! process, followed by those of `Slot`.

use std::iter::successors;

use smallvec::SmallVec;

use super::memo::TransitionKey;
use super::{Action, Model, Slot};
use crate::explore::symmetry::{IDENTITY, IdKind};
use crate::primitives::ids::{ClientId, NodeId, Place};
use crate::protocol::Replica;

impl<R: Replica> Model<R> {
    /// Replaces a state by the representative of its orbit, and returns the size of the orbit.
    ///
    /// The representative is the lexicographically least of the permuted state vectors. It is built slot by slot, and
    /// only the permutations that give the least value stay candidates. So most of them are out before the network,
    /// which is the slowest slot to permute.
    pub fn canonicalise(&mut self, state: &mut [u32]) -> u8 {
        let permutations = self.symmetry.permutation_count();
        if permutations == 1 {
            return 1;
        }
        let original: SmallVec<u32, 32> = SmallVec::from(&*state);
        // Each candidate is a permutation, with the value that it gives the current slot.
        let mut candidates: SmallVec<(u32, u8), 24> = (0..permutations as u8)
            .map(|permutation| (0, permutation))
            .collect();
        // No permutation changes the time or the counters.
        for (index, slot) in state.iter_mut().enumerate().take(self.slot(Slot::Time)) {
            for (value, permutation) in &mut candidates {
                *value = self.permuted_slot(&original, (*permutation).into(), index);
            }
            let values = candidates.iter().map(|(value, _)| *value);
            let min = values.min().unwrap_or(0);
            candidates.retain(|(value, _)| *value == min);
            *slot = min;
        }
        // The remaining candidates all lead to the representative. Equally many lead to each other state of the orbit.
        (permutations / candidates.len()) as u8
    }

    /// The value at `index` in the permuted state vector.
    pub(super) fn permuted_slot(&mut self, state: &[u32], permutation: usize, index: usize) -> u32 {
        let symmetry = &self.symmetry;
        let permuted = |kind, id| symmetry.permute_id(kind, permutation, id);
        if index < self.process_count() {
            return permuted(
                self.id_kind(index),
                state[symmetry.preimage(permutation, index)],
            );
        }
        if index == self.slot(Slot::History) {
            return permuted(IdKind::History, state[index]);
        }
        if index == self.slot(Slot::Network) && permutation != IDENTITY {
            let image = |message| permuted(IdKind::Message, message);
            return self.networks.map(state[index], image);
        }
        state[index]
    }

    /// The memo key (process, local state, action and time) of the corresponding transition in the permuted state.
    pub(super) fn permute_key(&self, key: TransitionKey, permutation: usize) -> TransitionKey {
        if permutation == IDENTITY {
            return key;
        }
        let symmetry = &self.symmetry;
        let process = |process| self.permute_process(process, permutation);
        // A permutation maps nodes to nodes, and clients to clients.
        let node = |node: NodeId| NodeId(symmetry.image(permutation, node.0.into()) as u8);
        let message = |id| symmetry.permute_id(IdKind::Message, permutation, id);
        let image = symmetry.image(permutation, key.process);
        let action = match key.action {
            Action::Start(id) => Action::Start(process(id)),
            Action::FireTimer(id) => Action::FireTimer(process(id)),
            Action::Deliver(id) => Action::Deliver(message(id)),
            Action::Drop(id) => Action::Drop(message(id)),
            Action::ApplyWrites(id, partition) => Action::ApplyWrites(node(id), partition),
            Action::Crash(id) => Action::Crash(node(id)),
            Action::Restart(id) => Action::Restart(node(id)),
            Action::StartElection(id) => Action::StartElection(node(id)),
            Action::BeginStep(_, choice) => {
                // `choice` encodes the replicas that the step picks, as the digits of a number in base `nodes`.
                // Each digit is permuted.
                let base = u32::from(self.environment.scenario.structure.nodes);
                let choice_count = u32::from(self.enabled_choices(key.process, key.local_state));
                let place_values = successors(Some(1), |place_value| Some(place_value * base))
                    .take_while(|place_value| *place_value < choice_count);
                let permuted_digit = |place_value: u32| {
                    let replica = NodeId((u32::from(choice) / place_value % base) as u8);
                    node(replica).0 * place_value as u8
                };
                Action::BeginStep(
                    self.client_at(image),
                    place_values.map(permuted_digit).sum(),
                )
            }
        };
        TransitionKey {
            process: image,
            local_state: symmetry.permute_id(
                self.id_kind(key.process),
                permutation,
                key.local_state,
            ),
            action,
            now: key.now,
        }
    }

    pub(super) fn permute_process(&self, process: Place, permutation: usize) -> Place {
        self.process_at(self.symmetry.image(permutation, self.index_of(process)))
    }

    /// The kind of id in the slot of a process.
    pub(super) fn id_kind(&self, process: usize) -> IdKind {
        if process < self.node_count {
            IdKind::NodeState
        } else {
            IdKind::ClientState
        }
    }

    /// How many choices the next step of a client has in a local state, or 0 if it can't begin a step.
    pub(super) fn enabled_choices(&self, process: usize, local_state: u32) -> u8 {
        let step = self.client_states.get(local_state).next_step();
        step.map_or(0, |step| self.choices(self.client_at(process), step))
    }

    fn client_at(&self, process: usize) -> ClientId {
        ClientId((process - self.node_count) as u8)
    }
}
