//! No leader: a coordinator sends every write to all copies, and says "done" after W of them have it. A read asks the
//! copies, and returns the newest of R responses.
//!
//! With W + R > N, a read finds every write that was acknowledged before the read began. With one writer this is a
//! regular register, not a linearizable one: while a write is on its way, one read may show it and a later one may
//! not. With clocks that agree and a strict quorum, [`Repair::WriteBack`](crate::scenario::Repair::WriteBack) makes
//! it linearizable. [`Repair::Contacted`](crate::scenario::Repair::Contacted) does so only if any two sets of R
//! copies overlap. An acknowledged write is on W copies, not on W + R. A write that got too few acknowledgements is
//! not undone. It may surface later, through a repair, a hint or anti-entropy.
//!
//! Versions are timestamps: the coordinator's clock at receipt, then the coordinator, then a counter. The last write
//! wins. Or they are dotted version vectors (Preguiça et al., 2012): writes that did not know of each other stay as
//! siblings, until a write that has seen them replaces them.
//!
//! With `last_to_arrive`, a copy does not compare timestamps when a write arrives. Then the copies may never agree.
//!
//! With a sloppy quorum (DeCandia et al., Dynamo, 2007), other nodes stand in for copies that are down, and their
//! answers count. So W + R > N guarantees nothing. With a strict quorum (Cassandra), a coordinator that is not a
//! proxy keeps hints for copies that are down, and hints do not count.

use smallvec::SmallVec;

use crate::primitives::ids::{Dot, Held, KeyId, NodeId, OpId, PartitionId, Vector, Version};
use crate::primitives::ordered::Ordered;
use crate::protocol::{Ctx, Disk, Horizon, Replica, Reply, Request};
use crate::scenario::{Settings, Structure, Versions};
use crate::trace::{Action, DetailKind, Kept, Kind};
use crate::view::{HintView, NodeView, Role, Waiting};

mod anti_entropy;
mod coordinator;
mod failure_detector;
mod hint_store;
mod hints;
mod reads;
mod stamp;
mod state_reduction;
mod store;
#[cfg(test)]
mod tests;
mod tombstones;
mod wire;

use coordinator::WriteUnderWay;
use failure_detector::FailureDetector;
use reads::ReadUnderWay;
use stamp::Stamps;
use store::{IncomingVersions, Made, Siblings, Waiter, take_from, take_in};
pub use store::{Store, StoreChange};
pub use wire::Envelope;
use wire::{About, Leg, Sent};

/// A replica of a leaderless system, or its proxy.
#[derive(Clone, Debug, PartialEq)]
pub struct Leaderless {
    id: NodeId,
    is_proxy: bool,
    disk_at_start: DiskAtStart,
    /// What is on its disk.
    disk: Store,
    /// Dotted versions: those that it has made, including those that are not on its disk yet.
    made: Vec<Made>,
    /// The operations that it coordinates.
    writes: Ordered<OpId, WriteUnderWay>,
    reads: Ordered<OpId, ReadUnderWay>,
    stamps: Stamps,
    detector: FailureDetector,
    /// Anti-entropy: how often it has asked another replica, and whether it is going to do so again.
    rounds: u32,
    compares: bool,
    details: Vec<DetailKind>,
}

/// The kind of disk on which a replica starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum DiskAtStart {
    /// The empty disk of a new system.
    New,
    /// Its own disk, as it left it.
    Intact,
    /// An empty disk after a loss, or a restored copy. The replica may have used dots that this disk does not know.
    LostOrRestored,
}

/// What it sets timers for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    /// The client no longer waits.
    Forget(OpId),
    /// Sloppy quorum: other nodes replace those that have not answered by now.
    Replace(OpId),
    /// A replica that is down may be back.
    Ping(NodeId),
    /// The next round of anti-entropy is due.
    Compare,
    /// A tombstone may have expired.
    Tombstones,
    /// A read that asked only some copies may ask one more.
    AskOneMore(OpId),
}

