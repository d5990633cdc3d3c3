//! The playground's controls: modes, sliders and What if. They stand beside the picture, or below it in a narrow window.

pub mod copies_fact;
mod modes;
mod sliders;
mod what_if;

use playground::Control;
use text::tr;
use yew::prelude::*;

use crate::app::chunks::{Late, LateView};
use crate::app::context::{AppContext, use_status};
use crate::app::routing;
use crate::components::panels::toolbar::more_settings;
use crate::components::player::has_cards;
use crate::components::player::tools::switch;
use crate::components::widgets::after_sliding::after_sliding;
use modes::Modes;

/// The properties of the sidebar.
#[derive(PartialEq, Properties)]
pub struct Props {
    /// The context.
    pub app: AppContext,
    /// Whether it leads to all other settings. In a figure it does not.
    pub has_more: bool,
}

/// The controls that the page or a figure's author has chosen.
#[component]
pub fn Sidebar(props: &Props) -> Html {
    let app = &use_status(&props.app);
    let store = app.store();
    let Some(status) = store.status() else {
        return Html::default();
    };
    // Above the panel, and in a figure with only some controls, it stays compact in any window.
    let is_tabular = store.panel.is_none() && store.selection.controls.is_none();
    let class = classes!("sidebar", is_tabular.then_some("tabular"));
    html! {
        <section {class} role={routing::section_role()} aria-label={tr!("Main settings")}>
            if store.selection.offers(&Control::Mode) { <Modes app={app.clone()}/> }
            { sliders::sliders(app, &status) }
            if !store.selection.settings().is_empty() {
                <div class="story-knobs"><Late app={app.clone()} view={LateView::StoryKnobs}/></div>
            }
            if store.selection.offers(&Control::WhatIf) { { after_sliding(app, what_if::what_if) } }
            if props.has_more {
                { more_settings(app) }
                // Beside the picture of live traffic, the cards have taken the player's room for it.
                if store.live_traffic().is_some() && has_cards(app) { { after_sliding(app, |app| switch(&app, Callback::noop())) } }
            }
        </section>
    }
}
