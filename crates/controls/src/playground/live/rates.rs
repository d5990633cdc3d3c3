//! How often things go wrong under one set of settings, over many seeds.

use std::rc::Rc;
use std::sync::Arc;

use replication::guarantees::is_guaranteed;
use replication::primitives::ids::ClientId;
use replication::primitives::ordered::sort_by_key;
use replication::primitives::time::SimTime;
use replication::promise::PromiseId;
use replication::run;
use replication::scenario::{ProtocolKind, Scenario};
use scene::PICTURED;
use serde::{Deserialize, Serialize};

use super::{Lanes, RequestResult, WARM_UP};
use crate::playground::{Mode, Playground};
use crate::worker_api::RunSpec;

/// The runs behind a complete rate.
pub const SEEDS: u32 = 40;
/// The runs that a worker makes at once. A new setting waits for at most one such batch.
const BATCH_SEEDS: u32 = 4;
/// For how many settings the rates are kept.
const CACHED_MAX: usize = 36;

/// A part of some requests.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Share {
    /// How many went wrong.
    pub part: u32,
    /// How many there were.
    pub whole: u32,
}

/// The counts of some runs, without their warm-up.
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
    /// Runs a round under `count` seeds from `first_seed` on.
    pub fn measure(round: &Arc<Scenario>, first_seed: u64, count: u32) -> Rates {
        let mut rates = Rates {
            guaranteed: guarantees(round),
            ..Rates::default()
        };
        for seed in first_seed..first_seed + u64::from(count) {
            let mut run = run::open(Arc::clone(round), seed);
            run.seek(SimTime(u64::MAX));
            rates.count(&Lanes::of(run.as_ref()));
        }
        rates.joined(&Rates::default())
    }

    /// Makes the runs that [`RateCache::next_batch`] has asked for.
    ///
    /// # Errors
    /// If the document is no scenario.
    pub fn of_batch(batch: &RunSpec) -> Result<Rates, String> {
        Ok(Rates::measure(&batch.scenario()?, batch.seed, BATCH_SEEDS))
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

    fn joined(mut self, other: &Rates) -> Rates {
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

/// The rates of the latest settings. They depend on no run, so they stay from round to round.
#[derive(Clone, Default)]
pub struct RateCache(Vec<Rc<(Playground, Rates)>>);

impl RateCache {
    /// The rates so far for the settings of a playground, with its lasting faults.
    pub fn get(&self, playground: &Playground) -> Option<&Rates> {
        let settings = settings_of(playground);
        self.0
            .iter()
            .find(|entry| entry.0 == settings)
            .map(|entry| &entry.1)
    }

    /// The round to measure next, under the first seed of its batch. The playground's own mode comes first.
    pub fn next_batch(&self, playground: &Playground) -> Option<Playground> {
        [playground.setup.mode]
            .into_iter()
            .chain(Mode::ALL)
            .find_map(|mode| {
                let settings = settings_of(&playground.in_mode(mode));
                let runs = self.get(&settings).map_or(0, Rates::runs);
                (runs < SEEDS).then_some(Playground {
                    seed: runs.into(),
                    ..settings
                })
            })
    }

    /// Adds the result of such a batch, unless that is counted already.
    pub fn add(&mut self, batch: &Playground, rates: Rates) {
        let (settings, known) = (
            settings_of(batch),
            self.get(batch).cloned().unwrap_or_default(),
        );
        if u64::from(known.runs()) == batch.seed {
            self.0.retain(|entry| entry.0 != settings);
            self.0.truncate(CACHED_MAX - 1);
            self.0.insert(0, Rc::new((settings, rates.joined(&known))));
        }
    }
}

fn settings_of(playground: &Playground) -> Playground {
    Playground {
        seed: 0,
        ..playground.with_lasting_faults()
    }
}
