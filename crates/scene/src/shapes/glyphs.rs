//! Small symbols, as SVG path data (the attribute `d`).
//!
//! They are plain paths, because SVG patterns and markers need unique ids, and one page may have many pictures.
//! `path` fills each `#` of its template with the next number.

use crate::shapes::geometry::{Point, Rect, path};

/// A leader's crown that fills a rectangle.
pub fn crown(area: Rect) -> String {
    // The corners are on a grid of 22 x 14 units, as in `M0 14l3-9 4 5 4-7 4 7 4-5 3 9z`.
    let x = |grid: f64| area.x + grid / 22.0 * area.w;
    let y = |grid: f64| area.y + grid / 14.0 * area.h;
    let corners = [
        (0.0, 14.0),
        (3.0, 3.5),
        (7.0, 8.5),
        (11.0, 0.0),
        (15.0, 8.5),
        (19.0, 3.5),
        (22.0, 14.0),
    ];
    let corners = corners.map(|(gx, gy)| [x(gx), y(gy)]);
    path("M# #L# #L# #L# #L# #L# #L# #z", corners.as_flattened())
}

/// A check mark in a circle of this radius.
pub fn check(centre: Point, r: f64) -> String {
    let numbers = [
        centre.x - 0.40 * r,
        centre.y + 0.02 * r,
        centre.x - 0.10 * r,
        centre.y + 0.34 * r,
        centre.x + 0.44 * r,
        centre.y - 0.32 * r,
    ];
    path("M# #L# #L# #", &numbers)
}

/// A diagonal cross that reaches `r` to each side. It marks where something was lost.
pub fn cross(centre: Point, r: f64) -> String {
    let (left, right, top, bottom) = (centre.x - r, centre.x + r, centre.y - r, centre.y + r);
    let numbers = [left, top, right, bottom, right, top, left, bottom];
    path("M# #L# #M# #L# #", &numbers)
}

/// Diagonal hatching that fills a cell. It marks a log entry that will be discarded.
pub fn hatch(cell: Rect) -> String {
    // Parallel lines from the lower left to the upper right, cut off at the cell's edges.
    let step = (cell.w.min(cell.h) / 2.6).max(2.5);
    let mut strokes = String::new();
    let mut offset = step;
    while offset < cell.w + cell.h {
        let (start_x, start_y) = if offset <= cell.h {
            (cell.x, cell.y + offset)
        } else {
            (cell.x + offset - cell.h, cell.bottom())
        };
        let (end_x, end_y) = if offset <= cell.w {
            (cell.x + offset, cell.y)
        } else {
            (cell.right(), cell.y + offset - cell.w)
        };
        strokes += &path("M# #L# #", &[start_x, start_y, end_x, end_y]);
        offset += step;
    }
    strokes
}

/// The two bars of a pause sign, which fill a rectangle.
pub fn pause(area: Rect) -> String {
    let (top, w, h) = (area.y, 0.36 * area.w, area.h);
    let bars = [area.x, area.right() - w].map(|left| [left, top, w, h, w]);
    path("M# #h#v#h-#zM# #h#v#h-#z", bars.as_flattened())
}

/// The shoulders of a client's figure, in a circle of this radius. See also [`head`].
pub(crate) fn shoulders(centre: Point, r: f64) -> String {
    let (w, h) = (0.47 * r, 0.42 * r);
    let numbers = [centre.x - w, centre.y + 0.5 * r, w, h, 2.0 * w];
    path("M# #a# # 0 0 1 # 0z", &numbers)
}

/// The centre and the radius of the head of a client's figure, in a circle of this radius.
pub fn head(centre: Point, r: f64) -> (Point, f64) {
    (centre.moved(0.0, -0.22 * r), 0.25 * r)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_hatch_stays_within_its_cell() {
        let cell = Rect {
            x: 10.0,
            y: 20.0,
            w: 17.0,
            h: 20.0,
        };
        let numbers: Vec<f64> = hatch(cell)
            .split(['M', 'L', ' '])
            .filter_map(|number| number.parse().ok())
            .collect();
        assert!(numbers.len() >= 8);
        for point in numbers.chunks(2) {
            assert!(
                cell.grown(0.06).contains(Point::new(point[0], point[1])),
                "{point:?}"
            );
        }
    }
}
