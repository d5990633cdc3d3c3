//! Statistics of one payment over many seeds: how its runs end, and the latencies.
//! A result is guaranteed, or was never seen to go wrong, or has a rate.
//! A *payment* is one write by Alice and the reads after it. An [`Ending`] is how one run turned out, and endings are ordered
//! from best to worst. A `Share` counts a `part` of the `whole` number of runs. A *wait* is a latency.

use std::ops::Range;
use std::sync::Arc;

use playback::episode::{ALICE, Episode, FinishedOperation};
use replication::guarantees::is_guaranteed;
use replication::promise::Promise;
use replication::run::Run;
use replication::trace::{Kept, Kind, Outcome};
use serde::{Deserialize, Serialize};
use text::tr;

use super::{Ending, PaymentResult};
use crate::share::Durations;
use crate::summary::non_breaking;
use crate::{Detail, Mode, Playground, RateCache, Share, Situation, Summary, run_to_end};

/// How many runs the rates of a payment are measured over.
pub const SEEDS: u32 = 100;
/// The same for a payment with further operations. These runs are long, and chance hardly matters in them.
const LONG_RUN_SEEDS: u32 = 16;
/// How many records may be simulated to find a seed after a click. The page is frozen meanwhile.
const CLICK_RECORDS_MAX: u32 = 20_000;

/// The results of one payment under consecutive seeds.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct PaymentRates {
    /// How each run has ended. `None` if it reached a limit first.
    endings: Vec<Option<Ending>>,
    /// Whether any of these results is not guaranteed.
    pub is_unproven: bool,
    /// Whether the settings guarantee that no acknowledged write is lost.
    pub is_durable: bool,
    /// Whether some run has kept two concurrent writes side by side, or has merged them.
    pub has_siblings: bool,
    write_waits: Durations,
    read_waits: Durations,
    /// How long nobody could write in each run.
    outages: Durations,
}

impl PaymentRates {
    /// Runs a payment under `runs` seeds, from the playground's own on.
    pub fn measure(playground: &Playground, runs: u32) -> Self {
        // Without a leader, the crash hits the replica that acknowledges first, and the seed decides which one that is.
        let script_depends_on_seed = playground.situation == Situation::LeaderCrashes
            && playground.setup.mode == Mode::Leaderless;
        let mut round = Arc::new(playground.scenario());
        let mut rates = Self {
            is_durable: is_guaranteed(&round, Promise::NoAckedWriteLost, ALICE),
            ..Self::default()
        };
        for seed in (playground.seed..).take(runs as usize) {
            if script_depends_on_seed && seed != playground.seed {
                round = Arc::new(playground.with_seed(seed).scenario());
            }
            rates.count(run_to_end(Arc::clone(&round), seed).as_ref());
        }
        rates
    }

    fn count(&mut self, run: &dyn Run) {
        let result = PaymentResult::from_run(run);
        self.endings.push(result.map(|result| result.ending));
        self.is_unproven |= result.is_none_or(|result| !result.is_guaranteed);
        self.has_siblings |= run.records().iter().any(|record| match record.kind {
            Kind::Conflict { kept, .. } => matches!(kept, Kept::Both | Kept::Merged),
            _ => false,
        });
        if let Some(result) = result {
            self.write_waits.add(result.wait_us);
        }
        let read = Episode::from_run(run)
            .and_then(|episode| FinishedOperation::find(run, episode.last_read?));
        if let Some(read) = read.filter(|read| read.outcome == Outcome::Answered) {
            self.read_waits.add(read.latency_us());
        }
        self.outages.add_outage(run);
    }

    /// The median wait of the write. `None` if no run has a result.
    pub fn write_wait_us(&self) -> Option<u64> {
        self.write_waits.median_us()
    }

    /// The median wait of the last read. `None` if none was answered.
    pub fn read_wait_us(&self) -> Option<u64> {
        self.read_waits.median_us()
    }

    /// The runs in which a write was refused or timed out.
    pub(crate) fn failed_writes(&self) -> Share {
        let mut failed = self.share_of(Ending::Refused);
        failed.part += self.share_of(Ending::NoAnswer).part;
        failed
    }

    /// Whether the payment is always acknowledged, and never lost.
    pub(crate) fn keeps_payment(&self) -> bool {
        self.failed_writes().part == 0 && self.loss().is_none()
    }

    /// The worst way in which runs lose an acknowledged write, and their share.
    pub(crate) fn loss(&self) -> Option<(Ending, Share)> {
        self.worst().filter(|(ending, _)| *ending > Ending::Stale)
    }

