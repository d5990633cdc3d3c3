//! Draws one [`Note`]: lists the layouts that it can have, from full to minimal, and draws the one that finds the best space.
//!
//! A note is a small card beside a node or a client. It has `elements` such as icons, then one of its `wordings` (alternative
//! texts, the longest first), and perhaps more `rows`. Only the top-ranked note is drawn *in full*, and others *in brief*.
//! `signs` is the top layer of the stage, which finds free space for labels.

use super::icons::Icon;
use super::note::{Element, Line, Note, ValueState};
use crate::appearance::hue_class_or_grey;
use crate::shapes::geometry::{Rect, path};
use crate::shapes::label::{Face, TextAnchor, width};
use crate::shapes::shape::Shape;
use crate::stage::pen::{Pen, Style, arc, classes, duration_slack};
use crate::stage::signs::{SignLayer, Target};

/// Reserves space for a note, in full or in brief, and returns its shapes. They are empty if there is no space.
pub(super) fn draw(
    note: &Note,
    is_full: bool,
    target: &Target<'_>,
    signs: &mut SignLayer<'_>,
) -> Vec<Shape> {
    let sizes = signs.pen.sizes;
    let fonts: &[f64] = if is_full && sizes.scale >= 1.0 {
        &[sizes.name_font, sizes.small_font]
    } else {
        &[sizes.small_font]
    };
    let mut cards = Vec::new();
    for lines in layouts(note, is_full) {
        cards.extend(
            fonts
                .iter()
                .map(|font_size| Card::new(lines.clone(), *font_size)),
        );
    }
    let variants: Vec<(f64, f64)> = cards.iter().map(|card| (card.w, card.h)).collect();
    let mut pen = Pen::new(sizes);
    if let Some(placement) = signs.place(target, &variants) {
        let (card, tone) = (&cards[placement.variant], note.tone.class());
        // A tether is a thin line to the note's owner, if that is far away.
        placement.draw_tether(&mut pen, tone);
        let class = format!("tag-body {tone} {}", note.subject);
        let class = classes(&class, &[(is_full, "written"), (!is_full, "brief")]);
        pen.rect(&class, placement.rect, 0.6 * card.font_size);
        card.draw(&mut pen, placement.rect, tone);
    }
    pen.shapes
}

/// The possible layouts of a note, the fullest first. Each is a list of lines.
fn layouts(note: &Note, is_full: bool) -> Vec<Vec<Line>> {
    let mut layouts = note.custom_layouts.clone();
    // A brief note has no rows, and skips its longest wording if it has another.
    let rows = if is_full { &note.rows[..] } else { &[] };
    let skipped = usize::from(!is_full && note.wordings.len() > 1);
    let is_wide = |element: &Element| matches!(element, Element::Value(..) | Element::Bar(_));
    let has_wide_element = note.elements.iter().any(is_wide);
    for wording in &note.wordings[skipped..] {
        // First with the text after the elements, and then with the text on a line below them.
        let text = Element::Text(wording.clone());
        let first_line = [&note.elements[..], std::slice::from_ref(&text)].concat();
        layouts.push([&[first_line][..], rows].concat());
        if has_wide_element {
            layouts.push([&[note.elements.clone(), vec![text]][..], rows].concat());
        }
    }
    let in_rows = rows.iter().flatten();
    let values: Line = in_rows
        .filter(|element| is_wide(element))
        .cloned()
        .collect();
    // The last resorts. With values: only the rows, then those on one line, then only their values. Otherwise only the text or a
    // bar.
    if !values.is_empty() {
        layouts.extend([rows.to_vec(), vec![rows.concat()], vec![values]]);
    } else if is_full && !has_wide_element {
        let texts = note.wordings.iter().cloned().map(Element::Text);
        layouts.extend(texts.map(|text| vec![vec![text]]));
    } else if matches!(note.elements[..], [Element::Bar(_)]) {
        layouts.push(vec![note.elements.clone()]);
    }
    layouts
}

/// A layout, measured in one font size.
struct Card {
    lines: Vec<Line>,
    font_size: f64,
    w: f64,
    h: f64,
}

impl Card {
    const LINE_HEIGHT_EM: f64 = 1.55;
    const SPACING_EM: f64 = 0.35;

