//! Keeps measured rates by their settings, and says which to measure next.

use std::rc::Rc;

use super::{Mode, Playground, Rates, SITUATIONS, live};

/// For how many settings the rates are kept: three tables of all modes.
const CACHED_MAX: usize = 90;

/// The rates of the latest settings. They depend on no run, so they stay from round to round.
#[derive(Clone, Default)]
pub struct RateCache {
    entries: Vec<Rc<(Playground, Rates)>>,
    /// How many batches were added. Views render again when it changes.
    pub batches: u32,
}

impl RateCache {
    /// The rates so far for the settings of a playground.
    pub fn get(&self, playground: &Playground) -> Option<&Rates> {
        let settings = settings_of(playground)?;
        self.entries
            .iter()
            .find(|entry| entry.0 == settings)
            .map(|entry| &entry.1)
    }

    /// The rates for a mode's button. After the visitor's own actions in a situation, there are none.
    pub fn of_button(&self, playground: &Playground, mode: Mode) -> Option<&Rates> {
        self.get(&has_rates(playground).then(|| playground.in_mode(mode))?)
    }

    /// The settings to measure next, under the first seed of their batch: those of the modes' buttons.
    /// The playground's own mode comes first.
    pub fn next_batch(&self, playground: &Playground) -> Option<Playground> {
        let mut modes = [playground.setup.mode]
            .into_iter()
            .chain(Mode::ALL)
            .filter(|_| has_rates(playground));
        modes.find_map(|mode| {
            let settings = settings_of(&playground.in_mode(mode))?;
            let runs = self.get(&settings).map_or(0, Rates::runs);
            (runs == 0 || settings.is_live() && runs < live::SEEDS)
                .then(|| settings.with_seed(runs.into()))
        })
    }

    /// Adds the result of such a batch, unless that is counted already.
    pub fn add(&mut self, batch: &Playground, rates: Rates) {
        let known = self.get(batch).cloned().unwrap_or_default();
        if let Some(settings) = settings_of(batch).filter(|_| u64::from(known.runs()) == batch.seed)
        {
            self.batches = self.batches.wrapping_add(1);
            self.entries.retain(|entry| entry.0 != settings);
            self.entries.truncate(CACHED_MAX - 1);
            self.entries
                .insert(0, Rc::new((settings, rates.joined(&known))));
        }
    }
}

/// The lamps' scenes are staged, and the visitor's actions are timed for one run. So their rates would mean nothing.
fn has_rates(playground: &Playground) -> bool {
    playground.is_live() || SITUATIONS.contains(&playground.scene) && playground.actions.is_empty()
}

/// All that the rates depend on.
fn settings_of(playground: &Playground) -> Option<Playground> {
    has_rates(playground).then(|| {
        let mut settings = Playground {
            seed: 0,
            ..playground.with_lasting_faults()
        };
        if settings.is_preset_elsewhere() {
            settings.extras.remove(0);
        }
        settings
    })
}
