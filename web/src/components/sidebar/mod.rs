//! The playground's controls: modes, sliders and What if. They stand beside the picture, or below it in an upright window.

pub mod copies_fact;
mod links;
mod modes;
mod sliders;
mod tabs;
mod what_if;

use app_logic::store::PageState;
use playground::{Control, Setup};
use text::tr;
use yew::prelude::*;

use crate::app::chunks::{Late, LateView};
use crate::app::context::{AppProps, use_status};
use crate::app::routing;
use crate::components::widgets::after_sliding::after_sliding;
use modes::Modes;
use tabs::{Tab, tabs};

/// All controls, or those that a figure's author has chosen.
#[component]
pub fn Sidebar(props: &AppProps) -> Html {
    let app = &use_status(&props.app);
    let open_tab = use_state_eq(|| Tab::Mode);
    let store = app.store();
    let Some(status) = store.status() else {
        return Html::default();
    };
    let is_whole = has_links(&store);
    // Above the panel, it has tabs in any window.
    let class = classes!(
        "sidebar",
        (is_whole && store.panel.is_none()).then_some("unfolds")
    );
    html! {
        <section {class} data-tab={is_whole.then(|| open_tab.id())} role={routing::section_role()} aria-label={tr!("Main settings")}>
            if is_whole { { tabs(&open_tab, Setup::of(&store.scenario), &status) } }
            if store.selection.offers(&Control::Mode) { <Modes app={app.clone()}/> }
            { sliders::sliders(app, &status) }
            if !store.selection.settings().is_empty() {
                <div class="story-knobs"><Late app={app.clone()} view={LateView::StoryKnobs}/></div>
            }
            if store.selection.offers(&Control::WhatIf) { { after_sliding(app, what_if::what_if) } }
            if is_whole { { after_sliding(app, links::links) } }
        </section>
    }
}

/// Whether the playground has its whole sidebar, whose links lead to the other pictures and to the player's tools.
pub fn has_links(store: &PageState) -> bool {
    store.is_playground() && store.selection.controls.is_none()
}
