//! The page's map, and the workers that fill it while the tab is open.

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

/// New results wait this long for others, and are drawn together.
const DRAW_MS: u32 = 150;

thread_local! {
    /// The map stays while another tab is open.
    static MAP: RefCell<Option<SliderMap>> = const { RefCell::new(None) };
}

/// Reads or changes the map. Call [`use_map`] first.
pub fn with_map<T>(look: impl FnOnce(&mut SliderMap) -> T) -> T {
    MAP.with_borrow_mut(|map| look(map.as_mut().expect("the tab has made the map")))
}

/// What the workers of the map report to. While a slider moves, they get no work and nothing is drawn.
pub struct MapWork {
    player: Player,
    redraw: UseForceUpdateHandle,
    /// The next drawing of new results.
    drawing: Rc<Cell<Option<Timeout>>>,
    has_failed: Cell<bool>,
}

impl MapWork {
    /// Whether a worker did not answer.
    pub fn has_failed(&self) -> bool {
        self.has_failed.get()
    }

    /// Goes on with new workers.
    pub fn try_again(&self) {
        self.has_failed.set(false);
        self.redraw.force_update();
    }

    fn fail(&self) {
        self.has_failed.set(true);
        self.draw_soon();
    }

    fn draw_soon(&self) {
        let (player, redraw) = (self.player.clone(), self.redraw.clone());
        let drawing = Rc::downgrade(&self.drawing);
        let draw = move || {
            drop(drawing.upgrade().map(|drawing| drawing.take()));
            if !player.state().is_dragging() {
                redraw.force_update();
            }
        };
        let due = self.drawing.take();
        self.drawing
            .set(due.or_else(|| Some(Timeout::new(DRAW_MS, draw))));
    }
}

impl BatchSource for MapWork {
    fn next_batch(&self) -> Option<SeedBatch> {
        let waits = self.has_failed() || self.player.state().is_dragging();
        (!waits).then(|| with_map(SliderMap::next_batch))?
    }

    fn take(&self, batch: &SeedBatch, given: &Survey, took_ms: f64) -> bool {
        with_map(|map| map.take(batch, given, took_ms));
        self.draw_soon();
        true
    }

    fn give_back(&self, batch: SeedBatch) {
        with_map(|map| map.give_back(&batch));
        self.fail();
    }
}

/// Makes the map follow the subject, and fills it. The workers stop with the component.
#[hook]
pub(super) fn use_map(subject: &Subject) -> Rc<MapWork> {
    use_memo(subject.clone(), |subject| {
        MAP.with_borrow_mut(|map| match map {
            Some(map) => map.follow(&subject.scenario),
            None => *map = Some(SliderMap::of(&subject.scenario)),
        });
    });
    let redraw = use_force_update();
    let work = use_memo((), |()| MapWork {
        player: subject.app.player().clone(),
        redraw,
        drawing: Rc::default(),
        has_failed: Cell::new(false),
    });
    let pool = use_mut_ref(|| None::<Rc<WorkerPool>>);
    let source = Rc::clone(&work);
    use_effect(move || {
        let mut pool = pool.borrow_mut();
        let (made, of) = with_map(|map| map.progress());
        match &*pool {
            _ if source.has_failed() || made == of => *pool = None,
            Some(pool) => pool.wake(),
            None => {
                *pool = WorkerPool::hire_for(source.clone(), Callback::noop());
                if pool.is_none() {
                    source.fail();
                }
            }
        }
    });
    work
}
