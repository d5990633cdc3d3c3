//! A modal dialog. The browser traps the focus in it, and the browser's Back button closes it.

use text::tr;
use wasm_bindgen::JsValue;
use web_sys::{History, HtmlDialogElement};
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::routing;
use crate::platform;
use crate::platform::listeners::use_listener;

/// The `history.state` that marks the history entry from which a dialog was opened.
const OPENER_ENTRY_STATE: &str = "below a dialog";

#[derive(PartialEq, Properties)]
pub struct Props {
    pub app: AppContext,
    /// The CSS class.
    pub class: &'static str,
    pub title: &'static str,
    /// The content between the heading and “Close”.
    pub children: Html,
}

/// The dialog. While it is open, it has an entry of its own in the browser's history.
#[component]
pub fn Modal(props: &Props) -> Html {
    let dialog = use_node_ref();
    // Whether the dialog has a history entry. `None` once it is closing.
    let has_entry = use_mut_ref(|| Some(false));
    {
        let (dialog, has_entry) = (dialog.clone(), has_entry.clone());
        use_effect_with((), move |()| {
            let shown = dialog.cast::<HtmlDialogElement>();
            if let Some(dialog) = &shown {
                _ = dialog.show_modal();
            }
            has_entry.replace(Some(push_dialog_entry().is_some()));
            move || shown.iter().for_each(HtmlDialogElement::close)
        });
    }
    let app = props.app.clone();
    use_listener(web_sys::window, "popstate", move |_| {
        update_opener_entry();
        app.close_overlay();
    });
    // Going back removes the entry, and the listener above then closes the dialog.
    let close_dialog = props
        .app
        .callback(move |app| match (has_entry.take(), history()) {
            (Some(true), Some(history)) => _ = history.back(),
            (Some(_), _) => app.close_overlay(),
            (None, _) => {}
        });
    let oncancel = close_dialog.reform(|event: Event| event.prevent_default());
    html! {
        <dialog ref={dialog} class={props.class} aria-labelledby="dialog-title" {oncancel} onclose={close_dialog.reform(|_| ())}>
            <h2 id="dialog-title" tabindex="-1" autofocus=true>{ props.title }</h2>
            { props.children.clone() }
            <div class="row stays"><button type="button" onclick={close_dialog.reform(|_| ())}>{ tr!(context: "button", "Close") }</button></div>
        </dialog>
    }
}

/// The browser's history. `None` in an iframe, where it belongs to the host page.
fn history() -> Option<History> {
    (!platform::is_framed()).then(|| web_sys::window()?.history().ok())?
}

/// Adds a history entry with the same URL, if the browser allows that.
fn push_dialog_entry() -> Option<()> {
    let history = history()?;
    history.replace_state(&OPENER_ENTRY_STATE.into(), "").ok()?;
    history.push_state(&JsValue::NULL, "").ok()
}

/// Updates the URL of the entry that Back has returned to. The run may have changed while the dialog was open, and the entry's
/// old URL would reopen the older run.
fn update_opener_entry() {
    let state = history().and_then(|history| history.state().ok());
    if state.is_some_and(|state| state == OPENER_ENTRY_STATE) {
        // A page without a run, such as the glossary, keeps its URL. Otherwise, the entry gets the URL of the open run.
        platform::replace_fragment(&match platform::fragment().page() {
            Some(_) => platform::fragment(),
            None => routing::synced_url(),
        });
    }
}
