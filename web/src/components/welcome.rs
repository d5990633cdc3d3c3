//! What first visitors see next to the run: how this page works and, after the first broken promise, what to try.

use yew::prelude::*;

use crate::components::knobs::told_knobs;
use crate::desk::Desk;

/// Three steps, then the few settings that the story is about, and the button that shows everything else.
pub fn welcome(desk: &Desk) -> Html {
    let store = desk.store();
    let has_something_to_change = store.scenario.goal.is_some()
        || store.branches.count() > 1
        || desk.told().is_some()
        || desk.player().over().is_some();
    html! {
        <section class="welcome" aria-label="What to do here">
            if has_something_to_change {
                if !store.scenario.knobs.is_empty() {
                    <h2>{ "Now change something" }</h2>
                    <p>{ "Choose another setting, and see what is different." }</p>
                    { told_knobs(desk) }
                }
            } else {
                <h2>{ "How this works" }</h2>
                <ol>
                    <li>{ "The story stops when there is something to read. Then press “Next” or “Go on”." }</li>
                    <li>{ "When the database breaks a promise, the page says what went wrong." }</li>
                    <li>{ "After that, you can change a setting here, and try again." }</li>
                </ol>
            }
            <button type="button" class="explore" onclick={desk.does(|desk: &Desk| desk.explore(true))}>{ "Show all settings and panels" }</button>
            { engineers() }
        </section>
    }
}

/// A link to many runs of a scenario in which everyone reads and writes all the time, so that all settings have an effect.
pub fn engineers() -> Html {
    html! { <a class="quiet engineers" href="#everyone-reads-and-writes?often=">{ "For engineers: compare designs" }</a> }
}
