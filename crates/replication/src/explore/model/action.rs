//! The actions of the model, and which of them a state enables.
//!
//! A *process* (a `Place`) is a node or a client. A state is a vector of `u32`, with a `Slot` for each of its components.

use super::{Counter, Model, Slot};
use crate::explore::FaultBounds;
use crate::primitives::ids::{ClientId, NodeId, PartitionId, Place};
use crate::protocol::Replica;

/// The label of a transition. A message is named by its interned id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// A process starts. This happens only before the initial state.
    Start(Place),
    /// A message arrives.
    Deliver(u32),
    /// A client begins its next step. If it routes requests at random, the number is its [choice](Model::choices) of replicas.
    BeginStep(ClientId, u8),
    /// Time passes until the next timer of a process fires.
    FireTimer(Place),
    /// A replica applies the oldest writes of a partition that it has received and does not show yet.
    ApplyWrites(NodeId, PartitionId),
    /// A replica crashes.
    Crash(NodeId),
    /// A replica restarts.
    Restart(NodeId),
    /// A replica starts an election.
    StartElection(NodeId),
    /// A message is lost. Only ordered channels need this action, because any other message can stay in flight for ever.
    Drop(u32),
}

/// An action's code is `tag << TAG_SHIFT | operand`. The tag is the variant, and the operand is a message's id or two bytes.
const TAG_SHIFT: u32 = 28;

impl Action {
    /// Packs the action into a number, for memo keys and for [`Space`](crate::explore::Space).
    pub fn encode(self) -> u32 {
        let bytes = |low: u8, high: u8| u32::from(u16::from_le_bytes([low, high]));
        // The high byte tells a node (0) from a client (1).
        let process_operand = |process| match process {
            Place::Node(node) => bytes(node.0, 0),
            Place::Client(client) => bytes(client.0, 1),
        };
        let (tag, operand) = match self {
            Action::Deliver(message) => (0, message),
            Action::Drop(message) => (1, message),
            Action::BeginStep(client, choice) => (2, bytes(client.0, choice)),
            Action::FireTimer(process) => (3, process_operand(process)),
            Action::Crash(node) => (4, node.0.into()),
            Action::Restart(node) => (5, node.0.into()),
            Action::StartElection(node) => (6, node.0.into()),
            Action::Start(process) => (7, process_operand(process)),
            Action::ApplyWrites(node, partition) => (8, bytes(node.0, partition.0)),
        };
        tag << TAG_SHIFT | operand
    }

    /// The inverse of [`Action::encode`].
    pub fn decode(code: u32) -> Self {
        let operand = code & ((1 << TAG_SHIFT) - 1);
        let [low, high, ..] = operand.to_le_bytes();
        let (node, client) = (NodeId(low), ClientId(low));
        let process = if high == 0 {
            Place::Node(node)
        } else {
            Place::Client(client)
        };
        match code >> TAG_SHIFT {
            0 => Action::Deliver(operand),
            1 => Action::Drop(operand),
            2 => Action::BeginStep(client, high),
            3 => Action::FireTimer(process),
            4 => Action::Crash(node),
            5 => Action::Restart(node),
            6 => Action::StartElection(node),
            8 => Action::ApplyWrites(node, PartitionId(high)),
            _ => Action::Start(process),
        }
    }
}

impl<R: Replica> Model<R> {
    /// Appends the [code](Action::encode) of each action that a state enables, once.
    pub fn actions(&self, state: &[u32], actions: &mut Vec<u32>) {
        for client in (0..self.client_count as u8).map(ClientId) {
            if let Some(step) = self.client_state(state, client).next_step() {
                let choices = 0..self.choices(client, step);
                actions.extend(choices.map(|choice| Action::BeginStep(client, choice).encode()));
            }
        }
        let counters = state[self.slot(Slot::Counters)];
        let FaultBounds {
            crashes,
            lost,
            elections,
        } = self.bounds.faults;
        let may_elect = Counter::Elections.get(counters) < u32::from(elections)
            && Counter::Crashes.get(counters) >= self.crashes_before_election;
        let may_drop = Counter::Drops.get(counters) < u32::from(lost);
        let may_crash = Counter::Crashes.get(counters) < u32::from(crashes);
        for (message, is_ordered) in self.networks.deliverable(state[self.slot(Slot::Network)]) {
            // Delivering a message to a replica that is down loses it, which is no different from leaving it in flight. So that
            // action is needed only in an ordered channel, where other messages wait behind it.
            let is_down = match self.envelope(message).to {
                Place::Node(node) => self.is_down(state, node),
                Place::Client(_) => false,
            };
            if !is_down || is_ordered {
                actions.push(Action::Deliver(message).encode());
            }
            if is_ordered && !is_down && may_drop {
                actions.push(Action::Drop(message).encode());
            }
        }
        for node in (0..self.crashable_count).map(NodeId) {
            // A bit set. Each round of the loop takes the lowest bit, and clears it.
            let mut partitions = self.node_state(state, node).unapplied_partitions();
            while partitions != 0 {
                let lowest = PartitionId(partitions.trailing_zeros() as u8);
                actions.push(Action::ApplyWrites(node, lowest).encode());
                partitions &= partitions - 1;
            }
            if self.is_down(state, node) {
                actions.push(Action::Restart(node).encode());
            } else if may_crash {
                actions.push(Action::Crash(node).encode());
            }
            if may_elect && !self.is_down(state, node) {
                actions.push(Action::StartElection(node).encode());
            }
        }
        if self.bounds.time_us > 0 {
            // Timers fire in the order of their deadlines, so only the earliest ones are enabled.
            let deadline = |process| self.next_deadline(state, process);
            let earliest = self.processes().filter_map(deadline).min();
            let earliest = earliest.filter(|due_us| u64::from(*due_us) <= self.bounds.time_us);
            for process in self.processes() {
                if earliest.is_some() && deadline(process) == earliest {
                    actions.push(Action::FireTimer(process).encode());
                }
            }
        }
    }

    /// The process that an action happens to.
    pub fn process_of(&self, action: Action) -> Place {
        match action {
            Action::Start(process) | Action::FireTimer(process) => process,
            Action::Deliver(message) | Action::Drop(message) => self.envelope(message).to,
            Action::BeginStep(client, _) => Place::Client(client),
            Action::ApplyWrites(node, _)
            | Action::Crash(node)
            | Action::Restart(node)
            | Action::StartElection(node) => Place::Node(node),
        }
    }
}
