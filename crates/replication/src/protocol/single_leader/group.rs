//! One replica's state machine for one partition: its state, how it starts, how it dispatches events and changes epochs.
//!
//! An epoch is Raft's term. An entry is appended, persisted, and then applied, which makes it visible to reads. `log.rs`,
//! `reads.rs`, `elections/`, `recovery/` and `replication/` add the other methods of [`Group`].
//!
//! Under statement-based replication, each replica *evaluates* an entry itself to get its value. With `Promotion::Reachable`, a
//! failover manager appoints leaders. Otherwise a majority elects them.

use super::disk::{ChangeKind, DiskLog, LogChange};
use super::elections::lease::Lease;
use super::in_sync_set::{InSync, InSyncAgreement};
use super::log::Entry;
use super::reads::Read;
use super::recovery::rejoin::Membership;
use super::roles::{CandidateState, FollowerState, LeaderState, Progress};
use super::wire::{Body, Envelope};
use super::{GroupCtx, Timer};
use crate::primitives::ids::{Held, NodeId, OpId, PartitionId, Value};
use crate::primitives::shared::SharedVec;
use crate::protocol::{KnownLeader, Reply};
use crate::scenario::{Promotion, ReplacedLeader, Settings, Structure};
use crate::trace::Kind;
use crate::view::{EntryView, LogView, Role, Waiting};

/// One replica's membership in the replication group of one partition.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Group {
    pub id: NodeId,
    pub partition: PartitionId,
    pub role: Role,
    /// The highest epoch seen. Messages from lower ones are rejected.
    pub epoch: u32,
    /// The highest epoch on disk.
    pub epoch_on_disk: u32,
    /// The epoch at the last restart, or 0. The replica can't know whether it has already led that epoch.
    pub epoch_at_restart: u32,
    /// The leader of `epoch`, once known.
    pub leader: Option<NodeId>,
    pub log: SharedVec<Entry>,
    /// How many entries at the start of the log count as trimmed. Followers that need them get a snapshot.
    pub trimmed: u32,
    /// How many entries are on disk.
    pub persisted: u32,
    /// How many entries have waited out the simulated apply lag, and can be applied.
    pub ready: u32,
    /// How many entries are known to be on a majority.
    pub committed: u32,
    /// How many entries are visible to reads.
    pub applied: u32,
    /// The values after the applied entries, by key.
    pub visible_values: Vec<Held>,
    /// How many entries have had their statements evaluated here: all on a leader, at least the applied ones on a follower.
    pub evaluated: u32,
    /// The values after the evaluated entries, by key.
    pub evaluated_values: Vec<Value>,
    /// Reads that wait for an entry to be applied.
    pub parked_reads: Vec<Read>,
    pub follower: FollowerState,
    pub candidate: CandidateState,
    pub leading: LeaderState,
    /// How many `Deposed` messages were sent, which tell an old leader of a higher epoch. The count numbers them.
    pub refusals: u32,
    /// The latest in-sync set on disk: the replicas that a write waits for, as in Kafka.
    pub in_sync: InSync,
    /// Whether an option depends on when others were last heard from. Otherwise the model checker erases those times.
    pub tracks_silence: bool,
}

/// Whether a replaced leader keeps leading. If a majority elects leaders, it always steps down.
fn replaced_leader_continues(structure: &Structure, settings: &Settings) -> bool {
    structure.promotion == Promotion::Reachable
        && settings.replaced_leader == ReplacedLeader::GoesOn
}

