//! The acknowledgements (acks) of one write at the cursor (the playback position): how many it needs before its client gets
//! "done", whose acks count, and which ones have arrived.
//! W is the number of acks that a write needs. The picture shows them as W *slots*, which fill up. A write is *open* while its
//! client waits.

use replication::primitives::ids::{NodeId, PartitionId, Place, WriteId};
use replication::protocol::write_wait::{LeaderState, awaited_followers};
use replication::run::NodeView;
use replication::trace::{Action, Kind, MessageKind};

use super::progress::{RequestProgress, SCANNED_RECORDS_MAX};
use crate::moment::Moment;

/// How many requests of each client are searched for its last write.
const SCANNED_REQUESTS_MAX: usize = 200;

/// The acks that one write needs, and those that it has.
pub struct AckQuorum {
    /// `None` before the first write.
    pub write: Option<WriteId>,
    /// The leader that collects the acks. Its own ack is one of them.
    pub leader: Option<NodeId>,
    /// W: how many acks the write needs.
    pub need: usize,
    /// The replicas whose acks count.
    eligible: Vec<NodeId>,
    /// The replicas whose acks have arrived, in that order.
    acked: Vec<NodeId>,
}

/// One of the W acks that a write needs.
#[derive(Clone, Copy)]
pub struct AckSlot {
    /// The replica that fills the slot. `None` while any of several can.
    pub replica: Option<NodeId>,
    /// Whether the ack has arrived.
    pub is_filled: bool,
}

impl AckQuorum {
    /// Calls [`Self::for_write`] for the oldest open write that was sent to `leader`, or else for the newest.
    pub fn at_leader(moment: &Moment<'_>, leader: &NodeView) -> Option<AckQuorum> {
        // The hidden write that gives the replicas their initial value is ignored.
        let request =
            current_write(moment, leader.id).filter(|request| !moment.is_setup(request.invoked));
        AckQuorum::for_write(moment, leader, request)
    }

    /// The acks that `leader` has for a write request. Without a request, all slots are empty.
    ///
    /// `None` if the leader does not decide when a write is done: in a chain, and if several leaders share one log.
    pub fn for_write(
        moment: &Moment<'_>,
        leader: &NodeView,
        request: Option<RequestProgress>,
    ) -> Option<AckQuorum> {
        if moment.run.scenario().is_chain() || moment.is_multi_leader() && moment.has_logs() {
            return None;
        }
        let partition = match request.map(|request| request.action) {
            Some(Action::Write { key, .. }) => moment.structure.partition_of(key),
            _ => PartitionId(0),
        };
        let (follower_count, followers) = followers_needed(moment, leader, partition);
        // A retry waits for the acks of the write that it repeats.
        let writes = &moment.index.writes;
        let write = (request.and_then(|request| request.write()))
            .map(|write| writes.original_of(write, moment.happened).unwrap_or(write));
        let eligible = [vec![leader.id], followers].concat();
        let mut acked =
            write.map_or_else(Vec::new, |write| acks_received(moment, leader.id, write));
        acked.retain(|replica| eligible.contains(replica));

        let need = follower_count + 1;
        let is_open = request.is_some_and(|request| request.outcome.is_none())
            || leader.waiting.iter().any(|wait| wait.write == write);
        if !is_open && acked.len() < need {
            // The write has ended with too few acks: it was given up, or acknowledged when the rule was different.
            // Show empty slots.
            acked.clear();
        }
        Some(AckQuorum {
            write,
            leader: Some(leader.id),
            need,
            eligible,
            acked,
        })
    }

    /// The acks of a write request in a leaderless system. Without a request, all slots are empty.
    pub fn without_leader(moment: &Moment<'_>, request: Option<&RequestProgress>) -> AckQuorum {
        let settings = moment.run.settings();
        let eligible = match request.map(|request| request.action) {
            // With a sloppy quorum, any replica may stand in. Otherwise only the key's own replicas count.
            Some(Action::Write { key, .. }) if !settings.sloppy => moment.replicas_of(key),
            _ => moment.structure.replicas().collect(),
        };
        let need = request.and_then(|request| request.need);
        let acked = request
            .iter()
            .flat_map(|request| request.responders_in_order.iter());
        AckQuorum {
            write: request.and_then(RequestProgress::write),
            leader: None,
            need: need.unwrap_or(settings.w).into(),
            eligible,
            acked: acked.collect(),
        }
    }

    /// The W slots. A slot keeps its index when it fills.
    pub fn slots(&self) -> Vec<AckSlot> {
        // If every eligible replica is needed, each has its slot from the start. Otherwise slots go to whoever acks first.
        let needs_all_eligible = self.eligible.len() <= self.need;
        let assigned = if needs_all_eligible {
            self.eligible.clone()
        } else {
            let acked = self.except_leader(&self.acked);
            self.leader.into_iter().chain(acked).collect()
        };
        let slot = |index: usize| {
            let replica = assigned.get(index).copied();
            AckSlot {
                replica,
                is_filled: replica.is_some_and(|replica| self.acked.contains(&replica)),
            }
        };
        (0..self.need).map(slot).collect()
    }

