//! The verdicts on the promises, for paper.

use narration::PromiseRow;
use replication::promise::State;
use text::language::joined;
use text::{tr, trn};
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::components::results::promises::{class_of, name};

/// A row for each promise that this run tests. All other promises share one line.
pub fn on_paper(app: &AppContext) -> Html {
    let rows = app.with(|run, index| narration::promise_rows(run, index));
    let is_short = rows.iter().any(|row| row.state == State::Broken);
    let (tested, others): (Vec<&PromiseRow>, Vec<&PromiseRow>) = rows
        .iter()
        .partition(|row| app.run().cached().tests_promise(row.promise));
    let others: Vec<&str> = others.iter().map(|row| row.title).collect();
    let view = |row: &PromiseRow| {
        let note = if is_short && row.state == State::Kept && !row.is_unsure {
            let checked = app.with(|run, _| run.verdict(row.promise).checked);
            trn!(
                checked,
                "{kept} · {checked} checked",
                "{kept} · {checked} checked",
                kept = tr!(context: "a promise", "kept")
            )
        } else {
            row.note.clone()
        };
        html! { <li key={row.promise.name()} class={class_of(row)}>{ name(row) }<span class="state">{ note }</span></li> }
    };
    html! {
        <div class="on-paper">
            <h2>{ tr!("Promises") }</h2>
            <ul class={classes!("promises", is_short.then_some("short"))}>{ for tested.into_iter().map(view) }</ul>
            if !others.is_empty() {
                <p class="untested">{ untested(&others, app.run().is_fully_simulated()) }</p>
            }
        </div>
    }
}

fn untested(titles: &[&str], is_known: bool) -> String {
    let promises = joined(titles, &|most, next| tr!(context: "list", "{most}, {next}"));
    let when = if is_known {
        tr!(context: "in this run", "here")
    } else {
        tr!("so far")
    };
    tr!("not tested {when}: {promises}")
}
