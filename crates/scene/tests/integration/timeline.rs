//! The pacing of playback, and the strip of the time line.

use std::path::Path;
use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::scenario::Scenario;
use replication::trace::{Kind, MessageKind};
use scene::SceneIndex;
use scene::timeline::{Alignment, BARS_MAX, BarKind, Pacing, Scale, Strip, hop_us};

const CROWDED: &str = "web/e2e/bench/crowded.json";
const SEMI_SYNC: &str = "\"semi_sync\"";
const OPENING: &str = "scenarios/double-transfer.json";

fn root() -> &'static Path {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../.."))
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
    let files = std::fs::read_dir(root().join("scenarios")).expect("the folder");
    let files = files.map(|file| file.expect("a file").path());
    let files = files.filter(|file| file.extension().is_some_and(|end| end == "json"));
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
        let (pacing, hops) = (Pacing::of(run.as_ref()), hops(run.as_ref()));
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
        let pacing = Pacing::of(run.as_ref());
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
    assert!(shown_ms(&Pacing::of(run.as_ref()), request) < 1201.0);
}

#[test]
fn a_busy_run_passes_evenly_and_does_not_crawl() {
    let run = whole(CROWDED, &[("/limits/time_ms", "6000")]);
    let pacing = Pacing::of(run.as_ref());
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
    let at_once = Pacing::of(run.as_ref());
    for record in run.records() {
        assert_eq!(pacing.screen_ms(record.at), at_once.screen_ms(record.at));
    }
}

#[test]
fn the_screen_time_of_a_moment_leads_back_to_it() {
    for run in shipped() {
        let pacing = Pacing::of(run.as_ref());
        for record in run.records() {
            assert_eq!(pacing.moment(pacing.screen_ms(record.at)), record.at);
        }
    }
}

#[test]
fn two_runs_share_a_pacing_in_which_the_hops_of_both_can_be_seen() {
    let one = whole(OPENING, &[]);
    let other = whole(OPENING, &[("/protocol/ack/mode", SEMI_SYNC)]);
    let mut pacing = Pacing::of(one.as_ref());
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
        let alignment = Alignment::of(first, second, None);
        assert_eq!(alignment.second(SimTime::ZERO), SimTime::ZERO);
        assert_eq!(alignment.cursor(SimTime::ZERO), SimTime::ZERO);
    }
}

fn strip(run: &dyn Run, shows_violations: bool) -> Strip {
    let (pacing, mut index) = (Pacing::of(run), SceneIndex::new());
    index.update(run);
    let scale = Scale::new(&pacing, run.now());
    Strip::of(run, &index, scale, 4, &|_| shows_violations)
}

#[test]
fn the_read_that_broke_a_promise_has_a_cross_and_the_colour_of_the_old_write() {
    let mut strip = strip(whole(OPENING, &[]).as_ref(), true);
    strip.fit_labels(1000.0);
    let bars = &strip.lanes[0].bars;
    let labels: Vec<&str> = bars.iter().map(|bar| &*bar.label).collect();
    assert_eq!(labels, ["$100", "$40", "$100 ✗", "−$20"]);
    assert_eq!((bars[2].kind, bars[2].hue), (BarKind::Broken, bars[0].hue));
}

#[test]
fn a_violation_that_is_not_shown_leaves_its_read_ordinary() {
    let strip = strip(whole(OPENING, &[]).as_ref(), false);
    assert_eq!(strip.lanes[0].bars[2].kind, BarKind::Read);
}

#[test]
fn a_narrow_strip_keeps_only_the_cross() {
    let mut strip = strip(whole(OPENING, &[]).as_ref(), true);
    strip.fit_labels(100.0);
    let labels = strip.lanes[0].bars.iter().map(|bar| &*bar.label);
    assert_eq!(labels.collect::<String>(), "✗");
}

#[test]
fn a_follower_gets_the_colour_of_a_write_later_than_the_leader() {
    let strip = strip(whole(OPENING, &[]).as_ref(), true);
    let (leader, follower) = (strip.stripes[0][1], strip.stripes[2][1]);
    assert_eq!(Some(leader.hue), strip.lanes[0].bars[1].hue);
    assert_eq!(follower.hue, leader.hue);
    assert!(leader.from < follower.from);
}

#[test]
fn many_people_share_the_last_lane_and_bars_and_labels_are_limited() {
    let mut strip = strip(
        whole(CROWDED, &[("/limits/time_ms", "6000")]).as_ref(),
        false,
    );
    strip.fit_labels(100_000.0);
    let names: Vec<&str> = strip.lanes.iter().map(|lane| &*lane.name).collect();
    assert_eq!(names, ["a", "b", "d", "2 more"]);
    assert!(strip.lanes.iter().all(|lane| lane.bars.len() <= BARS_MAX));
    let bars = strip.lanes.iter().flat_map(|lane| &lane.bars);
    assert_eq!(bars.filter(|bar| !bar.label.is_empty()).count(), 8);
}

#[test]
fn in_every_story_bars_and_stripes_lie_on_the_strip() {
    for run in shipped() {
        let strip = strip(run.as_ref(), true);
        let bars = strip.lanes.iter().flat_map(|lane| &lane.bars);
        let stripes = strip.stripes.iter().flatten();
        let bars = bars.map(|bar| (bar.from, bar.until));
        for (from, until) in bars.chain(stripes.map(|of| (of.from, of.until))) {
            let is_inside = 0.0 <= from && from <= until && until <= 1.0;
            assert!(is_inside, "{}", run.scenario().title);
        }
    }
}
