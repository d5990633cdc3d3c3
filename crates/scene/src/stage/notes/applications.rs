//! What applications do: a hand-over on its way, a read with its own routing, a pool, and a stale value stored again.

use narration::role_names::stage_name;
use replication::primitives::ids::{ClientId, OpId, PartitionId, Place};
use replication::promise::Promise;
use replication::scenario::ReadPolicy;
use replication::trace::{Action, Kind, MessageKind};
use run_index::{Moment, SentHandover};
use text::tr;

use super::icons::Icon;
use super::{Fate, Note, Piece};
use crate::shapes::geometry::{Curve, Point, Rect};
use crate::shapes::tone::Tone;
use crate::stage::Context;
use crate::stage::pen::Pen;
use crate::stage::signs::Signs;
use crate::stage::wires::arrows::arrow;

/// For each client, the last hand-over that has left for it, until the client has gone on to another step.
pub(in crate::stage) fn handovers(moment: &Moment<'_>) -> Vec<SentHandover> {
    let mut last: Vec<SentHandover> = Vec::new();
    for plan in moment.run.scenario().handovers() {
        let is_past = |op: OpId| (plan.to.number + 1..OpId::SCRIPTED).contains(&op.number);
        let handed = moment
            .handed(plan)
            .filter(|it| it.left.index() < moment.happened);
        if let Some(handed) = handed
            && !last_op(moment, plan.to.client).is_some_and(|(op, _)| is_past(op))
        {
            last.retain(|other| other.plan.to.client != plan.to.client);
            last.push(handed);
        }
    }
    last
}

/// Draws each hand-over as an arrow from one person to the other, with an envelope on its way.
pub(in crate::stage) fn draw_handovers(
    context: &Context<'_>,
    handovers: &[SentHandover],
    ground: &mut Pen<'_>,
    signs: &mut Signs<'_>,
) {
    let (layout, tone) = (context.layout, Tone::Client.class());
    for handed in handovers {
        let seat = |op: OpId| layout.people[usize::from(op.client.0)].body;
        let curve = way(seat(handed.plan.from), seat(handed.plan.to), layout.stage);
        ground.path(&format!("handover tether {tone}"), curve.path());
        arrow(signs, tone, curve, 0.96);
        // Notes keep clear of the whole way, so that they stay where they are while the envelope moves.
        let side = 2.2 * layout.sizes.chip_r;
        for step in 0..=16 {
            signs.reserve(Rect::around(curve.at(f64::from(step) / 16.0), side, side));
        }
        let (passed_us, whole_us) = (
            context.moment.now_us.saturating_sub(handed.left_us),
            handed.arrives_us - handed.left_us,
        );
        if passed_us < whole_us {
            let at = curve.at(passed_us as f64 / whole_us as f64);
            let body = Rect::around(at, side, 0.7 * side);
            signs
                .pen
                .rect(&format!("envelope tag-body {tone}"), body, 2.0);
            signs
                .pen
                .path(&format!("icon {tone}"), Icon::Flap.path(at, side));
        }
    }
}

/// A curve between the edges of two people. It bends away from the middle of the stage, where the copies are.
fn way(from: Rect, to: Rect, stage: Rect) -> Curve {
    let (a, b, r) = (from.centre(), to.centre(), 0.5 * from.w);
    let middle = Point::new(0.5 * (a.x + b.x), 0.5 * (a.y + b.y));
    let scale = 2.0 * r / a.distance(b).max(1.0);
    let (dx, dy) = ((b.y - a.y) * scale, (a.x - b.x) * scale);
    let (one, other) = (middle.moved(dx, dy), middle.moved(-dx, -dy));
    let is_outer = one.distance(stage.centre()) > other.distance(stage.centre());
    let bend = if is_outer { one } else { other };
    let bend = Rect::around(bend, r, r).within(stage).centre();
    let edge = |of: Point| {
        let share = 1.15 * r / of.distance(bend).max(1.0);
        of.moved((bend.x - of.x) * share, (bend.y - of.y) * share)
    };
    Curve {
        from: edge(a),
        bend,
        to: edge(b),
    }
}

/// The notes of a client.
pub(super) fn of_client(
    moment: &Moment<'_>,
    client: ClientId,
    handovers: &[SentHandover],
) -> Vec<Note> {
    let mut all = handovers.iter();
    let handed = all.find(|handed| handed.plan.to.client == client);
    let all = [
        stale_refill(moment, client),
        pool(moment, client),
        handed.map(|handed| taken_over(moment, handed)),
        own_routing(moment, client),
    ];
    all.into_iter().flatten().collect()
}

fn last_op(moment: &Moment<'_>, client: ClientId) -> Option<(OpId, Action)> {
    match moment.record(moment.last_op(client)?.invoked)?.kind {
        Kind::Invoked { op, action } => Some((op, action)),
        _ => None,
    }
}

fn taken_over(moment: &Moment<'_>, handed: &SentHandover) -> Note {
    let giver = moment.names.client(handed.plan.from.client);
    let long = if moment.now_us < handed.arrives_us {
        tr!("waits for {giver}")
    } else {
        tr!("heard from {giver}")
    };
    let note = Note::new(
        "handover",
        Tone::Client,
        &[
            &long,
            &tr!(context: "work taken over from a person", "from {giver}"),
        ],
    );
    let note = note.since_us(handed.left_us);
    if handed.plan.carries_token {
        note.icon(Icon::Token)
            .said(tr!("{heard}, with the token", heard = long))
    } else {
        note.said(long)
    }
}

fn own_routing(moment: &Moment<'_>, client: ClientId) -> Option<Note> {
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
    Some(note.icon(Icon::Pin).object().said(&*long))
}

/// Where a pool has sent its last write.
fn pool(moment: &Moment<'_>, client: ClientId) -> Option<Note> {
    moment.run.scenario().pool(client)?;
    let (node, partition) = moment
        .recent_records()
        .find_map(|record| match record.kind {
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
        (
            Tone::Warn,
            tr!(context: "a pool of connections", "still on {replica}"),
        )
    } else {
        (
            Tone::Client,
            tr!(context: "a pool of connections", "on {replica}"),
        )
    };
    let long = tr!(context: "a pool of connections", "pool {on_replica}", on_replica = short);
    let note = Note::new("pool", tone, &[&long, &short]);
    Some(note.icon(Icon::Pin).object().said(&*long))
}

/// A stale value that the client has stored, until a later write replaces it.
fn stale_refill(moment: &Moment<'_>, client: ClientId) -> Option<Note> {
    let violations = moment.run.violations().iter().rev();
    let mut so_far = violations
        .filter(|it| it.promise == Promise::NoStaleRefill && it.at.index() < moment.happened);
    let write = so_far.find_map(|violation| match moment.record(violation.at)?.kind {
        Kind::Ended { op, .. } if op.client == client => moment.write_of(op),
        _ => None,
    })?;
    let key = moment.index.writes.get(write)?.key;
    let newest = moment.index.acks.newest(key, moment.happened)?;
    let stays = newest.write == write;
    let key = moment.names.key(key);
    let long = tr!("stale, and stays in {key}");
    let note = Note::new(
        "refill",
        Tone::Warn,
        &[
            &long,
            tr!("stale, and stays"),
            tr!(context: "a value", "stays"),
        ],
    );
    let note = note
        .icon(Icon::Again)
        .since(moment.record(newest.seq))
        .with(Piece::of(moment, write, Fate::Kept));
    stays.then(|| {
        note.said(tr!("has stored a value that is stale, and stays in {key}"))
            .verdict()
    })
}
