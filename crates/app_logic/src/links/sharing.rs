//! The model of the Share dialog. The link, the embed codes and the SCORM package (for a learning platform) are all made from
//! one [`Shareable`]. A *figure* is a run that is embedded in another page.
//! A *story* is a hand-written scenario, and an *exercise* is one whose settings the user must fix. An `Address` is a parsed URL
//! fragment that names a run, and the *cursor* is the playback position.

use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::scenario::Scenario;
use serde_json::json;
use text::address::{Fragment, Page, Theme};
use text::{msg, tr};

use super::address::{self, Address, ShareTexts, StorySource};
use super::history::LinkedHistory;
use crate::store::PageState;
use crate::writing::original_story;

/// The label of [`Shareable::class_link`].
pub const CLASS_LINK: &str = msg!("One link for the class. Each student gets other questions.");

/// The content of the current page that can be shared.
#[derive(Clone, Debug, PartialEq)]
pub enum Shareable {
    /// A story or the playground, perhaps with a second run beside it.
    Run(SharedRun),
    /// An exercise or a puzzle, as it was before the user tried it.
    Exercise(SharedRun),
    /// The text in the editor. Its link leads to the editor, and its figure shows its run.
    Draft(SharedRun),
    /// The table on the page Compare, which has a row for each design (a choice of replication settings).
    Designs(Box<Address>),
    /// A quiz question on the page Practice.
    Question(Fragment),
    /// The history in the checker. `None` if it is too long for a link.
    History(Option<LinkedHistory>),
    /// Any other page, which its own URL describes completely.
    Page(Fragment),
}

/// A run that can be embedded as a figure.
#[derive(Clone, Debug, PartialEq)]
pub struct SharedRun {
    /// The address of the run at its start.
    pub start: Box<Address>,
    /// The address of the run at the cursor, unless the cursor is at the start.
    pub at_cursor: Option<Box<Address>>,
    /// The run's scenario.
    pub scenario: Arc<Scenario>,
}

/// The colours and the language of what is shared. Where there is none, the reader's device decides.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Presentation {
    /// The colours.
    pub theme: Option<Theme>,
    /// The tag of the language.
    pub language: Option<String>,
}

/// Where the cursor is when a shared run opens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkStart {
    /// At the start of the run.
    Start,
    /// At the sender's cursor.
    Cursor,
}

/// What a student must do to get the grade of a SCORM package.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Assignment {
    /// Settings that pass the exercise's check.
    Exercise,
    /// The solution of the puzzle.
    Puzzle,
    /// A change in the playground, or some time of watching it.
    Playground,
    /// A story that is played to its end.
    Story,
}

impl Shareable {
    /// What can be shared of the open run. `address` builds its address, and `source` is where its story came from.
    pub fn from_open_run(
        state: &PageState,
        source: Option<StorySource>,
        address: impl Fn(LinkStart) -> Address,
    ) -> Self {
        if state.shows_survey {
            return Shareable::Designs(Box::new(address(LinkStart::Cursor)));
        }
        if state.scenario.goal.is_some() || state.scenario.is_puzzle() {
            return Shareable::Exercise(unsolved(state, source));
        }
        let has_begun = state.run.now() > SimTime::ZERO;
        Shareable::Run(SharedRun {
            start: Box::new(address(LinkStart::Start)),
            at_cursor: has_begun.then(|| Box::new(address(LinkStart::Cursor))),
            scenario: Arc::clone(&state.scenario),
        })
    }

    /// Turns a run or an exercise into a [`Shareable::Draft`].
    #[must_use]
    pub fn in_editor(self) -> Self {
        match self {
            Shareable::Run(run) | Shareable::Exercise(run) => Shareable::Draft(run),
            other => other,
        }
    }

    /// The run, if there is one to embed.
    pub fn run(&self) -> Option<&SharedRun> {
        match self {
            Shareable::Run(run) | Shareable::Exercise(run) | Shareable::Draft(run) => Some(run),
            _ => None,
        }
    }

    /// The heading of the dialog, and what the link holds.
    pub fn description(&self) -> (&'static str, &'static str) {
        match self {
            Shareable::Run(_) | Shareable::Draft(_) => (
                tr!("Share this run"),
                tr!(
                    "The link contains the story and your settings. Nothing is stored on a server."
                ),
            ),
            Shareable::Exercise(_) => (
                tr!("Share this exercise"),
                tr!(
                    "It is shared unsolved, without your settings or moves. Nothing is stored on a server."
                ),
            ),
            Shareable::Designs(_) => (
                tr!("Share this table"),
                tr!("The link contains all designs. Nothing is stored on a server."),
            ),
            Shareable::Question(_) => (
                tr!("Share this question"),
                tr!("The link starts a round with this question, without your answers."),
            ),
            Shareable::History(Some(_)) => (
                tr!("Share this history"),
                tr!("The link contains the history. Nothing is stored on a server."),
            ),
            Shareable::History(None) => (
                tr!("Share this history"),
                tr!(
                    "This history is too long for a link. The link opens the empty page, so send the file too."
                ),
            ),
            Shareable::Page(_) => (tr!("Share this page"), tr!("The link opens this page.")),
        }
    }

