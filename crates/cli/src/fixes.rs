//! `replicascope fixes`: for each broken promise of a run, tries the known fixes on that run, under many seeds, and with other timings.

use std::fmt;
use std::sync::Arc;

use replication::fixes::{
    self, Comparison, Finding, Fix, FixSearch, Given, Seeds, Task, Trial, price_changes,
};
use replication::promise::{Promise, State};
use replication::scenario::Scenario;
use serde::Serialize;
use serde_json::Value as Json;

use crate::report::{ByPromise, state_name};
use crate::runner::Runner;

/// What would fix a run.
#[derive(Debug, Serialize)]
pub struct Fixes {
    /// The scenario's title.
    pub scenario: String,
    /// The seed.
    pub seed: u64,
    /// The run without any fix.
    pub before: Trial,
    /// How each of the promises below fares under other seeds without any change.
    pub before_seeds: ByPromise<Seeds>,
    /// What was tried, for each broken promise that was asked for. The changes that hold come first, the
    /// cheapest at the top.
    pub tried: ByPromise<Vec<Tried>>,
    /// The promise that was asked for, if it was only one.
    #[serde(skip)]
    asked: Option<Promise>,
}

/// A fix, and what it did.
#[derive(Debug, Serialize)]
pub struct Tried {
    /// The fix.
    pub fix: Fix,
    /// What it did to this run, in words.
    pub comparison: Comparison,
    /// This run with the fix.
    pub after: Trial,
    /// The overall result, other seeds included.
    pub finding: Finding,
    /// How the promise fares with it under other seeds.
    pub seeds: Seeds,
    /// A timing with which it breaks the promise, if only that shows it.
    pub other_timing: Option<OtherTiming>,
    /// The real system of the scenario's preset, if it does not have this fix.
    pub not_in: Option<String>,
    /// Promises that it breaks under other seeds, at least twice as often as they are broken without it.
    pub breaks: Vec<Promise>,
    /// What the fix costs over all seeds that were tried, with a phrase for each difference.
    pub price: Vec<String>,
    /// What happened to the promise.
    #[serde(skip)]
    verdict: String,
}

/// A run that breaks the promise in spite of a fix.
#[derive(Debug, Serialize)]
pub struct OtherTiming {
    /// The timing in words.
    pub when: String,
    /// The changes that give the scenario this timing. They come after those of the fix.
    pub changes: Vec<(String, Json)>,
    /// The seed.
    pub seed: u64,
}

impl Fixes {
    /// Tries the known fixes for each broken promise, or only for the given one.
    pub fn of(scenario: &Arc<Scenario>, seed: u64, asked: Option<Promise>) -> Self {
        let before = fixes::trial(scenario, seed);
        let broken = Promise::ALL.into_iter().filter(|promise| {
            before.of(*promise).state == State::Broken
                && asked.is_none_or(|asked| asked == *promise)
        });
        let (mut before_seeds, mut tried) = (Vec::new(), Vec::new());
        let mut search: Option<FixSearch> = None;
        for promise in broken {
            let search = search.get_or_insert_with(|| FixSearch::new(scenario, seed, promise));
            search.turn_to(promise);
            while let Some(task) = search.next_task() {
                search.take(run(&task));
            }
            before_seeds.push((promise, search.before_seeds()));
            tried.push((promise, found(search, scenario, &before)));
        }
        Fixes {
            scenario: scenario.title.clone(),
            seed,
            before_seeds: ByPromise(before_seeds),
            tried: ByPromise(tried),
            before,
            asked,
        }
    }
}

/// Makes the runs of a task, on all cores.
fn run(task: &Task) -> Given {
    if task.seeds < 2 {
        return task.run();
    }
    Given::Sample(Runner::default().sample(&task.scenario, task.range()))
}

fn found(search: &FixSearch, scenario: &Scenario, before: &Trial) -> Vec<Tried> {
    let tried = search.tried().into_iter().map(|tried| {
        let comparison = fixes::compare(before, tried.after, search.promise());
        let verdict = match tried.finding {
            Finding::Broken | Finding::Untested => comparison.verdict.clone(),
            _ => search.verdict(&tried) + &also_broken(&comparison, &tried.breaks),
        };
        let [now, then] = &tried.prices;
        let other_timing = search.other_timing(tried.number);
        let other_timing = other_timing.zip(tried.fix.applied_to(scenario).ok());
        Tried {
            other_timing: other_timing.map(|((timing, seed), changed)| OtherTiming {
                when: timing.to_string(),
                changes: timing.changes(&changed),
                seed,
            }),
            not_in: search.not_in(tried.number),
            price: price_changes(now, then),
            fix: tried.fix.clone(),
            after: tried.after.clone(),
            finding: tried.finding,
            seeds: tried.seeds,
            breaks: tried.breaks,
            comparison,
            verdict,
        }
    });
    tried.collect()
}

/// Names the other promises that a change breaks, either often or only in this run.
fn also_broken(comparison: &Comparison, often: &[Promise]) -> String {
    let here = comparison.now_broken.iter().copied();
    let here: Vec<Promise> = here.filter(|promise| !often.contains(promise)).collect();
    let mut words = String::new();
    for (promises, start) in [
        (often, ", but it breaks "),
        (&here, "; in this run it breaks "),
    ] {
        let titles: Vec<String> = promises
            .iter()
            .map(|promise| format!("“{}”", promise.title()))
            .collect();
        if !titles.is_empty() {
            words += start;
            words += &titles.join(" and ");
        }
    }
    words
}

impl fmt::Display for Fixes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}\nseed {}", self.scenario, self.seed)?;
        if self.tried.0.is_empty() {
            return match self.asked {
                None => writeln!(f, "\nno promise is broken: there is nothing to fix"),
                Some(promise) => writeln!(
                    f,
                    "\n{} is not broken but {}: there is nothing to fix",
                    promise.title(),
                    state_name(self.before.of(promise).state)
                ),
            };
        }
        for ((promise, tried), (_, seeds)) in self.tried.0.iter().zip(&self.before_seeds.0) {
            let standing = self.before.of(*promise);
            writeln!(
                f,
                "\n{}: tested {}, broken {}",
                promise.title(),
                times(standing.checked),
                times(standing.violations)
            )?;
            if let Some(first) = &standing.first {
                writeln!(f, "{first}")?;
            }
            write!(f, "as it is: broken in {}", seeds.share(seeds.broken))?;
            match (seeds.tried as usize) < fixes::SEEDS {
                true => writeln!(f, "; the runs are too large to try more")?,
                false => writeln!(f)?,
            }
            if tried.is_empty() {
                writeln!(f, "  theory has nothing to offer here")?;
            }
            for tried in tried {
                tried.fmt(f)?;
            }
        }
        Ok(())
    }
}

fn times(count: u32) -> String {
    match count {
        1 => "once".to_owned(),
        count => format!("{count} times"),
    }
}

impl fmt::Display for Tried {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let word = match self.finding {
            Finding::Holds => "holds",
            Finding::HoldsBut => "but",
            Finding::Unproven => "unproven",
            Finding::Luck => "luck",
            Finding::Broken => "BROKEN",
            Finding::Untested => "untested",
        };
        let verdict = self.verdict.trim_start_matches("luck: ");
        write!(f, "  {word:9} {}: {verdict}", self.fix.name)?;
        match &self.not_in {
            Some(system) => writeln!(f, " (not available in {system})")?,
            None => writeln!(f)?,
        }
        for phrase in self.price.iter().chain(&self.comparison.truth) {
            writeln!(f, "            {phrase}")?;
        }
        Ok(())
    }
}
