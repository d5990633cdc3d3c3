//! Memoised transitions of processes and of histories.
//!
//! What a process does depends only on its local state, the action and the time. The same combination occurs in very
//! many global states, so the protocol's code runs once for it, and the result is looked up from then on. This is the
//! main reason why the search is fast.
//!
//! A miss fills the table for the transition's whole orbit, that is, for its image under every permutation of the
//! [symmetry group](crate::explore::symmetry). Comparing these results is what checks the symmetry.
//! A *process* is a node or a client. Its *observations* are the trace records that it emits, and a *history* is the part of all
//! observations so far that the checked guarantee depends on. Each `u32` is the id of an interned value.

use std::ops::Range;

use super::{Action, Model};
use crate::explore::history::History;
use crate::explore::process::{
    ClientInput, Envelope, LogPrefix, ModelTime, NodeInput, NodeState, Payload,
};
use crate::explore::symmetry::{IDENTITY, IdKind};
use crate::primitives::ids::Place;
use crate::protocol::Replica;

/// Everything that a local transition depends on.
#[derive(Clone, Copy)]
pub(super) struct TransitionKey {
    /// The index of the process in the state vector.
    pub process: usize,
    pub local_state: u32,
    pub action: Action,
    pub now: ModelTime,
}

impl TransitionKey {
    /// The key as it is stored. The clock's ticks and the process index need only a byte each, so they share a number.
    fn packed(self) -> [u32; 4] {
        let ticks_and_process = (self.now.ticks << u8::BITS) + self.process as u32;
        [
            self.local_state,
            self.action.encode(),
            self.now.at_us,
            ticks_and_process,
        ]
    }
}

/// What one process does in one action, as interned ids.
#[derive(Clone, Copy, Debug)]
pub(super) struct LocalTransition {
    /// The local state after the action.
    pub next_state: u32,
    /// The messages that the process sends, in [`Model::sent_pool`].
    pub sent: Span,
    /// The deadlines of the timers that it sets, in [`Model::timer_pool`].
    pub timers: Span,
    /// The log entries that a replica begins to apply: their partition, and the last index.
    pub applying: Option<LogPrefix>,
    /// The id of the trace records that it adds to the history.
    pub observations: u32,
    /// Whether messages in flight may have become obsolete, because a replica crashed or its [`Replica::stage`] changed.
    pub may_obsolete_messages: bool,
    /// The id of the values that a replica stores after the action, if the search lists all possible results. Otherwise it is 0.
    pub stored_values: u32,
}

/// A range of a pool that is shared by all transitions. It saves an allocation for each of them.
#[derive(Clone, Copy, Debug)]
pub(super) struct Span {
    start: u32,
    end: u32,
}

impl Span {
    /// Appends items to a pool, and returns where they are.
    fn append(pool: &mut Vec<u32>, items: &[u32]) -> Self {
        let start = pool.len() as u32;
        pool.extend_from_slice(items);
        Span {
            start,
            end: pool.len() as u32,
        }
    }

    pub fn range(self) -> Range<usize> {
        self.start as usize..self.end as usize
    }
}

impl<R: Replica> Model<R> {
    /// What a process does in an action.
    #[inline]
    pub(super) fn local_transition(&mut self, key: TransitionKey) -> LocalTransition {
        let index = self.transition_index.find(&key.packed());
        let index = index.unwrap_or_else(|| self.memoise_transition_orbit(key));
        self.transitions[index as usize]
    }

    /// The id of a history after some more observations.
    #[inline]
    pub(super) fn next_history(&mut self, history: u32, observations: u32) -> u32 {
        match self.next_history_index.find(&[history, observations]) {
            Some(index) => self.next_histories[index as usize],
            None => self.memoise_history_orbit(history, observations),
        }
    }

    /// Interns a history. If it is new, the monitor checks it.
    pub(super) fn intern_history(&mut self, history: History) -> u32 {
        let id = self.histories.intern(history);
        if self.history_is_broken.len() < self.histories.len() {
            let count = self.checker.check(self.histories.get(id));
            self.history_is_broken.push(count.broken > 0);
            self.is_tested |= count.tested > 0;
        }
        id
    }

    /// Memoises a transition under every permutation, and checks that the results are symmetric. Returns the index of
    /// the transition for `key` itself.
    #[cold]
    fn memoise_transition_orbit(&mut self, key: TransitionKey) -> u32 {
        let permutations = 0..self.symmetry.permutation_count();
        let keys =
            Vec::from_iter(permutations.map(|permutation| self.permute_key(key, permutation)));
        let orbit = Vec::from_iter(keys.into_iter().map(|key| self.memoise_transition(key)));
        self.check_transition_orbit(key.process, &orbit);
        orbit[IDENTITY]
    }

