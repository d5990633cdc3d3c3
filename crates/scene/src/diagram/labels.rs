//! Words along the lanes: what clients do and get, the vector of each write, or the vector clock of each event.

use replication::primitives::ids::{Change, Place, WriteId};
use replication::trace::{Action, Kind, Outcome, Record};

use text::phrase::cut;

use super::drawn::WORD_SIZE;
use super::parts::Diagram;
use super::plan::Plan;
use crate::picture::geometry::{Point, Rect};
use crate::picture::label::{Face, width};
use crate::query::clocks::Clocks;
use crate::query::moment::Moment;
use crate::records::{Message, is_chatter};

/// The most records that are looked at.
const RECORDS_MAX: usize = 30_000;

/// The most labels that look for a place.
const LABELS_MAX: usize = 300;

/// How far a text stays away from the dot of an answer.
const RING: f64 = 4.0;

/// With more operations in the window, their words would hide the lines.
const OPERATIONS_MAX: usize = 12;

/// The most characters of an operation's words.
const WORDS_MAX: usize = 24;

/// The most characters of a value that stands before its vector. A longer one has its number there.
const VALUE_MAX: usize = 8;

/// When and where something happened, and its text.
type Label = (u64, Place, String, Side);

/// On which side of its moment a text stands, if there is room.
#[derive(Clone, Copy, PartialEq)]
enum Side {
    Before,
    After,
}

/// The texts that have room, each with the point where it begins.
pub(super) fn labels(now: &Moment<'_>, plan: &Plan<'_>, diagram: &Diagram) -> Vec<(Point, String)> {
    let (records, window) = (now.run.records(), plan.axis.window());
    let records = &records[..records.partition_point(|record| record.at.0 <= window.to_us)];
    let first = records.partition_point(|record| record.at.0 < window.from_us);
    let mut labels = if now.run.scenario().shows_clocks() {
        of_events(now, plan, records, first)
    } else if now.has_version_vectors() || now.run.scenario().delivers_causally() {
        of_writes(now, &records[first..])
    } else {
        Vec::new()
    };
    labels.extend(of_operations(now, &records[first..]));
    if labels.is_empty() {
        return Vec::new();
    }
    let numbers = diagram.lines.iter().flat_map(|line| line.ends());
    let texts = diagram.names().into_iter().chain(numbers);
    let mut taken: Vec<Rect> = texts.filter_map(|shape| shape.bounds()).collect();
    let place = |(at_us, place, text, side): Label| {
        let at = plan.point(at_us, place)?;
        let w = width(&text, Face::Plain, WORD_SIZE);
        let (right, left) = ((at.x + 3.0).min(plan.plot.right() - w), at.x - 3.0 - w);
        let (above, below) = (at.y - 3.0 - WORD_SIZE, at.y + 3.0);
        let (first, second) = match side {
            Side::Before => (left - RING, right + RING),
            Side::After => (right, left),
        };
        let corners = [
            (first, above),
            (first, below),
            (second, above),
            (second, below),
        ];
        let mut rects = corners
            .into_iter()
            .map(|(x, y)| Rect::new(x, y, w, WORD_SIZE));
        let rect = rects.find(|rect| {
            rect.x >= plan.plot.x
                && rect.right() <= plan.plot.right() + 0.5
                && taken.iter().all(|other| !other.grown(1.0).overlaps(*rect))
        })?;
        taken.push(rect);
        Some((Point::new(rect.x, rect.bottom() - 2.0), text))
    };
    labels.into_iter().filter_map(place).collect()
}

