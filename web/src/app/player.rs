//! The player. It holds the page's state, and moves the cursor of the open run outside the virtual DOM.
//!
//! [`playback::simulation`] finds the moments worth seeing, and [`playback::clock`] decides how the cursor moves. This
//! module adds the browser's frames and timeouts. While time runs, the player moves the cursor at each turn, paints,
//! and lets Yew draw the parts of the page whose turn it is. If the messages can't move by themselves until the next
//! turn, the cursor moves with each frame. If time stands still, or nobody can see the page, nothing runs at all.

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};
use std::sync::Arc;

use controls::clicks::{self, Transition};
use controls::texts::bidi::for_screen;
use gloo_render::request_animation_frame;
use gloo_timers::callback::Timeout;
pub use playback::clock::Pace;
use playback::clock::{Clock, STEP_MS};
use playback::own_promises::with_other_promises;
use playback::render_scheduler::{Drawer, Part, Turns};
use playback::simulation::Simulation;
use playback::speed::Speed;
use playback::stage_changes::next_change;
use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::scenario::Scenario;
use scene::SceneIndex;
use yew::Callback;

use crate::app::stories;
use crate::platform;
use controls::store::{Intent, OpenRun, PageState};

/// While the visitor scrubs, parts of the page that are read wait until the cursor rests this long, in milliseconds. It
/// is longer than a slow machine takes to draw all parts. Otherwise it would draw them after each movement.
const SETTLED_MS: u32 = 120;
/// The same for a slider of a setting. Its places are further apart, and each move makes a new run.
const SLID_MS: u32 = 250;
/// While the page looks ahead in a run, it does so for this long at once, in milliseconds, and then takes a break of this
/// length. So it stays responsive.
const LOOK_AHEAD_MS: (f64, u32) = (30.0, 10);
/// The same while time runs, which needs most of the time.
const LOOK_AHEAD_WHILE_PLAYING_MS: (f64, u32) = (20.0, 100);
/// If a moment is not known after this time, in milliseconds, the page goes on, and comes back to it later.
const LOOK_AHEAD_AT_ONCE_MS: f64 = 60.0;

/// Draws the moving messages at the cursor. The last argument says how the cursor moves, if time runs.
pub type Paint = Box<dyn FnMut(&dyn Run, &SceneIndex, Option<Pace>) -> Again>;

/// When the moving messages have to be painted again while time runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Again {
    /// In the next frame.
    Frame,
    /// At the next turn. Until then they move by themselves.
    Turn,
}

/// A drag that is going on. Slow parts of the page wait until it rests.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Gesture {
    /// It moves the cursor.
    Scrub,
    /// It changes a setting, and so replaces the run.
    Slide,
}

/// The simulation of what lies ahead of the cursor.
enum LookAhead {
    Idle,
    Scheduled {
        _timer: Timeout,
    },
    /// The visitor has stopped it.
    Cancelled,
}

/// Looks for a moment in what is made of a run.
type Find = dyn Fn(&Simulation) -> Option<SimTime>;

/// A moment that the page waits for, because it is in a part of the run that is not made yet.
struct Wanted {
    find: Box<Find>,
    found: Callback<Option<SimTime>>,
    /// What else waits for it.
    after: Vec<Callback<()>>,
}

/// The first state of a page.
pub fn first_state(scenario: Arc<Scenario>, seed: u64, written: &str) -> PageState {
    PageState::with_preparation(scenario, seed, written.into(), shown)
}

/// The scenario for a run on the screen. From now on, names are shown as those of this story are.
fn shown(scenario: Arc<Scenario>) -> Arc<Scenario> {
    scene::language::open(&scenario);
    for_screen(if stories::is_small() {
        scenario
    } else {
        with_other_promises(scenario)
    })
}

/// Plays the open run. It is cheap to clone: all clones are the same player.
#[derive(Clone)]
pub struct Player(Rc<Inner>);

