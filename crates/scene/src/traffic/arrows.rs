//! The arrow that each message leaves, from its sender's row at the time of sending to its receiver's at the time of arrival.

use replication::primitives::ids::Place;
use replication::trace::Outcome;
use run_index::timelines::{Hop, HopKind};
use text::tr;

use super::bands::meeting_y;
use super::cast::{ALICE, tone};
use super::layout::LINE;
use super::sheet::{Layer, Sheet, Text};
use super::writes::bar_h;
use super::{About, Context};
use crate::shapes::geometry::{Point, path};
use crate::shapes::glyphs;
use crate::shapes::label::TextAnchor;
use crate::shapes::shape::Form;

/// The length and half the width of an arrowhead.
const HEAD: (f64, f64) = (10.0, 4.6);

/// A message that is drawn, as it is known at the cursor.
pub(super) struct Arrow<'a> {
    pub hop: &'a Hop,
    /// The class of its colour.
    pub tone: &'static str,
    /// Whether it is in the background. Alice's messages are not, while they matter, and neither is evidence.
    pub is_faint: bool,
    /// Whether it leaves an arrow in the past. Bob's other writes only fly between the icons.
    has_trace: bool,
    pub due_us: u64,
    pub lost_us: Option<u64>,
}

/// The messages that were sent up to the cursor, and that were still under way at `from_us`.
pub(super) fn since<'a>(context: &'a Context<'_>, from_us: u64) -> impl Iterator<Item = Arrow<'a>> {
    let (writes, now_us) = (&context.timelines.writes, context.moment.now_us);
    let sent = &writes.hops[..writes.hops.partition_point(|hop| hop.sent_us <= now_us)];
    sent.iter().filter_map(move |hop| {
        let messages = &context.moment.index.messages;
        let due_us = messages
            .delayed_until_us(hop.seq, now_us)
            .unwrap_or(hop.scheduled_us);
        if due_us < from_us {
            return None;
        }
        let lost_us = messages
            .lost_at_us(hop.seq)
            .filter(|at_us| *at_us <= now_us);
        if hop.is_repeat && (due_us > now_us || lost_us.is_some()) {
            return None;
        }
        let write = hop.write.map(|index| &writes.all[index]);
        let writer = write.map(|write| write.op.client);
        let is_evidence = context.evidence.contains(&hop.seq);
        let has_trace = is_evidence || writer.is_none_or(|writer| writer == ALICE);
        let is_crowded = context.layout.is_crowded();
        let is_drawn = write.is_none_or(|write| context.cast.has_write(context.moment, write.id))
            && (has_trace || hop.kind == HopKind::Write && !is_crowded);
        let is_one_of_many =
            is_crowded && matches!((hop.from, hop.to), (Place::Node(_), Place::Node(_)));
        // With much lag, the arrows of many writes overlap. Only the newest stand out.
        let is_overtaken = hop.kind == HopKind::Write
            && hop.write.is_some_and(|index| {
                (writes.all[index + 1..].iter())
                    .take_while(|later| {
                        later.request(context.moment).start_us <= due_us.min(now_us)
                    })
                    .any(|later| later.op.client == ALICE)
            });
        let is_too_late = hop.kind == HopKind::Done
            && write
                .and_then(|write| write.request(context.moment).outcome_by(now_us))
                .is_some_and(|(_, outcome)| outcome == Outcome::Unknown);
        let is_unneeded = is_too_late || hop.unneeded_us.is_some_and(|at_us| at_us <= now_us);
        is_drawn.then(|| Arrow {
            hop,
            tone: match hop.kind {
                HopKind::Write => writer.map_or("t-reader", tone),
                _ if is_unneeded => "t-reader",
                HopKind::Confirmation | HopKind::Done => "t-ok",
            },
            is_faint: !is_evidence
                && (writer != Some(ALICE) || is_unneeded || is_one_of_many || is_overtaken),
            has_trace,
            due_us,
            lost_us,
        })
    })
}

pub(super) fn draw(context: &Context<'_>, sheet: &mut Sheet<'_>) {
    for arrow in since(context, sheet.oldest_us).filter(|arrow| arrow.has_trace) {
        draw_arrow(context, sheet, &arrow);
    }
}

