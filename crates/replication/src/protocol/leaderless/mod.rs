//! Leaderless (Dynamo-style) replication: a coordinator sends every write to all N copies of its key, and acknowledges it after W
//! of them have it. A read asks the copies, and returns the newest of R responses.
//!
//! With W + R > N, a read finds every write that was acknowledged before the read began. With one writer this is a
//! regular register, not a linearizable one: while a write is on its way, one read may show it and a later one may
//! not. With clocks that agree and a strict quorum, [`Repair::WriteBack`](crate::scenario::Repair::WriteBack) makes
//! it linearizable. [`Repair::Contacted`](crate::scenario::Repair::Contacted) does so only if any two sets of R
//! copies overlap. An acknowledged write may be on only W copies. A write that got too few acknowledgements is
//! not undone. It may surface later, through a repair, a hint or anti-entropy.
//!
//! Versions are timestamps: the coordinator's clock at receipt, then the coordinator, then a counter. The last write
//! wins. Or they are dotted version vectors (Preguiça et al., 2012): writes that did not know of each other stay as
//! siblings, until a write that has seen them replaces them.
//! A *dot* is a coordinator's id and a counter, and identifies one write.
//!
//! With the option `last_to_arrive`, a copy does not compare timestamps when a write arrives. Then the copies may never agree.
//!
//! With a sloppy quorum (DeCandia et al., Dynamo, 2007), other nodes stand in for copies that are down, and their
//! answers count. So W + R > N guarantees nothing. With a strict quorum (Cassandra), a coordinator that is not a
//! proxy keeps *hints* (writes to deliver later) for copies that are down, and hints do not count. A *proxy* is a node that
//! only coordinates, and is no copy of any key.

use smallvec::SmallVec;

use crate::primitives::ids::{Dot, Held, KeyId, NodeId, OpId, PartitionId, Vector, Version};
use crate::primitives::ordered::SortedMap;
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
mod siblings;
mod stamp;
mod state_reduction;
mod store;
#[cfg(test)]
mod tests;
mod tombstones;
mod wire;

use coordinator::PendingWrite;
use failure_detector::FailureDetector;
use reads::PendingRead;
use siblings::{Siblings, are_siblings, has_all, merge_version};
use stamp::Stamps;
use store::{IncomingVersions, OwnVersions, Waiter, merge_from};
pub use store::{Store, StoreChange};
pub use wire::Envelope;
use wire::{Body, Payload, Subject};

/// A replica of a leaderless system, or its proxy.
#[derive(Clone, Debug, PartialEq)]
pub struct Leaderless {
    id: NodeId,
    is_proxy: bool,
    disk_at_start: DiskAtStart,
    /// A copy of the disk.
    disk: Store,
    /// Dotted versions: what this coordinator has created, by key, including what is not on disk yet.
    own_versions: Vec<OwnVersions>,
    /// The operations that this node coordinates.
    writes: SortedMap<OpId, PendingWrite>,
    reads: SortedMap<OpId, PendingRead>,
    stamps: Stamps,
    detector: FailureDetector,
    /// Anti-entropy: how many comparisons were started, and whether the next one is scheduled.
    comparisons: u32,
    is_comparison_scheduled: bool,
    /// Extra trace records, until `take_details` drains them.
    details: Vec<DetailKind>,
}

/// The kind of disk on which a replica starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum DiskAtStart {
    /// The empty disk of a new system.
    New,
    /// The replica's own disk, as it left it.
    Intact,
    /// An empty disk after a loss, or a restored copy. The replica may have used dots that this disk does not know.
    LostOrRestored,
}

