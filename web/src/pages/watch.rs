//! The page on which one watches a run.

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
use crate::components::widgets::after_sliding::after_sliding;
use crate::platform;
use crate::platform::listeners::use_listener;

/// How long the visitor has to stay somewhere before the address says it: Safari refuses more than a few changes a second.
const FOLLOW_MS: u32 = 500;

/// The page.
#[component]
pub fn Watch() -> Html {
    let app = use_app(|| {
        let scenario = Arc::new(playground::opening());
        let seed = scenario.seed;
        let mut state = initial_state(scenario, seed, playground::OPENING);
        state.auto_resumes = platform::is_chosen(platform::FLOW);
        state
    });
    use_recording_handover(&app);
    let beside = use_address(&app);
    use_keys(&app);
    use_focus(app.store().comparison.is_some(), None);
    use_focus(app.store().panel.is_some(), None);
    use_focus(app.store().shows_survey, Some(".watch"));
    use_focus(app.store().is_lecture, Some(".lecture-bar .on"));
    use_focus(beside.is_some(), None);
    let is_small = routing::is_embedded();
    // Somebody who sees a first story to its end is not back yet.
    let is_return = *use_state(routing::is_returning_user);
    let store = app.store();
    let has_failed = routing::figure_error(&app).is_some();
    let language = language::change_count();
    // These pages are English, and hold what the visitor has given them.
    let keeps_work = matches!(beside, Some(Page::Write | Page::History));
    let page_language = if keeps_work { 0 } else { language };
    html! {
        <div class={classes!("app", is_small.then_some("small"), (store.revision == 0 && store.error.is_none() && beside.is_none() && !routing::is_default_playground()).then_some("awaits"))}>
            <div key={language}>
                if is_small { { figure_head(&app) } } else if !store.is_lecture { <Topbar app={app.clone()} shows_run={beside.is_none() && !has_failed}/> }
                if !is_small && !store.is_lecture && is_return && routing::is_returning_user() {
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
            <><key={page_language}>
                if has_failed {
                    // The reason is all that there is to see.
                } else if let Some(page) = beside {
                    <Late key={page.name()} app={app.clone()} view={LateView::Page(page)}/>
                } else if store.scenario.is_puzzle() {
                    <Late app={app.clone()} view={LateView::Puzzle}/>
                } else if store.comparison.is_some() {
                    <Late app={app.clone()} view={LateView::Compare}/>
                } else {
                    { whole(&app, is_small) }
                }
            </></>
            if store.overlay == Overlay::Keys { <Late app={app.clone()} view={LateView::Keys}/> }
            // That page shares its own run.
            if store.overlay == Overlay::Share && beside != Some(Page::Write) { <Late app={app.clone()} view={LateView::Share}/> }
            <TermCard key={language}/>
            { after_sliding(&app, |app| html! { <><AutoResume app={app.clone()}/><Title {app}/></> }) }
            if language > 0 || language::requested_tag(&app) != ENGLISH { <Late app={app.clone()} view={LateView::Translator}/> }
            if platform::is_framed() { <Late app={app.clone()} view={LateView::Host}/> }
        </div>
    }
}

/// The link after a message. A figure has no room for the editor, so that opens in a new tab.
fn editor_link(app: &AppContext, address: &str) -> Html {
    let opens_tab = routing::is_embedded();
    let onclick: Option<Callback<MouseEvent>> =
        (!opens_tab).then(|| app.callback(|app| app.dispatch(Intent::DismissError)));
    html! { <a href={format!("#{address}")} target={opens_tab.then_some("_blank")} rel="noopener" {onclick}>{ tr!("Open in Write") }</a> }
}

/// The run with its controls, or the designs of “Compare”, and the panel beside them.
fn whole(app: &AppContext, is_small: bool) -> Html {
    let store = app.store();
    // A figure in somebody else's page shows only the run.
    let (is_lecture, is_survey) = (
        store.is_lecture && !is_small,
        store.shows_survey && !is_small,
    );
    let panel = store.panel.filter(|_| !is_small);
    let is_own_page = !is_lecture && !is_survey && !is_small;
    // A figure with only some controls keeps them below its picture.
    let is_sided = store.is_playground() && (!is_small || store.selection.controls.is_none());
    let class = classes!(
        "watch",
        is_lecture.then_some("lecture"),
        is_own_page.then_some(if store.is_playground() {
            "playground-page"
        } else {
            "story-page"
        }),
        is_sided.then_some("sided"),
        panel.map(|_| "inspected"),
        store.is_playground().then_some("of-playground"),
        store.live_traffic().map(|_| "of-live"),
        store.selection.controls.as_ref().map(|_| "few-controls"),
        (is_compact(&store) && has_cards(app)).then_some("compact"),
    );
    let has_toolbar = !is_survey && !is_lecture && !store.is_playground();
    let has_more = !is_lecture && !is_small;
    // A slider reports a change when it is let go.
    let onchange = {
        let app = app.clone();
        move |_| app.release_slider()
    };
    let toolbar = || html! { <Toolbar app={app.clone()} {has_more}/> };
    html! {
        <@{routing::landmark_tag("main")} {class} tabindex="-1" data-figure="" data-run-title={store.scenario.title.clone()} {onchange}>
            if is_lecture { <Late app={app.clone()} view={LateView::Lecture}/> }
            if has_toolbar && !is_small { { toolbar() } }
            if is_survey {
                <Late app={app.clone()} view={LateView::Designs}/>
            } else {
                <Figure app={app.clone()} {is_small}/>
                { notices(app) }
            }
            if has_toolbar && is_small { { toolbar() } }
            if !is_survey && store.is_playground() { <Sidebar app={app.clone()}/> }
            if panel.is_some() {
                <section class="inspector" aria-label={tr!("Panel")}><Inspector app={app.clone()}/></section>
            }
        </@>
    }
}

/// What grows and shrinks as the visitor changes settings. It stands where it moves no setting under a finger.
fn notices(app: &AppContext) -> Html {
    html! {
        <div class="notices">
            if app.store().scenario.goal.is_some() { <Late app={app.clone()} view={LateView::Exercise}/> }
            // In the playground, the caption and the sidebar say all that.
            if !app.store().is_playground() { <Late app={app.clone()} view={LateView::Notices}/> }
        </div>
    }
}

/// Follows the address: it names a story, or asks for another page, which is returned.
#[hook]
fn use_address(app: &AppContext) -> Option<Page> {
    let asked = use_state_eq(|| platform::fragment().page());
    {
        let app = app.clone();
        use_effect_with((), move |()| routing::open_initial_url(&app));
    }
    use_following(app);
    use_effect_with(app.store().revision, {
        let app = app.clone();
        move |revision| {
            if *revision > 0 {
                routing::save_runs(&app);
            }
        }
    });
    let (app, turned) = (app.clone(), asked.setter());
    use_listener(web_sys::window, "hashchange", move |_| {
        platform::normalize_url();
        turned.set(platform::fragment().page());
        if routing::restore_panel_from_history(&app) {
            return;
        }
        app.pause();
        app.close_overlay();
        // Back from another page, whatever was made of a story stays.
        if !routing::is_url_in_sync() {
            routing::open_current_url(&app);
        }
    });
    *asked
}

/// Has the address follow what the visitor does: another view at once, and all else once they stay a while.
#[hook]
fn use_following(app: &AppContext) {
    let store = app.store();
    let later = |app: AppContext| Timeout::new(FOLLOW_MS, move || routing::write_url(&app));
    let waits = use_mut_ref(|| None::<Timeout>);
    let moved = app.clone();
    use_effect_with(app.player().version(), move |_| {
        waits.replace(routing::should_write_url(&moved).then(|| later(moved)));
    });
    let is_flowing = store.live_traffic().is_some() && store.can_pause() && !routing::is_embedded();
    let flowing = app.clone();
    use_effect_with(is_flowing, move |is_flowing| {
        let follow = move || {
            if flowing.player().is_visible() && !flowing.store().is_dragging() {
                routing::write_url(&flowing);
            }
        };
        let timer = is_flowing.then(|| Interval::new(MOMENT_INTERVAL_MS, follow));
        move || drop(timer)
    });
    // A click in the playground plays for a while, and its address should not wait for that. Nor should that of a new round.
    let is_changed = store.branches.count() > 1 || store.selection.promise.is_some() || is_flowing;
    let setup = (store.playground().filter(|_| is_changed))
        .map(|playground| (Rc::clone(playground), store.selection.promise));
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
        if view != old_view || is_changed && !app.store().is_dragging() {
            routing::write_url(&app);
        } else if is_changed {
            last.borrow_mut().2 = Some(later(app));
        }
    });
}

