//! The card of a piece on a puzzle's board: a rounded box with its text inside, so that the texts of two pieces can't overlap.
//!
//! A *piece* is what the player taps to make a move: a button, or a message that waits to be delivered. An *em* is the font size.

use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::label::{Face, TextAnchor, fit, width, wrap_lines};
use crate::shapes::shape::{Form, Shape};
use crate::stage::Stage;

/// The least width and height of a card, which a finger has to hit.
pub const CARD_SIDE_MIN: f64 = 42.0;
/// How far the arrow of a message sticks out of its card.
pub const ARROW_LENGTH: f64 = 9.0;
/// The least font size of a title. The subtitle is one pixel smaller.
const FONT_SIZE_MIN: f64 = 13.0;
/// The width at which a title wraps, and the widest name on a card, as multiples of the font size.
const LINE_WIDTH_EM: f64 = 10.3;
const NAME_WIDTH_EM: f64 = 5.5;

/// A card, centred on the origin.
pub struct PieceCard {
    pub rect: Rect,
    texts: Vec<Shape>,
}

impl PieceCard {
    /// Lays out a bold title on up to two lines, and a plain subtitle below it unless that is empty.
    pub fn new(title: &str, subtitle: &str, stage: &Stage) -> PieceCard {
        let em = stage.layout.sizes.small_font.max(FONT_SIZE_MIN);
        let wrap_w = LINE_WIDTH_EM * em;
        let mut title_lines = wrap_lines(title, Face::Title, em, wrap_w);
        if title_lines.len() > 2 {
            title_lines = vec![title_lines[0].clone(), title_lines[1..].join(" ")];
        }
        let mut rows = Vec::from_iter(title_lines.iter().map(|line| (&**line, Face::Title, em)));
        rows.extend((!subtitle.is_empty()).then_some((subtitle, Face::Plain, em - 1.0)));
        let line_h = 1.15 * em;
        let text_h = line_h * rows.len() as f64;
        let (mut text_w, mut texts) = (0.0_f64, Vec::new());
        for (row, (text, face, font_size)) in rows.into_iter().enumerate() {
            let text = fit(text, face, font_size, 1.2 * wrap_w);
            text_w = text_w.max(width(&text, face, font_size));
            let baseline = Point::new(0.0, (row as f64 + 0.8) * line_h - 0.5 * text_h);
            let form = Form::Text(baseline, TextAnchor::Middle, font_size, text);
            texts.push(Shape::new(face.class(), form));
        }
        let [w, h] = [text_w + em, text_h + 0.75 * em].map(|side| side.max(CARD_SIDE_MIN));
        PieceCard {
            rect: Rect::around(Point::default(), w, h),
            texts,
        }
    }

    /// Returns the card's shapes. A waiting message has a `heading`, the direction of its travel, and gets an arrow that way.
    pub fn shapes(self, heading: Option<(f64, f64)>) -> Vec<Shape> {
        let corner_radius = if heading.is_some() { 13.0 } else { 6.0 };
        let arrow = heading.map(|(dx, dy)| {
            // The arrow is a triangle on the middle of the side that is nearest to the heading.
            let (dx, dy, to_edge) = if dx.abs() > dy.abs() {
                (dx.signum(), 0.0, 0.5 * self.rect.w)
            } else {
                (0.0, dy.signum(), 0.5 * self.rect.h)
            };
            // The point that is `ahead` of the card's centre in the direction (`dx`, `dy`), and `side` to the side of that.
            let corner = |ahead: f64, side: f64| [ahead * dx - side * dy, ahead * dy + side * dx];
            let corners = [
                corner(to_edge - 1.0, ARROW_LENGTH),
                corner(to_edge + ARROW_LENGTH, 0.0),
                corner(to_edge - 1.0, -ARROW_LENGTH),
            ];
            Shape::path("heading-to", path("M# #L# #L# #z", corners.as_flattened()))
        });
        let rim = Shape::new("rim", Form::Rect(self.rect, corner_radius));
        arrow.into_iter().chain([rim]).chain(self.texts).collect()
    }
}

/// Shortens a name, so that two fit on one line of a card.
pub fn short_name(name: &str) -> String {
    let available_w = NAME_WIDTH_EM * FONT_SIZE_MIN;
    fit(name, Face::Plain, FONT_SIZE_MIN, available_w)
}
