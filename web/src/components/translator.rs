//! Loads the catalogue of the page's language, and has the page drawn again in that language.

use std::cell::RefCell;
use std::rc::Rc;

use gloo_timers::callback::Timeout;
use text::catalogue::Catalogue;
use text::language::{ENGLISH, speak_english};
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::language::{increment_change_count, requested_tag};
use crate::platform;

/// The catalogue for a language. English needs none.
type Found = Result<Option<&'static Catalogue>, String>;

thread_local! {
    /// The catalogues that have been read, by their paths. They stay, because the page may still have their texts.
    static READ: RefCell<Vec<(String, &'static Catalogue)>> = const { RefCell::new(Vec::new()) };
}

/// Keeps the page in the language that is wanted. It draws only the error of a bad or missing catalogue.
#[component]
pub fn Translator(props: &AppProps) -> Html {
    let error = use_state_eq(|| None::<String>);
    {
        let (app, error) = (props.app.clone(), error.setter());
        use_effect_with(requested_tag(&app), move |tag| {
            let asked = tag.clone();
            // The page may want another language before this one has come.
            let wait = Rc::new(());
            let is_awaited = Rc::downgrade(&wait);
            let heard = Callback::from(move |found: Found| {
                if is_awaited.strong_count() > 0 {
                    error.set(found.as_ref().err().cloned());
                    speak(&app, found.ok().flatten().map(|found| (&*asked, found)));
                }
            });
            match text::language::catalogues_for(tag) {
                Ok(names) => find(names.into_iter().map(str::to_owned).collect(), heard),
                Err(why) => heard.emit(Err(format!("The story’s language is “{tag}”, but {why}."))),
            }
            move || drop(wait)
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

/// Calls `open` once the page is in the language that is wanted, or can't be. So what a link names gets its name in that
/// language. [`Translator`] says what has gone wrong.
pub fn in_wanted_language(app: &AppContext, open: impl Fn() + 'static) {
    let (app, tag) = (app.clone(), requested_tag(app));
    let Ok(names) = text::language::catalogues_for(&tag) else {
        return open();
    };
    let names = names.into_iter().map(str::to_owned).collect();
    let heard = Callback::from(move |found: Found| {
        if let Ok(found) = found
            && requested_tag(&app) == tag
        {
            speak(&app, found.map(|found| (&*tag, found)));
        }
        open();
    });
    find(names, heard);
}

/// Reads the first of these catalogues that the site has. There is at least one name.
fn find(mut names: Vec<String>, heard: Callback<Found>) {
    if names.last().is_some_and(|name| name == ENGLISH) {
        return heard.emit(Ok(None));
    }
    let path = format!("languages/{}.json", names.remove(0));
    if let Some(known) = known(&path) {
        return heard.emit(Ok(Some(known)));
    }
    let file = path.clone();
    let read = Callback::from(move |bytes: Option<Vec<u8>>| {
        match bytes {
        Some(bytes) => heard.emit(keep(&path, &bytes)),
        None if names.is_empty() => heard.emit(Err(format!(
            "The page stays English, because {path} did not load. Check that the site has this language, and your connection."
        ))),
        None => find(names.clone(), heard.clone()),
    }
    });
    platform::read_file_bytes(&file, read);
}

fn known(path: &str) -> Option<&'static Catalogue> {
    READ.with_borrow(|read| Some(read.iter().find(|(each, _)| each == path)?.1))
}

fn keep(path: &str, bytes: &[u8]) -> Found {
    if let Some(known) = known(path) {
        return Ok(Some(known));
    }
    let refused = |why| format!("The page stays English, because {path} can’t be used: {why}.");
    let catalogue = &*Box::leak(Box::new(Catalogue::read(bytes).map_err(refused)?));
    READ.with_borrow_mut(|read| read.push((path.to_owned(), catalogue)));
    Ok(Some(catalogue))
}

/// Shows the page in the language of this tag and catalogue, or in English.
fn speak(app: &AppContext, found: Option<(&str, &'static Catalogue)>) {
    let root = platform::document().and_then(|page| page.document_element());
    let tag = found.map_or(ENGLISH, |(tag, _)| tag);
    let Some(root) = root.filter(|root| root.get_attribute("lang").as_deref() != Some(tag)) else {
        return;
    };
    let _ = root.set_attribute("lang", tag);
    match found {
        Some((_, catalogue)) => text::language::speak(catalogue),
        None => speak_english(),
    }
    if platform::focused().is_some_and(|it| it.matches(".ways .language") == Ok(true)) {
        // The list is drawn anew. On a phone it is then in the closed menu.
        let focus = || {
            [".more-ways", ".ways .language"]
                .into_iter()
                .for_each(platform::focus_on)
        };
        Timeout::new(0, focus).forget();
    }
    increment_change_count();
    app.on_language_changed();
}