/// The timers of a [`Leaderless`] replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    /// The client's timeout is over.
    Expire(OpId),
    /// Sloppy quorum: it is time to ask stand-ins in place of the nodes that have not answered.
    Replace(OpId),
    /// A replica that is down may be back.
    Ping(NodeId),
    /// The next round of anti-entropy is due.
    Compare,
    /// A tombstone may have expired.
    Tombstones,
    /// A read that asked only some copies may ask one more.
    SpeculativeRetry(OpId),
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
            own_versions: disk.own_versions.clone(),
            disk,
            writes: SortedMap::default(),
            reads: SortedMap::default(),
            stamps: Stamps::default(),
            detector: FailureDetector::default(),
            comparisons: 0,
            is_comparison_scheduled: false,
            details: Vec::new(),
        }
    }

    /// Resets the replica to what `new` returns, but keeps its allocations.
    fn renew(&mut self, _: NodeId, structure: &Structure) {
        let Leaderless {
            id: _,
            is_proxy: _,
            disk_at_start,
            disk,
            own_versions,
            writes,
            reads,
            stamps,
            detector,
            comparisons,
            is_comparison_scheduled,
            details,
        } = self;
        details.clear();
        *disk_at_start = DiskAtStart::New;
        disk.renew(structure);
        for own_versions in own_versions {
            own_versions.clear();
        }
        writes.clear();
        reads.clear();
        *stamps = Stamps::default();
        *detector = FailureDetector::default();
        (*comparisons, *is_comparison_scheduled) = (0, false);
    }

    fn recover(id: NodeId, structure: &Structure, _: &Settings, disk: &Store) -> Self {
        let disk_at_start = if disk.started {
            DiskAtStart::Intact
        } else {
            DiskAtStart::LostOrRestored
        };
        Leaderless {
            disk_at_start,
            own_versions: disk.own_versions.clone(),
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

    // If this were inlined, each message would be taken apart into the fields of all variants.
    #[inline(never)]
    fn on_message(&mut self, from: NodeId, Envelope(message): Envelope, ctx: &mut Ctx<'_, Self>) {
        self.mark_up(from, ctx);
        match message {
            Body::Store(Payload { subject, versions }) => {
                if let Some(write) = subject.write {
                    let waiter = Waiter::Writer(from, subject.op, write);
                    self.persist_versions(subject.key, versions, waiter, ctx);
                }
            }
            Body::Stored(subject) => self.count_ack(from, subject.op, ctx),
            Body::Fetch(subject) => {
                let versions = self.look_up(subject.op, subject.key, ctx);
                let forgotten = self.disk.forgotten(subject.key).map(Box::new);
                let response = Body::Fetched(Payload { subject, versions }, forgotten);
                ctx.send(from, Envelope(response));
            }
            Body::Fetched(Payload { subject, versions }, forgotten) => {
                let forgotten = forgotten.map(|forgotten| *forgotten);
                self.count_response(from, subject, versions, forgotten, ctx);
            }
            Body::Hint(payload, home) => self.keep_hint(payload, home, Some(from), ctx),
            Body::Hinted(subject, home) => self.count_ack(home, subject.op, ctx),
            Body::Handoff(Payload { subject, versions }, attempt) => {
                if let Some(write) = subject.write {
                    let waiter = Waiter::Keeper(from, subject.op, write, attempt);
                    self.persist_versions(subject.key, versions, waiter, ctx);
                }
            }
            Body::HandedOff(subject, _) => self.drop_hint(from, subject.op, false, ctx),
            Body::Repair(Payload { subject, versions }, _) => {
                self.persist_versions(subject.key, versions, Waiter::Reader(from, subject.op), ctx);
            }
            Body::Repaired(subject) => self.count_repaired(from, subject.op, subject.key, ctx),
            Body::Compare(number, theirs) => self.on_compare(from, number, theirs, ctx),
            Body::Differ(_, sets) => {
                for (key, versions) in sets {
                    self.persist_versions(key, versions, Waiter::Nobody, ctx);
                }
            }
            Body::Ping(number) => ctx.send(from, Envelope(Body::Pong(number))),
            Body::Pong(_) => self.hand_off(from, ctx),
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
            Timer::Expire(op) => {
                self.expire_write(op, ctx);
                self.expire_read(op, ctx);
            }
            Timer::Replace(op) => {
                self.write_to_stand_ins(op, ctx);
                self.read_from_stand_ins(op, ctx);
            }
            Timer::Ping(node) => self.on_ping_timeout(node, ctx),
            Timer::Compare => self.start_comparison(ctx),
            Timer::Tombstones => self.drop_tombstones(ctx),
            Timer::SpeculativeRetry(op) => self.retry_speculatively(op, ctx),
        }
    }

    fn is_unfinished(timer: Timer) -> bool {
        match timer {
            Timer::Expire(_) | Timer::Replace(_) | Timer::Ping(_) => true,
            Timer::Compare | Timer::Tombstones | Timer::SpeculativeRetry(_) => false,
        }
    }

    fn is_set_once(timer: Timer) -> bool {
        // A request arrives at most once, and a client's next try is a new operation.
        matches!(timer, Timer::Expire(_))
    }

    fn tidy(&mut self, horizon: &Horizon<'_>) {
        self.erase_irrelevant_state(horizon);
    }

    fn ignores(&self, _: NodeId, Envelope(body): &Envelope, horizon: &Horizon<'_>) -> bool {
        self.ignores_for_good(body, horizon)
    }

    fn asks_in_vain(&self, Envelope(body): &Envelope, horizon: &Horizon<'_>) -> bool {
        self.is_obsolete_request(body, horizon)
    }

    fn stage(&self) -> u64 {
        (self.writes.len() + self.reads.len()) as u64
    }

    fn on_persisted(&mut self, change: StoreChange, ctx: &mut Ctx<'_, Self>) {
        match change {
            StoreChange::Merge(taken) => self.on_versions_persisted(taken, ctx),
            StoreChange::CreateVersion(own_versions) => {
                let op = own_versions.op;
                self.disk.apply(&StoreChange::CreateVersion(own_versions));
                self.send_write(op, ctx);
            }
            StoreChange::KeepHint(hint) => self.on_hint_persisted(hint, ctx),
            StoreChange::DropHint(dropped) => self.on_hint_dropped(dropped, ctx),
            StoreChange::DropTombstone(key, version) => {
                self.on_tombstone_dropped(key, version, ctx)
            }
            StoreChange::Start { .. } => self.disk.apply(&change),
        }
    }

    fn take_details(&mut self) -> Vec<DetailKind> {
        std::mem::take(&mut self.details)
    }

    fn view(&self, _: &Settings) -> NodeView {
        let writes = self.writes.iter().map(|(op, pending)| pending.waiting(op));
        let reads = self
            .reads
            .iter()
            .filter_map(|(op, pending)| pending.waiting(op));
        let keys = || self.disk.held.iter().enumerate();
        let siblings = keys().flat_map(|(key, held)| {
            held.iter()
                .skip(1)
                .map(move |sibling| (KeyId(key as u8), *sibling))
        });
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
            siblings: siblings.collect(),
            hints: hints.collect(),
            // An operation that has enough answers does not wait any more.
            waiting: writes
                .chain(reads)
                .filter(|waiting: &Waiting| waiting.have < waiting.need)
                .collect(),
        }
    }
}

