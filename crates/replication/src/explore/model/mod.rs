//! The transition system of a scenario: its initial state, the actions that a state enables, and their successors.
//!
//! A state is a vector of `u32` with a fixed length:
//!
//! ```text
//! [ node 0, node 1, ..., client 0, client 1, ..., network, history, time, counters ]
//! ```
//!
//! All slots but the last two hold interned ids. The *index* of a process is the index of its slot, and the value that
//! the slot refers to is its *local state*.
//! A *process* is a node or a client. Its *observations* are the trace records that it emits, and the *history* is the part of them
//! that the checked promise (a consistency guarantee) depends on.

mod action;
mod canonical;
mod memo;
mod path;
mod results;
mod symmetry_check;
mod transition;

use super::history::{History, HistoryChecker};
use super::interner::{Interner, MemoIndex};
use super::network::NetworkInterner;
use super::process::{ClientState, Envelope, Environment, NodeState};
use super::results::FinalValue;
use super::symmetry::{ProcessPair, Symmetry};
use super::{Bounds, SearchTarget};
use crate::primitives::ids::{ClientId, NodeId, Place};
use crate::protocol::Replica;
use crate::scenario::{ProtocolKind, ReadPolicy, Scenario};
use crate::trace::Kind;
pub use action::Action;
use memo::LocalTransition;
pub use path::{Path, PathEntry};

/// The id of the empty list of observations.
const NO_OBSERVATIONS: u32 = 0;
/// The id of the history in which nothing has happened.
const EMPTY_HISTORY: u32 = 0;

/// A transition system, with the values that it has interned and the transitions that it has memoised so far.
#[derive(Debug)]
pub struct Model<R: Replica> {
    environment: Environment,
    bounds: Bounds,
    checker: HistoryChecker,
    symmetry: Symmetry,
    node_count: usize,
    /// How many nodes can crash. They come first. A proxy that is part of the clients can't crash.
    crashable_count: u8,
    client_count: usize,
    /// Whether writes get timestamps from clocks.
    has_timestamps: bool,
    /// Whether requests and replies are delivered at once, within the action that sends them.
    has_instant_requests: bool,
    /// How many crashes have to come before an election.
    crashes_before_election: u32,

    node_states: Interner<NodeState<R>>,
    client_states: Interner<ClientState>,
    /// The id of [`ClientState::Finished`].
    finished_client: u32,
    messages: Interner<Envelope<R::Message>>,
    networks: NetworkInterner,
    /// Lists of the trace records that one local transition adds to the history.
    observations: Interner<Vec<Kind>>,
    histories: Interner<History>,
    /// For each history, whether it breaks the promise.
    history_is_broken: Vec<bool>,
    /// Whether the promise has applied to any history so far. If not, it holds only vacuously.
    is_tested: bool,
    stored_values: Interner<Vec<FinalValue>>,

    /// Maps a packed [`TransitionKey`](memo::TransitionKey) to an index in `transitions`.
    transition_index: MemoIndex<4>,
    transitions: Vec<LocalTransition>,
    /// The messages that the memoised transitions send, one transition after the other.
    sent_pool: Vec<u32>,
    /// The deadlines of the timers that the memoised transitions set, one transition after the other.
    timer_pool: Vec<u32>,
    /// Maps the ids of a history and of some observations to an index in `next_histories`.
    next_history_index: MemoIndex<2>,
    next_histories: Vec<u32>,

    /// Collects what happens while a [`Path`] is being recorded. It is `None` during the search.
    log: Option<Vec<PathEntry>>,
    /// What happened before the initial state. Every path begins with it.
    startup_log: Vec<PathEntry>,
}

/// The slots of the state vector that follow those of the processes.
#[derive(Clone, Copy)]
enum Slot {
    Network,
    History,
    /// The time in microseconds.
    Time,
    /// One byte for each [`Counter`].
    Counters,
}

