//! The broken promise: who was told what, when, why the answer was old, and what would have helped.

use controls::playback::violations::{moment_of, others_at, violations_until};
use replication::promise::{DETAILS_MAX, PromiseId};
use replication::run::Run;
use scene::quantity::moment;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::components::dialogs::terms::Prose;

/// How many violations the list shows.
const LISTED_MAX: usize = 50;

/// The newest broken promise at the cursor, or the highlighted one, and a list of the others.
pub fn violation_card(app: &AppContext) -> Html {
    let Some(told) = app.told() else {
        return Html::default();
    };
    let (violation, at) =
        app.with(|run, _| (run.all_violations()[told].clone(), moment_of(run, told)));
    let (also, so_far) =
        app.with(|run, _| (others_at(run, told), violations_until(run, run.now())));
    let all = PromiseId::all().map(|promise| app.with(|run, _| run.verdict_of(promise).violations));
    let all: u32 = all.sum();
    let show = |number: usize| app.does(move |app| app.show_violation(number));
    let lit = app.focus() == Some(told);
    let listed = so_far.min(LISTED_MAX);
    html! {
        <section class="violation-card" aria-labelledby="violation-title">
            <h3 id="violation-title">{ &violation.title }</h3>
                <p>{ app.with(|run, index| scene::plain_words(run, index, &violation)) }</p>
                <details><summary>{ "Exactly what happened" }</summary><p>{ &violation.sentence }</p></details>
            <p class="time"><Prose text={violation.promise.title()}/>{ " · " }<span class="at">{ format!("at {}", moment(at.0)) }</span></p>
            if !also.is_empty() {
                <p class="also">
                    { "also: " }
                    for (place, (number, promise)) in also.iter().enumerate() {
                        if place > 0 { { ", " } }
                        <button type="button" class="link" onclick={show(*number)}>{ promise.title() }</button>
                    }
                </p>
            }
            <div class="row">
                if !lit { <button type="button" onclick={show(told)}>{ "Show me" }</button> }
            </div>
            if so_far < all as usize {
                <p>{ format!("If a promise has broken {DETAILS_MAX} times, only one case in each second gets a mark. All are counted.") }</p>
            }
            if so_far > 1 {
                <details class="all-so-far">
                    <summary>{ format!("All {all} so far") }</summary>
                    if listed < all as usize { <p>{ format!("The last {listed} that have a mark:") }</p> }
                    <ol>{ for app.with(|run, _| list(run, so_far, listed, told, &show)) }</ol>
                </details>
            }
        </section>
    }
}

/// The last violations, newest first.
fn list(
    run: &dyn Run,
    so_far: usize,
    listed: usize,
    told: usize,
    show: &impl Fn(usize) -> Callback<MouseEvent>,
) -> Vec<Html> {
    let row = |number: usize| {
        let violation = &run.all_violations()[number];
        html! {
            <li key={number}>
                <button type="button" aria-current={(told == number).then_some("true")} onclick={show(number)}>
                    <span class="time">{ moment(moment_of(run, number).0) }</span>
                    // The promise is named too, because one missing write may break several promises.
                    <span>{ format!("{} · {}", violation.title, violation.promise.title()) }</span>
                </button>
            </li>
        }
    };
    (so_far - listed..so_far).rev().map(row).collect()
}