/// Storing and looking up versions, as a copy.
impl Leaderless {
    /// Persists versions. Those from a repair or from anti-entropy are skipped if they are on disk already.
    fn persist_versions(
        &mut self,
        key: KeyId,
        incoming: Siblings,
        waiter: Waiter,
        ctx: &mut Ctx<'_, Self>,
    ) {
        match waiter {
            Waiter::Reader(..) | Waiter::Nobody if has_all(&self.versions(key, ctx), &incoming) => {
                self.acknowledge_to(waiter, key, ctx);
            }
            _ => ctx.persist(StoreChange::Merge(IncomingVersions {
                key,
                incoming,
                waiter,
            })),
        }
    }

    fn on_versions_persisted(
        &mut self,
        IncomingVersions {
            key,
            incoming,
            waiter,
        }: IncomingVersions,
        ctx: &mut Ctx<'_, Self>,
    ) {
        let (node, held) = (self.id, &mut self.disk.held[usize::from(key.0)]);
        for &arrived in &incoming {
            let (Some(version), Some(write)) = (arrived.version, arrived.write) else {
                // An initial value comes back. No write has made it, so there is nothing to record.
                merge_version(held, arrived);
                continue;
            };
            // A duplicate is not recorded. A superseded version is, if it is the write that the sender asked to store.
            let is_duplicate = held.iter().any(|other| other.version == arrived.version);
            let newest = merge_from(held, arrived, waiter);
            if newest || (waiter.write() == Some(write) && !is_duplicate) {
                ctx.note(Kind::Stored {
                    node,
                    key,
                    version,
                    write,
                    newest,
                });
            }
            if newest && held.len() > 1 {
                let others = held.iter().filter(|other| other.version != arrived.version);
                for existing in others.filter_map(|other| other.write) {
                    ctx.note(Kind::Conflict {
                        node,
                        key,
                        there: existing,
                        came: write,
                        kept: Kept::Both,
                    });
                }
            }
        }
        debug_assert!(are_siblings(held), "a copy holds only concurrent versions");
        self.schedule_tombstone_expiry(ctx);
        self.acknowledge_to(waiter, key, ctx);
    }

