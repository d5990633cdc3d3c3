//! Whether the replicas have the same values at the cursor (the playback position), and when they last may have differed.

use replication::primitives::ids::{KeyId, Value};
use replication::primitives::time::SimTime;
use replication::run::NodeView;
use replication::trace::{Kind, Record};

use crate::moment::Moment;

/// The most updates for which a time is returned. The caller has to move the run to each time to check it, which is costly.
const UPDATES_MAX: usize = 32;

impl Moment<'_> {
    /// Whether a replica has a value for a key that another replica of that key lacks.
    pub fn replicas_differ(&self) -> bool {
        (0..self.structure.keys).map(KeyId).any(|key| {
            let owners = self.replicas_of(key);
            let replicas = || self.replicas().filter(|node| owners.contains(&node.id));
            let lacks = |node: &NodeView, value: Value| {
                self.stored_values(node, key)
                    .all(|held| held.value != value)
            };
            let mut values = replicas().flat_map(|node| self.stored_values(node, key));
            values.any(|held| replicas().any(|node| lacks(node, held.value)))
        })
    }

    /// Recent times at which the replicas may have differed, the newest first: when each update was half-way to its replica.
    ///
    /// The list goes back only to the last end of a request or promotion of a leader, and ends with the time of that.
    /// A picture of an
    /// earlier state would lack that result or leader.
    pub fn times_before_agreement(&self) -> Vec<SimTime> {
        let is_result_or_promotion =
            |record: &&Record| matches!(record.kind, Kind::Promoted { .. } | Kind::Ended { .. });
        let is_update = |record: &&Record| {
            matches!(
                record.kind,
                Kind::Stored { newest: true, .. } | Kind::Applied { .. }
            )
        };
        let earliest = self
            .recent_records()
            .find(is_result_or_promotion)
            .map(|record| record.at);
        self.recent_records()
            .take_while(|record| !is_result_or_promotion(record))
            .filter(is_update)
            .filter_map(|update| {
                let delivery = self.record(update.cause?)?;
                let (sent, _) = self.delivered_message(delivery)?;
                Some(SimTime(sent.at.0.midpoint(delivery.at.0)))
            })
            .filter(|at| Some(*at) >= earliest)
            .take(UPDATES_MAX)
            .chain(earliest)
            .collect()
    }
}
