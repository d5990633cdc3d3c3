//! The step of a failover on the stage: the rings that drain, the writer's wire that moves, and the list of the steps.

use replication::primitives::ids::Place;
use replication::run::NodeView;
use run_index::{FailoverOutcome, FailoverPhase, WRITER};
use text::tr;

use super::Context;
use super::notes::icons::arc;
use super::notes::timers;
use super::pen::{Pen, Style};
use super::picture::Wire;
use super::signs::Signs;
use crate::shapes::geometry::{Curve, Point, Rect};
use crate::shapes::label::{Face, TextAnchor, width};
use crate::shapes::shape::Shape;

/// The shares of a redirect's first beat at which the crown has arrived and the wire sets off, and at which that has arrived.
pub(super) const CROWN_ARRIVES: f64 = 0.25;
const WIRE_ARRIVES: f64 = 0.75;

/// Draws the timeout of a node that waits for the silent leader, as a ring on its rim. It is full when the step begins.
pub(super) fn draw_ring(context: &Context<'_>, pen: &mut Pen<'_>, node: &NodeView, body: Rect) {
    let (moment, m) = (context.moment, pen.sizes);
    if let Some(step) = &context.failover
        && step.phase == FailoverPhase::Timeout
        && let Some(left_us) = timers::silence_left_us(moment, node)
    {
        let length_us = left_us + moment.elapsed_us(step.span_us.start);
        let r = (0.2 * body.h).max(0.5 * m.small);
        let at = Point::new(body.x + 0.5 * r, body.y);
        pen.circle("countdown", at, r);
        let left = left_us as f64 / length_us.max(1) as f64;
        pen.path("countdown left", arc(at, r, left.min(0.999)));
    }
}

/// Lets the writer's wire swing from the old leader to the new one.
pub(super) fn redirect_wire(context: &Context<'_>, wires: &mut [Wire]) -> Option<()> {
    let step = context.failover.as_ref()?;
    let FailoverOutcome::Redirected(leader) = step.outcome else {
        return None;
    };
    let progress = step.redirect_progress(context.moment.now_us)?;
    let old = context.layout.route(Place::Node(step.old_leader), WRITER)?;
    let ends = (Place::Node(leader), WRITER);
    let wire = wires.iter_mut().find(|wire| (wire.from, wire.to) == ends)?;
    let share =
        (progress.min(WIRE_ARRIVES) - CROWN_ARRIVES).max(0.0) / (WIRE_ARRIVES - CROWN_ARRIVES);
    let between =
        |from: Point, to: Point| from.moved(share * (to.x - from.x), share * (to.y - from.y));
    let curve = Curve {
        from: between(old.from, wire.curve.from),
        bend: between(old.bend, wire.curve.bend),
        to: between(old.to, wire.curve.to),
    };
    wire.line = Shape::path("wire redirected", curve.path());
    Some(())
}

/// Draws the steps in a row, in the first corner that has room. The current one is filled. With little room, only it has its name.
pub(super) fn draw_list(context: &Context<'_>, signs: &mut Signs<'_>) -> Option<()> {
    let (step, m) = (context.failover.as_ref()?, signs.pen.sizes);
    let names = [
        tr!(context: "a step of a failover", "1 Detect"),
        tr!(context: "a step of a failover", "2 Elect"),
        tr!(context: "a step of a failover", "3 Redirect"),
    ];
    let names = &names[..step.outcome.step_count()];
    names.get(step.phase as usize)?;
    let widths = names.iter().map(|name| width(name, Face::Title, m.small));
    let (named_w, h) = (widths.fold(0.0, f64::max) + 1.4 * m.small, 1.9 * m.small);
    let room = context.layout.stage.grown(-0.6 * m.gap);
    let (list, other_w) = [named_w, h].into_iter().find_map(|other_w| {
        let w = named_w + (names.len() - 1) as f64 * other_w;
        let (right, bottom) = (room.right() - w, room.bottom() - h);
        let corners = [
            (room.x, room.y),
            (right, room.y),
            (room.x, bottom),
            (right, bottom),
        ];
        let mut places = corners.into_iter().map(|(x, y)| Rect::new(x, y, w, h));
        Some((places.find(|at| signs.is_clear(*at))?, other_w))
    })?;
    let mut x = list.x;
    for (index, name) in names.iter().enumerate() {
        let (class, w) = if index == step.phase as usize {
            ("failover-step current", named_w)
        } else {
            ("failover-step", other_w)
        };
        let at = Rect { x, w, ..list }.grown(-0.15 * m.small);
        let text = if w == named_w {
            name
        } else {
            ["1", "2", "3"][index]
        };
        signs.pen.rect(class, at, 0.5 * at.h);
        let style = Style(Face::Title, m.small, class);
        signs.pen.text(style, at, TextAnchor::Middle, text);
        x += w;
    }
    signs.reserve(list);
    Some(())
}
