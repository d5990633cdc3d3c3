//! The world: replicas, clients and the network between them, advanced one event at a time.
//!
//! A world holds everything that the future depends on and nothing of the past. The trace lives in the sink, so a
//! world can be kept as a checkpoint. The script is read as time reaches it and never queued in advance. So later
//! entries can't change what happens before them.
//!
//! This file has the state and the event loop. Each file in the folder `world` does one part of a step.
//!
//! Native code inlines the path of a message, which saves copies of it. The page does not: that would make it larger.

mod connections;
mod effects;
mod interventions;
mod machines;
pub(crate) mod messages;
mod network;
mod plain_network;
mod restores;
mod timeouts;
mod triggers;
mod views;
mod wire;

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
use crate::primitives::ordered::Ordered;
use crate::primitives::rng::Rng;
use crate::primitives::time::SimTime;
use crate::protocol::streams::Streams;
use crate::protocol::{Disk, Effect, Replica, Reply, Request};
use crate::scenario::{Scenario, Settings, Structure, Target, Trigger};
use crate::trace::{Detail, DetailKind, Kind, MessageKind, Record, Seq, Sink};
use crate::view::End;

/// A simulated system at a moment.
#[derive(Clone, Debug, PartialEq)]
pub struct World<R: Replica> {
    scenario: Arc<Scenario>,
    settings: Arc<Settings>,
    rng: Rng,
    now: SimTime,
    queue: Queue<Event<R>>,
    nodes: Vec<Node<R>>,
    clients: Vec<Client>,
    /// By client.
    timeouts: Vec<Timeouts>,
    streams: Streams,
    faults: Faults,
    backups: BackupStore<R::Disk>,
    quiescence: QuiescenceDetector,
    /// Whether the next run of the backup job is in the queue.
    backup_queued: bool,
    /// How often the whole system was restored. Messages between replicas from before the last restore are void.
    era: u32,
    /// How many entries of the script have been carried out.
    scripted: usize,
    /// The entries of the script that wait for an operation, by their index.
    deferred: Vec<(usize, Trigger)>,
    /// The replica that was last crashed or paused as "leader".
    stopped_leader: Option<NodeId>,
    /// How many messages of each kind were sent on each way. Only counted if the scenario decides when some arrive.
    counted: Ordered<(Place, Place, MessageKind), u32>,
    /// Where each write was last appended to a log. Only kept with `driver_retries`.
    last_appended: Ordered<WriteId, Position>,
    records: u32,
    details: u32,
    operations: u32,
    writes: u32,
    in_flight: u32,
    ended: Option<End>,
    scratch: Scratch<R>,
}

/// What only saves time, and so is not part of the state.
#[derive(Debug)]
struct Scratch<R: Replica> {
    /// Empty between steps, as is the next one.
    effects: Vec<Effect<R>>,
    client_effects: Vec<ClientEffect>,
    /// See [`World::for_many_seeds`].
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

/// What every run of a scenario begins with. It is computed once, since that takes time.
#[derive(Clone, Debug)]
pub(crate) struct Fresh {
    settings: Arc<Settings>,
    quiescence: QuiescenceDetector,
}

impl Fresh {
    /// Computes the start for a scenario.
    pub fn of(scenario: &Scenario) -> Self {
        let settings = &scenario.settings;
        let mut quiescence = QuiescenceDetector::new(0);
        quiescence.configure(settings, &scenario.structure, 0);
        Fresh {
            settings: Arc::new(settings.clone()),
            quiescence,
        }
    }
}

/// A place for a replica: the machine, with its disk.
#[derive(Clone, Debug, PartialEq)]
struct Node<R: Replica> {
    /// `None` while it is down.
    replica: Option<R>,
    disk: R::Disk,
    /// How often it has crashed. Timers and disk writes from an earlier life have no effect on a later one.
    life: u32,
    /// The disk as it was at the last flush of its cache, and when that was. `None` if it has no cache to lose.
    flushed: Option<(SimTime, R::Disk)>,
    /// When the disk will have finished all writes requested so far.
    disk_free: SimTime,
    timers: Ordered<R::Timer, Armed>,
    paused: bool,
    /// Events that reached it while it was paused.
    waiting: Vec<Event<R>>,
    /// How far its clock is ahead of true time, in microseconds.
    skew_us: i64,
}

impl<R: Replica> Node<R> {
    fn renew(&mut self, id: NodeId, structure: &Structure) {
        let Node {
            replica,
            disk,
            life,
            flushed,
            disk_free,
            timers,
            paused,
            waiting,
            skew_us,
        } = self;
        match replica {
            Some(replica) => replica.renew(id, structure),
            None => *replica = Some(R::new(id, structure)),
        }
        disk.renew(structure);
        *flushed = None;
        (*life, *disk_free, *paused, *skew_us) = (0, SimTime::ZERO, false, 0);
        timers.clear();
        waiting.clear();
    }
}

/// A timer. Most timers are reset before they go off. So a timer keeps one event in the queue, which is queued again
/// if it comes too early.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Armed {
    /// When it goes off; `None` once cancelled.
    at: Option<SimTime>,
    /// When its event in the queue comes.
    queued: SimTime,
}

