//! How many reads miss a write, by the time since that write. Each of the settings has a curve with its range. Reads
//! after a fault are left out.

use replication::survey::{Period, StalenessPoint as Reads, Survey};

use crate::picture::geometry::{Point, tenths};
use crate::picture::label::TextAnchor;
use crate::picture::shape::{Form, Shape};
use crate::quantity::duration;

/// The margins of the chart, in pixels. The numbers are on the left and at the bottom.
const LEFT: f64 = 44.0;
const BELOW: f64 = 40.0;
const ABOVE: f64 = 24.0;
const RIGHT: f64 = 14.0;
/// The font size.
const LETTERS: f64 = 12.0;
/// How many points a curve needs. With fewer, the table is easier to read.
const POINTS_MIN: usize = 3;
/// Where the chart begins, in microseconds. Nobody reads sooner than this after hearing "done".
const FROM_US: u64 = 1_000;
/// A point with a wider range than this is not drawn. With few reads, the range would fill the chart.
const RANGE_MAX: f64 = 0.2;

/// The chart.
#[derive(Clone, Debug, PartialEq)]
pub struct Curves {
    /// All shapes of the chart.
    pub shapes: Vec<Shape>,
}

/// Draws the chart in this size. `None` if there is too little for a curve, or if no read missed anything.
pub fn curves(surveys: &[&Survey], (width, height): (f64, f64)) -> Option<Curves> {
    let line = |survey: &&Survey| -> Vec<Reads> {
        let points = survey.seen(Period::Usual).any_reads.curve().into_iter();
        let is_sure = |point: &Reads| point.share.high - point.share.low <= RANGE_MAX;
        points
            .filter(|point| middle_us(point) >= FROM_US && is_sure(point))
            .collect()
    };
    let lines: Vec<Vec<Reads>> = surveys.iter().map(line).collect();
    let points = || lines.iter().flatten();
    let highest = points().map(|point| point.share.value).fold(0.0, f64::max);
    if lines.iter().all(|line| line.len() < POINTS_MIN) || highest == 0.0 {
        return None;
    }
    let from_us = points().map(middle_us).min()?;
    let to_us = points().map(middle_us).max()?.max(from_us * 10);
    let ground = Ground {
        from: (from_us as f64).log10(),
        to: (to_us as f64).log10(),
        top: top(highest),
        right: width - RIGHT,
        bottom: height - BELOW,
    };
    let mut shapes = ground.shapes();
    for (place, line) in lines.iter().enumerate() {
        shapes.push(Shape::path(format!("range c{place}"), ground.range(line)));
    }
    for (place, line) in lines.iter().enumerate() {
        shapes.push(Shape::path(format!("curve c{place}"), ground.curve(line)));
    }
    Some(Curves { shapes })
}

/// The time that a point stands for: the geometric mean of its ends.
fn middle_us(point: &Reads) -> u64 {
    let (from, to) = (point.from_us.max(1) as f64, point.to_us.max(1) as f64);
    (from * to).sqrt().max(1.0) as u64
}

/// The highest share that the chart has room for: 1, 2 or 5 of a power of ten, in percent.
fn top(highest: f64) -> f64 {
    let steps = [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5];
    steps
        .into_iter()
        .find(|step| *step >= highest * 1.05)
        .unwrap_or(1.0)
}

/// The scales of the chart.
struct Ground {
    /// The logarithms of the first and the last time.
    from: f64,
    to: f64,
    top: f64,
    right: f64,
    bottom: f64,
}

impl Ground {
    fn x(&self, us: u64) -> f64 {
        let share = ((us.max(1) as f64).log10() - self.from) / (self.to - self.from);
        LEFT + share * (self.right - LEFT)
    }

    fn y(&self, share: f64) -> f64 {
        self.bottom - (share / self.top).min(1.0) * (self.bottom - ABOVE)
    }

    /// The lines behind the curves, with their labels.
    fn shapes(&self) -> Vec<Shape> {
        let mut shapes = Vec::new();
        let text = |at: Point, anchor, words: String| {
            Shape::new("f-plain t-muted", Form::Text(at, anchor, LETTERS, words))
        };
        for part in [0.0, 0.5, 1.0] {
            let share = self.top * part;
            let y = self.y(share);
            let line = format!("M{} {}H{}", tenths(LEFT), tenths(y), tenths(self.right));
            shapes.push(Shape::path("rule", line));
            let percent = (share * 100_000.0).round() as u64;
            let words = format!("{} %", crate::quantity::decimal(percent, 1000));
            let at = Point {
                x: LEFT - 6.0,
                y: y + 4.0,
            };
            shapes.push(text(at, TextAnchor::End, words));
        }
        let decades = (0..10).map(|power| 10_u64.pow(power));
        let seen = |us: &u64| (self.from..=self.to).contains(&(*us as f64).log10());
        for us in decades.filter(seen) {
            let x = self.x(us);
            let line = format!("M{} {}V{}", tenths(x), tenths(ABOVE), tenths(self.bottom));
            shapes.push(Shape::path("rule", line));
            let at = Point {
                x,
                y: self.bottom + 16.0,
            };
            shapes.push(text(at, TextAnchor::Middle, duration(us)));
        }
        let at = Point {
            x: (LEFT + self.right) / 2.0,
            y: self.bottom + 34.0,
        };
        shapes.push(text(
            at,
            TextAnchor::Middle,
            "time between “done” and the read".to_owned(),
        ));
        let at = Point { x: 0.0, y: 13.0 };
        shapes.push(text(
            at,
            TextAnchor::Start,
            "reads that miss anybody’s newest write".to_owned(),
        ));
        shapes
    }

    fn curve(&self, line: &[Reads]) -> String {
        let points = line.iter();
        self.path(points.map(|point| (middle_us(point), point.share.value)))
    }

    /// The area between the lowest and the highest likely values.
    fn range(&self, line: &[Reads]) -> String {
        let there = line
            .iter()
            .map(|point| (middle_us(point), point.share.high));
        let back = line.iter().rev();
        let back = back.map(|point| (middle_us(point), point.share.low));
        let path = self.path(there.chain(back));
        if path.is_empty() { path } else { path + "z" }
    }

    fn path(&self, points: impl Iterator<Item = (u64, f64)>) -> String {
        let place = |(us, share)| format!("{} {}", tenths(self.x(us)), tenths(self.y(share)));
        let places: Vec<String> = points.map(place).collect();
        match places.is_empty() {
            true => String::new(),
            false => format!("M{}", places.join("L")),
        }
    }
}
