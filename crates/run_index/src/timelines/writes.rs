//! Follows all writes through the trace. Each record may update a write's confirmations, or one of its [`Hop`]s (its messages).
//!
//! A write's *collector* is the node that waits for its confirmations: the leader, or in a leaderless system the coordinator.
//! A write is *open* while its client waits. The `cause` of a delivery, a loss or a delay is the record that sent the message.

use replication::primitives::ids::{Place, WriteId};
use replication::trace::{Action, Kind, MessageKind, Record, Seq};

use super::confirmations::{Collector, Leaders, WriteHistory};
use super::hops::{Hop, HopKind};
use super::replicas::ReplicaHistories;
use crate::messages::message::Message;
use crate::moment::Moment;

/// All writes and their messages.
#[derive(Default)]
pub struct Writes {
    /// The writes, in the order in which they started.
    pub all: Vec<WriteHistory>,
    /// The messages, in the order in which they were sent.
    pub hops: Vec<Hop>,
    leaders: Leaders,
}

impl Writes {
    pub(super) fn new(moment: &Moment<'_>) -> Self {
        Writes {
            leaders: Leaders::new(moment),
            ..Writes::default()
        }
    }

    /// Adds the next record of the trace. Returns whether it may have changed a write or a hop.
    pub(super) fn add(
        &mut self,
        moment: &Moment<'_>,
        record: &Record,
        replicas: &ReplicaHistories,
    ) -> bool {
        self.leaders.add(moment, record.kind);
        self.try_add(moment, record, replicas).is_some()
    }

    /// Returns `Some(())` if the record changes a write or a hop, and `None` if not. The `on_…` methods do the same.
    fn try_add(
        &mut self,
        moment: &Moment<'_>,
        record: &Record,
        replicas: &ReplicaHistories,
    ) -> Option<()> {
        let at_us = record.at.0;
        match record.kind {
            Kind::Invoked {
                op,
                action: Action::Write { write, key, .. },
            } => {
                let mut write = WriteHistory::new(write, op, key);
                // A client that coordinates its own write sends no request. The records name a virtual proxy instead.
                if let Some(proxy) = moment.structure.proxy()
                    && moment.options().clients_coordinate
                {
                    write.set_collector(
                        moment,
                        &self.leaders,
                        at_us,
                        Collector::Coordinator(proxy),
                    );
                }
                self.all.push(write);
            }
            Kind::Ended { op, .. } => {
                let index = self.index_of(moment.write_of(op)?)?;
                self.all[index].is_open = false;
            }
            Kind::Sent { .. } => self.on_sent(moment, record, replicas)?,
            Kind::Delivered => self.on_delivered(moment, record)?,
            Kind::Lost { .. } | Kind::Undelivered | Kind::Dropped => {
                self.hop_sent_by(record.cause?)?.is_in_flight = false;
            }
            // There is nothing to store here, since the run's message index has the delay.
            // But if the message is a hop, that has changed.
            Kind::Delayed { .. } => _ = self.hop_sent_by(record.cause?)?,
            // The first replica to append an entry is the leader that created it.
            Kind::Appended {
                node,
                partition,
                position,
                write,
            } => {
                let index = self.index_of(write?)?;
                if !self.all[index].is_new_entry(position) || moment.run.scenario().is_chain() {
                    return None;
                }
                let collector = Collector::Leader(node, partition, position);
                self.all[index].set_collector(moment, &self.leaders, at_us, collector);
            }
            // The collector counts itself without a message.
            Kind::Persisted {
                node,
                write: Some(write),
                ..
            }
            | Kind::Stored { node, write, .. }
            | Kind::HintKept { node, write, .. } => {
                let index = self.index_of(write)?;
                let write = &mut self.all[index];
                if !write.is_collected_by(node)
                    || !write.awaits_replica(moment, &self.leaders, node)
                {
                    return None;
                }
                write.confirm(at_us, node, at_us);
            }
            Kind::Acknowledged { write, .. } => self.on_acknowledged(moment, write, at_us)?,
            // A leader has lost or gained a follower, which may change how many confirmations it waits for.
            Kind::Standby { node, .. } | Kind::InSync { node, .. } => {
                for write in (self.all.iter_mut()).filter(|write| write.is_collected_by(node)) {
                    write.update_requirement(moment, &self.leaders, at_us);
                }
            }
            _ => return None,
        }
        Some(())
    }

