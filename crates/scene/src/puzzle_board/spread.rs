//! Lengthens the wires on a puzzle's board, by moving the followers away from their leader.
//!
//! In a puzzle, messages wait on the wires until the player delivers them. On a small screen, the wires of a run's ordinary
//! layout are too short to hold them. The *stage* is the picture of nodes and clients, and a *wire* is a line between two of
//! them. Node 0 is the leader. A node's `notes` is the area for its name and log.

use crate::shapes::geometry::{Point, Rect};
use crate::stage::layout::{Layout, NodeLayout};

/// A landscape stage that is wider than this, in pixels, has long enough wires.
const NARROW_WIDTH_MAX: f64 = 800.0;
/// How far above and below their leader two followers are moved at most, in pixels.
const FOLLOWER_OFFSET_MAX: f64 = 112.0;

/// Turns the layout of a run into that of a board. It only differs on a small stage with one or two followers.
pub fn spread(mut layout: Layout) -> Layout {
    let (spec, stage) = (layout.spec, layout.stage);
    // `extra_nodes` are proxies and failover managers.
    let is_leader_with_followers =
        spec.regions <= 1 && spec.extra_nodes == 0 && !spec.is_chain && !spec.is_leaderless;
    let is_portrait = stage.w < 1.25 * stage.h;
    let is_wide = !is_portrait && stage.w > NARROW_WIDTH_MAX;
    if !is_leader_with_followers || spec.clients > 2 || is_wide {
        return layout;
    }
    // In portrait, the first client is above the replicas and the second one below, so they limit the free height.
    let client_area = |index: usize| {
        let client = layout.clients.get(index)?;
        is_portrait.then(|| client.screen.union(client.body))
    };
    let top = client_area(0).map_or(0.0, Rect::bottom);
    let bottom = client_area(1).map_or(stage.h, |area| area.y);
    match layout.nodes.len() {
        2 => move_follower_to_edge(&mut layout, bottom),
        3 => move_followers_apart(&mut layout, top, bottom),
        _ => {}
    }
    layout
}

/// Puts the only follower at the right edge. That leaves no room beside it, so its labels go below.
fn move_follower_to_edge(layout: &mut Layout, bottom: f64) {
    let (leader, gap) = (layout.nodes[0].body, layout.sizes.gap);
    let width = leader.w + 3.0 * gap;
    let centre = Point::new(layout.stage.w - 0.5 * width, leader.centre().y);
    let left = centre.x - 0.5 * width;
    let body = Rect::around(centre, leader.w, leader.h);
    layout.nodes[1] = NodeLayout {
        body,
        notes: Rect::new(left, body.bottom(), width, bottom - body.bottom()),
        has_notes_beside: false,
        // A follower needs no room for quorum marks or for slots of acknowledgements.
        quorum_marks: Rect::default(),
        ack_slots: Rect::new(left, body.y - 2.0 * gap, width, 0.0),
    };
}

/// Moves one follower up and the other down. About two lines of text stay free at `top` and at `bottom`.
fn move_followers_apart(layout: &mut Layout, top: f64, bottom: f64) {
    let leader = layout.nodes[0].body;
    let leader_y = leader.centre().y;
    let offset_max =
        (leader_y - top).min(bottom - leader_y) - 0.5 * leader.h - 2.2 * layout.sizes.line_h;
    let offset = offset_max.min(FOLLOWER_OFFSET_MAX);
    for (follower, direction) in layout.nodes[1..].iter_mut().zip([-1.0, 1.0]) {
        let shift = leader_y + direction * offset - follower.body.centre().y;
        // Only a move away from the leader is made. One towards it would shorten the wire.
        if follower.has_notes_beside && shift * direction > 0.0 {
            follower.body.y += shift;
            follower.notes.y += shift;
        }
    }
}
