//! The time axis of a space-time diagram: which part of a run is visible, and where in it each time is.

/// A span of a run's time, including both ends.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Window {
    /// The start, in microseconds.
    pub from_us: u64,
    /// The end, in microseconds.
    pub to_us: u64,
}

impl Window {
    /// Returns the window from one time to another, but at least a microsecond long.
    pub fn new(from_us: u64, to_us: u64) -> Window {
        Window {
            from_us,
            to_us: to_us.max(from_us + 1),
        }
    }

    /// Returns the length, in microseconds.
    pub fn length_us(self) -> u64 {
        self.to_us - self.from_us
    }

    /// Whether a time is in the window.
    pub fn contains(self, us: u64) -> bool {
        (self.from_us..=self.to_us).contains(&us)
    }

    /// Whether two windows have a time in common.
    pub fn overlaps(self, other: Window) -> bool {
        self.from_us <= other.to_us && other.from_us <= self.to_us
    }

    /// Returns the nearest time that is in the window.
    pub fn clamp(self, us: u64) -> u64 {
        us.max(self.from_us).min(self.to_us)
    }
}

/// A piecewise linear map between the times of a window and positions, from 0 at its start to 1 at its end.
#[derive(Clone, Debug, PartialEq)]
pub struct Axis {
    /// At least two times with their positions. Both increase. Between two knots, time passes evenly.
    knots: Vec<(u64, f64)>,
}

impl Axis {
    /// Returns the axis on which distances are proportional to time.
    pub fn linear(window: Window) -> Axis {
        let window = Window::new(window.from_us, window.to_us);
        Axis::with_gaps(&[window.from_us, window.to_us], &[1.0])
    }

    /// Returns an axis on which at least two increasing times are apart by these relative gaps, whatever time lies between them.
    pub(super) fn with_gaps(times_us: &[u64], gaps: &[f64]) -> Axis {
        let (total, mut sum) = (gaps.iter().sum::<f64>(), 0.0);
        let mut knots = vec![(times_us[0], 0.0)];
        for (us, gap) in times_us[1..].iter().zip(gaps) {
            sum += gap;
            knots.push((*us, sum / total));
        }
        Axis { knots }
    }

    /// Returns the window that the axis spans.
    pub fn window(&self) -> Window {
        let ((from_us, _), (to_us, _)) = (self.knots[0], self.knots[self.knots.len() - 1]);
        Window::new(from_us, to_us)
    }

    /// Returns the position of a time. A time outside the window is at its edge.
    pub fn position(&self, us: u64) -> f64 {
        let us = self.window().clamp(us);
        let next = self.knots.partition_point(|(knot_us, _)| *knot_us < us);
        let [(from_us, from), (to_us, to)] = self.segment_before(next);
        from + (to - from) * (us - from_us) as f64 / (to_us - from_us) as f64
    }

    /// Returns the time at a position, in microseconds.
    pub fn time_us(&self, position: f64) -> u64 {
        let next = self.knots.partition_point(|(_, knot)| *knot < position);
        let [(from_us, from), (to_us, to)] = self.segment_before(next);
        let fraction = ((position - from) / (to - from)).clamp(0.0, 1.0);
        from_us + (fraction * (to_us - from_us) as f64).round() as u64
    }

    /// Returns the two knots of the segment that ends at the knot with this index, or else of the nearest segment.
    fn segment_before(&self, index: usize) -> [(u64, f64); 2] {
        let index = index.max(1).min(self.knots.len() - 1);
        [self.knots[index - 1], self.knots[index]]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn later_is_further_right_and_every_moment_comes_back_from_its_position() {
        let axis = Axis::with_gaps(&[5, 6, 900, 40_000], &[3.0, 0.5, 0.5]);
        assert_eq!(
            [0, 5, 6, 40_000, 50_000].map(|us| axis.position(us)),
            [0.0, 0.0, 0.75, 1.0, 1.0]
        );
        for us in 5..40_000 {
            assert!(axis.position(us) < axis.position(us + 1));
            assert_eq!(axis.time_us(axis.position(us)), us);
        }
    }
}
