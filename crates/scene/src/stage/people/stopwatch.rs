//! The price of a write, on the writer's screen: the time until "done", beside the time before the visitor's change.

use replication::trace::Outcome;
use text::tr;

use crate::picture::geometry::{Rect, path};
use crate::picture::label::{Face, TextAnchor, width};
use crate::quantity::wait_words;
use crate::query::moment::Moment;
use crate::query::requests::exchange::Exchange;
use crate::stage::Context;
use crate::stage::pen::{Pen, Style};

/// Whether the wait is the point: if the options say so, or if the rule for "done" is all that a visitor chooses.
pub(in crate::stage) fn is_wanted(now: &Moment<'_>) -> bool {
    now.shows.stopwatch || now.run.scenario().knobs == ["/protocol/ack/mode"]
}

/// Draws it at the lower edge of `within`, and returns the room that is left above.
pub(in crate::stage) fn draw(
    context: &Context<'_>,
    pen: &mut Pen<'_>,
    within: Rect,
    write: &Exchange,
) -> Rect {
    let (now, m) = (context.now, pen.m);
    let records = now.run.records();
    let start_us = records[write.invoked.index()].at.0;
    let end = now.index.op(write.op).and_then(|facts| facts.ended);
    let whole_us = end.map_or(now.now_us, |(end, _)| records[end.index()].at.0) - start_us;
    let waited_us = now.since_us(start_us).min(whole_us);

    let line = Rect {
        y: within.bottom() - 1.1 * m.name,
        h: 1.1 * m.name,
        ..within
    };
    let bar = Rect {
        y: line.y - 0.7 * m.gap,
        h: 0.5 * m.gap,
        ..within
    };
    let earlier = context
        .earlier_wait
        .filter(|earlier| earlier.op == write.op);
    let anchor = if earlier.is_some() {
        TextAnchor::End
    } else {
        TextAnchor::Middle
    };
    pen.text(
        Style(Face::Title, m.name, "t-ink waited"),
        line,
        anchor,
        &wait_words(waited_us),
    );

    if let Some(earlier) = earlier {
        let length = |us: u64| bar.w * us as f64 / whole_us.max(earlier.us).max(1) as f64;
        let used = Rect {
            w: length(waited_us),
            ..bar
        };
        pen.rect("amount", bar, 0.5 * bar.h);
        pen.rect(
            &format!("elapsed {}", context.now.hue_class(write.write())),
            used,
            0.5 * bar.h,
        );
        let tick = [bar.x + length(earlier.us), bar.y - 0.3 * bar.h, 1.6 * bar.h];
        pen.path("icon t-ink", path("M# #v#", &tick));

        let room = line.w - width("000 ms", Face::Title, m.name) - 1.0;
        let (name, value) = (earlier.name, wait_words(earlier.us));
        let forms = [
            tr!("{name}: {value}"),
            tr!(context: "the time before a change", "was {value}"),
            format!("({value})"),
        ];
        if let Some(words) = forms
            .iter()
            .find(|words| width(words, Face::Plain, m.small) <= room)
        {
            pen.note("t-muted waited-before", line, TextAnchor::Start, words);
        }
    }
    Rect {
        h: bar.y - 0.4 * m.gap - within.y,
        ..within
    }
}

/// In a replay, the price stays below the writer's next read. Returns the room that is left above.
pub(in crate::stage) fn draw_below_read(
    context: &Context<'_>,
    pen: &mut Pen<'_>,
    within: Rect,
    read: &Exchange,
) -> Option<Rect> {
    let (now, m) = (context.now, pen.m);
    let write = now.index.op(context.earlier_wait?.op)?;
    let previous = now
        .index
        .ops_back(read.op.client, read.invoked.index())
        .next()?;
    let (end, Outcome::Written { .. }) = write.ended.filter(|_| previous == write)? else {
        return None;
    };
    let time = wait_words(now.record(end)?.at.0 - now.record(write.invoked)?.at.0);
    let h = 1.2 * m.small;
    let line = Rect {
        y: within.bottom() - h,
        h,
        ..within
    };
    pen.text(
        Style(Face::Title, m.small, "t-ink waited"),
        line,
        TextAnchor::Middle,
        &tr!("saved in {time}"),
    );
    Some(Rect {
        h: within.h - h,
        ..within
    })
}
