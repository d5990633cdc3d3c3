//! If a change holds, it also keeps its promise under seeds that the search has not tried, and with other timings.

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::thread;

use replication::fixes::{Finding, FixSearch, SEEDS, Tried, price_changes, sample, trial};
use replication::promise::{Promise, State};
use replication::scenario::Scenario;
use serde_json::{Value as Json, json};

/// These are far from the seeds that a search tries.
const OTHER_SEEDS: u64 = 1_000_000;

fn to_its_end(search: &mut FixSearch) {
    while let Some(task) = search.next_task() {
        search.add_result(task.run());
    }
}

fn holds(tried: &Tried) -> bool {
    matches!(tried.finding, Finding::Holds | Finding::HoldsBut)
}

/// Searches for changes for each promise that a run breaks, and tries each change that holds under this many
/// other seeds, and with other timings under some of them. Returns how many changes held, and which of
/// them failed here.
fn hold_to_it(name: &str, scenario: &Arc<Scenario>, seeds: u64) -> (usize, Vec<String>) {
    let before = trial(scenario, scenario.seed);
    let is_broken = |promise: &Promise| before.of(*promise).state == State::Broken;
    let mut search = FixSearch::new(scenario, scenario.seed, Promise::ReadYourWrites);
    let (mut held, mut failures) = (0, Vec::new());
    let mut retold: Vec<(Vec<(String, Json)>, Vec<_>)> = Vec::new();
    for promise in Promise::STANDARD.into_iter().filter(is_broken) {
        search.turn_to(promise);
        to_its_end(&mut search);
        for tried in search.tried().iter().filter(|tried| holds(tried)) {
            let changed = Arc::new(tried.fix.applied_to(scenario).expect("it fits"));
            let others = sample(&changed, OTHER_SEEDS..OTHER_SEEDS + seeds);
            let place = format!("{name}, {}: {}", promise.name(), tried.fix.name);
            if others.broken(promise) > 0 {
                failures.push(format!("{place}: broken under another seed"));
            }
            if !retold.iter().any(|(fix, _)| *fix == tried.fix.changes) {
                let runs = |(how, document): (String, Json)| {
                    let told = Arc::new(Scenario::from_document(document).expect("valid"));
                    let seeds = if how.contains("patient") {
                        seeds / 20
                    } else {
                        seeds / 2
                    };
                    (how, sample(&told, OTHER_SEEDS..OTHER_SEEDS + seeds))
                };
                let all = other_timings(&changed.document).into_iter().map(runs);
                retold.push((tried.fix.changes.clone(), all.collect()));
            }
            let (_, all) = retold
                .iter()
                .find(|(fix, _)| *fix == tried.fix.changes)
                .expect("made");
            for (how, runs) in all.iter().filter(|(_, runs)| runs.broken(promise) > 0) {
                let (broken, of) = (runs.broken(promise), runs.len());
                failures.push(format!("{place}: broken in {broken} of {of} with {how}"));
            }
            held += 1;
        }
    }
    (held, failures)
}

