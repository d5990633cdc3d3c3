//! The option `acks_to_all`: acknowledgements go to every member, so that none has to wait for the leader to announce a commit.
//!
//! A member commits by the leader's own rule: an entry of the current epoch that a majority has on disk, and every member that
//! the leader waits for. If such a message is lost, the member still hears of the commit from the leader.

use super::members;
use crate::primitives::ids::{NodeId, Position};
use crate::protocol::NODES_MAX;
use crate::protocol::single_leader::{Body, Group, GroupCtx};
use crate::view::Role;

/// The acknowledgements that a member has received and sent.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct SharedAcks {
    /// By node id: the last entry that each replica has reported on disk. It reports only entries of the epoch that it is in.
    persisted: [Position; NODES_MAX],
    /// The members that the leader waits for beyond a majority, as a bitmask; `None` until it has announced them.
    awaited: Option<u16>,
    /// How many committed entries are scheduled to be applied.
    delivered: u32,
}

impl SharedAcks {
    pub fn record_ack(&mut self, from: NodeId, upto: Position, awaited: Option<u16>) {
        let persisted = &mut self.persisted[usize::from(from.0)];
        if upto > *persisted {
            (*persisted, self.awaited) = (upto, awaited.or(self.awaited));
        }
    }

    /// Broadcasts this member's progress, and commits and applies what the acknowledgements allow. Call this after every event.
    pub fn after_event(&mut self, group: &mut Group, ctx: GroupCtx<'_, '_>) {
        let leads = group.role == Role::Leader;
        // The last entry on this disk that is known to match the leader's log.
        let upto = group.position(if leads {
            group.persisted
        } else {
            group.persisted.min(group.follower.verified)
        });
        if upto.epoch == group.epoch && upto > self.persisted[usize::from(group.id.0)] {
            let waits_for_all = members::expel_after_us(ctx).is_some();
            // Only the leader announces which members a commit waits for.
            let awaited = leads.then(|| if waits_for_all { group.members() } else { 0 });
            self.record_ack(group.id, upto, awaited);
            // The leader is left out, because it gets an ordinary `Ack` anyway.
            for other in ctx
                .structure
                .replicas()
                .filter(|other| *other != group.id && Some(*other) != group.leader)
            {
                group.send(other, Body::PeerAck { upto, awaited }, ctx);
            }
        }
        if !leads {
            // Commits up to the latest reported position that is in this log too, and that enough replicas have.
            let in_own_log = self.persisted.iter().filter(|position| {
                position.epoch == group.epoch
                    && position.index <= upto.index
                    && group.position(position.index) == **position
            });
            let last = in_own_log
                .filter(|position| self.is_committed(**position, ctx.structure.majority()))
                .max();
            group.committed = group.committed.max(last.map_or(0, |last| last.index));
        }
        let appliable = group.committed.min(group.persisted);
        let has_more = appliable > self.delivered;
        self.delivered = appliable;
        if has_more {
            group.apply_later_up_to(appliable, ctx);
        }
    }

    fn is_committed(&self, position: Position, majority: usize) -> bool {
        let holders = self.persisted.iter().enumerate().filter(|(_, persisted)| {
            persisted.epoch == position.epoch && persisted.index >= position.index
        });
        let holders = holders.fold(0_u16, |all, (node, _)| all | (1 << node));
        let all_awaited_have_it = self
            .awaited
            .is_some_and(|awaited| awaited & holders == awaited);
        holders.count_ones() as usize >= majority && all_awaited_have_it
    }
}
