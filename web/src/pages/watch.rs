//! The app's root component. It shows the open run or the page that the URL names, keeps the URL in sync, and handles shortcut keys.
//! [`Late`] renders a view whose code is loaded on demand. A *figure* is the app embedded in another page.
//! A *story* is a hand-written scenario. The *playground* is the home page's run, which also stands in while a story loads.

use std::rc::Rc;
use std::sync::Arc;

use app_logic::links::following::MOMENT_INTERVAL_MS;
use app_logic::store::{Intent, Overlay};
use gloo_timers::callback::{Interval, Timeout};
use text::address::Page;
use text::language::ENGLISH;
use text::tr;
use wasm_bindgen::JsCast;
use yew::prelude::*;

use crate::app::auto_resume::AutoResume;
use crate::app::chunks::{ChunkLoadAlert, Late, LateView};
use crate::app::context::{AppContext, use_app};
use crate::app::player::initial_state;
use crate::app::progress::WelcomeBackLink;
use crate::app::recording::use_recording_handover;
use crate::app::{language, routing};
use crate::components::dialogs::terms::TermCard;
use crate::components::figure::Figure;
use crate::components::figure_head::figure_head;
use crate::components::inspector::Inspector;
use crate::components::panels::toolbar::Toolbar;
use crate::components::panels::topbar::Topbar;
use crate::components::player::cards::is_compact;
use crate::components::player::has_cards;
use crate::components::sidebar::Sidebar;
use crate::components::title::Title;
use crate::platform;
use crate::platform::listeners::use_listener;

/// How long the state has to rest before it is written to the URL: Safari refuses more than a few changes a second.
const URL_DEBOUNCE_MS: u32 = 500;
/// While one of these has the focus, Space presses it, and does not toggle playback.
const PRESSED_BY_SPACE: &str =
    "button:not(.activities [aria-pressed=true]), summary, a, [role=button]";

#[component]
pub fn Watch() -> Html {
    let app = use_app(|| {
        let scenario = Arc::new(playground::opening());
        let seed = scenario.seed;
        let mut state = initial_state(scenario, seed, playground::OPENING);
        state.auto_resumes = platform::load_flag(platform::AUTO_RESUME_KEY);
        state
    });
    // Continues from the pre-rendered animation that has played while the app loaded.
    use_recording_handover(&app);
    // The page without a run that the URL names, if any, such as the glossary.
    let other_page = use_url(&app);
    use_shortcuts(&app);
    use_drag_end(&app);
    // Each moves the focus when a view opens or closes. The selector says where to on opening. With `None`, the view does that.
    use_view_focus(app.store().comparison.is_some(), None);
    use_view_focus(app.store().panel.is_some(), None);
    use_view_focus(app.store().shows_survey, Some(".watch"));
    use_view_focus(app.store().is_lecture, Some(".lecture-bar .on"));
    use_view_focus(other_page.is_some(), None);
    let is_figure = routing::is_embedded();
    // This is read once, so that finishing a first story during this visit does not count as returning.
    let was_returning = *use_state(routing::is_returning_user);
    let store = app.store();
    let has_failed = routing::figure_error(&app).is_some();
    let language_changes = language::change_count();
    // A new language remounts the page through its key. These two pages are always English, and would lose the user's input.
    let holds_user_input = matches!(other_page, Some(Page::Write | Page::History));
    let page_key = if holds_user_input {
        0
    } else {
        language_changes
    };
    let is_loading_story = store.revision == 0
        && store.error.is_none()
        && other_page.is_none()
        && !routing::is_default_playground();
    html! {
        <div class={classes!("app", is_figure.then_some("small"), is_loading_story.then_some("awaits"))}>
            <div key={language_changes}>
                if is_figure {
                    { figure_head(&app) }
                } else if !store.is_lecture {
                    <Topbar app={app.clone()} shows_run={other_page.is_none() && !has_failed}/>
                }
                if !is_figure && !store.is_lecture && was_returning && routing::is_returning_user() {
                    <nav class="return" aria-label={tr!("Next story")}><WelcomeBackLink/></nav>
                }
                <ChunkLoadAlert/>
                if let Some(why) = &store.error {
                    <div class="error" role={if store.is_remark { "status" } else { "alert" }}>
                        <p>{ why }</p>
                        if let Some(link) = &store.error_link { { editor_link(&app, link) } }
                        if !has_failed { <button type="button" onclick={app.callback(|app| app.dispatch(Intent::DismissError))}>{ tr!("Close") }</button> }
                    </div>
                }
            </div>
            <><key={page_key}>
                if has_failed {
                    // Only the error above is shown.
                } else if let Some(page) = other_page {
                    <Late key={page.name()} app={app.clone()} view={LateView::Page(page)}/>
                } else if store.scenario.is_puzzle() {
                    <Late app={app.clone()} view={LateView::Puzzle}/>
                } else if store.comparison.is_some() {
                    <Late app={app.clone()} view={LateView::Compare}/>
                } else {
                    { run_view(&app, is_figure) }
                }
            </></>
            if store.overlay == Overlay::Keys { <Late app={app.clone()} view={LateView::Keys}/> }
            // The page "Write" has its own share dialog.
            if store.overlay == Overlay::Share && other_page != Some(Page::Write) { <Late app={app.clone()} view={LateView::Share}/> }
            <TermCard key={language_changes}/>
            <AutoResume app={app.clone()}/>
            <Title app={app.clone()}/>
            if language_changes > 0 || language::requested_tag(&app) != ENGLISH { <Late app={app.clone()} view={LateView::Translator}/> }
            if platform::is_framed() { <Late app={app.clone()} view={LateView::Host}/> }
        </div>
    }
}

