//! The buttons of the lecture view, which go from one key moment to the next. Presenters' remotes can press them.

use yew::prelude::*;

use crate::app::context::AppContext;
use crate::components::player::idle;

/// The buttons: back, on, start again, and leave.
pub fn lecture(app: &AppContext) -> Html {
    let (before, after) = app.player().beats();
    let is_last = after.is_none() && app.player().is_known();
    html! {
        <div class="lecture-bar" role="group" aria-label="Lecture">
            // The title is normally at the top of the page, which is not shown here.
            <h1 class="unseen">{ &app.store().scenario.title }</h1>
            <button type="button" aria-disabled={idle(before.is_none())} onclick={app.does(AppContext::previous_beat)}>{ "◂ Back" }</button>
            <button type="button" class="primary on" aria-disabled={idle(is_last && !app.store().playing)} onclick={app.does(AppContext::next_beat)}>{ "Next ▸" }</button>
            <button type="button" onclick={app.does(AppContext::restart)}>{ "Start again" }</button>
            <button type="button" class="quiet" aria-label="Leave the lecture view" onclick={app.does(AppContext::toggle_lecture)}>{ "Leave" }</button>
        </div>
    }
}
