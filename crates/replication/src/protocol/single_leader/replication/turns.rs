//! How a commit waits in MySQL Group Replication, whose members take turns in one order.
//!
//! A write needs every member's turn. The others skip a silent member's turn after two heartbeats, for each write anew, until they
//! expel it. Then a majority has to confirm that, which takes a second round trip.

use std::collections::VecDeque;

use crate::primitives::time::LocalTime;
use crate::protocol::single_leader::{Group, GroupCtx, Timer};
use crate::scenario::{Ack, MemberWait, Settings};

/// How far a leader's uncommitted entries have come.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Turns {
    /// The entries that wait for members, by index, and when each stops waiting.
    deadlines: VecDeque<(u32, LocalTime)>,
    /// How many entries no longer wait for members.
    released: u32,
    /// The rounds of heartbeats that a majority has yet to answer, each after the number of entries that it confirms.
    rounds: VecDeque<(u32, u32)>,
}

/// Whether these rules apply.
pub(crate) fn takes_turns(settings: &Settings) -> bool {
    settings.ack == Ack::Quorum && settings.options.waits_for_members == MemberWait::Briefly
}

/// How long a write waits for a silent member.
pub(crate) fn skip_after_us(settings: &Settings) -> u64 {
    2 * settings.heartbeat_us
}

impl Group {
    /// It has appended an entry.
    pub(crate) fn begin_turn(&mut self, index: u32, ctx: GroupCtx<'_, '_>) {
        if takes_turns(ctx.settings) {
            let deadline = LocalTime(ctx.now.0 + skip_after_us(ctx.settings) as i64);
            let turns = self.leading.turns.get_or_insert_default();
            turns.deadlines.push_back((index, deadline));
        }
    }

    /// Its latest entry had already waited for this long at another member.
    pub(crate) fn shorten_turn(&mut self, waited_us: u64) {
        let turns = self.leading.turns.as_deref_mut();
        if let Some((_, deadline)) = turns.and_then(|turns| turns.deadlines.back_mut()) {
            deadline.0 -= waited_us as i64;
        }
    }

    /// How many entries may be committed, of those that a majority has.
    pub(crate) fn end_turns(
        &mut self,
        by_majority: u32,
        by_members: u32,
        ctx: GroupCtx<'_, '_>,
    ) -> u32 {
        let mut turns = self.leading.turns.take().unwrap_or_default();
        let overdue = turns
            .deadlines
            .iter()
            .filter(|(_, deadline)| *deadline <= ctx.now);
        let skipped = overdue.map(|(index, _)| *index).max().unwrap_or(0);
        let released = by_members.max(skipped).min(by_majority);
        if released > turns.released.max(self.committed) {
            turns.released = released;
            turns.deadlines.retain(|(index, _)| *index > released);
            self.announce_commit(u16::MAX, ctx);
            turns.rounds.push_back((released, self.leading.rounds));
        }
        let deadlines = turns
            .deadlines
            .iter()
            .map(|(_, deadline)| deadline.0 - ctx.now.0);
        match deadlines.filter(|left_us| *left_us > 0).min() {
            Some(left_us) => ctx.set_timer(Timer::Skip(self.partition), left_us as u64),
            None => ctx.cancel_timer(Timer::Skip(self.partition)),
        }
        let (answered, mut confirmed) = (self.confirmed_round(), self.committed);
        while let Some((upto, _)) = turns.rounds.pop_front_if(|(_, round)| *round <= answered) {
            confirmed = upto;
        }
        self.leading.turns = Some(turns);
        confirmed.min(by_majority)
    }
}
