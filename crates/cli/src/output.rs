//! Everything that the command prints leaves through this file, by the rule of [`escape`].
//!
//! Whoever writes a report needs no care for most characters: [`print()`] escapes the whole text. But in a finished text, a
//! line break of a name looks like one of ours. So a report for people is written from a copy of the user's input in which
//! a mark stands for each line break. [`print()`] shows that mark as `\n`.

use std::io::{self, Write};
use std::mem;
use std::sync::Arc;

use replication::scenario::Scenario;
use replication::survey::Survey;
use serde_json::Value as Json;

use crate::arguments::{Command, Shape};

/// Stands for a line break in a user's text. Unicode reserves this character for use inside programs. It is a single one,
/// so a name stays within its limit, and the run stays the same.
const MARK: &str = "\u{fdd0}";

/// Who reads the standard output.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Audience {
    /// People, who read lines of text.
    People,
    /// Programs, which read JSON or another format with its own way to quote.
    Programs,
}

impl Audience {
    /// Who reads what this command prints. It is people, unless an option says otherwise.
    pub fn of(command: &Command) -> Self {
        let is_data = match command {
            Command::Run(run) => run.json || run.export.is_some(),
            Command::Survey(survey) => survey.shape != Shape::Text,
            Command::Merge(merge) => merge.shape != Shape::Text,
            Command::Explore(explore) => {
                explore.json || explore.write.as_ref().is_some_and(|file| file == "-")
            }
            Command::Fixes(fixes) => fixes.json,
            Command::History(history) => history.json,
            _ => false,
        };
        match is_data {
            true => Audience::Programs,
            false => Audience::People,
        }
    }

    /// The scenario from which to write a report for this audience.
    pub fn scenario(self, scenario: Scenario) -> Result<Arc<Scenario>, String> {
        let mut document = scenario.document.clone();
        if self == Audience::Programs || !mark_all(&mut document) {
            return Ok(Arc::new(scenario));
        }
        let marked = Scenario::from_document(document);
        marked.map(Arc::new).map_err(|error| error.to_string())
    }
}

/// The survey from which to write a report for people.
pub fn marked_survey(mut survey: Survey) -> Survey {
    // A sum of many surveys can have more ranges of seeds than a file may have.
    let seeds = mem::take(&mut survey.seeds);
    let mut counts = serde_json::to_value(&survey).expect("a survey can be written as JSON");
    if mark_all(&mut counts) {
        survey = serde_json::from_value(counts).expect("a survey can be read as it is written");
    }
    survey.seeds = seeds;
    survey
}

/// Marks the line breaks in all texts and all names of fields. Returns whether there were any.
fn mark_all(json: &mut Json) -> bool {
    let mut has_any = false;
    let mut mark = |text: &mut String| {
        has_any |= text.contains('\n');
        *text = text.replace('\n', MARK);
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

/// The text on one line, as people will see it.
pub fn line(text: &str) -> String {
    text::escape::line(&text.replace(MARK, "\n")).into_owned()
}

/// Prints everything at once. It is no error if the reader has closed the pipe, as `head` does.
pub fn print(text: &str, audience: Audience) -> Result<(), String> {
    let text = match audience {
        Audience::People => text::escape::lines(text).replace(MARK, &line(MARK)).into(),
        Audience::Programs => text::escape::json(text),
    };
    let mut stdout = io::stdout().lock();
    let printed = stdout
        .write_all(text.as_bytes())
        .and_then(|()| stdout.flush());
    match printed {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => {
            Err(format!("standard output: {error}"))
        }
        _ => Ok(()),
    }
}

/// Writes one line to the standard error.
pub fn complain(complaint: &str) {
    // If this fails too, there is no way left to report it.
    let _ = writeln!(io::stderr(), "replicascope: {}", line(complaint));
}
