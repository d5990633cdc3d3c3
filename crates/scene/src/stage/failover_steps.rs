//! Animates the steps of a failover (detect, elect, redirect): timeout rings, the writer's moving wire, and a list of the steps.
//!
//! A *wire* is the line between a client and a node, and `WRITER` is the client that writes. A *crown* marks the leader. `signs`
//! is the top layer of the stage, which finds free space for labels. The strings passed to a `Pen` are CSS classes.

use replication::primitives::ids::Place;
use replication::run::NodeView;
use run_index::{FailoverOutcome, FailoverPhase, WRITER};
use text::tr;

use super::context::Context;
use super::pen::{Pen, Style, arc};
use super::picture::Wire;
use super::signs::SignLayer;
use super::timeouts::failure_timeout_left_us;
use crate::shapes::geometry::{Curve, Point, Rect};
use crate::shapes::label::{Face, TextAnchor, width};
use crate::shapes::shape::Shape;

/// The progress of a redirect, from 0 to 1, at which the crown has reached the new leader and the wire starts to move.
pub(super) const CROWN_ARRIVES: f64 = 0.25;
/// The progress at which the wire has reached the new leader too.
const WIRE_ARRIVES: f64 = 0.75;

/// Draws the timeout of a node that waits for the silent leader, as a ring on its rim. The ring is full when the step begins.
pub(super) fn draw_timeout_ring(
    context: &Context<'_>,
    pen: &mut Pen<'_>,
    node: &NodeView,
    body: Rect,
) {
    if let Some(step) = &context.failover
        && step.phase == FailoverPhase::Timeout
        && let Some(left_us) = failure_timeout_left_us(context.moment, node)
    {
        let total_us = left_us + context.moment.elapsed_us(step.span_us.start);
        let radius = (0.2 * body.h).max(0.5 * pen.sizes.small_font);
        let centre = Point::new(body.x + 0.5 * radius, body.y);
        pen.circle("countdown", centre, radius);
        let fraction = left_us as f64 / total_us.max(1) as f64;
        // An SVG arc can't be a full circle.
        pen.path("countdown left", arc(centre, radius, fraction.min(0.999)));
    }
}

/// Swings the writer's wire from the old leader to the new one. Returns `None` outside a redirect.
pub(super) fn redirect_wire(context: &Context<'_>, wires: &mut [Wire]) -> Option<()> {
    let step = context.failover.as_ref()?;
    let FailoverOutcome::Redirected(leader) = step.outcome else {
        return None;
    };
    let progress = step.redirect_progress(context.moment.now_us)?;
    let old = context.layout.route(Place::Node(step.old_leader), WRITER)?;
    let ends = (Place::Node(leader), WRITER);
    let wire = wires.iter_mut().find(|wire| (wire.from, wire.to) == ends)?;
    // The wire's own progress, from 0 when the crown arrives to 1 when the wire does.
    let t = (progress.min(WIRE_ARRIVES) - CROWN_ARRIVES).max(0.0) / (WIRE_ARRIVES - CROWN_ARRIVES);
    let interpolate = |from: Point, to: Point| from.moved(t * (to.x - from.x), t * (to.y - from.y));
    let curve = Curve {
        from: interpolate(old.from, wire.curve.from),
        control: interpolate(old.control, wire.curve.control),
        to: interpolate(old.to, wire.curve.to),
    };
    wire.line = Shape::path("wire redirected", curve.path());
    Some(())
}

/// Draws the steps in a row, in the first free corner, with the current one filled. Returns `None` if nothing is drawn.
pub(super) fn draw_list(context: &Context<'_>, signs: &mut SignLayer<'_>) -> Option<()> {
    let (step, sizes) = (context.failover.as_ref()?, signs.pen.sizes);
    let names = [
        tr!(context: "a step of a failover", "1 Detect"),
        tr!(context: "a step of a failover", "2 Elect"),
        tr!(context: "a step of a failover", "3 Redirect"),
    ];
    let (names, current) = (&names[..step.outcome.step_count()], step.phase as usize);
    if current >= names.len() {
        return None;
    }
    let widths = names
        .iter()
        .map(|name| width(name, Face::Title, sizes.small_font));
    // The width of a step with its name. One with only its number is a circle, as wide as it is high (`h`).
    let named_w = widths.fold(0.0, f64::max) + 1.4 * sizes.small_font;
    let h = 1.9 * sizes.small_font;
    let area = context.layout.stage.grown(-0.6 * sizes.gap);
    // If the full list fits nowhere, the inactive steps shrink to their numbers.
    let (list, inactive_w) = [named_w, h].into_iter().find_map(|inactive_w| {
        let w = named_w + (names.len() - 1) as f64 * inactive_w;
        let (left, top, right, bottom) = (area.x, area.y, area.right() - w, area.bottom() - h);
        let corners = [(left, top), (right, top), (left, bottom), (right, bottom)];
        let mut candidates = corners.into_iter().map(|(x, y)| Rect::new(x, y, w, h));
        let list = candidates.find(|rect| signs.is_free_and_off_wires(*rect))?;
        Some((list, inactive_w))
    })?;
    let mut x = list.x;
    for (index, name) in names.iter().enumerate() {
        let (class, w) = if index == current {
            ("failover-step current", named_w)
        } else {
            ("failover-step", inactive_w)
        };
        let rect = Rect { x, w, ..list }.grown(-0.15 * sizes.small_font);
        let number = ["1", "2", "3"][index];
        let text = if w == named_w { name } else { number };
        signs.pen.rect(class, rect, 0.5 * rect.h);
        let style = Style(Face::Title, sizes.small_font, class);
        signs.pen.text(style, rect, TextAnchor::Middle, text);
        x += w;
    }
    signs.reserve(list);
    Some(())
}
