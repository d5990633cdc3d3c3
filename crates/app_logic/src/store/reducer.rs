//! The reducer, which maps a [`PageState`] and an [`Intent`] to the next state.
//!
//! The previous state and its run stay unchanged, and nothing global is set. The only other input is the language of the notices.
//! Each edit opens a run as a new *branch* of the undo tree. A *drag* is consecutive edits by one slider, and the *held event* is
//! the one that a paused picture keeps showing during edits. The *stage* is the animated picture of the replicas, and *live
//! traffic* is the playground's endless stream of requests.

use std::rc::Rc;

use playback::speed::Speed;
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use text::{tr, trn};

use super::{
    Branch, Branches, Intent, NewRun, NewStory, NextRun, Notice, OpenRun, Overlay, OwnRound,
    PageState, PanelTab, Playback, RunPicture, SliderId, StopReason,
};

/// The most trace records that a new branch copies from its parent's run. A longer run is simulated again in slices, because
/// copying it would block the page.
const FORK_RECORDS_MAX: usize = 20_000;

impl PageState {
    /// The state after an intent.
    #[must_use]
    pub fn after(&self, intent: Intent) -> Self {
        let mut next = self.clone();
        // Reports of workers must not interrupt what the user is doing.
        let is_report = matches!(intent, Intent::AddRates(..));
        if !is_report {
            next.revision = self.revision.wrapping_add(1);
            // The exam view, which hides verdicts, is for one exported picture, and must not stay on unnoticed.
            next.is_exam = false;
        }
        // The held event and the drag last only from one edit to the next, which sets them again.
        if !is_report && !matches!(intent, Intent::HighlightHeld(_)) {
            next.held_event = None;
            next.drag = None;
        }
        let asks_for_stage = matches!(intent, Intent::Play(_) | Intent::Highlight(Some(_)));
        next.reduce(intent, self);
        // A new branch scrolls the page to the stage, except during a drag: the slider must stay under the user's finger.
        let has_new_branch =
            next.branches.newest_id() > self.branches.newest_id() && next.drag.is_none();
        if asks_for_stage || has_new_branch {
            next.scroll_revision = next.revision;
        }
        // The table of all modes exists only in the paused playground.
        let allows_table = next.run.playground.is_some() && !next.playback.is_playing();
        if next.picture == RunPicture::AllModes && !allows_table {
            next.picture = RunPicture::Stage;
        }
        next
    }

    fn reduce(&mut self, intent: Intent, previous: &PageState) {
        match intent {
            Intent::Open {
                run,
                playback,
                held_event,
                drag,
                notice,
            } => {
                self.notice = notice;
                self.notice_at = self.traffic_time();
                self.open_run(run, previous.continues_drag(drag.as_ref()));
                if drag == Some(SliderId::Designs) {
                    self.design_branch = self.branches.current().id;
                }
                self.playback = playback;
                self.held_event = held_event;
                self.drag = drag;
            }

            Intent::Play(until) => self.play(until),
            Intent::Autoplay => self.play(None),
            // A story may auto-resume from a stop for narration. Dropping the reason prevents that.
            Intent::Pause if self.playback.stop_reason() == Some(StopReason::Narration) => {
                self.playback = Playback::Paused(None);
            }
            Intent::Pause => self.pause(),
            Intent::Stop(reason) => self.stop(reason),
            Intent::Replay { replay, until } => {
                self.play(Some(until));
                self.replay = Some(replay);
            }
            Intent::SetSpeed(speed) => self.speed = speed,
            Intent::SetAutoResume(auto_resumes) => self.auto_resumes = auto_resumes,
            Intent::Highlight(violation) => {
                self.highlighted = violation;
                self.choose_card_of(violation);
                // The user has gone to another moment, so the reason of the last stop no longer applies.
                if !self.playback.is_playing() {
                    self.playback = Playback::Paused(None);
                    self.replay = None;
                }
            }
            Intent::HighlightHeld(violation) => self.highlighted = Some(violation),

            Intent::ChoosePromise(promise) => {
                self.choose_promise(promise);
                self.highlighted = None;
            }
            Intent::ShowPicture(picture) => {
                self.picture = picture;
                // A menu points at something in the previous picture.
                self.overlay = Overlay::None;
                if picture == RunPicture::AllModes {
                    self.pause();
                }
            }
            Intent::ShowPanel(tab) => {
                self.panel = tab;
                // Live traffic must not resume while the user reads about the replayed violation.
                if self.playback == Playback::AfterReplay {
                    self.pause();
                }
            }
            Intent::ShowOverlay(overlay) => {
                self.overlay = overlay;
                // A menu or dialog is about the current moment.
                if overlay != Overlay::None {
                    self.pause();
                }
            }
            Intent::ShowLecture(is_lecture) => {
                self.leave_view();
                self.is_lecture = is_lecture;
            }
            Intent::ShowSurvey(shows_survey) => {
                self.pause();
                self.overlay = Overlay::None;
                self.comparison = None;
                if shows_survey != self.shows_survey {
                    self.panel = None;
                }
                self.shows_survey = shows_survey;
                self.design_branch = self.branches.current().id;
            }
            Intent::Compare(comparison) => {
                self.leave_view();
                self.comparison = comparison;
            }
            Intent::SetExam(is_exam) => self.is_exam = is_exam,
            Intent::SetFrontend(frontend) => self.frontend = frontend,
            Intent::AddRates(batch, rates) => Rc::make_mut(&mut self.rates).add(&batch, *rates),

            Intent::RestoreBranches(branches, story_text) => {
                self.branches = branches;
                self.story_text = story_text;
            }
            Intent::RenameBranch(id, name) => self.branches.rename(id, &name),
            Intent::RemoveBranch(id) => _ = self.branches.remove(id),

            Intent::ShowError(message) => {
                (self.error, self.is_remark, self.error_link) = (Some(message), false, None)
            }
            Intent::ShowRemark(message) => {
                (self.error, self.is_remark, self.error_link) = (Some(message), true, None)
            }
            Intent::AddErrorLink(link) => self.error_link = Some(link),
            Intent::DismissError => self.error = None,
        }
    }

