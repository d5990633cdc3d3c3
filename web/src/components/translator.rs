//! Loads the catalogue of the page's language, and translates for `web/language.js`, which rewrites the page's texts.

use std::rc::Rc;

use scene::language::{self, Catalogue, ENGLISH};
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::language::{set_translating, wanted};
use crate::platform;

/// Keeps the page in the language that is wanted. It draws only the error of a bad or missing catalogue.
#[component]
pub fn Translator(props: &AppProps) -> Html {
    let app = &props.app;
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

fn speak(app: &AppContext, found: Option<(&str, Catalogue)>) {
    if let Some((_, catalogue)) = found {
        text::language::speak(Box::leak(Box::new(catalogue)));
    }
    app.player().changed();
}
