//! Draws a replica's values as a cylinder: a stack of discs, one for each key.
//!
//! A disc has the colour of the write that it holds, or amber if it is marked as stale. Siblings share a disc as *segments*. A
//! write that the replica has received but not applied is a hollow segment. *Siblings* are concurrent values of one key that a
//! replica keeps side by side. A *hint* is a write that a node keeps for another replica. *Verdicts* are the marks on stale
//! values and lost writes, which an exam hides.

use narration::Wording;
use replication::primitives::ids::{Held, KeyId, Value, WriteId};
use replication::run::NodeView;
use run_index::Moment;
use text::tr;

use super::aria_text::replicated_keys;
use super::cylinder::Cylinder;
use super::failover;
use crate::appearance::Appearance;
use crate::shapes::geometry::Rect;
use crate::shapes::glyphs;
use crate::shapes::label::{Face, TextAnchor, width};
use crate::shapes::tone::Hue;
use crate::stage::layout::Sizes;
use crate::stage::pen::{Pen, classes};

/// The contents of one disc.
struct Disc {
    /// The area that the `segments` share.
    rect: Rect,
    segments: Vec<Segment>,
    /// The hollow segment, with its own area.
    unapplied: Option<(Segment, Rect)>,
}

/// One value on a disc.
#[derive(Default)]
struct Segment {
    text: String,
    /// The write whose colour it has.
    write: Option<WriteId>,
    /// Whether it is hatched, because the value is lost or will be discarded.
    is_lost: bool,
    is_unapplied: bool,
}

impl Segment {
    fn new(text: String, write: Option<WriteId>) -> Segment {
        Segment {
            text,
            write,
            ..Segment::default()
        }
    }
}

/// Draws as many discs as fit into `body`, and the lid.
pub(super) fn draw(moment: &Moment<'_>, pen: &mut Pen<'_>, node: &NodeView, body: Rect) {
    let (sizes, keys) = (pen.sizes, replicated_keys(moment, node));
    let cylinder = Cylinder::new(body, keys.len());
    let side = cylinder.side();
    let rows = keys
        .len()
        .min((side.h / (1.15 * sizes.small_font)) as usize)
        .max(1);
    let mut lid_class = None;
    for row in 0..rows {
        let (key, rect) = (keys.get(row).copied(), side.cell(1, rows, row));
        let is_overflow_row = row + 1 == rows && keys.len() > rows && rows > 1;
        let placeholder = |text, write| Disc::single(rect, Segment::new(text, write));
        // A node that replicates no key has one disc, with its newest hint if it has any.
        let disc = match (key, node.hints.last()) {
            (None, Some(hint)) => placeholder(moment.result_label(hint.write), Some(hint.write)),
            (None, None) => placeholder(tr!("no copy").to_owned(), None),
            _ if is_overflow_row => placeholder(tr!("+{keys} more", keys = keys.len() - row), None),
            (Some(key), _) => Disc::of_key(moment, sizes, node, key, rect),
        };
        let is_stale = key.is_some_and(|key| moment.is_replica_marked_stale(node, key));
        let is_stacked = keys.len() > 1 || disc.unapplied.is_some();
        // A small line above the value, if there is only one value.
        let heading = match key {
            _ if is_stacked || disc.segments.len() != 1 => None,
            _ if is_stale => Some(tr!(context: "a value", "stale")),
            Some(key) if moment.structure.keys == 1 => moment.key_label(key),
            _ => None,
        };
        let texts = disc.segments.iter().map(|segment| segment.text.as_str());
        let (grid_columns, grid_rows) = pen.grid_for(disc.rect, texts);
        let rects = (0..).map(|index| disc.rect.cell(grid_columns, grid_rows, index));
        let applied = disc.segments.into_iter().zip(rects);
        for (segment, rect) in disc.unapplied.into_iter().chain(applied) {
            let hue = if is_stale && !segment.is_unapplied {
                Hue::STALE.class()
            } else {
                moment.hue_class(segment.write)
            };
            // `classes` appends each CSS class whose condition is true.
            let states = [
                (keys.is_empty(), "parked"),
                (segment.is_unapplied, "withheld"),
            ];
            let class = classes(hue, &states);
            // The lid looks like the first segment.
            lid_class.get_or_insert_with(|| class.clone());
            let class = classes(&class, &[(segment.is_lost, "doomed")]);
            cylinder.disc(pen, &class, rect);
            let face = front_face(sizes, cylinder, rect);
            if segment.is_lost {
                pen.path("hatch", glyphs::hatch(face.inset(0.0, 0.4 * cylinder.ry)));
            }
            draw_text(pen, face, &class, heading, &segment.text, is_stacked);
        }
    }
    cylinder.lid(pen, &lid_class.unwrap_or_default());
}

impl Disc {
    fn single(rect: Rect, segment: Segment) -> Disc {
        Disc {
            rect,
            segments: vec![segment],
            unapplied: None,
        }
    }