/// A counter in [`Slot::Counters`]. The discriminant is the shift of its byte.
#[derive(Clone, Copy)]
enum Counter {
    /// The writes at the current time: see [`ModelTime::ticks`](super::process::ModelTime::ticks).
    Ticks = 0,
    Crashes = 8,
    Drops = 16,
    Elections = 24,
}

impl Counter {
    const MASK: u32 = 0xff;

    fn get(self, counters: u32) -> u32 {
        counters >> self as u32 & Self::MASK
    }

    fn increment(self, counters: &mut u32) {
        *counters += 1 << self as u32;
    }

    fn reset(self, counters: &mut u32) {
        *counters &= !(Self::MASK << self as u32);
    }
}

impl<R: Replica> Model<R> {
    /// Returns a model and its initial state, in which every process has started.
    ///
    /// `asymmetric` lists the pairs that are known not to be interchangeable. `None` turns symmetry reduction off.
    pub fn new(
        scenario: &Scenario,
        target: impl Into<SearchTarget>,
        bounds: Bounds,
        asymmetric: Option<&[ProcessPair]>,
    ) -> (Self, Vec<u32>) {
        let structure = &scenario.structure;
        let environment = Environment::new(scenario, bounds);
        let checker = HistoryChecker::new(target.into(), scenario);
        let mut observations = Interner::new();
        // The first id is `NO_OBSERVATIONS`.
        observations.intern(Vec::new());
        let mut client_states = Interner::new();
        let finished_client = client_states.intern(ClientState::Finished);
        // Only processes of one role can be interchangeable. Replicas have role 0, other nodes (such as failover managers) 1, and
        // clients 2.
        let (replicas, other_nodes) = (
            usize::from(structure.nodes),
            structure.helper_nodes().count(),
        );
        let mut roles = vec![0; replicas];
        roles.resize(replicas + other_nodes, 1);
        roles.resize(replicas + other_nodes + scenario.clients.len(), 2);
        if asymmetric.is_none() {
            // If each process has a role of its own, the identity is the only permutation.
            roles = (0..roles.len() as u8).collect();
        }
        let mut model = Model {
            symmetry: Symmetry::new(&roles, asymmetric.unwrap_or_default()),
            node_count: replicas + other_nodes,
            crashable_count: scenario.real_nodes().count() as u8,
            client_count: scenario.clients.len(),
            has_timestamps: structure.kind != ProtocolKind::SingleLeader,
            // Delays between a client and a replica are left out unless a timeout, a lag budget or the target depends on them.
            has_instant_requests: scenario.clients_coordinate()
                || bounds.time_us <= scenario.settings.client_timeout_us
                    && !matches!(scenario.settings.reads, ReadPolicy::LagBudget { .. })
                    && !checker.depends_on_request_delays(),
            crashes_before_election: 0,
            node_states: Interner::new(),
            client_states,
            finished_client,
            messages: Interner::new(),
            networks: NetworkInterner::new(),
            observations,
            histories: Interner::new(),
            history_is_broken: Vec::new(),
            is_tested: false,
            stored_values: Interner::new(),
            transition_index: MemoIndex::new(),
            transitions: Vec::new(),
            sent_pool: Vec::new(),
            timer_pool: Vec::new(),
            next_history_index: MemoIndex::new(),
            next_histories: Vec::new(),
            log: Some(Vec::new()),
            startup_log: Vec::new(),
            environment,
            bounds,
            checker,
        };
        let state = model.start_processes();
        (model, state)
    }

    /// Creates and starts every process, and returns the resulting state.
    fn start_processes(&mut self) -> Vec<u32> {
        let history = self.intern_history(History::default());
        let mut state = vec![0; self.state_len()];
        state[self.slot(Slot::History)] = history;
        for node in (0..self.node_count as u8).map(NodeId) {
            let local = NodeState::new(node, &self.environment);
            state[usize::from(node.0)] = self.node_states.intern(local);
        }
        for client in (0..self.client_count as u8).map(ClientId) {
            let local = ClientState::new(client, &self.environment);
            state[self.node_count + usize::from(client.0)] = self.client_states.intern(local);
        }
        self.record_initial_images(&state);
        for process in self.processes() {
            self.apply(&mut state, Action::Start(process));
        }
        self.check_initial_state(&state);
        self.startup_log = self.log.take().unwrap_or_default();
        state
    }

