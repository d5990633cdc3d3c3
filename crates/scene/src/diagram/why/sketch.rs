//! The small diagram of a violation. It has only the lanes that matter, and events are spaced by their order.

use replication::primitives::ids::{OpId, Place, WriteId};
use replication::primitives::ordered::sort_by_key;
use replication::trace::{Kind, MessageKind, Seq};

use super::evidence::{Delivery, Exhibits};
use super::steps::{PlacedStep, StepSpot};
use crate::diagram::Lane;
use crate::picture::geometry::{Point, path};
use crate::picture::label::{self, Face, TextAnchor};
use crate::picture::shape::{Form, Shape};
use crate::query::values::hue_class;
use crate::records::is_chatter;

/// The size of names and numbers.
const TYPE_SIZE: f64 = 12.0;
/// The most room for a lane's name.
const NAME_W_MAX: f64 = 72.0;
/// The room for numbers above the first lane and below the last one.
const MARGIN: f64 = 22.0;
/// The usual height. It is the same for most violations, so that what is below stays in its place.
const HEIGHT: f64 = 148.0;
/// The smallest distance between two lanes.
const LANES_APART: f64 = 24.0;
/// The room that a number needs to its left.
const NUMBER_W: f64 = 14.0;
/// Where a lost message ends, as a part of its way.
const LOST_AT: f64 = 0.62;
/// How many causes of a record are searched for the message that has led to it.
const CAUSES_MAX: usize = 4;
/// How many messages of one operation are drawn. A client may ask again and again.
const OF_AN_OP_MAX: usize = 12;

/// The small diagram of a violation, [`Sketch::WIDTH`] wide.
#[derive(Clone, Debug, PartialEq)]
pub struct Sketch {
    /// Its height.
    pub height: f64,
    /// Where the lanes begin, to the right of their names.
    pub left: f64,
    /// The clients, then the replicas.
    pub lanes: Vec<Lane>,
    /// The messages.
    pub arrows: Vec<SketchArrow>,
    /// Where the steps happen.
    pub marks: Vec<StepMark>,
}

/// A message.
#[derive(Clone, Debug, PartialEq)]
pub struct SketchArrow {
    /// The record of its sending.
    pub seq: Seq,
    /// Where it leaves.
    pub from: Point,
    /// Where it ends.
    pub to: Point,
    /// The write that gives it its colour.
    pub write: Option<WriteId>,
    /// Whether it asks for a value.
    pub is_read: bool,
    /// Whether it arrives. If not, it ends with a cross.
    pub arrives: bool,
}

/// The number of a step.
#[derive(Clone, Debug, PartialEq)]
pub struct StepMark {
    /// The number, from 1.
    pub number: usize,
    /// The point at which the step happens.
    pub at: Point,
    /// The middle of the number's baseline.
    pub label: Point,
    /// Whether the step breaks the promise.
    pub is_harm: bool,
}

impl Sketch {
    /// Its width.
    pub const WIDTH: f64 = 304.0;

