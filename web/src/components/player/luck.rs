//! Checks whether the user's change has removed a violation only by luck, by trying other seeds. The end of the story then says so.
//!
//! A *story* is a hand-written scenario, and a *violation* breaks a consistency guarantee. An `Attempt` runs a scenario under many seeds.

use app_logic::searches::fixes::{Job, WorkProgress};
use replication::fixes::Attempt;
use yew::prelude::*;

use crate::app::context::AppProps;
use crate::workers::fixes::use_runner;

/// Runs the changed story under other seeds in a worker. Renders nothing.
#[component]
pub fn LuckCheck(props: &AppProps) -> Html {
    let (app, runner) = (props.app.clone(), use_runner());
    let update = app.run_callback(move |app, ()| {
        let (store, run) = (app.store(), app.run());
        let scenario = &store.scenario;
        runner.cancel_unless_about(scenario, store.seed);
        if !run.cached().needs_luck_check() {
            return;
        }
        let job_state = runner.with_job(|job: &Job<Attempt>| {
            let is_done = job.progress() == WorkProgress::Done;
            let is_for_this_run = job.is_for(scenario, store.seed);
            is_for_this_run.then(|| is_done.then(|| job.work().sample().clone()))
        });
        // `None` if no job exists for this run, `Some(None)` while it is running, and otherwise its results.
        match job_state.flatten() {
            Some(Some(results)) => {
                run.cached_mut().set_luck_check_results(results);
                app.player().refresh();
            }
            // Only a run that is being watched is checked. Dragging a slider makes many that are not.
            None if store.playback.is_playing() || run.end_reason().is_some() => {
                let attempt = run.cached().luck_check_job(scenario);
                runner.start(Job::new(scenario, store.seed, attempt));
            }
            _ => {}
        }
    });
    use_effect(move || update.emit(()));
    Html::default()
}
