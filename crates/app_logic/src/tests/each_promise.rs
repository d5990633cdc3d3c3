//! For each promise, a story that breaks it: what the page says, which change keeps the promise, and which does not.

use std::sync::Arc;

use playback::cached_run::CachedRun;
use playback::lamps::lamps;
use playback::violations::{current_violation, violation_time};
use replication::fixes::{Finding, FixSearch};
use replication::primitives::time::SimTime;
use replication::promise::{Promise, State};
use replication::run::{self, Run};
use replication::scenario::Scenario;
use run_index::{featured_promises, first_violation_index};
use serde_json::json;
use test_support::shipped;

use crate::edit::story;
use crate::store::PageState;

/// What happens in the story that a standard promise declares.
struct Case {
    promise: Promise,
    /// What the page says about the first violation in plain words. An ellipsis stands for any words.
    means: &'static str,
    /// What exactly happened.
    says: &'static str,
    /// A change that keeps the promise there.
    kept_by: &'static str,
    /// A change that does not keep it, if theory offers one there.
    not_by: Option<&'static str>,
}

const CASES: [Case; Promise::STANDARD.len()] = [
    Case {
        promise: Promise::ReadYourWrites,
        means: "Alice had changed “balance”, and had heard “done”. Then F2 answered with the old value: 100.…",
        says: "Alice wrote balance − 60 (#2) and heard “done” at … later F2 answered Alice’s read of balance with 100 (#1): #2 was on its way to F2, and would arrive …",
        kept_by: "Read from the leader",
        not_by: Some("Always read from the same copy"),
    },
    // The textbook's answer does not help here. Its time window only covers a client's own writes, and the comment is
    // from somebody else.
    Case {
        promise: Promise::MonotonicReads,
        means: "Alice had already seen “Great photo!” in “comment”. Then F2 answered with the old value: nothing.…",
        says: "Alice saw comment = “Great photo!” (#1), from L, at … later F2 answered Alice’s read of comment with nothing: …",
        kept_by: "Always read from the same copy",
        not_by: Some("Read from the leader for 6000 ms after a write"),
    },
    Case {
        promise: Promise::MonotonicWrites,
        means: "A copy has somebody’s later change, but not the earlier one.",
        says: "Alice wrote friends − the boss (#2), heard “done” at … F1 had #3 on its disk at …, without #2: …",
        kept_by: "Keep everything in one partition",
        not_by: None,
    },
    Case {
        promise: Promise::WritesFollowReads,
        means: "A copy has a change, but not what its writer had seen before.",
        says: "Lena read question = “Who takes Friday?” (#1) at … wrote answer = “I do.” (#2). Tokyo had #2 on its disk at …, without #1: …",
        kept_by: "Send each key’s writes to its home region",
        not_by: None,
    },
    Case {
        promise: Promise::ConsistentPrefix,
        means: "Carol sees something new, but not what came before it.…",
        says: "Carol’s view showed answer = “At five.” (#2), from L, but question = nothing, from F2. …",
        kept_by: "Keep everything in one partition",
        not_by: Some("Carry a session token"),
    },
    Case {
        promise: Promise::Causal,
        means: "Taro sees something new, but not what came before it.…",
        says: "Lena saw question = “Who takes Friday?” (#1), from London, and then wrote answer = “I do.” (#2); Taro saw #2 at … with nothing: #1 was on its way to Tokyo, …",
        kept_by: "Write and read each key in its home region",
        not_by: Some("Keep both values as siblings"),
    },
    // W + R > N holds already, and a larger W does not help. One read may find a write that is still in progress, and
    // the next read may miss it.
    Case {
        promise: Promise::Linearizable,
        means: "Bob sees 10. But there is a newer value, and this read should have found it.…",
        says: "Alice wrote price = 12 (#2) after #1 was done, and Bob saw it at … and saw price = 10 (#1), the newest that C and B had: …",
        kept_by: "Before a read answers, write its result to W copies",
        not_by: Some("Wait for 3 copies to have a write"),
    },
    Case {
        promise: Promise::BoundedStaleness,
        means: "F2 answered with the old value: 5. That is older than this read may be.…",
        says: "L said “done” to Shop’s stock = 4 (#2) at … though this kind of read (“stock”) may be at most 300 ms late: …",
        kept_by: "Read from the leader",
        not_by: Some("Carry a session token"),
    },
    Case {
        promise: Promise::NoAckedWriteLost,
        means: "Alice changed “order”, and heard “done”. But the change is lost, and nobody said so.",
        says: "Alice heard “done” for order = “paid” (#2) at … F2 became leader of epoch 2 at …, without #2: …",
        kept_by: "Wait for a majority",
        not_by: Some("Fence off the old leader"),
    },
    Case {
        promise: Promise::NoSilentOverwrite,
        means: "Two people changed the same thing. One change was dropped, and nobody was told.",
        says: "Nora wrote title = “Blue” (#1) and … Taro wrote title = “Red” (#2) and … neither had seen the other’s. …",
        kept_by: "Keep both values as siblings",
        not_by: Some("Let the value that was edited more often win"),
    },
    Case {
        promise: Promise::OneLeaderAtATime,
        means: "An old leader still said “done”, although a new one had taken its place.",
        says: "F2, leader of epoch 2 since …, said “done” for #2 at … later L, still leading epoch 1, said “done” for #3.",
        kept_by: "Fence off the old leader",
        not_by: None,
    },
    Case {
        promise: Promise::Convergence,
        means: "Nothing happens any more, but the copies are still different.",
        says: "By … A and B held address = “7 Oak Lane” (#2), C did not: #2 had arrived while C was down.",
        kept_by: "Let copies compare what they have, twice a second",
        not_by: Some("Before a read answers, write its result to W copies"),
    },
];

