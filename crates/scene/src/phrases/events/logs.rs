//! What happens to a log: entries are persisted, shown, committed and discarded.

use replication::primitives::ids::{PartitionId, Position, WriteId};
use replication::scenario::Ack;
use replication::trace::Kind;

use crate::query::moment::Moment;

pub(super) fn words(moment: &Moment<'_>, kind: &Kind) -> Option<String> {
    let name = |node| moment.names.node(node);
    let sentence = match *kind {
        Kind::Persisted { node, write, .. } => {
            format!("{} persisted {}.", name(node), entry(moment, write))
        }
        Kind::Applied {
            node,
            partition,
            position,
        } => {
            let upto = up_to(moment, partition, position);
            format!("{} now shows {upto}.", name(node))
        }
        Kind::Committed {
            node,
            partition,
            position,
        } => {
            let upto = up_to(moment, partition, position);
            let is_set = matches!(moment.run.settings().ack, Ack::InSync { .. });
            let who = if is_set && moment.options().ack_high_watermark {
                "the in-sync set"
            } else {
                "a majority"
            };
            format!("{} knows that {who} has {upto}.", name(node))
        }
        Kind::Trimmed {
            node,
            partition,
            position,
        } => format!(
            "{} drops its log{} up to entry {}. A replica that needs these entries gets a snapshot.",
            name(node),
            of(moment, partition),
            position.index
        ),
        Kind::Installed {
            node,
            partition,
            position,
        } => {
            let upto = up_to(moment, partition, position);
            format!("{} installs a snapshot of {upto}.", name(node))
        }
        Kind::Stopped {
            node,
            partition,
            position,
        } => format!(
            "{} can’t apply {}, which is in another version’s format: it stops.",
            name(node),
            entry_at(moment, partition, position)
        ),
        Kind::Evaluated {
            node,
            partition,
            position,
            key,
            value,
        } => format!(
            "{} runs {} itself: {} is {} there.",
            name(node),
            entry_at(moment, partition, position),
            moment.names.key(key),
            moment.value(value)
        ),
        Kind::Recognised {
            node,
            write,
            earlier,
            ..
        } => format!(
            "{} already has #{}, with the same idempotency key as #{}, and writes nothing new.",
            name(node),
            earlier.0,
            write.0
        ),
        _ => return None,
    };
    Some(sentence)
}

/// " of partition 2"; nothing if there is only one.
pub(super) fn of(moment: &Moment<'_>, partition: PartitionId) -> String {
    match moment.structure.partitions {
        0 | 1 => String::new(),
        _ => format!(" of partition {}", partition.0 + 1),
    }
}

/// "everything up to #3": each partition has a log of its own.
pub(super) fn up_to(moment: &Moment<'_>, partition: PartitionId, position: Position) -> String {
    let of = of(moment, partition);
    match write_at(moment, partition, position) {
        Some(write) => format!("everything{of} up to #{}", write.0),
        None => format!("everything{of} up to entry {} of the log", position.index),
    }
}

fn entry_at(moment: &Moment<'_>, partition: PartitionId, position: Position) -> String {
    match write_at(moment, partition, position) {
        Some(write) => format!("#{}", write.0),
        None => format!("entry {}", position.index),
    }
}

fn write_at(moment: &Moment<'_>, partition: PartitionId, position: Position) -> Option<WriteId> {
    moment.index.appended(partition, position)?.write
}

pub(super) fn entry(moment: &Moment<'_>, write: Option<WriteId>) -> String {
    match write {
        Some(write) => format!("#{}", write.0),
        None if moment.has_many_leaders() => "an empty entry".to_owned(),
        None => "its leader’s first entry".to_owned(),
    }
}
