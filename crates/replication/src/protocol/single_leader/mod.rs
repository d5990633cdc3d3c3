//! One leader: it takes the writes, orders them in a log, and streams that log to its followers.
//!
//! Guarantees: every replica's log is a prefix of its leader's, except for entries that a failover discards. With
//! `ack: quorum` and promotion by majority, an acknowledged write survives any failover, since a new leader has the
//! longest log of a majority. That holds as long as no disk is lost or restored. With other rules, a write survives
//! only if its acknowledgement waited for enough replicas.
//!
//! Partitions are independent: each is one replicated log with a leader of its own. For one leader of all, see
//! `elections/shared_leader.rs`.
//!
//! Promotion by `majority`: each replica of a majority promises a new epoch, on its disk. From then on it refuses
//! lower epochs. The best log among them leads: see `elections/election.rs`.
//!
//! Promotion by `reachable`: a failover manager chooses without a majority, and may lose what a majority had. See
//! `elections/manager.rs`. A change of leader can also be ordered: see `elections/handover.rs`.
//!
//! A write can carry an idempotency key. If the leader's log has an entry with the same key, the leader appends
//! nothing, and answers once that entry meets the ack rule. Keys stay with their entries, on disks and in snapshots.
//! So if a failover discards an entry, or a restored disk lacks it, the write is appended again.
//!
//! A replica that hears of a higher epoch follows it. But an old leader that hears nothing goes on saying "done",
//! unless a lease stops it, or it steps down by itself: see `elections/lease.rs` and `elections/silence.rs`. For one that
//! hears and goes on for a while, see `elections/demotion.rs`.

use std::collections::VecDeque;

use smallvec::SmallVec;

use crate::primitives::ids::{Held, NodeId, OpId, PartitionId, Position, Value, WriteId};
use crate::primitives::ordered::Ordered;
use crate::primitives::shared::Shared;
use crate::primitives::time::LocalTime;
use crate::protocol::{Ctx, Horizon, KnownLeader, Lag, Replica, Reply, Request, TimerSeen};
use crate::scenario::{Ack, Promotion, ReplacedLeader, Settings, Structure};
use crate::trace::{Action, DetailKind, Kind};
use crate::view::{EntryView, LogView, NodeView, Role, TimerKind, Waiting};

mod disk;
mod elections;
mod invariants;
mod log;
mod reads;
mod recovery;
mod replication;
mod state_reduction;
#[cfg(test)]
mod tests;
pub(crate) mod total_order;
mod wire;

use disk::{DiskLog, WhatChanged};
pub use disk::{LogChange, Logs};
pub(crate) use elections::election::{vote_wait_max_us, vote_wait_us};
use elections::lease::Lease;
use elections::manager::Watch;
pub(crate) use elections::witness::is_quorum;
use log::{Entry, Row};
use reads::Read;
use replication::in_sync::{Agreed, InSync};
pub(crate) use replication::turns::skip_after_us;
use wire::Body;
pub use wire::Envelope;

/// A replica of a single-leader system, or its failover manager.
#[derive(Clone, Debug, PartialEq)]
pub struct SingleLeader {
    id: NodeId,
    part: Part,
}

/// What it does in each partition.
#[derive(Clone, Debug, PartialEq)]
enum Part {
    Replica(Vec<Group>),
    Manager(Vec<Watch>),
}

/// A replica's part in one partition's log.
#[derive(Clone, Debug, PartialEq)]
struct Group {
    id: NodeId,
    partition: PartitionId,
    role: Role,
    /// The highest epoch that it has heard of; lower ones are refused.
    epoch: u32,
    /// The highest epoch on its disk.
    epoch_on_disk: u32,
    /// The epoch that it restarted with. It can't know whether it has already led that epoch.
    epoch_at_restart: u32,
    /// The leader of its epoch, once known.
    leader: Option<NodeId>,
    log: Shared<Entry>,
    /// How many of the first entries it no longer sends. Followers that need them get a snapshot.
    trimmed: u32,
    /// How many entries are on disk.
    persisted: u32,
    /// How many entries have been on disk for long enough to be shown.
    ready: u32,
    /// How many entries are known to be on a majority.
    committed: u32,
    /// How many entries reads show.
    applied: u32,
    /// What reads show, by key.
    shown: Vec<Held>,
    /// How many entries it has evaluated. A leader evaluates all, a follower at least those that it shows.
    evaluated: u32,
    /// The values after those entries, by key.
    tip: Vec<Value>,
    /// Reads that wait for an entry that it does not show yet.
    parked: Vec<Read>,
    follower: Following,
    candidate: Candidacy,
    leading: Leading,
    /// How often it has told somebody of a higher epoch.
    refusals: u32,
    /// The latest in-sync set that is on its disk.
    in_sync: InSync,
    /// Whether an option needs to know when it last heard from others. A search forgets that otherwise.
    minds_silence: bool,
}

