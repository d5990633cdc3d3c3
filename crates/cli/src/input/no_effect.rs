//! Warns about a `--set` or an `--also` that has no effect. Both change one field of a scenario: `--set` for all runs, and
//! `--also` for an extra variant in a survey.
//!
//! A change has no effect if the runs are the same without it, so this module simulates both scenarios and compares the runs.
//! Most changes show in the first few events, and then that costs almost nothing.

use std::ops::Range;
use std::sync::Arc;

use replication::promise::Promise;
use replication::run::{self, Run};
use replication::scenario::{Scenario, fields};
use serde_json::Value as Json;

use crate::arguments::SeedChoice;

/// A JSON pointer, and the value to put there.
type Change = (String, Json);

/// The top-level fields that decide what happens in a run. The others are texts for readers, or limits.
const RUN_FIELDS: [&str; 11] = [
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
/// The most changes of each option that are checked.
const CHANGES_MAX: usize = 64;

/// A warning for each change to `base` that has no effect. Each of `also` is applied alone, after all of `set`.
pub fn warnings(
    base: &Scenario,
    set: &[Change],
    also: &[Change],
    seeds: &SeedChoice,
) -> Vec<String> {
    let found = find(base, set, also, seeds);
    found.iter().map(NoEffect::sentence).collect()
}

/// The warnings for `explore`. A search tries much more than any seeds do, so equal runs prove nothing by themselves.
pub fn search_warnings(base: &Scenario, set: &[Change]) -> Vec<String> {
    let mut found = find(base, set, &[], &SeedChoice::Own);
    found.retain(|found| found.need.is_some() || found.same == Same::Document);
    found.iter().map(NoEffect::sentence).collect()
}

/// A change without effect.
struct NoEffect<'a> {
    option: &'static str,
    change: &'a Change,
    same: Same,
    /// The setting that the changed field depends on, if the scenario lacks it.
    need: Option<String>,
}

/// What is the same with a change and without it.
#[derive(Clone, Copy, PartialEq)]
enum Same {
    /// The whole document.
    Document,
    /// All runs that were compared, which are this many.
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
        let (option, change) = (self.option, format_change(self.change));
        format!("{option} {change} has no effect: {why}.")
    }
}

/// Formats a change as people type it.
pub fn format_change((pointer, value): &Change) -> String {
    match value {
        Json::String(text) => format!("{pointer}={text}"),
        _ => format!("{pointer}={value}"),
    }
}

fn find<'a>(
    base: &Scenario,
    set: &'a [Change],
    also: &'a [Change],
    seeds: &SeedChoice,
) -> Vec<NoEffect<'a>> {
    // `base` with all of `set` except the index `left_out`, and with `extra`. `None` if that is invalid, which counts as an
    // effect.
    let changed = |left_out: Option<usize>, extra: Option<&Change>| {
        let kept = (0..set.len()).filter(|index| Some(*index) != left_out);
        let changes = kept.map(|index| &set[index]).chain(extra);
        let changes = changes.map(|(pointer, value)| (pointer.as_str(), value.clone()));
        base.with_all(changes).ok().map(Arc::new)
    };
    let no_effect = |option, change @ (pointer, _): &'a Change, with: Arc<Scenario>, without| {
        Some(NoEffect {
            option,
            change,
            same: compare(&with, &without, seeds)?,
            need: unmet_need(pointer, &with),
        })
    };
    let candidates = |changes: &'a [Change]| {
        let changes = changes.iter().enumerate().take(CHANGES_MAX);
        changes.filter(|(_, (pointer, _))| affects_run(pointer))
    };
    // No warning if the file has the value already: a shell script may set it just to be sure.
    let is_new = |(pointer, value): &Change| base.document.pointer(pointer) != Some(value);
    let of_set = candidates(set).filter(|(_, change)| is_new(change));
    let of_set = of_set.filter_map(|(index, change)| {
        let together_with = |extra| {
            let (with, without) = (changed(None, extra)?, changed(Some(index), extra)?);
            no_effect("--set", change, with, without)
        };
        let alone = together_with(None)?;
        // A `--set` may matter only in combination with one of `also`.
        let never_matters = also
            .iter()
            .all(|extra| together_with(Some(extra)).is_some());
        never_matters.then_some(alone)
    });
    let of_also = candidates(also).filter_map(|(_, change)| {
        let (with, without) = (changed(None, Some(change))?, changed(None, None)?);
        no_effect("--also", change, with, without)
    });
    of_set.chain(of_also).collect()
}

/// What the setting at this pointer needs, or a setting around it, if the scenario lacks that.
fn unmet_need(pointer: &str, scenario: &Scenario) -> Option<String> {
    fields::settings().find_map(|field| {
        let rest = pointer.strip_prefix(field.pointer);
        let is_within_field = rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
        if !is_within_field {
            return None;
        }
        let need = field.unmet_need(scenario)?.replace('`', "");
        Some(format!("{} applies only if {need}", field.name()))
    })
}

fn affects_run(pointer: &str) -> bool {
    let part = pointer.split('/').nth(1).unwrap_or_default();
    // The field `as` only gives a client's step a name.
    RUN_FIELDS.contains(&part) && !pointer.ends_with("/as")
}

/// What two scenarios have in common. `None` if they give different runs.
fn compare(a: &Arc<Scenario>, b: &Arc<Scenario>, seeds: &SeedChoice) -> Option<Same> {
    let (seeds_a, seeds_b) = (seed_range(a, seeds), seed_range(b, seeds));
    if seeds_a != seeds_b || a.names != b.names {
        return None;
    }
    if a.document == b.document {
        return Some(Same::Document);
    }
    let (mut runs, mut records) = (0, 0);
    for seed in seeds_a.start..seeds_a.end.max(seeds_a.start + SEEDS_MIN) {
        let [mut a, mut b] = [a, b].map(|scenario| run::open(Arc::clone(scenario), seed));
        if !are_equal(a.as_mut(), b.as_mut()) {
            return None;
        }
        runs += 1;
        records += a.records().len();
        if records >= RECORDS_MAX {
            break;
        }
    }
    Some(Same::Runs(runs))
}

/// Whether two runs have the same records and the same verdicts. They go on only until they differ.
fn are_equal(a: &mut dyn Run, b: &mut dyn Run) -> bool {
    let mut compared = 0;
    while a.ended().is_none() || b.ended().is_none() {
        a.look_ahead(EVENTS_AT_ONCE);
        b.look_ahead(EVENTS_AT_ONCE);
        let known = a.records().len().min(b.records().len());
        if a.records()[compared..known] != b.records()[compared..known] {
            return false;
        }
        compared = known;
    }
    let verdicts =
        |run: &dyn Run| Vec::from_iter(Promise::all().map(|promise| run.foreseen(promise)));
    a.records().len() == b.records().len() && verdicts(a) == verdicts(b)
}

/// The seeds to run.
pub fn seed_range(scenario: &Scenario, seeds: &SeedChoice) -> Range<u64> {
    match seeds {
        SeedChoice::Own => scenario.seed..scenario.seed + 1,
        SeedChoice::One(seed) => *seed..seed + 1,
        SeedChoice::Each(seeds) => seeds.clone(),
    }
}
