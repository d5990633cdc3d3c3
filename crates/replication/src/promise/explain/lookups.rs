//! Finds the replicas whose lookups of a key made up the answer to a read, by scanning the trace backwards.
//!
//! With leaders, that is the replica that answered. In a leaderless system, it is every replica whose response had reached
//! the coordinator when the coordinator answered.
//! A `Seq` is the number of a trace record. A lookup is a `Served` record, and what the client got is in `Saw` records, which `shown`
//! spans. *Siblings* are concurrent values of one key.

use smallvec::SmallVec;

use crate::primitives::ids::{Held, NodeId, OpId, Place, covers};
use crate::promise::Context;
use crate::promise::read_value::SawRange;
use crate::scenario::ProtocolKind;
use crate::trace::{Kind, MessageKind, Record, Seq};

/// A replica at the moment of the record `seq`: usually when it looks up a key for a read.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Lookup {
    pub node: NodeId,
    pub seq: Seq,
}

/// The message that brings a read's result to the client.
#[derive(Clone, Copy, Debug)]
struct Answer {
    sender: NodeId,
    sent: Seq,
    delivered: Seq,
}

/// A replica's response to a coordinator.
#[derive(Clone, Copy, Debug)]
struct Response {
    /// The delivery of the request.
    request: Seq,
    sent: Seq,
    delivered: Seq,
}

/// Returns the lookups behind what a read showed, oldest first.
///
/// Also returns their *routes*, as one flat list. A route is the `Sent` and the `Delivered` record of a replica's response, which
/// prove that it counted. The replica that the shown value came from needs none.
pub(super) fn behind_read(
    ctx: &Context<'_>,
    shown: SawRange,
) -> (SmallVec<Lookup, 3>, SmallVec<Seq, 4>) {
    let (mut lookups, mut routes) = (SmallVec::new(), SmallVec::new());
    let Some(Kind::Saw { op, key, from, .. }) = ctx.kind(shown.last) else {
        return (lookups, routes);
    };
    let is_shown = |held: Held| {
        ctx.values(shown)
            .any(|value| covers(value.version, held.version))
    };
    let answer = answer_to(ctx, op, shown.last);
    let leaderless = ctx.scenario.structure.kind == ProtocolKind::Leaderless;
    let mut responses: Vec<Response> = Vec::new();
    // Each lookup with its route, newest first.
    let mut candidates: SmallVec<(Lookup, Option<[Seq; 2]>), 3> = SmallVec::new();
    // Whether the client was shown everything that the last candidate served. If not, that candidate is dropped: its response held
    // something newer, so it came after the read quorum was complete.
    let mut all_shown = true;
    for record in ctx.records_before(answer.map_or(shown.last, |answer| answer.sent)) {
        match record.kind {
            Kind::Invoked { op: invoked, .. } if invoked == op => break,
            Kind::Served {
                node,
                op: served_op,
                key: served_key,
                held,
            } if served_op == op && served_key == key => {
                // Siblings are served in consecutive records, and the first of them is the moment of the lookup.
                if let Some((lookup, _)) = candidates.last_mut()
                    && lookup.node == node
                    && lookup.seq.0 == record.seq.0 + 1
                {
                    lookup.seq = record.seq;
                    all_shown &= is_shown(held);
                    continue;
                }
                let is_response = |response: &&Response| Some(response.request) == record.cause;
                let route = if node == from {
                    // The shown value came from this replica.
                    None
                } else if !leaderless {
                    continue;
                } else if let Some(answer) = answer
                    && answer.sender == node
                {
                    // The coordinator looked the key up itself.
                    Some([answer.sent, answer.delivered])
                } else if let Some(response) = responses.iter().find(is_response) {
                    Some([response.sent, response.delivered])
                } else {
                    // Its response had not arrived when the coordinator answered.
                    continue;
                };
                if !all_shown {
                    candidates.pop();
                }
                all_shown = is_shown(held);
                let seq = record.seq;
                candidates.push((Lookup { node, seq }, route));
            }
            // With a leader, only one replica answers. Earlier records are from before its lookup.
            _ if !leaderless && !candidates.is_empty() && all_shown => break,
            Kind::Delivered if leaderless => responses.extend(response_in(ctx, record, op)),
            _ => {}
        }
    }
    if !all_shown {
        candidates.pop();
    }
    for (lookup, route) in candidates.into_iter().rev() {
        lookups.push(lookup);
        routes.extend(route.into_iter().flatten());
    }
    (lookups, routes)
}

/// The last answer to the read `op` that was delivered before the record `saw`.
fn answer_to(ctx: &Context<'_>, op: OpId, saw: Seq) -> Option<Answer> {
    for record in ctx.records_before(saw) {
        if matches!(record.kind, Kind::Invoked { op: invoked, .. } if invoked == op) {
            return None;
        }
        if let (Kind::Delivered, Some(sent)) = (record.kind, record.cause)
            && let Some(Kind::Sent {
                message: MessageKind::Answer,
                from: Place::Node(sender),
                carries,
                ..
            }) = ctx.kind(sent)
            && carries.op == Some(op)
        {
            return Some(Answer {
                sender,
                sent,
                delivered: record.seq,
            });
        }
    }
    None
}

/// The response that this record delivers, if it belongs to the read `op`.
fn response_in(ctx: &Context<'_>, delivered: &Record, op: OpId) -> Option<Response> {
    let sent = ctx.record(delivered.cause?)?;
    match sent.kind {
        Kind::Sent {
            message: MessageKind::Fetched,
            carries,
            ..
        } if carries.op == Some(op) => Some(Response {
            request: sent.cause?,
            sent: sent.seq,
            delivered: delivered.seq,
        }),
        _ => None,
    }
}
