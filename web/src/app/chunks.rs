//! Code splitting: declares the lazily loaded WebAssembly chunks, and loads each on first use.
//!
//! Each chunk has an entry function here, marked `#[wasm_split]`, which returns a [`ChunkFunctions`]: a table of function
//! pointers. The build moves all code that is reachable only through that table into the chunk's file. A direct call from
//! elsewhere would keep the code in the initial chunk. So a lazy view is named by a [`LateView`], and rendered as
//! `<Late view={LateView::Diagram}/>`.
//! `cargo xtask test --only size --verbose` shows the size of each chunk.
//!
//! Code that two chunks share goes into an extra file for that pair, and likewise for any other combination. To keep the
//! files few, every chunk includes all of `common`, and `authoring` includes all of `tools`.
//!
//! Without the feature `parts`, as in a plain `trunk serve`, nothing is split.

use std::cell::{Cell, RefCell};

use app_logic::links::address::{Address, SavedStory, editor_fragment, open_saved};
use narration::{Caption, CaptionTime};
use playground::{Harm, Playground, Remedy};
use replication::run::Run;
use scene::SceneIndex;
use scene::shapes::geometry::Rect;
use text::address::Page;
use text::tr;
use wasm_bindgen::JsValue;

#[cfg(feature = "parts")]
use wasm_split_helpers::{SplitLoaderError as LoadError, wasm_split};
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::app::context::{AppContext, RenderGroup};
use crate::app::{saved_runs, url_reader, url_writer};
use crate::components::all_modes::AllModes;
use crate::components::designs::Designs;
use crate::components::diagram::Diagram;
use crate::components::dialogs::help::HelpDialog;
use crate::components::dialogs::menu::{Menu, MenuOwner};
use crate::components::dialogs::share::Share;
use crate::components::host::Host;
use crate::components::knobs::{settings_tab, toolbar_knobs};
use crate::components::often::HowOftenTab;
use crate::components::panels::exercise::Exercise;
use crate::components::panels::extras::Extras;
use crate::components::panels::lamps::lamps;
use crate::components::panels::traffic_offer::TrafficOffer;
use crate::components::player::cards::TrafficCards;
use crate::components::player::lecture::lecture;
use crate::components::player::luck::LuckCheck;
use crate::components::player::notices::notices;
use crate::components::results::fixes::FixesTab;
use crate::components::results::paper::printed_verdicts;
use crate::components::results::printed_round::PrintedRound;
use crate::components::results::printed_still::PrintedStill;
use crate::components::results::why::WhyTab;
use crate::components::sidebar::copies_fact::CopiesFact;
use crate::components::stage;
use crate::components::stage::traffic::TrafficStage;
use crate::components::translator::Translator;
use crate::components::widgets::per_tick::per_tick;
use crate::pages::compare::Compare;
use crate::pages::glossary::Glossary;
use crate::pages::history::HistoryPage;
use crate::pages::limits::Limits;
use crate::pages::practice::Practice;
use crate::pages::puzzle::Puzzle;
use crate::pages::write::Write;
use crate::platform;
use crate::workers::rates::Measurer;
use crate::workers::requests::{self, ExportRun, JudgeHistory, MeasureRates, WorkerRequest};

/// Without code splitting, loading a chunk can't fail.
#[cfg(not(feature = "parts"))]
type LoadError = std::convert::Infallible;

/// A lazily loaded chunk.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Chunk {
    /// What most users need soon: suggested fixes, live traffic (the continuous workload), opening URLs, and translation.
    Common,
    /// Tools for a single run: menus, the diagram, the glossary, and writing URLs.
    Tools,
    /// The side panel, the editor and the Share dialog. Embedded figures and SCORM packages have none of these.
    Authoring,
    /// The history checker, and the practice questions, which depend on it.
    Judge,
    /// Statistics over many runs of a scenario, and the model checker.
    Surveys,
    /// The puzzles.
    Puzzles,
}

