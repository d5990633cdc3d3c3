//! Keeps the rates that a worker has measured, and says what to measure next.

use std::ops::Range;
use std::rc::Rc;

use replication::promise::Promise;
use serde::{Deserialize, Serialize};

use crate::live::{self, LiveRates};
use crate::payment::{self, PaymentRates};
use crate::{Activity, Mode, Playground};

/// For how many settings the rates are kept: three tables of all modes, and a chart of twelve copies.
const CACHED_MAX: usize = 3 * 30 + 12 * 12;

/// How often things go wrong under one set of settings, over many seeds.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Rates {
    /// Those of one payment.
    Payment(PaymentRates),
    /// Those of live traffic.
    Live(LiveRates),
}

/// Runs that a worker makes in one go.
#[derive(Clone, Debug, PartialEq)]
pub struct Batch {
    /// What to run. Its own seed is not used.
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

    /// The same once all seeds are measured.
    pub fn complete_live(&self, playground: &Playground) -> Option<&LiveRates> {
        self.live(playground).filter(|rates| rates.is_complete())
    }

    /// A measured round of this live traffic in which a read breaks a promise.
    pub fn example(&self, playground: &Playground, promise: Promise) -> Option<Playground> {
        let seed = self.live(playground)?.breaking_seed(promise)?;
        Some(playground.with_lasting_faults().with_seed(seed.into()))
    }

    /// The rates behind a mode's row, as far as they are measured.
    pub(crate) fn of_mode(&self, playground: &Playground, mode: Mode) -> Option<&Rates> {
        self.get(&row_settings(playground, mode)?)
    }

    /// The next runs that the page needs: the selected mode, in traffic the same without faults, and then the other modes.
    pub fn next_batch(&self, playground: &Playground) -> Option<Batch> {
        self.next_batch_in(playground, &Mode::ALL)
    }

    /// The next runs of a page that has rows only for these modes.
    pub fn next_batch_in(&self, playground: &Playground, modes: &[Mode]) -> Option<Batch> {
        let row = |mode| row_settings(playground, mode);
        let fault_free = (playground.activity == Activity::Live)
            .then(|| cache_key(&playground.fault_free_traffic()));
        let first = row(playground.setup.mode).into_iter().chain(fault_free);
        let mut all = first.chain(modes.iter().copied().filter_map(row));
        all.find_map(|settings| self.batch_for(&settings))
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
            Activity::Payment(_) => self.get(settings).is_none().then_some(0..payment::SEEDS),
            Activity::Live => live::next_seeds(self.live(settings).map_or(0, |rates| rates.runs)),
        }
    }

    fn get(&self, playground: &Playground) -> Option<&Rates> {
        let key = has_rates(playground).then(|| cache_key(playground))?;
        let entry = self.entries.iter().find(|entry| entry.0 == key)?;
        Some(&entry.1)
    }
}

/// A card's film has no rates, so its rows have those of Alice's payment. After the visitor's own actions, those would be wrong.
fn row_settings(playground: &Playground, mode: Mode) -> Option<Playground> {
    let mut settings = playground.in_mode(mode);
    if !has_rates(playground) {
        settings = settings.payment_in(playground.situation);
    }
    playground.has_mode_results().then(|| cache_key(&settings))
}

fn has_rates(playground: &Playground) -> bool {
    playground.activity == Activity::Live || playground.is_unstaged_payment()
}

/// The playground without what its rates don't depend on.
fn cache_key(playground: &Playground) -> Playground {
    let mut key = Playground {
        seed: 0,
        ..playground.with_lasting_faults()
    };
    if key.other_mode_of_preset().is_some() {
        key.extras.retain(|extra| !extra.is_preset());
    }
    key
}
