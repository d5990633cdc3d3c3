//! The results of the run: the broken promise, and what people see.

pub mod details;
pub mod discarded;
pub mod fixes;
pub mod measured;
pub mod promises;
pub mod violation;

use yew::prelude::*;

use crate::app::context::{AppContext, Turning, use_turns};
use crate::app::late::{Late, LateView};
use crate::components::results::violation::violation_card;
use crate::components::stage::screens::screens;

/// The column beside the stage.
#[component]
pub fn Results(props: &Turning) -> Html {
    let app = &use_turns(&props.app, props.part);
    html! {
        // On low screens this column scrolls. It may contain nothing else that takes the focus, so it takes the focus
        // itself.
        <div class="results" data-at-us={app.player().now().0.to_string()} role="region" aria-label="Results" tabindex="0">
            { violation_card(app) }
            if app.store().explores || app.store().beside.is_some() {
                { summary(app) }
                { screens(app) }
                <Late app={props.app.clone()} view={LateView::Figures}/>
            }
        </div>
    }
}

/// What the story is about. A changed run has no story, so this is the story of the first run.
fn summary(app: &AppContext) -> Html {
    let story = &app.store().branches.first().scenario.story;
    let whose = match app.store().scenario.story.is_empty() {
        true => "The original story",
        false => "This story",
    };
    html! {
        if !story.is_empty() {
            <details class="summary"><summary>{ whose }</summary><p>{ story }</p></details>
        }
    }
}