/// A view whose code is in a lazily loaded chunk.
#[derive(Clone, PartialEq)]
pub enum LateView {
    /// The table of every replication mode under every failure.
    AllModes,
    /// The cards that summarise live traffic.
    Cards,
    /// The buttons **Try** and **Why** of live traffic.
    TrafficOffer,
    /// The note beside the replica count's slider: how many replicas may be down.
    CopiesFact,
    /// The fixes, preset, settings and actions that the user has added to the playground.
    Extras,
    /// Two runs side by side.
    Compare,
    /// The table that compares designs over many runs.
    Designs,
    /// The space-time diagram.
    Diagram,
    /// The goal of an exercise.
    Exercise,
    /// The panel's tab “Fixes”.
    Fixes,
    /// Exchanges messages between an embedded figure and its host page.
    Host,
    /// The help dialog, with the keyboard shortcuts.
    Keys,
    /// The panel's tab “Settings”.
    Knobs,
    /// A story's indicators of its consistency guarantees.
    Lamps,
    /// The buttons of the lecture view.
    Lecture,
    /// Measures the playground's violation rates in workers.
    Measurer,
    /// Checks whether the user's change has helped only by luck.
    Luck,
    /// A context menu on the stage (the picture of the run): its owner, the owner's bounds, and the stage's width and height.
    Menu(MenuOwner, Rect, (f64, f64)),
    /// Says why playback has paused, and what the last change did.
    Notices,
    /// The panel's tab “How often”.
    Often,
    /// A page without a run, such as the glossary.
    Page(Page),
    /// The still picture that replaces an embedded figure in print.
    PrintedStill,
    /// The list of verdicts that follows the picture in print.
    PrintedVerdicts,
    /// The open scenario as a puzzle.
    Puzzle,
    /// The Share dialog, with links and embed codes.
    Share,
    /// The controls for the settings that the open story (a hand-written scenario) is about.
    StoryKnobs,
    /// The picture of live traffic.
    Traffic,
    /// Loads and applies the translations for a language other than English.
    Translator,
    /// The panel's tab “Why”.
    Why,
}

impl LateView {
    fn chunk(&self) -> Chunk {
        match self {
            LateView::Page(Page::History | Page::Practice) => Chunk::Judge,
            LateView::Designs | LateView::Often => Chunk::Surveys,
            LateView::AllModes
            | LateView::Extras
            | LateView::Cards
            | LateView::Lamps
            | LateView::TrafficOffer
            | LateView::CopiesFact
            | LateView::Measurer
            | LateView::Notices
            | LateView::PrintedVerdicts
            | LateView::StoryKnobs
            | LateView::Traffic
            | LateView::Translator => Chunk::Common,
            LateView::Puzzle => Chunk::Puzzles,
            LateView::Fixes
            | LateView::Knobs
            | LateView::Page(Page::Limits | Page::Write)
            | LateView::Share
            | LateView::Why => Chunk::Authoring,
            _ => Chunk::Tools,
        }
    }
}

/// The entry points of a chunk.
#[derive(Clone, Copy)]
pub struct ChunkFunctions {
    /// Renders any view that belongs to this chunk.
    render: fn(AppContext, &LateView) -> Html,
    /// Serves a [`WorkerRequest`], given its name and its payload.
    pub serve_request: fn(&str, JsValue) -> Result<JsValue, JsValue>,
    common: CommonFunctions,
    tools: Option<ToolFunctions>,
}

/// The entry points of the `common` chunk, which every other chunk has too.
#[derive(Clone, Copy)]
pub struct CommonFunctions {
    render: fn(AppContext, &LateView) -> Html,
    /// Opens the run in the current URL.
    pub open_url: fn(&AppContext),
    /// The caption at the cursor, for a story or live traffic.
    pub caption: fn(&AppContext) -> Caption,
    /// The time that a story's caption refers to, if that is not the cursor's.
    pub caption_time: fn(&AppContext) -> Option<CaptionTime>,
    /// Chooses the fix that the **Try** button suggests.
    pub suggest_fix: fn(Option<&Playground>, &dyn Run, &SceneIndex, Harm) -> Option<Remedy>,
}

/// The additional entry points of the `tools` chunk.
#[derive(Clone, Copy)]
pub struct ToolFunctions {
    /// Parses and opens a story in JSON or the text syntax, with any edition of its preset.
    pub open_saved: fn(&Address, &str) -> Result<SavedStory, String>,
    /// The URL fragment that opens a story's text in the editor.
    pub editor_url: fn(&str) -> String,
    /// Writes the open run to the URL.
    pub write_url: fn(&AppContext),
    /// Saves the runs that the user has tried in the open story.
    pub save_runs: fn(&AppContext),
    /// Restores the saved runs of the open story.
    pub restore_runs: fn(&AppContext),
}