fn draw_arrow(context: &Context<'_>, sheet: &mut Sheet<'_>, arrow: &Arrow<'_>) -> Option<()> {
    let (layout, hop) = (context.layout, arrow.hop);
    let key = hop
        .write
        .map(|index| context.timelines.writes.all[index].key);
    // At a copy, an arrow meets the band of its key.
    let y = |place, at_us: u64| match (place, key) {
        (Place::Node(node), Some(key)) => {
            Some(meeting_y(context, node, key, at_us.saturating_sub(1)))
        }
        _ => layout.row(place),
    };
    let (from_y, to_y) = (y(hop.from, hop.sent_us)?, y(hop.to, arrow.due_us)?);
    let direction = (to_y - from_y).signum();
    // At a person's row, an arrow ends at the edge of the bar.
    let clearance = |place| match place {
        Place::Client(_) => 0.5 * bar_h(layout) * direction,
        Place::Node(_) => 0.0,
    };
    let from = Point::new(layout.x(hop.sent_us), from_y + clearance(hop.from));
    let to = Point::new(
        layout.x(arrow.due_us),
        dead_end(context, hop).unwrap_or(to_y - clearance(hop.to)),
    );
    let (layer, strength) = if arrow.is_faint {
        (Layer::FaintLines, " faint")
    } else {
        (Layer::Lines, "")
    };
    let (about, tone) = (About::Message(hop.seq), arrow.tone);
    let line = format!("hop {tone}{strength}");
    if let Some(lost_us) = arrow.lost_us {
        // The cross stays clear of the sender's row.
        let down = (share(hop.sent_us, arrow.due_us, lost_us) * (to.y - from.y)).abs();
        let end = Point::new(
            layout.x(lost_us),
            from.y + direction * down.max(0.4 * layout.copy_h).min((to.y - from.y).abs()),
        );
        sheet.line(layer, about, line, [from, end]);
        sheet.add(
            layer,
            about,
            format!("hop-lost{strength}"),
            Form::Path(glyphs::cross(end, 4.0)),
        );
    } else if hop.is_doomed {
        sheet.line(layer, about, line, [from, to]);
    } else {
        let length = from.distance(to).max(1.0);
        let scale = if arrow.is_faint { 0.8 } else { 1.0 } * (length / (1.5 * HEAD.0)).min(1.0);
        let (dx, dy) = (
            scale * (to.x - from.x) / length,
            scale * (to.y - from.y) / length,
        );
        let neck = to.moved(-HEAD.0 * dx, -HEAD.0 * dy);
        sheet.line(layer, about, line, [from, neck]);
        let [left, right] = [HEAD.1, -HEAD.1].map(|side| neck.moved(-side * dy, side * dx));
        let head = path(
            "M# #L# #L# #z",
            &[to.x, to.y, left.x, left.y, right.x, right.y],
        );
        sheet.add(
            layer,
            about,
            format!("hop-head {tone}{strength}"),
            Form::Path(head),
        );
        if hop.kind == HopKind::Done && arrow.is_faint && matches!(hop.to, Place::Client(_)) {
            let text = Text::plain(tr!("“done”, too late"), "haloed t-muted");
            let area = text.area(to.x + 5.0, to.y - direction * LINE);
            sheet.label(About::Nothing, text, area, TextAnchor::Start);
        }
    }
    Some(())
}

/// The height at which a doomed message ends: at the first frontier of a split on its way, or else at the edge of its
/// sender's row.
pub(super) fn dead_end(context: &Context<'_>, hop: &Hop) -> Option<f64> {
    let layout = context.layout;
    let (from_y, to_y) = (
        layout.row(hop.from).filter(|_| hop.is_doomed)?,
        layout.row(hop.to)?,
    );
    let cuts = context.timelines.cuts.at(hop.sent_us);
    let mut rows = Vec::from_iter(layout.rows());
    rows.retain(|(_, row)| (row.centre().y - from_y) * (to_y - from_y) >= 0.0);
    if to_y < from_y {
        rows.reverse();
    }
    let side = cuts.minority_of(hop.from);
    let own_side = rows
        .iter()
        .take_while(|(place, _)| cuts.minority_of(*place) == side);
    let (_, last) = if cuts.minority_of(hop.to) == side {
        rows.first()
    } else {
        own_side.last()
    }?;
    Some(if to_y < from_y { last.y } else { last.bottom() })
}

/// How much of the time between two moments has passed at a third one, from 0 to 1.
pub(super) fn share(from_us: u64, until_us: u64, at_us: u64) -> f64 {
    let whole_us = until_us.saturating_sub(from_us).max(1);
    (at_us.saturating_sub(from_us) as f64 / whole_us as f64).min(1.0)
}
