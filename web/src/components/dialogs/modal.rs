//! A dialog above everything else. The browser keeps the focus in it, and the browser's Back closes it.

use text::tr;
use wasm_bindgen::JsValue;
use web_sys::{History, HtmlDialogElement};
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::routing;
use crate::platform;
use crate::platform::listeners::use_listener;

/// The state of the entry of the browser's history from which a dialog was opened.
const BELOW: &str = "below a dialog";

/// The properties of a dialog.
#[derive(PartialEq, Properties)]
pub struct Props {
    /// The context that has it open.
    pub app: AppContext,
    /// Its class.
    pub class: &'static str,
    /// Its heading.
    pub title: &'static str,
    /// What is between the heading and “Close”.
    pub children: Html,
}

/// The dialog. While it is open, it has an entry of its own in the browser's history.
#[component]
pub fn Modal(props: &Props) -> Html {
    let dialog = use_node_ref();
    // It is `None` once the visitor is leaving.
    let has_entry = use_mut_ref(|| Some(false));
    {
        let (dialog, has_entry) = (dialog.clone(), has_entry.clone());
        use_effect_with((), move |()| {
            let shown = dialog.cast::<HtmlDialogElement>();
            if let Some(dialog) = &shown {
                _ = dialog.show_modal();
            }
            has_entry.replace(Some(add_entry().is_some()));
            move || shown.iter().for_each(HtmlDialogElement::close)
        });
    }
    let app = props.app.clone();
    use_listener(web_sys::window, "popstate", move |_| {
        keep_the_run();
        app.close_overlay();
    });
    // Going back removes the entry, and the listener above then closes the dialog.
    let leave = props
        .app
        .callback(move |app| match (has_entry.take(), history()) {
            (Some(true), Some(history)) => _ = history.back(),
            (Some(_), _) => app.close_overlay(),
            (None, _) => {}
        });
    let oncancel = leave.reform(|event: Event| event.prevent_default());
    html! {
        <dialog ref={dialog} class={props.class} aria-labelledby="dialog-title" {oncancel} onclose={leave.reform(|_| ())}>
            <h2 id="dialog-title" tabindex="-1" autofocus=true>{ props.title }</h2>
            { props.children.clone() }
            <div class="row stays"><button type="button" onclick={leave.reform(|_| ())}>{ tr!(context: "button", "Close") }</button></div>
        </dialog>
    }
}

/// The browser's history, unless it belongs to a page around this one.
fn history() -> Option<History> {
    let window = web_sys::window().filter(|_| !platform::is_framed())?;
    window.history().ok()
}

/// Adds an entry with the same address, if the browser allows that.
fn add_entry() -> Option<()> {
    let history = history()?;
    history.replace_state(&BELOW.into(), "").ok()?;
    history.push_state(&JsValue::NULL, "").ok()
}

/// The address may have followed the run while the dialog was open. The entry below must not bring the older run back.
fn keep_the_run() {
    let state = history().and_then(|history| history.state().ok());
    if state.is_some_and(|state| state == BELOW) {
        platform::replace_fragment(&match platform::fragment().page() {
            Some(_) => platform::fragment(),
            None => routing::synced_url(),
        });
    }
}
