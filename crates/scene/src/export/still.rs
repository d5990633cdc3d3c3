//! [`Still`]: a run that is paused at one moment, so that pictures of it can be exported.
//!
//! A *story* is a hand-written scenario with a narration. Most *feature* a promise (a consistency guarantee) that they break.

use std::sync::Arc;

use narration::edited_story::{ChangedBy, narrate_edit};
use narration::story_lines::last_line_at;
use narration::{Caption, caption};
use replication::primitives::time::SimTime;
use replication::promise::Violation;
use replication::run::{self, Run};
use replication::scenario::Scenario;
use run_index::{
    Moment, featured_promises, featured_violation, first_relevant_violations, first_violation_index,
};

use super::svg::svg;
use crate::diagram::{DiagramView, Window};
use crate::index::SceneIndex;
use crate::stage::messages::{Flight, flights, loss_marks};
use crate::stage::{Stage, stage};

/// The size of a slide. A larger picture is laid out for this size and then enlarged, so its fonts grow.
pub const SLIDE_SIZE: (u32, u32) = (960, 540);
/// [`Still::from_run`] simulates in steps of this length, until the run ends or has this many records.
const COPY_STEP_US: u64 = 1_000_000;
const COPY_RECORDS_MAX: usize = 20_000;

/// A run, paused at its cursor (the playback position), with what is needed to draw it.
pub struct Still {
    run: Box<dyn Run>,
    pub(super) index: SceneIndex,
    /// The index of the highlighted violation.
    focus: Option<usize>,
}

impl Still {
    /// Runs a story, and pauses it at `at`. With `None`, it pauses at the featured violation, or else at the end.
    pub fn new(scenario: Scenario, at: Option<SimTime>) -> Still {
        let seed = scenario.seed;
        let mut run = run::open(Arc::new(scenario), seed);
        run.seek(SimTime(u64::MAX));
        let focus = match at {
            Some(_) => None,
            None => featured_violation(run.as_ref()),
        };
        let violated_at = focus.map(|i| run.records()[run.violations()[i].at.index()].at);
        if let Some(at) = at.or(violated_at) {
            run.seek(at);
        }
        let mut index = SceneIndex::new();
        index.update(run.as_ref());
        Still { run, index, focus }
    }

    /// Simulates a copy of a run with its narration, and pauses it at the end. The page must stay responsive, so a long run is
    /// copied only in part.
    pub fn from_run(original: &dyn Run, original_index: &SceneIndex) -> Still {
        let mut run = run::open(Arc::clone(original.scenario()), original.seed());
        while run.ended().is_none() && run.records().len() < COPY_RECORDS_MAX {
            run.seek(run.now().after_us(COPY_STEP_US));
        }
        let mut index = SceneIndex::new();
        index.update(run.as_ref());
        index.copy_lines_from(original_index);
        let focus = None;
        Still { run, index, focus }
    }

    /// Rewrites the narration of a story that a link (URL) has changed, to say how it differs from the `original`.
    pub fn adapt_narration(&mut self, original: &Still) {
        let before = (original.run(), &*original.index);
        let results_of_other_seeds = None;
        narrate_edit(
            &mut self.index,
            self.run.as_ref(),
            before,
            ChangedBy::Link,
            results_of_other_seeds,
        );
    }

    /// Returns when this run breaks a promise that `story` features, or else when it first breaks one that is relevant to it.
    pub fn violation_time(&self, story: &Scenario) -> Option<SimTime> {
        let run = self.run();
        let featured =
            featured_promises(story).find_map(|promise| first_violation_index(run, promise));
        let featured = featured.map(|i| &run.violations()[i]);
        Some(self.time_of(featured.or_else(|| first_relevant_violations(run).next())?))
    }

    /// Returns the default moment for a picture: the featured violation, or else the last line of the narration, or else the end.
    ///
    /// If all replicas agree by then, the picture would not show how they got there. The moment is then earlier, when the last
    /// update is halfway to a replica that lacks it, but never before the end of the last request.
    ///
    /// The cursor must be at the end of the run, and is there again afterwards.
    pub fn key_moment(&mut self) -> SimTime {
        if let Some(i) = featured_violation(self.run()) {
            return self.time_of(&self.run.violations()[i]);
        }
        let end = self.run.now();
        let last_line = last_line_at(self.run(), &self.index).unwrap_or(end);
        self.run.seek(last_line);
        let earlier = Moment::new(self.run(), &self.index).times_before_agreement();
        let mut chosen = last_line;
        for at in std::iter::once(last_line).chain(earlier) {
            self.run.seek(at);
            if Moment::new(self.run(), &self.index).replicas_differ() {
                chosen = at;
                break;
            }
        }
        self.run.seek(end);
        chosen
    }

    /// Moves the cursor. If a promise breaks there for the first time, its violation is highlighted, as on the page.
    pub fn seek(&mut self, at: SimTime) {
        self.run.seek(at);
        self.index.update(self.run.as_ref());
        let run = self.run();
        let is_now = |violation: &Violation| self.time_of(violation) == at;
        let featured = featured_violation(run).filter(|i| is_now(&run.violations()[*i]));
        let current = first_relevant_violations(run).filter(|violation| is_now(violation));
        // Of several promises that break at once, the first in the order of `Promise` is highlighted.
        let promise = current.map(|violation| violation.promise).min();
        self.focus = featured.or_else(|| first_violation_index(run, promise?));
    }

    /// Returns the caption at the cursor.
    pub fn caption(&self) -> Caption {
        caption(self.run(), &self.index, self.violation())
    }

    pub(super) fn time_of(&self, violation: &Violation) -> SimTime {
        self.run.records()[violation.at.index()].at
    }

    /// Returns the run.
    pub fn run(&self) -> &dyn Run {
        self.run.as_ref()
    }

    /// Returns the run's index.
    pub fn index(&self) -> &SceneIndex {
        &self.index
    }

    /// Returns the highlighted violation.
    pub fn violation(&self) -> Option<&Violation> {
        self.run.violations().get(self.focus?)
    }

    /// Returns the view for an exported diagram of `span`, or else of the time around the cursor.
    pub fn diagram_view(&self, span: Option<Window>) -> DiagramView {
        let (run, index) = (self.run(), &self.index);
        match span {
            Some(span) => DiagramView::from_window(run, index, span, None),
            None => {
                let (width, _) = SLIDE_SIZE;
                let (selected_violation, previous_violation) = (None, None);
                DiagramView::at_cursor(
                    run,
                    index,
                    width.into(),
                    selected_violation,
                    previous_violation,
                )
            }
        }
    }

    /// Draws the stage at a size in pixels.
    pub fn stage(&self, width: f64, height: f64) -> Stage {
        stage(self.run(), &self.index, width, height, self.violation())
    }

    /// Returns the messages in flight on this stage.
    pub fn flights(&self, stage: &Stage) -> Vec<Flight> {
        flights(self.run(), &self.index, stage, self.violation())
    }

    /// Returns the stage with its messages, as SVG text.
    pub fn svg(&self, width: f64, height: f64) -> String {
        let (run, stage) = (self.run(), self.stage(width, height));
        let crosses = loss_marks(run, &self.index, &stage);
        svg(&stage, &self.flights(&stage), &crosses, run.now().0)
    }
}
