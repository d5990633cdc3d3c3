//! Which language the page is in: that of the address, else the visitor's, else the story's, else the browser's.

use std::cell::{Cell, RefCell};

use scene::language::{ENGLISH, of_story};
use text::address::Fragment;
use text::language::best_match;
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::shipped_languages::{ORIGINAL, TRANSLATED, TRANSLATED_BY};
use crate::app::stories;
use crate::platform;

/// Where a choice is kept: the visitor's for later visits, and that of an address until the tab is closed.
/// `web/js/manual/docs.js` keeps it there, too.
const KEY: &str = "replicascope.language";

thread_local! {
    /// The last choice, of the visitor or of an address. It is `None` until the storages have been read.
    static CHOSEN: RefCell<Option<String>> = const { RefCell::new(None) };
    static CHANGES: Cell<u32> = const { Cell::new(0) };
}

/// The tag that the address or the visitor has chosen. It is empty if neither has.
fn chosen() -> String {
    let kept = || platform::kept_in(&platform::tab_storage()?, KEY);
    let kept = || kept().or_else(|| platform::kept(KEY));
    // The page is first drawn before it follows its address, and a page without a run is not drawn again.
    let named = || platform::fragment().shared().0.language;
    let first = || named().or_else(kept).unwrap_or_default();
    CHOSEN.with_borrow_mut(|chosen| chosen.get_or_insert_with(first).clone())
}

/// Takes on the language of an address. It stays when the visitor goes to another story.
pub fn follow(tag: &str) {
    CHOSEN.set(Some(tag.to_owned()));
    if let Some(storage) = platform::tab_storage() {
        platform::keep_in(&storage, KEY, tag);
    }
}

/// The tag of the page's language.
pub fn wanted(app: &AppContext) -> String {
    let store = app.store();
    let story = of_story(&store.scenario);
    let chosen = Some(chosen()).filter(|tag| !tag.is_empty());
    chosen.unwrap_or_else(|| story.or(of_browser()).unwrap_or(ENGLISH).to_owned())
}

/// The shipped language that the browser prefers. A figure ignores it, because it should match the text around it.
fn of_browser() -> Option<&'static str> {
    thread_local! {
        static PREFERRED: Option<&'static str> = {
            let shipped = Vec::from_iter(TRANSLATED.iter().chain([&ORIGINAL]).map(|(tag, _)| *tag));
            best_match(&platform::languages(), &shipped).filter(|_| !platform::is_framed())
        };
    }
    PREFERRED.with(|tag| tag.filter(|tag| *tag != ENGLISH && !stories::is_small()))
}

/// How often the language in use has changed. What keeps words has this as its key, and so is drawn anew.
pub fn changes() -> u32 {
    CHANGES.get()
}

/// Counts such a change.
pub fn note_change() {
    CHANGES.set(CHANGES.get() + 1);
}

/// The list in which the visitor chooses. It also has the language of an address or a story, if that is another one.
#[component]
pub fn LanguageChoice(props: &AppProps) -> Html {
    let wanted = wanted(&props.app);
    let list = use_node_ref();
    {
        let list = list.clone();
        use_effect_with(wanted.clone(), move |tag| platform::set_value(&list, tag));
    }
    let app = props.app.clone();
    let onchange = Callback::from(move |event: Event| {
        if let Some(tag) = platform::changed::<String>(&event) {
            choose(&app, &tag);
        }
    });
    let option = |(tag, name): (&str, &str)| {
        html! { <option value={tag.to_owned()} lang={tag.to_owned()} translate="no" selected={tag == wanted}>{ name }</option> }
    };
    let is_shipped = wanted == ORIGINAL.0 || TRANSLATED.iter().any(|(tag, _)| wanted == *tag);
    html! {
        <select ref={list} class="language" aria-label={tr!("Language")} {onchange}>
            { option(ORIGINAL) }
            if !is_shipped { { option((&wanted, &wanted)) } }
            <optgroup label={tr(TRANSLATED_BY)}>{ for TRANSLATED.map(option) }</optgroup>
        </select>
    }
}

fn choose(app: &AppContext, tag: &str) {
    // An address that names the old language would bring it back.
    let translated = |address: Fragment| match address.part("lang") {
        Some(_) => address.with("lang", tag),
        None => address,
    };
    let was_shown = stories::is_shown();
    if platform::fragment().part("lang").is_some() {
        platform::replace_fragment(&translated(platform::fragment()));
    }
    if was_shown {
        stories::note_address();
    }
    stories::note_playground(&translated(stories::playground_address()));
    platform::keep(KEY, tag);
    follow(tag);
    app.player().changed();
}
