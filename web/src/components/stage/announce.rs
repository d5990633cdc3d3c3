//! Tells screen readers what happens; [`controls::texts::announcements`] chooses the words.

use controls::texts::announcements::{Announced, Situation, broken_beside};
use yew::prelude::*;

use crate::app::context::{Turning, use_turns};
use crate::platform;

/// A live region.
#[component]
pub fn Announce(props: &Turning) -> Html {
    let desk = &use_turns(&props.desk, props.part);
    let told = use_mut_ref(Announced::default);
    let over = desk.player().over();
    let words = desk.with_lit(|run, index, lit| {
        let moment = Situation {
            store: desk.store(),
            run,
            index,
            lit,
            over,
            now_ms: platform::now_ms(),
        };
        let beside = || desk.player().with_beside(|run, _| broken_beside(run))?;
        told.borrow_mut().words(&moment, beside)
    });
    html! { <div class="unseen" role="status" aria-live="polite">{ words }</div> }
}
