//! What each click in the playground does: [`apply`] maps the page's state to the next state.

use std::rc::Rc;
use std::sync::Arc;

use playback::episode::{Finished, START, is_legacy_round, time_of};
use playback::simulation::Simulation;
use playback::violations::{moment_of, violation_at_cursor, violations_until};
use playground::live::WARM_UP;
use playground::{
    ACTIONS_MAX, Action, Activity, ExtraSource, Mode, Parameter, Playground, PlaygroundScene,
    Situation, Status, scene_name, start_of,
};
use replication::primitives::time::SimTime;
use replication::promise::PromiseId;
use replication::run::Run;
use replication::scenario::Scenario;
use replication::trace::Kind;
use scene::SceneIndex;
use scene::stage::traffic::is_drawn;
use serde_json::Value as Json;
use text::language::sentences;
use text::tr;

use crate::store::{
    HeldEvent, Intent, NewRun, Open, PageState, PanelTab, Replay, RoundStart, RunPicture,
};
use crate::texts::bidi::as_written;

/// How far a slider simulates live traffic beyond the cursor, so that messages can move on, in microseconds.
const SLIDING_AHEAD_US: u64 = 500_000;
/// How long before a violation its replay begins, in microseconds.
const REPLAY_US: u64 = 600_000;

/// What the visitor does in the playground.
#[derive(Clone, Debug)]
pub enum Click {
    /// Plays the episode in a mode, with a seed that shows its harm. The timeline compares it with the previous mode.
    Mode(Mode),
    /// Plays a scene in a mode, with such a seed.
    Scene(PlaygroundScene, Mode),
    /// Meets a situation in a mode, and keeps the activity. In live traffic, it strikes now, and repairs the one before.
    Situation(Situation, Mode),
    /// Moves a slider to a position. The picture keeps its event.
    Slide(Parameter, u32),
    /// Changes other settings in the same way, with the name of the slider that has done it.
    Adjust(Playground, Option<Rc<str>>),
    /// Plays the episode with a fix or without it. The timeline compares it with the previous run.
    Try(Playground),
    /// Adds actions at the cursor, and plays on.
    Act(Vec<Action>),
    /// Plays a violation of a promise in a mode. If the mode has none, opens a dialog that offers another mode.
    Lamp(PromiseId, Mode),
    /// Plays the episode again.
    Again,
    /// In live traffic: slowly replays the violation with this index.
    Replay(usize),
    /// Lets time run. After a result or a replay, live traffic follows.
    GoOn,
}

impl Click {
    /// The click for script entries of this round. The stage and its dialogs make such entries, as they do for a story.
    pub fn of_entries(round: &Scenario, entries: &[Json]) -> Click {
        let action = |entry| Action::of_round_entry(round, as_written(entry));
        Click::Act(entries.iter().map(action).collect())
    }
}

/// The result of a click.
pub struct Transition {
    /// The next state, usually with a new run.
    pub state: PageState,
    /// Where the player must put the cursor of that run.
    pub cursor: SimTime,
}

/// The state after a click. It leaves `state` and its run as they are. `None` if the playground is not open.
pub fn apply(state: &PageState, click: Click) -> Option<Transition> {
    let playground = state.playground()?;
    Some(Current { state, playground }.apply(click))
}

/// The round of live traffic that follows the open one, if the cursor is at its end.
pub fn next_round(state: &PageState) -> Option<Transition> {
    // If a limit has ended a round during its warm-up, the next one would have nothing to play either.
    let playground = state
        .live()
        .filter(|_| state.run.over().is_some() && state.run.now() > WARM_UP)?;
    let state = Current { state, playground }.open_round(
        playground.next_round(),
        None,
        RoundStart::Follows,
    );
    Some(at_episode_start(state))
}

/// The state before the click.
struct Current<'a> {
    state: &'a PageState,
    playground: &'a Playground,
}

