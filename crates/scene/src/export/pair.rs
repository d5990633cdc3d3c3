//! Pictures of two runs side by side, each under its name.
//!
//! A `Still` is a paused run, a `Shot` is a moment of it that becomes a picture, and `Frames` draws those pictures.

use narration::Caption;
use replication::primitives::time::SimTime;

use super::frames::{Annotations, Frames, PictureStyle};
use super::shots::Shot;
use super::still::Still;
use crate::shapes::geometry::Rect;
use crate::shapes::shape::Shape;

/// The width of each run, in pixels.
const WIDTH: u32 = 560;
/// The height without captions, and with them.
const HEIGHT: u32 = 440;
const HEIGHT_WITH_CAPTIONS: u32 = 520;

/// One of the two runs.
pub struct Side {
    /// The name above the run's picture.
    pub name: String,
    /// The run.
    pub still: Still,
    /// The moments to draw, by this run's own clock. Both sides have the same number.
    pub shots: Vec<Shot>,
}

/// Shows a run's name instead of the title.
struct NameAsTitle(String);

impl Annotations for NameAsTitle {
    // `Frames` writes this text where the title would be.
    fn settings(&self, _: &Still) -> String {
        self.0.clone()
    }

    fn caption(&self, still: &Still) -> Caption {
        still.caption()
    }

    // There is no footer, so its height is 0.
    fn footer(&self, _: &Still, _: Rect, _: &mut Vec<Shape>) -> u32 {
        0
    }
}

/// Returns a picture for each pair of shots, as SVG with CSS classes.
pub fn side_by_side(sides: [Side; 2], style: PictureStyle) -> Vec<String> {
    let side_height = if style.has_text {
        HEIGHT_WITH_CAPTIONS
    } else {
        HEIGHT
    };
    let style = PictureStyle {
        size: Some((WIDTH, side_height)),
        ..style
    };
    let [(mut left, left_shots), (mut right, right_shots)] = sides.map(|side| {
        let name = Box::new(NameAsTitle(side.name));
        let frames = Frames::with_annotations(side.still, &side.shots, style, Some(name));
        (frames, side.shots)
    });
    let [(_, left_height), (_, right_height)] = [left.size(), right.size()];
    let (width, height) = (2 * WIDTH, left_height.max(right_height));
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