impl Replica for Leaderless {
    type Message = Envelope;
    type Timer = Timer;
    type Disk = Store;

    const IS_BUILT_IN: bool = true;
    const MAY_HAVE_PROXY: bool = true;

    fn new(id: NodeId, structure: &Structure) -> Self {
        let disk = Store::empty(structure);
        Leaderless {
            id,
            is_proxy: structure.proxy() == Some(id),
            disk_at_start: DiskAtStart::New,
            made: disk.made.clone(),
            disk,
            writes: Ordered::default(),
            reads: Ordered::default(),
            stamps: Stamps::default(),
            detector: FailureDetector::default(),
            rounds: 0,
            compares: false,
            details: Vec::new(),
        }
    }

    fn renew(&mut self, _: NodeId, structure: &Structure) {
        let Leaderless {
            id: _,
            is_proxy: _,
            disk_at_start,
            disk,
            made,
            writes,
            reads,
            stamps,
            detector,
            rounds,
            compares,
            details,
        } = self;
        details.clear();
        *disk_at_start = DiskAtStart::New;
        disk.renew(structure);
        for made in made {
            made.clear();
        }
        writes.clear();
        reads.clear();
        *stamps = Stamps::default();
        *detector = FailureDetector::default();
        (*rounds, *compares) = (0, false);
    }

    fn recover(id: NodeId, structure: &Structure, _: &Settings, disk: &Store) -> Self {
        let disk_at_start = if disk.started {
            DiskAtStart::Intact
        } else {
            DiskAtStart::LostOrRestored
        };
        Leaderless {
            disk_at_start,
            made: disk.made.clone(),
            disk: disk.clone(),
            ..Leaderless::new(id, structure)
        }
    }

    fn on_start(&mut self, ctx: &mut Ctx<'_, Self>) {
        if ctx.structure.versions == Versions::Dotted {
            self.skip_dots(ctx);
        }
        if self.disk_at_start != DiskAtStart::New {
            self.resume_hinted_handoff(ctx);
        }
        self.schedule_anti_entropy(ctx);
        self.schedule_tombstone_expiry(ctx);
    }

    fn on_settings(&mut self, ctx: &mut Ctx<'_, Self>) {
        self.schedule_anti_entropy(ctx);
        self.schedule_tombstone_expiry(ctx);
    }

    fn on_connection(&mut self, node: NodeId, is_open: bool, ctx: &mut Ctx<'_, Self>) {
        if !self.watches(node, ctx) {
            return;
        }
        if is_open {
            self.ping(node, ctx);
        } else {
            self.mark_down(node, ctx);
        }
    }

    // Inlined, it would take each message apart into the fields of all kinds.
    #[inline(never)]
    fn on_message(&mut self, from: NodeId, Envelope(message): Envelope, ctx: &mut Ctx<'_, Self>) {
        self.hear_from(from, ctx);
        match message {
            Leg::Store(Sent { about, versions }) => {
                if let Some(write) = about.write {
                    let waiter = Waiter::Writer(from, about.op, write);
                    self.persist_versions(about.key, versions, waiter, ctx);
                }
            }
            Leg::Stored(about) => self.count_ack(from, about.op, ctx),
            Leg::Fetch(about) => {
                let versions = self.look_up(about.op, about.key, ctx);
                let forgotten = self.disk.forgotten(about.key).map(Box::new);
                let found = Leg::Fetched(Sent { about, versions }, forgotten);
                ctx.send(from, Envelope(found));
            }
            Leg::Fetched(Sent { about, versions }, forgotten) => {
                let forgotten = forgotten.map(|forgotten| *forgotten);
                self.count_response(from, about, versions, forgotten, ctx);
            }
            Leg::Hint(sent, home) => self.keep_hint(sent, home, Some(from), ctx),
            Leg::Hinted(about, home) => self.count_ack(home, about.op, ctx),
            Leg::Handoff(Sent { about, versions }, attempt) => {
                if let Some(write) = about.write {
                    let waiter = Waiter::Keeper(from, about.op, write, attempt);
                    self.persist_versions(about.key, versions, waiter, ctx);
                }
            }
            Leg::HandedOff(about, _) => self.drop_hint(from, about.op, false, ctx),
            Leg::Repair(Sent { about, versions }, _) => {
                self.persist_versions(about.key, versions, Waiter::Reader(from, about.op), ctx);
            }
            Leg::Repaired(about) => self.count_repaired(from, about.op, about.key, ctx),
            Leg::Compare(number, theirs) => self.compared(from, number, theirs, ctx),
            Leg::Differ(_, sets) => {
                for (key, versions) in sets {
                    self.persist_versions(key, versions, Waiter::Nobody, ctx);
                }
            }
            Leg::Ping(number) => ctx.send(from, Envelope(Leg::Pong(number))),
            Leg::Pong(_) => self.hand_off(from, ctx),
        }
    }

