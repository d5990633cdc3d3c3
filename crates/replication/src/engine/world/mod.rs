//! The discrete-event simulation: replicas, clients and the network between them, advanced one event at a time.
//!
//! A [`World`] holds everything that the future depends on. The trace goes to a [`Sink`], so a clone of a world is a checkpoint.
//! The scenario's script (its faults and other interventions) is read as time reaches it, and never queued in advance. So later
//! entries can't change what happens before them.
//!
//! This file has the state and the event loop. Each submodule does one part of a step.
//!
//! Native builds inline the functions that a message passes through, to avoid copying it. The web page's build (feature `parts`)
//! does not, to stay small.

mod connections;
mod effects;
mod interventions;
mod machines;
mod message_faults;
pub(crate) mod messages;
mod network;
mod plain_network;
mod restores;
mod timeouts;
mod triggers;
mod views;

use std::sync::Arc;

use timeouts::Timeouts;

use crate::engine::backups::BackupStore;
use crate::engine::client::{Client, ClientEffect, application};
use crate::engine::queue::{KEY_BYTES, Queue};
use crate::engine::quiescence::QuiescenceDetector;
use crate::faults::Faults;
use crate::primitives::ids::{
    ClientId, Held, KeyId, NodeId, OpId, PartitionId, Place, Position, WriteId,
};
use crate::primitives::lookahead::Lookahead;
use crate::primitives::ordered::SortedMap;
use crate::primitives::rng::Rng;
use crate::primitives::time::SimTime;
use crate::protocol::streams::Streams;
use crate::protocol::{Disk, Effect, Replica, Reply, Request};
use crate::scenario::{Scenario, Settings, Structure, Target, Trigger};
use crate::trace::{Detail, DetailKind, Kind, MessageKind, Record, Seq, Sink};
use crate::view::End;

/// The state of a simulated system whose replicas are of type `R`.
#[derive(Clone, Debug, PartialEq)]
pub struct World<R: Replica> {
    scenario: Arc<Scenario>,
    settings: Arc<Settings>,
    rng: Rng,
    now: SimTime,
    queue: Queue<Event<R>>,
    nodes: Vec<Machine<R>>,
    clients: Vec<Client>,
    /// By client.
    timeouts: Vec<Timeouts>,
    /// The ordered channels between replicas.
    streams: Streams,
    faults: Faults,
    backups: BackupStore<R::Disk>,
    quiescence: QuiescenceDetector,
    /// Whether the next run of the backup job is in the queue.
    backup_queued: bool,
    /// How often the whole system was restored from a backup. Messages between replicas from an earlier generation are not delivered.
    generation: u32,
    next_script_index: usize,
    /// The script entries that wait for an operation to begin or end, with their indices.
    awaiting_trigger: Vec<(usize, Trigger)>,
    /// The replica that the script last crashed or paused under the name "leader".
    stopped_leader: Option<NodeId>,
    /// How many messages were sent, by sender, receiver and kind. Only counted if the scenario fixes some arrival times.
    sent_counts: SortedMap<(Place, Place, MessageKind), u32>,
    /// Where each write was last appended to a log. Only kept with `driver_retries`.
    last_appended: SortedMap<WriteId, Position>,
    record_count: u32,
    detail_count: u32,
    operation_count: u32,
    write_count: u32,
    in_flight_count: u32,
    ended: Option<End>,
    scratch: Scratch<R>,
}

/// Buffers and caches. They only save time, so cloning and comparing ignore them.
#[derive(Debug)]
struct Scratch<R: Replica> {
    /// Both lists of effects are empty between steps.
    effects: Vec<Effect<R>>,
    client_effects: Vec<ClientEffect>,
    /// Message delays that were drawn in advance. See [`World::for_many_seeds`].
    lookahead: Option<Box<Lookahead>>,
}

impl<R: Replica> Scratch<R> {
    fn new() -> Self {
        Scratch {
            effects: Vec::new(),
            client_effects: Vec::new(),
            lookahead: None,
        }
    }
}

