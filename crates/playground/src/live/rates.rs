//! Counts the stale reads, the violations, the failed requests and the waits of live traffic, over many rounds (seeds).
//! Alice and Bob write, and Alice and Carol read. A *lane* is an index into [`READ_PROMISES`], the consistency guarantees for reads.
//! A `Share` counts the `part` that went wrong out of a `whole`. A *wait* is a latency. Each promise has its own *picture*, which
//! draws only the requests that matter for it.

use std::ops::Range;

use playback::episode::{ALICE, BOB, CAROL};
use replication::guarantees::{is_guaranteed, is_never_stale};
use replication::measure::{Meter, MeterEvent};
use replication::primitives::ids::OpId;
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::run::Run;
use replication::trace::{Kind, Record};
use run_index::READ_PROMISES;
use scene::traffic::{draws_requests, reader_of};
use serde::{Deserialize, Serialize};

use super::{JudgedRequest, JudgedRequests, ReadVerdict};
use crate::records::{is_fault, stored_write};
use crate::scenario::live::steady_from_ms;
use crate::share::Durations;
use crate::{Playground, Share};

/// How many rounds are run for complete rates.
pub const SEEDS: u32 = 40;
/// The rounds are run in batches. The first one is small, so that the rates follow a slider at once.
const FIRST_BATCH: u32 = 4;
const LATER_BATCH: u32 = 12;

/// The counts of some rounds. They leave out the requests of the warm-up, and those during the recovery from an injected fault.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct LiveRates {
    /// How many rounds were counted.
    pub runs: u32,
    /// How many of them lost an acknowledged write, at any time.
    pub runs_with_loss: u32,
    /// Whether the settings guarantee that no acknowledged write is lost.
    pub is_durable: bool,
    /// The answered reads that are stale in at least one key.
    pub stale: Share,
    /// Whether the settings guarantee that no read is stale.
    pub is_never_stale: bool,
    /// By lane: the share of the answered reads that break the promise, among those that test it and are in its picture.
    pub lanes: [Share; 3],
    /// By lane: whether the settings guarantee the promise to its reader.
    pub guaranteed: [bool; 3],
    /// By lane: the lowest seed that breaks the promise.
    breaking_seeds: [Option<u32>; 3],
    /// The reads of Alice, and those of Carol, that were rejected or timed out.
    failed_reads: [Share; 2],
    /// The failed writes of Alice, and those of Bob.
    failed_writes: [Share; 2],
    /// The fewest replicas that had a write when it was acknowledged.
    pub fewest_copies: Option<u32>,
    read_waits: Durations,
    write_waits: Durations,
    /// How long nobody could write in each round.
    outages: Durations,
}

