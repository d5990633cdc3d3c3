//! The verdicts on the promises, for paper.

use replication::promise::State;
use scene::PromiseRow;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::components::results::promises::{class_of, name};

/// A row for each promise that this run tests. All other promises share one line.
pub fn on_paper(app: &AppContext) -> Html {
    let rows = app.with(scene::promise_rows);
    let is_short = rows.iter().any(|row| row.state == State::Broken);
    let (tested, others): (Vec<&PromiseRow>, Vec<&PromiseRow>) = rows
        .iter()
        .partition(|row| app.player().cached().tests(row.promise));
    let others: Vec<&str> = others.iter().map(|row| row.title).collect();
    let view = |row: &PromiseRow| {
        let note = row.note.replacen(" so far", "", usize::from(is_short));
        html! { <li key={row.promise.name()} class={class_of(row)}>{ name(row) }<span class="state">{ note }</span></li> }
    };
    html! {
        <div class="on-paper">
            <h2>{ "Promises" }</h2>
            <ul class={classes!("promises", is_short.then_some("short"))}>{ for tested.into_iter().map(view) }</ul>
            if !others.is_empty() {
                <p class="untested">{ format!("not tested {}: {}", if app.player().is_known() { "here" } else { "so far" }, others.join(", ")) }</p>
            }
        </div>
    }
}
