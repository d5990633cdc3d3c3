//! Loads the list of the site's stories (hand-written scenarios) from `scenarios/index.json`.
//!
//! The list and the stories are static files that are fetched at run time, so anyone who hosts the site can add stories.

use std::rc::Rc;

use serde_json::Value as Json;
use yew::prelude::*;

use crate::platform;

/// An entry in the list of stories.
#[derive(Clone, PartialEq)]
pub struct Story {
    /// The file name without its extension. This is also the story's name in URLs.
    pub name: String,
    /// The title, untranslated.
    pub title: String,
    /// Whether the story makes the same point as another one (`twin_of` in the list), and so is never suggested.
    pub is_duplicate: bool,
    /// The `folder` of the story's chapter: `puzzles`, `figures`, `histories`, or empty for an ordinary story.
    pub folder: String,
}

/// The relative URL of the story file with this name.
pub fn story_url(name: &str) -> String {
    format!("scenarios/{name}.json")
}

/// All stories in the order of the list. Empty until the list has loaded.
#[hook]
pub fn use_stories() -> Rc<[Story]> {
    let stories = use_state(Rc::<[Story]>::default);
    let setter = stories.setter();
    use_effect_with((), move |()| {
        let on_loaded = Callback::from(move |json: Option<String>| {
            setter.set(parse_list(&json.unwrap_or_default()));
        });
        platform::read_file(&story_url("index"), on_loaded);
    });
    (*stories).clone()
}

/// Parses `index.json`. The site's host may have edited it, so entries without a file name are skipped.
///
/// Its shape is `{"chapters": [{"folder": …, "stories": [{"file": …, "title": …, "twin_of": …}]}]}`.
fn parse_list(json: &str) -> Rc<[Story]> {
    let list: Json = serde_json::from_str(json).unwrap_or_default();
    let string = |value: &Json| value.as_str().unwrap_or_default().to_owned();
    let mut stories = Vec::new();
    for chapter in list["chapters"].as_array().into_iter().flatten() {
        for entry in chapter["stories"].as_array().into_iter().flatten() {
            stories.push(Story {
                name: string(&entry["file"]),
                title: string(&entry["title"]),
                is_duplicate: entry["twin_of"].is_string(),
                folder: string(&chapter["folder"]),
            });
        }
    }
    stories.retain(|story| !story.name.is_empty());
    stories.into()
}
