//! Loads the translation catalogue of the requested language, and renders the page again in that language.

use std::cell::RefCell;
use std::rc::Rc;

use gloo_timers::callback::Timeout;
use text::catalogue::Catalogue;
use text::language::{ENGLISH, reset_to_english};
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::language::{increment_change_count, requested_tag};
use crate::platform;

/// The catalogue of a language, or why it did not load. English needs none.
type LoadResult = Result<Option<&'static Catalogue>, String>;

thread_local! {
    /// The loaded catalogues, by path. They are never freed, because the page may still borrow their texts.
    static LOADED: RefCell<Vec<(String, &'static Catalogue)>> = const { RefCell::new(Vec::new()) };
}

/// Keeps the page in the requested language. Renders only the error of a bad or missing catalogue.
#[component]
pub fn Translator(props: &AppProps) -> Html {
    let error = use_state_eq(|| None::<String>);
    {
        let (app, error) = (props.app.clone(), error.setter());
        use_effect_with(requested_tag(&app), move |tag| {
            let requested = tag.clone();
            // The effect's cleanup drops the guard, so that the result is ignored if another language is requested meanwhile.
            let guard = Rc::new(());
            let weak_guard = Rc::downgrade(&guard);
            let on_loaded = Callback::from(move |result: LoadResult| {
                if weak_guard.strong_count() > 0 {
                    error.set(result.as_ref().err().cloned());
                    let catalogue = result.ok().flatten();
                    switch_language(&app, catalogue.map(|catalogue| (&*requested, catalogue)));
                }
            });
            match text::language::catalogues_for(tag) {
                Ok(names) => load_first(names.into_iter().map(str::to_owned).collect(), on_loaded),
                Err(why) => {
                    on_loaded.emit(Err(format!("The story’s language is “{tag}”, but {why}.")))
                }
            }
            move || drop(guard)
        });
    }
    let Some(why) = &*error else {
        return Html::default();
    };
    let onclick = Callback::from({
        let error = error.setter();
        move |_: MouseEvent| error.set(None)
    });
    html! {
        <div class="error of-language" role="alert">
            <p>{ why }</p>
            <button type="button" {onclick}>{ "Close" }</button>
        </div>
    }
}

/// Calls `then` once the requested language is in use, or has failed to load. So a run that a link opens can be named in
/// that language. [`Translator`] reports any error.
pub fn after_language_loaded(app: &AppContext, then: impl Fn() + 'static) {
    let (app, tag) = (app.clone(), requested_tag(app));
    let Ok(names) = text::language::catalogues_for(&tag) else {
        return then();
    };
    let names = names.into_iter().map(str::to_owned).collect();
    let on_loaded = Callback::from(move |result: LoadResult| {
        if let Ok(catalogue) = result
            && requested_tag(&app) == tag
        {
            switch_language(&app, catalogue.map(|catalogue| (&*tag, catalogue)));
        }
        then();
    });
    load_first(names, on_loaded);
}

/// Loads the first of these catalogues that the site has. There is at least one name.
fn load_first(mut names: Vec<String>, on_loaded: Callback<LoadResult>) {
    // The last name is the language without its region, so this also covers `en-GB`.
    if names.last().is_some_and(|name| name == ENGLISH) {
        return on_loaded.emit(Ok(None));
    }
    let path = format!("languages/{}.json", names.remove(0));
    if let Some(catalogue) = cached(&path) {
        return on_loaded.emit(Ok(Some(catalogue)));
    }
    let request_path = path.clone();
    let on_read = Callback::from(move |bytes: Option<Vec<u8>>| {
        match bytes {
        Some(bytes) => on_loaded.emit(parse_and_cache(&path, &bytes)),
        None if names.is_empty() => on_loaded.emit(Err(format!(
            "The page stays English, because {path} did not load. Check that the site has this language, and your connection."
        ))),
        None => load_first(names.clone(), on_loaded.clone()),
    }
    });
    platform::read_file_bytes(&request_path, on_read);
}

fn cached(path: &str) -> Option<&'static Catalogue> {
    LOADED.with_borrow(|loaded| {
        let (_, catalogue) = loaded.iter().find(|(loaded_path, _)| loaded_path == path)?;
        Some(*catalogue)
    })
}

fn parse_and_cache(path: &str, bytes: &[u8]) -> LoadResult {
    if let Some(catalogue) = cached(path) {
        return Ok(Some(catalogue));
    }
    let to_message = |why| format!("The page stays English, because {path} can’t be used: {why}.");
    let catalogue = &*Box::leak(Box::new(Catalogue::parse(bytes).map_err(to_message)?));
    LOADED.with_borrow_mut(|loaded| loaded.push((path.to_owned(), catalogue)));
    Ok(Some(catalogue))
}

/// Shows the page in the language of this tag and catalogue, or in English.
fn switch_language(app: &AppContext, language: Option<(&str, &'static Catalogue)>) {
    let root = platform::document().and_then(|page| page.document_element());
    let tag = language.map_or(ENGLISH, |(tag, _)| tag);
    let Some(root) = root.filter(|root| root.get_attribute("lang").as_deref() != Some(tag)) else {
        return;
    };
    let _ = root.set_attribute("lang", tag);
    match language {
        Some((_, catalogue)) => text::language::set_translations(catalogue),
        None => reset_to_english(),
    }
    if platform::focused_element()
        .is_some_and(|element| element.matches(".ways .language") == Ok(true))
    {
        // The language menu is remounted and loses the focus. On a phone it is then hidden, so the menu's button gets the focus.
        let selectors = [".more-ways", ".ways .language"];
        let focus = move || selectors.into_iter().for_each(platform::focus_on);
        Timeout::new(0, focus).forget();
    }
    increment_change_count();
    app.on_language_changed();
}
