//! The results on the page "Compare": where two runs diverge, and a table of how each ended.

use std::rc::Rc;

use narration::compare::length_warning;
use narration::{OutcomeRow, RunSummary, outcome_rows};
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, RenderGroup, use_ticks};
use crate::components::widgets::derived::use_deferred;
use crate::platform;

/// The summaries of how the left and the right run end. `None` until both are simulated to their ends.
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
    let summary = |app: &AppContext| app.run().cached_mut().summary();
    let summaries = summary(app).zip(summary(other));
    // `use_deferred` starts a task whenever `progress` has a new value, and each task changes it. So the tasks go on until both
    // summaries exist. `simulate_ahead` advances the second run too.
    let progress = summaries.is_none().then(|| {
        let each = [app, other].map(|app| app.run().cached().progress());
        (app.run().has_second_run(), each)
    });
    let wait_ms = 0;
    use_deferred(app, progress, wait_ms, |run, _| {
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
    let divergence = app.run().divergence();
    let jump_button = app.run().divergence_time().map(|at| {
        let onclick: Callback<MouseEvent> = app.run_callback(move |app, _| app.pause_at(at));
        html! { <button type="button" class="link" {onclick}>{ tr!("Go there") }</button> }
    });
    html! {
        <section class="outcome" aria-labelledby="outcome-title">
            <h3 id="outcome-title">{ tr!("The first difference, and how each run ended") }</h3>
            if let Some(divergence) = &divergence {
                <p class="parting-words" role="status">{ divergence.describe() }{ " " }{ for jump_button }</p>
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

/// A table of the rows that differ, and a collapsed one of the equal rows. A fingerprint is a hash of a whole run.
fn tables(
    props: &Props,
    rows: &[OutcomeRow],
    left_fingerprint: &str,
    right_fingerprint: &str,
) -> Html {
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
                    <dt>{ tr!(context: "the first of two runs", "First") }</dt><dd data-fingerprint="left">{ left_fingerprint }</dd>
                    <dt>{ tr!(context: "the second of two runs", "Second") }</dt><dd data-fingerprint="right">{ right_fingerprint }</dd>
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
                for OutcomeRow { name, left, right, is_bad: (is_left_bad, is_right_bad), .. } in rows {
                    <tr>
                        <th scope="row">{ name }</th>{ cell(left, *is_left_bad) }{ cell(right, *is_right_bad) }
                    </tr>
                }
            </tbody>
        </table>
    }
}
