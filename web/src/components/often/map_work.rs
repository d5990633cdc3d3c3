//! Holds the [`SliderMap`] of the tab “How often” (a grid of violation rates over two sliders), and fills it with workers while
//! the tab is open.
//! The `Subject` is the scenario that the tab analyses. A `Survey` is the statistics of its runs under one batch of seeds.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use app_logic::slider_map::SliderMap;
use app_logic::survey::SeedBatch;
use gloo_timers::callback::Timeout;
use replication::survey::Survey;
use yew::prelude::*;

use super::Subject;
use crate::app::player::Player;
use crate::workers::pool::{BatchSource, WorkerPool};

/// New results wait this long for others, and are rendered together.
const RENDER_DELAY_MS: u32 = 150;

thread_local! {
    /// The map stays while another tab is open.
    static MAP: RefCell<Option<SliderMap>> = const { RefCell::new(None) };
}

/// Reads or changes the map. Call [`use_map`] first.
pub fn with_map<T>(action: impl FnOnce(&mut SliderMap) -> T) -> T {
    MAP.with_borrow_mut(|map| action(map.as_mut().expect("the tab has made the map")))
}

/// Hands batches of seeds to the workers, and stores their results. While a slider moves, it hands out and renders nothing.
pub struct MapWork {
    player: Player,
    rerender: UseForceUpdateHandle,
    render_timer: Rc<Cell<Option<Timeout>>>,
    has_failed: Cell<bool>,
}

impl MapWork {
    /// Whether a worker did not answer.
    pub fn has_failed(&self) -> bool {
        self.has_failed.get()
    }

    /// Clears the failure, so that the next render starts new workers.
    pub fn try_again(&self) {
        self.has_failed.set(false);
        self.rerender.force_update();
    }

    fn fail(&self) {
        self.has_failed.set(true);
        self.schedule_render();
    }

    fn schedule_render(&self) {
        let (player, rerender) = (self.player.clone(), self.rerender.clone());
        let render_timer = Rc::downgrade(&self.render_timer);
        let render = move || {
            // Forgets the timer that has fired, so that the next result starts a new one.
            if let Some(timer) = render_timer.upgrade() {
                timer.take();
            }
            if !player.is_dragging() {
                rerender.force_update();
            }
        };
        let pending = self.render_timer.take();
        self.render_timer
            .set(pending.or_else(|| Some(Timeout::new(RENDER_DELAY_MS, render))));
    }
}

impl BatchSource for MapWork {
    fn next_batch(&self) -> Option<SeedBatch> {
        let is_suspended = self.has_failed() || self.player.is_dragging();
        if is_suspended {
            return None;
        }
        with_map(SliderMap::next_batch)
    }

    fn take(&self, batch: &SeedBatch, survey: &Survey, took_ms: f64) -> bool {
        with_map(|map| map.record_batch(batch, survey, took_ms));
        self.schedule_render();
        true
    }

    fn give_back(&self, batch: SeedBatch) {
        with_map(|map| map.cancel_batch(&batch));
        self.fail();
    }
}

/// Keeps the map in step with the subject's settings, and fills it. The workers stop when the component unmounts.
#[hook]
pub(super) fn use_map(subject: &Subject) -> Rc<MapWork> {
    // Unlike an effect, a memo runs during the render, which needs the map.
    use_memo(subject.clone(), |subject| {
        MAP.with_borrow_mut(|map| match map {
            Some(map) => map.follow(&subject.scenario),
            None => *map = Some(SliderMap::new(&subject.scenario)),
        });
    });
    let rerender = use_force_update();
    let work = use_memo((), |()| MapWork {
        player: subject.app.player().clone(),
        rerender,
        render_timer: Rc::default(),
        has_failed: Cell::new(false),
    });
    let pool = use_mut_ref(|| None::<Rc<WorkerPool>>);
    let source = Rc::clone(&work);
    use_effect(move || {
        let mut pool = pool.borrow_mut();
        let (done, total) = with_map(|map| map.progress());
        match &*pool {
            _ if source.has_failed() || done == total => *pool = None,
            Some(pool) => pool.wake(),
            None => {
                *pool = WorkerPool::spawn_for(source.clone(), Callback::noop());
                if pool.is_none() {
                    source.fail();
                }
            }
        }
    });
    work
}
