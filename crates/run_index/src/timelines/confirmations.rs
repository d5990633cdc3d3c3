//! Counts the confirmations of one write over time: how many it needs, and which replicas have confirmed that they have it.
//!
//! The write's *collector* is the node that waits for them: the leader, or in a leaderless system the coordinator.
//! A `Timeline` is a value that changes over simulated time: `set` changes it from a time on, and `last` is its latest value.

use replication::primitives::ids::{KeyId, NodeId, OpId, PartitionId, Place, Position, WriteId};
use replication::protocol::write_wait::{LeaderState, awaited_followers, write_quorum};
use replication::scenario::Quorum;
use replication::trace::{Kind, MessageKind};

use super::timeline::Timeline;
use crate::messages::message::Message;
use crate::moment::Moment;
use crate::requests::index::Request;

/// A write, and its confirmations over time.
pub struct WriteHistory {
    /// The write's ID.
    pub id: WriteId,
    /// The request that made the write.
    pub op: OpId,
    /// The key that is written.
    pub key: KeyId,
    /// `None` until the write has a collector. In a chain, it never has one.
    pub confirmations: Timeline<Option<Confirmations>>,
    /// Whether the client still waits, after the records so far.
    pub(super) is_open: bool,
    /// Whether the write is acknowledged, after the records so far.
    pub(super) is_acknowledged: bool,
    collector: Option<Collector>,
}

/// The confirmations of a write at one time.
#[derive(Clone, PartialEq)]
pub struct Confirmations {
    /// How many the write needs.
    pub need: u8,
    /// The replicas whose confirmations have counted, each with the time at which it confirmed, in microseconds.
    pub confirmed: Vec<(NodeId, u64)>,
    /// The collector, if it is a leader.
    pub leader: Option<NodeId>,
}

#[derive(Clone, Copy)]
pub(super) enum Collector {
    /// The leader, and the partition and position of the write's log entry.
    Leader(NodeId, PartitionId, Position),
    Coordinator(NodeId),
}

/// What each partition's leader knows of its followers. That decides whose confirmations it waits for.
#[derive(Default)]
pub(super) struct Leaders {
    by_partition: Vec<LeaderState>,
}

/// The confirmations that a collector waits for.
struct Requirement {
    count: u8,
    /// The replicas whose confirmations count, as a bit set.
    eligible: u16,
}

impl WriteHistory {
    pub(super) fn new(id: WriteId, op: OpId, key: KeyId) -> Self {
        WriteHistory {
            id,
            op,
            key,
            confirmations: Timeline::default(),
            is_open: true,
            is_acknowledged: false,
            collector: None,
        }
    }

