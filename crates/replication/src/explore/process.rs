//! The local states of processes: nodes with their disks, and clients. Each handles one input at a time, and returns
//! its effects as an [`Output`].
//!
//! They wrap the ordinary replicas and clients. But their environment is simpler than the engine's
//! [`World`](crate::engine::world::World): handling an input takes no time, and a disk has written everything before
//! the next input.

use std::collections::VecDeque;
use std::sync::Arc;

use super::abstraction::without_times;
use super::network::Channel;
use super::{Bounds, draws};
use crate::engine::client::application::{self, Handed};
use crate::engine::client::{Client, ClientCtx, ClientEffect, pinned};
use crate::engine::world::messages::{describe_reply, describe_request, is_ordered};
use crate::faults::Faults;
use crate::primitives::ids::{ClientId, Held, NodeId, OpId, PartitionId, Place};
use crate::primitives::ordered::Ordered;
use crate::primitives::rng::Rng;
use crate::primitives::time::{LocalTime, SimTime};
use crate::protocol::streams::{Streams, Waits};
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
    /// For each client, how many steps the clients before it have. Writes are numbered from there, so that their ids do
    /// not depend on the order of actions.
    steps_before: Vec<u32>,
    handovers: Vec<Handover>,
    /// `choices[client][step]` is the number of routes that the step can choose between.
    choices: Vec<Vec<u8>>,
}

impl Environment {
    /// The environment for a scenario.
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
        let last = steps.rposition(|step| matches!(step.act.deed, ClientOperation::Read(_)));
        last.map_or(0, |last| last as u32 + 1)
    }

    /// A source of draws that makes a client's step go to the chosen replica. `None` if there is no choice.
    fn rng_for(&self, client: ClientId, step: u32, choice: u8) -> Option<Rng> {
        if self.choices(client, step) == 1 {
            return None;
        }
        let mut forced_draws = draws::forced_draws(&self.scenario, client, step, choice);
        if self.scenario.settings.reads != ReadPolicy::Sticky {
            // The client makes this draw too, but never uses its result.
            forced_draws.push(draws::sticky_draw(&self.scenario, client, self.bounds.seed));
        }
        Some(Rng::new(draws::seed_for(&self.scenario, &forced_draws)))
    }

    /// The limit up to which timers matter.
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
    u32::try_from(due_us).ok().filter(|_| due_us <= time_us)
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
            // A hand-over is never in flight, and a run has no message for it.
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

    /// Whether it is a client's request to write, which makes the receiver assign a timestamp.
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
    HandOver(Box<Handed>),
}

/// The effects of handling one input.
#[derive(Debug)]
pub struct Output<M> {
    pub sent: Vec<Envelope<M>>,
    /// The trace records that it produced.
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
    timers: Ordered<R::Timer, u32>,
    /// The timers that apply writes. They have no deadline, because applying is an action of its own.
    applying: Ordered<LogPrefix, R::Timer>,
}

