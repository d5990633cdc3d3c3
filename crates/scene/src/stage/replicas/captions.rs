//! Lays out the lines below or beside a replica: its name, the cells of its log, and a promoted leader's acknowledgement slots.
//!
//! *Slots* are boxes that fill as replicas acknowledge a write. *Verdicts* are the marks on stale values and lost writes, which
//! an exam hides.

use narration::role_names::failover_names;

use super::cells::{self, Row};
use crate::shapes::geometry::Rect;
use crate::shapes::label::{Face, TextAnchor, width};
use crate::stage::ack_slots::AckSlots;
use crate::stage::layout::NodeLayout;
use crate::stage::pen::Pen;

/// Draws the name, the log and the slots in this order, as far as there is space.
pub(super) fn draw(
    pen: &mut Pen<'_>,
    areas: &NodeLayout,
    name: Option<&str>,
    log_rows: &[Row],
    slots: Option<AckSlots>,
    shows_verdicts: bool,
) {
    let (sizes, area, is_beside) = (pen.sizes, areas.notes, areas.has_notes_beside);
    // "Old leader" may need a second line where "Leader" had one.
    let needs_wrap = |name: &&str| {
        is_beside
            && failover_names().contains(name)
            && width(name, Face::Title, sizes.name_font) > area.w
    };
    let name_lines = match name
        .filter(needs_wrap)
        .and_then(|name| name.split_once(' '))
    {
        Some((first, second)) => vec![first, second],
        None => Vec::from_iter(name),
    };
    let name_h = name_lines.len() as f64 * sizes.name_h();
    // The 0.01 keeps a rounding error from costing a line.
    let free_lines = ((area.h - name_h) / sizes.line_h + 0.01).floor().max(0.0);
    let log_lines = (log_rows.len() as f64).min(free_lines);
    let slot_lines = f64::min(
        if slots.is_some() { 2.0 } else { 0.0 },
        free_lines - log_lines,
    );
    let total_h = name_h + (log_lines + slot_lines) * sizes.line_h;
    let (anchor, x, mut y) = if is_beside {
        (TextAnchor::Start, area.x, area.centre().y - 0.5 * total_h)
    } else {
        (TextAnchor::Middle, area.centre().x, area.y)
    };
    // Returns the next line of height `h`, and moves `y` below it.
    let mut next_line = |h: f64| {
        y += h;
        Rect::new(area.x, y - h, area.w, h)
    };
    for text in name_lines {
        let mut line = next_line(sizes.name_h());
        // A replica that is at fault gets a red halo. A name below it moves down to keep clear of that.
        line.y += if is_beside {
            0.0
        } else {
            0.12 * sizes.name_font
        };
        pen.name(line, anchor, text);
    }
    for row in &log_rows[..log_lines as usize] {
        cells::draw(pen, next_line(sizes.line_h), anchor, row, shows_verdicts);
    }
    if slot_lines > 0.0
        && let Some(slots) = slots
    {
        slots.draw(pen, next_line(slot_lines * sizes.line_h), x);
    }
}
