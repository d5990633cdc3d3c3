//! With `shares_leader`, one replica leads all partitions.
//!
//! The first partition elects as usual. In the other partitions, the only candidate is the first partition's leader. A voter with
//! a newer log still votes for it, and sends it the entries that it lacks. The winner of an election appoints whoever has the best
//! log, and that is then the winner itself. Only if the logs have diverged, or those entries are late, does it appoint the voter.
//!
//! A `Group` is one replica's state for one partition.

use crate::primitives::ids::PartitionId;
use crate::protocol::single_leader::{Group, GroupCtx, Timer};
use crate::scenario::Promotion;
use crate::view::Role;

fn shares_leader(ctx: GroupCtx<'_, '_>) -> bool {
    ctx.settings.options.shares_leader && ctx.structure.promotion == Promotion::Majority
}

impl Group {
    /// Whether this partition takes its leader from the first one.
    pub(crate) fn inherits_leader(&self, ctx: GroupCtx<'_, '_>) -> bool {
        self.partition.0 > 0 && shares_leader(ctx)
    }

    /// After a promotion in the first partition, makes the other partitions call `claim_partition` without waiting for their
    /// timeouts.
    pub(crate) fn claim_other_partitions(&self, ctx: GroupCtx<'_, '_>) {
        if self.partition.0 == 0 && shares_leader(ctx) {
            for partition in 1..ctx.structure.partitions {
                let after_us = 0;
                ctx.set_timer(Timer::Silence(PartitionId(partition)), after_us);
            }
        }
    }

    /// Starts an election without a pre-vote, since a majority has just lost the first partition's leader. A leader that still
    /// sends heartbeats stays, because it may be handing over.
    pub(crate) fn claim_partition(&mut self, ctx: GroupCtx<'_, '_>) {
        // `silent_us` is 0 unless the leader has missed two heartbeats.
        if self.role == Role::Follower
            && self.silent_us(ctx.now, ctx.settings) > 0
            && self.may_campaign(ctx)
        {
            self.start_election(ctx);
        }
    }
}
