//! Zooming and panning of the space-time diagram, which shows either a time window that the user chose, or one that follows
//! the cursor (the playback position).

use replication::run::Run;
use scene::SceneIndex;
use scene::diagram::{DiagramView, Window};

/// How far one key press pans, as a fraction of the diagram's width.
const PAN_STEP: f64 = 0.25;
/// A window this short or shorter can't be zoomed in further.
const WINDOW_US_MIN: u64 = 2_000;

/// The user's choice of the diagram's time range and scale.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct DiagramRange {
    /// The chosen time window; `None` while the diagram follows the cursor.
    pub window: Option<Window>,
    /// Whether events are spaced in proportion to simulated time, rather than evenly in their order.
    pub is_time_proportional: bool,
}

/// A user action that changes the diagram's time range or scale.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum RangeChange {
    /// Scales the window.
    Zoom {
        /// The factor for the window's length.
        factor: f64,
        /// The point that stays put: 0 is the left edge, and 1 the right.
        pivot: f64,
    },
    /// Moves the window later by this many window lengths, or earlier if negative.
    Pan(f64),
    /// Shows the whole run.
    ShowWholeRun,
    /// Drops the chosen window, so that the diagram follows the cursor again.
    FollowCursor,
    /// Switches between spacing events by time and by order.
    ToggleTimeScale,
}

impl RangeChange {
    /// Halves the window around its centre.
    pub const ZOOM_IN: RangeChange = RangeChange::Zoom {
        factor: 0.5,
        pivot: 0.5,
    };
    /// Doubles the window around its centre.
    pub const ZOOM_OUT: RangeChange = RangeChange::Zoom {
        factor: 2.0,
        pivot: 0.5,
    };
    /// Pans one step to the left.
    pub const PAN_LEFT: RangeChange = RangeChange::Pan(-PAN_STEP);
    /// Pans one step to the right.
    pub const PAN_RIGHT: RangeChange = RangeChange::Pan(PAN_STEP);
}

impl DiagramRange {
    /// The view for a diagram that is `width` pixels wide. `highlighted` is the index of the highlighted violation.
    ///
    /// If `previous_view` was zoomed to a violation, a diagram that follows the cursor stays there until the cursor leaves.
    pub fn view(
        self,
        (run, index): (&dyn Run, &SceneIndex),
        width: f64,
        highlighted: Option<usize>,
        previous_view: Option<DiagramView>,
    ) -> DiagramView {
        // `is_evidence` says that the view was zoomed to the events that explain its violation.
        let previous_violation = match previous_view {
            Some(previous) if previous.is_evidence => previous.violation,
            _ => None,
        };
        let view = match self.window {
            Some(window) => DiagramView::from_window(run, index, window, highlighted),
            None => DiagramView::at_cursor(run, index, width, highlighted, previous_violation),
        };
        DiagramView {
            is_true_time: self.is_time_proportional,
            ..view
        }
    }

    /// The range that results from applying `change` while the diagram shows `current_view`.
    #[must_use]
    pub fn apply(
        mut self,
        change: RangeChange,
        (run, index): (&dyn Run, &SceneIndex),
        current_view: DiagramView,
    ) -> Self {
        let axis = current_view.whole_axis(run, index);
        let window = self.window.unwrap_or(current_view.window);
        // `start` and `length` are fractions of the whole run's axis, which need not be linear in time.
        let mut start = axis.position(window.from_us);
        let mut length = axis.position(window.to_us) - start;
        match change {
            RangeChange::Zoom { factor, pivot } => {
                if factor < 1.0 && window.length_us() <= WINDOW_US_MIN {
                    return self;
                }
                start += pivot * length * (1.0 - factor);
                length *= factor;
            }
            RangeChange::Pan(lengths) => start += lengths * length,
            RangeChange::ShowWholeRun => {
                start = 0.0;
                length = 1.0;
            }
            RangeChange::FollowCursor => {
                self.window = None;
                return self;
            }
            RangeChange::ToggleTimeScale => {
                self.is_time_proportional = !self.is_time_proportional;
                return self;
            }
        }
        // Keep the window inside the run.
        let start = start.min(1.0 - length).max(0.0);
        self.window = Some(Window::new(
            axis.time_us(start),
            axis.time_us(start + length),
        ));
        self
    }
}

#[cfg(test)]
mod tests {
    use replication::primitives::time::SimTime;
    use replication::run;
    use test_support::shipped;

    use super::*;
    use crate::cached_run::CachedRun;

    /// A fully simulated story, with the cursor in the middle.
    fn cached() -> CachedRun {
        let scenario = shipped::one("double-transfer");
        let mut cached = CachedRun::new(run::open(scenario.clone(), scenario.seed));
        cached.seek(SimTime(u64::MAX));
        cached.seek(SimTime(cached.run.now().0 / 2));
        cached
    }

    /// The result of applying `changes` to the default range.
    fn range_after(cached: &CachedRun, changes: &[RangeChange]) -> DiagramRange {
        let run_and_index = (cached.run.as_ref(), &cached.index);
        changes
            .iter()
            .fold(DiagramRange::default(), |range, change| {
                range.apply(
                    *change,
                    run_and_index,
                    range.view(run_and_index, 900.0, None, None),
                )
            })
    }

    #[test]
    fn zooming_on_a_linear_time_axis_keeps_the_pivot_in_place() {
        let cached = cached();
        let changes = [
            RangeChange::ToggleTimeScale,
            RangeChange::ShowWholeRun,
            RangeChange::Zoom {
                factor: 0.5,
                pivot: 0.4,
            },
        ];
        let whole_us = range_after(&cached, &changes[..2])
            .window
            .unwrap()
            .length_us();
        let zoomed = range_after(&cached, &changes).window.unwrap();
        assert!(zoomed.length_us().abs_diff(whole_us / 2) < 10);
        assert!((zoomed.from_us + zoomed.length_us() * 2 / 5).abs_diff(whole_us * 2 / 5) < 10);
    }

    #[test]
    fn range_follows_the_cursor_until_the_user_zooms_or_pans() {
        let cached = cached();
        let view =
            DiagramRange::default().view((cached.run.as_ref(), &cached.index), 900.0, None, None);
        assert!(view.window.contains(cached.run.now().0));
        let changes = [
            RangeChange::ZOOM_IN,
            RangeChange::PAN_LEFT,
            RangeChange::FollowCursor,
        ];
        let zoomed = range_after(&cached, &changes[..1]).window.unwrap();
        let panned = range_after(&cached, &changes[..2]).window.unwrap();
        assert!(panned.from_us < zoomed.from_us && panned.to_us < zoomed.to_us);
        assert_eq!(range_after(&cached, &changes), DiagramRange::default());
    }
}
