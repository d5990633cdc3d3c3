//! Reads and writes gettext's PO format. The crates for it panic on a damaged file, or don't say in which line it is damaged.
//!
//! A *catalogue* has the translations for one language. In its entries, `english` is the English text (the plural, if it has a
//! count), and `forms` has one text for each plural form. A `Comparison` pairs each English entry with its translated forms.

use std::collections::BTreeMap;
use std::fmt::Write;
use std::mem;

use text::catalogue::{BYTES_MAX, CatalogueEntry, CatalogueFile, ENGLISH_PLURAL, VERSION};
use text::phrase::shorten;

use super::Comparison;
use super::placeholders::is_brace_format;

/// The fields of the header that have a catalogue's `plural` and `note`.
const PLURAL: &str = "Plural-Forms: ";
const NOTE: &str = "X-Note: ";
/// The escapes: the character after the backslash, and the one that they stand for.
const ESCAPES: [(char, char); 5] = [
    ('\\', '\\'),
    ('"', '"'),
    ('n', '\n'),
    ('t', '\t'),
    ('r', '\r'),
];

/// Whether a file is PO, and not JSON.
pub fn is_po(file: &[u8]) -> bool {
    let text = text::file::to_text(file).unwrap_or_else(|_| String::from_utf8_lossy(file).into());
    text.lines().any(|line| line.starts_with("msgid"))
}

/// Formats all current texts with their translations, and then the unused ones. A template has no language.
pub fn write(comparison: &Comparison, language: Option<&str>, plural_forms: usize) -> String {
    // How many texts share each context and singular.
    let mut uses = BTreeMap::new();
    for (english, _) in &comparison.texts {
        let key = (&english.context, &english.forms[0]);
        *uses.entry(key).or_insert(0) += 1;
    }
    let mut po = header(&comparison.file, language);
    for (english, forms) in &comparison.texts {
        po.push('\n');
        if is_brace_format(english) {
            po += "#, python-brace-format\n";
        }
        let singular = (english.forms.len() > 1).then_some(english.forms[0].as_str());
        let mut entry = CatalogueEntry {
            forms: forms.clone(),
            ..english.clone()
        };
        if singular.is_some() && uses[&(&english.context, &english.forms[0])] > 1 {
            entry.context += &context_suffix(&english.english);
        }
        write_entry(&mut po, &entry, singular, plural_forms);
    }
    for entry in &comparison.unused {
        po += "\n#. Replicascope itself does not use this text.\n";
        let singular = (entry.forms.len() > 1).then_some(entry.english.as_str());
        write_entry(&mut po, entry, singular, plural_forms);
    }
    po
}

/// A suffix for the context. Catalogues identify a text by its plural, but gettext by its context and singular. So two texts with
/// the same singular need different contexts.
fn context_suffix(plural: &str) -> String {
    format!("[plural: {plural}]")
}

fn header(file: &CatalogueFile, language: Option<&str>) -> String {
    let lines: [&str; 10] = [
        concat!(
            "Project-Id-Version: Replicascope ",
            env!("CARGO_PKG_VERSION")
        ),
        // gettext wants these three fields. The translator's tool fills them in.
        "PO-Revision-Date: ",
        "Last-Translator: ",
        "Language-Team: ",
        &format!(
            "Language: {}",
            language.unwrap_or_default().replace('-', "_")
        ),
        "MIME-Version: 1.0",
        "Content-Type: text/plain; charset=UTF-8",
        "Content-Transfer-Encoding: 8bit",
        &format!("{PLURAL}{}", file.plural),
        &format!("{NOTE}{}", file.note.replace('\n', " ")),
    ];
    let lines = lines.map(|line| quote(&format!("{line}\n"))).join("\n");
    format!("msgid \"\"\nmsgstr \"\"\n{lines}\n")
}

fn write_entry(
    po: &mut String,
    entry: &CatalogueEntry,
    singular: Option<&str>,
    plural_forms: usize,
) {
    let mut field = |name: &str, text: &str| _ = writeln!(po, "{name} {}", quote(text));
    let form = |index: usize| {
        let form = entry.forms.get(index).or(entry.forms.first());
        form.map_or("", String::as_str)
    };
    if !entry.context.is_empty() {
        field("msgctxt", &entry.context);
    }
    if let Some(singular) = singular {
        field("msgid", singular);
        field("msgid_plural", &entry.english);
        for index in 0..plural_forms {
            field(&format!("msgstr[{index}]"), form(index));
        }
    } else {
        field("msgid", &entry.english);
        field("msgstr", form(0));
    }
}

/// An entry that is being parsed.
#[derive(Default)]
struct PoEntry {
    is_fuzzy: bool,
    /// The keywords so far, such as `msgid`, each with its text.
    fields: Vec<(String, String)>,
}

impl PoEntry {
    fn field(&self, name: &str) -> Option<&String> {
        let found = self.fields.iter().find(|(known, _)| known == name);
        found.map(|(_, text)| text)
    }

