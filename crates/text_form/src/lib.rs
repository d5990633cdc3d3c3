//! The text form: a figure as events in their order, without milliseconds or seeds.
//!
//! ```
//! let figure = text_form::read("
//!     leaderless Oslo, Lima, Pune  w 2  r 1
//!     Alice writes x = 1 reaching Oslo, Lima
//!     Bob reads x from Pune gets nothing
//! ")?;
//! assert_eq!(figure.scenario.names.clients, ["Alice", "Bob"]);
//! # Ok::<(), text_form::TextError>(())
//! ```
//!
//! | Step | Module | Result |
//! |---|---|---|
//! | Parse | `syntax` | A statement for each line |
//! | Resolve names | `plot` | A scenario without times, and its events |
//! | Run | `staging` | A time for each event. Then the run must give what the lines say |
//!
//! Any word can be a name, so a stray word need not be an error. `questions` finds the names that look like mistakes.
//! If a text is refused, `mending` searches for the edits that make it true.
//!
//! People keep these texts. So a text of version 1 must always give the same scenario: the golden files hold that.

#![forbid(unsafe_code)]

mod drag;
mod editing;
mod editions;
mod error;
mod mending;
mod plot;
mod questions;
mod staging;
mod summary;
mod syntax;

use replication::primitives::time::SimTime;
use replication::scenario::Scenario;
use replication::warning::{Warning, WarningKind};
use text::language::in_english;

pub use drag::with_arrival;
pub use editing::{TokenKind, completions, tokens};
pub use editions::{best_edition, edition_of, preset_of, with_edition};
pub use error::TextError;
pub use mending::{Mend, MendSearch, mend};
pub use questions::questions;

/// The version of the form. A text that names none has version 1.
pub const VERSION: u64 = 1;
/// The ending of a file's name.
pub const EXTENSION: &str = "replicascope";
/// The most bytes of a text.
pub const BYTES_MAX: usize = 64 << 10;
/// The most lines that make something happen or say something.
pub const EVENTS_MAX: usize = 100;

/// A text to begin with.
pub const EXAMPLE: &str = "\
version 1
title A read that misses
leaderless Oslo, Lima, Pune  w 2  r 1
start x = 0

Alice writes x = 1 reaching Oslo, Lima
say Two copies have it, so it is done.

Bob reads x from Pune gets 0
say Bob asked the third copy.

expect broken linearizable
";

/// How much of a text its run makes true, from the least to the most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Truth {
    /// An event does not happen as its line says, for example after `gets` or `has`.
    FalseEvent,
    /// All events happen, but an `expect` is not met.
    FalseVerdict,
    /// Every line is true.
    True,
}

/// A text, translated.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Compiled {
    /// An ordinary scenario. Its run gives all that the text says, except for `unmet`.
    pub scenario: Scenario,
    /// For each line with an event: its number from 1, and when the event is over.
    pub moments: Vec<(usize, SimTime)>,
    /// The moment of its still picture: its last `say`, or else the end of its last line.
    pub still: SimTime,
    /// The first line that its run contradicts.
    pub unmet: Option<TextError>,
    /// What kind of line that is.
    pub truth: Truth,
    /// Its replicas, settings, clients and keys in one line, so that an author sees how the text was read.
    pub summary: String,
    surprises: Vec<TextError>,
    sources: Vec<(String, error::Span)>,
}

impl Compiled {
    /// What may be wrong with its run, at the lines that it is about: these warnings about its scenario, and what happens
    /// although no line says it.
    pub fn doubts(&self, warnings: &[Warning]) -> Vec<TextError> {
        let located = warnings
            .iter()
            .filter_map(|warning| self.at_its_line(warning));
        located.chain(self.surprises.clone()).collect()
    }

