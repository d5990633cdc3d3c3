//! The timeline under the stage, and the clock behind it.
//!
//! [`Pacing`] maps simulated time to playback time, and [`Alignment`] maps it to a second run's. The scrubber has [`Marker`]s for
//! notable events, and a [`Strip`] with the clients' operations as bars. This file has what is needed to step from event to event.
//! The *cursor* is the playback position. A *stop* is an event at which the buttons for "next" and "previous" event halt.

mod alignment;
mod before_after;
mod holds;
mod hops;
mod markers;
mod operations;
mod pacing;
mod scale;
mod source;
mod strip;

use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::trace::Seq;

use crate::index::SceneIndex;

pub use alignment::Alignment;
pub use hops::hop_us;
pub use markers::{Marker, MarkerKind, markers};
pub use operations::{BarKind, label_width};
pub use pacing::Pacing;
pub use scale::Scale;
pub use source::StripSource;
pub use strip::{Strip, StripBar, StripLane};

/// Returns when the run ended or, if that is not known yet, its time limit, in microseconds.
pub fn length_us(run: &dyn Run) -> u64 {
    run.ended()
        .map_or(run.scenario().limits.time.0, |(_, at)| at.0)
}

/// Returns how many changes were made to replicas, links and settings up to the cursor, by anyone.
pub fn change_count(run: &dyn Run, index: &SceneIndex) -> usize {
    let (changes, happened) = (index.events.state_changes(), run.happened());
    changes.partition_point(|seq| seq.index() < happened)
}

/// Returns the first time after `at` at which stepping stops, as far as the run is simulated.
pub fn next_event(run: &dyn Run, index: &SceneIndex, at: SimTime) -> Option<SimTime> {
    let stops = index.events.stops();
    let next = stops.partition_point(|seq| time_of(run, *seq).is_some_and(|time| time <= at));
    time_of(run, *stops.get(next)?)
}

/// Returns the last time before `at` at which stepping stops.
pub fn previous_event(run: &dyn Run, index: &SceneIndex, at: SimTime) -> Option<SimTime> {
    let stops = index.events.stops();
    let earlier = stops.partition_point(|seq| time_of(run, *seq).is_some_and(|time| time < at));
    time_of(run, *stops[..earlier].last()?)
}

fn time_of(run: &dyn Run, seq: Seq) -> Option<SimTime> {
    run.records().get(seq.index()).map(|record| record.at)
}
