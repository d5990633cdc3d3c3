//! The toolbar of the space-time diagram: zoom, follow the cursor, the time scale, and the text view.

use playback::diagram_range::RangeChange;
use text::tr;
use yew::prelude::*;

use super::Viewport;
use crate::components::widgets::toggle;

/// One row of buttons.
pub fn tools(viewport: &Viewport, as_text: &UseStateHandle<bool>) -> Html {
    let change_range = |change: RangeChange| {
        let viewport = viewport.clone();
        Callback::from(move |_: MouseEvent| viewport.change_range(change))
    };
    let pressed = |is_pressed: bool| if is_pressed { "true" } else { "false" };
    let follows_cursor = viewport.range.window.is_none();
    html! {
        <div class="diagram-tools" role="group" aria-label={tr!("Diagram")}>
            <button type="button" class="icon" aria-label={tr!("Zoom in")} title={tr!("Zoom in (+)")} onclick={change_range(RangeChange::ZOOM_IN)}>{ "+" }</button>
            <button type="button" class="icon" aria-label={tr!("Zoom out")} title={tr!("Zoom out (−)")} onclick={change_range(RangeChange::ZOOM_OUT)}>{ "−" }</button>
            <button type="button" title={tr!("Show where the cursor is")} aria-pressed={pressed(follows_cursor)} onclick={change_range(RangeChange::FollowCursor)}>{ tr!(context: "button: the diagram follows the cursor", "Follow") }</button>
            if !**as_text {
                <button type="button" title={tr!("Space events by their time, not by their order")} aria-pressed={pressed(viewport.range.is_time_proportional)} onclick={change_range(RangeChange::ToggleTimeScale)}>{ tr!(context: "button: an axis that is true to scale", "True time") }</button>
            }
            <button type="button" aria-pressed={pressed(**as_text)} onclick={toggle(as_text)}>{ tr!("As text") }</button>
        </div>
    }
}
