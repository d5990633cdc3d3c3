//! The arrows of messages in live traffic: from the sender's row at the time of sending to the receiver's at the time of arrival.
//!
//! A [`Hop`] is a message that carries a write, confirms it, or tells its client "done".
//! *Live traffic* is a space-time diagram that scrolls left as time passes, with a row for each client and replica.
//! It is about the client Alice, so the writes of Bob recede. *Evidence* is a message that explains the violation that is pointed
//! out.

use replication::primitives::ids::Place;
use replication::trace::Outcome;
use run_index::timelines::{Hop, HopKind};
use text::tr;

use super::Depicts;
use super::canvas::{Canvas, Layer};
use super::context::Context;
use super::scope::{ALICE, client_tone};
use super::styled_text::{LINE_H, StyledText};
use crate::shapes::geometry::{Point, path};
use crate::shapes::glyphs;
use crate::shapes::label::TextAnchor;
use crate::shapes::shape::Form;

const HEAD_LENGTH: f64 = 10.0;
const HEAD_HALF_W: f64 = 4.6;
/// Half the width of the cross at the end of a lost message.
const CROSS_HALF_W: f64 = 4.0;

/// A message that is drawn, as far as it is known now.
pub(super) struct Arrow<'a> {
    pub hop: &'a Hop,
    /// The CSS class of the colour.
    pub tone: &'static str,
    /// Whether it recedes into the background. Evidence does not, and neither do Alice's messages while they matter.
    pub is_faint: bool,
    /// Whether it is drawn in the scrolling plot. If not, it only flies between the icons at the ends of the rows.
    is_in_plot: bool,
    /// When the message arrives, or would arrive if it were not lost.
    pub due_us: u64,
    /// When it was lost, if that has happened by now.
    pub lost_us: Option<u64>,
}

/// Returns the arrows of the messages that have been sent by now, and that were not due before `from_us`.
pub(super) fn since<'a>(context: &'a Context<'_>, from_us: u64) -> impl Iterator<Item = Arrow<'a>> {
    let (hops, now_us) = (&context.timelines.writes.hops, context.moment.now_us);
    let sent = &hops[..hops.partition_point(|hop| hop.sent_us <= now_us)];
    sent.iter().filter_map(move |hop| {
        let delayed_us = (context.moment.index.messages).delayed_until_us(hop.seq, now_us);
        let due_us = delayed_us.unwrap_or(hop.scheduled_us);
        if due_us < from_us {
            return None;
        }
        Arrow::new(context, hop, due_us)
    })
}

impl<'a> Arrow<'a> {
    /// Returns `None` if the message is not drawn at all.
    fn new(context: &Context<'_>, hop: &'a Hop, due_us: u64) -> Option<Self> {
        let (moment, now_us) = (context.moment, context.moment.now_us);
        let lost_us = (moment.index.messages.lost_at_us(hop.seq)).filter(|at_us| *at_us <= now_us);
        let has_arrived = due_us <= now_us && lost_us.is_none();
        // A retransmission to a replica that is down matters only if it arrives.
        if hop.is_repeat && !has_arrived {
            return None;
        }
        let write = hop.write.map(|index| &context.timelines.writes.all[index]);
        let writer = write.map(|write| write.op.client);
        let is_evidence = context.evidence_messages.contains(&hop.seq);
        let is_in_plot = is_evidence || writer.is_none_or(|writer| writer == ALICE);
        let is_crowded = context.layout.is_crowded();
        let is_in_scope = write.is_none_or(|write| context.scope.has_write(moment, write.id));
        let is_flying = is_in_plot || (hop.kind == HopKind::Write && !is_crowded);
        if !is_in_scope || !is_flying {
            return None;
        }

        let is_between_replicas = matches!((hop.from, hop.to), (Place::Node(_), Place::Node(_)));
        let is_after_timeout = hop.kind == HopKind::Done
            && (write.and_then(|write| write.request(moment).outcome_by(now_us)))
                .is_some_and(|(_, outcome)| outcome == Outcome::Unknown);
        // Nobody waits for the message any more: the client has timed out, or the write was acknowledged without it.
        let is_unneeded = is_after_timeout || hop.unneeded_us.is_some_and(|at_us| at_us <= now_us);
        let is_minor = writer != Some(ALICE)
            || is_unneeded
            || (is_crowded && is_between_replicas)
            || is_superseded(context, hop, due_us.min(now_us));
        let tone = match hop.kind {
            HopKind::Write => writer.map_or("t-reader", client_tone),
            HopKind::Confirmation | HopKind::Done if is_unneeded => "t-reader",
            HopKind::Confirmation | HopKind::Done => "t-ok",
        };
        Some(Arrow {
            hop,
            tone,
            is_faint: is_minor && !is_evidence,
            is_in_plot,
            due_us,
            lost_us,
        })
    }
}

/// Whether a message carries a write, and Alice has started a newer one by `at_us`. With much lag, the arrows of many writes
/// overlap, so only the newest stand out.
fn is_superseded(context: &Context<'_>, hop: &Hop, at_us: u64) -> bool {
    let (HopKind::Write, Some(index)) = (hop.kind, hop.write) else {
        return false;
    };
    (context.timelines.writes.all[index + 1..].iter())
        .take_while(|later| later.request(context.moment).start_us <= at_us)
        .any(|later| later.op.client == ALICE)
}

