//! Which part of the run the diagram shows: the one that the visitor has zoomed and dragged to, or the one around the
//! cursor.

use replication::run::Run;
use scene::SceneIndex;
use scene::diagram::{Axis, Window, around_cursor, busy, run_us};

/// How far a step to the side goes, as a share of the width.
const SIDEWAYS: f64 = 0.25;

/// The part of a run that the visitor wants to see.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Stretch {
    /// Where it begins; `None` if it follows the cursor.
    from_us: Option<u64>,
    /// How long it is; `None` for a length in which not too much happens.
    length_us: Option<u64>,
    /// Whether quiet stretches are folded.
    pub is_folded: bool,
}

/// A change of the stretch that is shown.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum RangeChange {
    /// Makes the stretch this many times as long, and keeps the moment at a share of the width where it is. Without a
    /// share, a stretch that follows the cursor still follows it, and any other one keeps its middle.
    Zoom(f64, Option<f64>),
    /// Moves to the right, by this many widths.
    Pan(f64),
    /// Puts a moment at a share of the width.
    Hold(u64, f64),
    /// Shows the whole run.
    Whole,
    /// Follows the cursor.
    Follow,
    /// Unfolds quiet stretches, or folds them again.
    Fold,
}

impl RangeChange {
    /// Half as long.
    pub const CLOSER: RangeChange = RangeChange::Zoom(0.5, None);
    /// Twice as long.
    pub const FURTHER: RangeChange = RangeChange::Zoom(2.0, None);
    /// A step to the left.
    pub const EARLIER: RangeChange = RangeChange::Pan(-SIDEWAYS);
    /// A step to the right.
    pub const LATER: RangeChange = RangeChange::Pan(SIDEWAYS);
}

/// The run that is shown.
pub struct ShownRun<'a> {
    /// The run, at its cursor.
    pub run: &'a dyn Run,
    /// The index of its trace.
    pub index: &'a SceneIndex,
    /// Whether time runs.
    pub playing: bool,
}

impl Default for Stretch {
    fn default() -> Self {
        Stretch {
            from_us: None,
            length_us: None,
            is_folded: true,
        }
    }
}

impl Stretch {
    /// The whole run, however long it becomes.
    pub const WHOLE: Stretch = Stretch {
        from_us: Some(0),
        length_us: Some(u64::MAX),
        is_folded: true,
    };

    /// Whether it follows the cursor.
    pub fn follows(self) -> bool {
        self.from_us.is_none()
    }

    /// Its start and end. A stretch that follows the cursor stays where it was `before` as long as the cursor is in it.
    /// It also shows some of what happened before the cursor.
    pub fn window(self, shown: &ShownRun<'_>, before: Option<Window>) -> Window {
        let (now_us, run_us) = (shown.run.now().0, run_us(shown.run));
        let window = match (self.from_us, self.length_us) {
            (Some(from_us), Some(length_us)) => {
                return Window::of_length(from_us, length_us, run_us);
            }
            (_, Some(length_us)) => Window::following(now_us, length_us, run_us),
            _ => around_cursor(shown.run, shown.index),
        };
        let stays = |before: &Window| {
            let led_there = before.from_us + before.length_us() / 8;
            before.length_us() == window.length_us()
                && before.holds(now_us)
                && (before.from_us == 0 || now_us >= led_there)
                && before.to_us <= run_us
        };
        before.filter(stays).unwrap_or(window)
    }

    /// Where moments are in the diagram.
    pub fn axis(self, shown: &ShownRun<'_>, window: Window) -> Axis {
        let run = shown.run;
        let known_us = run.records().last().map_or(0, |record| record.at.0);
        // While time runs, nothing is folded that is not fully known yet. Otherwise lines would jump.
        let settled = !shown.playing || run.ended().is_some() || known_us >= window.to_us;
        match self.is_folded && settled {
            true => Axis::folded(window, &busy(run, shown.index, window)),
            false => Axis::even(window),
        }
    }

