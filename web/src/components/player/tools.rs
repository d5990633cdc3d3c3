//! The player's secondary controls: the switch between stage and diagram, Undo, and a popup with the speed and the step buttons.
//!
//! The *stage* is the animated picture of a run. In the playground's full sidebar, these controls are among its links.

use app_logic::store::Intent;
use playback::speed::Speed;
use playground::Control;
use replication::primitives::time::SimTime;
use text::tr;
use web_sys::Element;
use yew::prelude::*;

use super::{aria_disabled, shows_tools};
use crate::app::auto_resume::auto_resume_checkbox;
use crate::app::context::{AppContext, AppProps};
use crate::app::routing;
use crate::components::sidebar::has_links;
use crate::components::widgets::toggle;
use crate::platform;
use app_logic::store::{PageState, PanelTab, RunPicture};

/// Everything in the player but the main button and the timeline.
pub fn player_tools(app: &AppContext) -> Html {
    html! { <PlayerTools app={app.clone()}/> }
}

#[component]
fn PlayerTools(props: &AppProps) -> Html {
    let app = &props.app;
    let store = app.store();
    let is_open = use_state_eq(|| false);
    let opener = use_node_ref();
    let is_single_run = store.comparison.is_none();
    let is_in_sidebar = has_links(&store);
    let close = {
        let (is_open, opener) = (is_open.clone(), opener.clone());
        Callback::from(move |()| {
            is_open.set(false);
            platform::focus(opener.cast::<Element>());
        })
    };
    let onkeydown = {
        let (is_open, close) = (*is_open, close.clone());
        Callback::from(move |event: KeyboardEvent| {
            if is_open && event.key() == "Escape" {
                event.stop_propagation();
                close.emit(());
            }
        })
    };
    let speed = store.speed.label();
    html! {
        <>
            if !shows_tools(app) {
                <button
                    type="button"
                    class="to-tools"
                    ref={opener}
                    aria-label={(!is_in_sidebar).then(|| tr!("{speed}: speed and steps"))}
                    title={tr!("Speed and steps")}
                    aria-expanded={is_open.to_string()}
                    onclick={toggle(&is_open)}
                    onkeydown={onkeydown.clone()}
                >if is_in_sidebar { { tr!("Speed") }{ " " } }{ speed }</button>
            }
            if shows_tools(app) || *is_open {
                <div class="player-tools" {onkeydown}>
                    // The popup has the switch too, because a player with one row has no room for it beside the timeline.
                    if is_single_run && !is_in_sidebar { { picture_switch(app, close) } }
                    { step_buttons(app) }
                    { speed_slider(app) }
                    if is_single_run && !routing::is_embedded() && app.with_run(|run, index| narration::is_narrated(run, index)) { { auto_resume_checkbox(app) } }
                </div>
            }
            if is_single_run && !store.is_playground() { { picture_switch(app, Callback::noop()) } }
            // On a phone, the notice that has this button is far below the picture.
            if offers_undo(&store) {
                <button type="button" class="undo" aria-label={tr!("Undo your last change")} onclick={undo(app)}>{ tr!(context: "button", "Undo") }</button>
            }
        </>
    }
}

/// Whether a story has a change to undo. The panel of settings has its own list of runs.
pub fn offers_undo(store: &PageState) -> bool {
    store.branches.parent().is_some()
        && !store.is_playground()
        && store.comparison.is_none()
        && store.panel != Some(PanelTab::Settings)
}

/// The action of a button that undoes the last change.
pub fn undo(app: &AppContext) -> Callback<MouseEvent> {
    let app = app.clone();
    Callback::from(move |event: MouseEvent| {
        let figure = platform::closest(&event, "[data-figure]");
        app.undo();
        // The button disappears with its run. The next step is to play, so the player gets the focus.
        platform::focus_on_player(figure);
    })
}

/// The switch between stage and diagram. It calls `on_chosen` after each choice.
fn picture_switch(app: &AppContext, on_chosen: Callback<()>) -> Html {
    let option = |picture: RunPicture, name: &'static str| {
        let on_chosen = on_chosen.clone();
        let onclick = app.callback(move |app| {
            app.dispatch(Intent::ShowPicture(picture));
            on_chosen.emit(());
        });
        let is_chosen = app.store().picture == picture;
        html! { <button type="button" aria-pressed={is_chosen.to_string()} {onclick}>{ name }</button> }
    };
    // A click in the table “All modes” sets the mode and the fault (“What if”). So the table is offered only with both of those
    // controls, which the reader needs to go back.
    let store = app.store();
    let offers = |control| store.selection.offers(&control);
    let has_table = store.is_playground()
        && (store.picture == RunPicture::AllModes
            || (offers(Control::Mode) && offers(Control::WhatIf)));
    html! {
        <div class="switch" role="group" aria-label={tr!("Picture")}>
            { option(RunPicture::Stage, tr!(context: "the picture of a run", "Stage")) }
            { option(RunPicture::Diagram, tr!("Diagram")) }
            if has_table { { option(RunPicture::AllModes, tr!("All modes")) } }
        </div>
    }
}

fn step_buttons(app: &AppContext) -> Html {
    let simulation = app.run();
    let at_start = simulation.now() == SimTime::ZERO;
    let has_violations = simulation
        .map_runs(|run, _| !run.violations().is_empty())
        .any(|is_broken| is_broken);
    html! {
        <>
            <button type="button" class="icon to-start" aria-label={tr!("To the start")} title={tr!("To the start")} aria-disabled={aria_disabled(simulation.now() == app.start_time())} onclick={app.callback(AppContext::restart)}>{ "|◂" }</button>
            <button type="button" aria-disabled={aria_disabled(at_start)} onclick={app.callback(AppContext::step_back)}>{ tr!(context: "button of the player", "◂ step") }</button>
            <button type="button" aria-disabled={aria_disabled(simulation.end_reason().is_some())} onclick={app.callback(AppContext::step)}>{ tr!(context: "button of the player", "step ▸") }</button>
            if has_violations {
                <button type="button" class="icon" aria-label={tr!("Previous broken promise")} title={tr!("Previous broken promise (Shift+N)")} aria-disabled={aria_disabled(simulation.previous_violation_time().is_none())} onclick={app.callback(AppContext::previous_violation)}>{ "◂ ✗" }</button>
                <button type="button" class="icon" aria-label={tr!("Next broken promise")} title={tr!("Next broken promise (N)")} aria-disabled={aria_disabled(simulation.is_fully_simulated() && simulation.next_violation_time().is_none())} onclick={app.callback(AppContext::next_violation)}>{ "✗ ▸" }</button>
            }
        </>
    }
}

fn speed_slider(app: &AppContext) -> Html {
    let speed = app.store().speed;
    let app = app.clone();
    let oninput = Callback::from(move |event: InputEvent| {
        if let Some(step) = platform::event_value(&event) {
            app.set_speed(Speed::from_index(step));
        }
    });
    html! {
        <span class="speed">
            <label>
                { tr!("Speed") }
                <input type="range" min="0" max={Speed::MAX_INDEX.to_string()} step="1" value={speed.index().to_string()} aria-valuetext={speed.label()} {oninput}/>
            </label>
            <output>{ speed.label() }</output>
        </span>
    }
}
