//! The notice that says why a run has ended, and whether it kept its *promises* (consistency guarantees).

use app_logic::texts::words::end_message;
use text::tr;
use yew::prelude::*;

use crate::app::context::AppContext;

/// Why the run is over, and the verdict on its promises. For two runs side by side, the verdict on each so far.
pub fn ended(app: &AppContext) -> Html {
    let simulation = app.run();
    let reason = simulation.end_reason().map(end_message);
    let first_verdict = app.with_run(|run, _| narration::summarize_promises(run));
    match simulation.with_second_run(|run, _| narration::summarize_promises(run)) {
        None => html! { <span>{ reason }{ " " }{ first_verdict }</span> },
        Some(second_verdict) => {
            html! { <span>{ reason }<b>{ " " }{ tr!("First run:") }{ " " }</b>{ first_verdict }<b>{ " " }{ tr!("Second run:") }{ " " }</b>{ second_verdict }</span> }
        }
    }
}
