//! The animated messages of live traffic. Each flies along an arc from its sender's icon to its receiver's.
//!
//! A [`Flight`] is computed once for a picture, and gives a [`Chip`] (the moving dot or tag) for each frame. The arc of a fast
//! message stays for a while after it has arrived, so that the eye can catch it.
//! *Live traffic* is a space-time diagram that scrolls left as time passes, with a row for each client and replica. Each row ends in
//! an icon. A picture is reused for many frames, until it *expires*.

use narration::Wording;
use replication::trace::Seq;
use run_index::timelines::HopKind;
use text::tr;

use super::arrows::{self, Arrow};
use super::canvas::Canvas;
use super::context::Context;
use super::styled_text::StyledText;
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::glyphs;
use crate::shapes::label::TextAnchor;
use crate::shapes::shape::{Form, Shape};

/// Each message is visible for at least this long. At the default speed, that is half a second on the screen.
const VISIBLE_US_MIN: u64 = 170_000;
/// The most messages that fly at once. The newest ones are drawn.
const FLIGHTS_MAX: usize = 24;
/// The width that is kept free for a chip without text.
const DOT_W: f64 = 12.0;
const TAG_H: f64 = 18.0;
const ORIGIN: Point = Point::new(0.0, 0.0);

/// A message with its arc and its times.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Flight {
    message: Seq,
    arc: FlightArc,
    sent_us: u64,
    due_us: u64,
    /// The fraction of the arc that the message has covered when it is due. Less than 1 if it will be lost.
    final_progress: f64,
    /// The *dot*: the shapes of the chip without text, around the origin.
    dot: Vec<Shape>,
    /// The *tag*: the shapes of the chip with text, and their bounds. They replace the dot where they cover no other text.
    tag: Option<(Vec<Shape>, Rect)>,
}

/// A flying message in one frame.
#[derive(Clone, Debug, PartialEq)]
pub struct Chip<'a> {
    /// The record that sent the message.
    pub message: Seq,
    /// The position of the centre.
    pub at: Point,
    /// The shapes, around the origin.
    pub shapes: &'a [Shape],
    /// Whether the message has yet to arrive.
    pub is_underway: bool,
}

/// A cubic Bézier curve that leaves one icon to the right, and enters another one from the right.
#[derive(Clone, Copy, Debug, PartialEq)]
struct FlightArc {
    from: Point,
    to: Point,
    /// The x of both control points.
    control_x: f64,
    /// The edges of the column in which chips fly.
    left: f64,
    right: f64,
}

/// Returns the arcs and the flights of the messages that are visible at the cursor. Faint ones come first.
pub(super) fn arcs_and_flights(
    context: &Context<'_>,
    canvas: &mut Canvas<'_>,
) -> (Vec<Shape>, Vec<Flight>) {
    let (mut arcs, mut flights, now_us) = (Vec::new(), Vec::new(), canvas.now_us);
    let recent = arrows::since(context, now_us.saturating_sub(VISIBLE_US_MIN));
    let visible = Vec::from_iter(recent.filter(|arrow| {
        let hidden_us = arrow.due_us.max(arrow.hop.sent_us + VISIBLE_US_MIN);
        // The picture changes when a message arrives, and again when it disappears.
        canvas.expire_at(arrow.due_us);
        canvas.expire_at(hidden_us);
        hidden_us > now_us && arrow.lost_us.is_none()
    }));
    let newest = &visible[visible.len().saturating_sub(FLIGHTS_MAX)..];
    for is_faint in [true, false] {
        for arrow in newest.iter().filter(|arrow| arrow.is_faint == is_faint) {
            let Some(arc) = FlightArc::new(context, arrow) else {
                continue;
            };
            let strength = if is_faint { " faint" } else { "" };
            let class = format!("flight-arc {}{strength}", arrow.tone);
            arcs.push(Shape::path(class, arc.path()));
            // A write that has arrived needs no chip, because it is in its replica.
            if arrow.hop.kind != HopKind::Write || arrow.due_us > now_us {
                flights.push(Flight::new(context, arrow, arc));
            }
        }
    }
    (arcs, flights)
}

