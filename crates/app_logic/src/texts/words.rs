//! The message at the end of a run.

use replication::run::End;
use text::tr;

/// A sentence that says why a run is over.
pub fn end_message(end: End) -> &'static str {
    match end {
        End::Time => tr!("The run is over: its time is up."),
        End::Quiet => tr!("The run is over: nothing more can happen."),
        End::Records => tr!("The run is over: it reached its limit of events."),
        End::Operations => tr!("The run is over: it reached its limit of operations."),
        End::InFlight => tr!("The run is over: too many messages are on the wire."),
    }
}
