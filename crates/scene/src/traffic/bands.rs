//! The rows, and on each copy's row a band while a key is stale there, or stored but not shown yet. An answer has the latter
//! only where it has made a read wrong.

use narration::Wording;
use replication::primitives::ids::{KeyId, NodeId, Place, WriteId};
use run_index::Lookup;
use run_index::timelines::{KeyHistory, KeyState, Status};
use text::tr;

use super::cast::{QUESTION, key_tone};
use super::layout::LINE;
use super::sheet::{Layer, Sheet, Text};
use super::{About, Context, evidence};
use crate::shapes::geometry::{Point, Rect};
use crate::shapes::label::TextAnchor;
use crate::shapes::shape::Form;

/// Each write takes a moment from the disk to the reads. Up to this long, in microseconds, its band would only be a speck.
const BRIEF_US: u64 = 10_000;

/// A band that still needs its words.
pub(super) struct Band {
    area: Rect,
    /// The longest form first.
    forms: Vec<String>,
    class: String,
}

pub(super) fn draw(context: &Context<'_>, sheet: &mut Sheet<'_>) -> Vec<Band> {
    let (mut bands, causes) = (Vec::new(), evidence::stale_lookups(context));
    for (place, row) in context.layout.rows() {
        let y = row.centre().y;
        let Place::Node(node) = place else {
            row_line(sheet, "row-line", sheet.span(0, None, y, 0.0));
            continue;
        };
        for span in context
            .timelines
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
            bands.extend(draw_key(context, sheet, (node, key), &causes));
        }
    }
    bands
}

fn row_line(sheet: &mut Sheet<'_>, class: &'static str, span: Rect) {
    let ends = [span.x, span.right()].map(|x| Point::new(x, span.y));
    sheet.line(Layer::Rows, About::Nothing, class, ends);
}

fn draw_key(
    context: &Context<'_>,
    sheet: &mut Sheet<'_>,
    (node, key): (NodeId, KeyId),
    causes: &[Lookup],
) -> Vec<Band> {
    let Some(history) = &context.timelines.copies.of(node).keys[usize::from(key.0)] else {
        return Vec::new();
    };
    let (y, h) = (context.layout.key_y(node, key), context.layout.band_h());
    let (about, mut bands) = (About::Key(node, key), Vec::new());
    let spans = Vec::from_iter(history.state.spans(sheet.oldest_us, sheet.now_us));
    let runs = spans.chunk_by(|one, next| one.value.is_stale == next.value.is_stale);
    for run in runs.filter(|run| run[0].value.is_stale && context.moment.display.verdicts) {
        let until_us = run[run.len() - 1].until_us;
        let area = sheet.span(run[0].from_us, until_us, y, h);
        sheet.add(Layer::Bands, about, "stale-band", Form::Rect(area, 3.0));
        bands.push(Band {
            area,
            forms: stale_words(context, key).map(str::to_owned).to_vec(),
            class: "on-stale".to_owned(),
        });
    }
    for (write, from_us, until_us) in withheld(history, sheet) {
        let span = from_us..until_us.unwrap_or(u64::MAX);
        let is_cause =
            |cause: &Lookup| (cause.node, cause.key) == (node, key) && span.contains(&cause.at_us);
        if key != QUESTION && !causes.iter().any(is_cause) {
            continue;
        }
        let area = sheet.span(from_us, until_us, y, h);
        let class = format!("withheld-band {}", key_tone(key));
        sheet.add(Layer::Bands, about, class, Form::Rect(area, 3.0));
        let value = context.moment.result_label(write);
        let is_on_amber = bands.iter().any(|band| band.area.overlaps(area));
        // Its words say more than those of an amber band at the same place, so they come first.
        bands.insert(
            0,
            Band {
                area,
                forms: vec![
                    tr!("has {value}, but does not show it yet"),
                    tr!(context: "a write on a copy", "not shown yet").to_owned(),
                ],
                class: if is_on_amber && context.moment.display.verdicts {
                    "on-stale".to_owned()
                } else {
                    format!("haloed {}", key_tone(key))
                },
            },
        );
    }
    bands
}

/// Where a message or a lookup of a key meets a copy at a moment. That of an answer steps aside if there may be a band.
pub(super) fn meeting_y(context: &Context<'_>, node: NodeId, key: KeyId, at_us: u64) -> f64 {
    let at_us = at_us.min(context.moment.now_us);
    let mut keys = context.timelines.copies.of(node).keys.iter().flatten();
    let has_band = keys.any(|key| *key.state.at(at_us) != KeyState::default());
    (context.layout).key_y(node, if has_band { key } else { QUESTION })
}

/// With two keys, a band says which one is stale.
fn stale_words(context: &Context<'_>, key: KeyId) -> [&'static str; 2] {
    match key {
        _ if context.cast.keys == 1 => [tr!(context: "a value", "stale"); 2],
        QUESTION => [
            tr!("old question"),
            tr!(context: "short for: old question", "old Q"),
        ],
        _ => [
            tr!("old answer"),
            tr!(context: "short for: old answer", "old A"),
        ],
    }
}

/// Writes into each band what it means. A line may cross these words only if no other band has them.
pub(super) fn draw_labels(sheet: &mut Sheet<'_>, bands: &[Band]) {
    let mut said = Vec::new();
    for may_be_crossed in [false, true] {
        for band in bands.iter().filter(|band| band.area.h >= LINE - 1.0) {
            let is_needed = !may_be_crossed || !said.contains(&&band.forms);
            if is_needed && draw_label(sheet, band, may_be_crossed) {
                said.push(&band.forms);
            }
        }
    }
}

/// Puts a band's words at the first place that is free and in sight. Returns whether there was any.
fn draw_label(sheet: &mut Sheet<'_>, band: &Band, may_be_crossed: bool) -> bool {
    const STEP: f64 = 24.0;
    band.forms.iter().any(|words| {
        let text = Text::plain(words, &band.class);
        let starts = (0..).map(|step| band.area.x + 4.0 + STEP * f64::from(step));
        let areas = starts.map(|x| text.area(x, band.area.centre().y));
        let mut inside = areas.take_while(|area| area.right() <= band.area.right());
        inside.any(|area| {
            (may_be_crossed || !sheet.is_crossed(area))
                && sheet.label_in_sight(About::Nothing, text, area, TextAnchor::Start)
        })
    })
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
