//! Reads a text file that the user has chosen in a file input, or dropped on the page.

use gloo_events::{EventListener, EventListenerOptions};
use js_sys::Uint8Array;
use wasm_bindgen::JsCast;
use web_sys::{DragEvent, Event, File, HtmlInputElement};
use yew::prelude::*;

use crate::platform;

/// Receives a file's name, and either its bytes or why it was rejected. [`app_logic::history_report::decode_file`] decodes the bytes.
pub type OnFile = Callback<(String, Result<Uint8Array, String>)>;

/// Reads the file that the user has just chosen.
pub fn read_chosen(event: &Event, bytes_max: usize, on_file: OnFile) {
    let Some(input) = event.target_dyn_into::<HtmlInputElement>() else {
        return;
    };
    let Some(file) = input.files().and_then(|files| files.get(0)) else {
        return;
    };
    // The field is emptied, so that the user can correct the file and choose it again.
    input.set_value("");
    read(&file, bytes_max, on_file);
}

/// Reads a file that is dropped anywhere on the page. The browser would leave the page to show it.
#[hook]
pub fn use_dropped_file(bytes_max: usize, on_file: OnFile) {
    let latest = use_mut_ref(Callback::noop);
    latest.replace(on_file);
    use_effect_with((), move |()| {
        let on_drag_event = move |event: &Event| {
            let data = event.unchecked_ref::<DragEvent>().data_transfer();
            let Some(data) = data.filter(|data| data.types().includes(&"Files".into(), 0)) else {
                return;
            };
            event.prevent_default();
            // The editor would put the file's text at its cursor.
            event.stop_propagation();
            let ("drop", Some(files)) = (event.type_().as_str(), data.files()) else {
                return;
            };
            let on_file = latest.borrow().clone();
            match (files.get(0), files.length()) {
                (Some(file), 1) => read(&file, bytes_max, on_file),
                (Some(file), _) => {
                    on_file.emit((file.name(), Err("drop one file at a time".to_owned())))
                }
                (None, _) => {}
            }
        };
        let options = EventListenerOptions {
            passive: false,
            ..EventListenerOptions::run_in_capture_phase()
        };
        let listeners = platform::document().map(|page| {
            ["dragover", "drop"].map(|name| {
                EventListener::new_with_options(&page, name, options, on_drag_event.clone())
            })
        });
        move || drop(listeners)
    });
}

fn read(file: &File, bytes_max: usize, on_file: OnFile) {
    let name = file.name();
    if file.size() > bytes_max as f64 {
        let most = bytes_max / (1024 * 1024);
        let why = format!("it is too large. At most {most} MiB can be opened here.");
        return on_file.emit((name, Err(why)));
    }
    platform::read_bytes(file, move |bytes| on_file.emit((name, Ok(bytes))));
}

/// Why an editor's input was rejected.
#[derive(Clone, PartialEq)]
pub enum FileError {
    /// What is wrong with the text in the box.
    Text(String),
    /// What is wrong with a file. Its text does not get into the box, so that nobody uses it by mistake.
    File { name: String, why: String },
}

impl FileError {
    /// The message for the user.
    pub fn message(&self) -> String {
        match self {
            FileError::Text(why) => why.clone(),
            FileError::File { name, why } => {
                let why = why.trim_end_matches('.');
                format!(
                    "“{name}” was not opened: {why}. The text in the box is what it was before."
                )
            }
        }
    }

    /// Whether the text in the box is wrong.
    pub fn is_text(&self) -> bool {
        matches!(self, FileError::Text(_))
    }
}
