//! A lamp for each of a story's promises, and for others once they break.

use playback::lamps::{self, DEFAULT_PROMISES, Lamp, violation_for_lamp};
use replication::warning::beyond_the_model;
use text::{tr, trn};
use yew::prelude::*;

use crate::app::context::AppContext;

/// The lamps at the cursor. A click on one shows how its promise breaks.
pub fn lamps(app: &AppContext) -> Html {
    let store = app.store();
    let story = &store.branches.first().scenario;
    if app.is_exam {
        // The story's own lamps would give the answer away.
        return unlit();
    }
    let mut lamps = app.with(|run, _| lamps::lamps(run, story));
    let lit = app.with_highlighted(|_, _, lit| lit.map(|violation| violation.promise));
    let unsure = beyond_the_model(&store.scenario);
    for promise in &unsure {
        let lamp = app.with(|run, _| lamps::lamp(run, *promise));
        if lamp.violation_count == 0 && !lamps.contains(&lamp) {
            lamps.push(lamp);
        }
    }
    let view = |lamp: Lamp| {
        let (promise, count) = (lamp.promise, lamp.violation_count);
        let (class, sign, state) = match (count, lamp.is_tested) {
            (0, false) => (
                "unknown",
                "–",
                tr!(context: "a promise", "not tested yet").to_owned(),
            ),
            (0, true) if unsure.contains(&promise) => (
                "lucky",
                "?",
                tr!(context: "a promise", "unsure: kept here, but the real system can break it")
                    .to_owned(),
            ),
            (0, true) => ("kept", "✓", tr!(context: "a promise", "kept").to_owned()),

            _ => (
                "broken",
                "✗",
                trn!(count, "broken once", "broken {count} times"),
            ),
        };
        let does = match count {
            0 if app
                .with(|run, _| violation_for_lamp(run, promise))
                .is_none() =>
            {
                tr!("Show all promises")
            }
            _ => tr!("Go to that moment"),
        };
        html! {
            <button
                key={promise.name()}
                type="button"
                data-promise={promise.name()}
                class={classes!("lamp", class, (lit == Some(promise)).then_some("lit"))}
                title={format!("{}\n{}", tr(promise.meaning()), tr!("{state}. {does}"))}
                onclick={app.callback(move |app| app.show_promise(promise))}
            >
                <i aria-hidden="true">{ sign }</i>
                <span>{ tr(promise.title()) }</span>
                <small class="unseen">{ tr!("{state}. {does}") }</small>
                // With a new key, the number is drawn afresh, and flashes.
                if count > 0 { <b key={count} aria-hidden="true">{ count }</b> }
            </button>
        }
    };
    html! {
        <div class="lamps" role="group" aria-label={tr!("Promises")}>
            { for lamps.into_iter().map(view) }
        </div>
    }
}

/// The lamps in a picture for an exam.
fn unlit() -> Html {
    html! {
        <div class="lamps">
            for promise in DEFAULT_PROMISES {
                <span class="lamp unknown"><i aria-hidden="true">{ "–" }</i><span>{ tr(promise.title()) }</span></span>
            }
        </div>
    }
}