impl Current<'_> {
    fn apply(&self, click: Click) -> Transition {
        use Activity::{Live, Payment};
        let (playground, old_mode) = (self.playground, self.playground.setup.mode);
        match (click, playground.activity()) {
            (Click::Mode(mode), Live) if self.is_figure_of_crash() => self.crash_again(mode),
            (Click::Mode(mode), Live) => self.keep_moment(playground.in_mode(mode), None, None),
            (Click::Try(next), Live) => self.keep_moment(next, None, None),
            (Click::GoOn | Click::Scene(PlaygroundScene::Live, _), Live) => self.resume_traffic(),
            (Click::Situation(situation, mode), Live) => self.inject(situation, mode),
            (Click::Act(actions), Live)
                if let in_force = self.status().settings
                    && actions.iter().any(|action| in_force.is_repaired_by(action)) =>
            {
                self.inject(Situation::NothingFails, old_mode)
            }
            (Click::Lamp(promise, _), Live) => self.show_in_traffic(promise),
            (Click::Situation(situation, mode), Payment(_)) => {
                self.apply(Click::Scene(situation.scene(), mode))
            }
            (Click::Scene(PlaygroundScene::Live, mode), Payment(_)) => {
                let traffic = playground.traffic_in(playground.situation());
                self.play_episode(traffic.in_mode(mode), None, None)
            }
            (Click::Replay(violation), _) => self.replay(None, violation),
            (Click::Mode(mode), Payment(_)) => {
                let labels = (mode != old_mode).then(|| [mode.name(), old_mode.name()]);
                self.play_episode(
                    playground.in_mode(mode).with_worst_seed(&self.state.rates),
                    labels,
                    None,
                )
            }
            (Click::Scene(scene, mode), _) => self.play_episode(
                playground
                    .in_scene(scene)
                    .in_mode(mode)
                    .with_worst_seed(&self.state.rates),
                None,
                None,
            ),
            (Click::Slide(parameter, position), _) => {
                let next = playground.with_slider(parameter, position);
                let notice = slider_notice(parameter, playground, &next);
                self.keep_moment(next, Some(parameter.name().into()), notice)
            }
            (Click::Adjust(next, slider), _) => self.keep_moment(next, slider, None),
            (Click::Try(next), Payment(_)) => {
                let labels = [
                    tr!(context: "the run after a change", "Now"),
                    tr!(context: "the run before a change", "Before"),
                ];
                self.play_episode(next.with_replayable_actions(), Some(labels), None)
            }
            (Click::Act(actions), _) => self.add_actions(actions),
            (Click::Lamp(promise, mode), Payment(_)) => {
                match playground.in_mode(mode).breaking(promise) {
                    Some(violating) => {
                        let notice = playground.changes_for(&violating);
                        self.play_episode(violating, None, notice)
                    }
                    None => self.keep_run(Intent::Show(Open::Lamp(promise))),
                }
            }
            (Click::Again, _) => self.again(),
            (Click::GoOn, Payment(_)) => self.resume_film(),
        }
    }

    fn status(&self) -> Status {
        (self.state.run).with(|run, index| Status::at(self.playground, run, index))
    }

    fn is_figure_of_crash(&self) -> bool {
        self.state.selection.controls.is_some()
            && self.status().chosen == Some(Situation::LeaderCrashes)
    }

    /// Goes back to just before the crash, in another mode. What a mode saves is decided in that instant, and can't be seen later.
    fn crash_again(&self, mode: Mode) -> Transition {
        let next = self
            .playground
            .traffic_in(Situation::LeaderCrashes)
            .in_mode(mode);
        Transition {
            cursor: WARM_UP,
            ..self.keep_moment(next, None, None)
        }
    }

    fn again(&self) -> Transition {
        let next = self.playground.with_replayable_actions();
        if next == *self.playground {
            at_episode_start(self.state.after(Intent::Play(None)))
        } else {
            self.play_episode(next, None, None)
        }
    }

    fn resume_traffic(&self) -> Transition {
        next_round(self.state).unwrap_or_else(|| Transition {
            state: self.state.after(Intent::Play(None)),
            cursor: self.state.traffic_time(),
        })
    }

    /// At its result, the main button leads to live traffic.
    fn resume_film(&self) -> Transition {
        if !is_at_result(&self.state.run) {
            self.keep_run(Intent::Play(None))
        } else if self.state.leads_to_traffic() {
            self.apply(Click::Scene(
                PlaygroundScene::Live,
                self.playground.setup.mode,
            ))
        } else {
            self.again()
        }
    }

    /// Lets a situation strike the running traffic. A choice in the table of all modes also plays it.
    fn inject(&self, situation: Situation, mode: Mode) -> Transition {
        let next = self
            .playground
            .with_injection(situation, self.state.traffic_time());
        let mut transition = self.keep_moment(next.in_mode(mode), None, None);
        if self.state.picture == RunPicture::AllModes {
            transition.state = transition.state.after(Intent::Play(None));
        }
        transition
    }

    /// Shows a violation under the visitor's settings: one of this round, else one of another seed, else an arranged one.
    fn show_in_traffic(&self, promise: PromiseId) -> Transition {
        let state = self.state;
        let violation_in = |state: &PageState| {
            let since = state.status()?.changed_at.unwrap_or_default();
            (state.run).with(|run, index| violation_since(run, index, promise, since))
        };
        if let Some(violation) = violation_in(state) {
            return self.replay(None, violation);
        }
        if let Some(example) = state.rates.example(&self.status().settings, promise) {
            let other = self.open_round(example, None, RoundStart::Plays);
            other.run.seek(WARM_UP);
            if let Some(violation) = violation_in(&other) {
                return self.replay(Some(&other), violation);
            }
        }
        match self.playground.arranged_case(promise) {
            Some(case) => self.play_episode(case, None, None),
            None => self.keep_run(Intent::Panel(Some(PanelTab::Why))),
        }
    }

    /// Slowly replays a violation of live traffic, in the open round or in an `other` one.
    fn replay(&self, other: Option<&PageState>, violation: usize) -> Transition {
        let state = other.unwrap_or(self.state);
        // A read of two partitions ends with its second answer, which may come after the violation.
        let until = state.run.with(|run, _| {
            let record = run.records()[run.all_violations()[violation].at.index()];
            let read = match record.kind {
                Kind::Saw { op, .. } => Finished::of(run, op),
                _ => None,
            };
            read.map_or(record.at, |read| read.end)
        });
        let replay = Replay {
            violation,
            resume_at: self.state.traffic_time(),
            resumes: self.state.is_flowing(),
            is_of_other_seed: other.is_some(),
        };
        Transition {
            state: state.after(Intent::Replay(replay, until)),
            cursor: SimTime(until.0.saturating_sub(REPLAY_US)),
        }
    }

    /// Plays `next` from the start of its episode. With `labels`, the timeline shows it above the current round.
    fn play_episode(
        &self,
        next: Playground,
        labels: Option<[&'static str; 2]>,
        notice: Option<String>,
    ) -> Transition {
        // The baseline opens first, because opening a run selects the translation table for names (`scene::language::open`).
        let baseline = labels.map(|labels| {
            let scenario = Arc::new(self.playground.with_replayable_actions().scenario());
            (self.state.simulate(&scenario, self.playground.seed), labels)
        });
        let state = self.open_round(next, notice, RoundStart::Plays);
        state.run.set_baseline(baseline);
        at_episode_start(state)
    }

    /// Opens `next` at the event that is on the screen now. It plays if the current round does.
    fn keep_moment(
        &self,
        next: Playground,
        slider: Option<Rc<str>>,
        notice: Option<String>,
    ) -> Transition {
        let anchor = self.state.anchor();
        let mut state = self.open_round(
            next,
            notice,
            RoundStart::Holds(HeldEvent { anchor, slider }),
        );
        if self.playground.activity() == Activity::Live {
            // The violation that was being replayed is gone with its run.
            if self.state.replay.is_some() {
                state = state.after(match self.state.is_flowing() {
                    true => Intent::PlayOn,
                    false => Intent::Pause,
                });
            }
            return Transition {
                state,
                cursor: self.state.traffic_time(),
            };
        }
        let mut cursor = state.run.with(|run, _| anchor.find(run)).unwrap_or(START);
        if !state.playback.is_playing() {
            state.run.seek(cursor);
            state.focus = state.run.with(|run, _| violation_at_cursor(run));
        } else if let Some(episode) = state.run.episode() {
            // The player stops only at a result that is still ahead.
            cursor = cursor.min(SimTime(episode.end.0 - 1));
        }
        Transition { state, cursor }
    }

    /// Adds actions at the cursor, and plays on from there.
    fn add_actions(&self, actions: Vec<Action>) -> Transition {
        let (mut next, mut last_trigger) = (self.playground.clone(), None);
        for action in actions {
            let (extended, trigger) = self.state.run.with(|run, _| next.with_action(run, action));
            (next, last_trigger) = (extended, Some(trigger));
        }
        if next.actions.len() > ACTIONS_MAX {
            return self.keep_run(Intent::Refuse(tr!("The playground keeps at most {ACTIONS_MAX} of your actions. Choose a situation to start again.")));
        }
        let left_out = next.round().left_out;
        if let Some(error) = left_out.last()
            && left_out.len() > self.playground.round().left_out.len()
        {
            return self.keep_run(Intent::Refuse(error.to_string()));
        }
        let state = self.open_round(next, None, RoundStart::Plays);
        state.run.set_baseline(None);
        let cursor = state
            .run
            .with(|run, _| time_of(run, last_trigger?))
            .unwrap_or(START);
        Transition { state, cursor }
    }

    fn keep_run(&self, intent: Intent) -> Transition {
        Transition {
            state: self.state.after(intent),
            cursor: self.state.run.now(),
        }
    }

    /// The state with the run of `next`, simulated to its end. Under a slider, live traffic ends just after the cursor for now.
    fn open_round(&self, next: Playground, notice: Option<String>, start: RoundStart) -> PageState {
        let (scenario, previous) = (Arc::new(next.scenario()), self.playground);
        let name = if next.scene() != previous.scene() {
            scene_name(next.scene()).to_owned()
        } else if next.situation() != previous.situation() {
            next.situation().name(next.setup.mode).to_owned()
        } else if next.actions.len() > previous.actions.len() {
            tr!("Your actions: {count}", count = next.actions.len())
        } else {
            scene::describe_change(&self.state.scenario, &scenario, (previous.seed, next.seed))
        };
        let notice = sentences(&[notice.unwrap_or_default(), undone_notice(previous, &next)]);
        let is_sliding = matches!(&start, RoundStart::Holds(held) if held.slider.is_some());
        let state = self.state.after(Intent::Round {
            new: NewRun {
                scenario,
                seed: next.seed,
                name,
            },
            playground: Rc::new(next),
            previous_cursor: self.state.run.now(),
            notice: Some(notice).filter(|text| !text.is_empty()),
            start,
        });
        if is_sliding && state.live().is_some() {
            state
                .run
                .seek(self.state.traffic_time().after_us(SLIDING_AHEAD_US));
        } else {
            state.run.run_to_end();
        }
        state
    }
}

