//! The presets against the committed measurements, and the rules by which they are compared.

use std::sync::LazyLock;

use expect_test::expect_file;
use replication::fixes::{RealSystem, candidates};
use replication::promise::Promise;
use replication::scenario::Scenario;
use serde_json::{Value as Json, json};

use crate::comparison::{ComparedMetric, ComparisonTable, complaints};
use crate::experiment::{Experiment, SYSTEMS};
use crate::figure::{Metric, MetricUnit, Samples};
use crate::files::{self, Miss};
use crate::page;

static TABLES: LazyLock<Vec<ComparisonTable>> = LazyLock::new(|| ComparisonTable::all().unwrap());

#[test]
#[ignore = "slow"]
fn each_preset_predicts_what_was_measured_or_the_miss_is_listed() {
    for (_, system) in SYSTEMS {
        assert!(TABLES.iter().any(|it| it.system == system), "{system}");
    }
    let complaints = complaints(&TABLES, &files::misses().unwrap());
    assert!(complaints.is_empty(), "\n{}", complaints.join("\n"));
}

#[test]
#[ignore = "slow"]
fn the_page_shows_what_was_measured() {
    let advice = files::advice_trials().unwrap();
    expect_file![files::whole(files::PAGE)].assert_eq(&page::page(&TABLES, &advice));
    expect_file![files::whole(files::RESULTS)].assert_eq(&page::results(&TABLES));
}

#[test]
#[ignore = "slow"]
fn the_presets_that_say_they_were_measured_are_those_that_were() {
    expect_file![files::whole(files::MEASURED_PRESETS)].assert_eq(&page::measured_presets(&TABLES));
}

#[test]
fn each_advised_list_of_standbys_has_committed_on_real_servers() {
    let trials = files::advice_trials().unwrap().trials;
    for trial in &trials {
        let commits = trial.commits_before && trial.commits_after;
        assert_eq!(commits, trial.omitted.is_none(), "{}", trial.advice);
    }
    let scenario = Scenario::from_document(json!({
        "version": 1, "title": "T", "preset": "postgresql", "protocol": { "names": ["Oslo", "Lima", "Pune"] },
        "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 } }, { "read": ["x"] }] }],
    }))
    .unwrap();
    let system = RealSystem::of(&scenario);
    let fixes = Promise::STANDARD.map(|promise| candidates(&scenario, promise));
    let said = fixes
        .iter()
        .flatten()
        .flat_map(|fix| system.support_for(fix));
    let mut lists = Vec::from_iter(said.filter_map(|it| it.how));
    lists.retain(|how| how.contains("synchronous_standby_names"));
    assert!(!lists.is_empty());
    for how in lists {
        let was_tried = trials.iter().any(|trial| trial.advice == how);
        assert!(
            was_tried,
            "run `cargo xtask conformance --advice` for: {how}"
        );
    }
}

#[test]
fn an_experiment_leaves_the_protocol_to_its_preset_and_names_each_figure_once() {
    let mut ids = std::collections::BTreeSet::new();
    for (system, _) in SYSTEMS {
        for experiment in Experiment::all(system, 100).unwrap() {
            // These two stand for real settings that have no preset, and the rig sets them too.
            let mut own = experiment.scenario["protocol"]
                .as_object()
                .into_iter()
                .flatten();
            assert!(
                own.all(
                    |(field, _)| [("patroni", "ack"), ("galera", "retries_conflicts")]
                        .contains(&(system, field))
                ),
                "{}",
                experiment.id
            );
            for figure in &experiment.figures {
                assert!(ids.insert(experiment.id_of(figure)), "{}", figure.title);
            }
        }
    }
}

fn samples(unit: MetricUnit, sorted: &[f64]) -> Samples {
    let sorted = sorted.to_vec();
    Samples { unit, sorted }
}

