//! Every story at its key moment: it can be read, and what decides it is drawn.

use narration::timed_lines;
use replication::primitives::ids::{KeyId, NodeId, Value};
use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::scenario::ProtocolKind;
use replication::trace::{Kind, Record};
use run_index::stale_answers;
use scene::export::still::Still;
use scene::shapes::geometry::Rect;
use scene::stage::{Stage, stage_without_verdicts};
use scene::{Flight, Form, SceneIndex, Shape, chip_position, loss_marks};
use serde_json::Value as Json;

use crate::common::reading::{faults, having, texts};
use crate::common::shipped;
use crate::gallery;
use crate::gallery::card::at_key_moment;

/// The stage on a desk, on a phone and in a figure of 700 px.
const STAGES: [(f64, f64); 3] = [(1440.0, 568.0), (390.0, 460.0), (700.0, 271.0)];

/// The stories that need more than copies, wires and screens, with the classes of the shape that shows their point.
#[rustfmt::skip]
const OBJECTS: &[(&str, &str)] = &[
    ("leader-crash-async", "lost-write"), ("leader-crash-quorum", "ballot cast"), ("two-titles", "struck"),
    ("quorum-overlap", "overlap"), ("semi-sync-falls-back", "fallback"), ("sync-one-dead-follower", "waiting"),
    ("standby-takes-its-place", "standby t-ok"), ("in-sync-set-of-one", "in-sync"), ("power-cut", "crash"),
    ("the-lost-done", "retry t-warn"), ("the-lost-done", "retry t-ok"), ("persisted-is-not-visible", "inside"),
    ("leader-after-write", "ring"), ("session-token", "token t-ok"), ("session-token", "session"), ("position-lost", "token t-warn"),
    ("the-reported-lag", "amount used t-warn"), ("five-budgets", "amount used t-ok"), ("sticky-replica-dies", "session"),
    ("answer-before-question", "partitions"), ("question-and-answer-together", "partitions"),
    ("fencing-stops-the-old-leader", "lease t-bad"), ("fencing-stops-the-old-leader", "ring left"), ("long-pause", "pause"),
    ("snapshot-after-trim", "k-snapshot"), ("thirty-seconds", "ring left"), ("statement-diverges", "diverged"),
    ("other-storage-version", "stream t-bad"), ("stopped-applying", "stream t-bad"), ("not-a-backup", "backups"), ("backups-fail-silently", "backups t-bad"),
    ("the-clock-decides", "clock t-warn"), ("the-clock-decides", "struck"), ("highest-version", "struck"),
    ("the-cart-merges", "conflict t-ok"), ("two-people-type", "conflict t-ok"), ("ask-the-user", "conflict t-warn"),
    ("ring-with-a-gap", "arrow"), ("star-hub", "hub"), ("home-region", "home"), ("cut-ocean", "cable is-cut"),
    ("read-repair-background", "k-repair"), ("write-back", "k-repair"), ("anti-entropy", "k-compare"),
    ("read-repairs-a-copy", "k-repair"), ("failed-but-there", "k-repair"), ("backup-refuses-old-primary", "refusal"),
    ("leader-crash-quorum", "refusal"), ("stuck-pool", "refusal"), ("position-lost", "refusal"),
    ("hinted-handoff", "hint"), ("dynamo-stale-read", "disc parked"), ("hint-expires", "struck"),
    ("repaired-only-where-read", "missed"), ("deleted-and-back", "tombstone"), ("two-carts", "conflict t-warn"),
    ("failed-but-there", "unanswered"), ("trap-two-writes", "conflict t-bad"), ("trap-restored-replica", "restore"),
    ("slow-replica", "waiting"), ("one-way-cut", "arrow t-bad"), ("duplicates-and-reordering", "conflict t-muted"),
    ("job-before-its-row", "handover tether"), ("stale-cache", "refill"), ("stuck-pool", "pool t-warn"),
    ("chain", "chain t-leader"), ("chain", "arrow"), ("the-answer-waits", "held-back"),
];

/// The stories whose point is what all copies have in the end. Their copies may agree at the key moment, if a shape with
/// these classes shows how that came about.
#[rustfmt::skip]
const AGREEING: &[(&str, &str)] = &[
    ("ask-the-user", "conflict"), ("two-carts", "conflict"), ("five-versions", "conflict"), ("exercise-cart", "struck"),
    ("duplicates-and-reordering", "struck"), ("the-lost-done", "retry"), ("not-a-backup", "backups"),
];

