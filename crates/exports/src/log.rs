//! What happened, for people: a line for each event, in the words of the page.

use std::collections::VecDeque;
use std::fmt::Write as _;

use narration::log_words;
use replication::promise::{DETAILS_MAX, Promise, Violation};
use replication::run::Run;
use scene::SceneIndex;

/// How many lines a log has at most.
pub const LINES: usize = 20_000;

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
    let mut broken: Vec<&Violation> = run.violations().iter().collect();
    broken.sort_by_key(|violation| violation.at);
    let mut broken = VecDeque::from(broken);
    let (mut text, mut lines, mut left_out) = (String::new(), 0, 0);
    let mut tell = |at_us: u64, words: &str| {
        if lines == LINES {
            left_out += 1;
            return;
        }
        lines += 1;
        let (ms, us) = (at_us / 1_000, at_us % 1_000);
        let words = text::escape::line(words);
        writeln!(text, "{ms:>7}.{us:03} ms  {words}").expect("a text takes all that is written");
    };
    let mut said = VecDeque::from(narration::timed_step_lines(run, &index));
    for record in run.records() {
        while let Some((at, say)) = said.pop_front_if(|(at, _)| *at < record.at) {
            tell(at.0, &format!("“{say}”"));
        }
        if let Some(words) = log_words(run, &index, record.seq) {
            tell(record.at.0, &words);
        }
        while let Some(violation) = broken.pop_front_if(|violation| violation.at <= record.seq) {
            let promise = violation.promise.title();
            tell(
                record.at.0,
                &format!("BROKEN: {promise}. {}", violation.sentence),
            );
        }
    }
    for (at, say) in said {
        tell(at.0, &format!("“{say}”"));
    }
    let mut all = Promise::all().map(|promise| run.verdict(promise).violations);
    if all.any(|count| count > DETAILS_MAX) {
        let words = format!(
            "If a promise has broken {DETAILS_MAX} times, this log has only one case in each second."
        );
        tell(run.now().0, &words);
    }
    TextLog { text, left_out }
}