    pub(super) fn of(exhibits: &Exhibits<'_>, steps: &[PlacedStep]) -> Sketch {
        let now = exhibits.now;
        let spots: Vec<StepSpot> = steps.iter().flat_map(|it| it.spots.clone()).collect();
        let (places, sent) = cast(exhibits, &spots);
        let (lanes, height) = lanes(exhibits, &places);
        let widths = lanes.iter().map(|lane| name_width(&lane.name));
        let left = widths.fold(0.0, f64::max) + 8.0;
        let y = |place| {
            let lane = lanes.iter().find(|lane| lane.place == place);
            lane.map_or(MARGIN, |lane| lane.y)
        };

        let trips = sent.iter().filter_map(|seq| now.message(*seq));
        let trips = trips.map(|(sending, it)| (sending, it, exhibits.delivery(sending, &it)));
        let trips: Vec<_> = trips.collect();
        let ends = trips.iter().flat_map(|(it, _, (_, end))| [it.at.0, *end]);
        let columns = columns(ends, &spots, left);
        let x = |at_us, nth| {
            let column = columns.iter().find(|(of, _)| *of == (at_us, nth));
            column.map_or(left, |(_, x)| *x)
        };

        let carriers = exhibits.carriers();
        let arrows = trips.iter().map(|(sending, message, (delivery, ends_us))| {
            let from = Point::new(x(sending.at.0, 0), y(message.from));
            let part = match delivery {
                Delivery::Arrives | Delivery::ReceiverIsDown => 1.0,
                Delivery::Lost | Delivery::LinkIsCut => LOST_AT,
            };
            let carrier = carriers.iter().find(|(seq, _)| *seq == sending.seq);
            SketchArrow {
                seq: sending.seq,
                from,
                to: Point::new(x(*ends_us, 0), from.y + part * (y(message.to) - from.y)),
                write: carrier.map(|it| it.1).or(now.write_carried(message)),
                is_read: matches!(message.kind, MessageKind::Read | MessageKind::Fetch),
                arrives: *delivery == Delivery::Arrives,
            }
        });
        let arrows: Vec<SketchArrow> = arrows.collect();

        let numbered = steps.iter().enumerate();
        let numbered = numbered.flat_map(|(n, step)| step.spots.iter().map(move |_| (n + 1, step)));
        let marks = numbered.enumerate().map(|(place, (number, step))| {
            let spot = spots[place];
            let on_lane = Point::new(x(spot.at_us, nth(&spots, place)), y(spot.place));
            let ending = arrows.iter().find(|arrow| arrow.seq == spot.seq);
            let at = ending.map_or(on_lane, |arrow| arrow.to);
            StepMark {
                number,
                at,
                label: beside(at, &arrows),
                is_harm: step.is_harm,
            }
        });
        Sketch {
            height,
            left,
            marks: marks.collect(),
            lanes,
            arrows,
        }
    }

    /// Its shapes, from the lowest to the highest.
    pub fn shapes(&self) -> Vec<Shape> {
        let mut shapes = Vec::new();
        for lane in &self.lanes {
            let line = path("M# #H#", &[self.left, lane.y, Sketch::WIDTH]);
            let at = Point::new(0.0, lane.y + 4.0);
            let name = Form::Text(at, TextAnchor::Start, TYPE_SIZE, lane.name.clone());
            shapes.extend([Shape::path("lifeline", line), Shape::new("who", name)]);
        }
        let harm = |mark: &StepMark| if mark.is_harm { " harm" } else { "" };
        for mark in &self.marks {
            let dot = Form::Circle(mark.at, 3.0);
            shapes.push(Shape::new(format!("spot{}", harm(mark)), dot));
        }
        for arrow in &self.arrows {
            let SketchArrow { from, to, .. } = *arrow;
            let colour = match arrow.is_read {
                true => "asks",
                false => hue_class(arrow.write),
            };
            let line = path("M# #L# #", &[from.x, from.y, to.x, to.y]);
            shapes.push(Shape::path(format!("shaft {colour}"), line));
            shapes.push(match arrow.arrives {
                true => Shape::path(format!("barb {colour}"), head(from, to)),
                false => Shape::path("stop", path("M# #m-4-4l8 8m0-8l-8 8", &[to.x, to.y])),
            });
        }
        for mark in &self.marks {
            let number = mark.number.to_string();
            let number = Form::Text(mark.label, TextAnchor::Middle, TYPE_SIZE, number);
            shapes.push(Shape::new(format!("ordinal{}", harm(mark)), number));
        }
        shapes
    }
}

