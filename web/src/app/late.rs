//! The parts of the program that load when a visitor first needs them.
//!
//! The first part is the playground. Each later part is one function here that returns other functions, and it contains
//! the code that only those reach. So the first part must never call a panel directly: it draws [`Late`].
//! `cargo xtask test --only size --verbose` shows how large each part is.
//!
//! Code that several later parts share gets a file for each combination of them. So each new part can double the files.
//! [`Later::Common`] does not, because every other part includes it whole. [`Later::Authoring`] includes [`Later::Tools`]
//! whole, which saves some files too.
//!
//! Without the feature `parts`, as in a plain `trunk serve`, the program is a single part.

use std::cell::{Cell, RefCell};

use controls::links::address::{Address, SavedStory, in_editor, open_saved};
use playground::{Harm, Playground, Remedy};
use replication::run::Run;
use scene::picture::geometry::Rect;
use scene::{Caption, SceneIndex};
use text::address::Page;
use text::tr;
use wasm_bindgen::JsValue;
#[cfg(feature = "parts")]
use wasm_split_helpers::{SplitLoaderError as Failure, wasm_split};
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::app::context::{AppContext, Part};
use crate::app::{links, opening};
use crate::components::all_modes::AllModes;
use crate::components::designs::Designs;
use crate::components::diagram::Diagram;
use crate::components::dialogs::help::Keys;
use crate::components::dialogs::menu::{Menu, Whose};
use crate::components::dialogs::share::Share;
use crate::components::host::Host;
use crate::components::knobs::{knobs, told_knobs};
use crate::components::often::Often;
use crate::components::panels::exercise::Exercise;
use crate::components::panels::extras::Extras;
use crate::components::player::cards::TrafficCards;
use crate::components::player::lecture::lecture;
use crate::components::player::luck::Luck;
use crate::components::player::notices::notices;
use crate::components::results::fixes::FixesTab;
use crate::components::results::printed_round::PrintedRound;
use crate::components::results::printed_still::PrintedStill;
use crate::components::results::why::Why;
use crate::components::sidebar::copies_fact::CopiesFact;
use crate::components::stage;
use crate::components::stage::traffic::TrafficStage;
use crate::components::translator::Translator;
use crate::components::widgets::in_turn::in_turn;
use crate::pages::compare::Compare;
use crate::pages::glossary::Glossary;
use crate::pages::history::HistoryPage;
use crate::pages::limits::Limits;
use crate::pages::practice::Practice;
use crate::pages::puzzle::Puzzle;
use crate::pages::write::Write;
use crate::platform;
use crate::workers::rates::Measurer;
use crate::workers::requests::{
    self, ExportRun, JudgeHistory, MeasureRates, RunSurvey, WorkerRequest,
};

/// Why a part did not load. In a program with a single part, this can't happen.
#[cfg(not(feature = "parts"))]
type Failure = std::convert::Infallible;

/// A later part.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Later {
    /// What nearly every visitor needs next: the offer of a fix, live traffic, stories and links, and other languages.
    Common,
    /// What works on one run: menus, the diagram, the glossary, and the writer of addresses.
    Tools,
    /// The tools that no figure has, and that a SCORM package leaves out: the panel, Write and Share.
    Authoring,
    /// The judge of histories, and the questions, which need it.
    Judge,
    /// Many runs of one scenario.
    Surveys,
    /// The search through every order of events, and puzzles.
    Searches,
}

/// The views that later parts draw.
#[derive(Clone, PartialEq)]
pub enum LateView {
    /// The table of all modes in all situations.
    AllModes,
    /// The cards of live traffic.
    Cards,
    /// How many copies may be down.
    CopiesFact,
    /// What the visitor has added to the playground.
    Extras,
    /// Two runs side by side.
    Compare,
    /// The results of many runs.
    Designs,
    /// The space-time diagram.
    Diagram,
    /// The goal of an exercise.
    Exercise,
    /// The panel's tab “Fixes”.
    Fixes,
    /// The messages between a figure and the page around it.
    Host,
    /// The help.
    Keys,
    /// The panel's tab “Settings”.
    Knobs,
    /// The buttons of the lecture view.
    Lecture,
    /// Measures the playground's rates.
    Measurer,
    /// Finds out whether a change has helped only by luck.
    Luck,
    /// A menu on the stage: what it belongs to, the place of that, and the size of the stage.
    Menu(Whose, Rect, (f64, f64)),
    /// Why a story has stopped, and what the last change did.
    Notices,
    /// The panel's tab “How often”.
    Often,
    /// A page beside the run.
    Page(Page),
    /// The key moment of a figure, for paper.
    PrintedStill,
    /// The open scenario as a puzzle.
    Puzzle,
    /// The links that lead to the run from elsewhere.
    Share,
    /// The settings that the story is about.
    ToldKnobs,
    /// The picture of live traffic.
    Traffic,
    /// Keeps the page in another language than English.
    Translator,
    /// The panel's tab “Why”.
    Why,
}

