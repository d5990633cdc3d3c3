//! Looks up violations of promises (consistency guarantees) by time and by relevance, in the simulated part of a run.
//!
//! A violation is identified by its index in [`Run::violations`], which is sorted by time. It is on topic if the run's
//! story is about its promise: see [`run_index::is_relevant`]. The cursor is the playback position.

use replication::primitives::time::SimTime;
use replication::promise::Violation;
use replication::run::Run;
use run_index::{DisplayOptions, Subject};
use scene::traffic;

use super::episode::Episode;

/// The simulated time of the violation at `index`.
pub fn violation_time(run: &dyn Run, index: usize) -> SimTime {
    run.records()[run.violations()[index].at.index()].at
}

/// The number of violations up to and including `at`, which is also the index of the first later one.
pub fn violation_count_until(run: &dyn Run, at: SimTime) -> usize {
    let time_of = |violation: &Violation| run.records()[violation.at.index()].at;
    run.violations()
        .partition_point(|violation| time_of(violation) <= at)
}

/// The most relevant of the violations at exactly `at`; one stale read may cause several. On-topic violations come first,
/// then the order of `Promise`: weaker promises are earlier there, and violating a weaker promise says more.
pub fn most_relevant_violation(run: &dyn Run, at: SimTime) -> Option<usize> {
    let simultaneous = violation_count_before(run, at)..violation_count_until(run, at);
    simultaneous.min_by_key(|index| {
        let is_off_topic = !is_on_topic(run, *index);
        (is_off_topic, run.violations()[*index].promise)
    })
}

/// The violation to highlight automatically: the most relevant on-topic one at the cursor. At the end of an [`Episode`]
/// (the played part of a playground run), falls back to an earlier violation in it that lost a write.
pub fn violation_at_cursor(run: &dyn Run) -> Option<usize> {
    if let Some(index) = violation_at(run, run.now()) {
        return Some(index);
    }
    let episode = Episode::from_run(run).filter(|episode| episode.end == run.now())?;
    episode.lost_write_violation(run)
}

/// The most relevant on-topic violation at exactly `at`.
pub fn violation_at(run: &dyn Run, at: SimTime) -> Option<usize> {
    most_relevant_violation(run, at).filter(|index| is_on_topic(run, *index))
}

/// The violation to describe, among those up to the cursor: `highlighted`, or else the latest on-topic one, or else the latest.
pub fn current_violation(run: &dyn Run, highlighted: Option<usize>) -> Option<usize> {
    let past_count = violation_count_until(run, run.now());
    if highlighted.is_some_and(|index| index < past_count) {
        return highlighted;
    }
    let latest = past_count.checked_sub(1)?;
    let latest_on_topic = (0..past_count).rfind(|index| is_on_topic(run, *index));
    most_relevant_violation(run, violation_time(run, latest_on_topic.unwrap_or(latest)))
}

/// Like [`current_violation`], but also considers violations after the cursor, and prefers an upcoming on-topic violation
/// to a past one that is neither on topic nor highlighted. `None` only if the run has no violation.
pub fn current_or_upcoming_violation(run: &dyn Run, highlighted: Option<usize>) -> Option<usize> {
    let count = run.violations().len();
    if count == 0 {
        return None;
    }
    let current = current_violation(run, highlighted);
    if current.is_some_and(|index| highlighted == Some(index) || is_on_topic(run, index)) {
        return current;
    }
    match (0..count).find(|index| is_on_topic(run, *index)) {
        Some(first_on_topic) => most_relevant_violation(run, violation_time(run, first_on_topic)),
        None => current.or(Some(0)),
    }
}

/// The neighbours of a position in a sequence.
pub struct Adjacent<T> {
    /// The nearest item before the position.
    pub previous: Option<T>,
    /// The nearest item after the position.
    pub next: Option<T>,
}

/// The nearest violations of the same promise as the violation at `index`.
pub fn adjacent_violations(run: &dyn Run, index: usize) -> Adjacent<usize> {
    let violations = run.violations();
    let is_same_promise = |other: &usize| {
        violations[*other].promise == violations[index].promise && is_displayed(run, *other)
    };
    let previous = (0..index).rfind(is_same_promise);
    let next = (index + 1..violations.len()).find(is_same_promise);
    Adjacent { previous, next }
}

/// The time of the first violation after `after`.
pub fn next_violation_time(run: &dyn Run, after: SimTime) -> Option<SimTime> {
    let mut later = violation_count_until(run, after)..run.violations().len();
    let next = later.find(|index| is_displayed(run, *index))?;
    Some(violation_time(run, next))
}

/// The time of the last violation before `before`.
pub fn previous_violation_time(run: &dyn Run, before: SimTime) -> Option<SimTime> {
    let previous =
        (0..violation_count_before(run, before)).rfind(|index| is_displayed(run, *index))?;
    Some(violation_time(run, previous))
}

