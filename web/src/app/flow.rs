//! Lets time go on by itself after it has stopped. Live traffic does that after a replay. A told story stops at each new
//! sentence, and visitors can choose that it continues after enough time to read it.

use controls::store::Intent;
use gloo_timers::callback::Interval;
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::components::stage::caption;
use crate::platform;
use controls::store::{Open, Stopped};

/// What keeps it waiting: a slider that is held, and a fix that the visitor is about to try.
const IN_USE: &str = "input:active, .offer button:hover, .offer button:focus";

/// How much longer a replayed violation stays, so that the visitor can choose its fix.
const OFFER_MS: u32 = 3_000;

/// Draws nothing. It starts time again when the visitor has had time to look.
#[component]
pub fn Flow(props: &AppProps) -> Html {
    let app = props.app.clone();
    let store = app.store();
    // A visitor who has opened a menu or dialog is busy with it.
    let is_told = store.flows && store.playback.stopped() == Some(Stopped::Told);
    let waits = (is_told || store.playback.is_resting()) && store.open == Open::Nothing;
    use_effect_with((waits, store.revision), move |(waits, _)| {
        let going_on = waits.then(|| wait(app));
        move || drop(going_on)
    });
    Html::default()
}

/// Plays once the caption could be read.
fn wait(app: AppContext) -> Interval {
    let is_resting = app.store().playback.is_resting();
    let caption = caption::at_cursor(&app);
    let wait_ms = scene::reading_ms(&format!("{} {}", caption.headline, caption.text)) as u32;
    let go_on = app.run_callback(move |app, ()| {
        let in_use = platform::document().and_then(|page| page.query_selector(IN_USE).ok()?);
        // If the player is not visible, nobody has looked.
        if app.player().is_seen() && in_use.is_none() && !app.player().is_sliding() {
            if is_resting {
                app.play();
            } else {
                app.play_on();
            }
        }
    });
    let offer_ms = if app.store().replay.is_some() {
        OFFER_MS
    } else {
        0
    };
    Interval::new(wait_ms + offer_ms, move || go_on.emit(()))
}

/// A box to choose whether the story waits for its reader.
pub fn waits(app: &AppContext) -> Html {
    let flows = app.store().flows;
    let onchange = app.callback::<Event>(move |app| {
        platform::keep_choice(platform::FLOW, !flows);
        app.dispatch(Intent::Flow(!flows));
    });
    html! {
        <label class="waits"><input type="checkbox" checked={!flows} {onchange}/>{ tr!("Wait at each sentence") }</label>
    }
}
