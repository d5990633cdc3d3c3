//! What is on the stage, and whether it can be read.

use scene::shapes::geometry::{Point, Rect};
use scene::stage::{Stage, stage_without_verdicts};
use scene::{SceneIndex, stage};

use crate::common::reading::{can_be_read, has, having, labels, texts};
use crate::common::{
    FAILOVER, MANAGED, QUORUM, SLOPPY, STALE_READ, TWO_LEADERS, Watched, busy, interactions,
    shipped,
};

const SIZES: [(f64, f64); 11] = [
    (390.0, 400.0),
    (700.0, 300.0),
    (700.0, 450.0),
    (1366.0, 460.0),
    (1440.0, 590.0),
    (320.0, 300.0),
    (360.0, 420.0),
    (390.0, 460.0),
    (680.0, 420.0),
    (820.0, 500.0),
    (1060.0, 560.0),
];

fn look(watched: &Watched, (width, height): (f64, f64)) -> Stage {
    stage(watched.run(), &watched.index, width, height, None)
}

#[test]
#[ignore = "slow"]
fn everything_written_can_be_read_in_every_shipped_scenario() {
    for (name, scenario) in shipped() {
        let mut watched = Watched::of(scenario);
        for ms in [0, 40, 300, 1100, 2700, 5400, 9900] {
            watched.seek_ms(ms);
            for size in SIZES {
                can_be_read(&look(&watched, size), &format!("{name} at {ms} ms"));
            }
        }
    }
}

#[test]
fn everything_written_can_be_read_in_every_interaction() {
    for (name, scenario) in interactions() {
        let mut watched = Watched::of(scenario);
        for ms in [60, 350, 700, 1200, 2600] {
            watched.seek_ms(ms);
            for size in [(390.0, 460.0), (680.0, 420.0), (1060.0, 560.0)] {
                can_be_read(&look(&watched, size), &format!("{name} at {ms} ms"));
            }
        }
    }
}

#[test]
fn everything_written_can_be_read_however_many_there_are() {
    for leaderless in [false, true] {
        for (nodes, clients) in [(1, 1), (2, 3), (4, 6), (7, 2), (12, 6), (12, 12)] {
            let mut watched = Watched::new(&busy(leaderless, nodes, clients));
            for ms in [900, 1700, 3600] {
                watched.seek_ms(ms);
                for size in SIZES {
                    can_be_read(
                        &look(&watched, size),
                        &format!("{nodes} nodes, {clients} clients at {ms} ms"),
                    );
                }
            }
        }
    }
}

#[test]
fn on_a_phone_no_leader_has_half_a_name() {
    for (name, scenario) in shipped() {
        let watched = Watched::of(scenario).at_ms(1000);
        let stage = look(&watched, (390.0, 460.0));
        for card in stage
            .nodes
            .iter()
            .filter(|card| has(&card.class, "crowned"))
        {
            let drawn = texts(&card.shapes, "name");
            let whole = [&card.name, "Leader", "New leader", "Copy 1"];
            assert!(whole.iter().any(|it| drawn == [*it]), "{name}: {drawn:?}");
        }
    }
}

#[test]
fn places_do_not_change_while_a_run_goes_on() {
    for json in [STALE_READ, FAILOVER, QUORUM] {
        let mut watched = Watched::new(json);
        let places = |watched: &Watched| -> Vec<Rect> {
            look(watched, (820.0, 500.0))
                .actors()
                .map(|actor| actor.rect)
                .collect()
        };
        watched.seek_ms(0);
        let at_first = places(&watched);
        for ms in [500, 1200, 2300, 3000, 6000] {
            watched.seek_ms(ms);
            assert_eq!(places(&watched), at_first);
        }
    }
}

#[test]
fn a_stale_copy_has_the_colour_and_the_value_of_the_older_write() {
    let watched = Watched::new(STALE_READ).at_ms(1100);
    let stage = look(&watched, (820.0, 500.0));
    let [leader, follower, _] = &stage.nodes[..] else {
        panic!("three replicas");
    };
    assert!(has(&leader.class, "crowned") && !has(&follower.class, "crowned"));
    assert_eq!(having(&leader.shapes, "disc v2").len(), 1);
    assert_eq!(having(&follower.shapes, "disc v1").len(), 1);
    assert!(texts(&follower.shapes, "value")[0].ends_with("100"));
    assert_eq!(
        follower.aria,
        "Replica F1, follower, 1 entry and 124 ms behind the leader, shows balance 100, older than what was acknowledged"
    );
}

