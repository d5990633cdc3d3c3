//! The editor's logic: parses a scenario's source text, reports its problems, and maps each line to a moment of the run.
//!
//! A source is either JSON or in the *text form*, a line-based language (the crate `text_form`) that also states what should happen.
//! A compiled text is also called a *figure*, and has a moment for its still picture. A *story* is a scenario as its author wrote
//! it.

pub mod arrivals;
pub mod hints;
mod json;
#[cfg(test)]
mod tests;

use std::cell::OnceCell;
use std::ops::Range;
use std::sync::Arc;

use replication::fixes::differs;
use replication::primitives::ids::OpId;
use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::scenario::Scenario;
use replication::trace::Kind;
pub use text::file::normalize;
use text_form::{Compiled, Diagnostic, Truth};
pub use text_form::{EXAMPLE, EXTENSION, Suggestion, SuggestionSearch, is_text_form, true_part};

use playback::simulation::Simulation;
use playback::violations::violation_time;

use crate::scenario_changes::lints;
use crate::store::PageState;

/// An error or a warning about a source text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The bytes that the problem is about.
    pub span: Range<usize>,
    /// The description, which begins with the line number if there is one.
    pub message: String,
    /// Whether the text can't run, or states an event that does not happen. Otherwise the problem is only a warning.
    pub is_error: bool,
}

impl Problem {
    /// The number and the text of the line with the problem.
    pub fn line<'a>(&self, text: &'a str) -> (usize, &'a str) {
        let line_index = text
            .bytes()
            .take(self.span.start)
            .filter(|byte| *byte == b'\n')
            .count();
        (
            line_index + 1,
            text.lines().nth(line_index).unwrap_or_default(),
        )
    }

    fn from_diagnostic(diagnostic: &Diagnostic, is_error: bool) -> Self {
        Problem {
            span: diagnostic.span.clone(),
            message: diagnostic.to_string(),
            is_error,
        }
    }
}

/// Decodes a scenario's file as text.
///
/// # Errors
/// If it is another kind of file, or in an unknown encoding.
pub fn decode_file(file: &[u8]) -> Result<String, String> {
    text::file::to_text(file).map_err(|why| why.message("a scenario is plain text"))
}

/// Reads a scenario in either form.
///
/// # Errors
/// The first mistake.
pub fn read(text: &str) -> Result<Scenario, String> {
    read_with_figure(text).map(|(scenario, _)| scenario)
}

/// Reads a scenario in either form. For the text form, also returns the compiler's whole result.
pub(crate) fn read_with_figure(text: &str) -> Result<(Scenario, Option<Compiled>), String> {
    if !is_text_form(text) {
        return Ok((
            Scenario::from_lenient(text.as_bytes()).map_err(|error| error.to_string())?,
            None,
        ));
    }
    let figure = text_form::read_playable(text).map_err(|error| {
        // The cause may be a name on an earlier line.
        let cause = first_lint_warning(text).filter(|warning| warning.line < error.line);
        cause.map_or(error.to_string(), |cause| format!("{error} ({cause})"))
    })?;
    Ok((figure.scenario.clone(), Some(figure)))
}

/// The time of the text's still picture. `None` unless the text is in the text form, and `shown` is its unchanged scenario.
pub fn still_time(text: &str, shown: &Scenario) -> Option<SimTime> {
    if !is_text_form(text) {
        return None;
    }
    let figure = text_form::read_playable(text).ok()?;
    (figure.scenario.seed == shown.seed && !differs(&figure.scenario, shown))
        .then_some(figure.picture_at)
}

/// A sentence about the line that the run contradicts, or else about the first name that looks like a mistake.
pub(crate) fn notice(text: &str, figure: &Compiled) -> Option<String> {
    let first = figure.unmet.clone().or_else(|| first_lint_warning(text))?;
    Some(format!("Check the text of this figure, {first}.").replace("?.", "?"))
}

fn first_lint_warning(text: &str) -> Option<Diagnostic> {
    text_form::lint(text).into_iter().next()
}

/// What an editor marks in a text: its error, if it has one, and what its author probably did not mean. This runs the scenario.
pub fn problems(text: &str, parsed: &Result<ParsedSource, Problem>) -> Vec<Problem> {
    let mut problems = match parsed {
        Ok(written) => written.warnings(text),
        Err(error) => vec![error.clone()],
    };
    if is_text_form(text) {
        let lint_warnings = text_form::lint(text);
        // The lint warnings come first, or right after the error if there is one.
        let after_error = usize::from(parsed.is_err());
        let is_error = false;
        problems.splice(
            after_error..after_error,
            lint_warnings
                .iter()
                .map(|warning| Problem::from_diagnostic(warning, is_error)),
        );
    }
    problems
}

/// The open story as its author wrote it, without the changes of an address or of the user.
pub fn original_story(state: &PageState) -> Arc<Scenario> {
    read(&state.story_text).map_or_else(|_| Arc::clone(&state.scenario), Arc::new)
}

/// Whether a text is laid out for people. The page packs JSON into an address on one line, which nobody can read.
pub fn is_laid_out(text: &str) -> bool {
    text.trim().contains('\n') || is_text_form(text)
}