    /// The disc for what `node` stores for `key`.
    fn of_key(
        moment: &Moment<'_>,
        sizes: &Sizes,
        node: &NodeView,
        key: KeyId,
        mut rect: Rect,
    ) -> Disc {
        let verdicts = moment.display.verdicts;
        // A replica that is down and has lost its disk still shows the value that it had.
        if let Some(write) = failover::wiped_write(moment, node, key) {
            let mut segment = Segment::new(moment.result_label(write), Some(write));
            segment.is_lost = verdicts;
            return Disc::single(rect, segment);
        }
        let unapplied = moment.unapplied_write(node, key).map(|write| {
            let applied = moment.value_label(key, node.held[usize::from(key.0)].value);
            let (area, text) = split_off(sizes, &mut rect, moment.result_label(write), &applied);
            let mut segment = Segment::new(text, Some(write));
            segment.is_unapplied = true;
            (segment, area)
        });
        let is_left_behind = |version| moment.new_leader_lacks(key, version);
        let segments = moment.stored_values(node, key).map(|held| Segment {
            text: value_text(moment, key, held, sizes.small_font, rect.w - sizes.gap),
            write: colour_source(moment, key, held),
            is_lost: verdicts && held.version.is_some_and(is_left_behind),
            is_unapplied: false,
        });
        Disc {
            rect,
            segments: segments.collect(),
            unapplied,
        }
    }
}

/// The area for a segment's text. The front of a disc hangs lower than its rectangle.
fn front_face(sizes: &Sizes, cylinder: Cylinder, mut segment: Rect) -> Rect {
    segment.y += 0.85 * cylinder.ry;
    let is_narrow = segment.w < 3.0 * sizes.small_font;
    segment.inset(if is_narrow { 0.0 } else { 0.25 * sizes.gap }, 0.0)
}

/// Draws a segment's text and, if both fit, a heading above it.
fn draw_text(
    pen: &mut Pen<'_>,
    mut face: Rect,
    hue: &str,
    heading: Option<&str>,
    text: &str,
    is_stacked: bool,
) {
    let sizes = pen.sizes;
    let fits = |text: &str, w: f64| width(text, Face::Plain, sizes.small_font) <= w;
    if let Some(heading) = heading
        && face.h >= 2.3 * sizes.small_font
        && fits(heading, face.w)
        && fits(text, face.w)
    {
        let h = (0.4 * face.h).max(1.15 * sizes.small_font);
        let (line, class) = (Rect { h, ..face }, format!("key on-hue {hue}"));
        pen.note(&class, line, TextAnchor::Middle, heading);
        (face.y, face.h) = (line.bottom(), face.h - h);
    }
    // Several rows look calmer in one font size.
    let h = if is_stacked && fits(text, face.w) {
        face.h.min(1.11 * sizes.name_font)
    } else {
        face.h
    };
    let rect = Rect::around(face.centre(), face.w, h);
    pen.value(&format!("value on-hue {hue}"), rect, text);
}

/// The write whose colour a value has. If the replicas have computed different results for one statement, each further result
/// takes the next colour.
fn colour_source(moment: &Moment<'_>, key: KeyId, held: Held) -> Option<WriteId> {
    let write = held.write?;
    if !moment.calls_function(write) {
        return Some(write);
    }
    let results = moment.distinct_values(key, write);
    let index = results.iter().position(|value| *value == held.value);
    Some(WriteId(write.0 + index.unwrap_or(0) as u32))
}

/// Takes the area for an unapplied write from `disc`: its upper half, or else its rim or its left end. Returns that area,
/// and `text` if it fits together with `applied_text`.
fn split_off(sizes: &Sizes, disc: &mut Rect, text: String, applied_text: &str) -> (Rect, String) {
    let whole = *disc;
    let [text_w, applied_w] = [&*text, applied_text]
        .map(|text| width(text, Face::Title, sizes.small_font) + 0.6 * sizes.gap);
    if whole.h >= 2.4 * sizes.small_font && text_w.max(applied_w) <= whole.w {
        *disc = whole.cell(1, 2, 1);
        return (whole.cell(1, 2, 0), text);
    }
    if applied_w + 0.9 * sizes.small_font > whole.w && whole.w < 4.0 * sizes.small_font {
        let h = 0.3 * whole.h;
        (disc.y, disc.h) = (whole.y + h, whole.h - h);
        return (Rect { h, ..whole }, String::new());
    }
    let spare = whole.w - text_w - applied_w;
    let (w, text) = if spare >= 0.0 {
        (text_w + 0.5 * spare, text)
    } else {
        (0.9 * sizes.small_font, String::new())
    };
    (disc.x, disc.w) = (whole.x + w, whole.w - w);
    (Rect { w, ..whole }, text)
}

/// The text of a value. If there are several keys, it has as much of its key's name as fits.
fn value_text(moment: &Moment<'_>, key: KeyId, held: Held, font_size: f64, max_w: f64) -> String {
    let shown = moment.value_label(key, held.value);
    if moment.structure.keys == 1 {
        return match (held.value, held.write) {
            (Value::Absent, Some(_)) => tr!(context: "a value", "deleted").to_owned(),
            _ => shown,
        };
    }
    let with_name = |name: &str| match held.value {
        Value::Absent => tr!(context: "a key has no value", "no {name}"),
        _ => tr!("{name}: {shown}"),
    };
    // One word of a long name will do, if no other key has it.
    let other_keys = || {
        (0..moment.structure.keys)
            .map(KeyId)
            .filter(|other| *other != key)
    };
    let is_unique = |word: &&str| other_keys().all(|other| !moment.names.key(other).contains(word));
    let name = moment.names.key(key);
    let unique_word = name.split([' ', '_', '’', '\'']).filter(is_unique).take(1);
    let mut texts = [name].into_iter().chain(unique_word).map(with_name);
    let fitting = texts.find(|text| width(text, Face::Plain, font_size) <= max_w);
    fitting.unwrap_or_else(|| shown.clone())
}
