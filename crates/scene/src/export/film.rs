//! Records the beginning of a run as a self-playing SVG animation (SMIL), without any script.
//!
//! The page shows it until its code is loaded. It looks like the page itself: the same stage (the picture of nodes and clients) at
//! the same size, with the same messages. It ends at the first consistency violation, because the page stops there too.
//!
//! A hidden element is scaled to nothing. A change of `display` would do the same, but Firefox counts that as inline style, which
//! the page's content security policy forbids. Only elements that appear later have a `transform` attribute. So a style sheet can
//! show the beginning as a still picture: see `web/styles/start.css`.
//!
//! A `Flight` is a message in flight, drawn as a small moving badge: its *chip*.

use std::fmt::Write;
use std::ops::Range;
use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::promise::Violation;
use replication::run;
use replication::scenario::Scenario;

use super::svg::markup;
use crate::index::SceneIndex;
use crate::shapes::geometry::{Curve, Point, format_tenths};
use crate::stage::messages::{Flight, flights};
use crate::stage::{Stage, stage};
use crate::timeline::{self, Pacing};

/// How many times slower than the page the recording plays. So it keeps moving while the page's code loads
/// over a slow connection: see `docs/adr/0004-the-size-of-the-page.md`.
pub const SLOWDOWN: f64 = 2.5;
/// The attribute of an element that is hidden at the beginning.
const HIDDEN: &str = " transform=\"scale(0)\"";
/// Anything that would be visible for a shorter time is left out, in seconds.
const VISIBLE_S_MIN: f64 = 0.05 * SLOWDOWN;

/// The recorded beginning of a run.
#[derive(Clone, Debug, PartialEq)]
pub struct Film {
    /// The content of the `<svg>`, with one element on each line.
    pub markup: String,
    /// The length of the recording, in seconds.
    pub length_s: f64,
    /// The simulated time at which it ends.
    pub end: SimTime,
}

/// Records a scenario from `start` up to the next violation, for a stage of this width and height in pixels.
pub fn film(scenario: &Arc<Scenario>, (width, height): (f64, f64), start: SimTime) -> Film {
    let mut run = run::open(Arc::clone(scenario), scenario.seed);
    // Simulate the run to its end.
    run.seek(SimTime(u64::MAX));
    // `Pacing` maps simulated time to time on the screen.
    let pacing = Pacing::new(run.as_ref());
    let playback_s =
        |us: u64| (pacing.screen_ms(SimTime(us)) - pacing.screen_ms(start)) * SLOWDOWN / 1000.0;

    let time_of = |violation: &Violation| run.records()[violation.at.index()].at;
    let next_violation = run.violations().iter().map(time_of).find(|at| *at > start);
    let end = next_violation.unwrap_or(SimTime(timeline::length_us(run.as_ref())));
    // Of several violations at once, the page highlights the most telling one: the first in the order of `Promise`.
    let last_violation = (run.violations().iter())
        .filter(|violation| time_of(violation) == end)
        .min_by_key(|violation| violation.promise)
        .cloned();

    let mut times: Vec<SimTime> = run.records().iter().map(|record| record.at).collect();
    times.retain(|at| start < *at && *at < end);
    times.insert(0, start);
    times.dedup();
    times.push(end);

    let (mut index, mut keyframes) = (SceneIndex::new(), Keyframes::default());
    let mut messages: Vec<Flight> = Vec::new();
    let mut chip_radius = 0.0;
    for (i, &at) in times.iter().enumerate() {
        run.seek(at);
        index.update(run.as_ref());
        let highlighted = if at == end {
            last_violation.as_ref()
        } else {
            None
        };
        let stage = stage(run.as_ref(), &index, width, height, highlighted);
        chip_radius = stage.chip_radius;
        for flight in flights(run.as_ref(), &index, &stage, highlighted) {
            match messages.iter_mut().find(|known| known.seq == flight.seq) {
                Some(known) => *known = flight,
                None => messages.push(flight),
            }
        }
        let next = times.get(i + 1);
        let visible_s = next.map_or(f64::INFINITY, |next| playback_s(next.0) - playback_s(at.0));
        if i == 0 || visible_s >= VISIBLE_S_MIN {
            keyframes.add(playback_s(at.0), &stage);
        }
    }

    let mut svg = keyframes.to_svg();
    svg.push_str("<g class=\"chip\">\n");
    for flight in &messages {
        svg += &animate_message(flight, chip_radius, start.0..end.0, &pacing, &playback_s);
    }
    svg.push_str("</g>\n");
    Film {
        markup: svg,
        length_s: playback_s(end.0),
        end,
    }
}