/// Returns the chips at a time, in painting order. If two tags would overlap, the newer message is drawn as a dot.
pub(super) fn chips(flights: &[Flight], at_us: u64) -> Vec<Chip<'_>> {
    let (mut dots, mut tags, mut tag_areas) = (Vec::new(), Vec::new(), Vec::<Rect>::new());
    for flight in flights {
        let elapsed = arrows::elapsed_fraction(flight.sent_us, flight.due_us, at_us);
        let progress = flight.final_progress * elapsed;
        let chip = |at, shapes| Chip {
            message: flight.message,
            at,
            shapes,
            is_underway: progress < 1.0,
        };
        // A tag in flight must stay inside the column, and no tag may cover an earlier one.
        if let Some((shapes, bounds)) = &flight.tag
            && let centre = flight.arc.chip_centre(progress, bounds.w)
            && let area = Rect::around(centre, bounds.w, bounds.h)
            && (area.x >= flight.arc.left || progress == 1.0)
            && !tag_areas.iter().any(|other| other.overlaps(area))
        {
            tag_areas.push(area);
            tags.push(chip(centre, shapes));
        } else {
            dots.push(chip(flight.arc.chip_centre(progress, DOT_W), &flight.dot));
        }
    }
    dots.extend(tags);
    dots
}

impl FlightArc {
    fn new(context: &Context<'_>, arrow: &Arrow<'_>) -> Option<FlightArc> {
        let layout = context.layout;
        let endpoint = |place| {
            let icon = layout.icon(place)?;
            Some(Point::new(layout.flight_x(icon), icon.centre().y))
        };
        let (from, to) = (endpoint(arrow.hop.from)?, endpoint(arrow.hop.to)?);
        let (left, right) = (layout.icon_column.right(), layout.flights_right - 1.0);
        // A longer arc bulges more. The curve comes three quarters of the way to its control points.
        let relative_length = (to.y - from.y).abs() / layout.plot.h;
        let bulge = (right - left - 6.0) * (0.3 + relative_length).min(1.0);
        Some(FlightArc {
            from,
            to,
            control_x: left + bulge / 0.75,
            left,
            right,
        })
    }

    fn path(self) -> String {
        let (from, to, x) = (self.from, self.to, self.control_x);
        let numbers = [from.x, from.y, x, from.y, x, to.y, to.x, to.y];
        // `path` builds SVG path data: it replaces each `#` with the next number.
        path("M# #C# # # # # #", &numbers)
    }

    /// Returns the centre of a chip that has covered the fraction `t` of the arc. The chip stays clear of the icons.
    fn chip_centre(self, t: f64, chip_w: f64) -> Point {
        // The cubic Bézier formula, simplified: the control points share their x, and have the y of the two ends.
        let rest = 1.0 - t;
        let x =
            rest.powi(3) * self.from.x + 3.0 * rest * t * self.control_x + t.powi(3) * self.to.x;
        let y = self.from.y + (self.to.y - self.from.y) * t * t * (3.0 - 2.0 * t);
        let left = if t < 1.0 { self.left } else { self.to.x };
        let (x_min, x_max) = (left + 0.5 * chip_w + 2.0, self.right - 0.5 * chip_w);
        Point::new(x.max(x_min).min(x_max), y)
    }
}

impl Flight {
    fn new(context: &Context<'_>, arrow: &Arrow<'_>, arc: FlightArc) -> Flight {
        let (hop, tone) = (arrow.hop, arrow.tone);
        let class = format!("pellet {tone}");
        let has_check_mark = hop.kind != HopKind::Write && !arrow.is_faint;
        let radius = if has_check_mark {
            8.0
        } else if arrow.is_faint || context.layout.is_narrow {
            4.5
        } else {
            6.0
        };
        let mut dot = vec![Shape::new(class.clone(), Form::Circle(ORIGIN, radius))];
        if has_check_mark {
            dot.push(Shape::path("pellet-check", glyphs::check(ORIGIN, radius)));
        }
        let tag = tag_text(context, arrow).and_then(|text| {
            let text = StyledText::new(&text, "on-tone").with_background(&class);
            let bounds = Rect::around(ORIGIN, text.width(), TAG_H);
            let left = if hop.kind == HopKind::Done {
                arc.to.x
            } else {
                arc.left
            };
            let fits = left + bounds.w + 2.0 <= arc.right;
            fits.then(|| (text.shapes(bounds, TextAnchor::Middle).collect(), bounds))
        });
        Flight {
            message: hop.seq,
            arc,
            sent_us: hop.sent_us,
            due_us: arrow.due_us,
            final_progress: arrows::dead_end_y(context, hop)
                .map_or(1.0, |y| (y - arc.from.y) / (arc.to.y - arc.from.y)),
            dot,
            tag,
        }
    }
}

fn tag_text(context: &Context<'_>, arrow: &Arrow<'_>) -> Option<String> {
    if arrow.is_faint {
        return None;
    }
    match arrow.hop.kind {
        HopKind::Done => Some(tr!(context: "a write is acknowledged", "done").to_owned()),
        HopKind::Write => {
            let write = &context.timelines.writes.all[arrow.hop.write?];
            Some(context.moment.result_label(write.id))
        }
        HopKind::Confirmation => None,
    }
}
