//! The part of Share in which a teacher chooses the controls and the lanes of a figure, and sees the result.

use playground::{Activity, Control, Selection};
use run_index::READ_PROMISES;
use text::tr;
use yew::prelude::*;

/// The properties of the choice.
#[derive(PartialEq, Properties)]
pub struct Props {
    /// What is chosen.
    pub selection: Selection,
    /// Only live traffic has lanes.
    pub activity: Activity,
    /// The URL of the figure.
    pub url: AttrValue,
    /// Hears another choice.
    pub onchange: Callback<Selection>,
}

/// A fold with a box for each control and lane. Its preview is the figure itself, so it loads only once the fold is open.
#[component]
pub fn FigureChoice(props: &Props) -> Html {
    let (is_open, selection) = (use_state_eq(|| false), &props.selection);
    let ontoggle = {
        let is_open = is_open.setter();
        Callback::from(move |event: Event| {
            let fold = event.target_dyn_into::<web_sys::Element>();
            is_open.set(fold.is_some_and(|fold| fold.has_attribute("open")));
        })
    };
    let flip = |name: &str, checked: bool, next: Selection| {
        let onchange = props.onchange.reform(move |_: Event| next.clone());
        html! { <label class="flip"><input type="checkbox" {checked} {onchange}/><span>{ name }</span></label> }
    };
    let control = |it: Control| {
        flip(
            it.name(),
            selection.offers(&it),
            selection.toggling_control(&it),
        )
    };
    let lane = |promise| {
        let is_shown = selection.cards().contains(&promise);
        flip(
            tr(promise.title()),
            is_shown,
            selection.toggling_lane(promise),
        )
    };
    html! {
        <details class="figure-choice" {ontoggle}>
            <summary>{ tr!("Choose what the figure shows") }</summary>
            <fieldset><legend>{ tr!(context: "of a figure", "Controls") }</legend>{ for Control::USUAL.map(control) }</fieldset>
            if props.activity == Activity::Live {
                <fieldset><legend>{ tr!("Promises") }</legend>{ for READ_PROMISES.map(lane) }</fieldset>
            }
            // A new `src` would add a step to the browser's Back button, and a new frame does not.
            for url in is_open.then_some(&props.url) {
                <iframe key={url.as_str()} src={url} title={tr!("Preview of the figure")}></iframe>
            }
        </details>
    }
}