impl<R: Replica> Clone for Scratch<R> {
    fn clone(&self) -> Self {
        Scratch::new()
    }
}

impl<R: Replica> PartialEq for Scratch<R> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

/// The part of a world's initial state that takes time to compute, so that runs with different seeds can share it.
#[derive(Clone, Debug)]
pub(crate) struct InitialState {
    settings: Arc<Settings>,
    quiescence: QuiescenceDetector,
}

impl InitialState {
    pub fn new(scenario: &Scenario) -> Self {
        let settings = &scenario.settings;
        // `configure` computes the real settling time. No link is slow at the start.
        let (settle_us, slow_link_us) = (0, 0);
        let mut quiescence = QuiescenceDetector::new(settle_us);
        quiescence.configure(settings, &scenario.structure, slow_link_us);
        InitialState {
            settings: Arc::new(settings.clone()),
            quiescence,
        }
    }
}

/// The machine that a replica runs on, with its disk, timers and clock.
#[derive(Clone, Debug, PartialEq)]
struct Machine<R: Replica> {
    /// `None` while the machine is down.
    replica: Option<R>,
    disk: R::Disk,
    /// How often the machine has crashed. Timers and disk writes of an earlier incarnation are ignored.
    incarnation: u32,
    /// When the disk's cache was last flushed, and the disk at that time. `None` if the disk has no cache.
    flushed: Option<(SimTime, R::Disk)>,
    /// When the disk will have finished all writes requested so far.
    disk_idle_at: SimTime,
    timers: SortedMap<R::Timer, TimerState>,
    paused: bool,
    /// Events that arrived during a pause, to be handled when it ends.
    deferred: Vec<Event<R>>,
    /// How far the machine's clock is ahead of true time.
    skew_us: i64,
}

impl<R: Replica> Machine<R> {
    fn reset(&mut self, id: NodeId, structure: &Structure) {
        let Machine {
            replica,
            disk,
            incarnation,
            flushed,
            disk_idle_at,
            timers,
            paused,
            deferred,
            skew_us,
        } = self;
        match replica {
            Some(replica) => replica.renew(id, structure),
            None => *replica = Some(R::new(id, structure)),
        }
        disk.renew(structure);
        *flushed = None;
        (*incarnation, *disk_idle_at, *paused, *skew_us) = (0, SimTime::ZERO, false, 0);
        timers.clear();
        deferred.clear();
    }
}

/// A timer. Most timers are reset before they go off. So a timer keeps one event in the queue, which is queued again
/// if it comes too early.
#[derive(Clone, Copy, Debug, PartialEq)]
struct TimerState {
    /// `None` once the timer is cancelled.
    fires_at: Option<SimTime>,
    /// The time of the timer's event in the queue.
    queued_for: SimTime,
}

#[derive(Clone, Debug, PartialEq)]
struct Event<R: Replica> {
    cause: Option<Seq>,
    kind: EventKind<R>,
}

#[derive(Clone, Debug, PartialEq)]
enum EventKind<R: Replica> {
    /// A message that has waited at its sender goes on the wire, unless the sender has crashed since.
    Depart {
        from: NodeId,
        to: NodeId,
        incarnation: u32,
        generation: u32,
        message: R::Message,
    },
    Deliver {
        envelope: Envelope,
        packet: Packet<R::Message>,
    },
    /// A request or its reply passes between a client and its own coordinator, without the network.
    DeliverLocally {
        to: Place,
        packet: Packet<R::Message>,
    },
    /// A lost message disappears from the wire.
    Lose {
        envelope: Envelope,
        cut: bool,
    },
    Timer {
        node: NodeId,
        incarnation: u32,
        timer: R::Timer,
    },
    /// The disk has finished a write.
    Persisted {
        node: NodeId,
        incarnation: u32,
        change: <R::Disk as Disk>::Change,
    },
    /// A resumed replica learns of a write that its disk finished during the pause.
    PersistedMeanwhile {
        node: NodeId,
        change: <R::Disk as Disk>::Change,
    },
    /// A node learns that the process of another has crashed, or has restarted.
    Connection {
        from: NodeId,
        to: NodeId,
        is_open: bool,
    },
    /// The node `to` considers these replicas (as bits) down, if it still can't reach them.
    Gossip {
        to: NodeId,
        silent: u16,
    },
    BackUp,
    /// Runs the script entry with this index, whose trigger has fired.
    Triggered {
        index: usize,
    },
    /// A scripted crash at a random time.
    Crash {
        entry: u16,
        node: Target,
        lose_disk: bool,
    },
    ClientWake {
        client: ClientId,
    },
    ClientTimeout {
        op: OpId,
    },
}

