//! The space-time diagram: what is in it, what can be found in it, and what it says.

use replication::primitives::ids::Place;
use replication::primitives::time::SimTime;
use replication::scenario::Scenario;
use replication::trace::{Kind, MessageKind};
use run_index::featured_violation;
use scene::diagram::{
    DiagramItem, DiagramView, LINES_MAX, TARGETS_MAX, Window, describe_item, related_records,
};
use scene::export::frames::{Frames, PictureStyle, Subject};
use scene::export::shots::pause;
use scene::export::still::Still;
use scene::shapes::geometry::{Point, Rect};
use scene::{Diagram, Form, Hue, Shape, space_time};

use crate::common::reading::{having, texts};
use crate::common::{FAILOVER, MANAGED, STALE_READ, Watched, busy, shipped};
use crate::why::{figures, whole};

const SIZE: (f64, f64) = (960.0, 440.0);

const QUORUMS: &str = "leaderless A, B, C, D, E  w 3  r 3
start x = old
Ann writes x = new reaching A, B, C
x = new never reaches D, E
Bob reads x from C, D, E gets new
say C is in both quorums.";

fn diagram(watched: &Watched, window: Window) -> Diagram {
    let view = DiagramView {
        window,
        ..DiagramView::default()
    };
    space_time(watched.run(), &watched.index, SIZE, view, None)
}

/// The diagram that a run has if nobody chooses a part of it.
fn usual(watched: &Watched) -> (DiagramView, Diagram) {
    let view = DiagramView::at_cursor(watched.run(), &watched.index, SIZE.0, None, None);
    (
        view,
        space_time(watched.run(), &watched.index, SIZE, view, None),
    )
}

fn written(text: &str) -> Scenario {
    text_form::read(text).expect("a figure").scenario
}

/// The saved diagram at 1920×1080.
fn slide(scenario: Scenario) -> String {
    let mut still = Still::new(scenario, Some(SimTime(u64::MAX)));
    let look = PictureStyle {
        subject: Subject::Diagram(still.diagram_view(None)),
        size: Some((1920, 1080)),
        has_text: true,
        ..PictureStyle::default()
    };
    let end = still.run().now();
    let shot = pause(&mut still, end, false);
    let mut frames = Frames::new(still, &[shot], look);
    assert_eq!(frames.size(), (1920, 1080));
    frames.svg(end)
}

/// The texts of a saved picture, each with its rectangle and its size in pixels.
fn labels(svg: &str) -> Vec<(&str, Rect, f64)> {
    let after = |line: &str, start: &str| {
        let rest = line.split_once(start)?.1;
        rest.split(['"', ')']).next()?.parse::<f64>().ok()
    };
    let (mut zoom, mut down, mut all) = (1.0, 0.0, Vec::new());
    for line in svg.lines() {
        zoom = after(line, "scale(").unwrap_or(zoom);
        down = after(line, "translate(0 ").unwrap_or(down);
        if let Some(size) = after(line, "font-size=\"") {
            let words = line.split(['>', '<']).nth(2).expect("a text");
            let [x, y] = [" x=\"", " y=\""].map(|name| after(line, name).unwrap_or_default());
            let class = if line.contains("f-title") {
                "f-title"
            } else {
                "f-plain"
            };
            let plain = words.replace("&#39;", "'").replace("&gt;", ">");
            let at = Point::new(zoom * x, zoom * (y + down));
            let form = Form::Text(at, Default::default(), zoom * size, plain);
            let mut rect = Shape::new(class, form).bounds().expect("a text");
            for (anchor, part) in [("\"middle\"", 0.5), ("\"end\"", 1.0)] {
                rect.x -= if line.contains(anchor) {
                    part * rect.w
                } else {
                    0.0
                };
            }
            all.push((words, rect, zoom * size));
        }
    }
    all
}

