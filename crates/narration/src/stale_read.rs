//! Why a read got an old value.

use replication::primitives::ids::{NodeId, Place, WriteId};
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::scenario::Names;
use replication::trace::{Action, Kind, MessageKind, Record, Seq};
use run_index::stale_answers;
use text::tr;

/// Why a read got an old value, in words that fit what the copies show at the cursor. `None` if no read did.
pub fn why_old(run: &dyn Run, names: &Names, violation: &Violation) -> Option<String> {
    let answers: Vec<(Seq, NodeId)> = stale_answers(run, violation).collect();
    let &(served, copy) = answers.first()?;
    let missed = missed_write(run, violation, served)?;
    let so_far = &run.records()[..run.happened()];
    let stored = |copy: NodeId| {
        let is_it = |record: &&Record| match record.kind {
            Kind::Appended { node, write, .. } => (node, write) == (copy, Some(missed)),
            Kind::Stored { node, write, .. } => (node, write) == (copy, missed),
            _ => false,
        };
        so_far.iter().find(is_it).map(|record| record.seq)
    };
    if is_lost(run, missed) {
        return Some(tr!("The write was “done”, but then it was lost.").to_owned());
    }
    if answers.iter().any(|(_, other)| *other != copy) {
        let say = if answers.iter().any(|(_, copy)| stored(*copy).is_some()) {
            tr!("The copies answered before they got the write.")
        } else {
            tr!("No copy that answered had the write.")
        };
        return Some(say.to_owned());
    }
    let name = names.node(copy);
    Some(match stored(copy) {
        None if met_a_cut(so_far, missed, copy) => {
            tr!("The network was cut, so the write did not reach {name}.")
        }
        None => tr!("{name} did not have the write yet."),
        Some(stored) if stored > served => tr!("{name} answered before it got the write."),
        Some(_) if run.scenario().structure.has_one_log() => {
            tr!("{name} had the write, but did not show it yet.")
        }
        // Without one log, another write may have won over it.
        Some(_) => return None,
    })
}

/// Whether a coordinator has sent a write to a copy over a cut link. Unlike a leader, it does not send it again.
fn met_a_cut(records: &[Record], write: WriteId, copy: NodeId) -> bool {
    let cut = records
        .iter()
        .filter(|record| matches!(record.kind, Kind::Lost { cut: true }));
    cut.filter_map(|record| record.cause).any(|sent| {
        matches!(records[sent.index()].kind, Kind::Sent { message: MessageKind::Store, to, carries, .. }
            if to == Place::Node(copy) && carries.write == Some(write))
    })
}

/// Whether a write was acknowledged, and was lost before the cursor.
fn is_lost(run: &dyn Run, write: WriteId) -> bool {
    let losses = run.violations().iter();
    let losses = losses
        .filter(|it| it.promise == Promise::NoAckedWriteLost && it.at.index() < run.happened());
    losses.flat_map(|it| &it.evidence).any(|seq| {
        matches!(run.records()[seq.index()].kind, Kind::Acknowledged { write: it, .. } if it == write)
    })
}

/// The newest write in the evidence that the answer with this record should have had.
fn missed_write(run: &dyn Run, violation: &Violation, served: Seq) -> Option<WriteId> {
    let kind = |seq: &Seq| run.records()[seq.index()].kind;
    let Kind::Served {
        key: read, held, ..
    } = kind(&served)
    else {
        return None;
    };
    let writes = violation.evidence.iter().filter_map(|seq| match kind(seq) {
        Kind::Invoked {
            action: Action::Write { write, key, .. },
            ..
        } if key == read => Some(write),
        Kind::Saw { key, held, .. } if key == read => held.write,
        _ => None,
    });
    writes.filter(|write| Some(*write) != held.write).max()
}
