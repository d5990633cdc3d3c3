//! The things that can be pointed at: how to find one under a pointer, and its description in words.

use replication::primitives::ordered::sort_by_key;
use replication::run::Run;
use replication::trace::{Kind, Seq};

use super::lines::around;
use super::parts::{Bracket, Diagram};
use crate::phrases::events::{what, words};
use crate::picture::geometry::Point;
use crate::quantity::{duration, moment, uncapitalised};
use crate::query::index::SceneIndex;
use crate::query::moment::Moment;
use crate::query::trip::{Trip, TripEnd};

/// The most things that are listed: those nearest to the cursor.
pub const THINGS_MAX: usize = 200;

/// What can be pointed at in a diagram.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DiagramItem {
    /// A message, by the record of its sending.
    Message(Seq),
    /// An event at a place, or the beginning of a period there.
    Event(Seq),
    /// A broken promise, by its number in the run.
    Violation(usize),
}

/// A thing with its time and position.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct PointerTarget {
    /// What it is.
    pub what: DiagramItem,
    /// When it happened, in microseconds.
    pub at_us: u64,
    /// The point that words about it refer to.
    pub at: Point,
}

impl Diagram {
    /// Everything that can be pointed at, in order of time; at most [`THINGS_MAX`].
    pub fn things(&self) -> Vec<PointerTarget> {
        let lines = self.lines.iter().map(|line| PointerTarget {
            what: DiagramItem::Message(line.seq),
            at_us: line.during.from_us,
            at: Point::new(
                (line.from.x + line.to.x) / 2.0,
                (line.from.y + line.to.y) / 2.0,
            ),
        });
        let dots = self.dots.iter().map(|dot| PointerTarget {
            what: DiagramItem::Event(dot.seq),
            at_us: dot.at_us,
            at: dot.at,
        });
        let bands = self.bands.iter().filter_map(|band| {
            Some(PointerTarget {
                what: DiagramItem::Event(band.seq?),
                at_us: band.at_us,
                at: Point::new(band.rect.x, band.rect.centre().y),
            })
        });
        let brackets = self.brackets.iter().map(|bracket| PointerTarget {
            what: DiagramItem::Violation(bracket.number),
            at_us: bracket.at_us,
            at: bracket.chip.centre(),
        });
        let mut things: Vec<PointerTarget> =
            lines.chain(dots).chain(bands).chain(brackets).collect();
        sort_by_key(&mut things, |thing| {
            let (kind, number) = thing.what.order();
            (thing.at_us, u64::from(kind) << 56 | number as u64)
        });
        // One cut marks several lanes, but it is one thing.
        things.dedup_by_key(|thing| thing.what);
        let cursor = things.partition_point(|thing| thing.at_us <= self.now_us);
        let (first, end) = around(cursor, 0, things.len(), THINGS_MAX);
        things[first..end].to_vec()
    }

    /// The thing at a point, or the nearest one within `reach` pixels.
    pub fn nearest(&self, at: Point, reach: f64) -> Option<DiagramItem> {
        let bracket = |bracket: &&Bracket| bracket.chip.grown(reach.min(4.0)).contains(at);
        if let Some(bracket) = self.brackets.iter().find(bracket) {
            return Some(DiagramItem::Violation(bracket.number));
        }
        let plot = self.plot.grown(reach);
        let dots = self.dots.iter().map(|dot| {
            let away = (dot.at.distance(at) - dot.radius).max(0.0);
            // A dot is preferred to a line, because it is smaller.
            (0.5 * away, away, DiagramItem::Event(dot.seq))
        });
        let lines = self.lines.iter().map(|line| {
            let away = distance(at, line.from, line.to);
            (away, away, DiagramItem::Message(line.seq))
        });
        let nearest = dots
            .chain(lines)
            .filter(|(_, away, _)| *away <= reach && plot.contains(at))
            .min_by(|(one, ..), (other, ..)| one.total_cmp(other));
        nearest.map(|(_, _, what)| what).or_else(|| {
            let mut bands = self.bands.iter().rev();
            let band = bands.find(|band| band.rect.contains(at))?;
            Some(DiagramItem::Event(band.seq?))
        })
    }
}

