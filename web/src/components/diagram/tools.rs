//! The buttons of the diagram.

use controls::playback::diagram_range::RangeChange;
use scene::diagram::{Window, run_us};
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
    let length_us = sight.seen.axis.window().length_us();
    let whole = length_us >= sight.app.with(|run, _| run_us(run));
    let pressed = |is: bool| if is { "true" } else { "false" };
    html! {
        <div class="diagram-tools" role="group" aria-label="Diagram">
            if !**as_text {
                <button type="button" class="icon" aria-label="Zoom in" title="Zoom in (+)" disabled={length_us <= Window::LENGTH_US_MIN} onclick={goes(RangeChange::CLOSER)}>{ "+" }</button>
                <button type="button" class="icon" aria-label="Zoom out" title="Zoom out (−)" disabled={whole} onclick={goes(RangeChange::FURTHER)}>{ "−" }</button>
            }
            <button type="button" title="All of the run (0)" disabled={whole} onclick={goes(RangeChange::Whole)}>{ "Fit" }</button>
            <button type="button" title="Show where the cursor is" aria-pressed={pressed(sight.stretch.follows())} onclick={goes(RangeChange::Follow)}>{ "Follow" }</button>
            if !**as_text {
                <button type="button" title="Leave out stretches in which nothing happens" aria-pressed={pressed(sight.stretch.is_folded)} onclick={goes(RangeChange::Fold)}>{ "Fold quiet" }</button>
            }
            <button type="button" aria-pressed={pressed(**as_text)} onclick={onto_text}>{ "As text" }</button>
        </div>
    }
}
