//! Notes on what applications do: hand-overs, per-read routing, connection pools, and stale values that are stored again.
//!
//! A *hand-over* passes work from one client to another, outside the database. It is drawn as an arrow with an envelope.
//! A `Note` is a small card beside a node or a client. `Note::new` takes its subject (a CSS class), its colour, and its
//! *wordings*: alternative texts, the longest first. `aria` is its phrase for screen readers.

use narration::role_names::stage_name;
use replication::primitives::ids::{ClientId, OpId, PartitionId, Place};
use replication::promise::Promise;
use replication::scenario::ReadPolicy;
use replication::trace::{Action, Kind, MessageKind};
use run_index::{Moment, SentHandover};
use text::tr;

use super::icons::Icon;
use super::note::{Element, Note, ValueState};
use crate::shapes::geometry::{Curve, Point, Rect};
use crate::shapes::tone::Tone;
use crate::stage::context::Context;
use crate::stage::pen::Pen;
use crate::stage::signs::SignLayer;
use crate::stage::wires::arrows::draw_arrow;

/// For each client, the last hand-over that has been sent to it, until the client has gone on to a later step.
pub(in crate::stage) fn handovers(moment: &Moment<'_>) -> Vec<SentHandover> {
    let mut current: Vec<SentHandover> = Vec::new();
    for plan in moment.run.scenario().handovers() {
        let receiver = plan.to.client;
        // A client's steps (its own list of requests) are numbered below `SCRIPTED`. Higher numbers are requests that the script
        // injects.
        let later_steps = plan.to.number + 1..OpId::SCRIPTED;
        if let Some(handover) = moment.sent_handover(plan)
            && handover.sent.index() < moment.happened
            && !last_op(moment, receiver).is_some_and(|(op, _)| later_steps.contains(&op.number))
        {
            current.retain(|other| other.plan.to.client != receiver);
            current.push(handover);
        }
    }
    current
}

/// Draws each hand-over as an arrow from one person to the other, with an envelope while it is in flight.
pub(in crate::stage) fn draw_handovers(
    context: &Context<'_>,
    handovers: &[SentHandover],
    background: &mut Pen<'_>,
    signs: &mut SignLayer<'_>,
) {
    let (layout, tone) = (context.layout, Tone::Client.class());
    for handover in handovers {
        let body = |op: OpId| layout.clients[usize::from(op.client.0)].body;
        let (sender, receiver) = (body(handover.plan.from), body(handover.plan.to));
        let curve = handover_curve(sender, receiver, layout.stage);
        background.path(&format!("handover tether {tone}"), curve.path());
        // The arrowhead is just before the end.
        draw_arrow(signs, tone, curve, 0.96);
        // Notes keep clear of the whole curve, so that they stay where they are while the envelope moves.
        let side = 2.2 * layout.sizes.chip_r;
        for step in 0..=16 {
            signs.reserve(Rect::around(curve.at(f64::from(step) / 16.0), side, side));
        }
        let elapsed_us = context.moment.now_us.saturating_sub(handover.sent_us);
        let total_us = handover.arrives_us - handover.sent_us;
        if elapsed_us < total_us {
            let centre = curve.at(elapsed_us as f64 / total_us as f64);
            let (pen, envelope) = (&mut signs.pen, Rect::around(centre, side, 0.7 * side));
            pen.rect(&format!("envelope tag-body {tone}"), envelope, 2.0);
            pen.path(&format!("icon {tone}"), Icon::Flap.path(centre, side));
        }
    }
}

/// A curve between the edges of two people's circles. It bends away from the middle of the stage, where the replicas are.
fn handover_curve(sender: Rect, receiver: Rect, stage: Rect) -> Curve {
    let (from, to, radius) = (sender.centre(), receiver.centre(), 0.5 * sender.w);
    let middle = Point::new(0.5 * (from.x + to.x), 0.5 * (from.y + to.y));
    // The bend is one diameter to the left or to the right of the straight line.
    let scale = 2.0 * radius / from.distance(to).max(1.0);
    let (dx, dy) = ((to.y - from.y) * scale, (from.x - to.x) * scale);
    let (left, right) = (middle.moved(dx, dy), middle.moved(-dx, -dy));
    let is_left_outer = left.distance(stage.centre()) > right.distance(stage.centre());
    let control = if is_left_outer { left } else { right };
    // Pull the bend towards the stage, if it is near an edge.
    let control = Rect::around(control, radius, radius)
        .intersection(stage)
        .centre();
    // The point just outside a circle, in the direction of the bend.
    let edge = |centre: Point| {
        let t = 1.15 * radius / centre.distance(control).max(1.0);
        centre.moved((control.x - centre.x) * t, (control.y - centre.y) * t)
    };
    Curve {
        from: edge(from),
        control,
        to: edge(to),
    }
}

