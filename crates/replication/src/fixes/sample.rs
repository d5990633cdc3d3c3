//! The results of a scenario under many seeds: how each promise stands under each seed, and what all runs
//! cost together.

use std::ops::Range;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::answers::{Service, is_cut_short, serves};
use super::causes::Causes;
use super::cost::CostMeter;
use super::trial::Price;
use crate::measure::{Meter, Metered};
use crate::primitives::time::SimTime;
use crate::promise::{Promise, PromiseId, State};
use crate::run::{self, Run};
use crate::scenario::Scenario;

/// The size of a task, in events, roughly. A search can stop between two tasks.
const TASK_EVENTS: u64 = 200_000;
/// Every timing gets this many seeds before any gets more. A change that cures nothing usually fails under them.
pub(super) const FIRST_SEEDS: u64 = 8;

/// The results of a scenario under the first seeds, from 0 on. It needs only a few bytes for each seed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sample {
    /// By seed: which promises were tested, and which were broken, as bits.
    seeds: Vec<(u32, u32)>,
    /// For each promise that a seed breaks: the seed, the number of the promise, and the causes.
    causes: Vec<(u32, u8, Causes)>,
    /// What works at the end of one of the first runs.
    service: Service,
    /// Whether the time of some run was up before a client had taken all its steps.
    is_cut_short: bool,
    /// For writes and for reads: whether some run [served](serves) them. Noted only if the scenario has a goal.
    served: [bool; 2],
    /// The seeds with stale reads, and the number of stale reads. Counted only if the scenario's goal is
    /// about them.
    stale: Vec<(u32, u32)>,
    /// The number of records.
    events: u64,
    cost: CostMeter,
}

/// Runs a scenario to its end under each of the seeds.
pub fn sample(scenario: &Arc<Scenario>, seeds: Range<u64>) -> Sample {
    let mut sample = Sample::default();
    for seed in seeds {
        let mut run = run::open(Arc::clone(scenario), seed);
        run.seek(SimTime(u64::MAX));
        sample.add(run.as_ref());
    }
    sample
}

impl Sample {
    /// Adds the run of the next seed. It must have been run to its end.
    pub fn add(&mut self, run: &dyn Run) {
        let (mut tested, mut broken) = (0, 0);
        for promise in PromiseId::all() {
            let verdict = run.verdict_of(promise);
            let is_broken = verdict.state == State::Broken;
            let is_tested = verdict.state != State::Unknown && verdict.checked > 0;
            tested |= u32::from(is_broken || is_tested) << promise.number();
            broken |= u32::from(is_broken) << promise.number();
            if is_broken {
                self.causes.push((
                    self.seeds.len() as u32,
                    promise.number() as u8,
                    Causes::in_run(run, promise),
                ));
            }
        }
        let goal = run.scenario().goal.as_ref();
        if goal.is_some_and(|goal| goal.stale_reads.is_some()) {
            let mut stale = 0;
            Meter::default().take(run.records(), |_, metered| {
                stale += u32::from(metered == Metered::Saw { stale: true });
            });
            if stale > 0 {
                self.stale.push((self.seeds.len() as u32, stale));
            }
        }
        if goal.is_some() {
            self.note_served(serves(run.records()));
        }
        self.seeds.push((tested, broken));
        self.is_cut_short |= is_cut_short(run);
        self.events += run.records().len() as u64;

        self.cost.add(run.records(), run.scenario());
        if run.seed() < FIRST_SEEDS {
            self.service = self.service.or(Service::at_end(run));
        }
    }

    fn note_served(&mut self, [writes, reads]: [bool; 2]) {
        self.served = [self.served[0] || writes, self.served[1] || reads];
    }

    /// Adds the results of the seeds that follow.
    pub fn append(&mut self, following: Sample) {
        let before = self.seeds.len() as u32;
        let stale = following.stale.into_iter();
        self.stale
            .extend(stale.map(|(seed, reads)| (before + seed, reads)));
        self.seeds.extend(following.seeds);
        let causes = following.causes.into_iter();
        self.causes
            .extend(causes.map(|(seed, promise, causes)| (before + seed, promise, causes)));
        self.service = self.service.or(following.service);
        self.is_cut_short |= following.is_cut_short;
        self.note_served(following.served);
        self.events += following.events;
        self.cost.append(following.cost);
    }

    /// How many seeds there were.
    pub fn len(&self) -> usize {
        self.seeds.len()
    }

    /// Whether there were no seeds.
    pub fn is_empty(&self) -> bool {
        self.seeds.is_empty()
    }

    /// How many events all runs had together.
    pub fn events(&self) -> u64 {
        self.events
    }

    /// For each seed, whether a promise was tested there, and whether it was broken.
    pub fn standings(&self, promise: Promise) -> impl Iterator<Item = (bool, bool)> {
        self.standings_of(promise.into())
    }

    /// The same for any promise.
    pub fn standings_of(&self, promise: PromiseId) -> impl Iterator<Item = (bool, bool)> {
        const { assert!(PromiseId::COUNT <= u32::BITS as usize) };
        let has = move |set: u32| set >> promise.number() & 1 == 1;
        let seeds = self.seeds.iter();
        seeds.map(move |(tested, broken)| (has(*tested), has(*broken)))
    }

    /// Under how many seeds a promise was broken.
    pub fn broken(&self, promise: Promise) -> usize {
        self.broken_of(promise.into())
    }

    /// The same for any promise.
    pub fn broken_of(&self, promise: PromiseId) -> usize {
        let standings = self.standings_of(promise);
        standings.filter(|(_, broken)| *broken).count()
    }

    /// The number of stale reads, and the first seed with one. Counted only if the scenario's goal is about
    /// them.
    pub fn stale_reads(&self) -> (u32, Option<u64>) {
        let reads = self.stale.iter().map(|(_, reads)| reads).sum();
        (reads, self.stale.first().map(|(seed, _)| u64::from(*seed)))
    }

    /// The seeds that break a promise, each with the causes.
    pub(super) fn violations(&self, promise: PromiseId) -> impl Iterator<Item = (u64, Causes)> {
        let all = self
            .causes
            .iter()
            .filter(move |it| usize::from(it.1) == promise.number());
        all.map(|(seed, _, causes)| (u64::from(*seed), *causes))
    }

    /// The causes that break a promise under any seed.
    pub(super) fn causes(&self, promise: PromiseId) -> Causes {
        self.violations(promise)
            .fold(Causes::NONE, |all, (_, causes)| all.and(causes))
    }

    pub(super) fn service(&self) -> Service {
        self.service
    }

    /// Whether the time of some run was up before a client had taken all its steps.
    pub(super) fn is_cut_short(&self) -> bool {
        self.is_cut_short
    }

    /// For writes and for reads: whether some run [served](serves) them.
    pub(super) fn served(&self) -> [bool; 2] {
        self.served
    }

    /// How many seeds the next task should have, going by the runs so far.
    pub(super) fn next_seeds(&self) -> u64 {
        let tried = self.len() as u64;
        (TASK_EVENTS * tried / self.events.max(1)).clamp(1, (3 * tried).max(1))
    }

    /// How many seeds the next task should have, if all runs together may have this many events.
    pub(super) fn seeds_within(&self, events: u64) -> u64 {
        let left = events.saturating_sub(self.events).min(TASK_EVENTS);
        left * self.len() as u64 / self.events.max(1)
    }

    /// What all runs cost together.
    pub(super) fn price(&self, scenario: &Scenario) -> Price {
        self.cost.price(scenario)
    }
}
