//! Edits of the playground: [`apply_click`] maps each of its controls to a [`Transition`].
//!
//! The [`Playground`] value holds all its settings, among them:
//! - the *activity*, which is what the clients do: a single payment, or live traffic, where a *card* shows each promise;
//! - the *situation*, which is what fails meanwhile, such as the leader.
//!
//! A *round* is one scenario that this value generates. An *episode* is the part of a round from the payment to its result.
//! A *promise* is a consistency guarantee. The *cursor* is the playback position.

use std::sync::Arc;

use playback::episode::is_legacy_round;
use playback::simulation::{RunLabels, Simulation};
use playground::live::WARM_UP;
use playground::{
    ACTIONS_MAX, Action, Activity, ExtraSource, INJECTIONS_MAX, Mode, Parameter, Playground,
    PlaygroundScene, Question, Situation, Status, playback_start, scene_name,
};
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::scenario::Scenario;
use serde_json::Value as Json;
use text::language::sentences;
use text::tr;

use super::{CursorTarget, Edit, PLAY_EPISODE, Start, Transition, replays};
use crate::bidi::as_written;
use crate::store::{Intent, NewRun, NextRun, Overlay, PageState, PanelTab, RunPicture, SliderId};

/// The use of a control in the playground. A [`Mode`] argument is the replication mode to switch to at the same time.
#[derive(Clone, Debug)]
pub enum Click {
    /// Chooses the replication mode. A payment plays again, under a seed that shows the mode's worst result.
    Mode(Mode),
    /// Switches between live traffic and a payment. A [`PlaygroundScene`] is `Live`, or else a payment with its situation.
    Activity(PlaygroundScene, Mode),
    /// Chooses the situation, and keeps the activity. In live traffic, the fault strikes at the cursor, and the previous one is repaired.
    Situation(Situation, Mode),
    /// Moves one of the sidebar's sliders to a position, and keeps the current event on the screen.
    Slide(Parameter, u32),
    /// Releases a slider. If a payment can go wrong with its settings, it gets a seed with which it does.
    Release,
    /// Plays the case behind a cell of the table of modes, whose rows are modes and whose columns are questions.
    Cell(Mode, Question),
    /// Replaces the playground's value after a change in the panel, possibly by a slider, and keeps the current event on the screen.
    Adjust(Playground, Option<SliderId>),
    /// Adds or removes a fix. A payment plays again, and the timeline compares it with the previous run.
    Try(Playground),
    /// Adds the user's own actions at the cursor, such as a crash or a write, and plays from there.
    Intervene(Vec<Action>),
    /// Shows a violation of a promise. If a payment has none in this mode, a dialog offers another mode.
    ShowViolation(Promise, Mode),
    /// Selects a promise's card in live traffic. If that card was selected already, replays a violation.
    Card(Promise),
    /// Opens the panel tab "Why" in live traffic: at the violation with this index, or else at one of the chosen promise.
    Why(Option<usize>),
    /// Slowly replays the violation with this index, in live traffic.
    Replay(usize),
    /// Resumes playback. At a payment's result, the episode plays again.
    Resume,
}

impl Click {
    /// The click that adds these script entries. The stage's buttons and menus produce entries, because stories use them too.
    pub fn of_entries(round: &Scenario, entries: &[Json]) -> Click {
        // `as_written` removes the marks that the screen adds around right-to-left names.
        let action = |entry| Action::from_round_entry(round, as_written(entry));
        Click::Intervene(entries.iter().map(action).collect())
    }
}

/// The transition for a click. `playground` is the value of the open round.
pub fn apply_click(state: &PageState, playground: &Playground, click: Click) -> Transition {
    // An example from another round may be on the screen. Unless the click is about that example, first return to the user's round.
    if state.own_round.is_some() && !matches!(click, Click::Replay(_) | Click::Why(Some(_))) {
        let restored = Edit::new(NextRun::OwnRound, Start::Hold).apply(state).state;
        restored.run.simulate_to_end();
        restored.run.seek(state.traffic_time());
        return apply_click(&restored, playground, click);
    }
    let round = OpenRound { state, playground };
    match playground.activity() {
        Activity::Live => round.click_in_traffic(click),
        Activity::Payment(_) => round.click_in_payment(click),
    }
}

