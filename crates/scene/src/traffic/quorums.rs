//! Without a leader, the copies that counted for Alice's write have a W, and those that counted for her read have an R.
//! A copy with both has them in one frame: that is where the two quorums overlap.

use replication::primitives::ids::NodeId;
use replication::trace::Outcome;
use run_index::Moment;
use run_index::timelines::Write;
use text::tr;

use super::cast::{ALICE, Cast, QUESTION, reader_of};
use super::layout::LINE;
use super::reads::{Pill, counted_lookups, lookup_at};
use super::sheet::{Layer, Sheet, Text};
use super::{About, Context};
use crate::shapes::geometry::{Point, Rect};
use crate::shapes::label::TextAnchor;
use crate::shapes::shape::{Form, Shape};

/// The radius of a mark with W or R.
pub(super) const BADGE_R: f64 = 9.5;

/// Whether a picture has these marks.
pub(super) fn are_marked(moment: &Moment<'_>, cast: Cast) -> bool {
    moment.is_leaderless() && reader_of(cast.promise) == ALICE
}

pub(super) fn draw(context: &Context<'_>, sheet: &mut Sheet<'_>, pills: &[Pill<'_>]) {
    let layout = context.layout;
    let writes = context.timelines.writes.all.iter();
    let writes = writes.filter(|write| (write.op.client, write.key) == (ALICE, QUESTION));
    let mut frames = Vec::new();
    for pill in pills {
        let (read, Some((_, Outcome::Answered))) = (pill.read, pill.end) else {
            continue;
        };
        let write = writes.clone().rfind(|write| {
            matches!(
                write.request(context.moment).outcome_by(read.start_us),
                Some((_, Outcome::Written { .. }))
            )
        });
        let holders = write.map(|write| confirmed(context, write));
        let about = About::Request(read.op);
        let tone = match pill.harm {
            Some(_) => "t-bad",
            None => "t-reader",
        };
        let mut own_frames = Vec::new();
        for served in counted_lookups(context, read, QUESTION) {
            let at = lookup_at(context, served);
            let mut holders = holders.iter().flatten();
            if let Some((_, stored_us)) = holders.find(|(node, _)| *node == served.node) {
                let both = Rect::spanning(Point::new(layout.x(*stored_us), at.y), at)
                    .grown(badge_r(context) + 2.5);
                let frame = Form::Rect(both, 0.5 * both.h);
                sheet.add(Layer::Bands, about, "in-both", frame);
                own_frames.push(both);
            }
            badge(context, sheet, about, ("R", tone), at);
        }
        frames.extend(
            own_frames
                .into_iter()
                .max_by(|one, other| one.w.total_cmp(&other.w)),
        );
    }
    for write in writes {
        for (node, stored_us) in confirmed(context, write) {
            if stored_us >= sheet.oldest_us {
                let at = Point::new(layout.x(stored_us), layout.key_y(node, write.key));
                let about = About::Request(write.op);
                badge(context, sheet, about, ("W", "t-asker"), at);
            }
        }
    }
    for frame in frames {
        name_overlap(context, sheet, frame);
    }
}

fn confirmed(context: &Context<'_>, write: &Write) -> Vec<(NodeId, u64)> {
    let progress = write.progress.at(context.moment.now_us).iter();
    Vec::from_iter(progress.flat_map(|progress| progress.confirmed.clone()))
}

/// Writes into a frame what it means, or else after it.
fn name_overlap(context: &Context<'_>, sheet: &mut Sheet<'_>, frame: Rect) {
    if context.layout.copy_h < LINE {
        return;
    }
    let words = tr!(context: "a copy that is in two quorums", "overlap");
    let text = Text::plain(words, "t-asker");
    let inside = text.area(frame.centre().x - 0.5 * text.width(), frame.centre().y);
    if !frame.holds(inside) || !sheet.label(About::Nothing, text, inside, TextAnchor::Middle) {
        let text = Text::plain(words, "haloed t-asker");
        let after = text.area(frame.right() + 3.0, frame.centre().y);
        sheet.label(About::Nothing, text, after, TextAnchor::Start);
    }
}

fn badge_r(context: &Context<'_>) -> f64 {
    BADGE_R.min(0.5 * context.layout.copy_h - 0.5).max(1.0)
}

/// A round mark. It has its letter if there is room, and moves a little to the left of another one to get that.
fn badge(
    context: &Context<'_>,
    sheet: &mut Sheet<'_>,
    about: About,
    (letter, tone): (&str, &str),
    at: Point,
) {
    let radius = badge_r(context);
    let areas = [0.0, -radius, -2.0 * radius]
        .map(|dx| Rect::around(at.moved(dx, 0.0), 2.0 * radius, 2.0 * radius));
    let free = areas.into_iter().find(|area| sheet.is_free(*area));
    let area = free.unwrap_or(areas[0]);
    sheet.reserve(area);
    let disc = Shape::new(
        format!("pellet {tone}"),
        Form::Circle(area.centre(), radius),
    );
    sheet.add_on_top(about, [disc].into_iter());
    if free.is_some() && radius >= 0.5 * LINE && sheet.is_in_sight(area) {
        let letter = Text::plain(letter, "on-tone");
        sheet.add_on_top(about, letter.shapes(area, TextAnchor::Middle));
    }
}
