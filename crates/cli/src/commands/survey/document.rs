//! The JSON file of `survey --format json`. It has computed figures for readers, and raw counts from which `merge` computes the
//! figures again.
//! A *survey* is the statistics of one scenario over many seeds, and a *figure* is a metric. `merge` adds up *parts*: surveys of
//! the same scenario with different seeds.

use replication::survey::{MergeError, Survey};
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};

use super::basis::Basis;
use super::counting::Counting;
use super::precision::Reached;
use super::records::{FigureRecord, records};
use super::story::NotShown;
use super::{FileSurvey, lengths};

/// The most bytes that `merge` reads of a file.
pub const BYTES_MAX: usize = 64 << 20;

const FORMAT: &str = "replicascope survey";
/// Increment this if a program that reads older documents could misunderstand the new ones.
const VERSION: u32 = 1;

/// A document that was read. `DocumentOut` is the same format, for writing.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Document {
    format: String,
    version: u32,
    surveys: Vec<Entry>,
}

/// One survey, as it is read. The fields of `FileSurvey` explain its parts. `precision` and `figures` are derived, and so ignored.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Entry {
    file: String,
    #[serde(rename = "precision", default)]
    _precision: IgnoredAny,
    #[serde(rename = "figures")]
    _figures: IgnoredAny,
    #[serde(default)]
    not_shown: NotShown,
    #[serde(default)]
    basis: Basis,
    counting: Option<Counting>,
    counts: Survey,
}

impl Entry {
    /// The rules by which violations were counted. Old files don't state them.
    fn counting(&self) -> Counting {
        (self.counting.clone()).unwrap_or_else(|| Counting::inferred(&self.basis))
    }

    /// Adds another part of this survey. An error begins with the field at fault.
    fn merge(&mut self, other: Entry) -> Result<(), String> {
        const ADVICE: &str = "Run all parts with one scenario and one release";
        let mut counting = self.counting();
        counting
            .merge(&other.counting())
            .map_err(|error| format!("counting/{error}. {ADVICE}"))?;
        self.counting = Some(counting);
        self.not_shown.merge(other.not_shown);
        self.counts.merge(&other.counts).map_err(|error| {
            let message = format!("counts/{error}: this file, and those before it");
            match error {
                MergeError::Scenario => format!("{message}. {ADVICE}"),
                MergeError::Asked | MergeError::Seed(_) => message,
            }
        })
    }
}

/// A document to write.
#[derive(Serialize)]
struct DocumentOut<'a> {
    format: &'a str,
    version: u32,
    surveys: Vec<EntryOut<'a>>,
}

#[derive(Serialize)]
struct EntryOut<'a> {
    file: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    precision: Option<&'a Reached>,
    #[serde(skip_serializing_if = "NotShown::is_empty")]
    not_shown: &'a NotShown,
    basis: &'a Basis,
    counting: &'a Counting,
    figures: Vec<FigureRecord>,
    counts: &'a Survey,
}

impl Document {
    /// Reads a document. The error is a sentence.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, String> {
        if bytes.len() > BYTES_MAX {
            return Err(format!("too large: at most {BYTES_MAX} bytes are allowed"));
        }
        let text = text::file::to_text(bytes)
            .map_err(|why| why.message("a part is what `survey --format json` prints"))?;
        lengths::check(text.as_bytes())?;
        let document: Document = serde_json::from_str(&text)
            .map_err(|error| format!("not what `survey --format json` prints ({error})"))?;
        if document.format != FORMAT {
            let format = document.format;
            return Err(format!("format: {format:?} is not allowed: {FORMAT:?}"));
        }
        if document.version != VERSION {
            let version = document.version;
            return Err(format!("version: {version} is not allowed: {VERSION}"));
        }
        Ok(document)
    }

    /// Adds another document, which has the same scenarios in the same order.
    pub fn merge(&mut self, other: Document) -> Result<(), String> {
        let (mine, theirs) = (self.surveys.len(), other.surveys.len());
        if mine != theirs {
            return Err(format!(
                "surveys: {theirs} are not allowed: {mine}, as in the first file"
            ));
        }
        for (index, (mine, theirs)) in self.surveys.iter_mut().zip(other.surveys).enumerate() {
            mine.merge(theirs)
                .map_err(|error| format!("/surveys/{index}/{error}"))?;
        }
        Ok(())
    }

    /// The surveys of the document.
    pub fn into_surveys(self) -> Vec<FileSurvey> {
        let convert = |entry: Entry| FileSurvey {
            counting: entry.counting(),
            basis: entry.basis,
            not_shown: entry.not_shown,
            file: entry.file,
            survey: entry.counts,
            reached: None,
        };
        self.surveys.into_iter().map(convert).collect()
    }
}

/// The document of these surveys, as one line of text.
pub fn text(surveys: &[FileSurvey]) -> String {
    let surveys = surveys.iter().map(|entry| EntryOut {
        file: &entry.file,
        precision: entry.reached.as_ref(),
        not_shown: &entry.not_shown,
        basis: &entry.basis,
        counting: &entry.counting,
        figures: records(&entry.survey, &entry.unsure()),
        counts: &entry.survey,
    });
    crate::json_line(&DocumentOut {
        format: FORMAT,
        version: VERSION,
        surveys: surveys.collect(),
    })
}
