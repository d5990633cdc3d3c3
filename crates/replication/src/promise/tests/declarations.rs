//! What holds for every declared promise, and the reference that is written from the declarations.

use std::path::Path;
use std::sync::Arc;

use expect_test::expect_file;
use serde_json::{Value as Json, json};

use crate::fixes::candidates;
use crate::primitives::time::SimTime;
use crate::promise::tests::soundness::assert_sound;
use crate::promise::{Promise, State, Verdict, unsurveyed_note};
use crate::run::{self, Run};
use crate::scenario::Scenario;
use crate::trace::fingerprint;

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");

fn story(promise: Promise) -> Scenario {
    let file = format!("{ROOT}/scenarios/{}.json", promise.story());
    Scenario::from_bytes(&std::fs::read(file).expect("a shipped story")).expect("valid")
}

fn watching(promise: Promise) -> Scenario {
    story(promise)
        .with("/watch", json!([promise]))
        .expect("valid")
}

fn ended(scenario: &Scenario) -> Box<dyn Run> {
    let mut run = run::open(Arc::new(scenario.clone()), scenario.seed);
    run.seek(SimTime(u64::MAX));
    run
}

fn extra() -> impl Iterator<Item = Promise> {
    Promise::all().filter(|promise| !promise.is_standard())
}

#[test]
fn its_story_breaks_it_with_exact_evidence_and_a_fix_keeps_it() {
    for promise in Promise::all() {
        let scenario = watching(promise);
        let run = ended(&scenario);
        assert_eq!(run.verdict(promise).state, State::Broken, "{promise:?}");
        let mut own = run.violations().iter();
        let first = own.find(|violation| violation.promise == promise);
        assert_sound(
            &[first.expect("explained").clone()],
            run.records(),
            &scenario,
        );
        let mut fixes = candidates(&scenario, promise).into_iter();
        let is_kept = fixes.any(|fix| {
            let fixed = ended(&fix.applied_to(&scenario).expect("it fits"));
            fixed.verdict(promise).state == State::Kept
        });
        assert!(is_kept, "{promise:?}");
    }
}

#[test]
fn an_extra_promise_is_off_until_it_is_watched_and_changes_nothing_else() {
    for promise in extra() {
        let off = story(promise).with_all([("/watch", json!([])), ("/expect", json!({}))]);
        let (off, on) = (ended(&off.expect("valid")), ended(&watching(promise)));
        assert_eq!(off.verdict(promise), Verdict::UNKNOWN);
        assert_eq!(off.scenario().promises().count(), Promise::STANDARD.len());

        assert_eq!(fingerprint(off.records()), fingerprint(on.records()));
        let standard = on
            .violations()
            .iter()
            .filter(|violation| violation.promise.is_standard());
        assert!(off.violations().iter().eq(standard));
        assert!(unsurveyed_note(off.scenario()).is_none());
        assert!(unsurveyed_note(on.scenario()).is_some());
    }
}

#[test]
fn a_scenario_can_expect_only_what_it_watches() {
    for promise in Promise::all() {
        let expecting = |watch: Json| {
            story(promise).with_all([
                ("/watch", watch),
                ("/expect", json!({ "broken": [promise] })),
            ])
        };
        let scenario = expecting(json!([promise])).expect("valid");
        assert_eq!(scenario.expect.broken, [promise]);
        assert_eq!(scenario.expect.kept, []);
        assert_eq!(expecting(json!([])).is_ok(), promise.is_standard());
        assert!(expecting(json!([promise, promise])).is_err());
        assert!(expecting(json!([promise, "no_such_promise"])).is_err());
        assert!(expecting(json!(promise)).is_err());
    }
}

#[test]
fn each_declared_fix_exists() {
    let data: Json = serde_json::from_str(include_str!("../../../fixes.json")).expect("JSON");
    let known = data["fixes"].as_array().expect("a list");
    for (id, _) in Promise::all().flat_map(Promise::fixes) {
        assert!(known.iter().any(|fix| fix["id"] == *id), "{id}");
    }
}

#[test]
fn of_the_extra_promises_only_sequential_has_a_search() {
    let searched = extra().filter(|promise| promise.search().is_some());
    assert_eq!(Vec::from_iter(searched), [Promise::Sequential]);
}

#[test]
fn the_reference_is_written_from_the_declarations() {
    let mut page = INTRODUCTION.to_owned();
    page.extend(Promise::all().map(row));
    let session_source = Promise::ReadYourWrites.source();
    page += &format!(
        "\nThe first four are the session guarantees of {}.\n",
        session_source.expect("a source")
    );
    page += RULES;
    let mut previous_details: &[&str] = &[];
    for promise in Promise::all() {
        page += &section(promise, previous_details);
        let source = promise.source().filter(|&it| Some(it) != session_source);
        page.extend(source.map(|it| format!("\n**Source:** {it}\n")));
        previous_details = promise.details();
    }
    expect_file![Path::new(ROOT).join("docs/reference/promises.md")].assert_eq(&page);
}