/// Everything that does not move: each element that the stage ever has, with the frames in which it is visible.
#[derive(Default)]
struct Keyframes {
    /// When each frame begins, in seconds.
    start_s: Vec<f64>,
    /// The stage's groups, in drawing order. Their children are shapes.
    groups: Vec<Element>,
}

/// An SVG element.
#[derive(Default)]
struct Element {
    /// The start tag, without its brackets.
    tag: String,
    text: String,
    children: Vec<Element>,
    /// Whether the element is visible, by frame.
    visible: Vec<bool>,
}

impl Keyframes {
    /// Adds a frame that shows `stage`.
    fn add(&mut self, start_s: f64, stage: &Stage) {
        let frame = self.start_s.len();
        self.start_s.push(start_s);
        let mut next_group = 0;
        for group in stage.groups() {
            let tag = format!("g class=\"{}\"", group.class);
            let element =
                mark_visible(&mut self.groups, &mut next_group, frame, tag, String::new());
            let mut next_child = 0;
            for shape in group.shapes.iter() {
                let (tag, text) = shape.markup_parts();
                mark_visible(&mut element.children, &mut next_child, frame, tag, text);
            }
        }
        for group in &mut self.groups {
            group.visible.resize(frame + 1, false);
            for child in &mut group.children {
                child.visible.resize(frame + 1, false);
            }
        }
    }

    fn to_svg(&self) -> String {
        let mut out = String::new();
        for group in &self.groups {
            let (transform, animations) =
                self.animate_visibility(group.visible.iter().copied().map(Some));
            let _ = writeln!(out, "<{}{transform}>{animations}", group.tag);
            for child in &group.children {
                // While the group is hidden, its children don't matter.
                let frames = child.visible.iter().zip(&group.visible);
                let visibility = frames.map(|(child, group)| group.then_some(*child));
                let (transform, animations) = self.animate_visibility(visibility);
                let Element { tag, text, .. } = child;
                let name = tag.split(' ').next().unwrap_or_default();
                let _ = if animations.is_empty() && text.is_empty() {
                    writeln!(out, "<{tag}{transform}/>")
                } else {
                    writeln!(out, "<{tag}{transform}>{animations}{text}</{name}>")
                };
            }
            out.push_str("</g>\n");
        }
        out
    }

    /// Returns an element's initial `transform` attribute, and the animations that toggle it. `visibility` has an item for each
    /// frame, which is `None` if it does not matter there.
    fn animate_visibility(
        &self,
        visibility: impl Iterator<Item = Option<bool>>,
    ) -> (&'static str, String) {
        let mut changes: Vec<(f64, bool)> = Vec::new();
        for (start_s, is_visible) in self.start_s.iter().zip(visibility) {
            if let Some(is_visible) = is_visible
                && changes
                    .last()
                    .is_none_or(|(_, was_visible)| *was_visible != is_visible)
            {
                changes.push((*start_s, is_visible));
            }
        }
        let starts_visible = changes.first().is_none_or(|(_, is_visible)| *is_visible);
        let mut animations = String::new();
        // Every second change leaves the initial state, and the one after it returns there.
        for (i, (from_s, _)) in changes.iter().enumerate().skip(1).step_by(2) {
            let until_s = changes.get(i + 1).map(|(until_s, _)| *until_s);
            animations += &set_visibility(!starts_visible, *from_s, until_s);
        }
        (if starts_visible { "" } else { HIDDEN }, animations)
    }
}