/// Who comes to another view of the page, or back from one, finds the focus where they go on: back on the player, and there
/// on what `there` selects, unless the view sees to that itself.
#[hook]
fn use_focus(is_there: bool, there: Option<&'static str>) {
    let last = use_mut_ref(|| (is_there, 0_u32));
    let (was_there, turns) = *last.borrow();
    // Counted as they are drawn: where one is back before the effect has run, all is as it was, but for the focus.
    let turns = turns + u32::from(was_there != is_there);
    last.replace((is_there, turns));
    use_effect_with(turns, move |turns| {
        let selector = if is_there { there } else { Some(".play") };
        if let Some(selector) = selector.filter(|_| *turns > 0) {
            platform::focus_on(selector);
        }
    });
}

/// The keys of the page; a control that has the focus keeps its own.
#[hook]
fn use_keys(app: &AppContext) {
    let app = app.clone();
    let body = || platform::document()?.body();
    use_listener(body, "keydown", move |event| {
        let event = event.unchecked_ref::<KeyboardEvent>();
        // A puzzle has no player.
        if !app.store().scenario.is_puzzle() && act(&app, event) {
            event.prevent_default();
        }
    });
}

/// Whether a key did something.
fn act(app: &AppContext, event: &KeyboardEvent) -> bool {
    if !is_for_the_page(event) {
        return false;
    }
    match event.key().as_str() {
        // A button that has the focus is pressed by Space, and nothing else is.
        " " if !is_within(
            event,
            "button:not(.activities [aria-pressed=true]), summary, a, [role=button]",
        ) =>
        {
            app.toggle_playback()
        }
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
    platform::around(event, selector).is_some()
}
