//! The index of a run's trace. It is updated as the trace grows, so each record is read once.
//!
//! Every list in it is sorted by [`Seq`](replication::trace::Seq). So a query about the cursor (the playback position) is a
//! binary search, even if the trace reaches beyond the cursor.

use replication::run::Run;
use replication::trace::Record;

use crate::events::EventIndex;
use crate::messages::index::MessageIndex;
use crate::messages::message::polls_lag;
use crate::requests::index::RequestIndex;
use crate::writes::acks::AckIndex;
use crate::writes::index::WriteIndex;

/// What is known of one run, also beyond its cursor. Call [`RunIndex::update`] after each `seek`.
///
/// Some methods of its parts take a number `happened`. They answer for the moment after that many records.
#[derive(Clone, Debug, Default)]
pub struct RunIndex {
    /// The clients' reads and writes.
    pub requests: RequestIndex,
    /// The messages that were sent, delayed and lost.
    pub messages: MessageIndex,
    /// The value of each write, and where it was stored.
    pub writes: WriteIndex,
    /// The newest acknowledged writes to each key.
    pub acks: AckIndex,
    /// The records that change the cluster, and those at which stepping stops.
    pub events: EventIndex,
    record_count: usize,
    /// The last record that was indexed. If the run has another one in its position, it is another run.
    last_record: Option<Record>,
}

impl RunIndex {
    /// Indexes the records that are new since the last call. Given another run, it starts again.
    pub fn update(&mut self, run: &dyn Run) {
        let records = run.records();
        if (self.last_record).is_some_and(|last| records.get(last.seq.index()) != Some(&last)) {
            *self = RunIndex::default();
        }
        let scenario = run.scenario();
        // If clients constantly ask replicas for their lag, those messages count as background noise.
        let polls_lag = polls_lag(run);
        for record in &records[self.record_count..] {
            self.requests.add(record);
            self.messages.add(record, polls_lag);
            let was_acknowledged_by = |write, node| self.acks.was_acknowledged_by(write, node);
            self.writes.add(record, scenario, was_acknowledged_by);
            self.acks.add(record, scenario, &self.writes);
            self.events.add(record, run, &self.requests);
        }
        self.record_count = records.len();
        self.last_record = records.last().copied();
    }

    /// How many records have been indexed.
    pub fn record_count(&self) -> usize {
        self.record_count
    }
}
