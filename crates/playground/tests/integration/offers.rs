//! Tests the offer behind **Try**, and compares it with the whole search for fixes.

use replication::fixes::{Finding, Fix, FixSearch};
use replication::promise::Promise;
use scene::SceneIndex;
use test_support::shipped;

use super::*;

pub fn remedy(playground: Option<&Playground>, run: &dyn Run, harm: Harm) -> Option<Remedy> {
    let mut index = SceneIndex::new();
    index.update(run);
    choose_remedy(playground, run, &index, harm)
}

fn fix_for(playground: Option<&Playground>, run: &dyn Run, promise: Promise) -> Option<Fix> {
    match remedy(playground, run, Harm::Violation(promise))? {
        Remedy::Fix(fix) => Some(fix),
        Remedy::Mode(mode) => panic!("{mode:?} is offered for a violation"),
    }
}

/// Runs a search until it has decided on a fix. `None` if it never tries that one.
fn settled_finding(search: &mut FixSearch, is_wanted: impl Fn(&Fix) -> bool) -> Option<Finding> {
    loop {
        let wanted = search
            .tried()
            .into_iter()
            .find(|tried| is_wanted(tried.fix));
        let finding = wanted.map(|tried| tried.finding);
        // These two can change as more runs come in.
        let is_open = |finding| matches!(finding, Finding::Unproven | Finding::Untested);
        match search.next_task() {
            Some(task) if finding.is_none_or(is_open) => search.add_result(task.run()),
            _ => return finding,
        }
    }
}

fn offered(story: &str, promise: Promise) -> Option<Fix> {
    let scenario = shipped::one(story);
    let mut run = run::open(Arc::clone(&scenario), scenario.seed);
    run.seek(SimTime(u64::MAX));
    fix_for(None, run.as_ref(), promise)
}

#[test]
fn a_promise_that_only_some_stories_watch_has_an_offer_too() {
    let offers = [
        (Promise::AtMostOnce, "idempotency_key"),
        (Promise::NoStaleRefill, "refill_from_leader"),
        (Promise::WritesResume, "reconnect"),
    ];
    for (promise, id) in offers {
        let watched = shipped::one(promise.story()).with("/watch", serde_json::json!([promise]));
        let scenario = Arc::new(watched.unwrap());
        let mut run = run::open(scenario.clone(), scenario.seed);
        run.seek(SimTime(u64::MAX));
        let fix = fix_for(None, run.as_ref(), promise);
        assert_eq!(fix.map(|fix| fix.id).as_deref(), Some(id));
    }
}

#[test]
fn large_runs_have_an_offer_and_a_rare_race_with_a_fault_is_none() {
    let id = |story| offered(story, Promise::ReadYourWrites).map(|fix| fix.id);
    assert!(id("quorum-no-overlap").is_some());
    assert_ne!(id("exercise-shop").as_deref(), Some("session_token"));
}

#[test]
#[ignore = "slow"]
fn the_whole_search_finds_nothing_better_than_the_offered_fix() {
    let stories = [
        ("double-transfer", Promise::ReadYourWrites),
        ("vanishing-comment", Promise::MonotonicReads),
        ("answer-before-question", Promise::ConsistentPrefix),
        ("leader-crash-async", Promise::NoAckedWriteLost),
        ("quorum-no-overlap", Promise::ReadYourWrites),
    ];
    for (story, promise) in test_support::sweep(stories) {
        let fix = offered(story, promise).expect(story);
        let scenario = shipped::one(story);
        let mut search = FixSearch::new(&scenario, scenario.seed, promise);
        while let Some(task) = search.next_task() {
            search.add_result(task.run());
        }
        let tried = search.tried();
        let same = tried.iter().find(|tried| tried.fix.id == fix.id);
        let finding = same.map(|tried| tried.finding);
        let best = tried.iter().map(|tried| tried.finding).min();
        assert_eq!(finding, best, "{story}: {}", fix.name);
        assert!(best <= Some(Finding::Unproven));
    }
}

#[test]
#[ignore = "it takes minutes"]
fn weekly_no_story_offers_a_fix_that_the_whole_search_calls_luck() {
    let mut lucky = Vec::new();
    for (story, scenario) in shipped::all() {
        let mut search = FixSearch::new(&scenario, scenario.seed, Promise::ReadYourWrites);
        for promise in scenario.expect.broken.iter().copied() {
            let Some(fix) = offered(&story, promise) else {
                println!("{story}, {}: no offer", promise.name());
                continue;
            };
            search.turn_to(promise);
            let finding = settled_finding(&mut search, |other| other.id == fix.id);
            if finding.is_none_or(|finding| finding > Finding::Unproven) {
                lucky.push(format!("{story}, {}: {}", promise.name(), fix.name));
            }
        }
    }
    assert_eq!(lucky, [""; 0]);
}

