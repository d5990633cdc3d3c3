//! Lets time go on by itself after it has stopped. The playground always does that, unless the visitor has paused it. A
//! told story stops at each new sentence, and visitors can choose that it continues after enough time to read it.

use controls::playground;
use gloo_timers::callback::Interval;
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::store::{Open, Stopped};
use crate::platform;

/// What keeps it waiting: a slider that is held, and a fix that the visitor is about to try.
const IN_USE: &str = "input:active, .offer button:hover, .offer button:focus";

/// Draws nothing. It starts time again when the visitor has had time to look.
#[component]
pub fn Flow(props: &AppProps) -> Html {
    let app = props.app.clone();
    let store = app.store();
    // A visitor who has opened a menu or dialog is busy with it.
    let is_told = store.flows && store.stopped == Some(Stopped::Told);
    let waits = (is_told || store.resumes && !store.playing) && store.open == Open::Nothing;
    use_effect_with((waits, store.revision), move |(waits, _)| {
        app.note_result();
        let going_on = waits.then(|| wait(app)).flatten();
        move || drop(going_on)
    });
    Html::default()
}

/// Plays after a while. If a round of the playground is over and there is nothing to read, the next one begins at once.
fn wait(app: AppContext) -> Option<Interval> {
    let store = app.store();
    let wait_ms = app.with_lit(|run, index, lit| {
        if store.resumes {
            return playground::rest_ms(app.player(), store.stopped, lit);
        }
        let caption = scene::caption(run, index, lit);
        scene::reading_ms(&format!("{} {}", caption.headline, caption.text))
    }) as u32;
    if wait_ms == 0 && store.resumes {
        go_on(&app);
        return None;
    }
    Some(Interval::new(wait_ms, move || {
        let in_use = platform::document().and_then(|page| page.query_selector(IN_USE).ok()?);
        // If the player is not visible, nobody has looked.
        if app.player().is_seen() && in_use.is_none() && !app.player().is_sliding() {
            go_on(&app);
        }
    }))
}

/// Starts time again. In the playground, that may be in the next round.
fn go_on(app: &AppContext) {
    if app.store().resumes && app.player().over().is_some() {
        app.next_round();
        if app.player().over().is_some() {
            return;
        }
    }
    app.play_on();
}

/// A box to choose whether the story waits for its reader.
pub fn waits(app: &AppContext) -> Html {
    let flows = app.store().flows;
    let onchange = app.does::<Event>(move |app| {
        platform::keep_choice(platform::FLOW, !flows);
        app.flow(!flows);
    });
    html! {
        <label class="waits"><input type="checkbox" checked={!flows} {onchange}/>{ tr!("Wait at each sentence") }</label>
    }
}
