//! The switch between the playground's two activities: a single payment, and live traffic (a continuous workload).
//!
//! The *situation* is what fails meanwhile, and a *scene* names an activity together with its situation. A payment's *film* says who
//! reads after the write.

use app_logic::edit::playground::Click;
use playground::{Activity, Film, PlaygroundScene, Setup};
use yew::prelude::*;

use crate::app::context::AppContext;

/// The switch, unless the author of an embedded figure has chosen its controls. Switching keeps the settings and the situation.
pub fn activities(app: &AppContext) -> Html {
    let store = app.store();
    let (Some(playground), None) = (store.playground(), &store.selection.controls) else {
        return Html::default();
    };
    // Without a `scene`, the button opens the payment that matches the current situation.
    let option = |name: &str, scene: Option<PlaygroundScene>, is_pressed: bool| {
        // The mode and the situation may have changed since this was rendered.
        let onclick = app.callback(move |app| {
            let store = app.store();
            let payment_scene = store.status().map(|status| match store.live_traffic() {
                Some(_) => status.situation().scene(),
                None => status.settings.scene(),
            });
            if let Some(scene) = scene.or(payment_scene) {
                app.click(Click::Activity(
                    scene,
                    Setup::from_scenario(&store.scenario).mode,
                ));
            }
        });
        html! { <button type="button" aria-pressed={is_pressed.to_string()} {onclick}>{ name }</button> }
    };
    let is_live = playground.activity() == Activity::Live;
    // The activity whose name labels the payment button.
    let payment_activity = if is_live {
        Activity::Payment(Film::OwnRead)
    } else {
        playground.activity()
    };
    html! {
        <div class="switch activities">
            { option(payment_activity.name(), None, !is_live) }
            { option(Activity::Live.name(), Some(PlaygroundScene::Live), is_live) }
        </div>
    }
}
