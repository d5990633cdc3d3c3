//! The stories of the site: the list of them. The stories are files next to the page,
//! loaded when they are chosen (see [`stories`](crate::app::stories)). The list is such a file too, so anyone who hosts the
//! site can add stories.

use std::rc::Rc;

use serde_json::Value as Json;
use yew::prelude::*;

use crate::platform;

/// A story that can be chosen.
#[derive(Clone, PartialEq)]
pub struct Story {
    /// The name of its file, without its ending.
    pub file: String,
    /// Its title.
    pub title: String,
    /// Whether another story makes the same point. Then only that one is offered.
    pub is_twin: bool,
    /// The `folder` of its chapter. It is empty, except for puzzles, known figures and histories.
    pub folder: String,
}

/// The address of a story's text, by the name of its file.
pub fn address_of(file: &str) -> String {
    format!("scenarios/{file}.json")
}

/// All stories in their order, once the site's list is loaded; empty before that.
#[hook]
pub fn use_stories() -> Rc<[Story]> {
    let stories = use_state(Rc::<[Story]>::default);
    let setter = stories.setter();
    use_effect_with((), move |()| {
        let heard = Callback::from(move |text: Option<String>| {
            setter.set(read(&text.unwrap_or_default()));
        });
        platform::read_file(&address_of("index"), heard);
    });
    (*stories).clone()
}

/// Reads the list. Anyone who hosts the site may have changed it, so entries that are not stories are left out.
fn read(list: &str) -> Rc<[Story]> {
    let list: Json = serde_json::from_str(list).unwrap_or_default();
    let text = |of: &Json, field: &str| of[field].as_str().unwrap_or_default().to_owned();
    let all = |of: &Json| of.as_array().cloned().unwrap_or_default();
    let story = |of: Json, chapter: &Json| Story {
        file: text(&of, "file"),
        title: text(&of, "title"),
        is_twin: of["twin_of"].is_string(),
        folder: text(chapter, "folder"),
    };
    let chapters = all(&list["chapters"]).into_iter();
    let stories = chapters.flat_map(|chapter| {
        let entries = all(&chapter["stories"]).into_iter();
        entries.map(move |entry| story(entry, &chapter))
    });
    stories.filter(|story| !story.file.is_empty()).collect()
}
