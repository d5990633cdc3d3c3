//! All printing to standard output and standard error. It escapes control characters in user text, with [`text::escape`].
//!
//! [`print()`] escapes the whole text, so reports need not. But in a finished text, a line break inside a user's name looks like
//! one of ours. So a report for people is built from a copy of the input in which [`NEWLINE_MARK`] replaces each line break, and
//! [`print()`] shows that mark as `\n`.
//!
//! On a terminal, text for people fits the width and has colours. A pipe gets neither line breaks nor colours added.

mod cause;
pub mod destination;
pub mod failure;
pub mod files;
mod layout;
pub mod progress;
pub mod report;
pub mod violation;

use std::io::{self, Write};
use std::sync::Arc;
use std::{fmt, mem};

use anstream::AutoStream;
use anstyle::{AnsiColor, Style};
use replication::scenario::Scenario;
use replication::survey::Survey;
use serde_json::Value as Json;
use terminal_size::terminal_size_of;

/// Stands for a line break in a user's text. Unicode reserves this character for use inside programs. It is a single one,
/// so a name stays within its limit, and the run stays the same.
const NEWLINE_MARK: &str = "\u{fdd0}";

/// In an error or a warning, this begins each line of an excerpt from a file. It is reserved like [`NEWLINE_MARK`].
pub const EXCERPT: char = '\u{fdd1}';

// Colour only repeats what a word says.
pub const GOOD: Style = AnsiColor::Green.on_default();
pub const BAD: Style = AnsiColor::Red.on_default().bold();
pub const UNSURE: Style = AnsiColor::Yellow.on_default();
pub const FAINT: Style = Style::new().dimmed();
pub const TITLE: Style = Style::new().bold();

/// What a command prints: pieces of text that are not escaped yet, each with its style. `write!` adds a plain piece.
#[derive(Debug, Default)]
pub struct Text(Vec<(Style, String)>);

impl Text {
    pub fn styled(&mut self, style: Style, text: &str) {
        self.0.push((style, text.to_owned()));
    }

    /// Adds a word, padded with spaces to `width`.
    pub fn label(&mut self, style: Style, word: &str, width: usize) {
        self.styled(style, word);
        write!(self, "{:1$}", "", width.saturating_sub(word.len()));
    }

    pub fn append(&mut self, more: Text) {
        self.0.extend(more.0);
    }

    pub fn write_fmt(&mut self, text: fmt::Arguments) {
        self.0.push((Style::new(), text.to_string()));
    }

    /// The escaped text without colours, for a file.
    pub fn plain(&self, audience: Audience) -> String {
        let pieces = self.0.iter();
        pieces.map(|(_, piece)| audience.escaped(piece)).collect()
    }

    /// A list under headings. Each row has its heading, a name and a description.
    pub fn listing(rows: &[[&str; 3]]) -> Self {
        let widest = rows.iter().map(|[_, name, _]| name.len()).max();
        let (mut text, width) = (Text::default(), widest.unwrap_or_default());
        for group in rows.chunk_by(|[a, ..], [b, ..]| a == b) {
            text.styled(TITLE, group[0][0]);
            writeln!(text);
            for [_, name, description] in group {
                writeln!(text, "  {name:width$}  {description}");
            }
        }
        text
    }
}

impl From<String> for Text {
    fn from(text: String) -> Self {
        Text(vec![(Style::new(), text)])
    }
}

/// Displays microseconds as milliseconds.
struct Ms(u64);

impl fmt::Display for Ms {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{:03} ms", self.0 / 1000, self.0 % 1000)
    }
}

/// Who reads a result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Audience {
    /// People, who read lines of text.
    People,
    /// Programs, which read JSON or another format with its own way to quote.
    Programs,
}

impl Audience {
    fn escaped(self, piece: &str) -> String {
        match self {
            Audience::People => {
                text::escape::lines(piece).replace(NEWLINE_MARK, &escape_line(NEWLINE_MARK))
            }
            Audience::Programs => text::escape::json(piece).into_owned(),
        }
    }

    /// Prepares a scenario for a report: for people, it marks the line breaks in all its texts.
    pub fn prepare(self, scenario: Scenario) -> Result<Arc<Scenario>, String> {
        let mut document = scenario.document.clone();
        if self == Audience::Programs || !mark_newlines(&mut document) {
            return Ok(Arc::new(scenario));
        }
        let marked = Scenario::from_document(document);
        marked.map(Arc::new).map_err(|error| error.to_string())
    }
}

