//! The backups that are kept, if there are any.

use yew::prelude::*;

use crate::app::context::AppContext;

/// A mark and a time for each backup, and a sentence.
pub fn backups(app: &AppContext) -> Html {
    let Some(strip) = app.with(scene::backup_strip) else {
        return Html::default();
    };
    html! {
        <section aria-labelledby="backups-title">
            <h2 id="backups-title">{ "Backups" }</h2>
            <ul class="backups">
                for row in strip.rows {
                    <li key={row.at_us} class={(!row.worked).then_some("failed")}>{ row.mark }{ " " }{ row.at }</li>
                }
            </ul>
            <p>{ strip.words }</p>
        </section>
    }
}