#[test]
fn a_prediction_agrees_only_within_the_stated_limits() {
    let one_is_slow = [200.0, 200.0, 200.0, 200.0, 200.0, 200.0, 200.0, 900.0];
    for (unit, measured, agrees, misses) in [
        (MetricUnit::Ms, &[200.0][..], 239.0, 241.0),
        (MetricUnit::Ms, &[3.0], 12.0, 14.0),
        (MetricUnit::Ms, &[100.0, 100.0, 500.0], 499.0, 501.0),
        (MetricUnit::Ms, &one_is_slow, 239.0, 241.0),
        (MetricUnit::Writes, &[0.0, 0.0], 0.0, 1.0),
        (MetricUnit::Percent, &[0.0, 1.0], 59.0, 61.0),
        (MetricUnit::Verdict, &[0.0, 1.0], 1.0, 0.0),
    ] {
        let measured = samples(unit, measured);
        assert!(measured.agree_with(Some(agrees)), "{agrees}");
        assert!(!measured.agree_with(Some(misses)), "{misses}");
        assert!(!measured.agree_with(None));
    }
}

#[test]
fn a_miss_must_be_listed_and_what_is_listed_must_be_a_miss() {
    let count = |predicted, is_listed: bool| {
        let row = ComparedMetric {
            id: "a".to_owned(),
            title: String::new(),
            preset: String::new(),
            measured: samples(MetricUnit::Ms, &[200.0]),
            predicted: Some(predicted),
            written_down: None,
            reason: is_listed.then(String::new),
        };
        let table = ComparisonTable {
            delay_ms: 100,
            system: "",
            server: String::new(),
            cores: 1,
            load: 0.0,
            rows: vec![row],
        };
        let listed = is_listed.then(|| Miss {
            figures: vec!["a".to_owned()],
            delays_ms: vec![100],
            reason: String::new(),
        });
        complaints(&[table], listed.as_slice()).len()
    };
    assert_eq!([count(200.0, false), count(900.0, true)], [0, 0]);
    assert_eq!([count(900.0, false), count(200.0, true)], [1, 1]);
}

#[test]
fn each_figure_is_read_from_a_log() {
    let read = |writes: Json, read: &str, of: &str| {
        let look = json!({ "read": ["x"], "as": "r" });
        let scenario = json!({
            "clients": [{ "name": "A", "does": writes }, { "name": "B", "does": [look, look, look] }],
            "limits": { "time_ms": 100 }
        });
        let log = json!({
            "A": [[0, 10, true, null], [20, 50, true, null], [60, null, false, null]],
            "B": [[30, 31, true, 2], [55, 56, true, 1], [70, 80, false, null]]
        });
        let figure = json!({ "read": read, "of": of, "title": "" });
        let figure: Metric = serde_json::from_value(figure).unwrap();
        figure
            .samples(&scenario, &[serde_json::from_value(log).unwrap()])
            .sorted
    };
    let writes = || json!([1, 2, 3].map(|value| json!({ "write": { "x": value }, "as": "w" })));
    assert_eq!(read(writes(), "latency", "w"), [10.0, 30.0, 40.0]);
    assert_eq!(read(writes(), "duration", "r"), [50.0]);
    assert_eq!(read(writes(), "outage", "w"), [50.0]);
    assert_eq!(read(writes(), "answered", "w"), [0.0, 1.0, 1.0]);
    assert_eq!(read(writes(), "failed", "w"), [0.0, 0.0, 1.0]);
    assert_eq!(read(writes(), "served", "r"), [25.0]);
    assert_eq!(read(writes(), "stale", "r"), [0.0, 1.0]);
    assert_eq!(read(writes(), "unacknowledged", "r"), [0.0, 1.0]);
    assert_eq!(read(writes(), "goes_back", "r"), [1.0]);
    let add = json!({ "add": { "x": 1 }, "as": "w" });
    assert_eq!(read(json!([add, add, add]), "lost", "w"), [1.0]);
}