    /// Tells the replica that waits for these versions that they are on disk.
    fn acknowledge_to(&mut self, waiter: Waiter, key: KeyId, ctx: &mut Ctx<'_, Self>) {
        let subject = |op, write| Subject { op, key, write };
        match waiter {
            Waiter::Writer(coordinator, op, _) if coordinator == self.id => {
                self.count_ack(coordinator, op, ctx);
            }
            Waiter::Writer(coordinator, op, write) => {
                ctx.send(
                    coordinator,
                    Envelope(Body::Stored(subject(op, Some(write)))),
                );
            }
            Waiter::Keeper(keeper, op, write, attempt) => {
                let body = Body::HandedOff(subject(op, Some(write)), attempt);
                ctx.send(keeper, Envelope(body));
            }
            Waiter::Reader(coordinator, op) if coordinator == self.id => {
                self.count_repaired(coordinator, op, key, ctx);
            }
            Waiter::Reader(coordinator, op) => {
                ctx.send(coordinator, Envelope(Body::Repaired(subject(op, None))));
            }
            Waiter::Nobody => {}
        }
    }

    /// What a read finds here. If this replica holds no copy of the key, that includes the hints that it keeps for
    /// the copies.
    fn look_up(&mut self, op: OpId, key: KeyId, ctx: &mut Ctx<'_, Self>) -> Siblings {
        let mut versions = self.versions(key, ctx);
        if !ctx.structure.copies_of(key).any(|copy| copy == self.id) {
            for hinted in self.disk.hints.versions_of(key) {
                merge_version(&mut versions, hinted);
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

/// The limits on how many dots a replica skips. A counter has 16 bits, enough for three of the longest skips.
const SKIP_MIN: i64 = 1_000;
const SKIP_MAX: i64 = 20_000;
/// A replica skips one more dot for each such span on its clock, or 61 a second. So a later restore skips more than an earlier
/// one.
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
        for own_versions in &mut self.own_versions {
            own_versions.skip(skip);
        }
        ctx.persist(StoreChange::Start { skip });
    }

    /// The next dot for a key. It is higher than any of its own dots that the replica knows of.
    fn next_dot(&self, key: KeyId, seen: &Vector) -> Dot {
        let (node, own_index) = (self.id, usize::from(self.id.0));
        let last_created = self.own_versions[usize::from(key.0)].counter;
        let known = self.disk.held[usize::from(key.0)]
            .iter()
            .map(|held| match held.version {
                Some(Version::Dotted { dot, seen }) if dot.node == node => {
                    dot.counter.max(seen.0[own_index])
                }
                Some(Version::Dotted { seen, .. }) => seen.0[own_index],
                _ => 0,
            });
        let last = known.fold(last_created.max(seen.0[own_index]), u16::max);
        Dot {
            node,
            counter: last.saturating_add(1),
        }
    }
}

/// The only partition.
const PARTITION: PartitionId = PartitionId(0);
