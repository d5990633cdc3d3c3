//! Classifies the records of a run's trace.

use replication::primitives::ids::{NodeId, WriteId};
use replication::trace::{Kind, Record};

pub(crate) fn is_fault(record: &Record) -> bool {
    matches!(record.kind, Kind::Crashed { .. } | Kind::Cut { .. })
}

pub(crate) fn is_repair(record: &Record) -> bool {
    matches!(record.kind, Kind::Restarted { .. } | Kind::Healed { .. })
}

/// Whether a record is a fault or a repair in a wider sense, which includes pauses and slow links.
pub(crate) fn is_fault_or_repair(record: &Record) -> bool {
    match record.kind {
        Kind::Paused { .. } | Kind::Resumed { .. } | Kind::Slowed { .. } => true,
        _ => is_fault(record) || is_repair(record),
    }
}

/// Returns the node and the write, if a record says that a node has stored a write.
pub(crate) fn stored_write(kind: Kind) -> Option<(NodeId, WriteId)> {
    match kind {
        Kind::Appended { node, write, .. } => Some((node, write?)),
        Kind::Stored { node, write, .. } | Kind::HintKept { node, write, .. } => {
            Some((node, write))
        }
        _ => None,
    }
}
