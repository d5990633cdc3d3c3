//! The red callout of live traffic, which describes one violation (a [`DrawnViolation`]) and points at its wrong read or lost write.
//!
//! The *victim* is the client of that read or write. The callout is above all rows for Alice, and below them for others. It is fully
//! visible from the start, scrolls with its target, and then waits at the left edge until the violation leaves the picture.
//! *Live traffic* is a space-time diagram that scrolls left as time passes, with a row for each client and replica.

use text::tr;

use super::Depicts;
use super::canvas::{Canvas, Layer};
use super::context::Context;
use super::scope::ALICE;
use super::styled_text::StyledText;
use super::violations::{DrawnViolation, DrawnViolationKind, NameLength};
use super::writes::bar_times;
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::label::TextAnchor;
use crate::shapes::shape::{Form, Shape};

/// The space at each end of the text.
const PADDING: f64 = 6.0;
/// The space between the callout and the edges of the picture.
const MARGIN: f64 = 4.0;
const CORNER_RADIUS: f64 = 7.0;
/// Half the width of the base of the triangular pointer.
const POINTER_HALF_W: f64 = 5.0;

pub(super) fn draw(context: &Context<'_>, canvas: &mut Canvas<'_>) -> Option<()> {
    let (layout, plot, drawn) = (
        context.layout,
        context.layout.plot,
        context.labelled_violation?,
    );
    let messages =
        [NameLength::Long, NameLength::Short].map(|length| message(context, drawn, length));
    let [long, short] = (messages.each_ref())
        .map(|text| StyledText::new(text, "on-tone").with_size(layout.font_size));
    let available_w = layout.width() - 2.0 * MARGIN;
    let text = if long.width() <= available_w {
        long
    } else {
        short
    };
    let w = (text.width() + 2.0 * PADDING).min(available_w);
    let h = layout.callout_h - 2.0;
    // The direction is 1 if the pointer points down, and -1 if it points up.
    let (top, plot_edge, direction) = if drawn.victim == ALICE {
        (plot.y - h, plot.y, 1.0)
    } else {
        (plot.bottom(), plot.bottom(), -1.0)
    };

    let depicts = Depicts::Violation(drawn.violation);
    let (target_x, target_h) = target_x_and_height(context, drawn)?;
    let (base_y, row_y) = (plot_edge - direction, layout.client_y(drawn.victim));
    let pointer = |base_x: f64, tip: Point| {
        let (left, right) = (base_x - POINTER_HALF_W, base_x + POINTER_HALF_W);
        let corners = [left, base_y, tip.x, tip.y, right, base_y];
        // An SVG triangle: `path` replaces each `#` with the next number.
        Form::Path(path("M# #L# #L# #z", &corners))
    };
    if canvas.has_scrolled_past(target_x, plot.x) {
        // A write can be lost long after it was made. If its bar has scrolled out, the pointer leans towards the left edge.
        let leaning = pointer(plot.x + 4.0 * POINTER_HALF_W, Point::new(plot.x, row_y));
        canvas.add_fixed(depicts, Shape::new("harm-label", leaning));
    } else {
        let tip = Point::new(target_x, row_y - direction * (0.5 * target_h + 1.0));
        canvas.add(Layer::Rows, depicts, "harm-label", pointer(target_x, tip));
    }

    let box_at = |left: f64| {
        let area = Rect::new(left, top, w, h);
        let background = Shape::new("harm-label", Form::Rect(area, CORNER_RADIUS));
        std::iter::once(background).chain(text.shapes(area, TextAnchor::Middle))
    };
    // The callout must fit into the picture as it is scrolled when the violation happens.
    let right_max = layout.scroll_offset(drawn.at.0) + layout.width() - MARGIN;
    let left = (target_x - 0.5 * w).min(right_max - w);
    if canvas.has_scrolled_past(left, MARGIN) {
        box_at(MARGIN).for_each(|shape| canvas.add_fixed(depicts, shape));
    } else {
        canvas.add_on_top(depicts, box_at(left));
    }
    Some(())
}

/// Returns the text of the callout. The writes that a client loses at the same time share one text.
fn message(context: &Context<'_>, drawn: &DrawnViolation, length: NameLength) -> String {
    let mut lost_together = context
        .violations
        .iter()
        .filter_map(|other| match other.kind {
            DrawnViolationKind::LostWrite(write)
                if (other.at, other.victim) == (drawn.at, drawn.victim) =>
            {
                Some(write)
            }
            _ => None,
        });
    let words = match (drawn.kind, lost_together.next(), lost_together.next_back()) {
        (DrawnViolationKind::LostWrite(_), Some(a), Some(b)) if a != b => {
            let [first, last] =
                [a.min(b), a.max(b)].map(|write| length.write_name(context.moment, write));
            tr!("{first} to {last} were “done”, but are lost")
        }
        _ => drawn.describe(context.moment, length),
    };
    format!("✗ {words}")
}

/// Returns the x of the wrong read or lost write, before scrolling, and the height of its shape.
fn target_x_and_height(context: &Context<'_>, drawn: &DrawnViolation) -> Option<(f64, f64)> {
    let layout = context.layout;
    Some(match drawn.kind {
        DrawnViolationKind::WrongRead { op, key, .. } => {
            let lookup = context.moment.index.requests.get(op)?.source(key);
            let at_us = lookup.map_or(drawn.at.0, |lookup| lookup.at_us);
            (layout.x(at_us), layout.pill_h())
        }
        DrawnViolationKind::LostWrite(write) => {
            let (start_us, end_us) = bar_times(context, write)?;
            // The end of a long bar stays visible longer than its middle.
            let x = (layout.x(end_us) - 8.0).max(layout.x(start_us.midpoint(end_us)));
            (x, layout.bar_h())
        }
    })
}