#[test]
fn on_a_slide_each_known_figure_has_large_labels_that_do_not_touch() {
    for (name, scenario) in figures() {
        let says: Vec<String> = scenario
            .step_captions()
            .iter()
            .map(|it| it.say.to_owned())
            .collect();
        let svg = slide(scenario);
        let labels = labels(&svg);
        assert!(labels.len() > 8 && !svg.contains("cursor"), "{name}");
        for (place, (words, rect, size)) in labels.iter().enumerate() {
            assert!(*size >= 24.0, "{name}: {words}");
            assert!(
                Rect::new(0.0, 0.0, 1920.0, 1080.0).contains_rect(*rect),
                "{name}: {words}"
            );
            let touched = labels[..place].iter().find(|other| other.1.overlaps(*rect));
            assert_eq!(touched, None, "{name}: {words}");
        }
        let said = says.last().and_then(|say| say.split(' ').next_back());
        assert!(
            said.is_none_or(|word| svg.contains(&format!("{word}</text>"))),
            "{name}"
        );
    }
}

#[test]
fn a_text_without_a_title_has_no_heading_and_its_author_s_words() {
    let svg = slide(written(QUORUMS));
    assert!(svg.contains(">C is in both quorums.</text>") && !svg.contains("A figure</text>"));
}

#[test]
fn each_copy_s_answer_has_its_value_and_a_lost_message_ends_beside_its_lane() {
    let watched = whole(written(QUORUMS));
    let (_, diagram) = usual(&watched);
    let words = diagram.labels_at(u64::MAX);
    assert_eq!(
        texts(&words, "operation"),
        ["read: x = new", "write x = new"]
    );
    let answered_us = diagram.arrows.last().expect("an answer").during.from_us;
    let answers = diagram
        .texts
        .iter()
        .filter(|text| text.at_us == answered_us);
    let answers: Vec<_> = answers.map(|text| text.shape.clone()).collect();
    assert_eq!(texts(&answers, "in-hue"), ["new", "old", "old"]);
    let lost: Vec<_> = diagram.arrows.iter().filter(|line| line.lost).collect();
    assert_eq!(lost.len(), 2);
    for (line, lane) in lost.iter().zip(&diagram.lanes[4..]) {
        assert!((5.0..20.0).contains(&(lane.y - line.to.y)), "{line:?}");
    }
}

#[test]
fn a_wait_takes_no_room_unless_time_is_true() {
    let watched = whole(written(
        "leaderless A, B\nAnn writes x = 1\nwait 3 seconds\nAnn reads x",
    ));
    let narrowest = |is_true_time| {
        let view = DiagramView {
            is_true_time,
            ..usual(&watched).0
        };
        let lines = space_time(watched.run(), &watched.index, SIZE, view, None).arrows;
        lines
            .iter()
            .map(|it| it.to.x - it.from.x)
            .fold(f64::MAX, f64::min)
    };
    assert!(narrowest(false) > 60.0 && narrowest(true) < 10.0);
}

#[test]
fn a_story_s_diagram_has_the_evidence_of_its_own_promise_and_names_only_that() {
    let mut stories = 0;
    for (name, scenario) in shipped().into_iter().chain(figures()) {
        let watched = whole(scenario);
        let (run, (view, diagram)) = (watched.run(), usual(&watched));
        let Some(number) = featured_violation(run) else {
            continue;
        };
        let violation = &run.violations()[number];
        assert_eq!(view.violation, Some(number), "{name}");
        let is_inside =
            |seq: &replication::trace::Seq| view.window.contains(run.records()[seq.index()].at.0);
        assert!(violation.evidence.iter().all(is_inside), "{name}");
        let title = format!("{} ✗", violation.promise.title());
        assert_eq!(
            texts(&diagram.labels_at(u64::MAX), "bracket"),
            [title],
            "{name}"
        );
        if let Kind::Saw { .. } = run.records()[violation.at.index()].kind {
            assert!(!having(&diagram.bars, "suffers").is_empty(), "{name}");
        }
        stories += 1;
    }
    assert!(stories > 30, "only {stories} stories");
}

