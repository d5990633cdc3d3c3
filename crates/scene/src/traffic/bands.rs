//! The row lines of live traffic, and the bands on the replicas' rows.
//!
//! A band is a horizontal bar for the time during which a key on a replica is *stale* (reads miss an acknowledged write), or
//! has a *withheld* write (stored, but not visible to reads yet). A withheld answer gets a band only if it has made a read wrong.
//! *Live traffic* is a space-time diagram that scrolls left as time passes, with a row for each client and replica.
//! Its clients write two keys: `QUESTION`, and a key for the answers. A `Lookup` is one replica's part of a read.

use narration::Wording;
use replication::primitives::ids::{KeyId, NodeId, Place, WriteId};
use run_index::Lookup;
use run_index::timelines::{KeyHistory, ReplicaStatus};
use text::tr;

use super::Depicts;
use super::canvas::{Canvas, Layer};
use super::context::Context;
use super::scope::{QUESTION, key_tone};
use super::styled_text::{LINE_H, StyledText};
use crate::shapes::geometry::{Point, Rect};
use crate::shapes::label::TextAnchor;
use crate::shapes::shape::Form;

/// Each write takes a moment from the disk to the reads. If it is withheld for less than this, its band would only be a speck.
const WITHHELD_US_MIN: u64 = 10_000;
pub(super) const BAND_CORNER_RADIUS: f64 = 3.0;

/// The label of a band. It is placed later, after the more important labels.
pub(super) struct BandLabel {
    band: Rect,
    /// Alternatives, the longest first.
    texts: Vec<String>,
    class: String,
}

/// A period during which a replica has a write that reads don't see.
pub(super) struct WithheldWrite {
    write: WriteId,
    from_us: u64,
    /// `None` if it is not over yet.
    pub until_us: Option<u64>,
}

/// Draws all row lines and bands, and returns the bands' labels. `stale_lookups` gave the wrong reads their old values.
pub(super) fn draw(
    context: &Context<'_>,
    canvas: &mut Canvas<'_>,
    stale_lookups: &[Lookup],
) -> Vec<BandLabel> {
    let mut labels = Vec::new();
    for (place, row) in context.layout.rows() {
        let y = row.centre().y;
        let Place::Node(node) = place else {
            // A client's line is unbroken: it starts at time 0 and has no end.
            draw_row_line(canvas, "row-line", y, 0, None);
            continue;
        };
        let status = &context.timelines.replicas.history(node).status;
        for span in status.spans(canvas.oldest_us, canvas.now_us) {
            let class = match span.value {
                ReplicaStatus::Up => "row-line of-copy",
                ReplicaStatus::Paused | ReplicaStatus::Down { .. } => "row-line of-copy stopped",
            };
            draw_row_line(canvas, class, y, span.from_us, span.until_us);
        }
        for key in context.scope.keys() {
            labels.extend(draw_key_bands(context, canvas, node, key, stale_lookups));
        }
    }
    labels
}

fn draw_row_line(
    canvas: &mut Canvas<'_>,
    class: &'static str,
    y: f64,
    from_us: u64,
    until_us: Option<u64>,
) {
    let span = canvas.span_rect(from_us, until_us, y, 0.0);
    let ends = [span.x, span.right()].map(|x| Point::new(x, span.y));
    canvas.add_line(Layer::Rows, Depicts::Nothing, class, ends);
}

