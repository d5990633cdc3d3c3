//! The texts that the scripts of a page show. A translated page has their translations in its head, as a small catalogue.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use serde_json::{Value as Json, json};
use text::language::{STORY_CONTEXT, TITLE_CONTEXT, template};

use super::language::{Language, read_json};
use super::{GALLERY, PageText};
use crate::site;

/// The context of `tr('…')` in a script.
const SITE: &str = "site";
/// The context of the chapters, terms and modes of stories.
const OF_CARDS: &str = "gallery";

/// The folder with the pictures and the facts of the gallery.
pub const CARDS: &str = "web/stories/cards";

/// The literals of `tr('…')` in all scripts.
///
/// # Errors
/// If a script can't be read.
pub fn of_all(root: &Path) -> Result<Vec<PageText>, String> {
    let mut scripts = of_gallery(root)?;
    scripts.extend(["manual/learn.js", "one-file/gallery.js"].map(str::to_owned));
    literals(root, &scripts)
}

fn of_gallery(root: &Path) -> Result<Vec<String>, String> {
    let files = site::files_of(&root.join("web/js/gallery"))?.into_iter();
    let scripts = files.filter(|name| name.ends_with(".js"));
    let mut scripts = Vec::from_iter(scripts.map(|name| format!("gallery/{name}")));
    scripts.push("manual/docs.js".to_owned());
    Ok(scripts)
}

fn literals(root: &Path, scripts: &[impl AsRef<str>]) -> Result<Vec<PageText>, String> {
    let mut texts = Vec::new();
    for name in scripts.iter().map(AsRef::as_ref) {
        let code = read(root, &format!("web/js/{name}"))?;
        for (at, call) in code.match_indices("tr('") {
            let literal = code[at + call.len()..].split('\'').next();
            if !code[..at].ends_with(char::is_alphanumeric) {
                texts.extend(literal.map(|it| (SITE.to_owned(), it.to_owned())));
            }
        }
    }
    Ok(texts)
}

/// What the cards say that the program does not: chapters, the titles of the list, terms and modes.
///
/// # Errors
/// If the list of stories or its facts can't be read.
pub fn of_cards(root: &Path) -> Result<Vec<PageText>, String> {
    let index = read_json(&root.join("web/stories/index.json"))?;
    let facts = read_json(&root.join(CARDS).join("facts.json"))?;
    let mut texts = Vec::new();
    for chapter in list(&index["chapters"]) {
        texts.extend(text(OF_CARDS, &chapter["chapter"]));
        for story in list(&chapter["stories"]) {
            texts.extend(text(TITLE_CONTEXT, &story["title"]));
            let facts = &facts["stories"][story["file"].as_str().unwrap_or_default()];
            let words = list(&story["terms"]).chain([&facts["kind"], &facts["mode"]]);
            texts.extend(words.filter_map(|it| text(OF_CARDS, it)));
        }
    }
    Ok(texts)
}

/// What the gallery takes from the program: promises, the glossary and, for the search, what happens in each story.
fn of_program(root: &Path) -> Result<Vec<PageText>, String> {
    let facts = read_json(&root.join(CARDS).join("facts.json"))?;
    let mut texts = Vec::new();
    for (_, story) in facts["stories"].as_object().into_iter().flatten() {
        texts.extend(text("", &story["promise"]));
        texts.extend(text(STORY_CONTEXT, &story["story"]));
    }
    for term in list(&facts["glossary"]) {
        texts.extend(text("term", &term["name"]));
        texts.extend(text("", &term["means"]));
    }
    Ok(texts)
}

/// The labels in the pictures of these stories. A picture does not say their contexts, so each comes with all that have it.
fn of_pictures<'a>(
    root: &Path,
    language: &Language,
    names: impl Iterator<Item = &'a str>,
) -> Result<Vec<PageText>, String> {
    let mut texts = Vec::new();
    for name in names {
        let picture = read(root, &format!("{CARDS}/{name}.svg"))?;
        for before in picture.split("</text>") {
            let label = before.rsplit('>').next().unwrap_or_default();
            let contexts = language
                .contexts()
                .filter(|it| language.find(it, label).is_some());
            texts.extend(contexts.map(|context| (context.to_owned(), label.to_owned())));
        }
    }
    Ok(texts)
}

/// All that the scripts of a page look up. `stories` are those that the page names.
///
/// # Errors
/// If a file can't be read.
pub fn of_page(
    root: &Path,
    language: &Language,
    name: &str,
    stories: &BTreeSet<String>,
) -> Result<Vec<PageText>, String> {
    if name == GALLERY {
        let files = site::files_of(&root.join(CARDS))?;
        let pictures = of_pictures(
            root,
            language,
            files.iter().filter_map(|it| it.strip_suffix(".svg")),
        )?;
        let own = literals(root, &of_gallery(root)?)?;
        return Ok([own, of_cards(root)?, of_program(root)?, pictures].concat());
    }
    let mut texts = literals(root, &["manual/docs.js", "manual/learn.js"])?;
    if name == "learn.html" {
        texts.extend(of_pictures(
            root,
            language,
            stories.iter().map(String::as_str),
        )?);
    }
    Ok(texts)
}

/// The element with the translations of these texts. It is data, so the page's policy allows it.
///
/// # Errors
/// If a translation has other placeholders than its text.
pub fn catalogue(texts: &[PageText], language: &Language) -> Result<String, String> {
    let mut catalogue = json!({ "texts": {}, "contexts": {} });
    for (context, english) in texts {
        let Some(translation) = language.find(context, english) else {
            continue;
        };
        let names = |text| BTreeSet::from_iter(template::parse(text).1);
        if context == SITE && names(english) != names(translation) {
            return Err(language.refuse(english, "must have the same {placeholders}"));
        }
        match context.as_str() {
            "" => catalogue["texts"][english] = json!(translation),
            context => catalogue["contexts"][context][english] = json!(translation),
        }
    }
    let json = catalogue.to_string().replace('<', "\\u003c");
    Ok(format!(
        "<script type=\"application/json\" id=\"translations\">{json}</script>\n"
    ))
}

fn list(json: &Json) -> impl Iterator<Item = &Json> {
    json.as_array().into_iter().flatten()
}

fn text(context: &str, json: &Json) -> Option<PageText> {
    let english = json.as_str().filter(|it| !it.is_empty())?;
    Some((context.to_owned(), english.to_owned()))
}

fn read(root: &Path, path: &str) -> Result<String, String> {
    fs::read_to_string(root.join(path)).map_err(|error| format!("{path}: {error}"))
}
