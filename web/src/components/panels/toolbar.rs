//! The toolbar above a story (a hand-written scenario): the settings that it is about, called its *knobs*,
//! and the button that opens all others.

use app_logic::store::PanelTab;
use text::tr;
use yew::prelude::*;

use crate::app::chunks::{Late, LateView};
use crate::app::context::AppContext;
use crate::app::routing;

#[derive(Properties)]
pub struct Props {
    pub app: AppContext,
    /// Whether the toolbar has the button “More settings”. An embedded figure does not.
    pub has_more: bool,
}

impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        self.app.has_same_state(&other.app)
    }
}

/// The toolbar.
#[component]
pub fn Toolbar(props: &Props) -> Html {
    let app = &props.app;
    html! {
        <section class="toolbar" role={routing::section_role()} aria-label={tr!("Main settings")}>
            if !app.store().scenario.knobs.is_empty() || !props.has_more {
                // `Late` loads the code of a view on demand.
                <div class="story-knobs"><Late app={app.clone()} view={LateView::StoryKnobs}/></div>
            }
            if props.has_more { { more_settings(app) } }
        </section>
    }
}

/// The button that opens the panel with all settings, and closes it.
pub fn more_settings(app: &AppContext) -> Html {
    let is_open = app.store().panel == Some(PanelTab::Settings);
    let onclick = app.callback(move |app| app.show_panel((!is_open).then_some(PanelTab::Settings)));
    html! { <button type="button" class="more-settings" aria-expanded={is_open.to_string()} {onclick}>{ tr!("More settings") }</button> }
}
