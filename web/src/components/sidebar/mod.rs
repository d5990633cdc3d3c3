//! The playground's sidebar: the replication modes, the sliders, and the faults of “What if”. In portrait, it is below the picture.
//!
//! The *playground* is the home page. A *figure* is a run that is embedded in another page, and its author can choose which controls
//! it has: that is the `selection`.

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
use modes::Modes;
use tabs::{Tab, tabs};

/// All controls, or those that a figure's author has chosen.
#[component]
pub fn Sidebar(props: &AppProps) -> Html {
    let app = &use_status(&props.app);
    let open_tab = use_state_eq(|| Tab::Mode);
    let store = app.store();
    // The playground's settings and faults at the position of playback.
    let Some(status) = store.status() else {
        return Html::default();
    };
    let is_full_sidebar = has_links(&store);
    // While the side panel is closed, a large window unfolds all groups. Above the open panel, they are always tabs.
    let class = classes!(
        "sidebar",
        (is_full_sidebar && store.panel.is_none()).then_some("unfolds")
    );
    html! {
        <section {class} data-tab={is_full_sidebar.then(|| open_tab.id())} role={routing::section_role()} aria-label={tr!("Main settings")}>
            if is_full_sidebar { { tabs(&open_tab, Setup::from_scenario(&store.scenario), &status) } }
            if store.selection.offers(&Control::Mode) { <Modes app={app.clone()}/> }
            { sliders::sliders(app, &status) }
            if !store.selection.settings().is_empty() {
                // Controls for single settings that the author has chosen. `Late` loads their code on demand.
                <div class="story-knobs"><Late app={app.clone()} view={LateView::StoryKnobs}/></div>
            }
            if store.selection.offers(&Control::WhatIf) { { what_if::what_if(app) } }
            if is_full_sidebar { { links::links(app) } }
        </section>
    }
}

/// Whether the playground has its whole sidebar, whose links lead to the other pictures and to the player's tools.
pub fn has_links(store: &PageState) -> bool {
    store.is_playground() && store.selection.controls.is_none()
}
