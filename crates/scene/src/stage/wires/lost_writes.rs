//! The writes that a failover loses, drawn struck out on a wire: those that never reached a follower, and one that a replica
//! has discarded because the new leader lacks it.
//!
//! A *wire* is the line between two nodes. `signs` is the top layer of the stage, which finds free space for labels. All this is
//! drawn only with the display option `failover_traces`.

use narration::Wording;
use replication::primitives::ids::{PartitionId, Place, WriteId};
use replication::trace::{Action, Kind, MessageKind};
use run_index::Moment;
use text::tr;

use super::cuts::draw_tag;
use crate::appearance::Appearance;
use crate::shapes::geometry::{Rect, path};
use crate::shapes::glyphs;
use crate::shapes::label::{Face, TextAnchor, width};
use crate::stage::context::Context;
use crate::stage::pen::Style;
use crate::stage::picture::Wire;
use crate::stage::replicas::failover::write_stored_at;
use crate::stage::signs::SignLayer;

/// More undelivered writes than this would cover each other.
const UNDELIVERED_MAX: usize = 2;

/// A write that a replica has discarded, because the new leader lacks it.
pub(super) struct Discarded {
    pub replica: Place,
    pub leader: Place,
    write: WriteId,
    /// Whether a network partition had separated the two. Otherwise the election has passed the replica over.
    was_cut: bool,
}

/// The links on which a crash or a cut has dropped a write, as long as the receiver has stored neither it nor a later one.
pub(super) fn undelivered(moment: &Moment<'_>) -> Vec<((Place, Place), WriteId)> {
    if !moment.display.failover_traces {
        return Vec::new();
    }
    let records = &moment.run.records()[..moment.happened];
    // Write IDs increase over time.
    let is_still_missing = |receiver: Place, write: WriteId| {
        records
            .iter()
            .filter_map(|record| write_stored_at(record, receiver))
            .all(|stored| stored < write)
    };
    let mut found = Vec::new();
    let losses = moment.index.messages.losses().iter().rev();
    for loss in losses.filter_map(|seq| records.get(seq.index())) {
        if loss.kind == Kind::Dropped
            && let Some((_, message)) = loss.cause.and_then(|sent| moment.message(sent))
            && matches!(message.kind, MessageKind::Append | MessageKind::Replicate)
            && let Some(write) = moment.carried_write(&message)
            && let link = (message.from, message.to)
            && found.iter().all(|(known, _)| *known != link)
            && is_still_missing(message.to, write)
        {
            found.push((link, write));
        }
    }
    found.truncate(UNDELIVERED_MAX);
    found
}

/// The write that was discarded after the last crash or cut, until somebody writes again.
pub(super) fn discarded(moment: &Moment<'_>) -> Option<Discarded> {
    if !moment.display.failover_traces {
        return None;
    }
    let fault =
        moment.last_state_change(|kind| matches!(kind, Kind::Cut { .. } | Kind::Crashed { .. }))?;
    let leader = Place::Node(moment.last_leader_log(PartitionId(0))?.node);
    let is_new_write = |kind: Kind| matches!(kind, Kind::Invoked { action, .. } if matches!(action, Action::Write { .. }));
    let since_fault = &moment.run.records()[fault.seq.index()..moment.happened];
    // Of several, this is the oldest write of the replica with the lowest number.
    let (replica, write) = since_fault
        .iter()
        .rev()
        .take_while(|record| !is_new_write(record.kind))
        .filter_map(|record| match record.kind {
            Kind::Discarded { node, write, .. } => Some((Place::Node(node), write?)),
            _ => None,
        })
        .filter(|(replica, _)| *replica != leader)
        .min()?;
    let was_cut = matches!(fault.kind, Kind::Cut { from, to, .. }
        if from.contains(replica) && to.contains(leader) || to.contains(replica) && from.contains(leader));
    Some(Discarded {
        replica,
        leader,
        write,
        was_cut,
    })
}

