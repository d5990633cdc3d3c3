//! The writes that a failover discarded, if there are any.

use yew::prelude::*;

use crate::app::context::AppContext;

/// A line for each write, with what its client had been told.
pub fn discarded(app: &AppContext) -> Html {
    let writes = app.with(scene::discarded_writes);
    if writes.is_empty() {
        return Html::default();
    }
    html! {
        <section aria-labelledby="discarded-title">
            <h2 id="discarded-title">{ "Thrown away" }</h2>
            <ul class="discarded">
                for write in writes {
                    <li key={write.number} class={write.told.then_some("told")}>{ write.words }</li>
                }
            </ul>
        </section>
    }
}