static COMMON: CommonFunctions = CommonFunctions {
    render: |app, view| match view {
        LateView::Notices => notices(&app),
        LateView::Lamps => per_tick(&app, RenderGroup::Caption, lamps),
        LateView::PrintedVerdicts => per_tick(&app, RenderGroup::Promises, printed_verdicts),
        LateView::Measurer => html! { <Measurer {app}/> },
        LateView::Cards => html! { <TrafficCards {app} group={RenderGroup::Caption}/> },
        LateView::TrafficOffer => html! { <TrafficOffer {app}/> },
        LateView::CopiesFact => html! { <CopiesFact {app}/> },
        LateView::Traffic => html! { <TrafficStage {app}/> },
        LateView::AllModes => html! { <AllModes {app}/> },
        LateView::Extras => html! { <Extras {app}/> },
        LateView::StoryKnobs => per_tick(&app, RenderGroup::Text, toolbar_knobs),
        _ => html! { <Translator {app}/> },
    },
    open_url: url_reader::open_url,
    caption: stage::caption::of_story_or_traffic,
    caption_time: |app| {
        app.with_highlighted(|run, index, violation| narration::caption_time(run, index, violation))
    },
    suggest_fix: playground::choose_remedy,
};

#[cfg_attr(feature = "parts", wasm_split(common, fallible))]
fn common() -> Result<ChunkFunctions, LoadError> {
    Ok(ChunkFunctions {
        render: COMMON.render,
        serve_request: |_, request| MeasureRates::serve(request),
        common: COMMON,
        tools: None,
    })
}

static TOOLS: ChunkFunctions = ChunkFunctions {
    render: |app, view| match view {
        LateView::Compare => html! { <Compare {app}/> },
        LateView::Diagram => html! { <Diagram {app} group={RenderGroup::Diagram}/> },
        LateView::Exercise => html! { <Exercise {app} group={RenderGroup::Text}/> },
        LateView::Host => html! { <Host {app} group={RenderGroup::Player}/> },
        LateView::Keys => html! { <HelpDialog {app}/> },
        LateView::Lecture => per_tick(&app, RenderGroup::Player, lecture),
        LateView::Luck => html! { <LuckCheck {app}/> },
        LateView::Menu(owner, bounds, (width, height)) => html! {
            <Menu {app} owner={*owner} anchor={*bounds} width={*width} height={*height}/>
        },
        LateView::Page(Page::Glossary) => html! { <Glossary/> },
        LateView::PrintedStill if app.store().is_playground() => {
            html! { <PrintedRound {app} group={RenderGroup::Text}/> }
        }
        LateView::PrintedStill => html! { <PrintedStill {app} group={RenderGroup::Player}/> },
        _ => Html::default(),
    },
    serve_request: requests::serve_tools,
    common: COMMON,
    tools: Some(ToolFunctions {
        open_saved,
        editor_url: editor_fragment,
        write_url: url_writer::write_url,
        save_runs: saved_runs::save_runs,
        restore_runs: saved_runs::restore_runs,
    }),
};

#[cfg_attr(feature = "parts", wasm_split(tools, fallible))]
fn tools() -> Result<ChunkFunctions, LoadError> {
    Ok(TOOLS)
}

#[cfg_attr(feature = "parts", wasm_split(authoring, fallible))]
fn authoring() -> Result<ChunkFunctions, LoadError> {
    Ok(ChunkFunctions {
        render: |app, view| match view {
            LateView::Fixes => html! { <FixesTab {app} group={RenderGroup::Text}/> },
            LateView::Page(Page::Write) => html! { <Write {app}/> },
            LateView::Share => html! { <Share {app}/> },
            LateView::Knobs => per_tick(&app, RenderGroup::Text, settings_tab),
            LateView::Page(Page::Limits) => html! { <Limits/> },
            LateView::Why => html! { <WhyTab {app} group={RenderGroup::Text}/> },
            _ => (TOOLS.render)(app, view),
        },
        serve_request: |name, request| match name {
            ExportRun::NAME => ExportRun::serve(request),
            _ => (TOOLS.serve_request)(name, request),
        },
        ..TOOLS
    })
}

#[cfg_attr(feature = "parts", wasm_split(judge, fallible))]
fn judge() -> Result<ChunkFunctions, LoadError> {
    Ok(ChunkFunctions {
        render: |app, view| match view {
            LateView::Page(Page::History) => html! { <HistoryPage {app}/> },
            _ => html! { <Practice/> },
        },
        serve_request: |_, request| JudgeHistory::serve(request),
        common: COMMON,
        tools: None,
    })
}

