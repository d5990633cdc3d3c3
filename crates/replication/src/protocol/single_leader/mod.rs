//! Single-leader replication: the leader orders writes in a log, and streams that log to its followers.
//!
//! This file only dispatches each event to the state machine of its partition: a `Group` on a replica (`group.rs`), a `Manager`
//! on a failover manager.
//!
//! Guarantees: every replica's log is a prefix of its leader's, except for entries that a failover discards. With
//! `ack: quorum` and promotion by majority, an acknowledged write survives any failover, since a new leader has the
//! longest log of a majority. That holds as long as no disk is lost or restored. With other rules, a write survives
//! only if its acknowledgement waited for enough replicas.
//!
//! Partitions are independent: each is one replicated log with a leader of its own. For one leader of all, see
//! `elections/shared_leader.rs`.
//!
//! Promotion by `majority`: each replica of a majority persists a vote for a new epoch (Raft's term), and from then on rejects
//! lower epochs. The most up-to-date log among them leads: see `elections/election.rs`.
//!
//! Promotion by `reachable`: a failover manager chooses without a majority, and may lose what a majority had. See
//! `elections/manager.rs`. For a planned switchover, see `elections/handover.rs`.
//!
//! A write can carry an idempotency key. If the leader's log has an entry with the same key, the leader appends
//! nothing, and answers once that entry meets the ack rule. Keys stay with their entries, on disks and in snapshots.
//! So if a failover discards an entry, or a restored disk lacks it, the write is appended again.
//!
//! A replica that learns of a higher epoch follows it. But an isolated old leader keeps acknowledging writes, unless a lease
//! stops it or it steps down by itself: see `elections/lease.rs` and `elections/failure_detection.rs`. For one that is demoted
//! with a delay, see `elections/demotion.rs`.

use smallvec::SmallVec;

use crate::primitives::ids::{NodeId, OpId, PartitionId, Value};
use crate::primitives::time::LocalTime;
use crate::protocol::{Ctx, Horizon, KnownLeader, Lag, PendingTimer, Replica, Reply, Request};
use crate::scenario::{Promotion, Settings, Structure};
use crate::trace::{Action, DetailKind};
use crate::view::{NodeView, Role, TimerKind};

mod disk;
mod elections;
mod group;
mod in_sync_set;
mod invariants;
mod log;
mod reads;
mod recovery;
mod replication;
mod roles;
mod state_reduction;
#[cfg(test)]
mod tests;
pub(crate) mod total_order;
mod wire;

use disk::ChangeKind;
pub use disk::{LogChange, Logs};
pub(crate) use elections::election::{vote_wait_max_us, vote_wait_us};
use elections::manager::Manager;
pub(crate) use elections::witness::is_quorum;
use group::Group;
use in_sync_set::InSync;
use log::Row;
use reads::Read;
pub(crate) use replication::brief_wait::skip_after_us;
use roles::{CandidateState, LeaderState, PendingWrite, Progress};
use wire::Body;
pub use wire::Envelope;

/// A replica of a single-leader system, or its failover manager.
#[derive(Clone, Debug, PartialEq)]
pub struct SingleLeader {
    id: NodeId,
    state: NodeState,
}

/// The node's state machines, indexed by partition.
#[derive(Clone, Debug, PartialEq)]
enum NodeState {
    Replica(Vec<Group>),
    Manager(Vec<Manager>),
}

/// The timers of a replica or manager.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    /// The leader's next heartbeat is due.
    Heartbeat(PartitionId),
    /// The election timeout: a follower has not heard from a leader for too long, or the leader from a majority.
    Election(PartitionId),
    /// A follower has not acknowledged what was sent.
    Resend(PartitionId, NodeId),
    /// Semi-sync: the oldest waiting write has waited for too long.
    FallBack(PartitionId),
    /// A commit stops waiting for a silent member.
    Skip(PartitionId),
    /// The log can be applied up to this index.
    Apply(PartitionId, u32),
    /// The leader's lease runs out, or its predecessor's has.
    Lease(PartitionId),
    /// A read stops waiting for the entry that its session token names.
    Parked(PartitionId, OpId),
    /// On a manager: the leader has been silent for too long. On a replica that has become the first partition's leader: it is
    /// time to check whether this partition's leader is silent too.
    Silence(PartitionId),
    /// It is time to name the next leader. A manager stops waiting for log positions, the winner of an election stops waiting for
    /// votes or entries, or an old leader has finished shutting down for a switchover.
    Choose(PartitionId),
}

