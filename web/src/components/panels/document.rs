//! The scenario's text: to read, to edit, to paste or to open from a file.

use std::cell::RefCell;
use std::rc::Rc;

use controls::editing::lints;
use controls::judged::text_in;
use controls::links::address::{Address, StorySource};
use controls::storage::drafts::{self, Own};
use gloo_timers::callback::Timeout;
use js_sys::Uint8Array;
use replication::scenario::Scenario;
use replication::scenario::limits::FILE_BYTES;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::drafts::{SCENARIO, STORIES};
use crate::app::stories;
use crate::components::dialogs::help::use_modal;
use crate::components::widgets::text_file::{FileError, read_chosen};
use crate::platform;

/// The box shows this instead of a text that is too long for it.
const LONG: &str = "This text is too long to edit here. “Run this” runs all of it.";

/// The scenario's text in a dialog. If the text has an error, the dialog shows it, and the last valid scenario keeps
/// running.
#[component]
pub fn Document(props: &AppProps) -> Html {
    let app = &props.app;
    let dialog = use_node_ref();
    let text = use_node_ref();
    let refused = use_state(|| None::<FileError>);
    let is_draft = use_state_eq(|| false);
    // The text, if it is too long for the box.
    let long = use_state_eq(|| None::<Rc<str>>);
    use_modal(&dialog);
    // Shows what the visitor has written, or else the text of the run.
    let show = {
        let (text, app) = (text.clone(), app.clone());
        let (is_draft, refused, long) = (is_draft.setter(), refused.setter(), long.setter());
        Callback::from(move |()| {
            let of_run = text_of_run(&app);
            let draft = SCENARIO.kept().filter(|draft| *draft != of_run);
            is_draft.set(draft.is_some());
            let shown = draft.unwrap_or(of_run);
            let is_long = drafts::is_long(&shown);
            platform::set_value(&text, if is_long { "" } else { &shown });
            long.set(is_long.then(|| shown.into()));
            refused.set(None);
        })
    };
    use_effect_with((), {
        let show = show.clone();
        move |()| show.emit(())
    });
    let oninput = {
        let (text, long) = (text.clone(), long.clone());
        Callback::from(move |_: InputEvent| {
            if long.is_some() {
                SCENARIO.set_aside();
                long.set(None);
            }
            SCENARIO.keep(&platform::value_of(&text));
        })
    };
    let show_run = show.reform(|_: MouseEvent| SCENARIO.set_aside());
    let show_own = show.reform(|_: MouseEvent| SCENARIO.turn());
    let run = {
        let (app, text, refused) = (app.clone(), text.clone(), refused.setter());
        let long = (*long).clone();
        Callback::from(move |_: MouseEvent| {
            let typed = long
                .clone()
                .unwrap_or_else(|| platform::value_of(&text).into());
            match Scenario::from_typed(typed.as_bytes()) {
                Ok(scenario) => {
                    if let Some(doubt) = new_doubt(&scenario, &typed) {
                        return refused.set(Some(FileError::Doubt(doubt)));
                    }
                    SCENARIO.keep("");
                    let address = Address {
                        story: StorySource::Text(scenario.document.to_string()),
                        ..Address::default()
                    };
                    let own = Own {
                        title: &scenario.title,
                        address: &address.to_string(),
                        text: &typed,
                    };
                    STORIES.change(|kept| drafts::with_story(kept, own, &stories::shown()));
                    if scenario.title != app.store().scenario.title {
                        // Another story is opened as a link to it would be, and has runs of its own.
                        let often = app.store().often.then(String::new);
                        let address = Address { often, ..address };
                        return stories::go_to(&app, &address.to_string());
                    }
                    // Reading a long text takes a while. So the run begins in a turn of its own.
                    let app = app.clone();
                    Timeout::new(0, move || app.rewrite(Ok(scenario))).forget();
                }
                Err(error) => refused.set(Some(FileError::Text(error.to_string()))),
            }
        })
    };
    let opened = {
        let refused = refused.setter();
        Callback::from(move |(name, file): (String, Result<Uint8Array, String>)| {
            let text = match file
                .and_then(|bytes| text_in(&bytes.to_vec(), "A scenario is a text in JSON"))
            {
                Ok(text) => text,
                Err(why) => return refused.set(Some(FileError::File { name, why })),
            };
            SCENARIO.set_aside();
            SCENARIO.keep(&text);
            show.emit(());
            // A text with a mistake can be corrected here. Reading a long one takes a while, so it has a turn of its own.
            let refused = refused.clone();
            let check = move || {
                refused.set(match Scenario::from_typed(text.as_bytes()) {
                    Ok(scenario) => new_doubt(&scenario, &text).map(FileError::Doubt),
                    Err(error) => Some(FileError::Text(format!("{name}: {error}"))),
                });
            };
            Timeout::new(0, check).forget();
        })
    };
    let onfile =
        Callback::from(move |event: Event| read_chosen(&event, FILE_BYTES, opened.clone()));
    html! {
        <dialog ref={dialog} aria-labelledby="document-title" onclose={app.does(AppContext::close)}>
            <h2 id="document-title">{ "The scenario as text" }</h2>
            <p>
                { "This text describes the whole run, with your changes to the settings. Edit it, paste another one, or open a file. " }
                <a href="scenarios.html" target="_blank">{ "How to write a story" }</a>
            </p>
            if *is_draft {
                <p>{ "You have not run this text yet. " }<button type="button" class="link" onclick={show_run}>{ "Show the text of this run" }</button></p>
            }
            if SCENARIO.has_replaced() {
                <p><button type="button" class="link" onclick={show_own}>{ "Show my text again" }</button></p>
            }
            <label class="unseen" for="document-text">{ "Scenario, as JSON" }</label>
            <textarea
                id="document-text"
                ref={text}
                rows="16"
                spellcheck="false"
                autocomplete="off"
                placeholder={long.as_ref().map(|_| LONG)}
                {oninput}
                aria-invalid={refused.as_ref().is_some_and(FileError::is_text).then_some("true")}
                aria-describedby={refused.is_some().then_some("document-refused")}
            />
            if let Some(why) = &*refused { <p class="refused" id="document-refused" role="alert">{ why.words() }</p> }
            <div class="row">
                <button type="button" class="primary" onclick={run}>{ "Run this" }</button>
                <label class="file">
                    { "Open a file…" }
                    <input type="file" accept=".json,application/json,text/plain" onchange={onfile}/>
                </label>
                <button type="button" onclick={app.does(AppContext::close)}>{ "Close" }</button>
            </div>
        </dialog>
    }
}

thread_local! {
    /// The last doubt that the visitor has read.
    static SAID: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// What may be wrong with a scenario, unless the visitor has just read that.
fn new_doubt(scenario: &Scenario, text: &str) -> Option<String> {
    let warnings = lints::warnings(scenario, text).into_iter();
    let doubt = warnings
        .map(|warning| warning.to_string())
        .reduce(|one, other| one + " " + &other);
    let said = SAID.replace(doubt.clone());
    doubt.filter(|doubt| said.as_ref() != Some(doubt))
}

/// The text of the run: as the visitor typed it, if the scenario is still the same.
fn text_of_run(app: &AppContext) -> String {
    let store = app.store();
    let kept = STORIES.all();
    let mut own = drafts::stories(&kept).into_iter();
    // The address has the same scenario as the text, and is read much faster.
    let own = own.find(|own| {
        let address = || Address::read(own.address);
        own.title == store.scenario.title
            && address().is_ok_and(|address| {
                address.story == StorySource::Text(store.scenario.document.to_string())
            })
    });
    own.map_or_else(|| store.text(), |own| own.text.to_owned())
}
