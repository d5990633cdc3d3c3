//! The views of the page: the pictures of a run, the side panel, menus and dialogs, and two runs side by side.
//!
//! A *promise* is a consistency guarantee, a *branch* is a run in the undo tree, and the *cursor* is the playback position.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;

use playback::edited_story::widen_promises_if_edited;
use replication::primitives::ids::Place;
use replication::promise::Promise;
use replication::scenario::Scenario;
use replication::trace::Seq;
use text::tr;

use crate::bidi::for_screen;

/// Where runs are displayed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Frontend {
    /// The CLI, or a test.
    Headless,
    /// The whole web app.
    Page,
    /// A figure that is embedded in somebody else's page.
    Figure,
}

impl Frontend {
    /// Adapts a scenario to this frontend before it is simulated. No event of its run changes.
    /// `for_screen` isolates right-to-left names. On the page, an edited story also reports on all standard promises.
    pub(super) fn adapt(self, scenario: &Arc<Scenario>) -> Arc<Scenario> {
        let scenario = Arc::clone(scenario);
        match self {
            Self::Headless => scenario,
            Self::Page => for_screen(widen_promises_if_edited(scenario)),
            Self::Figure => for_screen(scenario),
        }
    }
}

/// The pictures of a run, of which one is shown at a time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum RunPicture {
    /// The stage: replicas, clients and their messages at the cursor.
    #[default]
    Stage,
    /// The space-time diagram.
    Diagram,
    /// In the playground: the table of all modes in all situations.
    AllModes,
}

/// A tab of the side panel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PanelTab {
    /// The settings that are not beside the stage.
    Settings,
    /// The explanation of a violation.
    Why,
    /// Changes that would prevent the violation.
    Fixes,
    /// How often violations occur, by the positions of two sliders.
    Often,
}

impl PanelTab {
    /// All tabs, in the order of the screen.
    pub const ALL: [PanelTab; 4] = [Self::Settings, Self::Why, Self::Fixes, Self::Often];

    /// The tab's label.
    pub fn title(self) -> &'static str {
        match self {
            Self::Settings => tr!(context: "tab", "Settings"),
            Self::Why => tr!(context: "tab", "Why"),
            Self::Fixes => tr!(context: "tab", "Fixes"),
            Self::Often => tr!(context: "tab", "How often"),
        }
    }
}

/// The menu or dialog that is open over the page.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Overlay {
    /// Nothing is open.
    #[default]
    None,
    /// The menu of a node or a client.
    Menu(Place),
    /// The menu of the network link between two nodes or clients.
    Link(Place, Place),
    /// The menu of a message in flight, which is identified by the record of its sending.
    Message(Seq),
    /// The dialog that offers a mode in which this promise can be violated.
    ModeQuestion(Promise),
    /// The list of keyboard shortcuts.
    Keys,
    /// The Share dialog.
    Share,
}

/// The view of two runs side by side.
#[derive(Clone)]
pub enum Comparison {
    /// The user has yet to choose the second run.
    Choosing,
    /// The open run is shown beside this run.
    With(SecondRun),
}

/// The run beside the open one: another branch, or the open run with one change.
#[derive(Clone, PartialEq)]
pub struct SecondRun {
    /// The name above the run.
    pub name: String,
    /// The run's scenario.
    pub scenario: Arc<Scenario>,
    /// The run's seed.
    pub seed: u64,
    /// The ID of the branch, if the run is one.
    pub branch: Option<u32>,
}

impl SecondRun {
    /// A hash of the scenario and the seed, for use as a component's key.
    pub fn key(&self) -> u64 {
        let mut hasher = DefaultHasher::new();
        (&self.scenario.document, self.seed).hash(&mut hasher);
        hasher.finish()
    }
}
