//! Which of the offered settings solve each exercise. The lessons' challenges are these exercises.
//!
//! A solution keeps the promise in general, under the exercise's kind of fault, and still serves its clients.

use std::sync::Arc;

use replication::fixes::{Attempt, AttemptOutcome};
use replication::measure::measure_run;
use replication::primitives::time::SimTime;
use replication::scenario::Scenario;

use super::lessons::{Figure, Reader, changed, figures, turns};
use super::visitor::play_transition;
use crate::edit::story::{rewrite, without_narration};

/// The title of each challenge, and its solutions. Each has the places of the knobs, in the order of the page.
#[rustfmt::skip]
const SOLUTIONS: &[(&str, &[&str])] = &[
    // One copy is lost. "Done" waits for most copies, so two are enough.
    ("keep the photo", &["2", "3", "4", "5", "6", "7", "8", "9", "10", "11", "12"]),
    // One machine breaks, and nothing is cut. So each rule that waits for a second one will do.
    ("no payment gets lost", &["Semi-sync", "Sync", "Majority", "Standbys", "In-sync set"]),
    // "Own write" fails once the lag is longer than its time limit.
    ("her own payment", &["Leader", "Token"]),
    // She can't reach the leader, so "Leader" answers nothing.
    ("the comment must stay", &["Sticky", "Token"]),
    // Without fencing, semi-sync says "done" alone after its timeout. With sync, nobody can book.
    ("one room, one guest", &[
        "Async, on", "Semi-sync, on", "Majority, off", "Majority, on", "Standbys, off", "Standbys, on",
        "In-sync set, off", "In-sync set, on",
    ]),
    // Statements give each copy its own number, and the newer version can't use the bytes.
    ("one ticket, three copies", &["Rows"]),
    // A write that is refused is not lost in silence.
    ("one cart, two shoppers", &["Merge", "Keep both", "Refuse one"]),
    ("choose W and R", &["1, 3", "2, 2", "3, 1"]),
    // Nobody reads, so it does not matter what a read repairs.
    ("the address that nobody reads", &[
        "Never, 100 ms", "Never, 200 ms", "Never, 500 ms", "Never, 1 s",
        "Never, 2 s", "Never, 5 s", "Never, 10 s",
        "Later, 100 ms", "Later, 200 ms", "Later, 500 ms", "Later, 1 s",
        "Later, 2 s", "Later, 5 s", "Later, 10 s",
        "Those asked, 100 ms", "Those asked, 200 ms", "Those asked, 500 ms", "Those asked, 1 s",
        "Those asked, 2 s", "Those asked, 5 s", "Those asked, 10 s",
        "W copies first, 100 ms", "W copies first, 200 ms", "W copies first, 500 ms", "W copies first, 1 s",
        "W copies first, 2 s", "W copies first, 5 s", "W copies first, 10 s",
    ]),
    // Bob has written and seen nothing, so no promise to one person helps him.
    ("like one copy", &["Leader"]),
    // Sync and the in-sync set wait for Sydney, and Alice gives up first.
    ("safe, and still fast", &["Semi-sync", "Majority", "Standbys"]),
    // Both problems at once. With sync, the shop takes no payment after the crash.
    ("a shop that keeps its promises", &[
        "Semi-sync, Leader", "Semi-sync, Token", "Majority, Leader", "Majority, Token", "Standbys, Leader", "Standbys, Token",
        "In-sync set, Leader", "In-sync set, Token",
    ]),
];

/// Each way to set the knobs, with the words of their places.
fn settings(exercise: &Arc<Scenario>) -> Vec<(String, Arc<Scenario>)> {
    let mut knobs = Vec::from_iter(turns(exercise).into_iter().map(|(knob, ..)| knob));
    knobs.dedup();
    let mut all = vec![(String::new(), Arc::clone(exercise))];
    for knob in knobs {
        let mut turned = Vec::new();
        for (words, scenario) in all {
            let mut places = turns(&scenario);
            places.retain(|(name, ..)| *name == knob);
            let with = |place: &str| format!("{words}, {place}");
            // A switch offers only its other place, and each one is off at first.
            turned.extend((places.len() == 1).then(|| (with("off"), Arc::clone(&scenario))));
            turned.extend(
                places
                    .iter()
                    .map(|(_, place, change)| (with(place), changed(&scenario, change))),
            );
        }
        all = turned;
    }
    all
}

