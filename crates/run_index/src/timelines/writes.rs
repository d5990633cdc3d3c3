//! Each write: its messages, and the confirmations that count for it.

use replication::primitives::ids::{KeyId, NodeId, OpId, PartitionId, Place, Position, WriteId};
use replication::protocol::write_wait::{LeaderState, awaited_followers, write_quorum};
use replication::scenario::Quorum;
use replication::trace::{Action, Kind, MessageKind, Record, Seq};

use super::{Copies, Timeline};
use crate::messages::message::Message;
use crate::moment::Moment;
use crate::requests::index::Request;

/// Among how many earlier hops a message is searched that is sent again.
const REPEATS_MAX: usize = 256;

/// All writes and their messages.
#[derive(Default)]
pub struct Writes {
    /// In the order in which they began.
    pub all: Vec<Write>,
    /// In the order in which they were sent.
    pub hops: Vec<Hop>,
    /// What each partition's leader knows of its followers.
    leaders: Vec<LeaderState>,
}

/// One write.
pub struct Write {
    pub id: WriteId,
    pub op: OpId,
    pub key: KeyId,
    /// The confirmations so far. `None` until a leader or a coordinator collects them, and in a chain.
    pub progress: Timeline<Option<Progress>>,
    /// Whether its client still waits, after the records so far.
    is_open: bool,
    /// Whether it is acknowledged, after the records so far.
    is_acknowledged: bool,
    collector: Option<Collector>,
}

/// The confirmations of a write.
#[derive(Clone, PartialEq)]
pub struct Progress {
    /// How many it needs.
    pub need: u8,
    /// The copies that count, each with the time at which it had the write.
    pub confirmed: Vec<(NodeId, u64)>,
    /// The leader that collects them, if a leader does.
    pub leader: Option<NodeId>,
}

/// The node that collects the confirmations of a write.
#[derive(Clone, Copy)]
enum Collector {
    Leader(NodeId, PartitionId, Position),
    Coordinator(NodeId, KeyId),
}

/// A message that is drawn.
pub struct Hop {
    /// The record that sent it.
    pub seq: Seq,
    /// A proxy is replaced by the client that it works for.
    pub from: Place,
    pub to: Place,
    pub kind: HopKind,
    /// The index of its write in [`Writes::all`]. A snapshot has none.
    pub write: Option<usize>,
    pub sent_us: u64,
    /// When it is due, unless it is delayed.
    pub scheduled_us: u64,
    /// Whether it can't arrive, because its link was cut or loses it. Then it is due where it disappears.
    pub is_doomed: bool,
    /// Whether it repeats a message to a copy that is down. Then it is drawn only if it arrives.
    pub is_repeat: bool,
    /// For a confirmation: from when nobody waits for it any more, if that is before it arrives.
    pub unneeded_us: Option<u64>,
    /// Whether it has neither arrived nor been lost, after the records so far.
    is_underway: bool,
    /// Whether it was lost from the start: its link was cut, or its receiver was down.
    is_in_vain: bool,
}

/// What a message does for its write.
#[derive(Clone, Copy, PartialEq)]
pub enum HopKind {
    /// It carries the write.
    Write,
    /// It confirms the write to a node that waits for that.
    Confirmation,
    /// It tells the client "done".
    Done,
}

impl Writes {
    pub(super) fn new(moment: &Moment<'_>) -> Self {
        let leader = |_| first_state(moment, NodeId(0));
        Writes {
            leaders: moment.partitions().map(leader).collect(),
            ..Writes::default()
        }
    }

    /// Takes in the next record, and returns whether it has changed a write or a hop.
    pub(super) fn take(&mut self, moment: &Moment<'_>, record: &Record, copies: &Copies) -> bool {
        self.follow_leader(moment, record.kind);
        self.take_change(moment, record, copies).is_some()
    }