struct Inner {
    /// This is not in `use_reducer`, whose handles keep each state that they have read, and so would keep every run.
    state: RefCell<Rc<PageState>>,
    /// The player of the run beside this one, with the same cursor.
    beside: RefCell<Option<Player>>,
    paint: RefCell<Option<Paint>>,
    /// Renders the whole page. It gets the version.
    listener: Callback<u32>,
    turns: Turns,
    clock: RefCell<Clock>,
    again: Cell<Again>,
    on_screen: Cell<bool>,
    version: Cell<u32>,
    // The fields below are frames and timeouts. If one is dropped, it never fires.
    /// The next move of the cursor.
    beat: RefCell<Option<Box<dyn Any>>>,
    /// The frame that will draw the parts whose turn it is, and then the timeout that measures how long that took.
    drawing: RefCell<Option<Box<dyn Any>>>,
    /// With the timeout that ends it.
    gesture: RefCell<Option<(Gesture, Timeout)>>,
    /// The next look ahead, until the end of the run is known.
    looking: RefCell<LookAhead>,
    /// The moment that the page waits for, if it waits.
    wanted: RefCell<Option<Wanted>>,
}

impl PartialEq for Player {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Player {
    /// A player at the start of a run. `listener` is called when the whole page must be rendered.
    pub fn new(state: PageState, listener: Callback<u32>) -> Self {
        let player = Player(Rc::new(Inner {
            state: Rc::new(state).into(),
            beside: RefCell::default(),
            paint: RefCell::default(),
            listener,
            turns: Turns::default(),
            clock: RefCell::default(),
            again: Cell::new(Again::Frame),
            on_screen: Cell::new(true),
            version: Cell::new(0),
            beat: RefCell::default(),
            drawing: RefCell::default(),
            gesture: RefCell::default(),
            looking: LookAhead::Idle.into(),
            wanted: RefCell::default(),
        }));
        player.run().look_ahead(&platform::now_ms);
        Inner::plan_look_ahead(&player.0);
        player
    }

    /// The newest state.
    pub fn state(&self) -> Rc<PageState> {
        self.0.state.borrow().clone()
    }

    /// Its run.
    pub fn run(&self) -> Rc<OpenRun> {
        self.0.run()
    }

    /// Applies an intent that keeps the open run.
    pub fn dispatch(&self, intent: Intent) {
        self.0.dispatch(intent);
    }

    /// Renders the page again, because something outside the state has changed.
    pub fn notify(&self) {
        self.0.notify();
    }

    /// Puts another run beside this one, with the same cursor. `None` removes it.
    pub fn set_beside(&self, beside: Option<Player>) {
        let at = self.run().now();
        self.run().put_beside(
            beside
                .as_ref()
                .map(Player::run)
                .as_deref()
                .map(|run| &**run),
        );
        self.0.beside.replace(beside);
        self.run().align();
        match self.is_waiting() {
            true => self.0.put_down(at),
            false => self.arrive(at),
        }
    }

    /// Aligns the run beside this one, if both have become known since it was put there.
    pub fn align(&self) {
        let at = self.run().now();
        if self.run().align() {
            self.0.put_down(at);
            self.0.show(false);
        }
    }

    /// Counts the changes that the page, or a part of it, was told about.
    pub fn version(&self) -> u32 {
        self.0.version.get()
    }

    /// Whether the visitor is dragging the cursor.
    pub fn is_scrubbing(&self) -> bool {
        matches!(*self.0.gesture.borrow(), Some((Gesture::Scrub, _)))
    }

    /// Moves the cursor to where the messages on the screen are by now. Call this before time stops, so that nothing
    /// jumps.
    pub fn catch_up(&self) {
        let (cursor, next_stop) = self.0.ahead();
        let mut clock = self.0.clock.borrow_mut();
        let now_ms = platform::now_ms();
        if let Some(to) = self
            .run()
            .with_pacing(|pacing| clock.catch_up(pacing, cursor, next_stop, now_ms))
        {
            self.run().seek(to);
            self.0.count_change();
        }
    }