/// What only matters to a follower.
#[derive(Clone, Debug, Default, PartialEq)]
struct Following {
    /// How many of its entries are known to match the leader's log.
    verified: u32,
    /// Whether it has just started and must tell the leader where its log ends, and when it last did so.
    catching_up: bool,
    asked_at: Option<LocalTime>,
    /// Whether its group has admitted it since it restarted.
    membership: recovery::rejoin::Membership,
    /// What it last acknowledged, and how often.
    acked: u32,
    ack_repeats: u32,
    /// How many entries it last told the leader that it has in memory, and that it shows.
    reported: (u32, u32),
    /// Whether it can't apply what it was sent.
    stopped: bool,
    /// Whether it has noticed that it is among those that have stopped applying, and whether its disk says so.
    stalled: bool,
    stalled_on_disk: bool,
    /// The epoch in which it could not renew its lock, until a manager asks how far it is. Otherwise 0.
    lost_lock_in: u32,
    /// Whether a manager had made it the leader of the epoch that it restarted with.
    was_appointed: bool,
    /// While it shuts down for a planned change of leader: its successor, and the epoch that it led.
    successor: Option<(NodeId, u32)>,
    /// When it last heard from the leader; `None` until it has, since it started.
    heard: Option<LocalTime>,
    /// The last leader that it knew.
    last_leader: Option<NodeId>,
    /// The available entries that it does not show yet: up to which index, and since when it knows of them.
    news: VecDeque<(u32, LocalTime)>,
}

/// What only matters in an election.
#[derive(Clone, Debug, Default, PartialEq)]
struct Candidacy {
    /// How often it has waited for a leader: the address of its random wait.
    round: u32,
    /// Pre-vote: who misses the leader in this round, as bits. 0 unless it has asked.
    missing: u16,
    /// Who has promised, and how far their logs go.
    votes: Ordered<NodeId, Position>,
    /// The latest in-sync set that one of them keeps.
    in_sync: InSync,
    /// Raft's election: whether it has heard of its epoch, and has given nobody its vote for it.
    has_vote_left: bool,
    /// The candidate that it has just refused.
    refused: Option<NodeId>,
}

/// What only matters to a leader.
#[derive(Clone, Debug, Default, PartialEq)]
struct Leading {
    /// By replica; its own is unused.
    progress: Vec<Progress>,
    /// Writes whose clients wait, oldest first.
    pending: VecDeque<Pending>,
    /// Writes that wait for the lock on their key, oldest first.
    blocked: Vec<Row>,
    /// The length of its log at its promotion, while it has not applied that much. Otherwise 0.
    backlog: u32,
    /// Semi-sync with a timeout for each write: how many entries have waited for long enough.
    timed_out: u32,
    /// Since when it has watched whether a majority answers.
    counts_since: Option<LocalTime>,
    /// Its lock, if the managers keep one.
    lock: Option<Box<elections::lock::Lock>>,
    /// Until when it has not noticed that it was paused.
    waking_until: Option<LocalTime>,
    /// When the latest heartbeat that the witness has answered was sent.
    witnessed: Option<LocalTime>,
    /// If it waits only briefly for members: how far its uncommitted entries have come.
    turns: Option<Box<replication::turns::Turns>>,
    /// How many members a commit waits for, or 0 if any majority is enough.
    awaited: u8,
    /// How many entries meet the ack rule. Entries from before its promotion count too.
    acked: u32,
    /// Semi-sync: whether it no longer waits for followers.
    fallen_back: bool,
    /// Whether its disk says that it leads.
    on_disk: bool,
    /// Standbys and the in-sync set: since when it has watched which followers are connected.
    watching_since: Option<LocalTime>,
    agreed: Agreed,
    /// Heartbeats so far: regular ones, those sent for reads, and all.
    beats: u32,
    beats_for_reads: u32,
    rounds: u32,
    /// Whether it may serve, as far as leases go.
    lease: Lease,
    /// Reads that can't be answered yet.
    reads: Vec<Read>,
    /// The replica that it hands over to, and since when it has refused writes for that.
    hands_over: Option<(NodeId, LocalTime)>,
    /// When it first heard of a newer epoch, while it waits to be demoted.
    replaced_since: Option<LocalTime>,
}

impl Leading {
    /// A new leader whose log ends at `last`. It does not know yet what its followers have. A standby counts as
    /// connected once it has answered.
    fn of(last: Position, structure: &Structure, settings: &Settings) -> Self {
        let follower = Progress {
            next: last.index + 1,
            probing: true,
            connected: !matches!(settings.ack, Ack::Standbys { .. }),
            ..Progress::default()
        };
        Leading {
            progress: vec![follower; usize::from(structure.nodes)],
            acked: last.index,
            ..Leading::default()
        }
    }
}

