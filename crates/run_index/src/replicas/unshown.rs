//! Writes that a copy has, but that reads there don't show yet.

use replication::primitives::ids::{KeyId, NodeId, WriteId};
use replication::run::NodeView;
use replication::scenario::Visible;

use crate::moment::Moment;

/// Every write needs a moment to reach the disk and be applied. Up to this long, in microseconds, it would only flash.
const BRIEF_US: u64 = 10_000;

impl Moment<'_> {
    /// The newest write to a key that a copy has and does not show.
    pub fn unapplied_write(&self, node: &NodeView, key: KeyId) -> Option<WriteId> {
        let is_of_key = |write: &WriteId| {
            self.index
                .writes
                .get(*write)
                .is_some_and(|facts| facts.key == key)
        };
        let Some(log) = self.log_of(node, self.structure.partition_of(key)) else {
            let waiting = node.waiting.iter().filter_map(|waiting| waiting.write);
            return waiting
                .filter(is_of_key)
                .rfind(|write| self.held_back_at(node.id, *write).is_some());
        };
        let unapplied = log
            .tail
            .iter()
            .filter(|entry| entry.position.index > log.applied);
        let write = unapplied.filter_map(|entry| entry.write).rfind(is_of_key)?;
        let waits_for_others = match self.run.settings().visible {
            Visible::OnAppend => false,
            Visible::OnAck => node.waiting.iter().any(|waiting| waiting.need > 1),
            Visible::OnCommit => log.length > log.committed,
        };
        // With several keys the log is drawn, and its filled cell would contradict the copy.
        let has_cell = self.structure.keys > 1 && log.persisted > log.applied;
        (waits_for_others || has_cell || self.has_had_a_while(node.id, write)).then_some(write)
    }

    /// Whether a write has been in a copy's log for longer than a moment.
    pub fn has_had_a_while(&self, node: NodeId, write: WriteId) -> bool {
        self.appended_us(node, write)
            .is_none_or(|us| self.elapsed_us(us) > BRIEF_US)
    }
}
