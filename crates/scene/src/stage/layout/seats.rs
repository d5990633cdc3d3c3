//! Where the people are: in a column at the side of an area, or in a row along its upper or lower edge.
//!
//! A [`Seat`] is the room for one client: a circle with a name, a screen that shows what the client has read, two buttons,
//! and slots that fill as copies acknowledge a write. A wire is the line on which messages travel from the circle to a copy.
//! The arrangements here keep text out of the way of those wires.
//!
//! Widths for text are multiples of `sizes.small`, the size of the smallest font, so that they shrink with it.

use super::{Cast, LINE_MAX, Seat, Sizes, TARGET, is_phone};
use crate::shapes::geometry::{Point, Rect};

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
    sizes: &Sizes,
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
    let chars_min = if area.w < 16.0 * sizes.small && !cast.is_leaderless {
        5
    } else {
        6
    };
    let person_w = (2.0 * sizes.person_r + sizes.gap)
        .max(0.76 * sizes.small * cast.name_chars.clamp(chars_min, 12) as f64);
    let screen_w_min = if sizes.is_compact { 11.2 } else { 12.4 } * sizes.small;
    let screen_w = (if cast.is_wordy { 210.0 } else { 176.0 } * sizes.scale).max(screen_w_min);
    let card_w = screen_w + person_w + 0.5 * sizes.gap;
    let card_h = sizes.screen_h + sizes.button_h.max(1.6 * sizes.small) + 0.6 * sizes.gap;
    let is_column = matches!(edge, Edge::Left | Edge::Right);
    // One person in a row has the buttons on the other side of the circle, which leaves longer wires.
    let is_alone_in_row = !is_column && count == 1 && area.w >= 24.0 * sizes.small + person_w;
    let (columns, rows, room) = if is_column {
        let columns = count.div_ceil(((area.h / (card_h + 0.5 * sizes.gap)) as usize).max(1));
        let w = columns as f64 * (card_w + sizes.gap);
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
        let narrowest = 10.0 * sizes.small;
        let rows = count.div_ceil(((area.w / narrowest) as usize).max(1));
        let h = rows as f64
            * (0.5 * sizes.gap
                + if is_alone_in_row {
                    sizes.screen_h
                } else {
                    card_h
                });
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
    let (room, margin) = if is_cramped {
        (room.inset(-0.7 * sizes.gap, 0.0), 0.3 * sizes.gap)
    } else {
        (room, 0.5 * sizes.gap)
    };
    for i in 0..count {
        let cell = room.cell(columns, rows, i);
        if is_alone_in_row {
            // Without slots, a film's only person has room for the buttons at every size.
            let has_room = cast.fills_corners
                && cast.clients == 1
                && !cast.is_leaderless
                && !sizes.is_shrunk();
            let button_h = sizes.button_h.max(if has_room { TARGET } else { 0.0 });
            seats.push(in_one_line(
                &Sizes { button_h, ..*sizes },
                cell,
                person_w,
                edge,
            ));
            continue;
        }
        let at = Rect::around(cell.centre(), card_w.min(cell.w - margin), card_h);
        if at.w < person_w + 9.5 * sizes.small {
            let mut seat = without_buttons(sizes, at, edge, cast.is_leaderless);
            // The wire of the first person has to pass the leader's slots, so it begins on the inner side.
            if i % columns == 0 && columns > 1 && !cast.is_leaderless {
                (seat.name.x, seat.body.x) = (at.x, at.right() - seat.body.w - 0.3 * sizes.gap);
            }
            seats.push(seat);
            continue;
        }
        // Two people in a row face each other, so that their wires run down the middle.
        let faces_left = edge == Edge::Right || (!is_column && columns == 2 && i % 2 == 1);
        let mut seat = card(sizes, at, person_w, (edge, faces_left), cast.is_leaderless);
        if !is_column {
            // The slots reach from the person to the edge of the cell.
            let spare = cell.right() - at.right() - 0.25 * sizes.gap;
            seat.wait.w += spare;
            seat.wait.x -= if faces_left { spare } else { 0.0 };
        }
        seats.push(seat);
    }
    let is_one_line = if is_column { columns == 1 } else { rows == 1 };
    let fits = area.w > 0.0 && area.h > 0.0 && (!is_column || card_h <= area.h);
    // A second column stands in the way of the wires, so a layout gives up the buttons before it wraps.
    let may_wrap = sizes.is_tight && (!is_column || sizes.is_compact || cast.replicas > LINE_MAX);
    (fits && (is_one_line || may_wrap)).then_some(seats)
}

