//! The verdict of one run on one promise, as the checks of a user's protocol collect it.

use crate::primitives::time::SimTime;

/// What one run shows about one promise.
#[derive(Clone, Copy, Default)]
pub(super) struct RunVerdict {
    /// Whether anything in the run could have broken the promise.
    pub is_tested: bool,
    pub broken_at: Option<SimTime>,
    /// Whether a read of several keys was no snapshot, through no fault of the protocol.
    pub has_torn_read: bool,
}

impl RunVerdict {
    /// Adds the result of a check at this time. The earliest violation is kept.
    pub fn add(&mut self, at: SimTime, is_tested: bool, is_broken: bool) {
        self.is_tested |= is_tested;
        self.broken_at = self.broken_at.or(is_broken.then_some(at));
    }
}
