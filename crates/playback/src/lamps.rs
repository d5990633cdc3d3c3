//! The lamps above a story's stage: its own promises, and others once they break.

use replication::primitives::ids::ClientId;
use replication::promise::{PromiseId, State};
use replication::run::Run;
use replication::scenario::Scenario;
use replication::trace::Kind;

use crate::violations::{moment_of, most_telling, violations_until};

/// The promises that have a lamp in a run that is about none.
pub const ALWAYS: [PromiseId; 3] = scene::PICTURED;
/// How many of the last violations are asked whether they tell something of their own.
const RECENT: usize = 64;

/// A promise's lamp.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Lamp {
    /// The promise.
    pub promise: PromiseId,
    /// Whether anything has tested it.
    pub is_tested: bool,
    /// How often it was broken.
    pub count: u32,
}

/// The lamps at the cursor. `story` is the scenario before the visitor's changes.
///
/// One old answer often breaks several promises, and the weakest of them says most. So the others get no lamp for it.
pub fn lamps(run: &dyn Run, story: &Scenario) -> Vec<Lamp> {
    let standing = standing(story);
    let mut lamps = Vec::from_iter(standing.iter().map(|promise| lamp(run, *promise)));
    if scene::SceneOptions::of(run.scenario()).promises.is_none() {
        let shown = shown_in(run);
        let others = PromiseId::all().filter(|promise| {
            !standing.contains(promise) && shown[promise.number()] && scene::is_about(run, *promise)
        });
        lamps.extend(
            others
                .map(|promise| lamp(run, promise))
                .filter(|lamp| lamp.count > 0),
        );
    }
    lamps
}

/// The lamp of a promise at the cursor, whether it is shown or not.
pub fn lamp(run: &dyn Run, promise: PromiseId) -> Lamp {
    let verdict = run.verdict_of(promise);
    Lamp {
        promise,
        is_tested: verdict.state != State::Unknown,
        count: verdict.violations,
    }
}

/// Which promises have been the most telling one of some moment, or are what the story is about.
fn shown_in(run: &dyn Run) -> [bool; PromiseId::COUNT] {
    let mut shown = [false; PromiseId::COUNT];
    let so_far = violations_until(run, run.now());
    let (first, last) = (0..so_far.min(RECENT), so_far.saturating_sub(RECENT)..so_far);
    let telling = |number| most_telling(run, moment_of(run, number));
    for number in first.chain(last).filter_map(telling) {
        shown[run.all_violations()[number].promise.number()] = true;
    }
    for promise in run.scenario().expected_broken() {
        shown[promise.number()] = true;
    }
    shown
}

/// The promises that have a lamp from the start: the goal of an exercise, or those that a story breaks, or else those that
/// it keeps. There are at most three.
pub fn standing(story: &Scenario) -> Vec<PromiseId> {
    let goal = story.goal.iter().flat_map(|goal| &goal.keep);
    let mut own: Vec<PromiseId> = goal.map(|promise| (*promise).into()).collect();
    if own.is_empty() {
        own.extend(story.expected_broken());
    }
    if own.is_empty() {
        // Most stories with a leader expect this in passing. It is their subject only if they name it first.
        let is_subject = |(place, promise): &(usize, PromiseId)| {
            *place == 0 || *promise != PromiseId::OneLeaderAtATime
        };
        let kept = scene::own_promises(story).enumerate().filter(is_subject);
        own.extend(kept.map(|(_, promise)| promise));
    }
    let mut seen = Vec::new();
    own.retain(|promise| {
        seen.push(*promise);
        !seen[..seen.len() - 1].contains(promise)
    });
    own.truncate(ALWAYS.len());
    if own.is_empty() { ALWAYS.into() } else { own }
}

/// The clients that get an answer to a read, as far as a run is known.
pub fn readers(run: &dyn Run) -> Vec<ClientId> {
    let reads = |client: &ClientId| {
        run.records()
            .iter()
            .any(|record| matches!(record.kind, Kind::Saw { op, .. } if op.client == *client))
    };
    (0..run.scenario().clients.len() as u8)
        .map(ClientId)
        .filter(reads)
        .collect()
}

/// The violation that a click on a lamp goes to: the last one up to the cursor, or else the next one.
pub fn violation_of(run: &dyn Run, promise: PromiseId) -> Option<usize> {
    let is_it = |number: &usize| run.all_violations()[*number].promise == promise;
    let so_far = violations_until(run, run.now());
    let last = (0..so_far).rev().find(is_it);
    last.or_else(|| (so_far..run.all_violations().len()).find(is_it))
}
