//! Takes the puzzles, the histories and the key moments from the library's index. They are part of the program, because a site may have
//! replaced its copy of the index.

use std::path::Path;
use std::{env, fs};

use serde_json::Value as Json;

const INDEX: &str = "../../web/stories/index.json";

fn main() {
    println!("cargo::rerun-if-changed={INDEX}");
    let index = fs::read_to_string(INDEX).expect("the index can be read");
    let index: Json = serde_json::from_str(&index).expect("the index is JSON");
    let out = env::var_os("OUT_DIR").expect("Cargo names a folder");
    let write = |file: &str, code: String| {
        fs::write(Path::new(&out).join(file), code).expect("Cargo's folder can be written");
    };
    let levels = Vec::from_iter(entries(&index, "puzzles").map(|(name, _)| name));
    write("levels.rs", format!("{levels:?}"));
    let examples =
        entries(&index, "histories").map(|(name, title)| format!("{name:?}: {title:?},"));
    write(
        "examples.rs",
        format!("examples! {{ {} }}", String::from_iter(examples)),
    );
    let chapters = all(&index["chapters"]).iter();
    let stories = chapters.flat_map(|chapter| all(&chapter["stories"]));
    let moments = Vec::from_iter(stories.filter_map(|story| {
        let at_us = (story["at_ms"].as_f64()? * 1000.0).round() as u64;
        Some((story["file"].as_str()?, at_us))
    }));
    write("key_moments.rs", format!("{moments:?}"));
}

/// The entries of a list.
fn all(list: &Json) -> &[Json] {
    list.as_array().expect("a list")
}

/// The name and the title of each entry whose file is in this folder.
fn entries<'a>(index: &'a Json, folder: &'a str) -> impl Iterator<Item = (&'a str, &'a str)> {
    let text = |json: &'a Json| json.as_str().expect("a text");
    let chapters = all(&index["chapters"]).iter();
    chapters
        .filter(move |chapter| chapter["folder"] == folder)
        .flat_map(move |chapter| all(&chapter["stories"]))
        .map(move |entry| (text(&entry["file"]), text(&entry["title"])))
}