/// What the leader knows of a follower.
#[derive(Clone, Debug, Default, PartialEq)]
struct Progress {
    /// How many entries the follower has on disk.
    matched: u32,
    /// How many entries the follower has in memory, and how many it shows.
    received: u32,
    applied: u32,
    /// The next index to send.
    next: u32,
    /// Whether it still looks for the place where the logs diverge. Then it sends one message at a time.
    probing: bool,
    /// While probing, whether that message was sent and not answered yet.
    out: bool,
    /// How often it has sent something again.
    attempt: u32,
    /// When it last sent a snapshot that was not answered yet.
    snapshot_at: Option<LocalTime>,
    /// When it last heard from the follower, and whether it considers the follower connected.
    heard: LocalTime,
    connected: bool,
    /// When a manager last confirmed that the silent follower runs.
    vouched: Option<LocalTime>,
    /// The latest heartbeat that the follower answered: which, and when it was sent.
    answered_round: u32,
    answered: Option<LocalTime>,
}

#[derive(Clone, Debug, PartialEq)]
struct Pending {
    op: OpId,
    write: WriteId,
    index: u32,
    since: LocalTime,
}

/// What a replica or manager sets timers for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    /// The leader says that it is alive.
    Heartbeat(PartitionId),
    /// The replica has not heard from a leader for too long, or the leader from a majority.
    Election(PartitionId),
    /// A follower has not acknowledged what was sent.
    Resend(PartitionId, NodeId),
    /// Semi-sync: the oldest waiting write has waited for too long.
    FallBack(PartitionId),
    /// An entry has waited for long enough for a silent member.
    Skip(PartitionId),
    /// An entry can be shown.
    Apply(PartitionId, u32),
    /// The leader's lease runs out, or its predecessor's has.
    Lease(PartitionId),
    /// A read has waited for long enough for what its session token names.
    Parked(PartitionId, OpId),
    /// The manager has not heard from the leader for too long. Or a replica has taken over the first partition, and checks
    /// whether this one's leader is silent too.
    Silence(PartitionId),
    /// The manager has waited for long enough for replicas to say how far they are, or the winner of an election for
    /// their entries. Or a leader that hands over has shut down.
    Choose(PartitionId),
}

impl Replica for SingleLeader {
    type Message = Envelope;
    type Timer = Timer;
    type Disk = Logs;

    const IS_BUILT_IN: bool = true;

    fn new(id: NodeId, structure: &Structure) -> Self {
        let partitions = (0..structure.partitions).map(PartitionId);
        let part = if structure.is_manager(id) {
            Part::Manager(
                partitions
                    .map(|p| Watch::new(id, p, 1, InSync::all(structure)))
                    .collect(),
            )
        } else {
            Part::Replica(partitions.map(|p| Group::new(id, p, structure)).collect())
        };
        SingleLeader { id, part }
    }

    fn recover(id: NodeId, structure: &Structure, settings: &Settings, disk: &Logs) -> Self {
        let logs = (0..structure.partitions).map(PartitionId).zip(&disk.logs);
        let part = if structure.is_manager(id) {
            Part::Manager(
                logs.map(|(p, disk)| Watch::recover(id, p, structure, disk))
                    .collect(),
            )
        } else {
            Part::Replica(
                logs.map(|(p, disk)| Group::recover(id, p, structure, settings, disk))
                    .collect(),
            )
        };
        SingleLeader { id, part }
    }

    fn on_start(&mut self, ctx: &mut Ctx<'_, Self>) {
        match &mut self.part {
            Part::Replica(groups) => groups.iter_mut().for_each(|group| group.start(ctx)),
            Part::Manager(watches) => watches.iter_mut().for_each(|watch| watch.wait(ctx)),
        }
    }

    fn on_message(&mut self, from: NodeId, envelope: Envelope, ctx: &mut Ctx<'_, Self>) {
        let at = usize::from(envelope.partition.0);
        match &mut self.part {
            Part::Replica(groups) => groups[at].on_message(from, envelope, ctx),
            Part::Manager(watches) => watches[at].on_message(from, envelope, ctx),
        }
    }