    /// Moves the cursor. If the run is not known that far, this takes a while, and the page goes on meanwhile.
    pub fn seek(&self, to: SimTime) {
        let weak = Rc::downgrade(&self.0);
        self.reach(to, move || {
            let Some(this) = weak.upgrade() else { return };
            this.put_down(to);
            Inner::begin_gesture(&this, Gesture::Scrub, SETTLED_MS);
            this.show(true);
        });
    }

    /// Call this when a slider has replaced the run. Then only the picture follows at once, and the other parts of the
    /// page wait until the slider rests.
    pub fn slide(&self) {
        Inner::begin_gesture(&self.0, Gesture::Slide, SLID_MS);
    }

    /// Goes to a state whose run a slider has made as far as `cursor`. The rest of it is made when the slider rests.
    pub fn slide_to(&self, next: PageState, cursor: SimTime) {
        self.0.state.replace(next.into());
        self.0.looking.replace(LookAhead::Idle);
        self.arrive(cursor);
        self.slide();
        Inner::plan_look_ahead(&self.0);
    }

    /// Whether a slider is moving.
    pub fn is_sliding(&self) -> bool {
        matches!(*self.0.gesture.borrow(), Some((Gesture::Slide, _)))
    }

    /// Goes to a state that may have a new run. The cursor moves to the moment that `find` returns as soon as enough of that
    /// run is known.
    pub fn transition(
        &self,
        next: PageState,
        find: impl Fn(&Simulation) -> Option<SimTime> + 'static,
    ) {
        self.0.state.replace(next.into());
        self.0.looking.replace(LookAhead::Idle);
        self.run().look_ahead(&platform::now_ms);
        if let Some(at) = find(&self.run()) {
            return self.arrive(at);
        }
        self.arrive(SimTime::ZERO);
        let player = self.clone();
        let found =
            Callback::from(move |at: Option<SimTime>| player.arrive(at.unwrap_or_default()));
        self.wait_for(find, found);
    }

    /// Call this when the language has changed. A run keeps the words that it has made, so it is opened again.
    pub fn reword(&self) {
        let at = self.run().now();
        self.run()
            .with(|run, _| scene::language::open(run.scenario()));
        self.run().open_again();
        self.0.looking.replace(LookAhead::Idle);
        self.run().look_ahead(&platform::now_ms);
        self.run().align();
        match self.is_waiting() {
            true => self.changed(),
            false => self.arrive(at),
        }
    }

    /// Moves the cursor of a run that has just come, and shows it. Until it is known that far, it is shown at its start.
    fn arrive(&self, at: SimTime) {
        let weak = Rc::downgrade(&self.0);
        let is_there = self.reach(at, move || {
            if let Some(this) = weak.upgrade() {
                this.put_down(at);
                this.show(false);
            }
        });
        if !is_there {
            self.0.put_down(SimTime::ZERO);
            self.0.show(false);
        }
        Inner::plan_look_ahead(&self.0);
    }

    /// Calls `there` as soon as the run is known up to a moment. Returns whether that was at once.
    fn reach(&self, to: SimTime, there: impl Fn() + 'static) -> bool {
        let is_there = move |simulation: &Simulation| simulation.is_known_at(to).then_some(to);
        self.wait_for(is_there, Callback::from(move |_| there()))
    }

