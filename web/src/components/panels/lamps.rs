//! A lamp for each of the playground's or the story's promises, and in a story for others once they break.

use controls::clicks::Click;
use playback::lamps::{self, ALWAYS, Lamp, readers, violation_of};
use playground::Setup;
use playground::payment::{WEAKEST, why_kept};
use replication::guarantees::is_guaranteed;
use replication::promise::PromiseId;
use replication::warning::beyond_the_model;
use text::language::sentences;
use text::{tr, trn};
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::platform;
use controls::store::Open;

/// The lamps at the cursor. A click on one shows how its promise breaks.
pub fn lamps(app: &AppContext) -> Html {
    let store = app.store();
    let story = &store.branches.first().scenario;
    if app.is_exam {
        // The story's own lamps would give the answer away.
        return unlit();
    }
    let mut lamps = app.with(|run, _| lamps::lamps(run, story));
    let lit = app.with_lit(|_, _, lit| lit.map(|violation| violation.promise));
    let is_unproven = |promise| {
        store.is_playground()
            && app.with(|run, _| {
                !readers(run)
                    .into_iter()
                    .all(|reader| is_guaranteed(run.scenario(), promise, reader))
            })
    };
    let unsure = beyond_the_model(&store.scenario);
    for promise in unsure.iter().filter(|_| !store.is_playground()) {
        let lamp = app.with(|run, _| lamps::lamp(run, *promise));
        if lamp.count == 0 && !lamps.contains(&lamp) {
            lamps.push(lamp);
        }
    }
    let view = |lamp: Lamp| {
        let (promise, count) = (lamp.promise, lamp.count);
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
            (0, true) if is_unproven(promise) => (
                "lucky",
                "(✓)",
                tr!(context: "a promise", "kept, but not guaranteed").to_owned(),
            ),
            (0, true) => ("kept", "✓", tr!(context: "a promise", "kept").to_owned()),

            _ => (
                "broken",
                "✗",
                trn!(count, "broken once", "broken {count} times"),
            ),
        };
        let does = match count {
            _ if store.is_playground() => tr!("Show how it breaks"),
            0 if app.with(|run, _| violation_of(run, promise)).is_none() => {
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
        <>
        <div class="lamps" role="group" aria-label={tr!("Promises")}>
            { for lamps.into_iter().map(view) }
        </div>
        if let Open::Lamp(promise) = store.open { <LampQuestion key={promise.name()} app={app.clone()} {promise}/> }
        </>
    }
}

#[derive(PartialEq, Properties)]
struct QuestionProps {
    app: AppContext,
    promise: PromiseId,
}

/// Asks whether the mode may change, so that a promise can break. It takes the focus, and gives it back to its lamp.
#[component]
fn LampQuestion(props: &QuestionProps) -> Html {
    let (app, promise) = (&props.app, props.promise);
    use_effect_with((), |()| platform::focus_on(".lamp-question button"));
    let to_lamp = move || platform::focus_on(&format!(".lamp[data-promise={}]", promise.name()));
    let switch = app.callback(move |app| {
        to_lamp();
        app.click(Click::Lamp(promise, WEAKEST));
    });
    let stay = app.callback(move |app| {
        to_lamp();
        app.close();
    });
    // The page closes it then.
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            to_lamp();
        }
    });
    let mode = Setup::of(&app.store().scenario).mode;
    let (title, why, mode) = (tr(promise.title()), why_kept(mode, promise), mode.name());
    let question = sentences(&[
        why.unwrap_or_default(),
        &tr!("“{title}” did not break with {mode}. Try another mode?"),
    ]);
    html! {
        <div class="lamp-question" role="alertdialog" aria-labelledby="lamp-question" {onkeydown}>
            <p id="lamp-question">{ question }</p>
            <button type="button" class="primary" onclick={switch}>{ tr!("Switch to {mode}", mode = WEAKEST.name()) }</button>
            <button type="button" onclick={stay}>{ tr!("Stay with {mode}") }</button>
        </div>
    }
}

/// The lamps in a picture for an exam.
fn unlit() -> Html {
    html! {
        <div class="lamps">
            for promise in ALWAYS {
                <span class="lamp unknown"><i aria-hidden="true">{ "–" }</i><span>{ tr(promise.title()) }</span></span>
            }
        </div>
    }
}
