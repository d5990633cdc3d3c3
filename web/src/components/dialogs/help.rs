//! Help: what the signs on the stage mean, and what the keys do.

use controls::texts::help::KEYS;
use web_sys::HtmlDialogElement;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::components::stage::legend::Legend;

/// The legend and the list of keys, as a dialog.
#[component]
pub fn Keys(props: &AppProps) -> Html {
    let dialog = use_node_ref();
    use_modal(&dialog);
    html! {
        <dialog ref={dialog} aria-labelledby="keys-title" onclose={props.app.does(AppContext::close)}>
            <h2 id="keys-title" tabindex="-1" autofocus=true>{ "Help" }</h2>
            <p>{ "The small buttons on the stage write, read, crash and cut. For more, click or tap a replica, a person, a link or a message. Tap a word with dots under it to see what it means. Here are " }<a href="#glossary">{ "all words" }</a>{ "." }</p>
            <Legend/>
            <div class="keyboard">
                <h3>{ "Keys" }</h3>
                <p>{ "They work while you are not typing, and while no button or slider is selected. Every replica and person on the stage can be reached with Tab and opened with Enter; the arrow keys move a slider, Page Up and Page Down move it far." }</p>
                <dl class="keys">
                    for (key, does) in KEYS { <><dt><kbd>{ key }</kbd></dt><dd>{ does }</dd></> }
                </dl>
            </div>
            <div class="row stays"><button type="button" onclick={props.app.does(AppContext::close)}>{ "Close" }</button></div>
        </dialog>
    }
}

/// Opens a dialog over everything else as soon as it is on the page. The browser keeps the focus in it.
#[hook]
pub fn use_modal(dialog: &NodeRef) {
    let dialog = dialog.clone();
    use_effect_with((), move |()| {
        let shown = dialog.cast::<HtmlDialogElement>();
        if let Some(dialog) = &shown {
            let _ = dialog.show_modal();
        }
        move || {
            if let Some(dialog) = shown {
                dialog.close();
            }
        }
    });
}
