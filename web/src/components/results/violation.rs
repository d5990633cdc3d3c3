//! The Why tab's explanation of one violation: the broken promise, a small diagram, the steps that led to it, and its root cause.
//!
//! A *promise* is a consistency guarantee. The root cause is found by *reruns*: simulations without some of the faults.
//! A `Generation` identifies the open run.

use app_logic::store::Generation;
use narration::RootCauseText;
use narration::quantity::timestamp;
use playback::cached_run::SimulationProgress;
use playback::violations::{Adjacent, adjacent_violations, violation_time};
use replication::promise::{DETAILS_MAX, Violation};
use replication::root_cause::Reruns;
use scene::Walkthrough;
use text::tr;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::components::dialogs::terms::Prose;
use crate::components::results::why::collapsible;
use crate::paint::{render_shapes, svg_number};
use crate::platform;

/// During playback, an explanation stays for at least this long, unless playback stops at another violation.
const READING_TIME_MS: f64 = 10_000.0;

/// The violation that the tab explains, with everything that was derived for it.
pub(super) struct Explanation {
    generation: Generation,
    violation_index: usize,
    /// How far the run was simulated. The explanation can change if a late message arrives in the rest of the run.
    progress: SimulationProgress,
    shown_since_ms: f64,
    violation: Violation,
    walkthrough: Walkthrough,
    cause: RootCauseText,
    /// The reruns of the root-cause analysis, which are reused for all violations of the run.
    reruns: Reruns,
}

impl Explanation {
    /// Returns the explanation to show now: `last` if it should stay, or else a new one for the current violation.
    pub fn update(last: Option<Explanation>, app: &AppContext) -> Option<Explanation> {
        let (store, current) = (app.store(), app.current_violation());
        let progress = app.run().cached().progress();
        let should_keep = |last: &Explanation| {
            if last.generation != store.generation {
                return false;
            }
            if current == Some(last.violation_index) {
                // Playback simulates further all the time, so while it plays, only the run's completion renews the explanation.
                if store.playback.is_playing() {
                    return last.progress.is_complete == progress.is_complete;
                }
                return last.progress == progress;
            }
            let is_being_read = store.can_pause()
                && app.highlighted_violation().is_none()
                && platform::now_ms() < last.shown_since_ms + READING_TIME_MS;
            is_being_read && current > Some(last.violation_index)
        };
        if last.as_ref().is_some_and(should_keep) {
            return last;
        }
        let violation_index = current?;
        let same_run =
            last.filter(|last| (last.generation, last.progress) == (store.generation, progress));
        let mut reruns = same_run.map(|last| last.reruns).unwrap_or_default();
        Some(app.with_run(|run, index| {
            let violation = run.violations()[violation_index].clone();
            // Only a run that is simulated to its end is analysed. Reruns would slow down a moving slider, and the simulation.
            let cause = run.ended().map(|_| reruns.root_cause(run, &violation));
            let cause = cause.unwrap_or_default();
            Explanation {
                generation: store.generation,
                violation_index,
                progress,
                shown_since_ms: platform::now_ms(),
                walkthrough: scene::walkthrough(run, index, &violation, &cause),
                cause: narration::explain_root_cause(run, index, &violation, &cause),
                violation,
                reruns,
            }
        }))
    }
}

/// The promise, the diagram and the steps.
pub(super) fn overview(app: &AppContext, explanation: &Explanation) -> Html {
    let promise = explanation.violation.promise;
    let Walkthrough { steps, sketch } = &explanation.walkthrough;
    let (width, height) = (svg_number(sketch.width), svg_number(sketch.height));
    html! {
        <section class="violation" aria-labelledby="violation-title">
            <h2 id="violation-title"><Prose text={tr(promise.title())}/></h2>
            <p>{ tr(promise.meaning()) }</p>
            // Hidden from screen readers, because the steps say the same.
            <svg class="scene sketch" viewBox={format!("0 0 {width} {height}")} {width} {height} aria-hidden="true">
                { render_shapes(&sketch.shapes()) }
                // The labels as they are at the end of the run.
                <g class="lane-words">{ render_shapes(&sketch.labels_at(u64::MAX)) }</g>
            </svg>
            <ol>
                for step in steps { <li class={step.is_violation.then_some("harm")}>{ &step.text }</li> }
            </ol>
            <div class="cases">
                { navigation(app, explanation.violation_index) }
            </div>
        </section>
    }
}

/// Buttons that seek to this violation, and to the previous and the next one of the same promise.
fn navigation(app: &AppContext, violation_index: usize) -> Html {
    let at = app.with_run(|run, _| violation_time(run, violation_index));
    let adjacent = app.with_run(|run, _| adjacent_violations(run, violation_index));
    let step_button = |to: Option<usize>,
                       class: &'static str,
                       name: &'static str,
                       icon: &'static str| {
        let Some(to) = to else {
            return Html::default();
        };
        let onclick = app.run_callback(move |app, _| {
            // At the first or the last violation, this button disappears, so the focus moves to the middle one.
            let Adjacent { previous, next } = app.with_run(|run, _| adjacent_violations(run, to));
            let further = if to < violation_index { previous } else { next };
            if further.is_none() {
                platform::focus_on(".cases .at");
            }
            app.show_violation(to);
        });
        html! { <button type="button" class={classes!("quiet", "icon", class)} aria-label={name} title={name} {onclick}>{ icon }</button> }
    };
    html! {
        <>
            { step_button(adjacent.previous, "earlier", tr!("Earlier case"), "‹") }
            <button type="button" class="link at" title={tr!("Go to that moment")} onclick={app.run_callback(move |app, _| app.show_violation(violation_index))}>{ tr!(context: "a moment", "at {time}", time = timestamp(at.0)) }</button>
            { step_button(adjacent.next, "later", tr!("Later case"), "›") }
        </>
    }
}

/// The faults that caused the violation, if there is anything to say.
pub(super) fn cause_section(explanation: &Explanation) -> Html {
    html! {
        if !explanation.cause.summary.is_empty() {
            <details class="line" open=true>
                <summary>{ tr!("The cause") }</summary>
                { paragraphs(&explanation.cause) }
            </details>
        }
    }
}

/// A root cause, with a paragraph for each fault.
pub(super) fn paragraphs(RootCauseText { summary, culprits }: &RootCauseText) -> Html {
    html! { for text in [summary].into_iter().chain(culprits) { <p>{ text }</p> } }
}

/// The violation with all times and numbers.
pub(super) fn details_section(app: &AppContext, explanation: &Explanation) -> Html {
    let violation = &explanation.violation;
    let count = app.with_run(|run, _| run.verdict(violation.promise).violations);
    let content = html! {
        <>
            <p>{ app.with_run(|run, index| narration::explain_violation(run, index, violation)) }</p>
            <p>{ &violation.sentence }</p>
            if count > DETAILS_MAX {
                <p>{ tr!("If a promise has broken {DETAILS_MAX} times, only one case in each second gets a mark. All are counted.") }</p>
            }
        </>
    };
    collapsible(tr!("Exactly what happened"), content)
}
