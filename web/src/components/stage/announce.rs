//! Tells screen readers what happens; [`controls::texts::announcements`] chooses the words.

use controls::playground;
use controls::texts::announcements::{Announced, Situation, broken_beside};
use text::language::sentences;
use yew::prelude::*;

use crate::app::context::{Turning, use_turns};
use crate::platform;

/// A live region.
#[component]
pub fn Announce(props: &Turning) -> Html {
    let app = &use_turns(&props.app, props.part);
    let told = use_mut_ref(Announced::default);
    let over = app.player().over();
    let words = app.with_lit(|run, index, lit| {
        let moment = Situation {
            store: app.store(),
            run,
            index,
            lit,
            over,
            now_ms: platform::now_ms(),
        };
        let beside = || app.player().with_beside(|run, _| broken_beside(run))?;
        let words = told.borrow_mut().words(&moment, beside);
        match playground::answer(app.player(), lit) {
            Some(answer) => sentences(&[words, answer.headline, answer.text]),
            None => words,
        }
    });
    html! { <div class="unseen" role="status" aria-live="polite">{ words }</div> }
}