impl Group {
    pub fn new(id: NodeId, partition: PartitionId, structure: &Structure) -> Self {
        let keys = usize::from(structure.keys);
        let first_leader = NodeId(0);
        let mut group = Group {
            id,
            partition,
            role: Role::Follower,
            epoch: 1,
            epoch_on_disk: 1,
            epoch_at_restart: 0,
            leader: Some(first_leader),
            log: SharedVec::default(),
            trimmed: 0,
            persisted: 0,
            ready: 0,
            committed: 0,
            applied: 0,
            visible_values: vec![Held::default(); keys],
            evaluated: 0,
            evaluated_values: vec![Value::Absent; keys],
            parked_reads: Vec::new(),
            follower: FollowerState::default(),
            candidate: CandidateState::default(),
            leading: LeaderState::default(),
            refusals: 0,
            in_sync: InSync::all(structure),
            tracks_silence: false,
        };
        if id == first_leader {
            group.role = Role::Leader;
            let is_first_leader = true;
            group.leading.agreement = InSyncAgreement::new(group.in_sync, is_first_leader);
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

    pub fn recover(
        id: NodeId,
        partition: PartitionId,
        structure: &Structure,
        settings: &Settings,
        disk: &DiskLog,
    ) -> Self {
        let length = disk.entries.len() as u32;
        let last_epoch = disk.entries.last().map_or(0, |entry| entry.position.epoch);
        let epoch = disk.epoch.max(last_epoch);
        let is_first_leader = epoch == 1 && id == NodeId(0);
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
            leading: LeaderState::default(),
            follower: FollowerState {
                catching_up: true,
                was_appointed: disk.appointed_in == epoch || is_first_leader,
                ..FollowerState::default()
            },
            ..Group::new(id, partition, structure)
        };
        group.recompute_evaluated_values(length);
        if disk.leads && replaced_leader_continues(structure, settings) {
            group.role = Role::Leader;
            group.leader = Some(id);
            group.leading = LeaderState {
                role_on_disk: true,
                agreement: InSyncAgreement::alone(id, disk.in_sync),
                lease: Lease::after_restart(epoch, settings),
                ..LeaderState::new(group.last(), structure, settings)
            };
        }
        let visible = group.apply_limit(settings).min(group.evaluated);
        group.follower.stalled_on_disk = disk.stalled_at.is_some();
        group.make_visible(visible.min(disk.stalled_at.unwrap_or(u32::MAX)));
        group
    }

    pub fn start(&mut self, ctx: GroupCtx<'_, '_>) {
        self.tracks_silence = ctx.settings.options.tracks_silence();
        if self.role == Role::Leader {
            let (node, partition, epoch) = (self.id, self.partition, self.epoch);
            ctx.note(Kind::Promoted {
                node,
                partition,
                epoch,
                last: self.last(),
            });
            self.leading.progress.iter_mut().for_each(|progress| {
                progress.last_heard = ctx.now;
            });
            self.tick_heartbeat(ctx);
        } else if self.starts_as_leader(ctx) {
            self.observe_epoch(self.epoch + 1, ctx);
            return self.become_leader(self.in_sync, ctx);
        } else {
            self.watch_leader(ctx);
            // The replica may have crashed before it had evaluated all statements.
            self.apply(ctx);
        }
        if self.epoch_at_restart > 0 {
            self.go_offline(ctx);
            self.announce_restart(ctx);
        }
    }

    pub fn on_message(&mut self, from: NodeId, envelope: Envelope, ctx: GroupCtx<'_, '_>) {
        let Envelope { epoch, body, .. } = envelope;
        if self.follower.membership != Membership::Online {
            self.try_to_rejoin(from, epoch, &body, ctx);
            if self.is_offline(ctx) {
                return;
            }
        }
        if let Body::VoteRequest {
            is_ordered: false, ..
        } = body
            && self.sticks_to_leader(ctx)
        {
            return;
        }
        // Fencing: a message from an older epoch may come from a leader that was replaced.
        if !body.is_valid_in_any_epoch() {
            if epoch < self.epoch {
                return self.reject_stale_epoch(from, body, ctx);
            }
            if epoch > self.epoch
                && (self.ignores_newer_epochs(ctx.structure, ctx.settings)
                    || self.awaits_demotion(ctx)
                    || self.in_pause_grace(ctx))
            {
                return;
            }
        }
        let is_for_this_leader = self.role == Role::Leader && epoch == self.epoch;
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
                heartbeat,
                committed,
                newest,
                needs_ack,
                in_sync,
                ..
            } => {
                if self.follow(from, epoch, ctx) {
                    self.on_heartbeat(
                        committed,
                        newest,
                        needs_ack.then_some(heartbeat),
                        in_sync,
                        ctx,
                    );
                }
            }
            Body::Ack { upto, .. } if is_for_this_leader => self.count_ack(from, upto, ctx),
            Body::Snapshot {
                entries, committed, ..
            } => {
                if self.follow(from, epoch, ctx) {
                    self.install_snapshot(entries, committed, ctx);
                }
            }
            Body::Reject {
                try_after,
                is_catch_up,
                ..
            } if is_for_this_leader => self.on_append_rejected(from, try_after, is_catch_up, ctx),
            Body::Alive(heartbeat, stored) if is_for_this_leader => {
                if ctx.structure.is_manager(from) {
                    self.renew_lock(from, heartbeat, ctx);
                    self.on_witness_ack(heartbeat, ctx);
                } else {
                    self.on_heartbeat_ack(from, heartbeat, ctx);
                }
                // The acknowledgement may have completed a switchover. Then the in-sync set is the next leader's.
                if self.role == Role::Leader {
                    self.on_set_stored(from, stored, ctx);
                }
            }
            Body::AskReadIndex(op) if is_for_this_leader => {
                self.on_read_index_request(from, op, ctx)
            }
            Body::ReadIndex(op, upto) => self.on_read_index(op, upto, ctx),
            Body::PreVoteRequest { round, last } => {
                self.on_pre_vote_request(from, round, last, ctx)
            }
            Body::PreVote { round } => self.count_pre_vote(from, round, ctx),
            Body::VoteRequest { last, .. } => self.on_vote_request(from, epoch, last, ctx),
            Body::Vote { last, in_sync } => self.count_vote(from, epoch, (last, in_sync), ctx),
            Body::Appoint(in_sync) => self.accept_appointment(epoch, in_sync, ctx),
            Body::HandOver(_) => self.start_ordered_election(ctx),
            Body::Deposed { .. } => self.observe_epoch(epoch, ctx),
            Body::Session { replica, number } => self.on_session(from, replica, number, ctx),
            Body::Inspect { .. } if self.ignores_polls(ctx) => {}
            Body::Inspect { round } => {
                self.follower.lost_lock_in = 0;
                self.report_log_position(from, round, ctx);
            }
            Body::CatchUp { previous, entries } if epoch == self.epoch => {
                self.on_catch_up(from, previous, &entries, ctx)
            }
            Body::Inspected { last, .. } if epoch == self.epoch => {
                self.consider_withdrawing(from, last)
            }
            Body::Inspected { .. } | Body::CatchUp { .. } | Body::PeerAck { .. } => {}
            Body::Ack { .. } | Body::Reject { .. } | Body::Alive(..) | Body::AskReadIndex(_) => {}
        }
    }

    pub fn on_timer(&mut self, timer: Timer, ctx: GroupCtx<'_, '_>) {
        match timer {
            Timer::Heartbeat(_) => self.tick_heartbeat(ctx),
            Timer::Resend(_, follower) => self.resend(follower, ctx),
            Timer::Apply(_, index) => self.ready_up_to(index, ctx),
            Timer::Election(_) => self.on_election_timeout(ctx),
            Timer::FallBack(_) => self.consider_falling_back(ctx),
            Timer::Lease(_) | Timer::Skip(_) => self.advance(ctx),
            Timer::Parked(_, op) => self.expire_parked_read(op, ctx),
            Timer::Choose(_) if self.role == Role::Candidate => self.end_election(ctx),
            Timer::Choose(_) => self.announce_successor(ctx),
            Timer::Silence(_) => self.claim_partition(ctx),
        }
    }

    pub fn on_persisted(&mut self, kind: ChangeKind, ctx: GroupCtx<'_, '_>) {
        match kind {
            ChangeKind::Append(entries) => self.on_entries_persisted(&entries, ctx),
            ChangeKind::Snapshot { entries, known } => {
                self.on_entries_persisted(&entries[known as usize..], ctx)
            }
            ChangeKind::Vote { epoch, to } => {
                self.epoch_on_disk = self.epoch_on_disk.max(epoch);
                self.on_vote_persisted(epoch, to, ctx);
            }
            ChangeKind::Epoch(epoch) => self.epoch_on_disk = self.epoch_on_disk.max(epoch),
            ChangeKind::InSync { proposed, source } => {
                self.in_sync = self.in_sync.max(proposed);
                match source {
                    Some((leader, heartbeat)) => {
                        self.send(leader, Body::Alive(heartbeat, self.in_sync), ctx)
                    }
                    None if self.role == Role::Leader => self.on_set_stored(self.id, proposed, ctx),
                    None => {}
                }
            }
            ChangeKind::Applied(_) | ChangeKind::StalledAt(_) | ChangeKind::Evaluated(_) => {}
            ChangeKind::Truncate(_) | ChangeKind::Leads(_) | ChangeKind::Appointed(_) => {}
        }
    }

    /// Tells the sender of a message from an older epoch that there is a newer one.
    fn reject_stale_epoch(&mut self, from: NodeId, body: Body, ctx: GroupCtx<'_, '_>) {
        if body.claims_leadership() {
            self.refusals += 1;
            let count = self.refusals;
            self.send(from, Body::Deposed { count }, ctx);
        }
    }

    /// Adopts a higher epoch (a term, in Raft). It goes to the disk, so that a restart does not let an old leader back in.
    pub fn observe_epoch(&mut self, epoch: u32, ctx: GroupCtx<'_, '_>) {
        if epoch <= self.epoch {
            return;
        }
        self.epoch = epoch;
        self.candidate.votes.clear();
        self.candidate.has_unused_vote = ctx.settings.options.raft_election;
        ctx.persist(self.change(ChangeKind::Epoch(epoch)));
        if self.role == Role::Leader {
            self.step_down(ctx);
        }
        self.reset_leader(None);
    }

    /// Whether this is a leader that keeps leading even after another replica is promoted.
    pub fn ignores_newer_epochs(&self, structure: &Structure, settings: &Settings) -> bool {
        self.role == Role::Leader && replaced_leader_continues(structure, settings)
    }

    /// Stops leading. Pending writes get no answer, since only the new leader knows whether their writes survive.
    pub fn step_down(&mut self, ctx: GroupCtx<'_, '_>) {
        if self.leading.role_on_disk {
            ctx.persist(self.change(ChangeKind::Leads(false)));
        }
        if ctx.settings.options.refuses_waiting_reads {
            for read in self.leading.reads.iter().filter(|read| read.by_leader) {
                self.reply_not_leader(read.op, self.unknown_leader(), ctx);
            }
        }
        let has_backlog = std::mem::take(&mut self.leading).backlog > 0;
        self.parked_reads.retain(|read| !read.by_leader);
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
            // Entries that it appended as the leader have no `Apply` timer yet.
            self.apply_later(ctx);
        }
        self.restart_election_timer(ctx);
    }

    /// Follows a leader whose epoch is not lower than this replica's. Returns whether to accept its message.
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

    /// Becomes a follower of `leader`, and forgets how its log compared with the old leader's.
    pub fn reset_leader(&mut self, leader: Option<NodeId>) {
        self.role = Role::Follower;
        self.follower.last_leader = self.leader.or(self.follower.last_leader);
        self.leader = leader;
        self.follower.verified = 0;
        self.follower.reported = (0, 0);
        self.follower.lag_marks.clear();
    }

    pub fn known_leader(&self) -> KnownLeader {
        KnownLeader {
            epoch: self.epoch,
            node: self.leader,
        }
    }

    pub fn reply_not_leader(&self, op: OpId, leader: KnownLeader, ctx: GroupCtx<'_, '_>) {
        let partition = self.partition;
        let reply = Reply::NotLeader {
            op,
            partition,
            leader,
        };
        ctx.reply(op.client, reply);
    }

    pub fn send(&self, to: NodeId, body: Body, ctx: GroupCtx<'_, '_>) {
        ctx.send(
            to,
            Envelope {
                partition: self.partition,
                epoch: self.epoch,
                body,
            },
        );
    }

    pub fn change(&self, kind: ChangeKind) -> LogChange {
        LogChange {
            partition: self.partition,
            kind,
        }
    }

    pub fn view(&self) -> LogView {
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
            stopped: self.follower.is_incompatible || self.follower.stalled,
        }
    }

    /// The pending operations, for display.
    pub fn waiting(&self, settings: &Settings) -> Vec<Waiting> {
        let writes = self.leading.pending.iter().map(|pending| Waiting {
            op: pending.op,
            write: Some(pending.write),
            have: self.acks_received(pending.index, settings),
            need: self.acks_needed(settings).max(self.leading.awaited),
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
            need: self.acks_needed(settings),
        });
        writes.chain(blocked).chain(reads).collect()
    }
}
