//! The local states of processes: nodes with their disks, and clients. Each handles one input at a time, and returns
//! its effects as an [`Output`].
//!
//! Processes wrap the ordinary replicas and clients. But their environment is simpler than the engine's
//! [`World`](crate::engine::world::World): handling an input takes no time, and a disk has written everything before
//! the next input.
//! A *step* is one read or write in a client's list, and a *route* is a choice of replicas for it. In a *handover*, a step of one
//! client waits for a step of another.

use std::collections::VecDeque;
use std::sync::Arc;

use super::abstraction::without_times;
use super::network::Channel;
use super::{Bounds, draws};
use crate::engine::client::application::{self, HandoverMessage};
use crate::engine::client::{Client, ClientCtx, ClientEffect, pinned};
use crate::engine::world::messages::{describe_reply, describe_request, is_ordered};
use crate::faults::Faults;
use crate::primitives::ids::{ClientId, Held, NodeId, OpId, PartitionId, Place};
use crate::primitives::ordered::SortedMap;
use crate::primitives::rng::Rng;
use crate::primitives::time::{LocalTime, SimTime};
use crate::protocol::streams::{StreamDelays, Streams};
use crate::protocol::{Ctx, Disk, Effect, Horizon, Message, Replica, Reply, Request};
use crate::scenario::{ClientOperation, Handover, ReadPolicy, Scenario};
use crate::trace::{self, Kind, MessageKind};

/// The context that all processes share. It is not part of a state.
#[derive(Debug)]
pub struct Environment {
    pub scenario: Arc<Scenario>,
    rng: Rng,
    streams: Streams,
    bounds: Bounds,
    /// For each client, how many steps the clients before it have. A write's id is counted from this offset, so that it does not
    /// depend on the order of actions.
    steps_before: Vec<u32>,
    handovers: Vec<Handover>,
    /// `choices[client][step]` is the number of routes that the step can choose between.
    choices: Vec<Vec<u8>>,
}

impl Environment {
    pub fn new(scenario: &Scenario, bounds: Bounds) -> Self {
        let scenario = without_times(scenario, &bounds);
        let (mut steps_before, mut count) = (Vec::new(), 0);
        for client in scenario.client_ids() {
            steps_before.push(count);
            count += scenario.steps_of(client).len() as u32;
        }
        let choices = scenario.client_ids().map(|client| {
            let steps = 0..scenario.steps_of(client).len() as u32;
            Vec::from_iter(steps.map(|step| draws::choices(&scenario, &bounds, client, step)))
        });
        Environment {
            choices: choices.collect(),
            handovers: scenario.handovers(),
            scenario: Arc::new(scenario),
            rng: Rng::new(bounds.seed),
            streams: Streams::default(),
            bounds,
            steps_before,
        }
    }

    /// How many routes to replicas a client's step can choose between.
    pub fn choices(&self, client: ClientId, step: u32) -> u8 {
        let choices = self.choices[usize::from(client.0)].get(step as usize);
        choices.copied().unwrap_or(1)
    }

    /// How many steps a client has up to its last read.
    pub fn steps_to_last_read(&self, client: ClientId) -> u32 {
        let mut steps = self.scenario.steps_of(client).iter();
        let last = steps.rposition(|step| matches!(step.act.operation, ClientOperation::Read(_)));
        last.map_or(0, |last| last as u32 + 1)
    }

    /// A source of draws that makes a client's step go to the chosen replica. `None` if there is no choice.
    fn rng_for(&self, client: ClientId, step: u32, choice: u8) -> Option<Rng> {
        if self.choices(client, step) == 1 {
            return None;
        }
        let mut forced_draws = draws::forced_draws(&self.scenario, client, step, choice);
        if self.scenario.settings.reads != ReadPolicy::Sticky {
            // The client draws a sticky replica under every policy, but never uses it. That draw is fixed to the search's own seed.
            forced_draws.push(draws::sticky_draw(&self.scenario, client, self.bounds.seed));
        }
        Some(Rng::new(draws::seed_for(&self.scenario, &forced_draws)))
    }

    /// The time up to which timers can fire, with the settings. Replicas use it to tell which state and messages no longer matter.
    pub fn horizon(&self) -> Horizon<'_> {
        Horizon {
            settings: &self.scenario.settings,
            time_us: self.bounds.time_us,
        }
    }
}

/// When a timer fires, or `None` if that is after the time bound `time_us`.
fn deadline(now: ModelTime, after_us: u64, time_us: u64) -> Option<u32> {
    let due_us = u64::from(now.at_us).saturating_add(after_us);
    if due_us > time_us {
        return None;
    }
    u32::try_from(due_us).ok()
}

