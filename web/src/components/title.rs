//! The title of the browser's tab. Screen readers and people with many tabs tell pages apart by it.

use text::language::{tr, tr_title};
use yew::prelude::*;

use crate::app::context::AppProps;
use crate::pages::heading;
use crate::platform;

thread_local! {
    /// The document's title at startup.
    static SITE_TITLE: Option<String> = platform::document().map(|document| document.title());
}

/// Puts the name of the open page or story before the site's title. Renders nothing.
#[component]
pub fn Title(props: &AppProps) -> Html {
    let site = SITE_TITLE.with(|site| Some(tr(site.as_ref()?).to_owned()));
    let store = props.app.store();
    let name = match platform::fragment().page() {
        Some(page) => Some(heading(page)),
        None if platform::fragment().is_empty() => None,
        None if store.shows_survey => Some(text::tr!(context: "name of a page", "Compare")),
        None => Some(tr_title(&store.scenario.title)),
    };
    use_effect_with((name.map(str::to_owned), site), |(name, site)| {
        if let (Some(document), Some(site)) = (platform::document(), site) {
            let name = name.as_ref().map(|name| format!("{name} · {site}"));
            document.set_title(name.as_ref().unwrap_or(site));
        }
    });
    Html::default()
}
