//! The stage explains without a caption: it draws the wait, the quorums, and each broken promise.

use narration::{CaptionTime, caption, caption_time};
use replication::primitives::ids::PartitionId;
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::trace::Kind;
use run_index::{Moment, draws_proxy};
use scene::shapes::geometry::Rect;
use scene::stage::{Actor, Stage, stage_without_verdicts};
use scene::{Form, stage};

use crate::common::reading::{can_be_read, has, having, texts};
use crate::common::{Watched, shipped};

const DESK: (f64, f64) = (1440.0, 590.0);

/// Alice writes $100 and then $40, and Bob reads. `fields` are the protocol, and whatever else the scenario needs.
fn bank(fields: &str) -> Watched {
    bank_read_at(2050, fields)
}

fn bank_read_at(read_ms: u64, fields: &str) -> Watched {
    Watched::new(&format!(
        r#"{{ "version": 1, "title": "Bank", "story": "Alice pays.", "seed": 6, {fields},
        "network": {{ "replication_lag_ms": 320, "jitter": 4, "client_ms": 25 }},
        "shown_as": {{ "balance": "money" }},
        "clients": [
          {{ "name": "Alice", "does": [{{ "wait_ms": 10, "write": {{ "balance": 100 }} }}, {{ "wait_ms": 1500, "write": {{ "balance": 40 }} }}] }},
          {{ "name": "Bob", "does": [{{ "wait_ms": {read_ms}, "read": ["balance"] }}] }}
        ] }}"#
    ))
}

fn led(mode: &str, nodes: usize) -> Watched {
    bank(&format!(
        r#""protocol": {{ "kind": "single_leader", "nodes": {nodes}, "ack": {{ "mode": "{mode}" }} }}"#
    ))
}

fn leaderless(nodes: usize, quorums: (usize, usize), script: &str) -> Watched {
    bank(&quorum_fields(nodes, quorums, script))
}

fn quorum_fields(nodes: usize, (w, r): (usize, usize), script: &str) -> String {
    format!(
        r#""protocol": {{ "kind": "leaderless", "nodes": {nodes}, "copies": {nodes}, "w": {w}, "r": {r}, "coordinator": "proxy", "reads_sent_to": "all" }}, "script": [{script}]"#
    )
}

fn look(watched: &Watched, (width, height): (f64, f64)) -> Stage {
    stage(watched.run(), &watched.index, width, height, None)
}

/// How many slots are filled, and how many there are.
fn slots(actor: &Actor) -> (usize, usize) {
    (
        having(&actor.shapes, "slot filled").len(),
        having(&actor.shapes, "slot").len(),
    )
}

#[test]
fn each_mode_has_its_own_wait_at_rest() {
    for (mode, nodes, need, words) in [
        ("async", 3, 1, "waits for nobody"),
        ("semi_sync", 3, 2, "waits for 2 copies"),
        ("sync", 3, 3, "waits for 3 copies"),
        ("quorum", 3, 2, "waits for a majority"),
        ("quorum", 7, 4, "waits for a majority"),
    ] {
        for size in [DESK, (390.0, 400.0), (700.0, 300.0)] {
            for (ms, filled) in [(0, 0), (9000, need)] {
                let stage = look(&led(mode, nodes).at_ms(ms), size);
                assert_eq!(slots(&stage.nodes[0]), (filled, need), "{mode} at {ms} ms");
                assert_eq!(texts(&stage.nodes[0].shapes, "wait").join(" "), words);
            }
        }
    }
}

/// Alice writes `a`, which is in the first of two partitions. Then `fault` happens, and she writes `b`, which is in the second.
fn two_partitions(ack: &str, fault: &str) -> Watched {
    Watched::new(&format!(
        r#"{{ "version": 1, "title": "Two partitions", "seed": 2,
        "protocol": {{ "kind": "single_leader", "nodes": 3, "partitions": 2, {ack} }},
        "network": {{ "replication_lag_ms": 20, "client_ms": 10 }},
        "clients": [{{ "name": "Alice", "does": [{{ "wait_ms": 200, "write": {{ "a": 1 }} }}, {{ "wait_ms": 1000, "write": {{ "b": 1 }} }}] }}],
        "script": [{{ "at_ms": 1000, {fault} }}], "limits": {{ "time_ms": 5000 }} }}"#
    ))
}

