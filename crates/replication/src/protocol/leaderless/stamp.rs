//! Timestamps: a coordinator's clock, and a counter for writes at the same time.

use crate::primitives::ids::{NodeId, Version};
use crate::primitives::time::LocalTime;

/// A coordinator's generator of unique timestamps.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Stamps {
    /// The time and the counter of the last timestamp.
    last: (LocalTime, u32),
    /// The latest time that the clock has shown.
    latest: LocalTime,
    /// The highest counter used so far.
    max_counter: u32,
}

impl Default for Stamps {
    fn default() -> Self {
        let never = LocalTime(i64::MIN);
        Stamps {
            last: (never, 0),
            latest: never,
            max_counter: 0,
        }
    }
}

impl Stamps {
    /// Returns a new timestamp. It is unique even if the clock was set back, and shows the same time twice.
    pub(super) fn next(&mut self, coordinator: NodeId, now: LocalTime) -> Version {
        let (last_time, last_counter) = self.last;
        let counter = if now > self.latest {
            0
        } else if now == last_time && now == self.latest {
            last_counter + 1
        } else {
            // The clock was set back, so this time may have been used with any counter so far.
            self.max_counter + 1
        };
        self.last = (now, counter);
        self.latest = self.latest.max(now);
        self.max_counter = self.max_counter.max(counter);
        Version::Stamp {
            at_us: now.0,
            coordinator,
            counter,
        }
    }

    /// Returns a timestamp for the rule "the last write to arrive wins", under which replicas do not compare timestamps. A marker
    /// takes the place of the counter, so the time alone must be unique: it is later than that of all earlier timestamps.
    pub(super) fn by_arrival(&mut self, coordinator: NodeId, now: LocalTime) -> Version {
        self.latest = now.max(LocalTime(self.latest.0 + 1));
        Version::Stamp {
            at_us: self.latest.0,
            coordinator,
            counter: Version::BY_ARRIVAL,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_stamp_is_given_twice_however_the_clock_is_set() {
        let mut stamps = Stamps::default();
        let mut given = Vec::new();
        for now in [1, 1, 1, 2, 3, 1, 2, 2, 3, 3, 4, 4, 1, 4] {
            let stamp = stamps.next(NodeId(0), LocalTime(now));
            assert!(!given.contains(&stamp), "{stamp:?}");
            given.push(stamp);
        }
    }
}