/// The time of a state. It stands still until a timer fires.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ModelTime {
    /// The time for timers, in microseconds.
    pub at_us: u32,
    /// How many writes have reached a replica at that time. Each adds a microsecond, so that their timestamps
    /// differ.
    pub ticks: u32,
}

impl ModelTime {
    fn local(self) -> LocalTime {
        LocalTime(i64::from(self.at_us) + i64::from(self.ticks))
    }
}

/// A message with its sender and receiver.
#[derive(Clone, Debug, PartialEq)]
pub struct Envelope<M> {
    pub from: Place,
    pub to: Place,
    pub payload: Payload<M>,
}

impl<M: Message> Envelope<M> {
    /// The kind of the message, as a run shows it.
    pub fn kind(&self) -> MessageKind {
        match &self.payload {
            Payload::Request(request) => describe_request(request).0,
            Payload::Reply(reply, _) => describe_reply(reply).0,
            Payload::Peer(message) => message.kind(),
            // A hand-over is never in flight, and a run has no message for it. So this kind is only a placeholder.
            Payload::HandOver(_) => MessageKind::Done,
        }
    }

    /// The ordered channel of the message, if it has one.
    pub fn channel(&self) -> Option<Channel> {
        let (Place::Node(NodeId(from)), Place::Node(NodeId(to)), Payload::Peer(message)) =
            (self.from, self.to, &self.payload)
        else {
            return None;
        };
        let PartitionId(partition) = message.topic().partition;
        is_ordered(message.kind()).then_some(Channel {
            from,
            to,
            partition,
        })
    }

    /// Whether this is a client's request to write, which makes the receiver assign a timestamp.
    pub fn is_write_request(&self) -> bool {
        matches!(
            &self.payload,
            Payload::Request(Request::Do {
                action: trace::Action::Write { .. },
                ..
            })
        )
    }
}

/// The content of a message.
#[derive(Clone, Debug, PartialEq)]
pub enum Payload<M> {
    Request(Request),
    /// A reply, and the values that it returns.
    Reply(Reply, Box<[Held]>),
    Peer(M),
    /// From one client to another.
    HandOver(Box<HandoverMessage>),
}

/// The effects of handling one input.
#[derive(Debug)]
pub struct Output<M> {
    pub sent: Vec<Envelope<M>>,
    /// The trace records that the process produced.
    pub observations: Vec<Kind>,
    /// When the timers that it set will fire, in microseconds.
    pub timers: Vec<u32>,
    /// The writes that a replica has begun to apply.
    pub applying: Option<LogPrefix>,
}

impl<M> Output<M> {
    fn empty() -> Self {
        Output {
            sent: Vec::new(),
            observations: Vec::new(),
            timers: Vec::new(),
            applying: None,
        }
    }

    fn send(&mut self, from: Place, to: Place, payload: Payload<M>) {
        self.sent.push(Envelope { from, to, payload });
    }
}

/// A prefix of a log that a replica is about to apply: the partition, and the last index.
pub type LogPrefix = (PartitionId, u32);

/// The local state of a node: its replica, its disk and its timers.
#[derive(Clone, Debug, PartialEq)]
pub struct NodeState<R: Replica> {
    /// `None` while it is down.
    pub replica: Option<R>,
    disk: R::Disk,
    /// When its timers fire, in microseconds.
    timers: SortedMap<R::Timer, u32>,
    /// The timers that apply writes. They have no deadline, because applying is an action of its own.
    applying: SortedMap<LogPrefix, R::Timer>,
}

/// An action, as a node sees it.
#[derive(Debug)]
pub enum NodeInput<M> {
    Start,
    Restart,
    Crash,
    Timer,
    /// The replica applies the oldest unapplied writes of a partition.
    ApplyWrites(PartitionId),
    /// The replica starts an election, as if it had not heard from its leader for too long.
    StartElection,
    Request(Request),
    Message(NodeId, M),
}

impl<R: Replica> NodeState<R> {
    /// A replica of a new system.
    pub fn new(id: NodeId, environment: &Environment) -> Self {
        let structure = &environment.scenario.structure;
        NodeState {
            replica: Some(R::new(id, structure)),
            disk: R::Disk::empty(structure),
            timers: SortedMap::default(),
            applying: SortedMap::default(),
        }
    }

