//! The red tag of each wrong read and each lost write, with its promise and its evidence.
//!
//! Alice's tags are in the strip above all rows, and the others' are in the one below them. No arrow goes there. A new tag is
//! whole at once. Older ones make room for it by getting shorter, and never get longer again.

use text::language::joined;
use text::tr;

use super::cast::ALICE;
use super::harm::{Harm, HarmKind};
use super::layout::{LINE, Layout};
use super::sheet::{Layer, Sheet, Text};
use super::{About, Context};
use crate::picture::geometry::{Point, Rect, path};
use crate::picture::label::TextAnchor;
use crate::picture::shape::{Form, Shape};

/// The room at each end of a tag's text, and between two tags.
const PADDING: f64 = 7.0;
const GAP: f64 = 4.0;
/// How far a tag reaches beyond its pointer, at least.
const OVERHANG: f64 = 12.0;

struct Tag {
    violation: usize,
    /// What it points at, in the layer of the past.
    target_x: f64,
    /// How far to the right it may reach, so that it is whole when it appears.
    right_max: f64,
    /// The forms that it can still have, the longest first. Each has its lines and its width.
    forms: Vec<(Vec<String>, f64)>,
    x: f64,
}

pub(super) fn draw(context: &Context<'_>, sheet: &mut Sheet<'_>) {
    let layout = context.layout;
    for is_above in [true, false] {
        let own = Vec::from_iter(
            context
                .harms
                .iter()
                .filter(|harm| (harm.victim == ALICE) == is_above),
        );
        let is_same_read = |one: &&Harm, next: &&Harm| matches!(one.kind, HarmKind::Read { op, .. } if next.is_of(op));
        let mut tags = Vec::new();
        for harms in own.chunk_by(is_same_read) {
            tags.push(tag(context, harms));
            make_room(&mut tags);
        }
        for tag in &tags {
            draw_tag(layout, sheet, tag, is_above);
        }
    }
}

/// The tag of one loss, or of the violations of one read.
fn tag(context: &Context<'_>, harms: &[&Harm]) -> Tag {
    let (layout, last) = (context.layout, harms[harms.len() - 1]);
    let first = harms
        .iter()
        .find(|harm| Some(harm.violation) == context.selected)
        .unwrap_or(&harms[0]);
    let whole = |harm: &&Harm| {
        tr!(
            "{name}: {value}",
            name = harm.title(),
            value = harm.evidence
        )
    };
    let mut titles = Vec::from_iter(harms.iter().map(|harm| harm.title().to_owned()));
    titles.dedup();
    let all = |parts: &[String]| joined(parts, &|one, next| tr!("{one} · {next}"));
    let title = first.title().to_owned();
    let forms = if layout.is_narrow {
        vec![
            vec![all(&titles), first.evidence.clone()],
            vec![title.clone(), first.evidence.clone()],
            vec![title],
        ]
    } else {
        let each = Vec::from_iter(harms.iter().map(whole));
        vec![vec![all(&each)], vec![whole(first)], vec![title]]
    };
    let with_width = |mut lines: Vec<String>| {
        lines[0].insert_str(0, "✗ ");
        let widths = lines.iter().map(|line| Text::plain(line, "").width());
        let w = widths.fold(0.0, f64::max) + 2.0 * PADDING;
        (lines, w)
    };
    let source = match first.kind {
        HarmKind::Read { op, key, .. } => context
            .history
            .reads
            .of(op)
            .and_then(|read| read.source(key)),
        HarmKind::Loss(_) => None,
    };
    let forms = forms.into_iter().map(with_width);
    Tag {
        violation: first.violation,
        target_x: layout.x(source.map_or(first.at.0, |source| source.at_us)),
        right_max: layout.scroll(last.at.0) + layout.size.0 - GAP,
        forms: forms
            .filter(|(_, w)| *w < layout.size.0 - 2.0 * GAP)
            .collect(),
        x: 0.0,
    }
}

/// Places the tags from the newest one back. A tag loses each form that would no longer reach its target.
fn make_room(tags: &mut Vec<Tag>) {
    let mut limit = f64::MAX;
    for tag in tags.iter_mut().rev() {
        let (target_x, right_max) = (tag.target_x, limit.min(tag.right_max));
        if right_max < target_x + 0.5 * OVERHANG {
            tag.forms.clear();
        }
        // A tag reaches to the left of its target only as far as the edge of the picture forces it to.
        let x = |w: f64| (target_x - OVERHANG).min(right_max - w);
        let is_pushed = |w: f64| x(w) < (target_x - OVERHANG).min(tag.right_max - w);
        while tag.forms.len() > 1 && is_pushed(tag.forms[0].1) {
            tag.forms.remove(0);
        }
        if let Some((_, w)) = tag.forms.first() {
            tag.x = x(*w);
            limit = tag.x - GAP;
        }
    }
    tags.retain(|tag| !tag.forms.is_empty());
}

fn draw_tag(layout: &Layout, sheet: &mut Sheet<'_>, tag: &Tag, is_above: bool) {
    let (lines, w) = &tag.forms[0];
    if sheet.has_scrolled_past(tag.x, 0.0) || sheet.has_scrolled_past(tag.target_x, layout.past.x) {
        return;
    }
    let h = LINE * lines.len() as f64 + 6.0;
    let (y, edge, direction) = if is_above {
        (layout.past.y - h, layout.past.y, 1.0)
    } else {
        (layout.past.bottom(), layout.past.bottom(), -1.0)
    };
    let (area, about) = (Rect::new(tag.x, y, *w, h), About::Violation(tag.violation));
    let reach = direction * (0.5 * layout.person_h - 6.0);
    let pointer = path(
        "M# #l4 #l4 #z",
        &[
            tag.target_x - 4.0,
            edge - direction,
            reach + direction,
            -reach - direction,
        ],
    );
    sheet.add(Layer::Requests, about, "harm-tag", Form::Path(pointer));
    sheet.add_on_top(
        about,
        [Shape::new("harm-tag", Form::Rect(area, 7.0))].into_iter(),
    );
    for (index, line) in lines.iter().enumerate() {
        let centre = Point::new(area.centre().x, y + 3.0 + (index as f64 + 0.5) * LINE);
        let text = Text::plain(line, "on-tone");
        sheet.add_on_top(
            about,
            text.shapes(Rect::around(centre, *w, LINE), TextAnchor::Middle),
        );
    }
}