    /// If crashes are allowed, allows elections only after one.
    pub fn elect_only_after_a_crash(&mut self) {
        self.crashes_before_election = self.bounds.faults.crashes.min(1).into();
    }

    /// The length of every state vector.
    pub fn state_len(&self) -> usize {
        self.slot(Slot::Counters) + 1
    }

    /// The checker of the histories, which also has the scenario and the target.
    pub fn checker(&self) -> &HistoryChecker {
        &self.checker
    }

    /// Whether a state breaks the promise.
    pub fn is_broken(&self, state: &[u32]) -> bool {
        self.history_is_broken[state[self.slot(Slot::History)] as usize]
    }

    /// Whether the promise has applied to some run, so that it does not hold vacuously.
    pub fn is_tested(&self) -> bool {
        self.is_tested
    }

    /// How many routes to replicas a client's step can choose between.
    pub fn choices(&self, client: ClientId, step: u32) -> u8 {
        self.environment.choices(client, step)
    }

    /// Whether requests and replies are delivered at once, within the action that sends them.
    pub fn has_instant_requests(&self) -> bool {
        self.has_instant_requests
    }

    /// The ids of the messages that are in flight in a state.
    pub fn in_flight(&self, state: &[u32]) -> &[u32] {
        self.networks.get(state[self.slot(Slot::Network)])
    }

    /// The message with this id.
    pub fn envelope(&self, message: u32) -> &Envelope<R::Message> {
        self.messages.get(message)
    }

    /// The memory use in bytes, as an estimate.
    pub fn bytes(&self) -> usize {
        // The heap memory that these values own is about as large as the values themselves.
        2 * (self.node_states.bytes() + self.client_states.bytes() + self.histories.bytes())
            + self.messages.bytes()
            + self.networks.bytes()
            + self.transition_index.bytes()
            + self.next_history_index.bytes()
            + self.transitions.capacity() * size_of::<LocalTransition>()
            + (self.sent_pool.capacity() + self.timer_pool.capacity()) * size_of::<u32>()
            + self.symmetry.bytes()
    }

    fn process_count(&self) -> usize {
        self.node_count + self.client_count
    }

    fn processes(&self) -> impl Iterator<Item = Place> + use<R> {
        let nodes = (0..self.node_count as u8).map(NodeId).map(Place::Node);
        nodes.chain(
            (0..self.client_count as u8)
                .map(ClientId)
                .map(Place::Client),
        )
    }

    fn process_at(&self, index: usize) -> Place {
        match index.checked_sub(self.node_count) {
            None => Place::Node(NodeId(index as u8)),
            Some(client) => Place::Client(ClientId(client as u8)),
        }
    }

    fn index_of(&self, process: Place) -> usize {
        match process {
            Place::Node(NodeId(node)) => usize::from(node),
            Place::Client(ClientId(client)) => self.node_count + usize::from(client),
        }
    }

    /// The index of a slot in the state vector.
    fn slot(&self, slot: Slot) -> usize {
        self.process_count() + slot as usize
    }

    fn node_state(&self, state: &[u32], NodeId(node): NodeId) -> &NodeState<R> {
        self.node_states.get(state[usize::from(node)])
    }

    fn client_state(&self, state: &[u32], client: ClientId) -> &ClientState {
        self.client_states
            .get(state[self.index_of(Place::Client(client))])
    }

    fn is_down(&self, state: &[u32], node: NodeId) -> bool {
        self.node_state(state, node).replica.is_none()
    }

    /// When the next timer of a process fires, in microseconds.
    fn next_deadline(&self, state: &[u32], process: Place) -> Option<u32> {
        match process {
            Place::Node(node) => self.node_state(state, node).next_deadline(),
            Place::Client(client) => self.client_state(state, client).next_deadline(),
        }
    }
}
