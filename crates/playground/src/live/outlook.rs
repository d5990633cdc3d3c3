//! Whether a promise (consistency guarantee) holds in live traffic, judged by the rates of many runs and by the run on the screen.
//! The promise's card, the headline and the table of modes all use this, so they agree.
//! *Rates* are statistics over many *rounds* (runs of the playground's continuous workload). A *lane* is a promise's index in
//! `READ_PROMISES`. A `Share` counts the `part` that went wrong out of a `whole`.

use replication::promise::Promise;

use super::{LiveRates, lane_of};
use crate::Status;

/// What the rates say about a promise, unless the round on the screen contradicts them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outlook {
    /// This percentage of the reads breaks the promise.
    Breaks(String),
    /// This percentage will break it after the last fault or repair, but this round does not show that yet.
    WillBreak(String),
    /// The rates have no violation, but this round has shown one.
    BrokenHere,
    /// The settings guarantee it.
    Guaranteed,
    /// No read has broken it, but one could.
    Unseen,
    /// No read is answered.
    Untested,
}

impl Outlook {
    /// Judges a promise at the cursor. `rates` are those of [`Status::settings`].
    pub fn at_cursor(promise: Promise, rates: &LiveRates, status: &Status) -> Self {
        let lane = lane_of(promise);
        let (share, violations) = (rates.lanes[lane], status.violations[lane]);
        // Both are `Option`s, and `None` is the least: without any fault or repair, this is true.
        let is_shown_since_change = violations.last_shown_at >= status.changed_at;
        match share.percent() {
            Some(percent) if share.part > 0 && is_shown_since_change && !status.is_recovering => {
                Self::Breaks(percent)
            }
            Some(percent) if share.part > 0 => Self::WillBreak(percent),
            _ if violations.last_shown_at.is_some() => Self::BrokenHere,
            None => Self::Untested,
            _ if rates.guaranteed[lane] && !violations.has_any => Self::Guaranteed,
            _ => Self::Unseen,
        }
    }

    /// Whether reads break the promise, in the rates or in this round.
    pub fn is_broken(&self) -> bool {
        matches!(
            self,
            Self::Breaks(_) | Self::WillBreak(_) | Self::BrokenHere
        )
    }
}
