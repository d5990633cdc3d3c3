//! The player: it owns the page's state, applies transitions to it, and moves the cursor (the position of playback in the run).
//!
//! The decisions are made in `app_logic` and `playback`. The player adds the browser: [`frames`] drives playback with animation
//! frames and timers, [`rendering`] updates the screen, [`look_ahead`] simulates long runs in slices, and [`drag`] follows a slider.
//! While a fully simulated run is paused, nothing runs.
//!
//! An `Intent` changes the state and keeps the open run. A `Transition` opens another run. A *scrub* is a drag of the cursor.
//! To *paint* is to move the picture's messages outside Yew, and a *tick* is one of Yew's periodic renders during playback.

mod drag;
mod frames;
mod look_ahead;
mod rendering;

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::ops::Deref;
use std::rc::Rc;
use std::sync::Arc;

use app_logic::edit::Transition;
use app_logic::store::{Intent, OpenRun, PageState};
use gloo_timers::callback::Timeout;
use playback::clock::Clock;
pub use playback::clock::Pace;
use playback::render_scheduler::{RenderGroup, RenderScheduler, Subscription};
use replication::primitives::time::SimTime;
use replication::scenario::Scenario;
use yew::Callback;

use crate::app::routing;
use crate::platform;
use drag::Drag;
use look_ahead::{LookAhead, PendingSearch};
pub use rendering::{NextPaint, Paint};

/// A scrub ends when the cursor has rested this long. That is longer than a slow machine takes to render the whole page, which
/// it would otherwise do after every movement.
const SCRUB_REST_MS: u32 = 120;

/// The initial state of a player in this page.
pub fn initial_state(scenario: Arc<Scenario>, seed: u64, story_text: &str) -> PageState {
    PageState::open_in(routing::frontend(), scenario, seed, story_text.into())
}

/// A handle to the player. Clones refer to the same player.
#[derive(Clone)]
pub struct Player(Rc<Shared>);

/// What the handles of a [`Player`] share. Dropping a timer or a frame request cancels it.
pub struct Shared {
    /// Yew's `use_reducer` would not do: its handles keep each state that they have read alive, and so every run.
    state: RefCell<Rc<PageState>>,
    /// Counts the changes of the state and the cursor, so that components can tell whether they are up to date.
    version: Cell<u32>,
    /// Renders the whole page. Its argument is the version.
    on_change: Callback<u32>,
    /// In a comparison: the player of the second run, whose cursor this player moves too.
    second: RefCell<Option<Player>>,
    is_in_viewport: Cell<bool>,
    /// Ends the scrub that is going on.
    scrub_timer: RefCell<Option<Timeout>>,
    drag: RefCell<Option<Drag>>,

    clock: RefCell<Clock>,
    scheduler: RenderScheduler,
    paint: RefCell<Option<Paint>>,
    next_paint: Cell<NextPaint>,
    /// The frame request or timer for the next move of the cursor.
    pending_update: RefCell<Option<Box<dyn Any>>>,
    /// The frame request for the next tick's render, and then the timer that measures the render.
    pending_render: RefCell<Option<Box<dyn Any>>>,

    look_ahead: RefCell<LookAhead>,
    pending_search: RefCell<Option<PendingSearch>>,
}

impl PartialEq for Player {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Deref for Player {
    type Target = Shared;

    fn deref(&self) -> &Shared {
        &self.0
    }
}

impl Player {
    /// A paused player. It calls `on_change` when the whole page must be rendered.
    pub fn new(state: PageState, on_change: Callback<u32>) -> Self {
        select_translations(&state);
        state.run.simulate_ahead(&platform::now_ms);
        let player = Player(Rc::new(Shared {
            state: Rc::new(state).into(),
            version: Cell::new(0),
            on_change,
            second: RefCell::default(),
            is_in_viewport: Cell::new(true),
            scrub_timer: RefCell::default(),
            drag: RefCell::default(),
            clock: RefCell::default(),
            scheduler: RenderScheduler::default(),
            paint: RefCell::default(),
            next_paint: Cell::new(NextPaint::Frame),
            pending_update: RefCell::default(),
            pending_render: RefCell::default(),
            look_ahead: LookAhead::Idle.into(),
            pending_search: RefCell::default(),
        }));
        player.schedule_look_ahead();
        player
    }

    /// The current state.
    pub fn state(&self) -> Rc<PageState> {
        self.state.borrow().clone()
    }

    /// The open run.
    pub fn run(&self) -> Rc<OpenRun> {
        self.state.borrow().run.clone()
    }

    /// A number that changes whenever the state or the rendered position of the cursor does.
    pub fn version(&self) -> u32 {
        self.version.get()
    }

    /// Applies an intent that keeps the open run. Another run is opened by [`Self::apply`].
    pub fn dispatch(&self, intent: Intent) {
        self.state.replace(self.state().after(intent).into());
        if self.state().last_slider().is_none() {
            self.finish_drag();
        }
        self.notify();
    }