/// The sender, receiver and kind of a message on the wire.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Envelope {
    from: Place,
    to: Place,
    kind: MessageKind,
    /// The partition of the message's stream, if it must arrive in order.
    stream_partition: Option<PartitionId>,
}

#[derive(Clone, Debug, PartialEq)]
enum Packet<M> {
    /// A request, and the values that it depends on under causal delivery.
    Request(Request, Vec<(KeyId, Held)>),
    Reply {
        from: NodeId,
        reply: Reply,
        returned: Box<[Held]>,
    },
    Peer {
        from: NodeId,
        generation: u32,
        message: M,
    },
}

impl<R: Replica> World<R> {
    /// A world at the start of a run.
    pub fn new(scenario: Arc<Scenario>, seed: u64) -> Self {
        let structure = &scenario.structure;
        let node_ids = structure.replicas().chain(structure.helper_nodes());
        let nodes = node_ids
            .map(|id| Machine {
                replica: Some(R::new(id, structure)),
                disk: R::Disk::empty(structure),
                flushed: None,
                incarnation: 0,
                disk_idle_at: SimTime::ZERO,
                timers: SortedMap::default(),
                paused: false,
                deferred: Vec::new(),
                skew_us: 0,
            })
            .collect();
        let clients = (0..scenario.clients.len())
            .map(|i| Client::new(ClientId(i as u8), structure))
            .collect();
        let InitialState {
            settings,
            quiescence,
        } = InitialState::new(&scenario);
        let clients = with_applications(clients, &scenario);
        World {
            settings,
            rng: Rng::new(seed),
            now: SimTime::ZERO,
            queue: Queue::new(),
            nodes,
            timeouts: vec![Timeouts::default(); clients.len()],
            clients,
            streams: Streams::default(),
            faults: Faults::default(),
            backups: BackupStore::default(),
            quiescence,
            backup_queued: false,
            generation: 0,
            next_script_index: 0,
            awaiting_trigger: Vec::new(),
            stopped_leader: None,
            sent_counts: SortedMap::default(),
            last_appended: SortedMap::default(),
            record_count: 0,
            detail_count: 0,
            operation_count: 0,
            write_count: 0,
            in_flight_count: 0,
            ended: None,
            scratch: Scratch::new(),
            scenario,
        }
    }

    /// Resets the world to the start of a run with another seed, and keeps its allocated memory.
    pub(crate) fn reset(&mut self, initial: &InitialState, seed: u64) {
        // All fields are named, so that none is forgotten.
        let World {
            scenario,
            settings: current_settings,
            rng,
            now,
            queue,
            nodes,
            clients,
            timeouts,
            streams,
            faults,
            backups,
            quiescence,
            backup_queued,
            generation,
            next_script_index,
            awaiting_trigger,
            stopped_leader,
            sent_counts,
            last_appended,
            record_count,
            detail_count,
            operation_count,
            write_count,
            in_flight_count,
            ended,
            scratch: _,
        } = self;
        let structure = &scenario.structure;
        if !Arc::ptr_eq(current_settings, &initial.settings) {
            current_settings.clone_from(&initial.settings);
        }
        rng.reseed(seed);
        *now = SimTime::ZERO;
        queue.clear();
        for (number, node) in nodes.iter_mut().enumerate() {
            node.reset(NodeId(number as u8), structure);
        }
        clients.iter_mut().for_each(Client::reset);
        timeouts.fill(Timeouts::default());
        *streams = Streams::default();
        *faults = Faults::default();
        *backups = BackupStore::default();
        quiescence.clone_from(&initial.quiescence);
        (*backup_queued, *stopped_leader) = (false, None);
        (*generation, *next_script_index) = (0, 0);
        (*record_count, *detail_count, *operation_count) = (0, 0, 0);
        (*write_count, *in_flight_count, *ended) = (0, 0, None);
        sent_counts.clear();
        last_appended.clear();
        awaiting_trigger.clear();
    }