#[cfg_attr(feature = "parts", wasm_split(surveys, fallible))]
fn surveys() -> Result<ChunkFunctions, LoadError> {
    Ok(ChunkFunctions {
        render: |app, view| match view {
            LateView::Designs => html! { <Designs {app}/> },
            _ => html! { <HowOftenTab {app}/> },
        },
        serve_request: requests::serve_surveys,
        common: COMMON,
        tools: None,
    })
}

#[cfg_attr(feature = "parts", wasm_split(puzzles, fallible))]
fn puzzles() -> Result<ChunkFunctions, LoadError> {
    Ok(ChunkFunctions {
        render: |app, _| html! { <Puzzle {app}/> },
        serve_request: |_, _| Err("there is no such request".into()),
        common: COMMON,
        tools: None,
    })
}

#[derive(Clone, Copy)]
enum LoadState {
    NotRequested,
    Loading,
    Loaded(ChunkFunctions),
    Failed,
}

impl LoadState {
    fn functions(self) -> Option<ChunkFunctions> {
        match self {
            LoadState::Loaded(functions) => Some(functions),
            _ => None,
        }
    }
}

/// A chunk's load state, and the callbacks to call when it has loaded or failed.
struct Slot {
    state: Cell<LoadState>,
    listeners: RefCell<Vec<Callback<()>>>,
}

impl Slot {
    const fn new() -> Self {
        Slot {
            state: Cell::new(LoadState::NotRequested),
            listeners: RefCell::new(Vec::new()),
        }
    }
}

thread_local! {
    /// One slot per chunk, indexed by the enum's discriminant.
    static SLOTS: [Slot; 6] = const { [const { Slot::new() }; 6] };
}

impl Chunk {
    fn state(self) -> LoadState {
        SLOTS.with(|slots| slots[self as usize].state.get())
    }

    fn set_state(self, state: LoadState) {
        SLOTS.with(|slots| slots[self as usize].state.set(state));
    }

    /// Registers a callback for when the chunk has loaded or failed.
    fn on_settled(self, callback: Callback<()>) {
        SLOTS.with(|slots| slots[self as usize].listeners.borrow_mut().push(callback));
    }

    async fn load(self) -> Result<ChunkFunctions, LoadError> {
        #[cfg(feature = "parts")]
        return match self {
            Chunk::Common => common().await,
            Chunk::Tools => tools().await,
            Chunk::Authoring => authoring().await,
            Chunk::Judge => judge().await,
            Chunk::Surveys => surveys().await,
            Chunk::Puzzles => puzzles().await,
        };
        #[cfg(not(feature = "parts"))]
        match self {
            Chunk::Common => common(),
            Chunk::Tools => tools(),
            Chunk::Authoring => authoring(),
            Chunk::Judge => judge(),
            Chunk::Surveys => surveys(),
            Chunk::Puzzles => puzzles(),
        }
    }

    /// Starts to load the chunk in the background, unless it was requested before. A failed load is not retried.
    fn request(self) {
        if !matches!(self.state(), LoadState::NotRequested) {
            return;
        }
        self.set_state(LoadState::Loading);
        spawn_local(async move {
            let result = self.load().await;
            self.set_state(result.map_or(LoadState::Failed, LoadState::Loaded));
            let listeners = SLOTS.with(|slots| slots[self as usize].listeners.take());
            for listener in listeners {
                listener.emit(());
            }
        });
    }

    /// Loads the chunk and returns its functions. Only [`exports`](crate::workers::exports) needs this.
    ///
    /// # Errors
    /// If the chunk does not load.
    pub async fn load_functions(self) -> Result<ChunkFunctions, JsValue> {
        let to_js_error = |_| "a part of the program did not load".into();
        self.load().await.map_err(to_js_error)
    }
}

/// Loads the `common` chunk if necessary, and calls `then` with its functions. If the load fails, `then` is never called.
pub fn with_common(then: impl Fn(CommonFunctions) + 'static) {
    with_chunk(Chunk::Common, move |functions| then(functions.common));
}

/// Loads the `tools` chunk if necessary, and calls `then` with its functions. If the load fails, `then` is never called.
pub fn with_tools(then: impl Fn(ToolFunctions) + 'static) {
    with_chunk(Chunk::Tools, move |functions| {
        then(functions.tools.expect("`TOOLS` sets this"))
    });
}

