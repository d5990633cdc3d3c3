//! A driver that hides a failover, as MongoDB's do: it waits for a leader, and sends the request once more.
//!
//! While a request is unanswered, the driver asks all replicas who leads. It retries once a replica names itself, if that is a new
//! leader, or if the first attempt was rejected or its connection broke. Both attempts are one operation. A request that names its
//! replica is a direct connection, and is not retried.

use super::{Client, ClientCtx, ClientEffect};
use crate::primitives::ids::{NodeId, OpId, PartitionId};
use crate::primitives::time::SimTime;
use crate::protocol::KnownLeader;
use crate::trace::Outcome;

/// How often it asks: MongoDB's `minHeartbeatFrequencyMS`.
const POLL_US: u64 = 500_000;

/// What the driver knows of an operation.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Driver {
    poll_at: SimTime,
    /// When the leader that has the request last named itself, or when the operation began.
    heard_at: SimTime,
    /// The epoch that the client knew at that time.
    epoch: u32,
    attempts: u8,
    /// How many attempts a replica has rejected. Those had no effect.
    rejected: u8,
}

impl Driver {
    /// The outcome of an operation that ends without an answer.
    pub(super) fn failure(&self) -> Outcome {
        if self.rejected >= self.attempts {
            Outcome::Refused
        } else {
            Outcome::Unknown
        }
    }
}

impl Client {
    /// The driver for an operation that begins now, if it gets one.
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
        let poll_at = ctx.now.after_us(POLL_US);
        ctx.effects.push(ClientEffect::WakeAt(poll_at));
        Some(Box::new(Driver {
            poll_at,
            heard_at: ctx.now,
            epoch: self.leaders[0].epoch.max(1),
            attempts: 1,
            rejected: 0,
        }))
    }

    fn driver(&mut self) -> Option<&mut Driver> {
        self.busy.as_mut()?.driver.as_deref_mut()
    }

    pub(super) fn poll_for_leader(&mut self, ctx: &mut ClientCtx<'_>) {
        if let Some(driver) = self.driver().filter(|driver| driver.poll_at <= ctx.now) {
            driver.poll_at = ctx.now.after_us(POLL_US);
            ctx.effects.push(ClientEffect::WakeAt(driver.poll_at));
            self.ask_all(ctx);
        }
    }

    /// A replica has rejected its operation. Returns the outcome, unless the driver goes on.
    pub(super) fn after_rejection(
        &mut self,
        from: NodeId,
        ctx: &mut ClientCtx<'_>,
    ) -> Option<Outcome> {
        let is_latest = self
            .busy
            .iter()
            .flat_map(|busy| &busy.parts)
            .any(|(_, node, _)| *node == from);
        let Some(driver) = self.driver() else {
            return Some(Outcome::Refused);
        };
        driver.rejected += 1;
        if driver.attempts > 1 {
            return is_latest.then(|| driver.failure());
        }
        self.ask_all(ctx);
        None
    }

    /// A replica has said who leads a partition.
    pub(super) fn retry_at(
        &mut self,
        from: NodeId,
        partition: PartitionId,
        leader: KnownLeader,
        ctx: &mut ClientCtx<'_>,
    ) {
        let is_current = self.leaders.get(usize::from(partition.0)) == Some(&leader);
        let Some(busy) = self
            .busy
            .as_mut()
            .filter(|_| is_current && leader.node == Some(from))
        else {
            return;
        };
        let (Some(driver), [(_, node, true)]) = (&mut busy.driver, &mut busy.parts[..]) else {
            return;
        };
        let has_failed = *node != from
            || leader.epoch > driver.epoch
            || ctx.now.since_us(driver.heard_at) > 3 * POLL_US;
        (driver.heard_at, driver.epoch) = (ctx.now, leader.epoch);
        if driver.attempts == 1 && (has_failed || driver.rejected > 0) {
            (*node, driver.attempts) = (from, 2);
            busy.attempt = busy.attempt.saturating_add(1);
            let (op, act, attempt) = (busy.op, busy.act, busy.attempt);
            self.send_part(op, act, partition, from, true, attempt, ctx);
        } else if has_failed {
            self.end(Outcome::Unknown, ctx);
        }
    }
}
