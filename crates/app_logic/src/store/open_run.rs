//! The open run: its inputs and its simulation in one value, so that they are always replaced together.
//!
//! Timers, workers and event handlers outlive the run for which they were made. So a value that refers to a run,
//! such as a violation's index, is [`Tagged`] with the run's generation. [`OpenRun::accept`] rejects it once another run is open.

use std::cell::RefCell;
use std::ops::Deref;
use std::rc::Rc;
use std::sync::Arc;

use playback::cached_run::SimulationProgress;
use playback::simulation::Simulation;
use playground::{Playground, Status};
use replication::primitives::time::SimTime;
use replication::scenario::Scenario;

use super::Branch;

/// A run with the inputs that it was made from. Only its cursor and its caches ever change.
pub struct OpenRun {
    /// Distinguishes this run from those that were open before.
    pub generation: Generation,
    /// The run's scenario.
    pub scenario: Arc<Scenario>,
    /// The seed, which may differ from the scenario's own.
    pub seed: u64,
    /// The playground's mode, sliders and faults. `None` if the scenario is hand-written.
    pub playground: Option<Rc<Playground>>,
    simulation: Simulation,
    /// Many components read the status in each render.
    status: RefCell<Option<(StatusInputs, Rc<Status>)>>,
}

/// What a run's status depends on: the cursor, and how much is known of the run.
#[derive(PartialEq)]
struct StatusInputs {
    cursor: SimTime,
    progress: SimulationProgress,
    is_preview: bool,
}

/// The serial number of an open run. It goes up whenever another run opens.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Generation(pub u32);

impl Generation {
    pub(super) fn next(self) -> Self {
        Generation(self.0.wrapping_add(1))
    }
}

/// A value that is valid only in the run that has [tagged](OpenRun::tag) it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tagged<T> {
    generation: Generation,
    value: T,
}

impl OpenRun {
    /// Opens the run of an entry of the undo tree. If the playground has generated its scenario but the entry has no `Playground`,
    /// as after saving, that is reconstructed from the scenario.
    pub(super) fn new(generation: Generation, branch: &Branch, simulation: Simulation) -> Rc<Self> {
        let reconstruct = || Playground::from_document(&branch.scenario, branch.seed).map(Rc::new);
        Rc::new(OpenRun {
            generation,
            scenario: Arc::clone(&branch.scenario),
            seed: branch.seed,
            playground: branch.playground.clone().or_else(reconstruct),
            simulation,
            status: RefCell::default(),
        })
    }

    /// The faults and roles in force at the cursor, if the playground has generated the run.
    pub(super) fn status(&self) -> Option<Rc<Status>> {
        let (playground, cached) = (self.playground.as_ref()?, self.cached());
        let inputs = StatusInputs {
            cursor: cached.run.now(),
            progress: cached.progress(),
            is_preview: cached.is_preview(),
        };
        let mut last = self.status.borrow_mut();
        last.take_if(|(last_inputs, _)| *last_inputs != inputs);
        let (_, status) = last.get_or_insert_with(|| {
            let status = Status::at_cursor(playground, cached.run.as_ref(), &cached.index);
            (inputs, status.into())
        });
        Some(Rc::clone(status))
    }

    /// Ties a value to this run.
    pub fn tag<T>(&self, value: T) -> Tagged<T> {
        Tagged {
            generation: self.generation,
            value,
        }
    }

    /// The value, unless it belongs to another run.
    pub fn accept<'a, T>(&self, tagged: &'a Tagged<T>) -> Option<&'a T> {
        (tagged.generation == self.generation).then_some(&tagged.value)
    }
}

impl Deref for OpenRun {
    type Target = Simulation;

    fn deref(&self) -> &Simulation {
        &self.simulation
    }
}