impl Timer {
    fn partition(self) -> PartitionId {
        let (Timer::Heartbeat(id)
        | Timer::Election(id)
        | Timer::Resend(id, _)
        | Timer::FallBack(id)
        | Timer::Skip(id)
        | Timer::Apply(id, _)
        | Timer::Lease(id)
        | Timer::Parked(id, _)
        | Timer::Silence(id)
        | Timer::Choose(id)) = self;
        id
    }
}

impl Replica for SingleLeader {
    type Message = Envelope;
    type Timer = Timer;
    type Disk = Logs;

    const IS_BUILT_IN: bool = true;

    fn new(id: NodeId, structure: &Structure) -> Self {
        let partitions = (0..structure.partitions).map(PartitionId);
        let state = if structure.is_manager(id) {
            let first_epoch = 1;
            NodeState::Manager(
                partitions
                    .map(|p| Manager::new(id, p, first_epoch, InSync::all(structure)))
                    .collect(),
            )
        } else {
            NodeState::Replica(partitions.map(|p| Group::new(id, p, structure)).collect())
        };
        SingleLeader { id, state }
    }

    fn recover(id: NodeId, structure: &Structure, settings: &Settings, disk: &Logs) -> Self {
        let logs = (0..structure.partitions).map(PartitionId).zip(&disk.logs);
        let state = if structure.is_manager(id) {
            NodeState::Manager(
                logs.map(|(p, disk)| Manager::recover(id, p, structure, disk))
                    .collect(),
            )
        } else {
            NodeState::Replica(
                logs.map(|(p, disk)| Group::recover(id, p, structure, settings, disk))
                    .collect(),
            )
        };
        SingleLeader { id, state }
    }

    fn on_start(&mut self, ctx: &mut Ctx<'_, Self>) {
        match &mut self.state {
            NodeState::Replica(groups) => groups.iter_mut().for_each(|group| group.start(ctx)),
            NodeState::Manager(managers) => managers
                .iter_mut()
                .for_each(|manager| manager.restart_failure_timer(ctx)),
        }
    }

