//! One violation: its promise, its diagram, its steps and its root cause.

use app_logic::store::Generation;
use narration::RootCauseWords;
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
use crate::components::results::why::folded;
use crate::paint::{render_shapes, svg_number};
use crate::platform;

/// While time runs, a violation is told for at least this long, in milliseconds, unless time stops at another one.
const READ_MS: f64 = 10_000.0;

/// The violation that the tab tells.
pub(super) struct ToldCase {
    generation: Generation,
    /// Its number in its run.
    number: usize,
    /// How much of the run was known. A late message may be in the rest.
    known: SimulationProgress,
    since_ms: f64,
    violation: Violation,
    walkthrough: Walkthrough,
    cause: RootCauseWords,
    /// They serve all violations of the run.
    reruns: Reruns,
}

impl ToldCase {
    /// The violation to tell now, after `last`.
    pub fn after(last: Option<ToldCase>, app: &AppContext) -> Option<ToldCase> {
        let (store, told) = (app.store(), app.current_violation());
        let known = app.run().cached().progress();
        let stays = |last: &ToldCase| {
            let is_read = store.can_pause()
                && app.highlighted_violation().is_none()
                && platform::now_ms() < last.since_ms + READ_MS;
            last.generation == store.generation
                && if told == Some(last.number) {
                    last.known == known
                        || store.playback.is_playing()
                            && last.known.is_complete == known.is_complete
                } else {
                    is_read && told > Some(last.number)
                }
        };
        if last.as_ref().is_some_and(stays) {
            return last;
        }
        let number = told?;
        let same_run =
            last.filter(|last| (last.generation, last.known) == (store.generation, known));
        let mut reruns = same_run.map(|last| last.reruns).unwrap_or_default();
        Some(app.with(|run, index| {
            let violation = run.violations()[number].clone();
            // Reruns would slow down a slider, and a run that is still being simulated.
            let cause = run.ended().map(|_| reruns.root_cause(run, &violation));
            let cause = cause.unwrap_or_default();
            ToldCase {
                generation: store.generation,
                number,
                known,
                since_ms: platform::now_ms(),
                walkthrough: scene::walkthrough(run, index, &violation, &cause),
                cause: narration::root_cause_words(run, index, &violation, &cause),
                violation,
                reruns,
            }
        }))
    }
}

/// The promise, the diagram and the steps.
pub(super) fn violation(app: &AppContext, case: &ToldCase) -> Html {
    let promise = case.violation.promise;
    let Walkthrough { steps, sketch } = &case.walkthrough;
    let (width, height) = (svg_number(sketch.width), svg_number(sketch.height));
    html! {
        <section class="violation" aria-labelledby="violation-title">
            <h2 id="violation-title"><Prose text={tr(promise.title())}/></h2>
            <p>{ tr(promise.meaning()) }</p>
            // The steps say the same.
            <svg class="scene sketch" viewBox={format!("0 0 {width} {height}")} {width} {height} aria-hidden="true">
                { render_shapes(&sketch.shapes()) }
                <g class="lane-words">{ render_shapes(&sketch.words(u64::MAX)) }</g>
            </svg>
            <ol>
                for step in steps { <li class={step.is_harm.then_some("harm")}>{ &step.words }</li> }
            </ol>
            <div class="cases">
                { cases(app, case.number) }
            </div>
        </section>
    }
}

/// The ways to this violation, and to the ones before and after it that break the same promise.
fn cases(app: &AppContext, number: usize) -> Html {
    let (
        at,
        Adjacent {
            previous: earlier,
            next: later,
        },
    ) = app.with(|run, _| {
        (
            violation_time(run, number),
            adjacent_violations(run, number),
        )
    });
    let way = |to: Option<usize>, class: &'static str, name: &'static str, sign: &'static str| {
        let Some(to) = to else {
            return Html::default();
        };
        let onclick = app.run_callback(move |app, _| {
            // At the first or the last case, this button disappears.
            let Adjacent { previous, next } = app.with(|run, _| adjacent_violations(run, to));
            if (if to < number { previous } else { next }).is_none() {
                platform::focus_on(".cases .at");
            }
            app.show_violation(to);
        });
        html! { <button type="button" class={classes!("quiet", "icon", class)} aria-label={name} title={name} {onclick}>{ sign }</button> }
    };
    html! {
        <>
            { way(earlier, "earlier", tr!("Earlier case"), "‹") }
            <button type="button" class="link at" title={tr!("Go to that moment")} onclick={app.run_callback(move |app, _| app.show_violation(number))}>{ tr!(context: "a moment", "at {time}", time = timestamp(at.0)) }</button>
            { way(later, "later", tr!("Later case"), "›") }
        </>
    }
}

/// The faults that caused it, if there is anything to say.
pub(super) fn cause(case: &ToldCase) -> Html {
    html! {
        if !case.cause.summary.is_empty() {
            <details class="line" open=true>
                <summary>{ tr!("The cause") }</summary>
                { paragraphs(&case.cause) }
            </details>
        }
    }
}

/// A root cause, with a paragraph for each fault.
pub(super) fn paragraphs(RootCauseWords { summary, culprits }: &RootCauseWords) -> Html {
    html! { for words in [summary].into_iter().chain(culprits) { <p>{ words }</p> } }
}

/// The violation with all times and numbers.
pub(super) fn exactly(app: &AppContext, case: &ToldCase) -> Html {
    let violation = &case.violation;
    let count = app.with(|run, _| run.verdict(violation.promise).violations);
    let content = html! {
        <>
            <p>{ app.with(|run, index| narration::plain_words(run, index, violation)) }</p>
            <p>{ &violation.sentence }</p>
            if count > DETAILS_MAX {
                <p>{ tr!("If a promise has broken {DETAILS_MAX} times, only one case in each second gets a mark. All are counted.") }</p>
            }
        </>
    };
    folded(tr!("Exactly what happened"), content)
}
