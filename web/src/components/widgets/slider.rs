//! A slider that commits its value either at each move, or once when the user releases it.
//!
//! Browsers report each key press as a release. So after a key, the commit waits for the next key, or until the focus leaves.

use std::rc::Rc;

use gloo_timers::callback::Timeout;
use yew::prelude::*;

use crate::platform;

/// How long a commit waits for the next key.
const KEY_DEBOUNCE_MS: u32 = 500;

#[derive(PartialEq, Properties)]
pub struct Props {
    /// The DOM ID, for URLs and labels.
    pub id: AttrValue,
    /// The current position, from `first` to `last`.
    pub value: u32,
    #[prop_or_default]
    pub first: u32,
    pub last: u32,
    /// Formats a position.
    pub value_text: Callback<u32, String>,
    /// Called with the committed position.
    pub on_change: Callback<u32>,
    /// Whether each move is committed.
    #[prop_or_default]
    pub is_continuous: bool,
    /// The DOM ID of the explanation.
    #[prop_or_default]
    pub described_by: Option<AttrValue>,
}

/// A slider with its value. Its label is elsewhere.
#[component]
pub fn Slider(props: &Props) -> Html {
    // The position that is shown, but not yet committed.
    let preview = use_state(|| None::<u32>);
    // The position that was committed last, with the handler that got it. During a drag the parent does not render, so its
    // value is outdated until it passes another handler.
    let committed = use_state(|| None::<(u32, Callback<u32>)>);
    let was_key_pressed = use_mut_ref(|| false);
    // The position that the keys have chosen, and the timer that commits it.
    let pending_commit = use_mut_ref(|| None::<(Option<u32>, Timeout)>);
    // Cancels a pending commit, ends the preview, and reports the value if there is one.
    let commit = {
        let (preview, on_change) = (preview.setter(), props.on_change.clone());
        let (pending_commit, committed) = (Rc::downgrade(&pending_commit), committed.setter());
        Callback::from(move |value: Option<u32>| {
            if let Some(pending_commit) = pending_commit.upgrade() {
                pending_commit.take();
            }
            preview.set(None);
            if let Some(value) = value {
                committed.set(Some((value, on_change.clone())));
                on_change.emit(value);
            }
        })
    };
    let current = match &*committed {
        Some((value, handler)) if *handler == props.on_change => *value,
        _ => props.value,
    };
    let oninput = {
        let (preview, commit, is_continuous) =
            (preview.setter(), commit.clone(), props.is_continuous);
        Callback::from(move |event: InputEvent| {
            if is_continuous {
                commit.emit(platform::event_value(&event))
            } else {
                preview.set(platform::event_value(&event))
            }
        })
    };
    let onchange = {
        let (commit, old_value, is_continuous) = (commit.clone(), current, props.is_continuous);
        let (was_key_pressed, pending_commit) = (was_key_pressed.clone(), pending_commit.clone());
        Callback::from(move |event: Event| {
            // A continuous slider has committed each move already.
            let value =
                platform::event_value(&event).filter(|value| *value != old_value && !is_continuous);
            let commit = commit.clone();
            if was_key_pressed.take() {
                let timer = Timeout::new(KEY_DEBOUNCE_MS, move || commit.emit(value));
                pending_commit.replace(Some((value, timer)));
            } else {
                commit.emit(value)
            }
        })
    };
    // Whatever the user does next must use the value that they see.
    let onblur = Callback::from(move |_: FocusEvent| {
        if let Some((value, _)) = pending_commit.take() {
            commit.emit(value);
        }
    });
    let onkeydown = Callback::from(move |_: KeyboardEvent| *was_key_pressed.borrow_mut() = true);
    let value = preview.unwrap_or(current);
    let value_text = props.value_text.emit(value);
    html! {
        <>
            <output for={props.id.clone()}>{ value_text.clone() }</output>
            <input
                type="range"
                id={props.id.clone()}
                min={props.first.to_string()}
                max={props.last.to_string()}
                step="1"
                value={value.to_string()}
                aria-valuetext={value_text}
                aria-describedby={props.described_by.clone()}
                {oninput}
                {onchange}
                {onkeydown}
                {onblur}
            />
        </>
    }
}
