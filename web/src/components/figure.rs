//! A figure: caption, stage, player, exercise and space-time diagram. A page can have several, because no figure uses
//! global state.

use yew::prelude::*;

use crate::components::caption::caption;
use crate::components::in_turn::in_turn;
use crate::components::player::transport;
use crate::components::stage::Stage;
use crate::desk::{Desk, Part};
use crate::late::{Asked, Late, View};
use crate::platform;

/// The properties of a figure.
#[derive(PartialEq, Properties)]
pub struct Props {
    /// The desk.
    pub desk: Desk,
    /// Whether it is small. Then it has no diagram, and on paper it shows the verdicts on the promises.
    #[prop_or_default]
    pub is_small: bool,
}

/// Everything about one run that the visitor watches.
#[component]
pub fn Figure(props: &Props) -> Html {
    let desk = &props.desk;
    // A changed run has no story, so this is the story of the first run.
    let story = &desk.store().branches.first().scenario.story;
    let whose = match desk.store().scenario.story.is_empty() {
        true => "The original story: ",
        false => "This story: ",
    };
    html! {
        <section class="figure" aria-label="The run">
            { in_turn(desk, Part::Said, caption) }
            <Stage desk={desk.clone()} part={Part::Stage}/>
            { in_turn(desk, Part::Player, transport) }
            // In a small figure, the settings come before the exercise.
            if !props.is_small && desk.store().scenario.goal.is_some() {
                <Asked desk={desk.clone()} view={View::Exercise}/>
            }
            if !props.is_small && !desk.store().explores {
                <div class="diagram about">
                    <h2>{ "See what goes wrong when a database copies your data." }</h2>
                    if !story.is_empty() {
                        <p class="summary"><b>{ whose }</b>{ story }</p>
                    }
                    <p class="summary"><a href="learn.html">{ "Learn it step by step, in eight short chapters" }</a></p>
                </div>
            } else if props.is_small && !platform::is_framed() {
                // A frame is printed with its height on the screen, so it has no room for the verdicts.
                <Late desk={desk.clone()} view={View::Promises}/>
            }
            <Late desk={desk.clone()} view={View::Announce}/>
        </section>
    }
}