    fn on_message(&mut self, from: NodeId, envelope: Envelope, ctx: &mut Ctx<'_, Self>) {
        let index = usize::from(envelope.partition.0);
        match &mut self.state {
            NodeState::Replica(groups) => groups[index].on_message(from, envelope, ctx),
            NodeState::Manager(managers) => managers[index].on_message(from, envelope, ctx),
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
                let index = usize::from(partition.0);
                match (&mut self.state, action) {
                    (NodeState::Replica(groups), Action::Write { write, key, change }) => {
                        let row = Row {
                            key,
                            change,
                            value: Value::Absent,
                            evaluated: true,
                            write,
                            op,
                            idempotency_key: terms.idempotency_key,
                        };
                        groups[index].write(row, ctx)
                    }
                    (NodeState::Replica(groups), Action::Read { keys }) => {
                        let read = Read::new(op, keys, by_leader, terms.token);
                        groups[index].read(read, ctx)
                    }
                    (NodeState::Manager(managers), _) => {
                        let leader = managers[index].known_leader();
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
                let (leaders, lags): (SmallVec<KnownLeader, 2>, SmallVec<Lag, 2>) =
                    match &self.state {
                        NodeState::Replica(groups) => groups
                            .iter()
                            .map(|group| (group.known_leader(), group.lag(ctx)))
                            .unzip(),
                        NodeState::Manager(managers) => managers
                            .iter()
                            .map(|manager| (manager.known_leader(), Lag::default()))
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
        let holds_elections = ctx.structure.promotion == Promotion::Majority;
        match &mut self.state {
            NodeState::Replica(groups) if !forced => {
                groups.iter_mut().for_each(|group| group.hand_over(to, ctx));
            }
            NodeState::Replica(groups) if holds_elections => {
                for group in groups {
                    group.force_rejoin();
                    if to == self.id {
                        group.start_ordered_election(ctx);
                    }
                }
            }
            // If there are several managers, one is enough.
            NodeState::Manager(managers) if forced && ctx.structure.manager() == Some(self.id) => {
                managers
                    .iter_mut()
                    .for_each(|manager| manager.force_promotion(to, ctx));
            }
            _ => {}
        }
    }

    fn on_settings(&mut self, ctx: &mut Ctx<'_, Self>) {
        match &mut self.state {
            NodeState::Replica(groups) => groups
                .iter_mut()
                .for_each(|group| group.resume_applying(ctx)),
            NodeState::Manager(managers) => managers
                .iter_mut()
                .filter(|manager| manager.is_idle)
                .for_each(|manager| manager.restart_failure_timer(ctx)),
        }
    }

    fn on_connection(&mut self, node: NodeId, is_open: bool, ctx: &mut Ctx<'_, Self>) {
        if is_open {
            return;
        }
        match &mut self.state {
            NodeState::Replica(groups) => groups
                .iter_mut()
                .for_each(|group| group.on_connection_closed(node, ctx)),
            NodeState::Manager(managers) => managers
                .iter_mut()
                .for_each(|manager| manager.on_connection_closed(node, ctx)),
        }
    }

    fn on_seen_following(&mut self, node: NodeId, partition: PartitionId) {
        if let NodeState::Manager(managers) = &mut self.state {
            managers[usize::from(partition.0)].forget_leader(node);
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Ctx<'_, Self>) {
        let partition = timer.partition();
        let index = usize::from(partition.0);
        match &mut self.state {
            NodeState::Replica(groups) => {
                let leads = groups[0].role == Role::Leader || groups[index].role == Role::Leader;
                // With a shared leader, only the first partition's leader is a candidate in the others.
                if timer == Timer::Election(partition)
                    && !leads
                    && groups[index].inherits_leader(ctx)
                {
                    groups[index].restart_election_timer(ctx);
                } else {
                    groups[index].on_timer(timer, ctx);
                }
            }
            NodeState::Manager(managers) => managers[index].on_timer(timer, ctx),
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

    fn deadline(&self, timer: Timer, seen: PendingTimer<'_>) -> Option<(TimerKind, LocalTime)> {
        let group = |partition: PartitionId| self.groups().get(usize::from(partition.0));
        let kind = match timer {
            Timer::Election(partition) if group(partition)?.role == Role::Leader => {
                // An acknowledgement postpones the step-down, but the timer is reset only with the next heartbeat.
                let step_down =
                    group(partition)?.steps_down_at(seen.now, seen.structure, seen.settings);
                return Some((TimerKind::StepDown, step_down?.max(seen.due)));
            }
            Timer::Election(_) | Timer::Silence(_) => TimerKind::Silence(None),
            Timer::FallBack(_) => TimerKind::FallBack,
            Timer::Lease(_) => TimerKind::Lease,
            _ => return None,
        };
        Some((kind, seen.due))
    }

    fn take_details(&mut self) -> Vec<DetailKind> {
        match &mut self.state {
            NodeState::Replica(groups) => {
                groups.iter_mut().filter_map(Group::take_refusal).collect()
            }
            NodeState::Manager(_) => Vec::new(),
        }
    }

    fn assert_invariants(&self) {
        self.groups().iter().for_each(Group::assert_invariants);
    }

    fn tidy(&mut self, horizon: &Horizon<'_>) {
        self.erase_irrelevant_state(horizon);
    }

    fn ignores(&self, from: NodeId, envelope: &Envelope, horizon: &Horizon<'_>) -> bool {
        self.ignores_for_good(from, envelope, horizon)
    }

    fn minds_clock(horizon: &Horizon<'_>) -> bool {
        state_reduction::depends_on_clock(horizon)
    }

    fn stage(&self) -> u64 {
        self.combined_stage()
    }

    fn on_persisted(&mut self, change: LogChange, ctx: &mut Ctx<'_, Self>) {
        let index = usize::from(change.partition.0);
        match &mut self.state {
            NodeState::Replica(groups) => groups[index].on_persisted(change.kind, ctx),
            NodeState::Manager(managers) => managers[index].on_persisted(change.kind, ctx),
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
        let NodeState::Replica(groups) = &self.state else {
            return view;
        };
        let Some(first) = groups.first() else {
            return view;
        };
        // Each key belongs to one partition: the others have no version of it.
        let visible_value = |key: usize| {
            let mut values = groups.iter().map(|group| group.visible_values[key]);
            values
                .find(|held| held.version.is_some())
                .unwrap_or_default()
        };
        let waiting = groups.iter().flat_map(|group| group.waiting(settings));
        NodeView {
            role: first.role,
            logs: groups.iter().map(Group::view).collect(),
            held: (0..first.visible_values.len()).map(visible_value).collect(),
            waiting: waiting.collect(),
            ..view
        }
    }
}

type GroupCtx<'a, 'b> = &'a mut Ctx<'b, SingleLeader>;
