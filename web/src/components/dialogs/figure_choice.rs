//! The part of the Share dialog in which a teacher chooses what an embedded figure shows, and previews it.
//!
//! The choices are the playground's controls, and its *cards*. A card reports on one *promise* (a read guarantee) in
//! *live traffic*, the playground's continuous workload.

use playground::{Activity, Control, Selection};
use run_index::READ_PROMISES;
use text::tr;
use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub struct Props {
    /// The controls and cards that are chosen.
    pub selection: Selection,
    /// Only live traffic has cards.
    pub activity: Activity,
    /// The URL of the figure.
    pub url: AttrValue,
    /// Called with the new selection.
    pub onchange: Callback<Selection>,
}

/// A collapsible section with a checkbox for each control and card. The preview is the figure itself, so it loads only when opened.
#[component]
pub fn FigureChoice(props: &Props) -> Html {
    let (is_open, selection) = (use_state_eq(|| false), &props.selection);
    let ontoggle = {
        let is_open = is_open.setter();
        Callback::from(move |event: Event| {
            let details = event.target_dyn_into::<web_sys::Element>();
            is_open.set(details.is_some_and(|details| details.has_attribute("open")));
        })
    };
    // `next` is the selection after a click on the checkbox.
    let checkbox = |name: &str, checked: bool, next: Selection| {
        let onchange = props.onchange.reform(move |_: Event| next.clone());
        html! { <label class="flip"><input type="checkbox" {checked} {onchange}/><span>{ name }</span></label> }
    };
    let control = |choice: Control| {
        let next = selection.toggling_control(&choice);
        checkbox(choice.name(), selection.offers(&choice), next)
    };
    let card = |promise| {
        let is_shown = selection.cards().contains(&promise);
        let next = selection.toggling_card(promise);
        checkbox(tr(promise.title()), is_shown, next)
    };
    html! {
        <details class="figure-choice" {ontoggle}>
            <summary>{ tr!("Choose what the figure shows") }</summary>
            <fieldset><legend>{ tr!(context: "of a figure", "Controls") }</legend>{ for Control::STANDARD.map(control) }</fieldset>
            if props.activity == Activity::Live {
                <fieldset><legend>{ tr!("Promises") }</legend>{ for READ_PROMISES.map(card) }</fieldset>
            }
            // The loop runs at most once, and gives the frame a key. So a new URL makes a new frame, whereas a new `src` would add
            // a step to the browser's Back button.
            for url in is_open.then_some(&props.url) {
                <iframe key={url.as_str()} src={url} title={tr!("Preview of the figure")}></iframe>
            }
        </details>
    }
}