/// A story with clients that are ten times as patient, with its waits halved and doubled, and with both. The waits are
/// those of the clients alone, or also the times of the script. This edits the JSON, and shares no code with the search.
fn other_timings(document: &Json) -> Vec<(String, Json)> {
    fn scale(json: &mut Json, names: &[&str], by: f64) {
        match json {
            Json::Array(items) => items.iter_mut().for_each(|item| scale(item, names, by)),
            Json::Object(fields) => {
                for (name, value) in fields {
                    match value.as_f64() {
                        Some(time) if names.contains(&name.as_str()) => {
                            *value = json!((time * by).round())
                        }
                        _ => scale(value, names, by),
                    }
                }
            }
            _ => {}
        }
    }
    let number = |pointer, default| {
        document
            .pointer(pointer)
            .and_then(Json::as_u64)
            .unwrap_or(default)
    };
    let (timeout_ms, end_ms) = (
        number("/network/client_timeout_ms", 2_000),
        number("/limits/time_ms", 10_000),
    );
    let mut all = Vec::new();
    for (by, script_too) in [
        (1.0, false),
        (0.5, false),
        (2.0, false),
        (0.5, true),
        (2.0, true),
    ] {
        let mut told = document.clone();
        scale(&mut told["clients"], &["wait_ms"], by);
        match told.get_mut("script").filter(|_| script_too) {
            Some(script) => scale(script, &["at_ms", "at_us", "as_of_ms", "within_ms"], by),
            None if script_too => continue,
            None => {}
        }
        let end_ms = if by > 1.0 { 2 * end_ms } else { end_ms };
        told["limits"]["time_ms"] = json!(end_ms);
        let how = format!(
            "{} multiplied by {by}",
            if script_too { "all times" } else { "waits" }
        );
        if by != 1.0 && told["clients"] == document["clients"] && !script_too {
            continue;
        }
        if by != 1.0 {
            all.push((how.clone(), told.clone()));
        }
        told["network"]["client_timeout_ms"] = json!(10 * timeout_ms);
        told["limits"]["time_ms"] = json!(end_ms + 10 * timeout_ms);
        all.push((format!("{how} and patient clients"), told));
    }
    all
}

fn shipped(path: &PathBuf) -> Arc<Scenario> {
    let bytes = std::fs::read(path).expect("readable");
    Arc::new(Scenario::from_bytes(&bytes).expect("valid"))
}

fn folder() -> PathBuf {
    concat!(env!("CARGO_MANIFEST_DIR"), "/../../../scenarios").into()
}

#[test]
#[ignore = "it takes minutes"]
fn weekly_what_holds_in_a_shipped_story_holds_under_other_seeds_and_timings() {
    let paths = test_support::files(folder());
    let [next, held, wrong] = [0; 3].map(AtomicUsize::new);
    let work = || {
        while let Some(path) = paths.get(next.fetch_add(1, Relaxed)) {
            let name = path.file_stem().expect("a name").to_string_lossy();
            let (count, failed) = hold_to_it(&name, &shipped(path), 1_000);
            println!("{name}: {count} fixes hold; wrongly: {failed:#?}");
            held.fetch_add(count, Relaxed);
            wrong.fetch_add(failed.len(), Relaxed);
        }
    };
    let threads = thread::available_parallelism().map_or(1, usize::from);
    thread::scope(|scope| {
        for _ in 0..threads {
            scope.spawn(work);
        }
    });
    let held = held.into_inner();
    println!("{held} fixes held");
    assert_eq!(wrong.into_inner(), 0);
    assert!(held > 100, "{held}");
}

#[test]
#[ignore = "a whole search for fixes, with 1,000 runs of each"]
fn weekly_what_holds_in_a_small_story_holds_under_other_seeds_and_timings() {
    for name in test_support::sweep([
        "contacted-repair-is-not-enough",
        "highest-version",
        "exercise-one-room",
        "hint-expires",
    ]) {
        let path = folder().join(name).with_extension("json");
        let (held, failures) = hold_to_it(name, &shipped(&path), 300);
        assert!(held > 0, "{name}");
        assert_eq!(failures, [""; 0]);
    }
}

/// Sessions have a token, the leader acknowledges writes alone, and it crashes. The next leader may miss a
/// write for which a client heard “done”.
fn token_over_a_failover(script: &Json) -> Arc<Scenario> {
    let client = |name: &str, region: &str| {
        json!({ "name": name, "region": region,
            "random": { "keys": ["x"], "writes_per_s": 10, "reads_per_s": 20 } })
    };
    let document = json!({
        "version": 1, "title": "A token over a failover", "seed": 0,
        "regions": [{ "name": "us-east", "nodes": 2 }, { "name": "us-west" }],
        "protocol": { "kind": "single_leader", "ack": { "mode": "async" }, "promotion": "reachable",
            "heartbeat_ms": 100, "failure_timeout_ms": 300, "resend_ms": 200 },
        "network": { "replication_lag_ms": 40, "jitter": 20, "client_ms": 1, "client_timeout_ms": 200 },
        "reads": { "policy": "session_token", "wait_ms": 100 },
        "clients": [client("Ann", "us-east"), client("Ben", "us-west")],
        "script": script,
        "limits": { "time_ms": 2500 }
    });
    Arc::new(Scenario::from_document(document).expect("valid"))
}

