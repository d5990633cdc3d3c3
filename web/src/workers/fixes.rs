//! Drives a [`Job`] that needs many runs, such as the search for fixes, by sending its tasks to a web worker one at a time.
//!
//! If there can be no worker, the page makes the runs, in time slices that leave it time to render. The job lives
//! outside the virtual DOM, and notifies the page when there are new results.
//! A *fix* is a change of settings that prevents a violation. A *task* asks for runs of one scenario under one or many seeds.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use app_logic::searches::fixes::{Job, Work, WorkProgress};
use app_logic::worker_api::RunSpec;
use gloo_timers::callback::Timeout;
use replication::fixes::{self, TaskResult};
use replication::scenario::Scenario;
use text::language::is_translating;
use yew::prelude::*;

use crate::platform;
use crate::workers::requests::RunTrial;
use crate::workers::worker::Worker;

/// The longest time that the job may block the page.
const SLICE_MS: f64 = 10.0;

/// Runs at most one job, and keeps its results. All clones share that job.
pub struct FixWorker<W = fixes::FixSearch>(Rc<Inner<W>>);

impl<W> Clone for FixWorker<W> {
    fn clone(&self) -> Self {
        FixWorker(Rc::clone(&self.0))
    }
}

struct Inner<W> {
    job: RefCell<Option<Job<W>>>,
    /// The worker that makes the runs, if there can be one.
    worker: RefCell<Option<Worker>>,
    /// The timer of the next time slice, if the page makes the runs itself.
    next_slice: RefCell<Option<Timeout>>,
    listener: Callback<()>,
}

/// A [`FixWorker`] of the component's own. The component is rendered again when there are new results.
#[hook]
pub fn use_runner<W: Work + 'static>() -> FixWorker<W> {
    let redraw = use_force_update();
    let runner = use_state(|| FixWorker::new(Callback::from(move |()| redraw.force_update())));
    FixWorker::clone(&runner)
}

impl<W: Work + 'static> FixWorker<W> {
    /// Starts without a job. `listener` is called when there are new results.
    pub fn new(listener: Callback<()>) -> Self {
        FixWorker(Rc::new(Inner {
            job: RefCell::default(),
            worker: RefCell::default(),
            next_slice: RefCell::default(),
            listener,
        }))
    }

    /// Calls `read` with the job, if there is one.
    pub fn with_job<T>(&self, read: impl FnOnce(&Job<W>) -> T) -> Option<T> {
        self.0.job.borrow().as_ref().map(read)
    }

    /// Starts a job, which replaces the old one.
    pub fn start(&self, job: Job<W>) {
        self.replace_job(Some(job));
        let weak = Rc::downgrade(&self.0);
        let on_result = Callback::from(move |result: Option<TaskResult>| {
            if let Some(this) = weak.upgrade() {
                Inner::receive(&this, result);
            }
        });
        self.0.worker.replace(Worker::spawn::<RunTrial>(on_result));
        Inner::run_next_task(&self.0);
        self.0.notify();
    }

    /// Removes the results.
    pub fn clear(&self) {
        self.replace_job(None);
        self.0.notify();
    }

    /// Cancels an unfinished job that is not about this run. Call this when another run is opened.
    pub fn cancel_unless_about(&self, scenario: &Arc<Scenario>, seed: u64) {
        let is_obsolete = |job: &Job<W>| job.task().is_some() && !job.is_for(scenario, seed);
        if self.0.job.borrow().as_ref().is_some_and(is_obsolete) {
            self.replace_job(None);
        }
    }

    /// Replaces the job, and stops the worker and the timer of the old one.
    fn replace_job(&self, job: Option<Job<W>>) {
        self.0.worker.take();
        self.0.next_slice.take();
        self.0.job.replace(job);
    }
}

impl<W: Work + 'static> Inner<W> {
    fn notify(&self) {
        self.listener.emit(());
    }

    /// Handles the worker's result, which is `None` if the worker has failed.
    fn receive(this: &Rc<Self>, result: Option<TaskResult>) {
        if let Some(job) = this.job.borrow_mut().as_mut() {
            let is_first = !job.has_begun();
            let is_accepted = match result {
                Some(result) => job.receive(result),
                None => false,
            };
            if !is_accepted {
                this.worker.take();
                // If the worker has not made any run at all, workers do not work here. Then the page makes the runs.
                if !is_first {
                    job.end(WorkProgress::Failed);
                }
            }
        }
        Inner::run_next_task(this);
        this.notify();
    }

    /// Starts the next runs, if there are any left.
    fn run_next_task(this: &Rc<Self>) {
        let job = this.job.borrow();
        let Some(task) = job.as_ref().and_then(Job::<W>::task) else {
            this.worker.take();
            return;
        };
        // A task with 0 seeds is a single trial. Its result has sentences and names in it, and a worker knows only English.
        let needs_language = task.seeds == 0 && is_translating();
        if !needs_language && let Some(worker) = &*this.worker.borrow() {
            let run = RunSpec::new(&task.scenario, task.seed);
            let seeds = task.seeds;
            if worker.send(&RunTrial { run, seeds }).is_ok() {
                return;
            }
        }
        let weak = Rc::downgrade(this);
        let next_slice = Timeout::new(0, move || {
            let Some(this) = weak.upgrade() else { return };
            let mut job = this.job.take();
            let has_new_result = job
                .as_mut()
                .is_some_and(|job| job.run_locally(SLICE_MS, &platform::now_ms));
            this.job.replace(job);
            Inner::run_next_task(&this);
            if has_new_result {
                this.notify();
            }
        });
        this.next_slice.replace(Some(next_slice));
    }
}
