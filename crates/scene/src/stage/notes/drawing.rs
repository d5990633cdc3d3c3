//! The forms that a note can take, and how the one that has room is drawn.

use super::icons::{Icon, arc};
use super::{Fate, Note, Piece};
use crate::appearance::hue_class_or_grey;
use crate::shapes::geometry::{Rect, path};
use crate::shapes::label::{Face, TextAnchor, width};
use crate::shapes::shape::Shape;
use crate::stage::pen::{Pen, Style, classes, slack};
use crate::stage::signs::{Signs, Wish};

/// The shapes of a note, in its largest form that has a good place. None if there is no room. Unless it
/// `is_written` out, it is brief.
pub(super) fn place(
    note: &Note,
    is_written: bool,
    wish: &Wish<'_>,
    signs: &mut Signs<'_>,
) -> Vec<Shape> {
    let mut pen = Pen::new(signs.pen.sizes);
    let m = pen.sizes;
    let fonts = &[m.name, m.small][usize::from(m.scale < 1.0 || !is_written)..];
    let mut cards = Vec::new();
    for lines in forms(note, is_written) {
        cards.extend(fonts.iter().map(|size| Card::of(lines.clone(), *size)));
    }
    let sizes: Vec<(f64, f64)> = cards.iter().map(|card| (card.w, card.h)).collect();
    if let Some(spot) = signs.take(wish, &sizes) {
        let (card, tone) = (&cards[spot.form], note.tone.class());
        pen.tether(tone, &spot);
        let class = format!("tag-body {tone} {}", note.subject);
        let kind = [(is_written, "written"), (!is_written, "brief")];
        pen.rect(&classes(&class, &kind), spot.at, 0.6 * card.size);
        card.draw(&mut pen, spot.at, tone);
    }
    pen.shapes
}

/// The lines of a note, for each form that it can take, the fullest first.
fn forms(note: &Note, is_written: bool) -> Vec<Vec<Vec<Piece>>> {
    let mut forms = note.forms.clone();
    let skipped = usize::from(!is_written && note.wordings.len() > 1);
    let rows = if is_written { &note.rows[..] } else { &[] };
    let is_wide = |piece: &Piece| matches!(piece, Piece::Value(..) | Piece::Bar(_));
    for words in &note.wordings[skipped..] {
        let words = Piece::Words(words.clone());
        let head = [&note.pieces[..], std::slice::from_ref(&words)].concat();
        forms.push([&[head][..], rows].concat());
        if note.pieces.iter().any(is_wide) {
            forms.push([&[note.pieces.clone(), vec![words]][..], rows].concat());
        }
    }
    let values: Vec<Piece> = rows
        .iter()
        .flatten()
        .filter(|it| is_wide(it))
        .cloned()
        .collect();
    // With less room, rows of values stand alone. With least, only their values do.
    if !values.is_empty() {
        forms.extend([rows.to_vec(), vec![rows.concat()], vec![values]]);
    } else if is_written && !note.pieces.iter().any(is_wide) {
        let words = note.wordings.iter().cloned().map(Piece::Words);
        forms.extend(words.map(|words| vec![vec![words]]));
    } else if matches!(note.pieces[..], [Piece::Bar(_)]) {
        forms.push(vec![note.pieces.clone()]);
    }
    forms
}

/// Lines of pieces in one size of type.
struct Card {
    lines: Vec<Vec<Piece>>,
    size: f64,
    w: f64,
    h: f64,
}

impl Card {
    const LINE: f64 = 1.55;
    const SPACE: f64 = 0.35;

    fn of(lines: Vec<Vec<Piece>>, size: f64) -> Card {
        let line_w = |line: &Vec<Piece>| {
            let each = line
                .iter()
                .map(|piece| piece.width(size) + Card::SPACE * size);
            each.sum::<f64>()
        };
        let runs = |piece: &Piece| {
            matches!(
                piece,
                Piece::Ring(_) | Piece::Bar(_) | Piece::Icon(Icon::Clock)
            )
        };
        let slack = |piece: &Piece| match piece {
            Piece::Words(words) if lines.iter().flatten().any(runs) => slack(words, size),
            _ => 0.0,
        };
        let steady_w = |line: &Vec<Piece>| line_w(line) + line.iter().map(slack).sum::<f64>();
        let w = (lines.iter().map(steady_w).fold(0.0, f64::max) + 0.45 * size).round();
        let h = (lines.len() as f64 * Card::LINE + 0.15) * size;
        Card { lines, size, w, h }
    }

