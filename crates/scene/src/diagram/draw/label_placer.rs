//! Places the labels of a space-time diagram. A label never touches another one. Of its free spots, it takes the one that the
//! fewest arrows cross.
//!
//! A *spot* is a candidate position. A *lane* is the horizontal line of a client or a node.

use crate::diagram::arrow::Arrow;
use crate::diagram::parts::DiagramText;
use crate::shapes::geometry::{Point, Rect};
use crate::shapes::label::{Face, TextAnchor, width};
use crate::shapes::shape::{Form, Shape};

/// An arrow through a label is as bad as going this many spots down its list.
const CROSSING_COST: usize = 20;
/// How many arrows may cross a label by default.
pub(super) const CROSSINGS_MAX: usize = 4;
/// The sides of a lane, as the sign of a vertical offset.
pub(super) const ABOVE: f64 = -1.0;
pub(super) const BELOW: f64 = 1.0;
/// [`LabelPlacer::spots_around`] returns this many spots for each distance.
pub(super) const SPOTS_PER_RING: usize = 6;

/// A candidate position for a label: a point at half its height, and whether the label starts, is centred or ends there.
type Spot = (Point, TextAnchor);

pub(super) struct LabelPlacer<'a> {
    /// The area in which labels must stay.
    pub bounds: Rect,
    /// The font size in pixels, which is also the height of a label.
    em: f64,
    pub arrows: &'a [Arrow],
    /// The areas that no label may touch.
    pub reserved: Vec<Rect>,
    pub placed: Vec<DiagramText>,
}

/// A label that has no position yet.
#[derive(Clone, Copy)]
pub(super) struct LabelRequest<'a> {
    pub text: &'a str,
    /// The CSS classes. The first is that of the font face.
    class: &'a str,
    /// From when on the label is true, and may be shown.
    at_us: u64,
    /// How many arrows may cross the label.
    pub crossings_max: usize,
}

impl<'a> LabelRequest<'a> {
    pub fn new(text: &'a str, class: &'a str, at_us: u64) -> Self {
        LabelRequest {
            text,
            class,
            at_us,
            crossings_max: CROSSINGS_MAX,
        }
    }
}

impl<'a> LabelPlacer<'a> {
    pub fn new(bounds: Rect, em: f64, arrows: &'a [Arrow]) -> Self {
        LabelPlacer {
            bounds,
            em,
            arrows,
            reserved: Vec::new(),
            placed: Vec::new(),
        }
    }

    pub fn width(&self, label: LabelRequest<'_>) -> f64 {
        width(label.text, Face::from_classes(label.class), self.em)
    }

    /// Writes a label around a centre, even if it covers something, and returns its area.
    pub fn write(&mut self, label: LabelRequest<'_>, centre: Point, anchor: TextAnchor) -> Rect {
        let rect = Rect::around(centre, self.width(label), self.em);
        let x = match anchor {
            TextAnchor::Start => rect.x,
            TextAnchor::Middle => centre.x,
            TextAnchor::End => rect.right(),
        };
        let baseline = Point::new(x, rect.y + 0.8 * self.em);
        let form = Form::Text(baseline, anchor, self.em, label.text.to_owned());
        let (at_us, shape) = (label.at_us, Shape::new(label.class.to_owned(), form));
        self.placed.push(DiagramText { at_us, shape });
        self.reserved.push(rect);
        rect
    }

    /// Writes a label at the best of some spots, which are in order of preference. Returns its area, or `None` if the label is
    /// empty or no spot will do.
    pub fn place(&mut self, label: LabelRequest<'_>, spots: &[Spot]) -> Option<Rect> {
        if label.text.is_empty() {
            return None;
        }
        let (w, h) = (self.width(label), self.em);
        let candidates = (spots.iter().enumerate()).filter_map(|(rank, &(point, anchor))| {
            let left = match anchor {
                TextAnchor::Start => point.x,
                TextAnchor::Middle => point.x - w / 2.0,
                TextAnchor::End => point.x - w,
            };
            // A label that would stick out sideways is pushed back into the bounds.
            let left = left.min(self.bounds.right() - w - 0.1).max(self.bounds.x);
            let rect = Rect::new(left, point.y - h / 2.0, w, h);
            // Labels side by side need a wider gap than labels above each other.
            let padded = rect.inset(-0.2 * h, -0.5);
            if !self.bounds.contains_rect(rect)
                || self.reserved.iter().any(|area| area.overlaps(padded))
            {
                return None;
            }
            let crossing = (self.arrows.iter()).filter(|arrow| arrow.crosses(rect.grown(1.5)));
            let crossings = crossing.count();
            let cost = crossings * CROSSING_COST + rank;
            (crossings <= label.crossings_max).then_some((cost, rect, anchor))
        });
        let (_, rect, anchor) = candidates.min_by_key(|(cost, ..)| *cost)?;
        Some(self.write(label, rect.centre(), anchor))
    }

    /// Returns the spots around a point on a lane that reaches `half_h` above and below it, in three rings from near to far. Each
    /// spot on the `preferred_side` ([`ABOVE`] or [`BELOW`]) is followed by its mirror image.
    pub fn spots_around(&self, point: Point, half_h: f64, preferred_side: f64) -> Vec<Spot> {
        let mut spots = Vec::new();
        // The rings: close to the point, further to the side, and one line further from the lane.
        for (extra_dy_em, dx_em) in [(0.0, 0.3), (0.0, 1.2), (1.15, 0.3)] {
            for (direction, anchor) in [
                (1.0, TextAnchor::Start),
                (0.0, TextAnchor::Middle),
                (-1.0, TextAnchor::End),
            ] {
                for side in [preferred_side, -preferred_side] {
                    let dy = side * (half_h + (0.7 + extra_dy_em) * self.em);
                    spots.push((point.moved(direction * dx_em * self.em, dy), anchor));
                }
            }
        }
        spots
    }

    /// Returns the spots on both sides of an arrow, from its middle outwards.
    pub fn spots_along(&self, arrow: &Arrow) -> Vec<Spot> {
        let (dx, dy) = (arrow.to.x - arrow.from.x, arrow.to.y - arrow.from.y);
        // A flat arrow needs more distance to stay clear of a label's corners.
        let gap = 0.35 * self.em + (0.65 * self.em * dx / dy.abs().max(1.0)).min(3.0 * self.em);
        let spots = [0.5, 0.3, 0.7, 0.15, 0.85].into_iter().flat_map(|t| {
            let point = arrow.from.moved(t * dx, t * dy);
            [
                (point.moved(gap, 0.0), TextAnchor::Start),
                (point.moved(-gap, 0.0), TextAnchor::End),
            ]
        });
        spots.collect()
    }
}