    /// How many acks are missing, apart from the leader's, and the replicas that can still send them.
    pub fn awaited(&self) -> (usize, Vec<NodeId>) {
        let counted = self.except_leader(&self.acked).count() + usize::from(self.leader.is_some());
        let pending =
            (self.except_leader(&self.eligible)).filter(|replica| !self.acked.contains(replica));
        (self.need.saturating_sub(counted), pending.collect())
    }

    fn except_leader(&self, replicas: &[NodeId]) -> impl Iterator<Item = NodeId> {
        (replicas.iter().copied()).filter(|replica| Some(*replica) != self.leader)
    }
}

/// How many followers a leader waits for in a partition, and which ones count.
fn followers_needed(
    moment: &Moment<'_>,
    leader: &NodeView,
    partition: PartitionId,
) -> (usize, Vec<NodeId>) {
    // A leader without a log waits for nobody.
    let Some(log) = moment.log_of(leader, partition) else {
        return (0, Vec::new());
    };
    let replicas = moment.structure.replicas();
    let connected = replicas.filter(|node| is_connected(moment, leader.id, *node));
    let state = LeaderState {
        id: leader.id,
        fallen_back: log.fallen_back,
        connected: connected.fold(0, |bits, node| bits | node.bit()),
        in_sync: moment.in_sync_members(partition),
    };
    let ack_mode = moment.run.settings().ack;
    let (count, followers) = awaited_followers(ack_mode, moment.options(), moment.structure, state);
    (count.into(), followers)
}

/// Whether a leader considers a follower connected, as it does at first.
fn is_connected(moment: &Moment<'_>, leader: NodeId, follower: NodeId) -> bool {
    let mut newest_first = moment.state_changes().rev();
    let last_known = newest_first.find_map(|record| match record.kind {
        // `node` has begun to consider the follower `of` connected, or down.
        Kind::Standby {
            node,
            of,
            connected,
            ..
        } if (node, of) == (leader, follower) => Some(connected),
        _ => None,
    });
    last_known.unwrap_or(true)
}

/// Among the clients' last writes that were sent to `leader`: the oldest open one, or else the newest.
fn current_write(moment: &Moment<'_>, leader: NodeId) -> Option<RequestProgress> {
    let last_writes = moment.clients().iter().filter_map(|client| {
        let requests = (moment.index.requests).newest_first(client.id, moment.happened);
        let write = requests
            .take(SCANNED_REQUESTS_MAX)
            .find(|request| request.is_write())?;
        RequestProgress::new(moment, write.invoked, None)
    });
    let (open, ended): (Vec<_>, Vec<_>) = last_writes
        .filter(|write| write.recipients.contains(Place::Node(leader)))
        .partition(|write| write.outcome.is_none());
    let oldest_open = open.into_iter().min_by_key(|write| write.invoked);
    oldest_open.or_else(|| ended.into_iter().max_by_key(|write| write.invoked))
}

/// The replicas that a leader knows to have a write, in the order in which it learned that, until it acknowledged the write.
fn acks_received(moment: &Moment<'_>, leader: NodeId, awaited: WriteId) -> Vec<NodeId> {
    let request = moment.request_of(awaited);
    let start = request.map_or(moment.happened, |request| request.invoked.index());
    let records = &moment.run.records()[start..moment.happened];
    let is_at_leader =
        |node: NodeId, write: Option<WriteId>| node == leader && write == Some(awaited);
    let mut acked = Vec::new();
    // The partition and log index that an ack must cover.
    let mut entry = None;
    for record in records.iter().take(SCANNED_RECORDS_MAX) {
        let replica = match record.kind {
            Kind::Appended {
                node,
                partition,
                position,
                write,
            } if is_at_leader(node, write) => {
                entry = Some((partition, position.index));
                continue;
            }
            // A leader commits an entry of an earlier epoch only with the first one of its own.
            Kind::Promoted {
                node,
                partition,
                last,
                ..
            } if node == leader && entry.is_some() => {
                acked.clear();
                entry = Some((partition, last.index + 1));
                node
            }
            Kind::Persisted { node, write, .. } if is_at_leader(node, write) => node,
            Kind::Stored { node, write, .. } if is_at_leader(node, Some(write)) => node,
            Kind::Acknowledged { node, write, .. } if is_at_leader(node, Some(write)) => break,
            _ if let Some((_, ack)) = moment.delivered_message(record)
                && let Some((partition, index)) = entry
                && let Place::Node(follower) = ack.from
                && (ack.kind, ack.to) == (MessageKind::Ack, Place::Node(leader))
                && ack.carries.partition == Some(partition)
                && ack.carries.upto.is_some_and(|upto| upto.index >= index) =>
            {
                follower
            }
            _ => continue,
        };
        if !acked.contains(&replica) {
            acked.push(replica);
        }
    }
    acked
}