    fn on_request(&mut self, request: Request, ctx: &mut Ctx<'_, Self>) {
        match request {
            Request::Do {
                op,
                action,
                partition,
                by_leader,
                terms,
            } => {
                let at = usize::from(partition.0);
                match (&mut self.part, action) {
                    (Part::Replica(groups), Action::Write { write, key, change }) => {
                        let row = Row {
                            key,
                            change,
                            value: Value::Absent,
                            evaluated: true,
                            write,
                            op,
                            idempotency_key: terms.idempotency_key,
                        };
                        groups[at].write(row, ctx)
                    }
                    (Part::Replica(groups), Action::Read { keys }) => {
                        let read = Read::new(op, keys, by_leader, terms.token);
                        groups[at].read(read, ctx)
                    }
                    (Part::Manager(watches), _) => {
                        let leader = watches[at].known_leader();
                        ctx.reply(
                            op.client,
                            Reply::NotLeader {
                                op,
                                partition,
                                leader,
                            },
                        )
                    }
                }
            }
            Request::Ask { client, number } => {
                let (leaders, lags): (SmallVec<KnownLeader, 2>, SmallVec<Lag, 2>) = match &self.part
                {
                    Part::Replica(groups) => groups
                        .iter()
                        .map(|group| (group.known_leader(), group.lag(ctx)))
                        .unzip(),
                    Part::Manager(watches) => watches
                        .iter()
                        .map(|watch| (watch.known_leader(), Lag::default()))
                        .unzip(),
                };
                ctx.reply(
                    client,
                    Reply::Told {
                        number,
                        leaders,
                        lags,
                    },
                );
            }
        }
    }

    fn on_order(&mut self, to: NodeId, forced: bool, ctx: &mut Ctx<'_, Self>) {
        let elects = ctx.structure.promotion == Promotion::Majority;
        match &mut self.part {
            Part::Replica(groups) if !forced => {
                groups.iter_mut().for_each(|group| group.hand_over(to, ctx));
            }
            Part::Replica(groups) if elects => {
                for group in groups {
                    group.force_rejoin();
                    if to == self.id {
                        group.start_ordered_election(ctx);
                    }
                }
            }
            // If there are several managers, one is enough.
            Part::Manager(watches) if forced && ctx.structure.manager() == Some(self.id) => {
                watches
                    .iter_mut()
                    .for_each(|watch| watch.force_promotion(to, ctx));
            }
            _ => {}
        }
    }

    fn on_settings(&mut self, ctx: &mut Ctx<'_, Self>) {
        match &mut self.part {
            Part::Replica(groups) => groups
                .iter_mut()
                .for_each(|group| group.resume_applying(ctx)),
            Part::Manager(watches) => watches
                .iter_mut()
                .filter(|watch| watch.is_idle)
                .for_each(|watch| watch.wait(ctx)),
        }
    }

    fn on_connection(&mut self, node: NodeId, is_open: bool, ctx: &mut Ctx<'_, Self>) {
        if is_open {
            return;
        }
        match &mut self.part {
            Part::Replica(groups) => groups
                .iter_mut()
                .for_each(|group| group.on_closed(node, ctx)),
            Part::Manager(watches) => watches
                .iter_mut()
                .for_each(|watch| watch.on_closed(node, ctx)),
        }
    }

