//! What playing has to know about a round of the [playground](crate::playground).

use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::scenario::Scenario;
use replication::trace::Kind;
use text::msg;

/// Where the visitor joins a round. Before that, a first write has given all copies their value.
pub const START: SimTime = SimTime(5_000_000);

/// The title and the chapter of every round.
const NAME: &str = msg!(context: "story title", "Playground");

/// Whether a scenario is a round. Under another title it is a story, which ends.
pub fn is_round(scenario: &Scenario) -> bool {
    scenario.chapter == NAME && scenario.title.starts_with(NAME)
}

/// The last moment before the next change of leader that the visitor sees, if that moment is after `after`.
pub(super) fn before_next_leader(run: &dyn Run, after: SimTime) -> Option<SimTime> {
    let (records, from) = (run.records(), after.max(START).after_us(1));
    let mut later = records[records.partition_point(|it| it.at <= from)..].iter();
    let promoted = later.find(|it| matches!(it.kind, Kind::Promoted { .. }))?;
    Some(SimTime(promoted.at.0 - 1))
}
