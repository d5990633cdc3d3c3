//! Vector clocks: for each event, how many events of each place it may know about.

use replication::trace::{Record, Seq};

/// The clocks of the records so far.
#[derive(Debug)]
pub struct Clocks {
    places: usize,
    /// The clock of each record, one after the other.
    all: Vec<u32>,
    /// The latest record of each place.
    latest: Vec<Option<Seq>>,
}

impl Clocks {
    /// Clocks for events at this many places.
    pub fn new(places: usize) -> Self {
        Self {
            places,
            all: Vec::new(),
            latest: vec![None; places],
        }
    }

    /// The clock of the next record, which happens at `place`.
    ///
    /// It includes what its cause knew and what its place knew before. A record without a place, such as the loss of
    /// a message, is not an event: it only passes on what its cause knew.
    pub fn next(&mut self, record: &Record, place: Option<usize>) -> &[u32] {
        let before = place.and_then(|place| self.latest[place]);
        let from = self.all.len();
        self.all.resize(from + self.places, 0);
        let (known, clock) = self.all.split_at_mut(from);
        for earlier in record.cause.into_iter().chain(before) {
            let earlier = &known[earlier.index() * self.places..][..self.places];
            for (mine, theirs) in clock.iter_mut().zip(earlier) {
                *mine = (*mine).max(*theirs);
            }
        }
        if let Some(place) = place {
            clock[place] += 1;
            self.latest[place] = Some(record.seq);
        }
        clock
    }
}