    fn on_request(&mut self, request: Request, ctx: &mut Ctx<'_, Self>) {
        match request {
            Request::Do {
                op,
                action: Action::Write { write, key, change },
                terms,
                ..
            } => self.write(op, write, key, change, terms, ctx),
            Request::Do {
                op,
                action: Action::Read { keys },
                terms,
                ..
            } => self.read(op, keys, terms, ctx),
            Request::Ask { client, number } => ctx.reply(
                client,
                Reply::Told {
                    number,
                    leaders: SmallVec::new(),
                    lags: SmallVec::new(),
                },
            ),
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Ctx<'_, Self>) {
        match timer {
            Timer::Forget(op) => {
                self.forget_write(op, ctx);
                self.forget_read(op, ctx);
            }
            Timer::Replace(op) => {
                self.replace_in_write(op, ctx);
                self.replace_in_read(op, ctx);
            }
            Timer::Ping(node) => self.ping_again(node, ctx),
            Timer::Compare => self.compare(ctx),
            Timer::Tombstones => self.drop_tombstones(ctx),
            Timer::AskOneMore(op) => self.ask_one_more(op, ctx),
        }
    }

    fn is_unfinished(timer: Timer) -> bool {
        match timer {
            Timer::Forget(_) | Timer::Replace(_) | Timer::Ping(_) => true,
            Timer::Compare | Timer::Tombstones | Timer::AskOneMore(_) => false,
        }
    }

    fn is_set_once(timer: Timer) -> bool {
        // A request arrives at most once, and a client's next try is a new operation.
        matches!(timer, Timer::Forget(_))
    }

    fn tidy(&mut self, horizon: &Horizon<'_>) {
        self.tidy_up(horizon);
    }

    fn ignores(&self, _: NodeId, Envelope(leg): &Envelope, horizon: &Horizon<'_>) -> bool {
        self.ignores_for_good(leg, horizon)
    }

    fn asks_in_vain(&self, Envelope(leg): &Envelope, horizon: &Horizon<'_>) -> bool {
        self.asks_for_nothing(leg, horizon)
    }

    fn stage(&self) -> u64 {
        (self.writes.len() + self.reads.len()) as u64
    }

    fn on_persisted(&mut self, change: StoreChange, ctx: &mut Ctx<'_, Self>) {
        match change {
            StoreChange::Take(taken) => self.on_versions_persisted(taken, ctx),
            StoreChange::Make(made) => {
                let op = made.op;
                self.disk.apply(&StoreChange::Make(made));
                self.send_out(op, ctx);
            }
            StoreChange::Keep(kept) => self.hint_kept(kept, ctx),
            StoreChange::Drop(dropped) => self.hint_dropped(dropped, ctx),
            StoreChange::Forget(key, version) => self.tombstone_dropped(key, version, ctx),
            StoreChange::Start { .. } => self.disk.apply(&change),
        }
    }

    fn take_details(&mut self) -> Vec<DetailKind> {
        std::mem::take(&mut self.details)
    }

    fn view(&self, _: &Settings) -> NodeView {
        let writes = self
            .writes
            .iter()
            .map(|(op, under_way)| under_way.waiting(op));
        let reads = self
            .reads
            .iter()
            .filter_map(|(op, under_way)| under_way.waiting(op));
        let keys = || self.disk.held.iter().enumerate();
        let beside = keys()
            .flat_map(|(key, held)| held.iter().skip(1).map(move |one| (KeyId(key as u8), *one)));
        let hints = self.disk.hints.iter().map(|hint| HintView {
            home: hint.home,
            key: hint.key,
            write: hint.write,
        });
        NodeView {
            id: self.id,
            up: true,
            paused: false,
            skew_us: 0,
            role: if self.is_proxy {
                Role::Proxy
            } else {
                Role::Equal
            },
            logs: Vec::new(),
            held: if self.is_proxy {
                Vec::new()
            } else {
                keys()
                    .map(|(key, held)| {
                        let forgotten = || self.disk.forgotten(KeyId(key as u8));
                        let held = held.first().copied().or_else(forgotten);
                        held.unwrap_or_default()
                    })
                    .collect()
            },
            siblings: beside.collect(),
            hints: hints.collect(),
            // An operation that has enough answers does not wait any more.
            waiting: writes
                .chain(reads)
                .filter(|waiting: &Waiting| waiting.have < waiting.need)
                .collect(),
        }
    }
}

/// The copy's work.
impl Leaderless {
    /// Persists versions, unless they are on its disk and only a repair asks for them.
    fn persist_versions(
        &mut self,
        key: KeyId,
        came: Siblings,
        whose: Waiter,
        ctx: &mut Ctx<'_, Self>,
    ) {
        match whose {
            // They are on its disk already, so there is nothing to wait for.
            Waiter::Reader(..) | Waiter::Nobody
                if store::has_all(&self.versions(key, ctx), &came) =>
            {
                self.acknowledge_to(whose, key, ctx);
            }
            _ => ctx.persist(StoreChange::Take(IncomingVersions { key, came, whose })),
        }
    }

