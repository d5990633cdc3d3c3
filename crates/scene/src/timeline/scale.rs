//! The horizontal scale of the timeline's strip, which shows operations as bars: it maps time to pixels and back.
//!
//! The axis is screen time (playback time, see [`Pacing`]), but it stretches wherever a bar would be too short for its label.

use replication::primitives::ordered::sort_by_key;
use replication::primitives::time::SimTime;

use super::Pacing;

/// The number of steps in the binary search for the widest scale.
const SEARCH_STEPS: u32 = 16;

/// A piecewise linear function from screen time to pixels.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Scale {
    /// The breakpoints, in order: milliseconds of screen time, and pixels.
    pub(super) points: Vec<(f64, f64)>,
}

/// The least distance in pixels between two simulated times.
pub(super) struct MinWidth {
    pub from_us: u64,
    pub until_us: u64,
    pub px: f64,
}

/// The minimum widths that parts of the strip need. The *span* is the time from the earliest of these parts to the latest.
pub(super) struct Constraints {
    min_widths: Vec<MinWidth>,
    /// The times that `min_widths` name, in order: as simulated microseconds, and as milliseconds of screen time.
    times: Vec<(u64, f64)>,
}

impl Scale {
    /// Returns the pixel of a simulated time. A time before the strip is at its start.
    pub fn x(&self, pacing: &Pacing, at: SimTime) -> f64 {
        let start_ms = self.points.first().map_or(0.0, |(ms, _)| *ms);
        self.interpolate(pacing.screen_ms(at).max(start_ms), |(ms, x)| (ms, x))
    }

    /// Returns the simulated time at a pixel.
    pub fn time_at(&self, pacing: &Pacing, x: f64) -> SimTime {
        pacing.time_at(self.interpolate(x.max(0.0), |(ms, x)| (x, ms)))
    }

    /// Interpolates between the breakpoints. `orient` reorders a breakpoint into `(input, output)`, so that this can map
    /// time to pixels, or pixels to time.
    fn interpolate(&self, input: f64, orient: fn((f64, f64)) -> (f64, f64)) -> f64 {
        let next = self
            .points
            .partition_point(|point| orient(*point).0 <= input);
        let point = |index: usize| self.points.get(index).copied().map(orient);
        match (point(next.saturating_sub(1)), point(next)) {
            (Some((from, low)), Some((until, high))) => {
                low + (high - low) * (input - from) / (until - from)
            }
            (last, _) => last.map_or(0.0, |(_, output)| output),
        }
    }
}

impl Constraints {
    /// One of `min_widths` must reach from the start of the span to its end.
    pub fn new(pacing: &Pacing, min_widths: Vec<MinWidth>) -> Self {
        let ends = min_widths
            .iter()
            .flat_map(|min| [min.from_us, min.until_us]);
        let mut times_us: Vec<u64> = ends.collect();
        // This sort takes a pair as its key. Only the second half is needed.
        sort_by_key(&mut times_us, |us| (0, *us));
        times_us.dedup();
        let with_screen_time = |us| (us, pacing.screen_ms(SimTime(us)));
        let times = times_us.into_iter().map(with_screen_time).collect();
        Constraints { min_widths, times }
    }

    /// Returns the least width of the whole span, in pixels.
    pub fn min_width(&self) -> f64 {
        self.width_at(0.0)
    }

    /// Returns the scale that puts the span between `left` and `right`. The rest of the run, from `start_ms` to `end_ms`, is squeezed
    /// into what remains of `strip_width` on both sides.
    pub fn solve(
        &self,
        (left, right): (f64, f64),
        strip_width: f64,
        [start_ms, end_ms]: [f64; 2],
    ) -> Scale {
        let available = right - left;
        let ((_, first_ms), (_, last_ms)) = (self.times[0], self.times[self.times.len() - 1]);
        // Finds the most pixels per millisecond at which the span fits.
        let (mut fitting, mut too_large) = (0.0, available / (last_ms - first_ms));
        for _ in 0..SEARCH_STEPS {
            let middle = f64::midpoint(fitting, too_large);
            if self.width_at(middle) <= available {
                fitting = middle
            } else {
                too_large = middle
            }
        }
        // The search is not exact, so the result is stretched to fill the width.
        let stretch = available / self.width_at(fitting).max(f64::MIN_POSITIVE);
        let offsets = self.offsets(fitting).into_iter();
        let xs = offsets.map(|offset| left + offset * stretch);
        let mut points = vec![(start_ms, 0.0)];
        points.extend(self.times.iter().map(|(_, ms)| *ms).zip(xs));
        points.push((end_ms, strip_width));
        Scale { points }
    }

    fn width_at(&self, px_per_ms: f64) -> f64 {
        self.offsets(px_per_ms).pop().unwrap_or_default()
    }

    /// Returns the distance of each of `times` from the first one, if a millisecond gets at least `px_per_ms` pixels.
    fn offsets(&self, px_per_ms: f64) -> Vec<f64> {
        let mut offsets = vec![0.0; self.times.len()];
        for i in 1..offsets.len() {
            let ((_, previous_ms), (us, ms)) = (self.times[i - 1], self.times[i]);
            let mut offset = offsets[i - 1] + (ms - previous_ms) * px_per_ms;
            let ends_here = |min: &&MinWidth| min.until_us == us && min.from_us < us;
            for min in self.min_widths.iter().filter(ends_here) {
                let from = self.times.partition_point(|(us, _)| *us < min.from_us);
                offset = f64::max(offset, offsets[from] + min.px);
            }
            offsets[i] = offset;
        }
        offsets
    }
}