#[test]
fn slots_follow_the_partition_of_their_write() {
    let ack = r#""ack": { "mode": "semi_sync", "timeout_ms": 300 }"#;
    let mut watched = two_partitions(ack, r#""cut": ["F1", "F2"]"#);
    // The write of `b` waits for a follower, until its partition alone falls back to async.
    for (ms, expected) in [(1400, (1, 2)), (1700, (1, 1))] {
        watched.seek_ms(ms);
        assert_eq!(slots(&look(&watched, DESK).nodes[0]), expected, "{ms} ms");
    }
}

#[test]
fn each_partition_has_its_own_in_sync_set() {
    let ack = r#""ack": { "mode": "in_sync", "min": 1, "timeout_ms": 1000 }, "heartbeat_ms": 50, "failure_timeout_ms": 500"#;
    let mut watched = two_partitions(ack, r#""crash": "L""#);
    let mut has_differed = false;
    for ms in (1600..2400).step_by(20) {
        watched.seek_ms(ms);
        let moment = Moment::new(watched.run(), &watched.index);
        let [first, second] = [0, 1].map(|index| moment.in_sync_members(PartitionId(index)));
        has_differed |= first != second;
        assert_eq!(first, 0b110, "{ms} ms");
    }
    assert!(has_differed);
}

#[test]
fn slots_fill_one_by_one_and_the_write_is_saved_only_when_all_are_full() {
    let is_leaderless = |watched: &Watched| watched.run().scenario().structure.proxy().is_some();
    for mut watched in [led("sync", 3), leaderless(5, (3, 2), "")] {
        let mut seen = Vec::new();
        for ms in 11..1500 {
            watched.seek_ms(ms);
            let stage = look(&watched, DESK);
            let alice = &stage.clients[0];
            let (filled, all) = slots(if is_leaderless(&watched) {
                alice
            } else {
                &stage.nodes[0]
            });
            assert_eq!(all, 3);
            let status = texts(&alice.shapes, "status");
            assert!(
                status == ["saving…"] || (status == ["saved ✓"] && filled == 3),
                "{ms} ms"
            );
            seen.push(filled);
        }
        seen.dedup();
        assert!(seen.is_sorted() && seen.len() > 2, "{seen:?}");
        assert_eq!((seen[0], seen[seen.len() - 1]), (0, 3));
    }
}

/// The copies that have a shape of this class.
fn marked<'a>(stage: &'a Stage, class: &str) -> Vec<&'a str> {
    let marked = stage
        .nodes
        .iter()
        .filter(|node| !having(&node.shapes, class).is_empty());
    marked.map(|node| node.name.as_str()).collect()
}

#[test]
fn the_bars_overlap_exactly_if_w_and_r_are_more_than_n() {
    for n in 1..=12 {
        for (w, r) in (1..=n).flat_map(|w| (1..=n).map(move |r| (w, r))) {
            let mut watched = leaderless(n, (w, r), "");
            // Before the first write, during a write, and after a read.
            for (ms, size) in [(0, DESK), (100, (390.0, 420.0)), (4000, (700.0, 271.0))] {
                watched.seek_ms(ms);
                let signs = look(&watched, size).signs;
                let [write, read]: [Rect; 2] = ["quorum-bar by-w", "quorum-bar by-r"]
                    .map(|classes| having(&signs, classes)[0].bounds().expect("a bar"));
                let signs_of_overlap = [
                    write.right() > read.x,
                    having(&signs, "quorum-shared").len() == 1,
                    having(&signs, "quorum-gap").is_empty(),
                    texts(&signs, "quorum-sum t-ok") == ["W + R > N"],
                ];
                assert_eq!(
                    signs_of_overlap,
                    [w + r > n; 4],
                    "N {n}, W {w}, R {r} at {ms} ms"
                );
                assert_eq!(having(&signs, "quorum-cell").len(), n);
            }
        }
    }
}