    /// Whether no client will do anything more, whatever else happens.
    pub(crate) fn has_no_more_operations(&self) -> bool {
        self.next_script_index == self.scenario.script.len()
            && self.awaiting_trigger.is_empty()
            && self.clients.iter().all(Client::is_done)
    }

    /// Starts every replica and client. Call it once, before the first step.
    pub fn start(&mut self, sink: &mut dyn Sink) {
        self.start_into(sink);
    }

    /// [`World::start`], compiled for one type of sink.
    pub(crate) fn start_into<S: Sink + ?Sized>(&mut self, sink: &mut S) {
        let mut step = Step::new(self, sink, None);
        for i in 0..step.world.nodes.len() {
            step.run_replica(NodeId(i as u8), |replica, ctx| replica.on_start(ctx));
        }
        for i in 0..step.world.clients.len() {
            step.run_client(ClientId(i as u8), Client::on_start);
        }
        step.schedule_backup();
    }

    /// The time of the next step, if there is one.
    pub(crate) fn next_at(&self) -> Option<SimTime> {
        let event_at = self.next_event_at();
        self.quiescent_at(event_at).or(event_at)
    }

    /// When the system becomes quiescent, if that is before the next event.
    fn quiescent_at(&self, event_at: Option<SimTime>) -> Option<SimTime> {
        let is_queue_empty = self.queue.is_empty();
        let at = self.quiescence.due(self.now, is_queue_empty)?;
        // A paused replica still has work to do, which no time will end.
        if is_queue_empty && self.unfinished_work_until().is_some() {
            return None;
        }
        event_at.is_none_or(|event| at < event).then_some(at)
    }

    /// When the last timer for unfinished work fires.
    #[cold]
    fn unfinished_work_until(&self) -> Option<SimTime> {
        let timers = self.nodes.iter().flat_map(|node| node.timers.iter());
        let unfinished = timers.filter(|(timer, _)| R::is_unfinished(*timer));
        unfinished.filter_map(|(_, state)| state.fires_at).max()
    }

    /// When the next event or intervention comes.
    fn next_event_at(&self) -> Option<SimTime> {
        let script_at = self
            .scenario
            .script
            .get(self.next_script_index)
            .map(|entry| entry.at);
        match (script_at, self.queue.next_at()) {
            (Some(script), Some(event)) => Some(script.min(event)),
            (script, event) => script.or(event),
        }
    }

    /// Simulates the next event. Returns `false` once the run has ended.
    pub fn step(&mut self, sink: &mut dyn Sink) -> bool {
        self.step_into(sink)
    }

    /// [`World::step`], compiled for one type of sink. Records that this sink ignores are then not even built.
    pub(crate) fn step_into<S: Sink + ?Sized>(&mut self, sink: &mut S) -> bool {
        if self.ended.is_some() {
            return false;
        }
        // At the same instant, the script comes first, then the queue, and quiescence last. So a crash at the moment
        // of a delivery always comes before that delivery.
        let is_next = |at| {
            let entry = self.scenario.script.get(self.next_script_index);
            let is_queue_empty = false;
            let quiescent_at = self.quiescence.due(self.now, is_queue_empty);
            at <= self.scenario.limits.time
                && entry.is_none_or(|entry| at < entry.at)
                && quiescent_at.is_none_or(|quiescent_at| at <= quiescent_at)
        };
        if let Some((at, slot)) = self.queue.pop_if(is_next) {
            debug_assert!(at >= self.now, "time never goes back");
            self.now = at;
            if let Some(Event { cause, kind }) = slot.take() {
                Step::new(self, sink, cause).dispatch(kind);
            }
        } else if !self.step_between_events(sink) {
            return false;
        }
        debug_assert!(
            self.in_flight_count as usize <= self.queue.len() + self.deferred_event_count(),
            "each message in flight has its event"
        );
        let limits = self.scenario.limits;
        if self.record_count >= limits.records {
            self.ended = Some(End::Records);
        } else if self.operation_count >= limits.operations {
            self.ended = Some(End::Operations);
        } else if self.in_flight_count >= limits.in_flight {
            self.ended = Some(End::InFlight);
        }
        true
    }

