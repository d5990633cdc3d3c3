//! Translation catalogues: the translations of one language, validated and indexed. [`crate::language`] translates with them.
//!
//! Texts are stored as [templates](template), in which each `{placeholder}` has become a numbered *hole*.
//! A *context* tells equal English texts apart, and a text with a count has several plural *forms*. `key` returns a text's
//! template, and the names of its placeholders.

mod file;
mod plural;
mod renamed;
#[cfg(test)]
mod tests;
mod version_1;

use std::collections::HashMap;

use crate::language::template::{self, HOLES_MAX};
use crate::language::{STORY_CONTEXT, TITLE_CONTEXT, Translations};
use crate::phrase::shorten;

pub use file::{BYTES_MAX, CatalogueEntry, CatalogueFile, VERSION};
pub use plural::{ENGLISH_PLURAL, PluralRule};

/// The length of the longest translation, in bytes.
const TEXT_MAX: usize = 4000;

/// The translations of one language.
#[derive(Debug)]
pub struct Catalogue {
    /// By context and then by English template: the translation, or its plural forms.
    texts: HashMap<String, HashMap<String, Vec<String>>>,
    /// `None` for format version 1, which has neither plural forms nor contexts.
    plural: Option<PluralRule>,
}

impl Catalogue {
    /// Parses and validates a catalogue file.
    ///
    /// # Errors
    /// The error names the entry, its value and what is allowed.
    pub fn parse(file: &[u8]) -> Result<Self, String> {
        Catalogue::from_file(&CatalogueFile::parse(file)?)
    }

    /// Validates and indexes the translations of a parsed file.
    ///
    /// # Errors
    /// As for [`Catalogue::parse`].
    pub fn from_file(file: &CatalogueFile) -> Result<Self, String> {
        let plural = PluralRule::parse(&file.plural);
        let plural = plural
            .map_err(|why| format!("“plural” is “{}”, but {why}", shorten(&file.plural, 80)))?;
        let form_count = if file.version == 1 {
            1
        } else {
            plural.form_count
        };
        let mut catalogue = Catalogue {
            texts: HashMap::new(),
            plural: (file.version > 1).then_some(plural),
        };
        for entry in &file.entries {
            let added = catalogue.add(entry, form_count);
            added.map_err(|why| format!("{} {why}", entry.location()))?;
        }
        // Old files also translate texts that they don't list: those with renamed replicas, and in version 1 similar texts.
        let mut implied =
            Vec::from_iter(file.entries.iter().filter_map(renamed::with_current_names));
        if file.version == 1 {
            implied.extend(version_1::implied_entries(&file.entries));
        }
        for entry in implied {
            // An implied entry may be invalid: its translation may use a placeholder of another sentence.
            let _ = catalogue.add(&entry, form_count);
        }
        Ok(catalogue)
    }

    /// Returns the translated forms of an entry of the English catalogue, with the placeholder names of that entry.
    pub fn translation_of(&self, entry: &CatalogueEntry) -> Option<Vec<String>> {
        let context = &entry.context;
        let (entry_key, allowed_names) = key(context, &entry.english);
        let allowed_names = allowed_names.unwrap_or_default();
        // Turns each hole of `form` back into the placeholder that has its number in `english`.
        let with_placeholders = |form: &str, english: &str| {
            let (_, names) = key(context, english);
            let names = names.unwrap_or_default();
            let name = |number: usize| {
                names
                    .get(number)
                    .filter(|name| allowed_names.contains(name))
            };
            let pieces = form
                .chars()
                .map(|character| match template::hole_number(character) {
                    Some(number) => name(number).map(|name| format!("{{{name}}}")),
                    None => Some(character.to_string()),
                });
            pieces.collect::<Option<String>>()
        };
        if self.plural.is_none() {
            // Version 1 has each English form as a text of its own.
            let translate = |english: &String| {
                let (template, _) = key(context, english);
                let count = None;
                with_placeholders(self.find(context, &template, count)?, english)
            };
            return entry.forms.iter().map(translate).collect();
        }
        let forms = self.texts.get(context)?.get(&entry_key)?;
        // Several forms are of no use to a text without a count.
        if forms.len() != 1 && entry.forms.len() <= 1 {
            return None;
        }
        forms
            .iter()
            .map(|form| with_placeholders(form, &entry.english))
            .collect()
    }

    /// Adds a text, unless it is there already, or a form of its translation is empty. The language has `forms` plural forms.
    fn add(&mut self, entry: &CatalogueEntry, forms: usize) -> Result<(), String> {
        let count = entry.forms.len();
        if count != 1 && count != forms {
            // A copy of the English catalogue has the two English forms wherever it is not translated yet.
            if count == 2 && entry.forms[1] == entry.english {
                return Ok(());
            }
            return Err(format!(
                "has {count} forms, and “plural” says that the language has {forms}"
            ));
        }
        let (key, names) = key(&entry.context, &entry.english);
        let forms = entry.forms.iter().map(|form| match &names {
            _ if form.len() > TEXT_MAX => Err(format!(
                "has {} bytes, and at most {TEXT_MAX} are allowed",
                form.len()
            )),
            _ if form.contains(|character| template::hole_number(character).is_some()) => {
                Err("has a control character, and only visible text is allowed".to_owned())
            }
            Some(names) => with_holes(form, names),
            None => Ok(form.clone()),
        });
        let forms = forms.collect::<Result<Vec<_>, _>>()?;
        if !forms.iter().any(String::is_empty) {
            let texts = self.texts.entry(entry.context.clone()).or_default();
            texts.entry(key).or_insert(forms);
        }
        Ok(())
    }
}

impl Translations for Catalogue {
    fn find(&self, context: &str, template: &str, count: Option<u64>) -> Option<&str> {
        let Some(plural) = &self.plural else {
            // Version 1 has no contexts, and no translation that depends on a count.
            return match count {
                Some(_) => None,
                None => Some(&self.texts.get("")?.get(template)?[0]),
            };
        };
        match &self.texts.get(context)?.get(template)?[..] {
            [only] => Some(only),
            forms => Some(forms.get(plural.form_index(count?)?)?),
        }
    }
}

/// Returns a text's lookup key (its template), and the names of its placeholders. A story's texts have none, and may have braces.
pub fn key<'a>(context: &str, english: &'a str) -> (String, Option<Vec<&'a str>>) {
    if [STORY_CONTEXT, TITLE_CONTEXT].contains(&context) {
        return (english.to_owned(), None);
    }
    let (key, names) = template::parse(english);
    (key, Some(names))
}

/// The template of a translation, with each hole numbered as the placeholder of the same name is in the English text.
fn with_holes(translation: &str, english_names: &[&str]) -> Result<String, String> {
    let (template, names) = template::parse(translation);
    if names.len().max(english_names.len()) > HOLES_MAX {
        return Err(format!(
            "has more than the {HOLES_MAX} placeholders that are allowed"
        ));
    }
    let renumbered = |character| {
        let Some(name) = template::hole_number(character).map(|number| names[number]) else {
            return Ok(character);
        };
        let index = english_names
            .iter()
            .position(|english_name| *english_name == name);
        index.map(template::hole).ok_or_else(|| {
            let known = match english_names {
                [] => "this text has none".to_owned(),
                names => format!("only these are allowed: {{{}}}", names.join("}, {")),
            };
            format!("has the placeholder {{{}}}, and {known}", shorten(name, 40))
        })
    };
    template.chars().map(renumbered).collect()
}
