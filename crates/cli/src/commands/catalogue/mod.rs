//! `replicascope catalogue`: compares a catalogue (the translations for one language) with the current English texts, and converts
//! it between JSON and gettext's PO.
//! An entry has an English text, a *context* that tells equal texts apart, and *forms*: one translation for each plural form.
//! `key` returns a text's lookup key, and the names of its placeholders.

mod placeholders;
mod po;

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::path::Path;

use text::catalogue::{
    BYTES_MAX, Catalogue, CatalogueEntry, CatalogueFile, PluralRule, VERSION, key,
};
use text::language::catalogues_for;
use text::number::count;

use crate::arguments::formats::CatalogueFormat;
use crate::output::Text;
use crate::{Outcome, display_name, read_bytes};

/// The built-in catalogues, by language tag. English is first.
pub const SHIPPED: [(&str, &str); 3] = [
    ("en", include_str!("../../../../../web/languages/en.json")),
    ("es", include_str!("../../../../../web/languages/es.json")),
    ("zh", include_str!("../../../../../web/languages/zh.json")),
];

/// A catalogue, matched against the current English texts.
struct Comparison {
    file: CatalogueFile,
    /// Each English entry, with the plural forms of its translation. There are none if it is missing.
    texts: Vec<(CatalogueEntry, Vec<String>)>,
    /// The translations that no current text uses.
    unused: Vec<CatalogueEntry>,
}

pub fn catalogue(name: &OsStr, format: CatalogueFormat) -> Result<Outcome, String> {
    let bytes = match SHIPPED.iter().find(|(tag, _)| name == *tag) {
        Some((_, text)) => text.as_bytes().to_vec(),
        None => read_bytes(name, BYTES_MAX)?,
    };
    let in_file = |why: String| format!("{}: {why}", display_name(name));
    let (mut file, fuzzy) = if po::is_po(&bytes) {
        po::read(&bytes).map_err(in_file)?
    } else {
        // Only PO can mark a translation as fuzzy (unreviewed).
        (CatalogueFile::parse(&bytes).map_err(in_file)?, 0)
    };
    // English as PO is the blank template for a new translation.
    let is_template = name == "en" && format == CatalogueFormat::Po;
    if is_template {
        file.entries.clear();
        file.note.clear();
    }
    let comparison = Comparison::of(file).map_err(in_file)?;
    let mut warnings = Vec::new();
    if fuzzy > 0 {
        let fuzzy = count(fuzzy, "translation is", "translations are");
        warnings.push(format!("{fuzzy} marked as fuzzy, and so left out"));
    }
    if comparison.file.version < VERSION
        && format != CatalogueFormat::Text
        && !comparison.unused.is_empty()
    {
        warnings.push(
            "version 1 has no contexts. If unused texts belong to a story of yours, move its title into the context \
             “story title”, and its other words into “story”"
                .to_owned(),
        );
    }
    let plural = PluralRule::parse(&comparison.file.plural).map_err(in_file)?;
    for (english, forms) in &comparison.texts {
        warnings.extend(placeholders::dropped(english, forms, &plural));
    }
    let language = if is_template {
        None
    } else {
        language_tag(name)
    };
    let text = match format {
        CatalogueFormat::Text => comparison.report(&display_name(name)),
        CatalogueFormat::Po => {
            po::write(&comparison, language.as_deref(), plural.form_count).into()
        }
        CatalogueFormat::Json => comparison.json().into(),
    };
    Ok(Outcome {
        warnings: warnings.into_iter().map(in_file).collect(),
        ..Outcome::ok(text)
    })
}

/// The language that a catalogue's file is named after.
fn language_tag(name: &OsStr) -> Option<String> {
    let tag = Path::new(name).file_stem()?.to_str()?.replace('_', "-");
    catalogues_for(&tag).ok()?;
    Some(tag)
}

impl Comparison {
    fn of(file: CatalogueFile) -> Result<Comparison, String> {
        let catalogue = Catalogue::from_file(&file)?;
        let [(_, english_json), ..] = SHIPPED;
        let english = CatalogueFile::parse(english_json.as_bytes())?.entries;
        // A text is looked up by its context and its key. Format version 1 has no contexts, and each plural form is a text of its
        // own.
        let lookup_key = |context: &str, text: &str| {
            let context = if file.version == 1 { "" } else { context };
            let (text_key, _) = key(context, text);
            (context.to_owned(), text_key)
        };
        let form_keys = |entry: &CatalogueEntry| {
            Vec::from_iter(
                entry
                    .forms
                    .iter()
                    .map(|form| lookup_key(&entry.context, form)),
            )
        };
        let used_keys = BTreeSet::from_iter(english.iter().flat_map(form_keys));
        let mut unused = file.entries.clone();
        unused.retain(|entry| !used_keys.contains(&lookup_key(&entry.context, &entry.english)));
        let translated = |entry| {
            let forms = catalogue.translation_of(&entry);
            (entry, forms.unwrap_or_default())
        };
        Ok(Comparison {
            texts: english.into_iter().map(translated).collect(),
            unused,
            file,
        })
    }

    fn report(&self, name: &str) -> Text {
        let missing = self.texts.iter().filter(|(_, forms)| forms.is_empty());
        let missing = Vec::from_iter(missing.map(|(english, _)| ("missing", english)));
        let mut text = Text::default();
        let unused = self.unused.iter().map(|entry| ("unused ", entry));
        for (status, entry) in missing.iter().copied().chain(unused) {
            let english = &entry.english;
            match &*entry.context {
                "" => writeln!(text, "{status}  {english:?}"),
                context => writeln!(text, "{status}  {english:?}, in the context {context:?}"),
            }
        }
        let (all, unused) = (self.texts.len(), self.unused.len());
        let translated = all - missing.len();
        writeln!(
            text,
            "{name}: {translated} of {all} texts are translated. Unused translations: {unused}."
        );
        text
    }

    /// The catalogue in the current JSON format. It keeps the unused translations, which may be those of a teacher's own story.
    fn json(self) -> String {
        let texts = self.texts.into_iter();
        let translated = texts.filter(|(_, forms)| !forms.is_empty());
        let entries = translated.map(|(english, forms)| CatalogueEntry { forms, ..english });
        let entries = entries.chain(self.unused).collect();
        CatalogueFile {
            entries,
            ..self.file
        }
        .to_json()
    }
}
