//! A pool of web workers that simulate batches of seeds: one for each processor, minus one for the page.
//! The batches come from the [`DesignTable`], which compares replication designs over many runs, or from another [`BatchSource`].
//! The *lab* is the page's one global `DesignTable`.

use std::cell::RefCell;
use std::rc::Rc;

use app_logic::survey::{DesignTable, SeedBatch};
use replication::survey::Survey;
use yew::Callback;

use crate::platform;
use crate::workers::requests::RunSurvey;
use crate::workers::worker::Worker;

/// More workers than this would use much memory and save little time.
const WORKERS_MAX: usize = 6;

thread_local! {
    /// Global, so that the lab's results survive while the user looks at a single run.
    static LAB: RefCell<DesignTable> = RefCell::default();
}

/// Reads or changes the lab.
pub fn with_lab<T>(access: impl FnOnce(&mut DesignTable) -> T) -> T {
    LAB.with_borrow_mut(access)
}

/// Supplies a pool with batches, and collects their results.
pub trait BatchSource {
    /// The next runs to make, if there are any now.
    fn next_batch(&self) -> Option<SeedBatch>;

    /// Accepts the survey (the statistics) of a batch, which took `took_ms`. Returns whether the survey matches the batch.
    fn take(&self, batch: &SeedBatch, survey: &Survey, took_ms: f64) -> bool;

    /// Takes back a batch that was not run.
    fn give_back(&self, batch: SeedBatch);
}

/// The lab as a source of batches.
struct PageLab;

impl BatchSource for PageLab {
    fn next_batch(&self) -> Option<SeedBatch> {
        with_lab(DesignTable::next_batch)
    }

    fn take(&self, batch: &SeedBatch, survey: &Survey, took_ms: f64) -> bool {
        with_lab(|lab| lab.record_batch(batch, survey, took_ms)).is_ok()
    }

    fn give_back(&self, batch: SeedBatch) {
        with_lab(|lab| lab.cancel_batch(batch));
    }
}

/// A worker, and the batch that it runs with its start time in milliseconds.
struct Slot {
    worker: Worker,
    running: Option<(SeedBatch, f64)>,
}

/// All workers. If this is dropped, they stop at once.
pub struct WorkerPool {
    source: Rc<dyn BatchSource>,
    slots: RefCell<Vec<Slot>>,
    /// Called after each result. The argument says whether the work goes on.
    on_progress: Callback<bool>,
}

impl Drop for WorkerPool {
    fn drop(&mut self) {
        let slots = self.slots.take().into_iter();
        let running = slots.filter_map(|slot| slot.running);
        running.for_each(|(batch, _)| self.source.give_back(batch));
    }
}

impl WorkerPool {
    /// Starts the workers for the lab. Returns `None` if this page may not have any.
    pub fn spawn(on_progress: Callback<bool>) -> Option<Rc<WorkerPool>> {
        WorkerPool::spawn_for(Rc::new(PageLab), on_progress)
    }

    /// Starts the workers for any source of batches.
    pub fn spawn_for(
        source: Rc<dyn BatchSource>,
        on_progress: Callback<bool>,
    ) -> Option<Rc<WorkerPool>> {
        let pool = Rc::new(WorkerPool {
            source,
            slots: RefCell::default(),
            on_progress,
        });
        for index in 0..worker_count() {
            let weak = Rc::downgrade(&pool);
            let on_result = Callback::from(move |survey: Option<Survey>| {
                if let Some(pool) = weak.upgrade() {
                    pool.handle_result(index, survey);
                }
            });
            let worker = Worker::spawn::<RunSurvey>(on_result)?;
            pool.slots.borrow_mut().push(Slot {
                worker,
                running: None,
            });
            pool.send_next_batch(index);
        }
        Some(pool)
    }

    /// Gives work to idle workers. Call this when there may be more work.
    pub fn wake(&self) {
        let count = self.slots.borrow().len();
        for index in 0..count {
            if self.slots.borrow()[index].running.is_none() {
                self.send_next_batch(index);
            }
        }
    }

    fn handle_result(&self, index: usize, survey: Option<Survey>) {
        let running = self.slots.borrow_mut()[index].running.take();
        let Some((batch, started_ms)) = running else {
            return;
        };
        let took_ms = platform::now_ms() - started_ms;
        let is_accepted = survey.is_some_and(|survey| self.source.take(&batch, &survey, took_ms));
        if !is_accepted {
            self.source.give_back(batch);
            let continues = false;
            return self.on_progress.emit(continues);
        }
        self.send_next_batch(index);
        let is_busy = |slot: &Slot| slot.running.is_some();
        self.on_progress
            .emit(self.slots.borrow().iter().any(is_busy));
    }

    fn send_next_batch(&self, index: usize) {
        let Some(batch) = self.source.next_batch() else {
            return;
        };
        let slot = &mut self.slots.borrow_mut()[index];
        let (document, seeds) = (batch.document.clone(), batch.seeds.clone());
        match slot.worker.send(&RunSurvey { document, seeds }) {
            Ok(()) => slot.running = Some((batch, platform::now_ms())),
            Err(_) => self.source.give_back(batch),
        }
    }
}

fn worker_count() -> usize {
    let window = web_sys::window();
    let processors = window.map_or(1.0, |window| window.navigator().hardware_concurrency());
    (processors as usize)
        .saturating_sub(1)
        .clamp(1, WORKERS_MAX)
}
