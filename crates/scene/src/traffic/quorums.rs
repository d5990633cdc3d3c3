//! The quorums of leaderless live traffic. The replicas that counted for Alice's write get a badge with a W, and those that
//! counted for her read get one with an R. A replica with both has them in one frame: that is where the two quorums overlap.
//! *Live traffic* is a space-time diagram that scrolls left as time passes, with a row for each client and replica.
//! Alice is the client that writes and reads the key `QUESTION`. A `Pill` is the shape of a read. A lookup is a replica's part of
//! one.

use replication::primitives::ids::NodeId;
use replication::trace::Outcome;
use run_index::timelines::WriteHistory;
use text::tr;

use super::Depicts;
use super::canvas::{Canvas, Layer};
use super::context::Context;
use super::reads::{Pill, counted_lookups};
use super::scope::{ALICE, QUESTION};
use super::styled_text::{BADGE_RADIUS, LINE_H, StyledText};
use crate::shapes::geometry::{Point, Rect};
use crate::shapes::label::TextAnchor;
use crate::shapes::shape::{Form, Shape};

/// The gap between a badge and the frame around it, in pixels.
const FRAME_PADDING: f64 = 2.5;

/// Draws the badges and frames for the reads in `pills`, and for all visible writes of Alice.
pub(super) fn draw(context: &Context<'_>, canvas: &mut Canvas<'_>, pills: &[Pill<'_>]) {
    let layout = context.layout;
    let writes = context.timelines.writes.all.iter();
    let writes = writes.filter(|write| (write.op.client, write.key) == (ALICE, QUESTION));
    let mut widest_frames = Vec::new();
    for pill in (pills.iter()).filter(|pill| pill.outcome == Some(Outcome::Answered)) {
        // A read's quorum is compared with that of the last write that was acknowledged before the read began.
        let last_acknowledged = writes.clone().rfind(|write| {
            let end = write.request(context.moment).outcome_by(pill.read.start_us);
            matches!(end, Some((_, Outcome::Written { .. })))
        });
        let quorum = last_acknowledged.map_or(&[][..], |write| write_quorum(context, write));
        widest_frames.extend(draw_read_quorum(context, canvas, pill, quorum));
    }
    for write in writes {
        for &(node, stored_us) in write_quorum(context, write) {
            if stored_us >= canvas.oldest_us {
                let centre = Point::new(layout.x(stored_us), layout.key_y(node, write.key));
                let depicts = Depicts::Request(write.op);
                draw_badge(context, canvas, depicts, "W", "t-asker", centre);
            }
        }
    }
    for frame in widest_frames {
        label_frame(context, canvas, frame);
    }
}

/// Returns the replicas that have counted for a write by the cursor, each with the time at which it had the write.
fn write_quorum<'a>(context: &Context<'_>, write: &'a WriteHistory) -> &'a [(NodeId, u64)] {
    let progress = write.confirmations.at(context.moment.now_us).as_ref();
    progress.map_or(&[], |progress| &progress.confirmed)
}

/// Draws the R badges of a read, with a frame on each replica that is also in the write quorum. Returns the widest frame.
fn draw_read_quorum(
    context: &Context<'_>,
    canvas: &mut Canvas<'_>,
    pill: &Pill<'_>,
    write_quorum: &[(NodeId, u64)],
) -> Option<Rect> {
    let depicts = Depicts::Request(pill.read.op);
    let tone = pill.violation.map_or("t-reader", |_| "t-bad");
    let mut frames = Vec::new();
    for lookup in counted_lookups(context, pill.read, QUESTION) {
        let centre = context.lookup_point(lookup);
        if let Some((_, stored_us)) = write_quorum.iter().find(|(node, _)| *node == lookup.node) {
            let stored = Point::new(context.layout.x(*stored_us), centre.y);
            let frame = Rect::spanning(stored, centre).grown(badge_radius(context) + FRAME_PADDING);
            let form = Form::Rect(frame, 0.5 * frame.h);
            canvas.add(Layer::Bands, depicts, "in-both", form);
            frames.push(frame);
        }
        draw_badge(context, canvas, depicts, "R", tone, centre);
    }
    frames.into_iter().max_by(|a, b| a.w.total_cmp(&b.w))
}

/// Writes "overlap" into a frame, or else after it.
fn label_frame(context: &Context<'_>, canvas: &mut Canvas<'_>, frame: Rect) {
    if context.layout.replica_h < LINE_H {
        return;
    }
    let overlap = tr!(context: "a copy that is in two quorums", "overlap");
    let text = StyledText::new(overlap, "t-asker");
    let inside = text.area(frame.centre().x - 0.5 * text.width(), frame.centre().y);
    if !frame.contains_rect(inside) || !canvas.try_label(text, inside, TextAnchor::Middle) {
        let text = StyledText::new(overlap, "haloed t-asker");
        let after = text.area(frame.right() + 3.0, frame.centre().y);
        canvas.try_label(text, after, TextAnchor::Start);
    }
}

/// The radius of a badge, which shrinks to fit a low row.
fn badge_radius(context: &Context<'_>) -> f64 {
    let row_limit = 0.5 * context.layout.replica_h - 0.5;
    BADGE_RADIUS.min(row_limit).max(1.0)
}

/// Draws a disc, with its letter if there is space. To get that space, it moves a little to the left of another badge.
fn draw_badge(
    context: &Context<'_>,
    canvas: &mut Canvas<'_>,
    depicts: Depicts,
    letter: &str,
    tone: &str,
    centre: Point,
) {
    let radius = badge_radius(context);
    let candidates = [0.0, -radius, -2.0 * radius]
        .map(|dx| Rect::around(centre.moved(dx, 0.0), 2.0 * radius, 2.0 * radius));
    let free = candidates.into_iter().find(|area| canvas.is_free(*area));
    let area = free.unwrap_or(candidates[0]);
    canvas.reserve(area);
    let circle = Form::Circle(area.centre(), radius);
    let disc = Shape::new(format!("pellet {tone}"), circle);
    canvas.add_on_top(depicts, [disc].into_iter());
    if free.is_some() && radius >= 0.5 * LINE_H && canvas.is_fully_visible(area) {
        let letter = StyledText::new(letter, "on-tone");
        canvas.add_on_top(depicts, letter.shapes(area, TextAnchor::Middle));
    }
}
