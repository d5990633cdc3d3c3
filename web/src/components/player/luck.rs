//! Finds out whether a visitor's change has helped only by luck. The end of the story then says so.

use app_logic::searches::fixes::{Job, WorkProgress};
use replication::fixes::Attempt;
use yew::prelude::*;

use crate::app::context::AppProps;
use crate::workers::fixes::use_runner;

/// Runs the changed story under other seeds. It draws nothing.
#[component]
pub fn Luck(props: &AppProps) -> Html {
    let (app, runner) = (props.app.clone(), use_runner());
    let update = app.run_callback(move |app, ()| {
        let (store, run) = (app.store(), app.run());
        let scenario = &store.scenario;
        runner.keep_to(scenario, store.seed);
        if !run.cached().needs_luck_check() {
            return;
        }
        let found = runner.look(|job: &Job<Attempt>| {
            let is_done = job.progress() == WorkProgress::Done;
            let is_it = job.is_about(scenario, store.seed);
            is_it.then(|| is_done.then(|| job.work().sample().clone()))
        });
        match found.flatten() {
            Some(Some(others)) => {
                run.cached_mut().set_luck_check_results(others);
                app.player().refresh();
            }
            // A visitor who drags a slider makes many runs that nobody watches.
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