/// Opens `next`, paused at its start.
pub(super) fn restart_with(
    state: &PageState,
    playground: &Playground,
    next: Playground,
) -> Transition {
    let round = OpenRound { state, playground };
    let start = Start::Paused(CursorTarget::At(playback_start(&state.scenario)));
    // `None`: no slider is being dragged.
    round.edit(next, start, None).apply(state)
}

/// The next round of live traffic, if the cursor has reached the end of the open one.
pub fn next_round(state: &PageState) -> Option<Transition> {
    let playground = state.live_traffic()?;
    // A round that hits the scenario's limits before its visible part begins, at `WARM_UP`, has no successor, or this would loop forever.
    if state.run.end_reason().is_none() || state.run.now() <= WARM_UP {
        return None;
    }
    let run = NewRun::round(
        state.branches.current().name.clone(),
        playground.next_round(),
    );
    Some(Edit::new(NextRun::NextRound(run), PLAY_EPISODE).apply(state))
}

/// The state before a click, with the playground's value in it.
struct OpenRound<'a> {
    state: &'a PageState,
    playground: &'a Playground,
}

impl OpenRound<'_> {
    fn click_in_traffic(&self, click: Click) -> Transition {
        let playground = self.playground;
        match click {
            Click::Mode(mode) if self.is_embedded_crash_demo() => self.repeat_crash(mode),
            Click::Mode(mode) => self.adjust(playground.in_mode(mode), None),
            // Live traffic is already open, so its button only resumes it.
            Click::Activity(PlaygroundScene::Live, _) | Click::Resume => self.resume_traffic(),
            Click::Activity(scene, mode) => self.play_scene(scene, mode),
            // This situation needs a payment, and an embedded figure with only some controls could not return to live traffic.
            Click::Situation(Situation::TwoPay, _) if self.state.selection.controls.is_some() => {
                self.stay()
            }
            Click::Situation(Situation::TwoPay, mode) => self.play_cell(mode, Question::TwoWriters),
            Click::Situation(situation, mode) => self.inject(situation, mode),
            Click::Release => self.stay(),
            Click::Cell(mode, question) => self.play_cell(mode, question),
            Click::Slide(parameter, position) => self.slide(parameter, position),
            Click::Adjust(next, drag) => self.adjust(next, drag),
            Click::Try(next) => self.adjust(next, None),
            // Undoing the fault by hand, such as restarting the crashed leader, ends the situation.
            Click::Intervene(actions) if self.is_repaired_by(&actions) => {
                self.inject(Situation::NothingFails, playground.setup.mode)
            }
            Click::Intervene(actions) => self.add_actions(actions),
            Click::ShowViolation(promise, _) => replays::show_example(self.state, promise),
            Click::Card(promise) => replays::click_card(self.state, promise),
            Click::Why(violation) => replays::explain(self.state, violation),
            Click::Replay(violation) => replays::replay(self.state, violation),
        }
    }

    fn click_in_payment(&self, click: Click) -> Transition {
        match click {
            Click::Mode(mode) => self.compare_modes(mode),
            Click::Activity(PlaygroundScene::Live, mode) => self.start_traffic(mode),
            Click::Activity(scene, mode) => self.play_scene(scene, mode),
            Click::Situation(situation, mode) => {
                self.click_in_payment(Click::Activity(situation.scene(), mode))
            }
            Click::Slide(parameter, position) => self.slide(parameter, position),
            Click::Adjust(next, drag) => self.adjust(next, drag),
            Click::Release => self.show_worst_result(),
            Click::Cell(mode, question) => self.play_cell(mode, question),
            Click::Try(next) => self.compare_fix(&next),
            Click::Intervene(actions) => self.add_actions(actions),
            Click::ShowViolation(promise, mode) => self.show_violation_in_payment(promise, mode),
            Click::Replay(violation) => replays::replay(self.state, violation),
            Click::Card(promise) => {
                self.show_violation_in_payment(promise, self.playground.setup.mode)
            }
            Click::Why(_) => self.dispatch(Intent::ShowPanel(Some(PanelTab::Why))),
            Click::Resume if is_at_result(&self.state.run) => self.play_again(),
            Click::Resume => self.dispatch(Intent::Play(None)),
        }
    }

    // Both activities.

    /// The edit that opens the round of `next`.
    fn edit(&self, next: Playground, start: Start, notice: Option<String>) -> Edit {
        let previous = self.playground;
        let details = sentences(&[notice.unwrap_or_default(), undone_notice(previous, &next)]);
        // In a drag, the open scenario was generated from `previous`. Otherwise it may come from a link of an older release.
        let scenario = match self.state.last_slider() {
            Some(_) => next.scenario_after(previous, &self.state.scenario),
            None => next.scenario(),
        };
        let mut run = NewRun::from_round(String::new(), next.clone(), scenario);
        run.name = if next.scene() != previous.scene() {
            scene_name(next.scene()).to_owned()
        } else if next.situation() != previous.situation() {
            next.situation().name(next.setup.mode).to_owned()
        } else if next.actions.len() > previous.actions.len() {
            tr!("Your actions: {count}", count = next.actions.len())
        } else {
            let seeds = (previous.seed, next.seed);
            narration::describe_change(&self.state.scenario, &run.scenario, seeds)
        };
        let mut edit = Edit::new(NextRun::Child(run), start);
        edit.notice.details = details;
        edit
    }

    /// Opens `next` at the event that is on the screen.
    fn adjust(&self, next: Playground, drag: Option<SliderId>) -> Transition {
        let edit = self.edit(next, Start::Hold, None);
        Edit { drag, ..edit }.apply(self.state)
    }

    fn slide(&self, parameter: Parameter, position: u32) -> Transition {
        let next = self.playground.with_slider(parameter, position);
        let notice = slider_notice(parameter, self.playground, &next);
        let drag = Some(SliderId::Sidebar(parameter));
        let edit = self.edit(next, Start::Hold, notice);
        Edit { drag, ..edit }.apply(self.state)
    }

    /// Plays `next` from `start`, without an earlier round to compare it with.
    fn play(&self, next: Playground, start: Start, notice: Option<String>) -> Transition {
        let transition = self.edit(next, start, notice).apply(self.state);
        transition.state.run.set_baseline(None);
        transition
    }

    fn play_scene(&self, scene: PlaygroundScene, mode: Mode) -> Transition {
        let next = self.playground.in_scene(scene).in_mode(mode);
        self.play(next.with_worst_seed(&self.state.rates), PLAY_EPISODE, None)
    }

    /// Plays the case behind a cell of the table of modes, in the current activity if that can show it. Only a payment has two
    /// writers of one key.
    fn play_cell(&self, mode: Mode, question: Question) -> Transition {
        let is_live = self.playground.activity() == Activity::Live;
        let settings = self.playground.in_mode(mode);
        let case = question.example(&settings, &self.state.rates);
        match (question, question.situation()) {
            (_, None) if is_live => {
                let mut transition = self.adjust(settings, None);
                transition.state = transition.state.after(Intent::Play(None));
                transition
            }
            (Question::Rate(promise), _) if case.activity() == Activity::Live => {
                self.play_rate(promise, case)
            }
            (Question::WriteWait, _) => self.compare_modes(mode),
            (_, None) if settings.is_unstaged_payment() && case.scene() == settings.scene() => {
                self.compare_modes(mode)
            }
            (_, Some(situation))
                if is_live && situation != Situation::TwoPay && case.actions.is_empty() =>
            {
                self.play(settings.traffic_in(situation), PLAY_EPISODE, None)
            }
            _ => {
                let notice = is_live.then(|| {
                    tr!("Live traffic can’t show this, so you are now in One payment.").to_owned()
                });
                self.play(case, PLAY_EPISODE, notice)
            }
        }
    }

    /// Shows a violation of `promise` in the current payment. Switches to live `traffic` if only that has one in this mode.
    fn play_rate(&self, promise: Promise, traffic: Playground) -> Transition {
        let payment = self
            .playground
            .in_mode(traffic.setup.mode)
            .without_actions();
        if let Some(breaking) = payment.with_breaking_seed(promise) {
            return self.play(breaking, PLAY_EPISODE, None);
        }
        if self.state.rates.example(&traffic, promise).is_none() {
            return self.play(payment, PLAY_EPISODE, None);
        }
        let notice = tr!("This film can’t show it, so you are now in Live traffic.");
        let mut transition = self.play(traffic, PLAY_EPISODE, Some(notice.to_owned()));
        transition.state = transition.state.after(Intent::ChoosePromise(promise));
        transition
    }

    fn play_again(&self) -> Transition {
        // This drops the user's faults that were repaired, and moves those after the result to the start.
        let next = self.playground.with_replayable_actions();
        if next != *self.playground {
            return self.play(next, PLAY_EPISODE, None);
        }
        let playing = self.state.after(Intent::Play(None));
        Transition::in_same_run(playing, CursorTarget::EpisodeStart)
    }

    /// Adds actions at the cursor, and plays from the last of them.
    fn add_actions(&self, actions: Vec<Action>) -> Transition {
        let mut next = self.playground.clone();
        let mut target = CursorTarget::EpisodeStart;
        for action in actions {
            let (extended, trigger) = self
                .state
                .run
                .with_run(|run, _| next.with_action(run, action));
            next = extended;
            target = CursorTarget::Trigger(trigger);
        }
        if next.actions.len() > ACTIONS_MAX {
            return self.dispatch(Intent::ShowError(tr!("The playground keeps at most {ACTIONS_MAX} of your actions. Choose a situation to start again.")));
        }
        let rejected = next.round().left_out;
        if let Some(error) = rejected.last()
            && rejected.len() > self.playground.round().left_out.len()
        {
            return self.dispatch(Intent::ShowError(error.to_string()));
        }
        self.play(next, Start::Playing(target), None)
    }

    /// Applies an intent that keeps the run and its cursor.
    fn dispatch(&self, intent: Intent) -> Transition {
        let cursor = CursorTarget::At(self.state.run.now());
        Transition::in_same_run(self.state.after(intent), cursor)
    }

    /// Changes nothing.
    fn stay(&self) -> Transition {
        Transition::in_same_run(self.state.clone(), CursorTarget::At(self.state.run.now()))
    }

    // One payment.

    fn compare_modes(&self, mode: Mode) -> Transition {
        let previous_mode = self.playground.setup.mode;
        let next = self.playground.in_mode(mode);
        let next = next.with_worst_seed(&self.state.rates);
        if mode == previous_mode {
            return self.play(next, PLAY_EPISODE, None);
        }
        let labels = RunLabels {
            current: mode.name(),
            baseline: previous_mode.name(),
        };
        self.compare_with_previous(next, labels)
    }

    fn compare_fix(&self, next: &Playground) -> Transition {
        let labels = RunLabels {
            current: tr!(context: "the run after a change", "Now"),
            baseline: tr!(context: "the run before a change", "Before"),
        };
        self.compare_with_previous(next.with_replayable_actions(), labels)
    }

    /// Plays `next`. The timeline shows it above the open round, each with its label.
    fn compare_with_previous(&self, next: Playground, labels: RunLabels) -> Transition {
        let previous = Arc::new(self.playground.with_replayable_actions().scenario());
        let previous = self.state.open_unattached(&previous, self.playground.seed);
        let transition = self.play(next, PLAY_EPISODE, None);
        transition.state.run.set_baseline(Some((previous, labels)));
        transition
    }

    fn show_violation_in_payment(&self, promise: Promise, mode: Mode) -> Transition {
        match self.playground.in_mode(mode).find_counterexample(promise) {
            Some(violating) => {
                let notice = self.playground.describe_changes_to(&violating);
                self.play(violating, PLAY_EPISODE, notice)
            }
            None => self.dispatch(Intent::ShowOverlay(Overlay::ModeQuestion(promise))),
        }
    }

    /// Switches to the seed with the worst result. This continues the last drag, so that Back undoes both.
    fn show_worst_result(&self) -> Transition {
        let Some(drag) = self.state.last_slider() else {
            return self.stay();
        };
        let next = self.playground.clone().with_worst_seed(&self.state.rates);
        if next == *self.playground {
            return self.stay();
        }
        let edit = self.edit(next, Start::Hold, Some(self.state.notice.details.clone()));
        Edit {
            drag: Some(drag),
            ..edit
        }
        .apply(self.state)
    }

    fn start_traffic(&self, mode: Mode) -> Transition {
        let traffic = self.playground.traffic_in(self.playground.situation());
        self.play(traffic.in_mode(mode), PLAY_EPISODE, None)
    }

    // Live traffic.

    fn status(&self) -> Status {
        let run = &self.state.run;
        run.with_run(|run, index| Status::at_cursor(self.playground, run, index))
    }

    /// Whether one of the actions repairs the situation that is in force.
    fn is_repaired_by(&self, actions: &[Action]) -> bool {
        let in_force = self.status().settings;
        actions
            .iter()
            .any(|action| in_force.is_situation_repaired_by(action))
    }

    /// Whether this is an embedded figure with only some controls, in which the leader crashes.
    fn is_embedded_crash_demo(&self) -> bool {
        self.state.selection.controls.is_some()
            && self.status().selected_situation == Some(Situation::LeaderCrashes)
    }

    /// Returns to just before the crash, in another mode. Only the moment of the crash shows which writes a mode saves.
    fn repeat_crash(&self, mode: Mode) -> Transition {
        let next = self.playground.traffic_in(Situation::LeaderCrashes);
        Transition {
            cursor: CursorTarget::At(WARM_UP),
            ..self.adjust(next.in_mode(mode), None)
        }
    }

    fn resume_traffic(&self) -> Transition {
        next_round(self.state).unwrap_or_else(|| {
            let cursor = CursorTarget::At(self.state.traffic_time());
            Transition::in_same_run(self.state.after(Intent::Play(None)), cursor)
        })
    }

    /// Lets a situation strike at the cursor. A choice in the table of all modes also leaves the table, and plays.
    fn inject(&self, situation: Situation, mode: Mode) -> Transition {
        let now = self.state.traffic_time();
        let next = self.playground.with_injection(situation, now);
        let mut transition =
            if next.injections.len() > INJECTIONS_MAX || next.actions.len() > ACTIONS_MAX {
                // This round can't remember more, and its past must stay. So the situation strikes in the next one.
                self.play(next.next_round().in_mode(mode), PLAY_EPISODE, None)
            } else {
                let had_fault =
                    (self.state.status()).is_some_and(|status| status.settings.has_lasting_fault());
                let notice = (had_fault && situation != Situation::NothingFails)
                    .then(|| tr!("One fault at a time: the last one is repaired.").to_owned());
                let start = Start::Continue(SimTime(now.0.next_multiple_of(1000)));
                self.edit(next.in_mode(mode), start, notice)
                    .apply(self.state)
            };
        if self.state.picture == RunPicture::AllModes {
            transition.state = transition.state.after(Intent::Play(None));
        }
        transition
    }
}

