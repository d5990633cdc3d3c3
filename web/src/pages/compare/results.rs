//! Where two runs diverge, and how each ended.

use std::rc::Rc;

use narration::compare::unequal_lengths;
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
            (Some(one), Some(other)) => {
                Rc::ptr_eq(&one.0, &other.0) && Rc::ptr_eq(&one.1, &other.1)
            }
            _ => false,
        }
    }
}

/// Runs both to their ends, in pieces that leave the page time to draw.
#[hook]
pub fn use_outcomes(app: &AppContext, other: &AppContext) -> Summaries {
    let outcome = |app: &AppContext| app.run().cached_mut().summary();
    let found = outcome(app).zip(outcome(other));
    // Each piece renders this again. It simulates both runs, because the second is beside the first.
    let known = found.is_none().then(|| {
        (
            app.run().has_second_run(),
            [app, other].map(|app| app.run().cached().progress()),
        )
    });
    use_deferred(app, known, 0, |run, _| {
        run.simulate_ahead(&platform::now_ms)
    });
    Summaries(found)
}

#[derive(Clone, Properties)]
pub struct Props {
    /// The context with the left run.
    pub app: AppContext,
    /// The results of both runs.
    pub outcomes: Summaries,
    /// The name of the left run.
    pub left: AttrValue,
    /// The name of the right run.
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
    let course = app.run().comparison();
    let there = app.run().divergence_time().map(|at| {
        let onclick: Callback<MouseEvent> = app.run_callback(move |app, _| app.pause_at(at));
        html! { <button type="button" class="link" {onclick}>{ tr!("Go there") }</button> }
    });
    let rows = props
        .outcomes
        .0
        .as_ref()
        .map(|(left, right)| (outcome_rows(left, right), left.clone(), right.clone()));
    html! {
        <section class="outcome" aria-labelledby="outcome-title">
            <h3 id="outcome-title">{ tr!("The first difference, and how each run ended") }</h3>
            if let Some(course) = &course {
                <p class="parting-words" role="status">{ course.words() }{ " " }{ for there }</p>
            }
            if let Some((rows, left, right)) = rows {
                if let Some(words) = unequal_lengths(&left, &right) {
                    <p class="unequal-lengths"><strong>{ words }</strong></p>
                }
                { tables(props, &rows, &left.fingerprint, &right.fingerprint) }
            } else {
                <p>{ tr!("Running both to their ends…") }</p>
            }
        </section>
    }
}

fn tables(props: &Props, rows: &[OutcomeRow], left: &str, right: &str) -> Html {
    let (other, same): (Vec<&OutcomeRow>, Vec<&OutcomeRow>) =
        rows.iter().partition(|row| row.differs());
    let sides = (&props.left, &props.right);
    html! {
        <>
            if other.is_empty() {
                <p>{ tr!("All results are the same.") }</p>
            } else {
                { table("different", sides, &other) }
            }
            <details>
                <summary>{ tr!("What is the same in both, and the fingerprints") }</summary>
                { table("same", sides, &same) }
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
                        <th scope="row">{ &row.name }</th>{ cell(&row.left, row.bad.0) }{ cell(&row.right, row.bad.1) }
                    </tr>
                }
            </tbody>
        </table>
    }
}
