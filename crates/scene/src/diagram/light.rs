//! What belongs to the thing under the pointer: its causes and consequences, or what proves a violation.

use replication::primitives::ids::Place;
use replication::primitives::ordered::sort_by_key;
use replication::run::Run;
use replication::trace::{Kind, Record, Seq};

use super::axis::Axis;
use super::parts::Diagram;
use super::things::DiagramItem;
use crate::picture::geometry::Point;
use crate::query::index::SceneIndex;
use crate::query::moment::Moment;

/// What is highlighted.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Light {
    /// Records, in order.
    pub seqs: Vec<Seq>,
    /// The positions of the records that prove a violation, in order. A line connects them.
    pub evidence: Vec<Point>,
}

impl Light {
    /// Whether a record is highlighted.
    pub fn is_on(&self, seq: Seq) -> bool {
        self.seqs.binary_search(&seq).is_ok()
    }
}

/// How many causes are followed back.
const CAUSES_MAX: usize = 64;
/// How many later records are searched for consequences.
const CONSEQUENCES_MAX: usize = 4_000;

/// What belongs to a thing in a diagram with this `axis`.
pub fn light(
    run: &dyn Run,
    index: &SceneIndex,
    diagram: &Diagram,
    axis: &Axis,
    about: DiagramItem,
) -> Light {
    let now = Moment::of(run, index);
    match about {
        DiagramItem::Message(seq) | DiagramItem::Event(seq) => Light {
            seqs: chain(&now, seq, axis.window().to_us),
            evidence: Vec::new(),
        },
        DiagramItem::Violation(number) => proof(&now, diagram, axis, number),
    }
}

/// The causes of a record, back to the start of the client's operation, and its consequences, up to the start of
/// another one.
fn chain(now: &Moment<'_>, seq: Seq, until_us: u64) -> Vec<Seq> {
    let records = now.run.records();
    let mut chain = vec![seq];
    let mut cause = records.get(seq.index()).and_then(|record| record.cause);
    while let Some(record) = cause.and_then(|seq| now.record(seq))
        && chain.len() < CAUSES_MAX
    {
        chain.push(record.seq);
        cause = record
            .cause
            .filter(|_| !matches!(record.kind, Kind::Invoked { .. }));
    }
    chain.reverse();
    // A cause has a lower number than its consequences, so one pass finds them all.
    let begin = chain.len() - 1;
    let later = records.iter().skip(seq.index() + 1);
    for record in later.take(CONSEQUENCES_MAX) {
        if record.at.0 > until_us {
            break;
        }
        let follows = record
            .cause
            .is_some_and(|cause| chain[begin..].binary_search(&cause).is_ok());
        if follows && !matches!(record.kind, Kind::Invoked { .. }) {
            chain.push(record.seq);
        }
    }
    chain
}

/// The records that prove a violation. If a message arrived, this includes its sending.
fn proof(now: &Moment<'_>, diagram: &Diagram, axis: &Axis, number: usize) -> Light {
    let Some(violation) = now.run.all_violations().get(number) else {
        return Light::default();
    };
    let records = violation.evidence.iter().filter_map(|seq| now.record(*seq));
    let mut light = Light::default();
    let plot = diagram.plot;
    for record in records {
        light.seqs.push(record.seq);
        if matches!(
            record.kind,
            Kind::Delivered
                | Kind::Lost { .. }
                | Kind::Undelivered
                | Kind::Dropped
                | Kind::Delayed { .. }
        ) {
            light.seqs.extend(record.cause);
        }
        let lane = place(now, record)
            .and_then(|place| diagram.lanes.iter().find(|lane| lane.place == place));
        let x = plot.x + axis.share(record.at.0) * plot.w;
        if let Some(lane) = lane
            && (plot.x..=plot.right()).contains(&x)
        {
            light.evidence.push(Point::new(x, lane.y));
        }
    }
    // Also the messages of each operation in the evidence.
    let ops = violation
        .evidence
        .iter()
        .filter_map(|seq| match now.record(*seq)?.kind {
            Kind::Invoked { op, .. } | Kind::Saw { op, .. } | Kind::Served { op, .. } => Some(op),
            _ => None,
        });
    let ops: Vec<_> = ops.collect();
    let messages = diagram.lines.iter().filter(|line| {
        let carried = now
            .message(line.seq)
            .and_then(|(_, message)| message.carries.op);
        carried.is_some_and(|op| ops.contains(&op))
    });
    light.seqs.extend(messages.map(|line| line.seq));
    sort_by_key(&mut light.seqs, |seq| (seq.0.into(), 0));
    light.seqs.dedup();
    light
}

/// Where a record happened.
pub(super) fn place(now: &Moment<'_>, record: &Record) -> Option<Place> {
    match record.kind {
        Kind::Sent { from, .. } => Some(from),
        Kind::Delivered | Kind::Undelivered => Some(now.message(record.cause?)?.1.to),
        Kind::Lost { .. } | Kind::Dropped | Kind::Delayed { .. } => {
            Some(now.message(record.cause?)?.1.from)
        }
        Kind::Acknowledged { node, op, .. } => Some(now.run.scenario().place_of(node, op)),
        Kind::Appended { node, .. }
        | Kind::Persisted { node, .. }
        | Kind::Applied { node, .. }
        | Kind::Committed { node, .. }
        | Kind::Discarded { node, .. }
        | Kind::Stored { node, .. }
        | Kind::Served { node, .. }
        | Kind::FellBack { node, .. }
        | Kind::InSync { node, .. }
        | Kind::Promoted { node, .. }
        | Kind::SteppedDown { node, .. }
        | Kind::Serving { node, .. }
        | Kind::LeaseLost { node, .. }
        | Kind::Installed { node, .. }
        | Kind::Stopped { node, .. }
        | Kind::Evaluated { node, .. }
        | Kind::HintGone { node, .. }
        | Kind::TombstoneGone { node, .. }
        | Kind::Conflict { node, .. }
        | Kind::Crashed { node, .. }
        | Kind::Paused { node }
        | Kind::Skewed { node, .. }
        | Kind::Restored { node, .. }
        | Kind::Ordered { node, .. }
        | Kind::Restarted { node } => Some(Place::Node(node)),
        ref other => other.client().map(Place::Client),
    }
}
