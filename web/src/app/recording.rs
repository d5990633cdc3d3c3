//! A recording of the playground plays until the program is loaded. Then the run continues from the same moment.
//!
//! `scene::export::film` made the recording. `web/js/page/recording.js` shows it, and removes it as soon as the stage is drawn.

use std::hint::black_box;
use std::sync::Arc;
use std::time::Duration;

use playback::episode::START;
use playback::simulation::Simulation;
use playback::violations::most_telling;
use replication::primitives::time::SimTime;
use replication::run;
use scene::export::film::SLOWDOWN;
use scene::timeline::Pacing;
use wasm_bindgen::JsCast;
use web_sys::{Document, Element, SvgsvgElement};
use yew::platform::time::sleep;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::stories;
use crate::platform;
use crate::platform::listeners::use_listener;

/// The event that `recording.js` sends just before it removes the recording.
const HANDOVER: &str = "handover";

/// Does the work of the first picture once, in short steps, and throws the result away.
///
/// Browsers compile a function when it is first called. For all of these at once, the recording would visibly stand still.
pub async fn warm_up() {
    if film().is_none() {
        return;
    }
    let let_browser_draw = || sleep(Duration::from_millis(1));
    let round = Arc::new(playground::opening());
    let_browser_draw().await;
    let simulation = Simulation::of(run::open(Arc::clone(&round), round.seed));
    let_browser_draw().await;
    simulation.look_ahead(&platform::now_ms);
    simulation.seek(START);
    let_browser_draw().await;
    black_box((
        simulation.markers(),
        playground::caption(&simulation, None, None),
    ));
    let_browser_draw().await;
    let (width, height) = platform::window_size();
    black_box(simulation.with(|run, index| scene::stage(run, index, width, height, None)));
    let_browser_draw().await;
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
    let film = use_memo((), |()| {
        let film = film();
        let at = film.as_ref().map(|film| moment_of(film, &app.run()));
        app.player().seek(at.unwrap_or(START));
        film
    });
    {
        // In a tab in the background, time stands still until the visitor comes.
        let (app, has_film) = (app.clone(), film.is_some());
        use_effect_with((), move |()| {
            if !has_film && stories::is_opening() && !platform::prefers_still() {
                app.play_on();
            }
        });
    }
    let app = app.clone();
    use_listener(web_sys::window, HANDOVER, move |_| {
        if let Some(film) = &*film
            && stories::is_opening()
        {
            take_over(&app, film);
        }
    });
}

/// Whether the page still waits behind the recording.
pub fn covers_page() -> bool {
    film().is_some()
}

/// The recording has moved on while the page was drawn behind it. If it is over, the picture stays at its broken promise.
fn take_over(app: &AppContext, film: &SvgsvgElement) {
    app.player().seek(moment_of(film, &app.run()));
    if app.store().revision > 0 {
        // The visitor has pressed a key already. Playing would close what that has opened.
        return;
    }
    let violation = app.with(|run, _| most_telling(run, run.now()));
    if violation.is_some() || !film.animations_paused() {
        app.play_on();
    }
    if let Some(number) = violation {
        app.return_to_violation(number);
    }
}

/// The moment of the run that the recording shows.
fn moment_of(film: &SvgsvgElement, simulation: &Simulation) -> SimTime {
    let end_us = film
        .get_attribute("data-end-us")
        .and_then(|text| text.parse().ok());
    let end = end_us.map_or(START, SimTime);
    // The pacing is only that of the recording once the run is known as far as the recording goes.
    while !simulation.is_known_at(end) {
        simulation.look_ahead(&platform::now_ms);
    }
    let played_ms = f64::from(film.get_current_time()) * 1000.0 / SLOWDOWN;
    let pacing = simulation.with(|run, _| Pacing::of(run));
    let at = pacing.moment(pacing.screen_ms(START) + played_ms);
    at.min(end)
}

/// The recording, if the visitor sees it move. They don't if the address asks for something else, if the tab is in the
/// background, or if motion is reduced.
fn film() -> Option<SvgsvgElement> {
    let document = web_sys::window()?.document()?;
    if document.hidden() || platform::prefers_still() {
        return None;
    }
    let film = document.query_selector(".still:not(.elsewhere) .film");
    film.ok().flatten()?.dyn_into().ok()
}
