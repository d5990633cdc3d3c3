//! The failover manager: it promotes the most caught-up follower that it can reach.
//!
//! If the leader's heartbeats stop for the failure timeout, the manager polls all replicas for their last log positions. After
//! the first answer it waits for the others, but only for a slow round trip to the farthest replica. Then it appoints the replica
//! with the highest position, in an epoch higher than any that it has seen. So a failover takes little longer than the failure
//! timeout.
//!
//! There are no votes and no majority. The manager ignores a replica that is unreachable or too slow, even if its log is longer.
//! So a failover may lose what a majority had. And if the leader is only cut off from the manager, there are two leaders.
//!
//! A leader that answers is not replaced. If a new leader stays silent, everything starts again.
//!
//! A leader can announce that it has restarted. If it was not replaced yet, the manager then chooses at once, and prefers it. It
//! leads in a new epoch, so its followers discard whatever it has lost.
//!
//! Without `failover_tool`, the manager stands for an operator. It promotes a follower only on an order. A leader that has lost its
//! role in a crash gets it back, unless it has lost all of its data.
//!
//! If there are several managers, see `manager_quorum.rs`.
//!
//! An *epoch* is Raft's term. A replica answers a poll with `Inspected`. `Deposed` tells an old leader of a higher epoch. The
//! *in-sync set* is the replicas that a write waits for, as in Kafka. A leader proposes changes to it in its heartbeats.

use super::ballot::Ballot;
use super::demotion::epoch_after;
use super::witness::is_quorum;
use crate::primitives::ids::{NodeId, PartitionId, Place, Position};
use crate::primitives::ordered::SortedMap;
use crate::protocol::KnownLeader;
use crate::protocol::single_leader::disk::DiskLog;
use crate::protocol::single_leader::in_sync_set::InSync;
use crate::protocol::single_leader::{Body, ChangeKind, Envelope, GroupCtx, LogChange, Timer};
use crate::scenario::{RestartedLeader, Settings, Structure};
use crate::trace::Kind;

/// A failover manager's state for one partition.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Manager {
    pub(crate) id: NodeId,
    pub(crate) partition: PartitionId,
    /// The highest epoch seen or assigned. An assigned one is on disk.
    pub(crate) epoch: u32,
    /// The leader of `epoch`, if known.
    leader: Option<NodeId>,
    /// How often the replicas have been polled.
    pub(crate) round: u32,
    /// During a failover: its first round of polling.
    pub(crate) polling_since: Option<u32>,
    /// The last log position and the epoch of each replica that has answered.
    answers: SortedMap<NodeId, (Position, u32)>,
    /// How many `Deposed` messages were sent, to number them.
    refusals: u32,
    /// With `promotion_lag_max`: the length of the leader's log at its last heartbeat.
    leader_length: u32,
    /// The latest known in-sync set. One that a leader proposed is on disk.
    pub(crate) in_sync: InSync,
    /// Whether failure detection is off, because there is no failover tool.
    pub(crate) is_idle: bool,
    /// With several managers: the state of their vote.
    pub(crate) ballot: Ballot,
}

impl Manager {
    pub(crate) fn new(id: NodeId, partition: PartitionId, epoch: u32, in_sync: InSync) -> Self {
        Manager {
            id,
            partition,
            epoch,
            leader: None,
            round: 0,
            polling_since: None,
            answers: SortedMap::default(),
            refusals: 0,
            leader_length: 0,
            in_sync,
            is_idle: false,
            ballot: Ballot::default(),
        }
    }

    /// Restarts a manager from its disk. If there are several managers, the stored epoch is only a vote, and nobody may ever have
    /// led it. So the manager starts from epoch 1 again.
    pub(crate) fn recover(
        id: NodeId,
        partition: PartitionId,
        structure: &Structure,
        disk: &DiskLog,
    ) -> Self {
        let is_alone = structure.managers < 2;
        let epoch = if is_alone { disk.epoch } else { 1 };
        let mut manager = Manager::new(id, partition, epoch, disk.in_sync);
        manager.ballot.voted_epoch = disk.epoch;
        manager
    }

