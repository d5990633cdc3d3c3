//! Arrows on wires that carry writes in one direction only: a ring, a star, and a link that is cut one way.

use replication::primitives::ids::Place;
use replication::scenario::Topology;

use crate::shapes::geometry::{Curve, Point, Rect, length, path};
use crate::stage::Context;
use crate::stage::picture::Wire;
use crate::stage::signs::Signs;

/// Draws the arrows.
pub(in crate::stage) fn draw(context: &Context<'_>, wires: &[Wire], signs: &mut Signs<'_>) {
    let (moment, links) = (context.moment, context.moment.run.links());
    let is_cut = |from, to| {
        links
            .iter()
            .any(|link| link.cut && (link.from, link.to) == (from, to))
    };
    let regions = moment.structure.regions;
    for wire in wires {
        let (there, back) = (wire.curve, wire.curve.reversed());
        let (a, b) = wire.link;
        if is_cut(a, b) != is_cut(b, a) {
            let (blocked, open) = if is_cut(a, b) {
                (there, back)
            } else {
                (back, there)
            };
            // The cross is in the middle. One arrow runs into it, and the other one is past it.
            arrow(signs, "t-bad", blocked, 0.3);
            for t in [0.15, 0.92] {
                arrow(signs, "t-ok", open, t);
            }
        }
        let (Place::Node(_), Place::Node(_)) = (a, b) else {
            continue;
        };
        let (from, to) = (
            moment.structure.region_of(a).0,
            moment.structure.region_of(b).0,
        );
        if !moment.is_multi_leader() || from == to || regions < 3 || !wire.stands {
            continue;
        }
        let ways = match moment.structure.topology {
            Topology::AllToAll => Vec::new(),
            Topology::Ring => vec![if (from + 1) % regions == to {
                there
            } else {
                back
            }],
            Topology::Star => vec![there, back],
        };
        for way in ways {
            arrow(signs, "t-ink", way, 0.8);
        }
    }
}

/// An arrowhead on a curve, pointing along it.
pub(in crate::stage) fn arrow(signs: &mut Signs<'_>, tone: &str, curve: Curve, t: f64) {
    let r = 0.7 * signs.pen.sizes.chip_r;
    let (at, ahead) = (curve.at(t), curve.at(t + 0.01));
    let scale = r / length(ahead.x - at.x, ahead.y - at.y).max(1e-9);
    let along = Point::new((ahead.x - at.x) * scale, (ahead.y - at.y) * scale);
    let (tip, base) = (at.moved(along.x, along.y), at.moved(-along.x, -along.y));
    let (left, right) = (
        base.moved(0.8 * along.y, -0.8 * along.x),
        base.moved(-0.8 * along.y, 0.8 * along.x),
    );
    let corners = [tip.x, tip.y, left.x, left.y, right.x, right.y];
    signs
        .pen
        .path(&format!("arrow {tone}"), path("M# #L# #L# #z", &corners));
    signs.reserve(Rect::around(at, 2.0 * r, 2.0 * r));
}