    /// Looks ahead until `find` returns a moment, or until the whole run is known. Then it calls `found`. If that takes
    /// longer, the page goes on meanwhile. Returns whether it was done at once.
    ///
    /// This replaces what was looked for before.
    pub fn wait_for(
        &self,
        find: impl Fn(&Simulation) -> Option<SimTime> + 'static,
        found: Callback<Option<SimTime>>,
    ) -> bool {
        let until_ms = platform::now_ms() + LOOK_AHEAD_AT_ONCE_MS;
        self.0.wanted.replace(Some(Wanted {
            find: Box::new(find),
            found,
            after: Vec::new(),
        }));
        while !self.0.meet() {
            if platform::now_ms() > until_ms {
                let was_cancelled = matches!(
                    self.0.looking.replace(LookAhead::Idle),
                    LookAhead::Cancelled
                );
                Inner::plan_look_ahead(&self.0);
                if was_cancelled {
                    // The page says again that it runs.
                    self.0.show(false);
                }
                return false;
            }
            self.run()
                .look_ahead_for(LOOK_AHEAD_MS.0, &platform::now_ms);
        }
        true
    }

    /// Whether the page waits for a moment that is not known yet.
    fn is_waiting(&self) -> bool {
        self.0.wanted.borrow().is_some()
    }

    /// Calls `act` once the cursor is where it was last sent.
    pub fn once_there(&self, act: Callback<()>) {
        if let Some(wanted) = self.0.wanted.borrow_mut().as_mut() {
            return wanted.after.push(act);
        }
        act.emit(());
    }

    /// How much of the run is made, in percent, if the page is still making it.
    pub fn making(&self) -> Option<u64> {
        let is_making = self.0.is_looking_ahead();
        is_making.then(|| self.run().cached().known_percent())
    }

    /// Makes no more of the run than the cursor needs, and stays where the cursor is.
    pub fn stop_making(&self) {
        self.0.wanted.take();
        self.0.looking.replace(LookAhead::Cancelled);
    }

    /// Call this when there is something new to know about the run.
    pub fn changed(&self) {
        self.run().look_ahead(&platform::now_ms);
        Inner::plan_look_ahead(&self.0);
        self.0.show(false);
    }

    /// Starts time at a speed, up to a moment or without end. With no speed, it stops time.
    pub fn pace(&self, speed: Option<Speed>, until: Option<SimTime>) {
        let now_ms = platform::now_ms();
        let (cursor, ran) = (self.run().now(), self.0.runs());
        self.0.clock.borrow_mut().set(speed, until, cursor, now_ms);
        Inner::beat(&self.0);
        match speed {
            Some(_) if self.0.again.get() == Again::Turn => self.0.paint(Some(self.0.pace())),
            Some(_) => {}
            // A frame may have moved the cursor since the page was drawn as paused.
            None if ran => self.0.show(false),
            None => self.0.paint(None),
        }
    }

    /// Sets whether the player is in the visible part of the page. If it is not, nothing moves.
    pub fn set_on_screen(&self, on_screen: bool) {
        if self.0.on_screen.replace(on_screen) != on_screen {
            self.visibility_changed();
        }
    }

    /// Whether the player is visible now.
    pub fn is_seen(&self) -> bool {
        self.0.is_seen()
    }

    /// Call this when the page was hidden or is shown again.
    pub fn visibility_changed(&self) {
        self.0.clock.borrow_mut().skip();
        Inner::beat(&self.0);
        Inner::plan_look_ahead(&self.0);
    }

    /// Calls `act` while all messages are shown as SVG. While time runs they are on a canvas, which `act` could not
    /// read.
    pub fn at_rest<T>(&self, act: impl FnOnce() -> T) -> T {
        self.0.paint(None);
        let done = act();
        if self.0.runs() {
            self.0.paint(Some(self.0.pace()));
            Inner::beat(&self.0);
        }
        done
    }

    /// Sets the function that draws the moving messages.
    pub fn set_paint(&self, paint: Option<Paint>) {
        self.0.paint.replace(paint);
        self.0.paint(None);
    }

    /// Calls `draw` at each turn of a part, until the returned drawer is dropped.
    pub fn on_turn(&self, part: Part, draw: Callback<()>) -> Rc<Drawer> {
        self.0.turns.on(part, Box::new(move || draw.emit(())))
    }
}

impl Inner {
    fn run(&self) -> Rc<OpenRun> {
        self.state.borrow().run.clone()
    }