    /// Adds the hop for a message. Heartbeats, votes and confirmations that nobody waits for get none.
    fn on_sent(
        &mut self,
        moment: &Moment<'_>,
        record: &Record,
        replicas: &ReplicaHistories,
    ) -> Option<()> {
        let message = Message::sent_in(record)?;
        let requested_write = || self.index_of(moment.write_of(message.carries.op?)?);
        let (kind, write_index) = match message.kind {
            // `Certify` asks for a place in the one order of writes that several leaders share, and `Certified` grants it.
            MessageKind::Write | MessageKind::Certify => (HopKind::Write, Some(requested_write()?)),
            MessageKind::Done => (HopKind::Done, Some(requested_write()?)),
            MessageKind::Certified => (HopKind::Confirmation, Some(requested_write()?)),
            MessageKind::Ack | MessageKind::Stored | MessageKind::Hinted => {
                let is_waiting =
                    |write: &WriteHistory| write.awaits_message(moment, &self.leaders, &message);
                let newest_waiting = self.all.iter().rposition(is_waiting)?;
                (HopKind::Confirmation, Some(newest_waiting))
            }
            MessageKind::Snapshot => (HopKind::Write, None),
            kind if kind.brings_data() || kind == MessageKind::Hint => {
                (HopKind::Write, Some(self.index_of(message.carries.write?)?))
            }
            _ => return None,
        };
        // Without a leader, the node that gets the client's request is the coordinator.
        if moment.is_leaderless()
            && message.kind == MessageKind::Write
            && let (Place::Node(node), Some(index)) = (message.to, write_index)
        {
            let collector = Collector::Coordinator(node);
            self.all[index].set_collector(moment, &self.leaders, record.at.0, collector);
        }
        let hop = Hop::new(moment, record, kind, write_index, &self.hops, replicas)?;
        self.hops.push(hop);
        Some(())
    }

    /// Ends the message's hop, and counts the message for each write that it confirms.
    fn on_delivered(&mut self, moment: &Moment<'_>, record: &Record) -> Option<()> {
        let (sent, message) = moment.message(record.cause?)?;
        let mut has_changed = false;
        if let Some(hop) = self.hop_sent_by(sent.seq) {
            hop.is_in_flight = false;
            has_changed = true;
        }
        if let (MessageKind::Ack | MessageKind::Stored | MessageKind::Hinted, Place::Node(sender)) =
            (message.kind, message.from)
        {
            for write in &mut self.all {
                if write.awaits_message(moment, &self.leaders, &message) {
                    write.confirm(record.at.0, sender, sent.at.0);
                    has_changed = true;
                }
            }
        }
        has_changed.then_some(())
    }

    /// Marks a write as acknowledged, and its confirmations that are still in flight as unneeded.
    fn on_acknowledged(&mut self, moment: &Moment<'_>, write: WriteId, at_us: u64) -> Option<()> {
        let index = self.index_of(write)?;
        self.all[index].is_acknowledged = true;
        let start_us = self.all[index].request(moment).start_us;
        let newest_first = self.hops.iter_mut().rev();
        for hop in newest_first.take_while(|hop| hop.sent_us >= start_us) {
            if hop.is_in_flight && hop.kind == HopKind::Confirmation && hop.write == Some(index) {
                hop.unneeded_us = Some(at_us);
            }
        }
        Some(())
    }

    fn index_of(&self, id: WriteId) -> Option<usize> {
        self.all.iter().rposition(|write| write.id == id)
    }

    fn hop_sent_by(&mut self, sent: Seq) -> Option<&mut Hop> {
        let index = self.hops.partition_point(|hop| hop.seq < sent);
        self.hops.get_mut(index).filter(|hop| hop.seq == sent)
    }
}
