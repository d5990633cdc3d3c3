//! The row of Share that saves a SCORM package. `web/js/scorm/save.js` makes it, and is loaded only then.

use app_logic::links::sharing::Assignment;
use gloo_events::EventListener;
use text::{msg, tr};
use wasm_bindgen::JsValue;
use yew::prelude::*;

use crate::platform::{self, files};

/// The script in the site. The page that is a single file has an element with this id instead.
const SCRIPT: &str = "scorm/save.js";

const NOT_LOADED: &str =
    msg!("The package can’t be made: a script did not load. Check your connection, and try again.");

/// What a package of one figure has.
#[derive(Clone, PartialEq)]
pub struct Package {
    /// The figure, as HTML.
    pub element: AttrValue,
    /// What earns the grade.
    pub assignment: Assignment,
}

/// The properties of the row.
#[derive(PartialEq, Properties)]
pub struct Props {
    /// The package of the open run.
    pub package: Package,
    /// Hears how the saving goes.
    pub told: Callback<String>,
}

/// A list of packages, and a button that saves one.
#[component]
pub fn Scorm(props: &Props) -> Html {
    let list = use_node_ref();
    let onclick = {
        let (list, package, told) = (list.clone(), props.package.clone(), props.told.clone());
        Callback::from(move |_: MouseEvent| {
            told.emit(tr!("Saving…").to_owned());
            if save(&platform::value_of(&list), &package, &told).is_err() {
                told.emit(tr(NOT_LOADED).to_owned());
            }
        })
    };
    let this = match props.package.assignment {
        Assignment::Exercise | Assignment::Puzzle => ("exercise", tr!("This exercise")),
        Assignment::Playground | Assignment::Story => ("figure", tr!("This figure")),
    };
    let is_one_file =
        platform::document().is_some_and(|page| page.get_element_by_id(SCRIPT).is_some());
    let contents = [this, ("lessons", tr!("All lessons"))];
    let contents = &contents[..if is_one_file { 1 } else { 2 }];
    html! {
        <div class="shared">
            <label for="share-scorm">{ tr!("Package for Moodle or Canvas, with a grade") }</label>
            <select id="share-scorm" ref={list}>
                for (place, (content, name)) in contents.iter().enumerate() {
                    <option value={format!("{content} 1.2")} selected={place == 0}>{ format!("{name} (SCORM 1.2)") }</option>
                    <option value={format!("{content} 2004")}>{ format!("{name} (SCORM 2004)") }</option>
                }
            </select>
            <button type="button" aria-label={tr!("Save the package")} {onclick}>{ tr!(context: "button", "Save") }</button>
        </div>
    }
}

/// Starts the script. It finds its task on its own tag, and leaves its answer there.
fn save(chosen: &str, package: &Package, told: &Callback<String>) -> Result<(), JsValue> {
    let document = platform::document().ok_or(JsValue::NULL)?;
    let script = files::script(SCRIPT)?;
    for (name, value) in [
        ("data-package", chosen),
        ("data-element", &package.element),
        ("data-assignment", package.assignment.name()),
        ("data-instruction", package.assignment.instruction()),
        ("data-confirmation", Assignment::confirmation()),
    ] {
        script.set_attribute(name, value)?;
    }
    for event in ["answer", "error"] {
        let (told, tag) = (told.clone(), script.clone());
        let listener = EventListener::once(&script, event, move |_| {
            let answer = tag.get_attribute("data-answer");
            told.emit(answer.unwrap_or_else(|| tr(NOT_LOADED).to_owned()));
            tag.remove();
        });
        listener.forget();
    }
    let body = document.body().ok_or(JsValue::NULL)?;
    body.append_child(&script).map(drop)
}
