//! What if: a button for each situation. The pressed one ends its situation.

use app_logic::edit::playground::Click;
use app_logic::store::RunPicture;
use playground::{Activity, Setup, Situation};
use text::tr;
use yew::prelude::*;

use crate::app::context::AppContext;

/// The situations that the activity can meet.
pub(super) fn what_if(app: AppContext) -> Html {
    let store = app.store();
    let Some(status) = store.status() else {
        return Html::default();
    };
    let playground = &status.settings;
    let chosen = (status.chosen).filter(|_| store.picture != RunPicture::AllModes);
    // A payment begins again without its situation, and a fault that has not struck needs no repair.
    let end = if playground.activity() == Activity::Live && status.coming.is_none() {
        tr!(context: "button", "Repair")
    } else {
        tr!(context: "button", "Undo")
    };
    let button = |situation: Situation| {
        let is_pressed = chosen == Some(situation);
        let next = if is_pressed {
            Situation::NothingFails
        } else {
            situation
        };
        // A slider may have changed the mode since this was rendered.
        let onclick = app.callback(move |app| {
            app.click(Click::Situation(
                next,
                Setup::of(&app.store().scenario).mode,
            ));
        });
        html! {
            <button type="button" aria-pressed={is_pressed.to_string()} {onclick}>
                { situation.name(playground.setup.mode) }
                if is_pressed { { " " }<u>{ end }</u> }
            </button>
        }
    };
    let situations = playground.activity().situations().iter().copied();
    html! {
        <div class="what-if" role="group" aria-label={tr!("What if")}>
            <b aria-hidden="true">{ tr!("What if") }</b>
            { for situations.filter(|it| *it != Situation::NothingFails).map(button) }
        </div>
    }
}