    pub(crate) fn on_message(&mut self, from: NodeId, envelope: Envelope, ctx: GroupCtx<'_, '_>) {
        let Envelope { epoch, body, .. } = envelope;
        match body {
            Body::Inspected { leads: true, .. } if epoch >= self.epoch => {
                self.observe_leader(from, epoch, ctx)
            }
            // Round 0 is unsolicited: the leader has restarted, or has lost its lock.
            Body::Inspected { round: 0, .. } if self.is_trusted_leader(from) => {
                self.poll_replicas(ctx)
            }
            // With a leader lock, such a report also counts if no leader is known, or during a failover from that very leader.
            Body::Inspected { round: 0, .. }
                if ctx.settings.options.leader_lock
                    && epoch >= self.epoch
                    && self.leader.is_none_or(|leader| leader == from) =>
            {
                self.poll_replicas(ctx)
            }
            Body::Inspected { round, last, .. } => {
                self.on_log_position(from, round, last, epoch, ctx)
            }
            Body::Session { replica, .. } => {
                // A liveness check. Relays the leader's query to the replica, or the replica's answer to the leader.
                let to = if from == replica {
                    self.leader
                } else {
                    Some(replica)
                };
                if let Some(to) = to.filter(|to| *to != from) {
                    self.send(to, body, ctx);
                }
            }
            Body::VoteRequest { .. } => self.on_vote_request(from, epoch, ctx),
            Body::Vote { in_sync, .. } => {
                self.in_sync = self.in_sync.max(in_sync);
                self.count_vote(from, epoch, ctx);
            }
            _ if epoch < self.epoch && body.claims_leadership() => {
                self.refusals += 1;
                let count = self.refusals;
                self.send(from, Body::Deposed { count }, ctx);
            }
            Body::Heartbeat {
                heartbeat,
                in_sync,
                newest,
                ..
            } => {
                self.observe_leader(from, epoch, ctx);
                let options = &ctx.settings.options;
                if options.promotion_lag_max.is_some() {
                    self.leader_length = newest;
                }
                // A newer in-sync set is stored first. Otherwise the manager answers only if the leader depends on its answer.
                if let Some(proposed) = in_sync.filter(|proposed| *proposed > self.in_sync) {
                    let source = Some((from, heartbeat));
                    let (partition, kind) =
                        (self.partition, ChangeKind::InSync { proposed, source });
                    ctx.persist(LogChange { partition, kind });
                } else if in_sync.is_some() || options.leader_lock || options.witness {
                    self.send(from, Body::Alive(heartbeat, self.in_sync), ctx);
                }
            }
            Body::HandOver(to) if epoch >= self.epoch => self.appoint(to, epoch, ctx),
            Body::Deposed { .. } => self.observe_epoch(epoch),
            _ => {}
        }
    }

    pub(crate) fn on_timer(&mut self, timer: Timer, ctx: GroupCtx<'_, '_>) {
        match timer {
            Timer::Silence(_) if ctx.settings.options.failover_tool => self.poll_replicas(ctx),
            Timer::Silence(_) => self.restart_failure_timer(ctx),
            Timer::Choose(_) => self.choose(ctx),
            _ => {}
        }
    }

    pub(crate) fn on_persisted(&mut self, kind: ChangeKind, ctx: GroupCtx<'_, '_>) {
        match kind {
            ChangeKind::Vote { epoch, to } if ctx.structure.is_manager(to) => {
                self.on_vote_persisted(epoch, to, ctx);
            }
            ChangeKind::Vote { epoch, to } if epoch == self.epoch => {
                self.send(to, Body::Appoint(self.in_sync), ctx);
            }
            ChangeKind::InSync { proposed, source } => {
                self.in_sync = self.in_sync.max(proposed);
                if let Some((leader, heartbeat)) = source {
                    self.send(leader, Body::Alive(heartbeat, self.in_sync), ctx);
                }
            }
            _ => {}
        }
    }