#[derive(Clone, Debug, PartialEq)]
struct Event<R: Replica> {
    cause: Option<Seq>,
    what: EventKind<R>,
}

#[derive(Clone, Debug, PartialEq)]
enum EventKind<R: Replica> {
    /// A message that has waited at its sender leaves, unless the sender has crashed since.
    Leave {
        from: NodeId,
        to: NodeId,
        life: u32,
        era: u32,
        message: R::Message,
    },
    Deliver {
        way: Way,
        packet: Packet<R::Message>,
    },
    /// Clients coordinate: a request or its answer passes between a client and its own coordinator.
    Within {
        to: Place,
        packet: Packet<R::Message>,
    },
    /// A lost message disappears from the wire.
    Lose {
        way: Way,
        cut: bool,
    },
    Timer {
        node: NodeId,
        life: u32,
        timer: R::Timer,
    },
    /// The disk has finished a write.
    Persisted {
        node: NodeId,
        life: u32,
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
    /// A node considers down those of these replicas, as bits, that are still silent.
    Gossip {
        to: NodeId,
        silent: u16,
    },
    BackUp,
    /// The operation that an entry of the script waited for has come.
    Triggered {
        index: usize,
    },
    /// A crash whose moment was drawn.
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

/// A message on the wire: its kind, its sender and its receiver.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Way {
    from: Place,
    to: Place,
    message: MessageKind,
    /// The stream that it belongs to, if it must arrive in order.
    stream: Option<PartitionId>,
}

#[derive(Clone, Debug, PartialEq)]
enum Packet<M> {
    Request(Request, Vec<(KeyId, Held)>),
    Reply {
        from: NodeId,
        reply: Reply,
        returned: Box<[Held]>,
    },
    Peer {
        from: NodeId,
        era: u32,
        message: M,
    },
}

impl<R: Replica> World<R> {
    /// A world at the start of a run.
    pub fn new(scenario: Arc<Scenario>, seed: u64) -> Self {
        let structure = &scenario.structure;
        let places = structure.replicas().chain(structure.extras());
        let nodes = places
            .map(|id| Node {
                replica: Some(R::new(id, structure)),
                disk: R::Disk::empty(structure),
                flushed: None,
                life: 0,
                disk_free: SimTime::ZERO,
                timers: Ordered::default(),
                paused: false,
                waiting: Vec::new(),
                skew_us: 0,
            })
            .collect();
        let clients = (0..scenario.clients.len())
            .map(|i| Client::new(ClientId(i as u8), structure))
            .collect();
        let Fresh {
            settings,
            quiescence,
        } = Fresh::of(&scenario);
        let clients = equipped(clients, &scenario);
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
            era: 0,
            scripted: 0,
            deferred: Vec::new(),
            stopped_leader: None,
            counted: Ordered::default(),
            last_appended: Ordered::default(),
            records: 0,
            details: 0,
            operations: 0,
            writes: 0,
            in_flight: 0,
            ended: None,
            scratch: Scratch::new(),
            scenario,
        }
    }

