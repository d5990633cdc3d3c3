//! Ties a player to the picture of its run: the stage, or the diagram in its place.

use web_sys::Element;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::platform;
use crate::platform::listeners::use_listener;
use crate::platform::observers::use_size;

/// The size of the picture. Time runs only while the picture can be seen.
#[hook]
pub fn use_sight(app: &AppContext, area: &NodeRef) -> (f64, f64) {
    let player = app.player().clone();
    let size = use_size(area, move |seen| player.set_in_viewport(seen));
    let player = app.player().clone();
    use_listener(platform::document, "visibilitychange", move |_| {
        player.on_visibility_changed()
    });
    // On a phone, the visitor may play, try a change or go to a moment from further down the page. Then the picture
    // scrolls into view.
    let area = area.clone();
    use_effect_with(app.store().scroll_revision, move |asked| {
        let Some(area) = area.cast::<Element>().filter(|_| *asked > 0) else {
            return;
        };
        platform::bring_into_sight(&area);
        // The caption scrolls into view too.
        if let Some(caption) = area.previous_element_sibling() {
            platform::bring_into_sight(&caption);
        }
    });
    size
}
