//! The verdict of one run on one promise (a consistency guarantee), as the checks of a user's protocol collect it.

use crate::primitives::time::SimTime;

/// What one run shows about one promise.
#[derive(Clone, Copy, Default)]
pub(super) struct RunVerdict {
    /// Whether anything in the run could have broken the promise.
    pub is_tested: bool,
    pub broken_at: Option<SimTime>,
    /// Whether a read of several keys returned values from different moments. That is not held against a protocol which gets a
    /// separate request for each key.
    pub has_torn_read: bool,
}

impl RunVerdict {
    /// Adds the result of a check at this time. The earliest violation is kept.
    pub fn add(&mut self, at: SimTime, is_tested: bool, is_broken: bool) {
        self.is_tested |= is_tested;
        if is_broken && self.broken_at.is_none() {
            self.broken_at = Some(at);
        }
    }
}
