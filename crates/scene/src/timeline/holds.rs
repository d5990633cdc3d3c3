//! Holds: the spans of a run that playback slows down so that their caption can be read. These are the steps of a failover.
//!
//! Names with `_us` are simulated microseconds, and names with `_ms` are *screen time*: milliseconds of playback.

use std::ops::Range;

use replication::primitives::ordered::sort_by_key;
use replication::run::Run;
use run_index::{FailoverPhase, FailoverStep, Message, is_election_message};

/// How long a step is on the screen, in milliseconds.
const STEP_MS: f64 = 2_600.0;
/// The part of `STEP_MS` that an election gives to the pauses between its messages. In simulated time, the pauses may be nine tenths
/// of the election.
const PAUSES_MS: f64 = 700.0;

/// A span of simulated time, and the least screen time that each of its microseconds gets.
#[derive(Clone, Debug)]
pub(super) struct Hold {
    pub span_us: Range<u64>,
    pub ms_per_us: f64,
}

/// Returns the holds of a run, in order. They don't overlap.
pub(super) fn holds(run: &dyn Run) -> Vec<Hold> {
    let mut holds = Vec::new();
    // Spreads a screen time evenly over some spans.
    let mut distribute = |spans: &[Range<u64>], screen_ms: f64| {
        let length_us: u64 = spans.iter().map(|span| span.end - span.start).sum();
        let ms_per_us = screen_ms / length_us as f64;
        for span_us in spans.iter().filter(|span| !span.is_empty()).cloned() {
            holds.push(Hold { span_us, ms_per_us });
        }
    };
    for step in FailoverStep::all(run) {
        let span_us = step.span_us.start..step.settled_us();
        if step.phase == FailoverPhase::Election {
            let (flights, pauses) = flights_and_pauses(run, span_us);
            let has_pause = pauses.iter().any(|pause| !pause.is_empty());
            let pauses_ms = if has_pause { PAUSES_MS } else { 0.0 };
            distribute(&flights, STEP_MS - pauses_ms);
            distribute(&pauses, pauses_ms);
        } else {
            distribute(&[span_us], STEP_MS);
        }
    }
    // This sort takes a pair as its key. Only the second half is needed.
    sort_by_key(&mut holds, |hold| (0, hold.span_us.start));
    holds
}

/// Divides an election into the spans in which one of its messages is in flight, and the pauses between them.
fn flights_and_pauses(run: &dyn Run, span_us: Range<u64>) -> (Vec<Range<u64>>, Vec<Range<u64>>) {
    let (mut flights, mut pauses) = (Vec::new(), Vec::new());
    let mut last_arrival_us = span_us.start;
    for record in run.records() {
        if span_us.contains(&record.at.0)
            && let Some(message) = Message::sent_in(record).filter(is_election_message)
        {
            // Messages may overlap, so each adds only the part of its flight that comes after the arrivals so far.
            let from_us = last_arrival_us.max(record.at.0);
            pauses.push(last_arrival_us..from_us);
            last_arrival_us = from_us.max(span_us.end.min(record.at.0 + message.flight_us));
            flights.push(from_us..last_arrival_us);
        }
    }
    pauses.push(last_arrival_us..span_us.end);
    (flights, pauses)
}
