//! Draws the quorum [`Inequality`], such as W + R > N, as two bars along a ruler of N cells.
//!
//! The bars start from opposite ends. That is the worst case, so they overlap only if the two quorums always do.
//! N is the number of replicas, and W and R are the sizes of the write and read quorums. The second quorum may also be that of a
//! *rival*, an earlier write. The *verdict* is the formula and its meaning, as text. `path` fills each `#` of an SVG path with
//! the next number.

use text::tr;

use super::Colours;
use super::inequality::{Inequality, QuorumSize, SecondQuorum};
use crate::shapes::geometry::{Rect, path};
use crate::shapes::label::{Face, TextAnchor, width};
use crate::stage::context::Context;
use crate::stage::pen::{Pen, Style};

/// The bar of one quorum.
struct Bar {
    size: QuorumSize,
    is_read: bool,
    colours: Colours,
}

/// Draws a card with the bars, the inequality and its meaning, if the layout has space for it.
pub(in crate::stage) fn draw(context: &Context<'_>, pen: &mut Pen<'_>) {
    let (card, sizes) = (context.layout.quorum_bars, pen.sizes);
    if card.h == 0.0 {
        return;
    }
    pen.rect("quorum-card", card, sizes.gap);
    let mut bars = card.inset(sizes.gap, 0.5 * sizes.gap);
    // A wide card has two lines of text beside the bars, and a narrow one has one line above them.
    let text_lines = if card.w >= sizes.wide_quorum_bars_w().min(30.0 * sizes.small_font) {
        let text_w = 17.5 * sizes.small_font;
        let available_w = bars.w - text_w - 2.0 * sizes.gap;
        // Bars as wide as the stage would seem to point at the replicas below them.
        bars.w = available_w.min(15.0 * sizes.small_font);
        bars.x += 0.5 * (available_w - bars.w);
        let (x, y) = (
            bars.right() + 2.0 * sizes.gap,
            bars.centre().y - 1.1 * sizes.line_h,
        );
        let text_area = Rect::new(x, y, text_w, 2.2 * sizes.line_h);
        [0, 1].map(|row| text_area.cell(1, 2, row))
    } else {
        let line = Rect::new(bars.x, bars.y - 0.3 * sizes.gap, bars.w, sizes.line_h);
        (bars.y, bars.h) = (bars.y + line.h, bars.h - line.h);
        [line, line]
    };
    let inequality = Inequality::at_cursor(context);
    draw_bars(context, pen, bars, &inequality);
    if context.moment.display.verdicts {
        draw_verdict(pen, text_lines, &inequality);
    }
}

/// Draws the formula, its numbers if they fit, and its meaning. The two lines may be the same one.
fn draw_verdict(pen: &mut Pen<'_>, [first, second]: [Rect; 2], inequality: &Inequality) {
    let (sizes, verdict) = (pen.sizes, inequality.verdict());
    let (tone, is_one_line) = (verdict.tone, first == second);
    let after = |line: Rect, used_w: f64| Rect {
        x: line.x + used_w + sizes.gap,
        w: line.w - used_w - sizes.gap,
        ..line
    };
    let style = Style(Face::Title, sizes.name_font, &format!("quorum-sum {tone}"));
    let formula_w = pen.text(style, first, TextAnchor::Start, verdict.formula);
    let mut rest = after(first, formula_w);
    let numbers = format!("({})", inequality.numbers());
    let numbers_w = width(&numbers, Face::Plain, sizes.small_font);
    // On one line, the meaning has priority over the numbers, because the bars show W and R too.
    let meaning_w = if is_one_line {
        sizes.gap + width(&verdict.meaning, Face::Plain, sizes.small_font)
    } else {
        0.0
    };
    if numbers_w + meaning_w <= rest.w {
        let class = format!("quorum-numbers {tone}");
        pen.note(&class, rest, TextAnchor::Start, &numbers);
        rest = after(rest, numbers_w);
    }
    let line = if is_one_line { rest } else { second };
    let class = format!("quorum-verdict {tone}");
    pen.note(&class, line, TextAnchor::Start, &verdict.meaning);
}