/// The lanes come from what copies store and apply. The answers come from what they look up.
#[test]
fn a_copy_answers_with_what_its_lane_shows() {
    let (mut answers, mut wrong) = (0, Vec::new());
    for (name, scenario) in shipped().into_iter().chain(figures()) {
        let has_one_value = scenario.structure.keys == 1;
        let watched = whole(scenario);
        let records = watched.run().records();
        let served = records
            .iter()
            .filter(|it| matches!(it.kind, Kind::Served { .. }));
        for record in served.filter(|_| has_one_value).take(12) {
            let diagram = diagram(&watched, Window::new(record.at.0, record.at.0));
            let Kind::Served { node, .. } = record.kind else {
                unreachable!("it is a look-up")
            };
            // A substitute answers from a hint, which is not on its lane.
            if records
                .iter()
                .any(|it| matches!(it.kind, Kind::HintKept { node: at, .. } if at == node))
            {
                continue;
            }
            let lane = diagram
                .lanes
                .iter()
                .find(|it| it.place == Place::Node(node))
                .expect("a lane");
            let end = scene::shapes::geometry::path(" #H#", &[lane.y, SIZE.0]);
            let is_on_lane = |form: &Form| matches!(form, Form::Path(d) if d.contains(end.split_inclusive('H').next().unwrap()));
            // With siblings, the lane has the colour of one of them.
            let at_once = records.iter().filter(|it| it.at == record.at);
            let mut hues = at_once.filter_map(|it| match it.kind {
                Kind::Served { node: of, held, .. } if of == node => {
                    Some(held.write.map_or("v-none", |it| Hue::of_write(it).class()))
                }
                _ => None,
            });
            let is_shown = |hue| {
                having(&diagram.background, &format!("holding {hue}"))
                    .iter()
                    .any(|it| is_on_lane(&it.form))
            };
            if !hues.any(is_shown) {
                wrong.push((name.clone(), record.at.0));
            }
            answers += 1;
        }
    }
    assert_eq!(wrong, []);
    assert!(answers > 200, "only {answers} answers");
}

#[test]
fn everything_keeps_within_the_picture_and_its_limit() {
    for leaderless in [false, true] {
        let watched = Watched::new(&busy(leaderless, 6, 6)).at_ms(4_000);
        for (from, to) in [
            (0, 4_000_000),
            (1_000_000, 1_500_000),
            (3_900_000, 9_000_000),
            (5, 5),
        ] {
            let diagram = diagram(&watched, Window::new(from, to));
            assert!(diagram.arrows.len() <= LINES_MAX);
            assert!(diagram.targets(from).len() <= TARGETS_MAX);
            let whole = Rect::new(0.0, 0.0, SIZE.0, SIZE.1);
            for line in &diagram.arrows {
                assert!(
                    whole.contains(line.from) && whole.contains(line.to),
                    "{line:?}"
                );
            }
            for shape in diagram.shapes().iter().chain(&diagram.labels_at(u64::MAX)) {
                assert!(
                    shape
                        .bounds()
                        .is_none_or(|it| whole.grown(0.1).contains_rect(it)),
                    "{shape:?}"
                );
            }
        }
    }
}

#[test]
fn a_cut_a_pause_and_a_crash_are_bands_that_say_what_they_are() {
    let watched = Watched::new(MANAGED).at_ms(3000);
    let diagram = diagram(&watched, Window::new(800_000, 3_000_000));
    let words = diagram.labels_at(u64::MAX);
    for (class, label) in [
        ("cut-band", "cut off"),
        ("slow-band", "paused"),
        ("down-band", "down"),
    ] {
        assert!(!having(&diagram.background, class).is_empty(), "{label}");
        assert!(
            texts(&words, class).iter().any(|it| it.starts_with(label)),
            "{label}"
        );
    }
}

