//! [`AppContext`]: a component's handle to the page's state and its player.
//!
//! Components get the context as a property, read the state from it, and call its methods. They never change the run themselves.
//! The methods are in [`edits`] (open another run), [`transport`] (play, pause, seek) and [`navigation`] (go to a moment).
//!
//! The *cursor* is the position of playback in the run, and the *stage* is the run's animated picture. During playback, components
//! render at *ticks*, a few times a second. A component's `RenderGroup` says at which of the ticks.

mod edits;
mod navigation;
mod transport;

use std::rc::Rc;

use app_logic::store::{Comparison, Intent, OpenRun, Overlay, PageState, PanelTab};
pub use playback::render_scheduler::RenderGroup;
use playback::speed::Speed;
use replication::promise::Violation;
use replication::run::Run;
use scene::SceneIndex;
use text::tr;
use yew::prelude::*;

use crate::app::player::Player;
use crate::app::routing;
use crate::workers::fixes::FixWorker;

/// A handle to the player. Its methods always act on the current state.
///
/// The context also holds a snapshot of a few counters from the time of its render. Yew compares these to skip unchanged components.
#[derive(Clone)]
pub struct AppContext {
    player: Player,
    /// The player that knows why playback has stopped. For the second run of a comparison, it is that of the first.
    leading_player: Player,
    fix_worker: FixWorker,
    /// Whether the stage has no buttons or menus.
    is_read_only: bool,
    /// Whether a changed setting always restarts the run, instead of applying from the cursor on.
    always_restarts: bool,

    /// Changes whenever the state does.
    state_version: u32,
    /// Changes whenever the state or the cursor does.
    player_version: u32,
    /// Whether the pictures hide all verdicts, as for an exam question. The second run of a comparison follows the first.
    pub is_exam: bool,
}

/// Two contexts are equal if they show the same state at the same cursor.
impl PartialEq for AppContext {
    fn eq(&self, other: &Self) -> bool {
        self.player == other.player && self.player_version == other.player_version
    }
}

/// The properties of a component that only needs a context.
#[derive(PartialEq, Properties)]
pub struct AppProps {
    /// The context.
    pub app: AppContext,
}

/// The properties of a component that follows playback, through [`use_ticks`].
#[derive(Properties)]
pub struct TickProps {
    /// The context.
    pub app: AppContext,
    /// Decides at which ticks the component renders.
    pub group: RenderGroup,
}

impl PartialEq for TickProps {
    fn eq(&self, other: &Self) -> bool {
        self.app.renders_same(&other.app, self.group)
    }
}

/// Creates a player with the state that `initial` returns, and keeps its clock in step with the state.
#[hook]
pub fn use_app(initial: impl FnOnce() -> PageState) -> AppContext {
    // Yew renders a component again when one of its states is set.
    let rerender = use_state(|| 0).setter();
    let player = use_state(|| {
        let on_change = Callback::from(move |version| rerender.set(version));
        Player::new(initial(), on_change)
    });
    let fix_worker = use_state(|| {
        let player = (*player).clone();
        FixWorker::new(Callback::from(move |()| player.notify()))
    });
    {
        let (player, fix_worker) = ((*player).clone(), (*fix_worker).clone());
        use_effect_with((), move |()| {
            move || {
                // On unmount: stop playback, the background simulation and the search for fixes.
                player.set_clock(None, None);
                player.cancel_look_ahead();
                fix_worker.clear();
            }
        });
    }
    let state = player.state();
    use_clock(&player, &state);
    AppContext {
        player: (*player).clone(),
        leading_player: (*player).clone(),
        fix_worker: (*fix_worker).clone(),
        is_read_only: false,
        always_restarts: false,
        // `revision` counts the changes of the state, except for the batches of violation rates that workers report.
        state_version: state.revision.wrapping_add(state.rates.batches),
        player_version: player.version(),
        is_exam: state.is_exam,
    }
}

/// Starts and stops the player's clock when the state's playback or speed changes.
#[hook]
fn use_clock(player: &Player, state: &PageState) {
    let speed = state.playback.is_playing().then(|| match state.replay {
        Some(_) => state.speed.for_replay(),
        None => state.speed,
    });
    let player = player.clone();
    use_effect_with((speed, state.playback), move |(speed, playback)| {
        let speed = speed.map(|speed| fit_to_story(&player, speed));
        player.set_clock(speed, playback.until());
    });
}

