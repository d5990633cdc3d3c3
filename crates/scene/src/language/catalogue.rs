//! The file of a language: English texts, each with its translation.

use std::collections::BTreeMap;

use replication::scenario::as_json;
use serde_json::Value as Json;
use text::phrase::cut;

use super::pattern::{Pattern, parts};
use super::search::Search;
use super::sentences;

/// The size of the largest catalogue.
pub const BYTES_MAX: usize = 1 << 20;
/// The length of the longest text that is translated, and of its translation, in bytes.
const TEXT_MAX: usize = 2000;
/// The version of the format.
const VERSION: u64 = 1;
const FIELDS: [&str; 3] = ["version", "note", "texts"];

/// The translations of one language. The default one has none.
#[derive(Debug, Default)]
pub struct Catalogue {
    /// The texts without placeholders.
    pub(super) plain: BTreeMap<String, String>,
    pub(super) patterns: Vec<Pattern>,
    /// The names and values of the open story, each with what is shown for it.
    pub(super) names: BTreeMap<String, String>,
}

impl Catalogue {
    /// Reads a catalogue's file. Its JSON may have comments and the like, as that of a scenario.
    ///
    /// # Errors
    /// The error names the place, its value and what is allowed.
    pub fn read(file: &[u8]) -> Result<Self, String> {
        if file.len() > BYTES_MAX {
            return Err("it is too large, and at most 1 MiB is allowed".to_owned());
        }
        let text = text::file::text(file).map_err(|why| why.said("a catalogue is JSON"))?;
        // Plain JSON need not be rewritten first.
        let file: Json = serde_json::from_str(&text).or_else(|_| {
            let json = as_json(&text).map_err(|why| why.to_string())?;
            serde_json::from_str(&json).map_err(|why| format!("it is not JSON: {why}"))
        })?;
        if file["version"] != VERSION {
            let version = cut(&file["version"].to_string(), 40);
            return Err(format!(
                "“version” is {version}, and only {VERSION} is allowed"
            ));
        }
        let mut fields = file
            .as_object()
            .into_iter()
            .flat_map(|fields| fields.keys());
        if let Some(field) = fields.find(|field| !FIELDS.contains(&field.as_str())) {
            let (field, known) = (cut(field, 40), FIELDS.join(", "));
            return Err(format!(
                "it has a field “{field}”, and only these are allowed: {known}"
            ));
        }
        let texts = file["texts"].as_object();
        let texts =
            texts.ok_or("“texts” must be an object: English texts, each with its translation")?;
        let mut pairs = Vec::new();
        for (english, translation) in texts {
            let translation = checked(english, translation)
                .map_err(|why| format!("the translation of “{}” {why}", cut(english, 80)))?;
            pairs.push((english.as_str(), translation));
        }
        let mut catalogue = Catalogue::default();
        for (english, translation) in &pairs {
            catalogue.add(english, translation);
            if english.starts_with([',', ':', ';']) {
                // It goes on from any other text.
                catalogue.add(&format!("{{}}{english}"), &format!("{{}}{translation}"));
            }
        }
        // A caption shows the first sentence apart from the others.
        for (english, translation) in pairs {
            let (english, translation) = (sentences::split(english), sentences::split(translation));
            if english.len() > 1 && english.len() == translation.len() {
                let sentences = english.into_iter().zip(translation);
                sentences.for_each(|(english, translation)| catalogue.add(english, translation));
            }
        }
        Ok(catalogue)
    }

    /// Adds a text, unless it is there already, or its translation has a placeholder of another sentence.
    fn add(&mut self, english: &str, translation: &str) {
        match Pattern::new(english, translation) {
            Ok(pattern) if pattern.words.len() > 1 => self.patterns.push(pattern),
            Ok(_) if !self.plain.contains_key(english) => {
                self.plain
                    .insert(english.to_owned(), translation.to_owned());
            }
            _ => {}
        }
    }

    /// Takes on the title and the names of a story. They stay as they are, unless the catalogue has this story.
    pub(super) fn open<'a>(&mut self, title: &'a str, names: impl Iterator<Item = &'a str>) {
        // Each round of the playground adds to its title.
        let first = title.split([',', ':']).next().unwrap_or(title);
        let has_story = self.plain.contains_key(title) || self.plain.contains_key(first);
        let shown = |name: &str| {
            let translation = self.plain.get(name).filter(|_| has_story);
            (
                name.to_owned(),
                translation.map_or(name, String::as_str).to_owned(),
            )
        };
        let title = Some(title).filter(|_| !has_story);
        self.names = names.chain(title).map(shown).collect();
    }

    /// A text of the program in this language. A sentence that the catalogue lacks stays English. `None` if all do.
    pub fn translate(&self, text: &str) -> Option<String> {
        by_sentences(text, |sentences| Search::translate(self, sentences))
    }

    /// The same without placeholders.
    pub(super) fn quote(&self, text: &str) -> Option<String> {
        by_sentences(text, |sentences| self.plain.get(sentences).cloned())
    }
}

/// The translation in an entry. An empty one is the English text.
fn checked<'a>(english: &'a str, translation: &'a Json) -> Result<&'a str, String> {
    let Some(translation) = translation.as_str() else {
        let value = cut(&translation.to_string(), 40);
        return Err(format!("is {value}, and only a text is allowed"));
    };
    if translation.len() > TEXT_MAX {
        let bytes = translation.len();
        return Err(format!(
            "has {bytes} bytes, and at most {TEXT_MAX} are allowed"
        ));
    }
    if let Err(unknown) = Pattern::new(english, translation) {
        let known = match &parts(english).1[..] {
            [] => "this text has none".to_owned(),
            names => format!("only these are allowed: {{{}}}", names.join("}, {")),
        };
        return Err(format!(
            "has the placeholder {{{}}}, and {known}",
            cut(unknown, 40)
        ));
    }
    Ok(if translation.is_empty() {
        english
    } else {
        translation
    })
}

/// Translates a text from its beginning, each time with as many sentences as `find` knows together.
fn by_sentences(text: &str, find: impl Fn(&str) -> Option<String>) -> Option<String> {
    if text.len() > TEXT_MAX {
        return None;
    }
    let words = text.trim_start();
    let mut whole = text[..text.len() - words.len()].to_owned();
    let mut edges = sentences::starts(words);
    edges.push(words.len());
    let mut first = 0;
    while first + 1 < edges.len() {
        let up_to = |last: usize| words[edges[first]..edges[last]].trim_end();
        let mut lasts = (first + 1..edges.len()).rev();
        let found = lasts.find_map(|last| Some((last, find(up_to(last))?)));
        let (last, said) = found.unwrap_or_else(|| (first + 1, up_to(first + 1).to_owned()));
        let space = &words[edges[first] + up_to(last).len()..edges[last]];
        whole += &said;
        if space != " " || !sentences::is_closed(&said) {
            whole += space;
        }
        first = last;
    }
    (whole != text).then_some(whole)
}
