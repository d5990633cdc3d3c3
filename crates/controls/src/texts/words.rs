//! The page's words for the end of a run.

use replication::run::End;

/// Why a run is over.
pub fn over(end: End) -> &'static str {
    match end {
        End::Time => "The run is over: its time is up.",
        End::Quiet => "The run is over: nothing more can happen.",
        End::Records => "The run is over: it reached its limit of events.",
        End::Operations => "The run is over: it reached its limit of operations.",
        End::InFlight => "The run is over: too many messages are on the wire.",
    }
}
