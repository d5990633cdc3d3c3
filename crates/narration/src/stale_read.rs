//! Explains a stale read: why the replica that answered lacked the newest write, or did not show it.
//!
//! A `Violation` is a broken consistency guarantee, and its `evidence` is the records that prove it. A `Seq` is the index of a
//! record in the run's trace. In the sentences, "done" means acknowledged, and a "copy" is a replica.

use replication::primitives::ids::{NodeId, Place, WriteId};
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::scenario::Names;
use replication::trace::{Action, Kind, MessageKind, Record, Seq};
use run_index::stale_answers;
use text::tr;

/// Returns one sentence that fits what the replicas hold at the cursor (the current playback time).
/// `None` if the violation is not a stale read, or if the cause is not certain.
pub fn explain_stale_read(run: &dyn Run, names: &Names, violation: &Violation) -> Option<String> {
    let answers: Vec<(Seq, NodeId)> = stale_answers(run, violation).collect();
    let &(answered_at, replica) = answers.first()?;
    let missed = missed_write(run, violation, answered_at)?;
    let past = &run.records()[..run.happened()];
    let stored_at = |replica: NodeId| {
        let stores_missed = |record: &&Record| match record.kind {
            Kind::Appended { node, write, .. } => (node, write) == (replica, Some(missed)),
            Kind::Stored { node, write, .. } => (node, write) == (replica, missed),
            _ => false,
        };
        past.iter().find(stores_missed).map(|record| record.seq)
    };
    if is_lost(run, missed) {
        return Some(tr!("The write was “done”, but then it was lost.").to_owned());
    }
    let several_answered = answers.iter().any(|(_, other)| *other != replica);
    if several_answered {
        let text = if answers
            .iter()
            .any(|(_, replica)| stored_at(*replica).is_some())
        {
            tr!("The copies answered before they got the write.")
        } else {
            tr!("No copy that answered had the write.")
        };
        return Some(text.to_owned());
    }
    let name = names.node(replica);
    Some(match stored_at(replica) {
        None if was_lost_on_cut_link(past, missed, replica) => {
            tr!("The network was cut, so the write did not reach {name}.")
        }
        None => tr!("{name} did not have the write yet."),
        Some(stored) if stored > answered_at => tr!("{name} answered before it got the write."),
        Some(_) if run.scenario().structure.has_one_log() => {
            tr!("{name} had the write, but did not show it yet.")
        }
        // If the replicas share no log, a concurrent write may have won over the missed one, so the cause is not certain.
        Some(_) => return None,
    })
}

/// Whether a coordinator of a leaderless system has sent a write to a replica over a cut link. Unlike a leader, it never resends.
fn was_lost_on_cut_link(records: &[Record], write: WriteId, replica: NodeId) -> bool {
    let losses = records
        .iter()
        .filter(|record| matches!(record.kind, Kind::Lost { cut: true }));
    // The cause of a loss is the record that sent the message.
    losses.filter_map(|record| record.cause).any(|sent| {
        matches!(records[sent.index()].kind, Kind::Sent { message: MessageKind::Store, to, carries, .. }
            if to == Place::Node(replica) && carries.write == Some(write))
    })
}

/// Whether a write was acknowledged, and was lost before the cursor.
fn is_lost(run: &dyn Run, write: WriteId) -> bool {
    let losses = run.violations().iter();
    let losses = losses.filter(|violation| {
        violation.promise == Promise::NoAckedWriteLost && violation.at.index() < run.happened()
    });
    losses.flat_map(|violation| &violation.evidence).any(|seq| {
        matches!(run.records()[seq.index()].kind, Kind::Acknowledged { write: acked, .. } if acked == write)
    })
}

/// The newest write in the violation's evidence that the answer in record `answered_at` should have had.
fn missed_write(run: &dyn Run, violation: &Violation, answered_at: Seq) -> Option<WriteId> {
    let kind = |seq: &Seq| run.records()[seq.index()].kind;
    let Kind::Served {
        key: read_key,
        held: served,
        ..
    } = kind(&answered_at)
    else {
        return None;
    };
    // The candidates are the writes to that key which a client has begun (`Invoked`) or has read (`Saw`).
    let writes = violation.evidence.iter().filter_map(|seq| match kind(seq) {
        Kind::Invoked {
            action: Action::Write { write, key, .. },
            ..
        } if key == read_key => Some(write),
        Kind::Saw { key, held, .. } if key == read_key => held.write,
        _ => None,
    });
    writes.filter(|write| Some(*write) != served.write).max()
}