    /// Starts the wait for the leader's next heartbeat.
    pub(crate) fn restart_failure_timer(&mut self, ctx: GroupCtx<'_, '_>) {
        self.is_idle = !ctx.settings.options.failover_tool;
        if !self.is_idle {
            let timeout_us = ctx.settings.failure_timeout_us;
            ctx.set_timer(Timer::Silence(self.partition), timeout_us);
        }
    }

    /// Called when a node's process has crashed.
    pub(crate) fn on_connection_closed(&mut self, node: NodeId, ctx: GroupCtx<'_, '_>) {
        if self.is_trusted_leader(node) && ctx.settings.options.failover_tool {
            let wait_us = ctx
                .settings
                .options
                .crash_timeout_us
                .min(ctx.settings.failure_timeout_us);
            ctx.set_timer(Timer::Silence(self.partition), wait_us);
        }
    }

    /// Whether `node` is the leader, and no failover is under way.
    fn is_trusted_leader(&self, node: NodeId) -> bool {
        self.leader == Some(node) && self.polling_since.is_none()
    }

    pub(crate) fn known_leader(&self) -> KnownLeader {
        KnownLeader {
            epoch: self.epoch,
            node: self.leader,
        }
    }

    fn observe_epoch(&mut self, epoch: u32) {
        if epoch > self.epoch {
            self.epoch = epoch;
            self.leader = None;
        }
    }

    fn observe_leader(&mut self, leader: NodeId, epoch: u32, ctx: GroupCtx<'_, '_>) {
        debug_assert!(epoch >= self.epoch, "a replaced leader is not taken back");
        self.observe_epoch(epoch);
        self.leader = Some(leader);
        self.polling_since = None;
        ctx.cancel_timer(Timer::Choose(self.partition));
        self.restart_failure_timer(ctx);
    }

    /// Polls all replicas for their last log positions.
    fn poll_replicas(&mut self, ctx: GroupCtx<'_, '_>) {
        let (node, partition, epoch) = (self.id, self.partition, epoch_after(self.epoch, ctx));
        self.round += 1;
        self.ballot.reset();
        if self.polling_since.is_none() {
            self.polling_since = Some(self.round);
            self.answers.clear();
            ctx.note(Kind::Suspected {
                node,
                partition,
                epoch,
            });
            ctx.set_timer(Timer::Choose(partition), ctx.settings.heartbeat_us);
        }
        let round = self.round;
        for replica in ctx.structure.replicas() {
            self.send(replica, Body::Inspect { round }, ctx);
        }
        // Polls again after the timeout, since the requests may be lost.
        self.restart_failure_timer(ctx);
    }

    fn on_log_position(
        &mut self,
        replica: NodeId,
        round: u32,
        last: Position,
        epoch: u32,
        ctx: GroupCtx<'_, '_>,
    ) {
        if self.polling_since.is_some_and(|since| round >= since) {
            let is_first = self.answers.is_empty();
            self.answers.insert(replica, (last, epoch));
            if self.answers.len() == usize::from(ctx.structure.nodes) {
                self.choose(ctx);
            } else if is_first {
                let wait_us = self.round_trip_us(ctx.structure, ctx.settings);
                ctx.set_timer(Timer::Choose(self.partition), wait_us);
            }
        }
    }

    /// How long a slow round trip to the farthest replica takes. In a real system, an operator would measure
    /// this and configure it.
    pub(crate) fn round_trip_us(&self, structure: &Structure, settings: &Settings) -> u64 {
        let slow_us = settings
            .network
            .slow_round_trip_us(Place::Node(self.id), structure);
        // Some delay distributions have no upper limit.
        slow_us.min(settings.failure_timeout_us)
    }

