//! Finds the same event in a run with other settings.
//!
//! With another lag or mode, the same read happens at another time. So a moment is held by what people do: "12 ms after
//! Alice's third operation ended".

use replication::primitives::ids::OpId;
use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::trace::{Kind, Record};

use super::episode::Episode;

/// A moment, by the last thing that a person began or ended before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Anchor {
    /// The operation, and whether it has ended. `None` before the first one, and at the end of a run.
    event: Option<(OpId, bool)>,
    /// How long after that event the moment is.
    after_us: u64,
    /// The time to use in a run without that event.
    at: SimTime,
    /// Whether it is the result of an episode, which under other settings may be another event.
    is_result: bool,
}

impl Anchor {
    /// The moment at the cursor.
    pub fn of(run: &dyn Run) -> Anchor {
        Anchor::at(run, run.now())
    }

    /// Any moment that is known.
    pub fn at(run: &dyn Run, now: SimTime) -> Anchor {
        let is_over = run.ended().is_some_and(|(_, end)| end <= now);
        let records = run.records();
        let mut before = records[..records.partition_point(|record| record.at <= now)]
            .iter()
            .rev();
        let last = before.find_map(|record| Some((event(record)?, record.at)));
        let last = last.filter(|_| !is_over && now > SimTime::ZERO);
        Anchor {
            is_result: Episode::of(run).is_some_and(|episode| episode.end <= now),
            event: last.map(|(event, _)| event),
            after_us: last.map_or(0, |(_, at)| now.0 - at.0),
            at: if is_over { SimTime(u64::MAX) } else { now },
        }
    }

    /// The same moment in another run, and before the next thing that anybody does there. `None` while too little of that
    /// run is known.
    pub fn find(self, run: &dyn Run) -> Option<SimTime> {
        if self.is_result
            && let Some(episode) = Episode::of(run)
        {
            return Some(episode.end);
        }
        let end = run.ended().map(|(_, end)| end);
        let by_time = || match self.at.0 {
            u64::MAX => end,
            _ => Some(self.at),
        };
        if self.event.is_none() {
            return by_time();
        }
        let mut events = run.records().iter().filter(|it| event(it).is_some());
        let Some(same) = events.find(|record| event(record) == self.event) else {
            return end.and_then(|_| by_time());
        };
        let wanted = same.at.after_us(self.after_us);
        let next = events.find(|record| record.at > same.at);
        Some(next.map_or(wanted, |next| wanted.min(SimTime(next.at.0 - 1))))
    }
}

/// The operation that a record begins or ends, and whether it ends it.
fn event(record: &Record) -> Option<(OpId, bool)> {
    match record.kind {
        Kind::Invoked { op, .. } => Some((op, false)),
        Kind::Ended { op, .. } => Some((op, true)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replication::run;
    use serde_json::json;
    use trials::shipped;

    use super::*;
    use crate::violations::moment_of;

    fn whole(pointer: &str, value: serde_json::Value) -> Box<dyn Run> {
        let story = shipped::one("double-transfer");
        let changed = story.with(pointer, value).expect("a valid setting");
        let mut run = run::open(Arc::new(changed), story.seed);
        run.seek(SimTime(u64::MAX));
        run
    }

    fn story() -> Box<dyn Run> {
        whole("/protocol/ack/mode", json!("async"))
    }

    #[test]
    fn a_read_that_comes_later_in_another_mode_is_still_the_same_read() {
        let mut before = story();
        let broken_at = moment_of(before.as_ref(), 0);
        before.seek(broken_at);
        let mut after = whole("/protocol/ack/mode", json!("sync"));
        let at = Anchor::of(before.as_ref()).find(after.as_ref());
        after.seek(at.expect("the run is known"));
        assert!(after.now() > broken_at);
        let last = after.records()[..after.happened()].iter().rev();
        let read = last.clone().find(|it| matches!(it.kind, Kind::Saw { .. }));
        assert_eq!(read.map(|record| record.at), at);
    }

    #[test]
    fn a_moment_never_moves_past_the_next_operation() {
        let mut before = story();
        before.seek(SimTime(900_000));
        let mut after = whole("/clients/0/does/1/wait_ms", json!(100));
        let at = Anchor::of(before.as_ref()).find(after.as_ref());
        after.seek(at.expect("the run is known"));
        let events = after.records()[..after.happened()].iter();
        assert_eq!(events.filter_map(event).count(), 2);
    }

    #[test]
    fn the_start_stays_the_start_and_the_end_stays_the_end() {
        let mut before = story();
        let after = whole("/limits/time_ms", json!(7000));
        let find = |run: &dyn Run| Anchor::of(run).find(after.as_ref());
        assert_eq!(find(before.as_ref()), Some(SimTime(7_000_000)));
        before.seek(SimTime::ZERO);
        assert_eq!(find(before.as_ref()), Some(SimTime::ZERO));
    }

    #[test]
    fn without_that_operation_the_time_stays() {
        let mut before = story();
        before.seek(SimTime(3_000_000));
        // If Alice sees her payment, she does not pay again.
        let after = whole("/reads/policy", json!("leader"));
        let at = Anchor::of(before.as_ref()).find(after.as_ref());
        assert_eq!(at, Some(SimTime(3_000_000)));
    }
}