    /// The request that made the write.
    pub fn request<'a>(&self, moment: &Moment<'a>) -> &'a Request {
        let request = moment.index.requests.get(self.op);
        request.expect("timelines have only records that are indexed")
    }

    pub(super) fn is_collected_by(&self, node: NodeId) -> bool {
        self.collector
            .is_some_and(|collector| collector.node() == node)
    }

    /// Whether a log entry of this write at `position` is a new one: its first, or a later one by a leader that appends it again.
    pub(super) fn is_new_entry(&self, position: Position) -> bool {
        match self.collector {
            Some(Collector::Leader(.., known)) => position > known,
            _ => true,
        }
    }

    /// Starts to count confirmations from zero, at a new collector.
    pub(super) fn set_collector(
        &mut self,
        moment: &Moment<'_>,
        leaders: &Leaders,
        at_us: u64,
        collector: Collector,
    ) {
        let progress = Confirmations {
            need: self.requirement(moment, leaders, collector).count,
            confirmed: Vec::new(),
            leader: matches!(collector, Collector::Leader(..)).then(|| collector.node()),
        };
        self.collector = Some(collector);
        self.confirmations.set(at_us, Some(progress));
    }

    /// Updates how many confirmations a waiting write needs, after its leader has lost or gained a follower.
    pub(super) fn update_requirement(
        &mut self,
        moment: &Moment<'_>,
        leaders: &Leaders,
        at_us: u64,
    ) {
        if self.is_open
            && !self.is_acknowledged
            && let Some(collector) = self.collector
            && let Some(mut progress) = self.confirmations.last().clone()
        {
            let required = self.requirement(moment, leaders, collector).count;
            progress.need = required.max(progress.confirmed.len() as u8);
            self.confirmations.set(at_us, Some(progress));
        }
    }

    /// Adds the confirmation that `replica` gave at `confirmed_us`. It counts from `at_us` on, when the collector has it.
    pub(super) fn confirm(&mut self, at_us: u64, replica: NodeId, confirmed_us: u64) {
        if let Some(mut progress) = self.confirmations.last().clone() {
            progress.confirmed.push((replica, confirmed_us));
            self.confirmations.set(at_us, Some(progress));
        }
    }

    /// Whether a message is a confirmation that the write still waits for.
    pub(super) fn awaits_message(
        &self,
        moment: &Moment<'_>,
        leaders: &Leaders,
        message: &Message,
    ) -> bool {
        let (Place::Node(sender), carries) = (message.from, &message.carries) else {
            return false;
        };
        let is_confirmation = || match (message.kind, self.collector) {
            // An ack confirms the whole log up to `upto`. Positions are ordered by epoch first, so the index is compared as well.
            (MessageKind::Ack, Some(Collector::Leader(leader, partition, entry))) => {
                (Place::Node(leader), Some(partition)) == (message.to, carries.partition)
                    && (carries.upto).is_some_and(|upto| upto.index >= entry.index && upto >= entry)
            }
            // Without a leader: a replica has stored the write, or keeps it as a hint for one that is down.
            (MessageKind::Stored | MessageKind::Hinted, Some(Collector::Coordinator(node))) => {
                Some(self.op) == carries.op
                    && [Place::Node(node), Place::Client(self.op.client)].contains(&message.to)
            }
            _ => false,
        };
        self.is_open && is_confirmation() && self.awaits_replica(moment, leaders, sender)
    }

    /// Whether a confirmation by `replica` would still count.
    pub(super) fn awaits_replica(
        &self,
        moment: &Moment<'_>,
        leaders: &Leaders,
        replica: NodeId,
    ) -> bool {
        let (Some(collector), Some(progress)) = (self.collector, self.confirmations.last()) else {
            return false;
        };
        let confirmed_bits =
            (progress.confirmed.iter()).fold(0, |bits, (node, _)| bits | node.bit());
        if self.is_acknowledged || confirmed_bits & replica.bit() != 0 {
            return false;
        }
        match collector {
            Collector::Coordinator(node) => {
                let quorum = quorum(moment, node, self.key);
                quorum.have(confirmed_bits | replica.bit()) > quorum.have(confirmed_bits)
            }
            Collector::Leader(leader, ..) => {
                // One slot is reserved for the leader's own confirmation.
                let used_slots = (confirmed_bits | replica.bit() | leader.bit()).count_ones();
                used_slots <= progress.need.into()
                    && self.requirement(moment, leaders, collector).eligible & replica.bit() != 0
            }
        }
    }

    fn requirement(
        &self,
        moment: &Moment<'_>,
        leaders: &Leaders,
        collector: Collector,
    ) -> Requirement {
        let scenario = moment.run.scenario();
        let from_any_replicas = |count| Requirement {
            count,
            eligible: u16::MAX,
        };
        match collector {
            Collector::Coordinator(node) => {
                from_any_replicas(quorum(moment, node, self.key).need())
            }
            Collector::Leader(..) if moment.is_multi_leader() => {
                from_any_replicas(write_quorum(scenario))
            }
            Collector::Leader(leader, partition, _) => {
                let mut state = leaders.by_partition[usize::from(partition.0)];
                if state.id != leader {
                    state = initial_state(moment, leader);
                }
                let ack_mode = scenario.settings.ack;
                let (follower_count, followers) =
                    awaited_followers(ack_mode, moment.options(), moment.structure, state);
                Requirement {
                    count: follower_count + 1,
                    eligible: (followers.iter()).fold(leader.bit(), |bits, node| bits | node.bit()),
                }
            }
        }
    }
}

impl Collector {
    fn node(self) -> NodeId {
        let (Collector::Leader(node, ..) | Collector::Coordinator(node)) = self;
        node
    }
}

impl Leaders {
    pub(super) fn new(moment: &Moment<'_>) -> Self {
        let states = moment
            .partitions()
            .map(|_| initial_state(moment, NodeId(0)));
        Leaders {
            by_partition: states.collect(),
        }
    }

    /// Adds the next record of the trace.
    pub(super) fn add(&mut self, moment: &Moment<'_>, kind: Kind) {
        let (Kind::Promoted { partition, .. }
        | Kind::FellBack { partition, .. }
        | Kind::BackInSync { partition, .. }
        | Kind::Standby { partition, .. }
        | Kind::InSync { partition, .. }) = kind
        else {
            return;
        };
        let leader = &mut self.by_partition[usize::from(partition.0)];
        match kind {
            Kind::Promoted { node, .. } => {
                *leader = LeaderState {
                    in_sync: leader.in_sync,
                    ..initial_state(moment, node)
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
}

/// The write quorum that a coordinator waits for.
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

/// What a new leader assumes: all followers are connected and in sync.
fn initial_state(moment: &Moment<'_>, id: NodeId) -> LeaderState {
    let all_replicas = (1 << moment.structure.nodes) - 1;
    LeaderState {
        id,
        fallen_back: false,
        connected: all_replicas,
        in_sync: all_replicas,
    }
}
