//! `replicascope check`: whether stories, exercises and puzzles do what they say.

mod goal;
mod puzzle;

use std::ffi::OsString;

use crate::arguments::SeedChoice;
use crate::input::source::load;
use crate::output::progress::Progress;
use crate::output::report::{self, unmet};
use crate::output::{Audience, BAD, GOOD};
use crate::{Outcome, UNMET, run_to_the_end, shown};

/// Compares scenarios with what they expect. It reads all files first, so that a bad one stops everything.
pub fn check(files: &[OsString]) -> Result<Outcome, Vec<String>> {
    let loaded: Vec<_> = files.iter().map(|file| load(file)).collect();
    let refused: Vec<String> = loaded
        .iter()
        .filter_map(|loaded| loaded.as_ref().err().cloned())
        .collect();
    if !refused.is_empty() {
        return Err(refused);
    }
    let sources = Vec::from_iter(loaded.into_iter().flatten());
    for (file, source) in files.iter().zip(&sources) {
        source.warn(&shown(file), &source.scenario, &SeedChoice::Own);
    }
    let mut outcome = Outcome::fine(String::new());
    let (mut failed, mut progress) = (0, Progress::new(files.len() as u64, "files"));
    for (file, source) in files.iter().zip(sources) {
        let (file, seed) = (shown(file), source.scenario.seed);
        let false_event = source.false_event();
        let scenario = Audience::People.scenario(source.scenario);
        let run = run_to_the_end(&scenario.map_err(|error| vec![error])?, seed);
        let mut unmet = unmet(run.as_ref());
        unmet.extend(false_event);
        unmet.extend(
            source
                .older_preset
                .map(|preset| format!("it needs {preset}, but names no edition")),
        );
        let solved = if run.scenario().is_puzzle() {
            puzzle::check(run.scenario()).map(|best| format!(": {best}"))
        } else {
            goal::check(run.scenario())
                .map(|found| found.map_or(String::new(), |change| format!(" (solved by {change})")))
        };
        let solved = solved.map_err(|why| unmet.push(why)).unwrap_or_default();
        let stopped = run.ended().and_then(|(end, _)| report::limit(end));
        let stopped = stopped.map_or(String::new(), |limit| {
            format!(" (stopped early at {limit})")
        });
        if unmet.is_empty() {
            outcome.print.styled(GOOD, "passed");
            writeln!(outcome.print, " {file}{stopped}{solved}");
        } else {
            failed += 1;
            outcome.print.styled(BAD, "FAILED");
            writeln!(outcome.print, " {file}{stopped}: {}", unmet.join("; "));
        }
        progress.add(1);
    }
    let passed = files.len() - failed;
    writeln!(outcome.print, "{passed} passed, {failed} failed");
    outcome.exit = if failed == 0 { 0 } else { UNMET };
    Ok(outcome)
}
