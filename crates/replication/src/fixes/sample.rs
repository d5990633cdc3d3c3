//! The results of a scenario under many seeds: which promises each seed tests and breaks, and what all runs
//! cost together.
//! A *promise* is a consistency guarantee. A run *tests* it if something in the run could have broken it. `Causes` is a set of root
//! causes of violations, such as lag or a failover. An *event* is one record of a run's trace.

use std::ops::Range;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::availability::Availability;
use super::cost::{CostMeter, Price};
use super::run_to_end;
use crate::measure::{Meter, MeterEvent};
use crate::primitives::ids::ClientId;
use crate::promise::{Causes, Promise, State};
use crate::run::{self, End, Run};
use crate::scenario::{ClientWorkload, Scenario};

/// Runs are made in batches (tasks) of about this many events. A search for fixes can stop between two tasks.
const TASK_EVENTS: u64 = 200_000;
/// Each variation of a scenario gets this many seeds before any gets more. A useless fix usually fails under them.
pub(super) const FIRST_SEEDS: u64 = 8;

/// What a change has to prevent: the violations of a promise or, with `None`, stale reads.
pub(super) type Harm = Option<Promise>;

/// The results of a scenario under the first seeds, from 0 on. It needs only a few bytes for each seed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sample {
    /// By seed: two bit sets of promises, those that were tested and those that were broken.
    seeds: Vec<(u32, u32)>,
    /// For each promise that a seed breaks: the seed, the number of the promise, and the causes.
    causes: Vec<(u32, u8, Causes)>,
    /// Under which faults requests succeed, in the runs of the `FIRST_SEEDS`.
    pub(super) availability: Availability,
    /// Whether some run reached its time limit before a client had finished its list of operations.
    pub(super) is_cut_short: bool,
    /// Each seed with stale reads, and their number. Counted only if the scenario is an exercise whose goal limits them.
    stale: Vec<(u32, u32)>,
    /// The number of records.
    events: u64,
    cost: CostMeter,
}

/// Runs a scenario to its end under each of the seeds.
pub fn sample(scenario: &Arc<Scenario>, seeds: Range<u64>) -> Sample {
    let mut sample = Sample::default();
    for seed in seeds {
        sample.add(run_to_end(scenario, seed).as_ref());
    }
    sample
}

/// A faster [`sample`] for a [`FixSearch`](super::FixSearch) that is about no other promises than these. It leaves out the causes
/// that such a search does not ask for.
#[doc(hidden)]
pub fn sample_for(promises: &[Promise], scenario: &Arc<Scenario>, seeds: Range<u64>) -> Sample {
    // A lost write is among the root causes of other violations.
    let explained = promises.iter().copied().chain([Promise::NoAckedWriteLost]);
    let mut sample = Sample::default();
    run::each_to_end(scenario, seeds, explained.collect(), &mut |run| {
        sample.add(run)
    });
    sample
}

impl Sample {
    pub(super) fn of_run(run: &dyn Run) -> Sample {
        let mut sample = Sample::default();
        sample.add(run);
        sample
    }

