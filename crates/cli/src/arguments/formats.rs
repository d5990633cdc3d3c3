//! The output formats that each command offers with `--format`, with their file extensions and help texts.

use exports::Format;

use super::output::{Formats, JSON, NamedFormat, TEXT};

fn named<F>(
    format: F,
    name: &'static str,
    extensions: &[&'static str],
    help: &'static str,
) -> NamedFormat<F> {
    NamedFormat {
        format,
        name,
        extensions: extensions.to_vec(),
        help,
    }
}

fn text<F>(format: F) -> NamedFormat<F> {
    named(format, TEXT, &["txt", "log"], "Human-readable")
}

fn json<F>(format: F) -> NamedFormat<F> {
    named(format, JSON, &["json"], "One JSON object")
}

/// For a command that has only one format, and whose output file may have any name.
impl Formats for () {
    fn all() -> Vec<NamedFormat<Self>> {
        vec![named((), TEXT, &[], "")]
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TextOnly;

impl Formats for TextOnly {
    fn all() -> Vec<NamedFormat<Self>> {
        vec![text(TextOnly)]
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReportFormat {
    Text,
    Json,
}

impl Formats for ReportFormat {
    fn all() -> Vec<NamedFormat<Self>> {
        vec![text(Self::Text), json(Self::Json)]
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunFormat {
    Text,
    Json,
    Export(Format),
}

impl Formats for RunFormat {
    fn all() -> Vec<NamedFormat<Self>> {
        let exports = Format::ALL.map(|format| {
            let help = match format {
                Format::Trace => "All records as JSON Lines",
                Format::Csv => "All records",
                Format::History => "Client operations, for `history`",
                Format::Edn => "Client operations, for Jepsen",
                Format::Shiviz => "Events with vector clocks, for ShiViz",
            };
            named(
                Self::Export(format),
                format.name(),
                &[format.extension()],
                help,
            )
        });
        let reports = [text(Self::Text), json(Self::Json)];
        reports.into_iter().chain(exports).collect()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SurveyFormat {
    Text,
    Json,
    Csv,
}

impl Formats for SurveyFormat {
    fn all() -> Vec<NamedFormat<Self>> {
        let json_help = "One JSON object, which `merge` can read";
        vec![
            text(Self::Text),
            named(Self::Json, JSON, &["json"], json_help),
            named(Self::Csv, "csv", &["csv"], "One row per metric"),
        ]
    }
}

/// The format of `explore`'s report. No extension selects it, because `--output` saves the counterexample there, and not the
/// report.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AnswerFormat {
    Text,
    Json,
}

impl Formats for AnswerFormat {
    fn all() -> Vec<NamedFormat<Self>> {
        let help = "A list with an object for each promise, or one object with `--results`";
        vec![
            named(Self::Text, TEXT, &[], "Human-readable"),
            named(Self::Json, JSON, &[], help),
        ]
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PictureFormat {
    Svg,
    Png,
    Pdf,
    Gif,
}

impl Formats for PictureFormat {
    fn all() -> Vec<NamedFormat<Self>> {
        vec![
            named(Self::Svg, "svg", &["svg"], "Vector, for the web"),
            named(Self::Png, "png", &["png"], "Raster"),
            named(Self::Pdf, "pdf", &["pdf"], "Vector, for print"),
            named(Self::Gif, "gif", &["gif"], "An animation"),
        ]
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QuestionFormat {
    Sheet,
    Moodle,
    Json,
}

impl Formats for QuestionFormat {
    fn all() -> Vec<NamedFormat<Self>> {
        vec![
            named(Self::Sheet, "html", &["html", "htm"], "Sheets to print"),
            named(Self::Moodle, "xml", &["xml"], "For Moodle"),
            json(Self::Json),
        ]
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CatalogueFormat {
    Text,
    Po,
    Json,
}

impl Formats for CatalogueFormat {
    fn all() -> Vec<NamedFormat<Self>> {
        let po_help = "All current messages, for translation tools";
        vec![
            NamedFormat {
                help: "What is missing or unused",
                ..text(Self::Text)
            },
            named(Self::Po, "po", &["po"], po_help),
            named(Self::Json, JSON, &["json"], "The catalogue for the site"),
        ]
    }
}
