//! The beginning of a run as a recording: an SVG that moves by itself (SMIL), without any script.
//!
//! The page shows it until its code is loaded. It looks like the page itself: the same stage at the same size, with
//! the same messages. It ends when the first promise is broken, because the page stops there too.
//!
//! An element that is not visible is scaled to nothing. A change of `display` would do the same, but Firefox counts
//! that as style, and the page's policy forbids it. Only elements that appear later have a `transform` attribute. So
//! a style sheet can show the beginning as a still picture: see `web/styles/start.css`.

use std::fmt::Write;
use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::promise::Violation;
use replication::run::{self, Run};
use replication::scenario::Scenario;

use crate::index::SceneIndex;
use crate::shapes::geometry::{Curve, Point, tenths};
use crate::shapes::shape::Shape;
use crate::stage::messages::{Flight, flights};
use crate::stage::{Stage, stage};
use crate::timeline::{self, Pacing};

/// The recorded beginning of a run.
#[derive(Clone, Debug, PartialEq)]
pub struct Film {
    /// The elements of an SVG of the given size, one on each line.
    pub picture: String,
    /// The length of the recording, in seconds.
    pub length_s: f64,
    /// The moment of the run at which it ends.
    pub end: SimTime,
}

/// How many times slower than the page the recording plays. So it keeps moving for as long as the program needs to arrive
/// on a slow line: see `docs/adr/0004-the-size-of-the-page.md`.
pub const SLOWDOWN: f64 = 2.5;

/// The attribute of an element that is not visible at the beginning.
const HIDDEN: &str = " transform=\"scale(0)\"";
/// Anything that would be visible for a shorter time is left out, in seconds.
const SEEN_S: f64 = 0.05 * SLOWDOWN;

/// Records a scenario from `start` up to the next broken promise, for a stage of this width and height in pixels.
pub fn film(scenario: &Arc<Scenario>, (width, height): (f64, f64), start: SimTime) -> Film {
    let mut run = run::open(Arc::clone(scenario), scenario.seed);
    let mut index = SceneIndex::new();
    run.seek(SimTime(u64::MAX));
    let pacing = Pacing::of(run.as_ref());
    let end = (run.violations().iter())
        .map(|violation| moment_of(run.as_ref(), violation))
        .find(|at| *at > start)
        .unwrap_or(SimTime(timeline::length_us(run.as_ref())));
    let broken = run.violations().iter();
    // If several promises are broken at once, the page lights the most telling one, which is the first in this
    // order.
    let focus = broken
        .filter(|violation| moment_of(run.as_ref(), violation) == end)
        .min_by_key(|violation| violation.promise)
        .cloned();
    let seconds =
        |us: u64| (pacing.screen_ms(SimTime(us)) - pacing.screen_ms(start)) * SLOWDOWN / 1000.0;
    let records = run.records().iter();
    let mut moments: Vec<SimTime> = records.map(|record| record.at).collect();
    moments.retain(|at| start < *at && *at < end);
    moments.insert(0, start);
    moments.dedup();
    moments.push(end);
    let mut keyframes = Keyframes::default();
    let mut chips: Vec<Flight> = Vec::new();
    let mut chip_radius = 0.0;
    for (place, at) in moments.iter().enumerate() {
        run.seek(*at);
        index.update(run.as_ref());
        let lit = focus.as_ref().filter(|_| *at == end);
        let stage = stage(run.as_ref(), &index, width, height, lit);
        chip_radius = stage.chip_radius;
        for flight in flights(run.as_ref(), &index, &stage, lit) {
            match chips.iter_mut().find(|chip| chip.seq == flight.seq) {
                Some(chip) => *chip = flight,
                None => chips.push(flight),
            }
        }
        let next = moments.get(place + 1);
        let stays_s = next.map_or(f64::INFINITY, |next| seconds(next.0) - seconds(at.0));
        if place == 0 || stays_s >= SEEN_S {
            keyframes.take(seconds(at.0), groups(&stage));
        }
    }
    let mut picture = keyframes.written();
    picture.push_str("<g class=\"chip\">\n");
    for chip in &chips {
        picture += &moving(chip, chip_radius, (start.0, end.0), &pacing, &seconds);
    }
    picture.push_str("</g>\n");
    Film {
        picture,
        length_s: seconds(end.0),
        end,
    }
}

