//! One leader on a phone: the people, the leader and its followers, from top to bottom.
//!
//! The leader's wires fan out below it. So its slots and its name are beside it, and people's wires pass outside of those.

use super::arrange::Plan;
use super::seats::Edge;
use super::{Cast, Layout, Sizes, is_phone};
use crate::shapes::geometry::{Point, Rect};

/// More people don't fit into one row, and the wires of a second row would run through the first.
const PEOPLE_MAX: usize = 3;

/// On a lower stage, as above the open panel, three rows would be too small for a finger.
const HEIGHT_MIN: f64 = 280.0;

/// The least height of the wires above and below the leader together, in lines of text.
const WIRE_LINES_MIN: f64 = 5.0;

/// The share of that height that is above the leader.
const ABOVE: f64 = 0.4;

/// The layout, if it suits the cast and the stage is high enough.
pub(super) fn layout(cast: Cast, stage: Rect) -> Option<Layout> {
    let has_one_leader = !cast.is_leaderless && !cast.is_chain && cast.regions <= 1;
    if !is_phone(stage.w)
        || stage.h < HEIGHT_MIN
        || !has_one_leader
        || cast.has_long_wires
        || cast.clients > PEOPLE_MAX
    {
        return None;
    }
    let levels = (0..).map(|level| Sizes::at(level, stage.w));
    levels
        .take_while(|sizes| !sizes.is_shrunk())
        .find_map(|sizes| at(cast, sizes, stage))
}

fn at(cast: Cast, m: Sizes, stage: Rect) -> Option<Layout> {
    let mut plan = Plan::new(cast, m, stage, false);
    plan.layout.is_top_down = true;
    let mut area = stage.grown(-0.8 * m.gap);
    plan.seat(&mut area, Edge::Top, &Vec::from_iter(0..cast.clients));

    if let [only] = &mut plan.layout.people[..] {
        // The circle is between the screen and the buttons, and its wires have to pass below both.
        only.body.y += m.person_r;
        only.name.y += m.person_r;
        (area.y, area.h) = (area.y + m.person_r, area.h - m.person_r);
    }

    // The leader keeps its size, however many followers share their row.
    let leader_h = plan.size.y.min(0.17 * area.h).max(plan.least.y);
    let leader_w = plan
        .size
        .x
        .min(if cast.is_wordy { 3.0 } else { 1.6 } * leader_h)
        .max(plan.least.x);
    plan.size = Point::new(leader_w, leader_h);

    let followers = Vec::from_iter(1..cast.replicas);
    let columns = plan.columns(area.w, followers.len());
    let rows = followers.len().div_ceil(columns) as f64;
    let body_h = leader_h
        .min(0.85 * area.w / columns as f64)
        .max(plan.least.y)
        + 1.0;
    // A few wide copies leave no room for notes between them, so those get some below.
    let note_lines = f64::from(columns <= 4 && area.h >= 17.0 * m.line);
    let lines = cast.cell_rows.min(2) as f64 + note_lines;
    let row_h = 2.0 * m.gap + body_h + m.name_h() + lines * m.line;
    let managers = Vec::from_iter(cast.replicas..cast.replicas + cast.extras);
    let managers_h = if managers.is_empty() {
        0.0
    } else {
        2.4 * m.line
    };
    for (nodes, h) in [(managers, managers_h), (followers, rows * row_h)] {
        area.h -= h;
        plan.grid(
            Rect {
                y: area.bottom(),
                h,
                ..area
            },
            &nodes,
            false,
        );
    }
    plan.settle();

    let wires_h = area.h - leader_h;
    let body = Rect::new(
        area.centre().x - 0.5 * leader_w,
        area.y + ABOVE * wires_h,
        leader_w,
        leader_h,
    );
    let beside = |x: f64, w: f64, h: f64| Rect::new(x, body.centre().y - 0.5 * h, w, h);
    let (slot_rows, slots_w) = match cast.replicas {
        ..=4 => (1.0, 6.5),
        5..=8 => (2.0, 6.5),
        _ => (3.0, 6.8),
    };
    let side_w = slots_w * m.small;
    let leader = &mut plan.layout.nodes[0];
    (leader.body, leader.is_beside) = (body, true);
    leader.wait = beside(
        body.x - m.gap - side_w,
        side_w,
        2.4 * m.small + 1.14 * slot_rows * m.line,
    );
    leader.wait.y = leader
        .wait
        .y
        .min(body.bottom() - 0.5 * m.gap - leader.wait.h);
    leader.notes = beside(body.right() + m.gap, side_w, m.name_h() + lines * m.line);
    (plan.fits && wires_h >= WIRE_LINES_MIN * m.line).then_some(plan.layout)
}