    /// Versions are on its disk.
    fn on_versions_persisted(
        &mut self,
        IncomingVersions { key, came, whose }: IncomingVersions,
        ctx: &mut Ctx<'_, Self>,
    ) {
        let (node, held) = (self.id, &mut self.disk.held[usize::from(key.0)]);
        for &one in &came {
            let (Some(version), Some(write)) = (one.version, one.write) else {
                // A first value comes back. No write has made it, so there is nothing to record.
                take_in(held, one);
                continue;
            };
            // A version that comes again is not recorded. One that comes too late is, if the sender asked to store
            // it.
            let comes_again = held.iter().any(|other| other.version == one.version);
            let newest = take_from(held, one, whose);
            if newest || (whose.write() == Some(write) && !comes_again) {
                ctx.note(Kind::Stored {
                    node,
                    key,
                    version,
                    write,
                    newest,
                });
            }
            if newest && held.len() > 1 {
                let others = held.iter().filter(|other| other.version != one.version);
                for there in others.filter_map(|other| other.write) {
                    ctx.note(Kind::Conflict {
                        node,
                        key,
                        there,
                        came: write,
                        kept: Kept::Both,
                    });
                }
            }
        }
        debug_assert!(
            store::are_siblings(held),
            "a copy holds only concurrent versions"
        );
        self.schedule_tombstone_expiry(ctx);
        self.acknowledge_to(whose, key, ctx);
    }

