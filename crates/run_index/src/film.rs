//! Where a film of the playground begins: after its set-up.

use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::trace::{Action, Kind, Seq};

use crate::display::DisplayOptions;
use crate::moment::Moment;

/// When the visible part of a round starts. Before that, a setup write gives all replicas their initial value.
pub const ROUND_START: SimTime = SimTime(5_000_000);

/// Where the time line and the diagram begin: in a film at its first write after the set-up, and otherwise at 0.
pub fn film_start(run: &dyn Run) -> SimTime {
    if DisplayOptions::of(run.scenario()).set_up {
        return SimTime::ZERO;
    }
    let records = run.records();
    let played = &records[records.partition_point(|record| record.at < ROUND_START)..];
    let write = played.iter().find(|record| {
        matches!(
            record.kind,
            Kind::Invoked {
                action: Action::Write { .. },
                ..
            }
        )
    });
    write.map_or(ROUND_START, |record| record.at)
}

impl Moment<'_> {
    /// Whether the operation that began with this record only sets the initial value of a film.
    pub fn is_set_up(&self, invoked: Seq) -> bool {
        !self.display.set_up && (self.record(invoked)).is_some_and(|record| record.at < ROUND_START)
    }
}
