//! Writes that a replica has received at the cursor (the playback position), but that reads there don't see yet.

use replication::primitives::ids::{KeyId, NodeId, WriteId};
use replication::run::NodeView;
use replication::scenario::Visible;

use crate::moment::Moment;

/// Every write takes a moment to be persisted and applied. A delay up to this long is not reported, because it would only flicker.
const NORMAL_APPLY_DELAY_US: u64 = 10_000;

impl Moment<'_> {
    /// The newest write to a key that a replica has and reads don't see, unless that is only the normal short delay.
    pub fn unapplied_write(&self, node: &NodeView, key: KeyId) -> Option<WriteId> {
        let writes_key = |write: &WriteId| self.index.writes.key_of(*write) == Some(key);
        let Some(log) = self.log_of(node, self.structure.partition_of(key)) else {
            // Without a log, the candidates are the writes that wait for their causal dependencies.
            return (node.waiting.iter().filter_map(|wait| wait.write))
                .filter(writes_key)
                .rfind(|write| self.held_back_at(node.id, *write).is_some());
        };
        let unapplied = (log.tail.iter()).filter(|entry| entry.position.index > log.applied);
        let write = unapplied
            .filter_map(|entry| entry.write)
            .rfind(writes_key)?;
        // The setting says when reads may see a write: once it is in the log, acknowledged, or committed by the replicas.
        let waits_for_other_replicas = match self.run.settings().visible {
            Visible::OnAppend => false,
            // Some request waits here for more than this replica itself.
            Visible::OnAck => node.waiting.iter().any(|wait| wait.need > 1),
            Visible::OnCommit => log.length > log.committed,
        };
        // With several keys, the picture shows the log. An entry that is on disk there would seem to contradict the replica's old
        // value, so it is reported however short the delay is.
        let is_evident_from_log = self.structure.keys > 1 && log.persisted > log.applied;
        (waits_for_other_replicas || is_evident_from_log || self.is_apply_overdue(node.id, write))
            .then_some(write)
    }

    /// Whether a write that is in a replica's log has been there for longer than applying it normally takes. That includes a write
    /// whose append is too old to be among the recent records.
    pub fn is_apply_overdue(&self, node: NodeId, write: WriteId) -> bool {
        self.appended_us(node, write)
            .is_none_or(|appended_us| self.elapsed_us(appended_us) > NORMAL_APPLY_DELAY_US)
    }
}
