//! The texts in JSON files that the program contains.

use std::path::Path;

use scene::language::CatalogueEntry;
use serde_json::Value as Json;

use crate::{entry, read};

/// Each file, with the fields whose texts the page shows.
const FILES: [(&str, &[&str]); 1] = [("crates/replication/fixes.json", &["name"])];

/// All of them.
pub fn texts() -> Result<Vec<CatalogueEntry>, String> {
    let mut texts = Vec::new();
    for (file, fields) in FILES {
        let json = serde_json::from_str(&read(Path::new(file))?);
        let json: Json = json.map_err(|why| format!("{file}: {why}"))?;
        texts.extend(texts_of(&json, fields).iter().map(|text| entry("", text)));
    }
    Ok(texts)
}

/// The texts that these fields have, at any depth. A field may also have a list of texts.
pub fn texts_of<'a>(json: &'a Json, fields: &[&str]) -> Vec<&'a str> {
    let of_field = |(field, value): (&String, &'a Json)| match value {
        _ if !fields.contains(&field.as_str()) => texts_of(value, fields),
        Json::Array(all) => all.iter().filter_map(Json::as_str).collect(),
        _ => value.as_str().into_iter().collect(),
    };
    match json {
        Json::Object(all) => all.iter().flat_map(of_field).collect(),
        Json::Array(all) => all.iter().flat_map(|it| texts_of(it, fields)).collect(),
        _ => Vec::new(),
    }
}
