//! The panel beside the stage, with one tab open at a time. On a phone it is a sheet below the stage.

use text::tr;
use yew::prelude::*;

use crate::app::chunks::{Late, LateView};
use crate::app::context::{AppContext, AppProps};
use crate::platform;
use app_logic::store::PanelTab;

const OPEN_TAB: &str = ".inspector [aria-selected=true]";

/// The tabs, and the open one. Beside the designs of “Compare”, only the settings have a meaning.
#[component]
pub fn Inspector(props: &AppProps) -> Html {
    let (app, store) = (&props.app, props.app.store());
    use_effect_with(store.panel, |_| platform::focus_on(OPEN_TAB));
    let Some(open) = store.panel else {
        return Html::default();
    };
    let tabs: &[PanelTab] = if store.shows_survey {
        &[PanelTab::Settings]
    } else {
        &PanelTab::ALL
    };
    let open = if tabs.contains(&open) { open } else { tabs[0] };
    let onkeydown = {
        let app = app.clone();
        Callback::from(move |event: KeyboardEvent| {
            if let Some(tab) = tab_for(&event.key(), tabs, open) {
                event.prevent_default();
                app.show_panel(Some(tab));
            }
        })
    };
    html! {
        <>
            <div class="inspector-head">
                <div role="tablist" aria-label={tr!(context: "at the side of the page", "Panel")} {onkeydown}>
                    for tab in tabs { { button(app, *tab, *tab == open) } }
                </div>
                <button type="button" class="quiet icon" aria-label={tr!("Close the panel")} onclick={app.callback(|app: &AppContext| app.show_panel(None))}>{ "✕" }</button>
            </div>
            // It scrolls, and may contain nothing that takes the focus. With a key, each tab begins at its top.
            for tab in [open] {
                <div key={tab as usize} class="inspector-body" role="tabpanel" aria-label={tab.title()} tabindex="0">{ content(app, tab) }</div>
            }
        </>
    }
}

fn button(app: &AppContext, tab: PanelTab, is_open: bool) -> Html {
    html! {
        <button
            type="button"
            role="tab"
            aria-selected={is_open.to_string()}
            tabindex={if is_open { "0" } else { "-1" }}
            onclick={app.callback(move |app| app.show_panel(Some(tab)))}
        >{ tab.title() }</button>
    }
}

/// The tab to which a key leads.
fn tab_for(key: &str, tabs: &[PanelTab], open: PanelTab) -> Option<PanelTab> {
    let place = tabs.iter().position(|tab| *tab == open)?;
    let place = match key {
        "ArrowRight" => place + 1,
        "ArrowLeft" => place + tabs.len() - 1,
        "Home" => 0,
        "End" => tabs.len() - 1,
        _ => return None,
    };
    Some(tabs[place % tabs.len()])
}

fn content(app: &AppContext, tab: PanelTab) -> Html {
    let app = app.clone();
    match tab {
        PanelTab::Settings if app.store().shows_survey => {
            html! { <Late app={app.always_restarting()} view={LateView::Knobs}/> }
        }
        PanelTab::Settings => html! { <Late {app} view={LateView::Knobs}/> },
        PanelTab::Why => html! { <Late {app} view={LateView::Why}/> },
        PanelTab::Fixes => html! { <Late {app} view={LateView::Fixes}/> },
        PanelTab::Often => html! { <Late {app} view={LateView::Often}/> },
    }
}