    /// The partitions in which it has writes to apply, as a bit set.
    pub fn unapplied_partitions(&self) -> u8 {
        let partitions = self.applying.iter().map(|((partition, _), _)| partition.0);
        partitions.fold(0, |bits, partition| bits | 1 << partition)
    }

    /// When its next timer fires.
    pub fn next_deadline(&self) -> Option<u32> {
        self.timers.iter().map(|(_, due_us)| *due_us).min()
    }

    /// Handles an input, and then all disk writes and timers without a delay that follow from it.
    pub fn handle(
        &mut self,
        id: NodeId,
        input: NodeInput<R::Message>,
        now: ModelTime,
        environment: &mut Environment,
    ) -> Output<R::Message> {
        let scenario = &environment.scenario;
        let (structure, settings) = (&scenario.structure, &scenario.settings);
        let time_us = environment.bounds.time_us;
        let has_clock = R::minds_clock(&environment.horizon())
            || time_us > 0 && settings.options.tracks_silence();
        match input {
            NodeInput::Crash => return self.crash(id),
            NodeInput::Restart => {
                self.replica = Some(R::recover(id, structure, settings, &self.disk))
            }
            _ => {}
        }
        let (mut effects, faults) = (Vec::new(), Faults::default());
        let mut ctx = Ctx {
            now: if has_clock { now.local() } else { LocalTime(0) },
            structure,
            settings,
            rng: &mut environment.rng,
            waits: StreamDelays::new(SimTime(now.at_us.into()), &environment.streams, &faults),
            effects: &mut effects,
        };
        self.dispatch(id, input, &mut ctx);
        self.run_effects(id, now, time_us, &mut ctx)
    }

    fn crash(&mut self, node: NodeId) -> Output<R::Message> {
        self.replica = None;
        self.timers.clear();
        self.applying.clear();
        let mut output = Output::empty();
        let disk_lost = false;
        output.observations.push(Kind::Crashed { node, disk_lost });
        output
    }

    /// Calls the replica's handler for an input. The handler leaves its effects in `ctx`.
    fn dispatch(&mut self, id: NodeId, input: NodeInput<R::Message>, ctx: &mut Ctx<'_, R>) {
        let Some(replica) = &mut self.replica else {
            return;
        };
        match input {
            NodeInput::Start | NodeInput::Restart => replica.on_start(ctx),
            NodeInput::Request(request) => replica.on_request(request, ctx),
            NodeInput::Message(from, message) => replica.on_message(from, message, ctx),
            NodeInput::Timer => {
                let earliest = self.timers.iter().min_by_key(|(_, due_us)| **due_us);
                if let Some((timer, _)) = earliest {
                    self.timers.remove(timer);
                    replica.on_timer(timer, ctx);
                }
            }
            NodeInput::ApplyWrites(partition) => {
                if let Some(timer) = take_oldest(&mut self.applying, partition) {
                    replica.on_timer(timer, ctx);
                }
            }
            NodeInput::StartElection => replica.on_order(id, true, ctx),
            NodeInput::Crash => {}
        }
    }

    /// Carries out the effects in `ctx`. Disk writes and timers without a delay complete at once, and may cause more effects.
    fn run_effects(
        &mut self,
        id: NodeId,
        now: ModelTime,
        time_us: u64,
        ctx: &mut Ctx<'_, R>,
    ) -> Output<R::Message> {
        let (mut output, sender, settings) = (Output::empty(), Place::Node(id), ctx.settings);
        let Some(replica) = &mut self.replica else {
            return output;
        };
        let (mut disk_writes, mut immediate_timers) = (VecDeque::new(), VecDeque::new());
        loop {
            if cfg!(debug_assertions) {
                replica.assert_invariants();
            }
            let details = replica.take_details();
            for effect in ctx.effects.drain(..) {
                match effect {
                    Effect::Send(to, message) => {
                        output.send(sender, Place::Node(to), Payload::Peer(message))
                    }
                    Effect::Reply(client, mut reply) => {
                        if let Reply::Answer { items, .. } = &mut reply {
                            // No promise depends on which replica had a value.
                            let sources = items.iter_mut().map(|(_, from, _)| from);
                            sources.for_each(|from| *from = NodeId(0));
                        }
                        let returned = reply.returned(&details);
                        let payload = Payload::Reply(reply, returned);
                        output.send(sender, Place::Client(client), payload);
                    }
                    Effect::SetTimer(timer, 0) => immediate_timers.push_back(timer),
                    Effect::SetTimer(timer, _) if let Some(prefix) = R::applying(timer) => {
                        // In the engine, all writes that one message brings are applied at the same moment.
                        if let Some(earlier) = output.applying.replace(prefix) {
                            self.applying.remove(earlier);
                        }
                        self.applying.insert(prefix, timer);
                    }
                    Effect::SetTimer(timer, after_us)
                        if let Some(due_us) = deadline(now, after_us, time_us) =>
                    {
                        self.timers.insert(timer, due_us);
                        output.timers.push(due_us);
                    }
                    // A timer that is set beyond the time bound never fires.
                    Effect::SetTimer(timer, _) | Effect::CancelTimer(timer) => {
                        self.timers.remove(timer);
                    }
                    Effect::Persist(change) => disk_writes.push_back(change),
                    Effect::Note(kind) => output.observations.push(kind),
                }
            }
            if let Some(change) = disk_writes.pop_front() {
                self.disk.apply(&change);
                replica.on_persisted(change, ctx);
            } else if let Some(timer) = immediate_timers.pop_front() {
                replica.on_timer(timer, ctx);
            } else {
                replica.tidy(&Horizon { settings, time_us });
                return output;
            }
        }
    }
}

