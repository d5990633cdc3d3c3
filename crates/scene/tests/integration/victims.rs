//! Red marks the person who suffers a violation, and the replicas that caused it.

use crate::common::reading::has;
use crate::common::{Watched, shipped};
use replication::promise::{Promise, Violation};
use replication::scenario::Scenario;
use scene::stage::Actor;

/// The names of the red people and of the red replicas, when a promise is broken for the first time.
fn red(story: Scenario, promise: Promise) -> Option<(Violation, Vec<String>, Vec<String>)> {
    let mut watched = Watched::of(story).at_ms(u64::MAX / 1000);
    let mut all = watched.run().violations().iter();
    let first = all.find(|it| it.promise == promise)?.clone();
    let at = watched.run().records()[first.at.index()].at;
    watched.seek_ms(at.0.div_ceil(1000));
    let stage = scene::stage(watched.run(), &watched.index, 1200.0, 600.0, Some(&first));
    let names = |actors: &[Actor]| {
        let red = actors.iter().filter(|it| has(&it.class, "bad"));
        red.map(|it| it.name.clone()).collect()
    };
    Some((first, names(&stage.clients), names(&stage.nodes)))
}

fn story(name: &str) -> Scenario {
    let found = shipped().into_iter().find(|(file, _)| file.contains(name));
    found.expect("a shipped story").1
}

#[test]
fn in_every_story_the_red_person_is_the_one_who_suffers() {
    let mut victims = 0;
    for (file, story) in shipped() {
        for promise in story
            .expect
            .broken
            .iter()
            .copied()
            .filter(|promise| promise.is_standard())
        {
            let (violation, people, _) = red(story.clone(), promise).expect("it is broken");
            // The monitors begin their words with the person who was harmed, if there is one.
            let words = match promise {
                Promise::NoAckedWriteLost => &violation.sentence,
                Promise::WritesFollowReads => continue,
                _ => &violation.title,
            };
            let mut names = story.names.clients.iter();
            if let Some(victim) = names.find(|name| words.starts_with(name.as_str())) {
                assert!(people.contains(victim), "{file}: {people:?}: {words}");
                victims += 1;
            }
        }
    }
    assert!(victims > 50, "{victims}");
}

#[test]
fn the_winner_of_a_conflict_is_not_red() {
    for (name, loser) in [
        ("highest-version", "Taro"),
        ("the-clock-decides", "Taro"),
        ("two-titles", "Nora"),
        ("trap-two-writes", "Alice"),
    ] {
        let (_, people, _) =
            red(story(name), Promise::NoSilentOverwrite).expect("a write is dropped");
        assert_eq!(people, [loser], "{name}");
    }
}

#[test]
fn the_red_replicas_are_those_without_the_write() {
    let cases: [(_, _, &[&str]); 5] = [
        ("power-cut", Promise::NoAckedWriteLost, &["L", "F1", "F2"]),
        (
            "not-a-backup",
            Promise::NoAckedWriteLost,
            &["L", "F1", "F2"],
        ),
        ("leader-crash-async", Promise::NoAckedWriteLost, &["F2"]),
        ("hint-expires", Promise::Convergence, &["C"]),
        ("repaired-only-where-read", Promise::Convergence, &["C"]),
    ];
    for (name, promise, lacking) in cases {
        let (.., nodes) = red(story(name), promise).expect("it is broken");
        assert_eq!(nodes, lacking, "{name}");
    }
}
