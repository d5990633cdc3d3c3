//! The setup at the start of a *film*: a run of the playground that shows one payment. Viewers don't see the setup.

use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::trace::Seq;

use crate::display::DisplayOptions;
use crate::moment::Moment;
use crate::requests::index::starts_write;

/// When the visible part of a playground run starts. Before that, a setup write gives all replicas their initial value.
pub const ROUND_START: SimTime = SimTime(5_000_000);

/// Where the timeline and the diagram begin: at the first write after a hidden setup, and otherwise at 0.
pub fn film_start(run: &dyn Run) -> SimTime {
    if DisplayOptions::for_scenario(run.scenario()).shows_setup {
        return SimTime::ZERO;
    }
    let records = run.records();
    let after_setup = &records[records.partition_point(|record| record.at < ROUND_START)..];
    let first_write = after_setup.iter().find(|record| starts_write(record));
    first_write.map_or(ROUND_START, |record| record.at)
}

impl Moment<'_> {
    /// Whether the request that started with the record `invoked` belongs to a hidden setup.
    pub fn is_setup(&self, invoked: Seq) -> bool {
        !self.display.shows_setup
            && (self.record(invoked)).is_some_and(|record| record.at < ROUND_START)
    }
}
