//! Finds violations: by number, by moment, or by how much they tell.

use replication::primitives::time::SimTime;
use replication::promise::AnyViolation;
use replication::run::Run;

use super::episode::Episode;

/// The moment of a violation.
pub fn moment_of(run: &dyn Run, number: usize) -> SimTime {
    run.records()[run.all_violations()[number].at.index()].at
}

/// The number of violations up to a moment.
pub fn violations_until(run: &dyn Run, at: SimTime) -> usize {
    let at_of = |violation: &AnyViolation| run.records()[violation.at.index()].at;
    run.all_violations()
        .partition_point(|violation| at_of(violation) <= at)
}

/// The most telling violation of one moment. One stale answer may break several promises. The first of them in the
/// order of the screen is the weakest, so its violation says most. Promises that the story is about come first.
pub fn most_telling(run: &dyn Run, at: SimTime) -> Option<usize> {
    let before = at.0.checked_sub(1).map(SimTime);
    let from = before.map_or(0, |before| violations_until(run, before));
    (from..violations_until(run, at)).min_by_key(|number| {
        let promise = run.all_violations()[*number].promise;
        (!scene::is_about(run, promise), promise)
    })
}

/// The violation that lights up by itself at the cursor: the most telling one, if the run is about its promise. At the result
/// of an episode, it can also be an earlier loss.
pub fn violation_at_cursor(run: &dyn Run) -> Option<usize> {
    violation_at(run, run.now()).or_else(|| {
        Episode::of(run)
            .filter(|episode| episode.end == run.now())?
            .loss(run)
    })
}

/// The same at any moment.
pub fn violation_at(run: &dyn Run, at: SimTime) -> Option<usize> {
    most_telling(run, at)
        .filter(|number| scene::is_about(run, run.all_violations()[*number].promise))
}

/// The violation to describe at the cursor: the highlighted one, or else the newest. Promises that the run is about come
/// first.
pub fn current_violation(run: &dyn Run, lit: Option<usize>) -> Option<usize> {
    let so_far = violations_until(run, run.now());
    lit.filter(|number| *number < so_far).or_else(|| {
        let is_told = |number: &usize| scene::is_about(run, run.all_violations()[*number].promise);
        let newest = (0..so_far).rev().find(is_told).or(so_far.checked_sub(1))?;
        most_telling(run, moment_of(run, newest))
    })
}

/// The same, or else the first violation that is still to come, as far as the run is known.
pub fn told_or_coming(run: &dyn Run, lit: Option<usize>) -> Option<usize> {
    let is_about = |number: &usize| scene::is_about(run, run.all_violations()[*number].promise);
    let told = current_violation(run, lit);
    let coming = || {
        let first = (0..run.all_violations().len()).find(is_about)?;
        most_telling(run, moment_of(run, first))
    };
    let own = told.filter(|number| lit == Some(*number) || is_about(number));
    let any = (!run.all_violations().is_empty()).then_some(0);
    own.or_else(coming).or(told).or(any)
}

/// The violations of the same promise before and after this one, as far as the run is known.
pub fn cases_beside(run: &dyn Run, number: usize) -> (Option<usize>, Option<usize>) {
    let all = run.all_violations();
    let is_same = |other: &usize| all[*other].promise == all[number].promise;
    (
        (0..number).rev().find(is_same),
        (number + 1..all.len()).find(is_same),
    )
}

/// The next moment after `now` at which a promise is broken, as far as the run is known.
pub fn next_violation(run: &dyn Run, now: SimTime) -> Option<SimTime> {
    let next = violations_until(run, now);
    (next < run.all_violations().len()).then(|| moment_of(run, next))
}

/// The last moment before `now` at which a promise was broken.
pub fn previous_violation(run: &dyn Run, now: SimTime) -> Option<SimTime> {
    let before = now.0.checked_sub(1).map(SimTime)?;
    let last = violations_until(run, before).checked_sub(1)?;
    Some(moment_of(run, last))
}

