//! A lamp for each of the playground's or the story's promises, and for others once they break.

use controls::playback::lamps::{ALWAYS, Lamp, violation_of};
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::store::PanelTab;
use crate::app::stories;

/// The lamps at the cursor. A click on one shows how its promise breaks.
pub fn lamps(app: &AppContext) -> Html {
    let store = app.store();
    let story = &store.branches.first().scenario;
    if app.is_exam {
        // The story's own lamps would give the answer away.
        return unlit();
    }
    let (lamps, more) = app.with(|run, _| store.tally.lamps(run, story));
    let lit = app.with_lit(|_, _, lit| lit.map(|violation| violation.promise));
    let view = |lamp: Lamp| {
        let (promise, count) = (lamp.promise, lamp.count);
        let (class, sign, state) = match (count, lamp.is_tested) {
            (0, false) => ("unknown", "–", "not tested yet".to_owned()),
            (0, true) => ("kept", "✓", "kept".to_owned()),
            (1, _) => ("broken", "✗", "broken once".to_owned()),
            _ => ("broken", "✗", format!("broken {count} times")),
        };
        let does = match count {
            0 if store.is_playground() => "Show how it breaks",
            0 if app.with(|run, _| violation_of(run, promise)).is_none() => "Show all promises",
            _ => "Go to that moment",
        };
        html! {
            <button
                key={promise.name()}
                type="button"
                class={classes!("lamp", class, (lit == Some(promise)).then_some("lit"))}
                title={format!("{}\n{does}", promise.meaning())}
                onclick={app.does(move |app| app.show_promise(promise))}
            >
                <i aria-hidden="true">{ sign }</i>
                <span>{ promise.title() }</span>
                <small class="unseen">{ format!("{state}. {does}") }</small>
                // With a new key, the number is drawn afresh, and flashes.
                if count > 0 { <b key={count} aria-hidden="true">{ count }</b> }
            </button>
        }
    };
    html! {
        <div class="lamps" role="group" aria-label="Promises">
            <>{ for lamps.into_iter().map(view) }</>
            if more > 0 && !stories::is_small() {
                <button type="button" class="lamp more" aria-label={format!("+{more} broken: show all promises")} title="Show all promises" onclick={app.does(|app: &AppContext| app.show_panel(Some(PanelTab::Why)))}>{ format!("+{more}") }</button>
            }
        </div>
    }
}

/// The lamps before the monitors are loaded, and in a picture for an exam.
pub fn unlit() -> Html {
    html! {
        <div class="lamps">
            for promise in ALWAYS {
                <span class="lamp unknown"><i aria-hidden="true">{ "–" }</i><span>{ promise.title() }</span></span>
            }
        </div>
    }
}
