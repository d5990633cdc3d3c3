//! The shapes of a replica: a cylinder of discs under a lid, a leader's crown, and the badge for a crash or a pause.
//!
//! `path` fills each `#` of an SVG path with the next number. The strings passed to a `Pen` are CSS classes.

use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::glyphs;
use crate::stage::pen::Pen;

/// A cylinder, seen from a little above.
#[derive(Clone, Copy)]
pub(crate) struct Cylinder {
    body: Rect,
    /// The vertical radius of the ellipses at the top and the bottom.
    pub ry: f64,
}

impl Cylinder {
    /// The cylinder that fills a rectangle. With several discs, its lid is flatter.
    pub fn new(body: Rect, discs: usize) -> Self {
        let ry = (if discs > 1 { 0.09 } else { 0.14 } * body.h).min(0.13 * body.w);
        Cylinder { body, ry }
    }

    /// The rectangle that the discs share.
    pub fn side(self) -> Rect {
        self.body.inset(0.0, self.ry)
    }

    /// Draws the part of the side that `rect` covers, with curved rims.
    pub fn disc(self, pen: &mut Pen<'_>, class: &str, rect: Rect) {
        let (rx, ry) = (0.5 * self.body.w, self.ry);
        // How far the elliptical rim hangs down at `x`.
        let sag = |x: f64| {
            // From -1 at the left edge to 1 at the right one.
            let from_centre = (x - self.body.x) / rx - 1.0;
            ry * (1.0 - from_centre.powi(2)).max(0.0).sqrt()
        };
        let (left, right, h) = (rect.x, rect.right(), rect.h);
        let (left_y, right_y) = (rect.y + sag(left), rect.y + sag(right));
        // From the top left corner: an arc to the right, a line down, and an arc back.
        let numbers = [
            left,
            left_y,
            rx,
            ry,
            right,
            right_y,
            h,
            rx,
            ry,
            left,
            left_y + h,
        ];
        let outline = path("M# #A# # 0 0 0 # #v#A# # 0 0 1 # #z", &numbers);
        pen.path(&format!("disc {class}"), outline);
    }

    /// Draws the ellipse at the top.
    pub fn lid(self, pen: &mut Pen<'_>, class: &str) {
        let Rect { x, y, w, .. } = self.side();
        let (rx, ry) = (0.5 * w, self.ry);
        // Two half ellipses, from the left end and back.
        let outline = path(
            "M# #a# # 0 0 0 # 0a# # 0 0 0 # 0z",
            &[x, y, rx, ry, w, rx, ry, -w],
        );
        pen.path(&format!("lid {class}"), outline);
    }
}

/// Draws a crown at `position`, in a size that suits `body`.
pub(super) fn draw_crown(pen: &mut Pen<'_>, body: Rect, position: Point) {
    let h = (0.3 * body.h).min(2.2 * pen.sizes.gap);
    let rect = Rect::around(position.moved(0.0, -0.12 * h), 1.6 * h, h);
    pen.path("crown", glyphs::crown(rect));
}

/// Draws the badge of a node that is down, or of one that `is_up` but paused. The badge is on the rim, so that the value can
/// still be read.
pub(super) fn draw_badge(pen: &mut Pen<'_>, body: Rect, is_up: bool) {
    let sizes = pen.sizes;
    let centre = Point::new(body.x + 0.5 * sizes.gap, body.y + 0.5 * sizes.gap);
    if is_up {
        pen.circle("badge", centre, 0.8 * sizes.small_font);
        let bars = Rect::around(centre, 0.7 * sizes.small_font, 0.8 * sizes.small_font);
        pen.path("bars", glyphs::pause(bars));
    } else {
        let radius = (0.22 * body.h).max(0.8 * sizes.small_font);
        pen.circle("badge dark", centre, radius);
        pen.path("crashed", glyphs::cross(centre, 0.42 * radius));
    }
}
