//! The verdicts on the promises.

use replication::promise::State;
use scene::PromiseRow;
use yew::prelude::*;

use crate::app::context::{AppContext, Turning, use_turns};
use crate::components::dialogs::terms::Prose;

/// A row for each promise that this run tests. A click on a broken one goes to the moment at which it was first broken.
/// All other promises share one line.
#[component]
pub fn Promises(props: &Turning) -> Html {
    let app = &use_turns(&props.app, props.part);
    let asked = use_state_eq(|| None::<bool>);
    let rows = app.with(scene::promise_rows);
    // If a card describes a broken promise, there is only room for the meanings of broken ones.
    let broken = rows.iter().any(|row| row.state == State::Broken);
    let meant = asked.unwrap_or(!broken);
    let onclick = {
        let asked = asked.setter();
        Callback::from(move |_: MouseEvent| asked.set(Some(!meant)))
    };
    let (tested, others): (Vec<&PromiseRow>, Vec<&PromiseRow>) = rows
        .iter()
        .partition(|row| app.player().cached().tests(row.promise));
    let view = |row: &&PromiseRow, meant: bool| html! { <li key={row.promise.name()}>{ view(row, meant, app) }</li> };
    let names: Vec<&str> = others.iter().map(|row| row.title).collect();
    html! {
        <section aria-labelledby="promises-title">
            <div class="promises-head">
                <h2 id="promises-title">{ "Promises" }</h2>
                if !tested.is_empty() {
                    <button type="button" class="link" aria-pressed={if meant { "true" } else { "false" }} {onclick}>{ "what they mean" }</button>
                }
            </div>
            if !tested.is_empty() {
                <ul class={classes!("promises", (!meant).then_some("short"))}>{ for tested.iter().map(|row| view(row, meant || row.state == State::Broken)) }</ul>
            }
            if !others.is_empty() {
                <details class="untested">
                    <summary><span>{ format!("not tested {}: {}", if app.player().is_known() { "here" } else { "so far" }, names.join(", ")) }</span></summary>
                    <ul class="promises">{ for others.iter().map(|row| view(row, true)) }</ul>
                </details>
            }
        </section>
    }
}

fn view(row: &PromiseRow, meant: bool, app: &AppContext) -> Html {
    let class = match row.state {
        State::Unknown => "promise unknown",
        State::Kept => "promise kept",
        State::AtRisk => "promise risk",
        State::Broken => "promise broken",
    };
    // A button can't contain another button.
    let words = |title: Html, ask: Html| {
        html! {
            <>
                <span class="sign" aria-hidden="true">{ row.mark }</span>
                <span class="title">{ title }</span>
                <span class="state">{ if meant { row.note.clone() } else { row.note.replacen(" so far", "", 1) } }</span>
                if meant { <span class="ask">{ ask }</span> }
            </>
        }
    };
    let first = app.with(|run, _| {
        run.all_violations()
            .iter()
            .position(|violation| violation.promise == row.promise)
    });
    match first.filter(|_| row.state == State::Broken) {
        Some(number) => {
            let onclick = app.does(move |app| app.show_violation(number));
            html! { <button type="button" {class} title="Go to where it was first broken" {onclick}>{ words(row.title.into(), row.promise.meaning().into()) }</button> }
        }
        None => {
            let told = |text: &'static str| html! { <Prose {text}/> };
            html! { <div {class}>{ words(told(row.title), told(row.promise.meaning())) }</div> }
        }
    }
}