/// The number of violations strictly before `at`.
fn violation_count_before(run: &dyn Run, at: SimTime) -> usize {
    match at.0.checked_sub(1) {
        Some(just_before_us) => violation_count_until(run, SimTime(just_before_us)),
        None => 0,
    }
}

fn is_on_topic(run: &dyn Run, index: usize) -> bool {
    run_index::is_relevant(run, run.violations()[index].promise) && is_displayed(run, index)
}

/// Whether the user can see a violation. The playground's view of live traffic shows only some.
fn is_displayed(run: &dyn Run, index: usize) -> bool {
    DisplayOptions::for_scenario(run.scenario()).subject != Subject::Traffic
        || traffic::is_drawn(run, &run.violations()[index])
}

#[cfg(test)]
mod tests {
    use replication::promise::Promise;
    use replication::run;
    use run_index::{featured_violation, first_violation_index};
    use test_support::shipped;

    use super::*;

    /// A fully simulated story with violations at several times.
    fn whole_run() -> Box<dyn Run> {
        let scenario = shipped::one("double-transfer");
        let mut run = run::open(scenario.clone(), scenario.seed);
        run.seek(SimTime(u64::MAX));
        run
    }

    #[test]
    fn next_and_previous_visit_the_same_times() {
        let run = whole_run();
        let run = run.as_ref();
        let next = |now: &SimTime| next_violation_time(run, *now);
        let forward: Vec<SimTime> = std::iter::successors(next(&SimTime::ZERO), next).collect();
        let end = SimTime(u64::MAX);
        let previous = |now: &SimTime| previous_violation_time(run, *now);
        let mut backward: Vec<SimTime> = std::iter::successors(previous(&end), previous).collect();
        backward.reverse();
        assert_eq!(forward, backward);
        assert!(!forward.is_empty());
    }

    #[test]
    fn at_the_start_the_first_violation_is_upcoming_but_not_current() {
        let mut run = whole_run();
        run.seek(SimTime::ZERO);
        let run = run.as_ref();
        assert_eq!(current_violation(run, None), None);
        let upcoming =
            current_or_upcoming_violation(run, None).expect("the story breaks a promise");
        assert_eq!(
            Some(upcoming),
            first_violation_index(run, Promise::ReadYourWrites)
        );
    }

    #[test]
    fn adjacent_violations_link_all_violations_of_a_promise() {
        let scenario = shipped::one("baseball");
        let mut run = run::open(scenario.clone(), scenario.seed);
        run.seek(SimTime(u64::MAX));
        let (run, promise) = (run.as_ref(), Promise::Linearizable);
        let later = |index: &usize| adjacent_violations(run, *index).next;
        let indexes: Vec<usize> =
            std::iter::successors(first_violation_index(run, promise), later).collect();
        assert!(indexes.len() > 1);
        assert_eq!(indexes.len() as u32, run.verdict(promise).violations);
        assert_eq!(adjacent_violations(run, indexes[0]).previous, None);
        assert_eq!(
            adjacent_violations(run, indexes[1]).previous,
            Some(indexes[0])
        );
    }

    #[test]
    fn first_violation_of_a_promise_need_not_be_the_first_of_the_run() {
        let scenario = shipped::one("baseball");
        let mut run = run::open(scenario.clone(), scenario.seed);
        run.seek(SimTime(u64::MAX));
        let run = run.as_ref();
        let first =
            first_violation_index(run, Promise::BoundedStaleness).expect("this story breaks it");
        assert_eq!(run.violations()[first].promise, Promise::BoundedStaleness);
        assert!(next_violation_time(run, SimTime::ZERO) < Some(violation_time(run, first)));
        assert_eq!(first_violation_index(run, Promise::OneLeaderAtATime), None);
    }

    #[test]
    fn main_violation_of_a_story_is_of_the_promise_that_it_lists_first() {
        let mut later_than_another = 0;
        for (name, scenario) in shipped::all() {
            let Some(named) = scenario.expect.broken.first().copied() else {
                continue;
            };
            let mut run = run::open(scenario.clone(), scenario.seed);
            run.seek(SimTime(u64::MAX));
            let main_violation = featured_violation(run.as_ref()).expect("the story breaks it");
            assert_eq!(run.violations()[main_violation].promise, named, "{name}");
            later_than_another += u32::from(
                violation_time(run.as_ref(), 0) < violation_time(run.as_ref(), main_violation),
            );
        }
        assert!(later_than_another > 0);
    }

    #[test]
    fn weakest_promise_is_most_relevant_among_simultaneous_violations() {
        let run = whole_run();
        let run = run.as_ref();
        for index in 0..run.violations().len() {
            let at = violation_time(run, index);
            let most_relevant =
                most_relevant_violation(run, at).expect("there is one at that moment");
            assert_eq!(violation_time(run, most_relevant), at);
            assert!(run.violations()[most_relevant].promise <= run.violations()[index].promise);
        }
        assert_eq!(most_relevant_violation(run, SimTime::ZERO), None);
    }
}
