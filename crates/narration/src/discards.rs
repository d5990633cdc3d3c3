//! Writes that a failover discarded, and whether their clients had heard "done".

use replication::run::Run;
use replication::trace::{Kind, Outcome};
use run_index::Moment;
use text::tr;

use crate::index::NarrationIndex;
use crate::wording::Wording;

/// The most writes that are listed: the last ones.
const LISTED_MAX: usize = 12;

/// A write that was discarded from a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DiscardedWrite {
    /// The number on its chip.
    pub number: u32,
    /// In words: "#2, order: L threw it away. Alice had heard “done”."
    pub words: String,
    /// Whether its client had heard "done".
    pub told: bool,
}

/// The last writes that were discarded up to the cursor, each only once, in order of time.
pub fn discarded_writes(run: &dyn Run, index: &NarrationIndex) -> Vec<DiscardedWrite> {
    let moment = Moment::new(run, index);
    let mut list: Vec<DiscardedWrite> = Vec::new();
    for record in moment.state_changes().rev() {
        if list.len() == LISTED_MAX {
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
        if list.iter().any(|known| known.number == write.0) {
            continue;
        }
        let Some(facts) = index.writes.get(write) else {
            continue;
        };
        let outcome = moment.outcome_of(write);
        let told = matches!(outcome, Some(Outcome::Written { .. }));
        let client = moment.names.client(facts.op.client);
        let heard = match outcome {
            Some(Outcome::Written { .. }) => tr!("{client} had heard “done”"),
            Some(_) => tr!("{client} never heard whether it was done"),
            None => tr!("{client} still waits"),
        };
        let (number, key) = (moment.write_number(write), moment.names.key(facts.key));
        let words = tr!(
            "{number}, {key}: {replica} discarded it. {heard}.",
            replica = moment.names.node(node)
        );
        list.push(DiscardedWrite {
            number: write.0,
            words,
            told,
        });
    }
    list.reverse();
    list
}
