//! gettext's PO format. The crates for it panic on a damaged file, or don't say in which line it is damaged.

use std::collections::BTreeMap;
use std::fmt::Write;
use std::mem;

use text::catalogue::{BYTES_MAX, CatalogueEntry, CatalogueFile, ENGLISH_PLURAL, VERSION};
use text::phrase::cut;

use super::Compared;
use super::placeholders::is_brace_format;

/// The fields of the header that have a catalogue's `plural` and `note`.
const PLURAL: &str = "Plural-Forms: ";
const NOTE: &str = "X-Note: ";
/// What may follow a backslash, and what the two stand for.
const ESCAPES: [(char, char); 5] = [
    ('\\', '\\'),
    ('"', '"'),
    ('n', '\n'),
    ('t', '\t'),
    ('r', '\r'),
];

/// Whether a file is PO, and not JSON.
pub fn is_po(file: &[u8]) -> bool {
    let text = text::file::text(file).unwrap_or_else(|_| String::from_utf8_lossy(file).into());
    text.lines().any(|line| line.starts_with("msgid"))
}

/// All of today's texts with their translations, and then the unused ones. A template has no language.
pub fn written(compared: &Compared, language: Option<&str>, plural_forms: usize) -> String {
    let mut uses = BTreeMap::new();
    for (english, _) in &compared.texts {
        *uses
            .entry((&english.context, &english.forms[0]))
            .or_insert(0) += 1;
    }
    let mut po = header(&compared.file, language);
    for (english, forms) in &compared.texts {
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
    for entry in &compared.unused {
        po += "\n#. Replicascope itself does not use this text.\n";
        let singular = (entry.forms.len() > 1).then_some(entry.english.as_str());
        write_entry(&mut po, entry, singular, plural_forms);
    }
    po
}

/// We find a text by its plural, and gettext by its singular. If two texts share that, this keeps their contexts apart.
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
    let lines = lines.map(|line| quoted(&format!("{line}\n"))).join("\n");
    format!("msgid \"\"\nmsgstr \"\"\n{lines}\n")
}

fn write_entry(
    po: &mut String,
    entry: &CatalogueEntry,
    singular: Option<&str>,
    plural_forms: usize,
) {
    let mut field = |name: &str, text: &str| _ = writeln!(po, "{name} {}", quoted(text));
    let form = |number: usize| {
        let form = entry.forms.get(number).or(entry.forms.first());
        form.map_or("", String::as_str)
    };
    if !entry.context.is_empty() {
        field("msgctxt", &entry.context);
    }
    if let Some(singular) = singular {
        field("msgid", singular);
        field("msgid_plural", &entry.english);
        for number in 0..plural_forms {
            field(&format!("msgstr[{number}]"), form(number));
        }
    } else {
        field("msgid", &entry.english);
        field("msgstr", form(0));
    }
}

/// An entry while it is read.
#[derive(Default)]
struct PoEntry {
    is_fuzzy: bool,
    /// Its keywords so far, each with its text.
    fields: Vec<(String, String)>,
}

impl PoEntry {
    fn field(&self, name: &str) -> Option<&String> {
        let found = self.fields.iter().find(|(each, _)| each == name);
        found.map(|(_, text)| text)
    }

    fn forms(&self) -> Vec<String> {
        let forms = self
            .fields
            .iter()
            .filter(|(name, _)| name.starts_with("msgstr"));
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
    let text = text::file::text(file).map_err(|why| why.said("a catalogue is JSON or PO"))?;
    let mut catalogue = CatalogueFile {
        version: VERSION,
        note: String::new(),
        plural: ENGLISH_PLURAL.to_owned(),
        entries: Vec::new(),
    };
    let mut fuzzy = 0;
    for message in messages(&text)? {
        let english = message.field("msgid_plural").or(message.field("msgid"));
        let (english, forms) = (english.cloned().unwrap_or_default(), message.forms());
        if english.is_empty() {
            let header = |field| forms[0].lines().find_map(|line| line.strip_prefix(field));
            catalogue.plural = header(PLURAL).unwrap_or(ENGLISH_PLURAL).to_owned();
            catalogue.note = header(NOTE).unwrap_or_default().to_owned();
        } else if forms.iter().all(String::is_empty) {
            continue;
        } else if message.is_fuzzy {
            fuzzy += 1;
        } else {
            let context = message.field("msgctxt").map_or("", String::as_str);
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

fn messages(text: &str) -> Result<Vec<PoEntry>, String> {
    let (mut messages, mut open) = (Vec::new(), PoEntry::default());
    for (number, line) in (1..).zip(text.lines().map(str::trim)) {
        let wrong = |why: &str| format!("line {number}: “{}” {why}", cut(line, 60));
        let (keyword, rest) = line.split_at(line.find('"').unwrap_or(line.len()));
        let keyword = keyword.trim_end();
        let goes_on = keyword.is_empty() || keyword.starts_with("msgstr");
        if !goes_on && !open.forms().is_empty() {
            messages.push(mem::take(&mut open));
        }
        if line.is_empty() || line.starts_with('#') {
            open.is_fuzzy |= line.starts_with("#,") && line.contains("fuzzy");
            // The flag before an obsolete entry is that entry's.
            open.is_fuzzy &= !line.starts_with("#~");
            continue;
        }
        let text = || {
            unquoted(rest).ok_or_else(|| wrong(r#"needs one text in quotation marks. In it, only \\, \", \n, \t and \r are allowed"#))
        };
        let allowed = open.allowed();
        match open.fields.last_mut() {
            Some((_, last)) if keyword.is_empty() => *last += &text()?,
            _ if allowed.iter().any(|name| name == keyword) => {
                open.fields.push((keyword.to_owned(), text()?))
            }
            _ if allowed.is_empty() => {
                return Err(wrong("is unexpected here. Allowed: msgctxt, msgid"));
            }
            _ => {
                return Err(wrong(&format!(
                    "is unexpected here. Allowed: {}",
                    allowed.join(", ")
                )));
            }
        }
    }
    if !open.forms().is_empty() {
        messages.push(open);
    } else if !open.fields.is_empty() {
        let (last, allowed) = (text.lines().count(), open.allowed().join(", "));
        return Err(format!(
            "line {last}: the file ends in the middle of an entry. Allowed: {allowed}"
        ));
    }
    Ok(messages)
}

fn quoted(text: &str) -> String {
    let mut quoted = String::from('"');
    for character in text.chars() {
        match ESCAPES.iter().find(|(_, meant)| *meant == character) {
            Some((letter, _)) => quoted.extend(['\\', *letter]),
            None => quoted.push(character),
        }
    }
    quoted + "\""
}

fn unquoted(quoted: &str) -> Option<String> {
    let mut rest = quoted.strip_prefix('"')?.strip_suffix('"')?.chars();
    let mut text = String::new();
    while let Some(character) = rest.next() {
        text.push(match character {
            '"' => return None,
            '\\' => {
                let letter = rest.next()?;
                ESCAPES.iter().find(|(each, _)| *each == letter)?.1
            }
            other => other,
        });
    }
    Some(text)
}
