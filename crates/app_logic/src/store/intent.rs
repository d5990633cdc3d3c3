//! The inputs of the reducer, which computes the page's next state.
//!
//! The open run is a *story* (a hand-written scenario), or a *round* that the playground has generated. *Live traffic* is an
//! endless sequence of rounds. Each edit adds a *branch* to the undo tree. A *promise* is a consistency guarantee, and the
//! *stage* is the animated picture of the replicas.

use std::rc::Rc;
use std::sync::Arc;

use playback::anchor::Anchor;
use playback::cached_run::FigureCaption;
use playback::speed::Speed;
use playground::{Batch, Parameter, Playground, Rates, Selection};
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::scenario::Scenario;
use text::language::sentences;
use text::tr;

use super::{
    Branches, Comparison, Frontend, Overlay, PanelTab, Playback, Replay, RunPicture, StopReason,
};

/// A change of the [`PageState`](super::PageState).
pub enum Intent {
    /// Replaces the open run, which no other intent does. [`Edit::apply`](crate::edit::Edit::apply) builds this intent.
    Open {
        /// The run to open.
        run: NextRun,
        /// Whether the run plays.
        playback: Playback,
        /// The event that the paused picture keeps showing, even if further changes of settings move it to another time.
        held_event: Option<Anchor>,
        /// The slider that made the edit.
        drag: Option<SliderId>,
        /// What to tell the user about the edit.
        notice: Notice,
    },

    /// Plays at the user's request, optionally only up to a time.
    Play(Option<SimTime>),
    /// Plays without a request of the user, so the page does not scroll to the stage.
    Autoplay,
    /// Pauses at the user's request.
    Pause,
    /// Playback has stopped by itself.
    Stop(StopReason),
    /// Slowly replays a violation of live traffic.
    Replay {
        /// The violation, and what follows it.
        replay: Replay,
        /// The time at which the replay stops.
        until: SimTime,
    },
    /// Sets the speed of playback.
    SetSpeed(Speed),
    /// Sets whether a narrated story resumes by itself after each sentence.
    SetAutoResume(bool),
    /// Highlights the violation with this index, or none.
    Highlight(Option<usize>),
    /// Highlights the violation at the event that an edit has kept on the screen.
    /// Unlike `Highlight`, this neither ends a drag nor scrolls the page.
    HighlightHeld(usize),

    /// Makes live traffic explain this promise.
    ChoosePromise(Promise),
    /// Shows another picture of the run.
    ShowPicture(RunPicture),
    /// Opens a tab of the side panel, or closes the panel.
    ShowPanel(Option<PanelTab>),
    /// Opens a menu or dialog, or closes it.
    ShowOverlay(Overlay),
    /// Opens or closes the lecture view.
    ShowLecture(bool),
    /// Opens or closes the Compare page.
    ShowSurvey(bool),
    /// Opens or closes the view of two runs side by side.
    Compare(Option<Comparison>),
    /// Hides the verdicts in the pictures, as for an exam question, or shows them again.
    SetExam(bool),
    /// Sets where the runs that open from now on are displayed.
    SetFrontend(Frontend),
    /// Stores how often things went wrong in a batch of seeds that a worker has run.
    AddRates(Batch, Box<Rates>),

    /// Restores the branches and the story's text from an earlier visit. The open run stays.
    RestoreBranches(Branches, Rc<str>),
    /// Renames the branch with this ID.
    RenameBranch(u32, String),
    /// Removes the branch with this ID.
    RemoveBranch(u32),

    /// Shows an error message.
    ShowError(String),
    /// Shows a message that needs no action, where an error message would be.
    ShowRemark(String),
    /// Adds a link to the error message, which opens the editor at this URL fragment.
    AddErrorLink(Rc<str>),
    /// Closes the error message.
    DismissError,
}

/// The run that replaces the open one, and where it goes in the tree of branches.
pub enum NextRun {
    /// A new branch of the open run, which is simulated from its start.
    Child(NewRun),
    /// A new branch that equals the open run up to this time, and reuses that part of its simulation.
    Fork(NewRun, SimTime),
    /// The next round of live traffic. The user has not asked for it, so it replaces the current branch.
    NextRound(NewRun),
    /// Another round of live traffic, which has a violation to look at. No branch is added, and the user's own round is kept.
    Example(NewRun),
    /// The user's own round, after an example.
    OwnRound,
    /// The existing branch with this ID.
    Branch(u32),
    /// Another story, which starts a new tree.
    Story(NewStory),
}

/// The inputs of a run.
#[derive(Clone, Debug)]
pub struct NewRun {
    /// The name of the run's branch, which describes the change that made it: "crash L at 1.200 s".
    pub name: String,
    /// The run's scenario.
    pub scenario: Arc<Scenario>,
    /// The run's seed, which may differ from the scenario's own.
    pub seed: u64,
    /// The playground's mode, sliders and faults, if the playground has generated the scenario.
    pub playground: Option<Rc<Playground>>,
}

impl NewRun {
    /// A run that the playground has not generated.
    pub fn new(name: String, scenario: Arc<Scenario>, seed: u64) -> Self {
        NewRun {
            name,
            scenario,
            seed,
            playground: None,
        }
    }

    /// The round that the playground generates from this value.
    pub(crate) fn round(name: String, playground: Playground) -> Self {
        let scenario = playground.scenario();
        Self::from_round(name, playground, scenario)
    }

    /// The same, if the round's scenario has been generated already.
    pub(crate) fn from_round(name: String, playground: Playground, scenario: Scenario) -> Self {
        NewRun {
            name,
            scenario: Arc::new(scenario),
            seed: playground.seed,
            playground: Some(Rc::new(playground)),
        }
    }
}

/// The first run of a story, and what a link adds to it.
pub struct NewStory {
    /// The first run.
    pub run: NewRun,
    /// The story's source text.
    pub text: Rc<str>,
    /// The captions of the link's author.
    pub captions: Rc<[FigureCaption]>,
    /// The playground's controls and promises that the link's author has chosen to show.
    pub selection: Rc<Selection>,
}

/// Identifies a slider, whatever the language of its label is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SliderId {
    /// N, W, R or the lag, in the playground's sidebar.
    Sidebar(Parameter),
    /// The slider for one setting, by its element's ID.
    Knob(Rc<str>),
    /// The choice of a design on the Compare page. Its steps share one undo step as a slider's do, but nothing waits for it.
    Designs,
}

/// What the user is told about an edit.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Notice {
    /// Whether to say that a new run has started.
    pub says_restarted: bool,
    /// Sentences about anything else that the edit has done. May be empty.
    pub details: String,
}

impl Notice {
    /// The whole notice, or `None` if there is nothing to say.
    pub fn text(&self) -> Option<String> {
        if self.says_restarted {
            let restarted = tr!("This started a new run from 0.");
            return Some(sentences(&[restarted, &self.details]));
        }
        (!self.details.is_empty()).then(|| self.details.clone())
    }
}
