//! The stage's layout for one leader on a phone: the clients, the leader and its followers, from top to bottom.
//!
//! The leader's wires fan out below it. So its name and its acknowledgement slots are beside it, and the clients' wires pass
//! outside of those. The *stage* is the picture of nodes and clients, and a *wire* is a line between two of them. A replica is a
//! *cylinder*, whose width and height are held in a `Point`. Its `notes` is the area for its name and log. A client is a circle
//! with a *screen* for its last result.

use super::clients::Edge;
use super::plan::{NotesSide, Plan, split_off_bottom};
use super::{Layout, LayoutSpec, Sizes, is_phone};
use crate::shapes::geometry::{Point, Rect};

/// More clients don't fit into one row, and the wires of a second row would run through the first.
const CLIENTS_MAX: usize = 3;
/// With less height, the three rows (clients, leader, followers) would be too small for a finger.
const HEIGHT_MIN: f64 = 280.0;
/// The least height of the wires above and below the leader together, in lines of text.
const WIRE_LINES_MIN: f64 = 5.0;
/// The share of the wires' height that is above the leader.
const SHARE_ABOVE_LEADER: f64 = 0.4;

/// Returns the layout at the largest sizes that fit, or `None` if this arrangement doesn't suit the scenario or the stage.
pub(super) fn layout(spec: LayoutSpec, stage: Rect) -> Option<Layout> {
    let has_one_leader = !spec.is_leaderless && !spec.is_chain && spec.regions <= 1;
    let suits_scenario = has_one_leader && !spec.has_long_wires && spec.clients <= CLIENTS_MAX;
    if !suits_scenario || !is_phone(stage.w) || stage.h < HEIGHT_MIN {
        return None;
    }
    let levels = (0..).map(|level| Sizes::at_level(level, stage.w));
    levels
        .take_while(|sizes| !sizes.has_shrunk_fonts())
        .find_map(|sizes| try_sizes(spec, sizes, stage))
}

fn try_sizes(spec: LayoutSpec, sizes: Sizes, stage: Rect) -> Option<Layout> {
    let is_wide = false;
    let mut plan = Plan::new(spec, sizes, stage, is_wide);
    plan.layout.is_top_down = true;
    let mut area = stage.grown(-0.8 * sizes.gap);
    plan.place_clients(&mut area, Edge::Top, &Vec::from_iter(0..spec.clients));
    if let [only_client] = &mut plan.layout.clients[..] {
        // A lone client's circle is between its screen and its buttons. It moves down, so that its wires pass below both.
        only_client.body.y += sizes.client_r;
        only_client.name.y += sizes.client_r;
        (area.y, area.h) = (area.y + sizes.client_r, area.h - sizes.client_r);
    }

    // The leader keeps its size, however many followers share their row.
    let (cylinder, min) = (plan.cylinder, plan.cylinder_min);
    let aspect_max = if spec.has_long_values { 3.0 } else { 1.6 };
    let leader_h = cylinder.y.min(0.17 * area.h).max(min.y);
    let leader_w = cylinder.x.min(aspect_max * leader_h).max(min.x);
    plan.cylinder = Point::new(leader_w, leader_h);

    // From the bottom up: the failover managers, then the rows of followers.
    let followers = Vec::from_iter(1..spec.replicas);
    let columns = plan.replicas_per_row(area.w, followers.len());
    let rows = followers.len().div_ceil(columns) as f64;
    let follower_h = leader_h.min(0.85 * area.w / columns as f64).max(min.y) + 1.0;
    // A few wide replicas leave no room for notes between them, so those get a line below.
    let has_note_line = columns <= 4 && area.h >= 17.0 * sizes.line_h;
    let notes_h = (spec.log_rows.min(2) as f64 + f64::from(has_note_line)) * sizes.line_h;
    let row_h = 2.0 * sizes.gap + follower_h + sizes.name_h() + notes_h;
    let managers = Vec::from_iter(spec.replicas..spec.replicas + spec.extra_nodes);
    let manager_lines = if managers.is_empty() { 0.0 } else { 2.4 };
    let manager_area = split_off_bottom(&mut area, manager_lines * sizes.line_h);
    plan.place_nodes(manager_area, &managers, NotesSide::Below);
    let follower_area = split_off_bottom(&mut area, rows * row_h);
    plan.place_nodes(follower_area, &followers, NotesSide::Below);
    plan.finish();

    // The rest of the area is for the leader and its wires. Its slots are at its left, and its notes at its right.
    let wires_h = area.h - leader_h;
    let leader_y = area.y + SHARE_ABOVE_LEADER * wires_h;
    let body = Rect::new(
        area.centre().x - 0.5 * leader_w,
        leader_y,
        leader_w,
        leader_h,
    );
    let (slot_rows, side_w) = match spec.replicas {
        ..=4 => (1.0, 6.5 * sizes.small_font),
        5..=8 => (2.0, 6.5 * sizes.small_font),
        _ => (3.0, 6.8 * sizes.small_font),
    };
    let beside_leader = |x: f64, h: f64| Rect::new(x, body.centre().y - 0.5 * h, side_w, h);
    let slots_h = 2.4 * sizes.small_font + 1.14 * slot_rows * sizes.line_h;
    let mut slots = beside_leader(body.x - sizes.gap - side_w, slots_h);
    slots.y = slots.y.min(body.bottom() - 0.5 * sizes.gap - slots_h);
    let leader = &mut plan.layout.nodes[0];
    (leader.body, leader.ack_slots, leader.has_notes_beside) = (body, slots, true);
    leader.notes = beside_leader(body.right() + sizes.gap, sizes.name_h() + notes_h);
    (plan.fits && wires_h >= WIRE_LINES_MIN * sizes.line_h).then_some(plan.layout)
}
