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
    let desk = &use_turns(&props.desk, props.part);
    html! {
        // On low screens this column scrolls. It may contain nothing else that takes the focus, so it takes the focus
        // itself.
        <div class="results" data-at-us={desk.player().now().0.to_string()} role="region" aria-label="Results" tabindex="0">
            { violation_card(desk) }
            if desk.store().explores || desk.store().beside.is_some() {
                { summary(desk) }
                { screens(desk) }
                <Late desk={props.desk.clone()} view={LateView::Figures}/>
            }
        </div>
    }
}

/// What the story is about. A changed run has no story, so this is the story of the first run.
fn summary(desk: &AppContext) -> Html {
    let story = &desk.store().branches.first().scenario.story;
    let whose = match desk.store().scenario.story.is_empty() {
        true => "The original story",
        false => "This story",
    };
    html! {
        if !story.is_empty() {
            <details class="summary"><summary>{ whose }</summary><p>{ story }</p></details>
        }
    }
}
