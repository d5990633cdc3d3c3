//! A story at its key moment, as one picture.

use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::promise::AnyViolation;
use replication::run::{self, Run};
use replication::scenario::Scenario;

use super::svg::svg;
use crate::messages::{Flight, flights, marks};
use crate::query::beats::own_violation;
use crate::query::index::SceneIndex;
use crate::stage::{Stage, stage};

/// A run that has stopped at one moment.
pub struct Still {
    run: Box<dyn Run>,
    index: SceneIndex,
    /// The number of the violation that is highlighted.
    focus: Option<usize>,
}

impl Still {
    /// A story at the moment `at`. Without one, it stops where its own promise breaks, or else at its end.
    pub fn of(scenario: Scenario, at: Option<SimTime>) -> Still {
        let seed = scenario.seed;
        let mut run = run::open(Arc::new(scenario), seed);
        run.seek(SimTime(u64::MAX));
        let focus = own_violation(run.as_ref()).filter(|_| at.is_none());
        let broken = focus.map(|number| run.records()[run.all_violations()[number].at.index()].at);
        if let Some(at) = at.or(broken) {
            run.seek(at);
        }
        let mut index = SceneIndex::new();
        index.update(run.as_ref());
        Still { run, index, focus }
    }

    /// The run, with its cursor at the moment.
    pub fn run(&self) -> &dyn Run {
        self.run.as_ref()
    }

    /// The violation that is highlighted.
    pub fn violation(&self) -> Option<&AnyViolation> {
        self.run.all_violations().get(self.focus?)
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
