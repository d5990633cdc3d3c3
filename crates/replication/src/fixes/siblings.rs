//! Detects siblings (concurrent values of one key) that pile up, because writes do not say which values they replace.
//!
//! Nothing is lost, so no consistency guarantee is broken. But each read gets larger, so there is a fix: read before each write.
//! A write then carries a *causal context*, which names the values that it replaces.
//!
//! A `Trial` is the result of one run, and its `truth` lists the final values of each key.

use std::sync::Arc;

use serde::Serialize;
use serde_json::{Value as Json, json};
use text::msg;

use super::trial::{Trial, trial};
use super::{Fix, build_fix, differs, fix_entry};
use crate::scenario::{
    ClientOperation, ClientWorkload, ProtocolKind, Scenario, Step, Versions, When,
};

/// The fewest values of one key that count as a pile. Two are an ordinary conflict.
const PILE_MIN: usize = 3;
/// Under how many other seeds the fix is tried.
const SEEDS: u64 = 20;

/// A key that ends with many siblings, and the fix that leaves fewer.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct SiblingPile {
    /// The name of the key.
    pub key: String,
    /// How many values it has at the end of the run.
    pub values: usize,
    /// The fix.
    pub fix: Fix,
    /// The most values that it ends with under the fix, in any of the runs.
    pub values_with_fix: usize,
    /// How many runs were made with the fix.
    pub runs: u32,
}

impl SiblingPile {
    /// The largest pile in `before`, the result of the run with this seed. `None` if there is none, or if the fix does not
    /// make it smaller.
    pub fn of(scenario: &Scenario, seed: u64, before: &Trial) -> Option<Self> {
        let (key_index, fix) = largest_pile(before).zip(Self::fix_for(scenario, before))?;
        let changed = Arc::new(fix.applied_to(scenario).ok()?);
        let seeds = [seed].into_iter().chain(0..SEEDS);
        let sizes = seeds.map(|seed| trial(&changed, seed).truth[key_index].values.len());
        let (values_with_fix, truth) = (sizes.max()?, &before.truth[key_index]);
        (values_with_fix < truth.values.len()).then(|| SiblingPile {
            key: truth.key.clone(),
            values: truth.values.len(),
            fix,
            values_with_fix,
            runs: 1 + SEEDS as u32,
        })
    }

    /// The change that theory suggests if a run has a pile. It is not tried.
    #[doc(hidden)]
    pub fn fix_for(scenario: &Scenario, before: &Trial) -> Option<Fix> {
        let structure = &scenario.structure;
        // Only dotted version vectors keep siblings in a leaderless system.
        if structure.kind != ProtocolKind::Leaderless || structure.versions != Versions::Dotted {
            return None;
        }
        largest_pile(before)?;
        let id = "read_first";
        let why = msg!("A write replaces only the values that its context names.");
        let no_violation = None;
        let fix = build_fix(id, &fix_entry(id)?, why, scenario, no_violation)?;
        differs(&fix.applied_to(scenario).ok()?, scenario).then_some(fix)
    }
}

/// The index of the key with the most values, if these are a pile.
fn largest_pile(trial: &Trial) -> Option<usize> {
    let sizes = trial.truth.iter().map(|truth| truth.values.len());
    let (key_index, size) = sizes.enumerate().max_by_key(|(_, size)| *size)?;
    (size >= PILE_MIN).then_some(key_index)
}

/// The changes that make writes carry their causal context, and put a read of its key before each listed write.
pub(super) fn read_first(scenario: &Scenario) -> Vec<(String, Json)> {
    let mut changes = Vec::new();
    if scenario.settings.options.blind_writes {
        changes.push(("/protocol/blind_writes".to_owned(), json!(false)));
    }
    for (client, plan) in scenario.clients.iter().enumerate() {
        let pointer = format!("/clients/{client}/does");
        let steps_json = scenario.document.pointer(&pointer).and_then(Json::as_array);
        if let (ClientWorkload::Steps(steps), Some(steps_json)) = (&plan.workload, steps_json) {
            let does = with_reads(scenario, steps, steps_json);
            if does.len() > steps_json.len() {
                changes.push((pointer, Json::Array(does)));
            }
        }
    }
    changes
}

/// A client's list of steps as JSON, with a read before each write that has none. The read takes over the write's pause.
fn with_reads(scenario: &Scenario, steps: &[Step], steps_json: &[Json]) -> Vec<Json> {
    let mut does = Vec::new();
    let mut last = None;
    for (step, mut json) in steps.iter().zip(steps_json.iter().cloned()) {
        // A write with a condition (`when`) gets no read, since the condition refers to the client's last read or step.
        if let ClientOperation::Write(key, _) = step.act.operation
            && step.when == When::default()
            && !matches!(last, Some(ClientOperation::Read(keys)) if keys.contains(key))
        {
            let mut read = json!({ "read": [scenario.names.keys[usize::from(key.0)]] });
            if let Some(wait_ms) = json.as_object_mut().and_then(|map| map.remove("wait_ms")) {
                read["wait_ms"] = wait_ms;
            }
            does.push(read);
        }
        does.push(json);
        last = Some(step.act.operation);
    }
    does
}
