//! The replication protocols, and their interface. Each is a [`Replica`]: a state machine that only queues effects.
//!
//! A replica knows its id, its own clock and the current settings. It performs no I/O, never sees true time, and draws random
//! numbers only through [`Ctx`]. So the same code runs under either *driver*: the simulator or the model checker.

use std::fmt::Debug;

use smallvec::SmallVec;

use crate::primitives::ids::{
    ClientId, Held, IdempotencyKey, KeyId, NodeId, OpId, PartitionId, Position, Vector, Version,
};
use crate::primitives::in_place;
use crate::primitives::rng::{Draw, DrawAddress, Rng, Topic};
use crate::primitives::time::LocalTime;
use crate::protocol::streams::{StreamDelays, StreamId};
use crate::scenario::{Settings, Structure, limits};
use crate::trace::{Action, Carries, DetailKind, Kind, MessageKind};
use crate::view::{NodeView, TimerKind};

pub mod chain;
pub(crate) mod defect;
pub mod leaderless;
pub mod multi_leader;
pub mod routing;
pub mod single_leader;
pub mod streams;
#[doc(hidden)]
pub mod write_wait;

/// The maximum number of replicas. A `SmallVec` of this capacity never allocates.
const NODES_MAX: usize = *limits::NODES.end() as usize;

/// Returns a random fraction of `span_us`. `draw.size` is a random `u64`, which is read as a fraction of 2^64.
pub(crate) fn drawn_part_us(draw: Draw, span_us: u64) -> u64 {
    ((u128::from(draw.size) * u128::from(span_us)) >> u64::BITS) as u64
}

/// One replica: a state machine.
///
/// For a protocol of your own, begin with [`crate::custom`]. It has a smaller trait, and lists the trace records that a replica
/// must emit.
pub trait Replica: Clone + Debug + PartialEq + Sized {
    /// The messages between replicas.
    type Message: Message;
    /// Identifies a timer.
    type Timer: Copy + Debug + Ord;
    /// The persistent state, which survives a crash.
    type Disk: Disk;

    /// Whether a system can have a proxy: an extra node that coordinates requests for the clients. If not, a driver skips that code.
    const MAY_HAVE_PROXY: bool = false;

    /// Whether the protocol is part of this crate. Tests validate the trace records of built-in protocols, so a run need not.
    #[doc(hidden)]
    const IS_BUILT_IN: bool = false;

    /// Creates a replica of a new system, on an empty disk.
    fn new(id: NodeId, structure: &Structure) -> Self;

    /// Resets the replica to what [`Replica::new`] returns, perhaps keeping its allocations.
    fn renew(&mut self, id: NodeId, structure: &Structure) {
        *self = Self::new(id, structure);
    }

    /// Restarts a replica from its disk.
    fn recover(id: NodeId, structure: &Structure, settings: &Settings, disk: &Self::Disk) -> Self;

