//! A pinned figure: its names, first values and lines, and no proxy where clients coordinate.

use narration::{caption, describe_for_log, key_moments, timed_lines};
use replication::scenario::Scenario;
use scene::{stage, text_alternative};
use serde_json::json;

use crate::common::Watched;
use crate::common::reading::{can_be_read, texts};

fn figure() -> Scenario {
    Scenario::from_document(json!({
        "version": 1, "title": "A read that misses",
        "protocol": { "kind": "leaderless", "names": ["Oslo", "Lima", "Pune"], "w": 2, "r": 1, "coordinator": "client" },
        "start": { "x": 0 },
        "clients": [
            { "name": "Alice", "does": [{ "write": { "x": 1 }, "say": "Two copies have it." }] },
            { "name": "Bob", "does": [{ "wait_ms": 500, "read": ["x"], "ask": ["Pune"], "say": "Bob asked the third." }] },
        ],
        "script": [{ "at_ms": 750, "say": "It is on its way." }, { "at_ms": 1000, "cut": "Alice", "from": "Pune" }],
        "deliveries": [{ "message": "store", "from": "Alice", "to": "Pune", "at_ms": 900 }],
    }))
    .expect("valid")
}

#[test]
fn each_line_is_said_at_its_moment_and_time_waits_there() {
    let mut watched = Watched::of(figure()).at_ms(9_000);
    let stops = key_moments(watched.run(), &watched.index);
    let lines = timed_lines(watched.run(), &watched.index);
    assert!(lines.len() == 3 && lines.iter().all(|(at, _)| stops.contains(at)));
    for (ms, said) in [
        (400, "Two copies have it."),
        (749, "Bob asked the third."),
        (750, "It is on its way."),
    ] {
        watched.seek_ms(ms);
        assert_eq!(caption(watched.run(), &watched.index, None).headline, said);
    }
    watched.seek_ms(600);
    let lit = watched.run().violations().first();
    assert_eq!(
        caption(watched.run(), &watched.index, lit).headline,
        "Bob asked the third."
    );
}

#[test]
fn a_screen_reader_hears_the_first_values() {
    let watched = Watched::of(figure()).at_ms(0);
    let lines = text_alternative(watched.run(), &watched.index);
    assert!(lines.contains(&"Pune shows x 0.".to_owned()), "{lines:?}");
}

#[test]
fn nothing_shows_a_proxy_and_a_cut_hits_one_wire() {
    let mut watched = Watched::of(figure());
    for ms in [0, 38, 100, 505, 1_100] {
        watched.seek_ms(ms);
        let (run, index) = (watched.run(), &watched.index);
        let mut words = text_alternative(run, index);
        words.extend(
            run.records()
                .iter()
                .filter_map(|it| describe_for_log(run, index, it.seq)),
        );
        words.push(caption(run, index, None).text);
        let words = words.join("\n").to_lowercase();
        assert!(
            !words.contains("proxy") && !words.contains("the client"),
            "{words}"
        );
    }
    let stage = stage(watched.run(), &watched.index, 700.0, 380.0, None);
    assert_eq!(stage.nodes.len(), 3);
    assert_eq!(stage.wires.iter().filter(|wire| wire.is_cut).count(), 1);
}

#[test]
fn long_names_fit_on_every_stage() {
    let names = ["one", "two", "three"].map(|it| format!("The replica in the far north, no. {it}"));
    for kind in ["single_leader", "multi_leader", "leaderless"] {
        let long = Scenario::from_document(json!({
            "version": 1, "title": "Long names", "protocol": { "kind": kind, "names": names },
            "clients": [{ "name": "Alice", "does": [{ "write": { "x": 1 } }, { "read": ["x"] }] }],
        }));
        let watched = Watched::of(long.expect("valid")).at_ms(300);
        for (width, height) in [(360.0, 420.0), (700.0, 380.0), (1200.0, 600.0)] {
            can_be_read(
                &stage(watched.run(), &watched.index, width, height, None),
                kind,
            );
        }
    }
}

#[test]
fn names_of_a_usual_length_are_not_cut_short() {
    let followers = Scenario::from_document(json!({
        "version": 1, "title": "Followers",
        "protocol": { "kind": "single_leader", "names": ["Leader", "Follower 1", "Follower 2"] },
        "clients": [{ "name": "Alice", "does": [{ "write": { "x": 1 } }] }],
    }));
    let watched = Watched::of(followers.expect("valid")).at_ms(300);
    for (width, height) in [(360.0, 420.0), (700.0, 380.0), (1200.0, 600.0)] {
        for node in stage(watched.run(), &watched.index, width, height, None).nodes {
            assert_eq!(texts(&node.shapes, "name"), [&*node.name], "{width}");
        }
    }
}
