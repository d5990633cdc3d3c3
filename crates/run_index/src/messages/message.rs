//! A network message as the trace describes it, and which messages are only background noise.

use replication::primitives::ids::Place;
use replication::run::Run;
use replication::scenario::ReadPolicy;
use replication::trace::{Carries, Kind, MessageKind, Record};

/// A message that has been sent.
#[derive(Clone, Copy)]
pub struct Message {
    /// The sender.
    pub from: Place,
    /// The receiver.
    pub to: Place,
    /// The message's type.
    pub kind: MessageKind,
    /// The request, write and log entries that the message is about.
    pub carries: Carries,
    /// How long the way to the receiver takes.
    pub flight_us: u64,
    /// Whether the network will lose the message.
    pub lost: bool,
}

impl Message {
    /// The message that a record sends, if it sends one.
    pub fn sent_in(record: &Record) -> Option<Message> {
        match record.kind {
            Kind::Sent {
                from,
                to,
                message,
                carries,
                arrives,
                flight_us,
            } => Some(Message {
                from,
                to,
                kind: message,
                carries,
                flight_us,
                lost: arrives.is_none(),
            }),
            _ => None,
        }
    }

    /// Whether a message carries only the first entry of a new leader, which is not a write.
    pub fn carries_no_op(&self) -> bool {
        let carries = &self.carries;
        self.kind == MessageKind::Append && carries.entries == 1 && carries.write.is_none()
    }
}

/// Whether clients ask the replicas for their lag all the time.
pub(crate) fn polls_lag(run: &dyn Run) -> bool {
    matches!(run.settings().reads, ReadPolicy::LagBudget { .. })
}

/// Whether a message is exchanged constantly, like a heartbeat. `polls_lag` says whether clients constantly ask replicas for
/// their lag.
pub fn is_chatter(kind: MessageKind, polls_lag: bool) -> bool {
    match kind {
        MessageKind::Heartbeat | MessageKind::Alive | MessageKind::Ping | MessageKind::Pong => true,
        // A client's question to a replica, and its answer. They are about the replica's lag, or else about who leads.
        MessageKind::Ask | MessageKind::Told => polls_lag,
        _ => false,
    }
}
