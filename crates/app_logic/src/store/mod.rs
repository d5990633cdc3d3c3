//! The state of the web app: which run is open, whether it plays, and which panels and dialogs are shown.
//!
//! The open run is either a *story* (a hand-written scenario), or a *round* that the playground has generated.
//! A [`PageState`] is never changed in place. The reducer [`PageState::after`] maps it and an [`Intent`] to the next state.
//! *Live traffic* is an endless sequence of rounds, with a *card* for each *promise* (consistency guarantee). The *stage* is the
//! animated picture of the replicas, and the *cursor* is the playback position. On the page Compare, a *design* is one choice of
//! replication settings.

mod branches;
mod captions;
mod intent;
mod open_run;
mod reducer;
#[cfg(test)]
mod tests;
mod views;

use std::ops::Deref;
use std::rc::Rc;
use std::sync::Arc;

use playback::anchor::Anchor;
use playback::cached_run::FigureCaption;
use playback::simulation::Simulation;
use playback::speed::Speed;
use playback::violations::{
    current_violation, violation_at_cursor, violation_count_until, violation_time,
};
use playground::live::FIRST_VISIBLE;
use playground::payment::PaymentRates;
use playground::{Activity, Playground, RateCache, Selection, Setup, Status};
use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::scenario::Scenario;
use run_index::READ_PROMISES;
use scene::traffic::is_drawn;

pub use branches::{Branch, Branches};
pub(crate) use captions::normalized_traffic;
pub use intent::{Intent, NewRun, NewStory, NextRun, Notice, SliderId};
pub use open_run::{Generation, OpenRun, Tagged};
pub use playback::state::{Playback, StopReason};
pub use views::{Comparison, Frontend, Overlay, PanelTab, RunPicture, SecondRun};

/// For how long live traffic shows a notice, in microseconds. At the usual speed, that is six seconds.
const TRAFFIC_NOTICE_US: u64 = 2_000_000;

/// Everything that the user has chosen, and the run that follows from it.
#[derive(Clone)]
pub struct PageState {
    /// Counts the intents, except for reports of workers, so that components can tell cheaply whether anything has changed.
    pub revision: u32,
    /// Counts the user's edits and choices of a card, each of which Back can undo.
    pub(crate) edits: u32,
    /// Where the run is displayed.
    frontend: Frontend,

    /// The open run, which is that of the current branch.
    pub run: Rc<OpenRun>,
    /// All runs of this story that the user has opened, as an undo tree.
    pub branches: Branches,
    /// The source text of the story that was opened last.
    pub story_text: Rc<str>,
    /// The captions that the author of a link has put into its URL, for this run and for variants of it.
    pub captions: Rc<[FigureCaption]>,
    /// The playground's controls and promises that a link's author has chosen to show, and the chosen card.
    pub selection: Rc<Selection>,
    /// The last fix that the user has tried in live traffic, if it only set the sliders or the mode. Cleared when one of those
    /// changes.
    pub tried_setup: Option<TriedSetup>,
    /// The playground's results over many seeds.
    pub rates: Rc<RateCache>,

    /// Whether the run plays.
    pub playback: Playback,
    /// How fast the run plays.
    pub speed: Speed,
    /// Whether a narrated story resumes by itself after the time that its sentence takes to read.
    pub auto_resumes: bool,
    /// The violation of live traffic that is being replayed.
    pub replay: Option<Replay>,
    /// The user's own round, while the open run is an example from another one.
    pub own_round: Option<OwnRound>,
    /// The index of the violation that is highlighted on the stage.
    pub highlighted: Option<usize>,
    /// The event that a paused picture keeps showing while settings change. Any other action, or a stop, clears it.
    pub held_event: Option<Anchor>,
    /// The slider whose drag made the open run. A drag may rest and go on. Any other action, or a stop, ends it.
    drag: Option<SliderId>,

    /// Which picture shows the run.
    pub picture: RunPicture,
    /// The open tab of the side panel, if the panel is open.
    pub panel: Option<PanelTab>,
    /// The menu or dialog that is open over the page.
    pub overlay: Overlay,
    /// Whether the lecture view is open, which shows only the run, enlarged.
    pub is_lecture: bool,
    /// Whether the pictures hide all verdicts, as for an exam question. The next revision ends this.
    pub is_exam: bool,
    /// The comparison of two runs side by side, if one is open.
    pub comparison: Option<Comparison>,
    /// Whether the survey is shown in place of the run: the page "Compare", with statistics over many seeds.
    pub shows_survey: bool,
    /// On the page Compare: the branch with which the current design was selected. Earlier branches belong to other designs.
    design_branch: u32,
    /// The revision at which the user last asked to see the stage, by playing, going to a violation or opening a run.
    /// Only a change of this number may scroll the page.
    pub scroll_revision: u32,

    /// What the last edit did to the run.
    pub notice: Notice,
    /// Where the cursor was at the last edit.
    notice_at: SimTime,
    /// The error message that is shown.
    pub error: Option<String>,
    /// Whether that message is only a remark, about which nobody has to do anything.
    pub is_remark: bool,
    /// The URL fragment of the editor, as a link after the error message.
    pub error_link: Option<Rc<str>>,
}

