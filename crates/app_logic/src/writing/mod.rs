//! A scenario as its author writes it, in the text form or in JSON: its run, its mistakes, and the moment of each line.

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
pub use text::file::tidy;
use text_form::{Compiled, Diagnostic, Truth};
pub use text_form::{EXAMPLE, EXTENSION, Suggestion, SuggestionSearch, is_text_form, true_part};

use playback::simulation::Simulation;
use playback::violations::violation_time;

use crate::scenario_changes::lints;
use crate::store::PageState;

/// What is wrong with a text, or may be wrong.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// Where it is, in bytes.
    pub span: Range<usize>,
    /// What it is. It begins with the line, if it has one.
    pub message: String,
    /// Whether the text can't run, or an event of it is false. Otherwise it is only a warning.
    pub is_error: bool,
}

impl Problem {
    /// The number of its line in the text, and that line.
    pub fn line<'a>(&self, text: &'a str) -> (usize, &'a str) {
        let above = text
            .bytes()
            .take(self.span.start)
            .filter(|byte| *byte == b'\n')
            .count();
        (above + 1, text.lines().nth(above).unwrap_or_default())
    }

    fn of(said: &Diagnostic, is_error: bool) -> Self {
        Problem {
            span: said.span.clone(),
            message: said.to_string(),
            is_error,
        }
    }
}

/// The text of a scenario's file.
///
/// # Errors
/// If it is another kind of file, or in an unknown encoding.
pub fn text_of(file: &[u8]) -> Result<String, String> {
    text::file::text(file).map_err(|why| why.said("a scenario is plain text"))
}

/// Reads a scenario in either form.
///
/// # Errors
/// The first mistake.
pub fn read(text: &str) -> Result<Scenario, String> {
    read_with_figure(text).map(|(scenario, _)| scenario)
}

/// The same, with all that is known about a text in the text form.
pub(crate) fn read_with_figure(text: &str) -> Result<(Scenario, Option<Compiled>), String> {
    if !is_text_form(text) {
        return Ok((
            Scenario::from_typed(text.as_bytes()).map_err(|error| error.to_string())?,
            None,
        ));
    }
    let figure = text_form::read_playable(text).map_err(|error| {
        // The cause may be a name on an earlier line.
        let cause = first_question(text).filter(|it| it.line < error.line);
        cause.map_or(error.to_string(), |cause| format!("{error} ({cause})"))
    })?;
    Ok((figure.scenario.clone(), Some(figure)))
}

/// The moment of a text's still picture, if it is in the text form and `shown` is its run.
pub fn still_of(text: &str, shown: &Scenario) -> Option<SimTime> {
    let figure = is_text_form(text).then(|| text_form::read_playable(text).ok())??;
    (figure.scenario.seed == shown.seed && !differs(&figure.scenario, shown))
        .then_some(figure.picture_at)
}

/// The false line of a text, or else its first name that looks like a mistake, as a sentence.
pub(crate) fn notice(text: &str, figure: &Compiled) -> Option<String> {
    let first = figure.unmet.clone().or_else(|| first_question(text))?;
    Some(format!("Check the text of this figure, {first}.").replace("?.", "?"))
}

fn first_question(text: &str) -> Option<Diagnostic> {
    text_form::lint(text).into_iter().next()
}

/// What an editor marks in a text: its error, if it has one, and what its author probably did not mean. This runs the scenario.
pub fn problems(text: &str, read: &Result<Written, Problem>) -> Vec<Problem> {
    let mut all = match read {
        Ok(written) => written.warnings(text),
        Err(error) => vec![error.clone()],
    };
    if is_text_form(text) {
        let lint_warnings = text_form::lint(text);
        let at = usize::from(read.is_err());
        all.splice(
            at..at,
            lint_warnings.iter().map(|it| Problem::of(it, false)),
        );
    }
    all
}

/// The open story as its author wrote it, without the changes of an address or of the visitor.
pub fn story_of(store: &PageState) -> Arc<Scenario> {
    read(&store.story_text).map_or_else(|_| Arc::clone(&store.scenario), Arc::new)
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
        Some(
            text.split_once("\"title\"")?
                .1
                .split('"')
                .nth(1)?
                .to_owned(),
        )
    };
    let title = if is_text_form(text) {
        text.lines().find_map(in_line)
    } else {
        in_json()
    };
    title.unwrap_or_default()
}

/// The ending of a file with this text.
pub fn extension_of(text: &str) -> &'static str {
    if is_text_form(text) {
        EXTENSION
    } else {
        "json"
    }
}

