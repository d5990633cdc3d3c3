//! A message as a value, and which messages are only background noise.

use replication::primitives::ids::Place;
use replication::run::Run;
use replication::scenario::ReadPolicy;
use replication::trace::{Carries, Kind, MessageKind, Record};

/// A message that has been sent.
#[derive(Clone, Copy)]
pub struct Message {
    pub from: Place,
    pub to: Place,
    pub kind: MessageKind,
    pub carries: Carries,
    pub flight_us: u64,
    pub lost: bool,
}

impl Message {
    /// The message, if the record is about its sending.
    pub fn of(record: &Record) -> Option<Message> {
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

/// Whether a message is one of those that are exchanged all the time. It is drawn as a small dot, and not at all in a
/// diagram. `asks` says whether clients ask for lags all the time.
pub fn is_chatter(kind: MessageKind, asks: bool) -> bool {
    match kind {
        MessageKind::Heartbeat | MessageKind::Alive | MessageKind::Ping | MessageKind::Pong => true,
        MessageKind::Ask | MessageKind::Told => asks,
        _ => false,
    }
}
