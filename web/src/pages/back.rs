//! The "Back" link on the pages that show no run, such as the glossary.

use text::tr;
use yew::prelude::*;

use crate::app::routing;
use crate::platform;

/// A link to where the user came from: a run, or another file of the site, such as a lesson. Users from outside get
/// the playground.
pub fn back_link() -> Html {
    let link = match (routing::return_url(), referring_file()) {
        (None, Some(href)) => {
            html! { <a class="back" {href} onclick={go_back}>{ tr!("← Back") }</a> }
        }
        (run, _) => {
            let href = format!("#{}", run.unwrap_or_else(routing::playground_url));
            html! { <a class="back" {href}>{ tr!("← Back to the run") }</a> }
        }
    };
    html! { <nav aria-label={tr!(context: "link to the page before", "Back")}>{ link }</nav> }
}

/// The referrer's URL, if it is another file of this site.
fn referring_file() -> Option<String> {
    let site = platform::page_url();
    let folder = &site[..site.rfind('/').map_or(0, |slash| slash + 1)];
    let referrer = platform::document()?.referrer();
    (referrer.starts_with(folder) && referrer != site).then_some(referrer)
}

/// Goes back through the browser's history, which also restores the scroll position. In a new tab, the link is followed instead.
fn go_back(click: MouseEvent) {
    let history = web_sys::window().and_then(|window| window.history().ok());
    if let Some(history) = history
        && history.length().is_ok_and(|length| length > 1)
        && !platform::opens_elsewhere(&click)
    {
        click.prevent_default();
        _ = history.back();
    }
}
