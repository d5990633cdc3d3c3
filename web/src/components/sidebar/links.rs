//! The links below the sliders: to all other settings, to the other pictures of the run, and to its speed and steps.

use app_logic::store::{Intent, RunPicture};
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, RenderGroup};
use crate::app::routing;
use crate::components::panels::toolbar::more_settings;
use crate::components::player::tools::player_tools;
use crate::components::widgets::per_tick::per_tick;

/// The links. The link of the open picture leads back to the stage, the default animated picture.
pub(super) fn links(app: &AppContext) -> Html {
    let link = |picture: RunPicture, name: &str| {
        let is_open = app.store().picture == picture;
        let next = if is_open { RunPicture::Stage } else { picture };
        let onclick = app.callback(move |app| app.dispatch(Intent::ShowPicture(next)));
        html! { <button type="button" aria-pressed={is_open.to_string()} {onclick}>{ name }</button> }
    };
    html! {
        <div class="sidebar-links">
            if !routing::is_embedded() && !app.store().is_lecture { { more_settings(app) } }
            { link(RunPicture::AllModes, tr!("All modes")) }
            { link(RunPicture::Diagram, tr!("Diagram")) }
            { per_tick(app, RenderGroup::Player, player_tools) }
        </div>
    }
}