/// Raises the speed if a story's next sentence is far away. An embedded figure keeps the speed that it shows.
fn fit_to_story(player: &Player, speed: Speed) -> Speed {
    match player.run().screen_ms_to_next_stop() {
        Some(screen_ms) if !routing::is_embedded() => speed.raised_to_fit(screen_ms),
        _ => speed,
    }
}

/// Renders the component at each tick of its group during playback. Returns the up-to-date context.
#[hook]
pub fn use_ticks(app: &AppContext, group: RenderGroup) -> AppContext {
    let (rerender, player) = (use_state(|| 0).setter(), app.player.clone());
    use_due(
        app,
        group,
        Callback::from(move |()| rerender.set(player.version())),
    );
    app.refreshed()
}

/// Renders the component whenever playback changes the playground's faults or roles. Returns the up-to-date context.
#[hook]
pub fn use_status(app: &AppContext) -> AppContext {
    use_changes(app, RenderGroup::Caption, |app| app.store().status());
    app.refreshed()
}

/// Returns the result of `read`, and renders the component again if that has changed when the group is due.
#[hook]
pub fn use_changes<T, F>(app: &AppContext, group: RenderGroup, read: F) -> T
where
    T: Clone + PartialEq + 'static,
    F: Fn(&AppContext) -> T + 'static,
{
    let rerender = use_force_update();
    let (value, source) = (read(app), app.clone());
    let rendered = value.clone();
    use_due(
        app,
        group,
        Callback::from(move |()| {
            if read(&source) != rendered {
                rerender.force_update();
            }
        }),
    );
    value
}

/// Calls the `handler` of the last render whenever the group is due.
#[hook]
fn use_due(app: &AppContext, group: RenderGroup, handler: Callback<()>) {
    let latest = use_mut_ref(Callback::noop);
    latest.replace(handler);
    use_effect_with(app.player.clone(), move |player| {
        let call_latest = Box::new(move || {
            let handler = latest.borrow().clone();
            handler.emit(());
        });
        let subscription = player.subscribe(group, call_latest);
        move || drop(subscription)
    });
}

impl AppContext {
    /// The current state of the page.
    pub fn store(&self) -> Rc<PageState> {
        self.player.state()
    }

    /// The open run.
    pub fn run(&self) -> Rc<OpenRun> {
        self.player.run()
    }

    /// The player, which moves the cursor.
    pub fn player(&self) -> &Player {
        &self.player
    }

    /// Calls `read` with the open run and the index of its trace.
    pub fn with_run<T>(&self, read: impl FnOnce(&dyn Run, &SceneIndex) -> T) -> T {
        self.run().with_run(read)
    }

    /// Applies an intent that keeps the open run. Another run is opened by [`Self::edit`].
    pub fn dispatch(&self, intent: Intent) {
        self.player.dispatch(intent);
    }

    /// An event handler that calls `action` with this context.
    pub fn callback<E>(&self, action: impl Fn(&AppContext) + 'static) -> Callback<E> {
        let app = self.clone();
        Callback::from(move |_| action(&app))
    }

    /// A callback that does nothing once another run has opened. Use it for handlers, timers and replies of workers that
    /// capture something of the open run, such as a violation's index.
    pub fn run_callback<E>(&self, action: impl Fn(&AppContext, E) + 'static) -> Callback<E> {
        let app = self.clone();
        let action = self.run().tag(action);
        Callback::from(move |event| {
            if let Some(action) = app.run().accept(&action) {
                action(&app, event);
            }
        })
    }

    // Snapshots and variants of the context.

    fn refreshed(&self) -> Self {
        AppContext {
            player_version: self.player.version(),
            ..self.clone()
        }
    }

    /// Whether both snapshots have the same state, wherever their cursors are.
    pub fn has_same_state(&self, other: &Self) -> bool {
        self.player == other.player && self.state_version == other.state_version
    }

    /// Whether a group can skip rendering. During a scrub, slow groups ignore the cursor until it rests.
    pub fn renders_same(&self, other: &Self, group: RenderGroup) -> bool {
        use RenderGroup::{Caption, Player, Stage};
        let ignores_cursor = !matches!(group, Stage | Player | Caption)
            && self.player.is_scrubbing()
            && !self.store().playback.is_playing();
        self.has_same_state(other)
            && (ignores_cursor || self.player_version == other.player_version)
    }