    fn on_seen_following(&mut self, node: NodeId, partition: PartitionId) {
        if let Part::Manager(watches) = &mut self.part {
            watches[usize::from(partition.0)].forget_leader(node);
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Ctx<'_, Self>) {
        let (Timer::Heartbeat(p)
        | Timer::Election(p)
        | Timer::Resend(p, _)
        | Timer::FallBack(p)
        | Timer::Skip(p)
        | Timer::Apply(p, _)
        | Timer::Lease(p)
        | Timer::Parked(p, _)
        | Timer::Silence(p)
        | Timer::Choose(p)) = timer;
        let at = usize::from(p.0);
        match &mut self.part {
            Part::Replica(groups) => {
                let leads = groups[0].role == Role::Leader || groups[at].role == Role::Leader;
                if timer == Timer::Election(p) && !leads && groups[at].inherits_leader(ctx) {
                    groups[at].wait_for_leader(ctx);
                } else {
                    groups[at].on_timer(timer, ctx);
                }
            }
            Part::Manager(watches) => watches[at].on_timer(timer, ctx),
        }
    }

    fn is_unfinished(timer: Timer) -> bool {
        match timer {
            Timer::Resend(..) | Timer::FallBack(_) | Timer::Apply(..) => true,
            Timer::Parked(..) | Timer::Choose(_) | Timer::Skip(_) => true,
            Timer::Heartbeat(_) | Timer::Election(_) | Timer::Lease(_) | Timer::Silence(_) => false,
        }
    }

    fn applying(timer: Timer) -> Option<(PartitionId, u32)> {
        match timer {
            Timer::Apply(partition, index) => Some((partition, index)),
            _ => None,
        }
    }

    fn deadline(&self, timer: Timer, seen: TimerSeen<'_>) -> Option<(TimerKind, LocalTime)> {
        let group = |partition: PartitionId| self.groups().get(usize::from(partition.0));
        let kind = match timer {
            Timer::Election(partition) if group(partition)?.role == Role::Leader => {
                // An answer puts this off, although the timer is set again only with the next heartbeat.
                let at = group(partition)?.steps_down_at(seen.now, seen.structure, seen.settings);
                return Some((TimerKind::StepDown, at?.max(seen.due)));
            }
            Timer::Election(_) | Timer::Silence(_) => TimerKind::Silence(None),
            Timer::FallBack(_) => TimerKind::FallBack,
            Timer::Lease(_) => TimerKind::Lease,
            _ => return None,
        };
        Some((kind, seen.due))
    }

    fn take_details(&mut self) -> Vec<DetailKind> {
        match &mut self.part {
            Part::Replica(groups) => groups.iter_mut().filter_map(Group::take_refusal).collect(),
            Part::Manager(_) => Vec::new(),
        }
    }

    fn assert_invariants(&self) {
        self.groups().iter().for_each(Group::assert_invariants);
    }

    fn tidy(&mut self, horizon: &Horizon<'_>) {
        self.tidy_up(horizon);
    }

    fn ignores(&self, from: NodeId, envelope: &Envelope, horizon: &Horizon<'_>) -> bool {
        self.ignores_for_good(from, envelope, horizon)
    }

    fn minds_clock(horizon: &Horizon<'_>) -> bool {
        state_reduction::minds_clock(horizon)
    }

    fn stage(&self) -> u64 {
        self.stage_of_all()
    }

    fn on_persisted(&mut self, change: LogChange, ctx: &mut Ctx<'_, Self>) {
        let at = usize::from(change.partition.0);
        match &mut self.part {
            Part::Replica(groups) => groups[at].on_persisted(change.what, ctx),
            Part::Manager(watches) => watches[at].on_persisted(change.what, ctx),
        }
    }

    fn view(&self, settings: &Settings) -> NodeView {
        let view = NodeView {
            id: self.id,
            up: true,
            paused: false,
            skew_us: 0,
            role: Role::Manager,
            logs: Vec::new(),
            held: Vec::new(),
            siblings: Vec::new(),
            hints: Vec::new(),
            waiting: Vec::new(),
        };
        let Part::Replica(groups) = &self.part else {
            return view;
        };
        let Some(first) = groups.first() else {
            return view;
        };
        // A key is written in one partition: the others show nothing for it.
        let shown = |key: usize| {
            let mut of_key = groups.iter().map(|group| group.shown[key]);
            of_key
                .find(|held| held.version.is_some())
                .unwrap_or_default()
        };
        let waiting = groups.iter().flat_map(|group| group.waiting(settings));
        NodeView {
            role: first.role,
            logs: groups.iter().map(Group::view).collect(),
            held: (0..first.shown.len()).map(shown).collect(),
            waiting: waiting.collect(),
            ..view
        }
    }
}

type GroupCtx<'a, 'b> = &'a mut Ctx<'b, SingleLeader>;

/// Whether a leader that was replaced goes on. If a majority elects leaders, it always steps down.
fn replaced_goes_on(structure: &Structure, settings: &Settings) -> bool {
    structure.promotion == Promotion::Reachable
        && settings.replaced_leader == ReplacedLeader::GoesOn
}

/// How a group starts, handles events and changes epochs.
impl Group {
    fn new(id: NodeId, partition: PartitionId, structure: &Structure) -> Self {
        let keys = usize::from(structure.keys);
        let first = NodeId(0);
        let mut group = Group {
            id,
            partition,
            role: Role::Follower,
            epoch: 1,
            epoch_on_disk: 1,
            epoch_at_restart: 0,
            leader: Some(first),
            log: Shared::default(),
            trimmed: 0,
            persisted: 0,
            ready: 0,
            committed: 0,
            applied: 0,
            shown: vec![Held::default(); keys],
            evaluated: 0,
            tip: vec![Value::Absent; keys],
            parked: Vec::new(),
            follower: Following::default(),
            candidate: Candidacy::default(),
            leading: Leading::default(),
            refusals: 0,
            in_sync: InSync::all(structure),
            minds_silence: false,
        };
        if id == first {
            group.role = Role::Leader;
            group.leading.agreed = Agreed::of(group.in_sync, true);
            group.leading.progress = vec![
                Progress {
                    next: 1,
                    connected: true,
                    ..Progress::default()
                };
                usize::from(structure.nodes)
            ];
        }
        group
    }

