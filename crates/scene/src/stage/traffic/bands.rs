//! The rows, and on each copy's row a band for each key while that is stale there, or withheld from reads.

use replication::primitives::ids::{KeyId, NodeId, Place, WriteId};
use text::tr;

use super::cast::{QUESTION, writer_tone};
use super::faults::notice;
use super::history::{KeyHistory, Status};
use super::layout::LINE;
use super::sheet::{Layer, Sheet};
use super::{About, Context};
use crate::picture::geometry::{Point, Rect};
use crate::picture::shape::Form;

/// Each write takes a moment from the disk to the reads. Up to this long, in microseconds, its band would only be a speck.
const BRIEF_US: u64 = 10_000;

pub(super) fn draw(context: &Context<'_>, sheet: &mut Sheet<'_>) {
    for (place, row) in context.layout.rows() {
        let y = row.centre().y;
        let Place::Node(node) = place else {
            row_line(sheet, "row-line", sheet.span(0, None, y, 0.0));
            continue;
        };
        for span in context
            .history
            .copies
            .of(node)
            .status
            .spans(sheet.oldest_us, sheet.now_us)
        {
            let class = match span.value {
                Status::Up => "row-line of-copy",
                Status::Paused | Status::Down { .. } => "row-line of-copy stopped",
            };
            row_line(
                sheet,
                class,
                sheet.span(span.from_us, span.until_us, y, 0.0),
            );
        }
        for key in context.cast.keys() {
            draw_key(context, sheet, node, key);
        }
    }
}

fn row_line(sheet: &mut Sheet<'_>, class: &'static str, span: Rect) {
    let ends = [span.x, span.right()].map(|x| Point::new(x, span.y));
    sheet.line(Layer::Rows, About::Nothing, class, ends);
}

fn draw_key(context: &Context<'_>, sheet: &mut Sheet<'_>, node: NodeId, key: KeyId) {
    let Some(history) = &context.history.copies.of(node).keys[usize::from(key.0)] else {
        return;
    };
    let (y, h) = (context.layout.key_y(node, key), context.layout.band_h());
    let spans = Vec::from_iter(history.state.spans(sheet.oldest_us, sheet.now_us));
    let about = About::Key(node, key);
    for run in spans.chunk_by(|one, next| one.value.is_stale == next.value.is_stale) {
        if run[0].value.is_stale && context.now.shows.verdicts {
            let area = sheet.span(run[0].from_us, run[run.len() - 1].until_us, y, h);
            sheet.add(Layer::Bands, about, "stale-band", Form::Rect(area, 2.0));
        }
    }
    for (write, from_us, until_us) in withheld(history, sheet) {
        let area = sheet.span(from_us, until_us, y, h).inset(0.0, 1.0);
        let class = format!("withheld-band {}", writer_tone(context.now, write));
        sheet.add(Layer::Bands, about, class, Form::Rect(area, 2.0));
        if key == QUESTION && needs_words(context, node) {
            let value = context.now.written(write);
            let words = tr!("has {value}, but hides it");
            let texts = [notice(&words, false)];
            sheet.sticky_label(area, until_us.is_some(), &texts, &texts);
        }
    }
}

/// A leader that withholds a write seems to be behind its followers, and a small icon has no room to say why.
fn needs_words(context: &Context<'_>, node: NodeId) -> bool {
    let layout = context.layout;
    context.now.is_leader(node)
        && (layout.is_narrow || !layout.is_stacked())
        && layout.copy_h >= LINE
}

/// Each write that a copy has withheld from reads for more than a moment, with the beginning of that and its end, if it has
/// ended.
pub(super) fn withheld(
    history: &KeyHistory,
    sheet: &mut Sheet<'_>,
) -> Vec<(WriteId, u64, Option<u64>)> {
    let spans = Vec::from_iter(history.state.spans(sheet.oldest_us, sheet.now_us));
    let runs = spans.chunk_by(|one, next| one.value.withheld == next.value.withheld);
    let lasting = runs.filter_map(|run| {
        let (write, from_us, until_us) = (
            run[0].value.withheld?,
            run[0].from_us,
            run[run.len() - 1].until_us,
        );
        sheet.expire_at(from_us + BRIEF_US);
        (until_us.unwrap_or(sheet.now_us) >= from_us + BRIEF_US)
            .then_some((write, from_us, until_us))
    });
    lasting.collect()
}
