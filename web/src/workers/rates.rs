//! Measures the playground's rates in a worker, one batch at a time. If there can be no worker, the page does.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use app_logic::links::address::Address;
use app_logic::store::{Intent, PanelTab, RunPicture};
use gloo_timers::callback::Timeout;
use playground::live::RateChart;
use playground::{Batch, ModeRows, ModeTable, Playground, Rates, Situation};
use yew::prelude::*;

use super::requests::MeasureRates;
use super::worker::Worker;
use crate::app::context::{AppContext, AppProps, use_status};
use crate::app::player::SLIDER_REST_MS;

/// How long the page draws between two batches, if it has no worker.
const BREAK_MS: u32 = 100;
/// How long a worker without work is kept. In live traffic it stays, so that rates follow a slider at once.
const IDLE_MS: u32 = 3_000;

struct Measuring {
    app: AppContext,
    /// Whether it measures what the modes' rows and the cards show, and one half of the table of all modes or of
    /// the chart. Otherwise it measures the other half.
    is_main: bool,
    worker: RefCell<Option<Worker>>,
    /// Whether a worker could not be started, or has failed.
    lacks_worker: Cell<bool>,
    /// The batch whose result is due, and the timer that makes it if no worker does.
    pending: RefCell<Option<(Batch, Option<Timeout>)>>,
    on_result: Callback<Option<Rates>>,
}

/// Keeps measuring until the store has the rates that the page shows. A result is stored under its settings, so a late one
/// is harmless.
#[component]
pub fn Measurer(props: &AppProps) -> Html {
    let app = use_status(&props.app);
    use_measuring(&app, true);
    use_measuring(&app, false);
    Html::default()
}

#[hook]
fn use_measuring(app: &AppContext, is_main: bool) {
    let measuring = use_memo((), |()| Measuring::new(app.clone(), is_main));
    let store = app.store();
    let in_force = store.status().map(|status| status.settings);
    use_effect_with((store.revision, store.rates.batches, in_force), move |_| {
        // Only live traffic has rates that follow a moving slider.
        let waits = measuring.waits_for_slider();
        if !waits {
            measuring.go_on();
        }
        let resting = measuring.clone();
        let timers = (
            waits.then(|| Timeout::new(SLIDER_REST_MS, move || measuring.go_on())),
            Timeout::new(IDLE_MS, move || resting.stop_if_idle()),
        );
        move || drop(timers)
    });
}

impl Measuring {
    fn new(app: AppContext, is_main: bool) -> Rc<Self> {
        Rc::<Self>::new_cyclic(|this| {
            let this = this.clone();
            let on_result = Callback::from(move |rates| {
                if let Some(this) = this.upgrade() {
                    this.store(rates);
                }
            });
            Measuring {
                app,
                is_main,
                worker: RefCell::default(),
                lacks_worker: Cell::new(false),
                pending: RefCell::default(),
                on_result,
            }
        })
    }

    fn store(&self, rates: Option<Rates>) {
        match self.pending.take().zip(rates) {
            // Storing it would render the page once more under the moving finger.
            Some(((batch, _), _)) if self.has_slid_past(&batch.settings) => {}
            Some(((batch, _), rates)) => {
                let store = self.app.store();
                let is_open = store
                    .playground()
                    .is_some_and(|open| open.with_seed(0) == batch.settings);
                self.app.dispatch(Intent::AddRates(batch, rates.into()));
                // The rates may know a seed that the few runs at the slider's release have not found.
                if is_open && !store.is_dragging() {
                    self.app.release_slider();
                }
            }
            None => {
                self.worker.take();
                self.lacks_worker.set(true);
            }
        }
        if !self.waits_for_slider() {
            self.go_on();
        }
    }

    fn stop_if_idle(&self) {
        if self.pending.borrow().is_none()
            && !(self.is_main && self.app.store().live_traffic().is_some())
        {
            self.worker.take();
        }
    }

    fn has_slid_past(&self, batch: &Playground) -> bool {
        let is_elsewhere = |now: &Playground| now.in_mode(batch.setup.mode).setup != batch.setup;
        self.app.store().is_dragging() && self.app.store().live_traffic().is_some_and(is_elsewhere)
    }

    fn waits_for_slider(&self) -> bool {
        self.app.store().is_dragging() && self.app.store().live_traffic().is_none()
    }

    fn go_on(&self) {
        let store = self.app.store();
        let idle = store
            .playground()
            .filter(|_| self.pending.borrow().is_none());
        let Some(batch) = idle.and_then(|playground| {
            let (selection, rates) = (&store.selection, &store.rates);
            let in_force = store.status()?.settings;
            let of_all_modes = || {
                let (first, second) = Situation::ALL.split_at(2);
                let own = if self.is_main { first } else { second };
                let modes = selection.shown_modes(playground.setup.mode);
                (store.picture == RunPicture::AllModes)
                    .then(|| ModeTable::next_batch(playground, &modes, own, rates))?
            };
            // The faults at the end of the round come next, so that their rates are there in time.
            let of_sidebar = || {
                let mut all = [&in_force, playground].into_iter().filter(|_| self.is_main);
                all.find_map(|settings| ModeRows::next_batch(settings, selection, rates))
            };
            let of_chart = || {
                let has_chart =
                    store.panel == Some(PanelTab::Often) && store.live_traffic().is_some();
                let chart = has_chart.then(|| RateChart::of(&in_force))?;
                chart.next_batch(rates, self.is_main.into())
            };
            of_all_modes().or_else(of_sidebar).or_else(of_chart)
        }) else {
            return;
        };
        if self.worker.borrow().is_none() && !self.lacks_worker.get() {
            let worker = Worker::spawn::<MeasureRates>(self.on_result.clone());
            self.lacks_worker.set(worker.is_none());
            self.worker.replace(worker);
        }
        let request = MeasureRates(
            Address::of_playground(&batch.settings).to_string(),
            [batch.seeds.start, batch.seeds.end],
        );
        let is_sent = self
            .worker
            .borrow()
            .as_ref()
            .is_some_and(|worker| worker.send(&request).is_ok());
        let (on_result, own) = (self.on_result.clone(), batch.clone());
        let timer =
            (!is_sent).then(|| Timeout::new(BREAK_MS, move || on_result.emit(Some(own.measure()))));
        self.pending.replace(Some((batch, timer)));
    }
}
