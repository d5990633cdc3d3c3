//! The question that a card asks if its promise can't break in the chosen mode.

use app_logic::edit::playground::Click;
use playground::Setup;
use playground::payment::WEAKEST;
use replication::promise::Promise;
use text::language::sentences;
use text::tr;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::platform;

/// The properties of the question.
#[derive(PartialEq, Properties)]
pub struct Props {
    /// The context.
    pub app: AppContext,
    /// The promise of the card.
    pub promise: Promise,
}

/// Asks whether the mode may change, so that a promise can break. It takes the focus, and gives it back to its card.
#[component]
pub fn ModeQuestion(props: &Props) -> Html {
    let (app, promise) = (&props.app, props.promise);
    use_effect_with((), |()| platform::focus_on(".mode-question button"));
    let to_card =
        move || platform::focus_on(&format!(".promise-card[data-promise={}]", promise.name()));
    let switch = app.callback(move |app| {
        to_card();
        app.click(Click::ShowViolation(promise, WEAKEST));
    });
    let stay = app.callback(move |app| {
        to_card();
        app.close_overlay();
    });
    // The page closes it then.
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            to_card();
        }
    });
    let store = app.store();
    let why = store.playground().and_then(|value| value.why_kept(promise));
    let (title, mode) = (tr(promise.title()), Setup::of(&store.scenario).mode.name());
    let question = sentences(&[
        why.unwrap_or_default(),
        &tr!("“{title}” did not break with {mode}. Try another mode?"),
    ]);
    html! {
        <div class="mode-question" role="alertdialog" aria-labelledby="mode-question" {onkeydown}>
            <p id="mode-question">{ question }</p>
            <button type="button" class="primary" onclick={switch}>{ tr!("Switch to {mode}", mode = WEAKEST.name()) }</button>
            <button type="button" onclick={stay}>{ tr!("Stay with {mode}") }</button>
        </div>
    }
}
