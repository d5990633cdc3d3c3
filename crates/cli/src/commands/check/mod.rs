//! `replicascope check`: runs stories, exercises and puzzles, and checks that each does what it claims.
//!
//! A *story* is a scenario with expected verdicts. An *exercise* has a goal to reach by changing settings, and a *puzzle* is
//! solved by choosing the order of events.

mod goal;
mod puzzle;

use std::ffi::OsString;

use crate::arguments::SeedChoice;
use crate::input::source::load;
use crate::output::progress::Progress;
use crate::output::report::{self, unmet_expectations};
use crate::output::{Audience, BAD, GOOD};
use crate::{EXIT_UNMET, Outcome, display_name, run_to_end};

/// Compares scenarios with what they expect. It reads all files first, so that a bad one stops everything.
pub fn check(files: &[OsString]) -> Result<Outcome, Vec<String>> {
    let loaded: Vec<_> = files.iter().map(|file| load(file)).collect();
    let errors = Vec::from_iter(
        loaded
            .iter()
            .filter_map(|result| result.as_ref().err().cloned()),
    );
    if !errors.is_empty() {
        return Err(errors);
    }
    let sources = Vec::from_iter(loaded.into_iter().flatten());
    for (file, source) in files.iter().zip(&sources) {
        source.warn(&display_name(file), &source.scenario, &SeedChoice::Own);
    }
    let mut outcome = Outcome::ok(String::new());
    let (mut failed, mut progress) = (0, Progress::new(files.len() as u64, "files"));
    for (file, source) in files.iter().zip(sources) {
        let (file, seed) = (display_name(file), source.scenario.seed);
        // Set if a line of the source states an event that does not happen.
        let false_event = source.false_event();
        // Makes the scenario's texts safe to print.
        let scenario = Audience::People.prepare(source.scenario);
        let run = run_to_end(&scenario.map_err(|error| vec![error])?, seed);
        let mut problems = unmet_expectations(run.as_ref());
        problems.extend(false_event);
        // The file opens only with an older edition (version) of its preset, the settings of a real system.
        if let Some(preset) = source.older_preset {
            problems.push(format!("it needs {preset}, but names no edition"));
        }
        let solution = if run.scenario().is_puzzle() {
            puzzle::check(run.scenario()).map(|best| format!(": {best}"))
        } else {
            goal::check(run.scenario())
                .map(|found| found.map_or(String::new(), |change| format!(" (solved by {change})")))
        };
        let solution = match solution {
            Ok(solution) => solution,
            Err(why) => {
                problems.push(why);
                String::new()
            }
        };
        let stopped = run.ended().and_then(|(end, _)| report::limit_name(end));
        let stopped = stopped.map_or(String::new(), |limit| {
            format!(" (stopped early at {limit})")
        });
        if problems.is_empty() {
            outcome.text.styled(GOOD, "passed");
            writeln!(outcome.text, " {file}{stopped}{solution}");
        } else {
            failed += 1;
            outcome.text.styled(BAD, "FAILED");
            writeln!(outcome.text, " {file}{stopped}: {}", problems.join("; "));
        }
        progress.add(1);
    }
    let passed = files.len() - failed;
    writeln!(outcome.text, "{passed} passed, {failed} failed");
    outcome.exit_code = if failed == 0 { 0 } else { EXIT_UNMET };
    Ok(outcome)
}