#[cfg(test)]
mod tests {
    use replication::promise::PromiseId;
    use replication::run;
    use scene::{first_of, own_violation};
    use trials::shipped;

    use super::*;

    /// The whole run of a story in which promises are broken at several moments.
    fn whole_run() -> Box<dyn Run> {
        let scenario = shipped::one("double-transfer");
        let mut run = run::open(scenario.clone(), scenario.seed);
        run.seek(SimTime(u64::MAX));
        run
    }

    #[test]
    fn from_one_broken_promise_to_the_next_and_back_are_the_same_moments() {
        let run = whole_run();
        let run = run.as_ref();
        let next = |now: &SimTime| next_violation(run, *now);
        let there: Vec<SimTime> = std::iter::successors(next(&SimTime::ZERO), next).collect();
        let end = SimTime(u64::MAX);
        let previous = |now: &SimTime| previous_violation(run, *now);
        let mut back: Vec<SimTime> = std::iter::successors(previous(&end), previous).collect();
        back.reverse();
        assert_eq!(there, back);
        assert!(!there.is_empty());
    }

    #[test]
    fn before_anything_breaks_the_first_violation_is_coming() {
        let mut run = whole_run();
        run.seek(SimTime::ZERO);
        let run = run.as_ref();
        assert_eq!(current_violation(run, None), None);
        let coming = told_or_coming(run, None).expect("the story breaks a promise");
        assert_eq!(Some(coming), first_of(run, PromiseId::ReadYourWrites));
    }

    #[test]
    fn every_case_of_a_promise_is_reached_from_its_first() {
        let scenario = shipped::one("baseball");
        let mut run = run::open(scenario.clone(), scenario.seed);
        run.seek(SimTime(u64::MAX));
        let (run, promise) = (run.as_ref(), PromiseId::Linearizable);
        let later = |number: &usize| cases_beside(run, *number).1;
        let cases: Vec<usize> = std::iter::successors(first_of(run, promise), later).collect();
        assert!(cases.len() > 1);
        assert_eq!(cases.len() as u32, run.verdict_of(promise).violations);
        assert_eq!(cases_beside(run, cases[0]).0, None);
        assert_eq!(cases_beside(run, cases[1]).0, Some(cases[0]));
    }

    #[test]
    fn a_promise_may_break_later_than_another() {
        let scenario = shipped::one("baseball");
        let mut run = run::open(scenario.clone(), scenario.seed);
        run.seek(SimTime(u64::MAX));
        let run = run.as_ref();
        let first = first_of(run, PromiseId::BoundedStaleness).expect("this story breaks it");
        assert_eq!(
            run.all_violations()[first].promise,
            PromiseId::BoundedStaleness
        );
        assert!(next_violation(run, SimTime::ZERO) < Some(moment_of(run, first)));
        assert_eq!(first_of(run, PromiseId::OneLeaderAtATime), None);
    }

    #[test]
    fn every_story_leads_to_the_promise_that_it_names_first() {
        let mut later_than_another = 0;
        for (name, scenario) in shipped::all() {
            let Some(named) = scenario.expect.broken.first().copied() else {
                continue;
            };
            let mut run = run::open(scenario.clone(), scenario.seed);
            run.seek(SimTime(u64::MAX));
            let own = own_violation(run.as_ref()).expect("the story breaks it");
            assert_eq!(run.all_violations()[own].promise, named, "{name}");
            later_than_another +=
                u32::from(moment_of(run.as_ref(), 0) < moment_of(run.as_ref(), own));
        }
        assert!(later_than_another > 0);
    }

    #[test]
    fn of_those_at_one_moment_the_first_promise_of_the_screen_tells_most() {
        let run = whole_run();
        let run = run.as_ref();
        for number in 0..run.all_violations().len() {
            let at = moment_of(run, number);
            let told = most_telling(run, at).expect("there is one at that moment");
            assert_eq!(moment_of(run, told), at);
            assert!(run.all_violations()[told].promise <= run.all_violations()[number].promise);
        }
        assert_eq!(most_telling(run, SimTime::ZERO), None);
    }
}
