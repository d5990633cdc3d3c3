//! The protocols. Each one is a [`Replica`]: a state machine that only queues effects.
//!
//! A replica knows its id, the time on its own clock and the settings in force. It performs no effect itself, never
//! sees true time, and draws random numbers only through [`Ctx`]. So the same replica runs under any driver.

use std::fmt::Debug;

use smallvec::SmallVec;

use crate::primitives::ids::{
    ClientId, Held, IdempotencyKey, KeyId, NodeId, OpId, PartitionId, Position, Vector, Version,
};
use crate::primitives::in_place;
use crate::primitives::rng::{Draw, DrawAddress, Rng, Topic};
use crate::primitives::time::LocalTime;
use crate::protocol::streams::{StreamId, Waits};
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

/// The most replicas that a system has. A list with room for so many never needs the heap.
const NODES_MAX: usize = *limits::NODES.end() as usize;

/// A random part of a time span, in microseconds. The draw's size is read as a fraction of 2^64.
pub(crate) fn drawn_part_us(draw: Draw, span_us: u64) -> u64 {
    ((u128::from(draw.size) * u128::from(span_us)) >> u64::BITS) as u64
}

/// One replica: a state machine.
///
/// For a protocol of your own, begin with [`crate::custom`]. It has a smaller trait, and says what a replica must note.
pub trait Replica: Clone + Debug + PartialEq + Sized {
    /// What replicas say to one another.
    type Message: Message;
    /// What it sets timers for.
    type Timer: Copy + Debug + Ord;
    /// What survives a crash.
    type Disk: Disk;

    /// Whether its systems can have a proxy. If not, a driver needs no code for clients that coordinate.
    const MAY_HAVE_PROXY: bool = false;

    /// Whether it is one of our own. Tests check their notes, so a run need not spend time on that.
    #[doc(hidden)]
    const IS_BUILT_IN: bool = false;

    /// A replica of a new system, on an empty disk.
    fn new(id: NodeId, structure: &Structure) -> Self;

    /// Resets it to what [`Replica::new`] returns. It may keep its allocated memory.
    fn renew(&mut self, id: NodeId, structure: &Structure) {
        *self = Self::new(id, structure);
    }

    /// A replica that starts again from its disk.
    fn recover(id: NodeId, structure: &Structure, settings: &Settings, disk: &Self::Disk) -> Self;

