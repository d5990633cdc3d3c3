//! Tries the fixes of the promises that `watch` names. A [`FixSearch`](super::FixSearch) knows only the standard ones.
//!
//! It varies the seeds, but not the times of the story, and it counts no costs.

use std::sync::Arc;

use serde::Serialize;

use super::{Fix, candidates_for};
use crate::primitives::time::SimTime;
use crate::promise::{PromiseId, State};
use crate::run::{self, Run};
use crate::scenario::Scenario;

/// How many seeds are tried at most, and after how many records no other run is begun.
const SEEDS: u64 = 100;
const RECORDS: usize = 500_000;

/// A broken promise that is not a standard one, and what its fixes did.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct ExtraPromise {
    /// The promise.
    pub promise: PromiseId,
    /// The sentence of its first violation.
    pub first: String,
    /// How it fares without a change.
    pub before: Tally,
    /// Each fix, and how the promise fares with it.
    pub tried: Vec<(Fix, Tally)>,
}

/// How a promise fares under a run's own seed and those that follow it.
#[derive(Clone, Copy, Debug, Default, Serialize)]
#[non_exhaustive]
pub struct Tally {
    /// All runs.
    pub runs: u32,
    /// Those that broke it.
    pub broken: u32,
    /// Those that tested and kept it.
    pub kept: u32,
}

/// The promises beyond the standard ones that a run breaks, with their fixes.
pub fn extra_promises(scenario: &Arc<Scenario>, seed: u64) -> Vec<ExtraPromise> {
    let extra = scenario.promises().filter(|it| it.standard().is_none());
    let if_broken = |promise| {
        let run = ended(scenario, seed);
        let mut violations = run.all_violations().iter();
        let first = violations
            .find(|it| it.promise == promise)?
            .sentence
            .clone();
        let tried = candidates_for(scenario, promise).into_iter();
        let tried = tried.filter_map(|fix| {
            let tally = tally(&Arc::new(fix.applied_to(scenario).ok()?), seed, promise);
            Some((fix, tally))
        });
        Some(ExtraPromise {
            promise,
            first,
            before: tally(scenario, seed, promise),
            tried: tried.collect(),
        })
    };
    extra.filter_map(if_broken).collect()
}

fn tally(scenario: &Arc<Scenario>, first: u64, promise: PromiseId) -> Tally {
    let (mut tally, mut records) = (Tally::default(), 0);
    for seed in first..first.saturating_add(SEEDS) {
        let run = ended(scenario, seed);
        tally.runs += 1;
        match run.verdict_of(promise).state {
            State::Broken => tally.broken += 1,
            State::Kept | State::AtRisk => tally.kept += 1,
            State::Unknown => {}
        }
        records += run.records().len();
        if records > RECORDS {
            break;
        }
    }
    tally
}

fn ended(scenario: &Arc<Scenario>, seed: u64) -> Box<dyn Run> {
    let mut run = run::open(Arc::clone(scenario), seed);
    run.seek(SimTime(u64::MAX));
    run
}
