//! The player's controls, for one run or for two side by side: the play button, the timeline, and more tools on request.
//!
//! The *scrubber* is the slider over the timeline. The *playground* shows either one *payment*, or *live traffic*, a continuous
//! workload. Its *cards* each report on one consistency guarantee. A *figure* is a run that is embedded in another page.
//! `Late` loads a view's code on demand, and `per_tick` renders a view during playback.

pub mod cards;
pub mod ended;
pub mod lecture;
pub mod luck;
pub mod making;
mod marks;
mod mode_question;
pub mod notices;
pub mod timeline;
pub mod tools;

use app_logic::edit::playground::is_at_result;
use app_logic::store::{PanelTab, RunPicture, StopReason};
use narration::quantity::{clock, timestamp};
use replication::primitives::time::SimTime;
use text::tr;
use yew::prelude::*;

use crate::app::chunks::{Late, LateView};
use crate::app::context::{AppContext, RenderGroup};
use crate::app::routing;
use crate::components::sidebar::has_links;
use crate::components::widgets::per_tick::per_tick;
use crate::platform;
use timeline::Timeline;

const SCRUBBER_STEPS: u64 = 2000;

const PLAY_ICON: &str = "M2 0.5L13 7L2 13.5z";
const PAUSE_ICON: &str = "M2 1h3.6v12H2zM8.4 1H12v12H8.4z";
const REPLAY_ICON: &str = "M7 1a6 6 0 1 0 6 6h-2.2A3.8 3.8 0 1 1 7 3.2V6l4.4-3.6L7-1z";

/// The transport bar: the play button, the timeline with its scrubber, the clock, and the playground's cards.
pub fn transport(app: &AppContext) -> Html {
    let store = app.store();
    let simulation = &app.run();
    let (now, length_us) = (simulation.now(), simulation.length_us());
    // In the playground's payment, the scrubber skips the warm-up, which only sets the balance.
    let is_payment = simulation.episode().is_some();
    let start_us = if is_payment { app.start_time().0 } else { 0 };
    let span_us = length_us.saturating_sub(start_us);
    // The keys move in equal steps of simulated time, which is what a screen reader announces.
    let step_us = span_us.div_ceil(SCRUBBER_STEPS).max(1);
    let on_scrub = {
        let app = app.clone();
        Callback::from(move |event: InputEvent| {
            if let Some(step) = platform::event_value::<u64>(&event) {
                app.seek(SimTime(start_us + step * step_us));
            }
        })
    };
    let is_at_result = store.is_playground() && !store.can_pause() && is_at_result(simulation);
    let (label, icon) = match store.playback.stop_reason() {
        _ if store.can_pause() => (tr!(context: "button of the player", "Pause"), PAUSE_ICON),
        _ if is_at_result => (tr!("Play again"), PLAY_ICON),
        _ if simulation.end_reason().is_some() => (tr!("Play again"), REPLAY_ICON),
        Some(StopReason::Violation | StopReason::Result) => {
            (tr!(context: "button of the player", "Go on"), PLAY_ICON)
        }
        Some(StopReason::Narration) => (tr!(context: "button of the player", "Next"), PLAY_ICON),
        _ => (tr!(context: "button of the player", "Play"), PLAY_ICON),
    };
    let is_traffic = has_cards(app) && store.live_traffic().is_some();
    let class = classes!(
        "transport",
        shows_tools(app).then_some("with-tools"),
        is_traffic.then_some("of-traffic"),
        has_cards(app).then_some("with-cards"),
        (!store.is_playground() && store.scenario.clients.len() > 2).then_some("of-many")
    );
    html! {
        <div {class} role="group" aria-label={tr!(context: "the controls that play a run", "Player")}>
            <button type="button" class="primary play" title={store.is_playground().then_some(label)} onclick={app.callback(AppContext::toggle_playback)}>
                <svg width="14" height="14" viewBox="0 0 14 14" aria-hidden="true"><path d={icon} fill="currentColor"/></svg>
                <span>{ label }</span>
            </button>
            <div class="scrub">
                if !is_traffic { <Timeline app={app.clone()}/> }
                <input
                    type="range"
                    aria-label={tr!("Moment of the run")}
                    min="0"
                    max={span_us.div_ceil(step_us).to_string()}
                    step="1"
                    value={(now.0.saturating_sub(start_us) / step_us).to_string()}
                    aria-valuetext={timestamp(now.0)}
                    oninput={on_scrub}
                />
            </div>
            <span class={classes!("time", (store.panel == Some(PanelTab::Settings)).then_some("of-settings"))} data-now-us={now.0.to_string()}>{ clock(now.0) }</span>
            // The playground's full sidebar has these tools among its links.
            if !has_links(&store) { { tools::player_tools(app) } }
            if is_traffic {
                <Late app={app.clone()} view={LateView::Cards}/>
            } else if has_cards(app) {
                { per_tick(app, RenderGroup::Caption, cards::payment_cards) }
            }
        </div>
    }
}

/// Whether the player shows the playground's cards. A click on a payment's card can change settings, which the reader of a
/// figure with only some controls could not undo.
pub fn has_cards(app: &AppContext) -> bool {
    let store = app.store();
    store.is_playground()
        && store.picture != RunPicture::AllModes
        && (store.live_traffic().is_some() || store.selection.controls.is_none())
}

/// Whether the tools are always visible. Users who compare two runs need them all the time.
fn shows_tools(app: &AppContext) -> bool {
    app.store().comparison.is_some() && !routing::is_embedded()
}

/// The value of `aria-disabled` for a button that does nothing now. The button is not really disabled: if the user
/// has just pressed it, that would take away the focus.
pub fn aria_disabled(is_disabled: bool) -> &'static str {
    if is_disabled { "true" } else { "false" }
}
