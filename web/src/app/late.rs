//! The parts of the program that load after the first picture.
//!
//! The playground needs the stage, its caption, the player and one protocol. The program's first part has only
//! these, so that it can start soon. The rest loads by itself. The judge of histories, and everything else with
//! a page or a dialog of its own, loads on request.
//!
//! Each later part is one function that returns other functions. Those can be called like any function. A later part
//! contains only the code that no other part refers to. So the first part must never call a panel directly: it draws
//! [`Late`]. `cargo xtask test --only size` shows what is in which part.
//!
//! The first part reads no scenario: it has only [`controls::playground::opening`]. Every other run is opened once
//! [`Later::Rest`] is loaded, because it may need any protocol.
//!
//! A later part starts only when the style sheets that `index.html` disables are there. The first part can't use those.
//!
//! Code in other crates that only later parts should contain is behind a `replication::primitives::late::Late`.
//!
//! Without the feature `parts`, as in a plain `trunk serve`, the program is a single part.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use replication::promise::PromiseId;
use scene::picture::geometry::Rect;
use text::tr;
use wasm_bindgen::JsValue;
#[cfg(feature = "parts")]
use wasm_split_helpers::{SplitLoaderError as Failure, wasm_split};
use web_sys::KeyboardEvent;
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::app::context::{AppContext, Part, ToolbarRequest};
use crate::app::flow::Flow;
use crate::app::language;
use crate::app::links;
use crate::app::progress::Unseen;
use crate::components::designs::Designs;
use crate::components::diagram::Diagram;
use crate::components::dialogs::help::Keys;
use crate::components::dialogs::menu::{Menu, Whose};
use crate::components::dialogs::share::Share;
use crate::components::dialogs::terms::{Prose, TermCard};
use crate::components::figure::DiagramInPlace;
use crate::components::host::Host;
use crate::components::inspector::Inspector;
use crate::components::knobs::{knobs, told_knobs};
use crate::components::often::Often;
use crate::components::panels::exercise::Exercise;
use crate::components::panels::lamps::{lamps, unlit};
use crate::components::panels::offer::Offer;
use crate::components::panels::toolbar::Extras;
use crate::components::panels::topbar::Ways;
use crate::components::player::lecture::lecture;
use crate::components::player::luck::Luck;
use crate::components::player::notices::notices;
use crate::components::player::timeline::Timeline;
use crate::components::player::tools::PlayerTools;
use crate::components::results::fixes::FixesTab;
use crate::components::results::paper::on_paper;
use crate::components::results::why::Why;
use crate::components::stage::announce::Announce;
use crate::components::stage::caption::{narration, untold};
use crate::components::stage::{Buttons, text_alternative};
use crate::components::title::Title;
use crate::components::translator::Translator;
use crate::components::widgets::in_turn::in_turn;
use crate::pages::compare::Compare;
use crate::pages::glossary::Glossary;
use crate::pages::history::HistoryPage;
use crate::pages::limits::Limits;
use crate::pages::practice::Practice;
use crate::pages::puzzle::Puzzle;
use crate::pages::write::Write;
use crate::pages::{Page, watch};
use crate::platform;
use crate::workers::requests::{self, ExportRun, JudgeHistory, RunSurvey, WorkerRequest};

/// Why a part did not load. In a program with a single part, this can't happen.
#[cfg(not(feature = "parts"))]
type Failure = std::convert::Infallible;