/// Removes what a replica applies next in a partition.
pub fn take_oldest<T>(applying: &mut SortedMap<LogPrefix, T>, partition: PartitionId) -> Option<T> {
    let (oldest, _) = applying
        .iter()
        .find(|((other, _), _)| *other == partition)?;
    applying.remove(oldest)
}

/// The local state of a client.
#[derive(Clone, Debug, PartialEq)]
pub enum ClientState {
    Active(Box<ActiveClient>),
    /// The client has ended its last step and ignores all input. Finished clients keep no data, so that more states are equal.
    Finished,
}

#[derive(Clone, Debug, PartialEq)]
pub struct ActiveClient {
    client: Client,
    /// How many steps it has begun or skipped.
    steps_taken: u32,
    /// How many of its steps it did not skip.
    operations_invoked: u32,
    /// Whether it waits for an answer.
    is_waiting: bool,
    /// When it stops waiting, in microseconds.
    timeout: Option<(OpId, u32)>,
    /// When it looks for the leader again while it waits, in microseconds.
    wake_times_us: Vec<u32>,
    /// The hand-overs for its later steps, in their order.
    handed: Vec<HandoverMessage>,
}

/// An action, as a client sees it.
#[derive(Debug)]
pub enum ClientInput {
    Start,
    /// The client begins its next step. If it routes requests at random, the number is its choice.
    BeginStep(u8),
    Timer,
    Reply(NodeId, Reply, Box<[Held]>),
    HandOver(HandoverMessage),
}

impl ClientState {
    /// A client that has done nothing yet.
    pub fn new(id: ClientId, environment: &Environment) -> Self {
        let mut client = Client::new(id, &environment.scenario.structure);
        application::attach_to_clients(std::slice::from_mut(&mut client), &environment.scenario);
        ClientState::Active(Box::new(ActiveClient {
            client,
            steps_taken: 0,
            operations_invoked: 0,
            is_waiting: false,
            timeout: None,
            wake_times_us: Vec::new(),
            handed: Vec::new(),
        }))
    }

    /// The number of its next step, if it can begin one now.
    pub fn next_step(&self) -> Option<u32> {
        match self {
            ClientState::Active(active) if !active.is_waiting && !active.client.is_done() => {
                Some(active.steps_taken)
            }
            _ => None,
        }
    }

    pub fn is_waiting(&self) -> bool {
        matches!(self, ClientState::Active(active) if active.is_waiting)
    }

    /// Whether at least this many of its steps have ended.
    pub fn has_ended(&self, steps: u32) -> bool {
        match self {
            ClientState::Active(active) => {
                active.steps_taken - u32::from(active.is_waiting) >= steps
            }
            ClientState::Finished => true,
        }
    }

    /// When its next timer fires.
    pub fn next_deadline(&self) -> Option<u32> {
        match self {
            ClientState::Active(active) => active.next_deadline(),
            ClientState::Finished => None,
        }
    }

