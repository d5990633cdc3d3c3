//! The sentence above the stage, which says what it shows.

use controls::playground;
use scene::Caption;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::late::{Late, LateView};
use crate::platform;

/// A headline, and one or two more sentences. The words of stories come with the second part of the program.
pub fn caption(app: &AppContext) -> Html {
    if !app.store().is_playground() {
        return html! { <Late app={app.clone()} view={LateView::Narration}/> };
    }
    let mut caption = app.with_lit(|run, _, lit| playground::caption(run, lit));
    // The playground has no row for notices.
    if let Some(notice) = &app.store().notice {
        caption.text.clone_from(notice);
    }
    view(app, caption)
}

/// The caption of a story.
pub fn narration(app: &AppContext) -> Html {
    view(app, app.with_lit(scene::caption))
}

fn view(app: &AppContext, caption: Caption) -> Html {
    let headline = AttrValue::from(caption.headline);
    html! {
        <div class="caption" onclick={pauses_for_words(app)}>
            <div class="words">
                <h2><Late app={app.clone()} view={LateView::Prose(headline.clone(), AttrValue::default())}/></h2>
                <p><Late app={app.clone()} view={LateView::Prose(caption.text.into(), headline)}/></p>
            </div>
        </div>
    }
}

/// Pauses when a visitor looks a word up. Otherwise the sentence would be gone when they come back to it.
pub fn pauses_for_words(app: &AppContext) -> Callback<MouseEvent> {
    let app = app.clone();
    Callback::from(move |event: MouseEvent| {
        let store = app.store();
        if (store.is_going() || store.flows) && platform::around(&event, ".term").is_some() {
            app.pause();
        }
    })
}