/// The views that later parts draw.
#[derive(Clone, PartialEq)]
pub enum LateView {
    /// What screen readers announce. It also asks for [`LateView::Luck`].
    Announce,
    /// The buttons on a stage.
    Buttons(Rc<scene::Stage>),
    /// Two runs side by side.
    Compare,
    /// The space-time diagram.
    Diagram,
    /// The same in the stage's place.
    DiagramInPlace,
    /// The goal of an exercise.
    Exercise,
    /// The playground's settings that no slider shows.
    Extras,
    /// Continues a story by itself, and names it in the title of the page.
    Flow,
    /// The messages between a figure and the page around it.
    Host,
    /// The help.
    Keys,
    /// The settings.
    Knobs,
    /// The settings that the story is about.
    ToldKnobs,
    /// The lamps of the promises.
    Lamps,
    /// The buttons of the lecture view.
    Lecture,
    /// Finds out whether a change has helped only by luck.
    Luck,
    /// A menu on the stage: what it belongs to, the place of that, and the size of the stage.
    Menu(Whose, Rect, (f64, f64)),
    /// The caption above the stage.
    Narration,
    /// Why the run has stopped, and what the last change did.
    Notices,
    /// The fix that a broken promise offers.
    Offer,
    /// The results of many runs.
    Designs,
    /// The player's tools.
    PlayerTools,
    /// A page beside the run, and the address that leads back to the run.
    Page(Page, String),
    /// The verdicts on the promises, for paper.
    Promises,
    /// A text in which the terms of the glossary can be clicked, and the text before it.
    Prose(AttrValue, AttrValue),
    /// The open scenario as a puzzle.
    Puzzle,
    /// The panel beside the stage.
    Inspector,
    /// Its tab “Why”.
    Why,
    /// Its tab “Fixes”.
    Fixes,
    /// Its tab “How often”.
    Often,
    /// The card that explains a term.
    TermCard,
    /// The links that lead to the run from elsewhere.
    Share,
    /// The time line of the player.
    Timeline,
    /// Keeps the page in another language than English.
    Translator,
    /// The stage in words.
    TextAlternative,
    /// The next story, for visitors who have been here before.
    Unseen,
    /// The ways to the rest of the site.
    Ways,
}

impl LateView {
    /// Whether it stays as it is while a slider moves. So the stage can follow the slider within one frame.
    fn waits_for_sliders(&self) -> bool {
        matches!(
            self,
            LateView::Announce
                | LateView::Extras
                | LateView::Flow
                | LateView::Notices
                | LateView::PlayerTools
                | LateView::Promises
                | LateView::Why
                | LateView::Fixes
                | LateView::Often
                | LateView::TermCard
                | LateView::Timeline
                | LateView::TextAlternative
                | LateView::Unseen
                | LateView::Ways
        )
    }
}

/// The functions that a later part offers.
#[derive(Clone, Copy)]
pub struct Offered {
    /// Draws its views.
    draw: fn(&AppContext, &LateView) -> Html,
    /// Does what a key stands for. Returns whether it did something.
    act: fn(&AppContext, &KeyboardEvent) -> bool,
    /// Opens the scenario in a text.
    pub load: fn(&AppContext, &str),
    /// Changes a mode or a slider of the playground.
    pub grant: fn(&AppContext, ToolbarRequest),
    /// Starts the search for changes that would keep a promise.
    pub find_fixes: fn(&AppContext, PromiseId),
    /// Answers the [`WorkerRequest`] of this name.
    pub answer: fn(&str, JsValue) -> Result<JsValue, JsValue>,
    /// Opens the run in the address.
    pub open: fn(&AppContext),
    /// Writes the run into the address.
    pub follow: fn(&AppContext),
    /// Keeps the visitor's runs of this story.
    pub keep_runs: fn(&AppContext),
    /// Brings them back.
    pub recall_runs: fn(&AppContext),
}

/// The functions of a part that does not offer them.
const NOTHING: Offered = Offered {
    draw: |_, _| Html::default(),
    act: |_, _| false,
    load: |_, _| {},
    grant: |_, _| {},
    find_fixes: |_, _| {},
    answer: |_, _| Err(JsValue::NULL),
    open: |_| {},
    follow: |_| {},
    keep_runs: |_| {},
    recall_runs: |_| {},
};

#[cfg_attr(feature = "parts", wasm_split(rest, fallible))]
fn rest() -> Result<Offered, Failure> {
    replication::run::later::arrive();
    controls::playback::cached_run::arrive();
    controls::texts::bidi::arrive();
    scene::phrases::events::arrive();
    scene::stage::arrive();
    Ok(Offered {
        draw,
        act: watch::act_more,
        load: AppContext::load,
        grant: AppContext::grant,
        ..NOTHING
    })
}

