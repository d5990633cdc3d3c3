//! A finished space-time diagram, and its parts. Positions are in pixels.
//!
//! Time runs to the right. The *cursor* is the playback position in a simulated run. A `Seq` is the index of a record in the
//! run's trace.

use replication::primitives::ids::Place;
use replication::trace::Seq;

use super::arrow::{Arrow, merge_arrows};
use super::axis::Axis;
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::shape::{Form, Shape};

/// The radius of the handle at the foot of the cursor.
const HANDLE_RADIUS: f64 = 4.0;

/// A space-time diagram. It is painted in this order: background, arrows, bars, texts.
#[derive(Clone, Debug, PartialEq)]
pub struct Diagram {
    /// The width.
    pub width: f64,
    /// The height.
    pub height: f64,
    /// The area that the axis spans. The lanes reach a little further.
    pub plot: Rect,
    /// Maps times to positions within the plot.
    pub axis: Axis,
    /// The lanes, from the top down.
    pub lanes: Vec<Lane>,
    /// The background: regions, the bands of faults and leaders, and the lanes in their colours.
    pub background: Vec<Shape>,
    /// The arrows of the messages.
    pub arrows: Vec<Arrow>,
    /// The bars of the operations, and other marks that cover the arrows.
    pub bars: Vec<Shape>,
    /// All labels.
    pub texts: Vec<DiagramText>,
    /// What can be pointed at besides messages. Later areas cover earlier ones.
    pub(super) hit_areas: Vec<(PointerTarget, Rect)>,
}

/// The horizontal line of a client or a node.
#[derive(Clone, Debug, PartialEq)]
pub struct Lane {
    /// The client or the node.
    pub place: Place,
    /// The vertical position.
    pub y: f64,
}

/// A label in a diagram.
#[derive(Clone, Debug, PartialEq)]
pub struct DiagramText {
    /// When the labelled event happens, in microseconds. Before that, the label is not shown.
    pub at_us: u64,
    /// The text, with its position and its CSS classes.
    pub shape: Shape,
}

/// What can be pointed at in a diagram.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DiagramItem {
    /// A message, by the record that sent it.
    Message(Seq),
    /// An event on a lane, or the start of a band there, by its record.
    Event(Seq),
    /// A violation, by its index in the run.
    Violation(usize),
}

/// An item with its time and position.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct PointerTarget {
    /// The item.
    pub item: DiagramItem,
    /// When it happened, in microseconds.
    pub at_us: u64,
    /// The point that its description is attached to.
    pub anchor: Point,
}

impl Diagram {
    /// Returns all shapes but the labels, in painting order.
    pub fn shapes(&self) -> Vec<Shape> {
        let arrows = merge_arrows(self.arrows.iter());
        [self.background.clone(), arrows, self.bars.clone()].concat()
    }

    /// Returns the shapes of the labels whose events have happened by `now_us`.
    pub fn labels_at(&self, now_us: u64) -> Vec<Shape> {
        let texts = self.texts.iter().filter(|text| text.at_us <= now_us);
        texts.map(|text| text.shape.clone()).collect()
    }

    /// Returns the x of a time. One outside the window is at an edge of the plot.
    pub fn x(&self, us: u64) -> f64 {
        self.plot.x + self.axis.position(us) * self.plot.w
    }

    /// Returns the line of the cursor at a time, with its handle. Empty if the time is outside the window.
    pub fn cursor(&self, now_us: u64) -> Vec<Shape> {
        if !self.axis.window().contains(now_us) {
            return Vec::new();
        }
        let foot = Point::new(self.x(now_us), self.plot.bottom() - HANDLE_RADIUS);
        let line = path("M# #V#", &[foot.x, self.plot.y, foot.y]);
        let handle = Shape::new("cursor-hold", Form::Circle(foot, HANDLE_RADIUS));
        vec![Shape::path("cursor-line", line), handle]
    }
}
