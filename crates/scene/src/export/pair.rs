//! Pictures of two runs side by side, each under its name.

use narration::Caption;
use replication::primitives::time::SimTime;

use super::frames::{Frames, PictureStyle, Surround};
use super::shots::Shot;
use super::still::Still;
use crate::shapes::geometry::Rect;
use crate::shapes::shape::Shape;

/// The width of each run, in pixels.
const WIDTH: u32 = 560;
/// The height without captions, and with them.
const HEIGHTS: [u32; 2] = [440, 520];

/// One of the two runs.
pub struct Side {
    /// Its name.
    pub name: String,
    /// The run.
    pub still: Still,
    /// Its shots, in its own time. Both sides have the same number.
    pub shots: Vec<Shot>,
}

/// A run's name, in the place of the title.
struct Named(String);

impl Surround for Named {
    fn settings(&self, _: &Still) -> String {
        self.0.clone()
    }

    fn caption(&self, still: &Still) -> Caption {
        still.caption()
    }

    fn footer(&self, _: &Still, _: Rect, _: &mut Vec<Shape>) -> u32 {
        0
    }
}

/// A picture for each pair of shots, as SVG with classes.
pub fn side_by_side(sides: [Side; 2], style: PictureStyle) -> Vec<String> {
    let style = PictureStyle {
        size: Some((WIDTH, HEIGHTS[usize::from(style.has_words)])),
        ..style
    };
    let [(mut left, left_shots), (mut right, right_shots)] = sides.map(|side| {
        let name = Box::new(Named(side.name));
        let frames = Frames::surrounded(side.still, &side.shots, style, Some(name));
        (frames, side.shots)
    });
    let (width, height) = (2 * WIDTH, left.size().1.max(right.size().1));
    let mut draw = |left_at: SimTime, right_at: SimTime| {
        format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"scene\" width=\"{width}\" height=\"{height}\">\
             <rect class=\"picture-ground\" width=\"{width}\" height=\"{height}\"/>\
             {}<g transform=\"translate({WIDTH} 0)\">{}</g></svg>",
            left.svg(left_at),
            right.svg(right_at)
        )
    };
    let shots = left_shots.iter().zip(&right_shots);
    shots.map(|(left, right)| draw(left.at, right.at)).collect()
}