    /// Resets it to what [`World::new`] returns for the same scenario and another seed. It keeps its allocated
    /// memory.
    pub(crate) fn renew(&mut self, fresh: &Fresh, seed: u64) {
        // All fields are named, so that none is forgotten.
        let World {
            scenario,
            settings: in_force,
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
            era,
            scripted,
            deferred,
            stopped_leader,
            counted,
            last_appended,
            records,
            details,
            operations,
            writes,
            in_flight,
            ended,
            scratch: _,
        } = self;
        let structure = &scenario.structure;
        if !Arc::ptr_eq(in_force, &fresh.settings) {
            in_force.clone_from(&fresh.settings);
        }
        rng.reseed(seed);
        *now = SimTime::ZERO;
        queue.clear();
        for (number, node) in nodes.iter_mut().enumerate() {
            node.renew(NodeId(number as u8), structure);
        }
        clients.iter_mut().for_each(Client::renew);
        timeouts.fill(Timeouts::default());
        *streams = Streams::default();
        *faults = Faults::default();
        *backups = BackupStore::default();
        quiescence.clone_from(&fresh.quiescence);
        (*backup_queued, *era, *scripted, *stopped_leader) = (false, 0, 0, None);
        (*records, *operations, *writes, *in_flight) = (0, 0, 0, 0);
        (*details, *ended) = (0, None);
        counted.clear();
        last_appended.clear();
        deferred.clear();
    }

    /// Whether no client will do anything more, whatever else happens.
    pub(crate) fn has_no_more_operations(&self) -> bool {
        self.scripted == self.scenario.script.len()
            && self.deferred.is_empty()
            && self.clients.iter().all(Client::is_done)
    }

    /// Starts every replica and client. Call it once, before the first step.
    pub fn start(&mut self, sink: &mut dyn Sink) {
        self.start_into(sink);
    }

    /// [`World::start`], compiled for one type of sink.
    pub(crate) fn start_into<S: Sink + ?Sized>(&mut self, sink: &mut S) {
        let mut step = Step {
            world: self,
            sink,
            cause: None,
        };
        for i in 0..step.world.nodes.len() {
            step.replica(NodeId(i as u8), |replica, ctx| replica.on_start(ctx));
        }
        for i in 0..step.world.clients.len() {
            step.client(ClientId(i as u8), Client::on_start);
        }
        step.plan_backup();
    }

    /// When the next thing happens, if anything does.
    pub(crate) fn next_at(&self) -> Option<SimTime> {
        let event_at = self.next_event_at();
        self.quiescent_at(event_at).or(event_at)
    }

    /// When the system comes to rest, if that is before the next event.
    fn quiescent_at(&self, event_at: Option<SimTime>) -> Option<SimTime> {
        let is_queue_empty = self.queue.is_empty();
        let at = self.quiescence.due(self.now, is_queue_empty)?;
        // A paused replica still has work to do, which no time will end.
        if is_queue_empty && self.unfinished_until().is_some() {
            return None;
        }
        event_at.is_none_or(|event| at < event).then_some(at)
    }

    /// When the last timer goes off that continues unfinished work.
    #[cold]
    fn unfinished_until(&self) -> Option<SimTime> {
        let timers = self.nodes.iter().flat_map(|node| node.timers.iter());
        let unfinished = timers.filter(|(timer, _)| R::is_unfinished(*timer));
        unfinished.filter_map(|(_, armed)| armed.at).max()
    }

