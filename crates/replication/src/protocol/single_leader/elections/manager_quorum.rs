//! Several failover managers: one of them may appoint a leader only if a majority of them agrees.
//!
//! Each manager watches the leader for itself. A manager that has lost the leader too votes for the first manager that asks in
//! an epoch (Raft's term), and for no other. So an isolated manager appoints nobody, and no two managers appoint leaders in
//! the same epoch. But a leader that is cut off from most managers is replaced, and keeps acknowledging writes until it learns of
//! that.
//!
//! The managers request votes at staggered times, so that they seldom split the vote. (Redis Sentinel; Orchestrator with Raft.) A
//! promotion on an operator's order needs no majority, as with Sentinel.

use super::ballot::Ballot;
use super::demotion::epoch_after;
use super::manager::Manager;
use crate::primitives::ids::{NodeId, Position};
use crate::primitives::rng::DrawAddress;
use crate::protocol::drawn_part_us;
use crate::protocol::single_leader::{Body, ChangeKind, GroupCtx, LogChange, Timer};
use crate::scenario::Structure;

impl Manager {
    /// Returns whether a majority has voted for this manager. If not, requests votes once its stagger delay is over.
    pub(crate) fn seek_majority(&mut self, highest_epoch: u32, ctx: GroupCtx<'_, '_>) -> bool {
        if ctx.structure.managers < 2 || self.has_majority(ctx.structure) {
            return true;
        }
        let wait_us = self.stagger_us(ctx);
        let since = *self.ballot.ready_since.get_or_insert(ctx.now);
        let waited_us = ctx.now.0.saturating_sub(since.0).max(0) as u64;
        let timer = Timer::Choose(self.partition);
        if self.ballot.requested_epoch.is_none() && waited_us < wait_us {
            ctx.set_timer(timer, wait_us - waited_us);
            return false;
        }
        let epoch = match self.ballot.requested_epoch {
            Some(epoch) => epoch,
            None => {
                let epoch = epoch_after(
                    self.epoch.max(highest_epoch).max(self.ballot.voted_epoch),
                    ctx,
                );
                self.ballot.requested_epoch = Some(epoch);
                self.persist_vote(epoch, self.id, ctx);
                epoch
            }
        };
        for other in ctx.structure.managers() {
            if other != self.id && self.ballot.votes & other.bit() == 0 {
                let request = Body::VoteRequest {
                    last: None,
                    is_ordered: false,
                };
                self.send_in_epoch(epoch, other, request, ctx);
            }
        }
        // Retries, since a request may be lost, or another manager may not have noticed the failure yet.
        ctx.set_timer(timer, ctx.settings.heartbeat_us);
        false
    }

    /// How long this manager lets the others request votes first. The delay ends before the next failure timeout.
    fn stagger_us(&self, ctx: GroupCtx<'_, '_>) -> u64 {
        let timeout_us = ctx.settings.failure_timeout_us;
        // The managers' ids follow those of the replicas.
        let rank = u64::from(self.id.0 - ctx.structure.nodes);
        let step_us = self.round_trip_us(ctx.structure, ctx.settings);
        // With three managers at most, the last one's delay and the random part below each take up to a third of the timeout.
        let stagger_us = rank * step_us.min(timeout_us / 6);
        let is_first_attempt = self.polling_since == Some(self.round);
        if is_first_attempt {
            return stagger_us;
        }
        // The managers have split the votes before. A random draw decides who asks first now, or they might split
        // them for ever.
        let draw = ctx.draw(DrawAddress::election(self.id, self.partition, self.round));
        let mut spread_us = timeout_us / 3;
        if ctx.settings.options.leader_lock && ctx.settings.options.lock_retry_us > 0 {
            // Patroni tries to take the lock in each loop, however long its ttl is.
            spread_us = spread_us.min(ctx.settings.heartbeat_us);
        }
        stagger_us + drawn_part_us(draw, spread_us)
    }

