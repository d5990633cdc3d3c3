//! Tests of edits to a story. Those of the playground are in `crate::tests`.

use std::sync::Arc;

use playback::anchor::Anchor;
use replication::fixes;
use replication::primitives::time::SimTime;
use replication::scenario::presets::presets;
use replication::scenario::{ProtocolKind, Scenario};
use serde_json::{Value as Json, json};
use test_support::shipped;

use super::common::{self, Scope};
use super::rebuild::rebuild;
use super::story::{self, without_narration};
use super::{Edit, EditError};
use crate::knobs::KnobChange;
use crate::scenario_changes::presets::apply_with_protocol;
use crate::scenario_changes::reshape::Reshape;
use crate::store::{Comparison, Intent, PageState, SliderId};
use crate::tests::visitor::{load, play_transition};

/// A time in the middle of the story "double-transfer".
const MIDDLE: SimTime = SimTime(300_000);

fn open(name: &str) -> PageState {
    let scenario = shipped::one(name);
    let seed = scenario.seed;
    PageState::open(scenario, seed, "".into())
}

/// The state after an edit, with its run simulated, and the position of its cursor.
#[track_caller]
fn after(state: &PageState, edit: Result<Edit, EditError>) -> (PageState, SimTime) {
    let next = play_transition(edit.unwrap().apply(state));
    let cursor = next.run.now();
    (next, cursor)
}

fn change(state: &PageState, cursor: SimTime, change: &KnobChange) -> Result<Edit, EditError> {
    state.run.seek(cursor);
    story::change_setting(state, change, Scope::FromCursor)
}

fn intervene(state: &PageState, cursor: SimTime, entries: &[Json]) -> Result<Edit, EditError> {
    state.run.seek(cursor);
    story::intervene(state, entries)
}

fn change_of_lag() -> KnobChange {
    KnobChange::set("/network/replication_lag_ms", 77)
}

#[test]
fn a_knob_changes_the_scenario_at_the_start_and_the_script_later() {
    let before = open("double-transfer");
    let lag = |state: &PageState| state.scenario.document["network"]["replication_lag_ms"].clone();
    let (state, at) = after(&before, change(&before, SimTime::ZERO, &change_of_lag()));
    assert_eq!((lag(&state), at), (json!(77), SimTime::ZERO));
    assert_eq!(state.notice.text(), None);
    let (state, at) = after(&before, change(&before, MIDDLE, &change_of_lag()));
    assert_eq!((lag(&state), at), (lag(&before), MIDDLE.after_us(1)));
    assert_eq!(
        state.scenario.script.len(),
        before.scenario.script.len() + 1
    );
    assert_eq!(
        state.notice.text().as_deref(),
        Some("From here on, the run is different.")
    );
}

#[test]
fn past_the_time_limit_a_knob_restarts_the_run_and_interventions_are_rejected() {
    let before = open("double-transfer");
    let end = before.scenario.limits.time;
    let (state, at) = after(&before, change(&before, end, &change_of_lag()));
    assert_eq!(
        (state.notice.text().as_deref(), at),
        (Some("This started a new run from 0."), SimTime::ZERO)
    );
    let rejected = intervene(&before, end, &[json!({ "heal": "all" })]);
    assert_eq!(
        rejected.err().unwrap().0,
        "The run is over here: go back to an earlier moment, and act there."
    );
}

#[test]
fn another_protocol_keeps_the_script_and_reports_entries_that_do_not_fit() {
    let mut before = open("double-transfer");
    let script = json!([
        { "at_ms": 100, "set": { "/network/replication_lag_ms": 900 } },
        { "at_ms": 200, "set": { "/protocol/ack": { "mode": "sync" } } },
        { "at_ms": 300, "crash": "leader" },
        { "at_ms": 400, "cut": ["L"], "from": ["F1", "Alice"] }
    ]);
    let scenario = without_narration(&before.scenario).unwrap();
    let scenario = Arc::new(scenario.with("/script", script).unwrap());
    before = load(&before, scenario, "");
    let leaderless = KnobChange::Reshape(Reshape::Kind(ProtocolKind::Leaderless));
    let (state, _) = after(&before, change(&before, MIDDLE, &leaderless));
    assert_eq!(
        state.scenario.document["script"],
        json!([
            { "at_ms": 300, "crash": "A" },
            { "at_ms": 400, "cut": ["A"], "from": ["B", "Alice"] }
        ])
    );
    let notice = state.notice.text().unwrap_or_default();
    assert!(notice.contains("2 entries of the script do not fit here, and were left out."));
}