    /// How many events wait for paused replicas.
    fn deferred_event_count(&self) -> usize {
        self.nodes.iter().map(|node| node.deferred.len()).sum()
    }

    /// Takes a step that is not in the queue: the system becomes quiescent, or the script intervenes. Returns `false` if the
    /// run ends instead.
    #[cold]
    fn step_between_events<S: Sink + ?Sized>(&mut self, sink: &mut S) -> bool {
        let event_at = self.next_event_at();
        let quiescent_at = self.quiescent_at(event_at);
        let Some(at) = quiescent_at.or(event_at) else {
            self.ended = Some(End::Quiet);
            return false;
        };
        if at > self.scenario.limits.time {
            self.now = self.scenario.limits.time;
            self.ended = Some(End::Time);
            return false;
        }
        self.now = at;
        if quiescent_at.is_none() {
            let (index, scenario) = (self.next_script_index, Arc::clone(&self.scenario));
            self.next_script_index += 1;
            let entry = &scenario.script[index];
            match scenario.trigger(entry.entry) {
                Some(trigger) => self.awaiting_trigger.push((index, trigger)),
                None => Step::new(self, sink, None).intervene(entry.entry, &entry.intervention),
            }
        } else if let Some(until) = self.unfinished_work_until() {
            // A replica still has a timer for unfinished work, so the silence was not quiescence.
            self.quiescence.mark_activity(until.max(at));
        } else {
            let since = self.quiescence.mark_reported(at);
            Step::new(self, sink, None).record(Kind::Rested { since });
        }
        true
    }

    /// A copy of the world, under a scenario that differs only in the future part of its script.
    pub(crate) fn with_scenario(&self, scenario: Arc<Scenario>) -> Self {
        let world = self.clone();
        World {
            clients: with_applications(world.clients, &scenario),
            scenario,
            ended: None,
            ..world
        }
    }

    /// The time of the last step, or the end of the run once it has ended.
    pub(crate) fn now(&self) -> SimTime {
        self.now
    }

    /// Why the run has ended, if it has.
    pub(crate) fn ended(&self) -> Option<End> {
        self.ended
    }

    /// How many trace records were emitted.
    pub(crate) fn record_count(&self) -> u32 {
        self.record_count
    }

    /// A node's replica, unless it is down.
    pub(crate) fn replica_mut(&mut self, node: NodeId) -> Option<&mut R> {
        self.nodes[index(node)].replica.as_mut()
    }

    /// How many trace details were emitted.
    pub(crate) fn detail_count(&self) -> usize {
        self.detail_count as usize
    }

    /// The estimated size in bytes.
    pub(crate) fn bytes(&self) -> usize {
        let disks: usize = self.nodes.iter().map(|node| 2 * node.disk.bytes()).sum();
        disks + self.queue.len() * (size_of::<Event<R>>() + KEY_BYTES) + size_of::<Self>()
    }
}

/// The context of one step: the world, the sink for its trace, and the record that causes what happens next.
struct Step<'a, R: Replica, S: Sink + ?Sized> {
    world: &'a mut World<R>,
    sink: &'a mut S,
    cause: Option<Seq>,
}

