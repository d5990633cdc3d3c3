//! Says that a long run is still being made, and lets the visitor stop that.

use gloo_timers::callback::Interval;
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};

/// Most runs are made before this many milliseconds are over. Then nobody has to read anything.
const LOOK_MS: u32 = 500;

/// How much of the run is made, until all of it is.
#[component]
pub fn Making(props: &AppProps) -> Html {
    let app = &props.app;
    let made = use_state_eq(|| None::<u64>);
    let is_making = app.player().simulation_progress().is_some();
    {
        let (player, made) = (app.player().clone(), made.setter());
        use_effect_with(is_making, move |is_making| {
            made.set(None);
            let look = move || made.set(player.simulation_progress());
            let looks = is_making.then(|| Interval::new(LOOK_MS, look));
            move || drop(looks)
        });
    }
    let stop = {
        let made = made.setter();
        app.callback(move |app: &AppContext| {
            app.player().cancel_look_ahead();
            made.set(None);
        })
    };
    html! {
        if let Some(percent) = made.filter(|_| is_making) {
            <span class="making">
                <span role="status">{ tr!("Running…") }</span>{ format!(" {percent} % ") }
                <button type="button" class="link" onclick={stop}>{ tr!(context: "button", "Stop") }</button>
            </span>
        }
    }
}