/// The search for the first seed that breaks "read your writes".
fn search_from_the_first_broken(scenario: &Arc<Scenario>) -> FixSearch {
    let promise = Promise::ReadYourWrites;
    let is_broken = |seed: &u64| sample(scenario, *seed..seed + 1).broken(promise) > 0;
    let seed = (0..SEEDS as u64).find(is_broken);
    let mut search = FixSearch::new(scenario, seed.expect("some seed breaks it"), promise);
    to_its_end(&mut search);
    search
}

fn ids<'a>(all: &'a [Tried<'a>]) -> Vec<&'a str> {
    let holding = all.iter().filter(|tried| holds(tried));
    holding.map(|tried| tried.fix.id.as_str()).collect()
}

#[test]
#[ignore = "a whole search for fixes, with 1,000 runs of each"]
fn weekly_after_a_failover_reads_from_the_leader_help_by_luck_alone() {
    let scenario = token_over_a_failover(&json!([{ "at_ms": 500, "crash": "leader" }]));
    let search = search_from_the_first_broken(&scenario);
    let all = search.tried();
    let holding = ids(&all);
    assert!(holding.contains(&"quorum"), "{holding:?}");
    for id in ["leader_reads", "leader_after_write", "majority_promotion"] {
        assert!(!holding.contains(&id), "{holding:?}");
    }
    // Changes that hold come first, and lucky ones are called luck.
    let findings: Vec<Finding> = all.iter().map(|tried| tried.finding).collect();
    assert!(findings.is_sorted(), "{findings:?}");
    let is_luck = |tried: &&Tried| tried.finding == Finding::Luck;
    assert!(all.iter().any(|tried| is_luck(&tried)));
    for tried in all.iter().filter(is_luck) {
        let said = tried.verdict();
        let start = match search.other_timing(tried.number) {
            Some(_) => "luck: kept only with this story’s timing",
            None => "luck: kept in this run, broken in ",
        };
        assert!(said.starts_with(start), "{said}");
    }
}

/// Only one follower has a write that a majority acknowledged, and it can't be reached when the next
/// leader is chosen.
#[test]
#[ignore = "a whole search for fixes, with 1,000 runs of each"]
fn weekly_a_majority_that_acknowledges_needs_a_majority_that_elects() {
    let scenario = token_over_a_failover(&json!([
        { "at_ms": 300, "cut": "F2", "from": "L" },
        { "at_ms": 500, "crash": "leader" },
        { "at_ms": 500, "cut": "F1" },
        { "at_ms": 1100, "heal": "all" },
    ]));
    let search = search_from_the_first_broken(&scenario);
    let all = search.tried();
    let holding = ids(&all);
    for id in ["leader_reads", "quorum", "majority_promotion"] {
        assert!(!holding.contains(&id), "{holding:?}");
    }
    let mut pairs = all.iter().filter(|tried| holds(tried));
    let pair = pairs.find(|tried| tried.fix.id == "quorum+majority_promotion");
    let pair = pair.unwrap_or_else(|| panic!("no such pair among {holding:?}"));
    let name = "Wait for a majority, and let a majority choose the next leader";
    assert_eq!(pair.fix.name, name);
    let said = pair.verdict();
    let is_kept = said.starts_with("kept in ") && !said.contains("broken");
    assert!(is_kept, "{said}");
    let changed = Arc::new(pair.fix.applied_to(&scenario).expect("it fits"));
    let others = sample(&changed, OTHER_SEEDS..OTHER_SEEDS + 1_000);
    assert_eq!(others.broken(Promise::ReadYourWrites), 0);
}

/// A change that can't be tried under enough seeds does not count as holding.
#[test]
#[ignore = "slow"]
fn a_large_run_is_tried_on_few_seeds_and_gets_no_tick() {
    let scenario = token_over_a_failover(&json!([]));
    let changes = [
        ("/limits/time_ms", json!(30_000)),
        ("/reads/policy", json!("any")),
    ];
    let scenario = Arc::new(scenario.with_all(changes).expect("valid"));
    let promise = Promise::ReadYourWrites;
    let mut search = FixSearch::new(&scenario, 1, promise);
    let mut runs = 0;
    while let Some(task) = search.next_task() {
        runs += task.seeds.max(1);
        search.add_result(task.run());
    }
    let tried = search.tried();
    let leader = tried
        .iter()
        .find(|tried| tried.fix.id == "leader_reads")
        .expect("offered");
    assert_eq!(leader.finding, Finding::Unproven);
    assert_eq!(leader.verdict(), "kept in this run and in 40 others");
    assert!(!tried.iter().any(holds));
    assert!(runs < 40 * 15, "{runs}");
}

/// A story from an incident, and the whole search for one of its promises.
fn incident(text: &str, changes: &[(&str, Json)], promise: Promise) -> (Arc<Scenario>, FixSearch) {
    let scenario = Scenario::from_bytes(text.as_bytes()).expect("valid");
    let scenario = Arc::new(scenario.with_all(changes.to_vec()).expect("valid"));
    let mut search = FixSearch::new(&scenario, scenario.seed, promise);
    to_its_end(&mut search);
    (scenario, search)
}

fn the<'a>(search: &'a FixSearch, id: &str) -> Tried<'a> {
    let mut all = search.tried().into_iter();
    all.find(|tried| tried.fix.id == id).expect(id)
}

