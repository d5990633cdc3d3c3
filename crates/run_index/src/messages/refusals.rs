//! The messages with which a replica says no, to a client or to another replica.

use replication::primitives::ids::{NodeId, Place};
use replication::trace::{Kind, MessageKind, Outcome, Record};

use crate::messages::message::Message;
use crate::moment::Moment;

/// Why a replica says no.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Refusal {
    /// It may not serve the request: it does not lead, has lost its lease, or is at another place in a chain.
    NotLeader,
    /// It lacks a write that the client has seen.
    TooStale,
    /// A failover has lost the write that the client has seen.
    PositionLost,
    /// It reaches too few copies for a quorum.
    NoQuorum,
    /// The write conflicts with another one.
    Conflict,
    /// The sender leads in an epoch that is over, or wants to.
    StaleEpoch,
    /// The leader's entries don't continue its log.
    LogMismatch,
}

impl<'a> Moment<'a> {
    /// The refusal that a record sends, if it sends one.
    pub fn refusal(&self, sent: &Record) -> Option<Refusal> {
        let message = Message::of(sent)?;
        match message.kind {
            MessageKind::NotLeader => Some(Refusal::NotLeader),
            MessageKind::TooStale => Some(Refusal::TooStale),
            MessageKind::PositionLost => Some(Refusal::PositionLost),
            MessageKind::Refused if self.is_multi_leader() => Some(Refusal::Conflict),
            MessageKind::Refused => Some(Refusal::NoQuorum),
            // The trace has one kind for these two, and for a follower's request for entries. What it answers tells them apart.
            MessageKind::Ack if message.carries.upto.is_none() => {
                let (_, asked) = self.triggering_message(sent)?;
                if self.is_outdated(&asked, sent) {
                    Some(Refusal::StaleEpoch)
                } else {
                    (asked.carries.entries > 0).then_some(Refusal::LogMismatch)
                }
            }
            _ => None,
        }
    }

    /// Whether the sender of a message is not the leader of the newest epoch that its receiver may know, when that answers.
    fn is_outdated(&self, asked: &Message, answer: &Record) -> bool {
        let turns = self.index.events.state_changes();
        let earlier = turns[..turns.partition_point(|seq| *seq < answer.seq)].iter();
        let leaders = earlier.filter_map(|seq| match self.record(*seq)?.kind {
            Kind::Promoted {
                node,
                partition,
                epoch,
                ..
            } if Some(partition) == asked.carries.partition => Some((epoch, node, partition)),
            _ => None,
        });
        let newest = leaders.max_by_key(|(epoch, ..)| *epoch);
        let (Some((epoch, leader, partition)), Place::Node(receiver)) = (newest, asked.to) else {
            return false;
        };
        // An election raises the epoch before anybody is promoted.
        Place::Node(leader) != asked.from
            || self
                .log(receiver, partition)
                .is_some_and(|log| log.epoch > epoch)
    }

    /// A replica's last refusal that still matters, with its sending: it is on its way, or it is why a client's last
    /// operation was refused. One refusal may lead to another, as when a backup's makes the old primary turn a client away.
    pub fn standing_refusal(&self, node: NodeId) -> Option<(&'a Record, Refusal)> {
        let in_flight = self.in_flight().iter().filter_map(|seq| self.record(*seq));
        let on_screens = self.clients().iter().filter_map(|client| {
            let Kind::Invoked { op, .. } = self.record(self.last_op(client.id)?.invoked)?.kind
            else {
                return None;
            };
            let end = self
                .end_of(op)
                .filter(|end| matches!(end.outcome, Outcome::Refused | Outcome::PositionLost))?;
            Some(self.triggering_message(self.record(end.seq)?)?.0)
        });
        let chains = in_flight.chain(on_screens).flat_map(|last| {
            std::iter::successors(Some(last), |sent| Some(self.triggering_message(sent)?.0))
                .map_while(|sent| Some((sent, self.refusal(sent)?)))
        });
        chains
            .filter(|(sent, _)| Message::of(sent).is_some_and(|it| it.from == Place::Node(node)))
            .max_by_key(|(sent, _)| sent.seq)
    }
}
