//! A failover as the playground draws it: what died with the copy, what it never delivered or has discarded, and the crown that moves on.

use narration::Wording;
use replication::primitives::ids::{KeyId, NodeId, PartitionId, Place, WriteId};
use replication::run::NodeView;
use replication::trace::{Action, Kind, MessageKind, Record};
use run_index::{BEAT_US, Moment};
use text::tr;

use crate::appearance::Appearance;
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::glyphs;
use crate::shapes::label::{Face, TextAnchor, width};
use crate::stage::Context;
use crate::stage::failover_steps::CROWN_ARRIVES;
use crate::stage::pen::Style;
use crate::stage::picture::Wire;
use crate::stage::signs::Signs;
use crate::stage::wires::cuts;

/// Among more copies, the undelivered writes would cover each other.
const UNDELIVERED_MAX: usize = 2;

/// Whether it is a dead leader that has no successor yet.
pub(in crate::stage) fn keeps_crown(moment: &Moment<'_>, node: &NodeView) -> bool {
    !node.up
        && moment.display.failover_traces
        && moment
            .last_leader_log(PartitionId(0))
            .is_some_and(|last| last.node == node.id)
}

/// Where a leader's crown is: on it, or on the way from its predecessor.
pub(in crate::stage) fn crown_place(context: &Context<'_>, leader: NodeId) -> Point {
    let moment = context.moment;
    let top = |node: NodeId| {
        let body = context.layout.nodes[usize::from(node.0)].body;
        Point::new(body.centre().x, body.y)
    };
    let mut leaders = moment
        .state_changes()
        .rev()
        .filter_map(|record| match record.kind {
            Kind::Promoted {
                node,
                partition: PartitionId(0),
                ..
            } => Some((node, record.at)),
            _ => None,
        });
    let to = top(leader);
    match (leaders.next(), leaders.next()) {
        (Some((new, at)), Some((old, _)))
            if new == leader && moment.display.failover_traces && !moment.is_multi_leader() =>
        {
            let step = context.failover.as_ref();
            let progress = match step.and_then(|step| step.redirect_progress(moment.now_us)) {
                Some(progress) => progress / CROWN_ARRIVES,
                None => moment.elapsed_us(at.0) as f64 / BEAT_US as f64,
            };
            let (from, left) = (top(old), (1.0 - progress).max(0.0));
            to.moved(left * (from.x - to.x), left * (from.y - to.y))
        }
        _ => to,
    }
}

/// The last write of a key on a copy that is down and has lost its disk.
pub(in crate::stage) fn wiped_write(
    moment: &Moment<'_>,
    node: &NodeView,
    key: KeyId,
) -> Option<WriteId> {
    if node.up || !moment.display.failover_traces || node.held[usize::from(key.0)].write.is_some() {
        return None;
    }
    let mut writes = moment.run.records()[..moment.happened]
        .iter()
        .rev()
        .filter_map(|record| stored_at(record, Place::Node(node.id)));
    writes.find(|write| {
        moment
            .index
            .writes
            .get(*write)
            .is_some_and(|facts| facts.key == key)
    })
}

/// The links on which a crash or a cut has killed a write, as long as the receiver has got nothing since.
pub(in crate::stage) fn undelivered(moment: &Moment<'_>) -> Vec<((Place, Place), WriteId)> {
    let (records, mut found) = (&moment.run.records()[..moment.happened], Vec::new());
    let losses = if moment.display.failover_traces {
        moment.index.messages.losses()
    } else {
        &[]
    };
    for loss in losses
        .iter()
        .rev()
        .filter_map(|seq| records.get(seq.index()))
    {
        if loss.kind == Kind::Dropped
            && let Some((_, message)) = loss.cause.and_then(|sent| moment.message(sent))
            && matches!(message.kind, MessageKind::Append | MessageKind::Replicate)
            && let Some(write) = moment.write_carried(&message)
            && found
                .iter()
                .all(|(link, _)| *link != (message.from, message.to))
            && records
                .iter()
                .all(|record| stored_at(record, message.to) < Some(write))
        {
            found.push(((message.from, message.to), write));
        }
    }
    found.truncate(UNDELIVERED_MAX);
    found
}

/// A write that a copy has given up, because the new leader lacks it.
pub(in crate::stage) struct Discard {
    /// That copy, and the new leader.
    pub link: (Place, Place),
    write: WriteId,
    /// Whether a split had come between the two. Otherwise the election has passed the copy over.
    was_cut: bool,
}