/// The state after the user has chosen a preset (the settings of a real system), which may switch the protocol.
#[track_caller]
fn with_preset(state: &PageState, id: &str) -> PageState {
    let presets = presets();
    let preset = presets.iter().find(|preset| preset.id == id).expect(id);
    let edit = rebuild(state, &|scenario| apply_with_protocol(preset, scenario));
    edit.unwrap().apply(state).state
}

#[test]
fn returning_to_a_protocol_restores_its_replicas() {
    let replicas = |state: &PageState| state.scenario.structure.nodes;
    let mut scenario = Scenario::clone(&open("cut-ocean").scenario);
    for shape in [
        Reshape::Kind(ProtocolKind::SingleLeader),
        Reshape::Regions(2, 3),
    ] {
        scenario = Scenario::from_document(shape.apply_to(&scenario)).unwrap();
    }
    let first = PageState::open(Arc::new(scenario), 1, "".into());
    let postgres = with_preset(&first, "postgresql-any-1");
    assert_eq!(replicas(&postgres), 3);
    let cassandra = with_preset(&postgres, "cassandra-local-quorum");
    let six_replicas = KnobChange::Reshape(Reshape::Copies(6));
    let (cassandra, _) = after(&cassandra, change(&cassandra, MIDDLE, &six_replicas));
    assert_eq!(replicas(&cassandra), 6);
    let regions = |state: &PageState| state.scenario.document["regions"].clone();
    let back = with_preset(&cassandra, "postgresql");
    assert_eq!((replicas(&back), regions(&back)), (3, regions(&postgres)));
    // If only the protocol is switched back, without a preset, all its earlier settings return.
    let single_leader = KnobChange::Reshape(Reshape::Kind(ProtocolKind::SingleLeader));
    let (back, _) = after(&cassandra, change(&cassandra, MIDDLE, &single_leader));
    let protocol = |state: &PageState| state.scenario.document["protocol"].clone();
    assert_eq!(protocol(&back), protocol(&postgres));
}

#[test]
fn a_leaderless_preset_drops_the_replication_lag_and_a_preset_with_a_leader_restores_it() {
    let network = json!({ "replication_lag_ms": 40, "jitter": 100, "client_ms": 2 });
    let changes = [
        ("/network", network.clone()),
        ("/reads", json!({ "policy": "any" })),
        ("/protocol/failure_timeout_ms", json!(30_000)),
        (
            "/script",
            json!([{ "at_ms": 100, "set": { "/network/replication_lag_ms": 5000 } }]),
        ),
    ];
    let scenario = open("double-transfer").scenario.with_all(changes).unwrap();
    let first = PageState::open(Arc::new(scenario), 1, "".into());

    let cassandra = with_preset(&first, "cassandra-local-quorum");
    let cassandra_network = json!({ "replication_lag_ms": 5, "jitter": 10.0, "client_ms": 2 });
    assert_eq!(cassandra.scenario.document["network"], cassandra_network);
    assert_eq!(cassandra.scenario.document["script"], json!([]));
    // Cassandra's periodic flush belongs to its preset, and must not carry over to another protocol.
    let has_flush_interval = |state: &PageState| {
        state.scenario.document["protocol"]
            .get("flush_ms")
            .is_some()
    };
    let multi_leader = KnobChange::Reshape(Reshape::Kind(ProtocolKind::MultiLeader));
    let (switched, _) = after(&cassandra, change(&cassandra, MIDDLE, &multi_leader));
    assert_eq!(
        [
            has_flush_interval(&cassandra),
            has_flush_interval(&switched)
        ],
        [true, false]
    );
    let notice = cassandra.notice.text().unwrap_or_default();
    assert!(notice.contains("lag did not come along"), "{notice}");
    assert!(
        notice.ends_with("a write takes 5 ms to another copy."),
        "{notice}"
    );

    let galera = with_preset(&cassandra, "galera");
    let document = &galera.scenario.document;
    assert_eq!(document["network"]["replication_lag_ms"], 40);
    assert_eq!(document["network"]["jitter"], 100);

    let postgresql = with_preset(&cassandra, "postgresql-on");
    let document = &postgresql.scenario.document;
    assert_eq!(document["network"], network);
    assert_eq!(document["protocol"]["failure_timeout_ms"], 60_000);
    assert_eq!(document["reads"]["policy"], "any");
    let notice = postgresql.notice.text().unwrap_or_default();
    assert!(notice.ends_with("Here it is 40 ms."), "{notice}");

    // Without a preset, the visitor's cassandra_network timeout comes back.
    let single_leader = KnobChange::Reshape(Reshape::Kind(ProtocolKind::SingleLeader));
    let (switched, _) = after(&cassandra, change(&cassandra, MIDDLE, &single_leader));
    assert_eq!(
        switched.scenario.document["protocol"]["failure_timeout_ms"],
        30_000
    );
}