#[cfg_attr(feature = "parts", wasm_split(pages, fallible))]
fn pages() -> Result<Offered, Failure> {
    Ok(Offered {
        draw: |app, view| {
            let app = app.clone();
            match view {
                LateView::Compare => html! { <Compare {app}/> },
                LateView::Exercise => html! { <Exercise {app} part={Part::Read}/> },
                LateView::Keys => html! { <Keys {app}/> },
                LateView::Lecture => in_turn(&app, Part::Player, lecture),
                LateView::Luck => html! { <Luck {app}/> },
                LateView::Menu(whose, beside, (width, height)) => html! {
                    <Menu {app} whose={*whose} beside={*beside} width={*width} height={*height}/>
                },
                LateView::Page(Page::Glossary, back) => html! { <Glossary back={back.clone()}/> },
                LateView::Page(Page::Limits, back) => html! { <Limits back={back.clone()}/> },
                LateView::Page(Page::Write, _) => html! { <Write {app}/> },
                LateView::Host => html! { <Host {app} part={Part::Player}/> },
                // That page shares its own run.
                LateView::Share if Page::asked() == Some(Page::Write) => Html::default(),
                LateView::Share => html! { <Share {app}/> },
                LateView::Translator => html! { <Translator {app}/> },
                _ => Html::default(),
            }
        },
        answer: |_, request| ExportRun::serve(request),
        open: links::open,
        follow: links::follow,
        keep_runs: links::keep_runs,
        recall_runs: links::recall_runs,
        ..NOTHING
    })
}

#[cfg_attr(feature = "parts", wasm_split(panels, fallible))]
fn panels() -> Result<Offered, Failure> {
    Ok(Offered {
        draw: |app, view| {
            let app = app.clone();
            match view {
                LateView::Diagram => html! { <Diagram {app} part={Part::Diagram}/> },
                LateView::Why => html! { <Why {app} part={Part::Read}/> },
                LateView::Fixes => html! { <FixesTab {app} part={Part::Read}/> },
                LateView::Knobs => in_turn(&app, Part::Read, knobs),
                _ => Html::default(),
            }
        },
        ..NOTHING
    })
}

#[cfg_attr(feature = "parts", wasm_split(judge, fallible))]
fn judge() -> Result<Offered, Failure> {
    Ok(Offered {
        draw: |app, view| match view {
            LateView::Page(Page::History, back) => {
                html! { <HistoryPage app={app.clone()} back={back.clone()}/> }
            }
            LateView::Page(Page::Practice, back) => html! { <Practice back={back.clone()}/> },
            _ => Html::default(),
        },
        answer: |_, request| JudgeHistory::serve(request),
        ..NOTHING
    })
}

#[cfg_attr(feature = "parts", wasm_split(surveys, fallible))]
fn surveys() -> Result<Offered, Failure> {
    // A worker loads only this part, and its runs may have failovers and applications.
    replication::run::later::arrive();
    Ok(Offered {
        draw: |app, view| match view {
            LateView::Designs => html! { <Designs app={app.clone()}/> },
            LateView::Often => html! { <Often app={app.clone()}/> },
            _ => Html::default(),
        },
        answer: |_, request| RunSurvey::serve(request),
        ..NOTHING
    })
}

#[cfg_attr(feature = "parts", wasm_split(trials, fallible))]
fn trials() -> Result<Offered, Failure> {
    Ok(Offered {
        find_fixes: AppContext::find_fixes,
        answer: requests::serve_core,
        ..NOTHING
    })
}

#[cfg_attr(feature = "parts", wasm_split(searches, fallible))]
fn searches() -> Result<Offered, Failure> {
    // The ordinary monitors check the runs that the search finds.
    replication::run::later::arrive();
    Ok(Offered {
        draw: |app, view| match view {
            LateView::Puzzle => html! { <Puzzle app={app.clone()}/> },
            _ => Html::default(),
        },
        answer: requests::serve_searches,
        ..NOTHING
    })
}