#[test]
fn a_run_that_is_not_known_to_its_end_gets_no_offer() {
    let scenario = shipped::one("double-transfer");
    let run = run::open(Arc::clone(&scenario), scenario.seed);
    let fix = fix_for(None, run.as_ref(), Promise::ReadYourWrites);
    assert_eq!(fix, None);
}

/// Every way to an offer has a case: a guarantee for a film, one for traffic, the small search after a fault, and another mode.
#[test]
#[ignore = "slow"]
fn the_whole_search_confirms_each_kind_of_offer_in_the_playground() {
    use Promise::{ConsistentPrefix, MonotonicReads, NoAckedWriteLost, ReadYourWrites};
    let mut cases = vec![
        ("mode=async", ReadYourWrites),
        ("mode=majority", ReadYourWrites),
        ("mode=leaderless&w=1&r=1", ReadYourWrites),
        ("whatif=two-reads", MonotonicReads),
        ("whatif=chat", ConsistentPrefix),
        ("do=(slow:L,by_ms:100)", ReadYourWrites),
        ("whatif=leader-crashes", NoAckedWriteLost),
    ];
    // A search in traffic takes long.
    let lanes = test_support::sweep([ReadYourWrites, MonotonicReads, ConsistentPrefix]);
    cases.extend(lanes.map(|promise| ("whatif=live", promise)));
    let mut compared = 0;
    for &(link, promise) in &cases {
        let playground = linked(link).unwrap().with_worst_seed(&RateCache::default());
        let run = playground.run();
        let harm = match promise {
            NoAckedWriteLost => Harm::LostWrite,
            _ => Harm::Violation(promise),
        };
        let remedy = remedy(Some(&playground), run.as_ref(), harm).expect(link);
        let mut search = FixSearch::new(run.scenario(), run.seed(), promise);
        let is_offered = |fix: &Fix| match &remedy {
            Remedy::Fix(offered) => fix.id == offered.id,
            Remedy::Mode(mode) => playground.with_fix(fix) == Ok(playground.in_mode(*mode)),
        };
        if let Some(finding) = settled_finding(&mut search, is_offered) {
            assert_eq!(finding, Finding::Holds, "{link}: {remedy:?}");
            compared += 1;
        }
    }
    assert_eq!(compared, cases.len());
}

#[test]
fn live_traffic_offers_the_textbook_fix_with_its_price() {
    let mut offers = String::new();
    for link in [
        "mode=async",
        "mode=sync&fault=follower-down",
        "mode=leaderless&w=1&r=1",
        "mode=multi-leader",
    ] {
        let playground = super::live::live(link);
        let run = run::open(Arc::new(playground.scenario()), playground.seed);
        for promise in run_index::READ_PROMISES {
            let fix = fix_for(Some(&playground), run.as_ref(), promise);
            let fixed = fix.as_ref().map(|fix| playground.with_fix(fix).unwrap());
            let labels = fixed.map(|fixed| fixed.labels(|_, _| String::new()));
            let price = labels.and_then(|mut labels| Some(labels.pop()?.remark));
            let id = fix.map(|fix| fix.id);
            offers += &format!("{link}, {}: {id:?}, {price:?}\n", promise.name());
        }
    }
    expect_test::expect![[r#"
        mode=async, read_your_writes: Some("leader_reads"), Some("price: one copy answers all reads")
        mode=async, monotonic_reads: Some("sticky"), Some("price: if that copy is slow, its reader stays behind")
        mode=async, consistent_prefix: Some("one_partition"), Some("price: the data can’t be spread over machines")
        mode=sync&fault=follower-down, read_your_writes: Some("leader_reads"), Some("price: one copy answers all reads")
        mode=sync&fault=follower-down, monotonic_reads: Some("sticky"), Some("price: if that copy is slow, its reader stays behind")
        mode=sync&fault=follower-down, consistent_prefix: Some("one_partition"), Some("price: the data can’t be spread over machines")
        mode=leaderless&w=1&r=1, read_your_writes: Some("majorities"), None
        mode=leaderless&w=1&r=1, monotonic_reads: Some("higher_r"), None
        mode=leaderless&w=1&r=1, consistent_prefix: None, None
        mode=multi-leader, read_your_writes: Some("leader_reads"), Some("price: fewer copies answer all reads")
        mode=multi-leader, monotonic_reads: Some("sticky"), Some("price: if that copy is slow, its reader stays behind")
        mode=multi-leader, consistent_prefix: None, None
    "#]].assert_eq(&offers);
}