fn draw_key_bands(
    context: &Context<'_>,
    canvas: &mut Canvas<'_>,
    node: NodeId,
    key: KeyId,
    stale_lookups: &[Lookup],
) -> Vec<BandLabel> {
    let Some(history) = context.key_history(node, key) else {
        return Vec::new();
    };
    let (y, h) = (context.layout.key_y(node, key), context.layout.band_h());
    let (depicts, shows_staleness) = (Depicts::Key(node, key), context.moment.display.verdicts);
    let mut labels = Vec::new();
    let spans = Vec::from_iter(history.state.spans(canvas.oldest_us, canvas.now_us));
    for group in spans.chunk_by(|a, b| a.value.is_stale == b.value.is_stale) {
        let (first, last) = (&group[0], &group[group.len() - 1]);
        if first.value.is_stale && shows_staleness {
            let band = canvas.span_rect(first.from_us, last.until_us, y, h);
            let form = Form::Rect(band, BAND_CORNER_RADIUS);
            canvas.add(Layer::Bands, depicts, "stale-band", form);
            let texts = stale_texts(context, key).map(str::to_owned).to_vec();
            let class = "on-stale".to_owned();
            labels.push(BandLabel { band, texts, class });
        }
    }
    for withheld in withheld_writes(history, canvas) {
        let period_us = withheld.from_us..withheld.until_us.unwrap_or(u64::MAX);
        let has_caused_wrong_read = stale_lookups.iter().any(|lookup| {
            (lookup.node, lookup.key) == (node, key) && period_us.contains(&lookup.at_us)
        });
        if key != QUESTION && !has_caused_wrong_read {
            continue;
        }
        let band = canvas.span_rect(withheld.from_us, withheld.until_us, y, h);
        let form = Form::Rect(band, BAND_CORNER_RADIUS);
        let band_class = format!("withheld-band {}", key_tone(key));
        canvas.add(Layer::Bands, depicts, band_class, form);
        let value = context.moment.result_label(withheld.write);
        let texts = vec![
            tr!("has {value}, but does not show it yet"),
            tr!(context: "a write on a copy", "not shown yet").to_owned(),
        ];
        // The label's CSS class depends on whether it lies on a stale band.
        let class = if shows_staleness && labels.iter().any(|other| other.band.overlaps(band)) {
            "on-stale".to_owned()
        } else {
            format!("haloed {}", key_tone(key))
        };
        // This label says more than that of a stale band at the same position, so it is placed first.
        labels.insert(0, BandLabel { band, texts, class });
    }
    labels
}

/// Returns the long and the short label of a stale band. With two keys, they say which one is stale.
fn stale_texts(context: &Context<'_>, key: KeyId) -> [&'static str; 2] {
    if context.scope.key_count == 1 {
        [tr!(context: "a value", "stale"); 2]
    } else if key == QUESTION {
        [
            tr!("old question"),
            tr!(context: "short for: old question", "old Q"),
        ]
    } else {
        [
            tr!("old answer"),
            tr!(context: "short for: old answer", "old A"),
        ]
    }
}

/// Places the labels inside their bands. The second pass accepts spots that a line crosses, but only for texts that
/// have not been placed on any band yet.
pub(super) fn draw_labels(canvas: &mut Canvas<'_>, labels: &[BandLabel]) {
    let mut placed = Vec::new();
    for may_be_crossed in [false, true] {
        for label in labels.iter().filter(|label| label.band.h >= LINE_H - 1.0) {
            let is_needed = !may_be_crossed || !placed.contains(&&label.texts);
            if is_needed && try_draw_label(canvas, label, may_be_crossed) {
                placed.push(&label.texts);
            }
        }
    }
}

/// Puts a label at the leftmost position in its band that is free and visible. Returns whether there was one.
fn try_draw_label(canvas: &mut Canvas<'_>, label: &BandLabel, may_be_crossed: bool) -> bool {
    const STEP: f64 = 24.0;
    label.texts.iter().any(|text| {
        let text = StyledText::new(text, &label.class);
        let lefts = (0..).map(|step| label.band.x + 4.0 + STEP * f64::from(step));
        let areas = lefts.map(|left| text.area(left, label.band.centre().y));
        let mut inside = areas.take_while(|area| area.right() <= label.band.right());
        inside.any(|area| {
            (may_be_crossed || !canvas.is_crossed(area))
                && canvas.try_visible_label(text, area, TextAnchor::Start)
        })
    })
}

/// Returns the writes of a key that a replica has withheld for at least [`WITHHELD_US_MIN`], in order.
pub(super) fn withheld_writes(history: &KeyHistory, canvas: &mut Canvas<'_>) -> Vec<WithheldWrite> {
    let spans = Vec::from_iter(history.state.spans(canvas.oldest_us, canvas.now_us));
    let groups = spans.chunk_by(|a, b| a.value.unapplied == b.value.unapplied);
    let lasting = groups.filter_map(|group| {
        let (first, last) = (&group[0], &group[group.len() - 1]);
        let write = first.value.unapplied?;
        let appears_us = first.from_us + WITHHELD_US_MIN;
        canvas.expire_at(appears_us);
        (last.until_us.unwrap_or(canvas.now_us) >= appears_us).then_some(WithheldWrite {
            write,
            from_us: first.from_us,
            until_us: last.until_us,
        })
    });
    lasting.collect()
}