/// The slow replay of one violation in live traffic.
#[derive(Clone, Copy)]
pub struct Replay {
    /// The violation's index in the open run.
    pub violation: usize,
    /// The time at which the traffic continues afterwards.
    pub resume_at: SimTime,
    /// Whether the traffic resumes by itself, because it was playing before the replay.
    pub resumes: bool,
}

/// A fix that only sets the sliders or the mode. It is recorded here because `Playground`, which lists other fixes, has no trace
/// of it.
#[derive(Clone)]
pub struct TriedSetup {
    /// The fix's name.
    pub name: String,
    /// The mode and the sliders before it.
    pub before: Setup,
}

/// A round of live traffic that waits while the user looks at another one.
#[derive(Clone)]
pub struct OwnRound {
    playground: Rc<Playground>,
    /// How far that round has played.
    at: SimTime,
}

impl PageState {
    /// The initial state for a scenario outside a browser, as in the CLI and in tests.
    pub fn open(scenario: Arc<Scenario>, seed: u64, story_text: Rc<str>) -> Self {
        Self::open_in(Frontend::Headless, scenario, seed, story_text)
    }

    /// The initial state for a scenario: paused at its start, with nothing open over it.
    pub fn open_in(
        frontend: Frontend,
        scenario: Arc<Scenario>,
        seed: u64,
        story_text: Rc<str>,
    ) -> Self {
        let simulation = Simulation::new(run::open(frontend.adapt(&scenario), seed));
        let branches = Branches::new(scenario, seed);
        PageState {
            revision: 0,
            edits: 0,
            frontend,
            run: OpenRun::new(Generation::default(), branches.current(), simulation),
            branches,
            story_text,
            captions: Rc::default(),
            selection: Rc::default(),
            tried_setup: None,
            rates: Rc::default(),
            playback: Playback::Paused(None),
            speed: Speed::NORMAL,
            auto_resumes: false,
            replay: None,
            own_round: None,
            highlighted: None,
            held_event: None,
            drag: None,
            picture: RunPicture::Stage,
            panel: None,
            overlay: Overlay::None,
            is_lecture: false,
            is_exam: false,
            comparison: None,
            shows_survey: false,
            design_branch: 0,
            scroll_revision: 0,
            notice: Notice::default(),
            notice_at: SimTime::ZERO,
            error: None,
            is_remark: false,
            error_link: None,
        }
    }

    /// Opens a run of any scenario as this frontend would display it, without making it the open run.
    pub fn open_unattached(&self, scenario: &Arc<Scenario>, seed: u64) -> Box<dyn Run> {
        run::open(self.frontend.adapt(scenario), seed)
    }

    /// The playground's value, if the playground is on the screen. It is not while a story or a comparison is.
    /// Edits start from it, so it stays the user's own while an example is shown.
    pub fn playground(&self) -> Option<&Rc<Playground>> {
        if self.comparison.is_some() || self.shows_survey {
            return None;
        }
        let own = self.own_round.as_ref().map(|own| &own.playground);
        own.or(self.run.playground.as_ref())
    }

    /// The branch to which Undo returns. In Compare, it undoes only changes of the current design.
    pub fn undo_target(&self) -> Option<u32> {
        let is_unchanged_design =
            self.shows_survey && self.branches.current().id == self.design_branch;
        if is_unchanged_design {
            return None;
        }
        self.branches.parent().map(|parent| parent.id)
    }

    /// Whether the playground is on the screen.
    pub fn is_playground(&self) -> bool {
        self.playground().is_some()
    }

    /// The playground's value, if it shows live traffic.
    pub fn live_traffic(&self) -> Option<&Playground> {
        let playground = self.playground()?;
        (playground.activity() == Activity::Live).then_some(playground)
    }

    /// The faults and roles in force at the cursor, if the playground is on the screen.
    pub fn status(&self) -> Option<Rc<Status>> {
        self.playground()?;
        self.run.status()
    }

    /// The rates that the playground's caption cites. An exam hides them, and a payment that is timed for one run has none.
    pub fn cited_rates(&self) -> Option<&PaymentRates> {
        let playground = self.playground()?;
        if self.is_exam || !playground.is_unstaged_payment() {
            return None;
        }
        self.rates.payment(playground)
    }

    /// How far live traffic has played. During a replay, the cursor is elsewhere.
    pub(crate) fn traffic_time(&self) -> SimTime {
        let own = self.own_round.as_ref().map(|own| own.at);
        let resumed = own.or(self.replay.map(|replay| replay.resume_at));
        resumed.unwrap_or_else(|| self.run.now())
    }

    /// What the last edit did, as a text. In live traffic, it expires after the time that it takes to read.
    pub fn current_notice(&self) -> Option<String> {
        let has_expired = self.live_traffic().is_some()
            && self.run.now() > self.notice_at.after_us(TRAFFIC_NOTICE_US);
        if has_expired {
            None
        } else {
            self.notice.text()
        }
    }