#[test]
fn the_bars_promise_nothing_for_a_sloppy_quorum_or_for_quorums_by_region() {
    for fields in [
        r#""protocol": { "kind": "leaderless", "nodes": 4, "copies": 3, "w": 2, "r": 2, "quorum": "sloppy" }"#,
        r#""regions": [{ "name": "a", "nodes": 2 }, { "name": "b", "nodes": 2 }], "protocol": { "kind": "leaderless", "copies": 4, "r": 3, "write_quorum": "own_region" }"#,
    ] {
        let signs = look(&bank(fields).at_ms(0), DESK).signs;
        assert_eq!(texts(&signs, "quorum-sum t-muted"), ["W + R > N"]);
        assert!(having(&signs, "quorum-shared").is_empty());
    }
}

#[test]
fn a_copy_with_both_marks_is_lit_and_the_read_finds_the_write_exactly_if_there_is_one() {
    let mut missed = 0;
    for (r, read_ms) in (1..=5).flat_map(|r| [1800, 1900, 2050].map(|ms| (r, ms))) {
        let mut watched = bank_read_at(read_ms, &quorum_fields(5, (1, r), "")).at_ms(9000);
        let answer = watched
            .run()
            .records()
            .iter()
            .find(|record| matches!(record.kind, Kind::Saw { .. }));
        watched.run.seek(answer.expect("Bob reads").at);
        let stage = look(&watched, DESK);
        let (mut both, answered) = (marked(&stage, "by-w"), marked(&stage, "by-r"));
        both.retain(|copy| answered.contains(copy));
        assert_eq!(
            (answered.len(), marked(&stage, "overlap")),
            (r, both.clone())
        );
        assert_eq!(
            texts(&stage.clients[1].shapes, "value") == ["balance: $40"],
            !both.is_empty(),
            "R {r} at {read_ms} ms"
        );
        missed += usize::from(both.is_empty());
    }
    assert!((1..15).contains(&missed), "{missed}");
}

#[test]
fn above_five_copies_a_write_on_its_way_to_them_is_a_dot() {
    for (nodes, text) in [(5, "$100"), (6, "")] {
        let watched = leaderless(nodes, (2, 2), "").at_ms(100);
        let mut flights =
            scene::flights(watched.run(), &watched.index, &look(&watched, DESK), None);
        flights.retain(|flight| flight.shape == scene::ChipShape::Replicate);
        assert!(
            flights.len() > 2
                && flights
                    .iter()
                    .all(|flight| flight.text == text && flight.hue.is_some())
        );
    }
}

