//! Warnings about what has no effect: a `--set` or an `--also`.
//!
//! There is no list of such changes. A change has no effect if the runs are the same without it, so this makes the runs
//! and compares them. Most changes show in the first few events, and then that costs almost nothing.

use std::ops::Range;
use std::sync::Arc;

use replication::promise::Promise;
use replication::run::{self, Run};
use replication::scenario::{Scenario, fields};
use serde_json::Value as Json;

use crate::arguments::SeedChoice;

/// A JSON pointer, and the value to put there.
type Change = (String, Json);

/// The parts of a scenario that decide what happens in a run. The others are words for readers, or limits.
const OF_THE_RUN: [&str; 11] = [
    "seed",
    "preset",
    "regions",
    "protocol",
    "network",
    "reads",
    "writes",
    "backups",
    "clients",
    "script",
    "deliveries",
];
/// A change is tried under at least this many seeds: one that loses a few messages may lose none in a single run.
const SEEDS_MIN: u64 = 100;
/// No further seed is tried once the runs have had this many records.
const RECORDS_MAX: usize = 500_000;
/// Two runs are compared after this many events at a time.
const EVENTS_AT_ONCE: u32 = 1_000;
/// How many of the changes are tried.
const CHANGES_MAX: usize = 64;

/// Sentences about the changes to a file that have no effect. Each of `also` is made alone, after all of `set`.
pub fn of_changes(
    file: &Scenario,
    set: &[Change],
    also: &[Change],
    seeds: &SeedChoice,
) -> Vec<String> {
    let found = find(file, set, also, seeds);
    found.iter().map(NoEffect::sentence).collect()
}

/// The same for a search. It tries much more than any seeds do, so runs that are the same prove nothing by themselves.
pub fn in_a_search(file: &Scenario, set: &[Change]) -> Vec<String> {
    let mut found = find(file, set, &[], &SeedChoice::Own);
    found.retain(|found| found.need.is_some() || found.same == Same::Document);
    found.iter().map(NoEffect::sentence).collect()
}

/// A change without effect.
struct NoEffect<'a> {
    option: &'static str,
    change: &'a Change,
    same: Same,
    /// What its field needs, if the scenario lacks that.
    need: Option<String>,
}

/// What is the same with a change and without it.
#[derive(Clone, Copy, PartialEq)]
enum Same {
    /// The whole document.
    Document,
    /// All runs that were compared.
    Runs(u64),
}

impl NoEffect<'_> {
    fn sentence(&self) -> String {
        let why = match (&self.need, self.same) {
            (Some(need), _) => need.clone(),
            (None, Same::Document) => "the scenario is the same without it".to_owned(),
            (None, Same::Runs(1)) => "the run that was compared is the same without it".to_owned(),
            (None, Same::Runs(runs)) => {
                format!("all {runs} runs that were compared are the same without it")
            }
        };
        let (option, change) = (self.option, written(self.change));
        format!("{option} {change} has no effect: {why}.")
    }
}

/// A change as people type it.
pub fn written((pointer, value): &Change) -> String {
    match value {
        Json::String(text) => format!("{pointer}={text}"),
        other => format!("{pointer}={other}"),
    }
}

fn find<'a>(
    file: &Scenario,
    set: &'a [Change],
    also: &'a [Change],
    seeds: &SeedChoice,
) -> Vec<NoEffect<'a>> {
    // If a scenario is refused without a change, that change has an effect.
    let changed = |left_out: Option<usize>, more: Option<&Change>| {
        let kept = set.iter().enumerate();
        let kept = kept.filter_map(|(at, change)| (Some(at) != left_out).then_some(change));
        let changes = kept.chain(more);
        let changes = changes.map(|(pointer, value)| (pointer.as_str(), value.clone()));
        file.with_all(changes).ok().map(Arc::new)
    };
    let no_effect = |option, change: &'a Change, with: Arc<Scenario>, without| {
        Some(NoEffect {
            option,
            change,
            same: same(&with, &without, seeds)?,
            need: unmet_need(&change.0, &with),
        })
    };
    let tried = |changes: &'a [Change]| {
        let changes = changes.iter().enumerate().take(CHANGES_MAX);
        changes.filter(|(_, (pointer, _))| is_of_the_run(pointer))
    };
    // A script may set a value to be sure of it. If the file has that value already, all is as the script wants.
    let is_new = |(pointer, value): &Change| file.document.pointer(pointer) != Some(value);
    let of_set = tried(set).filter(|(_, change)| is_new(change));
    let of_set = of_set.filter_map(|(at, change)| {
        let beside = |more| {
            no_effect(
                "--set",
                change,
                changed(None, more)?,
                changed(Some(at), more)?,
            )
        };
        // It may be meant for one of `also`.
        beside(None).filter(|_| also.iter().all(|more| beside(Some(more)).is_some()))
    });
    let of_also = tried(also).filter_map(|(_, change)| {
        no_effect(
            "--also",
            change,
            changed(None, Some(change))?,
            changed(None, None)?,
        )
    });
    of_set.chain(of_also).collect()
}

/// What the setting at this pointer needs, or a setting around it, if the scenario lacks that.
fn unmet_need(pointer: &str, scenario: &Scenario) -> Option<String> {
    fields::settings().find_map(|field| {
        let rest = pointer.strip_prefix(field.pointer);
        rest.filter(|rest| rest.is_empty() || rest.starts_with('/'))?;
        let need = field.unmet_need(scenario)?.replace('`', "");
        Some(format!("{} applies only if {need}", field.name()))
    })
}

fn is_of_the_run(pointer: &str) -> bool {
    let part = pointer.split('/').nth(1).unwrap_or_default();
    // `as` only names a step.
    OF_THE_RUN.contains(&part) && !pointer.ends_with("/as")
}

/// What two scenarios have in common. `None` if they give different runs.
fn same(one: &Arc<Scenario>, other: &Arc<Scenario>, seeds: &SeedChoice) -> Option<Same> {
    let (these, those) = (range(one, seeds), range(other, seeds));
    if these != those || one.names != other.names {
        return None;
    }
    if one.document == other.document {
        return Some(Same::Document);
    }
    let (mut runs, mut records) = (0, 0);
    for seed in these.start..these.end.max(these.start + SEEDS_MIN) {
        let [mut one, mut other] = [one, other].map(|of| run::open(Arc::clone(of), seed));
        if !are_equal(one.as_mut(), other.as_mut()) {
            return None;
        }
        runs += 1;
        records += one.records().len();
        if records >= RECORDS_MAX {
            break;
        }
    }
    Some(Same::Runs(runs))
}

/// Whether two runs have the same records and the same verdicts. They go on only until they differ.
fn are_equal(one: &mut dyn Run, other: &mut dyn Run) -> bool {
    let mut compared = 0;
    while one.ended().is_none() || other.ended().is_none() {
        one.look_ahead(EVENTS_AT_ONCE);
        other.look_ahead(EVENTS_AT_ONCE);
        let known = one.records().len().min(other.records().len());
        if one.records()[compared..known] != other.records()[compared..known] {
            return false;
        }
        compared = known;
    }
    let verdicts = |run: &dyn Run| Vec::from_iter(Promise::all().map(|it| run.foreseen(it)));
    one.records().len() == other.records().len() && verdicts(one) == verdicts(other)
}

/// The seeds to run.
pub fn range(scenario: &Scenario, seeds: &SeedChoice) -> Range<u64> {
    match seeds {
        SeedChoice::Own => scenario.seed..scenario.seed + 1,
        SeedChoice::One(seed) => *seed..seed + 1,
        SeedChoice::Each(seeds) => seeds.clone(),
    }
}