    fn new(lines: Vec<Line>, font_size: f64) -> Card {
        // Beside a ring, a bar or a clock, a duration keeps counting. Spare width keeps the card from moving with each digit.
        let shows_running_time = |element: &Element| {
            matches!(
                element,
                Element::Ring(_) | Element::Bar(_) | Element::Icon(Icon::Clock)
            )
        };
        let slack = |element: &Element| match element {
            Element::Text(text) if lines.iter().flatten().any(shows_running_time) => {
                duration_slack(text, font_size)
            }
            _ => 0.0,
        };
        let advance = |element: &Element| element.width(font_size) + Card::SPACING_EM * font_size;
        let line_w = |line: &Line| {
            line.iter().map(advance).sum::<f64>() + line.iter().map(slack).sum::<f64>()
        };
        let w = (lines.iter().map(line_w).fold(0.0, f64::max) + 0.45 * font_size).round();
        let h = (lines.len() as f64 * Card::LINE_HEIGHT_EM + 0.15) * font_size;
        Card {
            lines,
            font_size,
            w,
            h,
        }
    }

    fn draw(&self, pen: &mut Pen<'_>, rect: Rect, tone: &str) {
        let (font_size, inside) = (
            self.font_size,
            rect.inset(0.4 * self.font_size, 0.075 * self.font_size),
        );
        for (row, line) in self.lines.iter().enumerate() {
            let mut cell = inside.cell(1, self.lines.len(), row);
            for element in line {
                cell.w = element.width(font_size);
                element.draw(pen, cell, font_size, tone);
                cell.x += cell.w + Card::SPACING_EM * font_size;
            }
        }
    }
}

impl Element {
    fn width(&self, font_size: f64) -> f64 {
        match self {
            Element::Icon(_) | Element::Ring(_) => 1.15 * font_size,
            Element::Ballot(_) => 0.9 * font_size,
            Element::Bar(_) => 5.0 * font_size,
            Element::Text(text) => width(text, Face::Plain, font_size) + 0.1,
            Element::Value(text, ..) => width(text, Face::Title, font_size) + font_size,
        }
    }

    fn draw(&self, pen: &mut Pen<'_>, rect: Rect, font_size: f64, tone: &str) {
        let centre = rect.centre();
        match self {
            Element::Icon(icon) => {
                let tone = match icon {
                    Icon::Check => "t-ok",
                    Icon::Cross => "t-bad",
                    _ => tone,
                };
                pen.path(&format!("icon {tone}"), icon.path(centre, 1.05 * font_size));
            }
            Element::Text(text) => {
                let style = Style(Face::Plain, font_size, &format!("tag {tone}"));
                pen.text(style, rect, TextAnchor::Start, text);
            }
            Element::Value(text, hue, state) => {
                let (hue, pill) = (hue_class_or_grey(*hue), rect.inset(0.0, 0.12 * font_size));
                let (body, ink) = match state {
                    ValueState::Present => ("pill", "on-hue"),
                    ValueState::Pending => ("pill hollow", "in-hue"),
                    ValueState::Lost => ("pill hollow gone", "in-hue"),
                };
                pen.rect(&format!("{body} {hue}"), pill, 0.4 * font_size);
                let is_lost = *state == ValueState::Lost;
                let gone = if is_lost { " gone" } else { "" };
                let style = Style(Face::Title, font_size, &format!("noted {ink} {hue}{gone}"));
                pen.text(style, rect, TextAnchor::Middle, text);
                if is_lost {
                    let (left_y, right_y) =
                        (centre.y + 0.2 * font_size, centre.y - 0.15 * font_size);
                    let ends = [rect.x, left_y, rect.right(), right_y];
                    pen.path("struck", path("M# #L# #", &ends));
                }
            }
            Element::Ring(remaining) => {
                let radius = 0.45 * font_size;
                pen.circle("ring", centre, radius);
                if *remaining > 0.0 {
                    let class = format!("ring left {tone}");
                    pen.path(&class, arc(centre, radius, *remaining));
                }
            }
            Element::Bar(amount) => {
                // The limit is in the middle, so that an excess can be seen.
                let bar = rect.inset(0.0, 0.5 * font_size);
                pen.rect("amount", bar, 0.2 * font_size);
                let w = bar.w * (0.5 * amount).min(1.0);
                let class = format!("amount used {tone}");
                pen.rect(&class, Rect { w, ..bar }, 0.2 * font_size);
                let limit = [
                    centre.x,
                    rect.y + 0.25 * font_size,
                    rect.h - 0.5 * font_size,
                ];
                pen.path("icon t-ink", path("M# #v#", &limit));
            }
            Element::Ballot(is_cast) => {
                let class = if *is_cast { "ballot cast" } else { "ballot" };
                pen.rect(class, Rect::around(centre, rect.w, rect.w), 0.2 * font_size);
                if *is_cast {
                    pen.path("icon t-leader", Icon::Check.path(centre, 0.7 * font_size));
                }
            }
        }
    }
}
