//! Draws a tag such as "was 5" beside each replica whose value has changed since it answered a highlighted request.
//!
//! A request is highlighted by colouring its *wires*, the lines from its client to the replicas. `signs` is the top layer of the
//! stage, which finds free space for labels. `tone` is the CSS class of a colour, and a *tether* is a thin line from a tag to its
//! replica.

use replication::primitives::ids::Place;
use text::tr;

use crate::shapes::geometry::Point;
use crate::stage::context::Context;
use crate::stage::picture::{Actor, Wire};
use crate::stage::signs::{Priority, SignLayer, Target};

/// Draws the tags. The highlights would mislead without them, so they are placed before the notes. If there is no space for
/// one, the wires to its replica lose their highlight.
pub(in crate::stage) fn draw_tags(
    context: &Context<'_>,
    nodes: &[Actor],
    wires: &mut [Wire],
    signs: &mut SignLayer<'_>,
) {
    let bodies = Vec::from_iter(nodes.iter().map(|node| node.rect));
    for earlier in &context.changes.earlier_values {
        let Some(&body) = bodies.get(usize::from(earlier.node.0)) else {
            continue;
        };
        let prefix = tr!(context: "before a copy’s earlier value", "was");
        let size = signs.pen.value_tag_size(prefix, &earlier.value.text);
        let target = Target {
            anchors: &[body],
            towards: Point::new(body.x, body.y),
            neighbours: &bodies,
            priority: Priority::High,
        };
        if let Some(placement) = signs.place(&target, &[size]) {
            let tone = if earlier.caused_violation {
                "t-bad"
            } else {
                "t-muted"
            };
            placement.draw_tether(&mut signs.pen, tone);
            signs
                .pen
                .value_tag(("of-past", tone), placement.rect, prefix, &earlier.value);
        } else {
            // The CSS classes `read` and `bad` are the highlight.
            for Wire { from, to, line, .. } in wires.iter_mut() {
                if [*from, *to].contains(&Place::Node(earlier.node)) {
                    line.class = line.class.replace(" read", "").replace(" bad", "").into();
                }
            }
        }
    }
}