    /// `None` if it is about what the translation has added, or about a line that [`read`] has checked.
    fn at_its_line(&self, warning: &Warning) -> Option<TextError> {
        let (_, span) = plot::source_of(&self.sources, &warning.pointer)?;
        let said = warning.message.trim_end_matches('.');
        let said = match warning.kind {
            WarningKind::NoEffect | WarningKind::TooLate | WarningKind::Overflow => return None,
            WarningKind::NothingToEnd => "this has nothing to end: “restarts” follows “crashes”, and “resumes” follows “pauses”".to_owned(),
            WarningKind::MixedTypes => said.replace("“insert”", "“adds”"),
            _ => said.to_owned(),
        };
        Some(span.error(said))
    }
}

/// Whether a text is meant as the text form, and not as JSON.
pub fn is_text_form(text: &str) -> bool {
    syntax::begins_with_a_word(text)
}

/// Translates a text, and demands that all of it is true.
///
/// # Errors
/// The first line that can't be read, or that the protocol can't make true.
pub fn read(text: &str) -> Result<Compiled, TextError> {
    let mut figure = read_playable(text)?;
    figure.unmet.take().map_or(Ok(figure), Err)
}

/// Translates a text that may have been published. It plays even if a correction of the engine has made a line false.
///
/// # Errors
/// The first line that can't be read or run.
pub fn read_playable(text: &str) -> Result<Compiled, TextError> {
    in_english(|| compile(text))
}

fn compile(text: &str) -> Result<Compiled, TextError> {
    let plot = plot::of(text)
        .map_err(|error| syntax::fault_with_duration(text, error.line).unwrap_or(error))?;
    let staged = staging::stage(&plot)?;
    staging::check_sums(&plot, &staged)?;
    let (truth, unmet) = match staging::check(&plot, &staged) {
        Ok(()) => (Truth::True, None),
        Err(line) if line.event == plot.events.len() => (Truth::FalseVerdict, Some(line.error)),
        Err(line) => (
            Truth::FalseEvent,
            Some(staging::with_timeout_as_cause(text, &plot, &staged, line)),
        ),
    };
    let last_say = (0..plot.events.len()).rfind(|event| plot.is_say(*event));
    let still = last_say.map_or(staged.over[plot.events.len() - 1], |say| staged.begins[say]);
    let lines = plot.events.iter().map(|event| event.span.line);
    // As in a file, a name that nobody can see becomes its code points.
    let scenario = Scenario::from_bytes(staged.run.scenario().document.to_string().as_bytes());
    Ok(Compiled {
        scenario: scenario.map_err(|error| plot.located(&error))?,
        summary: summary::of(text, &plot, staged.run.scenario())?,
        unmet,
        truth,
        surprises: staging::surprises(&plot, &staged),
        moments: lines.zip(staged.over).collect(),
        sources: plot.sources,
        still,
    })
}

/// The run of a refused text, as far as it is true. It ends with what really happens in the false line, or before a line that
/// can't be read. `None` if nothing happens above that.
pub fn true_part(text: &str) -> Option<Scenario> {
    /// Syntax, names, events, the scenario and its run.
    const CHECKS: usize = 5;
    in_english(|| {
        let mut text = text;
        // The checks come in turns, so the lines above an error may have one that a later check finds.
        let (staged, plot) = (0..CHECKS).find_map(|_| {
            match plot::of(text).and_then(|plot| Ok((staging::stage(&plot)?, plot))) {
                Ok(run) => Some(run),
                Err(error) => {
                    let line = syntax::lines(text).nth(error.line - 1)?;
                    text = &text[..line.span.start];
                    None
                }
            }
        })?;
        let last = plot.events.len() - 1;
        let event =
            staging::check(&plot, &staged).map_or_else(|false_line| false_line.event, |()| last);
        let mut document = staged.run.scenario().document.clone();
        if let Some(over) = staged.over.get(event) {
            document["limits"]["time_ms"] = (over.0 / 1000).max(1).into();
        }
        Scenario::from_bytes(document.to_string().as_bytes()).ok()
    })
}
