//! Turns numbers into shapes.

use super::lag::{Behind, Step};
use super::tally::Copies;
use crate::shapes::geometry::tenths;
use crate::shapes::tone::Tone;

/// The width of a row's picture.
pub const PLOT_W: u32 = 200;
/// Its height.
pub const PLOT_H: u32 = 20;

/// How many columns a picture has. No line has more points.
const COLUMNS: usize = 100;

/// A shape in a row's picture.
#[derive(Clone, Debug, PartialEq)]
pub enum ChartShape {
    /// The area below a line, as the `d` of a path.
    Area {
        /// The path.
        path: String,
        /// Its colour.
        tone: Tone,
    },
    /// Vertical marks from the bottom, as the `d` of one path to be stroked.
    Marks {
        /// The path.
        path: String,
        /// Their colour.
        tone: Tone,
    },
    /// A bar from the left.
    Bar {
        /// Its length.
        w: f64,
        /// Its colour.
        tone: Tone,
    },
    /// A line from top to bottom, for example at a percentile.
    Line {
        /// Its position.
        x: f64,
    },
}

/// The meaning of the horizontal axis.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Axis {
    /// The time of the run.
    Time {
        /// The length of the run, in microseconds.
        length_us: u64,
    },
    /// How long something took.
    Wait {
        /// The longest time, in microseconds.
        longest_us: u64,
    },
}

/// The axis of a row's picture.
pub(super) struct Plot {
    whole_us: u64,
}

impl Plot {
    pub fn new(axis: Axis) -> Plot {
        let (Axis::Time { length_us: whole } | Axis::Wait { longest_us: whole }) = axis;
        Plot {
            whole_us: whole.max(1),
        }
    }

    fn x(&self, column: usize) -> f64 {
        column as f64 / COLUMNS as f64 * f64::from(PLOT_W)
    }

    fn column(&self, us: u64) -> usize {
        // Runs are short enough for this to be exact.
        let column = us.saturating_mul(COLUMNS as u64) / self.whole_us;
        column.min(COLUMNS as u64 - 1) as usize
    }

    /// When a column ends.
    fn end_us(&self, column: usize) -> u64 {
        (column as u64 + 1).saturating_mul(self.whole_us) / COLUMNS as u64
    }

    /// How far a replica is behind, in time. Each column shows its worst moment.
    pub fn ages(&self, steps: &[Step<Behind>], known_us: u64, highest_us: u64) -> Vec<ChartShape> {
        let mut worst = [0_u64; COLUMNS];
        for (i, step) in steps.iter().enumerate() {
            let end_us = steps.get(i + 1).map_or(known_us, |next| next.at_us);
            if step.is.since_us.is_none() {
                continue;
            }
            let (first, last) = (self.column(step.at_us), self.column(end_us));
            for (column, worst) in (first..).zip(&mut worst[first..=last]) {
                let us = step.is.us_at(end_us.min(self.end_us(column)));
                *worst = us.max(*worst);
            }
        }
        let share = |us: u64| us as f64 / highest_us.max(1) as f64;
        let heights: Vec<f64> = worst.into_iter().map(share).collect();
        match highest_us {
            0 => Vec::new(),
            _ => self.area(&heights, Tone::Warn),
        }
    }

    /// The share of disks that have the write. Each column shows its lowest share.
    pub fn shares(&self, steps: &[Step<Copies>], known_us: u64) -> Vec<ChartShape> {
        let mut least = [f64::INFINITY; COLUMNS];
        for (i, step) in steps.iter().enumerate() {
            let end_us = steps.get(i + 1).map_or(known_us, |next| next.at_us);
            let share = f64::from(step.is.have) / f64::from(step.is.of.max(1));
            let (first, last) = (self.column(step.at_us), self.column(end_us));
            for least in &mut least[first..=last] {
                *least = share.min(*least);
            }
        }
        let heights: Vec<f64> = least
            .into_iter()
            .map(|share| if share.is_finite() { share } else { 0.0 })
            .collect();
        match steps {
            [] => Vec::new(),
            _ => self.area(&heights, Tone::Follower),
        }
    }

    /// An area with one step for each column.
    fn area(&self, heights: &[f64], tone: Tone) -> Vec<ChartShape> {
        let bottom = f64::from(PLOT_H);
        let mut path = format!("M0 {PLOT_H}");
        let mut before = 0.0;
        for (column, height) in heights.iter().enumerate() {
            if *height != before {
                path += &format!("H{}", tenths(self.x(column)));
                path += &format!("V{}", tenths(bottom - (bottom - 1.0) * height));
                before = *height;
            }
        }
        path += &format!("H{PLOT_W}V{PLOT_H}z");
        vec![ChartShape::Area { path, tone }]
    }

    /// A mark for each of these times, higher if several share a column, and vertical lines at `lines_us`.
    pub fn marks_of(
        &self,
        us: impl Iterator<Item = u64>,
        tone: Tone,
        lines_us: &[u64],
    ) -> Vec<ChartShape> {
        let mut numbers = [0_u32; COLUMNS];
        for us in us {
            numbers[self.column(us)] += 1;
        }
        let most = numbers.iter().max().copied().unwrap_or(0);
        let mut path = String::new();
        for (column, number) in numbers.into_iter().enumerate() {
            if number > 0 {
                // A single one must be visible, too.
                let share = 0.45 + 0.55 * f64::from(number) / f64::from(most);
                let x = self.x(column) + 1.0;
                let top = f64::from(PLOT_H) * (1.0 - share);
                path += &format!("M{} {PLOT_H}V{}", tenths(x), tenths(top));
            }
        }
        let mut shapes = Vec::new();
        if !path.is_empty() {
            shapes.push(ChartShape::Marks { path, tone });
        }
        let line = |us: &u64| ChartShape::Line {
            x: self.x(self.column(*us)) + 1.0,
        };
        shapes.extend(lines_us.iter().map(line));
        shapes
    }
}

/// A bar, with another one in front for a part of it.
pub(super) fn bars(all: usize, part: usize, most: usize) -> Vec<ChartShape> {
    let w = |number: usize| number as f64 / most.max(1) as f64 * f64::from(PLOT_W);
    let bar =
        |number: usize, tone: Tone| (number > 0).then(|| ChartShape::Bar { w: w(number), tone });
    let bars = [bar(all, Tone::Follower), bar(part, Tone::Client)];
    bars.into_iter().flatten().collect()
}
