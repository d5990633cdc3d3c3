//! Confirms each root cause as a user would: deletes entries from the scenario's document, and runs it.

use std::sync::Arc;

use replication::primitives::ids::OpId;
use replication::primitives::time::SimTime;
use replication::promise::{Promise, State, Violation};
use replication::root_cause::{Dependence, RUNS_MAX, Reruns, RootCause};
use replication::run::{self, Run};
use replication::scenario::{ClientPlan, ClientWorkload, Delivery, Scenario};
use replication::trace::Kind;
use serde_json::{Value as Json, json};

const FAULTS: [&str; 10] = [
    "crash", "pause", "skew", "cut", "slow", "drop", "delay", "restore", "promote", "set",
];

fn ran(document: Json) -> Box<dyn Run> {
    let scenario = Arc::new(Scenario::from_document(document).expect("a valid scenario"));
    let mut run = run::open(Arc::clone(&scenario), scenario.seed);
    run.seek(SimTime(u64::MAX));
    run
}

/// The pointer of each fault of the script and of each delivery, with its time.
fn faults(run: &dyn Run) -> Vec<(String, SimTime)> {
    let (scenario, mut faults) = (run.scenario(), Vec::new());
    for scripted in &scenario.script {
        let pointer = format!("/script/{}", scripted.entry);
        let entry = scenario.document.pointer(&pointer).expect("an entry");
        if FAULTS.iter().any(|name| entry.get(name).is_some()) && entry["by_ms"] != 0 {
            faults.push((pointer, scripted.at));
        }
    }
    for (seq, sent) in Delivery::of_each_sent(run.records()) {
        let id = |it: &Delivery| (it.from, it.to, it.message, it.number);
        let entry = (scenario.deliveries.iter()).position(|it| id(it) == id(&sent));
        let at = run.records()[seq.index()].at;
        faults.extend(entry.map(|entry| (format!("/deliveries/{entry}"), at)));
    }
    faults
}

/// The run without these entries, and without the faults after the violation.
fn without(run: &dyn Run, violation: &Violation, pointers: &[String]) -> Box<dyn Run> {
    let at = run.records()[violation.at.index()].at;
    let later = faults(run).into_iter().filter(|(_, time)| *time > at);
    let mut document = run.scenario().document.clone();
    for pointer in later.map(|(pointer, _)| pointer).chain(pointers.to_vec()) {
        let entry = document.pointer_mut(&pointer).expect("an entry");
        // No run sends so many messages. The entry stays, so that the others keep their random draws.
        if pointer.starts_with("/deliveries") {
            entry["number"] = (entry["number"].as_u64().unwrap_or(1) + 90_000).into();
        } else {
            let time = entry.get("at_ms").map_or("at_us", |_| "at_ms");
            *entry = json!({ time: entry[time], "say": "Nothing fails." });
        }
    }
    ran(document)
}

/// The operation that a violation harms, if a client notices it.
fn victim(run: &dyn Run, violation: &Violation) -> Option<OpId> {
    match run.records()[violation.at.index()].kind {
        Kind::Saw { op, .. } | Kind::Ended { op, .. } => Some(op),
        _ => None,
    }
}

/// The field of the entry that leads to such a record.
fn field_of(kind: Kind) -> Option<&'static str> {
    Some(match kind {
        Kind::Crashed { .. } => "crash",
        Kind::Paused { .. } => "pause",
        Kind::Skewed { .. } => "skew",
        Kind::Cut { .. } => "cut",
        Kind::Slowed { .. } => "slow",
        Kind::Dropped => "drop",
        Kind::Delayed { .. } => "delay",
        Kind::Restored { .. } => "restore",
        Kind::Ordered { .. } => "promote",
        Kind::Changed { .. } => "set",
        Kind::Sent { .. } => "message",
        _ => return None,
    })
}

/// Whether an entry changes nothing at its time, as a pause of a paused replica. It may still decide who `leader` is later.
fn is_idle(run: &dyn Run, pointer: &str) -> bool {
    let entry = run.scenario().document.pointer(pointer).expect("an entry");
    let at = faults(run).into_iter().find(|(it, _)| it == pointer);
    let then = (run.records().iter()).filter(|it| at.as_ref().is_some_and(|at| at.1 == it.at));
    let mut fields = then.filter_map(|record| field_of(record.kind));
    !fields.any(|field| entry.get(field).is_some())
}

