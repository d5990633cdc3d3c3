//! An index of a run's trace, and the positions of everything on the last stage. They make the next picture cheap.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use replication::primitives::ids::OpId;
use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::scenario::{Scenario, StepTrigger};

use crate::layout::{Cast, Layout};
use crate::query::indexes::trace_index::TraceIndex;

/// A line of narration, with the number of records after which it is said. `usize::MAX` is the end.
pub(crate) type Line = (usize, String);

/// What is known of one run.
///
/// The page keeps an index for each run and calls [`update`](SceneIndex::update) after each `seek`. A fork gets a new
/// one. If an index is shown another run, it notices and starts again.
#[derive(Clone, Debug, Default)]
pub struct SceneIndex {
    pub(crate) trace: TraceIndex,
    /// What the writer's screen compares its wait with.
    pub earlier_wait: Option<EarlierWait>,
    /// The captions that the author of a figure has written for this run, each with its moment.
    pub captions: Vec<(SimTime, String)>,
    /// The positions on the last stage. The next stage uses them again.
    placed: RefCell<Option<Placed>>,
    /// The narration of a changed story, and how many records it has in common with the one before the change.
    retold: (Vec<Line>, usize),
    /// The lines of the steps and of the script, and the scenario that they were read from.
    step_lines: (Vec<(StepTrigger, String)>, Option<Arc<Scenario>>),
}

/// How long a write took in the run before a change.
#[derive(Clone, Debug)]
pub struct EarlierWait {
    /// The write, which has the same number in both runs.
    pub op: OpId,
    /// The name of that run, such as "Async".
    pub name: &'static str,
    /// The time until its client heard "done", in microseconds.
    pub us: u64,
}

/// A layout, and the size of its stage.
#[derive(Clone, Debug)]
struct Placed {
    size: (f64, f64),
    layout: Rc<Layout>,
}

impl SceneIndex {
    /// An empty index.
    pub fn new() -> Self {
        SceneIndex::default()
    }

    /// Takes in the records that are new since the last call.
    pub fn update(&mut self, run: &dyn Run) {
        self.trace.update(run);
        let scenario = run.scenario();
        if !(self.step_lines.1.as_ref()).is_some_and(|known| Arc::ptr_eq(known, scenario)) {
            let mut lines = Vec::new();
            for line in scenario.step_lines() {
                lines.push((line.cue, line.say.to_owned()));
            }
            self.step_lines = (lines, Some(Arc::clone(scenario)));
        }
    }

    /// The lines of the steps and of the script.
    pub(crate) fn step_lines(&self) -> &[(StepTrigger, String)] {
        &self.step_lines.0
    }

    /// How many records a changed story has in common with the one before, as far as both were known.
    pub(crate) fn in_common(&self) -> usize {
        self.retold.1
    }

    /// Sets the narration of a changed story.
    pub(crate) fn tell(&mut self, lines: Vec<Line>, in_common: usize) {
        self.retold = (lines, in_common);
    }

    /// The narration of a changed story.
    pub(crate) fn retold(&self) -> &[Line] {
        &self.retold.0
    }

    /// Offers the positions of another run's stage of this size. They are used if the same places take part.
    pub(crate) fn offer(&mut self, layout: &Rc<Layout>, size: (f64, f64)) {
        let layout = Rc::clone(layout);
        self.placed = RefCell::new(Some(Placed { size, layout }));
    }

    /// Takes over the positions of the run that this one replaces, so that no wire has to be routed again.
    pub fn inherit_layout(&mut self, replaced: &SceneIndex) {
        self.placed.clone_from(&replaced.placed);
    }

    /// The positions on a stage of this size.
    pub(crate) fn layout(&self, cast: Cast, size: (f64, f64)) -> Rc<Layout> {
        let mut last = self.placed.borrow_mut();
        if let Some(last) = &*last
            && (last.layout.cast, last.size) == (cast, size)
        {
            return Rc::clone(&last.layout);
        }
        let layout = Rc::new(Layout::of(cast, size.0, size.1));
        *last = Some(Placed {
            size,
            layout: Rc::clone(&layout),
        });
        layout
    }
}
