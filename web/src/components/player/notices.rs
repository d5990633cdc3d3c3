//! The notices of the player: why the run has stopped, and what the visitor can do next.

use text::tr;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::progress::{self, NextStoryLink};
use crate::app::routing;
use crate::components::player::ended::ended;
use crate::components::player::making::Making;
use crate::platform;
use controls::store::{PanelTab, StopReason};

/// The notices that hold at the cursor. Usually there are none.
pub fn notices(app: &AppContext) -> Html {
    let store = app.store();
    let undo = {
        let app = app.clone();
        Callback::from(move |event: MouseEvent| {
            let figure = platform::around(&event, "[data-figure]");
            app.undo();
            // The button disappears with its run. The next step is to play, so the player gets the focus.
            platform::focus_on_player(figure);
        })
    };
    html! {
        <div class="notice-row">
            <Making app={app.clone()}/>
            { status(app) }
            if let Some(notice) = store.notice.text() { <span class="notice-words">{ notice }</span> }
            if store.branches.parent().is_some() && store.comparison.is_none() && store.panel != Some(PanelTab::Settings) {
                <button type="button" class="link" onclick={undo}>{ tr!("Undo your last change") }</button>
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
    let is_said = app.with(|run, index| !index.captions.is_empty() || scene::is_told(run, index));
    match simulation.end_reason().is_some() && !is_said {
        true => ended(app),
        false => Html::default(),
    }
}
