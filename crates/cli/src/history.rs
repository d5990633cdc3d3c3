//! Judges a history from another system.

use history::{Budget, FILE_BYTES_MAX, PROMISES, Report, Verdict};

use crate::arguments::{ALL_PROMISES, HistoryArguments};
use crate::output::{BAD, FAINT, GOOD, Text};
use crate::survey::progress::spinner;
use crate::{Outcome, UNMET, bytes_of, shown};

/// From this many operations on, the judge says on a terminal that it is at work.
const LONG: usize = 20_000;

/// Reads and judges the history. Without `--expect`, the command succeeds whatever the verdicts are.
pub fn judge(arguments: &HistoryArguments) -> Result<Outcome, String> {
    let file = &arguments.file;
    let bytes = bytes_of(file, FILE_BYTES_MAX)?;
    let history =
        history::read_owned(bytes).map_err(|error| format!("{}: {error}", shown(file)))?;
    let progress = (history.operations.len() > LONG)
        .then(|| spinner("Judging a long history. This can take some minutes."));
    let report = match arguments.one_primary {
        true => history::judge_one_primary(&history, Budget::default()),
        false => history::judge(&history, Budget::default()),
    };
    drop(progress);
    // Warnings go to the standard error. So the format of the verdicts stays the same.
    let mut complaints = history.doubts();
    let unmet = unmet(&report, &arguments.expect.concat());
    let exit = if unmet.is_empty() { 0 } else { UNMET };
    complaints.extend(unmet);
    let judged = |print: Text| Outcome {
        complaints,
        exit,
        ..Outcome::fine(print)
    };
    if arguments.json {
        return Ok(judged((report.to_json() + "\n").into()));
    }
    let mut print = Text::default();
    for (name, verdict) in report.verdicts() {
        let lines = match verdict {
            Verdict::No(lines) if lines.len() == 1 => format!(" (line {})", lines[0]),
            Verdict::No(lines) => {
                let shown = report.shown(name);
                let numbers: Vec<String> = shown.iter().map(u32::to_string).collect();
                let more = match lines.len() - shown.len() {
                    0 => String::new(),
                    more => format!(", and {more} more, which --json names"),
                };
                format!(" (lines {}{more})", numbers.join(", "))
            }
            _ => String::new(),
        };
        let meaning = report
            .reason(name)
            .unwrap_or_else(|| meaning(name, verdict));
        let style = match verdict {
            Verdict::Yes => GOOD,
            Verdict::No(_) => BAD,
            _ => FAINT,
        };
        write!(print, "{name}: ");
        print.styled(style, verdict.word());
        writeln!(print, "{lines}\n  {meaning}");
        if let Some(note) = report.note(name) {
            writeln!(print, "  {note}");
        }
        if let Some(initial) = report.initial(name) {
            writeln!(
                print,
                "  To judge these lines alone, begin with {{\"initial\":{initial}}}."
            );
        }
    }
    if !history.operations.is_empty() || history.unused.failed() > 0 {
        writeln!(print, "{}", history.summary());
    }
    Ok(judged(print))
}

/// A sentence for each expected promise that is not known to be kept.
fn unmet(report: &Report, expected: &[&str]) -> Vec<String> {
    if !expected.is_empty() && PROMISES.iter().all(|name| report.is_untested(name)) {
        let reason = report.reason("linearizable").unwrap_or_default();
        return vec![format!("--expect: nothing was judged. {reason}")];
    }
    let is_expected = |name: &str| {
        expected.contains(&name) || expected.contains(&ALL_PROMISES) && !report.is_untested(name)
    };
    let verdicts = report.verdicts();
    let unmet = verdicts.filter(|(name, verdict)| is_expected(name) && **verdict != Verdict::Yes);
    let said = |(name, verdict): (&str, &Verdict)| {
        format!("--expect: {name} is \"{}\", not \"yes\"", verdict.word())
    };
    unmet.map(said).collect()
}

/// What it means that a promise is kept or broken, in a sentence.
fn meaning(name: &str, verdict: &Verdict) -> &'static str {
    let (kept, broken) = match name {
        "linearizable" => (
            "For each key, some order that respects real time explains what was returned.",
            "No order that respects real time explains what these returned.",
        ),
        "sequential" => (
            "One order of all operations explains every answer, and keeps the order of each session.",
            "No order of these operations explains their answers and keeps the order of each session.",
        ),
        "causal" => (
            "Each session saw causes before their effects. Sessions may see concurrent writes in different orders.",
            "For one of these sessions, no order of the writes keeps causes before their effects and explains its answers.",
        ),
        "causal_convergent" => (
            "All sessions can agree on one order of the writes, and each operation saw the last write that happened before it.",
            "In any order of the writes, one of these operations missed the last write that happened before it.",
        ),
        "read_your_writes" => (
            "No session read anything older than what it had written to that key itself.",
            "A session read something older than what it had written to that key itself.",
        ),
        "monotonic_reads" => (
            "No session read anything older than what it had read from that key before.",
            "A session read something older than what it had read from that key before.",
        ),
        "monotonic_writes" => (
            "Each session's writes took effect in the order in which it made them.",
            "A session's writes did not take effect in the order in which it made them.",
        ),
        _ => (
            "Each session's writes took effect after what it had read.",
            "A session's write did not take effect after what it had read.",
        ),
    };
    match verdict {
        Verdict::No(_) => broken,
        _ => kept,
    }
}
