//! The notices of the player: why the run has stopped, and what the user can do next.
//!
//! A *story* is a hand-written scenario, and the *cursor* is the position of playback.

use text::tr;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::progress::{self, NextStoryLink};
use crate::app::routing;
use crate::components::player::ended::ended;
use crate::components::player::making::LookAheadProgress;
use crate::components::player::tools::{offers_undo, undo};
use app_logic::store::StopReason;

/// The notices that apply at the cursor. Usually there are none.
pub fn notices(app: &AppContext) -> Html {
    let store = app.store();
    html! {
        <div class="notice-row">
            <LookAheadProgress app={app.clone()}/>
            { status(app) }
            if let Some(notice) = store.notice.text() { <span class="notice-words">{ notice }</span> }
            if offers_undo(&store) {
                <button type="button" class="link undo" onclick={undo(app)}>{ tr!("Undo your last change") }</button>
                <button type="button" class="link" onclick={app.callback(AppContext::compare_with_parent)}>{ tr!("Compare with the previous run") }</button>
            }
            if progress::is_at_end(app) && !routing::is_embedded() { <NextStoryLink app={app.clone()}/> }
        </div>
    }
}

/// Why the run has stopped, if the caption does not say it.
fn status(app: &AppContext) -> Html {
    let (store, simulation) = (app.store(), &app.run());
    if store.playback.stop_reason() == Some(StopReason::Violation) && simulation.has_second_run() {
        return html! { <strong class="paused-note">{ tr!("Paused: a promise was broken.") }</strong> };
    }
    // The narration already says how the story ended.
    let is_narrated =
        app.with_run(|run, index| !index.captions.is_empty() || narration::is_narrated(run, index));
    if simulation.end_reason().is_some() && !is_narrated {
        ended(app)
    } else {
        Html::default()
    }
}
