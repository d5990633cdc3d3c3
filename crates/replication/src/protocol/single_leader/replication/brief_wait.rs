//! `MemberWait::Briefly`: how a commit waits for a silent member in MySQL Group Replication.
//!
//! A write needs every member's acknowledgement. A silent member is skipped after two heartbeats, for each write anew, until it
//! is expelled. An entry that no longer waits for members is *released*. It commits once a majority has also acknowledged the
//! next round of heartbeats, which takes a second round trip. Numbers of entries are prefix lengths of the log.

use std::collections::VecDeque;

use crate::primitives::time::LocalTime;
use crate::protocol::single_leader::{Group, GroupCtx, Timer};
use crate::scenario::{Ack, MemberWait, Settings};

/// The progress of a leader's uncommitted entries.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct BriefWait {
    /// The entries that wait for members, by index, and when each stops waiting.
    deadlines: VecDeque<(u32, LocalTime)>,
    /// How many entries no longer wait for members.
    released: u32,
    /// The heartbeat rounds that a majority has yet to acknowledge, as `(entries released before it, round number)`.
    rounds: VecDeque<(u32, u32)>,
}

pub(crate) fn waits_briefly(settings: &Settings) -> bool {
    settings.ack == Ack::Quorum && settings.options.waits_for_members == MemberWait::Briefly
}

/// How long a write waits for a silent member.
pub(crate) fn skip_after_us(settings: &Settings) -> u64 {
    2 * settings.heartbeat_us
}

impl Group {
    /// Sets the deadline of a newly appended entry.
    pub(crate) fn start_brief_wait(&mut self, index: u32, ctx: GroupCtx<'_, '_>) {
        if waits_briefly(ctx.settings) {
            let deadline = LocalTime(ctx.now.0 + skip_after_us(ctx.settings) as i64);
            let wait = self.leading.brief_wait.get_or_insert_default();
            wait.deadlines.push_back((index, deadline));
        }
    }

    /// Brings the latest entry's deadline forward by the time that it had already waited at another member.
    pub(crate) fn shorten_brief_wait(&mut self, waited_us: u64) {
        let wait = self.leading.brief_wait.as_deref_mut();
        if let Some((_, deadline)) = wait.and_then(|wait| wait.deadlines.back_mut()) {
            deadline.0 -= waited_us as i64;
        }
    }

    /// Returns how many entries may be committed, given how many a majority has and how many all members have.
    pub(crate) fn committable_after_brief_wait(
        &mut self,
        by_majority: u32,
        by_members: u32,
        ctx: GroupCtx<'_, '_>,
    ) -> u32 {
        let mut wait = self.leading.brief_wait.take().unwrap_or_default();
        let overdue = wait
            .deadlines
            .iter()
            .filter(|(_, deadline)| *deadline <= ctx.now);
        let last_overdue = overdue.map(|(index, _)| *index).max().unwrap_or(0);
        let released = by_members.max(last_overdue).min(by_majority);
        if released > wait.released.max(self.committed) {
            wait.released = released;
            wait.deadlines.retain(|(index, _)| *index > released);
            // Starts the round of heartbeats that confirms these entries.
            let all_nodes = u16::MAX;
            self.announce_commit(all_nodes, ctx);
            wait.rounds.push_back((released, self.leading.rounds));
        }
        let times_left_us = wait
            .deadlines
            .iter()
            .map(|(_, deadline)| deadline.0 - ctx.now.0);
        match times_left_us.filter(|left_us| *left_us > 0).min() {
            Some(left_us) => ctx.set_timer(Timer::Skip(self.partition), left_us as u64),
            None => ctx.cancel_timer(Timer::Skip(self.partition)),
        }
        let acked_round = self.confirmed_round();
        let mut confirmed = self.committed;
        while let Some((upto, _)) = wait.rounds.pop_front_if(|(_, round)| *round <= acked_round) {
            confirmed = upto;
        }
        self.leading.brief_wait = Some(wait);
        confirmed.min(by_majority)
    }
}
