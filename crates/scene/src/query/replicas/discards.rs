//! Writes that a failover discarded, and whether their clients had heard "done".

use replication::run::Run;
use replication::trace::{Kind, Outcome};
use text::tr;

use crate::query::indexes::index::SceneIndex;
use crate::query::moment::Moment;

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
pub fn discarded_writes(run: &dyn Run, index: &SceneIndex) -> Vec<DiscardedWrite> {
    let now = Moment::of(run, index);
    let mut list: Vec<DiscardedWrite> = Vec::new();
    for record in now.turns().rev() {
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
        let Some(facts) = index.trace.write(write) else {
            continue;
        };
        let ended = index.trace.op(facts.op).and_then(|op| op.ended);
        let ended = ended.filter(|(seq, _)| seq.index() < now.happened);
        let told = matches!(ended, Some((_, Outcome::Written { .. })));
        let client = now.names.client(facts.op.client);
        let heard = match ended {
            Some((_, Outcome::Written { .. })) => tr!("{client} had heard “done”"),
            Some(_) => tr!("{client} never heard whether it was done"),
            None => tr!("{client} still waits"),
        };
        let (number, key) = (now.number(write), now.names.key(facts.key));
        let words = tr!(
            "{number}, {key}: {replica} discarded it. {heard}.",
            replica = now.names.node(node)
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
