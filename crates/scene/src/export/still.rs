//! A run that stands at a moment, to have its picture taken.

use std::sync::Arc;

use narration::retold::{ChangedBy, retell};
use narration::story_lines::last_line_at;
use narration::{Caption, caption};
use replication::primitives::time::SimTime;
use replication::promise::Violation;
use replication::run::{self, Run};
use replication::scenario::Scenario;
use run_index::{
    Moment, featured_promises, featured_violation, first_relevant_violations, first_violation_index,
};

use super::frames::SLIDE;
use super::svg::svg;
use crate::diagram::{DiagramView, Window};
use crate::index::SceneIndex;
use crate::stage::messages::{Flight, flights, marks};
use crate::stage::{Stage, stage};

/// A run that has stopped at one moment.
pub struct Still {
    run: Box<dyn Run>,
    pub(super) index: SceneIndex,
    /// The number of the violation that is highlighted.
    focus: Option<usize>,
}

/// [`Still::again`] makes a run in pieces of this length, in microseconds, until it has this many records.
const AGAIN: (u64, usize) = (1_000_000, 20_000);

impl Still {
    /// A story at the moment `at`. Without one, it stops where its own promise breaks, or else at its end.
    pub fn of(scenario: Scenario, at: Option<SimTime>) -> Still {
        let seed = scenario.seed;
        let mut run = run::open(Arc::new(scenario), seed);
        run.seek(SimTime(u64::MAX));
        let focus = featured_violation(run.as_ref()).filter(|_| at.is_none());
        let broken = focus.map(|number| run.records()[run.violations()[number].at.index()].at);
        if let Some(at) = at.or(broken) {
            run.seek(at);
        }
        let mut index = SceneIndex::new();
        index.update(run.as_ref());
        Still { run, index, focus }
    }

    /// Another copy of a run, with its narration and its cursor at the end. A page must not stand still, so a long run is
    /// made only in part.
    pub fn again(shown: &dyn Run, its: &SceneIndex) -> Still {
        let mut run = run::open(Arc::clone(shown.scenario()), shown.seed());
        while run.ended().is_none() && run.records().len() < AGAIN.1 {
            run.seek(run.now().after_us(AGAIN.0));
        }
        let mut index = SceneIndex::new();
        index.update(run.as_ref());
        index.copy_lines_from(its);
        let focus = None;
        Still { run, index, focus }
    }

    /// Gives a changed story a narration that says how it differs from the story itself.
    pub fn tell_like(&mut self, story: &Still) {
        let before = (story.run(), &*story.index);
        retell(
            &mut self.index,
            self.run.as_ref(),
            before,
            ChangedBy::Link,
            None,
        );
    }

    /// Where the promise breaks that `story` is told for, or else the first promise that this run is about.
    pub fn broken_at(&self, story: &Scenario) -> Option<SimTime> {
        let run = self.run();
        let own = featured_promises(story).find_map(|promise| first_violation_index(run, promise));
        let own = own.map(|number| &run.violations()[number]);
        Some(self.moment_of(own.or_else(|| first_relevant_violations(run).next())?))
    }

    /// The moment to show, unless an author has chosen one: the story's own violation, or else its last line or its end.
    /// If all copies agree by then, the picture would not show how they got there. So it is the last update that a copy
    /// still lacks, halfway to that copy, but never before the end of the last request.
    ///
    /// Ask while the cursor is at the end. It stays there.
    pub fn key_moment(&mut self) -> SimTime {
        if let Some(number) = featured_violation(self.run()) {
            return self.moment_of(&self.run.violations()[number]);
        }
        let end = self.run.now();
        let last = last_line_at(self.run(), &self.index).unwrap_or(end);
        self.run.seek(last);
        let earlier = Moment::new(self.run(), &self.index).moments_before_agreement();
        let differing = std::iter::once(last).chain(earlier).find(|at| {
            self.run.seek(*at);
            Moment::new(self.run(), &self.index).copies_differ()
        });
        self.run.seek(end);
        differing.unwrap_or(last)
    }

    /// Goes to another moment. If a promise breaks there for the first time, it is highlighted, as on the page.
    pub fn seek(&mut self, at: SimTime) {
        self.run.seek(at);
        self.index.update(self.run.as_ref());
        let run = self.run();
        let is_here = |violation: &Violation| self.moment_of(violation) == at;
        let own = featured_violation(run).filter(|number| is_here(&run.violations()[*number]));
        let here = first_relevant_violations(run).filter(|violation| is_here(violation));
        let most_telling = here.map(|violation| violation.promise).min();
        self.focus = own.or_else(|| first_violation_index(run, most_telling?));
    }

    /// The caption of its stage.
    pub fn caption(&self) -> Caption {
        caption(self.run(), &self.index, self.violation())
    }

    fn moment_of(&self, violation: &Violation) -> SimTime {
        self.run.records()[violation.at.index()].at
    }

    /// The run, with its cursor at the moment.
    pub fn run(&self) -> &dyn Run {
        self.run.as_ref()
    }

    /// The index of that run.
    pub fn index(&self) -> &SceneIndex {
        &self.index
    }

    /// The violation that is highlighted.
    pub fn violation(&self) -> Option<&Violation> {
        self.run.violations().get(self.focus?)
    }

    /// What a saved diagram shows of a span, or else of the time around the cursor.
    pub fn diagram_view(&self, span: Option<Window>) -> DiagramView {
        let (run, index) = (self.run(), &self.index);
        match span {
            Some(span) => DiagramView::of(run, index, span, None),
            None => DiagramView::at_cursor(run, index, SLIDE.0.into(), None, None),
        }
    }

    /// The stage, for a size in pixels.
    pub fn stage(&self, width: f64, height: f64) -> Stage {
        stage(self.run(), &self.index, width, height, self.violation())
    }

    /// The messages that are on their way on this stage.
    pub fn flights(&self, stage: &Stage) -> Vec<Flight> {
        flights(self.run(), &self.index, stage, self.violation())
    }

    /// The stage with its messages, as SVG text.
    pub fn svg(&self, width: f64, height: f64) -> String {
        let (run, stage) = (self.run(), self.stage(width, height));
        let flights = self.flights(&stage);
        svg(
            &stage,
            &flights,
            &marks(run, &self.index, &stage),
            run.now().0,
        )
    }
}
