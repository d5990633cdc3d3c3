//! The sentence above the stage, which says what it shows.

use controls::playground;
use scene::Caption;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::late::{Late, LateView};
use crate::platform;

/// A headline, and one or two more sentences. The words of stories come with the second part of the program.
pub fn caption(desk: &AppContext) -> Html {
    if !desk.store().is_playground() {
        return html! { <Late desk={desk.clone()} view={LateView::Narration}/> };
    }
    let mut caption = desk.with_lit(|run, _, lit| playground::caption(run, lit));
    // The playground has no row for notices.
    if let Some(notice) = &desk.store().notice {
        caption.text.clone_from(notice);
    }
    view(desk, caption)
}

/// The caption of a story.
pub fn narration(desk: &AppContext) -> Html {
    view(desk, desk.with_lit(scene::caption))
}

fn view(desk: &AppContext, caption: Caption) -> Html {
    let headline = AttrValue::from(caption.headline);
    html! {
        <div class="caption" onclick={pauses_for_words(desk)}>
            <div class="words">
                <h2><Late desk={desk.clone()} view={LateView::Prose(headline.clone(), AttrValue::default())}/></h2>
                <p><Late desk={desk.clone()} view={LateView::Prose(caption.text.into(), headline)}/></p>
            </div>
        </div>
    }
}

/// Pauses when a visitor looks a word up. Otherwise the sentence would be gone when they come back to it.
pub fn pauses_for_words(desk: &AppContext) -> Callback<MouseEvent> {
    let desk = desk.clone();
    Callback::from(move |event: MouseEvent| {
        let store = desk.store();
        if (store.is_going() || store.flows) && platform::around(&event, ".term").is_some() {
            desk.pause();
        }
    })
}
