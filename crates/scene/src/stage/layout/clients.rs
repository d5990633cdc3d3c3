//! The layout of clients on the stage: in a column at the side of an area, or in a row along its upper or lower edge.
//!
//! A client is drawn as a *card*: a circle with a name, a screen that shows what the client has read, two buttons, and slots that
//! fill as replicas acknowledge a write. A wire is the line on which messages travel from the circle to a replica. The arrangements
//! here keep text out of the way of those wires.
//!
//! Widths for text are multiples of `em`, the size of the smallest font, so that they shrink with it. A *design* width is the
//! width at scale 1. As the sizes shrink, they become first *tight* (rows may wrap) and then *compact*.

use super::{ClientLayout, LayoutSpec, REPLICAS_IN_LINE_MAX, Sizes, TOUCH_TARGET, is_phone};
use crate::shapes::geometry::{Point, Rect};

/// The least width of a screen.
const SCREEN_W_MIN_EM: f64 = 9.5;

/// An edge of an area.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Edge {
    Left,
    Right,
    Top,
    Bottom,
}

/// Lays out `count` clients along an edge of `area`, and removes their space from it. Returns `None` if they don't fit.
pub(super) fn along_edge(
    sizes: &Sizes,
    area: &mut Rect,
    edge: Edge,
    count: usize,
    spec: &LayoutSpec,
) -> Option<Vec<ClientLayout>> {
    if count == 0 {
        return Some(Vec::new());
    }
    let (em, gap) = (sizes.small_font, sizes.gap);
    // In a narrow region, the screen needs all the width that it can get.
    let is_narrow = area.w < 16.0 * em && !spec.is_leaderless;
    let chars_min = if is_narrow { 5 } else { 6 };
    let name_chars = spec.client_name_chars.clamp(chars_min, 12);
    // A card has two columns: the screen with the buttons, and the "person", which is the circle with the name.
    let person_w = (2.0 * sizes.client_r + gap).max(0.76 * em * name_chars as f64);
    let screen_w_min = if sizes.is_compact { 11.2 } else { 12.4 } * em;
    let screen_design_w = if spec.has_long_values { 210.0 } else { 176.0 };
    let card_w = (screen_design_w * sizes.scale).max(screen_w_min) + person_w + 0.5 * gap;
    let card_h = sizes.screen_h + sizes.button_h.max(1.6 * em) + 0.6 * gap;

    let is_column = matches!(edge, Edge::Left | Edge::Right);
    // A lone client in a row has its buttons on the other side of the circle, which leaves longer wires.
    let is_alone_in_row = !is_column && count == 1 && area.w >= 24.0 * em + person_w;
    // The strip is the part of `area` that the clients get, as a grid with one cell for each.
    let (columns, rows, strip) = if is_column {
        let per_column = ((area.h / (card_h + 0.5 * gap)) as usize).max(1);
        let columns = count.div_ceil(per_column);
        let strip = split_off(area, edge, columns as f64 * (card_w + gap));
        (columns, count.div_ceil(columns), strip)
    } else {
        let per_row = ((area.w / (10.0 * em)) as usize).max(1);
        let rows = count.div_ceil(per_row);
        let screen_h = sizes.screen_h;
        let row_h = 0.5 * gap + if is_alone_in_row { screen_h } else { card_h };
        let strip = split_off(area, edge, rows as f64 * row_h);
        (count.div_ceil(rows), rows, strip)
    };
    // A screen may have to show the name of a violated guarantee. For that, three screens need the whole width of a phone.
    let is_cramped = !is_column && columns >= 3 && spec.regions <= 1 && is_phone(area.w);
    let (strip, margin) = if is_cramped {
        (strip.inset(-0.7 * gap, 0.0), 0.3 * gap)
    } else {
        (strip, 0.5 * gap)
    };

    let client = |index: usize| {
        let cell = strip.cell(columns, rows, index);
        if is_alone_in_row {
            // Only the clients of a leaderless system have slots. Without them, a stage's only client has room for buttons at
            // every size.
            let is_only_client = spec.fills_corners && spec.clients == 1;
            let has_room = is_only_client && !spec.is_leaderless && !sizes.has_shrunk_fonts();
            let button_h = sizes
                .button_h
                .max(if has_room { TOUCH_TARGET } else { 0.0 });
            return card_in_one_line(&Sizes { button_h, ..*sizes }, cell, person_w, edge);
        }
        let card = Rect::around(cell.centre(), card_w.min(cell.w - margin), card_h);
        if card.w < person_w + SCREEN_W_MIN_EM * em {
            let mut client = card_without_buttons(sizes, card, edge, spec.is_leaderless);
            // The wire of the leftmost client has to pass the leader's slots. So its name is at the left, and its circle at the
            // right.
            if index.is_multiple_of(columns) && columns > 1 && !spec.is_leaderless {
                (client.name.x, client.body.x) = (card.x, card.right() - client.body.w - 0.3 * gap);
            }
            return client;
        }
        // Two clients in a row face each other, so that their wires run down the middle.
        let faces_left = edge == Edge::Right || (!is_column && columns == 2 && index % 2 == 1);
        let mut client = full_card(sizes, card, person_w, edge, faces_left, spec.is_leaderless);
        if !is_column {
            // The slots reach from the circle to the edge of the cell.
            let spare_w = cell.right() - card.right() - 0.25 * gap;
            client.ack_slots.w += spare_w;
            client.ack_slots.x -= if faces_left { spare_w } else { 0.0 };
        }
        client
    };
    let is_one_line = if is_column { columns == 1 } else { rows == 1 };
    let fits = area.w > 0.0 && area.h > 0.0 && (!is_column || card_h <= area.h);
    // A second column is in the way of the wires, so a layout gives up the buttons before it wraps.
    let may_wrap =
        sizes.is_tight && (!is_column || sizes.is_compact || spec.replicas > REPLICAS_IN_LINE_MAX);
    (fits && (is_one_line || may_wrap)).then(|| (0..count).map(client).collect())
}

