//! The state of a run as functions of time: the confirmations and messages of writes, and the states of replicas and links.
//!
//! Times are simulated microseconds, and each value depends only on earlier records. The timelines may reach beyond the cursor
//! (the playback position), so callers must compare each time with the cursor's.

mod confirmations;
mod hops;
mod links;
mod replicas;
mod timeline;
mod writes;

use std::sync::Arc;

use replication::scenario::Scenario;
use replication::trace::{Kind, Record};

use crate::moment::Moment;

pub use confirmations::{Confirmations, WriteHistory};
pub use hops::{Hop, HopKind};
pub use links::Cuts;
pub use replicas::{
    KeyHistory, KeyState, ReplicaEvent, ReplicaHistories, ReplicaHistory, ReplicaStatus,
};
pub use timeline::{Span, Timeline};
pub use writes::Writes;

/// The timelines of one run, as far as it has been simulated.
#[derive(Default)]
pub struct Timelines {
    /// The writes and their messages.
    pub writes: Writes,
    /// The replicas and their keys.
    pub replicas: ReplicaHistories,
    /// The links that are cut.
    pub cuts: Timeline<Cuts>,
    /// The times at which anything changes, in order: one of the timelines above, a read, or the role of a replica.
    changes_us: Vec<u64>,
    /// The scenario and seed, which identify the run.
    run_id: Option<(Arc<Scenario>, u64)>,
    /// How many of the run's records have been added.
    record_count: usize,
    /// How many of the run's details have been added. A detail is an event that is logged beside the records.
    detail_count: usize,
}

impl Timelines {
    /// Adds the trace records that are new since the last call. If `moment` is of another run, this starts again from nothing.
    pub fn update(&mut self, moment: &Moment<'_>) {
        let (run, indexed_count) = (moment.run, moment.index.record_count());
        let is_same_run = self.run_id.as_ref().is_some_and(|(scenario, seed)| {
            Arc::ptr_eq(scenario, run.scenario()) && *seed == run.seed()
        });
        if !is_same_run || self.record_count > indexed_count {
            *self = Timelines {
                writes: Writes::new(moment),
                replicas: ReplicaHistories::new(moment),
                run_id: Some((Arc::clone(run.scenario()), run.seed())),
                ..Timelines::default()
            };
        }
        for record in &run.records()[self.record_count..indexed_count] {
            self.add_details(moment, record.at.0);
            let mut has_changed = self.writes.add(moment, record, &self.replicas);
            has_changed |= self.replicas.add(moment, record);
            has_changed |= links::add(&mut self.cuts, moment, record);
            // Reads and roles have no timeline here, but their changes count too.
            has_changed |=
                changes_read(moment, record) || matches!(record.kind, Kind::SteppedDown { .. });
            if has_changed {
                self.changes_us.push(record.at.0);
            }
        }
        // All details that are left.
        self.add_details(moment, u64::MAX);
        self.record_count = indexed_count;
    }

    /// The time of the first known change after `now_us`.
    pub fn next_change_us(&self, now_us: u64) -> Option<u64> {
        let past_count = self.changes_us.partition_point(|at_us| *at_us <= now_us);
        self.changes_us.get(past_count).copied()
    }

    /// Adds the details from before a time, so that details and records are added in order of time.
    fn add_details(&mut self, moment: &Moment<'_>, before_us: u64) {
        while let Some(detail) = moment.run.details().get(self.detail_count)
            && detail.at.0 < before_us
        {
            self.detail_count += 1;
            if self.replicas.add_detail(moment, detail) {
                self.changes_us.push(detail.at.0);
            }
        }
    }
}

/// Whether a record starts or ends a read, or is a lookup or a result of an open one.
fn changes_read(moment: &Moment<'_>, record: &Record) -> bool {
    let (Kind::Invoked { op, .. }
    | Kind::Served { op, .. }
    | Kind::Saw { op, .. }
    | Kind::Ended { op, .. }) = record.kind
    else {
        return false;
    };
    let request = moment.index.requests.get(op);
    request.is_some_and(|request| {
        // The read has not ended before this record.
        !request.is_write() && request.end_within(record.seq.index()).is_none()
    })
}
