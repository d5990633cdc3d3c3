//! The stage at moments that nobody chose: in every story, known figure and mode of the playground, at three sizes.
//!
//! With `--nocapture`, the test says how many stills it has seen, and lists the exceptions.

mod blame;
mod captions;
#[expect(dead_code, reason = "the tests of the scene use the rest")]
#[path = "../../../scene/tests/integration/common/reading.rs"]
mod reading;

use std::path::Path;
use std::sync::Arc;

use playground::{Mode, Parameter, Playground, PlaygroundScene, Setup};
use replication::primitives::time::SimTime;
use replication::promise::Violation;
use replication::run::{self, Run};
use replication::scenario::Scenario;
use scene::shapes::geometry::Rect;
use scene::timeline::Pacing;
use scene::{Flight, Form, SceneIndex, Stage};
use test_support::Random;

use reading::{faults, having, labels};

/// The stage on a desk, on a phone, and in a figure of 700 by 480.
const SIZES: [(f64, f64); 3] = [(1440.0, 568.0), (390.0, 460.0), (700.0, 271.0)];

/// How many random moments of each run are seen.
const MOMENTS: usize = 6;

/// What a visitor sees at one moment.
struct Sight<'a> {
    /// Which run, moment and size it is.
    name: String,
    run: &'a dyn Run,
    index: &'a SceneIndex,
    stage: &'a Stage,
    /// The violation in focus.
    violation: Option<&'a Violation>,
}

/// The stories, the known figures, and each mode of the playground in each scene, and with 7 and 12 copies.
fn scenarios() -> Vec<(String, Scenario)> {
    let mut all = Vec::new();
    for folder in ["../../scenarios", "../../figures"] {
        for path in test_support::files(Path::new(env!("CARGO_MANIFEST_DIR")).join(folder)) {
            let text = || std::fs::read_to_string(&path).expect("a text");
            let scenario = match path.extension().and_then(|ending| ending.to_str()) {
                Some("json") => Scenario::from_bytes(text().as_bytes()).expect("valid"),
                Some("replicascope") => text_form::read(&text()).expect("valid").scenario,
                _ => continue,
            };
            let name = path.file_stem().expect("a name").to_string_lossy();
            all.push((name.into_owned(), scenario));
        }
    }
    all.sort_by(|one, other| one.0.cmp(&other.0));
    for mode in Mode::ALL {
        let usual = Playground::default().in_mode(mode);
        for copies in [7, 12] {
            let setup = Setup::DEFAULT
                .with_slider(Parameter::Copies, copies)
                .in_mode(mode);
            all.push((
                format!("{}-{copies}", mode.name()),
                usual.with_setup(setup).scenario(),
            ));
        }
        // Live traffic has no caption for each moment.
        all.extend(
            PlaygroundScene::NAMED
                .into_iter()
                .filter(|(_, scene)| *scene != PlaygroundScene::Live)
                .map(|(name, scene)| {
                    (
                        format!("{}-{name}", mode.name()),
                        usual.in_scene(scene).scenario(),
                    )
                }),
        );
    }
    all
}

