//! The messages in flight on the stage. Each is drawn as a *chip*, a small badge that moves along the wire between two places.
//!
//! A [`Flight`] has a chip's appearance, path and timing, and is computed once from the record that sent the message. Its
//! [`chip_position`] at any time is then one short formula, so it can be drawn sixty times a second without asking the run
//! anything. The *stage* is the picture of nodes and clients. The *cursor* is the playback position in a simulated run. A message
//! is identified by the `Seq` (index) of the trace record that sent it. `focus` is the highlighted violation of a consistency
//! guarantee.

mod chips;
mod flight;
pub(crate) mod in_flight;
pub mod legend;
mod losses;
mod paths;

use replication::primitives::ordered::sort_by_key;
use replication::primitives::time::SimTime;
use replication::promise::Violation;
use replication::run::Run;
use replication::trace::{Kind, Seq};
use run_index::{Moment, Participants, is_chatter};

use crate::index::SceneIndex;
use crate::shapes::geometry::Point;
use crate::stage::Stage;
use flight::build_flight;

pub use chips::{ChipShape, Flight};
pub use losses::{LOSS_MARK_US, LossMark, loss_marks};

/// The most messages that are shown at once. If there are more, heartbeats and the oldest ones are left out.
pub const FLIGHTS_MAX: usize = 400;

/// Returns the messages in flight at the run's cursor, the oldest first. Heartbeats come before all others, so that they
/// cover nothing. Those that belong to the violation in `focus` come last.
///
/// `stage` gives the positions. It may be some frames old, because nothing on it moves.
pub fn flights(
    run: &dyn Run,
    index: &SceneIndex,
    stage: &Stage,
    focus: Option<&Violation>,
) -> Vec<Flight> {
    let moment = moment_for_stage(run, index, stage);
    let mut shown: Vec<Seq> = moment.in_flight().to_vec();
    if shown.len() > FLIGHTS_MAX {
        let polls_lag = moment.polls_lag();
        shown.retain(|seq| {
            let sent = moment.message(*seq);
            sent.is_some_and(|(_, message)| !is_chatter(message.kind, polls_lag))
        });
        shown.drain(..shown.len().saturating_sub(FLIGHTS_MAX));
    }
    sorted_flights(&moment, &shown, stage, focus)
}

/// Returns the flights of the messages that the records `seqs` sent, even if they have arrived in the meantime.
///
/// A message keeps its path, so the page only has to compute those that were sent since the last frame.
pub fn flights_of(
    run: &dyn Run,
    index: &SceneIndex,
    seqs: &[Seq],
    stage: &Stage,
    focus: Option<&Violation>,
) -> Vec<Flight> {
    sorted_flights(&moment_for_stage(run, index, stage), seqs, stage, focus)
}

/// Returns a number that changes whenever flights that were computed earlier may be outdated: after a message is dropped or delayed.
pub fn flights_version(index: &SceneIndex) -> usize {
    index.messages.intervention_count()
}

/// Returns where a message is at a simulated time, in microseconds.
///
/// Before it is sent, it is at the start of its path. After it has ended, it stays at the end.
pub fn chip_position(flight: &Flight, t_us: f64) -> Point {
    flight.curve.at(flight.trip.progress_at(t_us))
}

/// The messages that will start or end in the near future.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct UpcomingMessages {
    /// The messages that will be sent, in order.
    pub sent: Vec<Seq>,
    /// The messages that will be received or lost, and when, in microseconds of simulated time.
    pub ended: Vec<(Seq, u64)>,
}

/// Returns the messages that start or end after the run's cursor and no later than `until`, as far as the run is simulated.
pub fn upcoming_messages(run: &dyn Run, index: &SceneIndex, until: SimTime) -> UpcomingMessages {
    let moment = Moment::new(run, index);
    let future = &run.records()[moment.happened..moment.index.record_count()];
    let mut upcoming = UpcomingMessages::default();
    for record in future.iter().take_while(|record| record.at <= until) {
        match record.kind {
            Kind::Sent { .. } if upcoming.sent.len() < FLIGHTS_MAX => {
                upcoming.sent.push(record.seq)
            }
            Kind::Delivered | Kind::Lost { .. } | Kind::Undelivered | Kind::Dropped
                if let Some(sent) = record.cause =>
            {
                upcoming.ended.push((sent, record.at.0))
            }
            _ => {}
        }
    }
    upcoming
}

/// Returns the run at its cursor. It marks stale values and lost writes only if the stage does.
fn moment_for_stage<'a>(run: &'a dyn Run, index: &'a SceneIndex, stage: &Stage) -> Moment<'a> {
    let moment = Moment::new(run, index);
    let display = moment.display.with_verdicts(stage.has_verdicts);
    moment.with_display(display)
}

fn sorted_flights(
    moment: &Moment<'_>,
    seqs: &[Seq],
    stage: &Stage,
    focus: Option<&Violation>,
) -> Vec<Flight> {
    let focus = Participants::new(moment.run, focus);
    let flight = |seq: &Seq| build_flight(moment, &stage.layout, &focus, *seq);
    let mut flights: Vec<Flight> = seqs.iter().filter_map(flight).collect();
    sort_by_key(&mut flights, |flight| {
        (flight.z_order().into(), flight.seq.0.into())
    });
    flights
}