impl LiveRates {
    /// Runs live traffic under `runs` seeds, from the playground's own on.
    pub fn measure(playground: &Playground, runs: u32) -> Self {
        let mut rates = Self::default();
        for seed in (playground.seed..).take(runs as usize) {
            let run = playground.with_seed(seed).run();
            let round = run.scenario();
            if rates.runs == 0 {
                rates.guaranteed =
                    READ_PROMISES.map(|promise| is_guaranteed(round, promise, reader_of(promise)));
                rates.is_never_stale = is_never_stale(round, ALICE) && is_never_stale(round, CAROL);
                rates.is_durable = is_guaranteed(round, Promise::NoAckedWriteLost, ALICE);
            }
            let steady_from = SimTime(1000 * steady_from_ms(playground, round));
            rates.count_run(run.as_ref(), steady_from);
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

    /// The median time in which nobody could write. `None` if writes do not resume.
    pub fn outage_us(&self) -> Option<u64> {
        self.outages.median_us()
    }

    /// The writes that were rejected or timed out.
    pub fn failed_writes(&self) -> Share {
        let [mut all, bobs] = self.failed_writes;
        all.add(bobs);
        all
    }

    /// The reads and writes that were rejected or timed out.
    pub fn failed(&self) -> Share {
        let mut all = self.failed_writes();
        self.failed_reads.iter().for_each(|reads| all.add(*reads));
        all
    }

    /// The failed requests among those that the picture of a promise draws.
    pub(super) fn failed_in_picture(&self, promise: Promise) -> Share {
        let mut all = Share::default();
        for (clients, are_reads, shares) in [
            ([ALICE, BOB], false, self.failed_writes),
            ([ALICE, CAROL], true, self.failed_reads),
        ] {
            for (client, share) in clients.into_iter().zip(shares) {
                if draws_requests(promise, client, are_reads) {
                    all.add(share);
                }
            }
        }
        all
    }

    /// Whether all of Alice's writes fail, although the system accepts writes from others. Bob then has nothing to answer.
    pub(super) fn is_alice_cut_off(&self) -> bool {
        let [alices, _] = self.failed_writes;
        alices.part == alices.whole && self.outage_us().is_some()
    }

    /// Whether everybody was answered, nothing was lost, and no read was stale.
    pub(crate) fn is_flawless(&self) -> bool {
        self.runs_with_loss == 0
            && self.stale.part == 0
            && self.failed().part == 0
            && self.write_wait_us().is_some()
            && self.read_wait_us().is_some()
    }

    pub(crate) fn is_complete(&self) -> bool {
        self.runs >= SEEDS
    }

    pub(crate) fn breaking_seed(&self, promise: Promise) -> Option<u32> {
        self.breaking_seeds[READ_PROMISES.iter().position(|other| *other == promise)?]
    }

    /// Adds the rounds of the same settings under lower seeds.
    pub(crate) fn merge(&mut self, earlier: &LiveRates) {
        self.runs += earlier.runs;
        self.runs_with_loss += earlier.runs_with_loss;
        self.stale.add(earlier.stale);
        for lane in 0..READ_PROMISES.len() {
            self.lanes[lane].add(earlier.lanes[lane]);
            self.breaking_seeds[lane] = earlier.breaking_seeds[lane].or(self.breaking_seeds[lane]);
        }
        for index in 0..2 {
            self.failed_reads[index].add(earlier.failed_reads[index]);
            self.failed_writes[index].add(earlier.failed_writes[index]);
        }
        self.count_copies(earlier.fewest_copies);
        self.read_waits.merge(&earlier.read_waits);
        self.write_waits.merge(&earlier.write_waits);
        self.outages.merge(&earlier.outages);
    }

    fn count_run(&mut self, run: &dyn Run, from: SimTime) {
        let (requests, stale) = (JudgedRequests::from_run(run), stale_reads(run.records()));
        self.runs += 1;
        self.runs_with_loss += u32::from(!requests.losses.is_empty());
        // With much lag, a request that the fault has hit times out long afterwards.
        let fault = run.records().iter().rfind(|record| is_fault(record));
        let is_counted = |request: &&JudgedRequest| {
            request.end >= from && fault.is_none_or(|fault| request.start >= fault.at)
        };
        for request in requests.ended.iter().filter(is_counted) {
            if request.is_write {
                self.count_write(request);
            } else {
                let is_stale = stale.contains(&request.op);
                self.count_read(request, is_stale, run.seed());
            }
        }
        self.count_copies(fewest_copies(run, from));
        self.outages.add_outage(run);
    }

    fn count_write(&mut self, write: &JudgedRequest) {
        self.failed_writes[usize::from(write.op.client != ALICE)].count(write.has_failed);
        if !write.has_failed {
            self.write_waits.add(write.end.0 - write.start.0);
        }
    }

    fn count_read(&mut self, read: &JudgedRequest, is_stale: bool, seed: u64) {
        self.failed_reads[usize::from(read.op.client != ALICE)].count(read.has_failed);
        if read.has_failed {
            return;
        }
        self.read_waits.add(read.end.0 - read.start.0);
        self.stale.count(is_stale);
        for lane in 0..READ_PROMISES.len() {
            let Some(result) = read.verdict(lane) else {
                continue;
            };
            self.lanes[lane].count(result != ReadVerdict::Right);
            if result != ReadVerdict::Right {
                self.breaking_seeds[lane] = self.breaking_seeds[lane].or(seed.try_into().ok());
            }
        }
    }

    fn count_copies(&mut self, copies: Option<u32>) {
        self.fewest_copies = self.fewest_copies.into_iter().chain(copies).min();
    }
}

/// The seeds of the batch that follows `counted` rounds.
pub(crate) fn next_seeds(counted: u32) -> Option<Range<u32>> {
    let size = if counted == 0 {
        FIRST_BATCH
    } else {
        LATER_BATCH
    };
    (counted < SEEDS).then_some(counted..counted + size)
}

/// The reads that the core's meter calls stale, once for each such key.
fn stale_reads(records: &[Record]) -> Vec<OpId> {
    let mut reads = Vec::new();
    Meter::default().observe(records, |record, metered| {
        if let (Kind::Saw { op, .. }, MeterEvent::Saw { stale: true }) = (record.kind, metered) {
            reads.push(op);
        }
    });
    reads
}

/// The fewest replicas that had a write when it was acknowledged, from a moment on.
fn fewest_copies(run: &dyn Run, from: SimTime) -> Option<u32> {
    // For each write, its replicas as bits.
    let mut holders: Vec<u16> = Vec::new();
    let counts = run.records().iter().filter_map(|record| {
        if let Some((node, write)) = stored_write(record.kind) {
            let index = write.0 as usize;
            holders.resize(holders.len().max(index + 1), 0);
            holders[index] |= node.bit();
        }
        match record.kind {
            Kind::Acknowledged { write, .. } if record.at >= from => {
                Some(holders.get(write.0 as usize)?.count_ones())
            }
            _ => None,
        }
    });
    counts.min()
}
