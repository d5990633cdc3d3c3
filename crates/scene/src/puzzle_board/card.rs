//! The look of a piece: a card with its words inside, so that no words of two pieces can overlap.

use super::room::FINGER;
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::label::{Face, TextAnchor, fit, lines, width};
use crate::shapes::shape::{Form, Shape};
use crate::stage::Stage;

/// The least font size of a card's words. The line below them is one pixel smaller.
const SIZE_MIN: f64 = 13.0;
/// The widest line of a card, and the widest name on it, as multiples of the font size.
const LINE_MAX: f64 = 10.3;
const NAME_MAX: f64 = 5.5;
/// How far the arrow of a message sticks out.
pub const ARROW: f64 = 9.0;

/// A card around its own middle.
pub struct PieceCard {
    pub rect: Rect,
    texts: Vec<Shape>,
}

impl PieceCard {
    /// A card with bold words on up to two lines, and a plain line below them, unless that is empty.
    pub fn of(words: &str, below: &str, stage: &Stage) -> PieceCard {
        let size = stage.layout.sizes.small.max(SIZE_MIN);
        let room = LINE_MAX * size;
        let mut bold = lines(words, Face::Title, size, room);
        if bold.len() > 2 {
            bold = vec![bold[0].clone(), bold[1..].join(" ")];
        }
        let mut rows = Vec::from_iter(bold.iter().map(|it| (&**it, Face::Title, size)));
        rows.extend((!below.is_empty()).then_some((below, Face::Plain, size - 1.0)));
        let step = 1.15 * size;
        let h = step * rows.len() as f64;
        let (mut w, mut texts) = (0.0_f64, Vec::new());
        for (row, (text, face, size)) in rows.into_iter().enumerate() {
            let text = fit(text, face, size, 1.2 * room);
            w = w.max(width(&text, face, size));
            let at = Point::new(0.0, (row as f64 + 0.8) * step - 0.5 * h);
            let form = Form::Text(at, TextAnchor::Middle, size, text);
            texts.push(Shape::new(face.class(), form));
        }
        let (w, h) = ((w + size).max(FINGER), (h + 0.75 * size).max(FINGER));
        PieceCard {
            rect: Rect::around(Point::default(), w, h),
            texts,
        }
    }

    /// Its shapes. A waiting message has an arrow in the direction of its `heading`.
    pub fn shapes(self, heading: Option<(f64, f64)>) -> Vec<Shape> {
        let round = if heading.is_some() { 13.0 } else { 6.0 };
        let arrow = heading.map(|(dx, dy)| {
            // It is in the middle of the side that it comes nearest to.
            let (dx, dy, edge) = if dx.abs() > dy.abs() {
                (dx.signum(), 0.0, 0.5 * self.rect.w)
            } else {
                (0.0, dy.signum(), 0.5 * self.rect.h)
            };
            let corner = |ahead: f64, side: f64| [ahead * dx - side * dy, ahead * dy + side * dx];
            let corners = [
                corner(edge - 1.0, ARROW),
                corner(edge + ARROW, 0.0),
                corner(edge - 1.0, -ARROW),
            ];
            Shape::path("heading-to", path("M# #L# #L# #z", corners.as_flattened()))
        });
        let rim = Shape::new("rim", Form::Rect(self.rect, round));
        arrow.into_iter().chain([rim]).chain(self.texts).collect()
    }
}

/// A name that leaves room for another one on its line.
pub fn short(name: &str) -> String {
    fit(name, Face::Plain, SIZE_MIN, NAME_MAX * SIZE_MIN)
}
