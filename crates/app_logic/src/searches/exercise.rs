//! The texts of an exercise: its task, and the result of an attempt.
//!
//! An exercise is a scenario with a [`Goal`]. The user changes its settings, and an [`Attempt`] checks them under many seeds.
//! A *promise* is a consistency guarantee, and a *locked* setting is one that the user may not change. `tr!` translates and
//! formats a text, and `trn!` takes a count, a singular and a plural. The two forms may be equal in English.

use narration::quantity::listed;
use replication::fixes::{Attempt, AttemptOutcome, Locks, Refutation};
use replication::promise::Promise;
use replication::scenario::{Goal, Scenario};
use replication::warning::beyond_the_model;
use text::language::sentences;
use text::{msg, tr, trn};

use crate::knobs::{self, Knob, KnobChange, KnobContext};

/// What a stale read misses.
const A_DONE_WRITE: &str = msg!("a write that was already “done”");

/// The message for a run that changes a locked setting.
pub const LOCK_VIOLATION_TEXT: &str =
    msg!("This run does not count, because it changes something that the exercise has locked.");

/// Whether a scenario differs from the exercise in a locked setting.
pub fn breaks_a_lock(exercise: &Scenario, scenario: &Scenario) -> bool {
    Locks::of(exercise).is_some_and(|locks| !locks.changed(exercise, scenario).is_empty())
}

/// What the exercise asks the user to do.
pub fn task_text(goal: &Goal, ctx: &KnobContext) -> String {
    let mut conditions = Vec::new();
    if !goal.keep.is_empty() {
        let titles = listed(&Vec::from_iter(goal.keep.iter().map(quoted)));
        conditions.push(trn!(
            goal.keep.len(),
            "the promise {titles} is kept",
            "the promises {titles} are kept"
        ));
    }
    let a_done_write = tr(A_DONE_WRITE);
    match goal.stale_reads {
        None => {}
        // The wording is not "returns an old value", which the app also says of a read that misses a write that is not “done” yet.
        Some(0) => conditions.push(tr!("no read misses {a_done_write}")),
        Some(most) => conditions.push(trn!(
            most,
            "at most {most} reads miss {a_done_write}",
            "at most {most} reads miss {a_done_write}"
        )),
    }
    let (seeds, this_holds) = (goal.seeds, listed(&conditions));
    let task = trn!(
        seeds,
        "Change the settings so that in {seeds} runs {this_holds}. The runs differ only by chance.",
        "Change the settings so that in {seeds} runs {this_holds}. The runs differ only by chance."
    );
    // `goal.least` lists the settings that must be as low as possible.
    if goal.least.is_empty() {
        return task;
    }
    let labels = goal.least.iter().map(|pointer| setting_label(ctx, pointer));
    let settings = listed(&Vec::from_iter(labels));
    sentences(&[task, tr!("Find the lowest values that work: {settings}.")])
}

fn quoted(promise: &Promise) -> String {
    tr!("“{title}”", title = tr(promise.title()))
}

/// The result of an attempt. Empty while the attempt runs.
pub fn result_text(attempt: &Attempt, ctx: &KnobContext) -> String {
    if !attempt.locked().is_empty() {
        return tr(LOCK_VIOLATION_TEXT).to_owned();
    }
    let seeds = attempt.sample().len();
    // A refutation is a reason to reject the settings even if no run fails.
    match attempt.refutation() {
        Some(why @ (Refutation::NoWrites | Refutation::NoReads)) => {
            return tr!("Not yet: nothing goes wrong, but {why}.");
        }
        Some(why) => {
            return trn!(
                seeds,
                "Not yet: {seeds} runs can go well by luck, but {why}.",
                "Not yet: {seeds} runs can go well by luck, but {why}."
            );
        }
        None => {}
    }
    match attempt.outcome() {
        None => String::new(),
        Some(AttemptOutcome::Reached) => trn!(
            seeds,
            "Solved: it works in all {seeds} runs.",
            "Solved: it works in all {seeds} runs."
        ),
        Some(AttemptOutcome::Broken { promise, runs, .. }) => trn!(
            seeds,
            "Not yet: “{promise}” is broken in {runs} of {seeds} runs.",
            "Not yet: “{promise}” is broken in {runs} of {seeds} runs.",
            promise = tr(promise.title())
        ),
        Some(AttemptOutcome::Untested(promise)) if !is_asked_for(attempt, promise) => {
            tr!("Not yet: no write or no read succeeded, so the runs show nothing.").to_owned()
        }
        // No reply to a client tests convergence. It stays untested if nothing makes the copies equal.
        Some(AttemptOutcome::Untested(Promise::Convergence)) => {
            tr!("Not yet: with these settings, nothing makes sure that all copies end with the same data.").to_owned()
        }
        Some(AttemptOutcome::Untested(promise)) => tr!(
            "Not yet: people got too few answers, so nothing shows that “{promise}” is kept.",
            promise = tr(promise.title())
        ),
        Some(AttemptOutcome::Stale { reads, .. }) => trn!(
            reads,
            "Not yet: in {seeds} runs, {some_reads} missed {a_done_write}.",
            "Not yet: in {seeds} runs, {some_reads} missed {a_done_write}.",
            some_reads = trn!(reads, "one read", "{reads} reads"),
            a_done_write = tr(A_DONE_WRITE)
        ),
        Some(AttemptOutcome::CouldBeLower(pointer)) => trn!(
            seeds,
            "It works in all {seeds} runs. But one setting is higher than it has to be: {setting}.",
            "It works in all {seeds} runs. But one setting is higher than it has to be: {setting}.",
            setting = setting_label(ctx, &pointer)
        ),
    }
}

