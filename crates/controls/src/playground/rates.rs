//! How often things go wrong under one set of settings, over many seeds.

use std::sync::Arc;

use replication::guarantees::is_guaranteed;
use replication::measure::outage::Outages;
use replication::primitives::ids::ClientId;
use replication::primitives::ordered::sort_by_key;
use replication::primitives::time::SimTime;
use replication::promise::PromiseId;
use replication::run::{self, Run};
use replication::scenario::{ProtocolKind, Scenario};
use scene::PICTURED;
use serde::{Deserialize, Serialize};

use super::live::{self, Lanes, RequestResult, WARM_UP};
use super::{ModeResult, Playground, Verdict};

/// The runs behind the result of a situation.
pub const PAYMENT_SEEDS: u32 = 100;
/// So many rounds of live traffic share the pauses of their people, which saves building a scenario for each.
const ROUNDS_PER_SCENARIO: u32 = 4;

/// A part of some requests.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Share {
    /// How many went wrong.
    pub part: u32,
    /// How many there were.
    pub whole: u32,
}

/// The counts of some runs: the requests of live traffic after its warm-up, or the results of a situation.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Rates {
    /// The runs in which an acknowledged write was lost, of all runs.
    pub losses: Share,
    /// For each promise of [`PICTURED`]: the answered reads that break it, of those that can.
    pub lanes: [Share; 3],
    /// Whether no run at all can break it.
    pub guaranteed: [bool; 3],
    /// The answered reads that break any of them.
    pub wrong: Share,
    /// The reads that were rejected or timed out.
    pub failed_reads: Share,
    /// The same for writes.
    pub failed_writes: Share,
    /// How long each of the other reads took, and each of the other writes. Both are sorted.
    waits_us: [Vec<u32>; 2],
    /// How each run of a situation has ended, by seed. `None` if it reached a limit first.
    pub(super) verdicts: Vec<Option<Verdict>>,
    /// Whether any of these results is not guaranteed.
    pub(super) is_unproven: bool,
    /// How long nobody could write in each, sorted. `u32::MAX` if that never ended.
    outages_us: Vec<u32>,
}

impl Share {
    fn count(&mut self, is_part: bool) {
        self.add(Share {
            part: is_part.into(),
            whole: 1,
        });
    }

    fn add(&mut self, other: Share) {
        self.part += other.part;
        self.whole += other.whole;
    }

    /// As "16 %" or "0.2 %". It is "0 %" only if the part is none, and `None` if the whole is.
    pub fn percent(self) -> Option<String> {
        let ppm = (u64::from(self.part) * 1_000_000).checked_div(self.whole.into())?;
        let step = if ppm < 9_500 { 1_000 } else { 10_000 };
        Some(text::number::percent(
            ((ppm + step / 2) / step).max(self.part.min(1).into()) * step,
        ))
    }
}

impl Rates {
    /// Runs a playground under `count` seeds, from its own on.
    pub fn measure(playground: &Playground, count: u32) -> Rates {
        let (mut rates, mut round) = (Rates::default(), Arc::new(playground.scenario()));
        if playground.is_live() {
            rates.guaranteed = guarantees(&round);
        }
        for (number, seed) in (0..count).zip(playground.seed..) {
            if number > 0
                && (playground.script_depends_on_seed()
                    || playground.is_live() && number % ROUNDS_PER_SCENARIO == 0)
            {
                round = Arc::new(playground.with_seed(seed).scenario());
            }
            let mut run = run::open(Arc::clone(&round), seed);
            run.seek(SimTime(u64::MAX));
            if playground.is_live() {
                rates.count(&Lanes::of(run.as_ref()));
            } else {
                rates.count_result(run.as_ref());
            }
        }
        rates.joined(&Rates::default())
    }

    /// Makes the runs that [`super::RateCache::next_batch`] has asked for. Live traffic has several batches, of which the
    /// first is small, so that a rate follows a slider at once.
    pub fn of_batch(batch: &Playground) -> Rates {
        let count = match batch.seed {
            _ if !batch.is_live() => PAYMENT_SEEDS,
            0 => ROUNDS_PER_SCENARIO,
            _ => (live::SEEDS - ROUNDS_PER_SCENARIO) / 3,
        };
        Rates::measure(batch, count)
    }

