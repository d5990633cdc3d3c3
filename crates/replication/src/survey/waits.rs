//! For how long a failure keeps clients waiting.
//!
//! An outage is a time in which the system can't take writes. But even without one, a client that asks a dead replica
//! waits until it gives up.

use super::coordinated_omission::{Ask, Fate};

/// The waits of one run, after its first fault.
#[derive(Debug, Default)]
pub(super) struct Waits {
    /// By client, for writes and reads: when the first one began that has failed since the last success.
    failing_us: Vec<[Option<u64>; 2]>,
    /// The longest time that one operation took, or several that failed in a row.
    pub longest_us: u64,
    /// Whether the run ended during that time.
    pub is_cut_off: bool,
}

impl Waits {
    /// Forgets the previous run.
    pub fn begin(&mut self, clients: usize) {
        self.failing_us.clear();
        self.failing_us.resize(clients, [None; 2]);
        (self.longest_us, self.is_cut_off) = (0, false);
    }

    /// Takes an operation. It has no fate if the run ended first.
    pub fn take(
        &mut self,
        client: usize,
        ask: Ask,
        [since_us, until_us]: [u64; 2],
        fate: Option<Fate>,
    ) {
        let failing_us = &mut self.failing_us[client][ask as usize];
        *failing_us = failing_us
            .or(Some(since_us))
            .filter(|_| fate != Some(Fate::Answered));
        let waited_us = until_us - failing_us.unwrap_or(since_us);
        if waited_us > self.longest_us {
            (self.longest_us, self.is_cut_off) = (waited_us, fate.is_none());
        }
    }
}
