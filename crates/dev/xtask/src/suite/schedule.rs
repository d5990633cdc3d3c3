//! Runs two steps at a time, so that no core waits while a step has work for only one.

use std::panic::{self, AssertUnwindSafe};
use std::sync::mpsc;
use std::thread;

use super::steps::TestStep;

/// More would only slow down the site's build, which is the longest step and can't use a second core.
const STEPS_AT_ONCE: usize = 2;

/// What a step can't share with another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Holds {
    /// It can run beside any step.
    Nothing,
    /// Cargo's lock on `target/debug`. A second step would only wait for it.
    DevBuild,
    /// All cores. Browsers play in real time, and must not compete with a compiler.
    Machine,
}

/// Calls `work` for each step, in a thread of its own, and then `finish` with its result. `work` also gets the steps
/// that have failed so far, and `finish` says whether this one has passed. Returns the steps that have failed.
///
/// Of the steps that can start, the first in the list does.
pub fn run<'a, T: Send>(
    steps: &[&'a TestStep],
    work: impl Fn(&TestStep, &[&str]) -> T + Sync,
    mut finish: impl FnMut(&TestStep, T) -> bool,
) -> Vec<&'a str> {
    let mut waiting = steps.to_vec();
    let mut running: Vec<&TestStep> = Vec::new();
    let mut failed = Vec::new();
    let (sender, results) = mpsc::channel();
    thread::scope(|scope| {
        while !waiting.is_empty() || !running.is_empty() {
            while let Some(place) = next(&waiting, &running) {
                let step = waiting.remove(place);
                running.push(step);
                let (sender, work, failed) = (sender.clone(), &work, failed.clone());
                // If a panic sent nothing, the loop would wait for ever.
                scope.spawn(move || {
                    let result = panic::catch_unwind(AssertUnwindSafe(|| work(step, &failed)));
                    let _ = sender.send((step, result));
                });
            }
            let (step, result) = results.recv().expect("this thread has a sender too");
            running.retain(|other| other.name != step.name);
            if !finish(step, result.unwrap_or_else(|why| panic::resume_unwind(why))) {
                failed.push(step.name);
            }
        }
    });
    failed
}

/// The place in `waiting` of the first step that can start now.
fn next(waiting: &[&TestStep], running: &[&TestStep]) -> Option<usize> {
    let is_over = |name: &&str| waiting.iter().chain(running).all(|step| step.name != *name);
    let fits = |step: &TestStep, other: &TestStep| match (step.holds, other.holds) {
        (Holds::Machine, _) | (_, Holds::Machine) | (Holds::DevBuild, Holds::DevBuild) => false,
        _ => running.len() < STEPS_AT_ONCE,
    };
    waiting.iter().position(|step| {
        step.needs.iter().all(is_over) && running.iter().all(|other| fits(step, other))
    })
}

#[cfg(test)]
mod tests {
    use std::sync::Barrier;

    use super::super::steps::STEPS;
    use super::*;

    fn steps(names: &[&str]) -> Vec<&'static TestStep> {
        let step = |name: &&str| STEPS.iter().find(|step| step.name == *name).unwrap();
        names.iter().map(step).collect()
    }

    fn starts(waiting: &[&str], running: &[&str]) -> Option<&'static str> {
        let waiting = steps(waiting);
        next(&waiting, &steps(running)).map(|place| waiting[place].name)
    }

    #[test]
    fn a_step_waits_for_those_it_needs() {
        assert_eq!(starts(&["size", "format"], &["site"]), Some("format"));
        assert_eq!(starts(&["size", "format"], &[]), Some("size"));
    }

    #[test]
    fn at_most_two_steps_run_and_they_share_no_lock() {
        assert_eq!(starts(&["format"], &["site", "build"]), None);
        assert_eq!(starts(&["docs", "format"], &["lint"]), Some("format"));
    }

    #[test]
    fn a_browser_has_the_machine_to_itself() {
        assert_eq!(starts(&["firefox"], &["format"]), None);
        assert_eq!(starts(&["format"], &["firefox"]), None);
        assert_eq!(starts(&["firefox"], &[]), Some("firefox"));
    }

    #[test]
    fn two_steps_run_side_by_side() {
        let both = Barrier::new(2);
        let failed = run(&steps(&["site", "build"]), |_, _| both.wait(), |_, _| true);
        assert!(failed.is_empty());
    }

    #[test]
    fn every_step_runs_once_and_knows_whether_those_it_needs_have_failed() {
        let mut finished = Vec::new();
        let passes = |step: &TestStep, failed: &[&str]| {
            step.name != "site" && step.needs.iter().all(|need| !failed.contains(need))
        };
        let mut failed = run(&Vec::from_iter(STEPS), passes, |step, passed| {
            finished.push(step.name);
            passed
        });
        failed.sort_unstable();
        assert_eq!(
            failed,
            [
                "firefox",
                "firefox-all",
                "page",
                "page-all",
                "platforms",
                "site",
                "size",
                "webkit"
            ]
        );
        assert_eq!(finished.len(), STEPS.len());
    }
}