    fn dispatch(&self, intent: Intent) {
        let next = self.state.borrow().after(intent);
        self.state.replace(next.into());
        self.notify();
    }

    fn notify(&self) {
        self.count_change();
        self.each(|player| player.listener.emit(player.version.get()));
    }

    fn is_looking_ahead(&self) -> bool {
        matches!(*self.looking.borrow(), LookAhead::Scheduled { .. })
    }

    /// Moves the cursor. If time runs, it goes on from there.
    fn put_down(&self, to: SimTime) {
        self.clock.borrow_mut().put_down(to, platform::now_ms());
        self.run().seek(to);
    }

    /// Shows the whole page once nothing has moved for this long.
    fn begin_gesture(this: &Rc<Self>, gesture: Gesture, rest_ms: u32) {
        let weak = Rc::downgrade(this);
        let settling = Timeout::new(rest_ms, move || {
            if let Some(this) = weak.upgrade() {
                this.show(false);
            }
        });
        this.gesture.replace(Some((gesture, settling)));
    }

    /// Whether time runs.
    fn runs(&self) -> bool {
        self.clock.borrow().runs()
    }

    /// Whether the player is visible now.
    fn is_seen(&self) -> bool {
        self.on_screen.get() && !platform::is_hidden()
    }

    /// Schedules the next move, if time runs.
    fn beat(this: &Rc<Self>) {
        let weak = Rc::downgrade(this);
        let next = || -> Box<dyn Any> {
            if platform::prefers_still() {
                return Box::new(Timeout::new(STEP_MS, move || Inner::on_step(&weak)));
            }
            if this.again.get() == Again::Turn {
                let (cursor, next_stop) = this.ahead();
                let clock = this.clock.borrow();
                let wait_ms = this.run().with_pacing(|pacing| {
                    clock.wait_ms(pacing, cursor, next_stop, platform::now_ms())
                });
                let on_turn = move || Inner::on_frame(&weak, platform::now_ms());
                return Box::new(Timeout::new(wait_ms, on_turn));
            }
            let on_frame = move |now_ms| Inner::on_frame(&weak, now_ms);
            Box::new(request_animation_frame(on_frame))
        };
        let next = (this.runs() && this.is_seen()).then(next);
        this.beat.replace(next);
    }

    /// Schedules the next look ahead, if the end of the run is not known yet and the player is visible.
    fn plan_look_ahead(this: &Rc<Self>) {
        if matches!(*this.looking.borrow(), LookAhead::Cancelled) {
            return;
        }
        let is_known = this.run().with(|run, _| run.ended().is_some());
        let is_needed = this.wanted.borrow().is_some() || !is_known;
        let next = (this.is_seen() && is_needed).then(|| {
            let weak = Rc::downgrade(this);
            let break_ms = match *this.gesture.borrow() {
                Some((Gesture::Slide, _)) => SLID_MS,
                _ => this.look_ahead_ms().1,
            };
            Timeout::new(break_ms, move || Inner::on_look_ahead(&weak))
        });
        this.looking
            .replace(next.map_or(LookAhead::Idle, |_timer| LookAhead::Scheduled { _timer }));
    }

    fn look_ahead_ms(&self) -> (f64, u32) {
        match self.runs() {
            true => LOOK_AHEAD_WHILE_PLAYING_MS,
            false => LOOK_AHEAD_MS,
        }
    }

    fn on_look_ahead(weak: &Weak<Self>) {
        let Some(this) = weak.upgrade() else { return };
        let broken = || this.run().with(|run, _| scene::first_breaks(run).count());
        let before = broken();
        this.run()
            .look_ahead_for(this.look_ahead_ms().0, &platform::now_ms);
        if this.wanted.borrow().is_some() {
            this.meet();
        }
        Inner::plan_look_ahead(&this);
        // While time runs, the next turn shows it.
        let is_news = broken() > before || !this.is_looking_ahead();
        if is_news && !this.runs() {
            this.show(false);
        }
    }

