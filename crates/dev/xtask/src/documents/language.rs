//! The language of a page, and its catalogue: see `crates/text/src/catalogue/file.rs`.

use std::fs;
use std::path::Path;

use serde_json::Value as Json;
use text::escape;

use crate::site;

/// The tag of the language in which everything is written.
pub const ENGLISH: &str = "en";

/// A language in which pages are written.
pub struct Language {
    /// Its tag, such as `es`.
    pub tag: String,
    catalogue: Json,
}

impl Language {
    /// A language with the JSON of its catalogue.
    pub fn new(tag: &str, catalogue: Json) -> Self {
        let tag = tag.to_owned();
        Self { tag, catalogue }
    }

    /// English, which needs no catalogue.
    pub fn english() -> Self {
        Self::new(ENGLISH, Json::Null)
    }

    /// English, and then each language whose catalogue in a folder has lessons. The program also reads catalogues that
    /// are not plain JSON, so one of those is only named, and the site is still built.
    ///
    /// # Errors
    /// If the folder can't be read.
    pub fn all_in(folder: &Path) -> Result<Vec<Self>, String> {
        let mut all = vec![Self::english()];
        for name in site::files_of(folder)? {
            let is_tag = |tag: &&str| tag.chars().all(|it| it.is_alphanumeric() || it == '-');
            let tag = name.strip_suffix(".json").filter(is_tag);
            if let Some(tag) = tag.filter(|tag| *tag != ENGLISH) {
                match read_json(&folder.join(&name)) {
                    Ok(json) if json["contexts"]["lesson"].is_null() => {}
                    Ok(json) => all.push(Self::new(tag, json)),
                    Err(why) => eprintln!("{why}. Lessons in {tag} need plain JSON in UTF-8."),
                }
            }
        }
        Ok(all)
    }

    /// Whether nothing is translated.
    pub fn is_english(&self) -> bool {
        self.tag == ENGLISH
    }

    /// The translation of a text, if the catalogue has one. Most texts have an empty context.
    pub fn find(&self, context: &str, english: &str) -> Option<&str> {
        let texts = match context {
            "" => &self.catalogue["texts"],
            context => &self.catalogue["contexts"][context],
        };
        texts[english].as_str().filter(|it| !it.trim().is_empty())
    }

    /// All contexts of the catalogue, and the empty one.
    pub fn contexts(&self) -> impl Iterator<Item = &str> {
        let named = self.catalogue["contexts"].as_object().into_iter().flatten();
        named.map(|(name, _)| name.as_str()).chain([""])
    }

    /// The translation of a text, or else the text.
    pub fn tr_in<'a>(&'a self, context: &str, english: &'a str) -> &'a str {
        self.find(context, english).unwrap_or(english)
    }

    /// A text that `msg!` has marked, as HTML, with its `{placeholders}` filled.
    pub fn markup(&self, context: &str, english: &str, arguments: &[(&str, &str)]) -> String {
        let mut text = self.tr_in(context, english).to_owned();
        for (name, value) in arguments {
            text = text.replace(&format!("{{{name}}}"), value);
        }
        escape::markup(&text).to_string()
    }

    /// The name of a page of the site in this language: `learn.es.html`. The manuals have only one name.
    pub fn page(&self, name: &str) -> String {
        match name.strip_suffix(".html") {
            Some(start) if !self.is_english() && is_translated(name) => {
                format!("{start}.{}.html", self.tag)
            }
            _ => name.to_owned(),
        }
    }

    /// The error for a translation that can't be used.
    pub fn refuse(&self, english: &str, why: &str) -> String {
        let tag = &self.tag;
        format!("languages/{tag}.json: the translation of “{english}” {why}")
    }
}

/// Whether the page with this English name is also written in other languages.
pub fn is_translated(name: &str) -> bool {
    [super::GALLERY, "learn.html"].contains(&name) || name.starts_with("learn-")
}

/// Reads a file of plain JSON.
///
/// # Errors
/// If it is missing, or is something else.
pub fn read_json(path: &Path) -> Result<Json, String> {
    let text = fs::read_to_string(path).map_err(|error| error.to_string());
    let json = text.and_then(|text| serde_json::from_str(&text).map_err(|why| why.to_string()));
    json.map_err(|why| format!("{}: {why}", path.display()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::project::Project;

    #[test]
    fn only_a_catalogue_with_lessons_gets_pages_and_no_other_stops_the_build() {
        let folder = Project::find().target().join("tmp/languages");
        fs::create_dir_all(&folder).unwrap();
        for (name, text) in [
            ("de.json", "// German\n{\"version\": 1, \"texts\": {}}"),
            ("fr.json", r#"{"version": 1, "texts": {}}"#),
            (
                "pl.json",
                r#"{"version": 2, "texts": {}, "contexts": {"lesson": {}}}"#,
            ),
        ] {
            fs::write(folder.join(name), text).unwrap();
        }
        let all = Language::all_in(&folder).unwrap();
        assert_eq!(Vec::from_iter(all.iter().map(|it| &it.tag)), ["en", "pl"]);
    }
}
