//! Suggests and tests fixes: the changes to a scenario that, in theory, keep a broken promise (a consistency guarantee).
//! Each is tried on the same run, with the same seed and the same interventions.
//!
//! The changes are data, in `fixes.json`, and each promise declares which of them it suggests. They guarantee nothing: some do not
//! help on some runs, and it is useful to see that. [`trial()`] runs a scenario to its end, and [`compare()`] says what a change did.
//!
//! One run proves little, because a change may keep the promise there by luck. So `judge.rs` also tries each change under other
//! seeds, with extra client operations, and with other timings. A [`FixSearch`], an [`Attempt`] at an exercise and the web page's
//! offer of a fix all use it, each with its own budget of runs.
//!
//! ```
//! use replication::{fixes, promise::Promise, scenario::Scenario};
//!
//! # let text = include_str!("../../../../scenarios/double-transfer.json");
//! let scenario = std::sync::Arc::new(Scenario::from_bytes(text.as_bytes())?);
//! let before = fixes::trial(&scenario, 1);
//! for fix in fixes::candidates(&scenario, Promise::ReadYourWrites) {
//!     let changed = std::sync::Arc::new(fix.applied_to(&scenario)?);
//!     let after = fixes::trial(&changed, 1);
//!     let comparison = fixes::compare(&before, &after, Promise::ReadYourWrites);
//!     println!("{}: {}", fix.name, comparison.verdict);
//! }
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

use std::sync::Arc;

use serde::Serialize;
use serde_json::Value as Json;
use text::language::tr_with;
use text::tr;

use crate::primitives::ids::OpId;
use crate::primitives::time::SimTime;
use crate::promise::{Causes, Promise};
use crate::run::{self, Run};
use crate::scenario::{ProtocolKind, Scenario, ScenarioError};
use crate::trace::{self, Kind};

mod advice;
mod applications;
mod attempt;
mod availability;
mod backlog;
mod compare;
mod computed;
mod cost;
mod cures;
mod judge;
mod one_read;
#[doc(hidden)]
pub mod outage;
mod pairs;
mod rebuild;
mod sample;
pub(crate) mod schedule;
mod search;
mod siblings;
mod systems;
mod task;
mod timing;
mod trial;
mod variants;
mod workload;

pub use crate::scenario::provenance::has_unchecked_times;
pub use attempt::{
    Attempt, AttemptOutcome, Locks, Refutation, Unsolved, differences, solve,
    with_settings_from_start,
};
pub use compare::{Comparison, FixEffect, compare, price_changes};
pub use cost::{Load, Price};
pub use judge::{Finding, SEEDS, Seeds};
pub use sample::{Sample, sample};
pub use search::{FixSearch, Tried};
pub use siblings::SiblingPile;
pub use systems::{InSystem, RealSystem, Support};
pub use task::{Task, TaskResult};
pub use timing::Timing;
pub use trial::{PromiseStatus, Trial, Truth, trial};
pub use variants::{Variants, variant_to, variants};
#[doc(hidden)]
pub use {advice::first_advice, attempt::solve_with_flaw, cost::ExtraCost, sample::sample_for};

/// A change that may keep a promise.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Fix {
    /// The name in files and links, such as `leader_reads`. A pair of fixes joins both ids with `+`.
    pub id: String,
    /// The name on the screen: "Read from the leader".
    pub name: String,
    /// Why theory suggests it for this promise.
    pub why: String,
    /// JSON pointers, and the new value at each.
    pub changes: Vec<(String, Json)>,
}

impl Fix {
    /// Returns the scenario with this change from the start on. If the script sets one of the changed fields,
    /// that entry is removed. Everything else in the script stays.
    ///
    /// # Errors
    /// If another part of the scenario, such as its script, does not fit the change. This
    /// never happens for [`candidates`] of the same scenario.
    pub fn applied_to(&self, scenario: &Scenario) -> Result<Scenario, ScenarioError> {
        scenario.with_throughout(&self.changes)
    }

    /// The fix with this id, if its changes are the same in every scenario.
    #[doc(hidden)]
    pub fn named(id: &str) -> Option<Fix> {
        Fix::from_entry(&fix_entry(id)?)
    }

    /// All fixes that [`Fix::named`] knows.
    #[doc(hidden)]
    pub fn all_named() -> Vec<Fix> {
        fix_entries().iter().filter_map(Fix::from_entry).collect()
    }

    /// Reads an entry of `fixes.json`, such as `{"id": …, "name": …, "kinds": […], "changes": {pointer: value}, "price": …}`.
    fn from_entry(entry: &Json) -> Option<Fix> {
        Some(Fix {
            id: entry["id"].as_str()?.to_owned(),
            name: tr(entry["name"].as_str()?).to_owned(),
            why: String::new(),
            changes: entry["changes"].as_object()?.clone().into_iter().collect(),
        })
    }

    /// A sentence on the costs that no run measures: those other than latency, failed requests and load.
    #[doc(hidden)]
    pub fn unmeasured_price(&self) -> Option<String> {
        let price = |id| Some(tr(fix_entry(id)?["price"].as_str()?).to_owned());
        self.id.split('+').find_map(price)
    }

    /// The kinds of replication that it is for, as files name them.
    #[doc(hidden)]
    pub fn kinds(&self) -> Vec<Json> {
        let entry = self.id.split('+').next().and_then(fix_entry);
        entry
            .and_then(|entry| entry["kinds"].as_array().cloned())
            .unwrap_or_default()
    }
}