    /// Shows the state of a transition, and moves the cursor to its target as soon as the run is simulated that far.
    pub fn apply(&self, transition: Transition) {
        select_translations(&transition.state);
        // The end of a replay changes the clock's speed, which only a render of the whole page does.
        if transition.state.last_slider().is_none() || self.state().replay.is_some() {
            self.forget_drag();
        }
        if self.is_dragging() {
            transition.simulate_for_drag(&platform::now_ms);
        } else {
            transition.simulate(&platform::now_ms);
        }
        let target = transition.cursor;
        self.state.replace(transition.state.into());
        self.look_ahead.replace(LookAhead::Idle);
        // Usually the target is found at once, and everything below happens now. In a long story it comes after a search.
        if let Some(at) = target.find(&self.run()) {
            self.show_new_run_at(at);
        } else {
            self.show_new_run_at(SimTime::ZERO);
            self.search(
                move |simulation| target.find(simulation),
                self.callback(|player, at: Option<SimTime>| {
                    player.show_new_run_at(at.unwrap_or_default());
                }),
            );
        }
        self.after_search(self.callback(move |player, ()| {
            if let Some(intent) = target.on_arrival(&player.state()) {
                player.dispatch(intent);
            }
        }));
    }

    /// Moves the cursor of a run that has just opened. Until the run is simulated that far, its start is shown.
    fn show_new_run_at(&self, at: SimTime) {
        let is_there = self.when_simulated_until(at, |player, at| {
            player.move_cursor(at);
            player.render_all();
        });
        if !is_there {
            self.move_cursor(SimTime::ZERO);
            self.render_all();
        }
        self.schedule_look_ahead();
    }

    /// Moves the cursor, as soon as the run is simulated that far. Slow components render only when the cursor rests.
    pub fn seek(&self, to: SimTime) {
        self.when_simulated_until(to, |player, to| {
            player.move_cursor(to);
            let timer = player.timeout(SCRUB_REST_MS, Player::render_all);
            player.scrub_timer.replace(Some(timer));
            player.paint(Some(player.pace()));
            player.render_now();
        });
    }

    /// Whether the user is dragging the cursor.
    pub fn is_scrubbing(&self) -> bool {
        self.scrub_timer.borrow().is_some()
    }

    fn move_cursor(&self, to: SimTime) {
        self.clock.borrow_mut().on_seek(to, platform::now_ms());
        self.run().seek(to);
    }

    /// Simulates the run again in the language that is now in use, because violations are worded as they are found.
    pub fn on_language_changed(&self) {
        let (run, at) = (self.run(), self.run().now());
        select_translations(&self.state());
        run.reopen();
        self.look_ahead.replace(LookAhead::Idle);
        run.simulate_ahead(&platform::now_ms);
        run.align();
        if self.is_searching() {
            self.refresh();
        } else {
            self.show_new_run_at(at);
        }
    }

    /// Starts or ends a comparison with the run of another player, which then follows this player's cursor.
    pub fn set_second(&self, second: Option<Player>) {
        let at = self.run().now();
        let second_run = second.as_ref().map(Player::run);
        self.run()
            .set_second_run(second_run.as_ref().map(|run| &***run));
        self.second.replace(second);
        self.run().align();
        if self.is_searching() {
            self.move_cursor(at);
        } else {
            self.show_new_run_at(at);
        }
    }

    /// Aligns the events of the two compared runs, if both have been fully simulated since the comparison began.
    pub fn align_runs(&self) {
        let at = self.run().now();
        if self.run().align() {
            self.move_cursor(at);
            self.render_all();
        }
    }

    /// Sets whether the player is scrolled into view. Playback and simulation wait while it is not.
    pub fn set_in_viewport(&self, is_in_viewport: bool) {
        if self.is_in_viewport.replace(is_in_viewport) != is_in_viewport {
            self.on_visibility_changed();
        }
    }

    /// Whether the player is in the viewport of a visible tab.
    pub fn is_visible(&self) -> bool {
        self.is_in_viewport.get() && !platform::is_hidden()
    }

    /// Suspends or resumes playback and simulation. Call this when the tab is hidden or shown.
    pub fn on_visibility_changed(&self) {
        self.clock.borrow_mut().discard_elapsed();
        self.schedule_update();
        self.schedule_look_ahead();
    }

    /// Calls `render` at each tick of a group during playback, until the subscription is dropped.
    pub fn subscribe(&self, group: RenderGroup, render: Box<dyn Fn()>) -> Rc<Subscription> {
        self.scheduler.subscribe(group, render)
    }

    /// Asks Yew to render the page, or during a drag only the slider and the picture.
    pub fn notify(&self) {
        self.increment_version();
        self.for_both_players(&|player| {
            if self.is_dragging() {
                player.scheduler.render_move();
            } else {
                player.on_change.emit(player.version());
            }
        });
    }

    fn increment_version(&self) {
        self.for_both_players(&|player| player.version.set(player.version().wrapping_add(1)));
    }

    /// Calls `action` for this player, and for that of the second run if there is one.
    fn for_both_players(&self, action: &dyn Fn(&Player)) {
        let second = self.second.borrow().clone();
        action(self);
        if let Some(second) = second {
            action(&second);
        }
    }

    /// A callback that does not keep the player alive.
    fn callback<T>(&self, action: impl Fn(&Player, T) + 'static) -> Callback<T> {
        let weak = Rc::downgrade(&self.0);
        Callback::from(move |input| {
            if let Some(shared) = weak.upgrade() {
                action(&Player(shared), input);
            }
        })
    }

    fn timeout(&self, delay_ms: u32, action: impl Fn(&Player) + 'static) -> Timeout {
        let callback = self.callback(move |player, ()| action(player));
        Timeout::new(delay_ms, move || callback.emit(()))
    }
}

/// Selects the translations of the names in the state's run. They are global, so this happens where a run is displayed.
fn select_translations(state: &PageState) {
    narration::story_language::open(&state.scenario);
}