#[test]
fn the_lanes_say_who_led_when_and_name_epochs_only_if_they_change() {
    let watched = Watched::new(FAILOVER).at_ms(5000);
    let words = diagram(&watched, Window::new(0, 5_000_000)).labels_at(u64::MAX);
    assert_eq!(
        texts(&words, "leads-band"),
        ["leader, epoch 1", "leader, epoch 2"]
    );
    let calm = diagram(&watched, Window::new(0, 100_000));
    assert_eq!(texts(&calm.labels_at(u64::MAX), "leads-band"), [""; 0]);
    assert_eq!(having(&calm.background, "crown").len(), 1);
}

#[test]
fn a_line_is_found_under_the_pointer_and_nothing_is_found_away_from_all() {
    let watched = Watched::new(STALE_READ).at_ms(1275);
    let view = DiagramView::from_window(
        watched.run(),
        &watched.index,
        Window::new(800_000, 1_800_000),
        None,
    );
    let diagram = space_time(watched.run(), &watched.index, SIZE, view, None);
    for thing in diagram.targets(0) {
        let found = diagram.item_at(thing.anchor, 6.0);
        assert!(found.is_some(), "{thing:?}");
        if matches!(thing.item, DiagramItem::Violation(_)) {
            assert_eq!(found, Some(thing.item));
        }
    }
    let nowhere = Point::new(diagram.plot.x + 1.0, diagram.plot.bottom() + 12.0);
    assert_eq!(diagram.item_at(nowhere, 6.0), None);
}

#[test]
fn a_message_is_told_with_who_what_and_when() {
    let watched = Watched::new(STALE_READ).at_ms(1275);
    let run = watched.run();
    let record = run.records().iter().find(|record| {
        matches!(
            record.kind,
            Kind::Sent {
                message: MessageKind::Append,
                carries,
                ..
            } if carries.write.is_some() || carries.upto.is_some()
        )
    });
    let record = record.expect("the leader sends its log");
    let Kind::Sent { flight_us, .. } = record.kind else {
        unreachable!("it is a sending")
    };
    let said = describe_item(run, &watched.index, DiagramItem::Message(record.seq));
    assert!(
        said.starts_with(&narration::quantity::timestamp(record.at.0)),
        "{said}"
    );
    assert!(
        said.contains(" sends ") && said.contains("the message with #"),
        "{said}"
    );
    let arrives = narration::quantity::timestamp(record.at.0 + flight_us);
    assert!(said.ends_with(&format!("at {arrives}.")), "{said}");
}

#[test]
fn what_was_lost_is_told_as_lost() {
    let watched = Watched::new(MANAGED).at_ms(3000);
    let run = watched.run();
    let diagram = diagram(&watched, Window::new(0, 3_000_000));
    let lost = diagram.arrows.iter().filter(|line| line.lost);
    let said: Vec<String> = lost
        .map(|line| describe_item(run, &watched.index, DiagramItem::Message(line.seq)))
        .collect();
    assert!(!said.is_empty());
    for said in said {
        assert!(said.contains("it is lost"), "{said}");
    }
}

#[test]
fn what_led_to_a_message_and_what_came_of_it_is_lit() {
    let watched = Watched::new(STALE_READ).at_ms(1275);
    let (run, index) = (watched.run(), &watched.index);
    let diagram = diagram(&watched, Window::new(0, 1_800_000));
    // The client's request and the leader's message about it are one chain.
    let kind = |line: &scene::diagram::Arrow| match run.records()[line.seq.index()].kind {
        Kind::Sent { message, .. } => message,
        _ => unreachable!("lines are sendings"),
    };
    let append = diagram
        .arrows
        .iter()
        .find(|line| kind(line) == MessageKind::Append && line.colour.starts_with('v'))
        .expect("the leader sends its log");
    let lit = related_records(run, index, DiagramItem::Message(append.seq), 1_800_000);
    let lit_kinds: Vec<MessageKind> = diagram
        .arrows
        .iter()
        .filter(|line| lit.contains(&line.seq))
        .map(kind)
        .collect();
    for wanted in [MessageKind::Write, MessageKind::Append] {
        assert!(
            lit_kinds.contains(&wanted),
            "{wanted:?} is not in {lit_kinds:?}"
        );
    }
    assert!(lit_kinds.len() < diagram.arrows.len());
}

