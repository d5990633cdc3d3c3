//! The *lamps*: status indicators for a story's promises (consistency guarantees), and for any other promise once it is broken.
//!
//! A *story* is a hand-written scenario. The *cursor* is the position of playback.

use playback::lamps::{self, DEFAULT_PROMISES, Lamp, violation_for_lamp};
use replication::warning::beyond_the_model;
use text::{tr, trn};
use yew::prelude::*;

use crate::app::context::AppContext;

/// The lamps at the cursor. A click on one shows how its promise breaks.
pub fn lamps(app: &AppContext) -> Html {
    let store = app.store();
    // The first branch of the undo tree is the story without the user's changes.
    let story = &store.branches.first().scenario;
    if app.is_exam {
        // The story's own lamps would give the answer away.
        return exam_lamps();
    }
    let mut lamps = app.with_run(|run, _| lamps::lamps(run, story));
    let highlighted =
        app.with_highlighted(|_, _, violation| violation.map(|violation| violation.promise));
    // The real system can break these promises in ways that the model leaves out, so they always get a lamp.
    let unsure = beyond_the_model(&store.scenario);
    for promise in &unsure {
        let lamp = app.with_run(|run, _| lamps::lamp(run, *promise));
        if lamp.violation_count == 0 && !lamps.contains(&lamp) {
            lamps.push(lamp);
        }
    }
    let lamp_button =
        |lamp: Lamp| {
            let (promise, count) = (lamp.promise, lamp.violation_count);
            let (class, icon, state) = match count {
0 if !lamp.is_tested => ("unknown", "–", tr!(context: "a promise", "not tested yet").to_owned()),
0 if unsure.contains(&promise) => (
"lucky", "?",
tr!(context: "a promise", "unsure: kept here, but the real system can break it").to_owned(),
),
0 => ("kept", "✓", tr!(context: "a promise", "kept").to_owned()),
_ => ("broken", "✗", trn!(count, "broken once", "broken {count} times")),
};
            // The count ends at the cursor, but a click can also go to a later violation.
            let has_violation = count > 0
                || app
                    .with_run(|run, _| violation_for_lamp(run, promise))
                    .is_some();
            let does = if has_violation {
                tr!("Go to that moment")
            } else {
                tr!("Show all promises")
            };
            html! {
                <button
                    key={promise.name()}
                    type="button"
                    data-promise={promise.name()}
                    class={classes!("lamp", class, (highlighted == Some(promise)).then_some("lit"))}
                    title={format!("{}\n{}", tr(promise.meaning()), tr!("{state}. {does}"))}
                    onclick={app.callback(move |app| app.show_promise(promise))}
                >
                    <i aria-hidden="true">{ icon }</i>
                    <span>{ tr(promise.title()) }</span>
                    <small class="unseen">{ tr!("{state}. {does}") }</small>
                    // With a new key, the number is drawn afresh, and flashes.
                    if count > 0 { <b key={count} aria-hidden="true">{ count }</b> }
                </button>
            }
        };
    html! {
        <div class="lamps" role="group" aria-label={tr!("Promises")}>
            { for lamps.into_iter().map(lamp_button) }
        </div>
    }
}

/// Lamps that reveal no verdict, for an exam question.
fn exam_lamps() -> Html {
    html! {
        <div class="lamps">
            for promise in DEFAULT_PROMISES {
                <span class="lamp unknown"><i aria-hidden="true">{ "–" }</i><span>{ tr(promise.title()) }</span></span>
            }
        </div>
    }
}
