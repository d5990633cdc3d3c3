//! `replicascope survey` and `replicascope merge`: how often things happen, over many seeds.

mod basis;
mod counting;
mod csv;
mod document;
mod lengths;
pub mod precision;
mod records;
mod report;
mod story;

use std::ffi::OsString;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use replication::promise::Promise;
use replication::scenario::Scenario;
use replication::survey::{Asked, Survey, Surveyor};

use crate::arguments::formats::SurveyFormat;
use crate::arguments::{MergeArguments, SeedChoice, SurveyArguments};
use crate::input::no_effect;
use crate::input::source::load;
use crate::output::progress::Progress;
use crate::runner::Runner;
use crate::{Outcome, bytes_of, name, output, shown, warn_of};
use basis::Basis;
use counting::Counting;
use document::Document;
use precision::{Precision, Reached, next_look};
use story::NotShown;

/// The survey of a file.
#[derive(Debug)]
pub struct OfFile {
    /// The file, as the user named it.
    pub file: String,
    /// The results of its runs.
    pub survey: Survey,
    /// With `--precision`: how precise they are.
    pub reached: Option<Reached>,
    /// What of the file's story they don't show.
    pub not_shown: NotShown,
    /// What the figures rest on.
    pub basis: Basis,
    /// By which rules its promises were counted.
    pub counting: Counting,
}

impl OfFile {
    /// The promises that no run has broken, but that the real system can break.
    fn unsure(&self) -> Vec<Promise> {
        scene::survey::unsure_in(&self.survey, &self.basis.beyond_the_model)
    }

    /// What a reader must know before the figures.
    fn remarks(&self) -> Vec<String> {
        let caveat = self.basis.caveat.as_deref().map(output::line);
        caveat
            .into_iter()
            .chain(self.not_shown.sentences())
            .collect()
    }
}

/// Runs each scenario under many seeds. It reads all files first, so that a bad one stops everything.
pub fn survey(arguments: &SurveyArguments) -> Result<Outcome, Vec<String>> {
    let (mut scenarios, mut originals) = (Vec::new(), Vec::new());
    let mut refused = Vec::new();
    for file in &arguments.files {
        let loaded = load(file).and_then(|loaded| {
            let scenario = loaded.changed(&arguments.changes, None);
            let scenario = scenario.map_err(|error| format!("{}: {error}", shown(file)))?;
            Ok((loaded, Arc::new(scenario)))
        });
        let (loaded, scenario) = match loaded {
            Ok(both) => both,
            Err(error) => {
                refused.push(error);
                continue;
            }
        };
        let first = scenarios.len();
        scenarios.push((name(file), Arc::clone(&scenario)));
        for change @ (pointer, value) in &arguments.also {
            match scenario.with(pointer, value.clone()) {
                Ok(other) => {
                    let name = format!("{}, {}", name(file), no_effect::written(change));
                    scenarios.push((name, Arc::new(other)));
                }
                Err(error) => refused.push(format!("{}: --also: {error}", shown(file))),
            }
        }
        originals.push((shown(file), loaded, first..scenarios.len()));
    }
    if !refused.is_empty() {
        return Err(refused);
    }
    let seeds = arguments.shard.of(&arguments.seeds);
    let each = SeedChoice::Each(seeds.clone());
    let mut warnings = Vec::new();
    for (_, source, own) in &originals {
        for (file, scenario) in &scenarios[own.clone()] {
            warnings.push(source.warn(file, scenario, &each));
            warn_of(file, replication::promise::single_runs_only(scenario));
        }
    }
    for (file, source, _) in &originals {
        let (set, also) = (&arguments.changes, &arguments.also);
        warn_of(
            file,
            no_effect::of_changes(&source.scenario, set, also, &each),
        );
    }
    let runner = Runner::interruptible();
    let all = seeds.end.saturating_sub(seeds.start) * scenarios.len() as u64;
    let (asked, precision) = (&arguments.asked(), arguments.precision);
    let progress =
        &mut precision.map_or_else(|| Progress::new(all, "runs"), |_| Progress::open_ended());
    let (mut surveys, mut complaints) = (Vec::new(), Vec::new());
    for ((file, scenario), warnings) in scenarios.into_iter().zip(warnings) {
        let seeds = seeds.clone();
        let survey = match precision {
            Some(precision) => run_until(precision, &runner, &scenario, asked, seeds, progress),
            None => run(&runner, &scenario, asked, seeds, progress),
        };
        let reached = precision.map(|precision| precision.of(&survey));
        let complaint = reached.as_ref().and_then(Reached::complaint);
        complaints.extend(complaint.map(|complaint| format!("{file}: {complaint}")));
        surveys.push(OfFile {
            counting: Counting::CURRENT,
            basis: Basis::of(&scenario),
            not_shown: NotShown::of(&scenario, &survey, &warnings),
            file,
            survey,
            reached,
        });
    }
    progress.clear();
    let outcome = Outcome {
        complaints,
        ..Outcome::fine(print(surveys, arguments.output.format))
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
                .map_err(|error| format!("{}: {error}", shown(file)))?,
        }
    }
    let surveys = merged.map_or_else(Vec::new, Document::into_surveys);
    for survey in &surveys {
        warn_of(&output::line(&survey.file), survey.counting.warnings());
    }
    Ok(Outcome::fine(print(surveys, arguments.output.format)))
}

fn read(file: &OsString) -> Result<Document, String> {
    let bytes = bytes_of(file, document::BYTES)?;
    let document = Document::from_bytes(&bytes);
    document.map_err(|error| format!("{}: {error}", shown(file)))
}

fn print(surveys: Vec<OfFile>, format: SurveyFormat) -> String {
    match format {
        SurveyFormat::Text => {
            let marked = |it: OfFile| OfFile {
                file: output::line(&it.file),
                survey: output::marked_survey(it.survey),
                ..it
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

/// The same, but only until the figures are precise enough.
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
        let end = seeds.end.min(first + next_look(seeds.start - first));
        let more = run(runner, scenario, asked, seeds.start..end, progress);
        survey.merge(&more).expect("these are other seeds");
        seeds.start = end;
        let reached = precision.of(&survey);
        progress.say(reached.worst().unwrap_or_default());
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
