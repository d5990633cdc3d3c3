//! A figure: caption, stage, player, exercise and space-time diagram. A page can have several, because no figure uses
//! global state.

use yew::prelude::*;

use crate::app::context::{AppContext, Part};
use crate::app::late::{Asked, Late, LateView};
use crate::components::player::transport;
use crate::components::stage::Stage;
use crate::components::stage::caption::caption;
use crate::components::widgets::in_turn::in_turn;
use crate::platform;

/// The properties of a figure.
#[derive(PartialEq, Properties)]
pub struct Props {
    /// The desk.
    pub desk: AppContext,
    /// Whether it is small. Then it has no diagram, and on paper it shows the verdicts on the promises.
    #[prop_or_default]
    pub is_small: bool,
}

/// Everything about one run that the visitor watches.
#[component]
pub fn Figure(props: &Props) -> Html {
    let desk = &props.desk;
    // The figure of a story is about that story's promise alone.
    let has_lamps = !props.is_small || desk.store().is_playground();
    html! {
        <section class="figure" aria-label="The run">
            <div class={classes!("heading", (!desk.store().is_playground()).then_some("of-story"))}>
                { in_turn(desk, Part::Said, caption) }
                if has_lamps { <Late desk={desk.clone()} view={LateView::Lamps}/> }
                <Late desk={desk.clone()} view={LateView::Offer}/>
            </div>
            <Stage desk={desk.clone()} part={Part::Stage}/>
            { in_turn(desk, Part::Player, transport) }
            // In a small figure, the settings come before the exercise.
            if !props.is_small && desk.store().scenario.goal.is_some() {
                <Asked desk={desk.clone()} view={LateView::Exercise}/>
            }
            if !platform::is_framed() && (props.is_small || !desk.store().explores) {
                // A frame is printed with its height on the screen, so it has no room for the verdicts.
                <Late desk={desk.clone()} view={LateView::Promises}/>
            }
            <Late desk={desk.clone()} view={LateView::Announce}/>
        </section>
    }
}