/// An action, as a node sees it.
#[derive(Debug)]
pub enum NodeInput<M> {
    Start,
    Restart,
    Crash,
    Timer,
    /// It applies the oldest writes of a partition that wait for that.
    ApplyWrites(PartitionId),
    /// It starts an election, as if it had not heard from its leader for too long.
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
            timers: Ordered::default(),
            applying: Ordered::default(),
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
        let mut output = Output::empty();
        let (structure, settings) = (
            &environment.scenario.structure,
            &environment.scenario.settings,
        );
        let (time_us, options) = (
            environment.bounds.time_us,
            &environment.scenario.settings.options,
        );
        let has_clock =
            R::minds_clock(&environment.horizon()) || time_us > 0 && options.minds_silence();
        match input {
            NodeInput::Crash => {
                self.replica = None;
                self.timers.clear();
                self.applying.clear();
                let (node, disk_lost) = (id, false);
                output.observations.push(Kind::Crashed { node, disk_lost });
                return output;
            }
            NodeInput::Restart => {
                self.replica = Some(R::recover(id, structure, settings, &self.disk));
            }
            _ => {}
        }
        let timer = match input {
            NodeInput::Timer => {
                let next = self.timers.iter().min_by_key(|(_, due_us)| **due_us);
                let next = next.map(|(timer, _)| timer);
                if let Some(timer) = next {
                    self.timers.remove(timer);
                }
                next
            }
            NodeInput::ApplyWrites(partition) => take_oldest(&mut self.applying, partition),
            _ => None,
        };
        let (mut effects, faults) = (Vec::new(), Faults::default());
        let mut ctx = Ctx {
            now: if has_clock { now.local() } else { LocalTime(0) },
            structure,
            settings,
            chance: &mut environment.rng,
            waits: Waits::new(SimTime(now.at_us.into()), &environment.streams, &faults),
            effects: &mut effects,
        };
        let Some(replica) = &mut self.replica else {
            return output;
        };
        match input {
            NodeInput::Start | NodeInput::Restart => replica.on_start(&mut ctx),
            NodeInput::Request(request) => replica.on_request(request, &mut ctx),
            NodeInput::Message(from, message) => replica.on_message(from, message, &mut ctx),
            NodeInput::Timer | NodeInput::ApplyWrites(_) => {
                if let Some(timer) = timer {
                    replica.on_timer(timer, &mut ctx);
                }
            }
            NodeInput::StartElection => replica.on_order(id, true, &mut ctx),
            NodeInput::Crash => {}
        }
        let (mut disk_writes, mut immediate_timers) = (VecDeque::new(), VecDeque::new());
        loop {
            if cfg!(debug_assertions) {
                replica.assert_invariants();
            }
            let details = replica.take_details();
            for effect in ctx.effects.drain(..) {
                let (to, payload) = match effect {
                    Effect::Send(to, message) => (Place::Node(to), Payload::Peer(message)),
                    Effect::Reply(client, mut reply) => {
                        if let Reply::Answer { items, .. } = &mut reply {
                            // No promise depends on which replica had a value.
                            let sources = items.iter_mut().map(|(_, from, _)| from);
                            sources.for_each(|from| *from = NodeId(0));
                        }
                        let returned = reply.returned(&details);
                        (Place::Client(client), Payload::Reply(reply, returned))
                    }
                    Effect::SetTimer(timer, 0) => {
                        immediate_timers.push_back(timer);
                        continue;
                    }
                    Effect::SetTimer(timer, _) if let Some(prefix) = R::applying(timer) => {
                        // In the engine, all writes that one message brings are applied at the same moment.
                        if let Some(earlier) = output.applying.replace(prefix) {
                            self.applying.remove(earlier);
                        }
                        self.applying.insert(prefix, timer);
                        continue;
                    }
                    Effect::SetTimer(timer, after_us) => {
                        match deadline(now, after_us, time_us) {
                            Some(due_us) => {
                                self.timers.insert(timer, due_us);
                                output.timers.push(due_us);
                            }
                            None => drop(self.timers.remove(timer)),
                        }
                        continue;
                    }
                    Effect::CancelTimer(timer) => {
                        self.timers.remove(timer);
                        continue;
                    }
                    Effect::Persist(change) => {
                        disk_writes.push_back(change);
                        continue;
                    }
                    Effect::Note(kind) => {
                        output.observations.push(kind);
                        continue;
                    }
                };
                let from = Place::Node(id);
                output.sent.push(Envelope { from, to, payload });
            }
            if let Some(change) = disk_writes.pop_front() {
                self.disk.apply(&change);
                replica.on_persisted(change, &mut ctx);
            } else if let Some(timer) = immediate_timers.pop_front() {
                replica.on_timer(timer, &mut ctx);
            } else {
                replica.tidy(&Horizon { settings, time_us });
                return output;
            }
        }
    }
}

/// Removes what a replica applies next in a partition.
pub fn take_oldest<T>(applying: &mut Ordered<LogPrefix, T>, partition: PartitionId) -> Option<T> {
    let (oldest, _) = applying
        .iter()
        .find(|((other, _), _)| *other == partition)?;
    applying.remove(oldest)
}

/// The local state of a client.
#[derive(Clone, Debug, PartialEq)]
pub enum ClientState {
    /// It may still do something.
    Active(Box<ActiveClient>),
    /// It has ended its last step and ignores all input. Finished clients keep no data, so that more states are equal.
    Finished,
}

/// A client that may still do something.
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
    handed: Vec<Handed>,
}

/// An action, as a client sees it.
#[derive(Debug)]
pub enum ClientInput {
    Start,
    /// It begins its next step. If it routes requests at random, the number is its choice.
    BeginStep(u8),
    Timer,
    Reply(NodeId, Reply, Box<[Held]>),
    HandOver(Handed),
}

