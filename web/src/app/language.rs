//! Chooses the UI language, and renders the language menu. Languages are identified by tags such as `es`.
//!
//! In order of priority: the URL's `lang` parameter, the user's saved choice, the open scenario's language, the browser's.

use std::cell::{Cell, RefCell};

use narration::story_language::declared_tag;
use text::address::Fragment;
use text::language::{ENGLISH, best_match};
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::routing;
use crate::app::shipped_languages::{SOURCE_LANGUAGE, TRANSLATIONS, TRANSLATIONS_HEADING};
use crate::platform;

/// The storage key of the chosen language. The user's choice goes to `localStorage`, and a URL's only to `sessionStorage`.
/// `web/js/manual/docs.js` uses the same key.
const LANGUAGE_KEY: &str = "replicascope.language";

thread_local! {
    /// The tag that the user or a URL chose last, or empty if neither has. `None` until it is first needed.
    static CHOSEN_TAG: RefCell<Option<String>> = const { RefCell::new(None) };
    static CHANGE_COUNT: Cell<u32> = const { Cell::new(0) };
}

/// The tag of the language that the UI should be in. Its translations may not have loaded yet.
pub fn requested_tag(app: &AppContext) -> String {
    let store = app.store();
    let scenario_tag = declared_tag(&store.scenario);
    let chosen = CHOSEN_TAG.with_borrow_mut(|tag| tag.get_or_insert_with(initial_choice).clone());
    if !chosen.is_empty() {
        return chosen;
    }
    scenario_tag.or(browser_tag()).unwrap_or(ENGLISH).to_owned()
}

/// The tag from the URL or from storage at startup. Empty if there is none.
fn initial_choice() -> String {
    // The URL is read here because the first render precedes routing, and a page without a run is not rendered again.
    let (parameters, _errors) = platform::fragment().shared_params();
    parameters
        .language
        .or_else(|| platform::load_from(&platform::tab_storage()?, LANGUAGE_KEY))
        .or_else(|| platform::load(LANGUAGE_KEY))
        .unwrap_or_default()
}

/// Chooses the language for this tab. The choice persists when the user navigates to a URL without `lang`.
pub fn set_for_tab(tag: &str) {
    CHOSEN_TAG.set(Some(tag.to_owned()));
    if let Some(storage) = platform::tab_storage() {
        platform::store_in(&storage, LANGUAGE_KEY, tag);
    }
}

/// The shipped language that the browser prefers, unless that is English.
/// `None` in an iframe or an embedded figure, which should match the text around it instead.
fn browser_tag() -> Option<&'static str> {
    thread_local! {
        static PREFERRED: Option<&'static str> = if platform::is_framed() {
            None
        } else {
            best_match(&platform::languages(), &shipped_tags())
        };
    }
    PREFERRED.with(|tag| tag.filter(|tag| *tag != ENGLISH && !routing::is_embedded()))
}

fn shipped_tags() -> Vec<&'static str> {
    let languages = TRANSLATIONS.iter().chain([&SOURCE_LANGUAGE]);
    languages.map(|(tag, _name)| *tag).collect()
}

/// How often the displayed language has changed. Components that cache text use this as their `key`, so they are remounted.
pub fn change_count() -> u32 {
    CHANGE_COUNT.get()
}

/// Call this when the displayed language has changed.
pub fn increment_change_count() {
    CHANGE_COUNT.set(CHANGE_COUNT.get() + 1);
}

/// The language menu. It lists the shipped languages, plus the current one if a URL or a scenario asks for another.
#[component]
pub fn LanguageMenu(props: &AppProps) -> Html {
    let current = requested_tag(&props.app);
    let select = use_node_ref();
    use_effect_with(current.clone(), {
        let select = select.clone();
        move |tag| platform::set_value(&select, tag)
    });
    let app = props.app.clone();
    let onchange = Callback::from(move |event: Event| {
        if let Some(tag) = platform::event_value::<String>(&event) {
            apply_user_choice(&app, &tag);
        }
    });
    let option = |(tag, name): (&str, &str)| {
        html! { <option value={tag.to_owned()} lang={tag.to_owned()} translate="no" selected={tag == current}>{ name }</option> }
    };
    let is_shipped = shipped_tags().iter().any(|tag| current == *tag);
    html! {
        <select ref={select} class="language" aria-label={tr!("Language")} {onchange}>
            { option(SOURCE_LANGUAGE) }
            if !is_shipped { { option((&current, &current)) } }
            <optgroup label={tr(TRANSLATIONS_HEADING)}>{ for TRANSLATIONS.map(option) }</optgroup>
        </select>
    }
}

/// Saves the user's choice, and writes it into the current URL and the playground's saved one. So a link opens in the
/// language of its sender.
fn apply_user_choice(app: &AppContext, tag: &str) {
    let with_new_lang = |url: Fragment| match url.param("lang") {
        None if tag == ENGLISH => url,
        _ => url.with_param("lang", tag),
    };
    // If the URL named the open run before, it still does. Without the mark, the change would count as a navigation.
    let was_url_in_sync = routing::is_url_in_sync();
    platform::replace_fragment(&with_new_lang(platform::fragment()));
    if was_url_in_sync {
        routing::mark_url_in_sync();
    }
    routing::save_playground_url(&with_new_lang(routing::playground_url()));
    platform::store(LANGUAGE_KEY, tag);
    set_for_tab(tag);
    app.player().refresh();
}
