//! `catalogue`: holds a language's catalogue against today's texts, and converts it to PO and back.

mod placeholders;
mod po;

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::path::Path;

use text::catalogue::{BYTES_MAX, Catalogue, CatalogueEntry, CatalogueFile, Plural, VERSION, key};
use text::language::catalogues_for;
use text::number::count;

use crate::arguments::formats::CatalogueFormat;
use crate::output::Text;
use crate::{Outcome, bytes_of, shown};

/// The catalogues that the command contains.
pub const SHIPPED: [(&str, &str); 3] = [
    ("en", include_str!("../../../../../web/languages/en.json")),
    ("es", include_str!("../../../../../web/languages/es.json")),
    ("zh", include_str!("../../../../../web/languages/zh.json")),
];

/// Today's texts, each with what a catalogue has for it.
struct Compared {
    file: CatalogueFile,
    /// The English entry, and the forms of its translation. There are none if it is missing.
    texts: Vec<(CatalogueEntry, Vec<String>)>,
    /// The translations that none of today's texts asks for.
    unused: Vec<CatalogueEntry>,
}

pub fn catalogue(name: &OsStr, format: CatalogueFormat) -> Result<Outcome, String> {
    let bytes = match SHIPPED.iter().find(|(tag, _)| name == *tag) {
        Some((_, text)) => text.as_bytes().to_vec(),
        None => bytes_of(name, BYTES_MAX)?,
    };
    let in_file = |why: String| format!("{}: {why}", shown(name));
    let (mut file, fuzzy) = if po::is_po(&bytes) {
        po::read(&bytes).map_err(in_file)?
    } else {
        (CatalogueFile::read(&bytes).map_err(in_file)?, 0)
    };
    let is_template = name == "en" && format == CatalogueFormat::Po;
    if is_template {
        file.entries.clear();
        file.note.clear();
    }
    let compared = Compared::of(file).map_err(in_file)?;
    let mut complaints = Vec::new();
    if fuzzy > 0 {
        let fuzzy = count(fuzzy, "translation is", "translations are");
        complaints.push(format!("{fuzzy} marked as fuzzy, and so left out"));
    }
    if compared.file.version < VERSION
        && format != CatalogueFormat::Text
        && !compared.unused.is_empty()
    {
        complaints.push(
            "version 1 has no contexts. If unused texts belong to a story of yours, move its title into the context \
             “story title”, and its other words into “story”"
                .to_owned(),
        );
    }
    let plural = Plural::read(&compared.file.plural).map_err(in_file)?;
    for (english, forms) in &compared.texts {
        complaints.extend(placeholders::dropped(english, forms, &plural));
    }
    let language = language_tag(name).filter(|_| !is_template);
    let print = match format {
        CatalogueFormat::Text => compared.out_of_date(&shown(name)),
        CatalogueFormat::Po => po::written(&compared, language.as_deref(), plural.forms).into(),
        CatalogueFormat::Json => compared.json().into(),
    };
    Ok(Outcome {
        complaints: complaints.into_iter().map(in_file).collect(),
        ..Outcome::fine(print)
    })
}

/// A catalogue's file is named after its language.
fn language_tag(name: &OsStr) -> Option<String> {
    let tag = Path::new(name).file_stem()?.to_str()?.replace('_', "-");
    catalogues_for(&tag).ok()?;
    Some(tag)
}

impl Compared {
    fn of(file: CatalogueFile) -> Result<Compared, String> {
        let catalogue = Catalogue::of(&file)?;
        let english = CatalogueFile::read(SHIPPED[0].1.as_bytes())?.entries;
        // Version 1 has each form as a text of its own.
        let found_by = |context: &str, text: &str| match file.version {
            1 => (String::new(), key("", text).0),
            _ => (context.to_owned(), key(context, text).0),
        };
        let each_form = |it: &CatalogueEntry| {
            Vec::from_iter(it.forms.iter().map(|form| found_by(&it.context, form)))
        };
        let asked = BTreeSet::from_iter(english.iter().flat_map(each_form));
        let mut unused = file.entries.clone();
        unused.retain(|it| !asked.contains(&found_by(&it.context, &it.english)));
        let translated = |entry| {
            let forms = catalogue.translation_of(&entry);
            (entry, forms.unwrap_or_default())
        };
        Ok(Compared {
            texts: english.into_iter().map(translated).collect(),
            unused,
            file,
        })
    }

    fn out_of_date(&self, name: &str) -> Text {
        let missing = self.texts.iter().filter(|(_, forms)| forms.is_empty());
        let missing = Vec::from_iter(missing.map(|(english, _)| ("missing", english)));
        let mut text = Text::default();
        for (what, entry) in missing
            .iter()
            .copied()
            .chain(self.unused.iter().map(|it| ("unused ", it)))
        {
            match &*entry.context {
                "" => writeln!(text, "{what}  {:?}", entry.english),
                context => writeln!(
                    text,
                    "{what}  {:?}, in the context {context:?}",
                    entry.english
                ),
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

    /// The file in today's version. It keeps the unused translations, which may be those of a teacher's own story.
    fn json(self) -> String {
        let translated = self
            .texts
            .into_iter()
            .filter(|(_, forms)| !forms.is_empty());
        let entries = translated.map(|(english, forms)| CatalogueEntry { forms, ..english });
        let entries = entries.chain(self.unused).collect();
        CatalogueFile {
            entries,
            ..self.file
        }
        .json()
    }
}
