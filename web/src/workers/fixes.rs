//! Lets a worker or the page do work that takes many runs ([`app_logic::searches::fixes`]).
//!
//! If there can be no worker, the page makes the runs, in pieces that leave it time to draw. Like the run, the work is
//! outside the virtual DOM, and tells the page when there are new results.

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

/// The longest time that a piece of work may hold up the page, in milliseconds.
const PIECE_MS: f64 = 10.0;

/// The current or the last work, if there is any. It is cheap to clone: all clones are the same.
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
    /// The next piece of the work, if the page does it.
    piece: RefCell<Option<Timeout>>,
    listener: Callback<()>,
}

/// A runner of the component's own. The component is drawn again when there are new results.
#[hook]
pub fn use_runner<W: Work + 'static>() -> FixWorker<W> {
    let redraw = use_force_update();
    let runner = use_state(|| FixWorker::new(Callback::from(move |()| redraw.force_update())));
    FixWorker::clone(&runner)
}

impl<W: Work + 'static> FixWorker<W> {
    /// A runner without work. `listener` is called when there are new results.
    pub fn new(listener: Callback<()>) -> Self {
        FixWorker(Rc::new(Inner {
            job: RefCell::default(),
            worker: RefCell::default(),
            piece: RefCell::default(),
            listener,
        }))
    }

    /// Calls `look` with the work, if there is any.
    pub fn look<T>(&self, look: impl FnOnce(&Job<W>) -> T) -> Option<T> {
        self.0.job.borrow().as_ref().map(look)
    }

    /// Starts new work, which replaces the old.
    pub fn start(&self, job: Job<W>) {
        self.put(Some(job));
        let weak = Rc::downgrade(&self.0);
        let heard = Callback::from(move |result: Option<TaskResult>| {
            if let Some(this) = weak.upgrade() {
                Inner::receive(&this, result);
            }
        });
        self.0.worker.replace(Worker::spawn::<RunTrial>(heard));
        Inner::go_on(&self.0);
        self.0.tell();
    }

    /// Removes the results.
    pub fn forget(&self) {
        self.put(None);
        self.0.tell();
    }

    /// Call this when another run is opened. Work on the run before is given up.
    pub fn keep_to(&self, scenario: &Arc<Scenario>, seed: u64) {
        let astray = |job: &Job<W>| job.task().is_some() && !job.is_about(scenario, seed);
        if self.0.job.borrow().as_ref().is_some_and(astray) {
            self.put(None);
        }
    }

    /// Replaces the work, and stops everything that was done for the old.
    fn put(&self, job: Option<Job<W>>) {
        self.0.worker.take();
        self.0.piece.take();
        self.0.job.replace(job);
    }
}

impl<W: Work + 'static> Inner<W> {
    fn tell(&self) {
        self.listener.emit(());
    }

    /// The worker has made the runs, or has failed.
    fn receive(this: &Rc<Self>, result: Option<TaskResult>) {
        if let Some(job) = this.job.borrow_mut().as_mut() {
            let is_first = !job.has_begun();
            if !result.is_some_and(|result| job.receive(result)) {
                this.worker.take();
                // If the worker has not made any run at all, workers do not work here. Then the page makes the runs.
                if !is_first {
                    job.end(WorkProgress::Failed);
                }
            }
        }
        Inner::go_on(this);
        this.tell();
    }

    /// Starts the next runs, if there are any left.
    fn go_on(this: &Rc<Self>) {
        let job = this.job.borrow();
        let Some(task) = job.as_ref().and_then(Job::<W>::task) else {
            this.worker.take();
            return;
        };
        // A trial has sentences and names in it, and a worker knows no language but English.
        let needs_language = task.seeds == 0 && is_translating();
        if !needs_language && let Some(worker) = &*this.worker.borrow() {
            let run = RunSpec::new(&task.scenario, task.seed);
            let seeds = task.seeds;
            if worker.send(&RunTrial { run, seeds }).is_ok() {
                return;
            }
        }
        let weak = Rc::downgrade(this);
        let piece = Timeout::new(0, move || {
            let Some(this) = weak.upgrade() else { return };
            let mut job = this.job.take();
            let news = job
                .as_mut()
                .is_some_and(|job| job.go_on(PIECE_MS, &platform::now_ms));
            this.job.replace(job);
            Inner::go_on(&this);
            if news {
                this.tell();
            }
        });
        this.piece.replace(Some(piece));
    }
}