/// Seats people in one row at the top of `area`, each below their screen, and takes their room away from it. The circles are
/// near the middle, so that their wires can pass the leader on either side.
pub(super) fn below_screens(
    sizes: &Sizes,
    area: &mut Rect,
    count: usize,
    has_buttons: bool,
) -> Option<Vec<Seat>> {
    // Below the screens, the buttons would be in the way of the wires.
    let buttons = Rect {
        h: if has_buttons { sizes.button_h } else { 0.0 },
        ..*area
    };
    let taken = 1.15 * buttons.h;
    (area.y, area.h) = (area.y + taken, area.h - taken);
    let row = Rect {
        h: sizes.screen_h + 0.6 * sizes.gap + 2.0 * sizes.person_r,
        ..*area
    };
    (area.y, area.h) = (row.bottom(), area.h - row.h);
    let seat = |place: usize| {
        let cell = row
            .inset(-0.7 * sizes.gap, 0.0)
            .cell(count, 1, place)
            .inset(if count == 2 { 1.0 } else { 0.2 } * sizes.gap, 0.0);
        let mut seat = without_buttons(sizes, cell, Edge::Top, false);
        if buttons.h > 0.0 {
            seat.buttons = Rect {
                x: cell.x,
                w: cell.w,
                ..buttons
            };
        }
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
    (row.w >= 9.5 * sizes.small * count as f64).then(|| (0..count).map(seat).collect())
}

/// The screen above the buttons, and the person beside both, on the side of the copies.
fn card(
    sizes: &Sizes,
    at: Rect,
    person_w: f64,
    (edge, faces_left): (Edge, bool),
    has_slots: bool,
) -> Seat {
    let screen_w = at.w - person_w - 0.5 * sizes.gap;
    let (screen_x, person_x) = if faces_left {
        (at.right() - screen_w, at.x)
    } else {
        (at.x, at.right() - person_w)
    };
    let diameter = 2.0 * sizes.person_r;
    let wait_h = at.h - diameter - sizes.name_h();
    // In a row, the name and the slots are on the side of the circle from which no wire leaves.
    let [name_y, body_y, wait_y] = match edge {
        Edge::Top if has_slots => [wait_h, wait_h + sizes.name_h(), 0.0],
        Edge::Top => [0.0, sizes.name_h(), sizes.name_h() + diameter],
        Edge::Bottom => [diameter, 0.0, diameter + sizes.name_h()],
        _ => [wait_h + diameter, wait_h, 0.0],
    };
    let body_x = person_x + 0.5 * person_w - sizes.person_r;
    Seat {
        body: Rect::new(body_x, at.y + body_y, diameter, diameter),
        name: Rect::new(person_x, at.y + name_y, person_w, sizes.name_h()),
        screen: Rect::new(screen_x, at.y, screen_w, sizes.screen_h),
        buttons: Rect::new(
            screen_x,
            at.bottom() - sizes.button_h,
            screen_w,
            sizes.button_h,
        ),
        wait: Rect::new(person_x, at.y + wait_y, person_w, wait_h),
    }
}

/// In a crowded row, the person takes the place of the buttons. Its menu offers the same.
fn without_buttons(sizes: &Sizes, at: Rect, edge: Edge, has_slots: bool) -> Seat {
    let diameter = (at.h - sizes.screen_h - 0.3 * sizes.gap).max(0.0);
    let [screen_y, body_y] = match edge {
        Edge::Top => [at.y, at.bottom() - diameter],
        _ => [at.bottom() - sizes.screen_h, at.y],
    };
    let (x, w) = (
        at.x + diameter + 0.7 * sizes.gap,
        at.w - diameter - 0.7 * sizes.gap,
    );
    let wait_w = if has_slots { 0.45 * w } else { 0.0 };
    Seat {
        body: Rect::new(at.x, body_y, diameter, diameter),
        name: Rect::new(x, body_y, w - wait_w, diameter),
        screen: Rect::new(at.x, screen_y, at.w, sizes.screen_h),
        buttons: Rect::default(),
        wait: Rect::new(at.right() - wait_w, body_y, wait_w, diameter),
    }
}

/// The screen, the person and the buttons in one line.
fn in_one_line(sizes: &Sizes, cell: Rect, person_w: f64, edge: Edge) -> Seat {
    let Point { x, y } = cell.centre();
    let (top, diameter) = (y - 0.5 * sizes.screen_h, 2.0 * sizes.person_r);
    let side_w = (0.5 * (cell.w - person_w)).min(13.0 * sizes.small);
    let right = x + 0.5 * person_w;
    let [name_y, body_y] = match edge {
        Edge::Top => [
            sizes.screen_h - diameter - sizes.name_h(),
            sizes.screen_h - diameter,
        ],
        _ => [diameter, 0.0],
    };
    let wait_h = sizes.screen_h - sizes.button_h;
    Seat {
        body: Rect::new(x - sizes.person_r, top + body_y, diameter, diameter),
        name: Rect::new(right - person_w, top + name_y, person_w, sizes.name_h()),
        screen: Rect::new(right - person_w - side_w, top, side_w, sizes.screen_h),
        buttons: Rect::new(right, top + wait_h, side_w, sizes.button_h),
        wait: Rect::new(right, top - 0.5 * sizes.gap, side_w, wait_h),
    }
}