/// The places that get a lane, and the messages between them.
fn cast(exhibits: &Exhibits<'_>, spots: &[StepSpot]) -> (Vec<Place>, Vec<Seq>) {
    let now = exhibits.now;
    let mut sent: Vec<Seq> = spots.iter().filter_map(|it| led_to(exhibits, it)).collect();
    for record in &exhibits.records {
        if let Kind::Invoked { op, .. } | Kind::Saw { op, .. } | Kind::Acknowledged { op, .. } =
            record.kind
        {
            sent.extend(messages_of(exhibits, op, &sent));
        }
    }
    let ends = |seq: &Seq| now.message(*seq).map(|(_, it)| [it.from, it.to]);
    let mut places: Vec<Place> = spots.iter().map(|spot| spot.place).collect();
    places.extend(sent.iter().filter_map(ends).flatten());
    sent.retain(|seq| ends(seq).is_some_and(|[from, to]| from != to));
    sort_by_key(&mut sent, |seq| (seq.0.into(), 0));
    sent.dedup();
    sort_by_key(&mut places, |place| match *place {
        Place::Client(client) => (0, client.0.into()),
        // A proxy stands between the clients and the replicas.
        Place::Node(node) if node.0 >= now.structure.nodes => (1, node.0.into()),
        Place::Node(node) => (2, node.0.into()),
    });
    places.dedup();
    (places, sent)
}

/// The message that a step is about, or that has brought what it is about.
fn led_to(exhibits: &Exhibits<'_>, spot: &StepSpot) -> Option<Seq> {
    let now = exhibits.now;
    let record = now.record(spot.seq)?;
    match record.kind {
        Kind::Sent { .. } => Some(record.seq),
        Kind::Saw { .. }
        | Kind::Ended { .. }
        | Kind::Served { .. }
        | Kind::Persisted { .. }
        | Kind::Stored { .. }
        | Kind::Conflict { .. }
        | Kind::HintKept { .. } => {
            let causes = std::iter::successors(Some(record), |it| now.record(it.cause?));
            let arrival = (causes.take(CAUSES_MAX)).find(|it| it.kind == Kind::Delivered)?;
            let (sending, message) = now.message(arrival.cause?)?;
            let counts = message.to == spot.place && !is_chatter(message.kind, true);
            counts.then_some(sending.seq)
        }
        _ => None,
    }
}

/// The messages of an operation that arrive before it ends. Those of replicas that play no part in the evidence are
/// left out. So is the “done” of a write, if it does not matter whether its client has heard it.
fn messages_of(exhibits: &Exhibits<'_>, op: OpId, drawn: &[Seq]) -> Vec<Seq> {
    let now = exhibits.now;
    let Some(facts) = now.index.op(op) else {
        return Vec::new();
    };
    let (at, write) = (exhibits.violation.at, now.write_of(op));
    let end = facts.ended.map_or(at, |(ended, _)| ended);
    let during = now.run.records().iter().take(end.index());
    let arrivals = (during.skip(facts.invoked.index())).filter(|it| it.kind == Kind::Delivered);
    let mut own: Vec<_> = arrivals.filter_map(|it| now.message(it.cause?)).collect();
    own.retain(|(_, message)| message.carries.op == Some(op));

    let mut parts = vec![Place::Client(op.client)];
    let nodes = exhibits.records.iter().filter_map(|it| match it.kind {
        Kind::Served { node, op: of, .. } if of == op => Some(node),
        Kind::Saw { op: of, from, .. } if of == op => Some(from),
        Kind::Saw { from, held, .. } if write.is_some() && held.write == write => Some(from),
        Kind::Stored {
            node, write: it, ..
        } if Some(it) == write => Some(node),
        _ => None,
    });
    parts.extend(nodes.map(Place::Node));
    for (sending, message) in &own {
        let is_request = matches!(message.kind, MessageKind::Write | MessageKind::Read);
        if is_request || drawn.contains(&sending.seq) {
            parts.extend([message.from, message.to]);
        }
    }
    let is_heard = exhibits.has(|kind| {
        matches!(*kind, Kind::Ended { op: of, .. } | Kind::Acknowledged { op: of, .. } if of == op)
    });
    let counts = |kind: MessageKind| match kind {
        MessageKind::Write | MessageKind::Store | MessageKind::Read | MessageKind::Fetch => true,
        MessageKind::Answer | MessageKind::Fetched => true,
        MessageKind::Done | MessageKind::Stored | MessageKind::NotLeader => is_heard,
        _ => false,
    };
    own.retain(|(_, it)| counts(it.kind) && parts.contains(&it.from) && parts.contains(&it.to));
    let last = own.iter().rev().take(OF_AN_OP_MAX);
    last.map(|(sending, _)| sending.seq).collect()
}

