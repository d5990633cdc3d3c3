//! The context's verbs that play their own consequence in the playground: a mode, a fix, a lamp, and “Again”.

use std::sync::Arc;

use controls::edits::{self, Edited};
use controls::playback::episode::{Episode, RunBefore};
use controls::playback::lamps::{EarlierBreaks, violation_of};
use controls::playground::{self, BrokenRound, Mode};
use controls::reruns::{Rerun, episode_at_hand};
use controls::texts::bidi::for_screen;
use replication::promise::PromiseId;
use replication::run;
use replication::scenario::Scenario;
use yew::Callback;

use super::AppContext;
use crate::app::store::{Intent, Open, PanelTab};
use crate::app::stories;

impl AppContext {
    /// Plays the payment in another mode.
    pub fn switch_mode(&self, mode: Mode) {
        self.once_known(move |app| app.rerun(Rerun::in_mode(&app.store, &app.player, mode)));
    }

    /// Opens the run with a fix, or without it. The playground replays what it is about, and a story holds its event.
    pub(super) fn apply_fix(&self, edited: Edited) {
        if self.store.is_playground() {
            self.rerun(edited.map(|edit| Rerun::with_fix(&self.store, &self.player, edit)));
        } else {
            self.edit_holding(edited, None);
        }
    }

    /// Takes the playground's fixes back. `plain` is its round without them.
    pub fn take_back(&self, plain: Scenario) {
        self.apply_fix(edits::adjust(&self.store, self.player.now(), Ok(plain)));
    }

    /// Plays the episode at hand again.
    pub fn again(&self) {
        self.once_known(|app| app.replay(episode_at_hand(&app.player), None));
    }

    /// Call this when time may have stopped by itself. At the end of the payment, the mode's button gets its result. At
    /// the end of a replay, a playground that was paused is paused again.
    pub fn note_result(&self) {
        if !self.store.is_playground() || self.store.stopped.is_none() {
            return;
        }
        let modes = self.with(|run, _| {
            let (_, end) = playground::main_episode(run)?.span(run)?;
            (end == run.now()).then(|| self.store.modes.with(run))
        });
        if let Some(modes) = modes.filter(|modes| *modes != self.store.modes) {
            self.store.dispatch(Intent::Played(modes));
        }
        let replay = self.player.cached().replay;
        if self.store.pauses_at_result
            && replay.is_none_or(|replay| replay.end <= self.player.now())
        {
            self.pause();
        }
    }

    /// Shows how a promise breaks, and pauses there. The playground plays a violation of this round, of an earlier one, or
    /// else of one that is set up for it. If that needs another mode, the lamp asks first.
    pub fn show_promise(&self, promise: PromiseId) {
        self.pause();
        let violation = self.with(|run, _| violation_of(run, promise));
        if !self.store.is_playground() {
            return match violation {
                Some(number) => self.show_violation(number),
                // The story stays open, and the panel says what the promise means.
                None => self.show_panel(Some(PanelTab::Why)),
            };
        }
        if violation.is_some() {
            return self.replay_violation(promise);
        }
        if let Some((round, seed, tally)) = self.store.tally.back_to(promise) {
            return self.visit_round(promise, move |app| {
                app.enter_round(seed, Arc::clone(&round), tally.clone(), None)
            });
        }
        match playground::case(&self.store.scenario, promise) {
            Some(case) => self.enter_case(case, promise),
            None => self.show(Open::Lamp(promise)),
        }
    }

    /// The same in another mode.
    pub fn show_promise_in_weakest_mode(&self, promise: PromiseId) {
        match playground::case_in_weakest_mode(&self.store.scenario, promise) {
            Some(case) => self.enter_case(case, promise),
            None => self.close(),
        }
    }

    fn enter_case(&self, BrokenRound { round, notice }: BrokenRound, promise: PromiseId) {
        // The lamps go on counting only for the same people with the same settings.
        let tally = if notice.is_none() && round.names.clients == self.store.scenario.names.clients
        {
            self.with(|run, _| self.store.tally.with(&self.store.scenario, run))
        } else {
            EarlierBreaks::default()
        };
        let round = Arc::new(round);
        self.visit_round(promise, move |app| {
            app.enter_round(
                round.seed,
                Arc::clone(&round),
                tally.clone(),
                notice.clone(),
            )
        });
    }

    /// Replays a violation in the round that `enter` opens. The browser's Back returns from there.
    fn visit_round(&self, promise: PromiseId, enter: impl Fn(&AppContext) + 'static) {
        stories::leave_round(self, move |app| {
            enter(app);
            app.replay_violation(promise);
            stories::write_address(app);
        });
    }

    fn replay_violation(&self, promise: PromiseId) {
        self.once_known(move |app| {
            let Some(number) = app.with(|run, _| violation_of(run, promise)) else {
                return;
            };
            match app.with(|run, _| Episode::of_violation(run, &run.all_violations()[number])) {
                None => app.show_violation(number),
                episode => app.replay(episode, None),
            }
        });
    }

    fn rerun(&self, rerun: Result<Rerun, String>) {
        let Rerun {
            edit,
            episode,
            before,
            names,
            modes,
        } = match rerun {
            Ok(rerun) => rerun,
            Err(why) => return self.complain(why),
        };
        self.enter(edit);
        self.store.dispatch(Intent::Played(modes));
        self.once_known(move |app| {
            let run = run::open(for_screen(Arc::clone(&before)), app.store.seed);
            app.replay(episode, Some(RunBefore { run, names }));
        });
    }

    /// Plays an episode slowly. If the run does not have it, this plays the round from its start.
    fn replay(&self, episode: Option<Episode>, before: Option<RunBefore>) {
        let start = episode.and_then(|episode| self.player.replay(episode, before));
        self.player.arrive(start.unwrap_or(self.start()));
        self.store.dispatch(Intent::Replay);
    }

    /// Calls `act` when the whole round is known, which is at once unless the machine is slow.
    fn once_known(&self, act: impl Fn(&AppContext) + 'static) {
        let app = self.clone();
        self.player
            .wait_for(|_| None, Callback::from(move |_| act(&app)));
    }
}
