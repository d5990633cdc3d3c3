//! Opening a text file that the visitor chose.

use js_sys::Uint8Array;
use web_sys::{Event, HtmlInputElement};
use yew::{Callback, TargetCast};

use crate::platform;

/// Reads the file that the visitor has just chosen. `done` gets its name, and either its bytes or the reason for a
/// refusal. [`controls::judged::text_in`] makes a text of the bytes.
pub fn read_chosen(
    event: &Event,
    bytes_max: usize,
    done: Callback<(String, Result<Uint8Array, String>)>,
) {
    let Some(input) = event.target_dyn_into::<HtmlInputElement>() else {
        return;
    };
    let Some(file) = input.files().and_then(|files| files.get(0)) else {
        return;
    };
    // The field is emptied, so that the visitor can correct the file and choose it again.
    input.set_value("");
    let name = file.name();
    if file.size() > bytes_max as f64 {
        let most = bytes_max / (1024 * 1024);
        let why = format!("it is too large. At most {most} MiB can be opened here.");
        return done.emit((name, Err(why)));
    }
    platform::read_bytes(&file, move |bytes| done.emit((name, Ok(bytes))));
}

/// Why something was refused.
#[derive(Clone, PartialEq)]
pub enum FileError {
    /// What is wrong with the text in the box.
    Text(String),
    /// What is wrong with a file. Its text does not get into the box, so that nobody uses it by mistake.
    File { name: String, why: String },
}

impl FileError {
    /// The words for the visitor.
    pub fn words(&self) -> String {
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