/// A lane for each place, and the height that they need.
fn lanes(exhibits: &Exhibits<'_>, places: &[Place]) -> (Vec<Lane>, f64) {
    let gaps = places.len().saturating_sub(1).max(1) as f64;
    let apart = ((HEIGHT - 2.0 * MARGIN) / gaps).max(LANES_APART);
    let lane = |(row, place): (usize, &Place)| Lane {
        place: *place,
        name: label::fit(
            exhibits.now.place(*place),
            Face::Title,
            TYPE_SIZE,
            NAME_W_MAX,
        ),
        y: MARGIN + row as f64 * apart,
    };
    let lanes = places.iter().enumerate().map(lane);
    (lanes.collect(), 2.0 * MARGIN + gaps * apart)
}

fn name_width(name: &str) -> f64 {
    label::width(name, Face::Title, TYPE_SIZE)
}

/// How many earlier spots have the same moment and the same place as this one.
fn nth(spots: &[StepSpot], place: usize) -> u64 {
    let key = |spot: &StepSpot| (spot.at_us, spot.place);
    let same = spots[..place].iter();
    same.filter(|it| key(it) == key(&spots[place])).count() as u64
}

/// The horizontal position of each moment. Spots that would cover each other get one each: see [`nth`].
fn columns(
    ends: impl Iterator<Item = u64>,
    spots: &[StepSpot],
    left: f64,
) -> Vec<((u64, u64), f64)> {
    let numbered = (0..spots.len()).map(|place| (spots[place].at_us, nth(spots, place)));
    let numbered: Vec<(u64, u64)> = numbered.collect();
    let mut all: Vec<(u64, u64)> = ends.map(|us| (us, 0)).chain(numbered.clone()).collect();
    sort_by_key(&mut all, |column| *column);
    all.dedup();
    let (first, room) = (left + 8.0, Sketch::WIDTH - left - 20.0);
    let has_number = |column: &&(u64, u64)| numbered.contains(column);
    let numbers = all.iter().skip(1).filter(has_number).count() as f64;
    let extra = NUMBER_W.min(0.7 * room / numbers.max(1.0));
    let gap = (room - numbers * extra) / all.len().saturating_sub(1).max(1) as f64;
    let mut x = first;
    let placed = all.iter().enumerate().map(|(place, column)| {
        if place > 0 {
            x += gap + if has_number(&column) { extra } else { 0.0 };
        }
        (*column, x)
    });
    placed.collect()
}

/// Where the number of a point stands: above it, unless more arrows are there than below it.
fn beside(at: Point, arrows: &[SketchArrow]) -> Point {
    let crossing = |dy: f64| {
        let crosses = |arrow: &&SketchArrow| {
            let (from, to) = (arrow.from, arrow.to);
            let part = (at.y + dy - from.y) / (to.y - from.y);
            (0.0..=1.0).contains(&part) && (from.x + part * (to.x - from.x) - at.x).abs() < 16.0
        };
        arrows.iter().filter(crosses).count()
    };
    let above = crossing(-5.0) + crossing(-12.0) <= crossing(5.0) + crossing(12.0);
    at.moved(0.0, if above { -8.0 } else { 17.0 })
}

/// The head of an arrow, as the `d` of a path.
fn head(from: Point, to: Point) -> String {
    let length = from.distance(to);
    let (dx, dy) = ((to.x - from.x) / length, (to.y - from.y) / length);
    let base = to.moved(-9.0 * dx, -9.0 * dy);
    let [one, other] = [3.5, -3.5].map(|side| base.moved(-side * dy, side * dx));
    let corners = [to.x, to.y, one.x, one.y, other.x, other.y];
    path("M# #L# #L# #z", &corners)
}
