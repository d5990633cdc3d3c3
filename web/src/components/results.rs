//! The results of the run: the broken promise, and what people see.

use yew::prelude::*;

use crate::components::screens::screens;
use crate::components::violation::violation_card;
use crate::desk::{Desk, Turning, use_turns};
use crate::late::{Late, View};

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
                <Late desk={props.desk.clone()} view={View::Figures}/>
            }
        </div>
    }
}

/// What the story is about. A changed run has no story, so this is the story of the first run.
fn summary(desk: &Desk) -> Html {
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
