//! Which language the page is in: that of the address, else the visitor's, else the story's.

use std::cell::{Cell, RefCell};

use scene::language::{ENGLISH, of_story};
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::stories;
use crate::platform;
use crate::platform::listeners::use_listener;

/// Where a choice is kept: the visitor's for later visits, and that of an address until the tab is closed.
const KEY: &str = "replicascope.language";

/// The languages in the menu, by their tags and their own names.
const SHIPPED: [(&str, &str); 3] = [(ENGLISH, "English"), ("es", "Español"), ("zh", "中文")];

thread_local! {
    /// The last choice, of the visitor or of an address. It is `None` until the storages have been read.
    static CHOSEN: RefCell<Option<String>> = const { RefCell::new(None) };
    static IS_TRANSLATING: Cell<bool> = const { Cell::new(false) };
}

/// The tag that the address or the visitor has chosen. It is empty if neither has.
pub fn chosen() -> String {
    let kept = || platform::kept_in(&platform::tab_storage()?, KEY);
    let kept = || kept().or_else(|| platform::kept(KEY)).unwrap_or_default();
    CHOSEN.with_borrow_mut(|chosen| chosen.get_or_insert_with(kept).clone())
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
    let story = of_story(&app.store().scenario).unwrap_or(ENGLISH);
    let chosen = Some(chosen()).filter(|tag| !tag.is_empty());
    chosen.unwrap_or_else(|| story.to_owned())
}

/// Whether the page or its story is in another language than English.
pub fn is_foreign(app: &AppContext) -> bool {
    wanted(app) != ENGLISH || of_story(&app.store().scenario).is_some_and(|tag| tag != ENGLISH)
}

/// Notes whether `web/language.js` has anything to do.
pub fn set_translating(is_translating: bool) {
    IS_TRANSLATING.set(is_translating);
}

/// Whether it has. The component is drawn again when the language changes.
#[hook]
pub fn use_translating() -> bool {
    let again = use_force_update();
    use_listener(platform::document, "translated", move |_| {
        again.force_update()
    });
    IS_TRANSLATING.get()
}

/// The row of the menu in which the visitor chooses.
pub fn choice(app: &AppContext) -> Html {
    let wanted = wanted(app);
    let button = |(tag, name): (&'static str, &'static str)| {
        let pressed = if wanted == tag { "true" } else { "false" };
        let onclick = app.does(move |app| choose(app, tag));
        html! { <button type="button" lang={tag} translate="no" aria-pressed={pressed} {onclick}>{ name }</button> }
    };
    html! {
        <div class="languages" role="group" aria-label="Language">
            <>{ for SHIPPED.into_iter().map(button) }</>
            if SHIPPED[1..].iter().any(|(tag, _)| wanted == *tag) { <small>{ "Translated by a model" }</small> }
        </div>
    }
}

fn choose(app: &AppContext, tag: &str) {
    let (fragment, part) = (platform::fragment(), format!("lang={}", chosen()));
    if fragment.contains(&part) {
        platform::replace_fragment(&fragment.replace(&part, &format!("lang={tag}")));
        stories::note_address();
    }
    platform::keep(KEY, tag);
    follow(tag);
    app.player().changed();
}