    pub(crate) fn choose(&mut self, ctx: GroupCtx<'_, '_>) {
        if self.polling_since.is_none() {
            return;
        }
        let highest_epoch = self.answers.iter().map(|(_, (_, epoch))| *epoch).max();
        let highest_epoch = highest_epoch.unwrap_or(0);
        let Some(to) = self.best_candidate(highest_epoch, ctx) else {
            if !ctx.settings.options.failover_tool && !self.answers.is_empty() {
                return self.polling_since = None;
            }
            // Nobody who may lead has answered yet.
            let later_us = ctx.settings.heartbeat_us;
            return ctx.set_timer(Timer::Choose(self.partition), later_us);
        };
        if self.seek_majority(highest_epoch, ctx) {
            self.appoint(to, highest_epoch, ctx);
        }
    }

    /// The next leader, of those that have answered. `highest_epoch` is the highest one in their answers.
    fn best_candidate(&self, highest_epoch: u32, ctx: GroupCtx<'_, '_>) -> Option<NodeId> {
        let options = &ctx.settings.options;
        let rule = options.restarted_leader;
        let may_resume = rule != RestartedLeader::Waits && highest_epoch <= self.epoch;
        let incumbent = if may_resume { self.leader } else { None };
        let lag_max = options.promotion_lag_max.unwrap_or(u32::MAX);
        let best_of = |only: Option<NodeId>| {
            let logs = self.answers.iter().map(|(node, (last, _))| (node, *last));
            let logs = logs.filter(|(node, log)| {
                only.is_none_or(|only| *node == only)
                    && self.leader_length.saturating_sub(log.index) <= lag_max
            });
            self.in_sync
                .choose(logs, incumbent.unwrap_or(self.id), ctx.settings)
        };
        if !options.failover_tool {
            let has_data = |node| self.answers.get(node).is_some_and(|(log, _)| log.index > 0);
            let is_all_empty = !ctx.structure.replicas().any(has_data);
            return best_of(Some(incumbent?)).filter(|leader| has_data(*leader) || is_all_empty);
        }
        let only = if rule == RestartedLeader::Overwrites {
            incumbent
        } else {
            None
        };
        let best = best_of(only).or_else(|| best_of(None));
        let answered = self
            .answers
            .iter()
            .fold(0, |all, (node, _)| all | node.bit());
        let has_quorum = !options.witness || is_quorum(self.in_sync.members, answered, true);
        best.filter(|best| has_quorum || Some(*best) == self.leader)
    }

    /// Records that `node` does not lead. If it did and has restarted since, the manager may not have noticed yet.
    pub(crate) fn forget_leader(&mut self, node: NodeId) {
        self.leader.take_if(|leader| *leader == node);
    }

    /// Promotes a replica on an operator's order, whatever it lacks. If there is an in-sync set, only a member may lead.
    pub(crate) fn force_promotion(&mut self, to: NodeId, ctx: GroupCtx<'_, '_>) {
        let log = std::iter::once((to, Position::default()));
        let may_lead = self.in_sync.choose(log, to, ctx.settings).is_some();
        if may_lead && self.leader != Some(to) {
            self.ballot.concede(self.epoch);
            self.appoint(to, 0, ctx);
        }
    }

    /// Appoints a leader, in an epoch higher than any that this manager or a polled replica has seen.
    fn appoint(&mut self, to: NodeId, highest_epoch: u32, ctx: GroupCtx<'_, '_>) {
        let next = epoch_after(
            self.epoch.max(highest_epoch).max(self.ballot.voted_epoch),
            ctx,
        );
        self.epoch = self.ballot.take_epoch().unwrap_or(next);
        self.leader = None;
        self.polling_since = None;
        ctx.cancel_timer(Timer::Choose(self.partition));
        // The epoch is persisted before it is announced, so that none is assigned twice.
        ctx.persist(LogChange {
            partition: self.partition,
            kind: ChangeKind::Vote {
                epoch: self.epoch,
                to,
            },
        });
        self.restart_failure_timer(ctx);
    }

    fn send(&self, to: NodeId, body: Body, ctx: GroupCtx<'_, '_>) {
        self.send_in_epoch(self.epoch, to, body, ctx);
    }