    /// Called at the first start, and after each restart.
    fn on_start(&mut self, _: &mut Ctx<'_, Self>) {}

    /// Handles another replica's message.
    fn on_message(&mut self, from: NodeId, message: Self::Message, ctx: &mut Ctx<'_, Self>);

    /// Handles a client's request.
    fn on_request(&mut self, request: Request, ctx: &mut Ctx<'_, Self>);

    /// Like `on_request`, with the earlier values that the request depends on. `_past` is empty except under causal delivery.
    fn on_request_after(
        &mut self,
        request: Request,
        _past: &[(KeyId, Held)],
        ctx: &mut Ctx<'_, Self>,
    ) {
        self.on_request(request, ctx);
    }

    /// Called when the settings have changed. The replica may have to start something that was switched off.
    fn on_settings(&mut self, _: &mut Ctx<'_, Self>) {}

    /// Handles an operator's order to promote `to`: at once if `forced`, else when it has caught up with its leader.
    fn on_order(&mut self, _to: NodeId, _forced: bool, _: &mut Ctx<'_, Self>) {}

    /// Called before `on_order`, to say that the given node was seen to be up and not leading the given partition.
    fn on_seen_following(&mut self, _: NodeId, _: PartitionId) {}

    /// Called when the connection to a node closes because its process crashed, or reopens after its restart. Only with
    /// [`notice_crashes`](crate::scenario::Options::notice_crashes).
    fn on_connection(&mut self, _: NodeId, _is_open: bool, _: &mut Ctx<'_, Self>) {}

    /// Handles a timer that has expired without being cancelled or reset.
    fn on_timer(&mut self, _: Self::Timer, _: &mut Ctx<'_, Self>) {}

    /// Whether the timer stands for unfinished work, as opposed to periodic work. The cluster is not quiescent while such a timer
    /// is set.
    fn is_unfinished(_: Self::Timer) -> bool {
        true
    }

    /// Whether the timer is never set again after it was cancelled.
    fn is_set_once(_: Self::Timer) -> bool {
        false
    }

    /// For display: what a timer waits for, and when that wait is over, by the replica's clock. `None` if the timer is
    /// only routine.
    fn deadline(&self, _: Self::Timer, _: PendingTimer<'_>) -> Option<(TimerKind, LocalTime)> {
        None
    }

    /// For the model checker: the partition and the index up to which this timer applies a log, if it does that.
    fn applying(_: Self::Timer) -> Option<(PartitionId, u32)> {
        None
    }

    /// For the model checker: drops state that can no longer matter. The replica behaves the same without it.
    fn tidy(&mut self, _: &Horizon<'_>) {}

    /// For the model checker: whether this message has no effect on the replica, now or later.
    fn ignores(&self, _from: NodeId, _: &Self::Message, _: &Horizon<'_>) -> bool {
        false
    }

    /// For the model checker: whether a message that this replica has sent is obsolete, because it only requests something that
    /// the replica no longer waits for.
    fn asks_in_vain(&self, _: &Self::Message, _: &Horizon<'_>) -> bool {
        false
    }

    /// For the model checker: whether the replica would behave differently if its clock stood still while timers still fire.
    fn minds_clock(_: &Horizon<'_>) -> bool {
        true
    }

    /// For the model checker: a summary of the replica's progress. While it stays the same, [`Replica::ignores`] holds for no more
    /// messages than before.
    fn stage(&self) -> u64 {
        0
    }

    /// Called when a change has reached the disk. Changes persist in the order in which they were requested.
    fn on_persisted(&mut self, _: <Self::Disk as Disk>::Change, _: &mut Ctx<'_, Self>) {}

    /// Drains the details (extra trace records) that were recorded since the last call. A driver calls this after each event.
    fn take_details(&mut self) -> Vec<DetailKind> {
        Vec::new()
    }

    /// Asserts the invariants that hold between events, under any settings and faults. A driver calls this after each event, but
    /// only in builds with debug assertions.
    fn assert_invariants(&self) {}

    /// The replica's state, for display. The caller sets `up`.
    fn view(&self, settings: &Settings) -> NodeView;
}

/// Returns a replica's view, in which unwritten keys have their initial values.
pub(crate) fn view_of<R: Replica>(replica: &R, settings: &Settings) -> NodeView {
    let mut view = replica.view(settings);
    for (key, value) in (0..).zip(&mut view.held) {
        *value = settings.options.or_first(KeyId(key), *value);
    }
    view
}

/// A pending timer, and the moment at which it is displayed.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct PendingTimer<'a> {
    /// When the timer fires, by the replica's clock.
    pub due: LocalTime,
    /// The current time on the replica's clock.
    pub now: LocalTime,
    /// The part of the scenario that can't change during a run.
    pub structure: &'a Structure,
    /// The current settings.
    pub settings: &'a Settings,
}

/// How far the model checker looks ahead. This decides what replicas can forget.
#[derive(Clone, Copy, Debug)]
pub struct Horizon<'a> {
    /// The settings, which stay in force for the whole search.
    pub settings: &'a Settings,
    /// The time until which timers fire, in microseconds. 0 if none ever fires.
    pub time_us: u64,
}

/// A replica's persistent state, which survives a crash.
pub trait Disk: Clone + Debug + PartialEq {
    /// One atomic change.
    type Change: Clone + Debug + PartialEq;

    /// Creates an empty disk.
    fn empty(structure: &Structure) -> Self;

    /// Creates the replacement for a lost disk.
    fn replacement(structure: &Structure) -> Self {
        Self::empty(structure)
    }

    /// Resets the disk to what [`Disk::empty`] returns, perhaps keeping its allocations.
    fn renew(&mut self, structure: &Structure) {
        *self = Self::empty(structure);
    }

    /// Applies a change.
    fn apply(&mut self, change: &Self::Change);

    /// Returns the disk that results from restoring this backup. `until`, a time on the leader's clock, truncates a log after the
    /// last entry that was appended by then. A disk without a log ignores it.
    ///
    /// By design, the backup lacks whatever the replica has acknowledged or promised since it was made.
    fn restored(&self, until: Option<LocalTime>) -> Self;

    /// The disk after a crash that loses its cache. `flushed` is the disk at its last flush.
    fn without_cache(&self, flushed: &Self) -> Self {
        flushed.restored(None)
    }

    /// The contents of the disk as trace records: a [`Kind::Persisted`] for each entry of a log, a [`Kind::Stored`]
    /// for each version.
    fn contents(&self, node: NodeId) -> Vec<Kind>;

    /// The estimated size in bytes. The default leaves out the heap.
    fn bytes(&self) -> usize {
        size_of::<Self>()
    }
}

/// A message between replicas.
pub trait Message: Clone + Debug + PartialEq {
    /// The kind of message.
    fn kind(&self) -> MessageKind;

    /// Identifies the message among those of its kind on its link.
    fn topic(&self) -> Topic;

    /// A summary of the payload, for display and for the evidence of violations.
    fn carries(&self) -> Carries {
        Carries::default()
    }

    /// How many writes the message carries. Some entries of a log are not writes.
    fn writes(&self) -> u32 {
        self.carries().entries.into()
    }
}

/// What a client asks of a replica.
#[derive(Clone, Debug, PartialEq)]
pub enum Request {
    /// An operation, or the part of a read that one partition answers.
    Do {
        /// The operation.
        op: OpId,
        /// What to do.
        action: Action,
        /// The partition that has to answer.
        partition: PartitionId,
        /// Whether only the leader may answer.
        by_leader: bool,
        /// What else the answering replica needs to know.
        terms: RequestOptions,
    },
    /// Asks who leads, and whether the replica is up.
    Ask {
        /// The client.
        client: ClientId,
        /// The sequence number of this query.
        number: u32,
    },
}

impl Request {
    /// The client that sent the request.
    pub fn client(&self) -> ClientId {
        match self {
            Request::Do { op, .. } => op.client,
            Request::Ask { client, .. } => *client,
        }
    }
}

/// A request's options and metadata.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RequestOptions {
    /// A read with a session token: only a replica whose history has this entry may answer.
    pub token: Option<Position>,
    /// Leaderless: W or R for this request alone, if it names one.
    pub quorum: Option<u8>,
    /// Version vectors: the causal context of a write. Boxed to keep requests small, since most of them have none. A read has no
    /// context, and uses the field for the copies of its `ask`.
    pub seen: Option<Box<Vector>>,
    /// One leader: two writes with the same idempotency key count as one write.
    pub idempotency_key: Option<IdempotencyKey>,
    /// How often the client has sent the same operation to another replica since its first attempt.
    pub attempt: u8,
}

impl RequestOptions {
    /// The causal context: the versions of the written key that the client has seen.
    pub fn context(&self) -> Vector {
        self.seen.as_deref().copied().unwrap_or_default()
    }

    /// Leaderless: adds a copy to those that a read must query.
    pub(crate) fn name_copy(&mut self, node: NodeId) {
        self.seen.get_or_insert_default().0[usize::from(node.0)] = 1;
    }

    /// Leaderless: the copies that a read must query, as a bitmask.
    pub(crate) fn named_copies(&self) -> u16 {
        let marks = self.seen.iter().flat_map(|marks| (0..).zip(marks.0));
        marks.fold(0, |bits, (node, mark): (u16, u16)| bits | mark << node)
    }
}

/// How far a replica is behind its leader, as far as it knows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Lag {
    /// How long the replica has been behind, in microseconds. 0 if nothing is missing.
    pub us: u64,
    /// How many entries are not visible there yet.
    pub entries: u32,
}

/// The leader as a replica or client last knew it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct KnownLeader {
    /// The leader's epoch. A higher one is newer.
    pub epoch: u32,
    /// The leader's id, if it is known.
    pub node: Option<NodeId>,
}

/// What a read returns: for each key, which replica had which value. Siblings follow each other.
pub type ReadItems = SmallVec<(KeyId, NodeId, Held), 1>;

/// What a replica answers a client.
#[derive(Clone, Debug, PartialEq)]
pub enum Reply {
    /// Acknowledges a write.
    Done {
        /// The write.
        op: OpId,
        /// The version that the write got.
        version: Version,
    },
    /// What a read returns.
    Answer {
        /// The read.
        op: OpId,
        /// The partition that answers this part of the read.
        partition: PartitionId,
        /// The values.
        items: ReadItems,
        /// One leader: the position up to which the answering replica had applied its log. Otherwise the beginning.
        upto: Position,
    },
    /// The replica lacks the entry that the session token names. The client should ask the leader.
    TooStale {
        /// The read.
        op: OpId,
        /// The partition that answers this part of the read.
        partition: PartitionId,
    },
    /// The leader's history lacks the entry that the token names, so no replica will ever have it.
    PositionLost {
        /// The read.
        op: OpId,
        /// The partition that answers this part of the read.
        partition: PartitionId,
    },
    /// Too few replicas can be reached. Nothing was done.
    Refused {
        /// The operation.
        op: OpId,
    },
    /// The replica is not the leader. Nothing was done.
    NotLeader {
        /// The operation.
        op: OpId,
        /// The partition that the replica does not lead.
        partition: PartitionId,
        /// The leader that the replica knows of, if any.
        leader: KnownLeader,
    },
    /// The answer to [`Request::Ask`]: the replica is up, and knows these leaders.
    Told {
        /// The sequence number of the query.
        number: u32,
        /// By partition.
        leaders: SmallVec<KnownLeader, 2>,
        /// How far the answering replica is behind, by partition. 0 if it leads. Empty unless the system has one
        /// leader.
        lags: SmallVec<Lag, 2>,
    },
}

impl Reply {
    /// The siblings that a write's acknowledgement returns, looked up in the details that were recorded with it.
    pub(crate) fn returned(&self, details: &[DetailKind]) -> Box<[Held]> {
        let returned = details.iter().find_map(|detail| match (self, detail) {
            (Reply::Done { op: acked_op, .. }, DetailKind::Returned { op, values, .. }) => {
                (op == acked_op).then(|| values.as_slice().into())
            }
            _ => None,
        });
        returned.unwrap_or_default()
    }
}

/// A side effect that a replica asks its driver to perform.
#[derive(Debug)]
pub enum Effect<R: Replica> {
    /// Send to another replica.
    Send(NodeId, R::Message),
    /// Answer a client.
    Reply(ClientId, Reply),
    /// Set a timer, in microseconds from now. It replaces the same timer.
    SetTimer(R::Timer, u64),
    /// Cancel a timer.
    CancelTimer(R::Timer),
    /// Write to disk.
    Persist(<R::Disk as Disk>::Change),
    /// Add a record to the trace.
    Note(Kind),
}

/// The context in which a replica handles an event.
pub struct Ctx<'a, R: Replica> {
    /// The time on the replica's clock.
    pub now: LocalTime,
    /// The part of the scenario that can't change during a run.
    pub structure: &'a Structure,
    /// The current settings.
    pub settings: &'a Settings,
    /// Random numbers, by address.
    pub rng: &'a mut Rng,
    /// The current delays of the replica's streams.
    pub waits: StreamDelays<'a>,
    /// The queued effects, in order.
    pub effects: &'a mut Vec<Effect<R>>,
}

impl<R: Replica> Ctx<'_, R> {
    /// Sends to another replica.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub fn send(&mut self, to: NodeId, message: R::Message) {
        in_place::push(self.effects, || Effect::Send(to, message));
    }

    /// Answers a client.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub fn reply(&mut self, to: ClientId, reply: Reply) {
        in_place::push(self.effects, || Effect::Reply(to, reply));
    }

