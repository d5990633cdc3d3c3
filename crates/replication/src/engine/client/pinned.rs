//! Pinned routes: a scenario names the replicas of an operation, instead of leaving them to the routing policy.
//!
//! A textbook's example needs a certain read to reach a certain stale replica, under every seed. So an operation may
//! have `via`, the replica that the client sends it to, and `ask`, the replicas that it reads from. The client first
//! routes it as usual, and this module then rewrites the request.

use super::{Client, ClientCtx, ClientEffect};
use crate::protocol::Request;
use crate::scenario::read::pins::Route;
use crate::scenario::{ProtocolKind, fields};

/// Rewrites the target and the quorum of each pinned request that the client is about to send.
pub(crate) fn reroute(client: &mut Client, ctx: &mut ClientCtx<'_>) {
    let (scenario, structure) = (ctx.scenario, &ctx.scenario.structure);
    for effect in ctx.effects.iter_mut() {
        let ClientEffect::Send(node, request) = effect else {
            continue;
        };
        let Request::Do {
            op,
            partition,
            by_leader,
            terms: options,
            ..
        } = request
        else {
            continue;
        };
        // Only the first attempt is pinned, so that a read which a stale replica refuses can still go to the leader.
        if options.attempt > 0 {
            continue;
        }
        let Some(Route { via, ask }) = scenario.route(*op) else {
            continue;
        };
        let has_leaders = structure.kind != ProtocolKind::Leaderless;
        // A read policy that differs from the scenario's own overrides `ask`. Otherwise, changing the policy to "read from the
        // leader" would have no effect.
        let is_policy_overridden = ctx.settings.reads != scenario.settings.reads
            || scenario.own_read_policy(*op).is_some();
        if has_leaders && via.is_none() && is_policy_overridden {
            continue;
        }
        if !has_leaders && !ask.is_empty() {
            // The read waits for all replicas in `ask`. The read quorum R may demand more, but only if it was set explicitly.
            let r = ctx.settings.r;
            let is_r_explicit =
                fields::R.raw_value(&scenario.document).is_some() || r != scenario.settings.r;
            let quorum_min = if is_r_explicit { r } else { 1 };
            options
                .quorum
                .get_or_insert(quorum_min.max(ask.len() as u8));
            ask.iter().for_each(|replica| options.name_copy(*replica));
        }
        // Behind a proxy, the client can reach no replica directly.
        let target = structure.proxy().or(via).or(ask.first().copied());
        let target = target.unwrap_or(*node);
        // A replica that is named in `ask` answers, whether it leads or not. So `by_leader` (only a leader may answer) is cleared.
        // In a chain that is always needed, since the client library would redirect a read for the leader to the tail.
        let is_asked_by_name = via.is_none() && (target != *node || scenario.is_chain());
        if is_asked_by_name {
            *by_leader = false;
        }
        *node = target;
        // After a timeout, the client must suspect the replica that really got the request.
        for part in client
            .pending
            .iter_mut()
            .flat_map(|pending| &mut pending.parts)
        {
            if part.partition == *partition {
                part.replica = target;
            }
        }
    }
}