/// The title that a text gives itself, even if it has a mistake. It is empty if there is none.
pub fn title_of(text: &str) -> String {
    let in_line = |line: &str| {
        let (word, rest) = line.trim().split_once(' ')?;
        word.eq_ignore_ascii_case("title").then(|| rest.to_owned())
    };
    let in_json = || {
        let (_, after_name) = text.split_once("\"title\"")?;
        // The value is between the next two quotes.
        Some(after_name.split('"').nth(1)?.to_owned())
    };
    let title = if is_text_form(text) {
        text.lines().find_map(in_line)
    } else {
        in_json()
    };
    title.unwrap_or_default()
}

/// The file extension for this text.
pub fn extension_of(text: &str) -> &'static str {
    if is_text_form(text) {
        EXTENSION
    } else {
        "json"
    }
}

/// A source text that was parsed without an error.
pub struct ParsedSource {
    /// The scenario that the text describes.
    pub scenario: Arc<Scenario>,
    /// The byte ranges that refer to a moment of the run. For JSON, they are computed once there is a cursor.
    moments: OnceCell<Vec<(Range<usize>, NamedMoment)>>,
    /// The moment for all other parts.
    default_moment: NamedMoment,
    /// The compiler's result, if the text is in the text form.
    figure: Option<Compiled>,
}

impl ParsedSource {
    /// Reads a text.
    ///
    /// # Errors
    /// The first mistake.
    pub fn read(text: &str) -> Result<Self, Problem> {
        if !is_text_form(text) {
            let scenario = Scenario::from_lenient(text.as_bytes());
            let scenario = scenario.map_err(|error| json::error(text, &error))?;
            return Ok(ParsedSource {
                moments: OnceCell::new(),
                scenario: Arc::new(scenario),
                default_moment: NamedMoment::Outcome,
                figure: None,
            });
        }
        let figure = text_form::read_playable(text);
        let figure = figure.map_err(|error| Problem::from_diagnostic(&error, true))?;
        let (mut moments, mut start, mut at) = (Vec::new(), 0, SimTime::ZERO);
        for (index, line) in text.split('\n').enumerate() {
            // A line in which nothing happens shows how things stand after the lines above it.
            let line_end = figure.line_ends.iter().find(|(line, _)| *line == index + 1);
            at = line_end.map_or(at, |(_, at)| *at);
            moments.push((start..start + line.len(), NamedMoment::At(at)));
            start += line.len() + 1;
        }
        Ok(ParsedSource {
            scenario: Arc::new(figure.scenario.clone()),
            default_moment: NamedMoment::At(figure.picture_at),
            figure: Some(figure),
            moments: moments.into(),
        })
    }

    /// The moment of the line with the cursor. Without a cursor, it is that of the story's still picture.
    pub fn moment(&self, text: &str, cursor: Option<usize>) -> NamedMoment {
        let moment_in = |from: usize, to: usize| {
            let in_json = || json::moments(text, &self.scenario);
            let mut all = self.moments.get_or_init(in_json).iter();
            let found = all.find(|(span, _)| span.start <= to && from <= span.end);
            found.map(|(_, moment)| *moment)
        };
        let at_cursor = cursor.and_then(|cursor| {
            let (before, after) = text.split_at_checked(cursor)?;
            let start = before.rfind('\n').map_or(0, |at| at + 1);
            let end = cursor + after.find('\n').unwrap_or(after.len());
            moment_in(cursor, cursor).or_else(|| moment_in(start, end))
        });
        at_cursor.unwrap_or(self.default_moment)
    }

    /// A one-line summary of how the text was understood, if it is in the text form.
    pub fn summary(&self) -> Option<&str> {
        Some(&self.figure.as_ref()?.summary)
    }

    /// Whether the text has a line that its run contradicts.
    pub fn has_unmet_line(&self) -> bool {
        self.figure
            .as_ref()
            .is_some_and(|figure| figure.unmet.is_some())
    }

    fn warnings(&self, text: &str) -> Vec<Problem> {
        let Some(figure) = &self.figure else {
            return json::warnings(text, &lints::warnings(&self.scenario, text));
        };
        // The text itself is not passed: a point as a thousands separator is a mistake only in JSON.
        let warnings = figure.warnings(&lints::warnings(&self.scenario, ""));
        let unmet = figure
            .unmet
            .iter()
            .map(|line| Problem::from_diagnostic(line, figure.truth == Truth::FalseEvent));
        unmet
            .chain(
                warnings
                    .iter()
                    .map(|warning| Problem::from_diagnostic(warning, false)),
            )
            .collect()
    }
}

/// A moment of a run, as a text names it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NamedMoment {
    /// A fixed time.
    At(SimTime),
    /// When this step of a client is over.
    After(OpId),
    /// When the first promise is broken, or else at the end.
    Outcome,
}

impl NamedMoment {
    /// The moment's time, or `None` while too little of the run is simulated. What never happens is placed at the end.
    pub fn find(self, simulation: &Simulation) -> Option<SimTime> {
        let found = match self {
            NamedMoment::At(at) => simulation.is_simulated_until(at).then_some(at),
            NamedMoment::After(step) => simulation.with_run(|run, _| end_of(run, step)),
            NamedMoment::Outcome => simulation
                .with_run(|run, _| (!run.violations().is_empty()).then(|| violation_time(run, 0))),
        };
        found.or_else(|| simulation.with_run(|run, _| Some(run.ended()?.1)))
    }
}

fn end_of(run: &dyn Run, step: OpId) -> Option<SimTime> {
    let mut records = run.records().iter();
    let end = records.find(|record| matches!(record.kind, Kind::Ended { op, .. } if op == step));
    end.map(|record| record.at)
}
