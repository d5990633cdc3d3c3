//! The price of a write, on the writer's screen: the time until "done", beside the time before the visitor's change.

use narration::quantity::wait_words;
use replication::trace::Outcome;
use run_index::{Moment, RequestProgress};
use text::tr;

use crate::appearance::Appearance;
use crate::shapes::geometry::{Rect, path};
use crate::shapes::label::{Face, TextAnchor, width};
use crate::stage::Context;
use crate::stage::pen::{Pen, Style};

/// Whether the wait is the point: if the options say so, or if the rule for "done" is all that a visitor chooses.
pub(in crate::stage) fn is_wanted(moment: &Moment<'_>) -> bool {
    moment.display.stopwatch || moment.run.scenario().knobs == ["/protocol/ack/mode"]
}

/// Draws it at the lower edge of `within`, and returns the room that is left above.
pub(in crate::stage) fn draw(
    context: &Context<'_>,
    pen: &mut Pen<'_>,
    within: Rect,
    write: &RequestProgress,
) -> Rect {
    let (moment, m) = (context.moment, pen.sizes);
    let records = moment.run.records();
    let start_us = records[write.invoked.index()].at.0;
    let end = moment
        .index
        .requests
        .get(write.op)
        .and_then(|facts| facts.end);
    let whole_us = end.map_or(moment.now_us, |end| end.at_us) - start_us;
    let waited_us = moment.elapsed_us(start_us).min(whole_us);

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
            &format!("elapsed {}", context.moment.hue_class(write.write())),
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
    read: &RequestProgress,
) -> Option<Rect> {
    let (moment, m) = (context.moment, pen.sizes);
    let write = moment.index.requests.get(context.earlier_wait?.op)?;
    let previous = moment
        .index
        .requests
        .newest_first(read.op.client, read.invoked.index())
        .next()?;
    let end = write
        .end
        .filter(|end| previous == write && matches!(end.outcome, Outcome::Written { .. }))?;
    let time = wait_words(end.at_us - write.start_us);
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
