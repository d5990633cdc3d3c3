//! Shows the progress of a long run that is still being simulated, with a button that stops the simulation.

use gloo_timers::callback::Interval;
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};

/// How often the progress is read. Most runs are complete before the first poll, and show no notice.
const POLL_MS: u32 = 500;

/// The percentage of the run that has been simulated. Renders nothing once it is complete.
#[component]
pub fn LookAheadProgress(props: &AppProps) -> Html {
    let app = &props.app;
    let progress = use_state_eq(|| None::<u64>);
    let is_simulating = app.player().simulation_progress().is_some();
    {
        let (player, progress) = (app.player().clone(), progress.setter());
        use_effect_with(is_simulating, move |is_simulating| {
            progress.set(None);
            let poll = move || progress.set(player.simulation_progress());
            let timer = is_simulating.then(|| Interval::new(POLL_MS, poll));
            move || drop(timer)
        });
    }
    let stop = {
        let progress = progress.setter();
        app.callback(move |app: &AppContext| {
            app.player().cancel_look_ahead();
            progress.set(None);
        })
    };
    html! {
        if is_simulating && let Some(percent) = *progress {
            <span class="making">
                <span role="status">{ tr!("Running…") }</span>{ format!(" {percent} % ") }
                <button type="button" class="link" onclick={stop}>{ tr!(context: "button", "Stop") }</button>
            </span>
        }
    }
}
