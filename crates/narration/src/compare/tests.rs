use std::sync::Arc;

use replication::fixes::variants;
use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::scenario::Scenario;
use replication::trace::Kind;

use super::divergence::to_clause;
use super::*;
use crate::NarrationIndex;

struct Known {
    run: Box<dyn Run>,
    index: NarrationIndex,
}

fn to_its_end(scenario: &Scenario, seed: u64) -> Known {
    let mut run = run::open(Arc::new(scenario.clone()), seed);
    run.seek(SimTime(u64::MAX));
    let mut index = NarrationIndex::default();
    index.update(run.as_ref());
    Known { run, index }
}

fn course_of(one: &Known, other: &Known) -> Divergence {
    find_divergence(
        (one.run.as_ref(), &one.index),
        (other.run.as_ref(), &other.index),
    )
}

fn crash() -> Scenario {
    Scenario::from_bytes(include_bytes!(
        "../../../../scenarios/leader-crash-async.json"
    ))
    .unwrap()
}

fn with(scenario: &Scenario, name: &str) -> Scenario {
    let groups = variants(scenario);
    let mut all = groups.iter().flat_map(|group| &group.fixes);
    let fix = all.find(|fix| fix.name.starts_with(name)).expect(name);
    fix.applied_to(scenario).unwrap()
}

#[test]
fn a_run_is_the_same_as_itself_to_the_end() {
    let scenario = crash();
    let (one, other) = (to_its_end(&scenario, 1), to_its_end(&scenario, 1));
    assert_eq!(
        course_of(&one, &other),
        Divergence::Same { to_the_end: true }
    );
    let mut short = to_its_end(&scenario, 1);
    short.run = run::open(Arc::new(scenario), 1);
    short.run.seek(SimTime(300_000));
    short.index = NarrationIndex::default();
    short.index.update(short.run.as_ref());
    assert_eq!(
        course_of(&one, &short),
        Divergence::Same { to_the_end: false }
    );
}

#[test]
fn async_and_semi_sync_part_where_one_says_done() {
    let scenario = crash();
    let seed = scenario.seed;
    let (left, right) = (
        to_its_end(&scenario, seed),
        to_its_end(&with(&scenario, "Semi-sync"), seed),
    );
    let Divergence::Diverged {
        at_us,
        description: words,
    } = course_of(&left, &right)
    else {
        panic!("they part");
    };
    let done = left.run.records().iter();
    let mut done = done.filter(|record| matches!(record.kind, Kind::Acknowledged { .. }));
    assert_eq!(done.next().unwrap().at.0, at_us);
    assert!(
        words
            .starts_with("In the first run, L says “done” for #1; in the second, this happens at "),
        "{words}"
    );
    // If the runs are exchanged, the sentence exchanges them, too.
    let Divergence::Diverged {
        at_us: same_us,
        description: words,
    } = course_of(&right, &left)
    else {
        panic!("they part");
    };
    assert_eq!(same_us, at_us);
    assert!(
        words.starts_with("In the second run, L says “done” for #1; in the first"),
        "{words}"
    );
}

#[test]
fn what_nobody_could_see_is_no_difference() {
    // With fencing, records differ earlier than anything that can be seen.
    let scenario = crash();
    let fenced = scenario.with_throughout(&[]).unwrap();
    let one = to_its_end(&scenario, 1);
    assert_eq!(
        course_of(&one, &to_its_end(&fenced, 1)),
        Divergence::Same { to_the_end: true }
    );
    let leased = with(&scenario, "Fencing");
    let leased = to_its_end(&leased, scenario.seed);
    let plain = to_its_end(&scenario, scenario.seed);
    let first = replication::trace::first_divergence(plain.run.records(), leased.run.records());
    let first_us = plain.run.records()[first.unwrap().index()].at.0;
    match course_of(&plain, &leased) {
        Divergence::Diverged { at_us, .. } => assert!(at_us > first_us),
        course => assert_eq!(course, Divergence::Same { to_the_end: true }),
    }
}

#[test]
fn a_version_that_is_told_apart_otherwise_is_no_difference() {
    let text = include_bytes!("../../../../scenarios/two-titles.json");
    let scenario = Scenario::from_bytes(text).unwrap();
    let siblings = with(&scenario, "Keep siblings");
    let seed = scenario.seed;
    let (left, right) = (to_its_end(&scenario, seed), to_its_end(&siblings, seed));
    let Divergence::Diverged { description, .. } = course_of(&left, &right) else {
        panic!("one keeps both titles");
    };
    let (here, there) = description
        .split_once(" In the second: ")
        .expect("both tell of it");
    assert_ne!(here.strip_prefix("In the first run: "), Some(there));
}

