//! The small plot in each row of a chart: turns series of numbers into shapes, with one value for each column of the plot.
//!
//! A `Step` is a value that holds from its time until the next step. A `Tone` is a colour, named by its meaning.

use super::data::DiskCopies;
use super::lag::{Lag, Step};
use crate::shapes::geometry::format_tenths;
use crate::shapes::tone::Tone;

/// The width of a plot.
pub const PLOT_W: u32 = 200;
/// The height of a plot.
pub const PLOT_H: u32 = 20;
/// How many columns a plot has. No line has more points.
const COLUMNS: usize = 100;

/// A shape in a plot.
#[derive(Clone, Debug, PartialEq)]
pub enum ChartShape {
    /// The area below a line.
    Area {
        /// The `d` of an SVG path.
        path: String,
        /// The colour.
        tone: Tone,
    },
    /// Vertical marks from the bottom, as one path to be stroked.
    Marks {
        /// The `d` of an SVG path.
        path: String,
        /// The colour.
        tone: Tone,
    },
    /// A bar from the left.
    Bar {
        /// The length.
        w: f64,
        /// The colour.
        tone: Tone,
    },
    /// A line from top to bottom, for example at a percentile.
    Line {
        /// The position.
        x: f64,
    },
}

/// The horizontal axis of a plot, from 0 to a duration.
pub(super) struct Plot {
    length_us: u64,
}

impl Plot {
    pub fn new(length_us: u64) -> Plot {
        let length_us = length_us.max(1);
        Plot { length_us }
    }

    /// Plots a replica's lag up to `until_us`. Each column shows its highest lag, and the full height is `lag_max_us`.
    pub fn lag_area(&self, steps: &[Step<Lag>], until_us: u64, lag_max_us: u64) -> Vec<ChartShape> {
        if lag_max_us == 0 {
            return Vec::new();
        }
        let mut highest_us = [0_u64; COLUMNS];
        for (i, step) in steps.iter().enumerate() {
            let end_us = steps.get(i + 1).map_or(until_us, |next| next.at_us);
            let is_caught_up = step.value.since_us.is_none();
            if is_caught_up {
                continue;
            }
            let (first, last) = (self.column(step.at_us), self.column(end_us));
            for (column, highest_us) in (first..).zip(&mut highest_us[first..=last]) {
                let lag_us = step.value.age_us(end_us.min(self.column_end_us(column)));
                *highest_us = lag_us.max(*highest_us);
            }
        }
        let heights = highest_us.map(|us| us as f64 / lag_max_us as f64);
        vec![step_area(&heights, Tone::Warn)]
    }

    /// Plots the share of disks that have the newest write, up to `until_us`. Each column shows its lowest share.
    pub fn copies_area(&self, steps: &[Step<DiskCopies>], until_us: u64) -> Vec<ChartShape> {
        if steps.is_empty() {
            return Vec::new();
        }
        let mut lowest = [f64::INFINITY; COLUMNS];
        for (i, step) in steps.iter().enumerate() {
            let end_us = steps.get(i + 1).map_or(until_us, |next| next.at_us);
            let share = f64::from(step.value.holders) / f64::from(step.value.replicas.max(1));
            for lowest in &mut lowest[self.column(step.at_us)..=self.column(end_us)] {
                *lowest = share.min(*lowest);
            }
        }
        let heights = lowest.map(|share| if share.is_finite() { share } else { 0.0 });
        vec![step_area(&heights, Tone::Follower)]
    }

    /// Plots a histogram: a mark for each of `times_us`, taller where several share a column. Adds vertical lines at `lines_us`.
    pub fn histogram(
        &self,
        times_us: impl Iterator<Item = u64>,
        tone: Tone,
        lines_us: &[u64],
    ) -> Vec<ChartShape> {
        let mut counts = [0_u32; COLUMNS];
        for us in times_us {
            counts[self.column(us)] += 1;
        }
        let count_max = counts.iter().max().copied().unwrap_or(0);
        let mut path = String::new();
        for (column, count) in counts.into_iter().enumerate() {
            if count > 0 {
                // Even a count of one must be visible.
                let share = 0.45 + 0.55 * f64::from(count) / f64::from(count_max);
                let x = column_x(column) + 1.0;
                let top = f64::from(PLOT_H) * (1.0 - share);
                path += &format!("M{} {PLOT_H}V{}", format_tenths(x), format_tenths(top));
            }
        }
        let mut shapes = Vec::new();
        if !path.is_empty() {
            shapes.push(ChartShape::Marks { path, tone });
        }
        shapes.extend(lines_us.iter().map(|us| ChartShape::Line {
            x: column_x(self.column(*us)) + 1.0,
        }));
        shapes
    }

    fn column(&self, us: u64) -> usize {
        // Runs are short enough for this to be exact.
        let column = us.saturating_mul(COLUMNS as u64) / self.length_us;
        column.min(COLUMNS as u64 - 1) as usize
    }

    fn column_end_us(&self, column: usize) -> u64 {
        (column as u64 + 1).saturating_mul(self.length_us) / COLUMNS as u64
    }
}

fn column_x(column: usize) -> f64 {
    column as f64 / COLUMNS as f64 * f64::from(PLOT_W)
}

/// Returns an area with a height from 0 to 1 for each column.
fn step_area(heights: &[f64], tone: Tone) -> ChartShape {
    let bottom = f64::from(PLOT_H);
    let mut path = format!("M0 {PLOT_H}");
    let mut previous = 0.0;
    for (column, height) in heights.iter().enumerate() {
        if *height != previous {
            path += &format!("H{}", format_tenths(column_x(column)));
            path += &format!("V{}", format_tenths(bottom - (bottom - 1.0) * height));
            previous = *height;
        }
    }
    path += &format!("H{PLOT_W}V{PLOT_H}z");
    ChartShape::Area { path, tone }
}

/// Returns a bar for a `total`, with another one in front for a `part` of it. The full width is `max`.
pub(super) fn bars(total: usize, part: usize, max: usize) -> Vec<ChartShape> {
    let bar = |count: usize, tone: Tone| {
        let w = count as f64 / max.max(1) as f64 * f64::from(PLOT_W);
        (count > 0).then_some(ChartShape::Bar { w, tone })
    };
    let bars = [bar(total, Tone::Follower), bar(part, Tone::Client)];
    bars.into_iter().flatten().collect()
}
