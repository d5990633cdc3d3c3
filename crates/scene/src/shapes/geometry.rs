//! Points, rectangles, the curves that wires and messages follow, and the text of SVG paths.
//!
//! Units are CSS pixels of the stage, with the origin at its top left.

/// A point.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Point {
    /// The distance from the left edge.
    pub x: f64,
    /// The distance from the top edge.
    pub y: f64,
}

impl Point {
    /// The point at `x`, `y`.
    pub const fn new(x: f64, y: f64) -> Self {
        Point { x, y }
    }

    /// The distance to another point.
    pub fn distance(self, other: Point) -> f64 {
        length(self.x - other.x, self.y - other.y)
    }

    /// This point moved by `dx`, `dy`.
    pub fn moved(self, dx: f64, dy: f64) -> Point {
        Point::new(self.x + dx, self.y + dy)
    }
}

/// The length of the vector `dx`, `dy`.
pub fn length(dx: f64, dy: f64) -> f64 {
    (dx * dx + dy * dy).sqrt()
}

/// Returns SVG path data (the attribute `d`). Each `#` of the template is replaced with the next number, rounded to a tenth of
/// a pixel, which is as much as the eye can see.
pub fn path(template: &str, numbers: &[f64]) -> String {
    let mut path = String::with_capacity(template.len() + 6 * numbers.len());
    let mut numbers = numbers.iter();
    for character in template.chars() {
        if character != '#' {
            path.push(character);
        } else if let Some(number) = numbers.next() {
            push_tenths(&mut path, *number);
        }
    }
    path
}

/// Formats a number with at most one decimal.
pub fn format_tenths(number: f64) -> String {
    path("#", &[number])
}

/// A picture has thousands of numbers. This is faster than `format!`, and compiles to less code than its formatting of floats.
fn push_tenths(text: &mut String, number: f64) {
    fn push_digits(text: &mut String, integer: u64) {
        if integer >= 10 {
            push_digits(text, integer / 10);
        }
        text.push(char::from(b'0' + (integer % 10) as u8));
    }
    let tenths = (number * 10.0).round_ties_even() as i64;
    if tenths < 0 {
        text.push('-');
    }
    let tenths = tenths.unsigned_abs();
    push_digits(text, tenths / 10);
    if !tenths.is_multiple_of(10) {
        text.push('.');
        push_digits(text, tenths % 10);
    }
}

/// An axis-aligned rectangle.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Rect {
    /// The left edge.
    pub x: f64,
    /// The top edge.
    pub y: f64,
    /// The width.
    pub w: f64,
    /// The height.
    pub h: f64,
}

impl Rect {
    /// The rectangle with this left edge, top edge, width and height.
    pub const fn new(x: f64, y: f64, w: f64, h: f64) -> Self {
        Rect { x, y, w, h }
    }

    /// The rectangle of this size around a centre.
    pub fn around(centre: Point, w: f64, h: f64) -> Self {
        Rect {
            x: centre.x - w / 2.0,
            y: centre.y - h / 2.0,
            w,
            h,
        }
    }

    /// The smallest rectangle that contains two points.
    pub(crate) fn spanning(a: Point, b: Point) -> Self {
        Rect::around(a, 0.0, 0.0).union(Rect::around(b, 0.0, 0.0))
    }

    /// The distance between the nearest points of two rectangles.
    pub fn gap(self, other: Rect) -> f64 {
        let dx = (self.x - other.right()).max(other.x - self.right());
        let dy = (self.y - other.bottom()).max(other.y - self.bottom());
        length(dx.max(0.0), dy.max(0.0))
    }

    /// The point of the rectangle that is nearest to another point.
    pub fn closest_point(self, to: Point) -> Point {
        Point::new(
            to.x.min(self.right()).max(self.x),
            to.y.min(self.bottom()).max(self.y),
        )
    }

    /// The centre.
    pub fn centre(self) -> Point {
        Point::new(self.x + self.w / 2.0, self.y + self.h / 2.0)
    }