/// What else there is to know about a solution. Empty unless the attempt has reached the goal.
pub fn remarks(attempt: &Attempt) -> String {
    if attempt.outcome() != Some(AttemptOutcome::Reached) {
        return String::new();
    }
    sentences(&[
        flaw_remark(attempt),
        model_limit_remark(attempt),
        other_violations_remark(attempt),
    ])
}

fn is_asked_for(attempt: &Attempt, promise: Promise) -> bool {
    let goal = attempt.scenario().goal.as_ref();
    goal.is_some_and(|goal| goal.keep.contains(&promise))
}

/// What is wrong with a solution, if the exercise allows no better one.
fn flaw_remark(attempt: &Attempt) -> String {
    attempt.flaw().map_or_else(String::new, |why| {
        tr!("This exercise allows nothing better, but {why}.")
    })
}

/// Names the promises of the goal that only the model keeps. The exercise is about the model, so it is solved all the same.
fn model_limit_remark(attempt: &Attempt) -> String {
    let uncertain = beyond_the_model(attempt.scenario()).into_iter();
    let titles = Vec::from_iter(
        uncertain
            .filter(|promise| is_asked_for(attempt, *promise))
            .map(|promise| quoted(&promise)),
    );
    if titles.is_empty() {
        String::new()
    } else {
        tr!(
            "But the real system can still break {promises}.",
            promises = listed(&titles)
        )
    }
}

/// Names the promises that some runs break although the goal is reached. Without this sentence, their red marks would
/// be puzzling.
fn other_violations_remark(attempt: &Attempt) -> String {
    let sample = attempt.sample();
    let broken = Promise::STANDARD
        .iter()
        .filter(|promise| sample.broken(**promise) > 0);
    let titles: Vec<String> = broken.map(quoted).collect();
    if titles.is_empty() {
        String::new()
    } else {
        let promises = listed(&titles);
        tr!("Some runs still break {promises}, but this exercise does not ask for that.")
    }
}

