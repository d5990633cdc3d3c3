//! An exercise: the goal, a button that checks the settings, and the result.

use std::sync::Arc;

use controls::knobs::Board;
use controls::links::host::HostEvent;
use controls::next_run::Edit;
use controls::searches::exercise::{LOCKED, breaks_a_lock, said, task};
use controls::searches::fixes::{Job, WorkProgress};
use controls::writing::story_of;
use replication::fixes::Attempt;
use replication::primitives::time::SimTime;
use text::language::in_english;
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, Turning, use_turns};
use crate::components::host::say;
use crate::platform;
use crate::workers::fixes::{FixWorker, use_runner};
use controls::store::Intent;

/// The exercise, if the scenario is one.
#[component]
pub fn Exercise(props: &Turning) -> Html {
    let app = &use_turns(&props.app, props.part);
    let attempt = use_attempt();
    let scenario = &app.store().scenario;
    // The page around a figure would take a result of other settings for one of these.
    let is_astray = attempt
        .look(|job| job.task().is_some() && job.work().scenario().document != scenario.document);
    use_effect_with(is_astray == Some(true), {
        let attempt = attempt.clone();
        move |is_astray| {
            if *is_astray {
                attempt.forget();
            }
        }
    });
    let exercise = use_memo(app.store().written.clone(), |_| story_of(&app.store()));
    let Some(goal) = &scenario.goal else {
        return Html::default();
    };
    let board = app.with(|run, _| Board::of(scenario, run));
    // Another seed or moment does not count as another attempt. Other settings do.
    let found = attempt.look(|job| {
        let is_it = job.work().scenario().document == scenario.document;
        let (runs, said) = (job.work().runs(), said(job.work(), &board));
        is_it.then(|| (job.progress(), runs, said, job.work().example()))
    });
    let start = {
        let (attempt, scenario, exercise) =
            (attempt.clone(), Arc::clone(scenario), exercise.clone());
        app.callback(move |app| {
            app.pause();
            let work = Attempt::at(&exercise, &scenario, None);
            attempt.start(Job::new(&scenario, 0, work));
        })
    };
    let stop = {
        let attempt = attempt.clone();
        Callback::from(move |_: MouseEvent| attempt.forget())
    };
    let is_going = matches!(found, Some(Some((WorkProgress::Going, ..))));
    let is_void = breaks_a_lock(&exercise, scenario);
    html! {
        <section class="exercise" aria-label={tr!("Exercise")}>
            <p>{ task(goal, &board) }</p>
            <div class="row">
                // Both actions use the same button, so that it keeps the focus.
                <button type="button" onclick={if is_going { stop } else { start }}>{ if is_going { tr!(context: "button", "Cancel") } else { tr!("Check my settings") } }</button>
                if let Some(Some((_, (made, of), ..))) = found.as_ref().filter(|_| is_going) {
                    <progress max={of.to_string()} value={made.to_string()} aria-label={tr!("Runs tried")}></progress>
                }
                <p role="status">
                    if is_void { { tr(LOCKED) } } else if let Some(Some((_, _, said, _))) = &found { { said } }
                </p>
                if is_void {
                    <button type="button" class="link" onclick={app.callback(start_again)}>{ tr!("Start again") }</button>
                }
                if let Some(Some((_, _, _, Some(seed)))) = found {
                    <button type="button" class="link" onclick={app.callback(move |app| show(app, seed))}>{ tr!("Show me such a run") }</button>
                }
            </div>
        </section>
    }
}

/// Opens the exercise as its author wrote it. A locked knob can't be turned back.
fn start_again(app: &AppContext) {
    let action = Intent::Load(story_of(&app.store()), app.store().written.clone());
    let at = SimTime::ZERO;
    app.enter(Edit { action, at });
    // The button that had the focus is gone.
    platform::focus_on(".exercise button");
}

/// Goes to the first broken promise under a seed.
fn show(app: &AppContext, seed: u64) {
    app.reseed(&seed.to_string());
    app.next_violation();
}

/// Makes runs under many seeds. At the end, the page around a figure gets the result.
#[hook]
pub fn use_attempt() -> FixWorker<Attempt> {
    let attempt = use_runner::<Attempt>();
    let is_done = attempt.look(|job| job.progress() == WorkProgress::Done);
    let (is_done, told) = (is_done == Some(true), attempt.clone());
    use_effect_with(is_done, move |is_done| {
        if *is_done {
            told.look(|job| say(&in_english(|| HostEvent::result(job.work()))));
        }
    });
    attempt
}