/// The link after an error message. A figure has no room for the editor, so that opens in a new tab.
fn editor_link(app: &AppContext, address: &str) -> Html {
    let opens_tab = routing::is_embedded();
    let onclick: Option<Callback<MouseEvent>> =
        (!opens_tab).then(|| app.callback(|app| app.dispatch(Intent::DismissError)));
    html! { <a href={format!("#{address}")} target={opens_tab.then_some("_blank")} rel="noopener" {onclick}>{ tr!("Open in Write") }</a> }
}

/// The main area: the run with its controls, or a survey (designs compared over many runs), and the side panel.
fn run_view(app: &AppContext, is_figure: bool) -> Html {
    let store = app.store();
    // A figure in somebody else's page shows only the run.
    let is_lecture = store.is_lecture && !is_figure;
    let is_survey = store.shows_survey && !is_figure;
    let panel = if is_figure { None } else { store.panel };
    let is_own_page = !is_lecture && !is_survey && !is_figure;
    // A figure with only some controls keeps them below its picture.
    let has_sidebar_beside =
        store.is_playground() && (!is_figure || store.selection.controls.is_none());
    let class = classes!(
        "watch",
        is_lecture.then_some("lecture"),
        is_own_page.then_some(if store.is_playground() {
            "playground-page"
        } else {
            "story-page"
        }),
        has_sidebar_beside.then_some("sided"),
        panel.map(|_| "inspected"),
        store.is_playground().then_some("of-playground"),
        store.live_traffic().map(|_| "of-live"),
        store.selection.controls.as_ref().map(|_| "few-controls"),
        (is_compact(&store) && has_cards(app)).then_some("compact"),
    );
    let has_toolbar = !is_survey && !is_lecture && !store.is_playground();
    let has_more = !is_lecture && !is_figure;
    // A slider reports a change when it is let go.
    let onchange = {
        let app = app.clone();
        move |_| app.release_slider()
    };
    let toolbar = || html! { <Toolbar app={app.clone()} {has_more}/> };
    html! {
        <@{routing::landmark_tag("main")} {class} tabindex="-1" data-figure="" data-run-title={store.scenario.title.clone()} {onchange}>
            if is_lecture { <Late app={app.clone()} view={LateView::Lecture}/> }
            if has_toolbar && !is_figure { { toolbar() } }
            if is_survey {
                <Late app={app.clone()} view={LateView::Designs}/>
            } else {
                <Figure app={app.clone()} is_small={is_figure}/>
                { notices(app) }
            }
            if has_toolbar && is_figure { { toolbar() } }
            if !is_survey && store.is_playground() { <Sidebar app={app.clone()}/> }
            if panel.is_some() {
                <section class="inspector" aria-label={tr!("Panel")}><Inspector app={app.clone()}/></section>
            }
        </@>
    }
}

