//! The time axis: which part of a run is visible, and where in it each moment is.

/// A part of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Window {
    /// Where it begins, in microseconds.
    pub from_us: u64,
    /// Where it ends.
    pub to_us: u64,
}

impl Window {
    /// From one moment to another, but at least a microsecond long.
    pub fn new(from_us: u64, to_us: u64) -> Window {
        Window {
            from_us,
            to_us: to_us.max(from_us + 1),
        }
    }

    /// How long it is.
    pub fn length_us(self) -> u64 {
        self.to_us - self.from_us
    }

    /// Whether a moment is in it.
    pub fn holds(self, us: u64) -> bool {
        (self.from_us..=self.to_us).contains(&us)
    }

    /// Whether it has a moment in common with another one.
    pub fn meets(self, other: Window) -> bool {
        self.from_us <= other.to_us && other.from_us <= self.to_us
    }

    /// The nearest moment that is in it.
    pub fn nearest(self, us: u64) -> u64 {
        us.max(self.from_us).min(self.to_us)
    }
}

/// The position of each moment of a window, from 0 at its beginning to 1 at its end, and the reverse.
#[derive(Clone, Debug, PartialEq)]
pub struct Axis {
    /// At least two moments with their positions. Both rise. Between two of them, time passes evenly.
    knots: Vec<(u64, f64)>,
}

impl Axis {
    /// The axis of true time.
    pub fn even(window: Window) -> Axis {
        let window = Window::new(window.from_us, window.to_us);
        Axis::spaced(&[window.from_us, window.to_us], &[1.0])
    }

    /// An axis on which at least two rising moments are apart by these gaps, whatever time lies between them.
    pub(super) fn spaced(moments: &[u64], gaps: &[f64]) -> Axis {
        let (total, mut sum) = (gaps.iter().sum::<f64>(), 0.0);
        let mut knots = vec![(moments[0], 0.0)];
        for (us, gap) in moments[1..].iter().zip(gaps) {
            sum += gap;
            knots.push((*us, sum / total));
        }
        Axis { knots }
    }

    /// The window that it shows.
    pub fn window(&self) -> Window {
        Window::new(self.knots[0].0, self.knots[self.knots.len() - 1].0)
    }

    /// The position of a moment. A moment outside the window is at its edge.
    pub fn share(&self, us: u64) -> f64 {
        let us = self.window().nearest(us);
        let [(from_us, from), (to_us, to)] = self.piece(self.knots.partition_point(|it| it.0 < us));
        from + (to - from) * (us - from_us) as f64 / (to_us - from_us) as f64
    }

    /// The moment at a position.
    pub fn us(&self, share: f64) -> u64 {
        let next = self.knots.partition_point(|it| it.1 < share);
        let [(from_us, from), (to_us, to)] = self.piece(next);
        let part = ((share - from) / (to - from)).clamp(0.0, 1.0);
        from_us + (part * (to_us - from_us) as f64).round() as u64
    }

    /// A knot with the one before it.
    fn piece(&self, next: usize) -> [(u64, f64); 2] {
        let next = next.max(1).min(self.knots.len() - 1);
        [self.knots[next - 1], self.knots[next]]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn later_is_further_right_and_every_moment_comes_back_from_its_position() {
        let axis = Axis::spaced(&[5, 6, 900, 40_000], &[3.0, 0.5, 0.5]);
        assert_eq!(
            [0, 5, 6, 40_000, 50_000].map(|us| axis.share(us)),
            [0.0, 0.0, 0.75, 1.0, 1.0]
        );
        for us in 5..40_000 {
            assert!(axis.share(us) < axis.share(us + 1));
            assert_eq!(axis.us(axis.share(us)), us);
        }
    }
}