fn at_its_end(scenario: &Arc<Scenario>, seed: u64) -> CachedRun {
    let mut cached = CachedRun::new(run::open(scenario.clone(), seed));
    cached.seek(SimTime(u64::MAX));
    cached
}

/// The number of the first violation of a promise, among all violations of the run.
fn first_violation(run: &dyn Run, promise: Promise) -> usize {
    let mut violations = run.violations().iter();
    let first = violations.position(|violation| violation.promise == promise);
    first.unwrap_or_else(|| panic!("{} is not broken", promise.title()))
}

/// Whether a sentence begins with the first piece of the pattern and has the other pieces after it, in order.
fn is_like(sentence: &str, pattern: &str) -> bool {
    let mut pieces = pattern.split('…');
    let rest = sentence.strip_prefix(pieces.next().unwrap_or_default());
    let after =
        rest.and_then(|rest| pieces.try_fold(rest, |rest, piece| Some(rest.split_once(piece)?.1)));
    after.is_some()
}

/// Whether the search knows that this change keeps the promise under every seed.
fn holds(search: &FixSearch, name: &str) -> bool {
    let tried = search.tried();
    let mut same = tried.iter().filter(|tried| tried.fix.name == name);
    same.any(|tried| tried.finding <= Finding::HoldsBut)
}

#[test]
fn each_declared_promise_gets_its_lamp_its_row_and_its_words() {
    for promise in Promise::all() {
        let changes = [
            ("/watch", json!([promise])),
            ("/expect", json!({ "broken": [promise] })),
        ];
        let scenario = Arc::new(
            shipped::one(promise.story())
                .with_all(changes)
                .expect("valid"),
        );
        assert_eq!(featured_promises(&scenario).next(), Some(promise));
        let mut cached = at_its_end(&scenario, scenario.seed);
        let number = first_violation_index(cached.run.as_ref(), promise).expect("it is broken");
        cached.seek(violation_time(cached.run.as_ref(), number));
        let (run, index) = (cached.run.as_ref(), &cached.index);
        assert!(run_index::is_relevant(run, promise), "{promise:?}");

        let lamps = lamps(run, &scenario);
        assert!(
            lamps
                .iter()
                .any(|lamp| lamp.promise == promise && lamp.violation_count > 0),
            "{promise:?}"
        );
        let rows = narration::promise_rows(run, index);
        let row = rows
            .iter()
            .find(|row| row.promise == promise)
            .expect("a row");
        assert_eq!(row.state, State::Broken);
        let violation = &run.violations()[number];
        for words in [
            &row.note,
            &narration::explain_violation(run, index, violation),
        ] {
            assert!(!words.contains('{'), "{promise:?} has a gap: {words}");
        }
        let stage = scene::stage(run, index, 820.0, 500.0, Some(violation));
        assert!(
            stage.actors().any(|actor| actor.class.contains(" bad")),
            "{promise:?}"
        );
    }
}

#[test]
fn every_standard_promise_has_a_case() {
    assert_eq!(CASES.map(|case| case.promise), Promise::STANDARD);
}

#[test]
fn the_page_says_what_happened_and_shows_whom_it_is_about() {
    for case in CASES {
        let scenario = shipped::one(case.promise.story());
        let mut cached = at_its_end(&scenario, scenario.seed);
        let number = first_violation(cached.run.as_ref(), case.promise);
        cached.seek(violation_time(cached.run.as_ref(), number));
        let run = cached.run.as_ref();
        assert_eq!(current_violation(run, Some(number)), Some(number));
        let violation = &run.violations()[number];
        let sentence = &violation.sentence;
        assert!(
            is_like(sentence, case.says),
            "{:?}: {sentence}",
            case.promise
        );
        let means = narration::explain_violation(run, &cached.index, violation);
        assert!(is_like(&means, case.means), "{:?}: {means}", case.promise);
        let stage = scene::stage(run, &cached.index, 820.0, 500.0, Some(violation));
        let is_shown = stage.actors().any(|actor| actor.class.contains(" bad"));
        assert!(is_shown, "{:?}", case.promise);
    }
}

#[test]
fn one_change_keeps_the_promise_and_another_does_not() {
    for case in test_support::sweep(CASES) {
        let (promise, scenario) = (case.promise, shipped::one(case.promise.story()));
        let mut search = FixSearch::new(&scenario, scenario.seed, promise);
        // The search tries every change in this run before it tries any under other seeds.
        while !holds(&search, case.kept_by) {
            let task = search.next_task();
            let task = task.unwrap_or_else(|| panic!("{:?}: {}", case.promise, case.kept_by));
            search.add_result(task.run());
        }
        let rows = narration::fix_rows(&search);
        let row = |name: &str| {
            let row = rows.iter().find(|row| row.name == name);
            row.unwrap_or_else(|| panic!("{:?}: {name} is not offered", case.promise))
        };
        let kept = row(case.kept_by);
        let is_kept =
            kept.verdict.starts_with("The promise is kept in ") && kept.verdict.contains(" of ");
        assert!(is_kept, "{:?}: {}", case.promise, kept.verdict);
        if let Some(name) = case.not_by {
            let verdict = &row(name).verdict;
            let is_broken = verdict.starts_with("Still broken in this run");
            assert!(is_broken, "{:?}: {verdict}", case.promise);
        }

        // With the change, the run keeps the promise, as the page claims.
        let store = PageState::open(scenario.clone(), scenario.seed, "".into());
        let edit = story::apply_fix(&store.scenario, store.seed, search.fix(kept.number));
        let store = edit.unwrap().apply(&store).state;
        let cached = at_its_end(&store.scenario, store.seed);
        let state = cached.run.verdict(promise).state;
        assert_eq!(state, State::Kept, "{:?}", case.promise);
    }
}
