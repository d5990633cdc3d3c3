//! The buttons of the diagram.

use playback::diagram_range::RangeChange;
use text::tr;
use yew::prelude::*;

use super::Sight;

/// One row of buttons.
pub fn tools(sight: &Sight, as_text: &UseStateHandle<bool>) -> Html {
    let goes = |step: RangeChange| {
        let sight = sight.clone();
        Callback::from(move |_: MouseEvent| sight.go(step))
    };
    let onto_text = {
        let as_text = as_text.clone();
        Callback::from(move |_: MouseEvent| as_text.set(!*as_text))
    };
    let pressed = |is: bool| if is { "true" } else { "false" };
    let follows = sight.stretch.window.is_none();
    html! {
        <div class="diagram-tools" role="group" aria-label={tr!("Diagram")}>
            <button type="button" class="icon" aria-label={tr!("Zoom in")} title={tr!("Zoom in (+)")} onclick={goes(RangeChange::ZOOM_IN)}>{ "+" }</button>
            <button type="button" class="icon" aria-label={tr!("Zoom out")} title={tr!("Zoom out (−)")} onclick={goes(RangeChange::ZOOM_OUT)}>{ "−" }</button>
            <button type="button" title={tr!("Show where the cursor is")} aria-pressed={pressed(follows)} onclick={goes(RangeChange::FollowCursor)}>{ tr!(context: "button: the diagram follows the cursor", "Follow") }</button>
            if !**as_text {
                <button type="button" title={tr!("Space events by their time, not by their order")} aria-pressed={pressed(sight.stretch.is_time_proportional)} onclick={goes(RangeChange::ToggleTimeScale)}>{ tr!(context: "button: an axis that is true to scale", "True time") }</button>
            }
            <button type="button" aria-pressed={pressed(**as_text)} onclick={onto_text}>{ tr!("As text") }</button>
        </div>
    }
}
