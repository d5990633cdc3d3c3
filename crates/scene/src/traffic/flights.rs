//! The messages between the icons. Each flies along an arc. The arc of a short hop glows on, so that the eye can catch it.

use narration::Wording;
use replication::trace::Seq;
use run_index::timelines::HopKind;
use text::tr;

use super::Context;
use super::arrows::{self, Arrow};
use super::sheet::{Sheet, Text};
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::glyphs;
use crate::shapes::label::TextAnchor;
use crate::shapes::shape::{Form, Shape};

/// Each message is in sight for at least this long, in microseconds. At the usual speed, that is half a second.
const GLOW_US: u64 = 170_000;
/// The most messages that fly at once. The newest ones are drawn.
const FLIGHTS_MAX: usize = 24;
const ORIGIN: Point = Point::new(0.0, 0.0);

/// A message with its way.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Flight {
    message: Seq,
    arc: Arc,
    sent_us: u64,
    due_us: u64,
    /// How much of the arc it has covered when it is due. That is less than all if it is doomed.
    reach: f64,
    /// Its shapes around the origin.
    dot: Vec<Shape>,
    /// The same with a text, and the area of that. They are drawn where they cover no other text.
    labelled: Option<(Vec<Shape>, Rect)>,
}

/// A message at a moment.
#[derive(Clone, Debug, PartialEq)]
pub struct Chip<'a> {
    /// The record that sent it.
    pub message: Seq,
    /// Where it is.
    pub at: Point,
    /// Its shapes around the origin.
    pub shapes: &'a [Shape],
    /// Whether it has yet to arrive.
    pub is_underway: bool,
}

/// A cubic curve that leaves one icon to the right, and enters another one from there.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Arc {
    from: Point,
    to: Point,
    /// The x of both control points.
    bulge: f64,
    /// The least and the most x of a chip's edges.
    room: [f64; 2],
}

impl Arc {
    /// The position of a chip of this width that has covered a share of the way. It stays off the icons.
    fn at(self, share: f64, chip_w: f64) -> Point {
        let rest = 1.0 - share;
        let x = rest.powi(3) * self.from.x
            + 3.0 * rest * share * self.bulge
            + share.powi(3) * self.to.x;
        let y = self.from.y + (self.to.y - self.from.y) * share * share * (3.0 - 2.0 * share);
        let left = if share < 1.0 { self.room[0] } else { self.to.x };
        Point::new(
            x.max(left + 0.5 * chip_w + 2.0)
                .min(self.room[1] - 0.5 * chip_w),
            y,
        )
    }
}

/// The arcs and the flights at the cursor.
pub(super) fn of(context: &Context<'_>, sheet: &mut Sheet<'_>) -> (Vec<Shape>, Vec<Flight>) {
    let (mut wires, mut flights) = (Vec::new(), Vec::new());
    let mut arrows = Vec::from_iter(arrows::since(context, sheet.now_us.saturating_sub(GLOW_US)));
    arrows.retain(|arrow| {
        let gone_us = arrow.due_us.max(arrow.hop.sent_us + GLOW_US);
        sheet.expire_at(arrow.due_us);
        sheet.expire_at(gone_us);
        gone_us > sheet.now_us && arrow.lost_us.is_none()
    });
    let newest = &arrows[arrows.len().saturating_sub(FLIGHTS_MAX)..];
    for is_faint in [true, false] {
        for arrow in newest.iter().filter(|arrow| arrow.is_faint == is_faint) {
            let Some(arc) = arc(context, arrow) else {
                continue;
            };
            let Arc {
                from, to, bulge, ..
            } = arc;
            let d = path(
                "M# #C# # # # # #",
                &[from.x, from.y, bulge, from.y, bulge, to.y, to.x, to.y],
            );
            let strength = if is_faint { " faint" } else { "" };
            wires.push(Shape::path(
                format!("flight-arc {}{strength}", arrow.tone),
                d,
            ));
            // A write that has arrived is in its copy.
            if arrow.hop.kind != HopKind::Write || arrow.due_us > sheet.now_us {
                flights.push(flight(context, arrow, arc));
            }
        }
    }
    (wires, flights)
}