    pub(crate) fn send_in_epoch(&self, epoch: u32, to: NodeId, body: Body, ctx: GroupCtx<'_, '_>) {
        let partition = self.partition;
        let envelope = Envelope {
            partition,
            epoch,
            body,
        };
        ctx.send(to, envelope);
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use serde_json::{Value as Json, json};

    use crate::measure::{Metrics, measure_run};
    use crate::primitives::time::SimTime;
    use crate::run;
    use crate::scenario::Scenario;

    fn measured(mut document: Json, seeds: std::ops::Range<u64>) -> Vec<Metrics> {
        document["version"] = json!(1);
        document["title"] = json!("A failover");
        document["clients"] =
            json!([{ "name": "App", "random": { "keys": ["x"], "writes_per_s": 40 } }]);
        let scenario = Arc::new(Scenario::from_document(document).expect("valid"));
        let measured = seeds.map(|seed| {
            let mut run = run::open(Arc::clone(&scenario), seed);
            run.seek(SimTime(u64::MAX));
            measure_run(run.as_ref())
        });
        measured.collect()
    }

    #[test]
    fn a_failover_takes_the_silence_and_a_little() {
        let document = json!({
            "protocol": {
                "kind": "single_leader", "nodes": 3, "promotion": "reachable",
                "heartbeat_ms": 10_000, "failure_timeout_ms": 30_000,
            },
            "script": [{ "at_ms": 20_100, "crash": "L" }],
            "limits": { "time_ms": 60_000 },
        });
        for metrics in measured(document, 0..3) {
            // The last heartbeat was sent 100 ms before the crash.
            assert!((29_900..30_100).contains(&metrics.rto_ms), "{metrics:?}");
        }
    }

    #[test]
    fn a_new_leader_does_not_wait_for_a_dead_one() {
        let standbys = |ack: &str| json!({ "mode": "standbys", ack: 1 });
        let in_sync = json!({ "mode": "in_sync", "timeout_ms": 30_000 });
        for (ack, nodes, managers) in [
            (standbys("first"), 3, 1),
            (standbys("any"), 3, 1),
            (standbys("first"), 4, 3),
            (in_sync.clone(), 3, 1),
            (in_sync, 3, 3),
        ] {
            let mut script = vec![json!({ "at_ms": 5_050, "crash": "L" })];
            if nodes > 3 {
                // The first standby on the list dies with its leader.
                script.push(json!({ "at_ms": 5_050, "crash": "F1" }));
            }
            let document = json!({
                "protocol": {
                    "kind": "single_leader", "nodes": nodes, "promotion": "reachable", "managers": managers,
                    "ack": ack, "heartbeat_ms": 100, "failure_timeout_ms": 5_000,
                },
                "script": script,
                "limits": { "time_ms": 17_000 },
            });
            for metrics in measured(document, 0..3) {
                let rto_ms = metrics.rto_ms;
                let context = format!("{ack}, {nodes} replicas, {managers} managers: {rto_ms} ms");
                assert!((4_900..5_700).contains(&rto_ms), "{context}");
                assert_eq!(metrics.acked_writes_lost, 0, "{context}");
            }
        }
    }

    #[test]
    fn a_standby_that_is_far_away_is_waited_for() {
        let document = json!({
            "regions": [{ "name": "east", "nodes": 2 }, { "name": "west" }],
            "protocol": {
                "kind": "single_leader", "promotion": "reachable", "heartbeat_ms": 50,
                "ack": { "mode": "standbys", "any": 1 },
            },
            // The near standby is the slower one, so the far one often has more of the log.
            "network": { "distance_ms": 43.5 },
            "script": [{ "at_ms": 900, "slow": "F1", "from": "L", "by_ms": 300 }, { "at_ms": 2000, "crash": "L" }],
            "limits": { "time_ms": 4000 },
        });
        for (seed, metrics) in measured(document, 0..40).into_iter().enumerate() {
            assert_eq!(metrics.acked_writes_lost, 0, "seed {seed}");
        }
    }
}
