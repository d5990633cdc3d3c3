//! Chooses the lamps of a story (a narrated scenario). A lamp is the status indicator of one promise (a consistency guarantee).
//!
//! Up to three promises are pinned: they have a lamp from the start. Others get one once they are violated.

use replication::primitives::ids::ClientId;
use replication::promise::{Promise, State};
use replication::run::Run;
use replication::scenario::Scenario;
use replication::trace::Kind;

use crate::violations::{most_relevant_violation, violation_count_until, violation_time};

/// The promises that are pinned if the scenario names none.
pub const DEFAULT_PROMISES: [Promise; 3] = run_index::READ_PROMISES;
/// How many violations at the start of a run, and before the cursor, are searched for extra lamps. This bounds the cost.
const VIOLATIONS_SCANNED: usize = 64;

/// The status of one promise at the cursor (the playback position).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Lamp {
    /// The promise that the lamp stands for.
    pub promise: Promise,
    /// Whether the promise has a verdict yet.
    pub is_tested: bool,
    /// The number of violations up to the cursor.
    pub violation_count: u32,
}

/// The lamps to show at the cursor. `story` is the scenario before the user's edits.
pub fn lamps(run: &dyn Run, story: &Scenario) -> Vec<Lamp> {
    let pinned = pinned_promises(story);
    let mut lamps: Vec<Lamp> = pinned.iter().map(|promise| lamp(run, *promise)).collect();
    // A scenario whose display options list its promises gets no extra lamps.
    let has_fixed_promises = run_index::DisplayOptions::for_scenario(run.scenario())
        .promises
        .is_some();
    if has_fixed_promises {
        return lamps;
    }
    let is_eligible = eligible_promises(run);
    for promise in Promise::all() {
        if !pinned.contains(&promise)
            && is_eligible[promise.number()]
            && run_index::is_relevant(run, promise)
        {
            let extra = lamp(run, promise);
            if extra.violation_count > 0 {
                lamps.push(extra);
            }
        }
    }
    lamps
}

/// The status of `promise` at the cursor, whether or not its lamp is shown.
pub fn lamp(run: &dyn Run, promise: Promise) -> Lamp {
    let verdict = run.verdict(promise);
    Lamp {
        promise,
        is_tested: verdict.state != State::Unknown,
        violation_count: verdict.violations,
    }
}

/// Whether each promise may get an extra lamp, indexed by [`Promise::number`].
///
/// One stale read often violates several promises at once, and only the most relevant of them becomes eligible. Promises
/// that the scenario expects to be violated are always eligible.
fn eligible_promises(run: &dyn Run) -> [bool; Promise::COUNT] {
    let mut is_eligible = [false; Promise::COUNT];
    let count = violation_count_until(run, run.now());
    let earliest = 0..count.min(VIOLATIONS_SCANNED);
    let latest = count.saturating_sub(VIOLATIONS_SCANNED)..count;
    for index in earliest.chain(latest) {
        if let Some(most_relevant) = most_relevant_violation(run, violation_time(run, index)) {
            is_eligible[run.violations()[most_relevant].promise.number()] = true;
        }
    }
    for promise in run.scenario().expect.broken.iter().copied() {
        is_eligible[promise.number()] = true;
    }
    is_eligible
}

/// The promises that have a lamp from the start, at most three: the goal of an exercise, or else those that `story` expects
/// to be violated, or else those that it is about, or else the defaults.
pub fn pinned_promises(story: &Scenario) -> Vec<Promise> {
    let goal = story.goal.iter().flat_map(|goal| &goal.keep);
    let mut candidates: Vec<Promise> = goal.copied().collect();
    if candidates.is_empty() {
        candidates.extend(story.expect.broken.iter().copied());
    }
    if candidates.is_empty() {
        for (index, promise) in run_index::featured_promises(story).enumerate() {
            // Most stories with a leader list `OneLeaderAtATime` as a side issue, so it counts only if it is listed first.
            if index == 0 || promise != Promise::OneLeaderAtATime {
                candidates.push(promise);
            }
        }
    }
    if candidates.is_empty() {
        return DEFAULT_PROMISES.into();
    }
    let mut pinned = Vec::new();
    for promise in candidates {
        if pinned.len() < DEFAULT_PROMISES.len() && !pinned.contains(&promise) {
            pinned.push(promise);
        }
    }
    pinned
}

/// The clients that get an answer to a read in the simulated part of `run`.
pub fn reading_clients(run: &dyn Run) -> Vec<ClientId> {
    let has_read = |client: &ClientId| {
        run.records()
            .iter()
            .any(|record| matches!(record.kind, Kind::Saw { op, .. } if op.client == *client))
    };
    let clients = (0..run.scenario().clients.len() as u8).map(ClientId);
    clients.filter(has_read).collect()
}

/// The index of the violation that a click on the lamp of `promise` jumps to: the last up to the cursor, or else the next.
pub fn violation_for_lamp(run: &dyn Run, promise: Promise) -> Option<usize> {
    let violations = run.violations();
    let is_of_promise = |index: &usize| violations[*index].promise == promise;
    let past_count = violation_count_until(run, run.now());
    let last_past = (0..past_count).rev().find(is_of_promise);
    last_past.or_else(|| (past_count..violations.len()).find(is_of_promise))
}
