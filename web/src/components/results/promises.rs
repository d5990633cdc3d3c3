//! The Why tab's list of all promises (consistency guarantees): the broken ones, and the others in collapsible groups.
//!
//! A kept promise is *at risk* if one more crash could break it, and *unsure* if the real system can break it in a way that the
//! model leaves out.

use narration::PromiseRow;
use playback::verdicts::Verdicts;
use replication::promise::State;
use text::{tr, trn};
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::components::dialogs::terms::Prose;

/// A row for each broken promise, which leads to its violation, and a line for each group of the others.
pub(super) fn promises(
    app: &AppContext,
    verdicts: &Verdicts,
    caveat: Html,
    is_expanded: bool,
) -> Html {
    let (kept, untested) = (&verdicts.kept, &verdicts.untested);
    let at_risk = kept.iter().filter(|row| row.state == State::AtRisk).count();
    let kept_summary = html! {
        <>
            <span class="sign" aria-hidden="true">{ "✓" }</span>
            <span>{ trn!(context: "promises", kept.len(), "{count} kept", "{count} kept", count = kept.len()) }</span>
            if at_risk > 0 { <span class="state">{ trn!(context: "promises", at_risk, "{count} at risk", "{count} at risk", count = at_risk) }</span> }
        </>
    };
    let untested_summary = html! {
        <><span class="sign" aria-hidden="true">{ "–" }</span><span>{ trn!(context: "promises", untested.len(), "{count} not tested", "{count} not tested", count = untested.len()) }</span></>
    };
    let group = |class: &'static str, name: Html, rows: &[PromiseRow]| {
        html! {
            if !rows.is_empty() {
                <details class={classes!("line", class)} open={is_expanded}>
                    <summary>{ name }</summary>
                    { for rows.iter().map(unbroken_row) }
                </details>
            }
        }
    };
    html! {
        <section class="promises" aria-labelledby="promises-title">
            <h3 id="promises-title">{ tr!("All promises, in this run only") }</h3>
            { caveat }
            <div>{ for verdicts.violated.iter().map(|row| broken_row(app, row)) }</div>
            <div class="all-unsure">{ for verdicts.unsure.iter().map(unbroken_row) }</div>
            { group("all-kept", kept_summary, kept) }
            { group("all-untested", untested_summary, untested) }
        </section>
    }
}

fn broken_row(app: &AppContext, row: &PromiseRow) -> Html {
    let promise = row.promise;
    let onclick = app.callback(move |app| app.show_promise(promise));
    html! {
        <button key={promise.name()} type="button" class={class_of(row)} title={format!("{}\n{}", tr(promise.meaning()), row.note)} {onclick}>
            { title_with_icon(row) }
            <span class="state">{ row.violations }</span>
        </button>
    }
}

fn unbroken_row(row: &PromiseRow) -> Html {
    html! {
        <details key={row.promise.name()} class={class_of(row)}>
            <summary>{ title_with_icon(row) }</summary>
            <p><Prose text={tr(row.promise.meaning())}/></p>
            <p class="state">{ &row.note }</p>
        </details>
    }
}

/// The icon and the title of a promise.
pub(super) fn title_with_icon(row: &PromiseRow) -> Html {
    html! { <><span class="sign" aria-hidden="true">{ row.mark }</span><span class="title">{ row.title }</span></> }
}

/// The classes of a promise's row.
pub(super) fn class_of(row: &PromiseRow) -> &'static str {
    match row.state {
        State::Unknown => "promise unknown",
        State::Kept if row.is_unsure => "promise risk",
        State::Kept => "promise kept",
        State::AtRisk => "promise risk",
        State::Broken => "promise broken",
    }
}