/// Notices that grow and shrink as the settings change. They are placed so that they never shift a control that is being used.
fn notices(app: &AppContext) -> Html {
    html! {
        <div class="notices">
            if app.store().scenario.goal.is_some() { <Late app={app.clone()} view={LateView::Exercise}/> }
            // In the playground, the caption and the sidebar say all that.
            if !app.store().is_playground() { <Late app={app.clone()} view={LateView::Notices}/> }
        </div>
    }
}

/// Keeps the app and the URL in sync. Returns the page that the URL names, or `None` if it names a run.
#[hook]
fn use_url(app: &AppContext) -> Option<Page> {
    let page = use_state_eq(|| platform::fragment().page());
    {
        let app = app.clone();
        use_effect_with((), move |()| routing::open_initial_url(&app));
    }
    use_url_writer(app);
    use_effect_with(app.store().revision, {
        let app = app.clone();
        move |revision| {
            if *revision > 0 {
                routing::save_runs(&app);
            }
        }
    });
    let (app, set_page) = (app.clone(), page.setter());
    use_listener(web_sys::window, "hashchange", move |_| {
        platform::normalize_url();
        set_page.set(platform::fragment().page());
        if routing::restore_panel_from_history(&app) {
            return;
        }
        app.pause();
        app.close_overlay();
        // After coming back from another page, the URL is still in sync, so the user's changes to the story stay.
        if !routing::is_url_in_sync() {
            routing::open_current_url(&app);
        }
    });
    *page
}

/// Writes the state to the URL: a change of view at once, and everything else after a short rest.
#[hook]
fn use_url_writer(app: &AppContext) {
    let store = app.store();
    // The render after a drag starts the timer again.
    let write = |app: &AppContext| {
        if !app.player().is_dragging() {
            routing::write_url(app);
        }
    };
    let write_later = move |app: AppContext| Timeout::new(URL_DEBOUNCE_MS, move || write(&app));
    let pending_write = use_mut_ref(|| None::<Timeout>);
    use_effect_with(app.player().version(), {
        let app = app.clone();
        move |_| {
            _ = pending_write.replace(routing::should_write_url(&app).then(|| write_later(app)))
        }
    });
    let is_traffic_playing =
        store.live_traffic().is_some() && store.can_pause() && !routing::is_embedded();
    let traffic_app = app.clone();
    use_effect_with(is_traffic_playing, move |is_traffic_playing| {
        let write_url = move || {
            if traffic_app.player().is_visible() {
                write(&traffic_app);
            }
        };
        let timer = is_traffic_playing.then(|| Interval::new(MOMENT_INTERVAL_MS, write_url));
        move || drop(timer)
    });
    // A click in the playground plays for a while, and its URL should not wait for that. Nor should that of a new round.
    let is_changed =
        store.branches.count() > 1 || store.selection.promise.is_some() || is_traffic_playing;
    let setup = match store.playground() {
        Some(playground) if is_changed => Some((Rc::clone(playground), store.selection.promise)),
        _ => None,
    };
    let view = (
        store.is_lecture,
        store.comparison.is_some(),
        store.panel,
        store.picture,
    );
    let last = use_mut_ref(|| (setup.clone(), view, None::<Timeout>));
    let app = app.clone();
    use_effect_with((setup.clone(), view), move |_| {
        let (old_setup, old_view, _) = last.replace((setup.clone(), view, None));
        if routing::is_embedded() {
            return;
        }
        let is_changed = setup.is_some() && setup != old_setup;
        // A slider may change the setup many times a second.
        if view != old_view || is_changed && app.store().last_slider().is_none() {
            routing::write_url(&app);
        } else if is_changed {
            last.borrow_mut().2 = Some(write_later(app));
        }
    });
}

