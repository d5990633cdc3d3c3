//! How a run ended.

use app_logic::texts::words::over;
use text::tr;
use yew::prelude::*;

use crate::app::context::AppContext;

/// Why the run is over, and the verdict on its promises. For two runs, the verdict on each so far.
pub fn ended(app: &AppContext) -> Html {
    let simulation = app.run();
    let end = simulation.end_reason().map(over);
    let first = app.with(|run, _| narration::verdict_words(run));
    match simulation.with_second_run(|run, _| narration::verdict_words(run)) {
        None => html! { <span>{ end }{ " " }{ first }</span> },
        Some(second) => {
            html! { <span>{ end }<b>{ " " }{ tr!("First run:") }{ " " }</b>{ first }<b>{ " " }{ tr!("Second run:") }{ " " }</b>{ second }</span> }
        }
    }
}
