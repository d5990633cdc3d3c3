//! Loads the catalogue of the page's language, and translates for `web/language.js`, which rewrites the page's texts.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use gloo_events::EventListener;
use replication::scenario::Scenario;
use scene::language::{self, Catalogue, ENGLISH};
use serde_json::{Value as Json, json};
use web_sys::Element;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::language::{set_translating, wanted};
use crate::platform::{self, files};

const SCRIPT: &str = "language.js";

thread_local! {
    /// The tag of the catalogue in use.
    static SPOKEN: RefCell<String> = RefCell::new(ENGLISH.to_owned());
    /// The element of the script, once it is asked for.
    static REWRITER: RefCell<Option<Element>> = const { RefCell::new(None) };
    /// The open story.
    static STORY: RefCell<Option<Arc<Scenario>>> = const { RefCell::new(None) };
}

/// Keeps the page in the language that is wanted. It draws only the error of a bad or missing catalogue.
#[component]
pub fn Translator(props: &AppProps) -> Html {
    let app = &props.app;
    let story = &app.store().scenario;
    let last = STORY.replace(Some(Arc::clone(story)));
    if last.is_none_or(|last| !Arc::ptr_eq(&last, story)) {
        language::open(story);
    }
    let error = use_state_eq(|| None::<String>);
    {
        let (app, error) = (app.clone(), error.setter());
        use_effect_with(wanted(&app), move |tag| {
            let (asked, ended) = (tag.clone(), app.clone());
            // The page may want another language before this one has come.
            let wait = Rc::new(());
            let is_awaited = Rc::downgrade(&wait);
            let heard = Callback::from(move |found: Result<Option<Catalogue>, String>| {
                if is_awaited.strong_count() > 0 {
                    error.set(found.as_ref().err().cloned());
                    set_translating(true);
                    speak(&app, found.ok().flatten().map(|found| (&*asked, found)));
                }
            });
            match language::catalogues_for(tag) {
                Ok(names) => find(names.into_iter().map(str::to_owned).collect(), heard),
                Err(why) => heard.emit(Err(format!("The story’s language is “{tag}”, but {why}."))),
            }
            move || {
                drop(wait);
                set_translating(false);
                speak(&ended, None);
            }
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

/// Reads the first of these catalogues that the site has. There is at least one name.
fn find(mut names: Vec<String>, heard: Callback<Result<Option<Catalogue>, String>>) {
    if names.last().is_some_and(|name| name == ENGLISH) {
        return heard.emit(Ok(None));
    }
    let path = format!("languages/{}.json", names.remove(0));
    let file = path.clone();
    let read = Callback::from(move |bytes: Option<Vec<u8>>| {
        match bytes {
        None if names.is_empty() => heard.emit(Err(format!(
            "The page stays English, because {path} did not load. Check that the site has this language, and your connection."
        ))),
        None => find(names.clone(), heard.clone()),
        Some(bytes) => heard.emit(Catalogue::read(&bytes).map(Some).map_err(|why| {
            format!("The page stays English, because {path} can’t be used: {why}.")
        })),
    }
    });
    platform::read_file_bytes(&file, read);
}

/// Shows the page in the language of this tag and catalogue, or in English.
fn speak(app: &AppContext, found: Option<(&str, Catalogue)>) {
    let (tag, catalogue) = found.unwrap_or_else(|| (ENGLISH, Catalogue::default()));
    language::speak(catalogue);
    language::open(&app.store().scenario);
    SPOKEN.set(tag.to_owned());
    let script = REWRITER.with_borrow(Clone::clone).or_else(start);
    if let Some(script) = &script {
        // The script rewrites all texts whenever this is set.
        let _ = script.set_attribute("data-language", tag);
    }
    REWRITER.set(script);
    app.player().changed();
}

/// Starts the script. It asks by an event, so that the program needs no further function of the browser.
fn start() -> Option<Element> {
    let script = files::script(SCRIPT).ok()?;
    let asking = script.clone();
    EventListener::new(&script, "ask", move |_| {
        let texts = asking.get_attribute("data-texts").unwrap_or_default();
        let texts: Json = serde_json::from_str(&texts).unwrap_or_default();
        let texts = texts.as_array().into_iter().flatten();
        let answers: Json = texts.filter_map(Json::as_str).map(answer).collect();
        let _ = asking.set_attribute("data-texts", &answers.to_string());
    })
    .forget();
    platform::document()?.body()?.append_child(&script).ok()?;
    Some(script)
}

/// What is shown for a text, and the tag of its language if that is not the page's.
fn answer(text: &str) -> Json {
    let story = STORY.with_borrow(Clone::clone);
    let (shown, own) = match story.as_deref().filter(|it| language::is_authors(it, text)) {
        Some(story) => (
            language::retold(text),
            language::of_story(story).or(Some(ENGLISH)),
        ),
        None => (language::translated(text), None),
    };
    let own = own.filter(|own| shown.is_none() && SPOKEN.with_borrow(|spoken| spoken != own));
    json!([shown.as_deref().unwrap_or(text), own])
}
