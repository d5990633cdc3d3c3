//! The results of the run: the broken promise, and what people see.

pub mod details;
pub mod discarded;
pub mod fixes;
pub mod measured;
pub mod promises;
pub mod violation;

use yew::prelude::*;

use crate::app::context::{AppContext, Part, Turning, use_turns};
use crate::components::results::details::Figures;
use crate::components::results::fixes::Fixes;
use crate::components::results::violation::violation_card;
use crate::components::stage::screens::screens;

/// The column beside the stage.
#[component]
pub fn Why(props: &Turning) -> Html {
    let app = &use_turns(&props.app, props.part);
    html! {
        // On low screens this column scrolls. It may contain nothing else that takes the focus, so it takes the focus
        // itself.
        <div class="results" data-at-us={app.player().now().0.to_string()}>
            { violation_card(app) }
            { summary(app) }
            { screens(app) }
            <Figures app={props.app.clone()} part={Part::Read}/>
        </div>
    }
}

/// The tab “Fixes”.
#[component]
pub fn FixesTab(props: &Turning) -> Html {
    let app = &use_turns(&props.app, props.part);
    let promise = app
        .told()
        .map(|told| app.with(|run, _| run.all_violations()[told].promise));
    html! { if let Some(promise) = promise { <Fixes key={promise.name()} app={app.clone()} {promise}/> } }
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
