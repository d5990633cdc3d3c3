//! Questions about the recent past.

use replication::primitives::ids::{NodeId, Place, WriteId};
use replication::primitives::time::SimTime;
use replication::trace::{Action, Kind, Record};

use crate::messages::message::Message;
use crate::moment::Moment;

/// A line that follows an event so soon is about that event. The text form puts a `say` a millisecond after the line above it.
pub const CAPTION_DELAY_MAX_US: u64 = 1_000;

/// How many records these questions look back.
const RECORDS_MAX: usize = 4_000;

impl<'a> Moment<'a> {
    /// The last records before the cursor, the newest first.
    pub fn recent_records(&self) -> impl Iterator<Item = &'a Record> + use<'a> {
        self.run.records()[..self.happened]
            .iter()
            .rev()
            .take(RECORDS_MAX)
    }

    /// The same, back to the beginning of the newest write. A note about an event stays until somebody writes again.
    pub fn since_last_write(&self) -> impl Iterator<Item = &'a Record> + use<'a> {
        self.recent_records().take_while(|record| {
            !matches!(
                record.kind,
                Kind::Invoked {
                    action: Action::Write { .. },
                    ..
                }
            )
        })
    }

    /// The message that a record delivers, with its sending.
    pub fn delivered(&self, record: &Record) -> Option<(&'a Record, Message)> {
        self.message(record.cause.filter(|_| record.kind == Kind::Delivered)?)
    }

    /// The message that has led to a record, with its sending.
    pub fn triggering_message(&self, record: &Record) -> Option<(&'a Record, Message)> {
        self.delivered(self.record(record.cause?)?)
    }

    /// The last arrival of a message that passes a test.
    pub fn last_delivery(
        &self,
        from: NodeId,
        to: Place,
        is: impl Fn(&Message) -> bool,
    ) -> Option<&'a Record> {
        self.recent_records().find(|record| {
            self.delivered(record).is_some_and(|(_, message)| {
                (message.from, message.to) == (Place::Node(from), to) && is(&message)
            })
        })
    }

    /// When a write reached a node's log.
    pub fn appended_us(&self, at: NodeId, of: WriteId) -> Option<u64> {
        let is_it = |record: &&Record| matches!(record.kind, Kind::Appended { node, write, .. } if (node, write) == (at, Some(of)));
        self.recent_records().find(is_it).map(|record| record.at.0)
    }

    /// Whether a copy, a link or a screen has changed after a moment. A message that sets off or arrives is no change.
    pub fn has_changed_since(&self, at: SimTime) -> bool {
        let loud = self.index.events.stops();
        let so_far = loud[..loud.partition_point(|seq| seq.index() < self.happened)].iter();
        let so_far = so_far.rev().filter_map(|seq| self.record(*seq));
        so_far.take_while(|record| record.at > at).any(|record| {
            !matches!(
                record.kind,
                Kind::Invoked { .. } | Kind::Sent { .. } | Kind::Delivered | Kind::Served { .. }
            )
        })
    }

    /// Whether a sentence about the copies and the people at a moment can have become false: since then, a copy has got or lost a
    /// write, has gone down or come back, somebody has got an answer, or a link has changed.
    pub fn has_state_changed_since(&self, at: SimTime) -> bool {
        let so_far = self.run.records()[..self.happened].iter().rev();
        so_far
            .take_while(|record| record.at > at)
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

    /// The time since a moment.
    pub fn elapsed_us(&self, us: u64) -> u64 {
        self.now_us.saturating_sub(us)
    }

    /// Whether a node is down or paused, or a link is cut or slow.
    pub fn has_fault(&self) -> bool {
        self.nodes().iter().any(|node| !node.up || node.paused) || !self.run.links().is_empty()
    }
}

/// Whether a record is a fault, its end, a new setting or a new leader.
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