/// The notes beside a client.
pub(super) fn of_client(
    moment: &Moment<'_>,
    client: ClientId,
    handovers: &[SentHandover],
) -> Vec<Note> {
    let handover = handovers.iter().find(|sent| sent.plan.to.client == client);
    let notes = [
        stale_refill(moment, client),
        connection_pool(moment, client),
        handover.map(|handover| handover_note(moment, handover)),
        read_routing(moment, client),
    ];
    notes.into_iter().flatten().collect()
}

fn last_op(moment: &Moment<'_>, client: ClientId) -> Option<(OpId, Action)> {
    match moment.record(moment.last_op(client)?.invoked)?.kind {
        Kind::Invoked { op, action } => Some((op, action)),
        _ => None,
    }
}

/// The note beside the receiver of a hand-over.
fn handover_note(moment: &Moment<'_>, handover: &SentHandover) -> Note {
    let giver = moment.names.client(handover.plan.from.client);
    let long = if moment.now_us < handover.arrives_us {
        tr!("waits for {giver}")
    } else {
        tr!("heard from {giver}")
    };
    let short = tr!(context: "work taken over from a person", "from {giver}");
    let note = Note::new("handover", Tone::Client, &[&long, &short]).since_us(handover.sent_us);
    if handover.plan.carries_token {
        note.icon(Icon::Token)
            .aria(tr!("{heard}, with the token", heard = long))
    } else {
        note.aria(long)
    }
}

/// Where a client's last read goes, if that read has a policy of its own.
fn read_routing(moment: &Moment<'_>, client: ClientId) -> Option<Note> {
    let (op, Action::Read { .. }) = last_op(moment, client)? else {
        return None;
    };
    let whom = match moment.run.scenario().own_read_policy(op)? {
        ReadPolicy::Leader if !moment.is_leaderless() => tr!("leader only"),
        ReadPolicy::Leader | ReadPolicy::Any => tr!("any copy"),
        ReadPolicy::Sticky => tr!("the same copy"),
        ReadPolicy::Nearest => tr!("nearest copy"),
        ReadPolicy::LeaderAfterWrite { .. } => tr!("leader after a write"),
        ReadPolicy::SessionToken { .. } => tr!(context: "how a copy is chosen", "by token"),
        ReadPolicy::LagBudget { .. } => tr!(context: "how a copy is chosen", "by lag"),
    };
    let long = tr!("this read: {whom}");
    let note = Note::new("routing", Tone::Client, &[&long, whom]);
    Some(note.icon(Icon::Pin).indicator().aria(&*long))
}

/// The node to which a connection pool has sent its last write, with a warning if another node leads.
fn connection_pool(moment: &Moment<'_>, client: ClientId) -> Option<Note> {
    // Only a client with a pool gets this note.
    moment.run.scenario().pool(client)?;
    let mut records = moment.recent_records();
    let (node, partition) = records.find_map(|record| match record.kind {
        Kind::Sent {
            from,
            to: Place::Node(node),
            message: MessageKind::Write,
            carries,
            ..
        } if from == Place::Client(client) => Some((node, carries.partition)),
        _ => None,
    })?;
    let leader = moment.leader(partition.unwrap_or(PartitionId(0)));
    let replica = &stage_name(moment, node);
    let (tone, short) = if leader.is_some_and(|(leader, _)| leader != node) {
        let text = tr!(context: "a pool of connections", "still on {replica}");
        (Tone::Warn, text)
    } else {
        let text = tr!(context: "a pool of connections", "on {replica}");
        (Tone::Client, text)
    };
    let long = tr!(context: "a pool of connections", "pool {on_replica}", on_replica = short);
    let note = Note::new("pool", tone, &[&long, &short]);
    Some(note.icon(Icon::Pin).indicator().aria(&*long))
}

/// A stale value that the client has stored, until a later write replaces it.
fn stale_refill(moment: &Moment<'_>, client: ClientId) -> Option<Note> {
    let write = moment
        .run
        .violations()
        .iter()
        .rev()
        .filter(|violation| violation.promise == Promise::NoStaleRefill)
        .filter(|violation| violation.at.index() < moment.happened)
        .find_map(|violation| match moment.record(violation.at)?.kind {
            Kind::Ended { op, .. } if op.client == client => moment.write_of(op),
            _ => None,
        })?;
    let key = moment.index.writes.get(write)?.key;
    let newest = moment.index.acks.newest(key, moment.happened)?;
    if newest.write != write {
        return None;
    }
    let key = moment.names.key(key);
    let long = tr!("stale, and stays in {key}");
    let short = tr!(context: "a value", "stays");
    let wordings = [&*long, tr!("stale, and stays"), short];
    let note = Note::new("refill", Tone::Warn, &wordings)
        .icon(Icon::Retry)
        .with(Element::value(moment, write, ValueState::Present))
        .since(moment.record(newest.seq))
        .aria(tr!("has stored a value that is stale, and stays in {key}"));
    Some(note.verdict())
}
