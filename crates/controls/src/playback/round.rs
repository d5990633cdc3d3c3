//! What playing has to know about a round of the [playground](crate::playground).

use replication::primitives::ids::OpId;
use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::trace::{Kind, Outcome};
pub use scene::is_round;

/// Where the visitor joins a round. Before that, a first write has given all copies their value.
pub const START: SimTime = SimTime(5_000_000);

/// The last moment before the next change of leader that the visitor sees, if that moment is after `after`.
pub(super) fn before_next_leader(run: &dyn Run, after: SimTime) -> Option<SimTime> {
    let (records, from) = (run.records(), after.max(START).after_us(1));
    let mut later = records[records.partition_point(|it| it.at <= from)..].iter();
    let promoted = later.find(|it| matches!(it.kind, Kind::Promoted { .. }))?;
    Some(SimTime(promoted.at.0 - 1))
}

/// The next moment at which a read is answered that the visitor has asked for.
pub(super) fn next_asked_read(run: &dyn Run, after: SimTime) -> Option<SimTime> {
    let records = run.records();
    let mut later = records[records.partition_point(|record| record.at <= after)..].iter();
    let answered = later.find(|record| matches!(record.kind, Kind::Ended { op, outcome: Outcome::Answered } if op.number >= OpId::SCRIPTED))?;
    Some(answered.at)
}
