//! The outline of a copy: a stack of discs under a lid, and the crown of a leader.

use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::glyphs;
use crate::stage::pen::Pen;

/// A cylinder, seen from a little above.
#[derive(Clone, Copy)]
pub(crate) struct Cylinder {
    body: Rect,
    /// Half the height of its lid.
    pub ry: f64,
}

impl Cylinder {
    /// The cylinder that fills a rectangle. With several discs, its lid is flatter.
    pub fn new(body: Rect, discs: usize) -> Self {
        let ry = (if discs > 1 { 0.09 } else { 0.14 } * body.h).min(0.13 * body.w);
        Cylinder { body, ry }
    }

    /// The rectangle that its discs share.
    pub fn side(self) -> Rect {
        self.body.inset(0.0, self.ry)
    }

    /// Draws a part of the side, with curved rims.
    pub fn disc(self, pen: &mut Pen<'_>, class: &str, at: Rect) {
        let (rx, ry) = (0.5 * self.body.w, self.ry);
        // How far the rim hangs down at this distance from the left.
        let sag = |x: f64| {
            ry * (1.0 - ((x - self.body.x) / rx - 1.0).powi(2))
                .max(0.0)
                .sqrt()
        };
        let (left, right) = (at.x, at.right());
        let (y0, y1) = (at.y + sag(left), at.y + sag(right));
        let numbers = [left, y0, rx, ry, right, y1, at.h, rx, ry, left, y0 + at.h];
        let d = path("M# #A# # 0 0 0 # #v#A# # 0 0 1 # #z", &numbers);
        pen.path(&format!("disc {class}"), d);
    }

    pub fn lid(self, pen: &mut Pen<'_>, class: &str) {
        let Rect { x, y, w, .. } = self.side();
        let (rx, ry) = (0.5 * w, self.ry);
        let d = path(
            "M# #a# # 0 0 0 # 0a# # 0 0 0 # 0z",
            &[x, y, rx, ry, w, rx, ry, -w],
        );
        pen.path(&format!("lid {class}"), d);
    }
}

/// Draws a crown that suits a copy of this size, on a point of its lid.
pub(crate) fn draw_crown(pen: &mut Pen<'_>, body: Rect, on: Point) {
    let h = (0.3 * body.h).min(2.2 * pen.sizes.gap);
    let at = Rect::around(on.moved(0.0, -0.12 * h), 1.6 * h, h);
    pen.path("crown", glyphs::crown(at));
}

/// Draws the badge of a node that is down or paused. It is on the rim, so that the value can still be read.
pub(crate) fn draw_badge(pen: &mut Pen<'_>, body: Rect, is_up: bool) {
    let m = pen.sizes;
    let at = Point::new(body.x + 0.5 * m.gap, body.y + 0.5 * m.gap);
    if is_up {
        pen.circle("badge", at, 0.8 * m.small);
        let bars = Rect::around(at, 0.7 * m.small, 0.8 * m.small);
        pen.path("bars", glyphs::pause(bars));
    } else {
        let r = (0.22 * body.h).max(0.8 * m.small);
        pen.circle("badge dark", at, r);
        pen.path("crashed", glyphs::cross(at, 0.42 * r));
    }
}
