//! The header of an embedded figure: its title, the full-screen button, and the link to the full app.
//!
//! A *figure* is the compact view of a run that authors embed in their own pages.

use text::tr;
use web_sys::{Document, Element};
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::routing;
use crate::components::panels::activities::activities;
use crate::platform;
use crate::platform::listeners::use_listener;

const ENTER_FULL_SCREEN_ICON: &str = "M1 5V1h4M9 1h4v4M13 9v4H9M5 13H1V9";
const LEAVE_FULL_SCREEN_ICON: &str = "M1 5h4V1M9 1v4h4M13 9H9v4M5 13V9H1";

/// The header. It is empty if the figure could not be opened.
pub fn figure_head(app: &AppContext) -> Html {
    html! {
        <@{routing::landmark_tag("header")} class="head-row">
            if routing::figure_error(app).is_none() {
                <h1>{ text::language::tr_title(&app.store().scenario.title) }</h1>
                // In the playground: the switch between one payment and continuous traffic.
                { activities(app) }
                <a class="quiet" href={routing::full_app_href(app)} onclick={refresh_href(app, routing::full_app_href)} target="_blank" rel="noopener">{ tr!("Open in Replicascope") }</a>
                <FullScreen app={app.clone()}/>
            }
        </@>
    }
}

/// Enters and leaves full screen. An iPhone has none, and neither has a frame without `allowfullscreen`, so there a link opens the
/// figure in a tab of its own.
#[component]
fn FullScreen(props: &AppProps) -> Html {
    let rerender = use_force_update();
    use_listener(platform::document, "fullscreenchange", move |_| {
        rerender.force_update()
    });
    let Some(document) = platform::document() else {
        return Html::default();
    };
    let (name, icon_path) = if document.fullscreen_element().is_some() {
        (tr!("Leave full screen"), LEAVE_FULL_SCREEN_ICON)
    } else {
        (tr!("Full screen"), ENTER_FULL_SCREEN_ICON)
    };
    let icon = html! { <svg width="14" height="14" viewBox="0 0 14 14" aria-hidden="true"><path d={icon_path}/></svg> };
    let own_url = |_: &AppContext| format!("#{}", platform::fragment());
    html! {
        if document.fullscreen_enabled() {
            <button type="button" class="full-screen" aria-label={name} title={name} onclick={move |_| toggle_full_screen(&document)}>{ icon }</button>
        } else if platform::is_framed() {
            <a class="full-screen" aria-label={name} title={name} href={own_url(&props.app)} onclick={refresh_href(&props.app, own_url)} target="_blank" rel="noopener">{ icon }</a>
        }
    }
}

fn toggle_full_screen(document: &Document) {
    if document.fullscreen_element().is_some() {
        document.exit_fullscreen();
    } else if let Some(root) = document.document_element() {
        // If the browser refuses, the figure stays as it is.
        _ = root.request_fullscreen();
    }
}

/// Gives a link its current target as it is clicked, because the URL follows the run with a delay.
fn refresh_href(app: &AppContext, target: fn(&AppContext) -> String) -> Callback<MouseEvent> {
    let app = app.clone();
    Callback::from(move |event: MouseEvent| {
        routing::write_url(&app);
        let link: Option<Element> = platform::closest(&event, "a");
        _ = link.map(|link| link.set_attribute("href", &target(&app)));
    })
}
