//! Which part of the run the diagram shows: the one that the visitor has zoomed and dragged to, or the one that is worth
//! seeing at the cursor.

use replication::run::Run;
use scene::SceneIndex;
use scene::diagram::{DiagramView, Window};

/// How far a step to the side goes, as a share of the width.
const SIDEWAYS: f64 = 0.25;
/// The shortest window that a visitor can zoom to, in microseconds.
const LENGTH_US_MIN: u64 = 2_000;

/// The part of a run that the visitor wants to see.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Stretch {
    /// `None` if it follows the cursor.
    pub window: Option<Window>,
    /// Whether distances are times.
    pub is_true_time: bool,
}

/// A change of the stretch that is shown.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum RangeChange {
    /// Makes the stretch this many times as long, around a share of the width.
    Zoom(f64, f64),
    /// Moves to the right, by this many widths.
    Pan(f64),
    /// Shows the whole run.
    Whole,
    /// Follows the cursor.
    Follow,
    /// Spaces events by their time, or by their order again.
    TrueTime,
}

impl RangeChange {
    /// Half as long.
    pub const CLOSER: RangeChange = RangeChange::Zoom(0.5, 0.5);
    /// Twice as long.
    pub const FURTHER: RangeChange = RangeChange::Zoom(2.0, 0.5);
    /// A step to the left.
    pub const EARLIER: RangeChange = RangeChange::Pan(-SIDEWAYS);
    /// A step to the right.
    pub const LATER: RangeChange = RangeChange::Pan(SIDEWAYS);
}

impl Stretch {
    /// What a diagram of this width shows. `focus` is the highlighted violation, and `before` is the last view of this run.
    pub fn view(
        self,
        (run, index): (&dyn Run, &SceneIndex),
        width: f64,
        focus: Option<usize>,
        before: Option<DiagramView>,
    ) -> DiagramView {
        let shown = before
            .filter(|it| it.is_evidence)
            .and_then(|it| it.violation);
        let view = match self.window {
            Some(window) => DiagramView::of(run, index, window, focus),
            None => DiagramView::at_cursor(run, index, width, focus, shown),
        };
        DiagramView {
            is_true_time: self.is_true_time,
            ..view
        }
    }

    /// The stretch after a step from what is `seen` now.
    #[must_use]
    pub fn after(
        self,
        step: RangeChange,
        (run, index): (&dyn Run, &SceneIndex),
        seen: DiagramView,
    ) -> Self {
        let (whole, was) = (
            seen.whole_axis(run, index),
            self.window.unwrap_or(seen.window),
        );
        let from = whole.share(was.from_us);
        let length = whole.share(was.to_us) - from;
        let (from, length) = match step {
            RangeChange::Zoom(by, _) if by < 1.0 && was.length_us() <= LENGTH_US_MIN => {
                return self;
            }
            RangeChange::Zoom(by, share) => (from + share * length * (1.0 - by), length * by),
            RangeChange::Pan(by) => (from + by * length, length),
            RangeChange::Whole => (0.0, 1.0),
            RangeChange::Follow => {
                return Stretch {
                    window: None,
                    ..self
                };
            }
            RangeChange::TrueTime => {
                return Stretch {
                    is_true_time: !self.is_true_time,
                    ..self
                };
            }
        };
        let from = from.min(1.0 - length).max(0.0);
        let window = Some(Window::new(whole.us(from), whole.us(from + length)));
        Stretch { window, ..self }
    }
}

#[cfg(test)]
mod tests {
    use replication::primitives::time::SimTime;
    use replication::run;
    use trials::shipped;

    use super::*;
    use crate::cached_run::CachedRun;

    /// The opening story, known to its end, with the cursor in its middle.
    fn cached() -> CachedRun {
        let scenario = shipped::one("double-transfer");
        let mut cached = CachedRun::of(run::open(scenario.clone(), scenario.seed));
        cached.seek(SimTime(u64::MAX));
        cached.seek(SimTime(cached.run.now().0 / 2));
        cached
    }

    /// The stretch after some steps.
    fn after(cached: &CachedRun, steps: &[RangeChange]) -> Stretch {
        let shown = (cached.run.as_ref(), &cached.index);
        steps.iter().fold(Stretch::default(), |stretch, step| {
            stretch.after(*step, shown, stretch.view(shown, 900.0, None, None))
        })
    }

    #[test]
    fn zooming_in_true_time_keeps_a_moment_where_it_is() {
        let cached = cached();
        let steps = [
            RangeChange::TrueTime,
            RangeChange::Whole,
            RangeChange::Zoom(0.5, 0.4),
        ];
        let whole_us = after(&cached, &steps[..2]).window.unwrap().length_us();
        let closer = after(&cached, &steps).window.unwrap();
        assert!(closer.length_us().abs_diff(whole_us / 2) < 10);
        assert!((closer.from_us + closer.length_us() * 2 / 5).abs_diff(whole_us * 2 / 5) < 10);
    }

    #[test]
    fn a_stretch_follows_the_cursor_until_one_moves_it() {
        let cached = cached();
        let view = Stretch::default().view((cached.run.as_ref(), &cached.index), 900.0, None, None);
        assert!(view.window.holds(cached.run.now().0));
        let steps = [
            RangeChange::CLOSER,
            RangeChange::EARLIER,
            RangeChange::Follow,
        ];
        let [closer, earlier] = [1, 2].map(|count| after(&cached, &steps[..count]).window.unwrap());
        assert!(earlier.from_us < closer.from_us && earlier.to_us < closer.to_us);
        assert_eq!(after(&cached, &steps), Stretch::default());
    }
}