/// The stories and the figures with these names, each at its key moment.
fn stills_of(is_wanted: impl Fn(&str) -> bool) -> Vec<(String, Still)> {
    let entries = gallery::entries().expect("the list of stories");
    let still = |entry: &Json| {
        let name = entry["file"].as_str().filter(|name| is_wanted(name))?;
        let folder = entry["folder"].as_str().unwrap_or("scenarios");
        ["scenarios", "figures"].contains(&folder).then(|| {
            let text = gallery::text(folder, name).expect("a file");
            (name.to_owned(), at_key_moment(&text, entry).expect(name))
        })
    };
    entries.iter().filter_map(still).collect()
}

fn stills() -> Vec<(String, Still)> {
    stills_of(|_| true)
}

fn still(story: &str) -> Still {
    stills_of(|name| name == story).pop().expect("a story").1
}

fn shapes(stage: &Stage) -> Vec<Shape> {
    stage
        .groups()
        .into_iter()
        .flat_map(|group| group.shapes)
        .collect()
}

/// A story at a moment, on a desk.
fn story_at(story: &str, ms: u64) -> Stage {
    let (_, scenario) = shipped()
        .into_iter()
        .find(|(name, _)| name == story)
        .expect("a story");
    Still::new(scenario, Some(SimTime(1000 * ms))).stage(1440.0, 568.0)
}

/// The messages whose value lies on a label, or on the value of another message.
fn covering(still: &Still, stage: &Stage) -> Vec<String> {
    let is_text = |shape: &&Shape| matches!(shape.form, Form::Text(..));
    let mut labels: Vec<Rect> = shapes(stage)
        .iter()
        .filter(is_text)
        .filter_map(Shape::bounds)
        .collect();
    let mut found = Vec::new();
    for flight in still.flights(stage) {
        let at = chip_position(&flight, still.run().now().0 as f64);
        let its = flight.shapes(stage.chip_radius);
        let value = its
            .iter()
            .filter(is_text)
            .filter_map(Shape::bounds)
            .next_back();
        let Some(value) = value.filter(|_| !flight.text.is_empty()) else {
            continue;
        };
        let value = Rect {
            x: value.x + at.x,
            y: value.y + at.y,
            ..value
        };
        if labels.iter().any(|label| label.overlaps(value)) {
            found.push(format!("the message {:?} lies on a label", flight.text));
        }
        labels.push(value);
    }
    found
}

/// Whether a shape or a message has these classes.
fn is_drawn(still: &Still, stage: &Stage, classes: &str) -> bool {
    let is_it = |flight: &Flight| flight.shape.class() == classes;
    !having(&shapes(stage), classes).is_empty() || still.flights(stage).iter().any(is_it)
}

/// The copies that show another value for some key than another copy does, at the cursor.
fn differing(run: &dyn Run) -> Vec<NodeId> {
    let (structure, nodes) = (&run.scenario().structure, run.nodes());
    let mut found = Vec::new();
    for key in (0..structure.keys).map(KeyId) {
        let copies: Vec<NodeId> = match structure.kind {
            ProtocolKind::Leaderless => structure.copies_of(key).collect(),
            _ => structure.replicas().collect(),
        };
        let values = |copy: &NodeId| -> Vec<Value> {
            let node = &nodes[usize::from(copy.0)];
            let siblings = node.siblings.iter().filter(|(of, _)| *of == key);
            let first = node.held[usize::from(key.0)].value;
            siblings
                .map(|(_, held)| held.value)
                .chain([first])
                .collect()
        };
        let has_all_of = |one, other| values(other).iter().all(|it| values(one).contains(it));
        let differs =
            |one| (copies.iter()).any(|other| !has_all_of(one, other) || !has_all_of(other, one));
        found.extend(copies.iter().filter(|copy| differs(*copy)));
    }
    found
}

