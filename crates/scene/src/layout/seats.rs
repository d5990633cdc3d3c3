//! Where the people are: in a column at the side of an area, or in a band along its upper or lower edge.

use super::{Cast, LINE_MAX, Seat, Sizes, is_phone};
use crate::picture::geometry::{Point, Rect};

/// An edge of an area.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Edge {
    Left,
    Right,
    Top,
    Bottom,
}

/// Seats people along an edge of `area`, and takes their room away from it. `None` if they don't fit.
pub(super) fn along(
    m: &Sizes,
    area: &mut Rect,
    edge: Edge,
    count: usize,
    cast: &Cast,
) -> Option<Vec<Seat>> {
    let mut seats = Vec::new();
    if count == 0 {
        return Some(seats);
    }
    // In a narrow region, the screen needs all the width that it can get.
    let chars_min = if area.w < 16.0 * m.small && !cast.is_leaderless {
        5
    } else {
        6
    };
    let figure_w = (2.0 * m.person_r + m.gap)
        .max(0.76 * m.small * cast.name_chars.clamp(chars_min, 12) as f64);
    let least_w = if m.is_compact { 11.2 } else { 12.4 } * m.small;
    let screen_w = (if cast.is_wordy { 210.0 } else { 176.0 } * m.scale).max(least_w);
    let card_w = screen_w + figure_w + 0.5 * m.gap;
    let card_h = m.screen_h + m.button_h.max(1.6 * m.small) + 0.6 * m.gap;
    let is_column = matches!(edge, Edge::Left | Edge::Right);
    // One person in a band has the buttons on the other side of the circle, which leaves longer wires.
    let is_strip = !is_column && count == 1 && area.w >= 24.0 * m.small + figure_w;
    let (columns, rows, room) = if is_column {
        let columns = count.div_ceil(((area.h / (card_h + 0.5 * m.gap)) as usize).max(1));
        let w = columns as f64 * (card_w + m.gap);
        let x = if edge == Edge::Left {
            area.x
        } else {
            area.right() - w
        };
        let room = Rect { x, w, ..*area };
        area.w -= w;
        area.x += if edge == Edge::Left { w } else { 0.0 };
        (columns, count.div_ceil(columns), room)
    } else {
        let narrowest = 10.0 * m.small;
        let rows = count.div_ceil(((area.w / narrowest) as usize).max(1));
        let h = rows as f64 * (0.5 * m.gap + if is_strip { m.screen_h } else { card_h });
        let y = if edge == Edge::Top {
            area.y
        } else {
            area.bottom() - h
        };
        let room = Rect { y, h, ..*area };
        area.h -= h;
        area.y += if edge == Edge::Top { h } else { 0.0 };
        (count.div_ceil(rows), rows, room)
    };
    // Three screens on a phone need its whole width for the name of a promise.
    let is_cramped = !is_column && columns >= 3 && cast.regions <= 1 && is_phone(area.w);
    let (room, air) = if is_cramped {
        (room.inset(-0.7 * m.gap, 0.0), 0.3 * m.gap)
    } else {
        (room, 0.5 * m.gap)
    };
    for i in 0..count {
        let cell = room.cell(columns, rows, i);
        if is_strip {
            seats.push(strip(m, cell, figure_w, edge));
            continue;
        }
        let at = Rect::around(cell.centre(), card_w.min(cell.w - air), card_h);
        if at.w < figure_w + 9.5 * m.small {
            let mut seat = stack(m, at, edge, cast.is_leaderless);
            // The wire of the first person has to pass the leader's slots, so it begins on the inner side.
            if i % columns == 0 && columns > 1 && !cast.is_leaderless {
                (seat.name.x, seat.body.x) = (at.x, at.right() - seat.body.w - 0.3 * m.gap);
            }
            seats.push(seat);
            continue;
        }
        // Two people in a band face each other, so that their wires run down the middle.
        let faces_left = edge == Edge::Right || (!is_column && columns == 2 && i % 2 == 1);
        let mut seat = card(m, at, figure_w, (edge, faces_left), cast.is_leaderless);
        if !is_column {
            // The slots reach from the figure to the edge of the cell.
            let spare = cell.right() - at.right() - 0.25 * m.gap;
            seat.wait.w += spare;
            seat.wait.x -= if faces_left { spare } else { 0.0 };
        }
        seats.push(seat);
    }
    let is_one_line = if is_column { columns == 1 } else { rows == 1 };
    let fits = area.w > 0.0 && area.h > 0.0 && (!is_column || card_h <= area.h);
    // A second column stands in the way of the wires, so the buttons go first.
    let may_wrap = m.is_tight && (!is_column || m.is_compact || cast.replicas > LINE_MAX);
    (fits && (is_one_line || may_wrap)).then_some(seats)
}