    /// The violation that Why explains: the highlighted one, or else the newest up to the cursor. In live traffic, that is the
    /// newest that the chosen promise's picture has drawn.
    pub fn explained_violation(&self, highlighted: Option<usize>) -> Option<usize> {
        self.run.with_run(|run, _| {
            if highlighted.is_some() || self.live_traffic().is_none() {
                return current_violation(run, highlighted);
            }
            let past =
                violation_count_until(run, FIRST_VISIBLE)..violation_count_until(run, run.now());
            past.into_iter()
                .rfind(|index| self.is_in_picture(run, *index))
        })
    }

    /// The violation at the cursor that a link to this moment shows. In live traffic, a card that the link names stays chosen.
    pub fn linked_violation(&self) -> Option<usize> {
        self.run.with_run(|run, _| {
            if self.live_traffic().is_none()
                || self.selection.promise.is_none() && self.selection.lanes.is_none()
            {
                return violation_at_cursor(run);
            }
            let at_cursor = |index: &usize| violation_time(run, *index) == run.now();
            let past = (0..violation_count_until(run, run.now())).rev();
            past.take_while(at_cursor)
                .find(|index| self.is_in_picture(run, *index))
        })
    }

    /// Whether a violation is a lost write, or a wrong read of the chosen promise's picture.
    fn is_in_picture(&self, run: &dyn Run, index: usize) -> bool {
        let violation = &run.violations()[index];
        is_drawn(run, violation)
            && (violation.promise == self.selection.chosen_promise()
                || !READ_PROMISES.contains(&violation.promise))
    }

    /// Whether live traffic plays, or will resume by itself after the replay.
    pub(crate) fn is_traffic_running(&self) -> bool {
        self.can_pause() && self.replay.is_none_or(|replay| replay.resumes)
    }

    /// Whether the run plays, or is about to resume by itself.
    pub fn can_pause(&self) -> bool {
        !matches!(self.playback, Playback::Paused(_))
    }

    /// The value of `playback` with which the next state starts to play anew.
    pub(crate) fn restarted_playback(&self) -> Playback {
        Playback::Playing {
            revision: self.revision.wrapping_add(1),
            until: None,
        }
    }

    /// Whether the cursor has reached the scenario's time limit, where no intervention is possible.
    pub fn is_past_time_limit(&self) -> bool {
        self.run.now() >= self.scenario.limits.time
    }

    /// The index of the highlighted violation, or else of the violation at the cursor if playback has stopped for one.
    pub fn selected_violation(&self, stop_reason: Option<StopReason>) -> Option<usize> {
        if self.highlighted.is_none() && stop_reason == Some(StopReason::Violation) {
            return self.run.with_run(|run, _| violation_at_cursor(run));
        }
        self.highlighted
    }

    /// The slider whose drag has made the open run, unless something else has happened since.
    pub fn last_slider(&self) -> Option<SliderId> {
        self.drag.clone()
    }

    /// Whether a slider has made the playground's open payment, which may then need a seed with which it goes wrong.
    pub fn has_slid_payment(&self) -> bool {
        self.drag.is_some() && self.is_playground() && self.live_traffic().is_none()
    }

    /// Whether an edit by `slider` would continue the drag that made the open run.
    pub(crate) fn continues_drag(&self, slider: Option<&SliderId>) -> bool {
        slider.is_some() && self.drag.as_ref() == slider
    }

    /// Whether the last action was a change of settings that kept the current event on the screen.
    pub fn is_adjusting(&self) -> bool {
        self.held_event.is_some() || self.drag.is_some()
    }

    /// The open scenario as text: its source if the story is unchanged, or else generated JSON.
    ///
    /// An edit removes a story's narration from the run. The text has it again, for users who copy it to write their own story.
    pub fn scenario_text(&self) -> String {
        let Ok(original) = Scenario::from_bytes(self.story_text.as_bytes()) else {
            return self.scenario.to_text();
        };
        if original.document == self.scenario.document {
            // A source from a URL is all on one line, which is unreadable.
            let has_line_breaks = self.story_text.trim().contains('\n');
            return if has_line_breaks {
                self.story_text.to_string()
            } else {
                self.scenario.to_text()
            };
        }
        let has_lost_narration = self.scenario.story.is_empty()
            && self.scenario.narration.is_empty()
            && original.title == self.scenario.title;
        let narration = ["/story", "/narration"].into_iter().filter_map(|pointer| {
            let value = original.document.pointer(pointer)?.clone();
            has_lost_narration.then_some((pointer, value))
        });
        let narrated = self.scenario.with_all(narration);
        narrated.as_ref().unwrap_or(&self.scenario).to_text()
    }
}

/// `state.scenario` and `state.seed` are those of the open run.
impl Deref for PageState {
    type Target = OpenRun;

    fn deref(&self) -> &OpenRun {
        &self.run
    }
}
