//! Observes the size and the visibility of a run's picture: the stage, or the diagram in its place.

use web_sys::Element;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::platform;
use crate::platform::listeners::use_listener;
use crate::platform::observers::use_size;

/// Returns the size of the picture. Also suspends playback while the picture is off screen, and scrolls to it on request.
#[hook]
pub fn use_picture_size(app: &AppContext, area: &NodeRef) -> (f64, f64) {
    let player = app.player().clone();
    let size = use_size(area, move |visible| player.set_in_viewport(visible));
    let player = app.player().clone();
    use_listener(platform::document, "visibilitychange", move |_| {
        player.on_visibility_changed()
    });
    // On a phone, the user may play, try a change or go to a moment from further down the page. That raises
    // `scroll_revision`, and the picture scrolls into view.
    let area = area.clone();
    use_effect_with(app.store().scroll_revision, move |revision| {
        if *revision > 0
            && let Some(area) = area.cast::<Element>()
        {
            platform::scroll_into_view(&area);
            // The caption scrolls into view too.
            if let Some(caption) = area.previous_element_sibling() {
                platform::scroll_into_view(&caption);
            }
        }
    });
    size
}
