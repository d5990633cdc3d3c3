//! `replicascope run`: runs a scenario with one seed, or with many, and reports which promises it keeps.
//!
//! A *promise* is a consistency guarantee. A scenario's field `expect` lists the verdicts that its author expects.

mod seeds;

use exports::Format;
use replication::promise::unsurveyed_note;
use replication::run::Run;

use crate::arguments::formats::RunFormat;
use crate::arguments::{RunArguments, SeedChoice};
use crate::input::no_effect;
use crate::input::source::load;
use crate::output::Audience;
use crate::output::report::{RunReport, unmet_expectations};
use crate::runner::Runner;
use crate::{EXIT_UNMET, Outcome, display_name, json_line, run_to_end, warn};
use seeds::ManySeeds;

/// Runs a scenario. Its `expect` is checked only with its own seed, and without changes.
pub fn run(arguments: &RunArguments, audience: Audience) -> Result<Outcome, String> {
    let file = &arguments.file;
    let (changes, seeds) = (&arguments.changes, &arguments.seeds());
    let seed_override = match seeds {
        SeedChoice::One(seed) => Some(*seed),
        _ => None,
    };
    let source = load(file)?;
    let scenario = source.with_changes(changes, seed_override)?;
    source.warn(&display_name(file), &scenario, seeds);
    // Warns about each `--set` that changes nothing. This command has no `--also`, hence the empty list.
    warn(
        &display_name(file),
        no_effect::warnings(&source.scenario, changes, &[], seeds),
    );
    // Makes the scenario's texts safe to print.
    let scenario = audience.prepare(scenario)?;
    let seed = match seeds {
        SeedChoice::Each(seeds) => {
            // Names the scenario's promises that can't be judged over many seeds.
            warn(&display_name(file), unsurveyed_note(&scenario));
            let runner = Runner::interruptible();
            let text = match ManySeeds::of(&runner, &scenario, seeds.clone()) {
                Some(totals) if arguments.output.format == RunFormat::Json => json_line(&totals),
                Some(totals) => totals.to_string(),
                None => String::new(),
            };
            return Ok(runner.finish(Outcome::ok(text)));
        }
        SeedChoice::One(seed) => *seed,
        SeedChoice::Own => scenario.seed,
    };
    let run = run_to_end(&scenario, seed);
    if let RunFormat::Export(format) = arguments.output.format {
        return Ok(export_run(run.as_ref(), format));
    }
    if arguments.log {
        return Ok(log_run(run.as_ref()));
    }
    let report = RunReport::of(run.as_ref());
    let mut outcome = Outcome::ok(if arguments.output.format == RunFormat::Json {
        json_line(&report).into()
    } else {
        let mut text = report.text();
        if let Some(summary) = source.summary() {
            writeln!(text, "\nThe text was read as: {summary}");
        }
        text
    });
    if *seeds == SeedChoice::Own && arguments.changes.is_empty() {
        let mut unmet = unmet_expectations(run.as_ref());
        // A line of the source may also state an event that does not happen.
        unmet.extend(source.false_event());
        outcome.exit_code = if unmet.is_empty() { 0 } else { EXIT_UNMET };
        outcome.warnings = unmet
            .into_iter()
            .map(|unmet| format!("{}: {unmet}", display_name(file)))
            .collect();
    }
    Ok(outcome)
}

/// The run in a format for other programs, with warnings about what the format leaves out.
fn export_run(run: &dyn Run, format: Format) -> Outcome {
    let export = exports::export(run, format);
    Outcome {
        warnings: export.warnings(&run.scenario().names),
        ..Outcome::ok(export.text)
    }
}

/// The events of the run, for people, with a warning if some did not fit.
fn log_run(run: &dyn Run) -> Outcome {
    let log = exports::log(run);
    let warning = (log.left_out > 0).then(|| {
        let (lines, left_out) = (exports::LOG_LINES_MAX, log.left_out);
        format!("the log ends after {lines} lines: {left_out} more events are left out")
    });
    Outcome {
        warnings: warning.into_iter().collect(),
        ..Outcome::ok(log.text)
    }
}