    fn draw(&self, pen: &mut Pen<'_>, at: Rect, tone: &str) {
        let (size, inside) = (self.size, at.inset(0.4 * self.size, 0.075 * self.size));
        for (row, line) in self.lines.iter().enumerate() {
            let mut place = inside.cell(1, self.lines.len(), row);
            for piece in line {
                place.w = piece.width(size);
                piece.draw(pen, place, size, tone);
                place.x += place.w + Card::SPACE * size;
            }
        }
    }
}

impl Piece {
    fn width(&self, size: f64) -> f64 {
        match self {
            Piece::Icon(_) | Piece::Ring(_) => 1.15 * size,
            Piece::Ballot(_) => 0.9 * size,
            Piece::Bar(_) => 5.0 * size,
            Piece::Words(words) => width(words, Face::Plain, size) + 0.1,
            Piece::Value(text, ..) => width(text, Face::Title, size) + size,
        }
    }

    fn draw(&self, pen: &mut Pen<'_>, at: Rect, size: f64, tone: &str) {
        let centre = at.centre();
        match self {
            Piece::Icon(icon) => {
                let tone = match icon {
                    Icon::Check => "t-ok",
                    Icon::Cross => "t-bad",
                    _ => tone,
                };
                pen.path(&format!("icon {tone}"), icon.path(centre, 1.05 * size));
            }
            Piece::Words(words) => {
                let style = Style(Face::Plain, size, &format!("tag {tone}"));
                pen.text(style, at, TextAnchor::Start, words);
            }
            Piece::Value(text, hue, fate) => {
                let (hue, pill) = (hue_class_or_grey(*hue), at.inset(0.0, 0.12 * size));
                let (body, ink) = match fate {
                    Fate::Kept => ("pill", "on-hue"),
                    Fate::Awaited => ("pill hollow", "in-hue"),
                    Fate::Lost => ("pill hollow gone", "in-hue"),
                };
                pen.rect(&format!("{body} {hue}"), pill, 0.4 * size);
                let gone = if *fate == Fate::Lost { " gone" } else { "" };
                let style = Style(Face::Title, size, &format!("noted {ink} {hue}{gone}"));
                pen.text(style, at, TextAnchor::Middle, text);
                if *fate == Fate::Lost {
                    let numbers = [
                        at.x,
                        centre.y + 0.2 * size,
                        at.right(),
                        centre.y - 0.15 * size,
                    ];
                    pen.path("struck", path("M# #L# #", &numbers));
                }
            }
            Piece::Ring(left) => {
                pen.circle("ring", centre, 0.45 * size);
                if *left > 0.0 {
                    pen.path(
                        &format!("ring left {tone}"),
                        arc(centre, 0.45 * size, *left),
                    );
                }
            }
            Piece::Bar(amount) => {
                // The limit is in the middle, so that too much can be seen.
                let bar = at.inset(0.0, 0.5 * size);
                pen.rect("amount", bar, 0.2 * size);
                let w = bar.w * (0.5 * amount).min(1.0);
                pen.rect(
                    &format!("amount used {tone}"),
                    Rect { w, ..bar },
                    0.2 * size,
                );
                pen.path(
                    "icon t-ink",
                    path("M# #v#", &[centre.x, at.y + 0.25 * size, at.h - 0.5 * size]),
                );
            }
            Piece::Ballot(is_filled) => {
                let class = if *is_filled { "ballot cast" } else { "ballot" };
                pen.rect(class, Rect::around(centre, at.w, at.w), 0.2 * size);
                if *is_filled {
                    pen.path("icon t-leader", Icon::Check.path(centre, 0.7 * size));
                }
            }
        }
    }
}