impl DiagramItem {
    /// The order of things at the same moment: events, then messages, then violations.
    fn order(self) -> (u8, usize) {
        match self {
            DiagramItem::Event(seq) => (0, seq.index()),
            DiagramItem::Message(seq) => (1, seq.index()),
            DiagramItem::Violation(number) => (2, number),
        }
    }
}

/// The description of a thing: "412 ms: L sends F2 the message with #3; it arrives 319 ms later, at 731 ms."
pub fn told(run: &dyn Run, index: &SceneIndex, about: DiagramItem) -> String {
    tell(&Moment::of(run, index), about)
}

/// The descriptions of several things.
pub fn all_told(run: &dyn Run, index: &SceneIndex, things: &[PointerTarget]) -> Vec<String> {
    let now = Moment::of(run, index);
    things.iter().map(|thing| tell(&now, thing.what)).collect()
}

fn tell(now: &Moment<'_>, about: DiagramItem) -> String {
    let at = |seq: Seq| {
        now.record(seq)
            .map_or(String::new(), |record| moment(record.at.0))
    };
    match about {
        DiagramItem::Message(seq) if let Some(said) = handing_over(now, seq) => said,
        DiagramItem::Message(seq) => {
            format!("{}: {}", at(seq), sending(now, seq).unwrap_or_default())
        }
        DiagramItem::Event(seq) => format!("{}: {}", at(seq), words(now, seq).unwrap_or_default()),
        DiagramItem::Violation(number) => match now.run.all_violations().get(number) {
            Some(violation) => format!(
                "{}: {}. Broken: {}.",
                at(violation.at),
                violation.title,
                violation.promise.title()
            ),
            None => String::new(),
        },
    }
}

/// Who hands over to whom, if the operation that begins in this record has waited for that.
fn handing_over(now: &Moment<'_>, seq: Seq) -> Option<String> {
    let record = now.record(seq)?;
    let Kind::Invoked { op, .. } = record.kind else {
        return None;
    };
    let handed = now.handed_to(op)?;
    let [from, to] = [handed.plan.from, op].map(|op| now.names.client(op.client));
    let (left, taken) = (moment(handed.left_us), moment(record.at.0));
    Some(format!(
        "{left}: {from} hands over; {to} takes over at {taken}."
    ))
}

/// Who sends what to whom, and what happens to the message.
fn sending(now: &Moment<'_>, seq: Seq) -> Option<String> {
    let (record, message) = now.message(seq)?;
    let (from, to) = (now.place(message.from), now.place(message.to));
    let what = uncapitalised(&what(now, &message));
    let trip = Trip::of(now, record, &message);
    let ends_us = trip.ends_us;
    // Losses are in order, and the loss of a message comes after its sending.
    let losses = now.index.losses();
    let later = losses.partition_point(|loss| *loss < seq);
    let fate = losses[later..]
        .iter()
        .filter_map(|loss| now.record(*loss))
        .take_while(|loss| loss.at.0 <= ends_us)
        .find(|loss| loss.cause == Some(seq));
    let held_up = match trip.holds.is_empty() {
        true => "",
        false => "is held up, and ",
    };
    let fate = match fate.map(|loss| loss.kind) {
        Some(Kind::Lost { cut: true }) => "it is lost: the link is cut".to_owned(),
        Some(Kind::Undelivered) => format!("it finds {to} down at {}", moment(ends_us)),
        _ => match trip.end {
            TripEnd::Dropped => format!("it is dropped at {}", moment(ends_us)),
            TripEnd::Lost => "it is lost on the way".to_owned(),
            TripEnd::Arrives => {
                let later = duration(ends_us - trip.sent_us);
                format!("it {held_up}arrives {later} later, at {}", moment(ends_us))
            }
        },
    };
    Some(format!("{from} sends {to} {what}; {fate}."))
}

/// How far a point is from a line.
fn distance(at: Point, from: Point, to: Point) -> f64 {
    let (dx, dy) = (to.x - from.x, to.y - from.y);
    let length = (dx * dx + dy * dy).max(1e-9);
    let part = (((at.x - from.x) * dx + (at.y - from.y) * dy) / length).clamp(0.0, 1.0);
    at.distance(from.moved(part * dx, part * dy))
}