impl LateView {
    fn part(&self) -> Later {
        match self {
            LateView::Page(Page::History | Page::Practice) => Later::Judge,
            LateView::Designs | LateView::Often => Later::Surveys,
            LateView::AllModes
            | LateView::Extras
            | LateView::Cards
            | LateView::CopiesFact
            | LateView::Measurer
            | LateView::Notices
            | LateView::ToldKnobs
            | LateView::Traffic
            | LateView::Translator => Later::Common,
            LateView::Puzzle => Later::Searches,
            LateView::Fixes
            | LateView::Knobs
            | LateView::Page(Page::Limits | Page::Write)
            | LateView::Share
            | LateView::Why => Later::Authoring,
            _ => Later::Tools,
        }
    }
}

/// The functions that a later part offers.
#[derive(Clone, Copy)]
pub struct Offered {
    /// Draws its views.
    draw: fn(AppContext, &LateView) -> Html,
    /// Answers the [`WorkerRequest`] of this name.
    pub answer: fn(&str, JsValue) -> Result<JsValue, JsValue>,
    common: CommonFunctions,
    tools: Option<ToolFunctions>,
}

/// What every later part offers.
#[derive(Clone, Copy)]
pub struct CommonFunctions {
    draw: fn(AppContext, &LateView) -> Html,
    /// Opens the page or the run in the address.
    pub open: fn(&AppContext),
    /// Says what a story or flowing traffic shows.
    pub caption: fn(&AppContext) -> Caption,
    /// Chooses the change that **Try** offers.
    pub offer: fn(Option<&Playground>, &dyn Run, &SceneIndex, Harm) -> Option<Remedy>,
}

/// What [`Later::Tools`] offers besides.
#[derive(Clone, Copy)]
pub struct ToolFunctions {
    /// Opens a story in any form, and with any edition of its preset.
    pub open_saved: fn(&Address, &str) -> Result<SavedStory, String>,
    /// The address of its text in Write.
    pub in_editor: fn(&str) -> String,
    /// Writes the run into the address.
    pub follow: fn(&AppContext),
    /// Keeps the visitor's runs of this story.
    pub keep_runs: fn(&AppContext),
    /// Brings them back.
    pub recall_runs: fn(&AppContext),
}

static COMMON: CommonFunctions = CommonFunctions {
    draw: |app, view| match view {
        LateView::Notices => notices(&app),
        LateView::Measurer => html! { <Measurer {app}/> },
        LateView::Cards => html! { <TrafficCards {app} part={Part::Said}/> },
        LateView::CopiesFact => html! { <CopiesFact {app}/> },
        LateView::Traffic => html! { <TrafficStage {app}/> },
        LateView::AllModes => html! { <AllModes {app}/> },
        LateView::Extras => html! { <Extras {app}/> },
        LateView::ToldKnobs => in_turn(&app, Part::Read, told_knobs),
        _ => html! { <Translator {app}/> },
    },
    open: opening::open,
    caption: stage::caption::of_story_or_traffic,
    offer: playground::offer,
};

#[cfg_attr(feature = "parts", wasm_split(common, fallible))]
fn common() -> Result<Offered, Failure> {
    Ok(Offered {
        draw: COMMON.draw,
        answer: |_, request| MeasureRates::serve(request),
        common: COMMON,
        tools: None,
    })
}

static TOOLS: Offered = Offered {
    draw: |app, view| match view {
        LateView::Compare => html! { <Compare {app}/> },
        LateView::Diagram => html! { <Diagram {app} part={Part::Diagram}/> },
        LateView::Exercise => html! { <Exercise {app} part={Part::Read}/> },
        LateView::Host => html! { <Host {app} part={Part::Player}/> },
        LateView::Keys => html! { <Keys {app}/> },
        LateView::Lecture => in_turn(&app, Part::Player, lecture),
        LateView::Luck => html! { <Luck {app}/> },
        LateView::Menu(whose, beside, (width, height)) => html! {
            <Menu {app} whose={*whose} beside={*beside} width={*width} height={*height}/>
        },
        LateView::Page(Page::Glossary) => html! { <Glossary/> },
        LateView::PrintedStill if app.store().is_playground() => {
            html! { <PrintedRound {app} part={Part::Read}/> }
        }
        LateView::PrintedStill => html! { <PrintedStill {app} part={Part::Player}/> },
        _ => Html::default(),
    },
    answer: requests::serve_tools,
    common: COMMON,
    tools: Some(ToolFunctions {
        open_saved,
        in_editor,
        follow: links::follow,
        keep_runs: links::keep_runs,
        recall_runs: links::recall_runs,
    }),
};