    /// Makes `run` the current branch, opens it, and clears everything that referred to the previous run.
    fn open_run(&mut self, run: NextRun, continues_drag: bool) {
        let is_fork = matches!(run, NextRun::Fork(..));
        if !matches!(run, NextRun::NextRound(_)) {
            self.error = None;
        }
        if !matches!(
            run,
            NextRun::NextRound(_) | NextRun::Example(_) | NextRun::OwnRound
        ) {
            self.edits = self.edits.wrapping_add(1);
        }
        let own_round = self.playground().map(|playground| OwnRound {
            playground: Rc::clone(playground),
            at: self.traffic_time(),
        });
        // An example is opened from a copy of the tree, so that it leaves no branch.
        let mut example = None;
        let setup = |state: &Self| state.live_traffic().map(|playground| playground.setup);
        let setup_before = setup(self);
        match run {
            NextRun::Example(run) => example.insert(self.branches.clone()).amend(run),
            NextRun::OwnRound => {}
            NextRun::Child(run) if continues_drag => self.branches.amend(run),
            NextRun::Child(run) => self.add_branch(run, SimTime::ZERO),
            NextRun::Fork(run, at) => self.add_branch(run, at),
            NextRun::NextRound(run) => self.branches.amend(run),
            NextRun::Branch(id) => {
                self.branches.go_to(id, self.run.now());
                self.notice.details = tr!("Back in “{run}”.", run = self.branches.current().name);
            }
            NextRun::Story(story) => self.start_story(story),
        }
        self.own_round = if example.is_some() { own_round } else { None };
        self.run = self.open_branch(
            example.as_ref().unwrap_or(&self.branches).current(),
            is_fork,
        );
        if let Some((scenario, seed)) = self.captioned_run() {
            self.run
                .cached_mut()
                .set_captions_for(&self.captions, &scenario, seed);
        }
        if setup(self) != setup_before {
            self.tried_setup = None;
        }
        self.highlighted = None;
        self.replay = None;
        self.overlay = Overlay::None;
    }

    fn add_branch(&mut self, run: NewRun, forked_at: SimTime) {
        // The playground has no list of runs, so its users don't miss one.
        let lists_runs = run.playground.is_none();
        let evicted = self.branches.add(run, self.run.now(), forked_at);
        if lists_runs && let Some(evicted) = evicted {
            let (most, name) = (Branches::MAX, evicted.name);
            self.notice.says_restarted = false;
            self.notice.details = trn!(
                most,
                "{most} run is kept: to make room, “{name}” was forgotten.",
                "{most} runs are kept: to make room, “{name}” was forgotten."
            );
        }
    }

    fn start_story(&mut self, story: NewStory) {
        self.branches = Branches::starting_with(story.run);
        self.story_text = story.text;
        self.captions = story.captions;
        self.selection = story.selection;
        self.speed = Speed::NORMAL;
        self.picture = RunPicture::Stage;
        self.panel = None;
        self.comparison = None;
        self.shows_survey = false;
    }

    /// Opens the run of a branch. A fork starts from a copy of the previous run at its cursor.
    fn open_branch(&self, branch: &Branch, is_fork: bool) -> Rc<OpenRun> {
        let run = self.run.with_run(|previous, _| {
            if is_fork && previous.happened() <= FORK_RECORDS_MAX {
                previous.fork(self.frontend.adapt(&branch.scenario))
            } else {
                self.open_unattached(&branch.scenario, branch.seed)
            }
        });
        let simulation = self.run.successor(run);
        OpenRun::new(self.run.generation.next(), branch, simulation)
    }

    fn choose_promise(&mut self, promise: Promise) {
        if promise != self.selection.chosen_promise() {
            Rc::make_mut(&mut self.selection).promise = Some(promise);
            self.edits = self.edits.wrapping_add(1);
        }
    }

    /// Live traffic shows a violation only in the picture of its promise.
    fn choose_card_of(&mut self, violation: Option<usize>) {
        let promise = (self.run).with_run(|run, _| Some(run.violations().get(violation?)?.promise));
        if let Some(promise) = promise
            && self.live_traffic().is_some()
            && self.selection.cards().contains(&promise)
        {
            self.choose_promise(promise);
        }
    }

    fn play(&mut self, until: Option<SimTime>) {
        let revision = self.revision;
        self.playback = Playback::Playing { revision, until };
        self.replay = None;
        self.highlighted = None;
        self.overlay = Overlay::None;
        self.notice = Notice::default();
    }

    /// Pauses, and keeps the reason of an earlier stop. A pause also cancels the resumption after a replay.
    fn pause(&mut self) {
        self.playback = Playback::Paused(self.playback.stop_reason());
    }

    fn stop(&mut self, reason: StopReason) {
        let Some(replay) = self.replay else {
            self.playback = Playback::Paused(Some(reason));
            return;
        };
        self.highlighted = Some(replay.violation);
        let is_reading_explanation = self.panel == Some(PanelTab::Why);
        self.playback = if replay.resumes && !is_reading_explanation {
            Playback::AfterReplay
        } else {
            Playback::Paused(Some(StopReason::Violation))
        };
    }

    /// Pauses and closes what is open, before another view takes over the page.
    fn leave_view(&mut self) {
        self.pause();
        self.overlay = Overlay::None;
        self.panel = None;
        self.shows_survey = false;
    }
}
