//! Translation catalogues: the translations of one language, validated and indexed. [`crate::language`] translates with them.

mod file;
mod first_version;
mod plural;
mod renamed;
#[cfg(test)]
mod tests;

use std::collections::HashMap;

use crate::language::template::{self, HOLES_MAX};
use crate::language::{STORY, STORY_TITLE, Translations};
use crate::phrase::cut;

pub use file::{BYTES_MAX, CatalogueEntry, CatalogueFile, VERSION};
pub use plural::{ENGLISH_PLURAL, Plural};

/// The length of the longest translation, in bytes.
const TEXT_MAX: usize = 4000;

/// The translations of one language.
#[derive(Debug)]
pub struct Catalogue {
    /// By context and template: the translation, or its plural forms.
    texts: HashMap<String, HashMap<String, Vec<String>>>,
    /// A catalogue of version 1 has none, and no contexts either.
    plural: Option<Plural>,
}

impl Catalogue {
    /// Reads a catalogue's file.
    ///
    /// # Errors
    /// The error names the place, its value and what is allowed.
    pub fn read(file: &[u8]) -> Result<Self, String> {
        Catalogue::of(&CatalogueFile::read(file)?)
    }

    /// Checks the translations of a file.
    ///
    /// # Errors
    /// As for [`Catalogue::read`].
    pub fn of(file: &CatalogueFile) -> Result<Self, String> {
        let plural = Plural::read(&file.plural);
        let plural =
            plural.map_err(|why| format!("“plural” is “{}”, but {why}", cut(&file.plural, 80)))?;
        let forms = if file.version == 1 { 1 } else { plural.forms };
        let mut catalogue = Catalogue {
            texts: HashMap::new(),
            plural: (file.version > 1).then_some(plural),
        };
        for entry in &file.entries {
            let added = catalogue.add(entry, forms);
            added.map_err(|why| format!("{} {why}", entry.place()))?;
        }
        let mut implied = Vec::from_iter(file.entries.iter().filter_map(renamed::entry));
        if file.version == 1 {
            implied.extend(first_version::implied(&file.entries));
        }
        for entry in implied {
            // A sentence of a translation may have a placeholder of another sentence.
            let _ = catalogue.add(&entry, forms);
        }
        Ok(catalogue)
    }

    /// The translation of an entry of the English catalogue, with the placeholders of that entry.
    pub fn translation_of(&self, english: &CatalogueEntry) -> Option<Vec<String>> {
        let context = &english.context;
        let allowed = key(context, &english.english).1.unwrap_or_default();
        let named = |form: &str, english: &str| {
            let names = key(context, english).1.unwrap_or_default();
            let name = |number: usize| names.get(number).filter(|name| allowed.contains(name));
            let each = form.chars().map(|it| match template::number(it) {
                Some(number) => name(number).map(|name| format!("{{{name}}}")),
                None => Some(it.to_string()),
            });
            each.collect::<Option<String>>()
        };
        if self.plural.is_none() {
            let form = |it: &String| named(self.find(context, &key(context, it).0, None)?, it);
            return english.forms.iter().map(form).collect();
        }
        let forms = self.texts.get(context)?;
        let forms = forms.get(&key(context, &english.english).0)?;
        // Several forms are of no use to a text without a count.
        let forms = Some(forms).filter(|it| it.len() == 1 || english.forms.len() > 1)?;
        forms.iter().map(|it| named(it, &english.english)).collect()
    }

    /// Adds a text, unless it is there already, or a form of its translation is empty.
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
            _ if form.contains(|it| template::number(it).is_some()) => {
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
            let forms = self
                .texts
                .get("")?
                .get(template)
                .filter(|_| count.is_none());
            return Some(&forms?[0]);
        };
        match &self.texts.get(context)?.get(template)?[..] {
            [only] => Some(only),
            forms => Some(forms.get(plural.form(count?)?)?),
        }
    }
}

/// What a text is found by, and the names of its placeholders. The words of a story have none, and may have braces.
pub fn key<'a>(context: &str, english: &'a str) -> (String, Option<Vec<&'a str>>) {
    if [STORY, STORY_TITLE].contains(&context) {
        return (english.to_owned(), None);
    }
    let (key, names) = template::read(english);
    (key, Some(names))
}

/// A translation in which each placeholder is the hole that has its name in the English text.
fn with_holes(translation: &str, english: &[&str]) -> Result<String, String> {
    let (template, names) = template::read(translation);
    if names.len().max(english.len()) > HOLES_MAX {
        return Err(format!(
            "has more than the {HOLES_MAX} placeholders that are allowed"
        ));
    }
    let renumbered = |character| {
        let Some(name) = template::number(character).map(|number| names[number]) else {
            return Ok(character);
        };
        let place = english.iter().position(|each| *each == name);
        place.map(template::hole).ok_or_else(|| {
            let known = match english {
                [] => "this text has none".to_owned(),
                names => format!("only these are allowed: {{{}}}", names.join("}, {")),
            };
            format!("has the placeholder {{{}}}, and {known}", cut(name, 40))
        })
    };
    template.chars().map(renumbered).collect()
}
