//! The sentence above the stage, which says what it shows.

use controls::playground;
use scene::{Caption, ToldMoment};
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
        true => view(app, app.with(|run, _| playground::calm(run)), None),
        false => Html::default(),
    }
}

/// The caption of a story or of the playground.
pub fn narration(app: &AppContext) -> Html {
    let store = app.store();
    if !store.is_playground() {
        let about = app.with_lit(scene::told_moment);
        return view(app, app.with_lit(scene::caption), about);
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
    view(app, caption, None)
}

/// A sentence that is `about` another moment than the stage says so.
fn view(app: &AppContext, caption: Caption, about: Option<ToldMoment>) -> Html {
    let headline = AttrValue::from(caption.headline);
    html! {
        <div class="caption" onclick={pauses_for_words(app)}>
            <div class="words">
                if about == Some(ToldMoment::Earlier) { <span class="when earlier">{ "Earlier" }</span> }
                if about == Some(ToldMoment::WholeStory) { <span class="when">{ "The story" }</span> }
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
