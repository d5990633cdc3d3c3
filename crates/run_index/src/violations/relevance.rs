//! Which promises (consistency guarantees) a run is about, and their first violations.
//!
//! A *story* is a hand-written scenario. It lists the promises that it is `about`, and those that it `expect`s to break.

use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::scenario::Scenario;

use crate::display::DisplayOptions;

/// The first violation of each promise, in the simulated part of the run, in order.
pub fn first_violations(run: &dyn Run) -> impl Iterator<Item = &Violation> {
    let mut is_seen = [false; Promise::COUNT];
    let is_first = move |violation: &&Violation| {
        let was_seen = std::mem::replace(&mut is_seen[violation.promise.number()], true);
        !was_seen
    };
    run.violations().iter().filter(is_first)
}

/// The first violation of each [relevant](is_relevant) promise. This leaves out stronger promises that a story breaks as a matter
/// of course, as when it does not mind that a reader sees a slightly old photo.
pub fn first_relevant_violations(run: &dyn Run) -> impl Iterator<Item = &Violation> {
    first_violations(run).filter(|violation| is_relevant(run, violation.promise))
}

/// The index in [`Run::violations`] of a promise's first violation.
pub fn first_violation_index(run: &dyn Run, promise: Promise) -> Option<usize> {
    let mut violations = run.violations().iter();
    violations.position(|violation| violation.promise == promise)
}

/// The promises that a story demonstrates, the most important first.
pub fn featured_promises(story: &Scenario) -> impl Iterator<Item = Promise> {
    story.expect.broken.iter().chain(&story.about).copied()
}

/// The index of the violation that a story demonstrates: the first one of its most important promise that breaks.
pub fn featured_violation(run: &dyn Run) -> Option<usize> {
    featured_promises(run.scenario()).find_map(|promise| first_violation_index(run, promise))
}

/// Whether a run is about a promise: its story mentions it or expects a verdict on it. Without a story, a run is about all
/// promises. Only relevant promises count as failures, so that no system is blamed for a promise that it never made.
pub fn is_relevant(run: &dyn Run, promise: Promise) -> bool {
    let scenario = run.scenario();
    // Standard promises are checked in every run, and the others only if the scenario asks to watch them.
    if !promise.is_standard() {
        return scenario.watches(promise);
    }
    // An exercise has a goal: promises that the visitor must keep by changing settings.
    if let Some(goal) = &scenario.goal {
        return goal.keep.contains(&promise) || scenario.expect.broken.contains(&promise);
    }
    // A run of the playground has a fixed list.
    if let Some(promises) = DisplayOptions::for_scenario(scenario).promises {
        return promises.contains(&promise);
    }
    let declared = declared_promises(scenario);
    declared.is_empty() || declared.contains(&promise)
}

/// The promises in a story's `about` list. If a narrated story has none, the standard ones that it expects a verdict on.
pub fn declared_promises(story: &Scenario) -> Vec<Promise> {
    if story.about.is_empty() && story.is_narrated() {
        story.expect.standard_promises()
    } else {
        story.about.clone()
    }
}