/// Seats people in one row at the top of `area`, each below their screen, and takes their room away from it. The circles are
/// near the middle, so that their wires can pass the leader on either side.
pub(super) fn below_screens(m: &Sizes, area: &mut Rect, count: usize) -> Option<Vec<Seat>> {
    let row = Rect {
        h: m.screen_h + 0.6 * m.gap + 2.0 * m.person_r,
        ..*area
    };
    (area.y, area.h) = (row.bottom(), area.h - row.h);
    let seat = |place: usize| {
        let cell = row
            .inset(-0.7 * m.gap, 0.0)
            .cell(count, 1, place)
            .inset(if count == 2 { 1.0 } else { 0.2 } * m.gap, 0.0);
        let mut seat = stack(m, cell, Edge::Top, false);
        let inwards = if count == 2 {
            0.14 * cell.w
        } else {
            0.08 * cell.w
        };
        seat.name.w -= inwards;
        if place == 0 {
            (seat.name.x, seat.body.x) = (cell.x, cell.right() - seat.body.w - inwards);
        } else {
            seat.name.x += inwards;
            seat.body.x += inwards;
        }
        seat
    };
    (row.w >= 9.5 * m.small * count as f64).then(|| (0..count).map(seat).collect())
}

/// The screen above the buttons, and the figure beside both, on the side of the copies.
fn card(
    m: &Sizes,
    at: Rect,
    figure_w: f64,
    (edge, faces_left): (Edge, bool),
    has_slots: bool,
) -> Seat {
    let screen_w = at.w - figure_w - 0.5 * m.gap;
    let (screen_x, figure_x) = match faces_left {
        true => (at.right() - screen_w, at.x),
        false => (at.x, at.right() - figure_w),
    };
    let across = 2.0 * m.person_r;
    let wait_h = at.h - across - m.name_h();
    // In a band, the name and the slots are on the side of the circle from which no wire leaves.
    let [name_y, body_y, wait_y] = match edge {
        Edge::Top if has_slots => [wait_h, wait_h + m.name_h(), 0.0],
        Edge::Top => [0.0, m.name_h(), m.name_h() + across],
        Edge::Bottom => [across, 0.0, across + m.name_h()],
        _ => [wait_h + across, wait_h, 0.0],
    };
    let body_x = figure_x + 0.5 * figure_w - m.person_r;
    Seat {
        body: Rect::new(body_x, at.y + body_y, across, across),
        name: Rect::new(figure_x, at.y + name_y, figure_w, m.name_h()),
        screen: Rect::new(screen_x, at.y, screen_w, m.screen_h),
        buttons: Rect::new(screen_x, at.bottom() - m.button_h, screen_w, m.button_h),
        wait: Rect::new(figure_x, at.y + wait_y, figure_w, wait_h),
    }
}

/// In a crowded band, the figure takes the place of the buttons. Its menu offers the same.
fn stack(m: &Sizes, at: Rect, edge: Edge, has_slots: bool) -> Seat {
    let across = (at.h - m.screen_h - 0.3 * m.gap).max(0.0);
    let [screen_y, body_y] = match edge {
        Edge::Top => [at.y, at.bottom() - across],
        _ => [at.bottom() - m.screen_h, at.y],
    };
    let (x, w) = (at.x + across + 0.7 * m.gap, at.w - across - 0.7 * m.gap);
    let wait_w = if has_slots { 0.45 * w } else { 0.0 };
    Seat {
        body: Rect::new(at.x, body_y, across, across),
        name: Rect::new(x, body_y, w - wait_w, across),
        screen: Rect::new(at.x, screen_y, at.w, m.screen_h),
        buttons: Rect::default(),
        wait: Rect::new(at.right() - wait_w, body_y, wait_w, across),
    }
}

/// The screen, the figure and the buttons in one line.
fn strip(m: &Sizes, cell: Rect, figure_w: f64, edge: Edge) -> Seat {
    let Point { x, y } = cell.centre();
    let (top, across) = (y - 0.5 * m.screen_h, 2.0 * m.person_r);
    let side_w = (0.5 * (cell.w - figure_w)).min(13.0 * m.small);
    let right = x + 0.5 * figure_w;
    let [name_y, body_y] = match edge {
        Edge::Top => [m.screen_h - across - m.name_h(), m.screen_h - across],
        _ => [across, 0.0],
    };
    let wait_h = m.screen_h - m.button_h;
    Seat {
        body: Rect::new(x - m.person_r, top + body_y, across, across),
        name: Rect::new(right - figure_w, top + name_y, figure_w, m.name_h()),
        screen: Rect::new(right - figure_w - side_w, top, side_w, m.screen_h),
        buttons: Rect::new(right, top + wait_h, side_w, m.button_h),
        wait: Rect::new(right, top - 0.5 * m.gap, side_w, wait_h),
    }
}