/// Moves the focus when a view opens or closes: to the selector `on_open` on opening, unless that is `None` because the view sets
/// the focus itself, and to the play button on closing.
#[hook]
fn use_view_focus(is_open: bool, on_open: Option<&'static str>) {
    let last = use_mut_ref(|| (is_open, 0_u32));
    let (was_open, toggles) = *last.borrow();
    // Counted on each render, so that the focus also moves if the view opens and closes before the effect has run.
    let toggles = toggles + u32::from(was_open != is_open);
    last.replace((is_open, toggles));
    use_effect_with(toggles, move |toggles| {
        let selector = if is_open { on_open } else { Some(".play") };
        if *toggles > 0
            && let Some(selector) = selector
        {
            platform::focus_on(selector);
        }
    });
}

/// Lets the page follow a slider as soon as the user reaches for another control, whose handler still refers to an old run.
#[hook]
fn use_drag_end(app: &AppContext) {
    let player = app.player().clone();
    let finish_drag = move |_: &Event| player.finish_drag();
    use_listener(platform::document, "pointerdown", finish_drag.clone());
    use_listener(platform::document, "focusin", finish_drag);
}

/// Handles the page's keyboard shortcuts. A control that has the focus keeps its own keys.
#[hook]
fn use_shortcuts(app: &AppContext) {
    let app = app.clone();
    let body = || platform::document()?.body();
    use_listener(body, "keydown", move |event| {
        let event = event.unchecked_ref::<KeyboardEvent>();
        // A puzzle has no player.
        if !app.store().scenario.is_puzzle() && handle_shortcut(&app, event) {
            event.prevent_default();
        }
    });
}

/// Runs the shortcut of a key. Returns whether there is one.
fn handle_shortcut(app: &AppContext, event: &KeyboardEvent) -> bool {
    if !is_for_the_page(event) {
        return false;
    }
    match event.key().as_str() {
        " " if !is_within(event, PRESSED_BY_SPACE) => app.toggle_playback(),
        "ArrowRight" => app.step(),
        "ArrowLeft" => app.step_back(),
        "Home" => app.restart(),
        "PageDown" if app.store().is_lecture => app.next_lecture_stop(),
        "PageUp" if app.store().is_lecture => app.previous_lecture_stop(),
        "l" | "L" => app.toggle_lecture(),
        "n" => app.next_violation(),
        "N" => app.previous_violation(),
        "u" | "U" => app.undo(),
        "c" | "C" => app.toggle_comparing(),
        "?" => app.show_overlay(Overlay::Keys),
        "Escape" if app.store().overlay != Overlay::None => app.close_overlay(),
        "Escape" if app.store().is_lecture && !app.is_choosing_second_run() => app.toggle_lecture(),
        "Escape" if app.store().comparison.is_some() => app.dispatch(Intent::Compare(None)),
        "Escape" if app.store().panel.is_some() => app.show_panel(None),
        _ => return false,
    }
    true
}

/// Whether a key is meant for the page and not for a control or another page.
fn is_for_the_page(event: &KeyboardEvent) -> bool {
    let is_space_on_mode =
        event.key() == " " && is_within(event, ".mode-table :checked, .sliders input");
    !(event.default_prevented()
        || platform::is_shortcut(event)
        || is_within(event, "dialog, [popover], input, select, textarea") && !is_space_on_mode
        || platform::fragment().page().is_some())
}

fn is_within(event: &KeyboardEvent, selector: &str) -> bool {
    platform::closest(event, selector).is_some()
}