/// Checks that the page calls these settings of a challenge a solution if they are on its list, and only then.
fn judge(challenge: &Figure, words: &str, tried: &Arc<Scenario>) {
    let (title, words) = (&challenge.title, words.trim_start_matches(", "));
    let listed = SOLUTIONS.iter().find(|(of, _)| title.ends_with(of));
    let mut attempt = Attempt::for_exercise(&challenge.scenario, tried, None);
    attempt.run_all();
    let (outcome, why) = (attempt.outcome(), attempt.refutation());
    assert_eq!(
        outcome == Some(AttemptOutcome::Reached),
        listed.expect(title).1.contains(&words),
        "{title}, {words}: {outcome:?}, {why:?}"
    );
}

fn challenges() -> Vec<Figure> {
    let mut challenges = figures();
    challenges.retain(|figure| figure.scenario.goal.is_some());
    challenges.sort_by(|one, other| one.title.cmp(&other.title));
    challenges
}

#[test]
#[ignore = "slow"]
fn only_the_listed_settings_solve_a_challenge() {
    let (challenges, mut cases) = (challenges(), Vec::new());
    for challenge in &challenges {
        let settings = settings(&challenge.scenario).into_iter();
        cases.extend(settings.map(|(words, tried)| (challenge, words, tried)));
    }
    for (title, solutions) in SOLUTIONS {
        let is_offered = |solution: &&str| {
            let mut cases = cases.iter();
            cases.any(|(of, words, _)| {
                of.title.ends_with(title) && *words == format!(", {solution}")
            })
        };
        assert!(solutions.iter().all(is_offered), "{title}");
    }
    for (challenge, words, tried) in test_support::sweep(cases) {
        judge(challenge, &words, &tried);
    }
}

#[test]
#[ignore = "slow"]
fn a_time_limit_that_happens_to_suffice_and_a_system_that_answers_nobody_solve_nothing() {
    let mut judged = 0;
    for challenge in challenges() {
        for (words, tried) in settings(&challenge.scenario) {
            if [", Own write", ", Semi-sync, off", ", Sync, off"].contains(&words.as_str()) {
                judge(&challenge, &words, &tried);
                judged += 1;
            }
        }
    }
    assert_eq!(judged, 5);
}

#[test]
fn each_exercise_is_a_challenge() {
    let files = test_support::files(concat!(env!("CARGO_MANIFEST_DIR"), "/../../scenarios"));
    let names = files.iter().filter_map(|path| path.file_name());
    let exercises = names.filter(|name| name.to_string_lossy().starts_with("exercise-"));
    assert_eq!(challenges().len(), exercises.count());
}

#[test]
fn the_menus_of_each_challenge_offer_a_solution() {
    for challenge in challenges() {
        let offers = challenge.offers(&challenge.scenario);
        let is_offered =
            |place: &str| place == "off" || offers.iter().any(|(_, offered, _)| offered == place);
        let (title, solutions) = SOLUTIONS
            .iter()
            .find(|(title, _)| challenge.title.ends_with(title))
            .unwrap();
        assert!(
            solutions
                .iter()
                .any(|solution| solution.split(", ").all(is_offered)),
            "{title}"
        );
    }
}

/// After "Solved", the page plays the run of the challenge's own seed.
#[test]
fn the_run_after_a_solution_shows_what_it_has_achieved() {
    let mut endings = String::new();
    for challenge in challenges() {
        let listed = SOLUTIONS
            .iter()
            .find(|(title, _)| challenge.title.ends_with(title));
        let mut said = Vec::new();
        for (words, tried) in settings(&challenge.scenario) {
            let words = words.trim_start_matches(", ");
            if !listed.unwrap().1.contains(&words) {
                continue;
            }
            let mut reader = Reader::opens(&challenge);
            let solved = without_narration(&tried).unwrap();
            reader.store = play_transition(rewrite(&reader.store, solved).apply(&reader.store));
            reader.seeks(SimTime(u64::MAX));
            let caption = reader.caption();
            assert!(
                caption.starts_with("This run keeps") || caption.starts_with("In this run"),
                "{words}: {caption}"
            );
            let mut facts = reader.facts();
            facts.retain(|fact| !fact.contains(" waited "));
            let failed = reader.store.run.with_run(|run, _| {
                let operations = measure_run(run).operations;
                operations.refused + operations.unknown
            });
            let ending = format!(
                "{caption}\n    {}; {failed} requests fail",
                facts.join("; ")
            );
            if !said.contains(&ending) {
                endings += &format!("{}: {words}\n    {ending}\n", challenge.title);
                said.push(ending);
            }
        }
    }
    expect_test::expect_file!["challenge-endings.txt"].assert_eq(&endings);
}