/// How a key moment fails to show the difference that its caption is about, if it does.
///
/// A caption is about what happens from its line on. It points at a copy that restarts with that line, and at the copies
/// that gave a wrong read its value. Such a copy may have caught up if a tag says what it was.
fn hidden_difference(still: &mut Still) -> Option<String> {
    let (run, key) = (still.run(), still.run().now());
    let lines = timed_lines(run, still.index())
        .into_iter()
        .map(|(at, _)| at);
    let said = lines.filter(|at| *at <= key).max().unwrap_or_default();
    let during = |record: &&Record| (said..=key).contains(&record.at);
    let records: Vec<Record> = run.records().iter().filter(during).copied().collect();
    let restarted = records.iter().filter_map(|record| match record.kind {
        Kind::Restarted { node } if record.at == said => Some(node),
        _ => None,
    });
    let wrong = run.violations().iter();
    let wrong = wrong.filter(|it| [said, key].contains(&run.records()[it.at.index()].at));
    let stale = wrong.flat_map(|it| stale_answers(run, it).map(|(_, node)| node));
    let pointed_at: Vec<NodeId> = restarted.chain(stale).collect();
    let at_key = differing(run);
    let is_tagged = !having(&still.stage(1440.0, 568.0).signs, "of-past").is_empty();
    if is_tagged && !pointed_at.is_empty() {
        return None;
    }
    let changes = records
        .iter()
        .filter(|it| matches!(it.kind, Kind::Stored { .. } | Kind::Applied { .. }));
    let hidden = [said]
        .into_iter()
        .chain(changes.map(|it| it.at))
        .find_map(|at| {
            still.seek(at);
            let then = differing(still.run());
            let is_hidden = |copy: &&NodeId| {
                !at_key.contains(copy) && (at_key.is_empty() || pointed_at.contains(copy))
            };
            let copy = then.iter().find(is_hidden)?;
            Some(format!(
                "copy {} differs at {} µs, but not at the key moment",
                copy.0, at.0
            ))
        });
    still.seek(key);
    hidden
}