    /// The replica starts, for the first time or again.
    fn on_start(&mut self, _: &mut Ctx<'_, Self>) {}

    /// Another replica's message arrives.
    fn on_message(&mut self, from: NodeId, message: Self::Message, ctx: &mut Ctx<'_, Self>);

    /// A client's request arrives.
    fn on_request(&mut self, request: Request, ctx: &mut Ctx<'_, Self>);

    /// A client's request arrives, with the values that it depends on. Only causal delivery has any.
    fn on_request_after(
        &mut self,
        request: Request,
        _past: &[(KeyId, Held)],
        ctx: &mut Ctx<'_, Self>,
    ) {
        self.on_request(request, ctx);
    }

    /// The settings in force have changed. The replica may have to start something that was switched off.
    fn on_settings(&mut self, _: &mut Ctx<'_, Self>) {}

    /// Somebody orders that a replica becomes the leader: at once if `forced`, else when it has caught up with its
    /// leader.
    fn on_order(&mut self, _to: NodeId, _forced: bool, _: &mut Ctx<'_, Self>) {}

    /// Whoever is about to give an order has seen that a replica is up, and does not lead this partition.
    fn on_seen_following(&mut self, _: NodeId, _: PartitionId) {}

    /// The connection to a node has closed since its process crashed, or is open again since it restarted. A driver says
    /// so only with [`notice_crashes`](crate::scenario::Options::notice_crashes).
    fn on_connection(&mut self, _: NodeId, _is_open: bool, _: &mut Ctx<'_, Self>) {}

    /// A timer goes off that the replica has set, and has neither cancelled nor reset since.
    fn on_timer(&mut self, _: Self::Timer, _: &mut Ctx<'_, Self>) {}

    /// Whether the timer continues unfinished work, and not work that is repeated at intervals.
    /// By default it does, so the cluster is not at rest while a timer is set.
    fn is_unfinished(_: Self::Timer) -> bool {
        true
    }

    /// Whether the timer is never set again after it was cancelled.
    fn is_set_once(_: Self::Timer) -> bool {
        false
    }

    /// For display: what a timer waits for, and when that wait is over, by the replica's clock. `None` if the timer is
    /// only routine.
    fn deadline(&self, _: Self::Timer, _: TimerSeen<'_>) -> Option<(TimerKind, LocalTime)> {
        None
    }

    /// For a search: the partition and the index up to which this timer applies a log, if it does that.
    fn applying(_: Self::Timer) -> Option<(PartitionId, u32)> {
        None
    }

    /// For a search: drops state that can no longer matter. The replica behaves the same without it.
    fn tidy(&mut self, _: &Horizon<'_>) {}

    /// For a search: whether this message makes no difference to the replica, now or later.
    fn ignores(&self, _from: NodeId, _: &Self::Message, _: &Horizon<'_>) -> bool {
        false
    }

    /// For a search: whether a message that this replica has sent makes no difference to anybody, now or later. That
    /// is so if it only asks for something that the replica no longer waits for.
    fn asks_in_vain(&self, _: &Self::Message, _: &Horizon<'_>) -> bool {
        false
    }

    /// For a search: whether it would do anything differently if its clock stood still. Timers still go off.
    fn minds_clock(_: &Horizon<'_>) -> bool {
        true
    }

    /// For a search: a number that changes whenever it may ignore more messages than before.
    fn stage(&self) -> u64 {
        0
    }

    /// A change that the replica asked to persist is on its disk now. Changes persist in the order of the requests.
    fn on_persisted(&mut self, _: <Self::Disk as Disk>::Change, _: &mut Ctx<'_, Self>) {}

    /// What it has noted since the last call, beside its effects. A driver asks after each event.
    fn take_details(&mut self) -> Vec<DetailKind> {
        Vec::new()
    }

    /// Asserts what is true of its state between events, under any settings and faults. A driver calls it after each
    /// event, but only in builds with debug assertions.
    fn assert_invariants(&self) {}

    /// The replica's state, for display. The caller sets `up`.
    fn view(&self, settings: &Settings) -> NodeView;
}

/// A replica's view, in which a key that no write has reached has its first value.
pub(crate) fn view_of<R: Replica>(replica: &R, settings: &Settings) -> NodeView {
    let mut view = replica.view(settings);
    for (key, held) in (0..).zip(&mut view.held) {
        *held = settings.options.or_first(KeyId(key), *held);
    }
    view
}

/// A timer that is set, and the moment at which somebody looks at it.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct TimerSeen<'a> {
    /// When it goes off, by the replica's clock.
    pub due: LocalTime,
    /// That clock.
    pub now: LocalTime,
    /// The part of the scenario that can't change during a run.
    pub structure: &'a Structure,
    /// What is in force now.
    pub settings: &'a Settings,
}

/// How far a search looks ahead. This decides what its replicas can forget.
#[derive(Clone, Copy, Debug)]
pub struct Horizon<'a> {
    /// The settings, which stay in force for the whole search.
    pub settings: &'a Settings,
    /// The time until which timers go off, in microseconds. 0 if none ever goes off.
    pub time_us: u64,
}

/// What survives a crash.
pub trait Disk: Clone + Debug + PartialEq {
    /// One change to it, atomic.
    type Change: Clone + Debug + PartialEq;

    /// An empty one.
    fn empty(structure: &Structure) -> Self;

    /// The one that takes the place of a lost disk.
    fn replacement(structure: &Structure) -> Self {
        Self::empty(structure)
    }

    /// Resets it to what [`Disk::empty`] returns. It may keep its allocated memory.
    fn renew(&mut self, structure: &Structure) {
        *self = Self::empty(structure);
    }

    /// Makes a change.
    fn apply(&mut self, change: &Self::Change);

    /// The disk of a replica that is restored from this copy. `until` is a time on the leader's clock, in
    /// microseconds. It cuts a log off after the last entry that was appended by then. A disk without a log ignores
    /// it.
    ///
    /// The copy lacks whatever the replica has acknowledged or promised since it was made. That is the point.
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

/// What replicas say to one another.
pub trait Message: Clone + Debug + PartialEq {
    /// Its kind.
    fn kind(&self) -> MessageKind;

    /// Identifies the message among those of its kind on its link.
    fn topic(&self) -> Topic;

    /// What it carries, for display and for proofs.
    fn carries(&self) -> Carries {
        Carries::default()
    }

    /// How many writes it carries. Some entries of a log are not writes.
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
        terms: Terms,
    },
    /// Asks who leads, and whether the replica is up.
    Ask {
        /// Who asks.
        client: ClientId,
        /// Counts the questions of this client.
        number: u32,
    },
}

impl Request {
    /// Who asks.
    pub fn client(&self) -> ClientId {
        match self {
            Request::Do { op, .. } => op.client,
            Request::Ask { client, .. } => *client,
        }
    }
}

/// What a request says in addition to the operation itself.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Terms {
    /// A read with a session token: only a replica whose history has this entry may answer.
    pub token: Option<Position>,
    /// Leaderless: W or R for this request alone, if it names one.
    pub quorum: Option<u8>,
    /// Version vectors: what the client has seen of the key that it writes. Boxed to keep requests small, since most
    /// of them have none. A read has seen nothing, and names the copies of its `ask` here.
    pub seen: Option<Box<Vector>>,
    /// One leader: two writes with the same idempotency key count as one write.
    pub idempotency_key: Option<IdempotencyKey>,
    /// How often the client has sent the same operation to another replica since its first attempt.
    pub attempt: u8,
}

impl Terms {
    /// What the client has seen of the key that it writes.
    pub fn context(&self) -> Vector {
        self.seen.as_deref().copied().unwrap_or_default()
    }

    /// Leaderless: lets a read name a copy that it asks.
    pub(crate) fn name_copy(&mut self, node: NodeId) {
        self.seen.get_or_insert_default().0[usize::from(node.0)] = 1;
    }

    /// Leaderless: the copies that a read names, as bits.
    pub(crate) fn named_copies(&self) -> u16 {
        let marks = self.seen.iter().flat_map(|marks| (0..).zip(marks.0));
        marks.fold(0, |bits, (node, mark): (u16, u16)| bits | mark << node)
    }
}

/// How far a replica is behind its leader, as far as it knows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Lag {
    /// How long it has been behind, in microseconds. 0 if nothing is missing.
    pub us: u64,
    /// How many entries it does not show yet.
    pub entries: u32,
}

/// A leader that somebody has heard of.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct KnownLeader {
    /// Its epoch. The higher epoch is the newer one.
    pub epoch: u32,
    /// The leader's id, if it is known.
    pub node: Option<NodeId>,
}

/// What a read returns: for each key, which replica had which value. Siblings follow each other.
pub type Items = SmallVec<(KeyId, NodeId, Held), 1>;

/// What a replica answers a client.
#[derive(Clone, Debug, PartialEq)]
pub enum Reply {
    /// "Done."
    Done {
        /// The write.
        op: OpId,
        /// Its version.
        version: Version,
    },
    /// What a read returns.
    Answer {
        /// The read.
        op: OpId,
        /// The partition that answers this part of the read.
        partition: PartitionId,
        /// The values.
        items: Items,
        /// One leader: the position up to which the answering replica showed its log. Otherwise the beginning.
        upto: Position,
    },
    /// "My history does not have what your token names": ask the leader.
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
    /// "I am not the leader": nothing was done.
    NotLeader {
        /// The operation.
        op: OpId,
        /// The partition that the replica does not lead.
        partition: PartitionId,
        /// The leader that the replica knows of, if any.
        leader: KnownLeader,
    },
    /// "I am here, and these lead."
    Told {
        /// The question's number.
        number: u32,
        /// By partition.
        leaders: SmallVec<KnownLeader, 2>,
        /// How far the answering replica is behind, by partition. 0 if it leads. Empty unless the system has one
        /// leader.
        lags: SmallVec<Lag, 2>,
    },
}

impl Reply {
    /// The values that travel with this reply, by the details that were noted with it.
    pub(crate) fn returned(&self, details: &[DetailKind]) -> Box<[Held]> {
        let returned = details.iter().find_map(|detail| match (self, detail) {
            (Reply::Done { op: done, .. }, DetailKind::Returned { op, values, .. }) => {
                (op == done).then(|| values.as_slice().into())
            }
            _ => None,
        });
        returned.unwrap_or_default()
    }
}

/// What a replica wants done.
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
    /// Record that this happened.
    Note(Kind),
}

/// What a replica has at hand while it handles something.
pub struct Ctx<'a, R: Replica> {
    /// Its own clock.
    pub now: LocalTime,
    /// The part of the scenario that can't change during a run.
    pub structure: &'a Structure,
    /// What is in force now.
    pub settings: &'a Settings,
    /// Random numbers, by address.
    pub chance: &'a mut Rng,
    /// How long things wait in its streams.
    pub waits: Waits<'a>,
    /// What it wants done, in order.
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

    /// Records that something happened.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub fn note(&mut self, kind: Kind) {
        in_place::push(self.effects, || Effect::Note(kind));
    }

    /// How long something waits before its stream sends it, in microseconds.
    pub fn unsent_us(&mut self, stream: StreamId) -> u64 {
        self.waits
            .unsent_us(stream, self.structure, self.settings, self.chance)
    }

    /// How long a sender waits for the acknowledgement of what it sends now, before it sends that again, in
    /// microseconds. Real streams are connections, which know that something is only late. So if the way there
    /// takes longer than the usual patience, that begins after the arrival.
    pub fn patience_us(&mut self, stream: StreamId) -> u64 {
        let (structure, settings) = (self.structure, self.settings);
        let wire_us = self
            .waits
            .on_the_wire_us(stream, structure, settings, self.chance);
        let late_us = if wire_us < settings.resend_us {
            0
        } else {
            wire_us
        };
        self.unsent_us(stream) + late_us + settings.resend_us
    }

    /// How long something from a stream waits on the receiver's disk before it is applied, in microseconds.
    pub fn unapplied_us(&mut self, stream: StreamId) -> u64 {
        let waits_us = self
            .waits
            .unapplied_us(stream, self.structure, self.settings, self.chance);
        self.settings.apply_us + waits_us
    }

    /// Draws at an address.
    pub fn draw(&mut self, address: DrawAddress) -> Draw {
        self.chance.draw(address)
    }
}