#[cfg_attr(feature = "parts", wasm_split(tools, fallible))]
fn tools() -> Result<Offered, Failure> {
    Ok(TOOLS)
}

#[cfg_attr(feature = "parts", wasm_split(authoring, fallible))]
fn authoring() -> Result<Offered, Failure> {
    Ok(Offered {
        draw: |app, view| match view {
            LateView::Fixes => html! { <FixesTab {app} part={Part::Read}/> },
            LateView::Page(Page::Write) => html! { <Write {app}/> },
            LateView::Share => html! { <Share {app}/> },
            LateView::Knobs => in_turn(&app, Part::Read, knobs),
            LateView::Page(Page::Limits) => html! { <Limits/> },
            LateView::Why => html! { <Why {app} part={Part::Read}/> },
            _ => (TOOLS.draw)(app, view),
        },
        answer: |name, request| match name {
            ExportRun::NAME => ExportRun::serve(request),
            _ => (TOOLS.answer)(name, request),
        },
        ..TOOLS
    })
}

#[cfg_attr(feature = "parts", wasm_split(judge, fallible))]
fn judge() -> Result<Offered, Failure> {
    Ok(Offered {
        draw: |app, view| match view {
            LateView::Page(Page::History) => html! { <HistoryPage {app}/> },
            _ => html! { <Practice/> },
        },
        answer: |_, request| JudgeHistory::serve(request),
        common: COMMON,
        tools: None,
    })
}

#[cfg_attr(feature = "parts", wasm_split(surveys, fallible))]
fn surveys() -> Result<Offered, Failure> {
    Ok(Offered {
        draw: |app, view| match view {
            LateView::Designs => html! { <Designs {app}/> },
            _ => html! { <Often {app}/> },
        },
        answer: |_, request| RunSurvey::serve(request),
        common: COMMON,
        tools: None,
    })
}

#[cfg_attr(feature = "parts", wasm_split(searches, fallible))]
fn searches() -> Result<Offered, Failure> {
    Ok(Offered {
        draw: |app, _| html! { <Puzzle {app}/> },
        answer: requests::serve_searches,
        common: COMMON,
        tools: None,
    })
}

/// Whether a part is loaded.
#[derive(Clone, Copy)]
enum State {
    Unasked,
    OnItsWay,
    Here(Offered),
    Failed,
}

impl State {
    fn offered(self) -> Option<Offered> {
        match self {
            State::Here(offered) => Some(offered),
            _ => None,
        }
    }
}

/// A part, and the callbacks that wait until it loads or fails.
struct Parcel {
    state: Cell<State>,
    waiting: RefCell<Vec<Callback<()>>>,
}

impl Parcel {
    const fn new() -> Self {
        Parcel {
            state: Cell::new(State::Unasked),
            waiting: RefCell::new(Vec::new()),
        }
    }
}

thread_local! {
    static PARCELS: [Parcel; 6] = const { [const { Parcel::new() }; 6] };
}

impl Later {
    fn state(self) -> State {
        PARCELS.with(|parcels| parcels[self as usize].state.get())
    }

    fn set_state(self, state: State) {
        PARCELS.with(|parcels| parcels[self as usize].state.set(state));
    }

    fn on_settled(self, callback: Callback<()>) {
        PARCELS.with(|parcels| parcels[self as usize].waiting.borrow_mut().push(callback));
    }

    async fn load(self) -> Result<Offered, Failure> {
        #[cfg(feature = "parts")]
        return match self {
            Later::Common => common().await,
            Later::Tools => tools().await,
            Later::Authoring => authoring().await,
            Later::Judge => judge().await,
            Later::Surveys => surveys().await,
            Later::Searches => searches().await,
        };
        #[cfg(not(feature = "parts"))]
        match self {
            Later::Common => common(),
            Later::Tools => tools(),
            Later::Authoring => authoring(),
            Later::Judge => judge(),
            Later::Surveys => surveys(),
            Later::Searches => searches(),
        }
    }

