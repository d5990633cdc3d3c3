//! The things that can be pointed at: how to find one under a pointer, and its description in words.

use narration::Wording;
use narration::phrases::events::{describe_message, words};
use narration::quantity::{duration, timestamp, uncapitalised};
use replication::primitives::ordered::sort_by_key;
use replication::run::Run;
use replication::trace::{Kind, Seq};
use run_index::{Delivery, Moment, Trip, TripEnd};
use text::tr;

use super::parts::Diagram;
use crate::index::SceneIndex;
use crate::shapes::geometry::Point;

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
    /// Everything that can be pointed at, in order of time; at most [`THINGS_MAX`] around a moment.
    pub fn things(&self, now_us: u64) -> Vec<PointerTarget> {
        let lines = self.lines.iter().map(|line| PointerTarget {
            what: DiagramItem::Message(line.seq),
            at_us: line.during.from_us,
            at: Point::new(
                (line.from.x + line.to.x) / 2.0,
                (line.from.y + line.to.y) / 2.0,
            ),
        });
        let others = self.areas.iter().map(|(thing, _)| *thing);
        let mut things: Vec<PointerTarget> = lines.chain(others).collect();
        sort_by_key(&mut things, |thing| {
            let (kind, number) = thing.what.order();
            // By time, then by kind, which has the highest byte, then by number.
            (thing.at_us, u64::from(kind) << 56 | number as u64)
        });
        // One cut marks several lanes, but it is one thing.
        things.dedup_by_key(|thing| thing.what);
        let cursor = things.partition_point(|thing| thing.at_us <= now_us);
        things.truncate((cursor + THINGS_MAX / 4).max(THINGS_MAX));
        things.split_off(things.len().saturating_sub(THINGS_MAX))
    }

    /// The thing at a point: the name of a broken promise, the nearest message within `reach` pixels, or anything else.
    pub fn nearest(&self, at: Point, reach: f64) -> Option<DiagramItem> {
        let area = self.areas.iter().rfind(|(_, area)| area.contains(at));
        let area = area.map(|(thing, _)| thing.what);
        let lines = self
            .lines
            .iter()
            .map(|line| (distance(at, line.from, line.to), line.seq));
        let near = lines.filter(|(away, _)| *away <= reach);
        match near.min_by(|(one, _), (other, _)| one.total_cmp(other)) {
            Some((_, seq)) if !matches!(area, Some(DiagramItem::Violation(_))) => {
                Some(DiagramItem::Message(seq))
            }
            _ => area,
        }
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
pub fn describe_item(run: &dyn Run, index: &SceneIndex, about: DiagramItem) -> String {
    describe_at(&Moment::new(run, index), about)
}

/// The descriptions of several things.
pub fn describe_items(run: &dyn Run, index: &SceneIndex, things: &[PointerTarget]) -> Vec<String> {
    let moment = Moment::new(run, index);
    things
        .iter()
        .map(|thing| describe_at(&moment, thing.what))
        .collect()
}

fn describe_at(moment: &Moment<'_>, about: DiagramItem) -> String {
    let at = |seq: Seq| {
        moment
            .record(seq)
            .map_or(String::new(), |record| timestamp(record.at.0))
    };
    match about {
        DiagramItem::Message(seq) if let Some(said) = handing_over(moment, seq) => said,
        DiagramItem::Message(seq) => {
            tr!(
                "{time}: {what}",
                time = at(seq),
                what = sending(moment, seq).unwrap_or_default()
            )
        }
        DiagramItem::Event(seq) => tr!(
            "{time}: {what}",
            time = at(seq),
            what = words(moment, seq).unwrap_or_default()
        ),
        DiagramItem::Violation(number) => match moment.run.violations().get(number) {
            Some(violation) => tr!(
                "{time}: {what}. Broken: {promise}.",
                time = at(violation.at),
                what = violation.title,
                promise = tr(violation.promise.title())
            ),
            None => String::new(),
        },
    }
}

/// Who hands over to whom, if the operation that begins in this record has waited for that.
fn handing_over(moment: &Moment<'_>, seq: Seq) -> Option<String> {
    let record = moment.record(seq)?;
    let Kind::Invoked { op, .. } = record.kind else {
        return None;
    };
    let handed = moment.handed_to(op)?;
    let [from, to] = [handed.plan.from, op].map(|op| moment.names.client(op.client));
    let (left, taken) = (timestamp(handed.left_us), timestamp(record.at.0));
    Some(tr!(
        "{left}: {from} hands over; {to} takes over at {taken}."
    ))
}

/// Who sends what to whom, and what happens to the message.
fn sending(moment: &Moment<'_>, seq: Seq) -> Option<String> {
    let (record, message) = moment.message(seq)?;
    let (from, to) = (
        moment.place_name(message.from),
        moment.place_name(message.to),
    );
    let what = uncapitalised(&describe_message(moment, &message));
    let trip = Trip::of(moment, record, &message);
    let ends_us = trip.ends_us;

    let fate = match moment.delivery(record, &message).0 {
        Delivery::LinkIsCut => tr!("it is lost: the link is cut").to_owned(),
        Delivery::ReceiverIsDown => tr!("it finds {to} down at {time}", time = timestamp(ends_us)),
        _ => match trip.end {
            TripEnd::Dropped => tr!("it is dropped at {time}", time = timestamp(ends_us)),
            TripEnd::Lost => tr!("it is lost on the way").to_owned(),
            TripEnd::Arrives => {
                let later = duration(ends_us - trip.sent_us);
                let time = timestamp(ends_us);
                if trip.holds.is_empty() {
                    tr!("it arrives {later} later, at {time}")
                } else {
                    tr!("it is held up, and arrives {later} later, at {time}")
                }
            }
        },
    };
    Some(tr!("{from} sends {to} {message}; {fate}.", message = what))
}

/// How far a point is from a line.
fn distance(at: Point, from: Point, to: Point) -> f64 {
    let (dx, dy) = (to.x - from.x, to.y - from.y);
    let length = (dx * dx + dy * dy).max(1e-9);
    let part = (((at.x - from.x) * dx + (at.y - from.y) * dy) / length).clamp(0.0, 1.0);
    at.distance(from.moved(part * dx, part * dy))
}