/// Checks the first violation of each promise, and returns their root causes.
fn confirmed(name: &str, document: Json) -> Vec<RootCause> {
    let (run, mut reruns) = (ran(document), Reruns::default());
    let run = run.as_ref();
    let first = |promise| run.violations().iter().find(|it| it.promise == promise);
    let check = |violation: &Violation| {
        let cause = reruns.root_cause(run, violation);
        let case = format!("{name}, {:?}: {cause:?}", violation.promise);
        let breaks = |pointers: &[String]| {
            let verdict = without(run, violation, pointers).verdict(violation.promise);
            verdict.state == State::Broken
        };
        // Lag may break the promise in other operations of random clients. Any other violation must be the only one.
        let is_busy = |client: &ClientPlan| !matches!(client.workload, ClientWorkload::Steps(_));
        let own = victim(run, violation).filter(|_| run.scenario().clients.iter().any(is_busy));
        let recurs = |pointers: &[String]| {
            let rerun = without(run, violation, pointers);
            let mut others = rerun.violations().iter();
            others.any(|other| {
                other.promise == violation.promise
                    && (own.is_none() || victim(rerun.as_ref(), other) == own)
            })
        };
        let named = Vec::from_iter(cause.culprits.iter().map(|it| it.fault.pointer()));
        let at = run.records()[violation.at.index()].at;
        let earlier = faults(run).into_iter().filter(|(_, time)| *time <= at);
        let earlier = Vec::from_iter(earlier.map(|(pointer, _)| pointer));
        let of_script = Vec::from_iter(earlier.iter().filter(|it| it.contains("script")).cloned());
        assert!(cause.untested == 0 && breaks(&[]), "{case}");
        match cause.dependence {
            Dependence::Each => {
                let count = cause.culprits.iter().filter(|it| !it.is_redundant).count();
                let (needed, redundant) = named.split_at(count);
                for pointer in named.iter().chain(&of_script) {
                    let alone = std::slice::from_ref(pointer);
                    let is_right = if needed.contains(pointer) {
                        !recurs(alone)
                    } else {
                        breaks(alone) || is_idle(run, pointer)
                    };
                    assert!(is_right, "{pointer} of {case}");
                }
                assert!(redundant.is_empty() || !recurs(redundant), "{case}");
            }
            Dependence::Together => assert!(named.len() > 1 && !recurs(&named), "{case}"),
            Dependence::Independent | Dependence::NoFaults => {
                assert!(breaks(&of_script) || breaks(&earlier), "{case}");
            }
            Dependence::Unknown => assert!(named.is_empty(), "{case}"),
        }
        for culprit in &cause.culprits {
            let Some(strike) = culprit.record else {
                assert!(culprit.is_redundant, "{case}");
                continue;
            };
            let entry = run.scenario().document.pointer(&culprit.fault.pointer());
            let field = field_of(run.records()[strike.index()].kind).expect("a fault");
            assert!(entry.is_some_and(|it| it.get(field).is_some()), "{case}");
        }
        cause
    };
    Vec::from_iter(Promise::all().filter_map(first).map(check))
}

fn count(causes: &[RootCause], dependence: Dependence) -> usize {
    let is_such = |cause: &&RootCause| cause.dependence == dependence;
    causes.iter().filter(is_such).count()
}

#[test]
fn the_root_causes_of_the_stories_are_confirmed() {
    let stories = test_support::sweep(test_support::shipped::all());
    let causes = stories.flat_map(|(name, story)| confirmed(&name, story.document.clone()));
    assert!(test_support::exceeds(
        count(&causes.collect::<Vec<_>>(), Dependence::Each),
        50
    ));
}

#[test]
fn the_root_causes_of_random_scenarios_are_confirmed() {
    let of_seed = |seed| confirmed(&format!("seed {seed}"), crate::draw::document(seed));
    let causes = Vec::from_iter(test_support::sweep(0..400).flat_map(of_seed));
    // A `drop` that hits nothing in the run can still break the promise in the run without the other faults.
    let unknown = count(&causes, Dependence::Unknown);
    assert!(
        test_support::is_rare(unknown, causes.len(), 50),
        "{unknown}"
    );
    assert!(test_support::exceeds(count(&causes, Dependence::Each), 100));
    assert!(test_support::exceeds(
        count(&causes, Dependence::Independent),
        100
    ));
}