fn with_chunk(chunk: Chunk, then: impl Fn(ChunkFunctions) + 'static) {
    if let Some(functions) = chunk.state().functions() {
        return then(functions);
    }
    chunk.on_settled(Callback::from(move |()| {
        if let Some(functions) = chunk.state().functions() {
            then(functions);
        }
    }));
    chunk.request();
}

/// The functions of the `common` chunk, once it has loaded. Starts the load if `should_load` is set.
#[hook]
pub fn use_common(should_load: bool) -> Option<CommonFunctions> {
    if should_load {
        Chunk::Common.request();
    }
    use_load_state(Chunk::Common);
    loaded_common()
}

/// The functions of the `common` chunk, if any chunk has loaded: every chunk includes them.
pub fn loaded_common() -> Option<CommonFunctions> {
    let functions =
        SLOTS.with(|slots| slots.iter().find_map(|slot| slot.state.get().functions()))?;
    Some(functions.common)
}

/// The load state of a chunk. The component is rendered again when the chunk has loaded or failed.
#[hook]
fn use_load_state(chunk: Chunk) -> LoadState {
    let rerender = use_state(|| chunk.state()).setter();
    let subscribed_to = use_mut_ref(|| None::<Chunk>);
    let state = chunk.state();
    let is_loaded = matches!(state, LoadState::Loaded(_));
    if !is_loaded && *subscribed_to.borrow() != Some(chunk) {
        subscribed_to.replace(Some(chunk));
        chunk.on_settled(Callback::from(move |()| {
            subscribed_to.take();
            rerender.set(chunk.state());
        }));
    }
    state
}

/// The properties of [`Late`].
#[derive(PartialEq, Properties)]
pub struct LateProps {
    /// The context that is passed on to the view.
    pub app: AppContext,
    /// The view to render.
    pub view: LateView,
}

/// Where the focus goes when a view that fills the page has loaded.
#[derive(Clone, Copy, PartialEq)]
enum FocusTarget {
    Page(Page),
    PlayButton,
}

/// Loads the chunk of a view, and then renders the view. A view that fills the page shows “Loading…” meanwhile.
#[component]
pub fn Late(props: &LateProps) -> Html {
    let chunk = props.view.chunk();
    let state = use_load_state(chunk);
    chunk.request();
    let is_loaded = matches!(state, LoadState::Loaded(_));
    let had_to_wait = use_mut_ref(|| false);
    if !is_loaded {
        had_to_wait.replace(true);
    }
    let focus_target = match props.view {
        LateView::Compare => Some(FocusTarget::PlayButton),
        LateView::Page(page) => Some(FocusTarget::Page(page)),
        _ => None,
    };
    let fills_page = focus_target.is_some();
    let focus_now = if is_loaded { focus_target } else { None };
    use_effect_with(focus_now, move |target| match target {
        Some(FocusTarget::Page(page)) => platform::jump_to_element(page.name()),
        // A comparison that rendered without waiting has the focus already.
        Some(FocusTarget::PlayButton) if had_to_wait.take() => platform::focus_on(".play"),
        _ => {}
    });
    match state {
        LoadState::Loaded(functions) => (functions.render)(props.app.clone(), &props.view),
        LoadState::NotRequested | LoadState::Loading if fills_page => {
            html! { <main><p class="notice" role="status">{ tr!("Loading…") }</p></main> }
        }
        _ => Html::default(),
    }
}

/// Shows an alert with a reload button if any chunk has failed to load.
#[component]
pub fn ChunkLoadAlert() -> Html {
    let states = [
        use_load_state(Chunk::Common),
        use_load_state(Chunk::Tools),
        use_load_state(Chunk::Authoring),
        use_load_state(Chunk::Judge),
        use_load_state(Chunk::Surveys),
        use_load_state(Chunk::Puzzles),
    ];
    if !states
        .iter()
        .any(|state| matches!(state, LoadState::Failed))
    {
        return Html::default();
    }
    let onclick = Callback::from(|_: MouseEvent| platform::reload());
    html! {
        <div class="error" role="alert">
            <p>{ tr!("A part of the page did not load. Check your connection.") }</p>
            <button type="button" {onclick}>{ tr!("Try again") }</button>
        </div>
    }
}
