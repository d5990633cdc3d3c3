//! Whether the copies agree at the cursor, and when they may not have.

use replication::primitives::ids::KeyId;
use replication::primitives::time::SimTime;
use replication::trace::{Kind, Record};

use crate::moment::Moment;

/// How many updates to look back. Each costs its caller a seek.
const UPDATES_MAX: usize = 32;

impl Moment<'_> {
    /// Whether a copy shows a value that another copy of the same key does not.
    pub fn copies_differ(&self) -> bool {
        (0..self.structure.keys).map(KeyId).any(|key| {
            let copies = self.replicas_of(key);
            let nodes = || self.replicas().filter(|node| copies.contains(&node.id));
            let mut shown = nodes().flat_map(|node| self.stored_values(node, key));
            shown.any(|held| {
                nodes().any(|node| {
                    self.stored_values(node, key)
                        .all(|its| its.value != held.value)
                })
            })
        })
    }

    /// Earlier moments at which the copies may have differed, the newest first: when each update was halfway to its copy, and
    /// when the last request ended. A picture from before that request or a failover would lack its result or the new leader.
    pub fn moments_before_agreement(&self) -> Vec<SimTime> {
        let is_limit =
            |record: &&Record| matches!(record.kind, Kind::Promoted { .. } | Kind::Ended { .. });
        let limit = self.recent_records().find(is_limit).map(|record| record.at);
        self.recent_records()
            .take_while(|record| !is_limit(record))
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
            .filter(|at| Some(*at) >= limit)
            .take(UPDATES_MAX)
            .chain(limit)
            .collect()
    }
}
