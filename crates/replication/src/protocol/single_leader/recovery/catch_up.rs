//! The winner of an election first fetches what others have and it lacks, as in MongoDB.
//!
//! A replica that refuses a candidate for its shorter log sends it the rest. The candidate then has a log that it could as well
//! have got from the last leader, so Raft's argument holds as before.

use crate::primitives::ids::{NodeId, Place, Position};
use crate::protocol::single_leader::log::Entry;
use crate::protocol::single_leader::{Body, Group, GroupCtx, Timer};
use crate::view::Role;

impl Group {
    /// Sends a candidate the entries after its last one, unless the two logs have diverged.
    pub(crate) fn offer_rest(&self, candidate: NodeId, previous: Position, ctx: GroupCtx<'_, '_>) {
        if previous.index < self.length() && self.position(previous.index) == previous {
            let entries = self
                .log
                .range(previous.index as usize..self.log.len())
                .copied()
                .collect();
            self.send(candidate, Body::Rest { previous, entries }, ctx);
        }
    }

    /// Takes those of the entries that continue its log. Another replica may have sent the first ones already.
    pub(crate) fn take_rest(
        &mut self,
        from: NodeId,
        previous: Position,
        entries: &[Entry],
        ctx: GroupCtx<'_, '_>,
    ) {
        let mut ends = [previous]
            .into_iter()
            .chain(entries.iter().map(|entry| entry.position));
        if self.role == Role::Candidate
            && let Some(known) = ends.position(|end| end == self.last())
        {
            let new = &entries[known..];
            let new = &new[..self.appliable(from, new, ctx)];
            if !new.is_empty() {
                self.take(new.iter().map(Entry::as_received).collect(), ctx);
            }
        }
    }

    /// It has won, and gives the other replicas one round trip to answer.
    pub(crate) fn wait_for_rest(&self, ctx: GroupCtx<'_, '_>) {
        let trip_us = ctx
            .settings
            .network
            .slow_round_trip_us(Place::Node(self.id), ctx.structure);
        ctx.set_timer(
            Timer::Choose(self.partition),
            trip_us.min(ctx.settings.failure_timeout_us / 4),
        );
    }
}
