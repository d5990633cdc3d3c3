//! A compiler for the *text form*: a small language that describes a replication scenario as events in order, without
//! milliseconds or seeds. A *figure* is such a scenario, which is drawn as a diagram. A `say` line gives it a caption.
//!
//! ```
//! let figure = text_form::read("
//!     leaderless Oslo, Lima, Pune  w 2  r 1
//!     Alice writes x = 1 reaching Oslo, Lima
//!     Bob reads x from Pune gets nothing
//! ")?;
//! assert_eq!(figure.scenario.names.clients, ["Alice", "Bob"]);
//! # Ok::<(), text_form::Diagnostic>(())
//! ```
//!
//! # The pipeline
//!
//! Take the line `Bob reads x from Pune gets nothing`.
//!
//! 1. `parse` splits it into seven tokens, each with its span, and builds a statement of the AST: an operation with
//!    the client "Bob", the action of reading "x", the replica "Pune" and the expected reply. Names are still
//!    strings.
//! 2. `resolve` looks the names up in the symbol table, and lowers the statement to the IR. That has an event for
//!    the first operation of client 1, which asks replica 2, and one of Bob's steps that has no time yet.
//! 3. `schedule` runs the simulator to learn when Alice's write is over, and gives the step a time just after that.
//!    It also holds back Alice's message to Pune, because her line does not list Pune.
//! 4. `schedule` then verifies the line's claim, or assertion, against the final run. If Bob had read 1, the result
//!    would be a [`Diagnostic`] at the span of `nothing`, with the [`Cause`] from the trace.
//!
//! The output is an ordinary [`Scenario`]. Two more phases help the author. [`lint()`] warns of names that look like
//! mistakes, which need not be errors because any word can be a name. If a text fails, [`suggest()`] searches for
//! small edits that make it true.
//!
//! # Stability
//!
//! People keep these texts, so a text of version 1 must always compile to the same scenario. The golden files test
//! that.

#![forbid(unsafe_code)]

mod cause;
mod diagnostic;
mod drag;
mod editing;
mod editions;
mod lint;
mod parse;
mod resolve;
mod schedule;
mod suggest;
mod summary;

use replication::primitives::time::SimTime;
use replication::scenario::Scenario;
use replication::warning::{Warning, WarningKind};
use text::language::in_english;

pub use cause::{Cause, Obstacle, ObstacleKind, Quorum, WriteStatus};
pub use diagnostic::Diagnostic;
pub use drag::with_arrival;
pub use editing::{TokenKind, completions, tokens};
pub use editions::{best_edition, preset_of, preset_with_edition, with_edition};
pub use lint::lint;
pub use suggest::{Suggestion, SuggestionSearch, suggest};

/// The version of the text form. A text that names none has version 1.
pub const VERSION: u64 = 1;
/// The file extension.
pub const EXTENSION: &str = "replicascope";
/// The maximum size of a text.
pub const BYTES_MAX: usize = 64 << 10;
/// The maximum number of events, including `say` lines.
pub const EVENTS_MAX: usize = 100;

/// A sample text for an author to start from.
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

/// A compiled text.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Compiled {
    /// An ordinary scenario. Its run satisfies the text, unless `unmet` is set.
    pub scenario: Scenario,
    /// For each line with an event: its number from 1, and when the event is over.
    pub line_ends: Vec<(usize, SimTime)>,
    /// The time that a static picture shows: that of the last `say`, or else the end of the last line.
    pub picture_at: SimTime,
    /// The first line that the run contradicts.
    pub unmet: Option<Diagnostic>,
    /// Whether `unmet` is about an event or an `expect`, or is `None`.
    pub truth: Truth,
    /// The replicas, settings, clients and keys in one line, so that an author sees how the text was read.
    pub summary: String,
    /// Warnings about outcomes of the run that no line asserts.
    run_warnings: Vec<Diagnostic>,
    /// JSON pointers into the scenario, each with the part of the text that it was compiled from.
    source_map: Vec<(String, diagnostic::Span)>,
}

impl Compiled {
    /// Locates the scenario's `warnings` in the source, and adds those about outcomes of the run that no line
    /// asserts.
    pub fn warnings(&self, warnings: &[Warning]) -> Vec<Diagnostic> {
        let located = warnings
            .iter()
            .filter_map(|warning| self.locate_warning(warning));
        located.chain(self.run_warnings.clone()).collect()
    }

