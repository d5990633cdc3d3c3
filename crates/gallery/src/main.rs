//! Writes the pictures and `facts.json` for `web/gallery`, so that the gallery needs no engine.
//!
//! Beside `file` and `title`, a story's entry in `web/stories/index.json` may have:
//!
//! - `terms`: the field's words for what it shows. The search finds them, and the card shows the first one.
//! - `at_ms`: the moment of its picture.
//! - `promise`: which of the promises that it expects is on its card.
//! - `also_in`: another chapter whose filter shows it.
//! - `twin_of`: a story that makes the same point. The gallery lists only that one.
//!
//! Trunk runs this for each site that it builds, and says in a variable where the site is.

mod card;

use std::path::Path;
use std::process::ExitCode;
use std::{env, fs};

use replication::scenario::Scenario;
use scene::glossary::TERMS;
use serde_json::{Map, Value as Json, json};

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");

fn main() -> ExitCode {
    let site = env::var_os("TRUNK_STAGING_DIR");
    let site = site.ok_or_else(|| "only Trunk calls this: see Trunk.toml".to_owned());
    match site.and_then(|site| write(&Path::new(&site).join("gallery"))) {
        Ok(()) => ExitCode::SUCCESS,
        Err(why) => {
            eprintln!("gallery: {why}");
            ExitCode::FAILURE
        }
    }
}

fn write(folder: &Path) -> Result<(), String> {
    let write = |name: &str, text: String| {
        let written = fs::create_dir_all(folder).and_then(|()| fs::write(folder.join(name), text));
        written.map_err(|error| format!("{name}: {error}"))
    };
    let mut stories = Map::new();
    for entry in entries()? {
        let file = entry["file"].as_str().ok_or("a story has no file")?;
        let in_file = |why| format!("{file}: {why}");
        let scenario = scenario(file).map_err(in_file)?;
        let facts = card::facts(&scenario, &entry).map_err(in_file)?;
        stories.insert(file.to_owned(), facts);
        let picture = card::picture(scenario, &entry).map_err(in_file)?;
        write(&format!("{file}.svg"), picture)?;
    }
    let glossary = TERMS.iter();
    let glossary: Vec<Json> = glossary
        .map(|term| json!({ "name": term.name, "also": term.also, "means": term.means }))
        .collect();
    let facts = json!({ "stories": stories, "glossary": glossary });
    write("facts.json", facts.to_string())
}

/// The entries of all chapters in the list of stories.
fn entries() -> Result<Vec<Json>, String> {
    let index: Json = serde_json::from_str(&read("web/stories/index.json")?)
        .map_err(|error| format!("index.json: {error}"))?;
    let all = |list: &Json| list.as_array().cloned().unwrap_or_default();
    let chapters = all(&index["chapters"]).into_iter();
    Ok(chapters.flat_map(|it| all(&it["stories"])).collect())
}

fn scenario(file: &str) -> Result<Scenario, String> {
    let text = read(&format!("scenarios/{file}.json"))?;
    Scenario::from_bytes(text.as_bytes()).map_err(|error| error.to_string())
}

fn read(path: &str) -> Result<String, String> {
    fs::read_to_string(Path::new(ROOT).join(path)).map_err(|error| format!("{path}: {error}"))
}