    fn take_change(&mut self, moment: &Moment<'_>, record: &Record, copies: &Copies) -> Option<()> {
        let at_us = record.at.0;
        match record.kind {
            Kind::Invoked {
                op,
                action: Action::Write { write, key, .. },
            } => {
                self.all.push(Write {
                    id: write,
                    op,
                    key,
                    is_open: true,
                    progress: Timeline::default(),
                    is_acknowledged: false,
                    collector: None,
                });
                // A client that coordinates sends no request. The records name a proxy in its place.
                if let Some(proxy) = moment.structure.proxy()
                    && moment.options().clients_coordinate
                {
                    self.collect(
                        moment,
                        self.all.len() - 1,
                        at_us,
                        Collector::Coordinator(proxy, key),
                    );
                }
            }
            Kind::Ended { op, .. } => {
                let index = self.index_of(moment.write_of(op)?)?;
                self.all[index].is_open = false;
            }
            Kind::Sent { .. } => self.send(moment, record, copies)?,
            Kind::Delivered => self.deliver(moment, record)?,
            Kind::Lost { .. } | Kind::Undelivered | Kind::Dropped => {
                self.hop(record.cause?)?.is_underway = false;
            }
            Kind::Delayed { .. } => _ = self.hop(record.cause?)?,
            Kind::Appended {
                node,
                partition,
                position,
                write,
            } => self.append(
                moment,
                at_us,
                write?,
                Collector::Leader(node, partition, position),
            )?,
            Kind::Persisted {
                node,
                write: Some(write),
                ..
            }
            | Kind::Stored { node, write, .. }
            | Kind::HintKept { node, write, .. } => {
                // The collector needs no message to count itself.
                let index = self.index_of(write)?;
                (self.all[index].collector?.node() == node).then_some(())?;
                self.confirm(moment, index, at_us, (node, at_us))?;
            }
            Kind::Acknowledged { write, .. } => {
                let index = self.index_of(write)?;
                self.all[index].is_acknowledged = true;
                let start_us = self.all[index].request(moment).start_us;
                let hops = self.hops.iter_mut().rev();
                for hop in hops.take_while(|hop| hop.sent_us >= start_us) {
                    if hop.is_underway
                        && (hop.kind, hop.write) == (HopKind::Confirmation, Some(index))
                    {
                        hop.unneeded_us = Some(at_us);
                    }
                }
            }
            Kind::Standby { node, .. } | Kind::InSync { node, .. } => {
                self.recount(moment, at_us, node)
            }
            _ => return None,
        }
        Some(())
    }

    /// A leader that has lost or gained a follower may need another number of confirmations for its waiting writes.
    fn recount(&mut self, moment: &Moment<'_>, at_us: u64, leader: NodeId) {
        for index in 0..self.all.len() {
            let write = &self.all[index];
            if let (Some(collector), Some(progress)) =
                (write.collector, write.progress.last().clone())
                && (collector.node(), write.is_acknowledged, write.is_open) == (leader, false, true)
            {
                let need = self
                    .awaited(moment, collector)
                    .0
                    .max(progress.confirmed.len() as u8);
                self.all[index]
                    .progress
                    .set(at_us, Some(Progress { need, ..progress }));
            }
        }
    }

    fn follow_leader(&mut self, moment: &Moment<'_>, kind: Kind) {
        let (Kind::Promoted { partition, .. }
        | Kind::FellBack { partition, .. }
        | Kind::BackInSync { partition, .. }
        | Kind::Standby { partition, .. }
        | Kind::InSync { partition, .. }) = kind
        else {
            return;
        };
        let leader = &mut self.leaders[usize::from(partition.0)];
        match kind {
            Kind::Promoted { node, .. } => {
                *leader = LeaderState {
                    in_sync: leader.in_sync,
                    ..first_state(moment, node)
                };
            }
            Kind::Standby { of, connected, .. } if connected => leader.connected |= of.bit(),
            Kind::Standby { of, .. } => leader.connected &= !of.bit(),
            Kind::InSync { members, .. } => leader.in_sync = members,
            Kind::FellBack { node, .. } if node == leader.id => leader.fallen_back = true,
            Kind::BackInSync { node, .. } if node == leader.id => leader.fallen_back = false,
            _ => {}
        }
    }

    /// The leader that makes a write's entry collects its confirmations. A later leader may make another entry.
    fn append(
        &mut self,
        moment: &Moment<'_>,
        at_us: u64,
        write: WriteId,
        entry: Collector,
    ) -> Option<()> {
        let index = self.index_of(write)?;
        let is_new = match (self.all[index].collector, entry) {
            (Some(Collector::Leader(.., old)), Collector::Leader(.., new)) => new > old,
            _ => true,
        };
        (is_new && !moment.run.scenario().is_chain())
            .then(|| self.collect(moment, index, at_us, entry))
    }

