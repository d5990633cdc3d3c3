//! Questions about a single record: which message was sent, and whether people need to know about it.

use replication::primitives::ids::Place;
use replication::trace::{Carries, Kind, MessageKind, Outcome, Record};

/// A message that has been sent.
#[derive(Clone, Copy)]
pub(crate) struct Message {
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

/// Whether a message is one of those that are exchanged all the time. It is drawn as a small dot, and not at all in a
/// diagram. `asks` says whether clients ask for lags all the time.
pub(crate) fn is_chatter(kind: MessageKind, asks: bool) -> bool {
    match kind {
        MessageKind::Heartbeat | MessageKind::Alive | MessageKind::Ping | MessageKind::Pong => true,
        MessageKind::Ask | MessageKind::Told => asks,
        _ => false,
    }
}

/// Whether stepping skips a record: heartbeats, sendings, and everything that the sentence of a later record covers.
///
/// `trace` is the whole known trace that has the record.
pub fn is_quiet(record: &Record, trace: &[Record]) -> bool {
    let cause = || record.cause.and_then(|seq| trace.get(seq.index()));
    let cause_is_beat = || {
        cause()
            .and_then(Message::of)
            .is_some_and(|sent| is_chatter(sent.kind, sent.carries.op.is_none()))
    };
    match record.kind {
        // A later record covers each of these: the arrival of a message, the persisting of an entry, and what a read
        // saw.
        Kind::Sent { .. } | Kind::Appended { .. } => true,
        Kind::Ended { outcome, .. } => outcome == Outcome::Answered,
        Kind::Delivered => {
            let counts = cause()
                .and_then(Message::of)
                .is_some_and(|sent| match sent.kind {
                    MessageKind::Ack => sent.carries.upto.is_some_and(|upto| upto.index > 0),
                    MessageKind::Stored
                    | MessageKind::Vote
                    | MessageKind::Hinted
                    | MessageKind::Inspected
                    | MessageKind::TooStale => true,
                    _ => false,
                });
            let next = trace.get(record.seq.index() + 1);
            let told = next.is_some_and(|next| next.cause == Some(record.seq));
            !counts || told
        }
        Kind::Lost { .. } | Kind::Undelivered => cause_is_beat(),
        // If a message is held up, those behind it in the same stream are held up at the same moment.
        Kind::Delayed { .. } => {
            let before = record.seq.0.checked_sub(1);
            let before = before.and_then(|before| trace.get(before as usize));
            before.is_some_and(|before| {
                before.at == record.at && matches!(before.kind, Kind::Delayed { .. })
            })
        }
        // The first leader was there from the start.
        Kind::Promoted { epoch, .. } => epoch <= 1,
        _ => false,
    }
}
