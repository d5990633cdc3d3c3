//! The pacing of playback, and the strip of the time line.

use std::path::Path;
use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::scenario::Scenario;
use replication::trace::{Kind, MessageKind};
use scene::SceneIndex;
use scene::timeline::{Alignment, BarKind, Pacing, Strip, StripSource, hop_us, label_width};

const CROWDED: &str = "web/bench/crowded.json";
const SEMI_SYNC: &str = "\"semi_sync\"";
const OPENING: &str = "scenarios/double-transfer.json";

fn root() -> &'static Path {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../../.."))
}

fn open(file: impl AsRef<Path>, changes: &[(&str, &str)]) -> Box<dyn Run> {
    let scenario = Scenario::from_bytes(&std::fs::read(root().join(file)).expect("the file"))
        .expect("a valid scenario");
    let changes = changes
        .iter()
        .map(|(place, json)| (*place, json.parse().expect("JSON")));
    let scenario = Arc::new(scenario.with_all(changes).expect("the changes are allowed"));
    run::open(scenario.clone(), scenario.seed)
}

fn whole(file: impl AsRef<Path>, changes: &[(&str, &str)]) -> Box<dyn Run> {
    let mut run = open(file, changes);
    run.seek(SimTime(u64::MAX));
    run
}

fn shipped() -> impl Iterator<Item = Box<dyn Run>> {
    let files = test_support::files(root().join("scenarios")).into_iter();
    files.map(|file| whole(file, &[]))
}

/// When each hop begins and ends.
fn hops(run: &dyn Run) -> Vec<(SimTime, SimTime)> {
    let records = run.records().iter();
    let hops = records.filter_map(|of| Some((of.at, of.at.after_us(hop_us(of, run.scenario())?))));
    hops.collect()
}

fn shown_ms(pacing: &Pacing, (from, until): (SimTime, SimTime)) -> f64 {
    pacing.screen_ms(until) - pacing.screen_ms(from)
}

#[test]
fn each_hop_of_every_story_can_be_seen_unless_the_run_is_busy() {
    let mut seen = 0;
    for run in shipped() {
        let (pacing, hops) = (Pacing::new(run.as_ref()), hops(run.as_ref()));
        for (number, hop) in hops.iter().enumerate() {
            let is_busy = number >= 200 && hop.0.0 - hops[number - 200].0.0 < 4_000_000;
            let title = &run.scenario().title;
            assert!(
                is_busy || shown_ms(&pacing, *hop) >= 400.0,
                "{title}: {hop:?}"
            );
            seen += usize::from(!is_busy);
        }
    }
    assert!(seen > 1000, "{seen}");
}

#[test]
fn the_acknowledgement_that_releases_a_write_is_a_hop_and_a_heartbeat_is_not() {
    let run = whole(OPENING, &[("/protocol/ack/mode", SEMI_SYNC)]);
    let are_hops = |kind| -> Vec<bool> {
        let sent = run.records().iter();
        let sent =
            sent.filter(|of| matches!(of.kind, Kind::Sent { message, .. } if message == kind));
        sent.map(|of| hop_us(of, run.scenario()).is_some())
            .collect()
    };
    assert!(are_hops(MessageKind::Ack).contains(&true));
    let beats = are_hops(MessageKind::Heartbeat);
    assert!(!beats.is_empty() && !beats.contains(&true));
}

#[test]
fn no_silence_in_any_story_takes_more_than_half_a_second() {
    for run in shipped() {
        let pacing = Pacing::new(run.as_ref());
        let mut landed = SimTime::ZERO;
        for (from, until) in hops(run.as_ref())
            .into_iter()
            .chain([(run.now(), run.now())])
        {
            let silence_ms = shown_ms(&pacing, (landed, from));
            assert!(silence_ms < 501.0, "{}: {from:?}", run.scenario().title);
            landed = landed.max(until);
        }
    }
}

#[test]
fn a_long_hop_alone_does_not_drag() {
    let clients = r#"[{ "name": "Alice", "does": [{ "write": { "balance": 1 } }] }]"#;
    let changes = [("/clients", clients), ("/network/client_ms", "900")];
    let run = whole(OPENING, &changes);
    let mut hops = hops(run.as_ref()).into_iter();
    let request = hops
        .find(|(from, until)| until.0 - from.0 > 500_000)
        .unwrap();
    assert!(shown_ms(&Pacing::new(run.as_ref()), request) < 1201.0);
}

#[test]
fn a_busy_run_passes_evenly_and_does_not_crawl() {
    let run = whole(CROWDED, &[("/limits/time_ms", "6000")]);
    let pacing = Pacing::new(run.as_ref());
    assert!(pacing.screen_ms(run.now()) < 18_000.0);
    let changes = pacing.changes_after(SimTime(2_000_000));
    assert_eq!(changes.filter(|at| *at < run.now()).count(), 0);
}

