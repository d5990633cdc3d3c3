//! Lists the writes that a failover discarded, and whether their clients had got an acknowledgement ("done").

use replication::run::Run;
use replication::trace::{Kind, Outcome};
use run_index::Moment;
use text::tr;

use crate::index::NarrationIndex;
use crate::wording::Wording;

/// Only this many of the latest writes are listed.
const LISTED_MAX: usize = 12;

/// A write that was discarded from a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DiscardedWrite {
    /// The write's number, as in "#2".
    pub number: u32,
    /// For example: "#2, order: L discarded it. Alice had heard “done”."
    pub description: String,
    /// Whether the write's client had received an acknowledgement.
    pub was_acked: bool,
}

/// Returns the latest writes that were discarded up to the playback position, each only once, in order of time.
pub fn discarded_writes(run: &dyn Run, index: &NarrationIndex) -> Vec<DiscardedWrite> {
    let moment = Moment::new(run, index);
    let mut discarded: Vec<DiscardedWrite> = Vec::new();
    for record in moment.state_changes().rev() {
        if discarded.len() == LISTED_MAX {
            break;
        }
        let Kind::Discarded {
            node,
            write: Some(write),
            ..
        } = record.kind
        else {
            continue;
        };
        if discarded.iter().any(|known| known.number == write.0) {
            continue;
        }
        let Some(entry) = index.writes.get(write) else {
            continue;
        };
        let outcome = moment.outcome_of(write);
        let client = moment.names.client(entry.op.client);
        let heard = match outcome {
            Some(Outcome::Written { .. }) => tr!("{client} had heard “done”"),
            Some(_) => tr!("{client} never heard whether it was done"),
            None => tr!("{client} still waits"),
        };
        let (number, key) = (moment.write_number(write), moment.names.key(entry.key));
        let description = tr!(
            "{number}, {key}: {replica} discarded it. {heard}.",
            replica = moment.names.node(node)
        );
        discarded.push(DiscardedWrite {
            number: write.0,
            description,
            was_acked: matches!(outcome, Some(Outcome::Written { .. })),
        });
    }
    discarded.reverse();
    discarded
}
