//! `replicascope history`: checks a history of operations from another system against consistency models ("promises").
//!
//! A `Judge` checks one promise at a time, while other threads do work in advance that it will probably need.

mod several;

use std::ffi::OsStr;
use std::io::Read;
use std::thread;

use anstyle::Style;
use flate2::bufread::MultiGzDecoder;
use history::{Assessment, Budget, Consistency, FILE_BYTES_MAX, History, Judge, Report, Verdict};
use text::file_kind::GZIP_MAGIC;

use crate::arguments::formats::ReportFormat;
use crate::arguments::{ALL_PROMISES, HistoryArguments};
use crate::input::stories::{self, EntryKind};
use crate::output::progress::spinner;
use crate::output::{self, Audience, BAD, FAINT, GOOD, Text};
use crate::{EXIT_UNMET, Outcome, display_name};

/// How many operations are shown of the order that proves a history consistent.
const ORDER_MAX: usize = 12;
/// Where a tar header has the word `ustar`.
const TAR_MAGIC_OFFSET: usize = 257;

/// Reads and judges the histories. Without `--expect`, the command succeeds whatever the verdicts are.
pub fn judge(arguments: &HistoryArguments, audience: Audience) -> Result<Outcome, String> {
    match &arguments.files[..] {
        [file] => judge_in_detail(file, arguments),
        _ => several::judge(arguments, audience),
    }
}

/// Reports on a single history, with the proof or the order of each verdict.
fn judge_in_detail(file: &OsStr, arguments: &HistoryArguments) -> Result<Outcome, String> {
    // The history and the judge are leaked: the command does not wait for speculative threads, so they may outlive this function.
    let history: &'static History = Box::leak(Box::new(read(file, arguments)?));
    let judge: &'static Judge = Box::leak(Box::new(judge_for(history, arguments)));
    let cores = thread::available_parallelism().map_or(1, usize::from);
    for _ in 1..cores.min(judge.asked().len()) {
        // If a thread can't be started, the main one does its work.
        drop(thread::Builder::new().spawn(|| judge.work_ahead()));
    }
    let progress = spinner("");
    let (mut reports, mut buffer) = (Vec::new(), Text::default());
    for promise in judge.asked() {
        let (number, count) = (reports.len() + 1, judge.asked().len());
        progress.set_message(format!("Judging {} ({number} of {count})", promise.name()));
        let report = judge.report_on(&[*promise]);
        if arguments.output.format == ReportFormat::Text {
            let text = verdict_text(history, report.on(*promise), arguments.effort);
            // A verdict can take long, so each is printed at once. A file gets them all together.
            match arguments.output.file() {
                None => progress.suspend(|| output::print(&text, Audience::People))?,
                Some(_) => buffer.append(text),
            }
        }
        reports.push(report);
    }
    drop(progress);
    let report = Report::from_iter(reports);
    // Doubts about the input are warnings on standard error, so that they don't change the format of the verdicts.
    let mut warnings = history.doubts();
    let unmet = unmet_expectations(&report, &arguments.expect.concat());
    let exit_code = if unmet.is_empty() { 0 } else { EXIT_UNMET };
    warnings.extend(unmet);
    match arguments.output.format {
        ReportFormat::Json => writeln!(buffer, "{}", report.to_json()),
        // An empty history needs no summary.
        ReportFormat::Text if history.operations.is_empty() && history.unused.failed() == 0 => {}
        ReportFormat::Text => writeln!(buffer, "{}", history.summary()),
    }
    Ok(Outcome {
        text: buffer,
        warnings,
        exit_code,
    })
}

fn read(file: &OsStr, arguments: &HistoryArguments) -> Result<History, String> {
    let name = display_name(file);
    let bytes = stories::read(file, EntryKind::History, FILE_BYTES_MAX)?;
    let bytes = gunzip(bytes).map_err(|why| format!("{name}: {why}"))?;
    let history = history::read_owned(bytes).map_err(|error| format!("{name}: {error}"))?;
    if arguments.one_primary && !history.has_times() {
        return Err(format!(
            "{name}: --one-primary needs the times of the writes, and this history has none"
        ));
    }
    Ok(history)
}

fn judge_for<'a>(history: &'a History, arguments: &HistoryArguments) -> Judge<'a> {
    let budget = Budget {
        steps: Budget::default().steps * arguments.effort,
    };
    let judge = Judge::new(history, budget).with_one_primary(arguments.one_primary);
    judge.only(&promises_to_check(arguments))
}

