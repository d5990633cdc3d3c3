//! Measures the longest time that a client waits after a fault.
//!
//! An outage is a time in which the system can't take writes. But even without one, a client that asks a dead replica
//! waits until it gives up.

use super::coordinated_omission::{OpKind, OpResult};

/// The waits of one run, after its first fault.
#[derive(Debug, Default)]
pub(super) struct Waits {
    /// By client and [`OpKind`]: when the current streak of failed operations began.
    streak_starts_us: Vec<[Option<u64>; 2]>,
    /// The longest time that one operation took, or several that failed in a row.
    pub longest_us: u64,
    /// Whether the run ended during that longest wait, so that it would have been even longer.
    pub is_cut_off: bool,
}

impl Waits {
    /// Forgets the previous run.
    pub fn begin(&mut self, clients: usize) {
        self.streak_starts_us.clear();
        self.streak_starts_us.resize(clients, [None; 2]);
        (self.longest_us, self.is_cut_off) = (0, false);
    }

    /// Records an operation. `result` is `None` if the run ended first.
    pub fn record(
        &mut self,
        client: usize,
        kind: OpKind,
        [since_us, until_us]: [u64; 2],
        result: Option<OpResult>,
    ) {
        let streak_start_us = &mut self.streak_starts_us[client][kind as usize];
        let waited_us = if result == Some(OpResult::Answered) {
            *streak_start_us = None;
            until_us - since_us
        } else {
            until_us - *streak_start_us.get_or_insert(since_us)
        };
        if waited_us > self.longest_us {
            (self.longest_us, self.is_cut_off) = (waited_us, result.is_none());
        }
    }
}