    /// Adds the run of the next seed. It must have been run to its end.
    pub fn add(&mut self, run: &dyn Run) {
        let (seed, mut tested, mut broken) = (self.seeds.len() as u32, 0, 0);
        for promise in Promise::all() {
            let verdict = run.verdict(promise);
            let is_broken = verdict.state == State::Broken;
            let is_tested = verdict.state != State::Unknown && verdict.checked > 0;
            tested |= u32::from(is_broken || is_tested) << promise.number();
            broken |= u32::from(is_broken) << promise.number();
            if is_broken {
                let violations = run.violations().iter();
                let violations = violations.filter(|violation| violation.promise == promise);
                let causes =
                    violations.fold(Causes::NONE, |all, violation| all.union(violation.causes));
                self.causes.push((seed, promise.number() as u8, causes));
            }
        }
        let goal = run.scenario().goal.as_ref();
        if goal.is_some_and(|goal| goal.stale_reads.is_some()) {
            let mut stale = 0;
            Meter::default().observe(run.records(), |_, metered| {
                stale += u32::from(metered == MeterEvent::Saw { stale: true });
            });
            if stale > 0 {
                self.stale.push((seed, stale));
            }
        }
        self.seeds.push((tested, broken));
        let clients = &run.scenario().clients;
        let has_steps = |id: &ClientId| {
            matches!(
                clients[usize::from(id.0)].workload,
                ClientWorkload::Steps(_)
            )
        };
        self.is_cut_short |= matches!(run.ended(), Some((End::Time, _)))
            && run.unfinished_clients().iter().any(has_steps);
        self.events += run.records().len() as u64;

        self.cost.add(run.records(), run.scenario());
        if run.seed() < FIRST_SEEDS {
            self.availability.add(run);
        }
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
        self.availability.append(&following.availability);
        self.is_cut_short |= following.is_cut_short;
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
    pub fn tested_and_broken(&self, promise: Promise) -> impl Iterator<Item = (bool, bool)> {
        const { assert!(Promise::COUNT <= u32::BITS as usize) };
        let has = move |set: u32| set >> promise.number() & 1 == 1;
        let seeds = self.seeds.iter();
        seeds.map(move |(tested, broken)| (has(*tested), has(*broken)))
    }

    /// Under how many seeds a promise was broken.
    pub fn broken(&self, promise: Promise) -> usize {
        let standings = self.tested_and_broken(promise);
        standings.filter(|(_, broken)| *broken).count()
    }

    /// The number of stale reads, and the first seed with one. Counted only if the scenario's goal is about
    /// them.
    pub fn stale_reads(&self) -> (u32, Option<u64>) {
        let reads = self.stale.iter().map(|(_, reads)| reads).sum();
        (reads, self.stale.first().map(|(seed, _)| u64::from(*seed)))
    }

    /// The seeds with a harm, each with the causes.
    pub(super) fn violations(&self, harm: Harm) -> impl Iterator<Item = (u64, Causes)> {
        let broken = self.causes.iter();
        let broken = broken.filter_map(move |&(seed, number, causes)| {
            (harm?.number() == usize::from(number)).then_some((seed.into(), causes))
        });
        let stale = if harm.is_none() { &self.stale[..] } else { &[] };
        broken.chain(stale.iter().map(|&(seed, _)| (seed.into(), Causes::LAG)))
    }

    /// The causes of a harm under any seed.
    pub(super) fn causes(&self, harm: Harm) -> Causes {
        self.violations(harm)
            .fold(Causes::NONE, |all, (_, causes)| all.union(causes))
    }

    /// As [`Sample::causes`], and also why the write was lost, if a read misses it after a failover.
    pub(super) fn root_causes(&self, harm: Harm) -> Causes {
        match self.causes(harm) {
            direct if direct.intersects(Causes::FAILOVER) => {
                direct.union(self.causes(Some(Promise::NoAckedWriteLost)))
            }
            direct => direct,
        }
    }

    /// How many seeds the next task should have, if there may be this many seeds and events in all. The first tasks are small,
    /// so that a change that soon fails costs little.
    pub(super) fn next_seeds(&self, seeds_max: u64, events_max: u64) -> u64 {
        let tried = self.len() as u64;
        let events_left = events_max.saturating_sub(self.events).min(TASK_EVENTS);
        let at_once = (events_left * tried / self.events.max(1)).clamp(1, (3 * tried).max(1));
        let seeds_left = seeds_max.saturating_sub(tried);
        at_once.min(seeds_left).min(events_left)
    }

    /// What all runs cost together.
    pub(super) fn price(&self, scenario: &Scenario) -> Price {
        self.cost.price(scenario)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sample_for_one_promise_lacks_only_the_causes_of_others() {
        let stories: [&[u8]; 2] = [
            include_bytes!("../../../../scenarios/leader-crash-async.json"),
            include_bytes!("../../../../scenarios/double-transfer.json"),
        ];
        for story in stories {
            let story = Arc::new(Scenario::from_bytes(story).unwrap());
            let mut expected = sample(&story, 3..12);
            assert_eq!(sample_for(&Promise::ALL, &story, 3..12), expected);
            let needed = [Promise::ReadYourWrites, Promise::NoAckedWriteLost];
            for (_, number, causes) in &mut expected.causes {
                if needed
                    .iter()
                    .all(|promise| promise.number() != usize::from(*number))
                {
                    *causes = Causes::NONE;
                }
            }
            assert_eq!(sample_for(&needed[..1], &story, 3..12), expected);
        }
    }
}
