//! The one-click buttons on the stage, which inject an event at the position of playback: write, read, cut a link, crash a replica.
//!
//! Buttons for links, power and idle clients are hidden until the user hovers, tabs or taps. A finger can't hover, so its
//! first tap only reveals them.

use app_logic::scenario_changes::one_click;
use scene::stage::{Button, ButtonAction};
use wasm_bindgen::JsCast;
use yew::prelude::*;

use super::hit_target;
use crate::app::context::AppContext;
use crate::paint::render_shapes;
use crate::platform;
use crate::platform::listeners::use_listener;

#[derive(PartialEq, Properties)]
pub struct Props {
    pub on_press: Callback<ButtonAction>,
    pub buttons: Vec<Button>,
}

/// Injects a button's event, and resumes a story's playback.
pub fn press(app: &AppContext, action: ButtonAction) {
    app.intervene(&[app.with_run(|run, _| one_click::entry(run, action))]);
    app.close_overlay();
    if !app.store().is_playground() {
        app.play();
    }
}

/// The buttons of a stage.
#[component]
pub fn Buttons(props: &Props) -> Html {
    // Whether the last press was a tap on the stage, which reveals the hidden buttons.
    let is_tapped = use_state_eq(|| false);
    // Whether a finger has just come down on a button that it could not see.
    let is_revealing_tap = use_mut_ref(|| false);
    {
        let (is_tapped, is_revealing_tap) = (is_tapped.clone(), is_revealing_tap.clone());
        use_listener(platform::document, "pointerdown", move |event| {
            let pointer = event.unchecked_ref::<PointerEvent>().pointer_type();
            let is_tap_on = |selector| {
                matches!(&*pointer, "touch" | "pen") && platform::closest(event, selector).is_some()
            };
            let hidden_buttons = ".on-demand, .of-idle:not(.of-playground *)";
            is_revealing_tap.replace(!*is_tapped && is_tap_on(hidden_buttons));
            is_tapped.set(is_tap_on(".stage"));
        });
    }
    // The action of the last click, and that of a double click's first click while its second one is under way.
    let (last_press, first_click) = (use_mut_ref(|| None), use_mut_ref(|| None));
    {
        let (last_press, first_click) = (last_press.clone(), first_click.clone());
        use_listener(platform::document, "mousedown", move |event| {
            let is_second_click = event.unchecked_ref::<MouseEvent>().detail() == 2;
            let previous = last_press.take();
            first_click.replace(if is_second_click { previous } else { None });
        });
    }
    let button = |button: &Button| {
        let (on_press, action) = (props.on_press.clone(), button.action);
        let is_revealing_tap = is_revealing_tap.clone();
        let (last_press, first_click) = (last_press.clone(), first_click.clone());
        let pressed = Callback::from(move |()| {
            // A double click must not undo itself, as it would when "Crash" has turned into "Restart" under the pointer.
            let would_undo = first_click
                .take()
                .is_some_and(|first: ButtonAction| first != action);
            if !is_revealing_tap.take() && !would_undo {
                last_press.replace(Some(action));
                on_press.emit(action);
            }
        });
        let (is_menu_open, is_tab_stop) = (None, false);
        // Without keys, a button keeps its element, and so the focus, when "Crash" turns into "Restart".
        html! {
            <g class={button.class}>
                <g aria-hidden="true">{ render_shapes(&button.shapes) }</g>
                { hit_target(button.rect, &button.aria, is_menu_open, is_tab_stop, pressed) }
            </g>
        }
    };
    html! {
        <g class={is_tapped.then_some("tapped")}>{ for props.buttons.iter().map(button) }</g>
    }
}
