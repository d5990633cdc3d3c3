//! Acknowledgements that go to every member, so that none has to wait for the leader's word.
//!
//! A member commits by the leader's own rule: an entry of the current epoch that a majority has on disk, and every member that
//! the leader waits for. If such a message is lost, the member still hears of the commit from the leader.

use super::members;
use crate::primitives::ids::{NodeId, Position};
use crate::protocol::NODES_MAX;
use crate::protocol::single_leader::{Body, Group, GroupCtx};
use crate::view::Role;

/// What a member has heard and said.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct SharedAcks {
    /// By replica: the last entry that it had on disk while it followed the leader that made this entry.
    has: [Position; NODES_MAX],
    /// Whom the leader waits for beyond a majority, as bits; `None` until it has said so.
    awaited: Option<u16>,
    /// How many final entries it has begun to apply.
    delivered: u32,
}

impl SharedAcks {
    pub fn hear(&mut self, from: NodeId, upto: Position, awaited: Option<u16>) {
        let has = &mut self.has[usize::from(from.0)];
        if upto > *has {
            (*has, self.awaited) = (upto, awaited.or(self.awaited));
        }
    }

    /// Call this after every event.
    pub fn mind(&mut self, log: &mut Group, ctx: GroupCtx<'_, '_>) {
        let leads = log.role == Role::Leader;
        let upto = log.position(if leads {
            log.persisted
        } else {
            log.persisted.min(log.follower.verified)
        });
        if upto.epoch == log.epoch && upto > self.has[usize::from(log.id.0)] {
            let awaited = leads.then(|| members::patience_us(ctx).map_or(0, |_| log.members()));
            self.hear(log.id, upto, awaited);
            // The leader gets the usual acknowledgement.
            for other in ctx
                .structure
                .replicas()
                .filter(|other| *other != log.id && Some(*other) != log.leader)
            {
                log.send(other, Body::Has { upto, awaited }, ctx);
            }
        }
        if !leads {
            let known = self.has.iter().filter(|at| {
                at.epoch == log.epoch && at.index <= upto.index && log.position(at.index) == **at
            });
            let last = known
                .filter(|at| self.is_final(**at, ctx.structure.majority()))
                .max();
            log.committed = log.committed.max(last.map_or(0, |at| at.index));
        }
        let final_here = log.committed.min(log.persisted);
        if final_here > std::mem::replace(&mut self.delivered, final_here) {
            log.apply_later_up_to(final_here, ctx);
        }
    }

    fn is_final(&self, at: Position, majority: usize) -> bool {
        let holders = self
            .has
            .iter()
            .enumerate()
            .filter(|(_, has)| has.epoch == at.epoch && has.index >= at.index);
        let holders = holders.fold(0_u16, |all, (node, _)| all | 1 << node);
        holders.count_ones() as usize >= majority
            && self.awaited.is_some_and(|awaited| awaited & !holders == 0)
    }
}