/// Draws the overlap or the gap between the quorums, the ruler, and the bars above and below it.
fn draw_bars(context: &Context<'_>, pen: &mut Pen<'_>, area: Rect, inequality: &Inequality) {
    let (moment, quorums, sizes) = (context.moment, &context.quorums, pen.sizes);
    let (n, write_size, second_size) = (
        inequality.n,
        inequality.write.replicas,
        inequality.second_size(),
    );
    let cell_w = area.w / f64::from(n);
    let cells = |first: u8, count: u8| Rect {
        x: area.x + f64::from(first) * cell_w,
        w: f64::from(count) * cell_w,
        ..area
    };
    match inequality.overlap() {
        // Nothing is marked if an overlap would guarantee nothing, if there is no second quorum, or in an exam.
        _ if inequality.caveat.is_some() || second_size == 0 || !moment.display.verdicts => {}
        0 => {
            let x = cells(write_size, n - write_size - second_size).centre().x;
            pen.path("quorum-gap", path("M# #v#", &[x, area.y, area.h]));
        }
        overlap => {
            let rect = cells(n - second_size, overlap).inset(0.0, -0.3 * sizes.gap);
            pen.rect("quorum-shared", rect, 0.6 * sizes.gap);
        }
    }

    // The ruler only counts replicas. So its cells are plain lines, which nobody takes for the particular replicas below them.
    let (y, h) = (area.centre().y, 0.4 * (area.h - 2.0 * sizes.line_h));
    for cell in 0..n {
        let Rect { x, w, .. } = cells(cell, 1);
        // The shape |-|: a tick, a line along the middle, and another tick.
        let numbers = [x, y - 0.5 * h, h, -0.5 * h, w, -0.5 * h, h];
        pen.path("quorum-cell", path("M# #v#m0 #h#m0 #v#", &numbers));
    }
    let write_bar = |size, request| Bar {
        size,
        is_read: false,
        colours: Colours::of_write(moment, request),
    };
    let read_bar = |size| Bar {
        size,
        is_read: true,
        colours: Colours::READ,
    };
    let write = write_bar(inequality.write, quorums.last_write);
    let (upper, lower) = match inequality.second {
        SecondQuorum::Read(size) => (write, Some(read_bar(size))),
        // The earlier write comes first.
        SecondQuorum::Write(size) => (write_bar(size, quorums.rival), Some(write)),
        SecondQuorum::Absent => (write, None),
    };
    let row = |y| Rect::new(area.x, y, area.w, sizes.line_h);
    upper.draw(pen, row(area.y), cell_w, TextAnchor::Start);
    if let Some(lower) = lower {
        lower.draw(
            pen,
            row(area.bottom() - sizes.line_h),
            cell_w,
            TextAnchor::End,
        );
    }
}

impl Bar {
    /// Draws the bar at the end of `row` that `anchor` names.
    fn draw(&self, pen: &mut Pen<'_>, row: Rect, cell_w: f64, anchor: TextAnchor) {
        let (sizes, Colours { fill: side, text }) = (pen.sizes, &self.colours);
        let w = f64::from(self.size.replicas) * cell_w;
        let (x, rest_x) = match anchor {
            TextAnchor::Start => (row.x, row.x + w),
            _ => (row.right() - w, row.x),
        };
        let bar = Rect { x, w, ..row }.inset(0.4 * sizes.gap, 0.0);
        pen.rect(&format!("quorum-bar {side}"), bar, 0.3 * bar.h);
        let inside = bar.inset(0.4 * sizes.small_font, 0.0);
        let fits = |label: &str, rect: Rect| width(label, Face::Title, sizes.small_font) <= rect.w;
        let labels = self.labels();
        if let Some(label) = labels.iter().find(|label| fits(label, inside)) {
            pen.text(
                Style(Face::Title, sizes.small_font, text),
                inside,
                anchor,
                label,
            );
        }
        // A size that overrides the setting must say so, or it would seem to contradict the setting.
        let rest = Rect::new(rest_x, row.y, row.w - w, row.h);
        let remark = if self.is_read {
            tr!("this read")
        } else {
            tr!("this write")
        };
        if self.size.is_override && !fits(&labels[0], inside) && fits(remark, rest) {
            pen.note("t-muted", rest, anchor, remark);
        }
    }

    /// The possible labels, the longest first.
    fn labels(&self) -> [String; 3] {
        let QuorumSize {
            replicas,
            is_override,
        } = self.size;
        let (w, r) = (replicas, replicas);
        let (full, letter) = match (self.is_read, is_override) {
            (false, false) => (tr!("Write W = {w}"), "W"),
            (false, true) => (tr!("This write: W = {w}"), "W"),
            (true, false) => (tr!("Read R = {r}"), "R"),
            (true, true) => (tr!("This read: R = {r}"), "R"),
        };
        [full, format!("{letter} = {w}"), letter.to_owned()]
    }
}