    /// Loads the part, unless that has been tried.
    fn fetch(self) {
        if !matches!(self.state(), State::Unasked) {
            return;
        }
        self.set_state(State::OnItsWay);
        spawn_local(async move {
            self.set_state(self.load().await.map_or(State::Failed, State::Here));
            let waiting = PARCELS.with(|parcels| parcels[self as usize].waiting.take());
            for callback in waiting {
                callback.emit(());
            }
        });
    }

    /// Waits for the part, and returns its functions. Only [`exports`](crate::workers::exports) needs this.
    ///
    /// # Errors
    /// If the part does not load.
    pub async fn offered(self) -> Result<Offered, JsValue> {
        let missing = |_| "a part of the program did not load".into();
        self.load().await.map_err(missing)
    }
}

/// Calls `act` as soon as [`Later::Common`] is loaded.
pub fn with_common(act: impl Fn(CommonFunctions) + 'static) {
    with(Later::Common, move |part| act(part.common));
}

/// Calls `act` as soon as [`Later::Tools`] is loaded.
pub fn with_tools(act: impl Fn(ToolFunctions) + 'static) {
    with(Later::Tools, move |part| {
        act(part.tools.expect("this part has them"))
    });
}

fn with(part: Later, act: impl Fn(Offered) + 'static) {
    if let Some(offered) = part.state().offered() {
        return act(offered);
    }
    part.on_settled(Callback::from(move |()| {
        if let Some(offered) = part.state().offered() {
            act(offered);
        }
    }));
    part.fetch();
}

/// The functions of [`Later::Common`], once it is loaded. It begins to load when it `is_needed`.
#[hook]
pub fn use_common(is_needed: bool) -> Option<CommonFunctions> {
    if is_needed {
        Later::Common.fetch();
    }
    use_part(Later::Common);
    loaded_common()
}

/// The functions of [`Later::Common`], if any part is loaded. Each includes that one.
pub fn loaded_common() -> Option<CommonFunctions> {
    let loaded = |parcel: &Parcel| parcel.state.get().offered();
    let part = PARCELS.with(|parcels| parcels.iter().find_map(loaded))?;
    Some(part.common)
}

/// The state of a part. The component is drawn again when the state changes.
#[hook]
fn use_part(part: Later) -> State {
    let settled = use_state(|| part.state()).setter();
    let waits_for = use_mut_ref(|| None::<Later>);
    let state = part.state();
    let is_here = matches!(state, State::Here(_));
    if !is_here && waits_for.replace(Some(part)) != Some(part) {
        part.on_settled(Callback::from(move |()| {
            waits_for.take();
            settled.set(part.state());
        }));
    }
    state
}

/// The properties of a view that a later part draws.
#[derive(Properties)]
pub struct Props {
    /// The context.
    pub app: AppContext,
    /// The view.
    pub view: LateView,
}

impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        // These stay as they are while a slider moves, so that the stage can follow it within one frame.
        let is_slow = matches!(
            self.view,
            LateView::Notices | LateView::Why | LateView::Fixes | LateView::Often
        );
        let waits = is_slow && self.app.player().is_sliding();
        self.view == other.view && (waits || self.app == other.app)
    }
}

/// A view whose part loads when this is drawn. Once a page is loaded, the browser goes to it.
#[component]
pub fn Late(props: &Props) -> Html {
    let part = props.view.part();
    let state = use_part(part);
    part.fetch();
    let is_here = matches!(state, State::Here(_));
    let came_late = use_mut_ref(|| false);
    came_late.replace_with(|late| *late || !is_here);
    let address = match props.view {
        LateView::Compare => Some(None),
        LateView::Page(page) => Some(Some(page)),
        _ => None,
    };
    use_effect_with(address.filter(|_| is_here), move |address| match address {
        Some(Some(page)) => platform::go_to(page.name()),
        // If the page was loaded at once, it has the focus already.
        Some(None) if came_late.take() => platform::focus_on(".play"),
        _ => {}
    });
    match state {
        State::Here(part) => (part.draw)(props.app.clone(), &props.view),
        State::Failed => Html::default(),
        _ if address.is_none() => Html::default(),
        _ => html! { <main><p class="notice" role="status">{ tr!("Loading…") }</p></main> },
    }
}

/// Says that a part did not load, and offers to load the same address again.
#[component]
pub fn Missing() -> Html {
    let states = [
        use_part(Later::Common),
        use_part(Later::Tools),
        use_part(Later::Authoring),
        use_part(Later::Judge),
        use_part(Later::Surveys),
        use_part(Later::Searches),
    ];
    if !states.iter().any(|state| matches!(state, State::Failed)) {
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
