//! Extra runs that measure what a scenario's own requests can't show: how soon a retrying client recovers, and whether one
//! lost disk loses an acknowledged write. `story` is the run without a change.
//!
//! A *step* is one operation in a client's list. It begins `wait_ms` after the end of the one before. The *script* is a scenario's
//! list of timed events, to which the probes add their own.

use std::sync::Arc;

use serde_json::{Value as Json, json};

use crate::fixes::workload::settling_time_us;
use crate::fixes::{TIME_LIMIT, items, run_to_end};
use crate::measure::outage::failure::Failure;
use crate::measure::outage::obstacle::Rule;
use crate::primitives::ids::{Change, NodeId, OpId};
use crate::primitives::time::SimTime;
use crate::promise::{Promise, State};
use crate::run::Run;
use crate::scenario::read::applications::pointer_of;
use crate::scenario::{ProtocolKind, Scenario, limits};
use crate::trace::{Action, Kind, Outcome};

/// How many steps `on_schedule` postpones, at most. Each takes a run.
const MOVES_MAX: usize = 16;
/// How often a client sends a failed request again.
const RETRIES: u64 = 64;
/// The minimum time between two retries.
const RETRY_US_MIN: u64 = 100_000;

/// Runs `changed` with longer waits, so that no step begins earlier than in the story. If a fix speeds up one step, later steps
/// could otherwise come before the faults that they are meant to meet.
pub(super) fn on_schedule(story: &dyn Run, changed: Scenario) -> Box<dyn Run> {
    let steps = |run: &dyn Run| {
        let begun = run.records().iter().filter_map(|record| match record.kind {
            Kind::Invoked { op, .. } => {
                let step = run.scenario().steps_of(op.client).get(op.number as usize)?;
                Some((op, record.at, step.wait_us))
            }
            _ => None,
        });
        Vec::from_iter(begun)
    };
    let (planned, mut run) = (steps(story), run_to_end(&Arc::new(changed), story.seed()));
    for _ in 0..MOVES_MAX {
        // The scenario in which the first early step is postponed.
        let moved = steps(run.as_ref())
            .into_iter()
            .find_map(|(op, at, wait_us)| {
                let (_, due, _) = planned.iter().find(|(other, ..)| *other == op)?;
                let early_ms = due.0.saturating_sub(at.0) / 1000;
                let wait_ms = json!(wait_us / 1000 + early_ms);
                (early_ms > 0).then(|| run.scenario().with(&(pointer_of(op) + "/wait_ms"), wait_ms))
            });
        let Some(Ok(moved)) = moved else { break };
        run = run_to_end(&Arc::new(moved), story.seed());
    }
    run
}

/// Lets the client retry a failed request again and again in `changed`. Returns the time from its first try to its success, or
/// `None` if no retry succeeds until well after the story's end.
pub(super) fn recovery_us(story: &dyn Run, changed: &Scenario, failure: &Failure) -> Option<u64> {
    let (scenario, client) = (story.scenario(), failure.op.client);
    let horizon_us = story.now().since_us(failure.ended) + settling_time_us(scenario);
    let pause_us = (horizon_us / RETRIES).max(RETRY_US_MIN);
    let retries = (0..RETRIES).map(|number| {
        let mut entry = retry_entry(scenario, failure);
        entry["at_us"] = (failure.ended.0 + number * pause_us).into();
        entry
    });
    let end = failure
        .ended
        .after_us(RETRIES * pause_us + scenario.settings.client_timeout_us);
    let run = run_to_end(&with_more_script(changed, retries, end)?, story.seed());
    // Whether the client's current operation is one of the retries.
    let mut is_retry = false;
    for record in run.records() {
        match record.kind {
            Kind::Invoked { op, action } if op.client == client => {
                let is_write = matches!(action, Action::Write { .. });
                let is_scripted = op.number >= OpId::SCRIPTED;
                is_retry =
                    is_write == failure.is_write() && is_scripted && record.at >= failure.ended;
            }
            Kind::Ended {
                op,
                outcome: Outcome::Written { .. } | Outcome::Answered,
            } if is_retry && op.client == client => {
                return Some(record.at.since_us(failure.began));
            }
            _ => {}
        }
    }
    None
}

/// A failed request as an entry of the script, without its time. Its client looks for a replica that works.
fn retry_entry(story: &Scenario, failure: &Failure) -> Json {
    let names = &story.names;
    let mut entry = match failure.action {
        Action::Read { keys } => {
            json!({ "read": Vec::from_iter(keys.iter().map(|key| names.key(key))) })
        }
        Action::Write { key, change, .. } => match change {
            Change::Add(_) => json!({ "add": { names.key(key): 1 } }),
            Change::Insert(_) | Change::Remove(_) => {
                json!({ "insert": { names.key(key): names.items.first() } })
            }
            _ => json!({ "write": { names.key(key): 1 } }),
        },
    };
    let client = &story.clients[usize::from(failure.op.client.0)];
    entry["client"] = client.name.as_str().into();
    match story.structure.kind {
        ProtocolKind::SingleLeader => entry["finds_leader"] = true.into(),
        // If the request failed for lack of replicas and had a quorum size of its own, the retry keeps that size.
        ProtocolKind::Leaderless
            if let (Rule::TooFew(..), Some(size)) =
                (failure.obstacle.rule, story.own_quorum(failure.op)) =>
        {
            entry[if failure.is_write() { "w" } else { "r" }] = size.into();
        }
        _ => {}
    }
    entry
}

/// Takes the first write that is acknowledged from `since` on, and destroys the first disk that got it, just after the
/// acknowledgement. Returns that replica if an acknowledged write is then lost.
pub(super) fn sole_holder(cured: &dyn Run, since: SimTime) -> Option<NodeId> {
    let (scenario, records) = (cured.scenario(), cured.records());
    let (at, write) = records.iter().find_map(|record| match record.kind {
        Kind::Acknowledged { write, .. } if record.at >= since => Some((record.at, write)),
        _ => None,
    })?;
    let holder = records.iter().find_map(|record| match record.kind {
        Kind::Appended {
            node,
            write: Some(id),
            ..
        }
        | Kind::Stored {
            node, write: id, ..
        } => (id == write).then_some(node),
        _ => None,
    })?;
    let crash =
        json!({ "at_us": at.0 + 1, "crash": scenario.names.node(holder), "lose_disk": true });
    let probe = with_more_script(scenario, [crash], at.after_us(settling_time_us(scenario)))?;
    let verdict = run_to_end(&probe, cured.seed()).verdict(Promise::NoAckedWriteLost);
    (verdict.state == State::Broken).then_some(holder)
}

/// The scenario with more entries in its script, which lasts at least until `end`.
fn with_more_script(
    scenario: &Scenario,
    more: impl IntoIterator<Item = Json>,
    end: SimTime,
) -> Option<Arc<Scenario>> {
    let script = items(&scenario.document["script"]);
    let end_ms = end.max(scenario.limits.time).0.div_ceil(1000);
    let end_ms = end_ms.min(*limits::RUN_MS.end());
    let changes = [
        ("/script", script.cloned().chain(more).collect()),
        (TIME_LIMIT, json!(end_ms)),
    ];
    scenario.with_all(changes).ok().map(Arc::new)
}