    /// When the next event or intervention comes.
    fn next_event_at(&self) -> Option<SimTime> {
        let scripted = self
            .scenario
            .script
            .get(self.scripted)
            .map(|entry| entry.at);
        match (scripted, self.queue.next_at()) {
            (Some(script), Some(event)) => Some(script.min(event)),
            (script, event) => script.or(event),
        }
    }

    /// Lets the next thing happen. Returns whether anything did: `false` once the run has ended.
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
        let comes_first = |at| {
            let entry = self.scenario.script.get(self.scripted);
            let is_queue_empty = false;
            let quiescent_at = self.quiescence.due(self.now, is_queue_empty);
            at <= self.scenario.limits.time
                && entry.is_none_or(|entry| at < entry.at)
                && quiescent_at.is_none_or(|quiescent_at| at <= quiescent_at)
        };
        if let Some((at, slot)) = self.queue.pop_if(comes_first) {
            debug_assert!(at >= self.now, "time never goes back");
            self.now = at;
            if let Some(Event { cause, what }) = slot.take() {
                Step {
                    world: self,
                    sink,
                    cause,
                }
                .dispatch(what);
            }
        } else if !self.step_between_events(sink) {
            return false;
        }
        debug_assert!(
            self.in_flight as usize <= self.queue.len() + self.held_back(),
            "each message in flight has its event"
        );
        let limits = self.scenario.limits;
        if self.records >= limits.records {
            self.ended = Some(End::Records);
        } else if self.operations >= limits.operations {
            self.ended = Some(End::Operations);
        } else if self.in_flight >= limits.in_flight {
            self.ended = Some(End::InFlight);
        }
        true
    }

    /// How many events wait for paused replicas.
    fn held_back(&self) -> usize {
        self.nodes.iter().map(|node| node.waiting.len()).sum()
    }

    /// Takes a step that is not in the queue: the system comes to rest, or the script intervenes. Returns `false` if the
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
        if quiescent_at.is_some()
            && let Some(until) = self.unfinished_until()
        {
            // A replica still has a timer for unfinished work, so the silence was not quiescence.
            self.quiescence.mark_activity(until.max(at));
        } else if quiescent_at.is_some() {
            let since = self.quiescence.mark_reported(at);
            let cause = None;
            Step {
                world: self,
                sink,
                cause,
            }
            .record(Kind::Rested { since });
        } else {
            self.scripted += 1;
            let scenario = Arc::clone(&self.scenario);
            let entry = &scenario.script[self.scripted - 1];
            if let Some(trigger) = scenario.trigger(entry.entry) {
                self.deferred.push((self.scripted - 1, trigger));
                return true;
            }
            Step {
                world: self,
                sink,
                cause: None,
            }
            .intervene(entry.entry, &entry.does);
        }
        true
    }

    /// The same world under a scenario that differs only in the future part of its script.
    pub(crate) fn under(&self, scenario: Arc<Scenario>) -> Self {
        let world = self.clone();
        World {
            clients: equipped(world.clients, &scenario),
            scenario,
            ended: None,
            ..world
        }
    }

    /// When the last thing happened; the end of the run once it has ended.
    pub(crate) fn now(&self) -> SimTime {
        self.now
    }

    /// Why the run has ended, if it has.
    pub(crate) fn ended(&self) -> Option<End> {
        self.ended
    }

    /// How many records it has made.
    pub(crate) fn records(&self) -> u32 {
        self.records
    }

    /// A node's replica, unless it is down.
    pub(crate) fn replica_mut(&mut self, node: NodeId) -> Option<&mut R> {
        self.nodes[index(node)].replica.as_mut()
    }

    /// How many details it has noted.
    pub(crate) fn details(&self) -> usize {
        self.details as usize
    }

    /// The estimated size in bytes.
    pub(crate) fn bytes(&self) -> usize {
        let disks: usize = self.nodes.iter().map(|node| 2 * node.disk.bytes()).sum();
        disks + self.queue.len() * (size_of::<Event<R>>() + KEY_BYTES) + size_of::<Self>()
    }
}