    /// The x of the right edge.
    pub fn right(self) -> f64 {
        self.x + self.w
    }

    /// The y of the bottom edge.
    pub fn bottom(self) -> f64 {
        self.y + self.h
    }

    /// Returns the rectangle enlarged by `margin` on each side.
    pub fn grown(self, margin: f64) -> Rect {
        Rect {
            x: self.x - margin,
            y: self.y - margin,
            w: self.w + 2.0 * margin,
            h: self.h + 2.0 * margin,
        }
    }

    /// Returns the rectangle shrunk by `dx` at the left and right, and by `dy` at the top and bottom.
    pub fn inset(self, dx: f64, dy: f64) -> Rect {
        Rect::around(self.centre(), self.w - 2.0 * dx, self.h - 2.0 * dy)
    }

    /// One cell of a grid that fills the rectangle. The cells are numbered row by row.
    pub fn cell(self, columns: usize, rows: usize, index: usize) -> Rect {
        let (w, h) = (self.w / columns as f64, self.h / rows as f64);
        let (column, row) = (index % columns, index / columns);
        Rect::new(self.x + column as f64 * w, self.y + row as f64 * h, w, h)
    }

    /// The smallest rectangle that contains both.
    pub fn union(self, other: Rect) -> Rect {
        let (x, y) = (self.x.min(other.x), self.y.min(other.y));
        let (right, bottom) = (
            self.right().max(other.right()),
            self.bottom().max(other.bottom()),
        );
        Rect::new(x, y, right - x, bottom - y)
    }

    /// The part that two rectangles have in common.
    pub fn intersection(self, other: Rect) -> Rect {
        let (x, y) = (self.x.max(other.x), self.y.max(other.y));
        let (right, bottom) = (
            self.right().min(other.right()),
            self.bottom().min(other.bottom()),
        );
        Rect::new(x, y, right - x, bottom - y)
    }

    /// Whether two rectangles share more than an edge.
    pub fn overlaps(self, other: Rect) -> bool {
        self.x < other.right()
            && other.x < self.right()
            && self.y < other.bottom()
            && other.y < self.bottom()
    }

    /// Whether `other` lies inside, edges included.
    pub fn contains_rect(self, other: Rect) -> bool {
        other.x >= self.x
            && other.y >= self.y
            && other.right() <= self.right()
            && other.bottom() <= self.bottom()
    }

    /// Whether a point lies inside, edges included.
    pub fn contains(self, point: Point) -> bool {
        point.x >= self.x
            && point.x <= self.right()
            && point.y >= self.y
            && point.y <= self.bottom()
    }
}

/// A quadratic Bézier curve, which wires and messages follow.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Curve {
    /// The start point.
    pub from: Point,
    /// The control point, towards which the curve bends.
    pub control: Point,
    /// The end point.
    pub to: Point,
}

impl Curve {
    /// The point at `t`, from 0 at the beginning to 1 at the end.
    pub fn at(&self, t: f64) -> Point {
        let s = 1.0 - t;
        let (a, b, c) = (s * s, 2.0 * s * t, t * t);
        Point::new(
            a * self.from.x + b * self.control.x + c * self.to.x,
            a * self.from.y + b * self.control.y + c * self.to.y,
        )
    }

    /// Splits the curve into `count` pieces, and returns the rectangle between the ends of each.
    pub fn segment_bounds(self, count: u8) -> impl Iterator<Item = Rect> {
        let point = move |i: u8| self.at(f64::from(i) / f64::from(count));
        (0..count).map(move |i| Rect::spanning(point(i), point(i + 1)))
    }

    /// Returns the curve moved by `dx`, `dy`.
    #[must_use]
    pub fn moved(self, dx: f64, dy: f64) -> Curve {
        let [from, control, to] =
            [self.from, self.control, self.to].map(|point| point.moved(dx, dy));
        Curve { from, control, to }
    }

    /// Returns the curve in the opposite direction.
    pub fn reversed(self) -> Curve {
        Curve {
            from: self.to,
            control: self.control,
            to: self.from,
        }
    }