/// What each client asks for and what it gets, if there are few operations.
fn of_operations(now: &Moment<'_>, records: &[Record]) -> Vec<Label> {
    let (mut labels, mut seen, mut begun) = (Vec::new(), Vec::new(), 0);
    for record in records.iter().take(RECORDS_MAX) {
        let (op, text) = match record.kind {
            Kind::Invoked { op, action } => {
                begun += 1;
                if begun > OPERATIONS_MAX {
                    return Vec::new();
                }
                (op, request(now, action))
            }
            Kind::Saw { op, key, held, .. } => {
                seen.push((op, now.shown(key, held.value)));
                continue;
            }
            Kind::Ended { op, outcome } => match outcome {
                Outcome::Answered => {
                    let values = seen.iter().filter(|(of, _)| *of == op);
                    let values: Vec<&str> = values.map(|(_, value)| value.as_str()).collect();
                    (op, values.join(", "))
                }
                Outcome::Written { .. } => (op, "done".to_owned()),
                Outcome::Unknown => (op, "no answer".to_owned()),
                Outcome::Refused | Outcome::PositionLost => (op, "refused".to_owned()),
            },
            _ => continue,
        };
        // The cursor often stands at an answer, and what lies after the cursor is faint.
        let is_answer = matches!(record.kind, Kind::Ended { .. });
        let side = if is_answer { Side::Before } else { Side::After };
        labels.push((
            record.at.0,
            Place::Client(op.client),
            cut(&text, WORDS_MAX),
            side,
        ));
    }
    labels
}

/// "x = 1", "x + 5" or "read x".
fn request(now: &Moment<'_>, action: Action) -> String {
    match action {
        Action::Write { write, key, change } => {
            let sign = if matches!(change, Change::Set(_) | Change::Call(_)) {
                " ="
            } else {
                ""
            };
            format!("{}{sign} {}", now.names.key(key), now.requested(write))
        }
        Action::Read { keys } => {
            let keys: Vec<&str> = keys.iter().map(|key| now.names.key(key)).collect();
            format!("read {}", keys.join(", "))
        }
    }
}

/// Each write where it is stored first, and where it waits.
fn of_writes(now: &Moment<'_>, records: &[Record]) -> Vec<Label> {
    let mut named: Vec<WriteId> = Vec::new();
    let name = |write| {
        let value = Some(now.written(write)).filter(|it| it.chars().count() <= VALUE_MAX);
        value.unwrap_or_else(|| now.number(write))
    };
    let label = |record: &Record| {
        let (node, text) = match record.kind {
            Kind::Delivered => {
                let held = now.held_back_by(record)?;
                let text = format!("{} waits for {}", name(held.write), name(held.awaited?));
                (held.node, text)
            }
            Kind::Stored { write, .. } if !named.contains(&write) => {
                named.push(write);
                let (node, write, vector) = now.stored_vector(record)?;
                (node, format!("{} {vector}", name(write)))
            }
            _ => return None,
        };
        Some((record.at.0, Place::Node(node), text, Side::After))
    };
    let records = records.iter().take(RECORDS_MAX);
    records.filter_map(label).take(LABELS_MAX).collect()
}

/// Each sending and each arrival of a message that is drawn, from the record `first` on: "(1,2,0)".
fn of_events(now: &Moment<'_>, plan: &Plan<'_>, records: &[Record], first: usize) -> Vec<Label> {
    let (mut clocks, mut labels) = (Clocks::new(plan.lanes.len()), Vec::new());
    let asks = now.asks_for_lag();
    let drawn = |record: &Record| Message::of(record).filter(|it| !is_chatter(it.kind, asks));
    for record in records.iter().take(RECORDS_MAX) {
        // Only a message that is drawn brings knowledge from another lane.
        let sending = record.cause.filter(|_| record.kind == Kind::Delivered);
        let place = match sending {
            Some(sending) => drawn(&records[sending.index()]).map(|message| message.to),
            None => drawn(record).map(|message| message.from),
        };
        let lane = plan.lanes.iter().position(|lane| Some(lane.place) == place);
        let event = Record {
            cause: sending,
            ..*record
        };
        let clock = clocks.next(&event, lane);
        if let Some(place) = place.filter(|_| record.seq.index() >= first) {
            let counts: Vec<String> = clock.iter().map(u32::to_string).collect();
            labels.push((
                record.at.0,
                place,
                format!("({})", counts.join(",")),
                Side::After,
            ));
        }
        if labels.len() == LABELS_MAX {
            break;
        }
    }
    labels
}
