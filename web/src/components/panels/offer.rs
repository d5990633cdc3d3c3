//! What a broken promise offers: its best fix as one button, and the others behind a second one.

use std::sync::Arc;

use controls::editing::best_fix::best_fix;
use gloo_timers::callback::Timeout;
use replication::fixes::Fix;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::store::PanelTab;
use crate::app::stories;
use crate::platform;

/// How long a violation has to stay before fixes are tried, in milliseconds. So a slider that passes by never waits.
const REST_MS: u32 = 250;

/// The buttons, while a violation is lit.
#[component]
pub fn Offer(props: &AppProps) -> Html {
    let (app, store) = (&props.app, props.app.store());
    let promise = app.with_lit(|_, _, lit| Some(lit?.promise));
    // In an exercise, the fix is the answer. And once all fixes are listed, one list is enough.
    let promise =
        promise.filter(|_| store.scenario.goal.is_none() && store.panel != Some(PanelTab::Fixes));
    let about = promise.map(|promise| (Arc::as_ptr(&store.scenario), store.seed, promise));
    let found = use_state(|| None);
    {
        let (app, found) = (app.clone(), found.setter());
        use_effect_with((about, app.player().is_known()), move |&(about, _)| {
            let search = about.map(|about| {
                Timeout::new(REST_MS, move || {
                    let scenario = Arc::clone(&app.store().scenario);
                    let fix = app.with(|run, _| best_fix(&scenario, run, about.2));
                    // While the scenario is kept here, no other one can have its address.
                    found.set(Some((about, fix, scenario)));
                })
            });
            move || drop(search)
        });
    }
    let Some((_, fix, _)) = found.as_ref().filter(|(of, ..)| Some(*of) == about) else {
        return html! { <div class="offer"></div> };
    };
    html! {
        <div class="offer">
            if let Some(fix) = fix { { try_it(app, fix) } }
            // An open panel has tabs for these.
            if !stories::is_small() && store.panel.is_none() {
                <button type="button" onclick={app.does(|app: &AppContext| { app.pause(); app.show_panel(Some(PanelTab::Why)); })}>{ "Why?" }</button>
                <button type="button" onclick={app.does(|app: &AppContext| { app.pause(); app.show_panel(Some(PanelTab::Fixes)); })}>
                    { if fix.is_some() { "Other fixes" } else { "Look for a fix" } }
                </button>
            }
        </div>
    }
}

fn try_it(app: &AppContext, fix: &Fix) -> Html {
    let words = format!("Try: {}", fix.name);
    let (app, why, fix) = (app.clone(), fix.why.clone(), fix.clone());
    let onclick = Callback::from(move |event: MouseEvent| {
        // This button disappears with the violation, so the player gets the focus.
        platform::focus_on_player(platform::around(&event, "[data-figure]"));
        app.run_with(&fix);
    });
    html! { <button type="button" class="best" title={why} {onclick}>{ words }</button> }
}
