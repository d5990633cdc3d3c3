//! Whether the copies agree at the cursor, and when they may not have.

use replication::primitives::ids::KeyId;
use replication::primitives::time::SimTime;
use replication::trace::Kind;

use crate::query::moment::Moment;

/// How many updates to look back. Each costs its caller a seek.
const UPDATES_MAX: usize = 32;

impl Moment<'_> {
    /// Whether a copy shows a value that another copy of the same key does not.
    pub fn copies_differ(&self) -> bool {
        (0..self.structure.keys).map(KeyId).any(|key| {
            let copies = self.copies(key);
            let nodes = || self.replicas().filter(|node| copies.contains(&node.id));
            let mut shown = nodes().flat_map(|node| self.kept(node, key));
            shown.any(|held| {
                nodes().any(|node| self.kept(node, key).all(|its| its.value != held.value))
            })
        })
    }

    /// When each message that has updated a copy was halfway there, the newest first. The list ends at a failover, because
    /// a picture from before that would lack the new leader.
    pub fn updates_in_flight(&self) -> Vec<SimTime> {
        self.recent()
            .take_while(|record| !matches!(record.kind, Kind::Promoted { .. }))
            .filter(|record| {
                matches!(
                    record.kind,
                    Kind::Stored { newest: true, .. } | Kind::Applied { .. }
                )
            })
            .filter_map(|record| {
                let delivered = self.record(record.cause?)?;
                let (sent, _) = self.delivered(delivered)?;
                Some(SimTime(sent.at.0.midpoint(delivered.at.0)))
            })
            .take(UPDATES_MAX)
            .collect()
    }
}
