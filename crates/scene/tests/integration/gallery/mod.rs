//! The pictures and `facts.json` in `web/stories/cards` are those that the stories give. They are kept as files, so that
//! neither the gallery nor the site's build needs an engine. `cargo xtask fix` writes them again.
//!
//! A chapter's `folder` says where its files are: `puzzles`, `figures` or `histories`. Without it, they are in `scenarios`.
//! Beside `file` and `title`, a story's entry in `web/stories/index.json` may have:
//!
//! - `terms`: the field's words for what it shows. The search finds them, and the card shows the first one.
//! - `at_ms`: its key moment, if the one that its text or its run gives is not the best.
//! - `promise`: which of the promises that it expects is on its card.
//! - `also_in`: another chapter whose filter shows it.
//! - `twin_of`: a story that makes the same point. The gallery lists only that one.

pub mod card;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::{env, fs};

use narration::glossary::TERMS;
use replication::primitives::time::SimTime;
use replication::scenario::Scenario;
use serde_json::{Map, Value as Json, json};

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../..");

#[test]
fn the_cards_show_what_the_stories_do() {
    let folder = Path::new(ROOT).join("web/stories/cards");
    let made = files().unwrap();
    if env::var_os("UPDATE").is_some() {
        fs::remove_dir_all(&folder).unwrap();
        fs::create_dir(&folder).unwrap();
        for (name, text) in &made {
            fs::write(folder.join(name), text).unwrap();
        }
    }
    let mut kept = BTreeMap::new();
    for path in test_support::files(&folder) {
        let name = path.file_name().unwrap().display().to_string();
        kept.insert(name, fs::read_to_string(path).unwrap());
    }
    let mut names: BTreeSet<&String> = made.keys().chain(kept.keys()).collect();
    names.retain(|name| made.get(*name) != kept.get(*name));
    assert!(
        names.is_empty(),
        "{names:?} in web/stories/cards are out of date: run cargo xtask fix"
    );
}

#[test]
fn a_twin_and_a_second_chapter_name_something_that_the_gallery_lists() {
    let entries = entries().unwrap();
    let index: Json = serde_json::from_str(&read("web/stories/index.json").unwrap()).unwrap();
    let chapters = index["chapters"].as_array().unwrap();
    for entry in &entries {
        if let Some(file) = entry.get("twin_of") {
            let is_it = |other: &Json| other["file"] == *file && other["twin_of"].is_null();
            assert!(entries.iter().any(is_it), "{entry}");
        }
        if let Some(name) = entry.get("also_in") {
            assert!(chapters.iter().any(|it| it["chapter"] == *name), "{entry}");
        }
    }
}

/// Each file's name and text.
fn files() -> Result<BTreeMap<String, String>, String> {
    let mut files = BTreeMap::new();
    let mut stories = Map::new();
    for entry in entries()? {
        let file = entry["file"].as_str().ok_or("a story has no file")?;
        let in_file = |why| format!("{file}: {why}");
        let text = text(entry["folder"].as_str().unwrap_or("scenarios"), file)?;
        let mut facts = if entry["folder"] == "histories" {
            card::facts_of_history(&text)
        } else {
            let still = card::at_key_moment(&text, &entry).map_err(in_file)?;
            let facts = card::facts(still.run().scenario(), &entry).map_err(in_file)?;
            files.insert(format!("{file}.svg"), card::picture(&still));
            facts
        };
        if entry["folder"].is_string() {
            facts["folder"] = entry["folder"].clone();
        }
        stories.insert(file.to_owned(), facts);
    }
    let glossary = TERMS.iter();
    let glossary: Vec<Json> = glossary
        .map(|term| {
            let also: Vec<&str> = term.aliases().collect();
            json!({ "name": term.name, "also": also, "means": term.definition })
        })
        .collect();
    let facts = json!({ "stories": stories, "glossary": glossary });
    files.insert("facts.json".to_owned(), facts.to_string());
    Ok(files)
}

/// The entries of all chapters in the index, each with the `folder` of its chapter.
pub fn entries() -> Result<Vec<Json>, String> {
    let index: Json = serde_json::from_str(&read("web/stories/index.json")?)
        .map_err(|error| format!("index.json: {error}"))?;
    let all = |list: &Json| list.as_array().cloned().unwrap_or_default();
    let mut entries = Vec::new();
    for chapter in all(&index["chapters"]) {
        for mut entry in all(&chapter["stories"]) {
            entry["folder"] = chapter["folder"].clone();
            entries.push(entry);
        }
    }
    Ok(entries)
}

pub fn text(folder: &str, file: &str) -> Result<String, String> {
    let with = |ending: &str| read(&format!("{folder}/{file}.{ending}"));
    with("txt").or(with(text_form::EXTENSION)).or(with("json"))
}

/// The scenario of a file, and the key moment that the text form gives it.
fn scenario(text: &str) -> Result<(Scenario, Option<SimTime>), String> {
    if text_form::is_text_form(text) {
        let figure = text_form::read(text).map_err(|error| error.to_string())?;
        return Ok((figure.scenario, Some(figure.picture_at)));
    }
    let scenario = Scenario::from_bytes(text.as_bytes()).map_err(|error| error.to_string())?;
    Ok((scenario, None))
}

fn read(path: &str) -> Result<String, String> {
    fs::read_to_string(Path::new(ROOT).join(path)).map_err(|error| format!("{path}: {error}"))
}
