//! Sends an operation where its `ask` or `via` says.

use super::{Client, ClientCtx, ClientEffect};
use crate::protocol::Request;
use crate::scenario::read::pins::Route;
use crate::scenario::{ProtocolKind, fields};

/// Changes the requests that a client is about to send. If a replica turns it to the leader, it still goes there.
pub(crate) fn reroute(client: &mut Client, ctx: &mut ClientCtx<'_>) {
    let (scenario, structure) = (ctx.scenario, &ctx.scenario.structure);
    for effect in ctx.effects.iter_mut() {
        let ClientEffect::Send(
            node,
            Request::Do {
                op,
                partition,
                by_leader,
                terms,
                ..
            },
        ) = effect
        else {
            continue;
        };
        let route = scenario.route(*op).filter(|_| terms.attempt == 0);
        let Some(Route { via, ask }) = route else {
            continue;
        };
        let has_leaders = structure.kind != ProtocolKind::Leaderless;
        let is_overruled = ctx.settings.reads != scenario.settings.reads
            || scenario.own_read_policy(*op).is_some();
        if has_leaders && via.is_none() && is_overruled {
            continue;
        }
        if !has_leaders && !ask.is_empty() {
            // An R that nobody has chosen does not overrule `ask`.
            let r = ctx.settings.r;
            let is_chosen =
                fields::R.written(&scenario.document).is_some() || r != scenario.settings.r;
            let least = if is_chosen { r } else { 1 };
            terms.quorum.get_or_insert(least.max(ask.len() as u8));
            ask.iter().for_each(|copy| terms.name_copy(*copy));
        }
        let to = structure.proxy().or(via).or(ask.first().copied());
        let to = to.unwrap_or(*node);
        // A replica that is asked by name answers, whether it leads or not.
        *by_leader &= via.is_some() || to == *node && !scenario.is_chain();
        *node = to;
        let parts = client.busy.iter_mut().flat_map(|busy| &mut busy.parts);
        parts
            .filter(|(part, ..)| part == partition)
            .for_each(|part| part.1 = to);
    }
}
