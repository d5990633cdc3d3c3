//! Whether time runs, and what happens when it stops.

use replication::primitives::time::SimTime;

use super::stops::Stopped;

/// The state of the player.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Playback {
    /// Time stands still until the visitor goes on. If it has stopped by itself, this has the reason.
    Paused(Option<Stopped>),
    /// Time runs up to the next stop.
    Playing {
        /// The revision of the store with which it began to.
        since: u32,
        /// Where it stops at the latest.
        until: Option<SimTime>,
    },
    /// A replayed violation waits until its caption could be read. Then live traffic goes on.
    Resting(Stopped),
}

impl Playback {
    /// Whether time runs.
    pub fn is_playing(self) -> bool {
        matches!(self, Self::Playing { .. })
    }

    /// Whether time stands still, but will go on by itself.
    pub fn is_resting(self) -> bool {
        matches!(self, Self::Resting(_))
    }

    /// Where time must stop, if anywhere.
    pub fn until(self) -> Option<SimTime> {
        match self {
            Self::Playing { until, .. } => until,
            _ => None,
        }
    }

    /// Why time has stopped, if it has by itself.
    pub fn stopped(self) -> Option<Stopped> {
        match self {
            Self::Paused(why) => why,
            Self::Resting(why) => Some(why),
            _ => None,
        }
    }
}
