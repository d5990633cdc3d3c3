//! The page's words for promises and for the end of a run.

use replication::promise::Promise;
use replication::run::End;

/// The meaning of a promise in a few plain words.
pub fn meaning(promise: Promise) -> &'static str {
    match promise {
        Promise::ReadYourWrites => "You see your own writes, or newer ones.",
        Promise::MonotonicReads => "You never see an older value than before.",
        Promise::MonotonicWrites => "No replica has your second write without your first.",
        Promise::WritesFollowReads => "A change always comes after what its writer had read.",
        Promise::ConsistentPrefix => "No read shows a change without the changes before it.",
        Promise::Causal => "If you see a change, you also see all that came before it.",
        Promise::Linearizable => "All copies together act like one copy.",
        Promise::BoundedStaleness => "No read is older than allowed.",
        Promise::NoAckedWriteLost => "What was “done” is never lost.",
        Promise::NoSilentOverwrite => "No change is dropped without a message.",
        Promise::OneLeaderAtATime => "Only one leader says “done”.",
        Promise::Convergence => "When nothing new happens, all copies become equal.",
    }
}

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
