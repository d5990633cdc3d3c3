//! The buttons of the lecture view, which go from one key moment to the next. Presenters' remotes can press them.

use text::language::tr_title;
use text::tr;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::components::player::aria_disabled;
use crate::components::stage::caption::language_of;

/// The buttons: back, next, start again, and leave.
pub fn lecture(app: &AppContext) -> Html {
    let stops = app.run().adjacent_lecture_stops();
    let store = app.store();
    let title = tr_title(&store.scenario.title);
    let is_last = stops.next.is_none() && app.run().is_fully_simulated();
    html! {
        <div class="lecture-bar" role="group" aria-label={tr!(context: "view for a projector", "Lecture")}>
            // The title is normally at the top of the page, which is not shown here.
            <h1 class="unseen" lang={language_of(app, title)}>{ title }</h1>
            <button type="button" aria-disabled={aria_disabled(stops.previous.is_none())} onclick={app.callback(AppContext::previous_lecture_stop)}>{ tr!("◂ Back") }</button>
            <button type="button" class="primary on" aria-disabled={aria_disabled(is_last && !app.store().playback.is_playing())} onclick={app.callback(AppContext::next_lecture_stop)}>{ tr!("Next ▸") }</button>
            <button type="button" onclick={app.callback(AppContext::restart)}>{ tr!("Start again") }</button>
            <button type="button" class="quiet" aria-label={tr!("Leave the lecture view")} onclick={app.callback(AppContext::toggle_lecture)}>{ tr!(context: "button", "Leave") }</button>
        </div>
    }
}
