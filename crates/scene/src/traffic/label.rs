//! The one red label, which says in words what has gone wrong, and points at it.
//!
//! It is in the strip above all rows for Alice, and in the one below them for the others. No arrow goes there. It is whole from
//! its first moment, scrolls with its target, and then waits at the left edge until that has gone.

use text::tr;

use super::cast::ALICE;
use super::harm::{Harm, HarmKind, Naming};
use super::sheet::{Layer, Sheet, Text};
use super::writes::{bar_h, bar_of};
use super::{About, Context};
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::label::TextAnchor;
use crate::shapes::shape::{Form, Shape};

/// The room at each end of its text, and between it and the edges of the picture.
const PADDING: f64 = 6.0;
const MARGIN: f64 = 4.0;
/// Half the width of its pointer.
const POINTER: f64 = 5.0;

pub(super) fn draw(context: &Context<'_>, sheet: &mut Sheet<'_>) -> Option<()> {
    let (layout, harm) = (context.layout, context.labelled?);
    let forms = [Naming::Long, Naming::Short].map(|naming| words(context, harm, naming));
    let text = |words| Text::plain(words, "on-tone").sized(layout.type_size);
    let room = layout.size.0 - 2.0 * MARGIN;
    let texts = forms.each_ref().map(|words| text(words));
    let fitting = texts.into_iter().find(|text| text.width() <= room);
    let text = fitting.unwrap_or(texts[1]);
    let w = (text.width() + 2.0 * PADDING).min(room);
    let h = layout.label_h - 2.0;
    let (y, edge, direction) = if harm.victim == ALICE {
        (layout.past.y - h, layout.past.y, 1.0)
    } else {
        (layout.past.bottom(), layout.past.bottom(), -1.0)
    };
    let about = About::Violation(harm.violation);
    let (target_x, target_h) = target(context, sheet, harm)?;
    let (base_y, row_y) = (edge - direction, layout.person_y(harm.victim));
    let pointer = |base_x: f64, tip: Point| {
        let (left, right) = (base_x - POINTER, base_x + POINTER);
        Form::Path(path(
            "M# #L# #L# #z",
            &[left, base_y, tip.x, tip.y, right, base_y],
        ))
    };
    if sheet.has_scrolled_past(target_x, layout.past.x) {
        // A write can be lost long after it was made. Then the pointer shows the way to it.
        let tip = Point::new(layout.past.x, row_y);
        let leaning = pointer(layout.past.x + 4.0 * POINTER, tip);
        sheet.stand(about, Shape::new("harm-label", leaning));
    } else {
        let tip = Point::new(target_x, row_y - direction * (0.5 * target_h + 1.0));
        sheet.add(Layer::Rows, about, "harm-label", pointer(target_x, tip));
    }
    let shapes = |x: f64| {
        let area = Rect::new(x, y, w, h);
        let ground = Shape::new("harm-label", Form::Rect(area, 7.0));
        [ground]
            .into_iter()
            .chain(text.shapes(area, TextAnchor::Middle))
    };
    let right_max = layout.scroll(harm.at.0) + layout.size.0 - MARGIN;
    let x = (target_x - 0.5 * w).min(right_max - w);
    if sheet.has_scrolled_past(x, MARGIN) {
        shapes(MARGIN).for_each(|shape| sheet.stand(about, shape));
    } else {
        sheet.add_on_top(about, shapes(x));
    }
    Some(())
}

/// Writes that are lost at one moment share their label.
fn words(context: &Context<'_>, harm: &Harm, naming: Naming) -> String {
    let mut lost_with_it = context.harms.iter().filter_map(|other| match other.kind {
        HarmKind::Loss(write) if (other.at, other.victim) == (harm.at, harm.victim) => Some(write),
        _ => None,
    });
    let words = match (harm.kind, lost_with_it.next(), lost_with_it.next_back()) {
        (HarmKind::Loss(_), Some(one), Some(other)) if one != other => {
            let [first, last] = [one.min(other), one.max(other)]
                .map(|write| naming.of_write(context.moment, write));
            tr!("{first} to {last} were “done”, but are lost")
        }
        _ => harm.named(context.moment, naming),
    };
    format!("✗ {words}")
}

/// The x of the red mark in the layer of the past, and its height.
fn target(context: &Context<'_>, sheet: &Sheet<'_>, harm: &Harm) -> Option<(f64, f64)> {
    let layout = context.layout;
    Some(match harm.kind {
        HarmKind::Read { op, key, .. } => {
            let source = context.moment.index.requests.get(op)?.source(key);
            let at_us = source.map_or(harm.at.0, |source| source.at_us);
            (layout.x(at_us), layout.pill_h())
        }
        HarmKind::Loss(write) => {
            let (begin_us, end_us) = bar_of(context, write, sheet.now_us)?;
            // The end of a long bar stays in sight longer than its middle.
            let x = (layout.x(end_us) - 8.0).max(layout.x(begin_us.midpoint(end_us)));
            (x, bar_h(layout))
        }
    })
}