    /// The link that opens this content. `site` is the URL of the page without its fragment.
    pub fn link(&self, site: &str, opening: LinkStart, presentation: &Presentation) -> String {
        let fragment = match self {
            Shareable::Run(run) | Shareable::Exercise(run) => run.address(opening).fragment(),
            Shareable::Draft(run) => run
                .address(opening)
                .fragment()
                .with_name(Page::Write.name()),
            Shareable::Designs(address) => address.fragment(),
            Shareable::History(history) => history.clone().unwrap_or_default().fragment(),
            Shareable::Question(fragment) | Shareable::Page(fragment) => fragment.clone(),
        };
        // A link opens the whole page, also from a lecture.
        format!(
            "{site}#{}",
            presentation.applied_to(&fragment.with_param("view", ""))
        )
    }

    /// For a question, the link that gives each student a round of their own from its series.
    pub fn class_link(&self, site: &str, presentation: &Presentation) -> Option<String> {
        let Shareable::Question(question) = self else {
            return None;
        };
        let series = question
            .with_param("seed", "")
            .with_param("version", "")
            .with_param("review", "");
        Some(format!("{site}#{}", presentation.applied_to(&series)))
    }
}

impl SharedRun {
    /// The run's address, at its start or at the cursor.
    pub fn address(&self, opening: LinkStart) -> &Address {
        match (opening, &self.at_cursor) {
            (LinkStart::Cursor, Some(here)) => here,
            _ => &self.start,
        }
    }

    /// The embed codes of `figure`, which is one of its addresses with the sender's choice of controls.
    pub fn embed_codes(
        &self,
        figure: Address,
        site: &str,
        presentation: &Presentation,
    ) -> ShareTexts {
        let figure = Address {
            theme: presentation.theme,
            language: presentation.language.clone(),
            ..figure
        };
        let title = text::language::tr_title(&self.scenario.title);
        address::share_texts(&figure, site, title, self.scenario.goal.is_some())
    }

    /// What a SCORM package of this run asks of a student.
    pub fn assignment(&self) -> Assignment {
        if self.scenario.is_puzzle() {
            Assignment::Puzzle
        } else if self.scenario.goal.is_some() {
            Assignment::Exercise
        } else if playground::is_round(&self.scenario) {
            Assignment::Playground
        } else {
            Assignment::Story
        }
    }
}

impl Presentation {
    fn applied_to(&self, fragment: &Fragment) -> Fragment {
        fragment
            .with_param("theme", self.theme.map_or("", Theme::name))
            .with_param("lang", self.language.as_deref().unwrap_or_default())
    }
}

impl Assignment {
    /// The name that `web/js/scorm/launch.js` knows.
    pub fn name(self) -> &'static str {
        match self {
            Assignment::Exercise | Assignment::Puzzle => "exercise",
            Assignment::Playground => "playground",
            Assignment::Story => "figure",
        }
    }

    /// What the student is told to do.
    pub fn instruction(self) -> &'static str {
        match self {
            Assignment::Exercise => tr!(
                "For your grade: change the settings, and press “Check my settings” until it says “Solved”."
            ),
            Assignment::Puzzle => tr!("For your grade: solve this puzzle."),
            Assignment::Playground => tr!(
                "For your grade: change a setting, or watch the figure play for 20 seconds or to its end."
            ),
            Assignment::Story => tr!("For your grade: play the figure to its end."),
        }
    }

    /// What the student is told once that is done, also on a later visit.
    pub fn confirmation() -> &'static str {
        tr!("✓ Done. Your course has your grade.")
    }
}

/// An exercise or a puzzle as it was set. If a URL has changed a story into one, that is the run that it opened. Otherwise it
/// is the story itself, because a URL also holds what the user has tried.
fn unsolved(state: &PageState, source: Option<StorySource>) -> SharedRun {
    let (story, opened) = (original_story(state), &state.branches.first().scenario);
    let scenario = match story.with("/knobs", json!(opened.knobs)) {
        _ if story.goal.is_none() => Arc::clone(opened),
        Ok(with_knobs) if opened.knobs != story.knobs => Arc::new(with_knobs),
        _ => story,
    };
    let untried = PageState::open(
        Arc::clone(&scenario),
        scenario.seed,
        state.story_text.clone(),
    );
    SharedRun {
        start: Box::new(address::address_of_run(
            &untried,
            source,
            SimTime::ZERO,
            &[],
        )),
        at_cursor: None,
        scenario,
    }
}
