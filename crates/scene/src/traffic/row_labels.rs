//! Draws the name and the status of each row of live traffic: in the left column, or at the row's icon on a phone.
//!
//! *Live traffic* is a space-time diagram that scrolls left as time passes, with a row for each client and replica.
//! A list of names or texts holds alternatives, the longest first: the first one that fits is drawn.

use replication::primitives::ids::Place;

use super::context::Context;
use super::layout::Layout;
use super::row_texts::{self, NEUTRAL_TONE, RowStatus};
use super::styled_text::{LINE_H, SMALL_FONT};
use crate::shapes::geometry::Rect;
use crate::shapes::label::{Face, TextAnchor, width};
use crate::stage::pen::{Pen, Style};

/// The smallest distance between the line of a name and that of its status. Lengths are in pixels.
const LINE_SPACING: f64 = SMALL_FONT + 0.5;
/// The smallest height of a row whose name may use the large font.
const LARGE_NAME_ROW_H: f64 = 2.4 * LINE_H;
/// The gap between a name and a status on the same line.
const STATUS_GAP: f64 = 3.0;
/// How far a replica's name may stick out on each side of its icon.
const NAME_OVERHANG: f64 = 3.0;
/// The gap between a client's icon and its name.
const ICON_GAP: f64 = 5.0;

pub(super) fn draw(context: &Context<'_>, pen: &mut Pen<'_>, place: Place, row: Rect, icon: Rect) {
    let layout = context.layout;
    let names = row_texts::names(context.moment, place);
    let status = row_texts::status(context, place);
    match place {
        _ if !layout.has_names_at_icons => draw_in_column(layout, pen, row, &names, status),
        Place::Node(_) => draw_below_icon(pen, icon, &names),
        Place::Client(_) => draw_beside_icon(layout, pen, icon, &names[0], status),
    }
}

/// Draws a name, and the status below it. In a low row, they are side by side.
fn draw_in_column(
    layout: &Layout,
    pen: &mut Pen<'_>,
    row: Rect,
    names: &[String],
    status: Option<RowStatus>,
) {
    if row.h < SMALL_FONT {
        return;
    }
    let left = layout.legend.x;
    let column_w = layout.plot.x - left - 2.0;
    let mut line = Rect::new(left, row.centre().y - 0.5 * LINE_H, column_w, LINE_H);
    let is_large = !layout.is_narrow
        && row.h >= LARGE_NAME_ROW_H
        && width(&names[0], Face::Title, pen.sizes.name_font) <= line.w;
    let font_size = if is_large {
        pen.sizes.name_font
    } else {
        SMALL_FONT
    };
    let line_spacing = font_size.max(LINE_SPACING);
    let has_two_lines = row.h >= 2.0 * SMALL_FONT + 1.0;
    if has_two_lines {
        // The name moves up by as much as a second line would overflow the row, even while there is no status.
        let overflow = line_spacing + 0.5 * LINE_H + 1.0 - 0.5 * row.h;
        line.y -= overflow.max(0.0).min(0.5 * line_spacing);
    }
    let name = fitting_name(names, font_size, line.w);
    let style = Style(Face::Title, font_size, "name");
    let name_w = pen.text(style, line, TextAnchor::Start, name);
    let Some(status) = status else { return };
    if has_two_lines {
        line.y += line_spacing;
    } else {
        (line.x, line.w) = (line.x + name_w + STATUS_GAP, line.w - name_w - STATUS_GAP);
    }
    if let Some(text) = first_fitting(&status.texts, Face::Plain, SMALL_FONT, line.w) {
        pen.note(status.tone, line, TextAnchor::Start, text);
    }
}

/// Draws a replica's name, without a status.
fn draw_below_icon(pen: &mut Pen<'_>, icon: Rect, names: &[String]) {
    let w = icon.w + 2.0 * NAME_OVERHANG;
    let line = Rect::new(icon.x - NAME_OVERHANG, icon.bottom(), w, LINE_H);
    let style = Style(Face::Title, SMALL_FONT, "name");
    let name = fitting_name(names, SMALL_FONT, w);
    pen.text(style, line, TextAnchor::Middle, name);
}

/// Draws a client's name, and below it the status unless that is neutral.
fn draw_beside_icon(
    layout: &Layout,
    pen: &mut Pen<'_>,
    icon: Rect,
    name: &str,
    status: Option<RowStatus>,
) {
    let (left, top) = (icon.right() + ICON_GAP, icon.centre().y - 0.5 * LINE_H);
    let mut line = Rect::new(left, top, layout.width() - left, LINE_H);
    if let Some(status) = status
        && status.tone != NEUTRAL_TONE
        && let Some(text) = first_fitting(&status.texts, Face::Plain, SMALL_FONT, line.w)
    {
        line.y += 0.5 * LINE_SPACING;
        pen.note(status.tone, line, TextAnchor::Start, text);
        line.y -= LINE_SPACING;
    }
    let style = Style(Face::Title, SMALL_FONT, "name");
    pen.text(style, line, TextAnchor::Start, name);
}

/// Returns the first name that fits, or else the last and shortest one.
fn fitting_name(names: &[String], font_size: f64, available_w: f64) -> &str {
    first_fitting(names, Face::Title, font_size, available_w).unwrap_or(&names[names.len() - 1])
}

pub(super) fn first_fitting(
    texts: &[String],
    face: Face,
    font_size: f64,
    available_w: f64,
) -> Option<&str> {
    let mut texts = texts.iter().map(String::as_str);
    texts.find(|text| width(text, face, font_size) <= available_w)
}
