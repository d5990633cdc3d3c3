//! The legend below the rows. It does not change while time runs. Rarer marks carry their own words.

use run_index::Moment;
use text::tr;

use super::Context;
use super::cast::Cast;
use super::layout::{LINE, TYPE};
use super::quorums::{self, BADGE_R};
use super::sheet::{Sheet, Text};
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::label::{Face, Label, TextAnchor, width};
use crate::shapes::shape::{Form, Shape};
use crate::shapes::tone::Tone;

/// The width of a sign with the room after it, and the room after its words.
const SIGN_W: f64 = 22.0;
const GAP: f64 = 8.0;
const ROW_H: f64 = LINE + 3.0;

/// The sign before some words.
#[derive(Clone, Copy)]
enum Sign {
    /// An arrow with this class of colour.
    Arrow(&'static str),
    /// A rectangle with these classes and this radius.
    Area(&'static str, f64),
    /// A letter on this class of colour.
    Badge(&'static str, &'static str),
}

/// The height that the legend needs in a width.
pub(super) fn height(moment: &Moment<'_>, cast: Cast, room: f64, is_narrow: bool) -> f64 {
    let last = placed(moment, cast, room, is_narrow).pop();
    last.map_or(0.0, |(at, ..)| at.y + ROW_H + 2.0)
}

pub(super) fn draw(context: &Context<'_>, sheet: &mut Sheet<'_>) {
    let (layout, area) = (context.layout, context.layout.legend);
    if area.h == 0.0 {
        return;
    }
    let mut end_x = 0.0;
    for (at, sign, words) in placed(context.moment, context.cast, area.w, layout.is_narrow) {
        let left = Point::new(area.x + at.x, area.y + at.y + 0.5 * ROW_H);
        sheet.stand_all(sign.shapes(left));
        let label = label(left.moved(SIGN_W, 0.0), words);
        end_x = label.bounds().right();
        sheet.stand_all([label.shape()]);
    }
    // It ends at the line of "now", unless the entries reach that far.
    let words = tr!("time → now");
    let axis_w = width(words, Face::Plain, TYPE);
    let left = (layout.past.right() + 12.0 - axis_w).max(end_x + 2.0 * GAP);
    let right = Point::new(left + axis_w, area.bottom() - 2.0 - 0.5 * ROW_H);
    let axis = label(right, words).anchored(TextAnchor::End);
    sheet.stand_all((right.x <= area.right()).then(|| axis.shape()));
}

fn label(left: Point, words: &str) -> Label {
    Label::new(left.moved(0.0, 0.35 * TYPE), words, Face::Plain, TYPE).toned(Tone::Muted)
}

/// The entries in rows of at most this width, each with its upper left corner.
fn placed(
    moment: &Moment<'_>,
    cast: Cast,
    room: f64,
    is_narrow: bool,
) -> Vec<(Point, Sign, &'static str)> {
    let mut next = Point::default();
    let place = |(sign, words): (Sign, &'static str)| {
        let w = SIGN_W + width(words, Face::Plain, TYPE);
        if next.x + w > room && next.x > 0.0 {
            next = Point::new(0.0, next.y + ROW_H);
        }
        let at = next;
        next.x += w + if is_narrow { 0.5 * GAP } else { GAP };
        (at, sign, words)
    };
    entries(moment, cast).into_iter().map(place).collect()
}

fn entries(moment: &Moment<'_>, cast: Cast) -> Vec<(Sign, &'static str)> {
    let mut entries = vec![(Sign::Arrow("t-asker"), tr!(context: "in a legend", "write"))];
    entries.extend(if quorums::are_marked(moment, cast) {
        [
            (Sign::Badge("W", "t-asker"), tr!("confirmed it")),
            (Sign::Badge("R", "t-reader"), tr!("answered a read")),
        ]
    } else {
        let read = tr!(context: "in a legend", "read");
        [
            (Sign::Arrow("t-ok"), tr!("confirmation")),
            (Sign::Area("request-bar of-read", 5.0), read),
        ]
    });
    if moment.display.verdicts {
        entries.extend([
            (Sign::Area("request-bar t-bad", 5.0), tr!("wrong read")),
            (
                Sign::Area("stale-band", 2.0),
                tr!(context: "a value", "stale"),
            ),
        ]);
    }
    entries
}

impl Sign {
    fn shapes(self, left: Point) -> Vec<Shape> {
        match self {
            Sign::Arrow(tone) => vec![
                Shape::path(
                    format!("hop {tone}"),
                    path("M# #h10", &[left.x + 1.0, left.y]),
                ),
                Shape::path(
                    format!("hop-head {tone}"),
                    path("M# #l-8-4v8z", &[left.x + 18.0, left.y]),
                ),
            ],
            Sign::Area(class, radius) => {
                let area = Rect::new(left.x + 1.0, left.y - 5.0, 17.0, 10.0);
                vec![Shape::new(class, Form::Rect(area, radius))]
            }
            Sign::Badge(letter, tone) => {
                let centre = left.moved(10.0, 0.0);
                let disc = Shape::new(
                    format!("pellet {tone}"),
                    Form::Circle(centre, BADGE_R - 0.5),
                );
                let text = Text::plain(letter, "on-tone")
                    .shapes(Rect::around(centre, 0.0, 0.0), TextAnchor::Middle);
                [disc].into_iter().chain(text).collect()
            }
        }
    }
}