/// The page's name for the setting at a JSON pointer; the pointer itself if there is no slider for it.
fn setting_label(ctx: &KnobContext, pointer: &str) -> String {
    let mut pending = knobs::all(ctx);
    while let Some(knob) = pending.pop() {
        match knob {
            Knob::Slider(slider) => {
                let change = slider.stops.first().map(|stop| &stop.change);
                if let Some(KnobChange::Set(values) | KnobChange::SetAndRestart(values)) = change
                    && values.iter().any(|(changed, _)| changed == pointer)
                {
                    return slider.name;
                }
            }
            Knob::Choice(choice) => pending.extend(choice.children),
            Knob::Group(_, knobs) => {
                pending.extend(knobs);
            }
            _ => {}
        }
    }
    pointer.to_owned()
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replication::fixes::solve;
    use replication::run;
    use serde_json::{Value as Json, json};
    use test_support::shipped;

    use super::*;

    /// The task on the page, and the result at the end.
    fn words(w: u32, goal: Json) -> (String, String) {
        let changes = [("/goal", goal), ("/protocol/w", json!(w))];
        let scenario = shipped::one("quorum-no-overlap").with_all(changes);
        let scenario: Arc<Scenario> = Arc::new(scenario.unwrap());
        let run = run::open(Arc::clone(&scenario), 0);
        let board = KnobContext::at_cursor(&scenario, run.as_ref());
        let mut attempt = Attempt::new(&scenario, None);
        while let Some(task) = attempt.next_task() {
            assert_eq!(result_text(&attempt, &board), "");
            attempt.add_result(task.run());
        }
        (
            task_text(scenario.goal.as_ref().unwrap(), &board),
            result_text(&attempt, &board),
        )
    }

    #[test]
    fn a_goal_that_only_the_model_keeps_says_so() {
        for (keys, is_unsure) in [(["x", "x"], false), (["x", "y"], true)] {
            let document = json!({ "version": 1, "title": "Two keys", "preset": "couchdb", "goal": { "keep": ["causal"], "seeds": 3 },
                "clients": [{ "name": "Ann", "does": keys.map(|key| json!({ "write": { key: 1 } })) }] });
            let scenario = Arc::new(Scenario::from_document(document).unwrap());
            let said = model_limit_remark(&Attempt::new(&scenario, None));
            assert_eq!(
                said.starts_with("But the real system can still break “Causal"),
                is_unsure,
                "{said}"
            );
        }
    }

    #[test]
    fn the_task_names_settings_as_the_page_does() {
        let goal = json!({ "keep": ["monotonic_reads"], "stale_reads": 0, "seeds": 3, "least": ["/protocol/w"], "answer": {} });
        let (task, said) = words(1, goal);
        assert_eq!(
            task,
            "Change the settings so that in 3 runs the promise “Monotonic reads” is kept and no read misses a write \
             that was already “done”. \
             The runs differ only by chance. Find the lowest values that work: Copies for a write (W)."
        );
        assert_eq!(said, "Not yet: “Monotonic reads” is broken in 3 of 3 runs.");
    }

    /// A solved exercise may still have red marks. They must not sound as if its goal were missed.
    #[test]
    #[ignore = "it solves every exercise"]
    fn weekly_no_headline_of_a_solved_exercise_contradicts_its_task() {
        let exercises = shipped::all().into_iter().filter_map(|(name, scenario)| {
            let goal = scenario.goal.clone()?;
            Some((name, scenario, goal))
        });
        let mut seen = 0;
        for (name, scenario, goal) in exercises {
            assert_eq!(goal.answer, [], "students could read the answer of {name}");
            let answer = solve(&scenario).unwrap();
            let solved: Arc<Scenario> = Arc::new(scenario.with_throughout(&answer).unwrap());
            for seed in 0..u64::from(goal.seeds) {
                let mut run = run::open(Arc::clone(&solved), seed);
                run.seek(solved.limits.time);
                let task = task_text(&goal, &KnobContext::at_cursor(&solved, run.as_ref()));
                for violation in run.violations() {
                    seen += 1;
                    assert!(
                        goal.keep.iter().all(|kept| violation.promise != *kept),
                        "{name}"
                    );
                    let is_old =
                        [" old value", " older value"].map(|old| violation.title.contains(old));
                    assert!(
                        !is_old.contains(&true) || !task.contains(" old"),
                        "{name}: {task} {}",
                        violation.title
                    );
                }
            }
        }
        assert!(seen > 0);
    }

    #[test]
    fn quorums_that_were_lucky_are_told_why_they_are_not_enough() {
        let text = include_bytes!("../../../replication/tests/exercises/lowest-r.json");
        let scenario = Scenario::from_bytes(text).unwrap();
        let scenario = Arc::new(scenario.with("/protocol/r", json!(3)).unwrap());
        let board = KnobContext::at_cursor(&scenario, run::open(Arc::clone(&scenario), 0).as_ref());
        let mut attempt = Attempt::new(&scenario, None);
        attempt.run_all();
        assert_eq!(
            result_text(&attempt, &board),
            "Not yet: 50 runs can go well by luck, but a write to 2 and a read from 3 of 5 copies can miss each other."
        );
    }

    #[test]
    fn copies_that_nothing_makes_equal_are_not_blamed_on_missing_answers() {
        let scenario = shipped::one("exercise-log");
        let board = KnobContext::at_cursor(&scenario, run::open(Arc::clone(&scenario), 0).as_ref());
        let mut attempt = Attempt::new(&scenario, None);
        attempt.run_all();
        assert!(result_text(&attempt, &board).ends_with("all copies end with the same data."));
    }

    #[test]
    #[ignore = "slow"]
    fn what_could_be_lower_is_named() {
        let goal =
            json!({ "stale_reads": 1000000, "seeds": 3, "least": ["/protocol/w"], "answer": {} });
        let (_, said) = words(2, goal);
        assert_eq!(
            said,
            "It works in all 3 runs. But one setting is higher than it has to be: Copies for a write (W)."
        );
    }
}