    fn recover(
        id: NodeId,
        partition: PartitionId,
        structure: &Structure,
        settings: &Settings,
        disk: &DiskLog,
    ) -> Self {
        let length = disk.entries.len() as u32;
        let last_epoch = disk.entries.last().map_or(0, |entry| entry.position.epoch);
        let epoch = disk.epoch.max(last_epoch);
        let mut group = Group {
            role: Role::Follower,
            epoch,
            epoch_on_disk: epoch,
            epoch_at_restart: epoch,
            leader: None,
            log: disk.entries.clone(),
            persisted: length,
            ready: length,
            committed: disk.applied.min(length),
            in_sync: disk.in_sync,
            leading: Leading::default(),
            follower: Following {
                catching_up: true,
                was_appointed: disk.appointed_in == epoch || (epoch, id) == (1, NodeId(0)),
                ..Following::default()
            },
            ..Group::new(id, partition, structure)
        };
        group.recompute_tip(length);
        if disk.leads && replaced_goes_on(structure, settings) {
            group.role = Role::Leader;
            group.leader = Some(id);
            group.leading = Leading {
                on_disk: true,
                agreed: Agreed::alone(id, disk.in_sync),
                lease: Lease::after_restart(epoch, settings),
                ..Leading::of(group.last(), structure, settings)
            };
        }
        let shown = group.limit(settings).min(group.evaluated);
        group.follower.stalled_on_disk = disk.stalled_at.is_some();
        group.show(shown.min(disk.stalled_at.unwrap_or(u32::MAX)));
        group
    }

    fn start(&mut self, ctx: GroupCtx<'_, '_>) {
        self.minds_silence = ctx.settings.options.minds_silence();
        if self.role == Role::Leader {
            let (node, partition, epoch) = (self.id, self.partition, self.epoch);
            ctx.note(Kind::Promoted {
                node,
                partition,
                epoch,
                last: self.last(),
            });
            self.leading.progress.iter_mut().for_each(|progress| {
                progress.heard = ctx.now;
            });
            self.tick_heartbeat(ctx);
        } else if self.starts_as_leader(ctx) {
            self.observe_epoch(self.epoch + 1, ctx);
            return self.lead(self.in_sync, ctx);
        } else {
            self.watch_leader(ctx);
            // It may have stopped before it had evaluated all statements.
            self.apply(ctx);
        }
        if self.epoch_at_restart > 0 {
            self.go_offline(ctx);
            self.announce_restart(ctx);
        }
    }