    fn forms(&self) -> Vec<String> {
        let fields = self.fields.iter();
        let forms = fields.filter(|(name, _)| name.starts_with("msgstr"));
        forms.map(|(_, text)| text.clone()).collect()
    }

    /// The keywords that may come next in this entry.
    fn allowed(&self) -> Vec<String> {
        let allowed: &[&str] = match self.fields.last().map(|(name, _)| name.as_str()) {
            None => &["msgctxt", "msgid"],
            Some("msgctxt") => &["msgid"],
            Some("msgid") => &["msgid_plural", "msgstr"],
            Some("msgstr") => &[],
            Some(_) => return vec![format!("msgstr[{}]", self.forms().len())],
        };
        allowed.iter().map(|name| (*name).to_owned()).collect()
    }
}

/// The catalogue in a PO file, and how many of its translations are fuzzy. Those are left out, as gettext does.
pub fn read(file: &[u8]) -> Result<(CatalogueFile, u64), String> {
    if file.len() > BYTES_MAX {
        return Err("it is too large, and at most 4 MiB are allowed".to_owned());
    }
    let text = text::file::to_text(file).map_err(|why| why.message("a catalogue is JSON or PO"))?;
    let mut catalogue = CatalogueFile {
        version: VERSION,
        note: String::new(),
        plural: ENGLISH_PLURAL.to_owned(),
        entries: Vec::new(),
    };
    let mut fuzzy = 0;
    for entry in parse_entries(&text)? {
        let english = entry.field("msgid_plural").or(entry.field("msgid"));
        let (english, forms) = (english.cloned().unwrap_or_default(), entry.forms());
        if english.is_empty() {
            let header = |field| forms[0].lines().find_map(|line| line.strip_prefix(field));
            catalogue.plural = header(PLURAL).unwrap_or(ENGLISH_PLURAL).to_owned();
            catalogue.note = header(NOTE).unwrap_or_default().to_owned();
        } else if forms.iter().all(String::is_empty) {
            continue;
        } else if entry.is_fuzzy {
            fuzzy += 1;
        } else {
            let context = entry.field("msgctxt").map_or("", String::as_str);
            let suffix = context_suffix(&english);
            let context = context.strip_suffix(&suffix).unwrap_or(context).to_owned();
            catalogue.entries.push(CatalogueEntry {
                context,
                english,
                forms,
            });
        }
    }
    Ok((catalogue, fuzzy))
}

fn parse_entries(text: &str) -> Result<Vec<PoEntry>, String> {
    let (mut entries, mut current) = (Vec::new(), PoEntry::default());
    for (number, line) in (1..).zip(text.lines().map(str::trim)) {
        let error = |why: &str| format!("line {number}: “{}” {why}", shorten(line, 60));
        let (keyword, rest) = line.split_at(line.find('"').unwrap_or(line.len()));
        let keyword = keyword.trim_end();
        let continues_entry = keyword.is_empty() || keyword.starts_with("msgstr");
        if !continues_entry && !current.forms().is_empty() {
            entries.push(mem::take(&mut current));
        }
        if line.is_empty() || line.starts_with('#') {
            current.is_fuzzy |= line.starts_with("#,") && line.contains("fuzzy");
            // The flag before an obsolete entry is that entry's.
            current.is_fuzzy &= !line.starts_with("#~");
            continue;
        }
        let text = || {
            unquote(rest).ok_or_else(|| error(r#"needs one text in quotation marks. In it, only \\, \", \n, \t and \r are allowed"#))
        };
        let allowed = current.allowed();
        match current.fields.last_mut() {
            Some((_, last)) if keyword.is_empty() => *last += &text()?,
            _ if allowed.iter().any(|name| name == keyword) => {
                current.fields.push((keyword.to_owned(), text()?))
            }
            _ if allowed.is_empty() => {
                return Err(error("is unexpected here. Allowed: msgctxt, msgid"));
            }
            _ => {
                return Err(error(&format!(
                    "is unexpected here. Allowed: {}",
                    allowed.join(", ")
                )));
            }
        }
    }
    if !current.forms().is_empty() {
        entries.push(current);
    } else if !current.fields.is_empty() {
        let (last, allowed) = (text.lines().count(), current.allowed().join(", "));
        return Err(format!(
            "line {last}: the file ends in the middle of an entry. Allowed: {allowed}"
        ));
    }
    Ok(entries)
}

fn quote(text: &str) -> String {
    let mut quoted = String::from('"');
    for character in text.chars() {
        match ESCAPES.iter().find(|(_, escaped)| *escaped == character) {
            Some((letter, _)) => quoted.extend(['\\', *letter]),
            None => quoted.push(character),
        }
    }
    quoted + "\""
}

fn unquote(quoted: &str) -> Option<String> {
    let mut rest = quoted.strip_prefix('"')?.strip_suffix('"')?.chars();
    let mut text = String::new();
    while let Some(character) = rest.next() {
        text.push(match character {
            '"' => return None,
            '\\' => {
                let letter = rest.next()?;
                ESCAPES.iter().find(|(known, _)| *known == letter)?.1
            }
            other => other,
        });
    }
    Some(text)
}
