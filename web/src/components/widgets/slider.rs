//! A slider. If it is live, it acts at each move. Otherwise it acts once, when the visitor releases it. For a browser each
//! key press is a release, so after a key it then waits for the next one, or until it loses the focus.

use std::rc::Rc;

use gloo_timers::callback::Timeout;
use yew::prelude::*;

use crate::platform;

/// How long it waits for the next key.
const KEYS_MS: u32 = 500;

/// The properties of a slider.
#[derive(PartialEq, Properties)]
pub struct Props {
    /// Its id in the page, for addresses and labels.
    pub id: AttrValue,
    /// Its current place.
    pub value: u32,
    /// Its first place.
    #[prop_or_default]
    pub first: u32,
    /// Its last place.
    pub last: u32,
    /// The text of a place.
    pub written: Callback<u32, String>,
    /// Called with its new place.
    pub on_turn: Callback<u32>,
    /// Whether it acts while it moves.
    #[prop_or_default]
    pub is_continuous: bool,
    /// The element with its explanation.
    #[prop_or_default]
    pub described_by: Option<AttrValue>,
}

/// A slider with its value. Its label is elsewhere.
#[component]
pub fn Slider(props: &Props) -> Html {
    let dragged = use_state(|| None::<u32>);
    let is_by_key = use_mut_ref(|| false);
    // The place that the visitor has chosen, and the timeout after which the slider acts.
    let waiting = use_mut_ref(|| None::<(Option<u32>, Timeout)>);
    let turn = {
        let (dragged, on_turn, waiting) = (
            dragged.setter(),
            props.on_turn.clone(),
            Rc::downgrade(&waiting),
        );
        Callback::from(move |value: Option<u32>| {
            drop(waiting.upgrade().map(|waiting| waiting.take()));
            dragged.set(None);
            value.into_iter().for_each(|value| on_turn.emit(value));
        })
    };
    let oninput = {
        let (dragged, turn, is_continuous) = (dragged.setter(), turn.clone(), props.is_continuous);
        Callback::from(move |event: InputEvent| {
            if is_continuous {
                turn.emit(platform::changed(&event))
            } else {
                dragged.set(platform::changed(&event))
            }
        })
    };
    let onchange = {
        let (turn, before, is_continuous) = (turn.clone(), props.value, props.is_continuous);
        let (is_by_key, waiting) = (is_by_key.clone(), waiting.clone());
        Callback::from(move |event: Event| {
            let value =
                platform::changed(&event).filter(|value| *value != before && !is_continuous);
            let turn = turn.clone();
            if is_by_key.take() {
                drop(waiting.replace(Some((
                    value,
                    Timeout::new(KEYS_MS, move || turn.emit(value)),
                ))))
            } else {
                turn.emit(value)
            }
        })
    };
    // Whatever the visitor does next must use the value that they see.
    let onblur = Callback::from(move |_: FocusEvent| {
        if let Some((value, _)) = waiting.take() {
            turn.emit(value);
        }
    });
    let onkeydown = Callback::from(move |_: KeyboardEvent| *is_by_key.borrow_mut() = true);
    let value = dragged.unwrap_or(props.value);
    let written = props.written.emit(value);
    html! {
        <>
            <output for={props.id.clone()}>{ written.clone() }</output>
            <input
                type="range"
                id={props.id.clone()}
                min={props.first.to_string()}
                max={props.last.to_string()}
                step="1"
                value={value.to_string()}
                aria-valuetext={written}
                aria-describedby={props.described_by.clone()}
                {oninput}
                {onchange}
                {onkeydown}
                {onblur}
            />
        </>
    }
}
