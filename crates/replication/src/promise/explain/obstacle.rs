//! Finds the fault that kept a write from being sent to a replica. Without such a fault, the write is only late.
//!
//! An *epoch* numbers the terms of leaders. `tr!` translates a text, and fills its placeholders from arguments and local variables.

use text::tr;

use crate::primitives::ids::{NodeId, Version};
use crate::promise::Context;
use crate::promise::explain::missing::MissingWrite;
use crate::promise::explain::words;
use crate::trace::Seq;

/// A fault that keeps a write from a replica. Each `Seq` is the number of a record that proves it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Obstacle {
    /// The replica was down when the write began.
    Down { crashed: Seq },
    /// The replica still considered itself the leader, and its successor took the write.
    Replaced {
        old_promoted: Seq,
        new_leader: NodeId,
        promoted: Seq,
    },
    /// The leader that took the write had already been replaced.
    OldLeader { new_leader: NodeId, promoted: Seq },
    /// The link from the leader that took the write was cut.
    CutOff {
        from: NodeId,
        promoted: Seq,
        cut: Seq,
    },
}

impl Obstacle {
    /// The fault that kept the write `missing` from reaching `node` before the record `before`. The write began at the record
    /// `invoked`.
    pub(super) fn find(
        ctx: &Context<'_>,
        node: NodeId,
        missing: MissingWrite,
        invoked: Seq,
        before: Seq,
    ) -> Option<Self> {
        if let Some(crashed) = ctx.down_since(node, invoked.min(before)) {
            return Some(Obstacle::Down { crashed });
        }
        let Version::Log(position) = missing.version else {
            return None;
        };
        let partition = ctx.scenario.partition_of(missing.key);
        // The promotion of the leader that took the write.
        let leader = ctx
            .index
            .promotion(partition, position.epoch)
            .filter(|leader| leader.node != node && leader.seq < before)?;
        let promoted = leader.seq;
        // Either `node` still acted as the leader of an older epoch, or its link to the new leader was cut.
        match ctx.active_promotion(node, partition, before) {
            Some(old) if old.epoch < leader.epoch => Some(Obstacle::Replaced {
                old_promoted: old.seq,
                new_leader: leader.node,
                promoted,
            }),
            _ => Some(Obstacle::CutOff {
                from: leader.node,
                promoted,
                cut: ctx.cut_since([leader.node, node], before)?,
            }),
        }
    }

    /// The records that prove the obstacle.
    pub(super) fn evidence(self) -> [Option<Seq>; 2] {
        match self {
            Obstacle::Down { crashed: seq } | Obstacle::OldLeader { promoted: seq, .. } => {
                [Some(seq), None]
            }
            Obstacle::Replaced {
                old_promoted,
                promoted,
                ..
            } => [Some(old_promoted), Some(promoted)],
            Obstacle::CutOff { promoted, cut, .. } => [Some(promoted), Some(cut)],
        }
    }

    /// Describes the obstacle in a clause, without a full stop.
    pub(super) fn clause(self, ctx: &Context<'_>, node: NodeId, missing: MissingWrite) -> String {
        let names = ctx.names();
        let (write, replica) = (words::write_label(missing.write), names.node(node));
        let time_of = |seq| words::time(ctx.time_of(seq));
        match self {
            Obstacle::Down { crashed } => tr!(
                "{replica} had crashed at {when}, and was down when {write} was written",
                when = time_of(crashed)
            ),
            Obstacle::Replaced {
                new_leader,
                promoted,
                ..
            } => tr!(
                "{replica} still acted as the leader, although {leader} had replaced it at {when}",
                when = time_of(promoted),
                leader = names.node(new_leader)
            ),
            Obstacle::OldLeader {
                new_leader,
                promoted,
            } => tr!(
                "{write} had gone to the old leader, although {leader} had replaced it at {when}",
                when = time_of(promoted),
                leader = names.node(new_leader)
            ),
            Obstacle::CutOff { from, cut, .. } => tr!(
                "{replica} had been cut off from {leader} since {when}",
                when = time_of(cut),
                leader = names.node(from)
            ),
        }
    }
}