/// Whether a round has nothing more to show. Rounds saved by releases 1.0 and 1.1 continue after their episode.
pub fn is_at_result(simulation: &Simulation) -> bool {
    let is_legacy = simulation.with_run(|run, _| is_legacy_round(run.scenario()));
    let has_reached_result = simulation
        .episode()
        .is_some_and(|episode| episode.end <= simulation.now());
    simulation.end_reason().is_some() || (has_reached_result && !is_legacy)
}

/// Explains an effect of a slider that the picture does not show.
fn slider_notice(parameter: Parameter, previous: &Playground, next: &Playground) -> Option<String> {
    let notice = match parameter {
        Parameter::Read if next.setup.mode != previous.setup.mode => {
            tr!("With a leader, a read asks one copy. So raising R switches to Leaderless.")
        }
        Parameter::Write
            if previous.setup.mode == Mode::MultiLeader && next.setup.mode != Mode::MultiLeader =>
        {
            tr!(
                "In Multi-leader, a write waits for one copy. So raising W switches to a single leader."
            )
        }
        Parameter::Read if next.activity() != Activity::Live => {
            tr!("A higher R makes reads slower, as Live traffic shows.")
        }
        _ => return None,
    };
    Some(notice.to_owned())
}

/// Tells the user which of their extra settings and actions a click has removed.
fn undone_notice(previous: &Playground, next: &Playground) -> String {
    let mut notices = Vec::new();
    for extra in &previous.extras {
        if next.extras.iter().all(|kept| kept.source != extra.source) {
            let name = if extra.source == ExtraSource::Settings {
                tr!("Your other setting")
            } else {
                tr(&extra.name)
            };
            notices.push(tr!("Undone: {name}."));
        }
    }
    notices.dedup();
    if next.actions.is_empty() && !previous.with_replayable_actions().actions.is_empty() {
        notices.push(tr!("Your own actions are undone.").to_owned());
    }
    sentences(&notices)
}
