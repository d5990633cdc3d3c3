//! Resumes playback after an automatic pause, once the user has had time to read the caption.
//!
//! Live traffic (the playground's continuous workload) always resumes after it has replayed a violation of a consistency
//! guarantee. A story (a hand-written scenario) pauses at each new sentence of its narration, and resumes only if the user has
//! unchecked “Wait at each sentence”.

use app_logic::store::{Intent, Overlay, Playback, StopReason};
use gloo_timers::callback::Interval;
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::components::stage::caption;
use crate::platform;

/// Matches the controls that postpone resuming: a slider that is held, and a fix button that is hovered or focused.
const CONTROL_IN_USE_SELECTOR: &str = "input:active, .offer button:hover, .offer button:focus";

/// The extra pause after a replayed violation, so that the user can choose the suggested fix.
const REPLAY_EXTRA_PAUSE_MS: u32 = 3_000;

/// Owns the timer that resumes playback. Every user action restarts the timer. Renders nothing.
#[component]
pub fn AutoResume(props: &AppProps) -> Html {
    let app = props.app.clone();
    let store = app.store();
    let resumes_narration =
        store.auto_resumes && store.playback.stop_reason() == Some(StopReason::Narration);
    let is_dialog_open = store.overlay != Overlay::None;
    let should_resume =
        (resumes_narration || store.playback == Playback::AfterReplay) && !is_dialog_open;
    // `revision` changes with each action of the user.
    use_effect_with((should_resume, store.revision), move |_| {
        let timer = should_resume.then(|| start_resume_timer(app));
        move || drop(timer)
    });
    Html::default()
}

/// Resumes after the caption's reading time. The timer repeats, because the user may be busy or away when it fires.
fn start_resume_timer(app: AppContext) -> Interval {
    let is_after_replay = app.store().playback == Playback::AfterReplay;
    let caption = caption::at_cursor(&app);
    let mut delay_ms =
        narration::reading_ms(&format!("{} {}", caption.headline, caption.text)) as u32;
    if app.store().replay.is_some() {
        delay_ms += REPLAY_EXTRA_PAUSE_MS;
    }
    let resume = app.run_callback(move |app, ()| {
        if app.player().is_visible() && !is_control_in_use() {
            // After a replay, live traffic resumes as if the user had pressed Play. A story resumes without scrolling.
            if is_after_replay {
                app.play();
            } else {
                app.autoplay();
            }
        }
    });
    Interval::new(delay_ms, move || resume.emit(()))
}

fn is_control_in_use() -> bool {
    platform::document()
        .and_then(|document| document.query_selector(CONTROL_IN_USE_SELECTOR).ok()?)
        .is_some()
}

/// The checkbox that turns auto-resume off for narrated stories. The choice is saved for later visits.
pub fn auto_resume_checkbox(app: &AppContext) -> Html {
    let auto_resumes = app.store().auto_resumes;
    let onchange = app.callback::<Event>(move |app| {
        platform::store_flag(platform::AUTO_RESUME_KEY, !auto_resumes);
        app.dispatch(Intent::SetAutoResume(!auto_resumes));
    });
    html! {
        <label class="waits"><input type="checkbox" checked={!auto_resumes} {onchange}/>{ tr!("Wait at each sentence") }</label>
    }
}
