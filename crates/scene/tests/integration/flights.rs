//! Each moving message is where its record says.

use std::collections::BTreeSet;

use narration::state_caption;
use replication::primitives::ids::Place;
use replication::trace::{Kind, Seq};
use scene::diagram::DiagramItem;
use scene::shapes::geometry::{Point, Rect};
use scene::stage::messages::{FLIGHTS_MAX, LOSS_MARK_US};
use scene::{
    ChipShape, Flight, Stage, chip_position, diagram, flights, flights_of, loss_marks, stage,
    upcoming_messages,
};

use crate::common;
use crate::common::matrix::systems;
use crate::common::{QUORUM, STALE_READ, Watched, busy, shipped};

fn look(watched: &Watched) -> (Stage, Vec<Flight>) {
    let stage = stage(watched.run(), &watched.index, 820.0, 500.0, None);
    let flights = flights(watched.run(), &watched.index, &stage, None);
    (stage, flights)
}

fn close(a: Point, b: Point) -> bool {
    a.distance(b) < 1e-6
}

#[test]
#[ignore = "slow"]
fn a_chip_is_where_its_record_says() {
    for (name, scenario) in shipped() {
        let mut watched = Watched::of(scenario);
        for ms in (0..3000).step_by(37) {
            watched.seek_ms(ms);
            let now = watched.run().now().0;
            let (stage, flights) = look(&watched);
            assert!(flights.len() <= FLIGHTS_MAX);
            for flight in &flights {
                let record = watched.run().records()[flight.seq.index()];
                let Kind::Sent {
                    from,
                    to,
                    arrives,
                    flight_us,
                    ..
                } = record.kind
                else {
                    panic!("{name}: {record:?} is no sending");
                };
                // A proxy that is not drawn is replaced by a person.
                for (drawn, real) in [(flight.from, from), (flight.to, to)] {
                    let is_there = stage.actors().any(|actor| actor.place == real);
                    assert!(drawn == real || (!is_there && matches!(drawn, Place::Client(_))));
                }
                let arrives = arrives.unwrap_or(record.at.after_us(flight_us));
                // A message that has reached a paused replica waits at its edge.
                let part = (now - record.at.0) as f64 / (arrives.0 - record.at.0) as f64;
                let part = part.min(1.0);
                let drawn = chip_position(flight, now as f64);
                assert!(
                    close(drawn, flight.curve.at(part)),
                    "{name} at {ms} ms: {flight:?}"
                );
                assert_eq!(
                    flight.trip.is_cut_short(),
                    matches!(record.kind, Kind::Sent { arrives: None, .. })
                );
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn what_is_sent_soon_is_known_before() {
    let (mut ahead, mut missing) = (0, Vec::new());
    for (name, scenario) in shipped() {
        let mut watched = Watched::of(scenario);
        for ms in (0..3000).step_by(97) {
            watched.seek_ms(ms + 70);
            let until = watched.run().now();
            let (_, then) = look(&watched);
            watched.seek_ms(ms);
            let now_us = watched.run().now().0;
            let (stage, now) = look(&watched);
            let soon = upcoming_messages(watched.run(), &watched.index, until);
            // At the later moment, the wire has the messages of now and those that were sent, without those that were
            // received.
            let is_over = |seq: &Seq| soon.ended.iter().any(|(over, _)| over == seq);
            let was = now.iter().map(|flight| flight.seq);
            let sent = flights_of(watched.run(), &watched.index, &soon.sent, &stage, None);
            let mut left: Vec<Seq> = was.chain(sent.iter().map(|flight| flight.seq)).collect();
            left.retain(|seq| !is_over(seq));
            left.sort_by_key(|seq| seq.0);
            let mut here: Vec<Seq> = then.iter().map(|flight| flight.seq).collect();
            here.sort_by_key(|seq| seq.0);
            assert_eq!(left, here, "{name} at {ms} ms");
            assert!(soon.ended.iter().all(|(_, at_us)| *at_us > now_us));
            let soon = flights_of(watched.run(), &watched.index, &soon.sent, &stage, None);
            assert!(soon.iter().all(|flight| flight.trip.sent_us > now_us));
            let sent = then.iter().filter(|flight| flight.trip.sent_us > now_us);
            missing.extend(
                sent.clone()
                    .filter(|flight| !soon.contains(flight))
                    .map(|flight| format!("{name} at {ms} ms: {}", flight.aria)),
            );
            ahead += sent.count();
        }
    }
    assert!(ahead > 1000, "{ahead}");
    assert_eq!(missing, Vec::<String>::new());
}

#[test]
fn a_chip_leaves_at_one_place_and_ends_at_the_other() {
    let mut watched = Watched::new(STALE_READ);
    let mut shapes = Vec::new();
    for ms in (0..3000).step_by(11) {
        watched.seek_ms(ms);
        let (stage, flights) = look(&watched);
        for flight in flights {
            let near = |place, at: Point| {
                let body: Rect = match place {
                    Place::Node(node) => stage.nodes[usize::from(node.0)].rect,
                    Place::Client(client) => stage.clients[usize::from(client.0)].rect,
                };
                body.grown(2.2 * stage.chip_radius + flight.half_width)
                    .contains(at)
            };
            let begin = chip_position(&flight, flight.trip.sent_us as f64);
            let end = chip_position(&flight, flight.trip.ends_us as f64);
            assert!(near(flight.from, begin), "{flight:?}");
            assert!(near(flight.to, end), "{flight:?}");
            shapes.push(flight.shape);
        }
    }
    for shape in [
        ChipShape::Request,
        ChipShape::Replicate,
        ChipShape::AckCheck,
        ChipShape::Done,
        ChipShape::ReadRequest,
        ChipShape::Answer,
        ChipShape::Heartbeat,
    ] {
        assert!(shapes.contains(&shape), "{shape:?} was never seen");
    }
}

#[test]
fn no_chip_covers_a_copy_at_its_ends_where_there_is_room() {
    let mut seen = 0;
    for (name, scenario) in shipped() {
        let mut watched = Watched::of(scenario);
        for ms in (0..4000).step_by(170) {
            watched.seek_ms(ms);
            let (stage, flights) = look(&watched);
            for flight in flights {
                let (w, h) = (2.0 * flight.half_width, 2.0 * flight.half_height);
                let is_long = flight.curve.from.distance(flight.curve.to) > 2.0 * w.max(h);
                let when = |us: u64| chip_position(&flight, us as f64);
                for (place, at) in [
                    (flight.from, when(flight.trip.sent_us)),
                    (flight.to, when(flight.trip.ends_us)),
                ] {
                    let Place::Node(node) = place else { continue };
                    let card = stage.nodes.get(usize::from(node.0));
                    for card in card.into_iter().filter(|_| is_long) {
                        let covers = Rect::around(at, w, h).overlaps(card.rect);
                        assert!(!covers, "{name} at {ms} ms: {flight:?}");
                        seen += 1;
                    }
                }
            }
        }
    }
    assert!(seen > 1000, "{seen}");
}

#[test]
#[ignore = "slow"]
fn no_chip_leaves_the_stage() {
    let stories = shipped().into_iter();
    let stories = stories.map(|(name, scenario)| (name, Watched::of(scenario)));
    let others = [3, 6, 11].into_iter().flat_map(|nodes| systems(nodes, 2));
    let others = others.map(|system| (system.name, Watched::new(&system.json)));
    let (mut seen, mut cut) = (0, BTreeSet::new());
    for (name, mut watched) in stories.chain(others) {
        for ms in (0..3000).step_by(530) {
            watched.seek_ms(ms);
            for (width, height) in [(816.0, 480.0), (816.0, 300.0), (390.0, 371.0)] {
                let stage = stage(watched.run(), &watched.index, width, height, None);
                let all = Rect::new(0.0, 0.0, stage.width, stage.height);
                for flight in flights(watched.run(), &watched.index, &stage, None) {
                    let (w, h) = (2.0 * flight.half_width, 2.0 * flight.half_height);
                    let mut places = (0..=40).map(|i| flight.curve.at(f64::from(i) / 40.0));
                    if !places.all(|at| all.contains_rect(Rect::around(at, w, h))) {
                        cut.insert(format!("{name} on {width}x{height}: {w:.0}x{h:.0}"));
                    }
                    seen += 1;
                }
            }
        }
    }
    assert!(seen > 1000, "{seen}");
    assert!(cut.is_empty(), "{cut:#?}");
}

#[test]
fn what_is_lost_ends_half_way_and_leaves_a_cross_there() {
    let mut watched = Watched::new(QUORUM);
    let mut crosses = 0;
    for ms in (0..4000).step_by(10) {
        watched.seek_ms(ms);
        let (stage, flights) = look(&watched);
        for flight in flights.iter().filter(|flight| flight.trip.is_cut_short()) {
            assert_eq!(
                flight.trip.ends_us,
                flight.trip.sent_us + flight.trip.flight_us / 2
            );
            let end = chip_position(flight, flight.trip.ends_us as f64 + 1e6);
            let half = flight
                .curve
                .at((flight.trip.flight_us / 2) as f64 / flight.trip.flight_us as f64);
            assert!(close(end, half));
        }
        let now = watched.run().now().0;
        for mark in loss_marks(watched.run(), &watched.index, &stage) {
            assert!(mark.since_us <= now && now < mark.since_us + LOSS_MARK_US);
            assert_eq!(mark.until_us, mark.since_us + LOSS_MARK_US);
            crosses += 1;
        }
    }
    assert!(crosses > 0, "nothing was lost");
}

/// The run of an interaction script of the core.
fn interaction(name: &str) -> Watched {
    let all = common::interactions();
    let found = all.into_iter().find(|(other, _)| other == name);
    Watched::of(found.expect(name).1)
}

/// Every message on the stage, as "kind at share of the way".
fn places(watched: &Watched) -> Vec<String> {
    let now_us = watched.run().now().0 as f64;
    let (_, flights) = look(watched);
    let place = |flight: &Flight| {
        let percent = (flight.trip.progress_at(now_us) * 100.0).round();
        format!("{} at {percent} %", flight.shape.class())
    };
    flights.iter().map(place).collect()
}

#[test]
fn what_is_dropped_leaves_a_cross_where_it_was() {
    // The “done” of 6 ms, due at 11 ms, is dropped at 8 ms.
    let watched = interaction("a_message_is_dropped_by_hand").at_ms(7);
    assert_eq!(places(&watched), ["k-replicate at 5 %", "k-done at 20 %"]);
    let (_, flights) = look(&watched);
    let done = flights.last().expect("the “done”").clone();
    let told = diagram::describe_item(
        watched.run(),
        &watched.index,
        DiagramItem::Message(done.seq),
    );
    assert!(
        told.ends_with("; it arrives 5 ms later, at 11 ms."),
        "{told}"
    );

    let watched = watched.at_ms(9);
    assert_eq!(places(&watched), ["k-replicate at 10 %"]);
    let (stage, _) = look(&watched);
    let crosses = loss_marks(watched.run(), &watched.index, &stage);
    assert_eq!(crosses.len(), 1);
    assert!(close(crosses[0].at, done.curve.at(0.4)));
    let told = diagram::describe_item(
        watched.run(),
        &watched.index,
        DiagramItem::Message(done.seq),
    );
    assert_eq!(
        told,
        "6 ms: L sends Ann the “done” for #1; it is dropped at 8 ms."
    );
    let caption = state_caption(watched.run(), &watched.index, None);
    assert_eq!(
        caption.headline,
        "A message from Leader to Ann was dropped."
    );
}

#[test]
fn what_is_held_up_stands_still_with_what_follows_it_in_its_stream() {
    // Two messages were sent at 5 and at 16 ms, and each takes 40 ms. At 20 ms, both are held up for 200 ms.
    let file = "a_message_is_held_up_by_hand";
    let watched = interaction(file).at_ms(20);
    let stood = ["k-replicate at 38 %", "k-replicate at 10 %"];
    assert_eq!(places(&watched)[..2], stood);
    let watched = watched.at_ms(205);
    assert_eq!(places(&watched), stood);
    let underway = scene::in_flight_messages(watched.run(), &watched.index);
    let said = "The message with #1 from L to F1 is due in 40 ms.";
    assert_eq!(underway[0].description, said);
    let (first, second) = (underway[0].seq, underway[1].seq);
    let told =
        |seq| diagram::describe_item(watched.run(), &watched.index, DiagramItem::Message(seq));
    let said =
        "5 ms: L sends F1 the message with #1; it is held up, and arrives 240 ms later, at 245 ms.";
    assert_eq!(told(first), said);
    assert!(told(second).contains("it is held up, and arrives 229 ms later"));
    // They continue, and the first one arrives exactly when the replica receives it.
    let watched = watched.at_ms(240);
    let went = ["k-replicate at 88 %", "k-replicate at 87 %"];
    assert_eq!(places(&watched), went);
    // The cursor goes back to a moment before they were held up.
    assert_eq!(
        places(&watched.at_ms(19))[..2],
        ["k-replicate at 35 %", "k-replicate at 8 %"]
    );
}

#[test]
fn a_chip_keeps_its_path_from_beginning_to_end() {
    let mut watched = Watched::new(&busy(true, 5, 4));
    let mut known = std::collections::BTreeMap::new();
    for ms in (0..3000).step_by(20) {
        watched.seek_ms(ms);
        let (_, flights) = look(&watched);
        for flight in flights {
            let curve = *known.entry(flight.seq).or_insert(flight.curve);
            assert_eq!(curve, flight.curve);
        }
    }
}

#[test]
fn a_chip_rides_on_its_wire_or_next_to_it_and_its_trail_ends_at_it() {
    let (mut trails, mut beside) = (0, 0);
    for (name, scenario) in shipped() {
        let mut watched = Watched::of(scenario);
        for ms in (0..3000).step_by(230) {
            watched.seek_ms(ms);
            let (stage, flights) = look(&watched);
            for flight in flights.iter().filter(|flight| flight.trail_share() > 0.0) {
                let ends = (flight.from.min(flight.to), flight.from.max(flight.to));
                let wire = stage.wires.iter().find(|wire| (wire.from, wire.to) == ends);
                let wire = wire.unwrap_or_else(|| panic!("{name}: {} has no wire", flight.aria));
                let along = (0..=1000).map(|i| wire.curve.at(f64::from(i) / 1000.0));
                let away = along.fold(f64::MAX, |least, at| {
                    at.distance(flight.curve.at(0.5)).min(least)
                });
                assert!(away < 3.0 * stage.chip_radius + 1.0, "{name}");
                beside += usize::from(away > 1.0);
                assert!(flight.trail(0.0).is_empty() && !flight.trail(0.5).is_empty());
                trails += 1;
            }
        }
    }
    assert!(trails > 100 && 3 * beside < trails, "{beside} of {trails}");
}

#[test]
fn an_answer_says_what_was_looked_up() {
    let mut watched = Watched::new(STALE_READ);
    let mut texts = Vec::new();
    for ms in 1100..1800 {
        watched.seek_ms(ms);
        let (_, flights) = look(&watched);
        texts.extend(
            flights
                .into_iter()
                .filter(|flight| flight.shape == ChipShape::Answer)
                .map(|flight| flight.text),
        );
    }
    texts.sort();
    texts.dedup();
    assert!(!texts.is_empty());
    for text in &texts {
        assert!(
            ["100", "40", "$100", "$40"].contains(&text.as_str()),
            "{text}"
        );
    }
}

#[test]
fn what_belongs_to_the_violation_is_drawn_last() {
    let mut watched = Watched::new(STALE_READ);
    watched.seek_ms(4000);
    let violation = watched
        .run()
        .violations()
        .first()
        .expect("a stale read")
        .clone();
    let at = watched.run().records()[violation.at.index()].at.0;
    watched.seek_ms(at / 1_000 - 5);
    let stage = stage(
        watched.run(),
        &watched.index,
        820.0,
        500.0,
        Some(&violation),
    );
    let flights = flights(watched.run(), &watched.index, &stage, Some(&violation));
    let bad: Vec<bool> = flights.iter().map(|flight| flight.is_blamed).collect();
    assert!(bad.contains(&true));
    assert!(bad.is_sorted());
}
