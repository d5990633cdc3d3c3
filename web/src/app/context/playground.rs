//! The context's verbs for the playground, and for all changes that keep an event in the picture.

use std::sync::Arc;

use controls::edits::{self, Edit, Edited};
use controls::playback::anchor::Anchor;
use controls::playback::lamps::EarlierBreaks;
use controls::playback::violations::{lit_here, moment_of};
use controls::playback::watched::Watched;
use controls::playground::{self, Parameter, START, Setup};
use controls::store::HeldEvent;
use replication::primitives::time::SimTime;
use replication::scenario::{Scenario, ScenarioError};
use yew::Callback;

use super::AppContext;
use crate::app::store::{Intent, Stopped};

/// A run with more records takes too long to be made again for each move of a slider.
const LIVE_RECORDS_MAX: usize = 20_000;

impl AppContext {
    /// Moves a slider of the toolbar. The picture keeps its event.
    pub fn turn(&self, dial: Parameter, place: u32) {
        let before = Setup::of(&self.store.scenario);
        let setup = before.turned(dial, place);
        if setup != before {
            self.adjust(setup.applied_to(&self.store.scenario), Some(dial.name()));
        }
    }

    /// Runs the round with other settings. `slider` names the slider that has changed them, if one has.
    pub fn adjust(&self, round: Result<Scenario, ScenarioError>, slider: Option<&str>) {
        self.player.catch_up();
        self.edit_holding(edits::adjust(&self.store, self.player.now(), round), slider);
    }

    /// Whether a change of a setting applies to the whole run, and not only from the cursor on. At a broken promise, the
    /// visitor wants to prevent it. For that, a change from here on is too late.
    pub fn changes_whole_run(&self) -> bool {
        let store = &self.store;
        self.renews || store.is_playground() || store.held.is_some() || self.focus().is_some()
    }

    /// Whether the picture can follow a slider while it moves.
    pub fn is_live(&self) -> bool {
        let is_short = self.with(|run, _| run.records().len() <= LIVE_RECORDS_MAX);
        self.changes_whole_run() && is_short && self.player.is_known() && !self.store.shows_survey
    }

    /// Opens another run, or says why that is not possible. If it begins anew, the picture shows the same event as now.
    pub(super) fn edit_holding(&self, edited: Edited, slider: Option<&str>) {
        let edit = match edited {
            Ok(edit) => edit,
            Err(why) => return self.complain(why),
        };
        let anchor = match &self.store.held {
            Some(held) => held.anchor,
            None => self.with(|run, _| Anchor::of(run)),
        };
        let is_slid = slider.is_some();
        let slider = slider.map(Into::into);
        let edit = edits::holding(&self.store, edit, HeldEvent { anchor, slider });
        if !matches!(edit.action, Intent::Adjust { .. }) {
            return self.enter(edit);
        }
        self.store.dispatch(edit.action);
        let find = move |watched: &Watched| watched.with(|run, _| anchor.find(run));
        let (scenario, seed) = (self.store.scenario.clone(), self.store.seed);
        // Running time and the panel look beyond the picture.
        if is_slid
            && self.store.is_playground()
            && !self.store.playing
            && self.store.panel.is_none()
        {
            self.player.slide_to(scenario, seed, find);
        } else {
            self.player.replace_at(scenario, seed, find);
        }
        if is_slid {
            self.player.slide();
        }
        let app = self.clone();
        self.player.once_there(Callback::from(move |()| {
            let here = app.with(|run, _| lit_here(run));
            if let Some(number) = here.filter(|_| !app.store.playing) {
                app.store.dispatch(Intent::Light(number));
            }
        }));
    }

    /// Goes from the cursor to the start of the next round, and pauses there.
    pub fn next_round(&self) {
        let round = Arc::clone(&self.store.scenario);
        let next = self.with(|run, _| {
            let next = playground::next_round(&round, run);
            next.map(|next| (next, self.store.tally.with(&round, run)))
        });
        match next {
            Ok((next, tally)) => self.enter_round(next.seed, Arc::new(next), tally, None),
            Err(why) => {
                self.pause();
                self.complain(why.to_string());
            }
        }
    }

    /// Makes sure that what the visitor does now can play out.
    pub(super) fn make_room(&self) {
        let is_late = !playground::has_room(&self.store.scenario, self.player.now());
        if self.store.is_playground() && (is_late || self.player.over().is_some()) {
            self.next_round();
        }
    }

    /// Goes back to a violation that is still on somebody's screen. If the playground was going, it will go on by itself.
    pub fn return_to_violation(&self, number: usize) {
        if self.focus() != Some(number) {
            self.player.seek(self.with(|run, _| moment_of(run, number)));
            self.store.dispatch(Intent::Stop(Stopped::Violation));
        }
    }

    pub(super) fn enter_round(
        &self,
        seed: u64,
        round: Arc<Scenario>,
        tally: EarlierBreaks,
        notice: Option<String>,
    ) {
        let action = Intent::Round {
            round,
            seed,
            tally: tally.into(),
            notice,
        };
        self.enter(Edit { action, at: START });
    }

    /// Where the run is worth watching from.
    pub fn start(&self) -> SimTime {
        playground::start_of(&self.store.scenario)
    }
}
