//! An [`Inequality`] as a picture: two bars along a ruler of N cells, from opposite ends. That is the worst case, so they
//! overlap only if the two quorums always do.

use text::tr;

use super::inequality::{Inequality, Other, QuorumSize};
use super::write_class;
use crate::shapes::geometry::{Rect, path};
use crate::shapes::label::{Face, TextAnchor, width};
use crate::stage::Context;
use crate::stage::pen::{Pen, Style};

/// The bar of one quorum.
struct Bar {
    size: QuorumSize,
    is_read: bool,
    /// The classes of the bar, and of the words on it.
    classes: (String, String),
}

/// Draws the bars and their verdict, if the stage has room for them.
pub(in crate::stage) fn draw(context: &Context<'_>, pen: &mut Pen<'_>) {
    let (layout, m) = (context.layout, pen.sizes);
    if layout.bars.h == 0.0 {
        return;
    }
    pen.rect("quorum-card", layout.bars, m.gap);
    let mut bars = layout.bars.inset(m.gap, 0.5 * m.gap);
    let [sum_at, verdict_at] = if layout.bars.w >= m.bars_beside_w().min(30.0 * m.small) {
        // Bars as wide as the stage would seem to point at the replicas below them.
        let w = 17.5 * m.small;
        let room = bars.w - w - 2.0 * m.gap;
        bars.w = room.min(15.0 * m.small);
        bars.x += 0.5 * (room - bars.w);
        let both = Rect::new(
            bars.right() + 2.0 * m.gap,
            bars.centre().y - 1.1 * m.line,
            w,
            2.2 * m.line,
        );
        [0, 1].map(|row| both.cell(1, 2, row))
    } else {
        let line = Rect {
            y: bars.y - 0.3 * m.gap,
            h: m.line,
            ..bars
        };
        (bars.y, bars.h) = (bars.y + line.h, bars.h - line.h);
        [line, line]
    };
    let inequality = Inequality::on_stage(context);
    draw_bars(context, pen, bars, &inequality);
    if context.moment.display.verdicts {
        let (tone, sum, verdict) = inequality.verdict();
        let sum_w = pen.text(
            Style(Face::Title, m.name, &format!("quorum-sum {tone}")),
            sum_at,
            TextAnchor::Start,
            sum,
        );
        let after = |at: Rect, taken: f64| Rect {
            x: at.x + taken + m.gap,
            w: at.w - taken - m.gap,
            ..at
        };
        let (numbers, mut rest) = (format!("({})", inequality.numbers()), after(sum_at, sum_w));
        let is_one_line = sum_at == verdict_at;
        let numbers_w = width(&numbers, Face::Plain, m.small);
        // On one line, the verdict comes first, because the bars have W and R too.
        let verdict_w = if is_one_line {
            m.gap + width(&verdict, Face::Plain, m.small)
        } else {
            0.0
        };
        if numbers_w + verdict_w <= rest.w {
            pen.note(
                &format!("quorum-numbers {tone}"),
                rest,
                TextAnchor::Start,
                &numbers,
            );
            rest = after(rest, numbers_w);
        }
        let verdict_at = if is_one_line { rest } else { verdict_at };
        pen.note(
            &format!("quorum-verdict {tone}"),
            verdict_at,
            TextAnchor::Start,
            &verdict,
        );
    }
}

fn draw_bars(context: &Context<'_>, pen: &mut Pen<'_>, at: Rect, inequality: &Inequality) {
    let (w, other, n) = (
        inequality.write.copies,
        inequality.other_copies(),
        inequality.n,
    );
    let (m, step) = (pen.sizes, at.w / f64::from(n));
    let cells = |from: u8, count: u8| Rect {
        x: at.x + f64::from(from) * step,
        w: f64::from(count) * step,
        ..at
    };
    match inequality.shared() {
        _ if inequality.caveat.is_some() || other == 0 || !context.moment.display.verdicts => {}
        0 => {
            let x = cells(w, n - w - other).centre().x;
            pen.path("quorum-gap", path("M# #v#", &[x, at.y, at.h]));
        }
        shared => pen.rect(
            "quorum-shared",
            cells(n - other, shared).inset(0.0, -0.3 * m.gap),
            0.6 * m.gap,
        ),
    }

    // Ticks, and no cylinders: the cells count copies, and must not be taken for the replicas below them.
    let (y, h) = (at.centre().y, 0.4 * (at.h - 2.0 * m.line));
    for cell in 0..n {
        let Rect { x, w, .. } = cells(cell, 1);
        pen.path(
            "quorum-cell",
            path(
                "M# #v#m0 #h#m0 #v#",
                &[x, y - 0.5 * h, h, -0.5 * h, w, -0.5 * h, h],
            ),
        );
    }
    let write = Bar {
        size: inequality.write,
        is_read: false,
        classes: context.quorums.write_class(context.moment),
    };
    let (first, second) = match inequality.other {
        Other::Read(size) => {
            let classes = ("by-r".to_owned(), "on-quorum".to_owned());
            (
                write,
                Some(Bar {
                    size,
                    is_read: true,
                    classes,
                }),
            )
        }
        // The earlier write comes first.
        Other::Write(size) => {
            let classes = write_class(context.moment, context.quorums.rival);
            (
                Bar {
                    size,
                    is_read: false,
                    classes,
                },
                Some(write),
            )
        }
        Other::Nothing => (write, None),
    };
    let row = |y| Rect { y, h: m.line, ..at };
    first.draw(pen, row(at.y), step, TextAnchor::Start);
    if let Some(second) = second {
        second.draw(pen, row(at.bottom() - m.line), step, TextAnchor::End);
    }
}

impl Bar {
    /// Draws it at one end of a row, whose cells are `step` wide.
    fn draw(&self, pen: &mut Pen<'_>, row: Rect, step: f64, anchor: TextAnchor) {
        let (m, (side, ink)) = (pen.sizes, &self.classes);
        let w = f64::from(self.size.copies) * step;
        let (x, rest_x) = match anchor {
            TextAnchor::Start => (row.x, row.x + w),
            _ => (row.right() - w, row.x),
        };
        let bar = Rect { x, w, ..row }.inset(0.4 * m.gap, 0.0);
        pen.rect(&format!("quorum-bar {side}"), bar, 0.3 * bar.h);
        let inside = bar.inset(0.4 * m.small, 0.0);
        let fits = |label: &str, room: Rect| width(label, Face::Title, m.small) <= room.w;
        let labels = self.labels();
        if let Some(label) = labels.iter().find(|label| fits(label, inside)) {
            pen.text(Style(Face::Title, m.small, ink), inside, anchor, label);
        }
        // Otherwise the number would seem to contradict the setting.
        let rest = Rect {
            x: rest_x,
            w: row.w - w,
            ..row
        };
        let own = if self.is_read {
            tr!("this read")
        } else {
            tr!("this write")
        };
        if self.size.is_own && !fits(&labels[0], inside) && fits(own, rest) {
            pen.note("t-muted", rest, anchor, own);
        }
    }

    /// What it may say, the fullest first.
    fn labels(&self) -> [String; 3] {
        let (w, r) = (self.size.copies, self.size.copies);
        let (full, letter) = match (self.is_read, self.size.is_own) {
            (false, false) => (tr!("Write W = {w}"), "W"),
            (false, true) => (tr!("This write: W = {w}"), "W"),
            (true, false) => (tr!("Read R = {r}"), "R"),
            (true, true) => (tr!("This read: R = {r}"), "R"),
        };
        [full, format!("{letter} = {w}"), letter.to_owned()]
    }
}