    /// Tells the replica that waits for these versions that they are on disk.
    fn acknowledge_to(&mut self, whose: Waiter, key: KeyId, ctx: &mut Ctx<'_, Self>) {
        let about = |op, write| About { op, key, write };
        match whose {
            Waiter::Writer(coordinator, op, _) if coordinator == self.id => {
                self.count_ack(coordinator, op, ctx);
            }
            Waiter::Writer(coordinator, op, write) => {
                ctx.send(coordinator, Envelope(Leg::Stored(about(op, Some(write)))));
            }
            Waiter::Keeper(keeper, op, write, attempt) => {
                let leg = Leg::HandedOff(about(op, Some(write)), attempt);
                ctx.send(keeper, Envelope(leg));
            }
            Waiter::Reader(coordinator, op) if coordinator == self.id => {
                self.count_repaired(coordinator, op, key, ctx);
            }
            Waiter::Reader(coordinator, op) => {
                ctx.send(coordinator, Envelope(Leg::Repaired(about(op, None))));
            }
            Waiter::Nobody => {}
        }
    }

    /// What a read finds here. If this replica holds no copy of the key, that includes the hints that it keeps for
    /// the copies.
    fn look_up(&mut self, op: OpId, key: KeyId, ctx: &mut Ctx<'_, Self>) -> Siblings {
        let mut versions = self.versions(key, ctx);
        if !ctx.structure.copies_of(key).any(|copy| copy == self.id) {
            for one in self.disk.hints.versions_of(key) {
                take_in(&mut versions, one);
            }
        }
        let node = self.id;
        if versions.is_empty() {
            ctx.note(Kind::Served {
                node,
                op,
                key,
                held: if self.disk.forgotten.contains(key) {
                    Held::default()
                } else {
                    ctx.settings.options.or_first(key, Held::default())
                },
            });
        }
        for held in &versions {
            ctx.note(Kind::Served {
                node,
                op,
                key,
                held: *held,
            });
        }
        versions
    }
}

/// How many dots a replica skips at least and at most. A counter has 16 bits, so it has room for three of the longest skips.
const SKIP_MIN: i64 = 1_000;
const SKIP_MAX: i64 = 20_000;
/// It skips one dot more for each such span on its clock, or 61 a second. So a later restore skips more than an earlier one.
const US_PER_SKIPPED_DOT: i64 = 16_384;

/// Dots.
impl Leaderless {
    /// Starts to count dots. If the disk was lost or restored, the replica may have used dots that the disk does not
    /// know. If it used one again, the other replicas would drop that write as already seen. So it skips more dots
    /// than it can have used by now, according to its clock. Real nodes take a new identity instead, which can't
    /// fail. Skipping can fail if the clock is set back, or after several restores in a run of many minutes.
    fn skip_dots(&mut self, ctx: &mut Ctx<'_, Self>) {
        let skip = match self.disk_at_start {
            DiskAtStart::New => 0,
            DiskAtStart::LostOrRestored => {
                (SKIP_MIN + ctx.now.0 / US_PER_SKIPPED_DOT).clamp(SKIP_MIN, SKIP_MAX) as u16
            }
            DiskAtStart::Intact => return,
        };
        for made in &mut self.made {
            made.skip(skip);
        }
        ctx.persist(StoreChange::Start { skip });
    }

    /// The next dot for a key. It is higher than any of its own dots that the replica knows of.
    fn next_dot(&self, key: KeyId, seen: &Vector) -> Dot {
        let (node, at) = (self.id, usize::from(self.id.0));
        let made = self.made[usize::from(key.0)].counter;
        let known = self.disk.held[usize::from(key.0)]
            .iter()
            .map(|held| match held.version {
                Some(Version::Dotted { dot, seen }) if dot.node == node => {
                    dot.counter.max(seen.0[at])
                }
                Some(Version::Dotted { seen, .. }) => seen.0[at],
                _ => 0,
            });
        let last = known.fold(made.max(seen.0[at]), u16::max);
        Dot {
            node,
            counter: last.saturating_add(1),
        }
    }
}

/// The only partition.
const PARTITION: PartitionId = PartitionId(0);
