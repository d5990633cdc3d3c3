//! How a restarted member joins its group again, as in MySQL Group Replication.
//!
//! The group has to agree on a new member, so it needs a majority without that member. An offline member answers nothing. It
//! joins once a majority has acknowledged a heartbeat that is newer than the first one it saw.
//! Each heartbeat tells it that: its field `confirmed` is the send time of the latest one that a majority has acknowledged.

use crate::primitives::ids::NodeId;
use crate::primitives::time::LocalTime;
use crate::protocol::single_leader::{Body, Group, GroupCtx};
use crate::scenario::Promotion;
use crate::trace::Kind;

/// Whether a replica takes part in its group.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) enum Membership {
    #[default]
    Online,
    /// Restarted, and no heartbeat has arrived since.
    Offline,
    /// Still offline. `since` is the send time of the first heartbeat that arrived in this epoch, by the leader's clock.
    Joining { epoch: u32, since: LocalTime },
    /// Online because an operator has re-formed the group. No heartbeat has arrived since.
    Forced,
}

/// Whether a restarted member stays offline until a majority readmits it.
pub(crate) fn needs_majority(ctx: GroupCtx<'_, '_>) -> bool {
    ctx.settings.options.rejoin_needs_majority && ctx.structure.promotion == Promotion::Majority
}

impl Group {
    /// Called after a restart.
    pub(crate) fn go_offline(&mut self, ctx: GroupCtx<'_, '_>) {
        if needs_majority(ctx) {
            self.follower.membership = Membership::Offline;
        }
    }

    pub(crate) fn is_offline(&self, ctx: GroupCtx<'_, '_>) -> bool {
        !matches!(
            self.follower.membership,
            Membership::Online | Membership::Forced
        ) && needs_majority(ctx)
    }

    /// Called when an operator re-forms the group.
    pub(crate) fn force_rejoin(&mut self) {
        if self.follower.membership != Membership::Online {
            self.follower.membership = Membership::Forced;
        }
    }

    /// The send time of the latest heartbeat that a majority has acknowledged. Constant without [`needs_majority`], so that it
    /// adds no states to the model checker.
    pub(crate) fn confirmed_heartbeat(&self, ctx: GroupCtx<'_, '_>) -> LocalTime {
        if !needs_majority(ctx) {
            return LocalTime(0);
        }
        let leaders_own_us = ctx.now.0;
        LocalTime(self.reached_by_majority(
            |progress| progress.acked_heartbeat_at.map_or(0, |sent| sent.0),
            leaders_own_us,
        ))
    }

    /// Handles a message at a member that is not online. Only heartbeats matter.
    pub(crate) fn try_to_rejoin(
        &mut self,
        from: NodeId,
        epoch: u32,
        body: &Body,
        ctx: GroupCtx<'_, '_>,
    ) {
        let Body::Heartbeat {
            heartbeat,
            confirmed,
            ..
        } = body
        else {
            return;
        };
        let is_admitted = match self.follower.membership {
            // An operator has forced it online, or no majority is needed.
            _ if !self.is_offline(ctx) => true,
            // A heartbeat of an older epoch admits nobody.
            Membership::Joining {
                epoch: joining_epoch,
                since,
            } if epoch <= joining_epoch => epoch == joining_epoch && *confirmed > since,
            // The first heartbeat, or the first one of a new leader: the wait begins.
            _ => {
                let since = heartbeat.sent;
                self.follower.membership = Membership::Joining { epoch, since };
                false
            }
        };
        if is_admitted {
            self.follower.membership = Membership::Online;
            // Records on the leader's behalf that this member is connected. Outage metrics need that, and the leader itself may
            // not have noticed the restart.
            ctx.note(Kind::Standby {
                node: from,
                partition: self.partition,
                of: self.id,
                connected: true,
            });
        }
    }
}