    fn collect(&mut self, moment: &Moment<'_>, index: usize, at_us: u64, collector: Collector) {
        let progress = Progress {
            need: self.awaited(moment, collector).0,
            confirmed: Vec::new(),
            leader: matches!(collector, Collector::Leader(..)).then(|| collector.node()),
        };
        self.all[index].collector = Some(collector);
        self.all[index].progress.set(at_us, Some(progress));
    }

    /// How many confirmations a collector needs, and the copies whose confirmations count, as bits.
    fn awaited(&self, moment: &Moment<'_>, collector: Collector) -> (u8, u16) {
        let scenario = moment.run.scenario();
        match collector {
            Collector::Coordinator(node, key) => (quorum(moment, node, key).need(), u16::MAX),
            Collector::Leader(..) if moment.is_multi_leader() => (write_quorum(scenario), u16::MAX),
            Collector::Leader(id, partition, _) => {
                let known = self.leaders[usize::from(partition.0)];
                let state = if known.id == id {
                    known
                } else {
                    first_state(moment, id)
                };
                let (need, followers) = awaited_followers(
                    scenario.settings.ack,
                    moment.options(),
                    moment.structure,
                    state,
                );
                (
                    need + 1,
                    followers
                        .iter()
                        .fold(id.bit(), |bits, node| bits | node.bit()),
                )
            }
        }
    }

    /// Whether a write still waits for the confirmation of a copy.
    fn waits_for(&self, moment: &Moment<'_>, write: &Write, copy: NodeId) -> bool {
        let (Some(collector), Some(progress), false) = (
            write.collector,
            write.progress.last(),
            write.is_acknowledged,
        ) else {
            return false;
        };
        let confirmed = progress.confirmed.iter();
        let have = confirmed.fold(0, |bits, (node, _)| bits | node.bit());
        let counts = match collector {
            Collector::Coordinator(node, key) => {
                let quorum = quorum(moment, node, key);
                quorum.have(have | copy.bit()) > quorum.have(have)
            }
            // The leader's own confirmation has its place reserved.
            Collector::Leader(leader, ..) => {
                let count = (have | copy.bit() | leader.bit()).count_ones();
                count <= progress.need.into() && self.awaited(moment, collector).1 & copy.bit() != 0
            }
        };
        counts && have & copy.bit() == 0
    }

    /// Counts a copy's confirmation, if the write waits for it.
    fn confirm(
        &mut self,
        moment: &Moment<'_>,
        index: usize,
        at_us: u64,
        by: (NodeId, u64),
    ) -> Option<()> {
        self.waits_for(moment, &self.all[index], by.0)
            .then_some(())?;
        let timeline = &mut self.all[index].progress;
        let mut progress = timeline.last().clone()?;
        progress.confirmed.push(by);
        timeline.set(at_us, Some(progress));
        Some(())
    }

    /// The writes that wait for this message, by their indexes. An acknowledgement of a log covers all earlier entries.
    fn confirmed_by(&self, moment: &Moment<'_>, message: &Message) -> Vec<usize> {
        let (Place::Node(copy), carries) = (message.from, message.carries) else {
            return Vec::new();
        };
        let is_confirmed = |write: &Write| match (message.kind, write.collector) {
            (MessageKind::Ack, Some(Collector::Leader(leader, partition, entry))) => {
                (Place::Node(leader), Some(partition)) == (message.to, carries.partition)
                    && carries
                        .upto
                        .is_some_and(|upto| upto.index >= entry.index && upto >= entry)
            }
            (MessageKind::Stored | MessageKind::Hinted, Some(Collector::Coordinator(node, _))) => {
                Some(write.op) == carries.op
                    && [Place::Node(node), Place::Client(write.op.client)].contains(&message.to)
            }
            _ => false,
        };
        let waits = |(_, write): &(usize, &Write)| {
            write.is_open && is_confirmed(write) && self.waits_for(moment, write, copy)
        };
        let writes = self.all.iter().enumerate();
        writes.filter(waits).map(|(index, _)| index).collect()
    }

