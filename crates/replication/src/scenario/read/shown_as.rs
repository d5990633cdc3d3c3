//! Reads `shown_as`: what each key stands for in the story, such as money or a cart. This only decides how the UI draws the key.

use super::clients::known_key;
use super::reader::Object;
use crate::scenario::error::{ReadResult, ScenarioError};

/// What a key is in the story.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ShownAs {
    /// `"text"`: its value, as it is.
    #[default]
    Text,
    /// `"money"`: a number of dollars, as a balance or a price.
    Money,
    /// `"photo"`: a picture, with the value under it.
    Photo,
    /// `"thread"`: a message; keys of this kind are one conversation.
    Thread,
    /// `"cart"`: a list of items.
    Cart,
    /// `"title"`: the title of a page.
    Title,
    /// `"counter"`: the digits of a number.
    Counter,
    /// `"document"`: a sheet of text.
    Document,
}

/// The variants by their names in files.
pub(crate) const NAMED: [(&str, ShownAs); 8] = [
    ("text", ShownAs::Text),
    ("money", ShownAs::Money),
    ("photo", ShownAs::Photo),
    ("thread", ShownAs::Thread),
    ("cart", ShownAs::Cart),
    ("title", ShownAs::Title),
    ("counter", ShownAs::Counter),
    ("document", ShownAs::Document),
];

/// Reads what each key is shown as. The default is plain text.
pub(crate) fn read(root: &Object<'_>, keys: &[String]) -> ReadResult<Vec<ShownAs>> {
    let mut by_key = vec![ShownAs::Text; keys.len()];
    let Some(input) = root.optional("shown_as") else {
        return Ok(by_key);
    };
    let object = input.any_object("an object of keys and what they are shown as")?;
    for (name, input) in object.fields() {
        // The error of `known_key` is a text that lists the known keys.
        let key = known_key(Some(name), keys).map_err(|known| {
            ScenarioError::new(input.pointer.clone(), format!("unknown key; {known}"))
        })?;
        by_key[usize::from(key.0)] = input.one_of(&NAMED)?;
    }
    Ok(by_key)
}
