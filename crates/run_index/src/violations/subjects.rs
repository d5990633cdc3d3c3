//! The promises that a run is about, and their first violations.

use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::scenario::Scenario;

use crate::display::DisplayOptions;

/// The first violation of each promise, as far as the run is known, in order.
pub fn first_violations(run: &dyn Run) -> impl Iterator<Item = &Violation> {
    let mut broken = [false; Promise::COUNT];
    let is_first = move |violation: &&Violation| {
        !std::mem::replace(&mut broken[violation.promise.number()], true)
    };
    run.violations().iter().filter(is_first)
}

/// The same, but only for the promises that the story is about. Stronger promises may be broken there, too, and that
/// is no surprise: a photo may be a little old.
pub fn first_relevant_violations(run: &dyn Run) -> impl Iterator<Item = &Violation> {
    first_violations(run).filter(|violation| is_relevant(run, violation.promise))
}

/// The first violation of a promise, as far as the run is known.
pub fn first_violation_index(run: &dyn Run, promise: Promise) -> Option<usize> {
    let mut violations = run.violations().iter();
    violations.position(|violation| violation.promise == promise)
}

/// The promises that a story is told for, the most important first.
pub fn featured_promises(story: &Scenario) -> impl Iterator<Item = Promise> {
    story.expect.broken.iter().chain(&story.about).copied()
}

/// The violation that a story is told for: the first one of its most important promise that breaks.
pub fn featured_violation(run: &dyn Run) -> Option<usize> {
    featured_promises(run.scenario()).find_map(|promise| first_violation_index(run, promise))
}

/// Whether a run is about a promise: its story mentions it or expects a verdict on it. Without a story, a run is about all
/// promises. Only these turn the picture red, because a story does not blame a system for a promise that it never made.
pub fn is_relevant(run: &dyn Run, promise: Promise) -> bool {
    let scenario = run.scenario();
    if !promise.is_standard() {
        return scenario.watches(promise);
    }
    if let Some(goal) = &scenario.goal {
        return goal.keep.contains(&promise) || scenario.expect.broken.contains(&promise);
    }
    if let Some(promises) = DisplayOptions::of(scenario).promises {
        return promises.contains(&promise);
    }
    let subjects = declared_promises(scenario);
    subjects.is_empty() || subjects.contains(&promise)
}

/// The promises that the author of a story has named, also if only its steps have lines.
pub fn declared_promises(story: &Scenario) -> Vec<Promise> {
    if story.about.is_empty() && story.is_narrated() {
        story.expect.standard_promises()
    } else {
        story.about.clone()
    }
}
