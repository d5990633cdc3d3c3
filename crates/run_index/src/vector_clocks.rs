//! Computes a vector clock for each record of a trace. A *process* is a node or a client, numbered by the caller.

use replication::trace::{Record, Seq};

/// The vector clocks of the records so far.
#[derive(Debug)]
pub struct VectorClocks {
    process_count: usize,
    /// The clocks of all records, concatenated. Each has `process_count` counters.
    counters: Vec<u32>,
    /// By process: its latest record.
    latest: Vec<Option<Seq>>,
}

impl VectorClocks {
    /// Starts before the first record.
    pub fn new(process_count: usize) -> Self {
        Self {
            process_count,
            counters: Vec::new(),
            latest: vec![None; process_count],
        }
    }

    /// Adds the next record of the trace, which happens at `process`, and returns its clock.
    ///
    /// The clock merges those of the record's cause and of the process's previous record. A record without a process, such as
    /// the loss of a message, increments no counter: it only passes on the clock of its cause.
    pub fn add(&mut self, record: &Record, process: Option<usize>) -> &[u32] {
        let previous = process.and_then(|process| self.latest[process]);
        let start = self.counters.len();
        self.counters.resize(start + self.process_count, 0);
        let (earlier_clocks, clock) = self.counters.split_at_mut(start);
        for seq in record.cause.into_iter().chain(previous) {
            let earlier = &earlier_clocks[seq.index() * self.process_count..][..self.process_count];
            for (counter, earlier_counter) in clock.iter_mut().zip(earlier) {
                *counter = (*counter).max(*earlier_counter);
            }
        }
        if let Some(process) = process {
            clock[process] += 1;
            self.latest[process] = Some(record.seq);
        }
        clock
    }
}
