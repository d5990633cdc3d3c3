//! Exports a run as a log for people: a line for each event, in the web app's sentences.
//!
//! A *promise* is a consistency guarantee, and a *violation* is one case in which it is broken.

use std::collections::VecDeque;
use std::fmt::Write as _;

use narration::describe_for_log;
use replication::promise::{DETAILS_MAX, Promise, Violation};
use replication::run::Run;
use scene::SceneIndex;

/// The maximum number of lines in a log.
pub const LOG_LINES_MAX: usize = 20_000;

/// A log, and how much it leaves out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TextLog {
    /// The lines.
    pub text: String,
    /// How many events came after the last line.
    pub left_out: usize,
}

/// Writes what has happened in a run so far: requests, answers, leaders and broken promises.
pub fn log(run: &dyn Run) -> TextLog {
    let mut index = SceneIndex::new();
    index.update(run);
    let mut violations: Vec<&Violation> = run.violations().iter().collect();
    violations.sort_by_key(|violation| violation.at);
    let mut violations = VecDeque::from(violations);
    let (mut text, mut lines, mut left_out) = (String::new(), 0, 0);
    let mut write_line = |at_us: u64, message: &str| {
        if lines == LOG_LINES_MAX {
            left_out += 1;
            return;
        }
        lines += 1;
        let (ms, us) = (at_us / 1_000, at_us % 1_000);
        let words = text::escape::line(message);
        writeln!(text, "{ms:>7}.{us:03} ms  {words}").expect("a text takes all that is written");
    };
    // The scenario's narration (its author's commentary) is interleaved with the events, in quotes.
    let mut narration_lines = VecDeque::from(narration::timed_step_lines(run, &index));
    for record in run.records() {
        while let Some((at, say)) = narration_lines.pop_front_if(|(at, _)| *at < record.at) {
            write_line(at.0, &format!("“{say}”"));
        }
        if let Some(message) = describe_for_log(run, &index, record.seq) {
            write_line(record.at.0, &message);
        }
        while let Some(violation) = violations.pop_front_if(|violation| violation.at <= record.seq)
        {
            let promise = violation.promise.title();
            write_line(
                record.at.0,
                &format!("BROKEN: {promise}. {}", violation.sentence),
            );
        }
    }
    for (at, say) in narration_lines {
        write_line(at.0, &format!("“{say}”"));
    }
    // Beyond `DETAILS_MAX` violations of a promise, the run keeps only some of them.
    let mut counts = Promise::all().map(|promise| run.verdict(promise).violations);
    if counts.any(|count| count > DETAILS_MAX) {
        let message = format!(
            "If a promise has broken {DETAILS_MAX} times, this log has only one case in each second."
        );
        write_line(run.now().0, &message);
    }
    TextLog { text, left_out }
}