/// Draws the discarded write near its replica, on the wire to the new leader. A cross shows where that wire was cut.
pub(in crate::stage) fn draw_discarded(
    context: &Context<'_>,
    wires: &[Wire],
    signs: &mut SignLayer<'_>,
) {
    let moment = context.moment;
    let Some(lost) = discarded(moment) else {
        return;
    };
    let Some(wire) = find_wire(wires, (lost.replica, lost.leader)) else {
        return;
    };
    // Turns a fraction of the way from the replica to the leader into a fraction of the wire's curve.
    let from_replica = |t: f64| {
        if wire.from == lost.replica {
            t
        } else {
            1.0 - t
        }
    };
    if lost.was_cut {
        let centre = wire.curve.at(from_replica(0.68));
        let radius = 0.6 * signs.pen.sizes.chip_r;
        signs.pen.path("healed-cut", glyphs::cross(centre, radius));
        signs.reserve(Rect::around(centre, 2.0 * radius, 2.0 * radius));
    }
    // The candidate positions, the best first.
    let positions = [0.3, 0.25, 0.35, 0.2, 0.4].map(from_replica);
    draw_struck_out(moment, signs, wire, lost.write, positions);
    let value = moment.result_label(lost.write);
    let name = moment.names.place(lost.replica);
    let (long, short) = if lost.was_cut {
        (tr!("was cut: {value} discarded"), tr!("was cut"))
    } else {
        (tr!("{name} discards {value}"), tr!("discarded"))
    };
    if !draw_tag(signs, wire, "t-ink", &long) {
        draw_tag(signs, wire, "t-ink", short);
    }
}

/// Draws each undelivered write on its wire, and one tag for them all.
pub(in crate::stage) fn draw_undelivered(
    context: &Context<'_>,
    wires: &[Wire],
    signs: &mut SignLayer<'_>,
) {
    let mut marked_wires = Vec::new();
    for (link, write) in undelivered(context.moment) {
        // The candidate positions, as fractions of the wire's length, the best first.
        let positions = [0.4, 0.5, 0.25, 0.65, 0.8];
        if let Some(wire) = find_wire(wires, link)
            && draw_struck_out(context.moment, signs, wire, write, positions)
        {
            marked_wires.push(wire);
        }
    }
    // While a failover is shown step by step, the tag would take space and attention from it.
    if context.failover.is_none() {
        for wire in marked_wires {
            if draw_tag(signs, wire, "t-ink", tr!("never delivered")) {
                break;
            }
        }
    }
}

fn find_wire(wires: &[Wire], (from, to): (Place, Place)) -> Option<&Wire> {
    let link = (from.min(to), from.max(to));
    wires.iter().find(|wire| wire.link == link)
}

/// Draws a write at the first free one of `positions`, which are fractions of the wire's length. Returns whether one was free.
fn draw_struck_out(
    moment: &Moment<'_>,
    signs: &mut SignLayer<'_>,
    wire: &Wire,
    write: WriteId,
    positions: [f64; 5],
) -> bool {
    let font_size = signs.pen.sizes.small_font;
    let (text, hue) = (moment.result_label(write), moment.hue_class(Some(write)));
    let w = width(&text, Face::Title, font_size);
    let candidates =
        positions.map(|t| Rect::around(wire.curve.at(t), w + font_size, 1.6 * font_size));
    let Some(rect) = candidates.into_iter().find(|rect| signs.is_free(*rect)) else {
        return false;
    };
    let (pen, centre) = (&mut signs.pen, rect.centre());
    pen.rect(&format!("pill hollow {hue}"), rect, 0.5 * rect.h);
    let style = Style(Face::Title, font_size, &format!("undelivered in-hue {hue}"));
    pen.text(style, rect, TextAnchor::Middle, &text);
    let stroke = path("M# #h#", &[centre.x - 0.5 * w, centre.y, w]);
    pen.path("icon t-bad", stroke);
    signs.reserve(rect);
    true
}