/// Prepares a survey for a report for people: marks the line breaks in all its texts.
pub fn marked_survey(mut survey: Survey) -> Survey {
    // The round trip through JSON leaves out the seeds: a merged survey can have more ranges of them than the parser accepts.
    let seeds = mem::take(&mut survey.seeds);
    let mut counts = serde_json::to_value(&survey).expect("a survey can be written as JSON");
    if mark_newlines(&mut counts) {
        survey = serde_json::from_value(counts).expect("a survey can be read as it is written");
    }
    survey.seeds = seeds;
    survey
}

/// Marks the line breaks in all texts and all names of fields. Returns whether there were any.
fn mark_newlines(json: &mut Json) -> bool {
    let mut has_any = false;
    let mut mark = |text: &mut String| {
        has_any |= text.contains('\n');
        *text = text.replace('\n', NEWLINE_MARK);
    };
    let mut rest = vec![json];
    while let Some(json) = rest.pop() {
        match json {
            Json::String(text) => mark(text),
            Json::Array(items) => rest.extend(items),
            Json::Object(fields) => {
                for (mut name, value) in mem::take(fields) {
                    mark(&mut name);
                    fields.insert(name, value);
                }
                rest.extend(fields.values_mut());
            }
            _ => {}
        }
    }
    has_any
}

/// Escapes a text for one line of output.
pub fn escape_line(text: &str) -> String {
    let text = text.replace(NEWLINE_MARK, "\n");
    text::escape::line(&text).replace(EXCERPT, "\\u{fdd1}")
}

/// Prints a text to standard output, in one write.
pub fn print(text: &Text, audience: Audience) -> Result<(), String> {
    let mut stdout = io::stdout().lock();
    let printed = match audience {
        Audience::Programs => stdout.write_all(text.plain(audience).as_bytes()),
        Audience::People => {
            let mut all = String::new();
            for (style, piece) in &text.0 {
                all += &format!("{style}{}{style:#}", audience.escaped(piece));
            }
            if let Some((width, _)) = terminal_size_of(&stdout) {
                all = layout::fit(&all, width.0.into());
            }
            AutoStream::auto(&mut stdout).write_all(all.as_bytes())
        }
    };
    ignore_broken_pipe(printed.and_then(|()| stdout.flush()))
}

/// Converts the result of a write. It is no error if the reader has closed the pipe, as `head` does.
pub fn ignore_broken_pipe(printed: io::Result<()>) -> Result<(), String> {
    match printed {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => {
            Err(format!("standard output: {error}"))
        }
        _ => Ok(()),
    }
}

/// Prints a warning to standard error.
pub fn print_warning(warning: &str) {
    eprint_with_excerpt(UNSURE, warning);
}

/// Prints an error to standard error.
pub fn print_error(error: &str) {
    eprint_with_excerpt(BAD, error);
}

fn eprint_with_excerpt(style: Style, message: &str) {
    match message.split(EXCERPT).collect::<Vec<_>>()[..] {
        [sentence, source, marks] if [source, marks].iter().all(|line| has_gutter(line)) => {
            let (gutter, marks) = marks.split_at(marks.find('^').unwrap_or_default());
            let [gutter, marks] = [gutter, marks].map(escape_line);
            let marks = format!("{gutter}{style}{marks}{style:#}");
            eprint_sentence(style, sentence, [escape_line(source), marks]);
        }
        _ => eprint_sentence(style, message, []),
    }
}

/// Whether a line begins as those of an excerpt do. So a user's [`EXCERPT`] can't begin a line with anything else.
fn has_gutter(line: &str) -> bool {
    let rest = line.trim_start_matches(|c: char| c == ' ' || c.is_ascii_digit());
    rest.starts_with('|')
}

/// The width of the terminal that shows errors, if there is one.
pub fn error_width() -> Option<usize> {
    terminal_size_of(io::stderr()).map(|(width, _)| width.0.into())
}

fn eprint_sentence<const N: usize>(style: Style, sentence: &str, below: [String; N]) {
    let sentence = format!("{style}replicascope:{style:#} {}", escape_line(sentence));
    let sentence = layout::wrap_sentence(&sentence, error_width().unwrap_or(usize::MAX));
    let all = [&[sentence], &below[..]].concat().join("\n") + "\n";
    // If this fails too, there is no way left to report it.
    let _ = anstream::stderr().write_all(all.as_bytes());
}