/// Checks that a fix is called luck, and that the timing that the search names does break the promise.
fn lucky(scenario: &Scenario, search: &FixSearch, id: &str) -> String {
    let tried = the(search, id);
    assert_eq!(tried.finding, Finding::Luck, "{id}");
    let (timing, seed) = search.other_timing(tried.number).expect(id);
    let changed = tried.fix.applied_to(scenario).expect("it fits");
    let retimed = changed.with_throughout(&timing.changes(&changed));
    let run = trial(&Arc::new(retimed.expect("it fits")), seed);
    assert_eq!(run.of(search.promise()).state, State::Broken, "{id}");
    search.verdict(&tried)
}

#[test]
#[ignore = "a whole search for fixes, with 1,000 runs of each"]
fn weekly_a_client_that_gives_up_first_and_a_write_during_the_outage_cure_nothing() {
    let text = include_str!("../cures/old-master.json");
    let (scenario, search) = incident(text, &[], Promise::NoAckedWriteLost);
    assert_eq!(
        lucky(&scenario, &search, "semi_sync"),
        "luck: kept with this story’s timing, broken if clients wait 20000 ms for an answer"
    );
    lucky(&scenario, &search, "patience");
    // With one replica left, the write that was lost gets no "done". That is the cure, and it is no gain in speed.
    let quorum = the(&search, "quorum");
    // Redis's WAIT does not limit who is promoted.
    assert_eq!(quorum.finding, Finding::Unproven);
    assert_eq!(quorum.seeds.broken, 0);
    let [before, after] = quorum
        .prices
        .each_ref()
        .map(|it| it.write_latency_us.expect("a time").p50);
    let price = price_changes(&quorum.prices[0], &quorum.prices[1]);
    assert!(after > before, "{price:?}");
    assert_eq!(
        price.last().expect("a cost"),
        "80 of 88 writes without an answer in time (before: 24)"
    );
}