#[test]
fn a_run_that_is_known_in_pieces_gets_the_same_pacing() {
    let mut run = open("scenarios/split-brain.json", &[]);
    let mut pacing = Pacing::default();
    while run.ended().is_none() {
        run.look_ahead(7);
        pacing.update(&[run.as_ref()]);
    }
    let at_once = Pacing::new(run.as_ref());
    for record in run.records() {
        assert_eq!(pacing.screen_ms(record.at), at_once.screen_ms(record.at));
    }
}

#[test]
fn the_screen_time_of_a_moment_leads_back_to_it() {
    for run in shipped() {
        let pacing = Pacing::new(run.as_ref());
        for record in run.records() {
            assert_eq!(pacing.time_at(pacing.screen_ms(record.at)), record.at);
        }
    }
}

#[test]
fn two_runs_share_a_pacing_in_which_the_hops_of_both_can_be_seen() {
    let one = whole(OPENING, &[]);
    let other = whole(OPENING, &[("/protocol/ack/mode", SEMI_SYNC)]);
    let mut pacing = Pacing::new(one.as_ref());
    pacing.update(&[one.as_ref(), other.as_ref()]);
    for hop in [hops(one.as_ref()), hops(other.as_ref())].concat() {
        assert!(shown_ms(&pacing, hop) >= 400.0, "{hop:?}");
    }
}

#[test]
fn aligned_runs_begin_together_even_if_one_person_begins_later() {
    let prompt = whole(OPENING, &[]);
    let late = whole(OPENING, &[("/clients/0/does/0/wait_ms", "100")]);
    let (prompt, late) = (prompt.as_ref(), late.as_ref());
    for (first, second) in [(prompt, late), (late, prompt)] {
        let alignment = Alignment::new(first, second, None);
        assert_eq!(alignment.second_time(SimTime::ZERO), SimTime::ZERO);
        assert_eq!(alignment.cursor_at(SimTime::ZERO), SimTime::ZERO);
    }
}

/// The size of the strip on a desk, beside the panel, in a figure and on a phone.
const DESK: (f64, f64) = (1024.0, 100.0);
const BESIDE_PANEL: (f64, f64) = (684.0, 100.0);
const FIGURE: (f64, f64) = (496.0, 51.0);
const PHONE: (f64, f64) = (274.0, 51.0);

/// A whole run, with all that its strips need.
struct Stripped {
    run: Box<dyn Run>,
    index: SceneIndex,
    pacing: Pacing,
    shows_violations: bool,
}

impl Stripped {
    fn of(run: Box<dyn Run>) -> Self {
        let (pacing, mut index) = (Pacing::new(run.as_ref()), SceneIndex::new());
        index.update(run.as_ref());
        Stripped {
            run,
            index,
            pacing,
            shows_violations: true,
        }
    }

    fn around(&self, cursor: SimTime, size: (f64, f64)) -> Strip {
        let source = StripSource {
            runs: &[(self.run.as_ref(), &self.index)],
            pacing: &self.pacing,
            end: self.run.now(),
            is_shown: &|_, _| self.shows_violations,
        };
        Strip::around(&source, cursor, size)
    }

    fn at_violation(&self, size: (f64, f64)) -> Strip {
        let first = self.run.violations()[0].at;
        self.around(self.run.records()[first.index()].at, size)
    }

    /// The moments at which an operation begins or ends, each with its person.
    fn events(&self) -> impl Iterator<Item = (SimTime, &str)> {
        let names = &self.run.scenario().names;
        self.run.records().iter().filter_map(|it| match it.kind {
            Kind::Invoked { op, .. } | Kind::Ended { op, .. } => {
                Some((it.at, names.client(op.client)))
            }
            _ => None,
        })
    }
}

fn labels(strip: &Strip) -> Vec<&str> {
    let bars = strip.lanes.iter().flat_map(|lane| &lane.bars);
    bars.map(|bar| &*bar.label).collect()
}

#[test]
fn the_read_that_broke_a_promise_has_a_cross_and_the_colour_of_the_old_write() {
    let strip = Stripped::of(whole(OPENING, &[])).at_violation(DESK);
    let all = ["writes $100", "writes $40", "reads $100 ✗", "writes −$20"];
    assert_eq!(labels(&strip), all);
    let bars = &strip.lanes[0].bars;
    assert_eq!(
        (bars[2].kind, bars[2].hue),
        (BarKind::WrongRead, bars[0].hue)
    );
}