fn moment_of(run: &dyn Run, violation: &Violation) -> SimTime {
    run.records()[violation.at.index()].at
}

/// Everything that does not move, frame by frame.
#[derive(Default)]
struct Keyframes {
    /// When each frame begins, in seconds.
    frames: Vec<f64>,
    /// The groups, from the bottom up.
    groups: Vec<Element<Vec<Element<()>>>>,
}

/// An element, and whether it is visible in each frame.
struct Element<Inner> {
    /// Its name and its attributes.
    head: String,
    /// Its text.
    text: String,
    inner: Inner,
    /// Whether it is visible, by frame.
    there: Vec<bool>,
}

/// A group in one frame: its head, and its elements with their texts.
type Group = (String, Vec<(String, String)>);

impl Keyframes {
    fn take(&mut self, at_s: f64, groups: Vec<Group>) {
        let frame = self.frames.len();
        self.frames.push(at_s);
        let mut place = 0;
        for (head, elements) in groups {
            place = put(&mut self.groups, place, frame, head, String::new());
            let inner = &mut self.groups[place - 1].inner;
            let mut within = 0;
            for (head, text) in elements {
                within = put(inner, within, frame, head, text);
            }
        }
        for group in &mut self.groups {
            group.there.resize(frame + 1, false);
            for element in &mut group.inner {
                element.there.resize(frame + 1, false);
            }
        }
    }

    fn written(&self) -> String {
        let mut out = String::new();
        for group in &self.groups {
            let seen: Vec<Option<bool>> = group.there.iter().copied().map(Some).collect();
            let (transform, sets) = self.shown(&seen);
            let _ = writeln!(out, "<g{}{transform}>{sets}", group.head);
            for element in &group.inner {
                // While the group is not there, its elements don't matter.
                let seen = element.there.iter().zip(&group.there);
                let seen: Vec<Option<bool>> = seen.map(|(one, all)| all.then_some(*one)).collect();
                let (transform, sets) = self.shown(&seen);
                let name = element.head.split(' ').next().unwrap_or_default();
                let (head, text) = (&element.head, &element.text);
                let _ = if sets.is_empty() && text.is_empty() {
                    writeln!(out, "<{head}{transform}/>")
                } else {
                    writeln!(out, "<{head}{transform}>{sets}{text}</{name}>")
                };
            }
            out.push_str("</g>\n");
        }
        out
    }

    /// The first `transform` of an element, and the changes to it. `seen` is `None` for a frame in which it does
    /// not matter.
    fn shown(&self, seen: &[Option<bool>]) -> (&'static str, String) {
        let mut changes: Vec<(f64, bool)> = Vec::new();
        for (at_s, seen) in self.frames.iter().zip(seen) {
            if let Some(seen) = *seen
                && changes.last().is_none_or(|(_, last)| *last != seen)
            {
                changes.push((*at_s, seen));
            }
        }
        let first = changes.first().is_none_or(|(_, seen)| *seen);
        if changes.len() < 2 {
            return (if first { "" } else { HIDDEN }, String::new());
        }
        let mut sets = String::new();
        for (place, (at_s, _)) in changes.iter().enumerate().skip(1).step_by(2) {
            let until = changes.get(place + 1).map(|(until_s, _)| *until_s);
            sets += &set(!first, *at_s, until);
        }
        let transform = if first { "" } else { HIDDEN };
        (transform, sets)
    }
}