/// The newest violation of a promise up to the cursor, or else the next one. Only those count that the picture draws, and that
/// are not from before `since`.
fn violation_since(
    run: &dyn Run,
    index: &SceneIndex,
    promise: PromiseId,
    since: SimTime,
) -> Option<usize> {
    let (all, so_far) = (run.all_violations(), violations_until(run, run.now()));
    let fits = |number: &usize| {
        all[*number].promise == promise
            && moment_of(run, *number) >= since
            && is_drawn(run, index, &all[*number])
    };
    (0..so_far).rev().chain(so_far..all.len()).find(fits)
}

fn at_episode_start(state: PageState) -> Transition {
    let cursor = state
        .run
        .episode()
        .map_or(start_of(&state.scenario), |episode| episode.start);
    Transition { state, cursor }
}

/// Whether a round has nothing more to show. One of 1.0 or 1.1 goes on after its episode.
pub fn is_at_result(simulation: &Simulation) -> bool {
    let is_legacy = simulation.with(|run, _| is_legacy_round(run.scenario()));
    simulation.over().is_some()
        || !is_legacy
            && simulation
                .episode()
                .is_some_and(|episode| episode.end <= simulation.now())
}

/// What a move of R changes that the picture does not show.
fn slider_notice(parameter: Parameter, last: &Playground, next: &Playground) -> Option<String> {
    let notice = match parameter {
        Parameter::Read if next.setup.mode != last.setup.mode => {
            tr!("With a leader, a read asks one copy. So raising R switches to Leaderless.")
        }
        Parameter::Read if next.activity() != Activity::Live => {
            tr!("A higher R makes reads slower, as Live traffic shows.")
        }
        _ => return None,
    };
    Some(notice.to_owned())
}

/// Tells the visitor which of their settings and actions a click has removed.
fn undone_notice(last: &Playground, next: &Playground) -> String {
    let gone = last
        .extras
        .iter()
        .filter(|extra| next.extras.iter().all(|other| other.source != extra.source));
    let mut all = Vec::from_iter(gone.map(|extra| {
        let name = if extra.source == ExtraSource::Settings {
            tr!("Your other setting")
        } else {
            tr(&extra.name)
        };
        tr!("Undone: {name}.")
    }));
    all.dedup();
    if next.actions.is_empty() && !last.with_replayable_actions().actions.is_empty() {
        all.push(tr!("Your own actions are undone.").to_owned());
    }
    sentences(&all)
}
