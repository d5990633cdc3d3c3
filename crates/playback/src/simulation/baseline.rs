//! The baseline: the playground's run from before a change of settings. It is not played, and has two uses.
//!
//! - After a click on a mode or a fix, the timeline draws it below the new run. [`Simulation::set_baseline`] sets that one.
//! - If a slider moves while a violation is shown, the caption says whether the violation is gone. For that, a simulation
//!   passes its own run on to its successor, without labels.
//!
//! The *playground* generates runs from a replication mode and sliders. An [`Episode`] is the part of such a run that is played.
//! The *cursor* is the playback position.

use std::cell::RefCell;
use std::rc::Rc;

use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::scenario::PlaygroundScene;
use scene::EarlierWait;

use super::Simulation;
use crate::cached_run::CachedRun;
use crate::episode::{Episode, FinishedOperation};
use crate::violations::violation_at_cursor;

/// The playground's run from before a change of settings.
#[derive(Clone)]
pub struct Baseline {
    /// The earlier run, with its cursor at the result to compare with.
    pub cached: Rc<RefCell<CachedRun>>,
    /// `None` unless the timeline shows both runs.
    pub labels: Option<RunLabels>,
}

/// The labels of two runs on the timeline.
#[derive(Clone, Copy)]
pub struct RunLabels {
    /// The label of the open run.
    pub current: &'static str,
    /// The label of its baseline.
    pub baseline: &'static str,
}

impl Simulation {
    /// The earlier playground run that this run is compared with.
    pub fn baseline(&self) -> Option<Baseline> {
        self.baseline.borrow().clone()
    }

    /// Replaces the baseline with a run and its [`labels`](Baseline::labels). `None`, or a run without an [`Episode`], clears it.
    pub fn set_baseline(&self, baseline: Option<(Box<dyn Run>, RunLabels)>) {
        self.baseline.take();
        let Some((run, labels)) = baseline else {
            return;
        };
        let mut earlier = CachedRun::new(run);
        earlier.seek(SimTime(u64::MAX));
        let Some(episode) = earlier.episode else {
            return;
        };
        // The writing client shows how long it waited in the baseline, beside its wait in this run.
        let acknowledged_write = FinishedOperation::find(earlier.run.as_ref(), episode.write)
            .filter(|write| write.is_acknowledged_write());
        self.cached_mut().index.earlier_wait = acknowledged_write.map(|write| EarlierWait {
            op: episode.write,
            name: labels.baseline,
            wait_us: write.latency_us(),
        });
        earlier.seek(episode.end);
        self.baseline.replace(Some(Baseline {
            cached: Rc::new(RefCell::new(earlier)),
            labels: Some(labels),
        }));
    }

    /// The baseline for the run `next`, which replaces this one: the last run that had a violation at the cursor, if comparable.
    pub(super) fn baseline_for_successor(&self, next: &dyn Run) -> Option<Baseline> {
        let cached = self.cached();
        let current = cached.run.as_ref();
        let is_comparable = PlaygroundScene::from_scenario(current.scenario()).is_some()
            && Episode::scene_of(next.scenario()).is_some()
            && current.seed() == next.seed();
        if !is_comparable {
            return None;
        }
        if violation_at_cursor(current).is_none() {
            // If an earlier move of the slider has removed a violation, the caption keeps comparing with the run that had it.
            return self.baseline().filter(|baseline| baseline.labels.is_none());
        }
        Some(Baseline {
            cached: Rc::clone(&self.first_run),
            labels: None,
        })
    }
}
