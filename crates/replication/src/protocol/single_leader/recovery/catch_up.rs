//! Catch-up after an election: the winner first fetches the entries that it lacks, as in MongoDB.
//!
//! A replica that refuses a candidate for its shorter log sends it the missing entries. The candidate could as well have got the
//! resulting log from the last leader, so Raft's safety argument still holds.

use crate::primitives::ids::{NodeId, Position};
use crate::protocol::single_leader::log::Entry;
use crate::protocol::single_leader::{Body, Group, GroupCtx, Timer};
use crate::view::Role;

impl Group {
    /// Sends a candidate the entries after `previous`, which is its last one, unless the two logs have diverged.
    pub(crate) fn send_catch_up(
        &self,
        candidate: NodeId,
        previous: Position,
        ctx: GroupCtx<'_, '_>,
    ) {
        if previous.index < self.length() && self.position(previous.index) == previous {
            let entries = self
                .log
                .range(previous.index as usize..self.log.len())
                .copied()
                .collect();
            self.send(candidate, Body::CatchUp { previous, entries }, ctx);
        }
    }

    /// On the candidate: appends those of `entries`, which follow `previous`, that continue this log. Another replica may have sent
    /// the first ones already.
    pub(crate) fn on_catch_up(
        &mut self,
        from: NodeId,
        previous: Position,
        entries: &[Entry],
        ctx: GroupCtx<'_, '_>,
    ) {
        // With `previous` in front, the offset of this log's last position is the number of entries that it already has.
        let mut positions = [previous]
            .into_iter()
            .chain(entries.iter().map(|entry| entry.position));
        if self.role == Role::Candidate
            && let Some(known) = positions.position(|position| position == self.last())
        {
            let new = &entries[known..];
            // Stops at an entry in the format of another storage version.
            let new = &new[..self.count_compatible(from, new, ctx)];
            if !new.is_empty() {
                self.append_entries(new.iter().map(Entry::as_received).collect(), ctx);
            }
        }
    }

    /// Gives the other replicas one round trip to send entries, after this one has won. It chooses the leader when the timer fires.
    pub(crate) fn wait_for_catch_up(&self, ctx: GroupCtx<'_, '_>) {
        let wait_us = self.slow_round_trip_us(ctx);
        ctx.set_timer(Timer::Choose(self.partition), wait_us);
    }
}
