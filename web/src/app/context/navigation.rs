//! The context's methods that go to a moment of the run: a violation, a key moment, or one that the editor names.
//!
//! The moment may not have been simulated yet. Then the player searches for it, and the cursor moves a little later.
//! The *cursor* is the position of playback. A *violation* breaks a *promise* (a consistency guarantee), and is identified by its
//! index in the run. A *story* is a hand-written scenario, and its *own* or *featured* violation is the one that it was written to
//! show. Other runs are the playground's: one payment (an *episode*), or *live traffic*, a continuous workload.

use app_logic::edit::playground::Click;
use app_logic::store::{Intent, PanelTab, StopReason};
use app_logic::writing::NamedMoment;
use playback::lamps::violation_for_lamp;
use playback::simulation::Simulation;
use playback::violations::{most_relevant_violation, violation_time};
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use run_index::{featured_promises, featured_violation, first_violation_index};
use scene::export::still::Still;
use yew::Callback;

use super::AppContext;

impl AppContext {
    /// Pauses at a violation, and highlights it.
    pub fn show_violation(&self, index: usize) {
        self.pause();
        self.player
            .seek(self.with_run(|run, _| violation_time(run, index)));
        self.dispatch(Intent::Highlight(Some(index)));
    }

    /// Goes back to a violation that playback has just passed, as if playback had stopped there.
    pub fn return_to_violation(&self, index: usize) {
        if self.highlighted_violation() != Some(index) {
            self.player
                .seek(self.with_run(|run, _| violation_time(run, index)));
            self.dispatch(Intent::Stop(StopReason::Violation));
        }
    }

    /// Highlights a violation at the cursor once the cursor has arrived, so that a link to a time shows what its author saw.
    pub fn highlight_at_cursor(&self) {
        self.player.after_search(self.callback(|app| {
            if let Some(index) = app.store().linked_violation() {
                app.dispatch(Intent::Highlight(Some(index)));
            }
        }));
    }

    /// Shows a violation of a promise, after a click on the promise's indicator (a card or a *lamp*). If a story has no such
    /// violation, the side panel explains the promise.
    pub fn show_promise(&self, promise: Promise) {
        self.pause();
        if let Some(playground) = self.store().playground() {
            return self.click(Click::ShowViolation(promise, playground.setup.mode));
        }
        match self.with_run(|run, _| violation_for_lamp(run, promise)) {
            Some(index) => self.show_violation(index),
            None => self.show_panel(Some(PanelTab::Why)),
        }
    }

    /// Pauses at the next violation.
    pub fn next_violation(&self) {
        self.search(Simulation::next_violation_time, Self::show_violation_at);
    }

    /// Pauses at the last violation before the cursor.
    pub fn previous_violation(&self) {
        self.show_violation_at(self.run().previous_violation_time());
    }

    /// Pauses at the time of a violation. It is highlighted unless it belongs to the second run of a comparison.
    fn show_violation_at(&self, at: Option<SimTime>) {
        let Some(at) = at else { return };
        match self.with_run(|run, _| most_relevant_violation(run, at)) {
            Some(index) => self.show_violation(index),
            None => self.pause_at(at),
        }
    }

    /// Pauses at the first violation of a promise. Failing that, at the story's own violation, or else at any.
    pub fn show_first_violation_of(&self, promise: Promise) {
        let find = move |simulation: &Simulation| {
            simulation.with_run(|run, _| {
                let first_violation = first_violation_index(run, promise)?;
                Some(violation_time(run, first_violation))
            })
        };
        self.search(find, move |app, _| {
            match app.with_run(|run, _| {
                first_violation_index(run, promise).or_else(|| featured_violation(run))
            }) {
                Some(index) => app.show_violation(index),
                None => app.next_violation(),
            }
        });
    }

    /// Pauses at the story's own violation, or at the next one if the story names no promise.
    pub fn show_own_violation(&self) {
        if self.store().live_traffic().is_some() {
            // Live traffic's first violation is in its warm-up, which is never played.
            return self.show_key_moment();
        }
        match featured_promises(&self.store().scenario).next() {
            Some(promise) => self.show_first_violation_of(promise),
            None => self.next_violation(),
        }
    }

    /// Pauses at the run's key moment: the one that an exported picture of it shows.
    pub fn show_key_moment(&self) {
        // The choice depends on the whole run, so this search finds nothing and ends with the run.
        let find_nothing = |_: &Simulation| None;
        self.search(find_nothing, |app, _| app.show_key_moment_of_whole_run());
    }

    fn show_key_moment_of_whole_run(&self) {
        let state = self.store();
        if state.run.episode().is_some() || state.live_traffic().is_some() {
            let key_moment = playground::picture::key_moment;
            self.pause_at(self.with_run(|run, _| key_moment(run, &state.selection)));
            self.highlight_at_cursor();
        } else if let Some(index) = self.with_run(|run, _| featured_violation(run)) {
            self.show_violation(index);
        } else {
            // A `Still` is the picture exporter's copy of the run. The copy of a long run is incomplete: then show the run's end.
            let mut run_copy = self.with_run(Still::from_run);
            let is_complete = run_copy.run().ended().is_some();
            let key_moment = is_complete.then(|| run_copy.key_moment());
            self.pause_at(key_moment.unwrap_or(SimTime(state.run.length_us())));
        }
    }

    /// In the lecture view: plays up to the next moment worth discussing, or jumps there if the run is playing already.
    pub fn next_lecture_stop(&self) {
        let overlay = self.store().overlay;
        let find = |simulation: &Simulation| simulation.adjacent_lecture_stops().next;
        self.search(find, move |app, at| match at {
            // The user has opened a menu meanwhile, which playing would close.
            _ if app.store().overlay != overlay => {}
            Some(at) if app.store().playback.is_playing() => app.pause_at(at),
            Some(at) => app.dispatch(Intent::Play(Some(at))),
            None => app.pause(),
        });
    }

    /// In the lecture view: pauses at the previous moment worth discussing.
    pub fn previous_lecture_stop(&self) {
        self.pause();
        let previous = self.run().adjacent_lecture_stops().previous;
        self.seek(previous.unwrap_or_default());
    }

    /// Pauses at the moment that a line in the editor refers to.
    pub fn show_named_moment(&self, moment: NamedMoment) {
        self.pause();
        self.search(
            move |simulation| moment.find(simulation),
            |app, at| app.seek(at.unwrap_or_default()),
        );
    }

    /// Simulates until `find` returns a time or the run ends, and then calls `on_result`.
    fn search(
        &self,
        find: impl Fn(&Simulation) -> Option<SimTime> + 'static,
        on_result: impl Fn(&AppContext, Option<SimTime>) + 'static,
    ) {
        let app = self.clone();
        let on_result = Callback::from(move |at| on_result(&app, at));
        self.player.search(find, on_result);
    }
}