/// Shows each still to `look`. The moments are spread evenly over the time that a run takes on the screen. One more is
/// where the run first breaks a promise, because the page stops there with that violation in focus.
fn for_each_still(mut look: impl FnMut(&Sight<'_>)) {
    for (name, scenario) in scenarios() {
        // A new story leaves the moments of the others as they are.
        let mut random = Random::of(name.bytes().map(u64::from).sum());
        let (seed, start) = (scenario.seed, playground::playback_start(&scenario));
        let mut run = run::open(Arc::new(scenario), seed);
        run.seek(SimTime(u64::MAX));
        let pacing = Pacing::new(run.as_ref());
        let [from_ms, to_ms] = [start, run.now()].map(|at| pacing.screen_ms(at) as u32);
        let moment = |_| pacing.time_at(random.between(from_ms, to_ms).into());
        let moments = (0..MOMENTS).map(moment);
        let mut moments: Vec<_> = moments
            .map(|at| (SimTime(at.0 / 1000 * 1000), None))
            .collect();
        let broken = run_index::first_relevant_violations(run.as_ref())
            .next()
            .cloned();
        moments.extend(broken.map(|it| (run.records()[it.at.index()].at, Some(it))));
        let mut index = SceneIndex::new();
        index.update(run.as_ref());
        for (at, violation) in moments {
            run.seek(at);
            index.update(run.as_ref());
            let (run, index, violation) = (run.as_ref(), &index, violation.as_ref());
            for (width, height) in SIZES {
                look(&Sight {
                    name: format!("{name}@{} on {width}x{height}", at.0 as f64 / 1000.0),
                    run,
                    index,
                    stage: &scene::stage(run, index, width, height, violation),
                    violation,
                });
            }
        }
    }
}

/// The texts that a wire or an outline crosses, also if it passes behind the card of a note.
fn crossed_by_lines(stage: &Stage) -> Vec<String> {
    let mut found = Vec::new();
    let outlines = having(&stage.backgrounds, "in-sync").into_iter();
    let outlines: Vec<Rect> = outlines.filter_map(scene::Shape::bounds).collect();
    // An undelivered write lies on its wire, as it did while it moved.
    let chips = Vec::from_iter(
        having(&stage.signs, "pill")
            .into_iter()
            .filter_map(scene::Shape::bounds),
    );
    let mut labels = labels(stage);
    labels.retain(|(_, at)| !chips.iter().any(|chip| chip.contains_rect(*at)));
    for wire in &stage.wires {
        let points = Vec::from_iter((0..=100).map(|i| wire.curve.at(f64::from(i) / 100.0)));
        let is_crossed = |(_, at): &&(&str, Rect)| points.iter().any(|point| at.contains(*point));
        let crossed = labels.iter().filter(is_crossed);
        found.extend(crossed.map(|(words, _)| format!("{} crosses {words:?}", wire.key())));
    }
    for (words, at) in labels {
        if outlines
            .iter()
            .any(|it| it.overlaps(at) && !it.contains_rect(at))
        {
            found.push(format!("an outline crosses {words:?}"));
        }
    }
    found
}

/// Each message with its place, from the bottom up. Heartbeats are too small to cover anything.
fn messages(sight: &Sight<'_>) -> Vec<(Flight, Rect)> {
    let flights = scene::flights(sight.run, sight.index, sight.stage, sight.violation);
    let placed = |flight: Flight| {
        let at = scene::chip_position(&flight, sight.run.now().0 as f64);
        // Its corners are round.
        let body = Rect::around(at, 2.0 * flight.half_width, 2.0 * flight.half_height).grown(-2.0);
        (body.w > 0.5 * sight.stage.chip_radius).then_some((flight, body))
    };
    flights.into_iter().filter_map(placed).collect()
}

/// The texts and the cuts that a message covers.
fn covered_by_messages(sight: &Sight<'_>) -> Vec<String> {
    let mut labels = labels(sight.stage);
    let cuts = sight.stage.wires.iter().filter(|wire| wire.is_cut);
    labels.extend(cuts.map(|wire| ("a cut", Rect::around(wire.curve.at(0.5), 4.0, 4.0))));
    let mut found = Vec::new();
    for (flight, body) in messages(sight) {
        let covered = labels.iter().filter(|(_, at)| at.overlaps(body));
        found.extend(covered.map(|(words, _)| format!("“{}” covers {words:?}", flight.aria)));
    }
    found
}

/// The messages whose value another message covers.
fn covered_messages(sight: &Sight<'_>) -> Vec<String> {
    let (all, mut found) = (messages(sight), Vec::new());
    for (i, (flight, body)) in all
        .iter()
        .enumerate()
        .filter(|(_, (it, _))| !it.text.is_empty())
    {
        let w = 2.0 * flight.half_width - sight.stage.chip_radius;
        let value = Rect::around(body.centre(), w, 0.8 * flight.text_size);
        if let Some((other, _)) = all[i + 1..].iter().find(|(_, it)| it.overlaps(value)) {
            found.push(format!("“{}” covers “{}”", other.aria, flight.aria));
        }
    }
    found
}

/// The written notes, if there are several.
fn several_notes(sight: &Sight<'_>) -> Vec<String> {
    let notes = sight
        .stage
        .actors()
        .flat_map(|actor| having(&actor.shapes, "written"));
    let notes: Vec<String> = notes.map(|note| note.class.to_string()).collect();
    if notes.len() > 1 { notes } else { Vec::new() }
}

/// The first text that is too small.
fn small_texts(sight: &Sight<'_>) -> Vec<String> {
    let shapes = sight
        .stage
        .groups()
        .into_iter()
        .flat_map(|group| group.shapes);
    let small = shapes.filter_map(|shape| match shape.form {
        Form::Text(_, _, size, words) if size < 12.0 => Some(format!("{words:?} has {size} px")),
        _ => None,
    });
    small.take(1).collect()
}

/// One kind of defect.
struct Check {
    /// What is wrong in a still that has it.
    what: &'static str,
    /// How many stills in a hundred may have it.
    percent_max: usize,
    /// Finds it.
    find: fn(&Sight<'_>) -> Vec<String>,
}

const CHECKS: &[Check] = &[
    Check {
        what: "a text touches another text, a button or the edge",
        percent_max: 0,
        find: |sight| faults(sight.stage),
    },
    Check {
        what: "a mark blames a copy for something that it does not show",
        percent_max: 0,
        find: blame::unfounded,
    },
    Check {
        what: "a wire or an outline crosses a text",
        percent_max: 3,
        find: |sight| crossed_by_lines(sight.stage),
    },
    Check {
        what: "a message covers a text or a cut",
        percent_max: 3,
        find: covered_by_messages,
    },
    Check {
        what: "a message covers the value of another one",
        percent_max: 6,
        find: covered_messages,
    },
    Check {
        what: "a text is smaller than 12 px",
        percent_max: 0,
        find: small_texts,
    },
    Check {
        what: "several notes are written out",
        percent_max: 0,
        find: several_notes,
    },
];

#[test]
#[ignore = "slow"]
fn the_stage_is_clear_at_any_moment() {
    let mut stills = 0;
    let mut exceptions = vec![Vec::new(); CHECKS.len()];
    for_each_still(|sight| {
        stills += 1;
        for (check, exceptions) in CHECKS.iter().zip(&mut exceptions) {
            let found = (check.find)(sight);
            if !found.is_empty() {
                exceptions.push(format!("  {}: {}", sight.name, found.join("; ")));
            }
        }
    });
    let mut too_often = Vec::new();
    for (check, exceptions) in CHECKS.iter().zip(&exceptions) {
        let count = format!(
            "In {} of {stills} stills, {}.",
            exceptions.len(),
            check.what
        );
        println!("{count}\n{}", exceptions.join("\n"));
        if 100 * exceptions.len() > check.percent_max * stills {
            too_often.push(count);
        }
    }
    assert!(stills > 2000, "only {stills} stills");
    assert!(too_often.is_empty(), "{too_often:#?}");
}