impl ClientState {
    /// A client that has done nothing yet.
    pub fn new(id: ClientId, environment: &Environment) -> Self {
        let mut client = Client::new(id, &environment.scenario.structure);
        application::equip(std::slice::from_mut(&mut client), &environment.scenario);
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

    /// Whether it waits for an answer.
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
        let ClientState::Active(active) = self else {
            return None;
        };
        let timeout = active.timeout.map(|(_, due_us)| due_us);
        active.wake_times_us.iter().copied().chain(timeout).min()
    }

    /// Handles an input.
    pub fn handle<M>(
        &mut self,
        id: ClientId,
        input: ClientInput,
        now: ModelTime,
        environment: &mut Environment,
    ) -> Output<M> {
        let mut output = Output::empty();
        let due_us = self.next_deadline();
        let ClientState::Active(active) = self else {
            return output;
        };
        let mut writes = environment.steps_before[usize::from(id.0)] + active.operations_invoked;
        let was_in_step = active.is_waiting || matches!(input, ClientInput::BeginStep(_));
        let mut effects = Vec::new();
        // A step begins one microsecond after the event before it.
        let at =
            SimTime(u64::from(now.at_us) + u64::from(matches!(input, ClientInput::BeginStep(_))));
        let mut rng = match input {
            ClientInput::BeginStep(choice) => environment.rng_for(id, active.steps_taken, choice),
            _ => None,
        };
        let mut ctx = ClientCtx {
            now: at,
            scenario: &environment.scenario,
            settings: &environment.scenario.settings,
            chance: rng.as_mut().unwrap_or(&mut environment.rng),
            writes: &mut writes,
            operations: &mut 0,
            effects: &mut effects,
        };
        match input {
            ClientInput::Start => active.client.on_start(&mut ctx),
            ClientInput::BeginStep(_) => {
                active.steps_taken += 1;
                application::hasten(&mut active.client);
                active.client.on_wake(&mut ctx);
            }
            ClientInput::Reply(from, reply, returned) => active
                .client
                .on_reply_with(from, reply, &returned, &mut ctx),
            ClientInput::HandOver(handed) => {
                let index = active.handed.partition_point(|other| other.to < handed.to);
                active.handed.insert(index, handed);
            }
            ClientInput::Timer => match active.timeout {
                Some((op, at)) if Some(at) == due_us => active.client.on_timeout(op, &mut ctx),
                _ => {
                    active.wake_times_us.retain(|wake| Some(*wake) != due_us);
                    active.client.on_wake(&mut ctx);
                }
            },
        }
        pinned::reroute(&mut active.client, &mut ctx);
        let (mut timeout, mut wake_times_us, time_us) =
            (None, Vec::new(), environment.bounds.time_us);
        for effect in effects {
            match effect {
                ClientEffect::Send(to, request) => output.sent.push(Envelope {
                    from: Place::Client(id),
                    to: Place::Node(to),
                    payload: Payload::Request(request),
                }),
                ClientEffect::Timeout(op, after_us) => {
                    timeout = Some(deadline(now, after_us, time_us).map(|due_us| (op, due_us)));
                }
                ClientEffect::WakeAt(at) => {
                    wake_times_us.extend(deadline(ModelTime::default(), at.0, time_us));
                }
                ClientEffect::Note(kind) => {
                    active.operations_invoked += u32::from(matches!(kind, Kind::Invoked { .. }));
                    output.observations.push(kind);
                }
            }
        }
        output.timers.extend(&wake_times_us);
        output
            .timers
            .extend(timeout.flatten().map(|(_, due_us)| due_us));
        active.is_waiting = active.client.view().busy.is_some();
        if let Some(timeout) = timeout {
            active.timeout = timeout;
        }
        if active.is_waiting {
            active.wake_times_us.extend(wake_times_us);
            active.wake_times_us.sort_unstable();
            active.wake_times_us.dedup();
        } else {
            // The search chooses when its next step begins.
            active.wake_times_us.clear();
            active.timeout = None;
            let ended = (active.steps_taken.checked_sub(1)).filter(|_| was_in_step);
            let ended = ended.map(|number| OpId { client: id, number });
            let handovers = environment
                .handovers
                .iter()
                .filter(|it| Some(it.from) == ended);
            output.sent.extend(handovers.map(|handover| Envelope {
                from: Place::Client(id),
                to: Place::Client(handover.to.client),
                payload: Payload::HandOver(Box::new(Handed::of(&active.client, handover))),
            }));
            let client = &mut active.client;
            active.handed.retain(|handed| !handed.give_to(client));
        }
        if active.client.is_done()
            && active.steps_taken as usize == environment.scenario.steps_of(id).len()
        {
            *self = ClientState::Finished;
        }
        output
    }
}