/// The write that was discarded after the last crash or cut. That stays in sight until somebody writes again.
pub(in crate::stage) fn discard(moment: &Moment<'_>) -> Option<Discard> {
    if !moment.display.failover_traces {
        return None;
    }
    let fault =
        moment.last_state_change(|kind| matches!(kind, Kind::Cut { .. } | Kind::Crashed { .. }))?;
    let leader = Place::Node(moment.last_leader_log(PartitionId(0))?.node);
    let since = moment.run.records()[fault.seq.index()..moment.happened]
        .iter()
        .rev();
    let discards = since
        .take_while(|record| {
            !matches!(
                record.kind,
                Kind::Invoked {
                    action: Action::Write { .. },
                    ..
                }
            )
        })
        .filter_map(|record| match record.kind {
            Kind::Discarded { node, write, .. } => Some((Place::Node(node), write?)),
            _ => None,
        });
    let (copy, write) = discards.filter(|(copy, _)| *copy != leader).min()?;
    let was_cut = matches!(fault.kind, Kind::Cut { from, to, .. }
        if from.contains(copy) && to.contains(leader) || to.contains(copy) && from.contains(leader));
    Some(Discard {
        link: (copy, leader),
        write,
        was_cut,
    })
}

/// Draws that write beside its copy, on the wire to the new leader, and where a split was.
pub(in crate::stage) fn draw_discard(context: &Context<'_>, wires: &[Wire], signs: &mut Signs<'_>) {
    let Some((
        wire,
        Discard {
            link,
            write,
            was_cut,
        },
    )) = discard(context.moment).and_then(|discard| Some((wire_of(wires, discard.link)?, discard)))
    else {
        return;
    };
    let from_copy = |t: f64| if wire.from == link.0 { t } else { 1.0 - t };
    if was_cut {
        let (at, r) = (wire.curve.at(from_copy(0.68)), 0.6 * signs.pen.sizes.chip_r);
        signs.pen.path("healed-cut", glyphs::cross(at, r));
        signs.reserve(Rect::around(at, 2.0 * r, 2.0 * r));
    }
    draw_struck_out(
        context,
        signs,
        wire,
        write,
        [0.3, 0.25, 0.35, 0.2, 0.4].map(from_copy),
    );
    let (value, name) = (
        context.moment.result_label(write),
        context.moment.names.place(link.0),
    );
    let tags = if was_cut {
        [tr!("was cut: {value} discarded"), tr!("was cut").to_owned()]
    } else {
        [tr!("{name} discards {value}"), tr!("discarded").to_owned()]
    };
    _ = tags.iter().any(|tag| cuts::tag(signs, wire, "t-ink", tag));
}

/// Draws each undelivered write on its wire.
pub(in crate::stage) fn draw_undelivered(
    context: &Context<'_>,
    wires: &[Wire],
    signs: &mut Signs<'_>,
) {
    let mut dead = Vec::new();
    for (link, write) in undelivered(context.moment) {
        dead.extend(wire_of(wires, link).filter(|wire| {
            draw_struck_out(context, signs, wire, write, [0.4, 0.5, 0.25, 0.65, 0.8])
        }));
    }
    // The steps of a failover need the room, and the attention.
    if context.failover.is_none() {
        _ = dead
            .iter()
            .any(|wire| cuts::tag(signs, wire, "t-ink", tr!("never delivered")));
    }
}

fn wire_of(wires: &[Wire], (from, to): (Place, Place)) -> Option<&Wire> {
    wires
        .iter()
        .find(|wire| wire.link == (from.min(to), from.max(to)))
}

/// Draws a write at the first free one of some places along a wire. Returns whether there was one.
fn draw_struck_out(
    context: &Context<'_>,
    signs: &mut Signs<'_>,
    wire: &Wire,
    write: WriteId,
    along: [f64; 5],
) -> bool {
    let m = signs.pen.sizes;
    let (text, hue) = (
        context.moment.result_label(write),
        context.moment.hue_class(Some(write)),
    );
    let w = width(&text, Face::Title, m.small);
    let places = along.map(|t| Rect::around(wire.curve.at(t), w + m.small, 1.6 * m.small));
    let Some(at) = places.into_iter().find(|at| signs.is_free(*at)) else {
        return false;
    };
    signs
        .pen
        .rect(&format!("pill hollow {hue}"), at, 0.5 * at.h);
    signs.pen.text(
        Style(Face::Title, m.small, &format!("undelivered in-hue {hue}")),
        at,
        TextAnchor::Middle,
        &text,
    );
    signs.pen.path(
        "icon t-bad",
        path("M# #h#", &[at.centre().x - 0.5 * w, at.centre().y, w]),
    );
    signs.reserve(at);
    true
}

fn stored_at(record: &Record, place: Place) -> Option<WriteId> {
    match record.kind {
        Kind::Appended {
            node,
            write: Some(write),
            ..
        }
        | Kind::Stored { node, write, .. }
            if Place::Node(node) == place =>
        {
            Some(write)
        }
        _ => None,
    }
}