/// Lays out clients in one row at the top of `area`, each below its screen, and removes their space from it. The circles are
/// near the middle, so that their wires can pass the leader on either side.
pub(super) fn below_screens(
    sizes: &Sizes,
    area: &mut Rect,
    count: usize,
    has_buttons: bool,
) -> Option<Vec<ClientLayout>> {
    // The buttons are above the screens. Below, they would be in the way of the wires.
    let button_h = if has_buttons { sizes.button_h } else { 0.0 };
    let buttons_y = split_off(area, Edge::Top, 1.15 * button_h).y;
    let row_h = sizes.screen_h + 0.6 * sizes.gap + 2.0 * sizes.client_r;
    let row = split_off(area, Edge::Top, row_h);
    let client = |index: usize| {
        let margin = if count == 2 { 1.0 } else { 0.2 } * sizes.gap;
        let cell = row.inset(-0.7 * sizes.gap, 0.0).cell(count, 1, index);
        let card = cell.inset(margin, 0.0);
        let has_slots = false;
        let mut client = card_without_buttons(sizes, card, Edge::Top, has_slots);
        if button_h > 0.0 {
            client.buttons = Rect::new(card.x, buttons_y, card.w, button_h);
        }
        let indent = if count == 2 { 0.14 } else { 0.08 } * card.w;
        client.name.w -= indent;
        if index == 0 {
            (client.name.x, client.body.x) = (card.x, card.right() - client.body.w - indent);
        } else {
            client.name.x += indent;
            client.body.x += indent;
        }
        client
    };
    let fits = row.w >= SCREEN_W_MIN_EM * sizes.small_font * count as f64;
    fits.then(|| (0..count).map(client).collect())
}

