//! A group whose commits wait for every member, as in Galera and MySQL Group Replication.
//!
//! A majority is still needed, so this only delays a commit. A silent replica is expelled after the failure timeout. It is a
//! member again once it has all that is committed. For a group that waits only briefly, see `turns.rs`.

use super::turns::takes_turns;
use crate::protocol::single_leader::{Group, GroupCtx};
use crate::scenario::{Ack, AckWhen, MemberWait};
use crate::trace::Kind;

/// After how much silence a member is expelled; `None` if any majority is enough.
pub(crate) fn patience_us(ctx: GroupCtx<'_, '_>) -> Option<u64> {
    match (ctx.settings.ack, ctx.settings.options.waits_for_members) {
        (Ack::Quorum, MemberWait::Briefly | MemberWait::UntilExpelled) => {
            Some(ctx.settings.failure_timeout_us)
        }
        _ => None,
    }
}

impl Group {
    /// How many of the entries that a majority has may be committed.
    pub(crate) fn agreed_by_members(&mut self, by_majority: u32, ctx: GroupCtx<'_, '_>) -> u32 {
        let by_members = self.held_by_members(ctx);
        if takes_turns(ctx.settings) {
            self.end_turns(by_majority, by_members, ctx)
        } else {
            by_majority.min(by_members)
        }
    }

    /// It has just been elected among equals. A member that was silent for as long as its predecessor must not get a second
    /// timeout, so all have only a heartbeat and a slow round trip to answer.
    pub(crate) fn hurry_members(&mut self, ctx: GroupCtx<'_, '_>) {
        if !takes_turns(ctx.settings) && self.silence_among_equals_us(ctx).is_some() {
            let grace_us = ctx.settings.heartbeat_us + self.slow_round_trip_us(ctx);
            let spent_us = ctx.settings.failure_timeout_us.saturating_sub(grace_us);
            for progress in &mut self.leading.progress {
                progress.heard.0 = ctx.now.0 - spent_us as i64;
            }
        }
    }

    /// Expels and admits members. Returns how many entries all other members have, or `u32::MAX` if none is waited for.
    fn held_by_members(&mut self, ctx: GroupCtx<'_, '_>) -> u32 {
        let Some(patience_us) = patience_us(ctx) else {
            self.leading.awaited = 0;
            return u32::MAX;
        };
        let (node, partition, mut held) = (self.id, self.partition, u32::MAX);
        for (of, progress) in ctx
            .structure
            .replicas()
            .zip(&mut self.leading.progress)
            .filter(|(of, _)| *of != node)
        {
            let is_heard = ctx.now.0 < progress.heard.0.saturating_add_unsigned(patience_us);
            let connected = is_heard && (progress.connected || progress.matched >= self.committed);
            if connected != progress.connected {
                progress.connected = connected;
                ctx.note(Kind::Standby {
                    node,
                    partition,
                    of,
                    connected,
                });
            }
            if connected {
                held = held.min(progress.matched);
            }
        }
        self.leading.awaited = self.members().count_ones() as u8;
        held
    }

    /// Whether all other members have applied an entry, or no write waits for that.
    pub(crate) fn members_show(&self, index: u32, ctx: GroupCtx<'_, '_>) -> bool {
        let mut all = ctx.structure.replicas().zip(&self.leading.progress);
        !ctx.settings.options.ack_all_members
            || all.all(|(of, progress)| {
                of == self.id || !progress.connected || progress.counted(AckWhen::Applied) >= index
            })
    }

    /// The members, as bits, as far as a leader knows.
    pub(crate) fn members(&self) -> u16 {
        let progress = self.leading.progress.iter().enumerate();
        progress
            .filter(|(_, progress)| progress.connected)
            .fold(0, |all, (node, _)| all | 1 << node)
    }
}
