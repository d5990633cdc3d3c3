//! Caches *rates* (statistics of one playground's settings over many seeds), and says which runs a worker should make next.
//!
//! The playground's workload is one *payment* (a write and its reads), or continuous *live traffic*. A *round* is one run of it.

use std::ops::Range;
use std::rc::Rc;

use replication::promise::Promise;
use serde::{Deserialize, Serialize};

use crate::live::{self, LiveRates};
use crate::payment::PaymentRates;
use crate::{Activity, Playground};

/// For how many settings the rates are kept: three tables of 30 cells (6 modes in 5 situations), and a chart of W by R for N = 12.
const CACHED_MAX: usize = 3 * 30 + 12 * 12;

/// How often things go wrong under one set of settings, over many seeds.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Rates {
    /// The rates of one payment.
    Payment(PaymentRates),
    /// The rates of live traffic.
    Live(LiveRates),
}

/// Runs that a worker makes in one go.
#[derive(Clone, Debug, PartialEq)]
pub struct Batch {
    /// What to run. The seed in it is ignored.
    pub settings: Playground,
    /// One seed for each run.
    pub seeds: Range<u32>,
}

impl Batch {
    /// Makes the runs.
    pub fn measure(&self) -> Rates {
        let first = self.settings.with_seed(self.seeds.start.into());
        let runs = self.seeds.len() as u32;
        match first.activity {
            Activity::Payment(_) => Rates::Payment(PaymentRates::measure(&first, runs)),
            Activity::Live => Rates::Live(LiveRates::measure(&first, runs)),
        }
    }
}

/// The rates of the latest settings. They depend on no run, so they stay from round to round.
#[derive(Clone, Default)]
pub struct RateCache {
    /// Settings with their rates, the newest first.
    entries: Vec<Rc<(Playground, Rates)>>,
    /// How many batches were added. Views render again when it changes.
    pub batches: u32,
}

impl RateCache {
    /// The rates of a payment, once they are measured.
    pub fn payment(&self, playground: &Playground) -> Option<&PaymentRates> {
        match self.get(playground)? {
            Rates::Payment(rates) => Some(rates),
            Rates::Live(_) => None,
        }
    }

    /// The rates of live traffic, as far as they are measured.
    pub fn live(&self, playground: &Playground) -> Option<&LiveRates> {
        match self.get(playground)? {
            Rates::Payment(_) => None,
            Rates::Live(rates) => Some(rates),
        }
    }

    /// The rates of live traffic, once all seeds are measured.
    pub fn complete_live(&self, playground: &Playground) -> Option<&LiveRates> {
        self.live(playground).filter(|rates| rates.is_complete())
    }

    /// A measured round of this live traffic in which a read breaks a promise.
    pub fn example(&self, playground: &Playground, promise: Promise) -> Option<Playground> {
        let seed = self.live(playground)?.breaking_seed(promise)?;
        Some(playground.with_lasting_faults().with_seed(seed.into()))
    }

    /// The rates behind the texts beside the sliders.
    pub(crate) fn unstaged_rates(&self, playground: &Playground) -> Option<&Rates> {
        self.get(&playground.unstaged())
    }

    /// The next runs that the headline, the cards and the sliders need. Live traffic is also measured without faults, to compare.
    pub fn next_batch(&self, playground: &Playground) -> Option<Batch> {
        let fault_free =
            (playground.activity == Activity::Live).then(|| playground.fault_free_traffic());
        (self.batch_for(&playground.unstaged())).or_else(|| self.batch_for(&fault_free?))
    }

    /// The next runs of exactly these settings.
    pub(crate) fn batch_for(&self, playground: &Playground) -> Option<Batch> {
        let settings = cache_key(playground);
        let seeds = self.next_seeds(&settings)?;
        Some(Batch { settings, seeds })
    }

    /// Makes all runs that these settings still lack, here and now.
    pub fn complete(&mut self, playground: &Playground) {
        while let Some(batch) = self.batch_for(playground) {
            self.add(&batch, batch.measure());
        }
    }

    /// Adds the result of a batch, unless that is counted already.
    pub fn add(&mut self, batch: &Batch, mut rates: Rates) {
        if self.next_seeds(&batch.settings).as_ref() != Some(&batch.seeds) {
            return;
        }
        if let (Rates::Live(new), Some(earlier)) = (&mut rates, self.live(&batch.settings)) {
            new.merge(earlier);
        }
        self.batches = self.batches.wrapping_add(1);
        self.entries.retain(|entry| entry.0 != batch.settings);
        self.entries.truncate(CACHED_MAX - 1);
        self.entries
            .insert(0, Rc::new((batch.settings.clone(), rates)));
    }

    fn next_seeds(&self, settings: &Playground) -> Option<Range<u32>> {
        match settings.activity {
            Activity::Payment(_) => self.get(settings).is_none().then(|| settings.film_seeds()),
            Activity::Live => live::next_seeds(self.live(settings).map_or(0, |rates| rates.runs)),
        }
    }

    fn get(&self, playground: &Playground) -> Option<&Rates> {
        let key = cache_key(playground);
        let entry = self.entries.iter().find(|entry| entry.0 == key)?;
        Some(&entry.1)
    }
}

impl Playground {
    /// The playground whose rates represent this one. For a payment, that is the plain payment in the same situation, because
    /// *staged* (deliberately timed) reads and the user's actions only fit one run.
    pub(crate) fn unstaged(&self) -> Self {
        match self.activity {
            Activity::Payment(_) => self.payment_in(self.situation),
            Activity::Live => self.clone(),
        }
    }
}

/// The playground without what its rates don't depend on.
fn cache_key(playground: &Playground) -> Playground {
    let mut key = match playground.activity {
        Activity::Payment(_) => playground.clone(),
        Activity::Live => playground.with_lasting_faults(),
    };
    key.seed = 0;
    // A preset for another mode has no effect.
    if key.other_mode_of_preset().is_some() {
        key.extras.retain(|extra| !extra.is_preset());
    }
    key
}
