//! The note beside the playground's slider for N: how many replicas may be down. A click shows under which conditions.

use playground::Setup;
use playground::live::Tolerance;
use yew::prelude::*;

use crate::app::context::AppProps;
use crate::components::widgets::{derived::use_derived, toggle};

/// The note as a button, and its conditions while that is pressed.
#[component]
pub fn CopiesFact(props: &AppProps) -> Html {
    let is_open = use_state_eq(|| false);
    // The last result, and whether it is for the current settings.
    let Some((tolerance, is_current)) = use_derived(&props.app, Tolerance::measure) else {
        return Html::default();
    };
    // The conditions pop up over the table of modes, so they close as soon as the user does something else.
    let close = {
        let is_open = is_open.setter();
        Callback::from(move |()| is_open.set(false))
    };
    let onkeydown = {
        let close = close.clone();
        Callback::from(move |event: KeyboardEvent| {
            if event.key() == "Escape" {
                close.emit(());
            }
        })
    };
    let mode = Setup::from_scenario(&props.app.store().scenario).mode;
    html! {
        <>
            <button type="button" class="fact" aria-expanded={is_open.to_string()} aria-busy={(!is_current).to_string()} onclick={toggle(&is_open)} {onkeydown} onblur={close.reform(|_| ())}>{ tolerance.fact() }</button>
            if *is_open { <p class="conditions" onclick={close.reform(|_| ())}>{ tolerance.conditions(mode) }</p> }
        </>
    }
}