pub(super) fn draw(context: &Context<'_>, canvas: &mut Canvas<'_>) {
    for arrow in since(context, canvas.oldest_us).filter(|arrow| arrow.is_in_plot) {
        draw_arrow(context, canvas, &arrow);
    }
}

fn draw_arrow(context: &Context<'_>, canvas: &mut Canvas<'_>, arrow: &Arrow<'_>) -> Option<()> {
    let (layout, hop) = (context.layout, arrow.hop);
    let key = (hop.write).map(|index| context.timelines.writes.all[index].key);
    // At a replica, an arrow meets the bar that marks its key as stale, if there was one just before the message.
    let y_at = |place, at_us: u64| match (place, key) {
        (Place::Node(node), Some(key)) => {
            Some(context.contact_y(node, key, at_us.saturating_sub(1)))
        }
        _ => layout.row_y(place),
    };
    let (from_y, to_y) = (y_at(hop.from, hop.sent_us)?, y_at(hop.to, arrow.due_us)?);
    let direction = (to_y - from_y).signum();
    // At a client, an arrow ends at the edge of the write's bar.
    let clearance = |place| match place {
        Place::Client(_) => 0.5 * layout.bar_h() * direction,
        Place::Node(_) => 0.0,
    };
    let from = Point::new(layout.x(hop.sent_us), from_y + clearance(hop.from));
    let end_y = dead_end_y(context, hop).unwrap_or(to_y - clearance(hop.to));
    let to = Point::new(layout.x(arrow.due_us), end_y);

    let (layer, strength) = if arrow.is_faint {
        (Layer::FaintLines, " faint")
    } else {
        (Layer::Lines, "")
    };
    let (depicts, tone) = (Depicts::Message(hop.seq), arrow.tone);
    let line_class = format!("hop {tone}{strength}");
    if let Some(lost_us) = arrow.lost_us {
        let dy = to.y - from.y;
        let covered = (elapsed_fraction(hop.sent_us, arrow.due_us, lost_us) * dy).abs();
        // The cross stays clear of the sender's row.
        let covered = covered.max(0.4 * layout.replica_h).min(dy.abs());
        let end = Point::new(layout.x(lost_us), from.y + direction * covered);
        canvas.add_line(layer, depicts, line_class, [from, end]);
        let cross = Form::Path(glyphs::cross(end, CROSS_HALF_W));
        canvas.add(layer, depicts, format!("hop-lost{strength}"), cross);
    } else if hop.will_be_lost {
        // The message will be lost, so it gets no head.
        canvas.add_line(layer, depicts, line_class, [from, to]);
    } else {
        let (base, head) = arrowhead(from, to, arrow.is_faint);
        canvas.add_line(layer, depicts, line_class, [from, base]);
        canvas.add(layer, depicts, format!("hop-head {tone}{strength}"), head);
        if hop.kind == HopKind::Done && arrow.is_faint && matches!(hop.to, Place::Client(_)) {
            let text = StyledText::new(tr!("“done”, too late"), "haloed t-muted");
            let area = text.area(to.x + 5.0, to.y - direction * LINE_H);
            canvas.try_label(text, area, TextAnchor::Start);
        }
    }
    Some(())
}

/// Returns the middle of an arrowhead's base, and its triangle. Faint or short arrows have smaller heads.
fn arrowhead(from: Point, to: Point, is_faint: bool) -> (Point, Form) {
    let length = from.distance(to).max(1.0);
    let scale = if is_faint { 0.8 } else { 1.0 } * (length / (1.5 * HEAD_LENGTH)).min(1.0);
    let dx = scale * (to.x - from.x) / length;
    let dy = scale * (to.y - from.y) / length;
    let base = to.moved(-HEAD_LENGTH * dx, -HEAD_LENGTH * dy);
    let [left, right] = [HEAD_HALF_W, -HEAD_HALF_W].map(|side| base.moved(-side * dy, side * dx));
    let corners = [to.x, to.y, left.x, left.y, right.x, right.y];
    (base, Form::Path(path("M# #L# #L# #z", &corners)))
}

/// Returns the y at which a message that can't arrive ends: at the first boundary of a network partition on its way, or else at
/// the edge of its sender's row.
pub(super) fn dead_end_y(context: &Context<'_>, hop: &Hop) -> Option<f64> {
    if !hop.will_be_lost {
        return None;
    }
    let (from_y, to_y) = (
        context.layout.row_y(hop.from)?,
        context.layout.row_y(hop.to)?,
    );
    let goes_up = to_y < from_y;
    // The sender's row, and then all rows in the direction of the receiver.
    let mut rows = Vec::from_iter(context.layout.rows());
    rows.retain(|(_, row)| (row.centre().y - from_y) * (to_y - from_y) >= 0.0);
    if goes_up {
        rows.reverse();
    }
    let cuts = context.timelines.cuts.at(hop.sent_us);
    let is_with_sender = |place| cuts.minority_of(place) == cuts.minority_of(hop.from);
    let (_, last_row) = if is_with_sender(hop.to) {
        rows.first()?
    } else {
        (rows.iter().take_while(|(place, _)| is_with_sender(*place))).last()?
    };
    Some(if goes_up {
        last_row.y
    } else {
        last_row.bottom()
    })
}

/// Returns how much of a span of time has passed at `at_us`, from 0 to 1.
pub(super) fn elapsed_fraction(from_us: u64, until_us: u64, at_us: u64) -> f64 {
    let total_us = until_us.saturating_sub(from_us).max(1);
    (at_us.saturating_sub(from_us) as f64 / total_us as f64).min(1.0)
}