    /// Sets a timer, in microseconds from now; replaces the same one.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub fn set_timer(&mut self, timer: R::Timer, after_us: u64) {
        in_place::push(self.effects, || Effect::SetTimer(timer, after_us));
    }

    /// Cancels a timer, if it is set.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub fn cancel_timer(&mut self, timer: R::Timer) {
        in_place::push(self.effects, || Effect::CancelTimer(timer));
    }

    /// Writes to disk. [`Replica::on_persisted`] is called when the change is there.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub fn persist(&mut self, change: <R::Disk as Disk>::Change) {
        in_place::push(self.effects, || Effect::Persist(change));
    }

    /// Adds a record to the trace.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub fn note(&mut self, kind: Kind) {
        in_place::push(self.effects, || Effect::Note(kind));
    }

    /// How long a message waits before its stream sends it, in microseconds.
    pub fn unsent_us(&mut self, stream: StreamId) -> u64 {
        self.waits
            .unsent_us(stream, self.structure, self.settings, self.rng)
    }

    /// The retransmission timeout for a message that is sent now, in microseconds. Real streams are connections, which know that
    /// a message is only late. So if it takes longer than `resend_us` to arrive, the timeout starts at its arrival.
    pub fn resend_timeout_us(&mut self, stream: StreamId) -> u64 {
        let (structure, settings) = (self.structure, self.settings);
        let wire_us = self
            .waits
            .on_the_wire_us(stream, structure, settings, self.rng);
        let late_us = if wire_us < settings.resend_us {
            0
        } else {
            wire_us
        };
        self.unsent_us(stream) + late_us + settings.resend_us
    }

    /// How long a write from a stream waits on the receiver's disk before it is applied, in microseconds.
    pub fn unapplied_us(&mut self, stream: StreamId) -> u64 {
        let lag_us = self
            .waits
            .unapplied_us(stream, self.structure, self.settings, self.rng);
        self.settings.apply_us + lag_us
    }

    /// Draws at an address.
    pub fn draw(&mut self, address: DrawAddress) -> Draw {
        self.rng.draw(address)
    }
}
