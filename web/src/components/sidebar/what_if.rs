//! The playground's “What if” buttons, one for each situation (a fault or a conflict). A click on the pressed one ends it.

use app_logic::edit::playground::Click;
use app_logic::store::RunPicture;
use playground::{Activity, Setup, Situation};
use text::tr;
use yew::prelude::*;

use crate::app::context::AppContext;

/// The situations that are possible in the current activity: a single payment, or live traffic (a continuous workload).
pub(super) fn what_if(app: &AppContext) -> Html {
    let store = app.store();
    let Some(status) = store.status() else {
        return Html::default();
    };
    let playground = &status.settings;
    // The pressed button says “Repair” only for a fault that has struck live traffic, and so is no longer `coming`. A payment
    // just restarts without its situation.
    let end_label = if playground.activity() == Activity::Live && status.coming.is_none() {
        tr!(context: "button", "Repair")
    } else {
        tr!(context: "button", "Undo")
    };
    let button = |situation: Situation| {
        let is_pressed =
            status.selected_situation == Some(situation) && store.picture != RunPicture::AllModes;
        let next = if is_pressed {
            Situation::NothingFails
        } else {
            situation
        };
        // A slider may have changed the mode since this was rendered.
        let onclick = app.callback(move |app| {
            let mode = Setup::from_scenario(&app.store().scenario).mode;
            app.click(Click::Situation(next, mode));
        });
        html! {
            <button type="button" aria-pressed={is_pressed.to_string()} {onclick}>
                { situation.name(playground.setup.mode) }
                if is_pressed { { " " }<u>{ end_label }</u> }
            </button>
        }
    };
    let situations = playground.activity().situations().iter().copied();
    html! {
        <div class="what-if" role="group" aria-label={tr!("What if")}>
            <b aria-hidden="true">{ tr!("What if") }</b>
            { for situations.filter(|situation| *situation != Situation::NothingFails).map(button) }
        </div>
    }
}
