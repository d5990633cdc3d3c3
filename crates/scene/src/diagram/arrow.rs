//! The arrow of a message in a space-time diagram, and its shapes. Positions are in pixels.
//!
//! The diagram has a horizontal *lane* for each client and node. In a *hand-over*, one client passes work to another. `path`
//! fills each `#` of an SVG path with the next number.

use replication::trace::Seq;

use super::axis::Window;
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::glyphs;
use crate::shapes::shape::{Form, Shape};

/// Half the width of an arrowhead, relative to its length.
const HEAD_HALF_W: f64 = 0.38;

/// A message, or a hand-over between clients, as an arrow.
#[derive(Clone, Debug, PartialEq)]
pub struct Arrow {
    /// The record that sent the message, which identifies the arrow. For a hand-over, the record in which the receiver starts.
    pub seq: Seq,
    /// From when the message left to when it arrived or was lost.
    pub during: Window,
    /// Where the arrow starts, or enters the picture.
    pub from: Point,
    /// Where the arrow ends, or leaves the picture.
    pub to: Point,
    /// The CSS class of the colour.
    pub colour: &'static str,
    /// Whether the message is lost. Then the arrow ends with a cross, beside the lane that it misses.
    pub lost: bool,
    /// The length of the arrowhead.
    pub head_length: f64,
}

impl Arrow {
    /// Returns the line, and the arrowhead or the cross.
    pub fn shapes(&self) -> [Shape; 2] {
        let (from, to, colour) = (self.from, self.to, self.colour);
        let (line_end, tip) = if self.lost {
            let cross = glyphs::cross(to, 0.5 * self.head_length);
            (to, Shape::path(format!("tip-lost {colour}"), cross))
        } else {
            // (`dx`, `dy`) is the vector from the base of the arrowhead to its tip. The corners `a` and `b` are at right angles to
            // it.
            let head_share = self.head_length / from.distance(to).max(self.head_length);
            let (dx, dy) = (head_share * (to.x - from.x), head_share * (to.y - from.y));
            let base = to.moved(-dx, -dy);
            let [a, b] = [HEAD_HALF_W, -HEAD_HALF_W].map(|side| base.moved(-side * dy, side * dx));
            let triangle = path("M# #L# #L# #z", &[to.x, to.y, a.x, a.y, b.x, b.y]);
            (base, Shape::path(format!("tip-head {colour}"), triangle))
        };
        let line = path("M# #L# #", &[from.x, from.y, line_end.x, line_end.y]);
        [Shape::path(format!("slant {colour}"), line), tip]
    }

    /// Whether the arrow passes through a rectangle.
    pub fn crosses(&self, rect: Rect) -> bool {
        let (from, to) = (self.from, self.to);
        let top = from.y.min(to.y).max(rect.y);
        let bottom = from.y.max(to.y).min(rect.bottom());
        if top >= bottom {
            return false;
        }
        let x_at = |y: f64| from.x + (to.x - from.x) * (y - from.y) / (to.y - from.y);
        let (top_x, bottom_x) = (x_at(top), x_at(bottom));
        top_x.min(bottom_x) < rect.right() && rect.x < top_x.max(bottom_x)
    }
}

/// Returns the shapes of some arrows, with one path for each combination of CSS classes.
pub fn merge_arrows<'a>(arrows: impl Iterator<Item = &'a Arrow>) -> Vec<Shape> {
    merge_paths(arrows.flat_map(Arrow::shapes).collect())
}

/// Merges the paths that have the same classes, and sorts the results by class. So a busy run has about twenty paths instead of
/// hundreds, and each keeps its element on the page.
pub(super) fn merge_paths(shapes: Vec<Shape>) -> Vec<Shape> {
    let mut merged: Vec<(String, String)> = Vec::new();
    for Shape { class, form } in shapes {
        let Form::Path(data) = form else { continue };
        match merged.iter_mut().find(|(known, _)| *known == class) {
            Some((_, merged_data)) => *merged_data += &data,
            None => merged.push((class.into_owned(), data)),
        }
    }
    merged.sort_unstable();
    let paths = merged.into_iter();
    paths
        .map(|(class, data)| Shape::path(class, data))
        .collect()
}
