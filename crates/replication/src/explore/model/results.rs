//! Extracts the results of a state: what the reads returned, and what the replicas store.
//!
//! A state is a vector of interned ids: one for each node, one for each client, and then the entries of `Slot`.

use super::{Model, Slot};
use crate::explore::network::EMPTY_NETWORK;
use crate::explore::results::{FinalValue, ReadResult};
use crate::primitives::ids::ClientId;
use crate::protocol::{Replica, view_of};
use crate::view::NodeView;

impl<R: Replica> Model<R> {
    /// What the reads have returned, or `None` if a read has not ended yet.
    pub fn reads(&self, state: &[u32]) -> Option<Vec<ReadResult>> {
        let has_finished_reading = |client: usize| {
            let local = self.client_states.get(state[self.node_count + client]);
            local.has_ended(self.environment.steps_to_last_read(ClientId(client as u8)))
        };
        let history = || self.histories.get(state[self.slot(Slot::History)]);
        let are_all_done = (0..self.client_count).all(has_finished_reading);
        are_all_done.then(|| self.checker.reads(history()))
    }

    /// What the replicas store, if all are up and the state is quiescent: only a fault could still change it.
    pub fn finals(&self, state: &[u32]) -> Option<Vec<FinalValue>> {
        let (nodes, clients) = state[..self.process_count()].split_at(self.node_count);
        let is_quiescent = state[self.slot(Slot::Network)] == EMPTY_NETWORK
            && clients.iter().all(|client| *client == self.finished_client)
            && nodes
                .iter()
                .all(|node| self.node_states.get(*node).unapplied_partitions() == 0)
            && self
                .processes()
                .all(|process| self.next_deadline(state, process).is_none());
        if !is_quiescent {
            return None;
        }
        let views = nodes.iter().map(|node_state| self.view(*node_state));
        let views: Vec<NodeView> = views.collect::<Option<_>>()?;
        (!awaits_heartbeat(&views))
            .then(|| FinalValue::of(&views, &self.environment.scenario.structure))
    }

    /// The id of the values that a node stores.
    pub(super) fn intern_stored_values(&mut self, node_state: u32) -> u32 {
        let view = self.view(node_state);
        let values = FinalValue::of(view.as_slice(), &self.environment.scenario.structure);
        self.stored_values.intern(values)
    }

    /// The view of a node, or `None` if it is down.
    fn view(&self, node_state: u32) -> Option<NodeView> {
        let replica = self.node_states.get(node_state).replica.as_ref()?;
        Some(view_of(replica, &self.environment.scenario.settings))
    }
}

/// Whether a replica has a log entry that it has not applied, although another replica knows that it is committed. The next
/// heartbeat would make it apply the entry.
fn awaits_heartbeat(nodes: &[NodeView]) -> bool {
    let logs = || nodes.iter().flat_map(|node| &node.logs);
    logs().any(|log| {
        let mut others = logs().filter(|other| other.partition == log.partition);
        log.applied < log.length && others.any(|other| log.applied < other.committed)
    })
}