    /// The median time in which nobody could write. `None` if writes do not resume.
    pub fn outage_us(&self) -> Option<u64> {
        median(&self.outages_us).filter(|us| *us < u32::MAX.into())
    }

    /// The worst result of a situation, and the share of the runs that have it.
    pub fn worst(&self) -> Option<(Verdict, Share)> {
        let worst = *self.verdicts.iter().flatten().max()?;
        Some((worst, self.share_of(worst)))
    }

    /// The share of a situation's runs that have this result.
    pub fn share_of(&self, verdict: Verdict) -> Share {
        let mut share = Share::default();
        self.verdicts
            .iter()
            .flatten()
            .for_each(|own| share.count(*own == verdict));
        share
    }

    /// How many runs were counted.
    pub fn runs(&self) -> u32 {
        self.losses.whole
    }

    /// The requests of both kinds that failed.
    pub fn failed(&self) -> Share {
        let mut all = self.failed_reads;
        all.add(self.failed_writes);
        all
    }

    /// The median wait of a read. `None` if none was answered.
    pub fn read_wait_us(&self) -> Option<u64> {
        median(&self.waits_us[0])
    }

    /// The median wait of a write. `None` if none was acknowledged.
    pub fn write_wait_us(&self) -> Option<u64> {
        median(&self.waits_us[1])
    }

    fn count_result(&mut self, run: &dyn Run) {
        let result = ModeResult::of(run);
        self.losses.count(result.is_some_and(ModeResult::is_loss));
        self.verdicts.push(result.map(|result| result.verdict));
        self.is_unproven |= result.is_none_or(|result| !result.is_guaranteed);
        self.waits_us[1].extend(result.map(|result| result.wait_us as u32));
        let mut outages = Outages::default();
        outages.take(run.records(), Some(run.scenario()));
        self.outages_us.push(
            outages
                .total_us(SimTime(u64::MAX))
                .try_into()
                .unwrap_or(u32::MAX),
        );
    }

    fn count(&mut self, lanes: &Lanes) {
        self.losses.count(!lanes.losses.is_empty());
        for request in lanes
            .requests
            .iter()
            .filter(|request| request.end >= WARM_UP)
        {
            let failed = if request.is_write {
                &mut self.failed_writes
            } else {
                &mut self.failed_reads
            };
            failed.count(request.has_failed);
            if request.has_failed {
                continue;
            }
            self.waits_us[usize::from(request.is_write)]
                .push((request.end.0 - request.start.0) as u32);
            if !request.is_write {
                self.wrong.count(request.is_wrong());
            }
            for (lane, share) in self.lanes.iter_mut().enumerate() {
                if let Some(result) = request.result(lane) {
                    share.count(result != RequestResult::Right);
                }
            }
        }
    }

    /// Adds the requests of another batch of live traffic, and sorts the times.
    pub(super) fn joined(mut self, other: &Rates) -> Rates {
        sort_by_key(&mut self.outages_us, |us| (0, (*us).into()));
        self.losses.add(other.losses);
        self.wrong.add(other.wrong);
        self.failed_reads.add(other.failed_reads);
        self.failed_writes.add(other.failed_writes);
        for (own, more) in self.lanes.iter_mut().zip(other.lanes) {
            own.add(more);
        }
        for (own, more) in self.waits_us.iter_mut().zip(&other.waits_us) {
            own.extend(more);
            sort_by_key(own, |us| (0, (*us).into()));
        }
        self
    }
}

fn median(sorted: &[u32]) -> Option<u64> {
    sorted.get(sorted.len() / 2).map(|us| (*us).into())
}

/// The core claims nothing if one client tells another. Bob never reads, so that matters only for the order of the writes,
/// which a single log keeps whoever tells whom.
fn guarantees(round: &Scenario) -> [bool; 3] {
    let untold = round.with(
        "/clients/1/does",
        serde_json::json!([{ "write": { "answer": 1 } }]),
    );
    PICTURED.map(|promise| {
        let keeps_order = promise != PromiseId::ConsistentPrefix
            || round.structure.kind == ProtocolKind::SingleLeader;
        let readers: &[u8] = if promise == PromiseId::ReadYourWrites {
            &[0]
        } else {
            &[0, 2]
        };
        keeps_order
            && untold.as_ref().is_ok_and(|round| {
                readers
                    .iter()
                    .all(|reader| is_guaranteed(round, promise, ClientId(*reader)))
            })
    })
}
