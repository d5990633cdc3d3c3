//! `replicascope survey` and `replicascope merge`: statistics of scenarios over many seeds, such as stale reads and latency.
//! A survey can be split into parts (shards), which `merge` adds up.
//! A *figure* is one metric, and a *promise* is a consistency guarantee. `--set` changes every scenario, and each `--also` adds a
//! variant of it.

mod basis;
mod counting;
mod csv;
mod document;
mod lengths;
mod precision;
mod records;
mod report;
mod story;

use std::ffi::OsString;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use replication::promise::{Promise, unsurveyed_note};
use replication::scenario::Scenario;
use replication::survey::{Asked, Survey, Surveyor};

use crate::arguments::formats::SurveyFormat;
use crate::arguments::{MergeArguments, Precision, SeedChoice, SurveyArguments};
use crate::input::no_effect;
use crate::input::source::load;
use crate::output::progress::Progress;
use crate::runner::Runner;
use crate::{Outcome, display_name, output, raw_name, read_bytes, warn};
use basis::Basis;
use counting::Counting;
use document::Document;
use precision::{Reached, next_checkpoint};
use story::NotShown;

/// The survey of a file.
#[derive(Debug)]
pub struct FileSurvey {
    /// The file, as the user named it.
    pub file: String,
    /// The results of its runs.
    pub survey: Survey,
    /// With `--precision`: how precise the results are.
    pub reached: Option<Reached>,
    /// What the file is about but the runs don't show, such as an expected violation that never occurs.
    pub not_shown: NotShown,
    /// The assumptions behind the figures, such as where reads go.
    pub basis: Basis,
    /// The version of the rules by which promises were counted.
    pub counting: Counting,
}

impl FileSurvey {
    /// The promises that no run has broken, but that the real system can break.
    fn unsure(&self) -> Vec<Promise> {
        scene::survey::unsure_promises(&self.survey, &self.basis.beyond_the_model)
    }

    /// The caveats to print before the figures.
    fn remarks(&self) -> Vec<String> {
        let caveat = self.basis.caveat.as_deref().map(output::escape_line);
        caveat
            .into_iter()
            .chain(self.not_shown.sentences())
            .collect()
    }
}

/// Runs each scenario with many seeds. It reads all files first, so that a bad one stops everything.
pub fn survey(arguments: &SurveyArguments) -> Result<Outcome, Vec<String>> {
    // Each file gives one scenario, and one more for each `--also`. `sources` has the range of each file's scenarios.
    let (mut scenarios, mut sources, mut errors) = (Vec::new(), Vec::new(), Vec::new());
    for file in &arguments.files {
        let loaded = load(file).and_then(|source| {
            let seed_override = None;
            let scenario = source.with_changes(&arguments.changes, seed_override);
            let scenario = scenario.map_err(|error| format!("{}: {error}", display_name(file)))?;
            Ok((source, Arc::new(scenario)))
        });
        let (source, scenario) = match loaded {
            Ok(loaded) => loaded,
            Err(error) => {
                errors.push(error);
                continue;
            }
        };
        let first = scenarios.len();
        scenarios.push((raw_name(file), Arc::clone(&scenario)));
        for change @ (pointer, value) in &arguments.also {
            match scenario.with(pointer, value.clone()) {
                Ok(other) => {
                    let name = format!("{}, {}", raw_name(file), no_effect::format_change(change));
                    scenarios.push((name, Arc::new(other)));
                }
                Err(error) => errors.push(format!("{}: --also: {error}", display_name(file))),
            }
        }
        sources.push((display_name(file), source, first..scenarios.len()));
    }
    if !errors.is_empty() {
        return Err(errors);
    }
    let seeds = arguments.shard.part_of(&arguments.seeds);
    let seed_choice = SeedChoice::Each(seeds.clone());
    let mut scenario_warnings = Vec::new();
    for (_, source, range) in &sources {
        for (file, scenario) in &scenarios[range.clone()] {
            scenario_warnings.push(source.warn(file, scenario, &seed_choice));
            warn(file, unsurveyed_note(scenario));
        }
    }
    for (file, source, _) in &sources {
        let (set, also) = (&arguments.changes, &arguments.also);
        warn(
            file,
            no_effect::warnings(&source.scenario, set, also, &seed_choice),
        );
    }
    let runner = Runner::interruptible();
    let runs = seeds.end.saturating_sub(seeds.start) * scenarios.len() as u64;
    let (asked, precision) = (&arguments.asked(), arguments.precision);
    let progress =
        &mut precision.map_or_else(|| Progress::new(runs, "runs"), |_| Progress::open_ended());
    let (mut surveys, mut warnings) = (Vec::new(), Vec::new());
    for ((file, scenario), printed_warnings) in scenarios.into_iter().zip(scenario_warnings) {
        let seeds = seeds.clone();
        let survey = match precision {
            Some(precision) => run_until(precision, &runner, &scenario, asked, seeds, progress),
            None => run(&runner, &scenario, asked, seeds, progress),
        };
        let reached = precision.map(|precision| Reached::of(precision, &survey));
        let warning = reached.as_ref().and_then(Reached::warning);
        warnings.extend(warning.map(|warning| format!("{file}: {warning}")));
        surveys.push(FileSurvey {
            counting: Counting::CURRENT,
            basis: Basis::of(&scenario),
            not_shown: NotShown::of(&scenario, &survey, &printed_warnings),
            file,
            survey,
            reached,
        });
    }
    progress.clear();
    let outcome = Outcome {
        warnings,
        ..Outcome::ok(render(surveys, arguments.output.format))
    };
    Ok(runner.finish(outcome))
}