/// Alice's write does not reach F1, where she then reads.
fn stale_read(script: Json) -> Json {
    json!({
        "version": 1, "title": "A stale read", "protocol": { "kind": "single_leader", "nodes": 2, "failure_timeout_ms": 9000 },
        "network": { "replication_lag_ms": 10 }, "limits": { "time_ms": 1500 }, "script": script,
        "clients": [{ "name": "Alice", "does": [{ "wait_ms": 200, "write": { "x": 1 } }, { "wait_ms": 800, "read": ["x"], "ask": ["F1"] }] }],
    })
}

#[test]
fn two_faults_of_which_either_is_enough_are_named_together() {
    let document = stale_read(json!([
        { "at_ms": 10, "cut": "L", "from": "F1" },
        { "at_ms": 20, "skew": "F1", "by_ms": 5 },
        { "at_ms": 30, "slow": "L", "from": "F1", "by_ms": 2000 },
    ]));
    let cause = &confirmed("two faults", document)[0];
    let named = Vec::from_iter(cause.culprits.iter().map(|it| it.fault.pointer()));
    assert_eq!(cause.dependence, Dependence::Together);
    assert_eq!(named, ["/script/0", "/script/2"]);
}

/// The culprits of the lost write, and whether each is redundant and has struck.
fn culprits_of_lost_write(script: Json) -> Vec<(String, bool, bool)> {
    let document = json!({
        "version": 1, "title": "A lost write", "protocol": { "kind": "single_leader", "nodes": 3 },
        "network": { "replication_lag_ms": 10, "client_ms": 1 }, "limits": { "time_ms": 3000 }, "script": script,
        "clients": [{ "name": "Alice", "does": [{ "wait_ms": 200, "write": { "x": 1 } }] }],
    });
    let causes = confirmed("a lost write", document);
    let culprits = causes[0].culprits.iter();
    Vec::from_iter(culprits.map(|it| (it.fault.pointer(), it.is_redundant, it.record.is_some())))
}

#[test]
fn a_preempted_crash_is_named_with_the_one_that_came_first() {
    let found = culprits_of_lost_write(json!([
        { "at_ms": 190, "cut": "L", "from": ["F1", "F2"] },
        { "at_ms": 250, "crash": "leader" }, { "at_ms": 260, "crash": "leader" }, { "at_ms": 270, "heal": "all" },
    ]));
    let expected = [(0, false, true), (1, true, true), (2, true, false)];
    let expected =
        expected.map(|(entry, redundant, struck)| (format!("/script/{entry}"), redundant, struck));
    assert_eq!(found, expected);
}

#[test]
fn the_budget_leaves_the_earliest_faults_untested() {
    let cut = json!({ "at_ms": 5, "cut": "L", "from": "F1" });
    let skews =
        (0..RUNS_MAX).map(|number| json!({ "at_ms": 10 + number, "skew": "F1", "by_ms": 1 }));
    let run = ran(stale_read(skews.chain([cut]).collect()));
    let cause = Reruns::default().root_cause(run.as_ref(), &run.violations()[0]);
    let found = (cause.dependence, cause.runs, cause.untested);
    assert_eq!(found, (Dependence::Unknown, RUNS_MAX, 1));
}

#[test]
fn each_of_two_incidents_has_its_own_cause() {
    let mut document = stale_read(json!([
        { "at_ms": 10, "cut": "L", "from": "F1" }, { "at_ms": 1200, "heal": "all" }, { "at_ms": 4000, "cut": "L", "from": "F1" },
    ]));
    let steps = document["clients"][0]["does"]
        .as_array_mut()
        .expect("a list");
    steps.extend([
        json!({ "wait_ms": 3500, "write": { "x": 2 } }),
        steps[1].clone(),
    ]);
    document["limits"]["time_ms"] = 6000.into();
    let (run, mut reruns) = (ran(document), Reruns::default());
    let violations = run.violations().iter();
    let own = violations.filter(|it| it.promise == Promise::ReadYourWrites);
    let culprits = own.flat_map(|it| reruns.root_cause(run.as_ref(), it).culprits);
    let named = Vec::from_iter(culprits.map(|it| it.fault.pointer()));
    assert_eq!(named, ["/script/0", "/script/2"]);
}