#[test]
fn a_payment_that_is_sent_again_shows_its_amount_each_time() {
    let run = Stripped::of(whole("scenarios/the-lost-done.json", &[]));
    let strip = run.around(SimTime(1_500_000), DESK);
    let mut payments = labels(&strip);
    payments.retain(|label| label.contains("− $60"));
    let tries = ["writes − $60 ?", "writes − $60"];
    assert_eq!(payments, [tries, tries].concat());
}

#[test]
fn a_violation_that_is_not_shown_leaves_its_read_ordinary() {
    let mut run = Stripped::of(whole(OPENING, &[]));
    run.shows_violations = false;
    let read = &run.at_violation(DESK).lanes[0].bars[2];
    assert_eq!((read.kind, &*read.label), (BarKind::Read, "reads $100"));
}

#[test]
fn a_phone_shows_the_read_with_the_write_before_it() {
    let strip = Stripped::of(whole(OPENING, &[])).at_violation(PHONE);
    assert_eq!(labels(&strip), ["writes $40", "reads $100 ✗"]);
}

#[test]
fn a_strip_without_room_for_lanes_is_the_whole_run() {
    let run = Stripped::of(whole(OPENING, &[]));
    let strip = run.at_violation((400.0, 24.0));
    assert_eq!(
        (strip.lanes.len(), strip.left, strip.right),
        (0, 0.0, 400.0)
    );
    assert!(strip.is_valid_at(SimTime::ZERO) && strip.is_valid_at(run.run.now()));
}

#[test]
fn of_many_people_the_one_who_has_just_acted_has_a_lane() {
    let run = Stripped::of(whole(CROWDED, &[("/limits/time_ms", "1000")]));
    let mut strip = Strip::default();
    for (at, person) in run.events().filter(|(at, _)| at.0 > 0) {
        if !strip.is_valid_at(at) {
            strip = run.around(at, DESK);
        }
        assert_eq!(strip.lanes.len(), 4);
        assert!(strip.lanes.iter().any(|lane| lane.name == person), "{at:?}");
    }
}

#[test]
fn in_every_story_the_strip_has_a_few_labelled_bars_and_leads_everywhere() {
    // For each size: how many operations it shows at least, and on average.
    let sizes = [
        (DESK, 4, 5.0),
        (BESIDE_PANEL, 2, 4.5),
        (FIGURE, 1, 3.8),
        (PHONE, 1, 2.0),
    ];
    let mut counts = sizes.map(|_| Vec::new());
    for run in shipped().map(Stripped::of) {
        let (title, end) = (&run.run.scenario().title, run.run.now());
        let events: Vec<SimTime> = run.events().map(|(at, _)| at).collect();
        let some = events.iter().copied().step_by(1 + events.len() / 40 * 2);
        let between = (0..=10).map(|tenths| SimTime(end.0 * tenths / 10));
        for cursor in some.chain(between) {
            for ((size, least, _), counts) in sizes.iter().zip(&mut counts) {
                let what = format!("{title} at {cursor:?} in {size:?}");
                let strip = run.around(cursor, *size);
                can_be_read(&strip, &what);
                let x = strip.scale.x(&run.pacing, cursor);
                let is_in_window = strip.left - 0.01 <= x && x <= strip.right + 0.01;
                assert!(strip.is_valid_at(cursor) && is_in_window, "{what}");
                let [first, last] = [0.0, size.0].map(|x| strip.scale.time_at(&run.pacing, x));
                assert!(first == SimTime::ZERO && last >= end, "{what}");
                let (count, all) = (labels(&strip).len(), events.len().div_ceil(2));
                assert!((all.min(*least)..=6).contains(&count), "{what}: {count}");
                counts.extend((all >= 5).then_some(count));
            }
        }
    }
    for ((size, _, usual), counts) in sizes.iter().zip(counts) {
        let mean = counts.iter().sum::<usize>() as f64 / counts.len() as f64;
        assert!(mean >= *usual, "{size:?}: {mean}");
    }
}

/// Checks that each bar has a label that fits into it and into the window, and that no two bars touch.
fn can_be_read(strip: &Strip, what: &str) {
    for lane in &strip.lanes {
        assert!(!lane.name.is_empty(), "{what}");
        for bar in &lane.bars {
            let half = 0.5 * label_width(&bar.label);
            let (from, until) = (bar.left.max(strip.left), bar.right.min(strip.right));
            let fits = from < bar.label_x - half && bar.label_x + half < until;
            assert!(fits && bar.label.chars().count() > 5, "{what}: {bar:?}");
        }
        for pair in lane.bars.windows(2) {
            assert!(pair[0].right + 3.0 < pair[1].left, "{what}: {pair:?}");
        }
    }
}