#[test]
fn another_set_up_is_not_lined_up() {
    let scenario = crash();
    let other = Scenario::from_bytes(include_bytes!("../../../../scenarios/quorum-overlap.json"));
    let (one, other) = (to_its_end(&scenario, 1), to_its_end(&other.unwrap(), 1));
    assert_eq!(course_of(&one, &other), Divergence::Incomparable);
}

#[test]
fn what_came_of_two_runs_is_what_each_of_them_gave() {
    let scenario = crash();
    let quorum = with(&scenario, "Majority");
    let outcome = |scenario: &Scenario| RunSummary::from_run(to_its_end(scenario, 1).run.as_ref());
    let (left, right) = (outcome(&scenario), outcome(&quorum));
    let rows = outcome_rows(&left, &right);
    let row = |name: &str| rows.iter().find(|row| row.name == name).expect(name);
    let lost = row("acknowledged writes lost");
    assert_eq!(lost.left, left.metrics.acked_writes_lost.to_string());
    assert_eq!(lost.right, "0");
    assert_eq!(lost.is_bad, (left.metrics.acked_writes_lost > 0, false));
    assert!(lost.differs(), "the story loses a write");
    assert!(row("Acknowledged writes survive").left.starts_with('✗'));
    assert!(row("a usual write").differs());
    assert!(rows.iter().any(|row| row.name.ends_with("in the end")));
    assert_ne!(left.fingerprint, right.fingerprint);
    let same = outcome_rows(&left, &left);
    assert!(same.iter().all(|row| !row.differs()));
}

#[test]
fn within_a_sentence_names_keep_their_capitals() {
    assert_eq!(to_clause("The message was lost."), "the message was lost");
    assert_eq!(to_clause("Nobody leads any more."), "nobody leads any more");
    assert_eq!(to_clause("L says “done” for #1."), "L says “done” for #1");
    assert_eq!(to_clause("Alice reads."), "Alice reads");
}

#[test]
fn runs_of_unequal_length_are_said_to_be_that() {
    let whole = crash();
    let outcome = |scenario: &Scenario| RunSummary::from_run(to_its_end(scenario, 1).run.as_ref());
    let row = |left: &RunSummary, right: &RunSummary| {
        let mut rows = outcome_rows(left, right).into_iter();
        rows.find(|row| row.name == "simulated time")
            .expect("a row")
    };
    let one = outcome(&whole);
    assert_eq!(length_warning(&one, &one), None);
    assert!(!row(&one, &one).differs());

    let shorter = outcome(&whole.with("/limits/time_ms", 4000.into()).unwrap());
    assert_eq!(
        length_warning(&one, &shorter).as_deref(),
        Some(
            "The first run lasts 10 s. The second run lasts 4 s. So their numbers cover different lengths of time."
        )
    );

    let stopped = outcome(&whole.with("/limits/records", 300.into()).unwrap());
    let words = length_warning(&stopped, &one).expect("it stopped");
    assert!(
        words.starts_with("The first run stopped early, at "),
        "{words}"
    );
    assert!(
        words.contains(" of 10 s: it reached its limit of events."),
        "{words}"
    );
    let row = row(&stopped, &one);
    assert_eq!(row.is_bad, (true, false));
    assert!(row.left.ends_with("stopped early") && row.right == "10 s");
}

#[test]
fn how_long_nobody_could_write_is_compared() {
    let scenario = crash();
    let outcome = |scenario: &Scenario| RunSummary::from_run(to_its_end(scenario, 1).run.as_ref());
    let (left, right) = (outcome(&scenario), outcome(&with(&scenario, "Sync")));
    let rows = outcome_rows(&left, &right);
    let of = |name: &str| rows.iter().find(|row| row.name == name).expect("a row");
    let service = of("longest time without service");
    // With synchronous replication, writes wait until the old leader is back.
    assert!(service.left.ends_with(" ms"), "{service:?}");
    assert!(service.right.ends_with(" s"), "{service:?}");
    assert_eq!(of("time span of lost writes").right, "none");
}