fn row(promise: Promise) -> String {
    let (name, example) = (promise.name(), promise.story());
    let anchor = promise.title().to_lowercase().replace(' ', "-");
    let mark = if promise.is_standard() { "" } else { "†" };
    let condition = if story(promise).watches(promise) {
        ""
    } else {
        ", if watched"
    };
    format!(
        "| [`{name}`](#{anchor}){mark} | [`{example}`](../../scenarios/{example}.json){condition} |\n"
    )
}

/// Refers to the previous section for the details with which both begin.
fn section(promise: Promise, previous_details: &[&str]) -> String {
    let mut text = format!(
        "\n## {}\n\n{}\n\n",
        promise.title(),
        promise.term().definition
    );
    let details = promise.details();
    let pairs = details.iter().zip(previous_details);
    let shared = pairs.take_while(|(own, previous)| own == previous).count();
    if shared > 0 {
        text += &format!("- The first {shared} notes on the previous promise apply here too.\n");
    }
    text.extend(details[shared..].iter().map(|it| format!("- {it}\n")));
    text + &format!("\n**Tested by:** {}\n", promise.tested_by())
}

const INTRODUCTION: &str = "\
# Promises
<!-- Generated from crates/replication/src/promise/tests/declarations.rs. -->

A promise is a consistency guarantee, which a monitor checks during the run. A write is “done” once it is acknowledged.
The twelve standard promises are always checked, and those marked † [only if watched](#watching-more-promises).

| Promise | Example violation |
|---|---|
";

const RULES: &str = r#"
## Verdicts

| Verdict | Meaning |
|---|---|
| unknown | Not tested by this run. |
| kept | Tested, and not violated so far. |
| at risk | Kept, but one more crash could violate it. |
| unsure | Not violated in the model, but the preset’s real system can violate it. |
| broken | Violated at least once. |

Promises apply per key, unless their section says otherwise. “Newer” follows the store’s log, clocks or version numbers, never real time.
All violations are counted. The first 1,000 per promise are explained, then one per second.

## Causes

`run`, `fixes` and the **Why** tab repeat the run without each earlier fault, latest first, and name the faults without which the violation does not happen.
They use the same seed, so a fault may be needed only under that seed. They stop after 64 runs or 1,000,000 records.

A fault is a `crash`, `pause`, `cut`, `slow`, `skew`, `drop`, `delay`, `restore`, `promote` or `set` of the script, or one of the `deliveries` that loses or
holds up a message. Lag and random message loss are not faults.

In the JSON of `run`, `first.sentence` has the explanation, and `first.cause` these fields:

| Field | Meaning |
|---|---|
| `depends_on` | `each`: omitting any one of `faults` prevents it. `together`: only omitting all does. `none`: it needs no fault. `unknown`: none was found |
| `faults` | Each has its `pointer` in the scenario, `at_us` and a `sentence`. Those with `redundant` count as one: any of them is enough |
| `runs`, `untested` | The number of repeated runs, and of untested faults |

## Failed requests

A request that is refused, times out or stalls (takes at least 1 s and three slow round trips) breaks no promise, but is explained in the same way.

In the JSON of `run`, the optional `failed_requests` has entries with `operation`, `rule` and `count`, and for the first request `symptom` (`refused`, `timed_out`, `stalled` or
`pending`), `client`, `at_us`, `waited_us`, `sentence` and `cause`.

| `rule` | Meaning |
|---|---|
| `needs_all`, `needs_majority`, `needs_standbys`, `needs_in_sync`, `needs_level` | Too few replicas answer for the acknowledgement mode, the in-sync minimum, or W or R |
| `awaits_replica` | It waits for a silent replica until a timeout |
| `lock_lost`, `majority_lost` | The leader has stopped leading, because it can't reach the managers, or a majority |
| `failover`, `taking_over`, `handing_over` | A change of leader is under way |
| `no_failover_tool`, `no_manager`, `no_election`, `none_in_sync`, `too_far_behind`, `no_bootstrap`, `no_replica` | Nobody leads, and this prevents a failover |
| `not_leader`, `unreachable` | The client asks a replica that does not lead, or that it can't reach |
| `conflict`, `position_lost` | Certification refuses the write; a failover has lost the session token's write |
| `delay` | Messages are lost or slow |

## Watching more promises

List a promise in the scenario's `watch` to check it and use it in `expect`. This does not change the run. The web app, `run` and `check` report it,
and `fixes` tests its fixes with other seeds, but not other timings. These support only the standard promises:

- surveys, other multi-seed runs, and searches (except for `sequential`);
- the web app's fixes and run comparison, and an embedded figure's messages;
- `goal`, and `broken:` in `narration`.
"#;
