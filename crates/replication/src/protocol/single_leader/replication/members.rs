//! A group whose commits wait for every member, as in Galera and MySQL Group Replication.
//!
//! A majority is still needed, so this only delays a commit. A silent replica is expelled after the failure timeout. It is a
//! member again once it has all that is committed. For a group that waits only briefly, see `brief_wait.rs`.
//!
//! A follower is a *member* while the leader's `Progress` for it says `connected`. `matched` counts the entries on its disk.

use super::brief_wait::waits_briefly;
use crate::protocol::single_leader::{Group, GroupCtx};
use crate::scenario::{Ack, AckWhen, MemberWait};
use crate::trace::Kind;

/// After how much silence a member is expelled; `None` if any majority is enough.
pub(crate) fn expel_after_us(ctx: GroupCtx<'_, '_>) -> Option<u64> {
    match (ctx.settings.ack, ctx.settings.options.waits_for_members) {
        (Ack::Quorum, MemberWait::Briefly | MemberWait::UntilExpelled) => {
            Some(ctx.settings.failure_timeout_us)
        }
        _ => None,
    }
}

impl Group {
    /// Returns how many entries may be committed, of the `by_majority` that a majority has.
    pub(crate) fn committable_with_members(
        &mut self,
        by_majority: u32,
        ctx: GroupCtx<'_, '_>,
    ) -> u32 {
        let by_members = self.update_members(ctx);
        if waits_briefly(ctx.settings) {
            self.committable_after_brief_wait(by_majority, by_members, ctx)
        } else {
            by_majority.min(by_members)
        }
    }

    /// After an election, gives the members only a heartbeat and a slow round trip to answer before they are expelled. Otherwise a
    /// member that fell silent together with the previous leader would get a second full timeout.
    pub(crate) fn shorten_member_timeouts(&mut self, ctx: GroupCtx<'_, '_>) {
        let all_accept_writes = self.sequencer_timeout_us(ctx).is_some();
        if all_accept_writes && !waits_briefly(ctx.settings) {
            let grace_us = ctx.settings.heartbeat_us + self.slow_round_trip_us(ctx);
            let spent_us = ctx.settings.failure_timeout_us.saturating_sub(grace_us);
            // Backdates the last contact, as if the rest of the timeout had already passed.
            for progress in &mut self.leading.progress {
                progress.last_heard.0 = ctx.now.0 - spent_us as i64;
            }
        }
    }

    /// Expels and admits members. Returns how many entries all other members have, or `u32::MAX` if none is waited for.
    fn update_members(&mut self, ctx: GroupCtx<'_, '_>) -> u32 {
        let Some(timeout_us) = expel_after_us(ctx) else {
            self.leading.awaited = 0;
            return u32::MAX;
        };
        let (node, partition) = (self.id, self.partition);
        let mut on_all = u32::MAX;
        for (member, progress) in ctx
            .structure
            .replicas()
            .zip(&mut self.leading.progress)
            .filter(|(member, _)| *member != node)
        {
            let is_heard = ctx.now.0 < progress.last_heard.0.saturating_add_unsigned(timeout_us);
            let connected = is_heard && (progress.connected || progress.matched >= self.committed);
            if connected != progress.connected {
                progress.connected = connected;
                ctx.note(Kind::Standby {
                    node,
                    partition,
                    of: member,
                    connected,
                });
            }
            if connected {
                on_all = on_all.min(progress.matched);
            }
        }
        self.leading.awaited = self.members().count_ones() as u8;
        on_all
    }

    /// Whether all other members have applied an entry, or no write waits for that.
    pub(crate) fn all_members_applied(&self, index: u32, ctx: GroupCtx<'_, '_>) -> bool {
        let mut followers = ctx.structure.replicas().zip(&self.leading.progress);
        !ctx.settings.options.ack_all_members
            || followers.all(|(member, progress)| {
                member == self.id
                    || !progress.connected
                    || progress.counted(AckWhen::Applied) >= index
            })
    }

    /// The members as the leader knows them, as a bitmask.
    pub(crate) fn members(&self) -> u16 {
        let progress = self.leading.progress.iter().enumerate();
        progress
            .filter(|(_, progress)| progress.connected)
            .fold(0, |all, (node, _)| all | (1 << node))
    }
}
