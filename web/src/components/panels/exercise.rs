//! The panel of an exercise: a scenario with a goal, which the user must reach by changing settings.
//!
//! “Check my settings” starts an [`Attempt`], which runs the scenario under many seeds in a worker. A check ends by playing a run
//! that shows its result.

use std::sync::Arc;

use app_logic::edit::{CursorTarget, story};
use app_logic::knobs::KnobContext;
use app_logic::links::host::HostEvent;
use app_logic::searches::exercise::{
    LOCK_VIOLATION_TEXT, breaks_a_lock, remarks, result_text, task_text,
};
use app_logic::searches::fixes::{Job, WorkProgress};
use app_logic::writing::original_story;
use gloo_timers::callback::Timeout;
use replication::fixes::{Attempt, AttemptOutcome};
use replication::primitives::time::SimTime;
use text::language::in_english;
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, TickProps, use_ticks};
use crate::app::routing;
use crate::components::host::post_event;
use crate::platform;
use crate::workers::fixes::{FixWorker, use_runner};

/// The storage key of the solved exercises, one on each line. `web/js/manual/learn.js` reads them.
const SOLVED_KEY: &str = "replicascope.exercises";

/// The check of the current settings.
struct Check {
    progress: WorkProgress,
    /// How many runs were made, and how many may be needed.
    runs: (usize, usize),
    /// The verdict. It is empty until the end.
    verdict: String,
    remarks: String,
    outcome: Option<AttemptOutcome>,
    /// A seed that misses the goal.
    failing_seed: Option<u64>,
}

/// The exercise, if the scenario is one.
#[component]
pub fn Exercise(props: &TickProps) -> Html {
    let app = &use_ticks(&props.app, props.group);
    let attempt = use_attempt();
    let scenario = &app.store().scenario;
    // A check is cancelled if the settings change meanwhile. A page that embeds the exercise would take its result for that of
    // the new settings.
    let is_outdated = attempt.with_job(|job| {
        job.task().is_some() && job.work().scenario().document != scenario.document
    });
    use_effect_with(is_outdated == Some(true), {
        let attempt = attempt.clone();
        move |is_outdated| {
            if *is_outdated {
                attempt.clear();
            }
        }
    });
    // The exercise as its author wrote it. `scenario` also has the user's changes.
    let exercise = use_memo(app.store().story_text.clone(), |_| {
        original_story(&app.store())
    });
    let knob_context = app.with_run(|run, _| KnobContext::at_cursor(scenario, run));
    // Another seed or moment does not count as another attempt. Other settings do.
    let check = attempt.with_job(|job| {
        let work = job.work();
        (work.scenario().document == scenario.document).then(|| Check {
            progress: job.progress(),
            runs: work.runs(),
            verdict: result_text(work, &knob_context),
            remarks: remarks(work),
            outcome: work.outcome(),
            failing_seed: work.example(),
        })
    });
    let check = check.flatten();
    // The verdict reappears whenever its settings do, but only a click on the button plays a run.
    let should_play_result = use_mut_ref(|| false);
    let done = check
        .as_ref()
        .filter(|check| check.progress == WorkProgress::Done);
    if let Some(check) = done
        && should_play_result.take()
    {
        let (outcome, failing_seed) = (check.outcome.clone(), check.failing_seed);
        let play =
            app.run_callback(move |app, ()| play_result(app, outcome.as_ref(), failing_seed));
        let show = move || {
            play.emit(());
            let verdict =
                platform::document().and_then(|page| page.query_selector(".exercise").ok()?);
            verdict.iter().for_each(platform::scroll_into_view);
        };
        // The timer defers this until after the render.
        Timeout::new(0, show).forget();
    }
    let is_solved = done.is_some_and(|check| check.outcome == Some(AttemptOutcome::Reached));
    use_effect_with(is_solved, {
        let exercise = exercise.clone();
        move |is_solved| {
            if *is_solved {
                save_solved(&exercise.title);
            }
        }
    });
    let Some(goal) = &scenario.goal else {
        return Html::default();
    };
    let start = {
        let (attempt, scenario, exercise) =
            (attempt.clone(), Arc::clone(scenario), exercise.clone());
        app.callback(move |app| {
            app.pause();
            // The URL is updated only while paused, and the result will start playback.
            routing::write_url(app);
            // With `None`, the exercise's goal says how many seeds to try. The job's own seed, 0, is not used for runs.
            let work = Attempt::for_exercise(&exercise, &scenario, None);
            attempt.start(Job::new(&scenario, 0, work));
            should_play_result.replace(true);
        })
    };
    let stop = {
        let attempt = attempt.clone();
        Callback::from(move |_: MouseEvent| attempt.clear())
    };
    let running = check
        .as_ref()
        .filter(|check| check.progress == WorkProgress::Running);
    let changes_locked_setting = breaks_a_lock(&exercise, scenario);
    html! {
        <section class={classes!("exercise", is_solved.then_some("solved"))} aria-label={tr!("Exercise")}>
            <p class="goal">{ task_text(goal, &knob_context) }</p>
            <p role="status">
                if changes_locked_setting {
                    <b>{ tr(LOCK_VIOLATION_TEXT) }</b>
                } else if let Some(check) = check.as_ref().filter(|check| !check.verdict.is_empty()) {
                    <b>if is_solved { <span aria-hidden="true">{ "✓ " }</span> }{ &check.verdict }</b>{ &check.remarks }
                }
            </p>
            <div class="row">
                // Both actions use the same button, so that it keeps the focus.
                <button type="button" onclick={if running.is_some() { stop } else { start }}>{ if running.is_some() { tr!(context: "button", "Cancel") } else { tr!("Check my settings") } }</button>
                if let Some(Check { runs: (tried, total), .. }) = running {
                    <progress max={total.to_string()} value={tried.to_string()} aria-label={tr!("Runs tried")}></progress>
                }
                if changes_locked_setting {
                    <button type="button" class="link" onclick={app.callback(reset)}>{ tr!("Start again") }</button>
                }
            </div>
        </section>
    }
}

