//! The second run of a side-by-side comparison: where it diverges from the first, and how its time maps to the cursor.
//!
//! The cursor (the playback position) is in the first run's time. An [`Alignment`] maps it to the second run's time, so that the
//! same client operation plays in both at once.

use narration::Divergence;
use replication::primitives::time::SimTime;
use replication::run::Run;
use scene::SceneIndex;
use scene::timeline::{Alignment, Pacing};

use super::Simulation;
use crate::cached_run::SimulationProgress;
use crate::clock::Pace;

/// Whether and where the two runs diverge, valid until either run is simulated further.
pub(super) struct CachedDivergence {
    first_progress: SimulationProgress,
    second_progress: SimulationProgress,
    /// Whether the runs are equal so far, or else when they diverge.
    result: Divergence,
}

impl Simulation {
    /// Makes the first run of `other` the second run here; `None` removes the second run. Call [`seek`](Self::seek)
    /// afterwards, to bring the second run to the cursor.
    pub fn set_second_run(&self, other: Option<&Simulation>) {
        let second_run = other.map(|other| other.first_run.clone());
        self.second_run.replace(second_run);
        self.reset_comparison();
    }

    /// Whether there is a second run.
    pub fn has_second_run(&self) -> bool {
        self.second_run.borrow().is_some()
    }

    /// Calls `f` with the second run and its index, if there is a second run.
    pub fn with_second_run<T>(&self, f: impl FnOnce(&dyn Run, &SceneIndex) -> T) -> Option<T> {
        let second_run = self.second_run.borrow();
        let cached = second_run.as_ref()?.borrow();
        Some(f(cached.run.as_ref(), &cached.index))
    }

    /// Drops what was derived from the two runs, and hides the baseline (the run before a change of settings), which the
    /// timeline shows only while it has labels.
    pub(super) fn reset_comparison(&self) {
        if let Some(baseline) = &mut *self.baseline.borrow_mut() {
            baseline.labels = None;
        }
        self.divergence.take();
        self.pacing.take();
        self.alignment.take();
    }

    /// Aligns the two runs by their client operations, once both are fully simulated. Returns whether this call aligned
    /// them, in which case the caller must [`seek`](Self::seek) again.
    pub fn align(&self) -> bool {
        if self.alignment.borrow().is_some() || !self.is_fully_simulated() {
            return false;
        }
        let divergence = self.divergence_time();
        let alignment = self.with_run(|first, _| {
            self.with_second_run(|second, _| Alignment::new(first, second, divergence))
        });
        let Some(alignment) = alignment else {
            return false;
        };
        self.pacing.replace(Pacing::aligned(alignment.clone()));
        self.alignment.replace(Some(alignment));
        // New markers make the timeline render again.
        self.cached_mut().invalidate_markers();
        true
    }

    /// Converts a cursor time to the second run's time.
    pub fn to_second_run_time(&self, cursor: SimTime) -> SimTime {
        match &*self.alignment.borrow() {
            Some(alignment) => alignment.second_time(cursor),
            None => cursor,
        }
    }

    /// The earliest cursor time at which the second run has reached `second_run_time`.
    pub(crate) fn to_cursor_time(&self, second_run_time: SimTime) -> SimTime {
        match &*self.alignment.borrow() {
            Some(alignment) => alignment.cursor_at(second_run_time),
            None => second_run_time,
        }
    }

    /// Converts the cursor's `pace` to the pace of the second run's time.
    pub fn second_run_pace(&self, pace: Pace) -> Pace {
        let now = self.now();
        let until = self.to_second_run_time(pace.until);
        let second_run_us = until.0.saturating_sub(self.to_second_run_time(now).0);
        let cursor_us = pace.until.0.saturating_sub(now.0).max(1);
        Pace {
            us_per_ms: pace.us_per_ms * second_run_us as f64 / cursor_us as f64,
            until,
            ..pace
        }
    }

    /// Whether and where the second run diverges from the first; `None` without a second run.
    pub fn divergence(&self) -> Option<Divergence> {
        let second_run = self.second_run.borrow();
        let second = second_run.as_ref()?.borrow();
        let first = self.cached();
        let mut cache = self.divergence.borrow_mut();
        if let Some(cached) = &*cache
            && cached.first_progress == first.progress()
            && cached.second_progress == second.progress()
        {
            return Some(cached.result.clone());
        }
        let result = narration::find_divergence(
            (first.run.as_ref(), &first.index),
            (second.run.as_ref(), &second.index),
        );
        *cache = Some(CachedDivergence {
            first_progress: first.progress(),
            second_progress: second.progress(),
            result: result.clone(),
        });
        Some(result)
    }

    /// The time at which the second run diverges from the first, if it does.
    pub fn divergence_time(&self) -> Option<SimTime> {
        match self.divergence()? {
            Divergence::Diverged { at_us, .. } => Some(SimTime(at_us)),
            _ => None,
        }
    }
}
