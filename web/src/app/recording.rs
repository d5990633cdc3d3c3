//! A recording of the playground plays until the program is loaded. Then the run continues from the same moment.
//!
//! `scene::film` made the recording. `web/js/page/boot.js` shows it, and removes it as soon as the stage is drawn.

use std::cell::Cell;

use controls::playground::START;
use replication::primitives::time::SimTime;
use wasm_bindgen::JsCast;
use web_sys::{Document, Element, SvgsvgElement};
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::player::Player;
use crate::app::{late, stories};
use crate::platform;

thread_local! {
    /// The moment just before the recording ends, where a promise is broken. It is set until the monitors are loaded,
    /// which find the broken promise themselves.
    static END: Cell<Option<SimTime>> = const { Cell::new(None) };
}

/// How far time may run for now. Without the monitors, nothing would explain the broken promise there.
pub fn limit() -> Option<SimTime> {
    END.get()
}

/// An element for the page behind the recording. If the page replaced the recording at once, there would be a short
/// gap.
pub fn room_behind(document: &Document, app: Element) -> Element {
    match document.create_element("div") {
        Ok(room) if app.append_child(&room).is_ok() => room,
        _ => app,
    }
}

/// Continues from the moment of the recording. Time runs unless the visitor has paused the recording.
#[hook]
pub fn use_recording(app: &AppContext) {
    // This happens at once, before anything is drawn.
    let plays = *use_state(|| take_over(app.player()));
    let app = app.clone();
    use_effect_with((), move |()| {
        if plays {
            app.play_on();
        }
        late::then(move || {
            // Whoever has moved the cursor past the recording meanwhile stays there.
            let is_held = |end| app.store().is_limited_by(end) && app.player().now() <= end;
            if END.take().is_some_and(is_held) {
                app.play_on();
            }
        });
    });
}

/// Moves the cursor to the moment of the recording, and stops the recording. Returns whether time should run.
fn take_over(player: &Player) -> bool {
    let Some(film) = film() else {
        player.seek(START);
        // In a tab in the background, time stands still until the visitor comes.
        return stories::is_opening() && !platform::prefers_still();
    };
    // These attributes are whole numbers, because the code that parses fractions is large.
    let number = |name| -> u32 {
        let written = film.get_attribute(name);
        written
            .and_then(|text| text.parse().ok())
            .unwrap_or_default()
    };
    let end = SimTime(u64::from(number("data-end-us")).saturating_sub(1));
    END.set(Some(end));
    if platform::prefers_still() {
        player.seek(START);
        return false;
    }
    // The pacing is only that of the recording once the run is known as far as the recording goes.
    while !player.is_known_at(end) {
        player.look_ahead(&platform::now_ms);
    }
    let played_ms = f64::from(film.get_current_time()) * 1000.0;
    let at = player.with_pacing(|pacing| pacing.moment(pacing.screen_ms(START) + played_ms));
    let runs = !film.animations_paused();
    film.pause_animations();
    // The page plays the last part itself, and says why it stops there.
    player.seek(at.min(end));
    runs || at > end
}

/// The recording, if the visitor sees it. It is hidden if the address asks for something else, or if the tab is in the
/// background.
fn film() -> Option<SvgsvgElement> {
    let document = web_sys::window()?.document()?;
    if document.hidden() {
        return None;
    }
    let film = document.query_selector(".still:not(.elsewhere) .film");
    film.ok().flatten()?.dyn_into().ok()
}