/// Ten times the clients' timeout is still less than the leader's, and twice the wait still ends in the outage.
#[test]
#[ignore = "slow"]
fn the_other_timings_reach_beyond_the_timeouts_of_the_fix() {
    let changes = [
        ("/network/client_timeout_ms", json!(300)),
        ("/clients/0/does/1/wait_ms", json!(6_000)),
        ("/script/1/at_ms", json!(40_000)),
        ("/script/2/at_ms", json!(42_000)),
        ("/limits/time_ms", json!(60_000)),
    ];
    let text = include_str!("../cures/old-master.json");
    let (scenario, search) = incident(text, &changes, Promise::NoAckedWriteLost);
    lucky(&scenario, &search, "semi_sync");
    lucky(&scenario, &search, "patience");
}

#[test]
#[ignore = "slow"]
fn a_timer_that_seldom_loses_its_race_with_the_story_is_luck() {
    let text = include_str!("../../../../scenarios/trap-read-during-write.json");
    let (scenario, search) = incident(text, &[], Promise::MonotonicReads);
    lucky(&scenario, &search, "anti_entropy");
}

#[test]
#[ignore = "slow"]
fn a_window_after_a_write_is_longer_than_the_lag() {
    let text = include_str!("../cures/login.json");
    for lag_ms in [200, 3_000] {
        let lag = [("/network/replication_lag_ms", json!(lag_ms))];
        let (_, search) = incident(text, &lag, Promise::ReadYourWrites);
        let window = the(&search, "longer_window");
        assert_eq!(window.finding, Finding::Holds);
        assert!(window.fix.changes[0].1.as_u64() > Some(2 * lag_ms));
    }
    // No window is long enough for a follower that gets no writes.
    let cut = [
        ("/script", json!([{ "at_ms": 0, "cut": "F1", "from": "L" }])),
        ("/limits/time_ms", json!(1_000)),
    ];
    let (scenario, search) = incident(text, &cut, Promise::ReadYourWrites);
    let said = lucky(&scenario, &search, "longer_window");
    assert!(
        said.ends_with("clients also write after each fault"),
        "{said}"
    );
}

#[test]
#[ignore = "slow"]
fn only_the_read_that_was_stale_goes_to_the_leader() {
    for (text, promise, read, step) in [
        (
            include_str!("../cures/login.json"),
            Promise::ReadYourWrites,
            "Browser reads session",
            "/clients/0/does/1",
        ),
        (
            include_str!("../cures/job.json"),
            Promise::Linearizable,
            "Worker reads order",
            "/clients/1/does/0",
        ),
        (
            include_str!("../cures/cache.json"),
            Promise::Linearizable,
            "Visitor reads listing",
            "/clients/1/does/0",
        ),
    ] {
        let (_, search) = incident(text, &[], promise);
        let Tried { fix, finding, .. } = the(&search, "one_read");
        assert_eq!(
            fix.name,
            format!("Send only this read to the leader ({read})")
        );
        assert_eq!(finding, Finding::Holds, "{read}");
        let places = fix.changes.iter();
        let steps: Vec<&str> = places
            .filter_map(|(place, _)| place.strip_suffix("/read_policy"))
            .collect();
        assert_eq!(steps, [step]);
    }
}

#[test]
#[ignore = "slow"]
fn what_the_real_system_does_not_have_is_marked_and_comes_later() {
    let text = include_str!("../cures/sync-secondary.json");
    let (_, search) = incident(text, &[], Promise::ReadYourWrites);
    let all = search.tried();
    let holding = all.iter().filter(|tried| tried.finding == Finding::Holds);
    let marks: Vec<Option<String>> = holding
        .map(|tried| search.lacking_system(tried.number))
        .collect();
    assert!(marks.is_sorted() && marks[0].is_none(), "{marks:?}");
    for id in ["remote_apply", "sync_applied"] {
        let not_in = search.lacking_system(the(&search, id).number);
        assert_eq!(not_in.as_deref(), Some("SQL Server"), "{id}");
    }
    let own = shipped(&folder().join("double-transfer.json"));
    let search = FixSearch::new(&own, own.seed, Promise::ReadYourWrites);
    assert!((0..search.single_count()).all(|number| search.lacking_system(number).is_none()));
}
