//! Finds room for words. A label never touches another one. Of its free spots, it takes the one that fewest lines cross.

use super::parts::{DiagramText, Slant};
use crate::shapes::geometry::{Point, Rect};
use crate::shapes::label::{Face, TextAnchor, width};
use crate::shapes::shape::{Form, Shape};

/// A line through a label is as bad as going this many spots down its list.
const CROSSING: usize = 20;

/// The room in a diagram, and the words that have got some.
pub(super) struct LabelRoom<'a> {
    pub whole: Rect,
    /// The size of the type, in pixels.
    pub em: f64,
    pub lines: &'a [Slant],
    /// What no label may touch.
    pub taken: Vec<Rect>,
    pub texts: Vec<DiagramText>,
}

/// Words that look for room.
#[derive(Clone, Copy)]
pub(super) struct WantedLabel<'a> {
    pub words: &'a str,
    /// The classes of its look. The first is its face.
    pub class: &'a str,
    /// From when on it is true, in microseconds.
    pub at_us: u64,
    /// How many lines may cross it.
    pub crossings_max: usize,
}

impl LabelRoom<'_> {
    /// The width and the height of a label.
    pub fn size(&self, label: WantedLabel<'_>) -> (f64, f64) {
        let is_bold = label.class.starts_with(Face::Title.class());
        let face = if is_bold { Face::Title } else { Face::Plain };
        (width(label.words, face, self.em), self.em)
    }

    /// Writes a label around a centre, whatever is there.
    pub fn write(&mut self, label: WantedLabel<'_>, centre: Point, anchor: TextAnchor) -> Rect {
        let (w, h) = self.size(label);
        let rect = Rect::around(centre, w, h);
        let x = match anchor {
            TextAnchor::Start => rect.x,
            TextAnchor::Middle => centre.x,
            TextAnchor::End => rect.right(),
        };
        let at = Point::new(x, rect.y + 0.8 * h);
        let form = Form::Text(at, anchor, self.em, label.words.to_owned());
        let (at_us, shape) = (label.at_us, Shape::new(label.class.to_owned(), form));
        self.texts.push(DiagramText { at_us, shape });
        self.taken.push(rect);
        rect
    }

    /// Puts a label at the best of some spots, which are in order of preference. A spot is a point at the middle of the
    /// label's height, and the part of the label that is there.
    pub fn put(&mut self, label: WantedLabel<'_>, spots: &[(Point, TextAnchor)]) -> Option<Rect> {
        let (w, h) = self.size(label);
        let rated = spots.iter().enumerate().filter_map(|(rank, (at, anchor))| {
            let left = match anchor {
                TextAnchor::Start => at.x,
                TextAnchor::Middle => at.x - w / 2.0,
                TextAnchor::End => at.x - w,
            };
            let left = left.min(self.whole.right() - w - 0.1).max(self.whole.x);
            let rect = Rect::new(left, at.y - h / 2.0, w, h);
            // Words side by side need a wider gap than words above each other.
            let padded = rect.inset(-0.2 * h, -0.5);
            let is_free =
                self.whole.holds(rect) && !self.taken.iter().any(|it| it.overlaps(padded));
            let crossings = is_free.then(|| {
                self.lines
                    .iter()
                    .filter(|it| it.crosses(rect.grown(1.5)))
                    .count()
            })?;
            (crossings <= label.crossings_max).then_some((
                crossings * CROSSING + rank,
                rect,
                *anchor,
            ))
        });
        let (_, rect, anchor) = rated.min_by_key(|(cost, ..)| *cost).filter(|_| w > 0.0)?;
        Some(self.write(label, rect.centre(), anchor))
    }

    /// The spots around a point of a lane that is `half` pixels thick on each side. Those on `side` come first: 1 is
    /// below, and −1 is above.
    pub fn around(&self, at: Point, half: f64, side: f64) -> Vec<(Point, TextAnchor)> {
        let mut spots = Vec::new();
        for (row, aside) in [(0.0, 0.3), (0.0, 1.2), (1.15, 0.3)] {
            for (dx, anchor) in [
                (1.0, TextAnchor::Start),
                (0.0, TextAnchor::Middle),
                (-1.0, TextAnchor::End),
            ] {
                for side in [side, -side] {
                    let dy = side * (half + (0.7 + row) * self.em);
                    spots.push((at.moved(dx * aside * self.em, dy), anchor));
                }
            }
        }
        spots
    }

    /// The spots beside a line, from near its beginning on.
    pub fn along(&self, line: &Slant) -> Vec<(Point, TextAnchor)> {
        let (dx, dy) = (line.to.x - line.from.x, line.to.y - line.from.y);
        // A flat line needs more distance to stay clear of a label's corners.
        let aside = 0.35 * self.em + (0.65 * self.em * dx / dy.abs().max(1.0)).min(3.0 * self.em);
        let spots = [0.5, 0.3, 0.7, 0.15, 0.85].into_iter().flat_map(|part| {
            let at = line.from.moved(part * dx, part * dy);
            [
                (at.moved(aside, 0.0), TextAnchor::Start),
                (at.moved(-aside, 0.0), TextAnchor::End),
            ]
        });
        spots.collect()
    }
}

impl Slant {
    /// Whether it passes through a rectangle.
    pub fn crosses(&self, rect: Rect) -> bool {
        let (from, to) = (self.from, self.to);
        let (top, bottom) = (
            from.y.min(to.y).max(rect.y),
            from.y.max(to.y).min(rect.bottom()),
        );
        if top >= bottom {
            return false;
        }
        let [a, b] =
            [top, bottom].map(|y| from.x + (to.x - from.x) * (y - from.y) / (to.y - from.y));
        a.min(b) < rect.right() && rect.x < a.max(b)
    }
}