fn draw(app: &AppContext, view: &LateView) -> Html {
    let app = app.clone();
    match view {
        LateView::Announce => html! {
            <>
                <Announce app={app.clone()} part={Part::Told}/>
                if app.player().cached().may_be_luck() { <Asked {app} view={LateView::Luck}/> }
            </>
        },
        LateView::Buttons(stage) => html! { <Buttons {app} buttons={stage.buttons()}/> },
        LateView::Flow => html! {
            <>
                <Flow app={app.clone()}/>
                <Title app={app.clone()}/>
                if language::wanted(&app) != scene::language::ENGLISH { <Asked {app} view={LateView::Translator}/> }
            </>
        },
        LateView::DiagramInPlace => html! { <DiagramInPlace {app}/> },
        LateView::Notices => notices(&app),
        LateView::PlayerTools => html! { <PlayerTools {app}/> },
        LateView::Timeline => html! { <Timeline {app}/> },
        LateView::Prose(text, _) if app.player().is_sliding() => html! { { text } },
        LateView::Prose(text, after) => {
            html! { <Prose text={text.clone()} after={after.clone()}/> }
        }
        LateView::Promises => in_turn(&app, Part::Promises, on_paper),
        LateView::Inspector => html! { <Inspector {app}/> },
        LateView::TermCard => html! { <TermCard/> },
        LateView::TextAlternative => in_turn(&app, Part::Told, text_alternative),
        LateView::Unseen => html! { <Unseen/> },
        LateView::Ways => html! { <Ways {app}/> },
        LateView::Extras => html! { <Extras {app}/> },
        LateView::Lamps => in_turn(&app, Part::Said, lamps),
        LateView::Narration => narration(&app),
        LateView::Offer => html! { <Offer {app}/> },
        LateView::ToldKnobs => in_turn(&app, Part::Read, told_knobs),
        _ => Html::default(),
    }
}

/// A later part.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Later {
    /// The rest of the program, which loads by itself.
    Rest,
    /// The diagram, and the tabs of the panel that need no workers.
    Panels,
    /// Pages, dialogs and links to runs, which load on request.
    Pages,
    /// The judge of histories, and the questions, which need it.
    Judge,
    /// Many runs of one scenario.
    Surveys,
    /// The search through every order of events, and puzzles.
    Searches,
    /// The search for fixes, and the runs that a worker makes for it.
    Trials,
}

/// Whether a part is loaded.
#[derive(Clone, Copy)]
enum State {
    Unasked,
    OnItsWay,
    Here(Offered),
    Failed,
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
    static PARCELS: [Parcel; 7] = const { [const { Parcel::new() }; 7] };
}

impl Later {
    fn state(self) -> State {
        PARCELS.with(|parcels| parcels[self as usize].state.get())
    }

    fn set_state(self, state: State) {
        PARCELS.with(|parcels| parcels[self as usize].state.set(state));
    }

    fn tell(self, told: Callback<()>) {
        PARCELS.with(|parcels| parcels[self as usize].waiting.borrow_mut().push(told));
    }

    async fn load(self) -> Result<Offered, Failure> {
        #[cfg(feature = "parts")]
        return match self {
            Later::Rest => rest().await,
            Later::Panels => panels().await,
            Later::Pages => pages().await,
            Later::Judge => judge().await,
            Later::Surveys => surveys().await,
            Later::Searches => searches().await,
            Later::Trials => trials().await,
        };
        #[cfg(not(feature = "parts"))]
        match self {
            Later::Rest => rest(),
            Later::Panels => panels(),
            Later::Pages => pages(),
            Later::Judge => judge(),
            Later::Surveys => surveys(),
            Later::Searches => searches(),
            Later::Trials => trials(),
        }
    }