    /// The stretch after a step. `seen` says where moments are now.
    #[must_use]
    pub fn after(self, step: RangeChange, shown: &ShownRun<'_>, seen: &Axis) -> Self {
        let length_us = seen.window().length_us();
        let all_us = run_us(shown.run);
        match step {
            RangeChange::Zoom(by, share) => {
                let most_us = all_us.max(Window::LENGTH_US_MIN);
                let length_us = (length_us as f64 * by) as u64;
                let length_us = length_us.clamp(Window::LENGTH_US_MIN, most_us);
                if share.is_none() && self.follows() {
                    return Stretch {
                        length_us: Some(length_us),
                        ..self
                    };
                }
                let share = share.unwrap_or(0.5);
                self.held(shown, (seen.us(share), share), length_us)
            }
            RangeChange::Pan(by) if by > 0.0 => self.held(shown, (seen.us(by), 0.0), length_us),
            RangeChange::Pan(by) => self.held(shown, (seen.us(1.0 + by), 1.0), length_us),
            RangeChange::Hold(moment_us, share) => self.held(shown, (moment_us, share), length_us),
            RangeChange::Whole => Stretch {
                from_us: Some(0),
                length_us: Some(all_us),
                ..self
            },
            RangeChange::Follow => Stretch {
                is_folded: self.is_folded,
                ..Stretch::default()
            },
            RangeChange::Fold => Stretch {
                is_folded: !self.is_folded,
                ..self
            },
        }
    }

    /// A stretch of this length that has a moment at a share of the width.
    fn held(self, shown: &ShownRun<'_>, hold: (u64, f64), length_us: u64) -> Self {
        let axis = |window| self.axis(shown, window);
        let window = Window::keeping(hold, length_us, run_us(shown.run), axis);
        Stretch {
            from_us: Some(window.from_us),
            length_us: Some(window.length_us()),
            ..self
        }
    }
}

#[cfg(test)]
mod tests {
    use replication::primitives::time::SimTime;
    use replication::run;

    use super::*;
    use crate::playback::cached_run::CachedRun;
    use crate::tests::shipped;

    /// The opening story, known to its end, with the cursor in its middle.
    fn cached() -> CachedRun {
        let scenario = shipped::one("double-transfer");
        let mut cached = CachedRun::of(run::open(scenario.clone(), scenario.seed));
        cached.seek(SimTime(u64::MAX));
        cached.seek(SimTime(cached.run.now().0 / 2));
        cached
    }

    fn shown(cached: &CachedRun) -> ShownRun<'_> {
        ShownRun {
            run: cached.run.as_ref(),
            index: &cached.index,
            playing: false,
        }
    }

    #[test]
    fn zooming_keeps_a_moment_where_it_is() {
        let cached = cached();
        let shown = shown(&cached);
        let whole = Stretch::default().after(
            RangeChange::Whole,
            &shown,
            &Axis::even(Window::of_length(0, 1, 1)),
        );
        let whole = whole.after(
            RangeChange::Fold,
            &shown,
            &Axis::even(Window::of_length(0, 1, 1)),
        );
        let seen = whole.axis(&shown, whole.window(&shown, None));
        assert_eq!(seen.window().length_us(), run_us(shown.run));
        let closer = whole.after(RangeChange::Zoom(0.5, Some(0.4)), &shown, &seen);
        let closer = closer.axis(&shown, closer.window(&shown, None));
        assert_eq!(closer.window().length_us(), run_us(shown.run) / 2);
        assert!(closer.us(0.4).abs_diff(seen.us(0.4)) < 10);
    }

    #[test]
    fn a_stretch_follows_the_cursor_until_one_moves_it() {
        let cached = cached();
        let shown = shown(&cached);
        let stretch = Stretch::default();
        let window = stretch.window(&shown, None);
        assert!(window.holds(shown.run.now().0));
        let seen = stretch.axis(&shown, window);
        assert!(stretch.after(RangeChange::CLOSER, &shown, &seen).follows());
        let moved = stretch.after(RangeChange::EARLIER, &shown, &seen);
        assert!(!moved.follows());
        assert!(moved.after(RangeChange::Follow, &shown, &seen).follows());
    }
}
