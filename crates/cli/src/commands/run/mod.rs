//! `replicascope run`: a scenario under one seed, or under many.

mod seeds;

use exports::Format;
use replication::run::Run;

use crate::arguments::formats::RunFormat;
use crate::arguments::{RunArguments, SeedChoice};
use crate::input::no_effect;
use crate::input::source::load;
use crate::output::Audience;
use crate::output::report::{RunReport, unmet};
use crate::runner::Runner;
use crate::{Outcome, UNMET, json, run_to_the_end, shown, warn_of};
use seeds::ManySeeds;

/// Runs a scenario. What it expects counts only under its own seed, and without changes.
pub fn run(arguments: &RunArguments, audience: Audience) -> Result<Outcome, String> {
    let file = &arguments.file;
    let (changes, seeds) = (&arguments.changes, &arguments.seeds());
    let own_seed = match seeds {
        SeedChoice::One(seed) => Some(*seed),
        _ => None,
    };
    let source = load(file)?;
    let scenario = source.changed(changes, own_seed)?;
    source.warn(&shown(file), &scenario, seeds);
    warn_of(
        &shown(file),
        no_effect::of_changes(&source.scenario, changes, &[], seeds),
    );
    let scenario = audience.scenario(scenario)?;
    let seed = match seeds {
        SeedChoice::Each(seeds) => {
            warn_of(
                &shown(file),
                replication::promise::single_runs_only(&scenario),
            );
            let runner = Runner::interruptible();
            let text = match ManySeeds::of(&runner, &scenario, seeds.clone()) {
                Some(survey) if arguments.output.format == RunFormat::Json => json(&survey),
                Some(survey) => survey.to_string(),
                None => String::new(),
            };
            return Ok(runner.finish(Outcome::fine(text)));
        }
        SeedChoice::One(seed) => *seed,
        SeedChoice::Own => scenario.seed,
    };
    let run = run_to_the_end(&scenario, seed);
    if let RunFormat::Export(format) = arguments.output.format {
        return Ok(exported(run.as_ref(), format));
    }
    if arguments.log {
        return Ok(logged(run.as_ref()));
    }
    let report = RunReport::of(run.as_ref());
    let mut outcome = Outcome::fine(if arguments.output.format == RunFormat::Json {
        json(&report).into()
    } else {
        let mut text = report.text();
        if let Some(summary) = source.summary() {
            writeln!(text, "\nThe text was read as: {summary}");
        }
        text
    });
    if *seeds == SeedChoice::Own && arguments.changes.is_empty() {
        let mut unmet = unmet(run.as_ref());
        unmet.extend(source.false_event());
        outcome.exit = if unmet.is_empty() { 0 } else { UNMET };
        outcome.complaints = unmet
            .into_iter()
            .map(|unmet| format!("{}: {unmet}", shown(file)))
            .collect();
    }
    Ok(outcome)
}

/// The run in a format for other programs, with complaints about what the format leaves out.
fn exported(run: &dyn Run, format: Format) -> Outcome {
    let export = exports::export(run, format);
    Outcome {
        complaints: export.gaps(&run.scenario().names),
        ..Outcome::fine(export.text)
    }
}

/// The events of the run, for people, with a complaint if some did not fit.
fn logged(run: &dyn Run) -> Outcome {
    let log = exports::log(run);
    let complaint = (log.left_out > 0).then(|| {
        let (lines, left_out) = (exports::LINES, log.left_out);
        format!("the log ends after {lines} lines: {left_out} more events are left out")
    });
    Outcome {
        complaints: complaint.into_iter().collect(),
        ..Outcome::fine(log.text)
    }
}