    /// Returns `None` for a warning about something that the compiler has generated or has already verified.
    fn locate_warning(&self, warning: &Warning) -> Option<Diagnostic> {
        let (_, span) = resolve::source_of(&self.source_map, &warning.pointer)?;
        let message = warning.message.trim_end_matches('.');
        let message = match warning.kind {
            WarningKind::NoEffect | WarningKind::TooLate | WarningKind::Overflow => return None,
            WarningKind::NothingToEnd => "this has nothing to end: “restarts” follows “crashes”, and “resumes” follows “pauses”".to_owned(),
            WarningKind::MixedTypes => message.replace("“insert”", "“adds”"),
            _ => message.to_owned(),
        };
        Some(span.error(message))
    }
}

/// Whether a text is meant as the text form, and not as JSON.
pub fn is_text_form(text: &str) -> bool {
    parse::begins_with_a_word(text)
}

/// Compiles a text, and demands that all of it is true.
///
/// # Errors
/// The first line that can't be read, or that the protocol can't make true.
pub fn read(text: &str) -> Result<Compiled, Diagnostic> {
    let mut compiled = read_playable(text)?;
    match compiled.unmet.take() {
        Some(contradicted) => Err(contradicted),
        None => Ok(compiled),
    }
}

/// Like [`read`], but a false assertion is no error: it is returned in [`Compiled::unmet`]. So a published text still
/// plays after a correction of the engine.
///
/// # Errors
/// The first line that can't be read or run.
pub fn read_playable(text: &str) -> Result<Compiled, Diagnostic> {
    // Diagnostics are not translated.
    in_english(|| compile(text))
}

fn compile(text: &str) -> Result<Compiled, Diagnostic> {
    let program =
        resolve::parse_and_resolve(text).map_err(|error| parse::with_hint(text, error))?;
    let schedule = schedule::schedule(&program)?;
    schedule::check_overflow(&program, &schedule)?;
    let (truth, unmet) = match schedule::verify(&program, &schedule) {
        Ok(()) => (Truth::True, None),
        Err(failure) if failure.event == program.events.len() => {
            (Truth::FalseVerdict, Some(failure.error))
        }
        Err(failure) => (
            Truth::FalseEvent,
            Some(schedule::with_timeout_as_cause(
                text, &program, &schedule, failure,
            )),
        ),
    };
    let last_say = (0..program.events.len()).rfind(|event| program.is_say(*event));
    let picture_at = last_say.map_or(schedule.ends[program.events.len() - 1], |say| {
        schedule.starts[say]
    });
    let lines = program.events.iter().map(|event| event.span.line);
    // Reading it from bytes, like a file, replaces a name made of invisible characters by its code points.
    let scenario = Scenario::from_bytes(schedule.run.scenario().document.to_string().as_bytes());
    Ok(Compiled {
        scenario: scenario.map_err(|error| program.locate_error(&error))?,
        summary: summary::summarize(text, &program, schedule.run.scenario())?,
        unmet,
        truth,
        run_warnings: schedule::run_warnings(&program, &schedule),
        line_ends: lines.zip(schedule.ends).collect(),
        source_map: program.source_map,
        picture_at,
    })
}

/// Returns the scenario of a failing text, as far as the text is true. It ends with what really happens in the false
/// line, or before a line that does not compile. Returns `None` if no event comes before that.
pub fn true_part(text: &str) -> Option<Scenario> {
    /// An error can come from the syntax, the names, the events, the scenario or its run.
    const PHASES: usize = 5;
    in_english(|| {
        let mut text = text;
        // Each phase stops at its first error, so the lines above that may still fail in a later phase.
        let (schedule, program) = (0..PHASES).find_map(|_| {
            match resolve::parse_and_resolve(text)
                .and_then(|program| Ok((schedule::schedule(&program)?, program)))
            {
                Ok(run) => Some(run),
                Err(error) => {
                    let line = parse::lines(text).nth(error.line - 1)?;
                    text = &text[..line.span.start];
                    None
                }
            }
        })?;
        let last = program.events.len() - 1;
        let event =
            schedule::verify(&program, &schedule).map_or_else(|failure| failure.event, |()| last);
        let mut document = schedule.run.scenario().document.clone();
        if let Some(end) = schedule.ends.get(event) {
            document["limits"]["time_ms"] = (end.0 / 1000).max(1).into();
        }
        Scenario::from_bytes(document.to_string().as_bytes()).ok()
    })
}
