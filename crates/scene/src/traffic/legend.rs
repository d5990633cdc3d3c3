//! The legend below the rows of live traffic. It does not change while time runs. Rarer marks have labels of their own.
//!
//! *Live traffic* is a space-time diagram that scrolls left as time passes, with a row for each client and replica.
//! Strings such as "t-ok" are CSS classes. `path` builds SVG path data by replacing each `#` with the next number.

use run_index::Moment;
use text::tr;

use super::scope::Scope;
use super::styled_text::{BADGE_RADIUS, BASELINE_OFFSET, LINE_H, SMALL_FONT, StyledText};
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::label::{Face, Label, TextAnchor, width};
use crate::shapes::shape::{Form, Shape};
use crate::shapes::tone::Tone;

/// The width of a symbol, including the gap before its text.
const SYMBOL_W: f64 = 22.0;
/// The gap between two entries.
const GAP: f64 = 8.0;
const ROW_H: f64 = LINE_H + 3.0;
const BOTTOM_MARGIN: f64 = 2.0;

/// A symbol and its text.
type Entry = (Symbol, &'static str);

#[derive(Clone, Copy)]
enum Symbol {
    /// An arrow, with the CSS class of its colour.
    Arrow(&'static str),
    /// A rectangle, with its CSS classes and its corner radius.
    Swatch(&'static str, f64),
    /// A letter on a disc, with the CSS class of the disc's colour.
    Badge(&'static str, &'static str),
}

/// Returns the height that the legend needs within a width.
pub(super) fn height(moment: &Moment<'_>, scope: Scope, available_w: f64, is_narrow: bool) -> f64 {
    let last = wrap(entries(moment, scope), available_w, is_narrow).pop();
    last.map_or(0.0, |(corner, _)| corner.y + ROW_H + BOTTOM_MARGIN)
}

/// Returns the shapes of the legend in an area, including the caption of the time axis. `now_x` is the x of the "now" line.
pub(super) fn shapes(
    moment: &Moment<'_>,
    scope: Scope,
    area: Rect,
    is_narrow: bool,
    now_x: f64,
) -> Vec<Shape> {
    let mut shapes = Vec::new();
    if area.h == 0.0 {
        return shapes;
    }
    let mut entries_right = 0.0;
    for (corner, (symbol, text)) in wrap(entries(moment, scope), area.w, is_narrow) {
        let left = Point::new(area.x + corner.x, area.y + corner.y + 0.5 * ROW_H);
        shapes.extend(symbol.shapes(left));
        let label = muted_label(left.moved(SYMBOL_W, 0.0), text);
        entries_right = label.bounds().right();
        shapes.push(label.shape());
    }
    // The caption ends at the "now" line, unless the entries reach that far.
    let caption = tr!("time → now");
    let caption_w = width(caption, Face::Plain, SMALL_FONT);
    let left = (now_x + 12.0 - caption_w).max(entries_right + 2.0 * GAP);
    let end = Point::new(
        left + caption_w,
        area.bottom() - BOTTOM_MARGIN - 0.5 * ROW_H,
    );
    if end.x <= area.right() {
        shapes.push(muted_label(end, caption).anchored(TextAnchor::End).shape());
    }
    shapes
}

/// Returns a label that is vertically centred on a point.
fn muted_label(at: Point, text: &str) -> Label {
    let baseline = at.moved(0.0, BASELINE_OFFSET * SMALL_FONT);
    Label::new(baseline, text, Face::Plain, SMALL_FONT).with_tone(Tone::Muted)
}

/// Wraps entries into rows, and returns each with its upper left corner.
fn wrap(entries: Vec<Entry>, available_w: f64, is_narrow: bool) -> Vec<(Point, Entry)> {
    let mut next = Point::default();
    let with_corner = |entry @ (_, text): Entry| {
        let w = SYMBOL_W + width(text, Face::Plain, SMALL_FONT);
        if next.x + w > available_w && next.x > 0.0 {
            next = Point::new(0.0, next.y + ROW_H);
        }
        let corner = next;
        next.x += w + if is_narrow { 0.5 * GAP } else { GAP };
        (corner, entry)
    };
    entries.into_iter().map(with_corner).collect()
}

fn entries(moment: &Moment<'_>, scope: Scope) -> Vec<Entry> {
    let write = tr!(context: "in a legend", "write");
    let mut entries = vec![(Symbol::Arrow("t-asker"), write)];
    entries.extend(if scope.has_quorum_badges {
        [
            (Symbol::Badge("W", "t-asker"), tr!("confirmed it")),
            (Symbol::Badge("R", "t-reader"), tr!("answered a read")),
        ]
    } else {
        let read = tr!(context: "in a legend", "read");
        [
            (Symbol::Arrow("t-ok"), tr!("confirmation")),
            (Symbol::Swatch("request-bar of-read", 5.0), read),
        ]
    });
    // `verdicts` says whether the picture marks what is stale or wrong.
    if moment.display.verdicts {
        let stale = tr!(context: "a value", "stale");
        entries.push((Symbol::Swatch("request-bar t-bad", 5.0), tr!("wrong read")));
        entries.push((Symbol::Swatch("stale-band", 2.0), stale));
    }
    entries
}

impl Symbol {
    /// Returns the shapes of the symbol, given the middle of its left edge.
    fn shapes(self, left: Point) -> Vec<Shape> {
        match self {
            Symbol::Arrow(tone) => {
                let shaft = path("M# #h10", &[left.x + 1.0, left.y]);
                let head = path("M# #l-8-4v8z", &[left.x + 18.0, left.y]);
                vec![
                    Shape::path(format!("hop {tone}"), shaft),
                    Shape::path(format!("hop-head {tone}"), head),
                ]
            }
            Symbol::Swatch(class, radius) => {
                let area = Rect::new(left.x + 1.0, left.y - 5.0, 17.0, 10.0);
                vec![Shape::new(class, Form::Rect(area, radius))]
            }
            Symbol::Badge(letter, tone) => {
                let centre = left.moved(10.0, 0.0);
                let circle = Form::Circle(centre, BADGE_RADIUS - 0.5);
                let disc = Shape::new(format!("pellet {tone}"), circle);
                let text = StyledText::new(letter, "on-tone")
                    .shapes(Rect::around(centre, 0.0, 0.0), TextAnchor::Middle);
                [disc].into_iter().chain(text).collect()
            }
        }
    }
}