/// The chips at a moment, from the bottom up. Of two texts that would touch, the older message keeps its own.
pub(super) fn chips(flights: &[Flight], at_us: u64) -> Vec<Chip<'_>> {
    let (mut dots, mut labelled, mut taken) = (Vec::new(), Vec::new(), Vec::<Rect>::new());
    for flight in flights {
        let share = flight.reach * arrows::share(flight.sent_us, flight.due_us, at_us);
        let chip = |at, shapes| Chip {
            message: flight.message,
            at,
            shapes,
            is_underway: share < 1.0,
        };
        if let Some((shapes, area)) = &flight.labelled
            && let at = flight.arc.at(share, area.w)
            && let area = Rect::around(at, area.w, area.h)
            && (area.x >= flight.arc.room[0] || share == 1.0)
            && !taken.iter().any(|other| other.overlaps(area))
        {
            taken.push(area);
            labelled.push(chip(at, shapes));
        } else {
            dots.push(chip(flight.arc.at(share, 12.0), &flight.dot));
        }
    }
    dots.extend(labelled);
    dots
}

fn arc(context: &Context<'_>, arrow: &Arrow<'_>) -> Option<Arc> {
    let layout = context.layout;
    let end = |place| {
        layout
            .icon(place)
            .map(|icon| Point::new(layout.flight_x(icon), icon.centre().y))
    };
    let (from, to) = (end(arrow.hop.from)?, end(arrow.hop.to)?);
    let room = [layout.icons.right(), layout.flights_right - 1.0];
    // A longer way bulges more. The curve comes three quarters of the way to its control points.
    let reach = (room[1] - room[0] - 6.0) * (0.3 + (to.y - from.y).abs() / layout.past.h).min(1.0);
    Some(Arc {
        from,
        to,
        bulge: room[0] + reach / 0.75,
        room,
    })
}

fn flight(context: &Context<'_>, arrow: &Arrow<'_>, arc: Arc) -> Flight {
    let (hop, tone) = (arrow.hop, arrow.tone);
    let ground = format!("pellet {tone}");
    let radius = match hop.kind {
        _ if arrow.is_faint => 4.5,
        HopKind::Write if context.layout.is_narrow => 4.5,
        HopKind::Write => 6.0,
        HopKind::Confirmation | HopKind::Done => 8.0,
    };
    let mut dot = vec![Shape::new(ground.clone(), Form::Circle(ORIGIN, radius))];
    if hop.kind != HopKind::Write && !arrow.is_faint {
        dot.push(Shape::path("pellet-check", glyphs::check(ORIGIN, radius)));
    }
    let words = match (hop.kind, hop.write) {
        _ if arrow.is_faint => None,
        (HopKind::Done, _) => Some(tr!(context: "a write is acknowledged", "done").to_owned()),
        (HopKind::Write, Some(index)) => Some(
            context
                .moment
                .result_label(context.timelines.writes.all[index].id),
        ),
        _ => None,
    };
    let labelled = words.as_deref().and_then(|words| {
        let text = Text {
            ground: Some(&ground),
            ..Text::plain(words, "on-tone")
        };
        let area = Rect::around(ORIGIN, text.width(), 18.0);
        let left = if hop.kind == HopKind::Done {
            arc.to.x
        } else {
            arc.room[0]
        };
        (left + area.w + 2.0 <= arc.room[1])
            .then(|| (text.shapes(area, TextAnchor::Middle).collect(), area))
    });
    Flight {
        message: hop.seq,
        arc,
        sent_us: hop.sent_us,
        due_us: arrow.due_us,
        reach: arrows::dead_end(context, hop)
            .map_or(1.0, |y| (y - arc.from.y) / (arc.to.y - arc.from.y)),
        dot,
        labelled,
    }
}
