//! The parts of a diagram, each with its position.

use replication::primitives::ids::Place;
use replication::trace::Seq;

use super::axis::{Axis, Window};
use super::things::PointerTarget;
use crate::shapes::geometry::{Point, Rect};
use crate::shapes::shape::Shape;

/// A space-time diagram. From the bottom up, it is drawn as its ground, its lines, its bars and its texts.
#[derive(Clone, Debug, PartialEq)]
pub struct Diagram {
    /// Its width.
    pub width: f64,
    /// Its height.
    pub height: f64,
    /// The area of the axis. The lanes reach a little further.
    pub plot: Rect,
    /// Where moments are in it.
    pub axis: Axis,
    /// The lanes, from the top down.
    pub lanes: Vec<Lane>,
    /// Regions, periods with a problem or a leader, and the lanes in their colours.
    pub ground: Vec<Shape>,
    /// Messages.
    pub lines: Vec<Slant>,
    /// Operations, and other marks that cover the lines.
    pub bars: Vec<Shape>,
    /// All words.
    pub texts: Vec<DiagramText>,
    /// What can be pointed at besides messages, from the bottom up.
    pub(super) areas: Vec<(PointerTarget, Rect)>,
}

/// A place's lane.
#[derive(Clone, Debug, PartialEq)]
pub struct Lane {
    /// The place.
    pub place: Place,
    /// Its vertical position.
    pub y: f64,
}

/// A message, as an arrow.
#[derive(Clone, Debug, PartialEq)]
pub struct Slant {
    /// The record of its sending, which is its key. For a hand-over, the record in which its receiver begins.
    pub seq: Seq,
    /// When it left, and when it arrived or was lost.
    pub during: Window,
    /// Where it leaves, or enters the picture.
    pub from: Point,
    /// Where it ends, or leaves the picture.
    pub to: Point,
    /// The class of its colour.
    pub colour: &'static str,
    /// Whether it is lost. Then it ends with a cross, beside the lane that misses it.
    pub lost: bool,
    /// The length of its head.
    pub head: f64,
}

/// Words in a diagram.
#[derive(Clone, Debug, PartialEq)]
pub struct DiagramText {
    /// From when on they are true, in microseconds.
    pub at_us: u64,
    /// The words, with their position and look.
    pub shape: Shape,
}
