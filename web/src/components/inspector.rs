//! The side panel, with the tabs Settings, Why, Fixes and How often. On a phone it is a sheet below the stage.

use text::tr;
use yew::prelude::*;

use crate::app::chunks::{Late, LateView};
use crate::app::context::{AppContext, AppProps};
use crate::platform;
use app_logic::store::PanelTab;

const OPEN_TAB_SELECTOR: &str = ".inspector [aria-selected=true]";

/// The tab bar, and the content of the open tab. The Compare page has only the tab Settings.
#[component]
pub fn Inspector(props: &AppProps) -> Html {
    let (app, store) = (&props.app, props.app.store());
    use_effect_with(store.panel, |_| platform::focus_on(OPEN_TAB_SELECTOR));
    let Some(open) = store.panel else {
        return Html::default();
    };
    let is_compare_page = store.shows_survey;
    let tabs: &[PanelTab] = if is_compare_page {
        &[PanelTab::Settings]
    } else {
        &PanelTab::ALL
    };
    let open = if tabs.contains(&open) { open } else { tabs[0] };
    let onkeydown = {
        let app = app.clone();
        Callback::from(move |event: KeyboardEvent| {
            if let Some(tab) = tab_for_key(&event.key(), tabs, open) {
                event.prevent_default();
                app.show_panel(Some(tab));
            }
        })
    };
    html! {
        <>
            <div class="inspector-head">
                <div role="tablist" aria-label={tr!(context: "at the side of the page", "Panel")} {onkeydown}>
                    for tab in tabs { { tab_button(app, *tab, *tab == open) } }
                </div>
                <button type="button" class="quiet icon" aria-label={tr!("Close the panel")} onclick={app.callback(|app: &AppContext| app.show_panel(None))}>{ "✕" }</button>
            </div>
            // The body is focusable, because it scrolls and may have no controls. The loop gives it a key, so each tab starts at its top.
            for tab in [open] {
                <div key={tab as usize} class="inspector-body" role="tabpanel" aria-label={tab.title()} tabindex="0">{ content(app, tab) }</div>
            }
        </>
    }
}

fn tab_button(app: &AppContext, tab: PanelTab, is_open: bool) -> Html {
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

/// The tab that a key press selects.
fn tab_for_key(key: &str, tabs: &[PanelTab], open: PanelTab) -> Option<PanelTab> {
    let index = tabs.iter().position(|tab| *tab == open)?;
    let index = match key {
        "ArrowRight" => index + 1,
        "ArrowLeft" => index + tabs.len() - 1,
        "Home" => 0,
        "End" => tabs.len() - 1,
        _ => return None,
    };
    Some(tabs[index % tabs.len()])
}

fn content(app: &AppContext, tab: PanelTab) -> Html {
    let app = app.clone();
    match tab {
        // On the Compare page, a changed setting applies to the whole run. `Late` loads the code of a view on demand.
        PanelTab::Settings if app.store().shows_survey => {
            html! { <Late app={app.always_restarting()} view={LateView::Knobs}/> }
        }
        PanelTab::Settings => html! { <Late {app} view={LateView::Knobs}/> },
        PanelTab::Why => html! { <Late {app} view={LateView::Why}/> },
        PanelTab::Fixes => html! { <Late {app} view={LateView::Fixes}/> },
        PanelTab::Often => html! { <Late {app} view={LateView::Often}/> },
    }
}
