//! The buttons of the diagram.

use controls::playback::diagram_range::RangeChange;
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
        <div class="diagram-tools" role="group" aria-label="Diagram">
            <button type="button" class="icon" aria-label="Zoom in" title="Zoom in (+)" onclick={goes(RangeChange::CLOSER)}>{ "+" }</button>
            <button type="button" class="icon" aria-label="Zoom out" title="Zoom out (−)" onclick={goes(RangeChange::FURTHER)}>{ "−" }</button>
            <button type="button" title="Show where the cursor is" aria-pressed={pressed(follows)} onclick={goes(RangeChange::Follow)}>{ "Follow" }</button>
            if !**as_text {
                <button type="button" title="Space events by their time, not by their order" aria-pressed={pressed(sight.stretch.is_true_time)} onclick={goes(RangeChange::TrueTime)}>{ "True time" }</button>
            }
            <button type="button" aria-pressed={pressed(**as_text)} onclick={onto_text}>{ "As text" }</button>
        </div>
    }
}
