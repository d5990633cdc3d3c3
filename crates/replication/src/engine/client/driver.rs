//! A database driver that hides a failover, as MongoDB's do: it waits for a leader, and sends the request once more.
//!
//! While a request is unanswered, the driver asks all replicas who leads. It retries once a replica names itself, if that is a new
//! leader, or if the first attempt was rejected or its connection broke. Both attempts are one operation. A request that names its
//! replica is a direct connection, and is not retried.
//! An *epoch* numbers the terms of leaders. A *part* is an operation's request to one partition.

use super::{Client, ClientCtx, ClientEffect};
use crate::primitives::ids::{NodeId, OpId, PartitionId};
use crate::primitives::time::SimTime;
use crate::protocol::KnownLeader;
use crate::trace::Outcome;

/// How often the driver asks who leads: MongoDB's `minHeartbeatFrequencyMS`.
const POLL_US: u64 = 500_000;

/// If a leader was silent for longer than this, the connection to it counts as broken.
const SILENCE_US_MAX: u64 = 3 * POLL_US;

/// The driver's state for one operation.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Driver {
    next_poll_at: SimTime,
    /// When the leader that has the request last named itself, or when the operation began.
    leader_confirmed_at: SimTime,
    /// The epoch that the client knew at that time.
    epoch: u32,
    attempts: u8,
    /// How many attempts a replica has rejected. Those had no effect.
    rejections: u8,
}

impl Driver {
    /// The outcome of an operation that ends without an answer.
    pub(super) fn failure_outcome(&self) -> Outcome {
        if self.rejections >= self.attempts {
            Outcome::Refused
        } else {
            Outcome::Unknown
        }
    }
}

impl Client {
    /// The driver for an operation that begins now. There is none with several partitions, in chain replication, for a request that
    /// names its replica (a `route`), or for a client with a connection pool.
    pub(super) fn start_driver(&self, op: OpId, ctx: &mut ClientCtx<'_>) -> Option<Box<Driver>> {
        let scenario = ctx.scenario;
        if !ctx.settings.options.driver_retries
            || scenario.structure.partitions > 1
            || scenario.is_chain()
            || scenario.route(op).is_some()
            || scenario.pool(self.id).is_some()
        {
            return None;
        }
        let next_poll_at = ctx.now.after_us(POLL_US);
        ctx.effects.push(ClientEffect::WakeAt(next_poll_at));
        Some(Box::new(Driver {
            next_poll_at,
            leader_confirmed_at: ctx.now,
            // There is only one partition. Real epochs start at 1, but a client has 0 until it hears of a leader.
            epoch: self.leaders[0].epoch.max(1),
            attempts: 1,
            rejections: 0,
        }))
    }

    /// Asks all replicas who leads, if the pending operation has a driver whose next poll is due.
    pub(super) fn poll_driver(&mut self, ctx: &mut ClientCtx<'_>) {
        if let Some(pending) = &mut self.pending
            && let Some(driver) = &mut pending.driver
            && driver.next_poll_at <= ctx.now
        {
            driver.next_poll_at = ctx.now.after_us(POLL_US);
            ctx.effects.push(ClientEffect::WakeAt(driver.next_poll_at));
            self.probe_all(ctx);
        }
    }

    /// Handles a replica's rejection of the pending operation. That ends the operation, unless a driver goes on with it.
    pub(super) fn on_rejection(&mut self, from: NodeId, ctx: &mut ClientCtx<'_>) {
        let Some(pending) = &mut self.pending else {
            return;
        };
        let Some(driver) = &mut pending.driver else {
            return self.end_operation(Outcome::Refused, ctx);
        };
        driver.rejections += 1;
        let is_latest_attempt = pending.parts.iter().any(|part| part.replica == from);
        let has_retried = driver.attempts != 1;
        if !has_retried {
            self.probe_all(ctx);
        } else if is_latest_attempt {
            let outcome = driver.failure_outcome();
            self.end_operation(outcome, ctx);
        }
    }

    /// Handles a probe's answer. If `from` names itself as the current leader and the first attempt has failed, the driver
    /// retries there. If the retry has failed too, the operation ends.
    pub(super) fn retry_after_failover(
        &mut self,
        from: NodeId,
        partition: PartitionId,
        leader: KnownLeader,
        ctx: &mut ClientCtx<'_>,
    ) {
        let is_current = self.leaders.get(usize::from(partition.0)) == Some(&leader);
        if is_current
            && leader.node == Some(from)
            && let Some(pending) = &mut self.pending
            && let Some(driver) = &mut pending.driver
            && let [part] = &mut pending.parts[..]
            && part.leader_only
        {
            // The latest attempt has failed if the leader or its epoch has changed since, or if the connection broke.
            let has_failed = part.replica != from
                || leader.epoch > driver.epoch
                || ctx.now.since_us(driver.leader_confirmed_at) > SILENCE_US_MAX;
            (driver.leader_confirmed_at, driver.epoch) = (ctx.now, leader.epoch);
            if driver.attempts == 1 && (has_failed || driver.rejections > 0) {
                (part.replica, driver.attempts) = (from, 2);
                pending.attempt = pending.attempt.saturating_add(1);
                let retry = *part;
                self.send_part(retry, ctx);
            } else if has_failed {
                self.end_operation(Outcome::Unknown, ctx);
            }
        }
    }
}
