//! Reads and writes the JSON file of a translation catalogue: English texts, each with its translation into one language.
//!
//! ```text
//! {"version": 2, "note": "…", "plural": RULE, "texts": {ENGLISH: TRANSLATION or [FORM, …]}, "contexts": {NAME: TEXTS}}
//! ```

use serde_json::{Map, Value as Json, json};

use super::plural::ENGLISH_PLURAL;
use crate::lenient_json::to_strict;
use crate::phrase::shorten;

/// The maximum size of a catalogue file.
pub const BYTES_MAX: usize = 4 << 20;
/// The version of the format. Version 1 has neither contexts nor plural forms.
pub const VERSION: u64 = 2;
/// The fields of version 2. Version 1 has the first three.
const FIELDS: [&str; 5] = ["version", "note", "texts", "plural", "contexts"];

/// A catalogue whose translations have not been checked yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CatalogueFile {
    /// The version of the file format.
    pub version: u64,
    /// Free text for people, such as who has translated the file.
    pub note: String,
    /// The language's plural rule, in gettext's syntax.
    pub plural: String,
    /// In the order of the file.
    pub entries: Vec<CatalogueEntry>,
}

/// A text with its translation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CatalogueEntry {
    /// Distinguishes equal English texts with different meanings. For most texts it is empty.
    pub context: String,
    /// The English text. For a text with a count, that is the plural.
    pub english: String,
    /// One translation, or one for each plural form.
    pub forms: Vec<String>,
}

impl CatalogueEntry {
    /// Names the entry in an error message.
    pub fn location(&self) -> String {
        let english = shorten(&self.english, 80);
        match shorten(&self.context, 40) {
            context if context.is_empty() => format!("the translation of “{english}”"),
            context => format!("the translation of “{english}” in the context “{context}”"),
        }
    }
}

impl CatalogueFile {
    /// Parses a file. Its JSON may be [lenient](crate::lenient_json), with comments and the like.
    ///
    /// # Errors
    /// The error names the field, its value and what is allowed.
    pub fn parse(file: &[u8]) -> Result<Self, String> {
        if file.len() > BYTES_MAX {
            return Err("it is too large, and at most 4 MiB are allowed".to_owned());
        }
        let text = crate::file::to_text(file).map_err(|why| why.message("a catalogue is JSON"))?;
        // Strict JSON need not be rewritten first.
        let file: Json = serde_json::from_str(&text).or_else(|_| {
            let json = to_strict(&text, "").map_err(|why| why.to_string())?;
            serde_json::from_str(&json).map_err(|why| format!("it is not JSON: {why}"))
        })?;
        let (version, allowed_fields) = match file["version"].as_u64() {
            Some(1) => (1, &FIELDS[..3]),
            Some(VERSION) => (VERSION, &FIELDS[..]),
            _ => return Err(invalid_value("“version”", &file["version"], "1 or 2")),
        };
        let mut fields = file.as_object().into_iter().flat_map(Map::keys);
        if let Some(field) = fields.find(|field| !allowed_fields.contains(&field.as_str())) {
            let (field, known) = (shorten(field, 40), allowed_fields.join(", "));
            return Err(format!(
                "it has a field “{field}”, and version {version} allows only these: {known}"
            ));
        }
        let plural = match &file["plural"] {
            Json::Null => ENGLISH_PLURAL,
            Json::String(rule) => rule,
            other => return Err(invalid_value("“plural”", other, "a text")),
        };
        let mut entries = parse_entries("", &file["texts"])?;
        match &file["contexts"] {
            Json::Null => {}
            Json::Object(contexts) => {
                for (context, texts) in contexts {
                    entries.extend(parse_entries(context, texts)?);
                }
            }
            other => return Err(invalid_value("“contexts”", other, "an object")),
        }
        Ok(CatalogueFile {
            version,
            note: file["note"].as_str().unwrap_or_default().to_owned(),
            plural: plural.to_owned(),
            entries,
        })
    }

    /// Writes the file in the current version, with a line for each text.
    pub fn to_json(&self) -> String {
        // The empty context comes first. Its entries go into the field `texts`.
        let mut contexts = vec![""];
        for entry in &self.entries {
            if !contexts.contains(&&*entry.context) {
                contexts.push(&entry.context);
            }
        }
        let format_object = |lines: Vec<String>, indent: &str| {
            if lines.is_empty() {
                "{}".to_owned()
            } else {
                format!(
                    "{{\n{indent}  {}\n{indent}}}",
                    lines.join(&format!(",\n{indent}  "))
                )
            }
        };
        let format_texts = |context: &str, indent| {
            let entries = self.entries.iter().filter(|entry| entry.context == context);
            let lines = entries.map(|entry| {
                let forms = Vec::from_iter(entry.forms.iter().map(|form| json!(form).to_string()));
                match &forms[..] {
                    [only] => format!("{}: {only}", json!(entry.english)),
                    forms => format!("{}: [{}]", json!(entry.english), forms.join(", ")),
                }
            });
            format_object(lines.collect(), indent)
        };
        let named_contexts = contexts[1..]
            .iter()
            .map(|context| format!("{}: {}", json!(context), format_texts(context, "    ")));
        let fields = vec![
            format!("\"version\": {VERSION}"),
            format!("\"note\": {}", json!(self.note)),
            format!("\"plural\": {}", json!(self.plural)),
            format!("\"texts\": {}", format_texts("", "  ")),
            format!(
                "\"contexts\": {}",
                format_object(named_contexts.collect(), "  ")
            ),
        ];
        format_object(fields, "") + "\n"
    }
}

fn parse_entries(context: &str, texts: &Json) -> Result<Vec<CatalogueEntry>, String> {
    let Some(texts) = texts.as_object() else {
        let location = match context {
            "" => "“texts”".to_owned(),
            context => format!("the context “{}”", shorten(context, 40)),
        };
        return Err(invalid_value(
            &location,
            texts,
            "an object of English texts, each with its translation,",
        ));
    };
    let entry = |(english, translation): (&String, &Json)| {
        let mut entry = CatalogueEntry {
            context: context.to_owned(),
            english: english.clone(),
            forms: Vec::new(),
        };
        let forms = translation.as_array();
        for form in forms.map_or(std::slice::from_ref(translation), Vec::as_slice) {
            let allowed = "a text, or a list of plural forms,";
            let form = form
                .as_str()
                .ok_or_else(|| invalid_value(&entry.location(), translation, allowed))?;
            entry.forms.push(form.to_owned());
        }
        Ok(entry)
    };
    texts.iter().map(entry).collect()
}

fn invalid_value(place: &str, value: &Json, allowed: &str) -> String {
    let value = shorten(&value.to_string(), 40);
    format!("{place} is {value}, and only {allowed} is allowed")
}
