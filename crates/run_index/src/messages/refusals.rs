//! Classifies the messages with which a replica refuses a request of a client, or of another replica.
//!
//! A `Moment` is a run at its playback position. A message is identified by the trace record that sent it, called `sent`.
//! An *epoch* is the term of one leader.

use replication::primitives::ids::{ClientId, NodeId, Place};
use replication::trace::{Kind, MessageKind, Outcome, Record};

use crate::messages::message::Message;
use crate::moment::Moment;

/// Why a replica refuses a request.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Refusal {
    /// The replica does not lead, has lost its lease, or is the wrong member of a chain for this request.
    NotLeader,
    /// The replica lacks a write that the client has seen.
    TooStale,
    /// A failover has lost the write that the client has seen.
    PositionLost,
    /// Too few replicas are reachable for a quorum.
    NoQuorum,
    /// The write conflicts with another one.
    Conflict,
    /// The requester is a leader or candidate of an epoch that is over.
    StaleEpoch,
    /// The leader's entries don't continue the replica's log.
    LogMismatch,
}

impl<'a> Moment<'a> {
    /// The refusal that a record sends, if it sends one.
    pub fn refusal(&self, sent: &Record) -> Option<Refusal> {
        let message = Message::sent_in(sent)?;
        match message.kind {
            MessageKind::NotLeader => Some(Refusal::NotLeader),
            MessageKind::TooStale => Some(Refusal::TooStale),
            MessageKind::PositionLost => Some(Refusal::PositionLost),
            MessageKind::Refused if self.is_multi_leader() => Some(Refusal::Conflict),
            MessageKind::Refused => Some(Refusal::NoQuorum),
            // An ack without a log position (`upto`) means a stale epoch, a log mismatch, or just a request for entries.
            // The message
            // that it answers tells which.
            MessageKind::Ack if message.carries.upto.is_none() => {
                let (_, request) = self.triggering_message(sent)?;
                if self.has_stale_epoch(&request, sent) {
                    Some(Refusal::StaleEpoch)
                } else {
                    (request.carries.entries > 0).then_some(Refusal::LogMismatch)
                }
            }
            _ => None,
        }
    }

    /// A replica's last refusal that still matters, with the record that sent it. A refusal matters if it is in flight, has made a
    /// client's last request fail, or has caused such a refusal: a follower refuses an old leader, which then refuses its client.
    pub fn active_refusal(&self, node: NodeId) -> Option<(&'a Record, Refusal)> {
        let in_flight = self.in_flight().iter().filter_map(|seq| self.record(*seq));
        let received =
            (self.clients().iter()).filter_map(|client| self.refusal_of_last_request(client.id));
        // From each of these messages, walk back to the message that triggered it, for as long as they are refusals.
        let trigger_of = |sent: &&Record| self.triggering_message(sent).map(|(trigger, _)| trigger);
        let with_causes = in_flight.chain(received).flat_map(|last| {
            std::iter::successors(Some(last), trigger_of)
                .map_while(|sent| Some((sent, self.refusal(sent)?)))
        });
        with_causes
            .filter(|(sent, _)| {
                Message::sent_in(sent).is_some_and(|message| message.from == Place::Node(node))
            })
            .max_by_key(|(sent, _)| sent.seq)
    }

    /// The record that sent the reply to a client's last request, if that request was refused.
    fn refusal_of_last_request(&self, client: ClientId) -> Option<&'a Record> {
        let Kind::Invoked { op, .. } = self.record(self.last_op(client)?.invoked)?.kind else {
            return None;
        };
        let end = (self.request_end(op))
            .filter(|end| matches!(end.outcome, Outcome::Refused | Outcome::PositionLost))?;
        let (sent, _) = self.triggering_message(self.record(end.seq)?)?;
        Some(sent)
    }

    /// Whether the sender of `request` is not the newest leader at the time of `reply`, or the receiver knows a later epoch.
    fn has_stale_epoch(&self, request: &Message, reply: &Record) -> bool {
        let changes = self.index.events.state_changes();
        let earlier = changes[..changes.partition_point(|seq| *seq < reply.seq)].iter();
        let promotions = earlier.filter_map(|seq| match self.record(*seq)?.kind {
            Kind::Promoted {
                node,
                partition,
                epoch,
                ..
            } if Some(partition) == request.carries.partition => Some((epoch, node, partition)),
            _ => None,
        });
        let newest = promotions.max_by_key(|(epoch, ..)| *epoch);
        let (Some((epoch, leader, partition)), Place::Node(receiver)) = (newest, request.to) else {
            return false;
        };
        // An election raises the epoch before anybody is promoted.
        Place::Node(leader) != request.from
            || (self.log(receiver, partition)).is_some_and(|log| log.epoch > epoch)
    }
}
