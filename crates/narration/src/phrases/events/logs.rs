//! Sentences for the trace records about a replica's log: entries are persisted, applied, committed or trimmed.
//!
//! In a sentence, "#3" is the number of a write.
//! A *record* is one event in the trace of a simulated run. `tr!` translates and formats a text.

use replication::primitives::ids::{PartitionId, Position, WriteId};
use replication::scenario::Ack;
use replication::trace::{Kind, Record};
use run_index::Moment;
use text::tr;

use crate::phrases::with_leading_space;
use crate::wording::Wording;

pub(super) fn describe(moment: &Moment<'_>, record: &Record) -> Option<String> {
    let name = |node| moment.names.node(node);
    let sentence = match record.kind {
        Kind::Persisted { node, write, .. } => {
            tr!(
                "{who} persisted {entry}.",
                who = name(node),
                entry = entry_name(moment, write)
            )
        }
        Kind::Applied {
            node,
            partition,
            position,
        } => {
            let writes = describe_log_prefix(moment, partition, position);
            tr!("{who} now shows {writes}.", who = name(node))
        }
        Kind::Committed {
            node,
            partition,
            position,
        } => {
            let writes = describe_log_prefix(moment, partition, position);
            // An entry is committed once a majority has it, or, with Kafka's high watermark, once all in-sync replicas have it.
            let uses_in_sync_set = matches!(moment.run.settings().ack, Ack::InSync { .. });
            let who = if uses_in_sync_set && moment.options().ack_high_watermark {
                tr!("the in-sync set")
            } else {
                tr!("a majority")
            };
            tr!(
                "{replica} knows that {who} has {writes}.",
                replica = name(node)
            )
        }
        Kind::Trimmed {
            node,
            partition,
            position,
        } => tr!(
            "{who} drops its log{of_partition} up to entry {number}. A replica that needs these entries gets a snapshot.",
            who = name(node),
            of_partition = partition_suffix(moment, partition),
            number = position.index
        ),
        Kind::Installed {
            node,
            partition,
            position,
        } => {
            let writes = describe_log_prefix(moment, partition, position);
            tr!("{who} installs a snapshot of {writes}.", who = name(node))
        }
        Kind::Stopped { node, .. }
            if moment.run.scenario().has_stopped_applying(node, record.at) =>
        {
            tr!(
                "{who} stops applying writes, and still answers reads.",
                who = name(node)
            )
        }
        Kind::Stopped {
            node,
            partition,
            position,
        } => tr!(
            "{who} can’t apply {entry}, which is in another version’s format: it stops.",
            who = name(node),
            entry = entry_name_at(moment, partition, position)
        ),
        // The log has a statement, such as a call of `RAND()`, and each replica computes its value itself.
        Kind::Evaluated {
            node,
            partition,
            position,
            key,
            value,
        } => tr!(
            "{who} runs {entry} itself: {key} is {value} there.",
            who = name(node),
            entry = entry_name_at(moment, partition, position),
            key = moment.names.key(key),
            value = moment.value_text(value)
        ),
        Kind::Recognised {
            node,
            write,
            earlier,
            ..
        } => tr!(
            "{who} already has #{earlier}, with the same idempotency key as #{number}, and writes nothing new.",
            who = name(node),
            earlier = earlier.0,
            number = write.0
        ),
        _ => return None,
    };
    Some(sentence)
}

/// " of partition 2", or nothing if there is only one partition.
pub(super) fn partition_suffix(moment: &Moment<'_>, partition: PartitionId) -> String {
    match moment.structure.partitions {
        0 | 1 => String::new(),
        _ => with_leading_space(
            &tr!(context: "after a replica’s name, “leader”, “leads”, “log” or “everything”", "of partition {number}", number = partition.0 + 1),
        ),
    }
}

/// A partition's log up to `position`: "everything up to #3".
pub(super) fn describe_log_prefix(
    moment: &Moment<'_>,
    partition: PartitionId,
    position: Position,
) -> String {
    let of_partition = partition_suffix(moment, partition);
    match write_at(moment, partition, position) {
        Some(write) => tr!("everything{of_partition} up to #{number}", number = write.0),
        None => tr!(
            "everything{of_partition} up to entry {number} of the log",
            number = position.index
        ),
    }
}

fn entry_name_at(moment: &Moment<'_>, partition: PartitionId, position: Position) -> String {
    match write_at(moment, partition, position) {
        Some(write) => format!("#{}", write.0),
        None => tr!(context: "of a log", "entry {number}", number = position.index),
    }
}

fn write_at(moment: &Moment<'_>, partition: PartitionId, position: Position) -> Option<WriteId> {
    moment.index.writes.first_append(partition, position)?.write
}

/// Names a log entry by its write: "#3". An entry without a write is a no-op.
pub(super) fn entry_name(moment: &Moment<'_>, write: Option<WriteId>) -> String {
    match write {
        Some(write) => format!("#{}", write.0),
        None if moment.is_multi_leader() => tr!("an empty entry").to_owned(),
        None => tr!("its leader’s first entry").to_owned(),
    }
}
