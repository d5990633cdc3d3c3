//! `replicascope history` with several files: checks them on all cores, and prints a line for each, in the order of the arguments.
//!
//! A file that can't be read gets its line too, and does not stop the others.

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::sync::atomic::Ordering;
use std::sync::mpsc;

use history::Report;
use serde_json::json;

use super::{judge_for, read, unmet_expectations, verdict_style};
use crate::arguments::HistoryArguments;
use crate::arguments::formats::ReportFormat;
use crate::output::progress::Progress;
use crate::output::{self, Audience, BAD, Text};
use crate::runner::Runner;
use crate::{EXIT_BAD_INPUT, EXIT_UNMET, Outcome, display_name, raw_name, warn};

/// The result for a file that could be read.
struct Checked {
    report: Report,
    /// The doubts about the input.
    doubts: Vec<String>,
}

/// Judges all files. The exit code is the highest that any of them would give alone.
pub fn judge(arguments: &HistoryArguments, audience: Audience) -> Result<Outcome, String> {
    let (files, expected) = (&arguments.files, arguments.expect.concat());
    let mut outcome = Outcome::ok(Text::default());
    let mut print = |file: &OsStr, result: Result<Checked, String>| {
        let line = match arguments.output.format {
            ReportFormat::Text => text_line(file, &result),
            ReportFormat::Json => json_line(file, &result).into(),
        };
        // Standard output gets each line at once. A file gets them all together.
        match arguments.output.file() {
            None => output::print(&line, audience)?,
            Some(_) => outcome.text.append(line),
        }
        match result {
            Ok(Checked { report, doubts }) => {
                let unmet = unmet_expectations(&report, &expected);
                if !unmet.is_empty() {
                    outcome.exit_code = outcome.exit_code.max(EXIT_UNMET);
                }
                warn(&display_name(file), [doubts, unmet].concat());
            }
            Err(error) => {
                output::print_error(&error);
                outcome.exit_code = EXIT_BAD_INPUT;
            }
        }
        Ok(())
    };

    let (runner, count) = (Runner::default(), files.len() as u64);
    let (sender, receiver) = mpsc::channel();
    // The results that wait for an earlier file, by the index of their own.
    let (mut waiting, mut next) = (BTreeMap::new(), 0);
    let (mut progress, mut printed) = (Progress::new(count, "files"), Ok(()));
    let print_finished = |finished| {
        progress.add(finished);
        waiting.extend(receiver.try_iter());
        while printed.is_ok()
            && let Some(result) = waiting.remove(&next)
        {
            printed = progress.suspend(|| print(&files[next], result));
            next += 1;
        }
        runner.is_stopped.store(printed.is_err(), Ordering::Relaxed);
    };
    // The runner distributes indices into `files` as if they were seeds.
    runner.run(0..count, print_finished, |batches| {
        for index in batches.flatten().map(|index| index as usize) {
            let result = read(&files[index], arguments).map(|history| Checked {
                report: judge_for(&history, arguments).report(),
                doubts: history.doubts(),
            });
            let sent = sender.send((index, result));
            sent.expect("the receiver outlives the threads");
        }
    });
    printed.map(|()| outcome)
}

/// "a.jsonl: linearizable no, sequential yes".
fn text_line(file: &OsStr, result: &Result<Checked, String>) -> Text {
    let mut text = Text::from(display_name(file));
    match result {
        Ok(Checked { report, .. }) => {
            for (index, (name, verdict)) in report.verdicts().enumerate() {
                let separator = if index == 0 { ':' } else { ',' };
                write!(text, "{separator} {name} ");
                text.styled(verdict_style(verdict), verdict.word());
            }
        }
        Err(_) => {
            write!(text, ": ");
            text.styled(BAD, "not checked");
        }
    }
    writeln!(text);
    text
}

/// The object that the file gives alone, or an `error`, after the field `file`.
fn json_line(file: &OsStr, result: &Result<Checked, String>) -> String {
    let object = match result {
        Ok(Checked { report, .. }) => report.to_json(),
        Err(error) => json!({ "error": error }).to_string(),
    };
    let fields = object.strip_prefix('{').expect("it is an object");
    format!("{{\"file\":{},{fields}\n", json!(raw_name(file)))
}