#[test]
fn a_hand_over_is_a_line_between_two_clients_and_says_so() {
    let mut stories = shipped().into_iter();
    let story = stories.find(|(name, _)| name == "job-before-its-row");
    let watched = Watched::of(story.expect("a story").1).at_ms(2000);
    let diagram = diagram(&watched, Window::new(0, 2_000_000));
    let lanes = (diagram.lanes[0].y, diagram.lanes[1].y);
    let mut lines = diagram.arrows.iter();
    let line =
        lines.find(|line| lanes.0 < line.from.y && line.from.y < line.to.y && line.to.y < lanes.1);
    let line = line.expect("a line from Web to Worker");
    assert_eq!(line.during.to_us - line.during.from_us, 300_000);
    let said = describe_item(
        watched.run(),
        &watched.index,
        DiagramItem::Message(line.seq),
    );
    assert!(said.contains("Web hands over; Worker takes over"), "{said}");
    let said = describe_item(watched.run(), &watched.index, DiagramItem::Event(line.seq));
    assert!(said.ends_with("Web has handed over to Worker."), "{said}");
}

#[test]
fn managers_share_a_lane_and_votes_come_on_request() {
    let failover = |preset: &str| {
        let document = serde_json::json!({
         "version": 1, "title": "T", "preset": preset, "script": [{ "at_ms": 1000, "crash": "L" }], "limits": { "time_ms": 60_000 },
         "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 } }, { "wait_ms": 50_000, "read": ["x"] }] }],
        });
        Watched::new(&document.to_string()).at_ms(60_000)
    };
    let words = |watched: &Watched, from_us, has_all_messages| {
        let view = DiagramView {
            window: Window::new(from_us, 49_000_000),
            has_all_messages,
            ..DiagramView::default()
        };
        let diagram = space_time(watched.run(), &watched.index, (1900.0, 700.0), view, None);
        texts(&diagram.labels_at(u64::MAX), "").join("|")
    };
    let sentinel = words(&failover("redis-sentinel"), 0, false);
    assert!(
        sentinel.contains("managers") && sentinel.matches("manager").count() == 1,
        "{sentinel}"
    );
    assert!(sentinel.contains("you lead"), "{sentinel}");

    let etcd = failover("etcd");
    let has_votes = |from_us, has_all| words(&etcd, from_us, has_all).contains("vote");
    // After the write, the election is all that happens.
    assert_eq!(
        [
            has_votes(0, false),
            has_votes(0, true),
            has_votes(900_000, false)
        ],
        [false, true, true]
    );
}

#[test]
fn of_two_writes_by_one_client_the_one_that_was_dropped_is_crossed_out() {
    let svg = slide(written(
        "leaders Oslo, Lima  last write wins
Lima has a slow clock
Alice writes x = 1 at Oslo
Alice writes x = 2 at Lima
Oslo has x = 1
expect broken conflicting writes survive",
    ));
    assert!(svg.contains("2 ✗") && !svg.contains("1 ✗"), "{svg}");
}

#[test]
fn a_stale_read_that_ends_a_told_story_is_marked() {
    let marked = |ending: &str| {
        let text = format!(
            "leader A followers B\nAnn writes x = 1 reaching nobody\nBob reads x from B gets nothing\nsay B is late.\n{ending}"
        );
        let still = Still::new(written(&text), Some(SimTime(u64::MAX)));
        still.diagram_view(None).violation.is_some()
    };
    assert_eq!(["", "Bob reads x from A"].map(marked), [true, false]);
}

#[test]
fn a_slide_has_room_for_whole_short_logs() {
    let text = "leader A followers B, C  raft\nAnn writes a = 1\nAnn writes b = 2\nA crashes\nB takes over\nAnn writes c = 3 at B";
    let still = Still::new(written(text), Some(SimTime(u64::MAX)));
    let svg = still.svg(960.0, 440.0);
    assert_eq!(svg.matches(">e1<").count(), 2 * 3, "{svg}");
}
