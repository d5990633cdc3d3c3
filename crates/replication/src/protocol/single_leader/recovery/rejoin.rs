//! How a restarted member joins its group again, as in MySQL Group Replication.
//!
//! The group has to agree on a new member, so it needs a majority without that member. An offline member answers nothing. It
//! joins once a majority has answered a later heartbeat than the first one that it has seen.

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
    /// It has restarted, and has heard no heartbeat since.
    Offline,
    /// It is still offline. The first heartbeat that it has heard in this epoch was sent then, by the leader's clock.
    Joining { epoch: u32, since: LocalTime },
    /// An operator has formed the group again. It takes part, and has heard no heartbeat since.
    Forced,
}

/// Whether these rules apply.
pub(crate) fn needs_majority(ctx: GroupCtx<'_, '_>) -> bool {
    ctx.settings.options.rejoin_needs_majority && ctx.structure.promotion == Promotion::Majority
}

impl Group {
    /// After a restart.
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

    /// An operator forms the group again.
    pub(crate) fn force_rejoin(&mut self) {
        if self.follower.membership != Membership::Online {
            self.follower.membership = Membership::Forced;
        }
    }

    /// When a leader sent the latest heartbeat that a majority has answered. It is constant if these rules don't apply, so
    /// that a search has no more states.
    pub(crate) fn confirmed_heartbeat(&self, ctx: GroupCtx<'_, '_>) -> LocalTime {
        if !needs_majority(ctx) {
            return LocalTime(0);
        }
        LocalTime(self.reached_by_majority(
            |progress| progress.answered.map_or(0, |sent| sent.0),
            ctx.now.0,
        ))
    }

    /// A member that is not online gets a message.
    pub(crate) fn try_to_rejoin(
        &mut self,
        from: NodeId,
        epoch: u32,
        body: &Body,
        ctx: GroupCtx<'_, '_>,
    ) {
        let Body::Heartbeat {
            pulse, confirmed, ..
        } = body
        else {
            return;
        };
        let is_admitted = match self.follower.membership {
            _ if !self.is_offline(ctx) => true,
            Membership::Joining {
                epoch: known,
                since,
            } if epoch <= known => epoch == known && *confirmed > since,
            _ => {
                let since = pulse.sent;
                self.follower.membership = Membership::Joining { epoch, since };
                false
            }
        };
        if is_admitted {
            self.follower.membership = Membership::Online;
            // The measure of outages needs this, and the leader may not have noticed the restart.
            ctx.note(Kind::Standby {
                node: from,
                partition: self.partition,
                of: self.id,
                connected: true,
            });
        }
    }
}