    /// Returns the curve, moved and flattened only as much as it needs to stay in a rectangle.
    pub fn clamped_to(self, bounds: Rect) -> Curve {
        let (from, control, to) = (self.from, self.control, self.to);
        let xs = clamp_coordinates([from.x, control.x, to.x], bounds.x, bounds.right());
        let ys = clamp_coordinates([from.y, control.y, to.y], bounds.y, bounds.bottom());
        let [from, control, to] = [0, 1, 2].map(|i| Point::new(xs[i], ys[i]));
        Curve { from, control, to }
    }

    /// Returns the two parts that are left if about `half_gap` is removed on either side of the curve's middle.
    pub fn split_with_gap(self, half_gap: f64) -> (Curve, Curve) {
        // The curve's length is about the mean of these two.
        let polygon = self.from.distance(self.control) + self.control.distance(self.to);
        let chord = self.from.distance(self.to);
        let dt = (2.0 * half_gap / (polygon + chord).max(1e-9)).min(0.3);
        (self.between(0.0, 0.5 - dt), self.between(0.5 + dt, 1.0))
    }

    /// Returns the part of the curve between two values of `t`.
    pub(crate) fn between(self, from: f64, to: f64) -> Curve {
        let lerp =
            |a: Point, b: Point, t: f64| Point::new(a.x + (b.x - a.x) * t, a.y + (b.y - a.y) * t);
        // De Casteljau: the new control point is on the tangent at `from`, at the fraction `to` of it.
        let control = lerp(
            lerp(self.from, self.control, from),
            lerp(self.control, self.to, from),
            to,
        );
        Curve {
            from: self.at(from),
            control,
            to: self.at(to),
        }
    }

    /// Returns the curve as SVG path data.
    pub fn path(&self) -> String {
        let (from, control, to) = (self.from, self.control, self.to);
        let numbers = [from.x, from.y, control.x, control.y, to.x, to.y];
        path("M# #Q# # # #", &numbers)
    }
}

/// Changes one coordinate of a curve's three points so that the curve stays between `low` and `high`.
fn clamp_coordinates([from, control, to]: [f64; 3], low: f64, high: f64) -> [f64; 3] {
    let (from, to) = (from.min(high).max(low), to.min(high).max(low));
    // With its control point this far beyond a limit, the curve touches that limit.
    let beyond = |limit: f64| ((from - limit) * (to - limit)).sqrt();
    let control = control.min(high + beyond(high)).max(low - beyond(low));
    [from, control, to]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_has_its_numbers_in_tenths() {
        let numbers = [0.0, -0.26, 12.349, -7.0, 1e6];
        assert_eq!(path("M# #L# #H#z", &numbers), "M0 -0.3L12.3 -7H1000000z");
    }

    #[test]
    fn a_curve_is_flattened_only_until_it_touches_the_side() {
        let arch = Curve {
            from: Point::new(10.0, 40.0),
            control: Point::new(50.0, -60.0),
            to: Point::new(90.0, 40.0),
        };
        assert_eq!(arch.clamped_to(Rect::new(0.0, -20.0, 100.0, 100.0)), arch);
        let flat = arch.clamped_to(Rect::new(0.0, 0.0, 100.0, 100.0));
        assert_eq!((flat.from, flat.to), (arch.from, arch.to));
        assert_eq!(flat.at(0.5), Point::new(50.0, 0.0));
    }

    #[test]
    fn a_trimmed_curve_runs_along_the_whole_one() {
        let whole = Curve {
            from: Point::new(0.0, 0.0),
            control: Point::new(100.0, 0.0),
            to: Point::new(100.0, 100.0),
        };
        let part = whole.between(0.2, 0.9);
        for i in 0..=10 {
            let t = f64::from(i) / 10.0;
            let on_whole = whole.at(0.2 + 0.7 * t);
            assert!(part.at(t).distance(on_whole) < 1e-9);
        }
    }
}
