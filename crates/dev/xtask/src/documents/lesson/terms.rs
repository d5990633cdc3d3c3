//! Terms of the field in a lesson: `[[quorum]]` and `[[quorum|majority]]`.
//!
//! The page has their definitions in its head. `web/js/manual/learn.js` shows one beside its word.

#[path = "../../../../../narration/src/glossary/spelling.rs"]
mod spelling;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use pulldown_cmark::{Event, LinkType, Tag, TagEnd};
use serde_json::{Map, Value as Json, json};

use crate::documents::language::{Language, read_json};
use crate::documents::scripts::CARDS;

/// How a term begins. It is no `<button>`, which can't go on in the next line, and may leave a comma alone there.
pub const START: &str = r#"<span class="term" role="button" tabindex="0" aria-haspopup="dialog""#;

/// The entries of the program's glossary, by the key of each word that leads to one.
pub struct Glossary(BTreeMap<String, Json>);

impl Glossary {
    /// Reads it from the facts of the gallery.
    ///
    /// # Errors
    /// If these can't be read.
    pub fn read(root: &Path) -> Result<Self, String> {
        let facts = read_json(&root.join(CARDS).join("facts.json"))?;
        let mut entries = BTreeMap::new();
        for entry in facts["glossary"].as_array().into_iter().flatten() {
            let others = entry["also"].as_array().into_iter().flatten();
            for word in others.chain([&entry["name"]]).filter_map(Json::as_str) {
                entries.insert(spelling::key(word), entry.clone());
            }
        }
        Ok(Self(entries))
    }

    /// The definitions of some terms, for the head of a page.
    ///
    /// # Errors
    /// If the glossary lacks one.
    pub fn definitions(
        &self,
        terms: &BTreeSet<String>,
        language: &Language,
    ) -> Result<String, String> {
        if terms.is_empty() {
            return Ok(String::new());
        }
        let mut definitions = Map::new();
        for term in terms {
            let key = spelling::key(term);
            let entry = self.0.get(&key);
            let entry = entry.ok_or_else(|| format!("the glossary has no term “{term}”"))?;
            let [name, means] =
                ["name", "means"].map(|field| entry[field].as_str().unwrap_or_default());
            let shown = language.tr_in("term", name);
            let mut definition = json!({ "name": shown, "means": language.tr_in("", means) });
            if shown != name {
                definition["english"] = json!(name);
            }
            if language.find("", means).is_none() {
                definition["lang"] = json!("en");
            }
            definitions.insert(key, definition);
        }
        let json = Json::Object(definitions)
            .to_string()
            .replace('<', "\\u003c");
        Ok(format!(
            "<script type=\"application/json\" id=\"term-definitions\">{json}</script>\n"
        ))
    }
}

/// Turns the terms into buttons, and adds them to `terms`.
pub fn mark<'a>(mut events: Vec<Event<'a>>, terms: &mut BTreeSet<String>) -> Vec<Event<'a>> {
    let mut is_open = false;
    for event in &mut events {
        let html = match event {
            Event::Start(Tag::Link {
                link_type: LinkType::WikiLink { .. },
                dest_url: term,
                ..
            }) => {
                is_open = true;
                terms.insert(term.to_string());
                format!("{START} data-term=\"{}\"><dfn>", spelling::key(term))
            }
            Event::End(TagEnd::Link) if is_open => {
                is_open = false;
                "</dfn></span>".to_owned()
            }
            _ => continue,
        };
        *event = Event::InlineHtml(html.into());
    }
    events
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::documents::page::ManualPage;
    use crate::project::Project;

    const PLACE: &str = "docs/learn/lag.md";

    fn definitions(text: &str, language: &Language) -> Result<String, String> {
        let page = ManualPage::read(PLACE, text)?;
        Glossary::read(Project::find().root())?.definitions(&page.terms, language)
    }

    #[test]
    fn a_term_is_a_button() {
        let page = ManualPage::read(PLACE, "[[stale read|old]], [more](done.md)").unwrap();
        assert_eq!(
            page.body,
            format!(
                "<p>{START} data-term=\"staleread\"><dfn>old</dfn></span>, \
                 <a href=\"learn-done.html\">more</a></p>\n"
            )
        );
    }

    #[test]
    fn each_spelling_is_defined_in_the_language_of_the_page() {
        let catalogue = json!({ "contexts": { "term": { "leader": "<líder" } } });
        let head = definitions("[[Primaries]]", &Language::new("es", catalogue)).unwrap();
        for part in [
            r#""primary":{"#,
            r#""name":"\u003clíder""#,
            r#""english":"leader""#,
        ] {
            assert!(head.contains(part), "{head}");
        }
    }

    #[test]
    fn an_unknown_term_is_refused() {
        let error = definitions("[[zebra]]", &Language::english()).unwrap_err();
        assert_eq!(error, "the glossary has no term “zebra”");
    }

    #[test]
    fn a_term_in_an_answer_is_refused() {
        assert!(ManualPage::read(PLACE, "Who?\n\n- [x] The [[leader]]\n\n> So.").is_err());
    }
}