    /// Loads the part, unless it is loaded or loading.
    fn fetch(self) {
        if let State::OnItsWay | State::Here(_) = self.state() {
            return;
        }
        self.set_state(State::OnItsWay);
        spawn_local(async move {
            self.set_state(self.load().await.map_or(State::Failed, State::Here));
            let waiting = PARCELS.with(|parcels| parcels[self as usize].waiting.take());
            for told in waiting {
                told.emit(());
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

/// Calls `act` as soon as the rest of the program is loaded.
pub fn then(act: impl Fn() + 'static) {
    with(Later::Rest, move |_| act());
}

/// Calls `act` with the functions of a part, as soon as the part is loaded.
pub fn with(part: Later, act: impl Fn(Offered) + 'static) {
    let act = move || match part.state() {
        State::Here(offered) => {
            act(offered);
            true
        }
        _ => false,
    };
    if !act() {
        part.tell(Callback::from(move |()| _ = act()));
        part.fetch();
    }
}

/// Handles a key that needs the rest of the program. Returns whether it did something. If that part is not loaded yet,
/// the key is handled later.
pub fn act(app: &AppContext, event: &KeyboardEvent) -> bool {
    if let State::Here(rest) = Later::Rest.state() {
        return (rest.act)(app, event);
    }
    let (app, event) = (app.clone(), event.clone());
    then(move || _ = self::act(&app, &event));
    false
}

/// The state of a part. The component is drawn again when the state changes.
#[hook]
fn use_part(part: Later) -> State {
    let again = use_force_update();
    let waits_for = use_mut_ref(|| None::<Later>);
    let state = part.state();
    let is_here = matches!(state, State::Here(_));
    if !is_here && waits_for.replace(Some(part)) != Some(part) {
        part.tell(Callback::from(move |()| {
            waits_for.take();
            again.force_update();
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
        let waits = self.view.waits_for_sliders() && self.app.player().is_sliding();
        self.view == other.view && (waits || self.app == other.app)
    }
}

/// A view that a later part draws. Before that part is loaded, this is empty or plain text.
#[component]
pub fn Late(props: &Props) -> Html {
    let part = match props.view {
        LateView::Diagram | LateView::Why | LateView::Fixes | LateView::Knobs => Later::Panels,
        _ => Later::Rest,
    };
    let state = use_part(part);
    if let (Later::Panels, State::Unasked) = (part, state) {
        // The part that every visitor needs is loaded first.
        then(|| Later::Panels.fetch());
    }
    match (state, &props.view) {
        (State::Here(part), view) => (part.draw)(&props.app, view),
        (_, LateView::Prose(text, _)) => html! { { text } },
        (_, LateView::Lamps) => unlit(),
        (_, LateView::Narration) => untold(&props.app),
        _ => Html::default(),
    }
}

/// A page or a dialog whose part loads when this is drawn. Once a page is loaded, the browser goes to it.
///
/// It also waits for the rest of the program, because it may change the run or open another one.
#[component]
pub fn Asked(props: &Props) -> Html {
    let part = match props.view {
        LateView::Page(Page::History | Page::Practice, _) => Later::Judge,
        LateView::Designs | LateView::Often => Later::Surveys,
        LateView::Puzzle => Later::Searches,
        _ => Later::Pages,
    };
    let state = use_part(part);
    if let State::Unasked = state {
        part.fetch();
    }
    let state = match use_part(Later::Rest) {
        State::Here(_) => state,
        not_here => not_here,
    };
    let is_here = matches!(state, State::Here(_));
    let came_late = use_mut_ref(|| false);
    came_late.replace_with(|late| *late || !is_here);
    let address = match props.view {
        LateView::Compare => Some(None),
        LateView::Page(page, _) => Some(Some(page)),
        _ => None,
    };
    use_effect_with(address.filter(|_| is_here), move |address| match address {
        Some(Some(page)) => platform::go_to(page.name()),
        // If the page was loaded at once, it has the focus already.
        Some(None) if came_late.take() => platform::focus_on(".play"),
        _ => {}
    });
    match state {
        State::Here(part) => (part.draw)(&props.app, &props.view),
        _ if address.is_none() => Html::default(),
        _ => html! { <main><p class="notice" role="status">{ tr!("Loading…") }</p></main> },
    }
}

/// Says that a part did not load, and offers to try again.
#[component]
pub fn Missing() -> Html {
    let parts = [
        (Later::Rest, use_part(Later::Rest)),
        (Later::Panels, use_part(Later::Panels)),
        (Later::Pages, use_part(Later::Pages)),
        (Later::Judge, use_part(Later::Judge)),
        (Later::Surveys, use_part(Later::Surveys)),
        (Later::Searches, use_part(Later::Searches)),
        (Later::Trials, use_part(Later::Trials)),
    ];
    let missing = parts
        .into_iter()
        .filter(|(_, state)| matches!(state, State::Failed));
    let missing: Vec<Later> = missing.map(|(part, _)| part).collect();
    if missing.is_empty() {
        return Html::default();
    }
    let onclick = Callback::from(move |_: MouseEvent| missing.iter().for_each(|part| part.fetch()));
    html! {
        <div class="error" role="alert">
            <p>{ tr!("A part of the page did not load. Check your connection.") }</p>
            <button type="button" {onclick}>{ tr!("Try again") }</button>
        </div>
    }
}