/// Decompresses a gzip file. Any other file stays as it is, and so does one that is too large already.
fn gunzip(file: Vec<u8>) -> Result<Vec<u8>, String> {
    if !file.starts_with(GZIP_MAGIC) || file.len() > FILE_BYTES_MAX {
        return Ok(file);
    }
    let mut bytes = Vec::new();
    let mut content = MultiGzDecoder::new(&file[..]).take(FILE_BYTES_MAX as u64 + 1);
    let read = content.read_to_end(&mut bytes);
    read.map_err(|why| format!("the gzip file is corrupt or truncated ({why})"))?;
    if bytes.len() > FILE_BYTES_MAX {
        let max_mb = FILE_BYTES_MAX / 1_000_000;
        return Err(format!(
            "the gzip file holds more than {max_mb} MB: at most {max_mb} MB are allowed"
        ));
    }
    // The header of a tar archive would pass as the beginning of a log, and the other files in it as more of the history.
    let (header, rest) = bytes.split_at_checked(TAR_MAGIC_OFFSET).unwrap_or_default();
    if rest.starts_with(b"ustar") && header.contains(&0) {
        Err("the gzip file holds a tar archive. Unpack it first".to_owned())
    } else {
        Ok(bytes)
    }
}

/// The promises to judge.
fn promises_to_check(arguments: &HistoryArguments) -> Vec<Consistency> {
    let names = arguments.promise.concat();
    if names.is_empty() || names.contains(&ALL_PROMISES) {
        return Consistency::ALL.to_vec();
    }
    let all = names.into_iter().chain(arguments.expect.concat());
    all.filter_map(Consistency::named).collect()
}

/// Formats a verdict for people.
fn verdict_text(history: &History, assessment: Assessment, effort: u64) -> Text {
    let (name, verdict) = (assessment.promise().name(), assessment.verdict());
    let proof = match verdict {
        Verdict::No(lines) => {
            let proof = list_operations(history, assessment.shown(), lines.len());
            format!(" ({proof})")
        }
        Verdict::Yes | Verdict::Unknown => String::new(),
    };
    let mut text = Text::default();
    write!(text, "{name}: ");
    text.styled(verdict_style(verdict), verdict.word());
    let meaning = assessment
        .reason()
        .unwrap_or_else(|| meaning(name, verdict));
    writeln!(text, "{proof}\n  {meaning}");
    if let Some(order) = assessment.order() {
        let first = &order[..order.len().min(ORDER_MAX)];
        let operations = list_operations(history, first, order.len());
        writeln!(text, "  The order: {operations}.");
    }
    if assessment.is_given_up() && effort <= 100 {
        writeln!(text, "  --effort {} allows ten times as much.", effort * 10);
    }
    if let Some(note) = assessment.note() {
        writeln!(text, "  {note}");
    }
    // The hint is of no use for the textbook notation, which has a row for each session.
    if let Some(initial) = assessment.initial()
        && !history.is_of_a_course()
    {
        writeln!(
            text,
            "  To check these lines alone, begin with {{\"initial\":{initial}}}."
        );
    }
    text
}

fn verdict_style(verdict: &Verdict) -> Style {
    match verdict {
        Verdict::Yes => GOOD,
        Verdict::No(_) => BAD,
        Verdict::Unknown => FAINT,
    }
}

/// Lists `numbers`, which are some of `count` operations: "lines 2, 3", or as the file writes them if a line has several.
fn list_operations(history: &History, numbers: &[u32], count: usize) -> String {
    let name = |number: &u32| {
        history
            .written(*number)
            .unwrap_or_else(|| number.to_string())
    };
    let names = Vec::from_iter(numbers.iter().map(name)).join(", ");
    let noun = match count {
        _ if history.is_of_a_course() => "",
        1 => "line ",
        _ => "lines ",
    };
    match count - numbers.len() {
        0 => format!("{noun}{names}"),
        more => format!("{noun}{names}, and {more} more, which --format json names"),
    }
}

/// A sentence for each expected promise that is not known to be kept.
fn unmet_expectations(report: &Report, expected: &[&str]) -> Vec<String> {
    let assessments = || report.assessments();
    if !expected.is_empty() && assessments().all(|each| each.is_untested()) {
        let reason = assessments().find_map(|each| each.reason());
        let reason = reason.unwrap_or_default();
        return vec![format!("--expect: nothing was checked. {reason}")];
    }
    let is_expected = |name: &str| {
        expected.contains(&name) || expected.contains(&ALL_PROMISES) && !report.is_untested(name)
    };
    let verdicts = report.verdicts();
    let unmet = verdicts.filter(|(name, verdict)| is_expected(name) && **verdict != Verdict::Yes);
    let describe = |(name, verdict): (&str, &Verdict)| {
        format!("--expect: {name} is \"{}\", not \"yes\"", verdict.word())
    };
    unmet.map(describe).collect()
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