#[test]
fn a_key_moment_shows_the_copies_that_differ_under_its_caption() {
    let mut found = Vec::new();
    for (name, mut still) in stills() {
        let instead = AGREEING.iter().find(|(story, _)| *story == name);
        match (hidden_difference(&mut still), instead) {
            (None, None) => {}
            (Some(_), Some((_, classes)))
                if is_drawn(&still, &still.stage(1440.0, 568.0), classes) => {}
            (Some(hidden), _) => found.push(format!("{name}: {hidden}")),
            (None, Some(_)) => found.push(format!("{name} needs no exception")),
        }
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
fn a_key_moment_after_the_copies_agree_is_noticed() {
    for (story, too_late_us) in [
        ("quorum-overlap", 294_200),
        ("read-repair-background", 3_900_000),
        ("which-values-can-be-read", u64::MAX),
    ] {
        let mut still = still(story);
        still.seek(SimTime(too_late_us));
        assert!(hidden_difference(&mut still).is_some(), "{story}");
    }
}

#[test]
fn a_key_moment_does_not_go_back_behind_a_failover() {
    let mut still = still("session-token");
    still.seek(SimTime(u64::MAX));
    let key = still.key_moment();
    let mut records = still.run().records().iter();
    let promoted = records.find(|it| matches!(it.kind, Kind::Promoted { epoch: 2.., .. }));
    assert!(promoted.expect("a failover").at <= key);
}

#[test]
fn the_key_moment_of_a_fixed_story_has_the_result_of_its_last_request() {
    let story = still("double-transfer")
        .run()
        .scenario()
        .with("/reads/policy", "leader".into());
    let mut still = Still::new(story.expect("valid"), None);
    let key = still.key_moment();
    still.seek(key);
    let mut records = still.run().records().iter();
    let last = records.rfind(|it| matches!(it.kind, Kind::Ended { .. }));
    assert!(last.expect("a request").at <= key);
    assert!(!differing(still.run()).is_empty());
}

#[test]
fn the_quorum_bars_are_about_the_operations_on_the_stage() {
    for (story, words) in [
        (
            "quorum-overlap",
            ["W + R > N", "(2 + 2 > 3)", "at least 1 copy is in both"],
        ),
        (
            "two-writes-that-never-meet",
            ["W ≤ N / 2", "(4 ≤ 9 / 2)", "at worst, no copy gets both"],
        ),
        (
            "trap-two-writes",
            ["W > N / 2", "(3 > 5 / 2)", "but a write is lost"],
        ),
        (
            "read-repairs-a-copy",
            ["W + R > N", "(2 + 3 > 3)", "at least 2 copies are in both"],
        ),
        (
            "trap-restored-replica",
            ["W + R > N", "(2 + 2 > 3)", "but a copy has lost the write"],
        ),
        (
            "repaired-only-where-read",
            ["W < N", "(2 < 3)", "1 copy can miss a write"],
        ),
    ] {
        let signs = still(story).stage(1440.0, 568.0).signs;
        let shown =
            ["quorum-sum", "quorum-numbers", "quorum-verdict"].map(|it| texts(&signs, it).concat());
        assert_eq!(shown, words, "{story}");
    }
}

#[test]
fn a_request_with_its_own_quorum_is_marked_from_its_start() {
    let scenario = replication::scenario::Scenario::from_document(serde_json::json!({
        "version": 1, "title": "T", "protocol": { "kind": "leaderless", "nodes": 5, "copies": 5, "w": 3, "r": 3 },
        "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 }, "w": 5 }] }],
        "script": [{ "at_ms": 2000, "client": "Ann", "read": ["x"], "r": 1 }],
    }));
    let mut still = Still::new(scenario.expect("valid"), None);
    for (us, numbers, own) in [
        (1, "(5 + 3 > 5)", "This write: W = 5"),
        (2_000_001, "(5 + 1 > 5)", "this read"),
    ] {
        still.seek(SimTime(us));
        let signs = still.stage(1440.0, 568.0).signs;
        assert_eq!(texts(&signs, "quorum-numbers"), [numbers]);
        assert!(texts(&signs, "").contains(&own), "{own}");
    }
}

#[test]
fn a_refusal_is_a_no_at_its_copy_and_a_healed_link_has_no_cross() {
    let mut still = still("backup-refuses-old-primary");
    // Lima refuses Oslo's heartbeat at 283 ms. So Oslo refuses Mia's read at 303 ms, and she asks again at 343 ms.
    for (ms, chips, refusing) in [
        (273, 0, &[][..]),
        (293, 1, &["Lima"]),
        (313, 1, &["Oslo", "Lima"]),
        (324, 0, &["Oslo", "Lima"]),
        (400, 0, &[]),
    ] {
        still.seek(SimTime(1000 * ms));
        let stage = still.stage(1440.0, 568.0);
        let nodes = stage
            .nodes
            .iter()
            .filter(|node| !having(&node.shapes, "refusal").is_empty());
        assert_eq!(
            Vec::from_iter(nodes.map(|node| &node.name)),
            refusing,
            "{ms} ms"
        );
        let flights = still.flights(&stage);
        assert_eq!(
            flights.iter().filter(|it| it.text == "no").count(),
            chips,
            "{ms} ms"
        );
        assert_eq!(
            loss_marks(still.run(), still.index(), &stage),
            [],
            "{ms} ms"
        );
        // Lima's tick for the write before the failover would contradict its refusal.
        assert!(
            !texts(&shapes(&stage), "").contains(&"waits for 2 copies"),
            "{ms} ms"
        );
    }
}

#[test]
fn no_label_touches_another_and_none_is_clipped_or_small() {
    let mut found = Vec::new();
    for (name, still) in stills() {
        // In a figure, the many settings of these two leave a lower stage.
        let lower = ["five-budgets", "lag-budget"]
            .contains(&&*name)
            .then_some((700.0, 209.0));
        for (width, height) in STAGES.into_iter().chain(lower) {
            let stage = still.stage(width, height);
            let mut its = faults(&stage);
            its.extend(covering(&still, &stage));
            for shape in shapes(&stage) {
                let Form::Text(_, _, size, words) = shape.form else {
                    continue;
                };
                let is_cut = words.contains('…') && !["saving…", "reading…"].contains(&&*words);
                if size < 12.0 || is_cut {
                    its.push(format!("{words:?} at {size} px"));
                }
            }
            found.extend(
                its.iter()
                    .map(|what| format!("{name} on {width}x{height}: {what}")),
            );
        }
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
fn what_decides_a_story_is_drawn_at_every_size() {
    let stills = stills();
    let mut missing = Vec::new();
    for (story, classes) in OBJECTS {
        let (_, still) = stills
            .iter()
            .find(|(name, _)| name == story)
            .expect("a story");
        for (width, height) in STAGES {
            if !is_drawn(still, &still.stage(width, height), classes) {
                missing.push(format!("{story} on {width}x{height}: {classes}"));
            }
        }
    }
    assert!(missing.is_empty(), "{}", missing.join("\n"));
}

#[test]
fn in_a_split_brain_each_leader_has_a_crown_and_its_own_name() {
    let still = still("split-brain");
    for (width, height) in STAGES {
        let mut nodes = still.stage(width, height).nodes;
        nodes.retain(|node| !having(&node.shapes, "crown").is_empty());
        let names = nodes.iter().flat_map(|node| texts(&node.shapes, "name"));
        assert_eq!(Vec::from_iter(names).join(" "), "Old leader New leader");
    }
}

#[test]
fn a_write_that_waits_for_its_cause_is_drawn_with_a_vector_clock() {
    let still = still("the-answer-waits");
    for (width, height) in STAGES {
        let shapes = shapes(&still.stage(width, height));
        let all = texts(&shapes, "");
        assert!(all.iter().any(|it| it.contains("London 1]")), "{all:?}");
    }
}

#[test]
fn a_conflict_shows_what_the_rule_looks_at_and_strikes_the_loser_out() {
    let tokyo = |story, ms| story_at(story, ms).nodes.remove(1).shapes;
    let by_clock = tokyo("the-clock-decides", 1900);
    assert_eq!(texts(&by_clock, "noted gone"), ["Quarterly report"]);
    // Nora's write was stored at 515 ms. Taro's was stored at 1,871 ms, by a clock that is 2 s behind.
    assert_eq!(texts(&by_clock, "tag t-bad")[1..], ["0.515 s", "−0.129 s"]);
    let by_edits = tokyo("highest-version", 1312);
    assert_eq!(texts(&by_edits, "noted gone"), ["We agreed on May 5."]);
    assert_eq!(texts(&by_edits, "tag t-bad")[1..], ["2 edits", "1 edit"]);
}

#[test]
fn an_old_value_on_a_screen_has_the_name_of_its_key() {
    for (story, old) in [
        ("still-on-the-list", "friends: the boss"),
        ("primary-does-not-wait", "x: 0"),
    ] {
        let reader = still(story).stage(1440.0, 568.0).clients.remove(1).shapes;
        let words = texts(&reader, "");
        assert!(words.contains(&old), "{words:?}");
    }
}

#[test]
fn a_lease_drains_until_the_moment_at_which_the_leader_stops() {
    let left = |ms| {
        let leader = story_at("fencing-stops-the-old-leader", ms).nodes.remove(0);
        match having(&leader.shapes, "ring left")
            .first()
            .map(|arc| &arc.form)
        {
            Some(Form::Path(d)) => d.matches('L').count(),
            _ => 0,
        }
    };
    // The links are cut at 1,000 ms, and the engine ends the lease at 1,200 ms.
    assert!(left(1010) > left(1100) && left(1100) > left(1199));
    assert_eq!((left(1199), left(1200)), (1, 0));
}

#[test]
fn a_hint_is_parked_in_its_substitute_until_it_is_handed_over() {
    let parked = story_at("hinted-handoff", 1900);
    assert_eq!(texts(&parked.nodes[3].shapes, "value parked"), ["beach"]);
    let after = story_at("hinted-handoff", 5000);
    assert_eq!(texts(&after.nodes[3].shapes, "value"), ["no copy"]);
    assert_eq!(texts(&after.nodes[2].shapes, "tag"), ["handed over by D"]);
}

#[test]
fn a_hand_over_travels_from_one_person_to_the_other() {
    let away = |ms| {
        let stage = story_at("job-before-its-row", ms);
        let envelope = having(&stage.signs, "envelope").first()?.bounds()?;
        Some(envelope.centre().distance(stage.clients[1].rect.centre()))
    };
    assert_eq!([away(250), away(900)], [None, None]);
    assert!(away(350) > away(500) && away(500).is_some());
}

#[test]
fn a_restored_copy_is_not_said_to_have_been_down() {
    let stage = story_at("trap-restored-replica", 5200);
    let says = |node: usize| stage.nodes[node].aria.contains("while it was down");
    assert!(!having(&stage.nodes[1].shapes, "restore").is_empty());
    assert_eq!([says(1), says(2)], [false, true]);
}

#[test]
fn an_exam_strikes_nothing_out_that_was_done() {
    for story in ["two-titles", "leader-crash-async", "power-cut"] {
        let (_, scenario) = shipped()
            .into_iter()
            .find(|(name, _)| name == story)
            .expect("a story");
        let still = Still::new(scenario, None);
        assert!(!having(&shapes(&still.stage(1440.0, 568.0)), "struck").is_empty());
        let mut index = SceneIndex::new();
        index.update(still.run());
        let exam = stage_without_verdicts(still.run(), &index, (1440.0, 568.0), None);
        assert!(having(&shapes(&exam), "struck").is_empty(), "{story}");
    }
}

#[test]
fn each_rule_for_conflicts_and_a_pile_of_siblings_are_drawn() {
    use serde_json::json;
    let two = |rule: &str, second: Json| {
        let client = |name: &str, value| json!({ "name": name, "region": name.to_lowercase(), "does": [{ "write": { "x": value } }] });
        json!({
            "version": 1, "title": "T", "regions": [{ "name": "a" }, { "name": "b" }],
            "protocol": { "kind": "multi_leader", "conflicts": rule },
            "clients": [client("A", json!(1)), client("B", second)]
        })
    };
    let writes = (1..=6).map(|number| json!({ "write": { "x": number } }));
    let blind = json!({
        "version": 1, "title": "T", "protocol": { "kind": "leaderless", "versions": "dotted", "blind_writes": true },
        "clients": [{ "name": "App", "does": Vec::from_iter(writes) }]
    });
    for (document, rule, grounds) in [
        (
            two("edit_wins", Json::Null),
            "an edit beats a deletion",
            "deleted",
        ),
        (
            two("edit_wins", json!(2)),
            "the higher hash wins",
            "1 edit, hash",
        ),
        (
            two("highest_version", json!(2)),
            "the later region wins",
            "1 edit",
        ),
        (
            two("last_to_arrive", json!(2)),
            "the last to arrive wins",
            "came last",
        ),
        (blind, "siblings pile up", "6 in all"),
    ] {
        let scenario = replication::scenario::Scenario::from_document(document).expect("valid");
        let still = Still::new(scenario, Some(SimTime(2_000_000)));
        let words = format!("{:?}", texts(&shapes(&still.stage(1440.0, 568.0)), ""));
        assert!(words.contains(rule) && words.contains(grounds), "{words}");
        for (width, height) in STAGES {
            assert_eq!(faults(&still.stage(width, height)), [""; 0], "{rule}");
        }
    }
}

#[test]
fn what_real_systems_do_is_drawn_while_it_lasts() {
    use serde_json::json;
    let crash = json!([{ "at_ms": 1000, "crash": "L" }]);
    let cut = json!([{ "at_ms": 1000, "cut": "L", "from": ["F1", "F2"] }]);
    let restart = json!([{ "at_ms": 1000, "crash": "L" }, { "at_ms": 2000, "restart": "L" }]);
    for (preset, script, class, during_ms, other_ms) in [
        ("postgresql-on", &json!([]), "lock", 180, 900),
        ("kafka-acks-1", &json!([]), "watermark", 200, 900),
        ("mysql-group-replication", &crash, "backlog", 35_000, 59_000),
        (
            "mysql-group-replication-eventual",
            &crash,
            "backlog",
            35_000,
            59_000,
        ),
        ("postgresql@9", &crash, "timeout", 3000, 900),
        ("mongodb-w1", &cut, "step-down", 7000, 900),
        (
            "patroni",
            &json!([{ "at_ms": 1000, "cut": "L", "from": ["manager", "manager 2"] }]),
            "step-down",
            15_000,
            900,
        ),
        ("patroni", &restart, "restart", 3200, 900),
    ] {
        let (lag_ms, place) = if class == "backlog" {
            (40_000, "unapplied")
        } else {
            (100, "on_wire")
        };
        let client =
            |name| json!({ "name": name, "does": [{ "wait_ms": 100, "write": { "x": name } }] });
        let document = json!({
            "version": 1, "title": "T", "preset": preset, "script": script, "limits": { "time_ms": 60_000 },
            "network": { "replication_lag_ms": lag_ms, "lag_split": { place: 1 }, "peer_ms": 100, "jitter": 1 },
            "clients": [client("Ann"), client("Bob")],
        });
        let is_drawn = |ms: u64| {
            let scenario =
                replication::scenario::Scenario::from_document(document.clone()).expect("valid");
            let stage = Still::new(scenario, Some(SimTime(1000 * ms))).stage(1440.0, 568.0);
            !having(&shapes(&stage), class).is_empty()
        };
        assert_eq!(
            (is_drawn(during_ms), is_drawn(other_ms)),
            (true, false),
            "{preset}"
        );
    }
}

#[test]
fn the_wait_for_a_real_timeout_takes_under_a_second_on_the_screen() {
    let scenario = replication::scenario::Scenario::from_document(serde_json::json!({
        "version": 1, "title": "T", "preset": "redis-sentinel", "script": [{ "at_ms": 1000, "crash": "L" }],
        "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 } }] }],
    }));
    let still = Still::new(scenario.expect("valid"), Some(SimTime(36_000_000)));
    let pacing = scene::timeline::Pacing::new(still.run());
    let [crash_ms, timeout_ms] = [1, 29].map(|s| pacing.screen_ms(SimTime(s * 1_000_000)));
    assert!(timeout_ms - crash_ms < 1000.0, "{crash_ms} to {timeout_ms}");
}
