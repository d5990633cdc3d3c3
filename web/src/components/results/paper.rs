//! The verdicts on the promises (consistency guarantees), in a list that is visible only in print.

use narration::PromiseRow;
use replication::promise::State;
use text::language::joined;
use text::{tr, trn};
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::components::results::promises::{class_of, title_with_icon};

/// A row for each promise that this run tests. All other promises share one line.
pub fn printed_verdicts(app: &AppContext) -> Html {
    let rows = app.with_run(|run, index| narration::promise_rows(run, index));
    // If any promise is broken, the kept ones get a shorter note.
    let is_short = rows.iter().any(|row| row.state == State::Broken);
    let (tested, others): (Vec<&PromiseRow>, Vec<&PromiseRow>) = rows
        .iter()
        .partition(|row| app.run().cached().tests_promise(row.promise));
    let others: Vec<&str> = others.iter().map(|row| row.title).collect();
    let list_item = |row: &PromiseRow| {
        let note = if is_short && row.state == State::Kept && !row.is_unsure {
            let checked = app.with_run(|run, _| run.verdict(row.promise).checked);
            trn!(
                checked,
                "{kept} · {checked} checked",
                "{kept} · {checked} checked",
                kept = tr!(context: "a promise", "kept")
            )
        } else {
            row.note.clone()
        };
        html! { <li key={row.promise.name()} class={class_of(row)}>{ title_with_icon(row) }<span class="state">{ note }</span></li> }
    };
    html! {
        <div class="on-paper">
            <h2>{ tr!("Promises") }</h2>
            <ul class={classes!("promises", is_short.then_some("short"))}>{ for tested.into_iter().map(list_item) }</ul>
            if !others.is_empty() {
                <p class="untested">{ untested_line(&others, app.run().is_fully_simulated()) }</p>
            }
        </div>
    }
}

fn untested_line(titles: &[&str], is_fully_simulated: bool) -> String {
    let promises = joined(titles, &|most, next| tr!(context: "list", "{most}, {next}"));
    let when = if is_fully_simulated {
        tr!(context: "in this run", "here")
    } else {
        tr!("so far")
    };
    tr!("not tested {when}: {promises}")
}