    /// Whether the moment that the page waits for is known, or can't come any more. Then this says so.
    fn meet(&self) -> bool {
        let find = |wanted: &Wanted| (wanted.find)(&self.run());
        let at = self.wanted.borrow().as_ref().and_then(find);
        if at.is_none() && !self.run().is_known() {
            return false;
        }
        // What is called may wait for another moment.
        if let Some(wanted) = self.wanted.take() {
            wanted.found.emit(at);
            wanted.after.iter().for_each(|act| act.emit(()));
        }
        true
    }

    fn on_frame(weak: &Weak<Self>, now_ms: f64) {
        let Some(this) = weak.upgrade() else { return };
        let cursor = this.run().now();
        let to = this
            .run()
            .with_pacing(|pacing| this.clock.borrow_mut().go_on(pacing, cursor, now_ms));
        let Some(to) = to else { return };
        let has_changed = this.next_change().is_some_and(|at| at <= to);
        match this.advance(to) {
            true if has_changed && !this.run().is_steady() => Inner::draw_change(&this),
            true => {
                Inner::paint_and_draw(&this);
                if has_changed {
                    // The cards and the headline change in the frame in which the picture does.
                    this.count_change();
                    this.each(|of| of.turns.draw(&(0..0), true));
                }
                Inner::beat(&this);
            }
            false => {}
        }
    }

    /// Draws a change of the stage in the next frame, as a turn. The messages and the cursor go on only after that.
    fn draw_change(this: &Rc<Self>) {
        this.count_change();
        this.turns.pass(0);
        this.clock.borrow_mut().show(platform::now_ms());
        // It is drawn even if time stops before that frame.
        let weak = Rc::downgrade(this);
        let drawing = request_animation_frame(move |_| Inner::on_draw(&weak, true));
        this.drawing.replace(Some(Box::new(drawing)));
        let weak = Rc::downgrade(this);
        let frame = request_animation_frame(move |_| {
            let Some(this) = weak.upgrade() else { return };
            let drawn = Timeout::new(0, move || {
                let Some(this) = weak.upgrade() else { return };
                this.paint(Some(this.pace()));
                Inner::beat(&this);
            });
            this.beat.replace(Some(Box::new(drawn)));
        });
        this.beat.replace(Some(Box::new(frame)));
    }

    fn next_change(&self) -> Option<SimTime> {
        next_change(&self.run(), &self.clock.borrow())
    }

    /// The next move if the visitor prefers reduced motion: straight to the next event. Live traffic has too many of those,
    /// and keeps its steady pace in steps.
    fn on_step(weak: &Weak<Self>) {
        let Some(this) = weak.upgrade() else { return };
        let end = || {
            this.run()
                .with(|run, _| run.scenario().limits.time.after_us(1))
        };
        let (run, step_ms) = (this.run(), f64::from(STEP_MS));
        let next = if run.is_steady() {
            Some(run.with_pacing(|pacing| this.clock.borrow().later(pacing, run.now(), step_ms)))
        } else {
            run.next_event(run.now())
        };
        let to = this.clock.borrow().limited(next.unwrap_or_else(end));
        if this.advance(to) {
            this.show(false);
            Inner::beat(&this);
        }
    }

    /// Plays up to `to`, and returns whether time still runs. It stops earlier if a promise is broken for the first
    /// time, if the story says something new, at the moment set by `pace`, or at the end of the run.
    fn advance(&self, to: SimTime) -> bool {
        let by_itself = self.run().advance(to);
        let next_round = clicks::next_round(&self.state.borrow());
        if let Some(Transition { state, cursor }) = next_round {
            self.state.replace(state.into());
            self.put_down(cursor);
            self.show(false);
            return true;
        }
        let is_over = self.run().over().is_some();
        let stopped = self.clock.borrow().stops(to, by_itself, is_over);
        if let Some(why) = stopped {
            self.clock.borrow_mut().stop();
            self.show(false);
            self.dispatch(Intent::Stop(why));
        }
        stopped.is_none()
    }

