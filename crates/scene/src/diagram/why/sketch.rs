//! The small diagram of a violation. It has only the lanes and messages that matter, and the numbers of the steps.

use replication::primitives::ids::{OpId, Place};
use replication::primitives::ordered::sort_by_key;
use replication::trace::{Kind, MessageKind, Seq};
use run_index::is_chatter;

use super::evidence::Exhibits;
use super::steps::{self, PlacedStep, StepSpot};
use crate::diagram::contents::{DiagramContents, LaneRemark};
use crate::diagram::managers::lane_of;
use crate::diagram::plan::Plan;
use crate::diagram::view::evidence_span;
use crate::diagram::{Diagram, drawn};

/// Its width, in pixels.
const WIDTH: f64 = 304.0;
/// The usual height. It is the same for most violations, so that what is below stays in its place.
const HEIGHT: f64 = 168.0;
/// The smallest height for each lane.
const LANE_H: f64 = 42.0;
/// How many causes of a record are searched for the message that has led to it.
const CAUSES_MAX: usize = 4;
/// How many messages of one operation are drawn. A client may ask again and again.
const OF_AN_OP_MAX: usize = 12;

/// The diagram of these steps.
pub(super) fn sketch(exhibits: &Exhibits<'_>, steps: &[PlacedStep]) -> Diagram {
    let moment = exhibits.moment;
    let mut contents = DiagramContents::of_evidence(exhibits, evidence_span(exhibits), Vec::new());
    contents.is_sketch = true;
    contents.mark_victim(moment, &exhibits.focus);
    contents.remarks.clear();
    for (number, step) in (1..).zip(steps) {
        contents
            .remarks
            .extend(step.spots.iter().map(|spot| LaneRemark {
                place: lane_of(moment, spot.place),
                at_us: spot.at_us,
                words: u32::to_string(&number),
                class: if step.is_harm {
                    "f-title ordinal t-bad"
                } else {
                    "f-title ordinal"
                },
            }));
    }
    let height = HEIGHT.max(LANE_H * Plan::places(moment, &contents).len() as f64);
    drawn::draw(
        moment,
        &contents,
        Plan::of(moment, &contents, (WIDTH, height), None),
    )
}

/// The places that a violation is about, and the messages between them, in order.
pub(in crate::diagram) fn cast(exhibits: &Exhibits<'_>) -> (Vec<Place>, Vec<Seq>) {
    let spots: Vec<StepSpot> = steps::of(exhibits)
        .into_iter()
        .flat_map(|it| it.spots)
        .collect();
    let mut sent: Vec<Seq> = spots.iter().filter_map(|it| led_to(exhibits, it)).collect();
    for op in exhibits.ops() {
        sent.extend(messages_of(exhibits, op, &sent));
    }
    sort_by_key(&mut sent, |seq| (seq.0.into(), 0));
    sent.dedup();
    (spots.iter().map(|spot| spot.place).collect(), sent)
}

/// The message that a step is about, or that has brought what it is about.
fn led_to(exhibits: &Exhibits<'_>, spot: &StepSpot) -> Option<Seq> {
    let moment = exhibits.moment;
    let record = moment.record(spot.seq)?;
    match record.kind {
        Kind::Sent { .. } => Some(record.seq),
        Kind::Saw { .. }
        | Kind::Ended { .. }
        | Kind::Served { .. }
        | Kind::Persisted { .. }
        | Kind::Stored { .. }
        | Kind::Conflict { .. }
        | Kind::HintKept { .. } => {
            let causes = std::iter::successors(Some(record), |it| moment.record(it.cause?));
            let arrival = (causes.take(CAUSES_MAX)).find(|it| it.kind == Kind::Delivered)?;
            let (sending, message) = moment.message(arrival.cause?)?;
            let counts = message.to == spot.place && !is_chatter(message.kind, true);
            counts.then_some(sending.seq)
        }
        _ => None,
    }
}

/// The messages of an operation that arrive before it ends. Those of replicas that play no part in the evidence are
/// left out.
fn messages_of(exhibits: &Exhibits<'_>, op: OpId, drawn: &[Seq]) -> Vec<Seq> {
    let moment = exhibits.moment;
    let Some(facts) = moment.index.requests.get(op) else {
        return Vec::new();
    };
    let (at, write) = (exhibits.violation.at, moment.write_of(op));
    let end = facts.end.map_or(at, |end| end.seq);
    let during = moment.run.records().iter().take(end.index());
    let arrivals = (during.skip(facts.invoked.index())).filter(|it| it.kind == Kind::Delivered);
    let mut own: Vec<_> = arrivals
        .filter_map(|it| moment.message(it.cause?))
        .collect();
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
    let counts = |kind: MessageKind| {
        matches!(
            kind,
            MessageKind::Write
                | MessageKind::Store
                | MessageKind::Read
                | MessageKind::Fetch
                | MessageKind::Answer
                | MessageKind::Fetched
                | MessageKind::Done
                | MessageKind::Stored
                | MessageKind::NotLeader
        )
    };
    own.retain(|(_, it)| counts(it.kind) && parts.contains(&it.from) && parts.contains(&it.to));
    let last = own.iter().rev().take(OF_AN_OP_MAX);
    last.map(|(sending, _)| sending.seq).collect()
}