    /// A context whose stage has no buttons or menus.
    pub fn read_only(&self) -> Self {
        AppContext {
            is_read_only: true,
            ..self.clone()
        }
    }

    /// Whether the stage has no buttons or menus.
    pub fn is_read_only(&self) -> bool {
        self.is_read_only
    }

    /// A context in which a changed setting restarts the run, for controls whose users don't expect anything else.
    pub fn always_restarting(&self) -> Self {
        AppContext {
            always_restarts: true,
            ..self.clone()
        }
    }

    /// A read-only context for the second run of a comparison, which stops and renders whenever the `first` does.
    pub fn as_second_of(&self, first: &Self) -> Self {
        AppContext {
            leading_player: first.player.clone(),
            is_exam: first.is_exam,
            state_version: self.state_version.wrapping_add(first.state_version),
            ..self.read_only()
        }
    }

    // The violation that the page is about. Violations are identified by their index in the run.

    /// The violation that the user has chosen, or at which playback has stopped.
    pub fn selected_violation(&self) -> Option<usize> {
        let stop_reason = self.leading_player.state().playback.stop_reason();
        self.store().selected_violation(stop_reason)
    }

    /// The selected violation, unless an exam hides it.
    pub fn highlighted_violation(&self) -> Option<usize> {
        if self.is_exam {
            return None;
        }
        self.selected_violation()
    }

    /// Calls `read` with the run, its index and the highlighted violation.
    pub fn with_highlighted<T>(
        &self,
        read: impl FnOnce(&dyn Run, &SceneIndex, Option<&Violation>) -> T,
    ) -> T {
        let highlighted = self.highlighted_violation();
        self.with_run(|run, scene_index| {
            let violation = highlighted.and_then(|index| run.violations().get(index));
            read(run, scene_index, violation)
        })
    }

    /// The violation that the panel explains: the highlighted one, or else the newest up to the cursor.
    pub fn current_violation(&self) -> Option<usize> {
        self.store()
            .explained_violation(self.highlighted_violation())
    }

    // Views, menus and messages.

    /// Opens a tab of the side panel, or closes the panel.
    pub fn show_panel(&self, tab: Option<PanelTab>) {
        self.dispatch(Intent::ShowPanel(tab));
    }

    /// Opens a menu or dialog, which pauses.
    pub fn show_overlay(&self, overlay: Overlay) {
        self.player.catch_up();
        self.dispatch(Intent::ShowOverlay(overlay));
    }

    /// Closes the open menu or dialog.
    pub fn close_overlay(&self) {
        self.show_overlay(Overlay::None);
    }

    /// Opens or closes the lecture view.
    pub fn toggle_lecture(&self) {
        if self.is_choosing_second_run() && !self.store().is_lecture {
            let error = tr!("Choose first what to compare with: the lecture view then shows both.");
            return self.show_error(error.to_owned());
        }
        self.dispatch(Intent::ShowLecture(!self.store().is_lecture));
    }

    /// Opens or closes the Compare page.
    pub fn toggle_survey(&self) {
        self.pause();
        self.dispatch(Intent::ShowSurvey(!self.store().shows_survey));
    }

    /// Hides or shows the verdicts in the pictures.
    pub fn toggle_exam(&self) {
        self.dispatch(Intent::SetExam(!self.store().is_exam));
    }

    /// Asks for a second run to show beside the open one, or ends the comparison.
    pub fn toggle_comparing(&self) {
        let starts = self.store().comparison.is_none();
        self.dispatch(Intent::Compare(starts.then_some(Comparison::Choosing)));
    }

    /// Whether a comparison is open, but the user has not chosen its second run.
    pub fn is_choosing_second_run(&self) -> bool {
        matches!(self.store().comparison, Some(Comparison::Choosing))
    }

    /// Shows an error message.
    pub fn show_error(&self, message: String) {
        self.dispatch(Intent::ShowError(message));
    }

    /// Adds a link to the error message, which opens the editor at this route.
    pub fn add_editor_link(&self, route: &str) {
        let fragment = crate::platform::fragment().moved_to(route);
        self.dispatch(Intent::AddErrorLink(fragment.as_str().into()));
    }

    /// Rebuilds everything that holds translated text. Call this when the language has changed.
    pub fn on_language_changed(&self) {
        self.fix_worker.clear();
        self.player.on_language_changed();
    }
}
