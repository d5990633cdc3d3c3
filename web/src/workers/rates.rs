//! Measures the playground's *rates* (statistics over many seeds) in two web workers, one batch of seeds at a time.
//! If there can be no worker, the page does it.
//!
//! The playground shows either one payment, or *live traffic*, a continuous workload.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use app_logic::edit::playground::Click;
use app_logic::links::address::Address;
use app_logic::store::{Intent, PanelTab, RunPicture};
use gloo_timers::callback::Timeout;
use playground::live::RateChart;
use playground::{Batch, ModeRows, ModeTable, Playground, Rates, Situation};
use yew::prelude::*;

use super::requests::MeasureRates;
use super::worker::Worker;
use crate::app::context::{AppContext, AppProps, use_status};

/// The pause between two batches, in which the page can render, if it has no worker.
const PAUSE_MS: u32 = 100;
/// How long a worker without work is kept. In live traffic it stays, so that rates follow a slider at once.
const IDLE_MS: u32 = 3_000;

struct RateMeasurer {
    app: AppContext,
    /// The main measurer does the cards and the table beside the picture, and one half of "All modes" or of the chart.
    /// The other one does the other half.
    is_main: bool,
    worker: RefCell<Option<Worker>>,
    /// Whether a worker could not be started, or has failed.
    lacks_worker: Cell<bool>,
    /// The batch whose result is due, and the timer that makes it if no worker does.
    pending: RefCell<Option<(Batch, Option<Timeout>)>>,
    on_result: Callback<Option<Rates>>,
}

/// Keeps measuring until the store has the rates that the page shows. A result is stored under its settings, so a late one
/// is harmless. Each batch starts at a render, so none starts while a slider is dragged.
#[component]
pub fn Measurer(props: &AppProps) -> Html {
    let app = use_status(&props.app);
    let (main, auxiliary) = (true, false);
    use_measurer(&app, main);
    use_measurer(&app, auxiliary);
    Html::default()
}

#[hook]
fn use_measurer(app: &AppContext, is_main: bool) {
    let measurer = use_memo((), |()| RateMeasurer::new(app.clone(), is_main));
    let store = app.store();
    // The playground's settings and faults at the position of playback.
    let in_force = store.status().map(|status| status.settings.clone());
    use_effect_with((store.revision, store.rates.batches, in_force), move |_| {
        measurer.start_next_batch();
        let timer = Timeout::new(IDLE_MS, move || measurer.stop_if_idle());
        move || drop(timer)
    });
}

impl RateMeasurer {
    fn new(app: AppContext, is_main: bool) -> Rc<Self> {
        Rc::<Self>::new_cyclic(|this| {
            let this = this.clone();
            let on_result = Callback::from(move |rates| {
                if let Some(this) = this.upgrade() {
                    this.handle_result(rates);
                }
            });
            RateMeasurer {
                app,
                is_main,
                worker: RefCell::default(),
                lacks_worker: Cell::new(false),
                pending: RefCell::default(),
                on_result,
            }
        })
    }

    fn handle_result(&self, rates: Option<Rates>) {
        match self.pending.take().zip(rates) {
            Some(((batch, _), rates)) => {
                let store = self.app.store();
                // A batch's settings have the seed 0.
                let is_open = store
                    .playground()
                    .is_some_and(|open| open.with_seed(0) == batch.settings);
                self.app.dispatch(Intent::AddRates(batch, rates.into()));
                // Releasing a slider looks for a seed with which the payment goes wrong. The new rates may know one, so look again.
                if is_open && store.has_slid_payment() && !self.app.player().is_dragging() {
                    self.app.click(Click::Release);
                }
            }
            None => {
                self.worker.take();
                self.lacks_worker.set(true);
                self.start_next_batch();
            }
        }
    }

    fn stop_if_idle(&self) {
        let stays_ready = self.is_main && self.app.store().live_traffic().is_some();
        if self.pending.borrow().is_none() && !stays_ready {
            self.worker.take();
        }
    }

    /// The next runs that the page needs from this measurer.
    fn next_batch(&self) -> Option<Batch> {
        let store = self.app.store();
        let (playground, selection, rates) = (store.playground()?, &store.selection, &store.rates);
        let in_force = store.status()?.settings.clone();
        if store.picture == RunPicture::AllModes {
            let (first, second) = Situation::ALL.split_at(2);
            let situations = if self.is_main { first } else { second };
            let modes = selection.shown_modes(playground.setup.mode);
            if let Some(batch) = ModeTable::next_batch(playground, &modes, situations, rates) {
                return Some(batch);
            }
        }
        // First the faults in force now. Then those at the end of the run, so that their rates are ready when they strike.
        let for_sidebar = |settings: &Playground| ModeRows::next_batch(settings, selection, rates);
        if self.is_main
            && let Some(batch) = for_sidebar(&in_force).or_else(|| for_sidebar(playground))
        {
            return Some(batch);
        }
        let has_chart = store.panel == Some(PanelTab::Often) && store.live_traffic().is_some();
        let chart = has_chart.then(|| RateChart::around(&in_force))?;
        let half = usize::from(self.is_main);
        chart.next_batch(rates, half)
    }

    fn start_next_batch(&self) {
        if self.pending.borrow().is_some() {
            return;
        }
        let Some(batch) = self.next_batch() else {
            return;
        };
        if self.worker.borrow().is_none() && !self.lacks_worker.get() {
            let worker = Worker::spawn::<MeasureRates>(self.on_result.clone());
            self.lacks_worker.set(worker.is_none());
            self.worker.replace(worker);
        }
        let request = MeasureRates(
            Address::from_playground(&batch.settings).to_string(),
            [batch.seeds.start, batch.seeds.end],
        );
        let is_sent =
            (self.worker.borrow().as_ref()).is_some_and(|worker| worker.send(&request).is_ok());
        let (on_result, local) = (self.on_result.clone(), batch.clone());
        let timer = (!is_sent)
            .then(|| Timeout::new(PAUSE_MS, move || on_result.emit(Some(local.measure()))));
        self.pending.replace(Some((batch, timer)));
    }
}