    /// Memoises the extension of a history under every permutation, and checks that the results are symmetric. Returns
    /// the id of the extended history.
    #[cold]
    fn memoise_history_orbit(&mut self, history: u32, observations: u32) -> u32 {
        let orbit = Vec::from_iter((0..self.symmetry.permutation_count()).map(|permutation| {
            let permuted = |kind, id| self.symmetry.permute_id(kind, permutation, id);
            let history = permuted(IdKind::History, history);
            let observations = permuted(IdKind::Observations, observations);
            self.memoise_history(history, observations)
        }));
        self.check_history_orbit(&orbit);
        orbit[IDENTITY]
    }

    fn memoise_transition(&mut self, key: TransitionKey) -> u32 {
        self.transition_index
            .find(&key.packed())
            .unwrap_or_else(|| {
                let transition = self.execute(key);
                self.transitions.push(transition);
                self.transition_index.insert(key.packed())
            })
    }

    fn memoise_history(&mut self, history: u32, observations: u32) -> u32 {
        let key = [history, observations];
        if let Some(index) = self.next_history_index.find(&key) {
            return self.next_histories[index as usize];
        }
        let (history, observations) = (
            self.histories.get(history),
            self.observations.get(observations),
        );
        let next = self.intern_history(self.checker.extend(history, observations));
        self.next_history_index.insert(key);
        self.next_histories.push(next);
        next
    }

    /// Runs the code of a replica or client on a copy of its local state, and interns the results.
    fn execute(&mut self, key: TransitionKey) -> LocalTransition {
        let delivered = match key.action {
            Action::Deliver(message) => {
                let Envelope { from, payload, .. } = self.envelope(message).clone();
                Some((from, payload))
            }
            _ => None,
        };
        let mut may_obsolete_messages = matches!(key.action, Action::Crash(_));
        let mut stored_values = 0;
        let (next_state, output) = match self.process_at(key.process) {
            Place::Node(id) => {
                let input = node_input(key.action, delivered);
                let mut node = self.node_states.get(key.local_state).clone();
                let stage = |node: &NodeState<R>| node.replica.as_ref().map(R::stage);
                let stage_before = stage(&node);
                let output = node.handle(id, input, key.now, &mut self.environment);
                may_obsolete_messages |= stage(&node) != stage_before;
                let next_state = self.node_states.intern(node);
                if self.checker.lists_results() {
                    stored_values = self.intern_stored_values(next_state);
                }
                (next_state, output)
            }
            Place::Client(id) => {
                let input = client_input(key.action, delivered);
                let mut client = self.client_states.get(key.local_state).clone();
                let output = client.handle(id, input, key.now, &mut self.environment);
                (self.client_states.intern(client), output)
            }
        };
        let envelopes = output.sent.into_iter();
        let sent = Vec::from_iter(envelopes.map(|envelope| self.intern_message(envelope)));
        let mut observations = output.observations;
        observations.retain(|kind| self.checker.is_relevant(kind));
        LocalTransition {
            next_state,
            sent: Span::append(&mut self.sent_pool, &sent),
            timers: Span::append(&mut self.timer_pool, &output.timers),
            applying: output.applying,
            observations: self.observations.intern(observations),
            may_obsolete_messages,
            stored_values,
        }
    }

    fn intern_message(&mut self, envelope: Envelope<R::Message>) -> u32 {
        let channel = envelope.channel();
        let message = self.messages.intern(envelope);
        self.networks.register(message, channel);
        message
    }
}

/// An action as a node sees it. `delivered` has the sender and the payload, if the action delivers a message.
fn node_input<M>(action: Action, delivered: Option<(Place, Payload<M>)>) -> NodeInput<M> {
    match (action, delivered) {
        (_, Some((_, Payload::Request(request)))) => NodeInput::Request(request),
        (_, Some((Place::Node(from), Payload::Peer(message)))) => NodeInput::Message(from, message),
        (Action::Start(_), _) => NodeInput::Start,
        (Action::ApplyWrites(_, partition), _) => NodeInput::ApplyWrites(partition),
        (Action::Crash(_), _) => NodeInput::Crash,
        (Action::Restart(_), _) => NodeInput::Restart,
        (Action::StartElection(_), _) => NodeInput::StartElection,
        _ => NodeInput::Timer,
    }
}

/// An action as a client sees it.
fn client_input<M>(action: Action, delivered: Option<(Place, Payload<M>)>) -> ClientInput {
    match (action, delivered) {
        (_, Some((Place::Node(from), Payload::Reply(reply, returned)))) => {
            ClientInput::Reply(from, reply, returned)
        }
        (_, Some((_, Payload::HandOver(handed)))) => ClientInput::HandOver(*handed),
        (Action::Start(_), _) => ClientInput::Start,
        (Action::BeginStep(_, choice), _) => ClientInput::BeginStep(choice),
        _ => ClientInput::Timer,
    }
}
