//! Whom a write waits for before it is "done", and who has acknowledged it.

use crate::requests::exchange::RECORDS_MAX;
use replication::primitives::ids::{NodeId, PartitionId, Place, WriteId};
use replication::protocol::write_wait::{LeaderState, awaited_followers};
use replication::run::NodeView;
use replication::trace::{Action, Kind, MessageKind};

use crate::moment::Moment;
use crate::requests::exchange::RequestProgress;

/// How many operations of each client are searched for its last write.
const OPS_BACK_MAX: usize = 200;

/// The acknowledgements of one write.
pub struct Acks {
    /// The write; `None` before the first one.
    pub write: Option<WriteId>,
    /// The leader that collects them. It needs its own too.
    pub leader: Option<NodeId>,
    /// W: how many it needs.
    pub need: usize,
    /// The copies whose acknowledgements count.
    eligible: Vec<NodeId>,
    /// Those that have come, in order.
    heard: Vec<NodeId>,
}

/// The place of one acknowledgement.
#[derive(Clone, Copy)]
pub struct AckSlot {
    /// Whom it stands for; `None` while any of several copies can fill it.
    pub copy: Option<NodeId>,
    pub is_filled: bool,
}

impl Acks {
    /// At a leader: those of the oldest write that is under way to it, or else of the last one. `None` if this leader does
    /// not decide when a write is "done": in a chain, and if many leaders have one order.
    pub fn at_leader(moment: &Moment<'_>, node: &NodeView) -> Option<Acks> {
        let write = current_write(moment, node.id).filter(|write| !moment.is_set_up(write.invoked));
        Acks::of_write(moment, node, write)
    }

    /// The same for a certain write.
    pub fn of_write(
        moment: &Moment<'_>,
        node: &NodeView,
        exchange: Option<RequestProgress>,
    ) -> Option<Acks> {
        if moment.run.scenario().is_chain() || moment.is_multi_leader() && moment.has_logs() {
            return None;
        }
        let (need, followers) = followers_needed(moment, node);
        let write = exchange.and_then(|exchange| exchange.write());
        let write = write.map(|write| {
            moment
                .index
                .writes
                .original_of(write, moment.happened)
                .unwrap_or(write)
        });
        let eligible = [vec![node.id], followers].concat();
        let mut heard = write.map_or_else(Vec::new, |write| heard_by(moment, node.id, write));
        heard.retain(|copy| eligible.contains(copy));

        let is_open = exchange.is_some_and(|exchange| exchange.outcome.is_none())
            || node.waiting.iter().any(|waiting| waiting.write == write);
        if !is_open && heard.len() <= need {
            // It was given up, or was "done" under another rule.
            heard.clear();
        }
        Some(Acks {
            write,
            leader: Some(node.id),
            need: need + 1,
            eligible,
            heard,
        })
    }

    /// Without a leader: those of this write, or of the first one, which is still to come.
    pub fn without_leader(moment: &Moment<'_>, exchange: Option<&RequestProgress>) -> Acks {
        let settings = moment.run.settings();
        let eligible = match exchange.map(|exchange| exchange.action) {
            Some(Action::Write { key, .. }) if !settings.sloppy => moment.replicas_of(key),
            _ => moment.structure.replicas().collect(),
        };
        Acks {
            write: exchange.and_then(RequestProgress::write),
            leader: None,
            need: exchange
                .and_then(|exchange| exchange.need)
                .unwrap_or(settings.w)
                .into(),
            eligible,
            heard: exchange
                .iter()
                .flat_map(|exchange| exchange.heard_in_order.iter())
                .collect(),
        }
    }

    /// W slots. A slot keeps its place when it fills.
    pub fn slots(&self) -> Vec<AckSlot> {
        let named = if self.eligible.len() <= self.need {
            self.eligible.clone()
        } else {
            self.leader
                .into_iter()
                .chain(self.others(&self.heard))
                .collect()
        };
        let slot = |place: usize| {
            let copy = named.get(place).copied();
            AckSlot {
                copy,
                is_filled: copy.is_some_and(|copy| self.heard.contains(&copy)),
            }
        };
        (0..self.need).map(slot).collect()
    }