#[test]
fn a_proxy_is_drawn_only_if_something_happens_to_it() {
    for (script, is_drawn) in [
        ("", false),
        (r#"{ "at_ms": 5, "crash": "A" }"#, false),
        (r#"{ "at_ms": 5, "cut": "A" }"#, false),
        (r#"{ "at_ms": 5, "crash": "proxy" }"#, true),
        (r#"{ "at_ms": 5, "cut": "A", "from": "proxy" }"#, true),
        (r#"{ "at_ms": 5, "cut": "Bob" }"#, true),
    ] {
        let watched = leaderless(3, (2, 2), script).at_ms(0);
        assert_eq!(draws_proxy(watched.run().scenario()), is_drawn, "{script}");
        assert_eq!(look(&watched, DESK).nodes.len(), 3 + usize::from(is_drawn));
    }
}

/// A shipped story, a moment after it first breaks a promise.
fn after(story: &str, promise: Promise) -> Watched {
    let found = shipped().into_iter().find(|(name, _)| name == story);
    let mut watched = Watched::of(found.expect("a shipped story").1);
    watched.run.seek(SimTime(u64::MAX));
    let violation = watched
        .run
        .violations()
        .iter()
        .find(|it| it.promise == promise);
    let at = watched.run.records()[violation.expect("it is broken").at.index()].at;
    watched.at_ms(at.0 / 1000 + 20)
}

fn victim(stage: &Stage) -> &Actor {
    let mut harmed = stage
        .clients
        .iter()
        .filter(|person| has(&person.class, "bad"));
    harmed.next().expect("somebody is harmed")
}

#[test]
fn each_of_the_three_violations_has_its_own_picture_without_being_in_focus() {
    for (story, promise, sign, words) in [
        (
            "double-transfer",
            Promise::ReadYourWrites,
            "pill",
            &["Alice", "Read your writes", "wrote", "$40", "saw", "$100"][..],
        ),
        (
            "vanishing-comment",
            Promise::MonotonicReads,
            "pill",
            &[
                "Alice",
                "Monotonic reads",
                "first",
                "Great photo!",
                "then",
                "empty",
            ],
        ),
        (
            "answer-before-question",
            Promise::ConsistentPrefix,
            "gap",
            &["Carol", "Consistent prefix", "question missing", "At five."],
        ),
    ] {
        let watched = after(story, promise);
        for size in [DESK, (390.0, 400.0)] {
            let stage = look(&watched, size);
            let shapes = &victim(&stage).shapes;
            assert_eq!(texts(shapes, ""), words);
            assert!(!having(shapes, sign).is_empty());
            assert_eq!(having(shapes, promise.name()).len(), 1);
        }
        let asked = watched.run().violations().first();
        let exam = stage_without_verdicts(watched.run(), &watched.index, DESK, asked);
        for group in exam.groups() {
            assert!(!has(group.class, "bad"), "{story}");
            for class in ["bad", "t-bad", "harmed", "halo", "gap", "broken", "of-read"] {
                assert!(having(&group.shapes, class).is_empty(), "{story}: {class}");
            }
        }
    }
}

#[test]
fn of_two_writers_only_the_one_whose_write_was_dropped_is_red() {
    for story in ["the-clock-decides", "highest-version"] {
        let watched = after(story, Promise::NoSilentOverwrite);
        let mut all = watched.run().violations().iter();
        let dropped = all.find(|it| it.promise == Promise::NoSilentOverwrite);
        let stage = stage(watched.run(), &watched.index, DESK.0, DESK.1, dropped);
        let red = stage
            .clients
            .iter()
            .filter(|person| has(&person.class, "bad"));
        let red: Vec<&str> = red.map(|person| person.name.as_str()).collect();
        assert_eq!(red, ["Taro"], "{story}");
    }
}

#[test]
fn harm_stays_until_the_next_thing_happens_to_the_person() {
    let watched = after("double-transfer", Promise::ReadYourWrites);
    let ms = watched.run().now().0 / 1000;
    // Alice pays again 500 ms after her read.
    let watched = watched.at_ms(ms + 450);
    assert_eq!(victim(&look(&watched, DESK)).name, "Alice");
    let stage = look(&watched.at_ms(ms + 490), DESK);
    assert_eq!(texts(&stage.clients[0].shapes, "status"), ["saving…"]);
    assert_eq!(stage.clients[0].class, "person");
}

#[test]
fn the_playground_has_its_words_in_few_sizes_that_can_be_read() {
    for nodes in 2..=7 {
        let all = ["async", "semi_sync", "sync", "quorum"].map(|mode| led(mode, nodes));
        for mut watched in all.into_iter().chain([leaderless(nodes, (2, 2), "")]) {
            watched.seek_ms(9000);
            for size in [
                DESK,
                (1366.0, 460.0),
                (1060.0, 590.0),
                (700.0, 450.0),
                (390.0, 400.0),
            ] {
                let stage = look(&watched, size);
                can_be_read(&stage, &format!("{nodes} copies"));
                let groups = stage.groups().into_iter().flat_map(|group| group.shapes);
                let buttons = stage.buttons().into_iter().flat_map(|button| button.shapes);
                let mut sizes = Vec::new();
                for shape in groups.chain(buttons) {
                    if let Form::Text(_, _, font, text) = shape.form {
                        assert!(
                            font >= if size.0 < 480.0 { 11.0 } else { 12.0 },
                            "{text} on {size:?}"
                        );
                        assert!(!text.ends_with('…'), "{text} on {size:?}");
                        if !sizes.contains(&font) {
                            sizes.push(font);
                        }
                    }
                }
                assert!(sizes.len() <= 3, "{sizes:?}");
            }
        }
    }
}

#[test]
fn the_first_line_becomes_an_introduction_and_a_later_one_stands() {
    let story = shipped().into_iter().find(|it| it.0 == "double-transfer");
    let mut watched = Watched::of(story.expect("a story").1);
    let mut about = |ms| {
        watched.seek_ms(ms);
        let (run, index) = (watched.run(), &watched.index);
        (
            caption(run, index, None).headline,
            caption_time(run, index, None) == Some(CaptionTime::WholeStory),
        )
    };
    // The read is wrong at 1189.956 ms, and the follower has the write 40 ms later.
    assert_eq!(
        [0, 900, 1190, 1500].map(&mut about),
        [
            ("Alice puts $100 into her account.", false),
            ("Alice puts $100 into her account.", true),
            ("Her payment is missing.", false),
            ("Her payment is missing.", false)
        ]
        .map(|(headline, is_first)| (headline.to_owned(), is_first))
    );
}

#[test]
fn the_marks_of_a_write_come_one_by_one_and_go_when_one_of_its_copies_crashes() {
    let stored = |watched: &Watched| marked(&look(watched, DESK), "by-w").len();
    let mut watched = leaderless(3, (3, 1), r#"{ "at_ms": 8000, "crash": "A" }"#);
    let mut seen: Vec<usize> = Vec::new();
    for ms in (0..1500).step_by(5) {
        watched.seek_ms(ms);
        seen.push(stored(&watched));
    }
    seen.dedup();
    assert_eq!(seen[..4], [0, 1, 2, 3]);
    assert_eq!(stored(&watched.at_ms(7999)), 3);
    let crashed = leaderless(3, (3, 1), r#"{ "at_ms": 8000, "crash": "A" }"#).at_ms(8001);
    assert_eq!(stored(&crashed), 0);
}

#[test]
fn copies_are_called_by_their_roles_unless_they_have_names() {
    let names = |text: &str| {
        let scenario = text_form::read(text).expect("a story").scenario;
        let stage = look(&Watched::of(scenario), DESK);
        Vec::from_iter(
            stage
                .nodes
                .iter()
                .flat_map(|node| texts(&node.shapes, "name")),
        )
        .join(", ")
    };
    let usual = "leader L, followers F1, F2\nAnn writes x = 1";
    assert_eq!(names(usual), "Leader, Follower 1, Follower 2");
    assert_eq!(names(&format!("{usual}\nL crashes")), names(usual));
    assert_eq!(names(&usual.replace("F2", "Lima")), "L, F1, Lima");
}

#[test]
fn on_a_phone_people_are_above_the_leader_and_its_followers_are_in_a_row_below() {
    for nodes in 2..=12 {
        for size in [(390.0, 510.0), (390.0, 340.0)] {
            let stage = look(&led("sync", nodes), size);
            let (leader, first) = (stage.nodes[0].rect, stage.nodes[1].rect);
            assert!(
                stage.clients[0].rect.bottom() < leader.y && leader.bottom() < first.y,
                "{nodes} on {size:?}"
            );
            assert!(
                stage.nodes[1..].iter().all(|node| node.rect.y == first.y),
                "{nodes} on {size:?}"
            );
        }
    }
}
