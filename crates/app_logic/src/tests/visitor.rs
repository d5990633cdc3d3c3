//! A page without a browser: the real clicks, on the clock that the page uses.

use std::sync::Arc;

use narration::Caption;
use playback::clock::Clock;
use playback::violations::violation_at_cursor;
use playground::payment::PaymentResult;
use playground::{Harm, Playground, Remedy};
use replication::fixes::Fix;
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::scenario::Scenario;
use scene::Form;
use scene::stage::ButtonAction;

use crate::edit::common::Scope;
use crate::edit::playground::{Click, apply_click, next_round};
use crate::edit::{CursorTarget, Edit, EditError, Start, Transition, story};
use crate::knobs::KnobChange;
use crate::links::visit::open_playground;
use crate::scenario_changes::one_click;
use crate::store::{Intent, PageState};

pub const FRAME_MS: f64 = 50.0;

/// The state after the page's player has applied a transition.
pub(crate) fn play_transition(transition: Transition) -> PageState {
    transition.simulate(&|| 0.0);
    let (state, target) = (transition.state, transition.cursor);
    let cursor = target.find(&state.run).expect("the run is simulated");
    state.run.seek(cursor);
    match target.on_arrival(&state) {
        Some(intent) => state.after(intent),
        None => state,
    }
}

/// The state with another story, which is not simulated yet.
pub fn load(state: &PageState, scenario: Arc<Scenario>, text: &str) -> PageState {
    let edit = story::load(scenario, text.into(), CursorTarget::EpisodeStart);
    edit.apply(state).state
}

/// The state after a knob's change at `cursor`. The new run is not simulated yet.
pub fn changed(
    state: &PageState,
    cursor: SimTime,
    change: &KnobChange,
) -> Result<PageState, EditError> {
    state.run.seek(cursor);
    Ok(story::change_setting(state, change, Scope::FromCursor)?
        .apply(state)
        .state)
}

/// The store and the run of a page.
pub struct Visitor {
    pub store: PageState,
}

impl Visitor {
    /// On the home page, at the missing payment.
    pub fn new() -> Visitor {
        let mut visitor = Visitor::of(playground::opening());
        visitor.finish();
        visitor
    }

    pub fn of(scenario: Scenario) -> Visitor {
        let (seed, scenario) = (scenario.seed, Arc::new(scenario));
        let store =
            PageState::open(scenario, seed, playground::OPENING.into()).after(Intent::Autoplay);
        store.run.simulate_to_end();
        store.run.seek(playground::playback_start(&store.scenario));
        Visitor { store }
    }

    /// At the start of a URL of the playground.
    pub fn at(url: &str) -> Visitor {
        let (_, opened) = open_playground(url).expect(url);
        let mut visitor = Visitor::of(playground::opening());
        visitor.enter(Edit {
            start: Start::Paused(CursorTarget::At(playground::playback_start(
                &opened.scenario,
            ))),
            ..opened.edit(playground::OPENING.into())
        });
        visitor
    }

    pub fn value(&self) -> Playground {
        Playground::clone(self.store.playground().expect("it is the playground"))
    }

    pub fn click(&mut self, click: Click) -> &mut Self {
        self.store = play_transition(apply_click(&self.store, &self.value(), click));
        self
    }

    /// Opens the next round of live traffic, if the cursor is at the end of this one. Returns whether it has.
    pub(crate) fn follow_round(&mut self) -> bool {
        let next = next_round(&self.store).map(play_transition);
        next.map(|next| self.store = next).is_some()
    }

    pub fn press(&mut self, press: ButtonAction) -> &mut Self {
        let entry = self
            .store
            .run
            .with_run(|run, _| one_click::entry(run, press));
        self.click(Click::of_entries(&self.store.scenario, &[entry]))
    }

    /// Opens another branch or a changed story, as the page's player does.
    pub fn enter(&mut self, edit: Edit) {
        self.store = play_transition(edit.apply(&self.store));
    }

    /// If time runs, goes straight to its next stop.
    pub fn finish(&mut self) -> &mut Self {
        if self.store.playback.is_playing()
            && let Some((at, why)) = self.store.run.next_stop(self.store.run.now())
        {
            self.store.run.seek(at);
            self.store = self.store.after(Intent::Stop(why));
        }
        self
    }

    /// Does the worker's part: measures what the buttons show.
    pub fn measure(&mut self) -> &mut Self {
        while let Some(batch) = self.store.rates.next_batch(&self.value()) {
            let rates = batch.measure();
            self.store = self.store.after(Intent::AddRates(batch, rates.into()));
        }
        self
    }

    /// What **Try** offers.
    pub fn offer(&self, harm: Harm) -> Option<Remedy> {
        self.store
            .run
            .with_run(|run, index| playground::choose_remedy(Some(&self.value()), run, index, harm))
    }

    pub(crate) fn offered_fix(&self, promise: Promise) -> Fix {
        let remedy = self.offer(Harm::Violation(promise));
        let Some(Remedy::Fix(fix)) = remedy else {
            panic!("{remedy:?} is offered")
        };
        fix
    }

    pub fn result(&self) -> Option<PaymentResult> {
        self.store
            .run
            .with_run(|run, _| PaymentResult::from_run(run))
    }

    /// Plays until time stops by itself. Returns what `look` has found in each frame.
    pub fn play<T>(&mut self, look: impl Fn(&Visitor) -> T) -> Vec<T> {
        let (mut clock, mut frames) = (Clock::default(), Vec::new());
        clock.set(Some(self.store.speed), None, self.store.run.now(), 0.0);
        loop {
            frames.push(look(self));
            let (cursor, now_ms) = (self.store.run.now(), frames.len() as f64 * FRAME_MS);
            let to = self
                .store
                .run
                .with_pacing(|pacing| clock.advance(pacing, cursor, now_ms))
                .expect("time runs");
            if let Some(why) = clock.stop_reason(
                to,
                self.store.run.advance(to),
                self.store.run.end_reason().is_some(),
            ) {
                self.store = self.store.after(Intent::Stop(why));
                return frames;
            }
        }
    }

    pub fn caption(&self) -> Caption {
        self.store.run.with_run(|run, _| {
            playground::caption(
                &self.store.run,
                violation_at_cursor(run).map(|number| &run.violations()[number]),
                self.store.cited_rates(),
            )
        })
    }

    pub fn headline(&self) -> String {
        self.caption().headline
    }

    pub fn stage(&self) -> scene::Stage {
        self.store
            .run
            .with_run(|run, index| scene::stage(run, index, 1440.0, 590.0, None))
    }

    /// The texts on the stage that have all these classes.
    pub fn texts(&self, classes: &[&str]) -> Vec<String> {
        let stage = self.stage();
        let shapes = stage
            .actors()
            .flat_map(|actor| &actor.shapes)
            .chain(&stage.signs);
        let shapes = shapes.filter(|shape| {
            classes
                .iter()
                .all(|class| shape.class.split(' ').any(|own| own == *class))
        });
        shapes
            .filter_map(|shape| match &shape.form {
                Form::Text(.., words) => Some(words.clone()),
                _ => None,
            })
            .collect()
    }
}