    /// Adds the hop of a message, if that is drawn. Heartbeats, votes and confirmations that nobody waits for are not.
    fn send(&mut self, moment: &Moment<'_>, record: &Record, copies: &Copies) -> Option<()> {
        let (message, Kind::Sent { arrives, .. }) = (Message::of(record)?, record.kind) else {
            return None;
        };
        let of_op = || self.index_of(moment.write_of(message.carries.op?)?);
        let (kind, write) = match message.kind {
            MessageKind::Write | MessageKind::Certify => (HopKind::Write, Some(of_op()?)),
            MessageKind::Done => (HopKind::Done, Some(of_op()?)),
            MessageKind::Certified => (HopKind::Confirmation, Some(of_op()?)),
            MessageKind::Ack | MessageKind::Stored | MessageKind::Hinted => (
                HopKind::Confirmation,
                Some(self.confirmed_by(moment, &message).pop()?),
            ),
            MessageKind::Snapshot => (HopKind::Write, None),
            kind if kind.brings_data() || kind == MessageKind::Hint => {
                (HopKind::Write, Some(self.index_of(message.carries.write?)?))
            }
            _ => return None,
        };
        let at_us = record.at.0;
        // Without a leader, the node that a client asks collects the confirmations.
        if let (MessageKind::Write, Place::Node(node), Some(index)) =
            (message.kind, message.to, write)
            && moment.is_leaderless()
        {
            self.collect(
                moment,
                index,
                at_us,
                Collector::Coordinator(node, self.all[index].key),
            );
        }
        let drawn = |place: Place| match place {
            Place::Node(node) if Some(node) == moment.structure.proxy() => {
                Some(Place::Client(message.carries.op?.client))
            }
            Place::Node(node) if node.0 >= moment.structure.nodes => None,
            _ => Some(place),
        };
        let (from, to) = (drawn(message.from)?, drawn(message.to)?);
        let is_in_vain = message.lost || matches!(to, Place::Node(node) if copies.is_down(node));
        let mut earlier = self.hops.iter().rev().take(REPEATS_MAX);
        let is_repeat = |hop: &Hop| {
            let adds_nothing = if is_in_vain {
                hop.is_in_vain
            } else {
                hop.is_underway && !hop.is_in_vain
            };
            (hop.from, hop.to, hop.kind, hop.write) == (from, to, kind, write) && adds_nothing
        };
        // A write that is sent again may be the one that arrives.
        let is_repeat = (is_in_vain || kind == HopKind::Confirmation) && earlier.any(is_repeat);
        // A receiver that is down may restart in time.
        let may_arrive = is_in_vain && !message.lost;
        (from != to && (!is_repeat || may_arrive)).then(|| {
            self.hops.push(Hop {
                seq: record.seq,
                from,
                to,
                kind,
                write,
                sent_us: at_us,
                scheduled_us: arrives.map_or(at_us + message.flight_us / 2, |at| at.0),
                is_doomed: message.lost,
                is_repeat,
                unneeded_us: None,
                is_underway: true,
                is_in_vain,
            });
        })
    }

    fn deliver(&mut self, moment: &Moment<'_>, record: &Record) -> Option<()> {
        let (sent, message) = moment.message(record.cause?)?;
        let mut change = self.hop(sent.seq).map(|hop| hop.is_underway = false);
        if let (MessageKind::Ack | MessageKind::Stored | MessageKind::Hinted, Place::Node(copy)) =
            (message.kind, message.from)
        {
            for index in self.confirmed_by(moment, &message) {
                change = self.confirm(moment, index, record.at.0, (copy, sent.at.0));
            }
        }
        change
    }

    fn index_of(&self, write: WriteId) -> Option<usize> {
        self.all.iter().rposition(|known| known.id == write)
    }

    fn hop(&mut self, sent: Seq) -> Option<&mut Hop> {
        let index = self.hops.partition_point(|hop| hop.seq < sent);
        self.hops.get_mut(index).filter(|hop| hop.seq == sent)
    }
}

impl Write {
    /// The request that made it.
    pub fn request<'a>(&self, moment: &Moment<'a>) -> &'a Request {
        let request = moment.index.requests.get(self.op);
        request.expect("timelines have only records that are indexed")
    }
}

impl Collector {
    fn node(self) -> NodeId {
        let (Collector::Leader(node, ..) | Collector::Coordinator(node, _)) = self;
        node
    }
}

/// The confirmations that a coordinator waits for.
fn quorum(moment: &Moment<'_>, coordinator: NodeId, key: KeyId) -> Quorum {
    let settings = &moment.run.scenario().settings;
    Quorum::new(
        settings.write_quorum,
        settings.w,
        key,
        coordinator,
        moment.structure,
    )
}

/// What a leader assumes of its followers at first.
fn first_state(moment: &Moment<'_>, id: NodeId) -> LeaderState {
    let all = (1 << moment.structure.nodes) - 1;
    LeaderState {
        id,
        fallen_back: false,
        connected: all,
        in_sync: all,
    }
}
