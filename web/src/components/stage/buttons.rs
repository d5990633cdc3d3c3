//! The buttons on the stage. Each acts with one click, and lets time run.
//!
//! Scissors, power buttons and those of an idle person are hidden until the visitor points, tabs or taps. A finger can't
//! point, so its first tap only shows them.

use app_logic::scenario_changes::one_click;
use scene::stage::Button;
use wasm_bindgen::JsCast;
use yew::prelude::*;

use super::hit_target;
use crate::app::context::AppContext;
use crate::paint::render_shapes;
use crate::platform;
use crate::platform::listeners::use_listener;
use scene::stage::Press;

/// The buttons of a stage.
#[derive(PartialEq, Properties)]
pub struct Props {
    /// Called when one is pressed.
    pub on_press: Callback<Press>,
    /// The buttons, with their places.
    pub buttons: Vec<Button>,
}

/// Does what a button says.
pub fn press(app: &AppContext, press: Press) {
    app.intervene(&[app.with(|run, _| one_click::entry(run, press))]);
    app.close_overlay();
    if !app.store().is_playground() {
        app.play();
    }
}

/// The buttons of a stage.
#[component]
pub fn Buttons(props: &Props) -> Html {
    let is_tapped = use_state_eq(|| false);
    // Whether a finger has just come down on a button that it could not see.
    let is_blind = use_mut_ref(|| false);
    {
        let (is_tapped, is_blind) = (is_tapped.clone(), is_blind.clone());
        use_listener(platform::document, "pointerdown", move |event| {
            let pointer = event.unchecked_ref::<PointerEvent>().pointer_type();
            let taps = |what| {
                matches!(&*pointer, "touch" | "pen") && platform::around(event, what).is_some()
            };
            is_blind.replace(!*is_tapped && taps(".on-demand, .of-idle:not(.of-playground *)"));
            is_tapped.set(taps(".stage"));
        });
    }
    // What the last click has done, and the same while a double click's second half is under way.
    let (last_press, first_half) = (use_mut_ref(|| None), use_mut_ref(|| None));
    {
        let (last_press, first_half) = (last_press.clone(), first_half.clone());
        use_listener(platform::document, "mousedown", move |event| {
            let is_second = event.unchecked_ref::<MouseEvent>().detail() == 2;
            first_half.replace(last_press.take().filter(|_| is_second));
        });
    }
    let button = |button: &Button| {
        let (on_press, press, is_blind) = (props.on_press.clone(), button.press, is_blind.clone());
        let (last_press, first_half) = (last_press.clone(), first_half.clone());
        let pressed = Callback::from(move |()| {
            // "Crash" has turned into "Restart" under the pointer.
            let would_undo = first_half.take().is_some_and(|first: Press| first != press);
            if !is_blind.take() && !would_undo {
                last_press.replace(Some(press));
                on_press.emit(press);
            }
        });
        // Without keys, a button keeps its element, and so the focus, when "Crash" turns into "Restart".
        html! {
            <g class={button.class}>
                <g aria-hidden="true">{ render_shapes(&button.shapes) }</g>
                { hit_target(button.rect, &button.aria, None, false, pressed) }
            </g>
        }
    };
    html! {
        <g class={is_tapped.then_some("tapped")}>{ for props.buttons.iter().map(button) }</g>
    }
}