    /// The cursor, and the next moment after it at which time stops by itself or the stage changes.
    fn ahead(&self) -> (SimTime, Option<SimTime>) {
        let now = self.run().now();
        let stop = self.run().next_stop(now).map(|(at, _)| at);
        (now, stop.into_iter().chain(self.next_change()).min())
    }

    /// How the cursor moves from now on. Its start is in milliseconds since 1970, because workers have another time
    /// origin than the page.
    fn pace(&self) -> Pace {
        let (cursor, next_stop) = self.ahead();
        let clock = self.clock.borrow();
        let pace = self
            .run()
            .with_pacing(|pacing| clock.pace(pacing, cursor, next_stop, platform::now_ms()));
        Pace {
            since_ms: platform::since_1970_ms(pace.since_ms),
            ..pace
        }
    }

    /// Paints the messages. If a turn has come, the next frame draws the parts whose turn it is.
    fn paint_and_draw(this: &Rc<Self>) {
        this.paint(Some(this.pace()));
        if !this.clock.borrow_mut().turns(platform::now_ms()) {
            return;
        }
        this.count_change();
        let on_the_wire = this.run().with(|run, _| run.in_flight().len());
        if this.turns.pass(on_the_wire) && this.drawing.borrow().is_none() {
            let weak = Rc::downgrade(this);
            let drawing = request_animation_frame(move |_| Inner::on_draw(&weak, false));
            this.drawing.replace(Some(Box::new(drawing)));
        }
    }

    /// Draws the parts whose turn it is, here and in the run beside this one, and measures how long that takes.
    fn on_draw(weak: &Weak<Self>, has_changed: bool) {
        let Some(this) = weak.upgrade() else { return };
        this.drawing.take();
        let from_ms = platform::now_ms();
        let turns = this.turns.take();
        this.each(|of| of.turns.draw(&turns, has_changed));
        // The timeout fires after Yew and the browser have finished drawing.
        let weak = weak.clone();
        let drawn = Timeout::new(0, move || {
            if let Some(this) = weak.upgrade() {
                this.turns.note(platform::now_ms() - from_ms);
                this.drawing.take();
            }
        });
        this.drawing.replace(Some(Box::new(drawn)));
    }

    /// Calls `act` for this player and for the one beside it.
    fn each(&self, act: impl Fn(&Inner)) {
        let beside = self.beside.borrow().clone();
        act(self);
        if let Some(beside) = beside {
            act(&beside.0);
        }
    }

    fn count_change(&self) {
        self.each(|player| player.version.set(player.version.get().wrapping_add(1)));
    }

    /// Shows the whole page at the cursor. `passes` says that the cursor will soon be elsewhere. Then parts that take
    /// longer to draw wait.
    fn show(&self, passes: bool) {
        if !passes {
            self.drawing.take();
            self.gesture.take();
        }
        self.clock.borrow_mut().show(platform::now_ms());
        self.paint(passes.then(|| self.pace()));
        self.notify();
    }

    /// Paints the moving messages, here and in the run beside this one.
    fn paint(&self, pace: Option<Pace>) {
        self.again.set(Again::Turn);
        self.each(|of| {
            if let Some(paint) = of.paint.borrow_mut().as_mut() {
                let pace = match std::ptr::eq(of, self) {
                    true => pace,
                    false => pace.map(|pace| self.run().pace_of_second(pace)),
                };
                let again = of.run().with(|run, index| paint(run, index, pace));
                self.again.set(self.again.get().min(again));
            }
        });
    }
}
