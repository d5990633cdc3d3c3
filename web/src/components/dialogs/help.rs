//! Help on one screen: what visitors can do, the first signs on the stage, the keys and the version. The other signs and keys are folded.

use app_logic::texts::help::{KEYS, MORE_KEYS, THINGS_TO_DO};
use text::tr;
use yew::prelude::*;

use crate::app::context::AppProps;
use crate::components::dialogs::modal::Modal;
use crate::components::stage::legend;

/// The dialog.
#[component]
pub fn Keys(props: &AppProps) -> Html {
    html! {
        <Modal app={props.app.clone()} class="help" title={tr!(context: "the help of the page", "Help")}>
            <ul>
                for thing in THINGS_TO_DO { <li>{ tr(thing) }</li> }
            </ul>
            <h3>{ tr!("On the stage") }</h3>
            { legend::first_signs() }
            <details><summary>{ tr!("More signs") }</summary>{ legend::more_signs() }</details>
            <div class="keyboard">
                <h3>{ tr!(context: "of the keyboard", "Keys") }</h3>
                { keys(&KEYS) }
                <details>
                    <summary>{ tr!("More keys") }</summary>
                    { keys(&MORE_KEYS) }
                    <p>{ tr!("A field or a slider that has the focus keeps its own keys.") }</p>
                </details>
            </div>
            <p class="version">
                <span translate="no">{ concat!("Replicascope ", env!("CARGO_PKG_VERSION")) }</span>
                <a href="THIRD-PARTY-NOTICES.txt" target="_blank">{ tr!("Licences") }</a>
            </p>
        </Modal>
    }
}

fn keys(keys: &[(&'static str, &'static str)]) -> Html {
    html! {
        <dl class="keys">
            for (key, does) in keys { <div><dt><kbd translate="no">{ text::language::tr_in("key of the keyboard", key) }</kbd></dt><dd>{ tr(does) }</dd></div> }
        </dl>
    }
}