/// A text that runs.
pub struct Written {
    /// What it describes.
    pub scenario: Arc<Scenario>,
    /// The parts of the text that happen at some moment, in bytes. In JSON, they are looked for once there is a cursor.
    moments: OnceCell<Vec<(Range<usize>, NamedMoment)>>,
    /// The moment for all other parts.
    otherwise: NamedMoment,
    /// If it is in the text form.
    figure: Option<Compiled>,
}

impl Written {
    /// Reads a text.
    ///
    /// # Errors
    /// The first mistake.
    pub fn read(text: &str) -> Result<Self, Problem> {
        if !is_text_form(text) {
            let scenario = Scenario::from_typed(text.as_bytes());
            let scenario = scenario.map_err(|error| json::error(text, &error))?;
            return Ok(Written {
                moments: OnceCell::new(),
                scenario: Arc::new(scenario),
                otherwise: NamedMoment::Outcome,
                figure: None,
            });
        }
        let figure = text_form::read_playable(text);
        let figure = figure.map_err(|error| Problem::of(&error, true))?;
        let (mut moments, mut start, mut at) = (Vec::new(), 0, SimTime::ZERO);
        for (place, line) in text.split('\n').enumerate() {
            // A line in which nothing happens shows how things stand after the lines above it.
            let own = figure.line_ends.iter().find(|(line, _)| *line == place + 1);
            at = own.map_or(at, |(_, at)| *at);
            moments.push((start..start + line.len(), NamedMoment::At(at)));
            start += line.len() + 1;
        }
        Ok(Written {
            scenario: Arc::new(figure.scenario.clone()),
            otherwise: NamedMoment::At(figure.picture_at),
            figure: Some(figure),
            moments: moments.into(),
        })
    }

    /// The moment of the line with the cursor. Without a cursor, it is that of the story's still picture.
    pub fn moment(&self, text: &str, cursor: Option<usize>) -> NamedMoment {
        let touching = |from: usize, to: usize| {
            let in_json = || json::moments(text, &self.scenario);
            let mut all = self.moments.get_or_init(in_json).iter();
            let found = all.find(|(span, _)| span.start <= to && from <= span.end);
            found.map(|(_, moment)| *moment)
        };
        let own = cursor.and_then(|cursor| {
            let (before, after) = text.split_at_checked(cursor)?;
            let start = before.rfind('\n').map_or(0, |at| at + 1);
            let end = cursor + after.find('\n').unwrap_or(after.len());
            touching(cursor, cursor).or_else(|| touching(start, end))
        });
        own.unwrap_or(self.otherwise)
    }

    /// How it was read, in one line, if it is in the text form.
    pub fn summary(&self) -> Option<&str> {
        Some(&self.figure.as_ref()?.summary)
    }

    /// Whether it has a line that its run contradicts.
    pub fn has_unmet_line(&self) -> bool {
        self.figure
            .as_ref()
            .is_some_and(|figure| figure.unmet.is_some())
    }

    fn warnings(&self, text: &str) -> Vec<Problem> {
        let Some(figure) = &self.figure else {
            return json::warnings(text, &lints::warnings(&self.scenario, text));
        };
        // A point after thousands is a slip only in JSON.
        let doubts = figure.warnings(&lints::warnings(&self.scenario, ""));
        let unmet = figure
            .unmet
            .iter()
            .map(|line| Problem::of(line, figure.truth == Truth::FalseEvent));
        unmet
            .chain(doubts.iter().map(|doubt| Problem::of(doubt, false)))
            .collect()
    }
}

/// A moment of a run, as a text names it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NamedMoment {
    /// This time.
    At(SimTime),
    /// When this step of a client is over.
    After(OpId),
    /// When the first promise is broken, or else at the end.
    Outcome,
}

impl NamedMoment {
    /// Its time, as soon as the run is known that far. What never happens is at the end.
    pub fn find(self, simulation: &Simulation) -> Option<SimTime> {
        let found = match self {
            NamedMoment::At(at) => simulation.is_simulated_until(at).then_some(at),
            NamedMoment::After(step) => simulation.with(|run, _| end_of(run, step)),
            NamedMoment::Outcome => simulation
                .with(|run, _| (!run.violations().is_empty()).then(|| violation_time(run, 0))),
        };
        found.or_else(|| simulation.with(|run, _| Some(run.ended()?.1)))
    }
}

fn end_of(run: &dyn Run, step: OpId) -> Option<SimTime> {
    let mut records = run.records().iter();
    let end = records.find(|it| matches!(it.kind, Kind::Ended { op, .. } if op == step));
    end.map(|record| record.at)
}
