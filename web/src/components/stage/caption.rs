//! The sentence above the stage, which says what it shows.

use controls::playground;
use scene::Caption;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::late::{Late, LateView};
use crate::platform;

/// A headline, and one or two more sentences. The narrator comes with the second part of the program.
pub fn caption(app: &AppContext) -> Html {
    html! { <Late app={app.clone()} view={LateView::Narration}/> }
}

/// The caption before the narrator is loaded. Nothing can go wrong until then.
pub fn untold(app: &AppContext) -> Html {
    match app.store().is_playground() {
        true => view(app, app.with(|run, _| playground::calm(run)), false),
        false => Html::default(),
    }
}

/// The caption of a story or of the playground.
pub fn narration(app: &AppContext) -> Html {
    let store = app.store();
    if !store.is_playground() {
        let is_earlier = app.with_lit(scene::is_told_earlier);
        return view(app, app.with_lit(scene::caption), is_earlier);
    }
    let mut caption = app.with_lit(|_, _, lit| playground::caption(app.player(), lit));
    // The playground has no row for notices. If a lamp has set up this round, what it has changed comes first.
    match store.notice.clone() {
        Some(notice) if store.branches.count() == 1 => {
            caption.text = std::mem::replace(&mut caption.headline, notice);
        }
        Some(notice) => caption.text = notice,
        None => {}
    }
    view(app, caption, false)
}

/// A sentence that `is_earlier` than the stage says so.
fn view(app: &AppContext, caption: Caption, is_earlier: bool) -> Html {
    let headline = AttrValue::from(caption.headline);
    html! {
        <div class="caption" onclick={pauses_for_words(app)}>
            <div class="words">
                if is_earlier { <span class="earlier">{ "Earlier" }</span> }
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
