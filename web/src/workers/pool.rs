//! The workers that make the many runs of a [`Lab`] or a map: as many as the machine has processors, minus one for the page.

use std::cell::RefCell;
use std::rc::Rc;

use app_logic::survey::{Lab, SeedBatch};
use replication::survey::Survey;
use yew::Callback;

use crate::platform;
use crate::workers::requests::RunSurvey;
use crate::workers::worker::Worker;

/// More workers than this would use much memory and save little time.
const WORKERS_MAX: usize = 6;

thread_local! {
    /// The lab stays while the visitor looks at a run.
    static LAB: RefCell<Lab> = RefCell::default();
}

/// Reads or changes the lab.
pub fn with_lab<T>(look: impl FnOnce(&mut Lab) -> T) -> T {
    LAB.with_borrow_mut(look)
}

/// What a pool works for.
pub trait BatchSource {
    /// The next runs to make, if there are any now.
    fn next_batch(&self) -> Option<SeedBatch>;

    /// Takes the survey of a batch, which took `took_ms`. Returns whether it is the survey of that batch.
    fn take(&self, batch: &SeedBatch, given: &Survey, took_ms: f64) -> bool;

    /// Takes back a batch that was not run.
    fn give_back(&self, batch: SeedBatch);
}

/// The lab of [`with_lab`].
struct PageLab;

impl BatchSource for PageLab {
    fn next_batch(&self) -> Option<SeedBatch> {
        with_lab(Lab::next_batch)
    }

    fn take(&self, batch: &SeedBatch, given: &Survey, took_ms: f64) -> bool {
        with_lab(|lab| lab.take(batch, given, took_ms)).is_ok()
    }

    fn give_back(&self, batch: SeedBatch) {
        with_lab(|lab| lab.give_back(batch));
    }
}

/// A worker, and the batch that it runs, with the time at which it started.
struct Slot {
    worker: Worker,
    runs: Option<(SeedBatch, f64)>,
}

/// All workers. If this is dropped, they stop at once.
pub struct WorkerPool {
    source: Rc<dyn BatchSource>,
    slots: RefCell<Vec<Slot>>,
    /// Called after each result. The argument says whether the work goes on.
    tell: Callback<bool>,
}

impl Drop for WorkerPool {
    fn drop(&mut self) {
        let runs = self.slots.take().into_iter().filter_map(|slot| slot.runs);
        runs.for_each(|(batch, _)| self.source.give_back(batch));
    }
}

impl WorkerPool {
    /// Starts the workers for the lab. Returns `None` if this page may not have any.
    pub fn hire(tell: Callback<bool>) -> Option<Rc<WorkerPool>> {
        WorkerPool::hire_for(Rc::new(PageLab), tell)
    }

    /// The same for any source of batches.
    pub fn hire_for(source: Rc<dyn BatchSource>, tell: Callback<bool>) -> Option<Rc<WorkerPool>> {
        let pool = Rc::new(WorkerPool {
            source,
            slots: RefCell::default(),
            tell,
        });
        for place in 0..workers() {
            let weak = Rc::downgrade(&pool);
            let heard = Callback::from(move |given: Option<Survey>| {
                if let Some(pool) = weak.upgrade() {
                    pool.hear(place, given);
                }
            });
            let worker = Worker::spawn::<RunSurvey>(heard)?;
            pool.slots.borrow_mut().push(Slot { worker, runs: None });
            pool.go_on(place);
        }
        Some(pool)
    }

    /// Gives work to idle workers. Call this when there may be more work.
    pub fn wake(&self) {
        let idle = |(place, slot): (usize, &Slot)| slot.runs.is_none().then_some(place);
        let idle: Vec<usize> = self
            .slots
            .borrow()
            .iter()
            .enumerate()
            .filter_map(idle)
            .collect();
        idle.into_iter().for_each(|place| self.go_on(place));
    }

    fn hear(&self, place: usize, given: Option<Survey>) {
        let runs = self.slots.borrow_mut()[place].runs.take();
        let Some((batch, since_ms)) = runs else {
            return;
        };
        let took_ms = platform::now_ms() - since_ms;
        let is_taken = given.is_some_and(|given| self.source.take(&batch, &given, took_ms));
        if !is_taken {
            self.source.give_back(batch);
            return self.tell.emit(false);
        }
        self.go_on(place);
        let works = |slot: &Slot| slot.runs.is_some();
        self.tell.emit(self.slots.borrow().iter().any(works));
    }

    fn go_on(&self, place: usize) {
        let Some(batch) = self.source.next_batch() else {
            return;
        };
        let slot = &mut self.slots.borrow_mut()[place];
        let (document, seeds) = (batch.document.clone(), batch.seeds.clone());
        match slot.worker.send(&RunSurvey { document, seeds }) {
            Ok(()) => slot.runs = Some((batch, platform::now_ms())),
            Err(_) => self.source.give_back(batch),
        }
    }
}

fn workers() -> usize {
    let window = web_sys::window();
    let processors = window.map_or(1.0, |window| window.navigator().hardware_concurrency());
    (processors as usize)
        .saturating_sub(1)
        .clamp(1, WORKERS_MAX)
}
