//! The items of a space-time diagram that can be pointed at: listing them, finding the one under a pointer, and describing them.
//!
//! The *trace* is the list of a run's event records, and a `Seq` is the index of one. In a *hand-over*, one client passes work to
//! another. It is drawn like a message.

use narration::Wording;
use narration::phrases::events;
use narration::quantity::{duration, timestamp, uncapitalised};
use replication::primitives::ordered::sort_by_key;
use replication::run::Run;
use replication::trace::{Kind, Seq};
use run_index::{Delivery, Moment, Trip, TripEnd};
use text::tr;

use super::parts::{Diagram, DiagramItem, PointerTarget};
use crate::index::SceneIndex;
use crate::shapes::geometry::Point;

/// The most items that are listed: those nearest to the cursor.
pub const TARGETS_MAX: usize = 200;

impl Diagram {
    /// Returns everything that can be pointed at, in order of time. If that is more than [`TARGETS_MAX`], it returns those around
    /// `now_us`, with three quarters of them before it.
    pub fn targets(&self, now_us: u64) -> Vec<PointerTarget> {
        let messages = self.arrows.iter().map(|arrow| PointerTarget {
            item: DiagramItem::Message(arrow.seq),
            at_us: arrow.during.from_us,
            anchor: Point::new(
                (arrow.from.x + arrow.to.x) / 2.0,
                (arrow.from.y + arrow.to.y) / 2.0,
            ),
        });
        let others = self.hit_areas.iter().map(|(target, _)| *target);
        let mut targets: Vec<PointerTarget> = messages.chain(others).collect();
        sort_by_key(&mut targets, |target| (target.at_us, target.item.rank()));
        // A network cut has a hit area on each lane that it affects, but it is one item.
        targets.dedup_by_key(|target| target.item);
        let past_count = targets.partition_point(|target| target.at_us <= now_us);
        // Drop the excess at the end, and then at the start.
        targets.truncate((past_count + TARGETS_MAX / 4).max(TARGETS_MAX));
        targets.split_off(targets.len().saturating_sub(TARGETS_MAX))
    }

    /// Returns the item at a point: the label of a violation, or else the nearest message within `tolerance` pixels, or else
    /// whatever else is there.
    pub fn item_at(&self, point: Point, tolerance: f64) -> Option<DiagramItem> {
        let topmost = (self.hit_areas.iter()).rfind(|(_, area)| area.contains(point));
        let topmost = topmost.map(|(target, _)| target.item);
        if let Some(DiagramItem::Violation(_)) = topmost {
            return topmost;
        }
        let nearest_arrow = (self.arrows.iter())
            .map(|arrow| (distance_to_segment(point, arrow.from, arrow.to), arrow.seq))
            .filter(|(distance, _)| *distance <= tolerance)
            .min_by(|(a, _), (b, _)| a.total_cmp(b));
        (nearest_arrow.map(|(_, seq)| DiagramItem::Message(seq))).or(topmost)
    }
}

impl DiagramItem {
    /// Orders items at the same time: events, then messages, then violations. The kind has the highest byte, above the index.
    fn rank(self) -> u64 {
        let (kind, index): (u64, usize) = match self {
            DiagramItem::Event(seq) => (0, seq.index()),
            DiagramItem::Message(seq) => (1, seq.index()),
            DiagramItem::Violation(index) => (2, index),
        };
        kind << 56 | index as u64
    }
}

/// Returns the description of an item: "412 ms: L sends F2 the message with #3; it arrives 319 ms later, at 731 ms."
pub fn describe_item(run: &dyn Run, index: &SceneIndex, item: DiagramItem) -> String {
    describe(&Moment::new(run, index), item)
}

/// Returns the descriptions of several items.
pub fn describe_items(run: &dyn Run, index: &SceneIndex, targets: &[PointerTarget]) -> Vec<String> {
    let moment = Moment::new(run, index);
    Vec::from_iter(targets.iter().map(|target| describe(&moment, target.item)))
}

fn describe(moment: &Moment<'_>, item: DiagramItem) -> String {
    let time_text =
        |seq: Seq| (moment.record(seq)).map_or(String::new(), |record| timestamp(record.at.0));
    let with_time = |seq, text: Option<String>| {
        let (time, what) = (time_text(seq), text.unwrap_or_default());
        tr!("{time}: {what}")
    };
    match item {
        DiagramItem::Message(seq) => describe_handover(moment, seq)
            .unwrap_or_else(|| with_time(seq, describe_trip(moment, seq))),
        DiagramItem::Event(seq) => with_time(seq, events::describe(moment, seq)),
        DiagramItem::Violation(index) => match moment.run.violations().get(index) {
            Some(violation) => tr!(
                "{time}: {what}. Broken: {promise}.",
                time = time_text(violation.at),
                what = violation.title,
                promise = tr(violation.promise.title())
            ),
            None => String::new(),
        },
    }
}

/// Says which client hands over to which, if the operation that starts in this record has waited for that.
fn describe_handover(moment: &Moment<'_>, seq: Seq) -> Option<String> {
    let record = moment.record(seq)?;
    let Kind::Invoked { op, .. } = record.kind else {
        return None;
    };
    let handover = moment.handover_for(op)?;
    let [from, to] = [handover.plan.from, op].map(|op| moment.names.client(op.client));
    let (left, taken) = (timestamp(handover.sent_us), timestamp(record.at.0));
    Some(tr!(
        "{left}: {from} hands over; {to} takes over at {taken}."
    ))
}

/// Says who sends what to whom, and what happens to the message.
fn describe_trip(moment: &Moment<'_>, seq: Seq) -> Option<String> {
    let (sending, message) = moment.message(seq)?;
    let [from, to] = [message.from, message.to].map(|place| moment.place_name(place));
    let content = uncapitalised(&events::describe_message(moment, &message));
    let trip = Trip::new(moment, sending, &message);
    let (delivery, _) = moment.delivery(sending, &message);
    let time = timestamp(trip.ends_us);
    let outcome = match (delivery, trip.end) {
        (Delivery::LinkIsCut, _) => tr!("it is lost: the link is cut").to_owned(),
        (Delivery::ReceiverIsDown, _) => tr!("it finds {to} down at {time}"),
        (_, TripEnd::Dropped) => tr!("it is dropped at {time}"),
        (_, TripEnd::Lost) => tr!("it is lost on the way").to_owned(),
        (_, TripEnd::Arrives) => {
            let later = duration(trip.ends_us - trip.sent_us);
            if trip.holds.is_empty() {
                tr!("it arrives {later} later, at {time}")
            } else {
                tr!("it is held up, and arrives {later} later, at {time}")
            }
        }
    };
    Some(tr!(
        "{from} sends {to} {message}; {fate}.",
        message = content,
        fate = outcome
    ))
}

fn distance_to_segment(point: Point, from: Point, to: Point) -> f64 {
    let (dx, dy) = (to.x - from.x, to.y - from.y);
    let length_squared = (dx * dx + dy * dy).max(1e-9);
    let t = (((point.x - from.x) * dx + (point.y - from.y) * dy) / length_squared).clamp(0.0, 1.0);
    point.distance(from.moved(t * dx, t * dy))
}
