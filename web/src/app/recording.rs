//! Takes over from the recording: an animated SVG of the playground's first run, which plays while the WebAssembly loads.
//!
//! The app renders behind the recording, and continues from the same simulated time. `scene::export::film` generates the
//! SVG. `web/js/page/recording.js` shows it, and removes it once the app has rendered its own picture:
//! that moment is the *handover*. The *cursor* is the position of playback. It begins at `ROUND_START`, after the run's warm-up.

use std::hint::black_box;
use std::iter::successors;
use std::sync::Arc;
use std::time::Duration;

use playback::episode::ROUND_START;
use playback::simulation::Simulation;
use playback::violations::most_relevant_violation;
use replication::primitives::time::SimTime;
use replication::run;
use scene::export::film::SLOWDOWN;
use scene::timeline::Pacing;
use wasm_bindgen::JsCast;
use web_sys::{Document, Element, SvgsvgElement};
use yew::platform::time::sleep;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::routing;
use crate::platform;
use crate::platform::listeners::use_listener;

/// The event that `recording.js` dispatches just before it removes the recording.
const HANDOVER_EVENT: &str = "handover";

/// Runs the code of the first render once, in short steps, and discards the result.
///
/// Browsers compile a WebAssembly function on its first call. Compiling all of these at once would freeze the recording.
pub async fn warm_up() {
    if !is_visible() {
        return;
    }
    let yield_to_browser = || sleep(Duration::from_millis(1));
    let scenario = Arc::new(playground::opening());
    yield_to_browser().await;
    let simulation = Simulation::new(run::open(Arc::clone(&scenario), scenario.seed));
    yield_to_browser().await;
    simulation.simulate_ahead(&platform::now_ms);
    simulation.seek(ROUND_START);
    yield_to_browser().await;
    let (highlighted, rates) = (None, None);
    black_box((
        simulation.markers(),
        playground::caption(&simulation, highlighted, rates),
    ));
    yield_to_browser().await;
    let (width, height) = platform::window_size();
    black_box(
        simulation.with_run(|run, index| scene::stage(run, index, width, height, highlighted)),
    );
    yield_to_browser().await;
}

/// Appends an element to `container` for Yew to render into. Rendering into `container` itself would remove the recording
/// before the app is ready, and the screen would flash.
pub fn create_app_root(document: &Document, container: Element) -> Element {
    match document.create_element("div") {
        Ok(root) if container.append_child(&root).is_ok() => root,
        _ => container,
    }
}

/// Moves the cursor to the recording's position, and starts playback at the handover unless the user has paused the recording.
#[hook]
pub fn use_recording_handover(app: &AppContext) {
    // Unlike an effect, a memo runs before the first render.
    let recording = use_memo((), |()| {
        let recording = visible_recording();
        let cursor = recording
            .as_ref()
            .map_or(ROUND_START, |recording| position_of(recording, &app.run()));
        app.player().seek(cursor);
        recording
    });
    let has_recording = recording.is_some();
    use_effect_with((), {
        let app = app.clone();
        move |()| {
            // Without a recording there is no handover. In a background tab, the cursor waits until the tab is shown.
            if !has_recording
                && routing::is_default_playground()
                && !platform::prefers_reduced_motion()
            {
                app.autoplay();
            }
        }
    });
    let app = app.clone();
    use_listener(web_sys::window, HANDOVER_EVENT, move |_| {
        if let Some(recording) = &*recording
            && routing::is_default_playground()
        {
            take_over(&app, recording);
        }
    });
}

/// Whether the recording still covers the app.
pub fn is_visible() -> bool {
    visible_recording().is_some()
}

/// Catches up with the recording, which kept playing during the first render. If it has reached a violation, that is shown.
fn take_over(app: &AppContext, recording: &SvgsvgElement) {
    app.player().seek(position_of(recording, &app.run()));
    let has_user_acted = app.store().revision > 0;
    if has_user_acted {
        // The user has already pressed a key. Starting playback would close whatever that key opened.
        return;
    }
    let violation = app.with_run(|run, _| most_relevant_violation(run, run.now()));
    if violation.is_some() || !recording.animations_paused() {
        app.autoplay();
    }
    if let Some(index) = violation {
        app.return_to_violation(index);
    }
}

/// The simulated time that the recording shows now.
fn position_of(recording: &SvgsvgElement, simulation: &Simulation) -> SimTime {
    let end = recording
        .get_attribute("data-end-us")
        .and_then(|text| text.parse().ok())
        .map_or(ROUND_START, SimTime);
    // `Pacing` maps screen time to simulated time. It matches the recording only once the run is simulated to `end`.
    while !simulation.is_simulated_until(end) {
        simulation.simulate_ahead(&platform::now_ms);
    }
    // The recording plays `SLOWDOWN` times slower than the app.
    let played_ms = f64::from(recording.get_current_time()) * 1000.0 / SLOWDOWN;
    let pacing = simulation.with_run(|run, _| Pacing::new(run));
    pacing
        .time_at(pacing.screen_ms(ROUND_START) + played_ms)
        .min(end)
}

/// The recording's element. `None` after the handover, for another URL, in a background tab, and with reduced motion.
fn visible_recording() -> Option<SvgsvgElement> {
    let document = web_sys::window()?.document()?;
    if document.hidden() || platform::prefers_reduced_motion() {
        return None;
    }
    let element = document.query_selector(".still:not(.elsewhere) .film");
    element.ok().flatten()?.dyn_into().ok()
}

/// The contents of the static table of replication modes that is shown with the recording, row by row, without row headers.
/// Nothing once the recording is gone, or if it is not in the page's language.
pub fn table_cells() -> Vec<Html> {
    if text::language::is_translating() {
        return Vec::new();
    }
    let first =
        platform::document().and_then(|page| page.query_selector(".still .mode-row").ok()?);
    let rows = successors(first, Element::next_element_sibling);
    let cells = rows.flat_map(|row| {
        successors(row.first_element_child(), Element::next_element_sibling).skip(1)
    });
    cells
        .map(|cell| Html::from_html_unchecked(cell.inner_html().into()))
        .collect()
}
