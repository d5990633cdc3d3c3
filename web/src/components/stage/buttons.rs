//! The buttons on the stage. Each does its deed with one click, and lets time run.

use controls::editing::one_click;
use scene::stage::Button;
use yew::prelude::*;

use super::hit;
use crate::app::context::AppContext;
use crate::paint::shapes;

/// The buttons of a stage.
#[derive(Properties)]
pub struct Props {
    /// The context.
    pub app: AppContext,
    /// The buttons, with their places.
    pub buttons: Vec<Button>,
}

/// Equal if the buttons look the same, as they do at most moments.
impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        self.app.player() == other.app.player() && self.buttons == other.buttons
    }
}

/// The buttons of a stage.
#[component]
pub fn Buttons(props: &Props) -> Html {
    let button = |button: &Button| {
        let (app, press) = (props.app.clone(), button.press);
        let pressed = Callback::from(move |()| {
            let entry = app.with(|run, _| one_click::entry(run, press));
            app.act_all(&[entry]);
            app.close();
            app.play();
        });
        // Without keys, a button keeps its element, and so the focus, when "Crash" turns into "Restart".
        html! {
            <g class={button.class}>
                <g aria-hidden="true">{ shapes(&button.shapes) }</g>
                { hit(button.rect, &button.aria, None, pressed) }
            </g>
        }
    };
    props.buttons.iter().map(button).collect()
}
