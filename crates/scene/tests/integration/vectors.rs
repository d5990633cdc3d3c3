//! Version vectors and vector clocks: on the stage, in the diagram and in the log.

use narration::describe_for_log;
use scene::diagram::{DiagramView, Window};
use scene::{space_time, stage};

use crate::common::reading::texts;
use crate::common::{Watched, shipped};

/// Figure 3 of the paper about Dynamo. Each writer asks the node of its own region.
const DYNAMO: &str = r#"{ "version": 1, "title": "T",
  "regions": [{ "name": "x" }, { "name": "y" }, { "name": "z" }],
  "protocol": { "kind": "leaderless", "coordinator": "node", "versions": "dotted" },
  "network": { "jitter": 1, "replication_lag_ms": 5, "distance_ms": 20 }, "reads": { "policy": "nearest" },
  "clients": [
    { "name": "Ann", "region": "x", "does": [{ "write": { "k": "D1" } }, { "read": ["k"] }, { "write": { "k": "D2" } },
      { "wait_ms": 700, "read": ["k"] }, { "write": { "k": "D5" } }] },
    { "name": "Bob", "region": "y", "does": [{ "wait_ms": 400, "read": ["k"] }, { "write": { "k": "D3" } }] },
    { "name": "Cyd", "region": "z", "does": [{ "wait_ms": 400, "read": ["k"] }, { "write": { "k": "D4" } }] }] }"#;

fn log(watched: &Watched) -> String {
    let records = watched.run().records().iter();
    let lines =
        records.filter_map(|record| describe_for_log(watched.run(), &watched.index, record.seq));
    lines.collect::<Vec<String>>().join("\n")
}

fn in_diagram(watched: &Watched, to_ms: u64) -> Vec<String> {
    let view = DiagramView {
        window: Window::new(0, 1000 * to_ms),
        ..DiagramView::default()
    };
    let words =
        space_time(watched.run(), &watched.index, (1440.0, 560.0), view, None).labels_at(u64::MAX);
    let texts = texts(&words, "f-plain").into_iter().map(str::to_owned);
    texts
        .filter(|text| text.contains(['[', '(']) || text.contains("waits"))
        .collect()
}

fn said_of(watched: &Watched, node: usize) -> String {
    let mut stage = stage(watched.run(), &watched.index, 1440.0, 568.0, None);
    stage.nodes.swap_remove(node).aria
}

fn story(name: &str) -> replication::scenario::Scenario {
    shipped()
        .into_iter()
        .find(|(file, _)| file == name)
        .expect("a shipped story")
        .1
}

#[test]
fn dynamo_s_figure_has_its_vectors() {
    let watched = Watched::new(DYNAMO).at_ms(1500);
    let figure = [
        "D1 [A 1]",
        "D2 [A 2]",
        "D3 [A 2, B 1]",
        "D4 [A 2, C 1]",
        "D5 [A 3, B 1, C 1]",
    ];
    // The lane beside each vector has its value.
    assert_eq!(in_diagram(&watched, 1500), figure.map(|it| &it[3..]));
    let log = log(&watched);
    assert!(figure.iter().all(|version| log.contains(version)), "{log}");
    assert!(said_of(&watched, 0).contains("#5 is [A 3, B 1, C 1]"));
}

#[test]
fn a_write_that_waits_says_for_which_one() {
    let mut watched = Watched::of(story("the-answer-waits")).at_ms(1500);
    assert!(said_of(&watched, 2).contains("#2 waits for #1"));
    assert!(in_diagram(&watched, 1500).contains(&"I do. waits for Who takes Friday?".to_owned()));
    assert!(log(&watched).contains("Tokyo holds back #2 [New York 1, London 1]: it waits for #1."));
    watched.seek_ms(3000);
    assert!(said_of(&watched, 2).ends_with("its vector clock is [New York 1, London 1]"));
}

#[test]
fn events_have_vector_clocks_if_the_scenario_asks_for_them() {
    let chain = story("chain");
    assert_eq!(
        in_diagram(&Watched::of(chain.clone()).at_ms(700), 700),
        [""; 0]
    );
    let watched = Watched::of(chain.with("/show_clocks", true.into()).unwrap()).at_ms(700);
    // Ann sends to L, L to F1, and F1 to F2. The lanes are Ann, Bob, L, F1, F2 and the manager.
    let clocks = [
        "(1,0,0,0,0,0)",
        "(1,0,1,0,0,0)",
        "(1,0,2,0,0,0)",
        "(1,0,2,1,0,0)",
        "(1,0,2,2,0,0)",
    ];
    assert_eq!(in_diagram(&watched, 700), clocks);
}

#[test]
fn the_ends_of_a_chain_follow_its_repairs() {
    let mut watched = Watched::of(story("chain")).at_ms(2500);
    assert!(said_of(&watched, 1).contains("it is not in the chain"));
    assert!(said_of(&watched, 2).contains("it is the tail"));
    watched.seek_ms(4000);
    assert!(said_of(&watched, 1).contains("it is the tail"));
    assert!(log(&watched).contains("From head to tail, the chain is now L, F2 and F1."));
}
