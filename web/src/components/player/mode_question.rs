//! The dialog that offers a weaker replication mode, after a click on the card of a promise that can't break in the chosen one.
//!
//! A *promise* is a consistency guarantee. A click on its *card* in the playground normally plays a run that breaks it.

use app_logic::edit::playground::Click;
use playground::Setup;
use playground::payment::WEAKEST_MODE;
use replication::promise::Promise;
use text::language::sentences;
use text::tr;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::platform;

#[derive(PartialEq, Properties)]
pub struct Props {
    pub app: AppContext,
    /// The promise of the card.
    pub promise: Promise,
}

/// Asks whether the mode may change, so that a promise can break. It takes the focus, and gives it back to its card.
#[component]
pub fn ModeQuestion(props: &Props) -> Html {
    let (app, promise) = (&props.app, props.promise);
    use_effect_with((), |()| platform::focus_on(".mode-question button"));
    let focus_card =
        move || platform::focus_on(&format!(".promise-card[data-promise={}]", promise.name()));
    let switch = app.callback(move |app| {
        focus_card();
        app.click(Click::ShowViolation(promise, WEAKEST_MODE));
    });
    let stay = app.callback(move |app| {
        focus_card();
        app.close_overlay();
    });
    // On Escape, the page closes the dialog. This only restores the focus.
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            focus_card();
        }
    });
    let store = app.store();
    let why = store
        .playground()
        .and_then(|playground| playground.why_kept(promise));
    let (title, mode) = (
        tr(promise.title()),
        Setup::from_scenario(&store.scenario).mode.name(),
    );
    let question = sentences(&[
        why.unwrap_or_default(),
        &tr!("“{title}” did not break with {mode}. Try another mode?"),
    ]);
    html! {
        <div class="mode-question" role="alertdialog" aria-labelledby="mode-question" {onkeydown}>
            <p id="mode-question">{ question }</p>
            <button type="button" class="primary" onclick={switch}>{ tr!("Switch to {mode}", mode = WEAKEST_MODE.name()) }</button>
            <button type="button" onclick={stay}>{ tr!("Stay with {mode}") }</button>
        </div>
    }
}