/// The changes that theory suggests for a promise, the most likely first. Each makes sense for the protocol, fits the script, and
/// is not already in the scenario. All apply from the start of a run, so they may include settings that can't change during one.
pub fn candidates(scenario: &Scenario, promise: Promise) -> Vec<Fix> {
    find_candidates(scenario, promise, None)
}

/// As [`candidates`], and also the changes that depend on what broke the promise in this run. The cure of that cause comes first. The run must be
/// known to its end.
pub fn candidates_in(run: &dyn Run, promise: Promise) -> Vec<Fix> {
    find_candidates(run.scenario(), promise, Some(run))
}

fn find_candidates(scenario: &Scenario, promise: Promise, run: Option<&dyn Run>) -> Vec<Fix> {
    let (entries, kind) = (fix_entries(), kind_name(scenario));
    let mut results: Vec<Scenario> = Vec::new();
    let mut fixes = Vec::new();
    let causes = run.map_or(Causes::NONE, |run| {
        Sample::of_run(run).root_causes(Some(promise))
    });
    for (id, why) in cures::suggestions(causes, promise.fixes()) {
        let entry = entries.iter().find(|entry| entry["id"] == id);
        let Some(entry) = entry else { continue };
        if !items(&entry["kinds"]).any(|other| other == kind) {
            continue;
        }
        let Some(fix) = build_fix(id, entry, why, scenario, run.zip(Some(promise))) else {
            continue;
        };
        let Ok(result) = fix.applied_to(scenario) else {
            continue;
        };
        if differs(&result, scenario) && results.iter().all(|other| differs(&result, other)) {
            results.push(result);
            fixes.push(fix);
        }
    }
    fixes
}

/// The pointer at which a [`FixSearch`] gives clients the time to finish. That is no part of the cure.
const TIME_LIMIT: &str = "/limits/time_ms";

fn run_to_end(scenario: &Arc<Scenario>, seed: u64) -> Box<dyn Run> {
    let mut run = run::open(Arc::clone(scenario), seed);
    run.seek(SimTime(u64::MAX));
    run
}

/// The items of a JSON array. Any other value has none.
fn items(list: &Json) -> impl Iterator<Item = &Json> + Clone {
    list.as_array().into_iter().flatten()
}

/// The entries of `fixes.json`.
fn fix_entries() -> Vec<Json> {
    let mut data: Json = serde_json::from_str(include_str!("../../fixes.json"))
        .expect("the fixes are JSON: a test reads them");
    let entries = data["fixes"].as_array_mut();
    entries.map(std::mem::take).unwrap_or_default()
}

fn fix_entry(id: &str) -> Option<Json> {
    fix_entries().into_iter().find(|entry| entry["id"] == id)
}

/// The scenario's kind of replication, as files name it.
fn kind_name(scenario: &Scenario) -> &'static str {
    match scenario.structure.kind {
        ProtocolKind::SingleLeader => "single_leader",
        ProtocolKind::MultiLeader => "multi_leader",
        ProtocolKind::Leaderless => "leaderless",
    }
}

/// Whether a JSON pointer is `parent`, or leads to a field inside it.
fn is_inside(pointer: &str, parent: &str) -> bool {
    let rest = pointer.strip_prefix(parent);
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// Builds a fix for this scenario from its entry in `fixes.json`; `None` if it makes no sense there.
fn build_fix(
    id: &str,
    entry: &Json,
    why: &str,
    scenario: &Scenario,
    broken: Option<(&dyn Run, Promise)>,
) -> Option<Fix> {
    let harmed = || broken.map_or_else(Vec::new, |(run, promise)| harmed_writes(run, promise));
    let (name_argument, changes) = match &entry["changes"] {
        Json::Object(changes) => {
            let changes = computed::fitted(id, changes.clone().into_iter().collect(), scenario)?;
            (String::new(), changes)
        }
        _ if let Some(changes) = applications::changes(id, scenario, &harmed()) => {
            (String::new(), changes)
        }
        _ if id == "rebuild_first" => (String::new(), rebuild::changes(broken?.0)?),
        _ if id == "one_read" => {
            broken.and_then(|(run, promise)| one_read::changes(run, promise))?
        }
        _ => {
            let (number, mut changes) = computed::changes(id, scenario, &harmed())?;
            if let ("backlog_first", Some((run, _))) = (id, broken) {
                changes.extend(backlog::reads_to_leader(run));
            }
            (number.to_string(), changes)
        }
    };
    let changes = [applications::rerouted(scenario, &changes), changes].concat();
    let name = entry["name"].as_str()?;
    Some(Fix {
        id: id.to_owned(),
        name: tr_with(name, &[("n", &name_argument)]),
        why: tr(why).to_owned(),
        changes,
    })
}

/// The operations of the writes that were done twice, or that were refused for too long.
fn harmed_writes(run: &dyn Run, promise: Promise) -> Vec<OpId> {
    let violations = run
        .violations()
        .iter()
        .filter(|violation| violation.promise == promise);
    let evidence = violations.flat_map(|violation| &violation.evidence);
    let harmed = evidence.filter_map(|seq| match (promise, run.records()[seq.index()].kind) {
        (Promise::AtMostOnce, Kind::Invoked { op, .. })
        | (
            Promise::WritesResume,
            Kind::Ended {
                op,
                outcome: trace::Outcome::Refused,
            },
        ) => Some(op),
        _ => None,
    });
    harmed.collect()
}

/// Whether two scenarios run differently under the same seed.
pub fn differs(a: &Scenario, b: &Scenario) -> bool {
    a.structure != b.structure
        || a.settings != b.settings
        || a.clients != b.clients
        || a.script != b.script
        || applications::differ(a, b)
}