/// Adds up the surveys of several commands. Each command ran other seeds.
pub fn merge(arguments: &MergeArguments) -> Result<Outcome, String> {
    let mut merged: Option<Document> = None;
    for file in &arguments.files {
        let document = read(file)?;
        match &mut merged {
            None => merged = Some(document),
            Some(merged) => merged
                .merge(document)
                .map_err(|error| format!("{}: {error}", display_name(file)))?,
        }
    }
    let surveys = merged.map_or_else(Vec::new, Document::into_surveys);
    for survey in &surveys {
        warn(
            &output::escape_line(&survey.file),
            survey.counting.warnings(),
        );
    }
    Ok(Outcome::ok(render(surveys, arguments.output.format)))
}

fn read(file: &OsString) -> Result<Document, String> {
    let bytes = read_bytes(file, document::BYTES_MAX)?;
    let document = Document::from_bytes(&bytes);
    document.map_err(|error| format!("{}: {error}", display_name(file)))
}

fn render(surveys: Vec<FileSurvey>, format: SurveyFormat) -> String {
    match format {
        SurveyFormat::Text => {
            let marked = |entry: FileSurvey| FileSurvey {
                file: output::escape_line(&entry.file),
                survey: output::marked_survey(entry.survey),
                ..entry
            };
            report::text(&Vec::from_iter(surveys.into_iter().map(marked)))
        }
        SurveyFormat::Json => document::text(&surveys),
        SurveyFormat::Csv => csv::csv(&surveys),
    }
}

/// Runs a scenario under each seed until the user stops it.
fn run(
    runner: &Runner,
    scenario: &Arc<Scenario>,
    asked: &Asked,
    seeds: Range<u64>,
    progress: &mut Progress,
) -> Survey {
    let progress = |runs| progress.add(runs);
    let parts = runner.run(seeds, progress, |batches| {
        let mut surveyor = Surveyor::new(scenario, asked.clone());
        batches.for_each(|seeds| surveyor.add(seeds));
        surveyor.take()
    });
    let all = parts.into_iter().reduce(|mut all, part| {
        all.merge(&part)
            .expect("the parts have one scenario and different seeds");
        all
    });
    all.expect("there is at least one thread")
}

/// Like [`run`], but stops when the figures are precise enough.
fn run_until(
    precision: Precision,
    runner: &Runner,
    scenario: &Arc<Scenario>,
    asked: &Asked,
    mut seeds: Range<u64>,
    progress: &mut Progress,
) -> Survey {
    let mut survey = Survey::new(scenario, asked.clone());
    let first = seeds.start;
    while !seeds.is_empty() && !runner.is_stopped.load(Ordering::Relaxed) {
        let end = seeds.end.min(first + next_checkpoint(seeds.start - first));
        let more = run(runner, scenario, asked, seeds.start..end, progress);
        survey.merge(&more).expect("these are other seeds");
        seeds.start = end;
        let reached = Reached::of(precision, &survey);
        progress.set_message(reached.worst().unwrap_or_default());
        if reached.is_enough() {
            break;
        }
    }
    survey
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runner::tests::{on, story};

    #[test]
    fn the_number_of_threads_changes_nothing() {
        let on = |threads| {
            run(
                &on(threads),
                &story(),
                &Asked::all(),
                10..310,
                &mut Progress::new(300, "runs"),
            )
        };
        let alone = on(1);
        assert_eq!(alone.seeds.len(), 300);
        assert!(alone.stale.hits > 0);
        assert_eq!(on(2), alone);
        assert_eq!(on(5), alone);
    }

    #[test]
    fn the_number_of_threads_does_not_change_where_it_stops() {
        let (asked, precision) = (Asked::staleness(), Precision(0.05));
        let on = |threads| {
            let progress = &mut Progress::open_ended();
            run_until(
                precision,
                &on(threads),
                &story(),
                &asked,
                7..9_000,
                progress,
            )
        };
        let alone = on(1);
        assert!((1_000..2_000).contains(&alone.seeds.len()), "{alone:?}");
        assert_eq!(on(5), alone);
    }

    #[test]
    fn who_stops_it_gets_what_is_known() {
        let runner = on(2);
        runner.is_stopped.store(true, Ordering::Relaxed);
        let survey = run(
            &runner,
            &story(),
            &Asked::all(),
            0..300,
            &mut Progress::new(300, "runs"),
        );
        assert!(survey.seeds.is_empty());
    }
}