#[test]
fn after_a_failover_the_crown_moves_and_what_the_old_leader_has_alone_is_hatched() {
    let crowns = |stage: &Stage| -> Vec<usize> {
        stage
            .nodes
            .iter()
            .map(|node| having(&node.shapes, "crown").len())
            .collect()
    };
    let plain = look(&Watched::new(FAILOVER).at_ms(3500), (820.0, 500.0));
    assert!(
        plain
            .nodes
            .iter()
            .all(|it| having(&it.shapes, "cell").is_empty())
    );
    let watched = Watched::new(&FAILOVER.replacen('{', r#"{ "show_logs": true,"#, 1)).at_ms(2050);
    assert_eq!(crowns(&look(&watched, (820.0, 500.0))), [1, 0, 0]);
    let watched = watched.at_ms(3500);
    let stage = look(&watched, (820.0, 500.0));
    assert_eq!(
        (crowns(&stage)[0], crowns(&stage).iter().sum::<usize>()),
        (0, 1)
    );
    let old = &stage.nodes[0];
    assert!(!old.is_up && having(&old.shapes, "crashed").len() == 1);
    assert_eq!(having(&old.shapes, "cell c-discarded v2").len(), 1);
    let labels = labels(&stage).into_iter().map(|(words, _)| words);
    let epochs = Vec::from_iter(labels.filter(|words| ["e1", "e2"].contains(words)));
    assert_eq!(epochs, ["e1", "e1", "e1", "e2", "e1", "e2"]);
    assert!(old.aria.ends_with("1 entry will be discarded"));
    let exam = stage_without_verdicts(watched.run(), &watched.index, (820.0, 500.0), None);
    for class in ["hatch", "doomed", "c-discarded", "t-bad"] {
        assert!(
            exam.actors()
                .all(|actor| having(&actor.shapes, class).is_empty()),
            "{class}"
        );
    }
}

#[test]
fn the_violation_in_focus_shows_its_victim_and_its_cause() {
    let mut watched = Watched::new(STALE_READ).at_ms(4000);
    let first = watched.run().violations().first().cloned();
    let violation = first.expect("a stale read");
    let at = watched.run().records()[violation.at.index()].at;
    // The rings, the red wires, and what tags say of copies.
    let marks = |watched: &Watched, focus| {
        let stage = stage(watched.run(), &watched.index, 820.0, 500.0, focus);
        assert!(has(&stage.clients[0].class, "bad"));
        let rings = stage.nodes.iter().filter(|node| has(&node.class, "bad"));
        let wires = stage.wires.iter().filter(|it| has(&it.line.class, "bad"));
        let was = texts(&stage.signs, "noted").concat();
        (rings.count(), wires.count(), was)
    };
    // By now, the copy has the write.
    assert_eq!(marks(&watched, Some(&violation)), (0, 1, "100".to_owned()));
    assert_eq!(marks(&watched, None), (0, 0, String::new()));
    watched.run.seek(at);
    assert_eq!(marks(&watched, Some(&violation)), (1, 1, String::new()));
    assert_eq!(marks(&watched, None), (0, 1, String::new()));
}

#[test]
fn an_index_that_grew_with_its_run_equals_one_that_was_made_at_its_end() {
    for (name, scenario) in shipped() {
        let mut grown = Watched::of(scenario.clone());
        for ms in [5, 120, 900, 901, 3000, 7000] {
            grown.seek_ms(ms);
        }
        let at_once = Watched::of(scenario).at_ms(7000);
        for size in SIZES {
            assert_eq!(look(&grown, size), look(&at_once, size), "{name}");
        }
    }
}

#[test]
fn the_past_looks_the_same_after_the_future_is_known() {
    for (name, scenario) in shipped() {
        let fresh = Watched::of(scenario.clone()).at_ms(1300);
        let mut back = Watched::of(scenario);
        back.seek_ms(6000);
        back.seek_ms(1300);
        let size = (820.0, 500.0);
        assert_eq!(look(&fresh, size), look(&back, size), "{name}");
    }
}

#[test]
fn an_index_that_is_shown_another_run_starts_afresh() {
    let mut index = SceneIndex::new();
    let one = Watched::new(STALE_READ).at_ms(2000);
    let other = Watched::new(QUORUM).at_ms(2000);
    index.update(one.run());
    index.update(other.run());
    let expected = look(&other, (820.0, 500.0));
    assert_eq!(stage(other.run(), &index, 820.0, 500.0, None), expected);
}

#[test]
fn absurd_sizes_are_drawn_too() {
    let watched = Watched::new(STALE_READ).at_ms(1000);
    for size in [(0.0, 0.0), (-5.0, 10.0), (f64::NAN, 300.0), (1e6, 20.0)] {
        assert_eq!(look(&watched, size).nodes.len(), 3);
    }
}

#[test]
fn regions_are_grounds_with_their_nodes_and_clients_on_them() {
    let watched = Watched::new(MANAGED).at_ms(700);
    let stage = look(&watched, (820.0, 500.0));
    assert_eq!(texts(&stage.signs, "region-name"), ["us-east", "us-west"]);
    let grounds = having(&stage.backgrounds, "region");
    for actor in stage.actors() {
        let region = watched.run().scenario().structure.region_of(actor.place);
        let ground = grounds[usize::from(region.0)].bounds();
        assert!(
            ground.is_some_and(|ground| ground.contains_rect(actor.rect)),
            "{}",
            actor.name
        );
    }
    assert_eq!(texts(&stage.signs, "tag"), ["44 ms apart"]);
}

#[test]
fn what_is_still_on_its_way_to_a_leader_keeps_it_from_being_caught_up() {
    // Tokyo has the later title, so New York's will be dropped. But the later title has not arrived in New York yet.
    let titles = shipped()
        .into_iter()
        .find(|(name, _)| name.contains("two-titles"));
    let watched = Watched::of(titles.expect("a shipped story").1);
    let caught_up = |watched: &Watched| {
        let stage = look(watched, (820.0, 500.0));
        let cards = stage.nodes.iter();
        cards
            .map(|card| card.aria.contains("caught up"))
            .collect::<Vec<_>>()
    };
    let watched = watched.at_ms(881);
    assert_eq!(caught_up(&watched), [false, false]);
    assert_eq!(caught_up(&watched.at_ms(1_250)), [true, true]);
}

#[test]
fn a_failover_manager_is_a_box_without_a_value() {
    let watched = Watched::new(MANAGED).at_ms(700);
    let stage = look(&watched, (820.0, 500.0));
    let manager = stage.nodes.last().expect("a manager");
    assert_eq!(manager.class, "node manager");
    assert_eq!(texts(&manager.shapes, ""), ["manager"]);
}

#[test]
fn of_all_that_is_the_matter_one_thing_is_written_and_everything_is_said() {
    let mut watched = Watched::new(MANAGED);
    watched.seek_ms(1100);
    let stage = look(&watched, (1440.0, 590.0));
    let written = |stage: &Stage| {
        Vec::from_iter(stage.actors().map(|it| having(&it.shapes, "written").len()))
    };
    // The pause is the newest.
    assert_eq!(written(&stage), [0, 0, 0, 1, 0, 0, 0, 0]);
    assert_eq!(texts(&stage.nodes[3].shapes, "tag")[0], "paused for 100 ms");
    assert!(
        stage.nodes[1]
            .aria
            .contains("its clock is 200 ms behind, has it, and may answer")
    );
    assert!(having(&stage.nodes[0].shapes, "trimmed").is_empty());
    assert!(stage.nodes[0].aria.contains("its log begins after entry"));
    let paused = &stage.nodes[3];
    assert_eq!(having(&paused.shapes, "bars").len(), 1);
    assert!(paused.aria.contains("paused"));
    watched.seek_ms(2900);
    let stage = look(&watched, (1440.0, 590.0));
    assert_eq!(texts(&stage.nodes[2].shapes, "tag")[0], "disk lost");
    assert!(texts(&stage.signs, "tag").contains(&"+300 ms"));
}

/// The written note: whose it is, what it is about, and where it stands.
fn written_note(stage: &Stage) -> Option<(String, Point)> {
    stage.actors().find_map(|actor| {
        let card = *having(&actor.shapes, "written").first()?;
        Some((
            format!("{} {}", actor.name, card.class),
            card.bounds()?.centre(),
        ))
    })
}

#[test]
fn a_note_hardly_ever_leaves_its_subject_or_its_place_for_only_a_frame_or_two() {
    let is_same = |one: &(String, Point), other: &(String, Point)| {
        one.0 == other.0 && one.1.distance(other.1) < 10.0
    };
    let (mut seen, mut flickers) = (0, Vec::new());
    for (name, scenario) in shipped() {
        let mut watched = Watched::of(scenario);
        let note_at = |ms| {
            watched.seek_ms(ms);
            written_note(&look(&watched, (390.0, 420.0)))
        };
        let frames: Vec<_> = (1400..2400).step_by(20).map(note_at).collect();
        for frames in frames.windows(4) {
            let [Some(first), Some(next), _, Some(last)] = frames else {
                continue;
            };
            seen += 1;
            if !is_same(first, next) && is_same(first, last) {
                flickers.push(format!("{name}: {first:.0?}, {next:.0?}"));
            }
        }
    }
    assert!(
        seen > 1000 && 1000 * flickers.len() <= seen,
        "{seen}: {flickers:#?}"
    );
}

#[test]
fn a_cut_link_has_a_cross_where_messages_end() {
    let watched = Watched::new(TWO_LEADERS).at_ms(950);
    let stage = look(&watched, (820.0, 500.0));
    let cut: Vec<_> = stage.wires.iter().filter(|wire| wire.is_cut).collect();
    assert_eq!(cut.len(), 1, "between the leaders");
    assert_eq!(having(&stage.signs, "cut").len(), 1);
    assert_eq!(having(&stage.signs, "frontier").len(), 1);
    let lost = scene::loss_marks(watched.run(), &watched.index, &stage);
    assert!(!lost.is_empty());
    for mark in lost {
        assert!(mark.is_cut && mark.at.distance(cut[0].curve.at(0.5)) < 1.0);
    }
}

#[test]
fn siblings_are_side_by_side_in_their_colours() {
    let watched = Watched::new(TWO_LEADERS).at_ms(2300);
    for node in &look(&watched, (1440.0, 590.0)).nodes {
        assert_eq!(texts(&node.shapes, "value v2"), ["Blue"], "{}", node.name);
        assert_eq!(texts(&node.shapes, "value v3"), ["Red"], "{}", node.name);
        let tops: Vec<f64> = having(&node.shapes, "value")
            .iter()
            .filter_map(|it| Some(it.bounds()?.centre().y))
            .collect();
        assert!((tops[0] - tops[1]).abs() < 2.0, "{tops:?}");
    }
}

#[test]
fn a_substitute_bears_the_hints_that_it_keeps() {
    let watched = Watched::new(SLOPPY).at_ms(600);
    let stage = look(&watched, (1060.0, 560.0));
    let tags: Vec<Vec<&str>> = stage
        .nodes
        .iter()
        .map(|node| texts(&node.shapes, "tag"))
        .collect();
    assert_eq!(tags[3], ["2 hints for C"]);
    assert_eq!(tags.concat().len(), 1);
}

#[test]
fn a_leader_says_what_it_has_not_sent_yet() {
    let story = STALE_READ.replace(
        r#""lag_split": { "on_wire": 1 }"#,
        r#""lag_split": { "unsent": 1 }"#,
    );
    let mut watched = Watched::new(&story);
    watched.seek_ms(1100);
    let stage = look(&watched, (820.0, 500.0));
    let [leader, _, _] = &stage.nodes[..] else {
        panic!("three replicas");
    };
    assert!(
        leader
            .aria
            .contains("1 write still to be sent to F1 and F2"),
        "{}",
        leader.aria
    );
    assert_eq!(texts(&leader.shapes, "tag"), ["1 write not sent"]);
}

#[test]
fn a_payment_is_labelled_as_a_change_and_not_as_the_balance() {
    // Each of many leaders has its own result, so there the label stays after "done".
    for (system, ms) in [("leader A followers B", 30), ("leaders A, B  merge", 70)] {
        let text = format!("{system}\nstart balance = 100\nAnn removes 60 from balance");
        let scenario = text_form::read(&text).expect("a story").scenario;
        let stage = look(&Watched::of(scenario).at_ms(ms), (1366.0, 460.0));
        let mut amounts = Vec::from_iter(labels(&stage).into_iter().map(|(text, _)| text));
        amounts.retain(|text| text.contains("60"));
        assert_eq!(amounts, ["balance − 60"], "{system}");
    }
}
