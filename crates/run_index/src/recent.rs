//! Queries about the records shortly before the cursor (the playback position): what has arrived, and what has changed.
//!
//! A record is one event in the trace of a run. Its `cause` is the earlier record that led to it: for a delivery, the sending.

use replication::primitives::ids::{NodeId, Place, WriteId};
use replication::primitives::time::SimTime;
use replication::trace::{Kind, Record};

use crate::messages::message::Message;
use crate::moment::Moment;
use crate::requests::index::starts_write;

/// A caption that follows an event within this time describes that event. It is a millisecond because a scenario that is written
/// as text shows each caption (a `say` line) that long after the event above it.
pub const CAPTION_DELAY_MAX_US: u64 = 1_000;

/// How many records count as recent.
const RECENT_RECORDS_MAX: usize = 4_000;

impl<'a> Moment<'a> {
    /// The last records before the cursor, the newest first.
    pub fn recent_records(&self) -> impl Iterator<Item = &'a Record> + use<'a> {
        let past = &self.run.records()[..self.happened];
        past.iter().rev().take(RECENT_RECORDS_MAX)
    }

    /// The recent records after the start of the newest write, the newest first. These are the events that the picture may still
    /// have a note about.
    pub fn records_since_write(&self) -> impl Iterator<Item = &'a Record> + use<'a> {
        self.recent_records()
            .take_while(|record| !starts_write(record))
    }

    /// The message that `record` delivers, with the record that sent it. `None` if `record` is not a delivery.
    pub fn delivered_message(&self, record: &Record) -> Option<(&'a Record, Message)> {
        match record.kind {
            Kind::Delivered => self.message(record.cause?),
            _ => None,
        }
    }

    /// The message whose delivery caused `record`, with the record that sent it.
    pub fn triggering_message(&self, record: &Record) -> Option<(&'a Record, Message)> {
        self.delivered_message(self.record(record.cause?)?)
    }

    /// The last recent delivery on a link of a message that matches a predicate.
    pub fn last_delivery(
        &self,
        from: NodeId,
        to: Place,
        is_match: impl Fn(&Message) -> bool,
    ) -> Option<&'a Record> {
        self.recent_records().find(|record| {
            self.delivered_message(record).is_some_and(|(_, message)| {
                (message.from, message.to) == (Place::Node(from), to) && is_match(&message)
            })
        })
    }

    /// When a replica appended a write to its log, if it did so recently.
    pub fn appended_us(&self, replica: NodeId, appended: WriteId) -> Option<u64> {
        self.recent_records().find_map(|record| match record.kind {
            Kind::Appended { node, write, .. } if node == replica && write == Some(appended) => {
                Some(record.at.0)
            }
            _ => None,
        })
    }

    /// Whether a replica, a link or a client's result has changed after `since`. Sending or delivering a message is no change.
    pub fn has_changed_since(&self, since: SimTime) -> bool {
        // The notable records, at which stepping through the run stops.
        let stops = self.index.events.stops();
        let past = &stops[..stops.partition_point(|seq| seq.index() < self.happened)];
        let newest_first = past.iter().rev().filter_map(|seq| self.record(*seq));
        newest_first
            .take_while(|record| record.at > since)
            .any(|record| {
                !matches!(
                    record.kind,
                    Kind::Invoked { .. }
                        | Kind::Sent { .. }
                        | Kind::Delivered
                        | Kind::Served { .. }
                )
            })
    }

    /// Whether a description of the state at `since` may be outdated: a replica has gained or lost a write, a request has
    /// ended, or the [cluster has changed](is_cluster_change).
    pub fn has_state_changed_since(&self, since: SimTime) -> bool {
        let newest_first = self.run.records()[..self.happened].iter().rev();
        newest_first
            .take_while(|record| record.at > since)
            .any(|record| match record.kind {
                Kind::Persisted { write, .. } => write.is_some(),
                Kind::Stored { newest, .. } => newest,
                Kind::Applied { .. }
                | Kind::Discarded { .. }
                | Kind::Restored { .. }
                | Kind::Ended { .. }
                | Kind::HintGone { .. } => true,
                _ => is_cluster_change(&record.kind),
            })
    }

    /// The time from `since_us` to the cursor, or 0 if `since_us` is later.
    pub fn elapsed_us(&self, since_us: u64) -> u64 {
        self.now_us.saturating_sub(since_us)
    }

    /// Whether a node is down or paused, or a link is cut or slow.
    pub fn has_fault(&self) -> bool {
        self.nodes().iter().any(|node| !node.up || node.paused) || !self.run.links().is_empty()
    }
}

/// Whether a record is a crash, a restart, a cut or healed link, a new setting, or a new leader after the first one.
pub fn is_cluster_change(kind: &Kind) -> bool {
    match kind {
        Kind::Crashed { .. }
        | Kind::Restarted { .. }
        | Kind::Cut { .. }
        | Kind::Healed { .. }
        | Kind::Changed { .. } => true,
        Kind::Promoted { epoch, .. } => *epoch > 1,
        _ => false,
    }
}
