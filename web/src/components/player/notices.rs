//! The notices of the player: why the run has stopped, and what the visitor can do next.

use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::progress::{self, Onward};
use crate::app::store::Stopped;
use crate::app::stories;
use crate::components::player::ended::ended;
use crate::components::player::making::Making;
use crate::platform;

/// The notices that hold at the cursor. Usually there are none.
pub fn notices(desk: &AppContext) -> Html {
    let store = desk.store();
    // The playground never ends, and a slider is its own way back.
    if store.is_playground() {
        return Html::default();
    }
    let undo = {
        let desk = desk.clone();
        Callback::from(move |event: MouseEvent| {
            let figure = platform::around(&event, "[data-figure]");
            desk.undo();
            // The button disappears with its run. The next step is to play, so the player gets the focus.
            platform::focus_on_player(figure);
        })
    };
    html! {
        <div class="notice-row">
            <Making desk={desk.clone()}/>
            { status(desk) }
            if let Some(notice) = &store.notice { <span class="notice-words">{ notice }</span> }
            if store.branches.parent().is_some() && store.beside.is_none() {
                <button type="button" class="link" onclick={undo}>{ "Undo your last change" }</button>
                <button type="button" class="link" onclick={desk.does(AppContext::compare_with_parent)}>{ "Compare with the previous run" }</button>
            }
            if progress::is_at_end(desk) && !stories::is_small() { <Onward desk={desk.clone()}/> }
        </div>
    }
}

/// Why the run has stopped, if the caption does not say it.
fn status(desk: &AppContext) -> Html {
    let (store, player) = (desk.store(), desk.player());
    if store.stopped == Some(Stopped::Violation) && player.is_pair() {
        return html! { <><strong class="paused-note">{ "Paused: a promise was broken." }</strong>{ ended(desk) }</> };
    }
    // The narration already says how the story ended.
    let is_said = !store.explores && desk.with(scene::is_told);
    match player.over().is_some() && !is_said {
        true => ended(desk),
        false => Html::default(),
    }
}
