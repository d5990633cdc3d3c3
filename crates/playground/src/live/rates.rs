//! Counts the wrong reads, the failed requests and the waits of live traffic, over many rounds.

use std::ops::Range;
use std::sync::Arc;

use playback::episode::{ALICE, CAROL};
use replication::guarantees::is_guaranteed;
use replication::promise::PromiseId;
use replication::scenario::Scenario;
use scene::PICTURED;
use serde::{Deserialize, Serialize};

use super::{Lanes, Request, RequestResult, WARM_UP};
use crate::share::Durations;
use crate::{Playground, Share, run_to_end};

/// The rounds behind a complete rate.
pub const SEEDS: u32 = 40;
/// So many rounds of live traffic share the pauses of their people, which saves building a scenario for each.
const ROUNDS_PER_SCENARIO: u32 = 4;

/// The counts of some rounds. Requests of the warm-up are left out.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct LiveRates {
    /// How many rounds were counted.
    pub runs: u32,
    /// How many of them lost an acknowledged write, also during the warm-up.
    pub runs_with_loss: u32,
    /// For each promise of [`PICTURED`]: the answered reads that break it, of those that can.
    pub lanes: [Share; 3],
    /// For each of these promises: whether no run at all can break it.
    pub guaranteed: [bool; 3],
    /// The answered reads that break any of them.
    pub wrong: Share,
    /// The reads and writes that were rejected or timed out.
    pub failed: Share,
    read_waits: Durations,
    write_waits: Durations,
}

impl LiveRates {
    /// Runs live traffic under `runs` seeds, from the playground's own on.
    pub fn measure(playground: &Playground, runs: u32) -> Self {
        let mut round = Arc::new(playground.scenario());
        let mut rates = LiveRates {
            runs,
            guaranteed: PICTURED.map(|promise| is_guaranteed_to_readers(&round, promise)),
            ..Self::default()
        };
        for (number, seed) in (0..runs).zip(playground.seed..) {
            if number > 0 && number % ROUNDS_PER_SCENARIO == 0 {
                round = Arc::new(playground.with_seed(seed).scenario());
            }
            let lanes = Lanes::of(run_to_end(Arc::clone(&round), seed).as_ref());
            rates.runs_with_loss += u32::from(!lanes.losses.is_empty());
            for request in lanes
                .requests
                .iter()
                .filter(|request| request.end >= WARM_UP)
            {
                rates.count(request);
            }
        }
        rates
    }

    /// The median wait of a read. `None` if none was answered.
    pub fn read_wait_us(&self) -> Option<u64> {
        self.read_waits.median_us()
    }

    /// The median wait of a write. `None` if none was acknowledged.
    pub fn write_wait_us(&self) -> Option<u64> {
        self.write_waits.median_us()
    }

    pub(crate) fn is_complete(&self) -> bool {
        self.runs >= SEEDS
    }

    /// Adds other rounds of the same settings.
    pub(crate) fn merge(&mut self, other: &LiveRates) {
        self.runs += other.runs;
        self.runs_with_loss += other.runs_with_loss;
        for (lane, more) in self.lanes.iter_mut().zip(other.lanes) {
            lane.add(more);
        }
        self.wrong.add(other.wrong);
        self.failed.add(other.failed);
        self.read_waits.merge(&other.read_waits);
        self.write_waits.merge(&other.write_waits);
    }

    fn count(&mut self, request: &Request) {
        self.failed.count(request.has_failed);
        if request.has_failed {
            return;
        }
        let wait_us = request.end.0 - request.start.0;
        if request.is_write {
            return self.write_waits.add(wait_us);
        }
        self.read_waits.add(wait_us);
        self.wrong.count(request.is_wrong());
        for (lane, share) in self.lanes.iter_mut().enumerate() {
            if let Some(result) = request.result(lane) {
                share.count(result != RequestResult::Right);
            }
        }
    }
}

/// The seeds of the batch that follows `counted` rounds. The first is small, so that a rate follows a slider at once.
pub(crate) fn next_seeds(counted: u32) -> Option<Range<u32>> {
    let scenarios = if counted == 0 { 1 } else { 3 };
    (counted < SEEDS).then_some(counted..counted + scenarios * ROUNDS_PER_SCENARIO)
}

/// Alice and Carol read, and only Alice has writes of her own to miss.
fn is_guaranteed_to_readers(round: &Scenario, promise: PromiseId) -> bool {
    is_guaranteed(round, promise, ALICE)
        && (promise == PromiseId::ReadYourWrites || is_guaranteed(round, promise, CAROL))
}
