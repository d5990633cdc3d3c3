//! The context's verbs for the playground, and for all changes that keep an event in the picture.

use controls::clicks::{Click, Clicked};
use controls::edits::{self, Edited};
use controls::playback::anchor::Anchor;
use controls::playback::lamps::violation_of;
use controls::playback::violations::{lit_here, moment_of};
use controls::playback::watched::Watched;
use controls::playground::{self, Playground, Setup};
use controls::store::HeldEvent;
use replication::primitives::time::SimTime;
use replication::promise::PromiseId;
use replication::scenario::{Scenario, ScenarioError};
use yew::Callback;

use super::AppContext;
use crate::app::player::open;
use crate::app::store::{Intent, PanelTab, Stopped};

/// A run with more records takes too long to be made again for each move of a slider.
const LIVE_RECORDS_MAX: usize = 20_000;

impl AppContext {
    /// Does what a click in the playground does.
    pub fn click(&self, click: Click) {
        let Some(playground) = self.store.playground() else {
            return;
        };
        let is_slid = matches!(click, Click::Slide(..) | Click::Adjust(_, Some(_)));
        self.player.catch_up();
        let intent = Clicked {
            store: &self.store,
            playground,
            watched: &self.player,
            open,
        }
        .apply(click);
        self.store.dispatch(intent);
        self.player.arrive(self.player.now());
        if is_slid {
            self.player.slide();
        }
    }

    /// The same, or says why the value can't be changed so.
    pub fn try_click(&self, click: Result<Click, ScenarioError>) {
        match click {
            Ok(click) => self.click(click),
            Err(why) => self.complain(why.to_string()),
        }
    }

    /// Shows how a promise breaks.
    pub fn show_promise(&self, promise: PromiseId) {
        self.pause();
        if let Some(playground) = self.store.playground() {
            return self.click(Click::Lamp(promise, playground.setup.mode));
        }
        match self.with(|run, _| violation_of(run, promise)) {
            Some(number) => self.show_violation(number),
            // The story stays open, and the panel says what the promise means.
            None => self.show_panel(Some(PanelTab::Why)),
        }
    }

    /// Notes the value from which a link has made the open round.
    pub fn adopt(&self, playground: Playground) {
        self.store.dispatch(Intent::Adopt(playground.into()));
    }

    /// Sets the author's captions.
    pub fn set_captions(&self, captions: &[controls::playback::cached_run::FigureCaption]) {
        self.store.dispatch(Intent::Captions(captions.into()));
        self.player.cached_mut().set_captions(captions.to_vec());
    }

    /// Moves the sliders to where a scenario has them. The seed stays.
    pub fn move_sliders(&self, there: &Scenario) {
        if let Some(playground) = self.store.playground() {
            return self.click(Click::Adjust(playground.with_setup(Setup::of(there)), None));
        }
        self.player.catch_up();
        let scenario = there.with("/seed", self.store.scenario.seed.into());
        self.edit_holding(
            edits::adjust(&self.store, self.player.now(), scenario),
            None,
        );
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
        self.player.replace_at(scenario, seed, find);
        if is_slid {
            self.player.slide();
        }
        let app = self.clone();
        self.player.once_there(Callback::from(move |()| {
            let here = app.with(|run, _| lit_here(run));
            if let Some(number) = here.filter(|_| !app.store.playback.is_playing()) {
                app.store.dispatch(Intent::Light(number));
            }
        }));
    }

    /// Goes back to a violation that is still on somebody's screen. If the playground was going, it will go on by itself.
    pub fn return_to_violation(&self, number: usize) {
        if self.focus() != Some(number) {
            self.player.seek(self.with(|run, _| moment_of(run, number)));
            self.store.dispatch(Intent::Stop(Stopped::Violation));
        }
    }

    /// Where the run is worth watching from.
    pub fn start(&self) -> SimTime {
        playground::start_of(&self.store.scenario)
    }
}
