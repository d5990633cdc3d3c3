//! The open run: everything about it is in one value, and is replaced together.
//!
//! Timers, workers and event handlers outlive the run for which they were made. So whatever points into a run is
//! [`Tagged`] with its generation, and [`OpenRun::accept`] drops it if another run has opened since.

use std::ops::Deref;
use std::rc::Rc;
use std::sync::Arc;

use playback::simulation::Simulation;
use playground::Playground;
use replication::scenario::Scenario;

use super::Branch;

/// A run with the inputs that it was made from. Only its cursor and its caches ever change.
pub struct OpenRun {
    /// Tells it from the runs that were open before.
    pub generation: Generation,
    /// What is run.
    pub scenario: Arc<Scenario>,
    /// The seed, which may differ from the scenario's own.
    pub seed: u64,
    /// The playground's value, unless the run is a story.
    pub playground: Option<Rc<Playground>>,
    simulation: Simulation,
}

/// Counts the runs that one store has opened.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Generation(pub u32);

/// A value that is valid only in the run that has [tagged](OpenRun::tag) it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tagged<T> {
    generation: Generation,
    value: T,
}

impl OpenRun {
    /// A round that has come as a document gets its playground value from that.
    pub(super) fn new(generation: Generation, branch: &Branch, simulation: Simulation) -> Rc<Self> {
        let of_document = || Playground::of_document(&branch.scenario, branch.seed).map(Rc::new);
        Rc::new(OpenRun {
            generation,
            scenario: Arc::clone(&branch.scenario),
            seed: branch.seed,
            playground: branch.playground.clone().or_else(of_document),
            simulation,
        })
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