/// One step: the world, where its records go, and what caused them.
struct Step<'a, R: Replica, S: Sink + ?Sized> {
    world: &'a mut World<R>,
    sink: &'a mut S,
    cause: Option<Seq>,
}

impl<R: Replica, S: Sink + ?Sized> Step<'_, R, S> {
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    fn dispatch(&mut self, what: EventKind<R>) {
        // Only the script pauses a replica.
        if self.world.scripted > 0 && self.is_paused_for(&what) {
            return self.hold_back(what);
        }
        match what {
            EventKind::Leave {
                from,
                to,
                life,
                era,
                message,
            } => {
                self.world.in_flight -= 1;
                if self.world.nodes[index(from)].life == life
                    && let Some(arrival) = self.send_to_peer(from, to, era, &message)
                {
                    arrival.set_packet(Packet::Peer { from, era, message });
                }
            }
            // Its own arm saves two copies of the message.
            EventKind::Deliver {
                way,
                packet: Packet::Peer { from, era, message },
            } => {
                let to = match way.to {
                    Place::Client(_) => self.world.proxy_of_clients().unwrap_or(way.to),
                    node => node,
                };
                if self.arrives(to, era)
                    && let Place::Node(node) = to
                {
                    self.replica(
                        node,
                        #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
                        |replica, ctx| replica.on_message(from, message, ctx),
                    );
                }
            }
            EventKind::Deliver { way, packet } => {
                if self.arrives(way.to, self.world.era) {
                    self.deliver_packet(way.to, packet);
                }
            }
            EventKind::Within { to, packet } => self.deliver_packet(to, packet),
            EventKind::Lose { cut, .. } => {
                self.world.in_flight -= 1;
                self.record(Kind::Lost { cut });
            }
            EventKind::Timer { node, life, timer } => self.timer(node, life, timer),
            EventKind::Persisted { node, life, change } => {
                let machine = &mut self.world.nodes[index(node)];
                // A crash loses the writes that the disk had not finished.
                if machine.life == life && machine.replica.is_some() {
                    machine.flush(node, self.world.now, self.world.settings.flush_us);
                    machine.disk.apply(&change);
                    self.persisted(node, change);
                }
            }
            EventKind::PersistedMeanwhile { node, change } => self.persisted(node, change),
            EventKind::Connection { from, to, is_open } => self.connection(from, to, is_open),
            EventKind::Gossip { to, silent } => self.end_gossip(to, silent),
            EventKind::BackUp => self.back_up(),
            EventKind::Triggered { index } => self.fire(index),
            EventKind::Crash {
                entry,
                node,
                lose_disk,
            } => self.crash_target(entry, node, lose_disk),
            EventKind::ClientWake { client } => self.client(client, Client::on_wake),
            EventKind::ClientTimeout { op } => self.time_out(op),
        }
    }

    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    fn schedule_after(&mut self, after_us: u64, what: EventKind<R>, cause: Option<Seq>) {
        let at = self.world.now.after_us(after_us);
        self.world.queue.push(at, Event { cause, what });
    }

    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    fn record(&mut self, kind: Kind) -> Seq {
        let seq = Seq(self.world.records);
        debug_assert!(self.cause < Some(seq), "a cause comes before its effect");
        self.world.records += 1;
        self.world.quiescence.on_record(self.world.now, &kind);
        self.sink.record(&Record {
            seq,
            at: self.world.now,
            cause: self.cause,
            kind,
        });
        seq
    }

    fn detail(&mut self, kind: DetailKind) {
        self.sink.detail(&Detail {
            number: self.world.details,
            at: self.world.now,
            cause: self.cause,
            kind,
        });
        self.world.details += 1;
    }
}

/// The clients, with the applications that a scenario gives them.
fn equipped(mut clients: Vec<Client>, scenario: &Scenario) -> Vec<Client> {
    application::equip(&mut clients, scenario);
    clients
}

fn index(node: NodeId) -> usize {
    usize::from(node.0)
}
