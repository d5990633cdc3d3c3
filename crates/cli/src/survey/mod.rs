//! `replicascope survey` and `replicascope merge`: how often things happen, over many seeds.
//!
//! Each thread has its own surveyor and takes the next seeds when it is free. The results can be added in any order.

mod beside;
mod document;
mod figures;
mod lengths;
pub mod progress;
mod quantities;
mod table;
mod words;

use std::ffi::OsString;
use std::num::NonZeroUsize;
use std::ops::Range;
use std::process;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, mpsc};
use std::thread;
use std::time::{Duration, Instant};

use replication::scenario::Scenario;
use replication::survey::{Asked, Survey, Surveyor};

use crate::arguments::{MergeArguments, Seeds, Shape, SurveyArguments};
use crate::{
    INTERRUPTED, Outcome, bytes_of, changed, load, name, no_effect, output, shown, warn, warn_of,
};
use document::Document;
use progress::Progress;

/// A thread takes as many seeds at once as it can run in about this time. It can be stopped between two such batches.
const TAKE: Duration = Duration::from_millis(20);

/// The survey of a file.
#[derive(Debug)]
pub struct OfFile {
    /// The file, as the user named it.
    pub file: String,
    /// The results of its runs.
    pub survey: Survey,
}

/// Runs each scenario under many seeds. It reads all files first, so that a bad one stops everything.
pub fn survey(arguments: &SurveyArguments) -> Result<Outcome, Vec<String>> {
    let (mut scenarios, mut originals) = (Vec::new(), Vec::new());
    let mut refused = Vec::new();
    for file in &arguments.files {
        let loaded = load(file).and_then(|loaded| {
            let scenario = changed(&loaded, &arguments.changes);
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
        originals.push((shown(file), loaded));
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
    }
    if !refused.is_empty() {
        return Err(refused);
    }
    let seeds = arguments.shard.of(&arguments.seeds);
    let each = Seeds::Each(seeds.clone());
    for (file, scenario) in &scenarios {
        warn(file, scenario, &each);
        crate::warn_of(file, replication::promise::single_runs_only(scenario));
    }
    for (file, loaded) in &originals {
        let (set, also) = (&arguments.changes, &arguments.also);
        warn_of(file, no_effect::of_changes(loaded, set, also, &each));
    }
    let is_stopped = stop_with_ctrl_c();
    let threads = thread::available_parallelism().map_or(1, NonZeroUsize::get);
    let all = seeds.end.saturating_sub(seeds.start) * scenarios.len() as u64;
    let mut progress = Progress::new(all);
    let mut surveys = Vec::new();
    for (file, scenario) in scenarios {
        let survey = run(&scenario, &seeds, threads, &is_stopped, &mut progress);
        surveys.push(OfFile { file, survey });
    }
    progress.clear();
    let mut outcome = Outcome::fine(print(surveys, arguments.shape));
    if is_stopped.load(Ordering::Relaxed) {
        outcome.exit = INTERRUPTED;
        outcome.complaints = vec!["interrupted: these are the runs that were over".to_owned()];
    }
    Ok(outcome)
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
    Ok(Outcome::fine(print(surveys, arguments.shape)))
}

fn read(file: &OsString) -> Result<Document, String> {
    let bytes = bytes_of(file, document::BYTES)?;
    let lengths = match bytes.len() <= document::BYTES {
        true => lengths::check(&bytes),
        false => Ok(()),
    };
    let document = lengths.and_then(|()| Document::from_bytes(&bytes));
    document.map_err(|error| format!("{}: {error}", shown(file)))
}

fn print(surveys: Vec<OfFile>, shape: Shape) -> String {
    match shape {
        Shape::Text => {
            let marked = |OfFile { file, survey }| OfFile {
                file: output::line(&file),
                survey: output::marked_survey(survey),
            };
            words::text(&Vec::from_iter(surveys.into_iter().map(marked)))
        }
        Shape::Json => Document::of(surveys).to_text(),
        Shape::Csv => table::csv(&surveys),
    }
}

/// A flag that is set when the user presses Ctrl-C. The second time, the command ends at once.
pub fn stop_with_ctrl_c() -> Arc<AtomicBool> {
    let is_stopped = Arc::new(AtomicBool::new(false));
    let flag = Arc::clone(&is_stopped);
    // If the handler can't be set, Ctrl-C ends the command as usual.
    let _ = ctrlc::set_handler(move || {
        if flag.swap(true, Ordering::Relaxed) {
            process::exit(INTERRUPTED.into());
        }
    });
    is_stopped
}

/// Runs a scenario under each seed until the user stops it.
fn run(
    scenario: &Arc<Scenario>,
    seeds: &Range<u64>,
    threads: usize,
    is_stopped: &AtomicBool,
    progress: &mut Progress,
) -> Survey {
    let next = AtomicU64::new(seeds.start);
    let (tell, told) = mpsc::channel();
    thread::scope(|scope| {
        let work = |tell: mpsc::Sender<u64>| {
            let mut surveyor = Surveyor::new(scenario, Asked::all());
            let mut most = 1;
            while !is_stopped.load(Ordering::Relaxed) {
                let from = next.fetch_add(most, Ordering::Relaxed);
                if from >= seeds.end {
                    break;
                }
                let to = from.saturating_add(most).min(seeds.end);
                let began = Instant::now();
                surveyor.add(from..to);
                // If nobody receives the count any more, the work still goes on.
                let _ = tell.send(to - from);
                most = match began.elapsed() {
                    took if took < TAKE / 2 => most * 2,
                    took if took > TAKE => (most / 2).max(1),
                    _ => most,
                };
            }
            surveyor.take()
        };
        let workers: Vec<_> = (0..threads)
            .map(|_| {
                let tell = tell.clone();
                scope.spawn(move || work(tell))
            })
            .collect();
        drop(tell);
        // The loop ends when the last worker has finished.
        told.iter().for_each(|runs| progress.add(runs));
        let parts = workers
            .into_iter()
            .map(|worker| worker.join().expect("a run never panics"));
        let joined = parts.reduce(|mut all, part| {
            all.merge(&part)
                .expect("the parts have one scenario and different seeds");
            all
        });
        joined.expect("there is at least one thread")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_number_of_threads_changes_nothing() {
        let bytes = include_bytes!("../../../../scenarios/double-transfer.json");
        let scenario = Arc::new(Scenario::from_bytes(bytes).unwrap());
        let on = |threads| {
            let is_stopped = AtomicBool::new(false);
            let progress = &mut Progress::new(300);
            run(&scenario, &(10..310), threads, &is_stopped, progress)
        };
        let alone = on(1);
        assert_eq!(alone.seeds.len(), 300);
        assert!(alone.stale.hits > 0);
        assert_eq!(on(2), alone);
        assert_eq!(on(5), alone);
    }

    #[test]
    fn who_stops_it_gets_what_is_known() {
        let bytes = include_bytes!("../../../../scenarios/double-transfer.json");
        let scenario = Arc::new(Scenario::from_bytes(bytes).unwrap());
        let is_stopped = AtomicBool::new(true);
        let survey = run(
            &scenario,
            &(0..300),
            2,
            &is_stopped,
            &mut Progress::new(300),
        );
        assert!(survey.seeds.is_empty());
    }
}
