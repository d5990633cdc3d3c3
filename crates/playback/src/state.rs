//! The state of playback: whether the cursor (the playback position) moves through a run, and why it has stopped.

use replication::primitives::time::SimTime;

/// The state of playback.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Playback {
    /// Paused until the user resumes. The reason is set if playback has stopped by itself.
    Paused(Option<StopReason>),
    /// Playing, up to the next stop.
    Playing {
        /// A counter of changes to the page's state, as it was when playback began. It differs if playback was restarted.
        revision: u32,
        /// The latest time at which playback stops.
        until: Option<SimTime>,
    },
    /// Paused at a replayed violation for as long as its caption takes to read. The playground's live traffic then resumes.
    AfterReplay,
}

/// Why playback has stopped by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StopReason {
    /// A promise (a consistency guarantee) was violated.
    Violation,
    /// A story (a narrated scenario) has reached its next sentence.
    Narration,
    /// The one payment that the playground plays has reached its result, without a violation.
    Result,
    /// The cursor has reached the time up to which it was asked to play.
    Target,
    /// The run is over.
    End,
}

impl Playback {
    /// Whether the cursor moves.
    pub fn is_playing(self) -> bool {
        matches!(self, Self::Playing { .. })
    }

    /// The time at which playback must stop, if it has one.
    pub fn until(self) -> Option<SimTime> {
        match self {
            Self::Playing { until, .. } => until,
            _ => None,
        }
    }

    /// Why playback has stopped, if it has by itself.
    pub fn stop_reason(self) -> Option<StopReason> {
        match self {
            Self::Paused(reason) => reason,
            Self::AfterReplay => Some(StopReason::Violation),
            Self::Playing { .. } => None,
        }
    }
}
