//! The records to highlight for the item under the pointer: its causes and consequences, or the messages that prove a violation.
//!
//! The *trace* is the list of a run's event records, and a `Seq` is the index of one. A record's `cause` is the earlier record
//! that has led to it.

use replication::run::Run;
use replication::trace::{Kind, Record, Seq};
use run_index::Moment;

use super::evidence::Evidence;
use super::parts::DiagramItem;
use crate::index::SceneIndex;

/// How many causes are followed back.
const CAUSES_MAX: usize = 64;
/// How many later records are searched for consequences.
const CONSEQUENCES_MAX: usize = 4_000;

/// Returns the records that belong to an item, in order, in a diagram that ends at `until_us`.
pub fn related_records(
    run: &dyn Run,
    index: &SceneIndex,
    item: DiagramItem,
    until_us: u64,
) -> Vec<Seq> {
    let moment = Moment::new(run, index);
    match item {
        DiagramItem::Message(seq) | DiagramItem::Event(seq) => causal_chain(&moment, seq, until_us),
        DiagramItem::Violation(position)
            if let Some(violation) = run.violations().get(position) =>
        {
            let (_, messages) = Evidence::new(&moment, violation).places_and_messages();
            messages
        }
        DiagramItem::Violation(_) => Vec::new(),
    }
}

/// Returns a record with its causes, back to the start of the client's operation, and its consequences, up to the start of
/// another operation.
fn causal_chain(moment: &Moment<'_>, seq: Seq, until_us: u64) -> Vec<Seq> {
    let starts_operation = |record: &Record| matches!(record.kind, Kind::Invoked { .. });
    let mut chain = vec![seq];
    let mut cause = moment.record(seq).and_then(|record| record.cause);
    while let Some(record) = cause.and_then(|seq| moment.record(seq))
        && chain.len() < CAUSES_MAX
    {
        chain.push(record.seq);
        if starts_operation(record) {
            break;
        }
        cause = record.cause;
    }
    chain.reverse();
    // A cause comes before its consequences, so one pass finds them all. `chain[cause_count..]` is `seq` and those found so far.
    let cause_count = chain.len() - 1;
    let later = moment.run.records().iter().skip(seq.index() + 1);
    for record in later.take(CONSEQUENCES_MAX) {
        if record.at.0 > until_us {
            break;
        }
        let is_consequence =
            (record.cause).is_some_and(|cause| chain[cause_count..].binary_search(&cause).is_ok());
        if is_consequence && !starts_operation(record) {
            chain.push(record.seq);
        }
    }
    chain
}