#[test]
fn an_edit_removes_the_narration() {
    let before = open("double-transfer");
    assert!(!before.scenario.narration.is_empty());
    let (state, _) = after(
        &before,
        intervene(&before, MIDDLE, &[json!({ "heal": "all" })]),
    );
    assert!(state.scenario.narration.is_empty() && state.scenario.story.is_empty());
}

#[test]
fn several_interventions_apply_together_or_not_at_all() {
    let before = open("double-transfer");
    let leader = before
        .scenario
        .names
        .node(replication::primitives::ids::NodeId(0));
    let both = [json!({ "pause": leader }), json!({ "heal": "all" })];
    let (state, _) = after(&before, intervene(&before, MIDDLE, &both));
    assert_eq!(
        state.scenario.script.len(),
        before.scenario.script.len() + 2
    );
    let one_is_wrong = [json!({ "heal": "all" }), json!({ "pause": "nobody" })];
    assert!(intervene(&before, MIDDLE, &one_is_wrong).is_err());
}

#[test]
fn a_seed_is_a_whole_number_that_is_not_too_large() {
    let before = open("double-transfer");
    let state = common::reseed(&before, " 12 ").unwrap().state;
    assert_eq!(
        (state.seed, state.branches.current().name.as_str()),
        (12, "seed 12")
    );
    for typed in ["", "-1", "1.5", "twelve", "99999999999999999999"] {
        let rejected = common::reseed(&before, typed);
        assert!(
            rejected.is_err_and(|why| why.0.starts_with("Seed \"")),
            "{typed}"
        );
    }
}

#[test]
fn a_fix_keeps_the_event_and_continuing_in_a_second_run_keeps_the_cursor() {
    let before = open("double-transfer");
    let variants = fixes::variants(&before.scenario);
    let fix = &variants[0].fixes[0];
    before.run.seek(MIDDLE);
    let state = play_transition(common::apply_fix(&before, fix).unwrap());
    let event = before.run.with_run(|run, _| Anchor::at_cursor(run));
    let same_event = state.run.with_run(|run, _| event.position_in(run));
    assert_eq!(
        (Some(state.run.now()), state.seed),
        (same_event, before.seed)
    );
    assert_eq!(state.branches.current().name, format!("With: {}", fix.name));
    let second = story::second_run_with_fix(&before, fix).unwrap();
    assert_eq!(second.scenario.document, state.scenario.document);
    let comparing = before.after(Intent::Compare(Some(Comparison::With(second))));
    let other = play_transition(story::continue_in_second_run(&comparing).unwrap());
    let at = other.run.now();
    assert_eq!(
        (at, other.branches.current().name.as_str()),
        (MIDDLE, state.branches.current().name.as_str())
    );
    assert!(story::continue_in_second_run(&before).is_none());
}

#[test]
fn returning_to_a_branch_restores_its_cursor() {
    let before = open("double-transfer");
    before.run.seek(MIDDLE);
    let state = story::reseed(&before, 12).apply(&before).state;
    let back = story::go_to_branch(&state, 0).unwrap();
    assert_eq!(play_transition(back.apply(&state)).run.now(), MIDDLE);
    assert!(story::go_to_branch(&state, 99).is_none());
}

#[test]
fn a_drag_makes_one_branch_and_another_slider_starts_a_new_one() {
    let slide = |state: &PageState, slider: &str, lag_ms: u32| {
        let change = KnobChange::set("/network/replication_lag_ms", lag_ms);
        let drag = Some(SliderId::Knob(slider.into()));
        play_transition(common::change_setting(state, &change, Scope::WholeRun, drag).unwrap())
    };
    let moving = slide(&slide(&open("double-transfer"), "lag", 70), "lag", 80);
    assert_eq!(moving.branches.count(), 2);
    assert_eq!(slide(&moving, "other", 90).branches.count(), 3);
    let interrupted = moving.after(Intent::Pause);
    assert_eq!(slide(&interrupted, "lag", 90).branches.count(), 3);
}
