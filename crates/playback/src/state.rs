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
    /// Time runs in the untouched playground, whose payment leads into live traffic.
    Touring {
        /// The revision of the store with which it began to.
        since: u32,
    },
    /// A result waits until its caption could be read. Then live traffic follows.
    Resting(Stopped),
}

impl Playback {
    /// Whether time runs.
    pub fn is_playing(self) -> bool {
        matches!(self, Self::Playing { .. } | Self::Touring { .. })
    }

    /// Whether the playground goes on by itself after each stop.
    pub fn is_tour(self) -> bool {
        matches!(self, Self::Touring { .. } | Self::Resting(_))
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

    /// The same, but it stays at the next stop.
    #[must_use]
    pub fn without_tour(self) -> Self {
        match self {
            Self::Touring { since } => Self::Playing { since, until: None },
            Self::Resting(why) => Self::Paused(Some(why)),
            other => other,
        }
    }
}