/// The screen above the buttons, and the circle beside both, on the side of the replicas.
fn full_card(
    sizes: &Sizes,
    card: Rect,
    person_w: f64,
    edge: Edge,
    faces_left: bool,
    has_slots: bool,
) -> ClientLayout {
    let screen_w = card.w - person_w - 0.5 * sizes.gap;
    let (screen_x, person_x) = if faces_left {
        (card.right() - screen_w, card.x)
    } else {
        (card.x, card.right() - person_w)
    };
    let diameter = 2.0 * sizes.client_r;
    let slots_h = card.h - diameter - sizes.name_h();
    // In a row, the name and the slots are on the side of the circle from which no wire leaves.
    let [name_y, body_y, slots_y] = match edge {
        Edge::Top if has_slots => [slots_h, slots_h + sizes.name_h(), 0.0],
        Edge::Top => [0.0, sizes.name_h(), sizes.name_h() + diameter],
        Edge::Bottom => [diameter, 0.0, diameter + sizes.name_h()],
        _ => [slots_h + diameter, slots_h, 0.0],
    };
    let body_x = person_x + 0.5 * person_w - sizes.client_r;
    ClientLayout {
        body: Rect::new(body_x, card.y + body_y, diameter, diameter),
        name: Rect::new(person_x, card.y + name_y, person_w, sizes.name_h()),
        screen: Rect::new(screen_x, card.y, screen_w, sizes.screen_h),
        buttons: Rect::new(
            screen_x,
            card.bottom() - sizes.button_h,
            screen_w,
            sizes.button_h,
        ),
        ack_slots: Rect::new(person_x, card.y + slots_y, person_w, slots_h),
    }
}

/// In a crowded row, the circle takes the place of the buttons. The client's menu offers the same actions.
fn card_without_buttons(sizes: &Sizes, card: Rect, edge: Edge, has_slots: bool) -> ClientLayout {
    let diameter = (card.h - sizes.screen_h - 0.3 * sizes.gap).max(0.0);
    let [screen_y, body_y] = match edge {
        Edge::Top => [card.y, card.bottom() - diameter],
        _ => [card.bottom() - sizes.screen_h, card.y],
    };
    let (x, w) = (
        card.x + diameter + 0.7 * sizes.gap,
        card.w - diameter - 0.7 * sizes.gap,
    );
    let slots_w = if has_slots { 0.45 * w } else { 0.0 };
    ClientLayout {
        body: Rect::new(card.x, body_y, diameter, diameter),
        name: Rect::new(x, body_y, w - slots_w, diameter),
        screen: Rect::new(card.x, screen_y, card.w, sizes.screen_h),
        buttons: Rect::default(),
        ack_slots: Rect::new(card.right() - slots_w, body_y, slots_w, diameter),
    }
}

/// The screen, the circle and the buttons in one line.
fn card_in_one_line(sizes: &Sizes, cell: Rect, person_w: f64, edge: Edge) -> ClientLayout {
    let Point { x, y } = cell.centre();
    let (top, diameter) = (y - 0.5 * sizes.screen_h, 2.0 * sizes.client_r);
    let side_w = (0.5 * (cell.w - person_w)).min(13.0 * sizes.small_font);
    let right = x + 0.5 * person_w;
    let [name_y, body_y] = match edge {
        Edge::Top => [
            sizes.screen_h - diameter - sizes.name_h(),
            sizes.screen_h - diameter,
        ],
        _ => [diameter, 0.0],
    };
    let slots_h = sizes.screen_h - sizes.button_h;
    ClientLayout {
        body: Rect::new(x - sizes.client_r, top + body_y, diameter, diameter),
        name: Rect::new(right - person_w, top + name_y, person_w, sizes.name_h()),
        screen: Rect::new(right - person_w - side_w, top, side_w, sizes.screen_h),
        buttons: Rect::new(right, top + slots_h, side_w, sizes.button_h),
        ack_slots: Rect::new(right, top - 0.5 * sizes.gap, side_w, slots_h),
    }
}

/// Removes a strip of this `thickness` from an edge of `area`, and returns it.
fn split_off(area: &mut Rect, edge: Edge, thickness: f64) -> Rect {
    let mut strip = *area;
    match edge {
        Edge::Left => area.x += thickness,
        Edge::Right => strip.x = area.right() - thickness,
        Edge::Top => area.y += thickness,
        Edge::Bottom => strip.y = area.bottom() - thickness,
    }
    match edge {
        Edge::Left | Edge::Right => (strip.w, area.w) = (thickness, area.w - thickness),
        Edge::Top | Edge::Bottom => (strip.h, area.h) = (thickness, area.h - thickness),
    }
    strip
}
