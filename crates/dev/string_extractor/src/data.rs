//! The texts in JSON files that the program contains, and the title of its page.

use std::path::Path;

use serde_json::Value as Json;
use text::catalogue::CatalogueEntry;

use crate::{entry, read};

/// Each file, with the fields whose texts the page shows.
const FILES: [(&str, &[&str]); 4] = [
    ("crates/replication/fixes.json", &["name", "price"]),
    ("crates/replication/variants.json", &["name"]),
    ("crates/replication/real_settings.json", &["fixes"]),
    (
        "crates/replication/preset_texts.json",
        &["system", "name", "version", "claims", "leaves_out"],
    ),
];

/// All of them.
pub fn texts() -> Result<Vec<CatalogueEntry>, String> {
    let page = read(Path::new("index.html"))?;
    let title = page
        .split_once("<title>")
        .and_then(|(_, rest)| rest.split_once('<'));
    let mut texts = vec![entry("", title.ok_or("index.html has no title")?.0)];
    for (file, fields) in FILES {
        let json = serde_json::from_str(&read(Path::new(file))?);
        let json: Json = json.map_err(|why| format!("{file}: {why}"))?;
        texts.extend(texts_of(&json, fields).iter().map(|text| entry("", text)));
    }
    Ok(texts)
}

/// The texts in these fields, at any depth, unless they have no letters.
pub fn texts_of<'a>(json: &'a Json, fields: &[&str]) -> Vec<&'a str> {
    let mut texts = Vec::new();
    collect(json, fields, false, &mut texts);
    texts.retain(|text| text.contains(char::is_alphabetic));
    texts
}

fn collect<'a>(json: &'a Json, fields: &[&str], is_within: bool, texts: &mut Vec<&'a str>) {
    match json {
        Json::String(text) if is_within => texts.push(text),
        Json::Array(all) => all
            .iter()
            .for_each(|it| collect(it, fields, is_within, texts)),
        Json::Object(all) => {
            for (field, value) in all {
                collect(
                    value,
                    fields,
                    is_within || fields.contains(&field.as_str()),
                    texts,
                );
            }
        }
        _ => {}
    }
}
