//! The switch between the playground's two activities.

use app_logic::edit::playground::Click;
use playground::{Activity, Film, PlaygroundScene, Setup};
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::components::widgets::after_sliding::after_sliding;

/// The switch, unless an author has chosen the controls. Each side keeps the settings and the situation.
pub fn activities(app: &AppContext) -> Html {
    after_sliding(app, switch)
}

fn switch(app: AppContext) -> Html {
    let store = app.store();
    let Some(playground) = store
        .playground()
        .filter(|_| store.selection.controls.is_none())
    else {
        return Html::default();
    };
    let side = |name: &str, scene: Option<PlaygroundScene>, is_pressed: bool| {
        // The mode and the situation may have changed since this was rendered.
        let onclick = app.callback(move |app| {
            let store = app.store();
            let payment = store.status().map(|status| match store.live_traffic() {
                Some(_) => status.situation().scene(),
                None => status.settings.scene(),
            });
            if let Some(scene) = scene.or(payment) {
                app.click(Click::Activity(scene, Setup::of(&store.scenario).mode));
            }
        });
        html! { <button type="button" aria-pressed={is_pressed.to_string()} {onclick}>{ name }</button> }
    };
    let is_live = playground.activity() == Activity::Live;
    let film = if is_live {
        Activity::Payment(Film::OwnRead)
    } else {
        playground.activity()
    };
    html! {
        <div class="switch activities">
            { side(film.name(), None, !is_live) }
            { side(Activity::Live.name(), Some(PlaygroundScene::Live), is_live) }
        </div>
    }
}
