//! Draws a write's latency on the writer's screen. If the visitor has changed a setting, a bar compares it with the earlier latency.
//!
//! A client's *screen* is the box beside it that shows its last request. The strings passed to a `Pen` are CSS classes.

use narration::quantity::rounded_duration;
use replication::trace::Outcome;
use run_index::{Moment, RequestProgress};
use text::tr;

use crate::appearance::Appearance;
use crate::shapes::geometry::{Rect, path};
use crate::shapes::label::{Face, TextAnchor, width};
use crate::stage::context::Context;
use crate::stage::pen::{Pen, Style};

/// Whether the stopwatch is shown: if the options say so, or if the acknowledgement mode is the visitor's only setting.
pub(super) fn is_shown(moment: &Moment<'_>) -> bool {
    // `knobs` lists the settings that the visitor may change, as JSON pointers.
    moment.display.stopwatch || moment.run.scenario().knobs == ["/protocol/ack/mode"]
}

/// Draws the stopwatch at the lower edge of `within`, and returns the space that is left above.
pub(super) fn draw(
    context: &Context<'_>,
    pen: &mut Pen<'_>,
    within: Rect,
    write: &RequestProgress,
) -> Rect {
    let (moment, sizes) = (context.moment, pen.sizes);
    let start_us = moment.run.records()[write.invoked.index()].at.0;
    let request = moment.index.requests.get(write.op);
    let end = request.and_then(|request| request.end);
    let total_us = end.map_or(moment.now_us, |end| end.at_us) - start_us;
    let waited_us = moment.elapsed_us(start_us).min(total_us);

    let Rect { x, y, w, .. } = within;
    let line = Rect::new(
        x,
        within.bottom() - 1.1 * sizes.name_font,
        w,
        1.1 * sizes.name_font,
    );
    let bar = Rect::new(x, line.y - 0.7 * sizes.gap, w, 0.5 * sizes.gap);
    let earlier = context.earlier_wait.filter(|wait| wait.op == write.op);
    let anchor = if earlier.is_some() {
        TextAnchor::End
    } else {
        TextAnchor::Middle
    };
    let style = Style(Face::Title, sizes.name_font, "t-ink waited");
    pen.text(style, line, anchor, &rounded_duration(waited_us));

    if let Some(earlier) = earlier {
        let length = |us: u64| bar.w * us as f64 / total_us.max(earlier.wait_us).max(1) as f64;
        let elapsed = Rect {
            w: length(waited_us),
            ..bar
        };
        pen.rect("amount", bar, 0.5 * bar.h);
        let class = format!("elapsed {}", moment.hue_class(write.write()));
        pen.rect(&class, elapsed, 0.5 * bar.h);
        // A vertical tick across the bar marks the earlier latency.
        let tick_x = bar.x + length(earlier.wait_us);
        let (tick_top, tick_h) = (bar.y - 0.3 * bar.h, 1.6 * bar.h);
        pen.path("icon t-ink", path("M# #v#", &[tick_x, tick_top, tick_h]));

        let available_w = line.w - width("000 ms", Face::Title, sizes.name_font) - 1.0;
        let (name, value) = (earlier.name, rounded_duration(earlier.wait_us));
        let wordings = [
            tr!("{name}: {value}"),
            tr!(context: "the time before a change", "was {value}"),
            format!("({value})"),
        ];
        let fits = |text: &&String| width(text, Face::Plain, sizes.small_font) <= available_w;
        if let Some(text) = wordings.iter().find(fits) {
            pen.note("t-muted waited-before", line, TextAnchor::Start, text);
        }
    }
    Rect::new(x, y, w, bar.y - 0.4 * sizes.gap - y)
}

/// Keeps the latency of the compared write on the screen, below the writer's next read. Returns the space that is left above,
/// or `None` if nothing is drawn.
pub(super) fn draw_below_read(
    context: &Context<'_>,
    pen: &mut Pen<'_>,
    within: Rect,
    read: &RequestProgress,
) -> Option<Rect> {
    let (requests, font_size) = (&context.moment.index.requests, pen.sizes.small_font);
    let write = requests.get(context.earlier_wait?.op)?;
    let mut before_read = requests.newest_first(read.op.client, read.invoked.index());
    let end = write.end?;
    let previous_request = before_read.next()?;
    if previous_request != write || !matches!(end.outcome, Outcome::Written { .. }) {
        return None;
    }
    let time = rounded_duration(end.at_us - write.start_us);
    let h = 1.2 * font_size;
    let line = Rect::new(within.x, within.bottom() - h, within.w, h);
    let style = Style(Face::Title, font_size, "t-ink waited");
    pen.text(style, line, TextAnchor::Middle, &tr!("saved in {time}"));
    Some(Rect::new(within.x, within.y, within.w, within.h - h))
}
