//! The help dialog: what users can do, the legend of the stage, the keyboard shortcuts, and the version.

use app_logic::texts::help::{KEYS, MORE_KEYS, THINGS_TO_DO};
use text::tr;
use yew::prelude::*;

use crate::app::context::AppProps;
use crate::components::dialogs::modal::Modal;
use crate::components::stage::legend;

/// The dialog. The rest of the legend and the rarer shortcuts are collapsed.
#[component]
pub fn HelpDialog(props: &AppProps) -> Html {
    html! {
        <Modal app={props.app.clone()} class="help" title={tr!(context: "the help of the page", "Help")}>
            <ul>
                for suggestion in THINGS_TO_DO { <li>{ tr(suggestion) }</li> }
            </ul>
            <h3>{ tr!("On the stage") }</h3>
            { legend::basic_legend() }
            <details><summary>{ tr!("More signs") }</summary>{ legend::extended_legend() }</details>
            <div class="keyboard">
                <h3>{ tr!(context: "of the keyboard", "Keys") }</h3>
                { shortcut_list(&KEYS) }
                <details>
                    <summary>{ tr!("More keys") }</summary>
                    { shortcut_list(&MORE_KEYS) }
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

fn shortcut_list(keys: &[(&'static str, &'static str)]) -> Html {
    html! {
        <dl class="keys">
            for (key, action) in keys { <div><dt><kbd translate="no">{ text::language::tr_in("key of the keyboard", key) }</kbd></dt><dd>{ tr(action) }</dd></div> }
        </dl>
    }
}
