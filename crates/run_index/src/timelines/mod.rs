//! How the state of a run changes over time: the confirmations of writes, their messages, and the states of copies and links.
//!
//! Everything has its time, in microseconds, and depends only on earlier records. The history may reach beyond the cursor, so
//! whoever draws it compares each time with the cursor's.

mod copies;
mod links;
mod writes;

use std::sync::Arc;

use replication::scenario::Scenario;
use replication::trace::{Kind, Record};

use crate::moment::Moment;

pub use copies::{Copies, CopyHistory, Event, KeyHistory, KeyState, Status};
pub use links::Cuts;
pub use writes::{Hop, HopKind, Progress, Write, Writes};

/// The history of one run, as far as the run is known.
#[derive(Default)]
pub struct Timelines {
    pub writes: Writes,
    pub copies: Copies,
    pub cuts: Timeline<Cuts>,
    /// The moments at which any of that changes, in order.
    changes_us: Vec<u64>,
    /// The scenario and the seed of its run.
    source: Option<(Arc<Scenario>, u64)>,
    /// How many records and details it has taken in.
    records: usize,
    details: usize,
}

/// A value over time. Before its first change, it is the default.
#[derive(Clone, Default)]
pub struct Timeline<T> {
    first: T,
    changes: Vec<(u64, T)>,
}

/// A stretch of time in which a [`Timeline`] has one value.
pub struct Span<'a, T> {
    pub from_us: u64,
    /// `None` if it lasts at the cursor.
    pub until_us: Option<u64>,
    pub value: &'a T,
}

impl Timelines {
    /// Takes in what is new since the last call. If it is shown another run, it starts again.
    pub fn update(&mut self, moment: &Moment<'_>) {
        let (run, known) = (moment.run, moment.index.record_count());
        let is_same = self.source.as_ref().is_some_and(|(scenario, seed)| {
            Arc::ptr_eq(scenario, run.scenario()) && *seed == run.seed() && self.records <= known
        });
        if !is_same {
            *self = Timelines {
                writes: Writes::new(moment),
                copies: Copies::new(moment),
                source: Some((Arc::clone(run.scenario()), run.seed())),
                ..Timelines::default()
            };
        }
        for record in &run.records()[self.records..known] {
            self.take_details(moment, record.at.0);
            let changes = [
                self.writes.take(moment, record, &self.copies),
                changes_read(moment, record),
                self.copies.take(moment, record),
                links::take(&mut self.cuts, moment, record),
                // The crowns come from the run's view at the cursor.
                matches!(record.kind, Kind::SteppedDown { .. }),
            ];
            if changes.contains(&true) {
                self.changes_us.push(record.at.0);
            }
        }
        self.take_details(moment, u64::MAX);
        self.records = known;
    }

    /// The first moment after `now_us` at which it changes, as far as the run is known.
    pub fn next_change_us(&self, now_us: u64) -> Option<u64> {
        let past = self.changes_us.partition_point(|at_us| *at_us <= now_us);
        self.changes_us.get(past).copied()
    }

    fn take_details(&mut self, moment: &Moment<'_>, before_us: u64) {
        while let Some(detail) = moment.run.details().get(self.details)
            && detail.at.0 < before_us
        {
            self.details += 1;
            if self.copies.take_detail(moment, detail) {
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
        !request.is_write() && request.end_within(record.seq.index()).is_none()
    })
}

impl<T: PartialEq> Timeline<T> {
    /// The value at a moment.
    pub fn at(&self, at_us: u64) -> &T {
        let past = &self.changes[..self.count_until(at_us)];
        past.last().map_or(&self.first, |(_, value)| value)
    }

    /// The spans between two moments, of which the second is the cursor. The first span may begin earlier.
    pub fn spans(&self, from_us: u64, now_us: u64) -> impl Iterator<Item = Span<'_, T>> {
        let past = &self.changes[..self.count_until(now_us)];
        (self.count_until(from_us)..=past.len()).map(move |next| {
            let own = next.checked_sub(1).map(|index| &past[index]);
            Span {
                from_us: own.map_or(0, |(at_us, _)| *at_us),
                until_us: past.get(next).map(|(at_us, _)| *at_us),
                value: own.map_or(&self.first, |(_, value)| value),
            }
        })
    }

    fn last(&self) -> &T {
        self.at(u64::MAX)
    }

    /// Sets the value from a moment on, which is not before the last change. Of several at one moment, the last one counts.
    fn set(&mut self, at_us: u64, value: T) {
        self.changes.pop_if(|(last_us, _)| *last_us == at_us);
        if *self.last() != value {
            self.changes.push((at_us, value));
        }
    }

    fn count_until(&self, at_us: u64) -> usize {
        self.changes
            .partition_point(|(from_us, _)| *from_us <= at_us)
    }
}