    /// How many other copies it still waits for, and which ones these can be.
    pub fn awaited(&self) -> (usize, Vec<NodeId>) {
        let have = self.others(&self.heard).count() + usize::from(self.leader.is_some());
        let silent = self
            .others(&self.eligible)
            .filter(|copy| !self.heard.contains(copy));
        (self.need.saturating_sub(have), silent.collect())
    }

    fn others(&self, copies: &[NodeId]) -> impl Iterator<Item = NodeId> {
        copies
            .iter()
            .copied()
            .filter(|copy| Some(*copy) != self.leader)
    }
}

/// How many followers a leader waits for, and which ones count.
fn followers_needed(moment: &Moment<'_>, leader: &NodeView) -> (usize, Vec<NodeId>) {
    let Some(log) = moment.log_of(leader, PartitionId(0)) else {
        return (0, Vec::new());
    };
    let connected = moment
        .structure
        .replicas()
        .filter(|node| is_connected(moment, leader.id, *node));
    let state = LeaderState {
        id: leader.id,
        fallen_back: log.fallen_back,
        connected: connected.fold(0, |bits, node| bits | node.bit()),
        in_sync: moment.in_sync_members(),
    };
    let (need, followers) = awaited_followers(
        moment.run.settings().ack,
        moment.options(),
        moment.structure,
        state,
    );
    (need.into(), followers)
}

fn is_connected(moment: &Moment<'_>, leader: NodeId, standby: NodeId) -> bool {
    let last = moment
        .state_changes()
        .rev()
        .find_map(|record| match record.kind {
            Kind::Standby {
                node,
                of,
                connected,
                ..
            } if (node, of) == (leader, standby) => Some(connected),
            _ => None,
        });
    last.unwrap_or(true)
}

/// Of the clients' last writes to a leader, the oldest one that is under way, or else the newest.
fn current_write(moment: &Moment<'_>, leader: NodeId) -> Option<RequestProgress> {
    let last = moment.clients().iter().filter_map(|client| {
        let mut ops = moment
            .index
            .requests
            .newest_first(client.id, moment.happened)
            .take(OPS_BACK_MAX);
        let facts = ops.find(|facts| matches!(facts.action, Action::Write { .. }))?;
        RequestProgress::of(moment, facts.invoked, None)
    });
    let (open, ended): (Vec<_>, Vec<_>) = last
        .filter(|write| write.asked.contains(Place::Node(leader)))
        .partition(|write| write.outcome.is_none());
    let oldest = open.into_iter().min_by_key(|write| write.invoked);
    oldest.or_else(|| ended.into_iter().max_by_key(|write| write.invoked))
}

/// The copies of which a leader has learned that they have a write, until it said "done".
fn heard_by(moment: &Moment<'_>, leader: NodeId, awaited: WriteId) -> Vec<NodeId> {
    let op = moment
        .index
        .writes
        .get(awaited)
        .and_then(|facts| moment.index.requests.get(facts.op));
    let from = op.map_or(moment.happened, |facts| facts.invoked.index());
    let is_own = |node: NodeId, write: Option<WriteId>| (node, write) == (leader, Some(awaited));
    let (mut heard, mut entry) = (Vec::new(), None);
    for record in moment.run.records()[from..moment.happened]
        .iter()
        .take(RECORDS_MAX)
    {
        let copy = match record.kind {
            Kind::Appended {
                node,
                partition,
                position,
                write,
            } if is_own(node, write) => {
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
                (heard, entry) = (Vec::new(), Some((partition, last.index + 1)));
                node
            }
            Kind::Persisted { node, write, .. } if is_own(node, write) => node,
            Kind::Stored { node, write, .. } if is_own(node, Some(write)) => node,
            Kind::Acknowledged { node, write, .. } if is_own(node, Some(write)) => break,
            _ => {
                let Some(((_, ack), (partition, index))) = moment.delivered(record).zip(entry)
                else {
                    continue;
                };
                let covers = (ack.kind, ack.to) == (MessageKind::Ack, Place::Node(leader))
                    && ack.carries.partition == Some(partition)
                    && ack.carries.upto.is_some_and(|upto| upto.index >= index);
                match ack.from {
                    Place::Node(follower) if covers => follower,
                    _ => continue,
                }
            }
        };
        if !heard.contains(&copy) {
            heard.push(copy);
        }
    }
    heard
}
