//! The results on the page "Compare": where two runs diverge, and a table of how each ended.

use std::rc::Rc;

use narration::compare::length_warning;
use narration::{OutcomeRow, RunSummary, outcome_rows};
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, RenderGroup, use_ticks};
use crate::components::widgets::derived::use_deferred;
use crate::platform;

/// The results of both runs; empty until both are known to their ends.
#[derive(Clone, Default)]
pub struct Summaries(Option<(Rc<RunSummary>, Rc<RunSummary>)>);

/// Equal if they are the same objects.
impl PartialEq for Summaries {
    fn eq(&self, other: &Self) -> bool {
        match (&self.0, &other.0) {
            (None, None) => true,
            (Some((left, right)), Some((other_left, other_right))) => {
                Rc::ptr_eq(left, other_left) && Rc::ptr_eq(right, other_right)
            }
            _ => false,
        }
    }
}

/// Simulates both runs to their ends, in short tasks that leave the page time to render.
#[hook]
pub fn use_outcomes(app: &AppContext, other: &AppContext) -> Summaries {
    let outcome = |app: &AppContext| app.run().cached_mut().summary();
    let summaries = outcome(app).zip(outcome(other));
    // Each task changes `progress`, which schedules the next one. `simulate_ahead` advances the second run too.
    let progress = summaries.is_none().then(|| {
        let each = [app, other].map(|app| app.run().cached().progress());
        (app.run().has_second_run(), each)
    });
    use_deferred(app, progress, 0, |run, _| {
        run.simulate_ahead(&platform::now_ms)
    });
    Summaries(summaries)
}

#[derive(Clone, Properties)]
pub struct Props {
    /// The context with the left run.
    pub app: AppContext,
    pub outcomes: Summaries,
    /// The names of the two runs.
    pub left: AttrValue,
    pub right: AttrValue,
}

impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        self.app.renders_same(&other.app, RenderGroup::Text)
            && (&self.outcomes, &self.left, &self.right)
                == (&other.outcomes, &other.left, &other.right)
    }
}

/// A sentence about where the runs diverge, and a table of how they ended.
#[component]
pub fn Results(props: &Props) -> Html {
    let app = &use_ticks(&props.app, RenderGroup::Text);
    let comparison = app.run().divergence();
    let jump_button = app.run().divergence_time().map(|at| {
        let onclick: Callback<MouseEvent> = app.run_callback(move |app, _| app.pause_at(at));
        html! { <button type="button" class="link" {onclick}>{ tr!("Go there") }</button> }
    });
    html! {
        <section class="outcome" aria-labelledby="outcome-title">
            <h3 id="outcome-title">{ tr!("The first difference, and how each run ended") }</h3>
            if let Some(comparison) = &comparison {
                <p class="parting-words" role="status">{ comparison.describe() }{ " " }{ for jump_button }</p>
            }
            if let Some((left, right)) = &props.outcomes.0 {
                if let Some(warning) = length_warning(left, right) {
                    <p class="unequal-lengths"><strong>{ warning }</strong></p>
                }
                { tables(props, &outcome_rows(left, right), &left.fingerprint, &right.fingerprint) }
            } else {
                <p>{ tr!("Running both to their ends…") }</p>
            }
        </section>
    }
}

/// The rows that differ, and folded away the equal ones. `left` and `right` are the runs' fingerprints.
fn tables(props: &Props, rows: &[OutcomeRow], left: &str, right: &str) -> Html {
    let (different, same): (Vec<&OutcomeRow>, Vec<&OutcomeRow>) =
        rows.iter().partition(|row| row.differs());
    let names = (&props.left, &props.right);
    html! {
        <>
            if different.is_empty() {
                <p>{ tr!("All results are the same.") }</p>
            } else {
                { table("different", names, &different) }
            }
            <details>
                <summary>{ tr!("What is the same in both, and the fingerprints") }</summary>
                { table("same", names, &same) }
                <dl class="fingerprints">
                    <dt>{ tr!(context: "the first of two runs", "First") }</dt><dd data-fingerprint="left">{ left }</dd>
                    <dt>{ tr!(context: "the second of two runs", "Second") }</dt><dd data-fingerprint="right">{ right }</dd>
                </dl>
                <p>{ tr!("A hash over every record of a run: the same wherever the same scenario runs under the same seed.") }</p>
            </details>
        </>
    }
}

fn table(
    class: &'static str,
    (left, right): (&AttrValue, &AttrValue),
    rows: &[&OutcomeRow],
) -> Html {
    let cell = |text: &str, bad: bool| html! { <td class={bad.then_some("bad")}>{ text }</td> };
    html! {
        <table {class}>
            <thead><tr><td></td><th scope="col">{ left.clone() }</th><th scope="col">{ right.clone() }</th></tr></thead>
            <tbody>
                for row in rows {
                    <tr>
                        <th scope="row">{ &row.name }</th>{ cell(&row.left, row.is_bad.0) }{ cell(&row.right, row.is_bad.1) }
                    </tr>
                }
            </tbody>
        </table>
    }
}