    pub fn handle<M>(
        &mut self,
        id: ClientId,
        input: ClientInput,
        now: ModelTime,
        environment: &mut Environment,
    ) -> Output<M> {
        let ClientState::Active(active) = self else {
            return Output::empty();
        };
        let was_in_step = active.is_waiting || matches!(input, ClientInput::BeginStep(_));
        let effects = active.dispatch(id, input, now, environment);
        let mut output = active.run_effects(id, effects, now, environment.bounds.time_us);
        if !active.is_waiting {
            if was_in_step && let Some(number) = active.steps_taken.checked_sub(1) {
                let ended = OpId { client: id, number };
                let handovers = environment.handovers.iter();
                for handover in handovers.filter(|handover| handover.from == ended) {
                    let payload =
                        Payload::HandOver(Box::new(HandoverMessage::new(&active.client, handover)));
                    let receiver = Place::Client(handover.to.client);
                    output.send(Place::Client(id), receiver, payload);
                }
            }
            let client = &mut active.client;
            active.handed.retain(|handed| !handed.deliver_to(client));
        }
        let step_count = environment.scenario.steps_of(id).len();
        if active.client.is_done() && active.steps_taken as usize == step_count {
            *self = ClientState::Finished;
        }
        output
    }
}

impl ActiveClient {
    fn next_deadline(&self) -> Option<u32> {
        let timeout = self.timeout.map(|(_, due_us)| due_us);
        self.wake_times_us.iter().copied().chain(timeout).min()
    }

    /// Calls the client's handler for an input, and returns its effects.
    fn dispatch(
        &mut self,
        id: ClientId,
        input: ClientInput,
        now: ModelTime,
        environment: &mut Environment,
    ) -> Vec<ClientEffect> {
        let mut writes = environment.steps_before[usize::from(id.0)] + self.operations_invoked;
        let (mut effects, due_us) = (Vec::new(), self.next_deadline());
        let (mut rng, delay_us) = match input {
            // A step begins one microsecond after the event before it.
            ClientInput::BeginStep(choice) => {
                (environment.rng_for(id, self.steps_taken, choice), 1)
            }
            _ => (None, 0),
        };
        let mut ctx = ClientCtx {
            now: SimTime(u64::from(now.at_us) + delay_us),
            scenario: &environment.scenario,
            settings: &environment.scenario.settings,
            rng: rng.as_mut().unwrap_or(&mut environment.rng),
            writes: &mut writes,
            operations: &mut 0,
            effects: &mut effects,
        };
        match input {
            ClientInput::Start => self.client.on_start(&mut ctx),
            ClientInput::BeginStep(_) => {
                self.steps_taken += 1;
                application::make_next_step_due(&mut self.client);
                self.client.on_wake(&mut ctx);
            }
            ClientInput::Reply(from, reply, returned) => {
                self.client.on_reply_with(from, reply, &returned, &mut ctx)
            }
            ClientInput::HandOver(handed) => {
                let index = self.handed.partition_point(|other| other.to < handed.to);
                self.handed.insert(index, handed);
            }
            ClientInput::Timer => match self.timeout {
                Some((op, at)) if Some(at) == due_us => self.client.on_timeout(op, &mut ctx),
                _ => {
                    self.wake_times_us.retain(|wake| Some(*wake) != due_us);
                    self.client.on_wake(&mut ctx);
                }
            },
        }
        pinned::reroute(&mut self.client, &mut ctx);
        effects
    }

    /// Collects the messages and records among the effects, and updates the client's timers.
    fn run_effects<M>(
        &mut self,
        id: ClientId,
        effects: Vec<ClientEffect>,
        now: ModelTime,
        time_us: u64,
    ) -> Output<M> {
        let (mut output, sender) = (Output::empty(), Place::Client(id));
        // `Some(None)` is a new timeout beyond the time bound.
        let (mut new_timeout, mut wake_times_us) = (None, Vec::new());
        for effect in effects {
            match effect {
                ClientEffect::Send(to, request) => {
                    output.send(sender, Place::Node(to), Payload::Request(request))
                }
                ClientEffect::Timeout(op, after_us) => {
                    new_timeout = Some(deadline(now, after_us, time_us).map(|due_us| (op, due_us)));
                }
                ClientEffect::WakeAt(at) => {
                    wake_times_us.extend(deadline(ModelTime::default(), at.0, time_us));
                }
                ClientEffect::Note(kind) => {
                    self.operations_invoked += u32::from(matches!(kind, Kind::Invoked { .. }));
                    output.observations.push(kind);
                }
            }
        }
        output.timers.extend(&wake_times_us);
        if let Some(timeout) = new_timeout {
            output.timers.extend(timeout.map(|(_, due_us)| due_us));
            self.timeout = timeout;
        }
        self.is_waiting = self.client.view().pending_op.is_some();
        if self.is_waiting {
            self.wake_times_us.extend(wake_times_us);
            self.wake_times_us.sort_unstable();
            self.wake_times_us.dedup();
        } else {
            // The search chooses when its next step begins.
            self.wake_times_us.clear();
            self.timeout = None;
        }
        output
    }
}