/// Notes that an element is visible in a frame, and returns the place after it. A new element is inserted at `place`.
fn put<Inner: Default>(
    things: &mut Vec<Element<Inner>>,
    place: usize,
    frame: usize,
    head: String,
    text: String,
) -> usize {
    let same = |thing: &Element<Inner>| thing.head == head && thing.text == text;
    let found = things[place..].iter().position(same);
    let place = match found {
        Some(further) => place + further,
        None => {
            let thing = Element {
                head,
                text,
                inner: Inner::default(),
                there: Vec::new(),
            };
            things.insert(place, thing);
            place
        }
    };
    things[place].there.resize(frame, false);
    things[place].there.push(true);
    place + 1
}

/// Shows something, or hides it, from one moment to another or for good.
fn set(shown: bool, from_s: f64, until_s: Option<f64>) -> String {
    let scale = if shown { 1 } else { 0 };
    let begin = hundredths(from_s);
    let duration = until_s.map_or(String::new(), |until_s| {
        // If one element ends when another begins, both times are rounded in the same way.
        let length_s = (until_s * 100.0).round() / 100.0 - (from_s * 100.0).round() / 100.0;
        format!(" dur=\"{}\"", hundredths(length_s.max(0.01)))
    });
    format!(
        "<animateTransform attributeName=\"transform\" type=\"scale\" values=\"{scale}\" begin=\"{begin}\"{duration}/>"
    )
}

/// A message, from its sending to its end. If the recording ends first, the message stops there.
fn moving(
    flight: &Flight,
    radius: f64,
    (start_us, end_us): (u64, u64),
    pacing: &Pacing,
    seconds: &dyn Fn(u64) -> f64,
) -> String {
    let trip = &flight.trip;
    let stays = trip.ends_us > end_us;
    let (from_us, until_us) = (trip.sent_us.max(start_us), trip.ends_us.min(end_us));
    let (from_s, until_s) = (seconds(from_us), seconds(until_us));
    if until_s - from_s < if stays { 0.01 } else { SEEN_S } {
        return String::new();
    }
    let (first, last) = (trip.share(from_us as f64), trip.share(until_us as f64));
    let Curve { from, bend, to } = flight.curve.between(first, last);
    // The message is faster or slower from each change of the pace on.
    let changes = pacing.changes_after(SimTime(from_us));
    let (mut times, mut points) = (String::new(), String::new());
    for at in changes.take_while(|at| at.0 < until_us && first < last) {
        times += &(hundredths((seconds(at.0) - from_s) / (until_s - from_s)) + ";");
        points += &(hundredths((trip.share(at.0 as f64) - first) / (last - first)) + ";");
    }
    let keys = if times.is_empty() {
        String::new()
    } else {
        format!(" calcMode=\"linear\" keyTimes=\"0;{times}1\" keyPoints=\"0;{points}1\"")
    };
    let [from, bend, to] = [from, bend, to].map(point);
    let shown = set(true, from_s, (!stays).then_some(until_s));
    let freeze = if stays { " fill=\"freeze\"" } else { "" };
    let class = flight.class();
    let mut out = format!(
        "<g class=\"{class}\"{HIDDEN}>{shown}<animateMotion path=\"M{from}Q{bend} {to}\" begin=\"{}\" dur=\"{}\"{keys}{freeze}/>",
        hundredths(from_s),
        hundredths(until_s - from_s),
    );
    for shape in flight.shapes(radius) {
        let (head, text) = shape.head();
        let _ = if text.is_empty() {
            write!(out, "<{head}/>")
        } else {
            write!(out, "<{head}>{text}</text>")
        };
    }
    out.push_str("</g>\n");
    out
}

/// Everything on the stage that does not move, from the bottom up.
fn groups(stage: &Stage) -> Vec<Group> {
    let heads = |shapes: &[Shape]| shapes.iter().map(Shape::head).collect();
    let groups = stage.groups().into_iter();
    groups
        .map(|group| (format!(" class=\"{}\"", group.class), heads(&group.shapes)))
        .collect()
}

fn point(at: Point) -> String {
    format!("{} {}", tenths(at.x), tenths(at.y))
}

/// Seconds or a share, rounded to a hundredth.
fn hundredths(seconds: f64) -> String {
    let all = format!("{seconds:.2}");
    all.trim_end_matches('0').trim_end_matches('.').to_owned()
}