/// Saves an exercise as solved, for the lessons: by its story's name, or by its title if the story is in the URL. A figure in an
/// iframe reports to its host page instead.
fn save_solved(title: &str) {
    let url = routing::synced_url();
    let name = Some(url.name())
        .filter(|name| !name.is_empty())
        .unwrap_or(title);
    let solved = platform::load(SOLVED_KEY).unwrap_or_default();
    if !platform::is_framed() && !solved.lines().any(|line| line == name) {
        platform::store(SOLVED_KEY, &format!("{solved}{name}\n"));
    }
}

/// Reopens the exercise as its author wrote it, because the user has no control with which to restore a locked setting.
fn reset(app: &AppContext) {
    let (store, start) = (app.store(), CursorTarget::At(SimTime::ZERO));
    let text = store.story_text.clone();
    app.open(story::load(original_story(&store), text, start));
    // The button that had the focus is gone.
    platform::focus_on(".exercise button");
}

/// Plays the open run from its start, or one that has failed if the open one does not. With reduced motion, it goes straight to
/// the result.
fn play_result(app: &AppContext, outcome: Option<&AttemptOutcome>, failing_seed: Option<u64>) {
    let fails_here = matches!(outcome, Some(AttemptOutcome::Broken { promise, .. })
        if app.with_run(|run, _| run_index::first_violation_index(run, *promise)).is_some());
    match failing_seed.filter(|seed| !fails_here && *seed != app.store().seed) {
        Some(seed) => app.reseed(&seed.to_string()),
        None => app.restart(),
    }
    if !platform::prefers_reduced_motion() {
        app.play();
    } else if failing_seed.is_some() {
        app.next_violation();
    } else {
        app.pause_at(SimTime(app.run().length_us()));
    }
}

/// The worker that runs a scenario under many seeds. When it is done, a figure's host page gets the result.
#[hook]
pub fn use_attempt() -> FixWorker<Attempt> {
    let attempt = use_runner::<Attempt>();
    let is_done = attempt.with_job(|job| job.progress() == WorkProgress::Done);
    let (is_done, worker) = (is_done == Some(true), attempt.clone());
    use_effect_with(is_done, move |is_done| {
        if *is_done {
            worker.with_job(|job| post_event(&in_english(|| HostEvent::result(job.work()))));
        }
    });
    attempt
}