/// Marks the first element from index `next` on with this tag and text as visible in `frame`, returns it, and moves `next` past it.
/// If there is none, a new one is inserted at `next`. So the elements keep their drawing order in all frames.
fn mark_visible<'a>(
    elements: &'a mut Vec<Element>,
    next: &mut usize,
    frame: usize,
    tag: String,
    text: String,
) -> &'a mut Element {
    let is_same = |element: &Element| element.tag == tag && element.text == text;
    match elements[*next..].iter().position(is_same) {
        Some(offset) => *next += offset,
        None => elements.insert(
            *next,
            Element {
                tag,
                text,
                ..Element::default()
            },
        ),
    }
    let element = &mut elements[*next];
    *next += 1;
    element.visible.resize(frame, false);
    element.visible.push(true);
    element
}

/// Returns the animation that shows or hides its parent for a while, or for good.
fn set_visibility(is_visible: bool, from_s: f64, until_s: Option<f64>) -> String {
    let scale = if is_visible { 1 } else { 0 };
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

/// Returns a message that moves from its sending to its end. If the recording ends first, the message stops there.
fn animate_message(
    flight: &Flight,
    radius: f64,
    recorded_us: Range<u64>,
    pacing: &Pacing,
    playback_s: &dyn Fn(u64) -> f64,
) -> String {
    let trip = &flight.trip;
    let outlasts_recording = trip.ends_us > recorded_us.end;
    let from_us = trip.sent_us.max(recorded_us.start);
    let until_us = trip.ends_us.min(recorded_us.end);
    let (from_s, until_s) = (playback_s(from_us), playback_s(until_us));
    if until_s - from_s
        < if outlasts_recording {
            0.01
        } else {
            VISIBLE_S_MIN
        }
    {
        return String::new();
    }
    let (from_share, until_share) = (
        trip.progress_at(from_us as f64),
        trip.progress_at(until_us as f64),
    );
    let Curve {
        from,
        control: bend,
        to,
    } = flight.curve.between(from_share, until_share);
    // The message is faster or slower from each change of the pace on.
    let pace_changes = pacing.changes_after(SimTime(from_us));
    let (mut times, mut points) = (String::new(), String::new());
    for at in pace_changes.take_while(|at| at.0 < until_us && from_share < until_share) {
        times += &(hundredths((playback_s(at.0) - from_s) / (until_s - from_s)) + ";");
        points += &(hundredths(
            (trip.progress_at(at.0 as f64) - from_share) / (until_share - from_share),
        ) + ";");
    }
    let keys = if times.is_empty() {
        String::new()
    } else {
        format!(" calcMode=\"linear\" keyTimes=\"0;{times}1\" keyPoints=\"0;{points}1\"")
    };
    let [from, bend, to] = [from, bend, to].map(point);
    let shown = set_visibility(true, from_s, (!outlasts_recording).then_some(until_s));
    let freeze = if outlasts_recording {
        " fill=\"freeze\""
    } else {
        ""
    };
    let class = flight.class();
    let mut out = format!(
        "<g class=\"{class}\"{HIDDEN}>{shown}<animateMotion path=\"M{from}Q{bend} {to}\" begin=\"{}\" dur=\"{}\"{keys}{freeze}/>",
        hundredths(from_s),
        hundredths(until_s - from_s),
    );
    for shape in flight.shapes(radius) {
        out += &markup(&shape);
    }
    out.push_str("</g>\n");
    out
}

fn point(at: Point) -> String {
    format!("{} {}", format_tenths(at.x), format_tenths(at.y))
}

/// Formats seconds or a share, rounded to a hundredth.
fn hundredths(number: f64) -> String {
    let text = format!("{number:.2}");
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}
