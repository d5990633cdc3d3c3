//! Measures the rates of live traffic in a worker, one batch at a time. If there can be no worker, the page does.

use std::cell::RefCell;
use std::rc::Rc;

use controls::playground::Playground;
use controls::playground::live::Rates;
use controls::store::Intent;
use controls::worker_api::RunSpec;
use gloo_timers::callback::Timeout;
use yew::prelude::*;

use super::requests::{MeasureRates, WorkerRequest};
use super::worker::Worker;
use crate::app::context::AppContext;

/// How long the page draws between two batches, if it has no worker.
const BREAK_MS: u32 = 100;

struct Measuring {
    app: AppContext,
    worker: RefCell<Option<Worker>>,
    /// The batch whose result is due, and the timer that makes it if no worker does.
    pending: RefCell<Option<(Playground, Option<Timeout>)>>,
    on_result: Callback<Option<Rates>>,
}

/// Keeps measuring until the store has the rates of all modes. A result is stored under its settings, so a late one is harmless.
#[hook]
pub fn use_measuring(app: &AppContext) {
    let measuring = use_memo((), |()| Measuring::new(app.clone()));
    use_effect_with(app.store().revision, move |_| measuring.go_on());
}

impl Measuring {
    fn new(app: AppContext) -> Rc<Self> {
        Rc::<Self>::new_cyclic(|this| {
            let this = this.clone();
            let on_result = Callback::from(move |rates| {
                if let Some(this) = this.upgrade() {
                    this.store(rates);
                }
            });
            Measuring {
                app,
                worker: Worker::spawn::<MeasureRates>(on_result.clone()).into(),
                pending: RefCell::default(),
                on_result,
            }
        })
    }

    fn store(&self, rates: Option<Rates>) {
        match self.pending.take().zip(rates) {
            Some(((batch, _), rates)) => self.app.dispatch(Intent::Measured(batch, rates.into())),
            None if self.worker.take().is_none() => return,
            None => {}
        }
        self.go_on();
    }

    fn go_on(&self) {
        let store = self.app.store();
        let idle = store.live().filter(|_| self.pending.borrow().is_none());
        let Some(batch) = idle.and_then(|playground| store.rates.next_batch(playground)) else {
            return;
        };
        let request = MeasureRates(RunSpec::new(&batch.scenario(), batch.seed));
        let is_sent = self
            .worker
            .borrow()
            .as_ref()
            .is_some_and(|worker| worker.send(&request).is_ok());
        let on_result = self.on_result.clone();
        let timer = (!is_sent)
            .then(|| Timeout::new(BREAK_MS, move || on_result.emit(request.answer().ok())));
        self.pending.replace(Some((batch, timer)));
    }
}