    /// Handles the vote request of another manager that wants to appoint a leader.
    pub(crate) fn on_vote_request(&mut self, manager: NodeId, epoch: u32, ctx: GroupCtx<'_, '_>) {
        let Ballot {
            voted_epoch,
            voted_for,
            ..
        } = self.ballot;
        let has_lost_leader = self.polling_since.is_some();
        let can_vote = epoch > voted_epoch.max(self.epoch) && has_lost_leader;
        if can_vote {
            // Abandons its own failover until the next failure timeout.
            self.polling_since = None;
            self.ballot.reset();
            self.restart_failure_timer(ctx);
        }
        let is_repeated_request = (voted_epoch, voted_for) == (epoch, Some(manager));
        if can_vote || is_repeated_request {
            self.persist_vote(epoch, manager, ctx);
        }
    }

    fn persist_vote(&mut self, epoch: u32, to: NodeId, ctx: GroupCtx<'_, '_>) {
        debug_assert!(
            epoch > self.ballot.voted_epoch
                || (epoch, Some(to)) == (self.ballot.voted_epoch, self.ballot.voted_for),
            "a manager promises an epoch to only one manager"
        );
        (self.ballot.voted_epoch, self.ballot.voted_for) = (epoch, Some(to));
        let (partition, kind) = (self.partition, ChangeKind::Vote { epoch, to });
        ctx.persist(LogChange { partition, kind });
    }

    /// Called when a vote for a manager is on disk.
    pub(crate) fn on_vote_persisted(&mut self, epoch: u32, to: NodeId, ctx: GroupCtx<'_, '_>) {
        if to == self.id {
            self.count_vote(to, epoch, ctx);
        } else if epoch == self.ballot.voted_epoch {
            // A manager has no log whose end it could report.
            let (last, in_sync) = (Position::default(), self.in_sync);
            self.send_in_epoch(epoch, to, Body::Vote { last, in_sync }, ctx);
        }
    }

    pub(crate) fn count_vote(&mut self, voter: NodeId, epoch: u32, ctx: GroupCtx<'_, '_>) {
        if self.ballot.requested_epoch == Some(epoch) {
            debug_assert!(
                epoch == self.ballot.voted_epoch,
                "it stops asking once it has promised a higher epoch"
            );
            self.ballot.votes |= voter.bit();
            if self.has_majority(ctx.structure) {
                // Goes on to choose and appoint the leader.
                self.choose(ctx);
            }
        }
    }

