//! `replicascope gallery`: adds the user's stories to the gallery of a built site.
//!
//! A *story* is a scenario. The site keeps each in `scenarios/NAME.json`, and lists them in `scenarios/index.json`: `{"chapters":
//! [{"chapter": …, "stories": [{"file": NAME, "title": …}]}]}`.

use std::ffi::{OsStr, OsString};
use std::path::Path;

use app_logic::storage::files::file_name;
use replication::scenario::as_json;
use replication::scenario::limits::FILE_BYTES;
use serde_json::{Value as Json, json};
use text::address::RESERVED_ROUTES;

use crate::input::source::{ScenarioFile, load};
use crate::output::files;
use crate::{Outcome, display_name, read_bytes};

const CHAPTER: &str = "Our stories";
/// The name of the site's list of stories.
const INDEX: &str = "index";

/// Writes each story as JSON, adds it to the site's list, and prints the names of the files.
pub fn gallery(site: &Path, stories: &[OsString]) -> Result<Outcome, String> {
    let path_of = |name: &str| site.join("scenarios").join(format!("{name}.json"));
    let mut index = read_index(&path_of(INDEX))?;
    let chapters = index["chapters"].as_array_mut().expect("it was checked");
    let (mut outputs, mut warnings) = (Vec::new(), Vec::new());
    for file in stories {
        let ScenarioFile {
            scenario,
            text,
            fragment,
            ..
        } = load(file)?;
        // A story that is given as a playground URL is named after the URL's fragment.
        let name = &*match fragment {
            Some(fragment) => file_name(&format!("our {fragment}")),
            None => story_name(file)?.to_owned(),
        };
        let path = path_of(name);
        if outputs.iter().any(|(other, _)| *other == path) {
            return Err(format!(
                "{}: the name {name:?} is not allowed: another of these files has it. Rename one",
                display_name(file)
            ));
        }
        let entries = our_stories(chapters);
        let entry = json!({ "file": name, "title": scenario.title });
        match entries.iter_mut().find(|old| old["file"] == name) {
            Some(old) => old["title"] = entry["title"].clone(),
            None => {
                warnings.extend(path.exists().then(|| {
                    let file = display_name(file);
                    format!("{file} replaces the site's story {name}. To keep both, rename it")
                }));
                entries.push(entry);
            }
        }
        // A JSON source is copied, since it names its preset (a real system's settings), which the parsed scenario no longer does.
        let json = as_json(&text).unwrap_or_else(|_| scenario.to_text() + "\n");
        outputs.push((path, json.into_bytes()));
    }
    outputs.push((path_of(INDEX), crate::json_line(&index).into_bytes()));
    files::write(&outputs)?;
    let names = outputs
        .iter()
        .map(|(path, _)| display_name(path.as_os_str()) + "\n");
    Ok(Outcome {
        warnings,
        ..Outcome::ok(String::from_iter(names))
    })
}

/// Reads the site's list of stories, and checks that it has an array `chapters`.
fn read_index(path: &Path) -> Result<Json, String> {
    let bytes = read_bytes(path.as_os_str(), FILE_BYTES)
        .map_err(|why| format!("{why}. SITE is the folder of a site, such as dist"))?;
    let index = serde_json::from_str::<Json>(&text::file::to_text(&bytes).unwrap_or_default());
    let index = index.ok().filter(|index| index["chapters"].is_array());
    index.ok_or_else(|| {
        format!(
            "{}: the file is not a story index: JSON of at most {FILE_BYTES} bytes, with an array \"chapters\"",
            display_name(path.as_os_str())
        )
    })
}

/// The entries of [`CHAPTER`]. It is added if it is missing.
fn our_stories(chapters: &mut Vec<Json>) -> &mut Vec<Json> {
    let is_ours = |chapter: &Json| chapter["chapter"] == CHAPTER && chapter["stories"].is_array();
    let position = chapters.iter().position(is_ours).unwrap_or_else(|| {
        chapters.push(json!({ "chapter": CHAPTER, "stories": [] }));
        chapters.len() - 1
    });
    let stories = chapters[position]["stories"].as_array_mut();
    stories.expect("the chapter was chosen for them")
}

/// A story's name in URLs: the name of its file, without the extension.
fn story_name(file: &OsStr) -> Result<&str, String> {
    let name = Path::new(file).file_stem().and_then(OsStr::to_str);
    let pages = RESERVED_ROUTES.map(|(page, _)| page);
    if let Some(name) = name.filter(|name| pages.contains(name)) {
        return Err(format!(
            "{}: the name {name:?} is not allowed for a story, because a page of the site has it. Give the file a name other than {}",
            display_name(file),
            pages.join(", ")
        ));
    }
    let is_allowed = |name: &&str| ![INDEX, "-"].contains(name) && !name.contains(['#', '?', '%']);
    name.filter(is_allowed).ok_or_else(|| {
        format!(
            "{}: this name is not allowed for a story: a file's name without #, ? and %, and not \"{INDEX}\"",
            display_name(file)
        )
    })
}
