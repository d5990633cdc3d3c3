//! The messages between the members of a chain and their manager.
//!
//! The simulator draws each message's random delay by its `Topic`, which tells it apart from others of its kind on its link.
//! `Carries` is a summary of a message's payload, for the trace.

use std::sync::Arc;

use super::PARTITION;
use super::config::Config;
use super::disk::Entry;
use crate::primitives::ids::Position;
use crate::primitives::rng::Topic;
use crate::primitives::shared::SharedVec;
use crate::protocol::Message;
use crate::trace::{Carries, MessageKind};

/// A message, with the configuration as its sender knows it.
#[derive(Clone, Debug, PartialEq)]
pub struct Envelope {
    pub(super) config: Arc<Config>,
    /// The sequence number, from the sender's [`Outbox`].
    pub(super) number: u32,
    pub(super) body: Body,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Body {
    /// To the successor: after `previous`, the sender's log has exactly these entries. The tail has the first `committed` ones.
    Append {
        previous: Option<Entry>,
        entries: Vec<Entry>,
        committed: u32,
    },
    /// To the predecessor: the tail has the log up to here.
    Ack(Position),
    /// To the successor, after each reconfiguration: asks for its log.
    Inspect,
    /// The answer to `Inspect`. Real replicas send only what it takes to find the first difference.
    Inspected(SharedVec<Entry>),
    /// To the manager: the sender is alive.
    Heartbeat(Report),
    /// From the manager: announces the envelope's configuration.
    Appoint,
}

/// What a replica tells the manager about itself.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Report {
    pub incarnation: i64,
    /// If the replica has caught up: the number of the configuration that it joined.
    pub ready_since: Option<u32>,
    /// The end of its log.
    pub last: Position,
    /// Whether this incarnation began with a disk that may have lost entries.
    pub is_suspect: bool,
}

impl Message for Envelope {
    fn kind(&self) -> MessageKind {
        match self.body {
            Body::Append { .. } => MessageKind::Append,
            Body::Ack(_) => MessageKind::Ack,
            Body::Inspect => MessageKind::Inspect,
            Body::Inspected(_) => MessageKind::Inspected,
            Body::Heartbeat(_) => MessageKind::Heartbeat,
            Body::Appoint => MessageKind::Appoint,
        }
    }

    fn topic(&self) -> Topic {
        Topic {
            attempt: self.config.number,
            ..Topic::counted(self.number, PARTITION)
        }
    }

    fn carries(&self) -> Carries {
        let base = Carries {
            partition: Some(PARTITION),
            ..Carries::default()
        };
        let ending_at = |upto| Carries { upto, ..base };
        match &self.body {
            Body::Append { entries, .. } => Carries {
                from: entries.first().map(|entry| entry.position),
                write: entries.last().map(|entry| entry.write),
                entries: entries.len().try_into().unwrap_or(u16::MAX),
                ..ending_at(entries.last().map(|entry| entry.position))
            },
            Body::Ack(position) => ending_at(Some(*position)),
            Body::Inspected(log) => ending_at(Some(super::disk::position(log, log.len() as u32))),
            Body::Inspect | Body::Heartbeat(_) | Body::Appoint => base,
        }
    }
}

/// How many messages a node has sent. Kinds are counted separately, so that an extra heartbeat does not change the random draws
/// for a write.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Outbox {
    appends: u32,
    acks: u32,
    others: u32,
}

impl Outbox {
    pub fn wrap(&mut self, config: &Arc<Config>, body: Body) -> Envelope {
        let sent = match body {
            Body::Append { .. } => &mut self.appends,
            Body::Ack(_) => &mut self.acks,
            _ => &mut self.others,
        };
        *sent += 1;
        Envelope {
            config: Arc::clone(config),
            number: *sent,
            body,
        }
    }
}