    fn on_message(&mut self, from: NodeId, envelope: Envelope, ctx: GroupCtx<'_, '_>) {
        let Envelope { epoch, body, .. } = envelope;
        if self.follower.membership != recovery::rejoin::Membership::Online {
            self.try_to_rejoin(from, epoch, &body, ctx);
            if self.is_offline(ctx) {
                return;
            }
        }
        if matches!(
            body,
            Body::VoteRequest {
                is_ordered: false,
                ..
            }
        ) && self.sticks_to_leader(ctx)
        {
            return;
        }
        // Fencing: a message from an older epoch may come from a leader that was replaced.
        if !body.is_of_any_epoch() {
            if epoch < self.epoch {
                return self.refuse(from, body, ctx);
            }
            if epoch > self.epoch
                && (self.ignores_newer_epochs(ctx.structure, ctx.settings)
                    || self.awaits_demotion(ctx)
                    || self.check_waking(ctx))
            {
                return;
            }
        }
        let to_this_leader = self.role == Role::Leader && epoch == self.epoch;
        match body {
            Body::Append {
                previous,
                entries,
                committed,
                ..
            } => {
                if self.follow(from, epoch, ctx) {
                    self.append_from_leader(previous, &entries, committed, ctx);
                }
            }
            Body::Heartbeat {
                pulse,
                committed,
                newest,
                answer,
                in_sync,
                ..
            } => {
                if self.follow(from, epoch, ctx) {
                    self.heartbeat(committed, newest, answer.then_some(pulse), in_sync, ctx);
                }
            }
            Body::Ack { upto, .. } if to_this_leader => self.count_ack(from, upto, ctx),
            Body::Snapshot {
                entries, committed, ..
            } => {
                if self.follow(from, epoch, ctx) {
                    self.install(entries, committed, ctx);
                }
            }
            Body::Reject {
                try_after, asks, ..
            } if to_this_leader => self.on_append_rejected(from, try_after, asks, ctx),
            Body::Alive(pulse, kept) if to_this_leader => {
                if ctx.structure.is_manager(from) {
                    self.renew_lock(from, pulse, ctx);
                    self.count_witness(pulse, ctx);
                } else {
                    self.count_answer(from, pulse, ctx);
                }
                // That answer may have completed a handover. Then the in-sync set is the next leader's.
                if self.role == Role::Leader {
                    self.count_kept(from, kept, ctx);
                }
            }
            Body::AskReadIndex(op) if to_this_leader => self.confirm_for(from, op, ctx),
            Body::ReadIndex(op, upto) => self.take_read_index(op, upto, ctx),
            Body::PreVoteRequest { round, last } => self.pre_vote(from, round, last, ctx),
            Body::PreVote { round } => self.count_pre_vote(from, round, ctx),
            Body::VoteRequest { last, .. } => self.promise(from, epoch, last, ctx),
            Body::Vote { last, in_sync } => self.count_vote(from, epoch, (last, in_sync), ctx),
            Body::Appoint(in_sync) => self.accept_appointment(epoch, in_sync, ctx),
            Body::HandOver(_) => self.start_ordered_election(ctx),
            Body::Deposed { .. } => self.observe_epoch(epoch, ctx),
            Body::Session { of, number } => self.on_session(from, of, number, ctx),
            Body::Inspect { .. } if self.is_loyal(ctx) => {}
            Body::Inspect { round } => {
                self.follower.lost_lock_in = 0;
                self.report_log_position(from, round, ctx);
            }
            Body::Rest { previous, entries } if epoch == self.epoch => {
                self.take_rest(from, previous, &entries, ctx)
            }
            Body::Inspected { last, .. } if epoch == self.epoch => {
                self.consider_withdrawing(from, last)
            }
            Body::Inspected { .. } | Body::Rest { .. } | Body::Has { .. } => {}
            Body::Ack { .. } | Body::Reject { .. } | Body::Alive(..) | Body::AskReadIndex(_) => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: GroupCtx<'_, '_>) {
        match timer {
            Timer::Heartbeat(_) => self.tick_heartbeat(ctx),
            Timer::Resend(_, follower) => self.resend(follower, ctx),
            Timer::Apply(_, index) => self.ready_up_to(index, ctx),
            Timer::Election(_) => self.on_silence(ctx),
            Timer::FallBack(_) => self.consider_falling_back(ctx),
            Timer::Lease(_) | Timer::Skip(_) => self.settle(ctx),
            Timer::Parked(_, op) => self.give_up_on(op, ctx),
            Timer::Choose(_) if self.role == Role::Candidate => self.end_election(ctx),
            Timer::Choose(_) => self.name_successor(ctx),
            Timer::Silence(_) => self.claim_partition(ctx),
        }
    }

    fn on_persisted(&mut self, what: WhatChanged, ctx: GroupCtx<'_, '_>) {
        match what {
            WhatChanged::Append(entries) => self.on_entries_persisted(&entries, ctx),
            WhatChanged::Snapshot { entries, there } => {
                self.on_entries_persisted(&entries[there as usize..], ctx)
            }
            WhatChanged::Promise { epoch, to } => {
                self.epoch_on_disk = self.epoch_on_disk.max(epoch);
                self.on_promise_persisted(epoch, to, ctx);
            }
            WhatChanged::Epoch(epoch) => self.epoch_on_disk = self.epoch_on_disk.max(epoch),
            WhatChanged::InSync { asked, by } => {
                self.in_sync = self.in_sync.max(asked);
                match by {
                    Some((leader, pulse)) => {
                        self.send(leader, Body::Alive(pulse, self.in_sync), ctx)
                    }
                    None if self.role == Role::Leader => self.count_kept(self.id, asked, ctx),
                    None => {}
                }
            }
            WhatChanged::Applied(_) | WhatChanged::StalledAt(_) | WhatChanged::Evaluated(_) => {}
            WhatChanged::Truncate(_) | WhatChanged::Leads(_) | WhatChanged::Appointed(_) => {}
        }
    }

    /// Tells the sender of a message from an older epoch that there is a newer one.
    fn refuse(&mut self, from: NodeId, body: Body, ctx: GroupCtx<'_, '_>) {
        if body.wants_a_follower() {
            self.refusals += 1;
            let count = self.refusals;
            self.send(from, Body::Deposed { count }, ctx);
        }
    }

    /// Adopts a higher epoch (a term, in Raft). It goes to the disk, so that a restart does not let an old leader back in.
    fn observe_epoch(&mut self, epoch: u32, ctx: GroupCtx<'_, '_>) {
        if epoch <= self.epoch {
            return;
        }
        self.epoch = epoch;
        self.candidate.votes.clear();
        self.candidate.has_vote_left = ctx.settings.options.raft_election;
        ctx.persist(self.change(WhatChanged::Epoch(epoch)));
        if self.role == Role::Leader {
            self.step_down(ctx);
        }
        self.reset_leader(None);
    }

    /// Whether it goes on leading, even if somebody else has been promoted in the meantime.
    fn ignores_newer_epochs(&self, structure: &Structure, settings: &Settings) -> bool {
        self.role == Role::Leader && replaced_goes_on(structure, settings)
    }

    /// Stops leading. Writers get no more answers from it, since only the new leader knows whether their writes
    /// survive.
    fn step_down(&mut self, ctx: GroupCtx<'_, '_>) {
        if self.leading.on_disk {
            ctx.persist(self.change(WhatChanged::Leads(false)));
        }
        if ctx.settings.options.refuses_waiting_reads {
            for read in self.leading.reads.iter().filter(|read| read.by_leader) {
                self.not_leader(read.op, self.nobody_known(), ctx);
            }
        }
        let has_backlog = std::mem::take(&mut self.leading).backlog > 0;
        self.parked.retain(|read| !read.by_leader);
        self.role = Role::Follower;
        let (node, partition, epoch) = (self.id, self.partition, self.epoch);
        ctx.note(Kind::SteppedDown {
            node,
            partition,
            epoch,
        });
        ctx.cancel_timer(Timer::Heartbeat(partition));
        ctx.cancel_timer(Timer::FallBack(partition));
        ctx.cancel_timer(Timer::Lease(partition));
        for follower in ctx.structure.replicas() {
            ctx.cancel_timer(Timer::Resend(partition, follower));
        }
        if has_backlog {
            // What it has appended as a leader has no timer yet.
            self.apply_later(ctx);
        }
        self.wait_for_leader(ctx);
    }

    /// A message comes from a leader whose epoch is not lower than this replica's. Returns whether to accept it.
    fn follow(&mut self, leader: NodeId, epoch: u32, ctx: GroupCtx<'_, '_>) -> bool {
        debug_assert!(
            epoch >= self.epoch,
            "it follows no leader of an older epoch"
        );
        if epoch == self.epoch && self.role == Role::Leader {
            // Two replicas can lead one epoch only if a disk was lost or restored. The one with the lower number
            // stays leader.
            if self.id < leader {
                return false;
            }
            self.step_down(ctx);
        }
        self.observe_epoch(epoch, ctx);
        if self.leader != Some(leader) {
            self.reset_leader(Some(leader));
        }
        self.role = Role::Follower;
        self.watch_leader(ctx);
        true
    }

    /// Follows another leader. What it knew about its log compared with the old leader's no longer counts.
    fn reset_leader(&mut self, leader: Option<NodeId>) {
        self.role = Role::Follower;
        self.follower.last_leader = self.leader.or(self.follower.last_leader);
        self.leader = leader;
        self.follower.verified = 0;
        self.follower.reported = (0, 0);
        self.follower.news.clear();
    }

    fn known_leader(&self) -> KnownLeader {
        KnownLeader {
            epoch: self.epoch,
            node: self.leader,
        }
    }

    fn not_leader(&self, op: OpId, leader: KnownLeader, ctx: GroupCtx<'_, '_>) {
        let partition = self.partition;
        let reply = Reply::NotLeader {
            op,
            partition,
            leader,
        };
        ctx.reply(op.client, reply);
    }

    fn send(&self, to: NodeId, body: Body, ctx: GroupCtx<'_, '_>) {
        ctx.send(
            to,
            Envelope {
                partition: self.partition,
                epoch: self.epoch,
                body,
            },
        );
    }

    fn change(&self, what: WhatChanged) -> LogChange {
        LogChange {
            partition: self.partition,
            what,
        }
    }

    fn view(&self) -> LogView {
        let tail = self.log.iter().rev().take(LogView::TAIL).rev();
        LogView {
            partition: self.partition,
            role: self.role,
            epoch: self.epoch,
            tail: tail
                .map(|entry| EntryView {
                    position: entry.position,
                    write: entry.write(),
                })
                .collect(),
            length: self.length(),
            persisted: self.persisted,
            applied: self.applied,
            committed: self.committed,
            fallen_back: self.leading.fallen_back,
            serving: self.role == Role::Leader && self.leading.lease.is_held(),
            trimmed: self.trimmed,
            stopped: self.follower.stopped || self.follower.stalled,
        }
    }

    fn waiting(&self, settings: &Settings) -> Vec<Waiting> {
        let writes = self.leading.pending.iter().map(|pending| Waiting {
            op: pending.op,
            write: Some(pending.write),
            have: self.have(pending.index, settings),
            need: self.need(settings).max(self.leading.awaited),
        });
        let reads = self.leading.reads.iter().map(|read| Waiting {
            op: read.op,
            write: None,
            have: self.confirmed_by(read),
            need: (self.leading.progress.len() / 2 + 1) as u8,
        });
        let blocked = self.leading.blocked.iter().map(|row| Waiting {
            op: row.op,
            write: Some(row.write),
            have: 0,
            need: self.need(settings),
        });
        writes.chain(blocked).chain(reads).collect()
    }
}
