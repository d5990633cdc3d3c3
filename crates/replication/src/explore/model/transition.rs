//! The successor function: applies an action to a state vector.
//!
//! The vector has one interned id for each process (node or client), followed by the entries of `Slot`. The model's clock stands
//! still until a timer fires, except that each write adds a *tick* of one microsecond, so that timestamps differ.
//! `log_action` does nothing unless a path is being recorded for a replay.

use super::memo::TransitionKey;
use super::{Action, Counter, Model, NO_OBSERVATIONS, Slot};
use crate::engine::world::messages::is_ordered;
use crate::explore::interner::Interner;
use crate::explore::process::{Envelope, Environment, ModelTime, NodeState, Payload};
use crate::primitives::ids::{NodeId, Place};
use crate::protocol::{Message, Replica};

impl<R: Replica> Model<R> {
    /// Replaces a state by its successor under an action.
    pub fn apply(&mut self, state: &mut [u32], action: Action) {
        let network = self.slot(Slot::Network);
        let time = self.slot(Slot::Time);
        let counters = self.slot(Slot::Counters);
        match action {
            Action::Deliver(message) => {
                state[network] = self.networks.without(state[network], message);
                return self.deliver(state, message);
            }
            Action::Drop(message) => {
                state[network] = self.networks.without(state[network], message);
                Counter::Drops.increment(&mut state[counters]);
                let no_transition = None;
                return self.log_action(state, action, no_transition);
            }
            Action::FireTimer(process) => {
                // The clock moves on to the deadline, but never back behind the ticks that have passed.
                let due_us = self.next_deadline(state, process).unwrap_or(0);
                let now_us = state[time] + Counter::Ticks.get(state[counters]);
                if due_us > state[time] {
                    state[time] = due_us.max(now_us);
                    Counter::Ticks.reset(&mut state[counters]);
                }
            }
            Action::Crash(_) => Counter::Crashes.increment(&mut state[counters]),
            Action::StartElection(_) => Counter::Elections.increment(&mut state[counters]),
            Action::Start(_)
            | Action::BeginStep(..)
            | Action::ApplyWrites(..)
            | Action::Restart(_) => {}
        }
        self.apply_local(state, self.process_of(action), action);
    }

    /// Hands a message to its receiver. If the receiver is down, the message is lost.
    fn deliver(&mut self, state: &mut [u32], message: u32) {
        let (to, action) = (self.envelope(message).to, Action::Deliver(message));
        if matches!(to, Place::Node(node) if self.is_down(state, node)) {
            let no_transition = None;
            return self.log_action(state, action, no_transition);
        }
        if self.has_timestamps && self.envelope(message).is_write_request() {
            Counter::Ticks.increment(&mut state[self.slot(Slot::Counters)]);
        }
        self.apply_local(state, to, action);
    }

    /// Looks up what a process does in an action, and applies that to its slot, the network and the history.
    fn apply_local(&mut self, state: &mut [u32], process: Place, action: Action) {
        let (network, index) = (self.slot(Slot::Network), self.index_of(process));
        let transition = self.local_transition(TransitionKey {
            process: index,
            local_state: state[index],
            action,
            now: ModelTime {
                at_us: state[self.slot(Slot::Time)],
                ticks: Counter::Ticks.get(state[self.slot(Slot::Counters)]),
            },
        });
        self.log_action(state, action, Some(transition));
        let previous = std::mem::replace(&mut state[index], transition.next_state);

        // Messages that can have no effect are removed, so that states which differ only in them are merged.
        let (messages, nodes) = (&self.messages, &self.node_states);
        if matches!(process, Place::Client(_))
            && transition.next_state == self.finished_client
            && previous != self.finished_client
        {
            let is_for_client = |message| messages.get(message).to == process;
            state[network] = self.networks.without_all(state[network], is_for_client);
        }
        if transition.may_obsolete_messages {
            let environment = &self.environment;
            let should_remove =
                |message| is_obsolete(messages.get(message), state, nodes, environment);
            state[network] = self.networks.without_all(state[network], should_remove);
        }

        if transition.observations != NO_OBSERVATIONS {
            let history = self.slot(Slot::History);
            state[history] = self.next_history(state[history], transition.observations);
        }
        for sent in transition.sent.range() {
            self.send(state, self.sent_pool[sent]);
        }
    }

    /// Puts a message into the network, unless it is delivered at once or can have no effect.
    fn send(&mut self, state: &mut [u32], message: u32) {
        let network = self.slot(Slot::Network);
        let envelope = self.messages.get(message);
        if matches!(envelope.to, Place::Client(_))
            && state[self.index_of(envelope.to)] == self.finished_client
        {
            return;
        }
        // Only messages between replicas normally need a delay. Delaying a request, or a hand-over from one client to another, is the
        // same as beginning the client's step later. Delaying a reply only hides which operation ended before another began.
        // `has_instant_requests` is false if the delay matters after all, as when a client can time out meanwhile.
        let is_instant = match envelope.payload {
            Payload::Peer(_) => false,
            Payload::Request(_) | Payload::Reply(..) => self.has_instant_requests,
            Payload::HandOver(_) => true,
        };
        if is_instant {
            self.deliver(state, message);
        } else if !is_obsolete(envelope, state, &self.node_states, &self.environment) {
            state[network] = self.networks.with(state[network], message);
        }
    }
}

/// Whether a message between replicas can no longer have an effect. One in an ordered channel is never obsolete.
fn is_obsolete<R: Replica>(
    envelope: &Envelope<R::Message>,
    state: &[u32],
    node_states: &Interner<NodeState<R>>,
    environment: &Environment,
) -> bool {
    let (Place::Node(from), Place::Node(to), Payload::Peer(message)) =
        (envelope.from, envelope.to, &envelope.payload)
    else {
        return false;
    };
    let replica = |node: NodeId| node_states.get(state[usize::from(node.0)]).replica.as_ref();
    // A message is obsolete if its receiver will ignore it for good, or if its sender no longer waits for what it asks.
    // The horizon tells the replicas up to when timers can still fire.
    let horizon = environment.horizon();
    let ignores = |replica: &R| replica.ignores(from, message, &horizon);
    let asks_in_vain = |replica: &R| replica.asks_in_vain(message, &horizon);
    !is_ordered(message.kind())
        && (replica(to).is_some_and(ignores) || replica(from).is_some_and(asks_in_vain))
}
