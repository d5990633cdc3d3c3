//! Draws arrowheads on wires whose direction matters: in a ring, a star or a chain, and on a link that is cut one way.
//!
//! A *wire* is the line between two nodes or clients, and a *permanent* one is drawn even without messages. `signs` is the top
//! layer of the stage, which finds free space for labels. `t-bad`, `t-ok` and `t-ink` are the CSS classes for red, green and the
//! colour of text.

use replication::primitives::ids::Place;
use replication::scenario::Topology;
use run_index::Moment;

use super::topology::chain_links;
use crate::shapes::geometry::{Curve, Rect, length, path};
use crate::stage::context::Context;
use crate::stage::picture::Wire;
use crate::stage::signs::SignLayer;

/// Where a wire has the arrow of its topology, as a fraction of its length.
const TOPOLOGY_ARROW_POSITION: f64 = 0.8;

/// Draws the arrows of one-way cuts, and those between the regions of a multi-leader ring or star.
pub(in crate::stage) fn draw(context: &Context<'_>, wires: &[Wire], signs: &mut SignLayer<'_>) {
    let moment = context.moment;
    let (structure, links) = (moment.structure, moment.run.links());
    let is_cut = |from, to| {
        links
            .iter()
            .any(|link| link.cut && (link.from, link.to) == (from, to))
    };
    for wire in wires {
        let (forward, backward) = (wire.curve, wire.curve.reversed());
        let (from, to) = wire.link;
        let is_cut_one_way = is_cut(from, to) != is_cut(to, from);
        if is_cut_one_way {
            let (blocked, open) = if is_cut(from, to) {
                (forward, backward)
            } else {
                (backward, forward)
            };
            // A cross marks the cut at 0.5 of the wire's length. The red arrow is before it, and the green ones are on both sides.
            draw_arrow(signs, "t-bad", blocked, 0.3);
            for t in [0.15, 0.92] {
                draw_arrow(signs, "t-ok", open, t);
            }
        }
        let (Place::Node(_), Place::Node(_)) = (from, to) else {
            continue;
        };
        let (from_region, to_region) = (structure.region_of(from).0, structure.region_of(to).0);
        // With two regions, all topologies are the same.
        let shows_topology = moment.is_multi_leader()
            && from_region != to_region
            && structure.regions >= 3
            && wire.is_permanent;
        if !shows_topology {
            continue;
        }
        let directions: &[Curve] = match structure.topology {
            Topology::AllToAll => &[],
            Topology::Ring if (from_region + 1) % structure.regions == to_region => &[forward],
            Topology::Ring => &[backward],
            Topology::Star => &[forward, backward],
        };
        for curve in directions {
            draw_arrow(signs, "t-ink", *curve, TOPOLOGY_ARROW_POSITION);
        }
    }
}

/// Draws an arrow on each link of a chain, towards the tail.
pub(in crate::stage) fn draw_chain(moment: &Moment<'_>, wires: &[Wire], signs: &mut SignLayer<'_>) {
    let links = chain_links(moment);
    for wire in wires {
        if links.contains(&(wire.from, wire.to)) {
            draw_arrow(signs, "t-ink", wire.curve, TOPOLOGY_ARROW_POSITION);
        } else if links.contains(&(wire.to, wire.from)) {
            let curve = wire.curve.reversed();
            draw_arrow(signs, "t-ink", curve, TOPOLOGY_ARROW_POSITION);
        }
    }
}

/// Draws an arrowhead at the fraction `t` of a curve, pointing along it.
pub(in crate::stage) fn draw_arrow(signs: &mut SignLayer<'_>, tone: &str, curve: Curve, t: f64) {
    let radius = 0.7 * signs.pen.sizes.chip_r;
    let (centre, ahead) = (curve.at(t), curve.at(t + 0.01));
    // (`dx`, `dy`) is the direction of the curve, with the length `radius`.
    let scale = radius / length(ahead.x - centre.x, ahead.y - centre.y).max(1e-9);
    let (dx, dy) = ((ahead.x - centre.x) * scale, (ahead.y - centre.y) * scale);
    let (tip, base) = (centre.moved(dx, dy), centre.moved(-dx, -dy));
    let left = base.moved(0.8 * dy, -0.8 * dx);
    let right = base.moved(-0.8 * dy, 0.8 * dx);
    let corners = [tip.x, tip.y, left.x, left.y, right.x, right.y];
    let triangle = path("M# #L# #L# #z", &corners);
    signs.pen.path(&format!("arrow {tone}"), triangle);
    signs.reserve(Rect::around(centre, 2.0 * radius, 2.0 * radius));
}
