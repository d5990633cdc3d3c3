//! The row of the Share dialog that downloads a SCORM package (a graded module for a learning platform).
//!
//! `web/js/scorm/save.js` builds the package, and is loaded only then.

use app_logic::links::sharing::Assignment;
use gloo_events::EventListener;
use text::{msg, tr};
use wasm_bindgen::JsValue;
use yew::prelude::*;

use crate::platform::{self, files};

/// The script's path. The single-file build has an element with this ID instead.
const SCRIPT: &str = "scorm/save.js";

const NOT_LOADED: &str =
    msg!("The package can’t be made: a script did not load. Check your connection, and try again.");

/// The contents of a package with one *figure*: the open run, as an embeddable view.
#[derive(Clone, PartialEq)]
pub struct Package {
    /// The figure, as HTML.
    pub element: AttrValue,
    /// What earns the grade.
    pub assignment: Assignment,
}

#[derive(PartialEq, Properties)]
pub struct Props {
    /// The package of the open run.
    pub package: Package,
    /// Called with each status message.
    pub on_status: Callback<String>,
}

/// A list of packages, and a button that saves one.
#[component]
pub fn Scorm(props: &Props) -> Html {
    let select = use_node_ref();
    let onclick = {
        let (select, package) = (select.clone(), props.package.clone());
        let on_status = props.on_status.clone();
        Callback::from(move |_: MouseEvent| {
            on_status.emit(tr!("Saving…").to_owned());
            if save(&platform::value_of(&select), &package, &on_status).is_err() {
                on_status.emit(tr(NOT_LOADED).to_owned());
            }
        })
    };
    // Each choice of contents is a name for the script, and a label.
    let open_run = match props.package.assignment {
        Assignment::Exercise | Assignment::Puzzle => ("exercise", tr!("This exercise")),
        Assignment::Playground | Assignment::Story => ("figure", tr!("This figure")),
    };
    let is_one_file =
        platform::document().is_some_and(|page| page.get_element_by_id(SCRIPT).is_some());
    let contents = [open_run, ("lessons", tr!("All lessons"))];
    // The single-file build offers only the open run.
    let contents = &contents[..if is_one_file { 1 } else { 2 }];
    html! {
        <div class="shared">
            <label for="share-scorm">{ tr!("Package for Moodle or Canvas, with a grade") }</label>
            <select id="share-scorm" ref={select}>
                for (index, (content, name)) in contents.iter().enumerate() {
                    <option value={format!("{content} 1.2")} selected={index == 0}>{ format!("{name} (SCORM 1.2)") }</option>
                    <option value={format!("{content} 2004")}>{ format!("{name} (SCORM 2004)") }</option>
                }
            </select>
            <button type="button" aria-label={tr!("Save the package")} {onclick}>{ tr!(context: "button", "Save") }</button>
        </div>
    }
}

/// Starts the script. It reads its arguments from the attributes of its own tag, and writes its answer there.
fn save(chosen: &str, package: &Package, on_status: &Callback<String>) -> Result<(), JsValue> {
    let document = platform::document().ok_or(JsValue::NULL)?;
    let script = files::script_element(SCRIPT)?;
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
        let (on_status, tag) = (on_status.clone(), script.clone());
        let listener = EventListener::once(&script, event, move |_| {
            let answer = tag.get_attribute("data-answer");
            on_status.emit(answer.unwrap_or_else(|| tr(NOT_LOADED).to_owned()));
            tag.remove();
        });
        listener.forget();
    }
    let body = document.body().ok_or(JsValue::NULL)?;
    body.append_child(&script).map(drop)
}