    fn has_majority(&self, structure: &Structure) -> bool {
        self.ballot.votes.count_ones() > u32::from(structure.managers / 2)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::sync::Arc;

    use serde_json::{Value as Json, json};

    use crate::primitives::promise::Promise;
    use crate::primitives::time::SimTime;
    use crate::promise::State;
    use crate::run::{self, Run};
    use crate::scenario::Scenario;
    use crate::trace::Kind;

    fn run_to_end(managers: u8, ack: &str, script: &Json, seed: u64) -> Box<dyn Run> {
        let scenario = Scenario::from_document(json!({
            "version": 1, "title": "Managers",
            "protocol": {
                "kind": "single_leader", "promotion": "reachable", "managers": managers,
                "ack": { "mode": ack, "timeout_ms": 300 }, "heartbeat_ms": 50, "failure_timeout_ms": 300
            },
            "network": { "replication_lag_ms": 20, "client_timeout_ms": 400 },
            "clients": [{ "name": "App", "random": { "keys": ["x"], "writes_per_s": 30 } }],
            "script": script, "limits": { "time_ms": 5000 }
        }));
        let mut run = run::open(Arc::new(scenario.expect("valid")), seed);
        run.seek(SimTime(u64::MAX));
        run
    }

    /// Each promotion: the epoch, the new leader, and the time in milliseconds.
    fn leaders(run: &dyn Run) -> Vec<(u32, u8, u64)> {
        let leader = |kind: &Kind| match *kind {
            Kind::Promoted { node, epoch, .. } => Some((epoch, node.0)),
            _ => None,
        };
        let records = run.records().iter();
        let promoted = records.filter_map(|record| {
            let (epoch, node) = leader(&record.kind)?;
            Some((epoch, node, record.at.0 / 1000))
        });
        promoted.collect()
    }

    #[test]
    fn a_manager_that_is_cut_off_replaces_nobody() {
        let all = ["L", "F1", "F2"];
        // It still reaches the followers, and not the leader.
        for from in [&all[..], &all[..1]] {
            let script = json!([{ "at_ms": 1000, "cut": "manager", "from": from }]);
            assert_eq!(
                leaders(run_to_end(3, "async", &script, 1).as_ref()).len(),
                1
            );
        }
        let script = json!([{ "at_ms": 1000, "cut": "manager", "from": "L" }]);
        assert!(leaders(run_to_end(1, "async", &script, 1).as_ref()).len() > 1);
    }

    #[test]
    fn a_manager_that_lost_the_votes_obeys_an_order_in_a_new_epoch() {
        let failover = [
            json!({ "at_ms": 500, "cut": "manager", "from": ["manager 2", "manager 3"] }),
            json!({ "at_ms": 1000, "crash": "L" }),
        ];
        let led = leaders(run_to_end(3, "async", &json!(failover), 1).as_ref());
        let (epoch, leader, _) = led[1];
        let other = 3 - leader;
        let order = json!({ "at_ms": 3000, "promote": format!("F{other}"), "forced": true });
        let script = json!([failover[0], failover[1], order]);
        let (next, last, _) = leaders(run_to_end(3, "async", &script, 1).as_ref())[2];
        assert_eq!((next, last), (epoch + 1, other));
    }

    #[test]
    fn a_leader_that_crashes_is_replaced_once_and_soon() {
        for seed in 0..40 {
            // One manager may be down too: the first or the second one.
            let down =
                [json!([]), json!(["manager"]), json!(["manager 2"])][seed as usize % 3].clone();
            let mut script = vec![json!({ "at_ms": 1500, "crash": "L" })];
            let crash = |name: &Json| json!({ "at_ms": 500, "crash": name });
            script.extend(down.as_array().into_iter().flatten().map(crash));
            let led = leaders(run_to_end(3, "async", &json!(script), seed).as_ref());
            assert_eq!(led.len(), 2, "seed {seed}: {led:?}");
            assert!((1750..2300).contains(&led[1].2), "seed {seed}: {led:?}");
        }
    }

    #[test]
    fn most_managers_replace_a_leader_that_goes_on_elsewhere() {
        let script = json!([
            { "at_ms": 1000, "cut": ["L", "App", "manager"], "from": ["F1", "F2", "manager 2", "manager 3"] },
            { "at_ms": 3000, "heal": "all" }
        ]);
        let run = run_to_end(3, "async", &script, 1);
        assert_eq!(leaders(run.as_ref()).len(), 2);
        assert_eq!(run.verdict(Promise::NoAckedWriteLost).state, State::Broken);
    }

    #[test]
    fn no_epoch_has_two_leaders() {
        for seed in 0..150_u64 {
            let places = ["manager", "manager 2", "manager 3", "leader", "F1", "F2"];
            let one = |step: u64| places[((seed / 2 + step * 5) % 6) as usize];
            let at = |step: u64| 300 + (seed * 71 + step * 977) % 3000;
            let script: Vec<Json> = (0..3)
                .flat_map(|step| {
                    let other = one(step + 1 + seed % 3);
                    [
                        json!({ "at_ms": at(step), "crash": one(step) }),
                        json!({ "at_ms": at(step) + 500, "restart": one(step) }),
                        json!({ "at_ms": at(step + 3), "cut": one(step + 2), "from": [other, "manager 2"] }),
                    ]
                })
                .chain([json!({ "at_ms": 3800, "heal": "all" })])
                .collect();
            let ack = if seed % 2 == 0 { "async" } else { "in_sync" };
            let run = run_to_end(3, ack, &json!(script), seed);
            let mut led = BTreeMap::new();
            for (epoch, node, _) in leaders(run.as_ref()) {
                assert_eq!(
                    *led.entry(epoch).or_insert(node),
                    node,
                    "seed {seed}, epoch {epoch}"
                );
            }
            if ack == "in_sync" {
                let state = run.verdict(Promise::NoAckedWriteLost).state;
                assert_ne!(state, State::Broken, "seed {seed}");
            }
        }
    }
}
