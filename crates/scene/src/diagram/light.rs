//! What belongs to the thing under the pointer: its causes and consequences, or what proves a violation.

use replication::primitives::ids::Place;
use replication::run::Run;
use replication::trace::{Kind, Record, Seq};
use run_index::Moment;

use super::things::DiagramItem;
use super::why::{Exhibits, cast};
use crate::index::SceneIndex;

/// How many causes are followed back.
const CAUSES_MAX: usize = 64;
/// How many later records are searched for consequences.
const CONSEQUENCES_MAX: usize = 4_000;

/// The records that belong to a thing, in order, in a diagram that ends at `until_us`.
pub fn light(run: &dyn Run, index: &SceneIndex, about: DiagramItem, until_us: u64) -> Vec<Seq> {
    let moment = Moment::new(run, index);
    match about {
        DiagramItem::Message(seq) | DiagramItem::Event(seq) => chain(&moment, seq, until_us),
        DiagramItem::Violation(number) => {
            let violation = run.violations().get(number);
            violation.map_or(Vec::new(), |it| cast(&Exhibits::of(&moment, it)).1)
        }
    }
}

/// The causes of a record, back to the start of the client's operation, and its consequences, up to the start of
/// another one.
fn chain(moment: &Moment<'_>, seq: Seq, until_us: u64) -> Vec<Seq> {
    let records = moment.run.records();
    let mut chain = vec![seq];
    let mut cause = records.get(seq.index()).and_then(|record| record.cause);
    while let Some(record) = cause.and_then(|seq| moment.record(seq))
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

/// Where a record happened.
pub(super) fn place(moment: &Moment<'_>, record: &Record) -> Option<Place> {
    match record.kind {
        Kind::Sent { from, .. } => Some(from),
        Kind::Delivered | Kind::Undelivered => Some(moment.message(record.cause?)?.1.to),
        Kind::Lost { .. } | Kind::Dropped | Kind::Delayed { .. } => {
            Some(moment.message(record.cause?)?.1.from)
        }
        Kind::Acknowledged { node, op, .. } => Some(moment.run.scenario().place_of(node, op)),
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
        | Kind::HintKept { node, .. }
        | Kind::HintGone { node, .. }
        | Kind::Recognised { node, .. }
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