    /// The median time in which nobody could write. `None` if writes do not resume.
    pub fn outage_us(&self) -> Option<u64> {
        self.outages.median_us()
    }

    /// The worst result, and the share of the runs that have it.
    pub fn worst(&self) -> Option<(Ending, Share)> {
        let worst = *self.endings.iter().flatten().max()?;
        Some((worst, self.share_of(worst)))
    }

    /// The share of the runs that have this result.
    pub fn share_of(&self, ending: Ending) -> Share {
        let mut share = Share::default();
        for other in self.endings.iter().flatten() {
            share.count(*other == ending);
        }
        share
    }

    /// The content of a cell in the table "All modes". `None` if no run has a result.
    pub fn summary(&self) -> Option<Summary> {
        let (ending, share) = self.worst()?;
        let (word, percent, runs) = (ending.label(), share.percent()?, share.whole);
        // A CSS class, and a sign: ✓ is guaranteed, (✓) is not, ✗ is harm, and ‖ is a failed request.
        let (tone, sign) = match ending {
            _ if ending.is_harm() => ("t-bad", "✗"),
            _ if !ending.is_good() => ("t-warn", "‖"),
            _ if self.is_unproven => ("t-ok", "(✓)"),
            _ => ("t-ok", "✓"),
        };
        let has_rate = !ending.is_good() && share.part < runs;
        Some(Summary {
            tone,
            sign,
            detail: self.write_wait_us().map(Detail::WriteWait),
            label: if has_rate {
                tr!("{word} in {percent}", percent = non_breaking(&percent))
            } else {
                word.to_owned()
            },
            full_text: if self.is_unproven {
                tr!("{word} in {count} of {runs} runs", count = share.part)
            } else {
                tr!("{word}, guaranteed")
            },
        })
    }

    /// Says how common a run's result is, unless it is guaranteed. A good result is luck only if another seed goes wrong.
    pub(super) fn describe_frequency(&self, result: PaymentResult) -> Option<String> {
        let (worst, worst_share) = self.worst()?;
        let (count, runs) = (self.share_of(result.ending).part, worst_share.whole);
        if !result.ending.is_good() {
            Some(match count {
                0 => tr!("This is rare.").to_owned(),
                _ if count == runs => tr!("Same in all {runs} runs."),
                _ => tr!("This happens in {count} of {runs} runs."),
            })
        } else if !worst.is_good() {
            Some(tr!(
                "That was luck: {count} of {runs} runs go wrong.",
                count = runs - count
            ))
        } else {
            (!result.is_guaranteed).then(|| tr!("None of {runs} runs went wrong."))
        }
    }
}

impl Playground {
    /// Picks a seed that shows the worst result. The current seed stays if it does so.
    #[must_use]
    pub fn with_worst_seed(self, cache: &RateCache) -> Self {
        self.with_seed(self.find_worse_seed(cache).unwrap_or(self.seed))
    }

    /// The seeds over which this payment's rates are measured.
    pub(crate) fn film_seeds(&self) -> Range<u32> {
        0..if self.is_unstaged_payment() {
            SEEDS
        } else {
            LONG_RUN_SEEDS
        }
    }

    /// A seed whose result is worse than that of the current seed.
    fn find_worse_seed(&self, cache: &RateCache) -> Option<u64> {
        let is_comparable = self.is_unstaged_payment() || cache.payment(self).is_some();
        let run = is_comparable.then(|| self.run())?;
        let current = PaymentResult::from_run(run.as_ref())?;
        let is_worse = |ending: Ending| !ending.is_good() && ending > current.ending;
        if let Some(rates) = cache.payment(self) {
            let (worst, _) = rates.worst().filter(|(worst, _)| is_worse(*worst))?;
            // Cached rates always begin at seed 0.
            let mut by_seed = (0..).zip(&rates.endings);
            return by_seed.find_map(|(seed, ending)| (*ending == Some(worst)).then_some(seed));
        }
        if current.is_guaranteed || !current.ending.is_good() {
            return None;
        }
        // A click does not wait for the worker, and tries a few seeds itself.
        let seeds = SEEDS.min(CLICK_RECORDS_MAX / run.records().len() as u32);
        (0..u64::from(seeds)).find(|seed| {
            let result = self.with_seed(*seed).result();
            result.is_some_and(|other| is_worse(other.ending))
        })
    }
}