impl<'a, R: Replica, S: Sink + ?Sized> Step<'a, R, S> {
    #[inline(always)]
    fn new(world: &'a mut World<R>, sink: &'a mut S, cause: Option<Seq>) -> Self {
        Step { world, sink, cause }
    }

    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    fn dispatch(&mut self, kind: EventKind<R>) {
        // Only the script pauses a replica.
        if self.world.next_script_index > 0 && self.is_paused_for(&kind) {
            return self.defer_until_resumed(kind);
        }
        match kind {
            EventKind::Depart {
                from,
                to,
                incarnation,
                generation,
                message,
            } => {
                self.world.in_flight_count -= 1;
                if self.world.nodes[index(from)].incarnation == incarnation
                    && let Some(delivery) = self.send_to_peer(from, to, generation, &message)
                {
                    delivery.set_packet(Packet::Peer {
                        from,
                        generation,
                        message,
                    });
                }
            }
            // A separate arm for messages between replicas saves two copies of the message.
            EventKind::Deliver {
                envelope,
                packet:
                    Packet::Peer {
                        from,
                        generation,
                        message,
                    },
            } => {
                // A client that coordinates gets such messages through its proxy.
                let to = match envelope.to {
                    Place::Client(_) => self.world.client_proxy().unwrap_or(envelope.to),
                    node => node,
                };
                if self.receive(to, generation)
                    && let Place::Node(node) = to
                {
                    self.run_replica(
                        node,
                        #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
                        |replica, ctx| replica.on_message(from, message, ctx),
                    );
                }
            }
            EventKind::Deliver { envelope, packet } => {
                if self.receive(envelope.to, self.world.generation) {
                    self.deliver_packet(envelope.to, packet);
                }
            }
            EventKind::DeliverLocally { to, packet } => self.deliver_packet(to, packet),
            EventKind::Lose { cut, .. } => {
                self.world.in_flight_count -= 1;
                self.record(Kind::Lost { cut });
            }
            EventKind::Timer {
                node,
                incarnation,
                timer,
            } => self.on_timer_event(node, incarnation, timer),
            EventKind::Persisted {
                node,
                incarnation,
                change,
            } => {
                let machine = &mut self.world.nodes[index(node)];
                // A crash loses the writes that the disk had not finished.
                if machine.incarnation == incarnation && machine.replica.is_some() {
                    machine.track_flush(node, self.world.now, self.world.settings.flush_us);
                    machine.disk.apply(&change);
                    self.notify_persisted(node, change);
                }
            }
            EventKind::PersistedMeanwhile { node, change } => self.notify_persisted(node, change),
            EventKind::Connection { from, to, is_open } => {
                self.on_connection_event(from, to, is_open)
            }
            EventKind::Gossip { to, silent } => self.deliver_gossip(to, silent),
            EventKind::BackUp => self.back_up(),
            EventKind::Triggered { index } => self.run_triggered(index),
            EventKind::Crash {
                entry,
                node,
                lose_disk,
            } => self.crash_target(entry, node, lose_disk),
            EventKind::ClientWake { client } => self.run_client(client, Client::on_wake),
            EventKind::ClientTimeout { op } => self.on_timeout_event(op),
        }
    }

    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    fn schedule_after(&mut self, after_us: u64, kind: EventKind<R>, cause: Option<Seq>) {
        let at = self.world.now.after_us(after_us);
        self.world.queue.push(at, Event { cause, kind });
    }

    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    fn record(&mut self, kind: Kind) -> Seq {
        let seq = Seq(self.world.record_count);
        debug_assert!(self.cause < Some(seq), "a cause comes before its effect");
        self.world.record_count += 1;
        self.world.quiescence.on_record(self.world.now, &kind);
        self.sink.record(&Record {
            seq,
            at: self.world.now,
            cause: self.cause,
            kind,
        });
        seq
    }

    fn record_detail(&mut self, kind: DetailKind) {
        self.sink.detail(&Detail {
            number: self.world.detail_count,
            at: self.world.now,
            cause: self.cause,
            kind,
        });
        self.world.detail_count += 1;
    }
}

fn with_applications(mut clients: Vec<Client>, scenario: &Scenario) -> Vec<Client> {
    application::attach_to_clients(&mut clients, scenario);
    clients
}

fn index(node: NodeId) -> usize {
    usize::from(node.0)
}
