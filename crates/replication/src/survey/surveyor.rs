//! Runs a scenario under one seed after another, and adds up the results.
//!
//! A `World` is the simulated system, and a `Gauge` measures the events of one run. The `Survey` has the sums over all runs.

use std::fmt::Debug;
use std::ops::Range;
use std::sync::Arc;

use super::{Asked, Gauge, Survey};
use crate::engine::world::{InitialState, World};
use crate::protocol::Replica;
use crate::protocol::chain::Chain;
use crate::protocol::leaderless::Leaderless;
use crate::protocol::multi_leader::MultiLeader;
use crate::protocol::single_leader::SingleLeader;
use crate::scenario::{ProtocolKind, Scenario};
use crate::view::End;

/// Makes the runs of a [`Survey`].
#[derive(Debug)]
pub struct Surveyor {
    runner: Box<dyn Runner>,
    survey: Survey,
    /// A survey without runs, with which [`Surveyor::take`] starts over.
    empty: Survey,
}

impl Surveyor {
    /// A surveyor that has run nothing yet.
    pub fn new(scenario: &Arc<Scenario>, asked: Asked) -> Self {
        let survey = Survey::new(scenario, asked);
        let gauge = Gauge::new(scenario, &survey.asked);
        Surveyor {
            runner: match scenario.structure.kind {
                // Chain replication is a setting, and has no `ProtocolKind` of its own.
                _ if scenario.is_chain() => runner::<Chain>(scenario, gauge),
                ProtocolKind::SingleLeader => runner::<SingleLeader>(scenario, gauge),
                ProtocolKind::MultiLeader => runner::<MultiLeader>(scenario, gauge),
                ProtocolKind::Leaderless => runner::<Leaderless>(scenario, gauge),
            },
            empty: survey.clone(),
            survey,
        }
    }

    /// Runs the scenario to its end under each of these seeds. Skips seeds that the survey already has.
    pub fn add(&mut self, seeds: Range<u64>) {
        for seed in seeds {
            if !self.survey.seeds.contains(seed) {
                self.runner.run(seed, &mut self.survey);
            }
        }
    }

    /// The results of all runs so far.
    pub fn survey(&self) -> &Survey {
        &self.survey
    }

    /// Returns the results so far, and begins a new survey of the same scenario.
    pub fn take(&mut self) -> Survey {
        std::mem::replace(&mut self.survey, self.empty.clone())
    }
}

/// A [`ProtocolRunner`] whose protocol type is erased.
trait Runner: Debug {
    /// Makes a run and adds its results.
    fn run(&mut self, seed: u64, survey: &mut Survey);
}

/// A world and a gauge that are reused for all seeds.
#[derive(Debug)]
struct ProtocolRunner<R: Replica> {
    /// What the world is reset to before each run.
    fresh: InitialState,
    world: World<R>,
    gauge: Gauge,
}

fn runner<R: Replica + 'static>(scenario: &Arc<Scenario>, gauge: Gauge) -> Box<dyn Runner> {
    Box::new(ProtocolRunner::<R> {
        fresh: InitialState::new(scenario),
        world: World::for_many_seeds(Arc::clone(scenario)),
        gauge,
    })
}

impl<R: Replica> Runner for ProtocolRunner<R> {
    fn run(&mut self, seed: u64, survey: &mut Survey) {
        self.world.reset(&self.fresh, seed);
        self.gauge.begin();
        self.world.start_into(&mut self.gauge);
        while self.world.step_into(&mut self.gauge) {
            // If only operations are measured, the run can stop after the last one.
            if self.gauge.may_be_complete() && self.world.has_no_more_operations() {
                break;
            }
        }
        self.gauge.end(self.world.now());
        // A run that was stopped in that way counts as one in which nothing more can happen.
        let end = self.world.ended().unwrap_or(End::Quiet);
        survey.add(seed, end, &self.gauge);
    }
}
