//! Maps a cursor position to the matching position in a run with other settings.
//!
//! With another lag or mode, the same read happens at another simulated time. So a position is stored relative to a client
//! operation: "12 ms after Alice's third operation ended".
//! The *cursor* is the playback position. An *episode* is the part of a run that the playground plays for one payment.

use replication::primitives::ids::OpId;
use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::trace::{Kind, Record};

use super::episode::Episode;

/// Stands for the end of a run, however long that run is.
const END_OF_RUN: SimTime = SimTime(u64::MAX);

/// A cursor position, relative to the last client event before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Anchor {
    /// `None` before the first client event, and at the start or the end of the run.
    event: Option<ClientEvent>,
    /// The simulated time from `event` to the position.
    offset_us: u64,
    /// The position to use if `event` is `None`, or does not happen in the other run.
    fallback_time: SimTime,
    /// Whether the position is at or past the end of an [`Episode`]. With other settings, another event may end the episode.
    is_episode_end: bool,
}

/// The start or the end of a client operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ClientEvent {
    Invoked(OpId),
    Ended(OpId),
}

impl Anchor {
    /// The anchor for the cursor of `run`.
    pub fn at_cursor(run: &dyn Run) -> Anchor {
        let now = run.now();
        let is_at_end = run.ended().is_some_and(|(_, end)| end <= now);
        let mut anchor = Anchor {
            event: None,
            offset_us: 0,
            fallback_time: if is_at_end { END_OF_RUN } else { now },
            is_episode_end: Episode::from_run(run).is_some_and(|episode| episode.end <= now),
        };
        if is_at_end || now == SimTime::ZERO {
            return anchor;
        }
        let records = run.records();
        let past = &records[..records.partition_point(|record| record.at <= now)];
        if let Some(last) = past.iter().rfind(|record| client_event(record).is_some()) {
            anchor.event = client_event(last);
            anchor.offset_us = now.0 - last.at.0;
        }
        anchor
    }

    /// The matching position in `run`, clamped to just before the next client event there. `None` until enough of `run` has
    /// been simulated.
    pub fn position_in(self, run: &dyn Run) -> Option<SimTime> {
        if self.is_episode_end
            && let Some(episode) = Episode::from_run(run)
        {
            return Some(episode.end);
        }
        let run_end = run.ended().map(|(_, end)| end);
        if self.fallback_time == END_OF_RUN {
            return run_end;
        }
        if self.event.is_none() {
            return Some(self.fallback_time);
        }
        let records = run.records().iter();
        let mut events = records.filter(|record| client_event(record).is_some());
        let Some(matching) = events.find(|record| client_event(record) == self.event) else {
            // Until the run is simulated to its end, the event may still come.
            return run_end.is_some().then_some(self.fallback_time);
        };
        let position = matching.at.after_us(self.offset_us);
        match events.find(|record| record.at > matching.at) {
            Some(next) => Some(position.min(SimTime(next.at.0 - 1))),
            None => Some(position),
        }
    }
}

fn client_event(record: &Record) -> Option<ClientEvent> {
    match record.kind {
        Kind::Invoked { op, .. } => Some(ClientEvent::Invoked(op)),
        Kind::Ended { op, .. } => Some(ClientEvent::Ended(op)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replication::run;
    use serde_json::json;
    use test_support::shipped;

    use super::*;
    use crate::violations::violation_time;

    /// The fully simulated double-transfer story, with one setting changed.
    fn run_with(pointer: &str, value: serde_json::Value) -> Box<dyn Run> {
        let story = shipped::one("double-transfer");
        let changed = story.with(pointer, value).expect("a valid setting");
        let mut run = run::open(Arc::new(changed), story.seed);
        run.seek(SimTime(u64::MAX));
        run
    }

    fn async_run() -> Box<dyn Run> {
        run_with("/protocol/ack/mode", json!("async"))
    }

    #[test]
    fn anchor_finds_the_same_read_when_another_mode_delays_it() {
        let mut before = async_run();
        let violation_time = violation_time(before.as_ref(), 0);
        before.seek(violation_time);
        let mut after = run_with("/protocol/ack/mode", json!("sync"));
        let at = Anchor::at_cursor(before.as_ref()).position_in(after.as_ref());
        after.seek(at.expect("the run is fully simulated"));
        assert!(after.now() > violation_time);
        let newest_first = after.records()[..after.happened()].iter().rev();
        let read = newest_first
            .clone()
            .find(|record| matches!(record.kind, Kind::Saw { .. }));
        assert_eq!(read.map(|record| record.at), at);
    }

    #[test]
    fn position_is_clamped_before_the_next_client_event() {
        let mut before = async_run();
        before.seek(SimTime(900_000));
        let mut after = run_with("/clients/0/does/1/wait_ms", json!(100));
        let at = Anchor::at_cursor(before.as_ref()).position_in(after.as_ref());
        after.seek(at.expect("the run is fully simulated"));
        let events = after.records()[..after.happened()].iter();
        assert_eq!(events.filter_map(client_event).count(), 2);
    }

    #[test]
    fn start_maps_to_start_and_end_maps_to_end() {
        let mut before = async_run();
        let after = run_with("/limits/time_ms", json!(7000));
        let find = |run: &dyn Run| Anchor::at_cursor(run).position_in(after.as_ref());
        assert_eq!(find(before.as_ref()), Some(SimTime(7_000_000)));
        before.seek(SimTime::ZERO);
        assert_eq!(find(before.as_ref()), Some(SimTime::ZERO));
    }

    #[test]
    fn anchor_falls_back_to_its_time_if_the_operation_is_missing() {
        let mut before = async_run();
        before.seek(SimTime(3_000_000));
        // If Alice sees her payment, she does not pay again.
        let after = run_with("/reads/policy", json!("leader"));
        let at = Anchor::at_cursor(before.as_ref()).position_in(after.as_ref());
        assert_eq!(at, Some(SimTime(3_000_000)));
    }
}
